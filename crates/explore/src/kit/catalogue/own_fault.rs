//! The catalogue's starts for a fault that the document already has.

use document::{Document, FaultKey, Path, skip_invalid};
use kernel::{ProcessId, Span};
use scenario::{Run, simulate};

use super::order::between_steps;
use super::starts::before_writes;

/// The run without one fault, and the processes that this fault can hit.
pub(crate) struct OwnFault {
    without: Run,
    targets: Vec<ProcessId>,
}

impl OwnFault {
    /// Takes one simulation. Returns `None` if the document is invalid without the fault.
    pub(crate) fn of(document: &Document, id: &str) -> Option<Self> {
        let mut document = document.clone();
        skip_invalid(document.edit(&Path::fault(id, FaultKey::ENABLED), "false"))?;
        let without = simulate(&document.scenario().ok()?);
        // A role or a fault of the network can concern any process.
        let host = document.get(&Path::fault(id, FaultKey::ON)).and_then(|name| without.topology.host(&name));
        let members =
            without.topology.members.iter().filter(|member| host.is_none_or(|host| member.host == host));
        Some(Self { targets: members.map(|member| member.process).collect(), without })
    }

    /// Returns the steps of the simulation.
    pub(crate) const fn steps(&self) -> u64 {
        self.without.inputs_taken
    }

    /// Returns the [`between_steps`] of all targets, the latest first.
    pub(crate) fn between_steps(&self) -> Vec<Span> {
        self.of_targets(between_steps)
    }

    /// Returns the [`before_writes`] of all targets, the latest first.
    pub(crate) fn before_writes(&self) -> Vec<Span> {
        self.of_targets(before_writes)
    }

    fn of_targets(&self, starts: fn(&Run, ProcessId) -> Vec<Span>) -> Vec<Span> {
        let mut all: Vec<Span> =
            self.targets.iter().flat_map(|target| starts(&self.without, *target)).collect();
        kernel::order::by_key(&mut all, |start| *start);
        all.dedup();
        all.reverse();
        all
    }
}
