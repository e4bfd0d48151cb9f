//! The scenario of one lock, without faults.

use document::model::{Lock, Scenario, Wait, requires_tokens};
use document::remedies::{RemedyKind, has_no_token};
use document::{Document, Dur, LockKey, Path, Problem, ScenarioKey, Value, ValueChange, WorkerKey};
use kernel::Span;

use super::setup::holder;
use super::{CellSearch, LockFault, LockSetup, LockTable};
use crate::kit::catalogue::Lengths;
use crate::kit::new_fault::{table, text};

/// Sentinel's down-after-milliseconds, as in its tutorial.
pub(crate) const DOWN_AFTER: Span = Span::from_secs(5);

/// Way in which a lock serves a store that checks tokens.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Token {
    /// The lock has a token, or no store needs one.
    Sufficient,
    /// The row has added a counter.
    Counter,
    Missing,
}

/// Reason for which a lock cannot run with the setup of its table.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Obstacle {
    /// The first problem of the row's document.
    Invalid(Problem),
    /// Only the worker beside the leader can hold the lock.
    OnlyLeaderHolds,
}

/// A lock with the job and the stores of its table.
#[derive(Clone, PartialEq, Debug)]
pub struct LockRow {
    /// Name of the [preset](crate::presets), or [`LockTable::OWN`](crate::LockTable::OWN).
    pub lock: String,
    /// The scenario without faults. The claims of the row's cells are about it.
    pub document: Document,
    /// With an obstacle, the cells have no results.
    pub problem: Option<Obstacle>,
    pub(crate) token: Token,
    /// A scenario with the lock and the client as the preset or the user states them.
    pub(crate) preset: Scenario,
    /// The times of this row. Only the user's own lock can have others than the table.
    pub(crate) lease: Span,
    pub(crate) job: Span,
    pub(crate) fault: Span,
    /// True if the user's scenario has got a second worker.
    pub(crate) has_added_rival: bool,
    /// The workers of a preset never send a write again. One such row also tries the user's retry, with this document.
    pub(super) with_retries: Option<Document>,
    /// The change that has added a standby to the document, in the row [for a failover](Self::with_standby).
    pub(super) standby: Option<ValueChange>,
}

/// Gives the lock of a preset a lease, and the settings that its documentation demands.
pub(super) fn configure(document: &mut Document, preset: &Scenario, lease: Span) -> Result<(), Problem> {
    set_lease(document, preset, lease)?;
    // A worker that skips a taken lock would never meet the holder.
    if preset.wait(&preset.worker[0]) == Wait::Skip {
        document.set_value(&Path::worker("A", WorkerKey::WAIT), table(vec![("poll", text("1s"))]))?;
    }
    match &preset.lock {
        // Without persistence, a primary that restarts empties its replicas.
        Lock::RedisReplicated(_) => {
            document.set(&Path::lock(LockKey::PERSISTENCE), "always")?;
            document.set_value(&Path::lock(LockKey::NODES), Value::Array(vec![text("n1"), text("n2")]))?;
            document.set_value(&Path::lock(LockKey::DOWN_AFTER), text(Dur(DOWN_AFTER)))
        }
        // The algorithm demands this, or that a crashed server stays down for a whole lease.
        Lock::Redlock(_) => document.set(&Path::lock(LockKey::PERSISTENCE), "always"),
        // The usual client is Curator, which reports a lost session only after the next holder has begun. A leader that is
        // cut off can answer for one more tick.
        Lock::Zookeeper(_) if !preset.has_preset() => {
            let tick =
                preset.lock.timers_for(lease).into_iter().map(|(_, tick)| tick).max().unwrap_or_default();
            document.set_value(
                &Path::worker("A", WorkerKey::MARGIN),
                text(Dur(tick.rounded_up_to(Span::from_millis(1)))),
            )?;
            document.set(&Path::worker("A", WorkerKey::RENEW_ANCHOR), "sent")
        }
        _ => Ok(()),
    }
}

/// Sets the lease, and the settings of the service that depend on it.
fn set_lease(document: &mut Document, preset: &Scenario, lease: Span) -> Result<(), Problem> {
    let mut set = |key, time: Span| {
        document.set_value(&Path::lock(key), text(Dur(time.rounded_up_to(Span::from_millis(1)))))
    };
    if preset.lock.ttl().0 > Span::ZERO {
        set(LockKey::TTL, lease)?;
    }
    preset.lock.timers_for(lease).into_iter().try_for_each(|(key, value)| set(key, value))
}

impl LockRow {
    /// Returns the row of a preset, with the job and the stores of the table.
    pub(super) fn of_preset(
        lock: &str,
        preset: &Scenario,
        mut document: Document,
        setup: &LockSetup,
    ) -> Result<Self, Problem> {
        setup.write_to(&mut document)?;
        let mut row = Self::new(lock, preset, document, setup);
        row.check(true)?;
        if preset.lock.is_leadership() && row.problem.is_none() {
            row.problem = Some(Obstacle::OnlyLeaderHolds);
        }
        if row.token != Token::Missing {
            row.document.set(&Path::worker("B", WorkerKey::ON_REJECTED_WRITE), "restart")?;
        }
        Ok(row)
    }

    pub(super) fn new(lock: &str, preset: &Scenario, document: Document, setup: &LockSetup) -> Self {
        Self {
            lock: lock.to_owned(),
            document,
            problem: None,
            token: Token::Sufficient,
            preset: preset.clone(),
            lease: setup.lease,
            job: setup.job,
            fault: setup.fault,
            has_added_rival: false,
            with_retries: None,
            standby: None,
        }
    }

    /// Finds out if the row can run, and gives it its title. With `adds_counter`, a lock without a token gets one if it can.
    pub(super) fn check(&mut self, adds_counter: bool) -> Result<(), Problem> {
        match self.document.scenario() {
            Err(problems) => self.problem = problems.0.into_iter().next().map(Obstacle::Invalid),
            Ok(scenario) if scenario.store.iter().any(requires_tokens) && has_no_token(&scenario) => {
                self.token = Token::Missing;
                if adds_counter
                    && let Some(counter) = self.document.remedy(&scenario, RemedyKind::Counter, None)
                {
                    counter.apply(&mut self.document)?;
                    self.token = Token::Counter;
                }
            }
            Ok(_) => {}
        }
        self.document.set("title", &self.title())
    }

    /// Returns the row with a standby, if its document leaves open whether there is one. Its faults outlast the promotion.
    pub(super) fn with_standby(&self) -> Option<Self> {
        let scenario = self.document.scenario().ok().filter(Scenario::leaves_standby_open)?;
        let mut names =
            std::iter::once("standby".to_owned()).chain((2..).map(|nth| format!("standby-{nth}")));
        let name = names.find(|name| !self.document.is_name_taken(name))?;
        let (mut document, path) = (self.document.clone(), Path::lock(LockKey::NODES));
        document.set_value(&path, Value::Array(vec![text(&scenario.lock.nodes()[0]), text(name)])).ok()?;
        let standby = Some(ValueChange { value: document.at(&path)?.to_string(), path: path.to_string() });
        let fault = Lengths::with_failover(self.fault, &document.scenario().ok()?.lock);
        // The times of a preset follow from the length of its faults.
        if !self.is_own() {
            let more = fault.saturating_sub(self.fault).times(2);
            for (key, time) in [
                (ScenarioKey::DURATION, scenario.duration.0),
                (ScenarioKey::TAKEOVER_GOAL, scenario.takeover_goal()),
            ] {
                document.set_value(&Path::scenario(key), text(Dur(time + more))).ok()?;
            }
        }
        Some(Self { document, fault, standby, ..self.clone() })
    }

    /// Returns true if the row has stores, and each of them checks its writes.
    pub(super) fn checks_writes(&self) -> bool {
        let stores = self.document.scenario().map(|scenario| scenario.store).unwrap_or_default();
        !stores.is_empty() && stores.iter().all(|store| !store.checks_nothing())
    }

    /// Returns true for the row with the user's own lock and program.
    pub fn is_own(&self) -> bool {
        self.lock == LockTable::OWN
    }

    /// Returns the document of a preset in which the workers repeat their writes as the user's holder does, if it does.
    pub(super) fn retrying_like(&self, user: &Document) -> Option<Document> {
        let stated = user.scenario().ok()?;
        let holder = holder(user, &stated)
            .ok()
            .filter(|holder| !holder.jobs().is_empty() && holder.repeats_writes())?;
        let mut document = self.document.clone();
        document
            .set_value(&Path::worker("A", WorkerKey::STORE_TIMEOUT), text(Dur(holder.store_timeout())))
            .ok()?;
        Some(document)
    }

    /// Returns false if no worker gets the lock even without a fault. Takes a few simulations.
    pub(crate) fn is_granted(&self) -> bool {
        self.problem.is_none() && super::column::survey(self).is_some()
    }

    pub(crate) fn has_no_lock(&self) -> bool {
        self.preset.lock.is_none()
    }

    pub(crate) fn has_one_server(&self) -> bool {
        self.preset.lock.nodes().len() == 1
    }

    /// Returns true if the row states how long a takeover may take, and the wait under this fault is one.
    pub(super) fn has_takeover_goal(&self, fault: LockFault) -> bool {
        self.preset.takeover_goal.is_some() && !self.waits_for_server(fault)
    }

    /// Returns true if this fault stops the only server, so that the idle time follows from its length.
    pub(super) fn waits_for_server(&self, fault: LockFault) -> bool {
        fault == LockFault::ServerFailure && self.has_one_server()
    }

    /// Returns the search for the cell of a fault.
    pub fn search(&self, fault: LockFault) -> CellSearch {
        CellSearch::new(self, fault)
    }

    /// Returns the heading of the row.
    pub fn title(&self) -> String {
        match self.lock.as_str() {
            "redis" => "Redis",
            "redis-replicated" => "Redis + replica",
            "redlock" => "Redlock",
            "zookeeper" => "ZooKeeper",
            "postgres-row" => "PostgreSQL row",
            "kubernetes" => "Kubernetes",
            "none" => "No lock",
            LockTable::OWN => "Your lock",
            other => other,
        }
        .to_owned()
    }
}
