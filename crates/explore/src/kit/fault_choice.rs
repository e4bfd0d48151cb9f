//! The faults that a search for counterexamples tries.

use document::limits::DELAY_MAX;
use document::model::{FaultKind, Scenario};
use document::{Document, Dur, Problem};
use kernel::Span;
use scenario::{Group, topology};

/// A fault without its start.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct FaultChoice {
    pub(crate) kind: FaultKind,
    /// Name of the target process.
    pub(crate) on: String,
    group: Group,
    pub(crate) length: Span,
    /// Size of a clock jump.
    jump: Option<String>,
}

impl FaultChoice {
    /// Longest pause of a server. It collects all requests meanwhile, which makes a simulation slow.
    pub(crate) const SERVER_PAUSE_MAX: Span = Span::from_secs(3_600);

    /// Returns the lengths to try, in descending order: two leases and the lock-delay, and a quarter of a
    /// lease. If both outlast the scenario, a third one does not.
    pub(crate) fn lengths(scenario: &Scenario) -> Vec<Span> {
        let duration = scenario.duration.0;
        let of_workers = scenario.worker.iter().filter_map(|worker| worker.ttl);
        let lease = of_workers.fold(scenario.lock.granted_ttl().0, |most, ttl| most.max(ttl.0));
        let lease = if lease == Span::ZERO { duration.scaled(1, 4) } else { lease };
        let mut lengths = vec![lease.times(2) + scenario.lock.delay().0, lease.scaled(1, 4)];
        if lease.scaled(1, 4) >= duration {
            lengths.push(duration.scaled(3, 4));
        }
        lengths
    }

    /// Returns the length of the fault or the size of its clock jump, if it has one.
    pub(crate) fn size(&self) -> Option<Span> {
        (self.jump.is_some() || !self.kind.is_instant()).then_some(self.length)
    }

    /// Returns the faults of some kinds that the document allows, workers first.
    pub(crate) fn all(document: &Document, scenario: &Scenario, kinds: &[FaultKind]) -> Vec<Self> {
        let lengths = Self::lengths(scenario);
        let long = lengths[0];
        let (topology, _) = topology::plan(scenario);
        let groups = [Group::Workers, Group::LockService, Group::Stores, Group::Others, Group::Sweepers];
        let members = groups.iter().flat_map(|group| topology.group(*group));
        let mut all = Vec::new();
        for member in members {
            for kind in kinds.iter().filter(|kind| document.accepts_fault(**kind, &member.name)) {
                let choice = |length, jump| Self {
                    kind: *kind,
                    on: member.name.to_string(),
                    group: member.group,
                    length,
                    jump,
                };
                match kind {
                    FaultKind::ClockJump => {
                        let jumps = [format!("{}", Dur(long)), format!("-{}", Dur(long))];
                        all.extend(jumps.map(|jump| choice(long, Some(jump))));
                    }
                    // A failover finds its own target, so only the first server stands for it.
                    FaultKind::Failover
                        if scenario.lock.nodes().first().is_none_or(|first| **first != *member.name) => {}
                    FaultKind::Pause if member.group != Group::Workers => {
                        all.extend(
                            lengths.iter().map(|length| choice(Self::SERVER_PAUSE_MAX.min(*length), None)),
                        );
                    }
                    kind if kind.is_instant() => all.push(choice(long, None)),
                    _ => all.extend(lengths.iter().map(|length| choice(*length, None))),
                }
            }
        }
        all.dedup();
        all
    }

    /// Reports if the faults differ only in their targets, which belong to the same group.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        (self.kind, self.group, self.length, &self.jump)
            == (other.kind, other.group, other.length, &other.jump)
    }

    /// Adds the fault to a document. Returns its id.
    pub(crate) fn add_to(&self, document: &mut Document, at: Span) -> Result<String, Problem> {
        let id = document.add_fault(self.kind, &self.on, Dur(at), Dur(self.length))?;
        if let Some(jump) = &self.jump {
            document.set(&format!("fault.{id}.by"), jump)?;
        }
        if self.kind == FaultKind::Delay {
            document.set(&format!("fault.{id}.extra"), &Dur(self.length.min(DELAY_MAX)).to_string())?;
        }
        Ok(id)
    }
}
