//! Finds keys that have no effect in combination with the others.
//!
//! They are warnings, not errors: a user who switches the lock service or a mode can switch back
//! without losing them.

use crate::document::Document;
use crate::model::{Hold, Scenario};
use format::base::{Owner, Path, Problem};
use format::syntax::value::{Table, Value};

/// Keys that only a pooler in transaction mode uses.
const OF_POOLER: [&str; 4] = ["pool_size", "server_lifetime", "server_idle_timeout", "round_robin"];
/// Keys of workers that only matter with a lease.
const OF_LEASE: [&str; 4] = ["margin", "renew.anchor", "renew.clock", "renew.give_up"];
/// Keys of workers that only matter with a lock service.
const OF_SERVICE: [&str; 3] = ["margin", "renew", "wait"];

/// Returns whether a key of `lock` or of a worker has no effect with this lock service.
pub(crate) fn is_unused(scenario: &Scenario, owner: Owner, key: &str) -> bool {
    let lock = &scenario.lock;
    match (lock.mechanism().hold, owner) {
        (Hold::Connection(connection), Owner::Lock) if connection.shares_sessions() => key == "idle_timeout",
        (Hold::Connection(connection), Owner::Lock) if !connection.is_pooled => OF_POOLER.contains(&key),
        (_, Owner::Worker) if lock.never_expires() => OF_LEASE.contains(&key),
        (Hold::Connection(_), Owner::Worker) => OF_LEASE.contains(&key),
        (Hold::Nothing, Owner::Worker) => OF_SERVICE.contains(&key),
        _ => false,
    }
}

impl Document {
    /// Returns the keys that have no effect, with the reason. `scenario` is the result of reading
    /// this document.
    pub fn unused(&self, scenario: &Scenario) -> Vec<Problem> {
        let mut problems = Vec::new();
        if let Some(connection) = scenario.lock.connection() {
            let table = Path::table(Owner::Lock, "");
            if connection.shares_sessions() {
                let reason = "the pooler keeps the connections to the server";
                self.unused_in(&table, &["idle_timeout"], reason, "use `server_idle_timeout`", &mut problems);
            } else if !connection.is_pooled {
                let hint = "remove it, or set `lock.pooler = \"transaction\"`";
                let reason = "only a pooler in transaction mode uses it";
                self.unused_in(&table, &OF_POOLER, reason, hint, &mut problems);
            }
            let reason = "an advisory lock has no lease, it lasts as long as its connection";
            self.unused_of_workers(&OF_LEASE, reason, &mut problems);
        }
        if scenario.lock.never_expires() {
            self.unused_of_workers(&OF_LEASE, "the lock does not expire", &mut problems);
        }
        if scenario.lock.is_none() {
            self.unused_of_workers(&OF_SERVICE, "there is no lock service", &mut problems);
        }
        problems
    }

    fn unused_of_workers(&self, keys: &[&str], reason: &str, problems: &mut Vec<Problem>) {
        let workers = self.at("worker").and_then(Value::as_array).unwrap_or_default();
        let names = workers.iter().filter_map(|worker| worker.as_table()?.get("name")?.as_str());
        for name in names {
            self.unused_in(&Path::table(Owner::Worker, name), keys, reason, "remove it", problems);
        }
    }

    fn unused_in(&self, table: &Path, keys: &[&str], reason: &str, hint: &str, problems: &mut Vec<Problem>) {
        for key in keys {
            let path = table.join(key);
            // These two values of `renew.give_up` have an effect without a lease as well.
            let by_connection =
                matches!(self.at(&path).and_then(Value::as_str), Some("first-error" | "never"));
            let is_empty = self.at(&path).and_then(Value::as_table).is_some_and(Table::is_empty);
            if self.at(&path).is_some() && !by_connection && !is_empty {
                let message = format!("this key has no effect: {reason}");
                problems.push(self.problem_at(&path, message, Some(hint.to_owned())));
            }
        }
    }
}
