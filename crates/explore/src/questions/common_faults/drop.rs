//! A fault of one size that can be dropped anywhere on one lane. Bands and drops both come from here, so they agree.

use document::Document;
use document::model::{FaultKind, Scenario};
use kernel::{ProcessId, SimTime, Span};
use scenario::{Preview, Run};

use super::candidate::{Site, forms, least_length};
use super::{CommonFault, Continued, Refusal, check_failover, sizes};
use crate::kit::catalogue::{before_writes, leader};
use crate::kit::new_fault::{Form, NewFault};
use crate::kit::timed_fault::{span, steps};

/// A fault that has no target, start or size yet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PickedFault {
    /// Gets a size that follows from the lease.
    Common(CommonFault),
    /// Lasts a tenth of the run.
    Kind(FaultKind),
}

impl PickedFault {
    /// Returns true if the fault hits the leader, wherever it is dropped.
    pub const fn is_failover(self) -> bool {
        matches!(self, Self::Common(CommonFault::Failover) | Self::Kind(FaultKind::Failover))
    }
}

/// A fault with its target and its size.
#[derive(Clone, Debug)]
pub struct FaultDrop {
    document: Document,
    fault: NewFault,
    process: ProcessId,
    /// Starts at which a pause holds back the worker's write.
    before_writes: Vec<Span>,
}

/// The result of a drop.
#[derive(Clone, Debug)]
pub struct Dropped {
    pub document: Document,
    /// Id of the new fault.
    pub id: String,
    /// `None` if the run is too long to simulate while someone waits.
    pub preview: Option<Preview>,
}

impl FaultDrop {
    /// Sizes a fault for a process. `run` is the run of the document. Simulates nothing.
    ///
    /// # Errors
    /// If the process cannot have such a fault.
    pub fn new(document: &Document, run: &Run, picked: PickedFault, on: &str) -> Result<Self, Refusal> {
        let process = run.topology.process(on).ok_or_else(|| Refusal::NoProcess(on.to_owned()))?;
        if picked.is_failover() {
            check_failover(run)?;
        }
        let (form, length) = match picked {
            PickedFault::Common(fault) => common_size(run, fault, process),
            PickedFault::Kind(FaultKind::Failover) => common_size(run, CommonFault::Failover, process),
            PickedFault::Kind(kind) => {
                (Form::Other(kind), sizes::rounded_up(run.scenario.duration.0.scaled(1, 10)))
            }
        };
        let is_pause = form.kind() == FaultKind::Pause;
        let sized = Self {
            document: document.clone(),
            fault: NewFault::new(form, on, Some(length)),
            process,
            before_writes: if is_pause { before_writes(run, process) } else { Vec::new() },
        };
        sized.added(Span::ZERO)?;
        Ok(sized)
    }

    /// Returns the server that stands for the lock service at an instant: the one that has led last, or else the first.
    pub fn leader(run: &Run, at: SimTime) -> Option<ProcessId> {
        leader(run, at)
    }

    pub const fn process(&self) -> ProcessId {
        self.process
    }

    /// Returns zero for a fault that happens at an instant.
    pub fn length(&self) -> Span {
        self.fault.length.unwrap_or_default()
    }

    /// Returns true if the fault is a pause that, with this start, comes after the worker's last check and before its write.
    pub fn holds_back_write(&self, start: Span) -> bool {
        self.before_write(start).is_some()
    }

    /// Returns the exact start before a write for which the step of this one stands.
    fn before_write(&self, start: Span) -> Option<Span> {
        self.before_writes.iter().copied().rfind(|exact| steps(*exact) == steps(start))
    }

    /// Adds the fault, and lengthens a run that would end before the fault or its result.
    ///
    /// # Errors
    /// If the fault cannot start there.
    pub fn at(&self, start: Span) -> Result<Dropped, Refusal> {
        let (mut dropped, scenario) = self.added(start)?;
        let continued = Continued::to_result(&scenario);
        if continued.preview.as_ref().is_some_and(|preview| preview.missed_faults.contains(&dropped.id)) {
            return Err(Refusal::NoLeader);
        }
        continued.apply_to(&mut dropped.document).map_err(Refusal::Edit)?;
        Ok(Dropped { preview: continued.preview, ..dropped })
    }

    /// Adds the fault without a simulation, and lengthens the run only up to its start. Also returns the new scenario.
    ///
    /// # Errors
    /// If the document is invalid with this fault.
    pub fn added(&self, start: Span) -> Result<(Dropped, Scenario), Refusal> {
        let start = self.before_write(start).unwrap_or(span(steps(start)));
        let (mut document, mut fault) = (self.document.clone(), self.fault.clone());
        if self.holds_back_write(start) {
            fault.form = Form::PauseBeforeSend;
        }
        let id = fault.add_to(&mut document, start).map_err(|problem| Refusal::NotAllowed(problem.into()))?;
        Continued::make_room(&mut document).map_err(|problem| Refusal::NotAllowed(problem.into()))?;
        let scenario = document.scenario().map_err(Refusal::NotAllowed)?;
        Ok((Dropped { document, id, preview: None }, scenario))
    }
}

fn common_size(run: &Run, fault: CommonFault, process: ProcessId) -> (Form, Span) {
    let (form, _, length) = forms(run, fault, &Site::on(process, SimTime::ZERO))[0];
    let wide_enough_to_grab = sizes::rounded_up(run.scenario.duration.0.scaled(1, 25));
    (form, length.max(least_length(run, form)).max(wide_enough_to_grab))
}
