//! The entries and the starts for a fault that the document already has.

use document::limits::{DELAY_MAX, HORIZON_MAX};
use document::model::{Fault, PausePoint};
use document::{Document, FaultKey, Path, skip_invalid};
use kernel::{ProcessId, Span};
use scenario::{Group, Run, simulate};

use super::order::between_steps;
use super::starts::before_writes;
use super::{Entry, Lengths, Role};
use crate::kit::new_fault::{Form, NewFault};

/// Returns a size that the durations of a scenario do not outlast, and that is well above the fault's own.
pub(crate) fn outlasting(own: Span, lengths: &Lengths) -> Span {
    own.times(3).max(own + lengths.long).min(HORIZON_MAX.scaled(1, 2))
}

/// Returns the ways to vary a fault of a document, for the run `without` it. The first one varies its length if it has one.
pub(crate) fn own_entries(
    without: &Run,
    holder: Option<ProcessId>,
    document: &Document,
    own: &Fault,
    lengths: &Lengths,
) -> Vec<Entry> {
    let length = own.span().map(|length| length.0);
    let longest = length.map(|length| outlasting(length, lengths));
    let mut forms = Vec::new();
    match own {
        Fault::Pause(pause) if pause.point == PausePoint::BeforeSend => {
            forms.push((Form::PauseBeforeSend, longest))
        }
        Fault::ClockJump(jump) => {
            let larger = outlasting(Span::from_micros(jump.by.0.unsigned_abs()), lengths).display_micros();
            forms.extend(
                [jump.by.0, larger * jump.by.0.signum(), jump.by.0 / 2].map(|by| (Form::Jump(by), None)),
            );
        }
        Fault::Delay(delay) => {
            forms.push((Form::Other(own.kind()), longest));
            forms.push((
                Form::LateMessage("stores", outlasting(delay.extra.0, lengths).min(DELAY_MAX)),
                length,
            ));
        }
        _ => forms.push((Form::Other(own.kind()), longest)),
    }
    let name =
        [FaultKey::ON, FaultKey::FROM].into_iter().find_map(|key| document.get(&Path::fault(own.id(), key)));
    let named = name.as_deref().and_then(|name| without.topology.process(name));
    let worker = named.filter(|process| without.topology.members[process.index()].group == Group::Workers);
    // With the role of a server, it starts between the moments of the lock service and of all who do the job.
    let entry = |(form, length)| Entry {
        worker,
        own: Some(own.clone()),
        ..Entry::new(
            NewFault {
                form,
                on: Vec::from_iter(name.clone().filter(|_| named.is_some())),
                other_side: Vec::new(),
                length,
            },
            Role::Server,
            named.or(holder),
        )
    };
    forms.into_iter().map(entry).collect()
}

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
