//! The part of a document that a data sheet describes: the lock, two clients and their stores.

use document::model::{Anchor, Client, GiveUp, Lock, Renew, Scenario, Wait, Worker};
use document::product::SettingValue;
use document::text::rounded_length;
use document::{Document, Dur, Problems, Table, Value, limits};
use kernel::Span;

use super::program::Writes;

/// Longest time until a lock is free for which the runs fit into a simulation.
const FREE_AFTER_MAX: Span = Span::from_secs(30 * 3_600);

/// Keys that describe the job or the place of a worker, and not its client.
const NOT_OF_CLIENT: [&str; 7] = ["name", "extends", "start", "every", "host", "program", "shutdown"];
/// Keys that a worker does not inherit.
const OWN: [&str; 3] = ["sidecar", "identity", "address"];

/// A worker with its inherited keys, and without its job.
#[derive(Clone, Debug)]
pub(crate) struct Party {
    pub(crate) name: String,
    pub(crate) keys: Table,
    /// The worker with the settings of its client library.
    pub(crate) resolved: Worker,
}

/// The lock, the clients and the stores of a document.
#[derive(Clone, Debug)]
pub(crate) struct Configuration {
    pub(crate) scenario: Scenario,
    pub(crate) lock: Table,
    pub(crate) lock_name: String,
    /// The section `network` of the document.
    pub(super) network: Table,
    /// The first worker that acquires a lock.
    pub(crate) holder: Party,
    /// The next worker that acquires the same lock, or a copy of the holder.
    pub(crate) candidate: Party,
    /// Further candidates, if each server has a worker of its own.
    pub(super) others: Vec<Party>,
    pub(super) writes: Writes,
}

impl Configuration {
    pub(crate) fn of(document: &Document) -> Result<Self, Problems> {
        let scenario = document.scenario()?;
        let mut workers = scenario.worker.iter().filter(|worker| !worker.locks().is_empty());
        let Some(first) = workers.next() else {
            let message = "no worker acquires a lock, so there are no tolerances";
            return Err(document.problem_at("worker", message, None).into());
        };
        let lock_name = first.locks()[0].to_owned();
        let mut holder = party(document, first);
        let mut candidate = match workers.find(|worker| worker.locks().contains(&lock_name.as_str())) {
            Some(second) => party(document, second),
            None => copy(&holder, &[], &scenario),
        };
        let table = |key| document.at(key).and_then(Value::as_table).cloned().unwrap_or_default();
        let mut lock = table("lock");
        if lock.get("leader").and_then(Value::as_str) == Some("none") {
            lock = without(&lock, &["leader"]);
        }
        if scenario.wait(&candidate.resolved) == Wait::Skip {
            let every = Span::from_millis((scenario.longest_lease().as_micros() / 200_000).clamp(1, 60_000));
            let poll = [("poll".to_owned(), Value::String(Dur(every).to_string()))];
            candidate.keys.insert("wait", Value::Table(poll.into_iter().collect()));
        }
        let mut others = Vec::new();
        if let Lock::Raft(raft) = &scenario.lock {
            let mut nodes: Vec<&String> = raft.nodes.iter().collect();
            kernel::order::by_key(&mut nodes, |node| raft.leader.as_ref() != Some(*node));
            for _ in 2..nodes.len() {
                let taken: Vec<&Party> = others.iter().chain([&holder]).collect();
                let next = copy(&candidate, &taken, &scenario);
                others.push(next);
            }
            for (party, node) in [&mut holder, &mut candidate].into_iter().chain(&mut others).zip(nodes) {
                party.keys.insert("host", Value::String(node.clone()));
            }
        }
        let configuration = Self {
            others,
            writes: Writes::of(document, &scenario, first, &lock_name),
            lock: without(&lock, &["background_writes"]),
            network: table("network"),
            scenario,
            lock_name,
            holder,
            candidate,
        };
        if configuration.free_after() > FREE_AFTER_MAX {
            let message = format!(
                "the lock of a silent holder is free after {}, but tolerances are computed only up to {}",
                rounded_length(configuration.free_after()),
                rounded_length(FREE_AFTER_MAX)
            );
            return Err(document.problem_at("lock", message, None).into());
        }
        Ok(configuration)
    }

    pub(super) fn parties(&self) -> impl Iterator<Item = &Party> {
        [&self.holder, &self.candidate].into_iter().chain(&self.others)
    }

    /// Returns true if the holder releases the lock at an orderly stop.
    pub(super) fn releases_at_stop(&self) -> bool {
        self.holder.resolved.release_on_terminate != Some(false)
    }

    /// Returns true if the holder has `shutdown` steps, which no experiment has.
    pub(super) fn has_shutdown(&self) -> bool {
        self.holder.resolved.shutdown.as_ref().is_some_and(|steps| !steps.is_empty())
    }

    /// Returns true if the holder is the worker beside the leader of the servers.
    pub(super) fn is_leadership(&self) -> bool {
        matches!(self.scenario.lock, Lock::Raft(_))
    }

    /// Returns the effective settings of the holder.
    pub(crate) fn client(&self) -> Client<'_> {
        Client::of(&self.scenario, &self.holder.resolved)
    }

    /// Returns the settings that a sheet lists; none for a lock without durations.
    pub(crate) fn settings(&self) -> Vec<SettingValue> {
        let is_advisory = matches!(self.scenario.lock, Lock::PostgresAdvisory(_));
        let mut settings = self.client().settings();
        settings.retain(|known| {
            known.setting.role.is_some()
                && if is_advisory { known.setting.key.starts_with("lock.") } else { self.lease().is_some() }
        });
        settings
    }

    /// Returns the lock service with the lease that the holder requests.
    pub(crate) fn holders_lock(&self) -> Lock {
        self.client().lock.into_owned()
    }

    /// Returns the holder's lease as granted; `None` if it does not expire.
    pub(crate) fn lease(&self) -> Option<Span> {
        Some(self.client().ttl).filter(|ttl| *ttl > Span::ZERO && *ttl < limits::HORIZON_MAX)
    }

    pub(crate) fn renew(&self) -> Renew {
        self.client().renew
    }

    pub(crate) fn renews(&self) -> bool {
        self.client().renews
    }

    pub(crate) fn renew_every(&self) -> Span {
        self.client().every
    }

    pub(crate) fn timeout(&self) -> Span {
        self.client().timeout
    }

    pub(crate) fn give_up(&self) -> GiveUp {
        self.client().give_up
    }

    pub(super) fn anchor(&self) -> Anchor {
        self.client().anchor
    }

    /// Returns the time for which the holder works under one grant, up to two leases.
    pub(super) fn job(&self) -> Span {
        let work = self.client().work_under_lock();
        work.clamp(Span::from_millis(8), self.free_after().times(2).max(Span::from_millis(8)))
    }

    /// Returns the time for which the holder's program works under one grant, if nobody renews its lease.
    pub(crate) fn unrenewed_job(&self) -> Option<Span> {
        Some(self.client()).filter(|client| !client.renews).map(|client| client.work_under_lock())
    }

    /// Returns the time after which the server closes an idle connection, and with it frees the lock.
    pub(super) fn idle_timeout(&self) -> Option<Span> {
        let Lock::PostgresAdvisory(server) = &self.scenario.lock else { return None };
        server.effective_idle_timeout()
    }

    /// Returns the time after the grant at which a holder loses the lock without any fault, if the lease does not
    /// decide it: the client stops renewing, or the server closes an idle connection.
    pub(crate) fn hold_limit(&self) -> Option<Span> {
        match &self.scenario.lock {
            Lock::PostgresAdvisory(_) if !self.renews() => self.idle_timeout(),
            _ => self.renew().max_duration.map(|most| most.0),
        }
    }

    /// Returns the longest round trip to the lock service, with the time of its disk.
    pub(super) fn round_trip(&self) -> Span {
        let network = &self.scenario.network;
        let delay = network.delay.map_or(Span::from_millis(1), |delay| delay.0);
        let links = network
            .link
            .iter()
            .map(|link| link.delay.map_or(delay, |delay| delay.0) + link.jitter.unwrap_or(network.jitter).0);
        links.fold(delay + network.jitter.0, Span::max).times(2) + self.scenario.lock.disk_latency().0
    }

    /// Estimates the time after the last renewal at which the lock is free. Runs are sized by it. A lock
    /// that does not expire gets a minute.
    pub(super) fn free_after(&self) -> Span {
        let Client { lock, free_after, .. } = self.client();
        match &*lock {
            Lock::PostgresAdvisory(_) => self.scenario.longest_silence(),
            _ if self.lease().is_none() => Span::from_secs(60),
            Lock::Chubby(cell) => free_after + cell.grace.0,
            Lock::MessageQueue(queue) => free_after + queue.longest_check_delay(free_after),
            _ => free_after,
        }
    }

    /// Estimates the time after a fault in which a run shows all its consequences.
    pub(super) fn aftermath(&self) -> Span {
        let polls = match self.scenario.wait(&self.candidate.resolved) {
            Wait::Poll(every) => every.0.times(5),
            _ => Span::ZERO,
        };
        let elections = match &self.scenario.lock {
            Lock::Raft(raft) => raft.election_timeout.0.times(4),
            _ => Span::ZERO,
        };
        self.free_after().scaled(11, 10)
            + elections
            + polls
            + self.round_trip().times(20)
            + Span::from_secs(2)
    }
}

/// Returns a table without some keys.
pub(super) fn without(table: &Table, keys: &[&str]) -> Table {
    let kept = table.iter().filter(|(key, _)| !keys.contains(key));
    kept.map(|(key, value)| (key.to_owned(), value.clone())).collect()
}

/// Returns the table of the item of a list that has this name.
pub(super) fn named<'d>(document: &'d Document, list: &str, name: &str) -> Option<&'d Table> {
    let mut items = document.at(list)?.as_array()?.iter();
    items.find(|item| item.get("name").and_then(Value::as_str) == Some(name))?.as_table()
}

fn party(document: &Document, worker: &Worker) -> Party {
    let mut keys = Table::new();
    let mut next = named(document, "worker", &worker.name);
    let mut skipped: &[&str] = &[];
    while let Some(table) = next {
        inherit(&mut keys, &without(&without(table, &NOT_OF_CLIENT), skipped));
        next = table.get("extends").and_then(|name| named(document, "worker", name.as_str()?));
        skipped = &OWN;
    }
    Party { name: worker.name.clone(), keys, resolved: worker.clone() }
}

/// Adds the keys that are missing, also within `renew` and `restart`.
fn inherit(keys: &mut Table, model: &Table) {
    for (key, value) in model.iter() {
        match (keys.get(key), value) {
            (None, _) => keys.insert(key, value.clone()),
            (Some(Value::Table(own)), Value::Table(model)) if ["renew", "restart"].contains(&key) => {
                let mut own = own.clone();
                inherit(&mut own, model);
                keys.insert(key, Value::Table(own));
            }
            (Some(_), _) => {}
        }
    }
}

/// Returns another worker with the client of `holder`, and with a new name.
fn copy(holder: &Party, others: &[&Party], scenario: &Scenario) -> Party {
    let stores = scenario.store.iter().map(|store| &store.name);
    let taken: Vec<&String> =
        stores.chain(scenario.lock.nodes()).chain([&holder.name]).chain(&holder.resolved.sidecar).collect();
    let is_free = |name: &String| !taken.contains(&name) && others.iter().all(|other| other.name != *name);
    let name = ('B'..='Z').map(String::from).find(is_free);
    Party {
        name: name.unwrap_or_else(|| "candidate".to_owned()),
        keys: without(&holder.keys, &OWN),
        resolved: holder.resolved.clone(),
    }
}
