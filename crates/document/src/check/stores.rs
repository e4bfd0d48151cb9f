//! Checks stores.

use super::Checker;
use crate::model::{Store, StoreCheck, Worker};
use format::base::{Location, list};

impl Checker<'_> {
    pub(super) fn stores(&mut self) {
        for (index, store) in self.raw.store.iter().enumerate() {
            let location = Location::root().key("store").item(index, Some(&store.name));
            store.settings.check(&location, &mut self.findings);
            self.delay(location.key("disk_latency"), Some(store.disk_latency));
            self.grant_query(&location, store);
            self.protecting_lock(location, store);
        }
    }

    /// Checks that the lock service can answer whether a grant still exists. Only some services
    /// can.
    fn grant_query(&mut self, location: &Location, store: &Store) {
        if store.is_in_database_of(&self.raw.lock) {
            self.shared_database(location, store);
        } else if store.properties().check == StoreCheck::Grant && !self.raw.lock.can_query_grants() {
            let kind = self.raw.lock.kind().name;
            let message = format!("`{kind}` cannot tell whether a grant still exists");
            let hint = Some("use `etcd`, `zookeeper`, `consul`, `chubby` or a lock in PostgreSQL".to_owned());
            self.report_with_hint(location.key("kind"), message, hint);
        }
    }

    /// Checks that the lock's database can tell which grant a write belongs to.
    fn shared_database(&mut self, location: &Location, store: &Store) {
        let lock = &self.raw.lock;
        if store.host.as_ref().is_some_and(|host| lock.nodes() != std::slice::from_ref(host)) {
            self.report(location.key("host"), "the store runs on the host of its database: remove this key");
        }
        let first = self.raw.store.iter().find(|first| first.is_in_database_of(lock));
        if lock.replicas().is_some() && first.is_some_and(|first| first.name != store.name) {
            let hint = "leave one server, or use a store of its own, such as `fenced-row`".to_owned();
            let message = "a database with standbys can have only one store";
            self.report_with_hint(location.key("kind"), message, Some(hint));
        }
        let (message, hint) = match lock.connection() {
            None if lock.is_database() && lock.expiry().is_by_workers() => (
                "the database cannot judge a lease by a worker's clock",
                "use `lock.timestamps = \"server\"`",
            ),
            Some(connection) if connection.shares_sessions() => {
                ("the pooler sends writes on any connection", "use `lock.scope = \"transaction\"`")
            }
            Some(_) if self.raw.worker.iter().any(|worker| worker.sidecar.is_some()) => {
                ("a worker cannot write on the connection of its sidecar", "remove `sidecar`")
            }
            Some(_) if self.raw.worker.iter().any(Worker::has_supervisor) => (
                "a worker cannot write on the connection of a separate client",
                "remove `work_outlives_client`",
            ),
            _ => return,
        };
        self.report_with_hint(location.key("kind"), message, Some(hint.to_owned()));
    }

    fn protecting_lock(&mut self, location: Location, store: &Store) {
        match store.lock.as_deref() {
            Some(lock) => self.acquired_lock(location.key("lock"), lock),
            None if self.locks.len() > 1 => {
                let locks = list(&self.locks, "and");
                let hint = Some("set `lock` to the one that protects this store".to_owned());
                let message = format!("workers acquire several locks: {locks}");
                self.report_with_hint(location, message, hint);
            }
            None => {}
        }
    }
}
