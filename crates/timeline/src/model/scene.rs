//! The input of a layout.

use document::ClockTime;
use kernel::{ClockSegment, FaultId, HostId, ProcessId, SimTime};
use scenario::facts::{Facts, Write};
use scenario::focus::FocusMark;
use scenario::terms::Terms;
use scenario::{FaultRole, Focus, FocusStep, Run, Tone, Topology, WaitPart};

use crate::model::{Detail, Frame, View};

/// Input of a layout.
#[derive(Clone, Copy, Debug)]
pub struct Scene<'a> {
    /// Processes, hosts and planned faults.
    pub topology: &'a Topology,
    /// Facts of the run.
    pub facts: &'a Facts,
    /// Planned end of the run.
    pub horizon: SimTime,
    /// Actual end of the run: earlier than `horizon` if the run reached its limit of events.
    pub end: SimTime,
    /// Clock time at which the simulation starts, in the zone of the document, if the scenario has one.
    pub starts: Option<ClockTime>,
    /// Processes that have a lane; `None` for all.
    pub shown: Option<&'a [ProcessId]>,
    /// Segments of the hosts' clocks, in order of time.
    pub clocks: &'a [(HostId, ClockSegment)],
    /// Instant after which events are left out, for a lesson; `None` to show the whole run.
    pub until: Option<SimTime>,
    /// Words of the lock service and the stores.
    pub terms: &'a Terms,
    /// Steps to number. With them, the picture also has a row that tells what it leaves out.
    pub focus: Option<&'a Focus>,
    pub detail: Detail,
    /// Interval to magnify if it would be less than 8 pixels wide.
    pub magnified: Option<View>,
}

impl<'a> Scene<'a> {
    /// Returns true if a write does damage. A compare-and-set can accept a stale write in a run without any.
    pub(crate) fn is_damaged_by(&self, write: &Write) -> bool {
        write.does_damage() && self.focus.is_none_or(|focus| focus.tone == Tone::Bad)
    }

    /// Returns true if the picture of a write's store shows its damage. Receipts show only repeats.
    pub(crate) fn shows_damage_of(&self, write: &Write) -> bool {
        let has_receipts = self.terms.store(write.store).is_some_and(|store| store.adds_effects);
        self.is_damaged_by(write) && (!has_receipts || write.duplicates > 0)
    }

    /// Returns the scene with all lanes and every detail.
    pub fn of(run: &'a Run) -> Self {
        Self {
            topology: &run.topology,
            facts: &run.facts,
            horizon: run.horizon(),
            end: run.end(),
            starts: run.scenario.local_start(),
            shown: None,
            clocks: run.trace.clocks(),
            until: None,
            terms: &run.terms,
            focus: None,
            detail: Detail::All,
            magnified: None,
        }
    }

    /// Returns the scene in a frame, with the steps of the run's focus. The frame's view belongs into the
    /// [`Options`](crate::Options).
    pub fn framed(run: &'a Run, frame: &'a Frame) -> Self {
        let Frame { magnified, detail, .. } = *frame;
        Self {
            shown: frame.processes.as_deref(),
            focus: Some(&run.focus),
            detail,
            magnified,
            ..Self::of(run)
        }
    }

    /// Returns the reading of a host's wall clock or monotonic clock in microseconds.
    pub(crate) fn reading(&self, host: HostId, at: SimTime, is_wall: bool) -> Option<i64> {
        let (_, clock) = self.clocks.iter().rfind(|(of, clock)| *of == host && clock.from <= at)?;
        Some(if is_wall { clock.wall_at(at).as_micros() } else { clock.mono_at(at).as_micros() as i64 })
    }

    /// Returns a token for a place without room for the word "token"; `None` if it could be taken for the number of a step.
    pub(crate) fn bare_token(&self, token: u64) -> Option<String> {
        (token > Focus::STEPS_MAX as u64).then(|| self.terms.token(token))
    }

    pub(crate) fn steps(&self) -> &'a [FocusStep] {
        self.focus.map_or(&[], |focus| &focus.steps)
    }

    /// Returns the parts of the wait. A compact picture has no room for them.
    pub(crate) fn wait(&self) -> &'a [WaitPart] {
        match self.focus {
            Some(focus) if self.detail != Detail::Compact => &focus.wait,
            Some(_) | None => &[],
        }
    }

    pub(crate) fn marks(&self) -> &'a [FocusMark] {
        self.focus.map_or(&[], |focus| &focus.marks)
    }

    /// Returns true if a fault plays no part. A lesson hides that, because it could give away an answer.
    pub(crate) fn plays_no_part(&self, fault: FaultId) -> bool {
        let effect = self.focus.and_then(|focus| focus.faults.iter().find(|effect| effect.fault == fault));
        self.until.is_none() && effect.is_some_and(|effect| effect.role == FaultRole::None)
    }

    pub(crate) fn has_step(&self, process: ProcessId, at: SimTime) -> bool {
        self.focus.is_some_and(|focus| focus.has_step(process, at))
    }

    /// Returns true if the scene has every detail, or a step at this event.
    pub(crate) fn shows(&self, process: ProcessId, at: SimTime) -> bool {
        self.detail == Detail::All || self.has_step(process, at)
    }
}
