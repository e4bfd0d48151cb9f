//! Queries on the facts of a run, with names of processes and times in milliseconds.

use kernel::{ProcessId, SimTime, Span};
use scenario::facts::{
    Belief, Block, Deadline, Incident, IncidentKind, LeaderTerm, Lease, RowStep, Stop, Sweep, Write,
    WriteKind,
};
use scenario::{Run, Verdict};

/// The run of a built-in scenario.
pub(crate) struct ScenarioRun(pub(crate) Run);

/// Rounds an instant to milliseconds.
pub(crate) fn ms(at: SimTime) -> u64 {
    (at.as_micros() + 500) / 1_000
}

/// Rounds a duration to milliseconds.
pub(crate) fn span_ms(span: Span) -> u64 {
    (span.as_micros() + 500) / 1_000
}

/// Converts milliseconds to an instant.
pub(crate) const fn at(millis: u64) -> SimTime {
    SimTime::from_millis(millis)
}

impl ScenarioRun {
    pub(crate) fn of(story: &str, variant: Option<&str>) -> Self {
        Self(fencepost_tests::played(story, variant, &[]))
    }

    pub(crate) fn billing(edits: &[(&str, &str)]) -> Self {
        Self(fencepost_tests::played("billing", None, edits))
    }

    pub(crate) fn verdict(&self) -> &Verdict {
        &self.0.verdict
    }

    pub(crate) fn process(&self, name: &str) -> ProcessId {
        self.0.topology.process(name).unwrap_or_else(|| panic!("unknown process `{name}`"))
    }

    /// Returns the only lease of a worker.
    pub(crate) fn lease(&self, worker: &str) -> &Lease {
        let worker = self.process(worker);
        one(self.0.facts.leases.iter().filter(|lease| lease.worker == worker))
    }

    /// Returns the only belief of a worker.
    pub(crate) fn belief(&self, worker: &str) -> &Belief {
        let worker = self.process(worker);
        one(self.0.facts.beliefs.iter().filter(|belief| belief.worker == worker))
    }

    pub(crate) fn writes(&self, worker: &str) -> Vec<&Write> {
        let worker = self.process(worker);
        self.0.facts.writes.iter().filter(|write| write.worker == worker).collect()
    }

    /// Returns the only write of a worker for an item. Items are numbered from 1, like the chunks
    /// of the scenario.
    pub(crate) fn chunk(&self, worker: &str, number: u32) -> &Write {
        let is_it = |write: &&Write| matches!(write.kind, WriteKind::Item { item, .. } if item + 1 == number);
        one(self.writes(worker).into_iter().filter(is_it))
    }

    pub(crate) fn raise(&self, worker: &str) -> &Write {
        one(self.writes(worker).into_iter().filter(|write| write.kind == WriteKind::Raise))
    }

    /// Returns the state of a store's row at the end of a millisecond.
    pub(crate) fn row(&self, store: &str, millis: u64) -> &RowStep {
        let store = self.process(store);
        let mut rows = self.0.facts.rows.iter();
        rows.rfind(|row| row.store == store && ms(row.at) <= millis).expect("the store has a row")
    }

    /// Returns the only period in which a fault was active.
    pub(crate) fn block(&self, fault: &str) -> &Block {
        let place = self.0.topology.faults.iter().position(|planned| &*planned.id == fault);
        let place = place.unwrap_or_else(|| panic!("unknown fault `{fault}`"));
        one(self.0.facts.blocks.iter().filter(|block| usize::from(block.fault.0) == place))
    }

    pub(crate) fn incidents(&self, process: &str, is_it: fn(&IncidentKind) -> bool) -> Vec<&Incident> {
        let process = self.process(process);
        let incidents = self.0.facts.incidents.iter();
        incidents.filter(|incident| incident.process == process && is_it(&incident.what)).collect()
    }

    pub(crate) fn leader_terms(&self, server: &str) -> Vec<&LeaderTerm> {
        let server = self.process(server);
        self.0.facts.leader_terms.iter().filter(|leader_term| leader_term.process == server).collect()
    }

    pub(crate) fn sweeps(&self) -> &[Sweep] {
        &self.0.facts.sweeps
    }

    /// Returns a value from the description of a process's state at the end of a millisecond.
    pub(crate) fn state(&self, millis: u64, process: &str, name: &str) -> Option<String> {
        let process = self.process(process);
        let view = self.0.view(SimTime::from_micros(millis * 1_000 + 499));
        let of = view.processes.iter().find(|view| view.process == process)?;
        of.lines.iter().find(|(known, _)| known == name).map(|(_, value)| value.clone())
    }
}

/// Returns the only deadline that the lock service set in a millisecond.
pub(crate) fn deadline_set(lease: &Lease, millis: u64) -> &Deadline {
    one(lease.deadlines.iter().filter(|deadline| ms(deadline.set) == millis))
}

/// Returns the only stop time that follows from a request sent in a millisecond.
pub(crate) fn stop_for_request_at(belief: &Belief, millis: u64) -> &Stop {
    one(belief.stops.iter().filter(|stop| ms(stop.sent) == millis))
}

/// Returns the only item. Panics if there is none or more than one.
#[track_caller]
pub(crate) fn one<T>(mut items: impl Iterator<Item = T>) -> T {
    match (items.next(), items.next()) {
        (Some(only), None) => only,
        (None, _) => panic!("expected one item, found none"),
        (Some(_), Some(_)) => panic!("expected one item, found several"),
    }
}
