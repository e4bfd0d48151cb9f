//! Dragging a fault: translates movements of the pointer to edits of the document.

use crate::model::Scale;
use crate::model::missed::Missed;
use crate::pointer::BlockPart;
use document::text::seconds;
use document::{FaultKey, Path};
use kernel::{FaultId, SimTime, Span};
use scenario::Run;

/// An edit of the document: a path and its new value as text.
pub type Edit = (Path, String);

/// A drag of a fault, with the fault's times from before the drag.
#[derive(Clone, Debug, PartialEq)]
pub struct FaultDrag {
    /// Name of the fault in the document.
    pub fault: String,
    /// Dragged part.
    pub part: BlockPart,
    /// Start of the fault.
    pub from: SimTime,
    /// End of the fault; `None` if it lasts until the end of the run or is instantaneous.
    pub until: Option<SimTime>,
    /// End of the run.
    pub horizon: SimTime,
    /// Delay after the event to which the fault is anchored (`at.plus`). Dragging an anchored fault
    /// changes this delay.
    pub plus: Option<Span>,
}

impl FaultDrag {
    /// Starts a drag. Returns `None` if the run was stopped before the fault. One that waits in vain for an event gets a
    /// fixed start.
    pub fn of(run: &Run, fault: FaultId, part: BlockPart) -> Option<Self> {
        let planned = run.topology.faults.get(usize::from(fault.0))?;
        let plus = planned.after.as_ref().map(|(_, plus)| *plus);
        let (from, until, plus) = match Missed::of(&run.facts, &run.topology, fault) {
            Some(missed) => (missed.from, missed.until, if missed.has_started { plus } else { None }),
            None => {
                let block = run.facts.block(fault)?;
                (block.planned_start(&run.topology), block.until, plus)
            }
        };
        Some(Self { fault: planned.id.to_string(), part, from, until, horizon: run.horizon(), plus })
    }

    /// Lets the dragged edge start where the `scale` shows it. A fault can reach beyond the view, or have no end.
    #[must_use]
    pub fn as_shown_by(self, scale: &Scale) -> Self {
        match self.part {
            BlockPart::End if self.until.unwrap_or(self.horizon) > scale.to() => {
                Self { until: Some(scale.to()), ..self }
            }
            BlockPart::Start if self.from < scale.from() => {
                let plus = self.plus.map(|plus| plus + scale.from().since(self.from));
                Self { from: scale.from(), plus, ..self }
            }
            BlockPart::Start | BlockPart::End | BlockPart::Body => self,
        }
    }

    /// Returns the edits that move the part by `micros` from its original position, rounded to
    /// `drag_step`.
    pub fn moved(&self, micros: i64, drag_step: Span) -> Vec<Edit> {
        let last = SimTime::from_micros(self.horizon.as_micros().saturating_sub(drag_step.as_micros()));
        let shifted = |at: SimTime| {
            let to = SimTime::from_micros(at.as_micros().saturating_add_signed(micros));
            Scale::rounded(to, drag_step)
        };
        match (self.part, self.until) {
            (BlockPart::Body, _) | (BlockPart::Start, None) => {
                vec![self.at(self.not_before(shifted(self.from).min(last)))]
            }
            (BlockPart::Start, Some(until)) => {
                let latest = SimTime::from_micros(until.as_micros().saturating_sub(drag_step.as_micros()));
                let from = self.not_before(shifted(self.from).min(latest));
                vec![self.at(from), self.span(until.since(from))]
            }
            (BlockPart::End, _) => {
                let until = shifted(self.until.unwrap_or(self.horizon)).min(self.horizon);
                vec![self.span(until.since(self.from).max(drag_step))]
            }
        }
    }

    /// Returns the edits that move the start to an instant, rounded to milliseconds.
    pub fn moved_to(&self, at: SimTime) -> Vec<Edit> {
        self.moved(at.as_micros() as i64 - self.from.as_micros() as i64, Span::from_millis(1))
    }

    /// Returns the movement, in microseconds, that aligns the part with the nearest of `instants`;
    /// `None` if none is within `near`.
    pub fn snapped(&self, micros: i64, instants: &[SimTime], near: Span) -> Option<i64> {
        let base = match self.part {
            BlockPart::Body | BlockPart::Start => self.from,
            BlockPart::End => self.until.unwrap_or(self.horizon),
        };
        let to = |at: SimTime| at.as_micros() as i64 - base.as_micros() as i64;
        let others = instants.iter().filter(|at| **at != self.from && Some(**at) != self.until);
        let nearest = others.map(|at| to(*at)).min_by_key(|to| to.abs_diff(micros));
        nearest.filter(|to| to.abs_diff(micros) <= near.as_micros())
    }

    /// Returns `at`, or the time of the event to which the fault is anchored if that is later.
    fn not_before(&self, at: SimTime) -> SimTime {
        let earliest = self.plus.map_or(SimTime::ZERO, |plus| self.from.saturating_sub(plus));
        at.max(earliest)
    }

    fn at(&self, at: SimTime) -> Edit {
        if let Some(plus) = self.plus {
            let later = at.as_micros() as i64 - self.from.as_micros() as i64;
            let plus = plus.as_micros().saturating_add_signed(later);
            return (Path::fault(&self.fault, FaultKey::AT_PLUS), duration(plus));
        }
        (Path::fault(&self.fault, FaultKey::AT), duration(at.as_micros()))
    }

    fn span(&self, span: Span) -> Edit {
        (Path::fault(&self.fault, FaultKey::FOR), duration(span.as_micros()))
    }
}

/// Formats a duration for a document, rounded to milliseconds: "4.2s".
pub fn duration(micros: u64) -> String {
    format!("{}s", seconds(micros as i64, 0))
}

#[cfg(test)]
mod tests {
    use super::*;

    const GRAIN: Span = Span::from_millis(50);

    fn fault_drag(part: BlockPart) -> FaultDrag {
        FaultDrag {
            fault: "a-pause".into(),
            part,
            from: SimTime::from_secs(4),
            until: Some(SimTime::from_secs(19)),
            horizon: SimTime::from_secs(60),
            plus: None,
        }
    }
    #[track_caller]
    fn check(fault_drag: &FaultDrag, millis: i64, expect: &[(&str, &str)]) {
        let edits = fault_drag.moved(millis * 1_000, GRAIN);
        let edits: Vec<(&str, &str)> = edits
            .iter()
            .map(|(path, value)| (path.strip_prefix("fault.a-pause.").unwrap_or(path), value.as_str()))
            .collect();
        assert_eq!(edits, expect);
    }

    #[test]
    fn durations_are_as_short_as_they_can_be() {
        for (micros, text) in
            [(0, "0s"), (4_000_000, "4s"), (4_200_000, "4.2s"), (19_050_400, "19.05s"), (700, "0.001s")]
        {
            assert_eq!(duration(micros), text);
        }
    }

    #[test]
    fn the_body_moves_and_keeps_its_length() {
        check(&fault_drag(BlockPart::Body), -173, &[("at", "3.85s")]);
        check(&fault_drag(BlockPart::Body), -9_000, &[("at", "0s")]);
        check(&fault_drag(BlockPart::Body), 90_000, &[("at", "59.95s")]);
    }

    #[test]
    fn the_start_moves_and_the_end_stays() {
        check(&fault_drag(BlockPart::Start), -1_000, &[("at", "3s"), ("for", "16s")]);
        check(&fault_drag(BlockPart::Start), 30_000, &[("at", "18.95s"), ("for", "0.05s")]);
        check(&FaultDrag { until: None, ..fault_drag(BlockPart::Start) }, 1_000, &[("at", "5s")]);
    }

    #[test]
    fn the_end_moves_and_the_start_stays() {
        check(&fault_drag(BlockPart::End), -7_000, &[("for", "8s")]);
        check(&fault_drag(BlockPart::End), -20_000, &[("for", "0.05s")]);
        check(&fault_drag(BlockPart::End), 90_000, &[("for", "56s")]);
        check(&FaultDrag { until: None, ..fault_drag(BlockPart::End) }, -10_000, &[("for", "46s")]);
    }

    #[test]
    fn what_waits_for_something_moves_against_that() {
        let waits = |part| FaultDrag { plus: Some(Span::from_secs(1)), ..fault_drag(part) };
        check(&waits(BlockPart::Body), 500, &[("at.plus", "1.5s")]);
        check(&waits(BlockPart::Body), -9_000, &[("at.plus", "0s")]);
        check(&waits(BlockPart::Start), -9_000, &[("at.plus", "0s"), ("for", "16s")]);
        check(&waits(BlockPart::End), -7_000, &[("for", "8s")]);
    }

    #[test]
    fn what_is_moved_snaps_to_what_happens() {
        let instants = [4_000, 7_100, 19_000, 23_500].map(SimTime::from_millis);
        let near = Span::from_millis(300);
        let snapped = |part, millis: i64| fault_drag(part).snapped(millis * 1_000, &instants, near);
        assert_eq!(snapped(BlockPart::Body, 3_000), Some(3_100_000));
        assert_eq!(snapped(BlockPart::Body, 3_500), None, "nothing is near");
        assert_eq!(snapped(BlockPart::Body, 50), None, "not to itself");
        assert_eq!(snapped(BlockPart::End, 4_300), Some(4_500_000));
    }
}
