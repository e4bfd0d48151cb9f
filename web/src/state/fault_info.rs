//! Describes a fault of the run for its controls.

use document::model::FaultKind;
use document::text::{length, time};
use kernel::{FaultId, SimTime, Span};
use scenario::Topology;

/// Returns the enabled fault with this id.
pub(crate) fn fault_named(topology: &Topology, id: &str) -> Option<FaultId> {
    topology.faults.iter().position(|fault| *fault.id == *id).map(|place| FaultId(place as u16))
}

/// Description of a fault for its controls.
#[derive(Clone, PartialEq)]
pub(crate) struct FaultInfo {
    pub(crate) id: FaultId,
    /// Id in the document.
    pub(crate) name: String,
    /// Text like "A's pause".
    pub(crate) text: String,
    /// Size of a clock skew, such as "+3 s" or "40 % fast".
    pub(crate) size: Option<String>,
    /// True if the fault has a duration.
    pub(crate) has_duration: bool,
    /// Event that triggers the fault, and the delay after it.
    pub(crate) after: Option<(String, Span)>,
    /// Begin and end; `None` if the fault did not occur. Without an end, it lasts to the end of the
    /// run.
    pub(crate) times: Option<(SimTime, Option<SimTime>)>,
    pub(crate) horizon: SimTime,
}

impl FaultInfo {
    /// Finds a fault of the run by its id.
    pub(crate) fn find(run: &scenario::Run, name: &str) -> Option<Self> {
        let id = fault_named(&run.topology, name)?;
        let block = run.facts.blocks.iter().find(|block| block.fault == id);
        let times = block.map(|block| (block.planned_start(&run.topology), block.until));
        let card = &run.topology.faults[usize::from(id.0)];
        let has_duration = !card.kind.is_instant();
        let (name, text, after) = (card.id.to_string(), card.noun(), card.after.clone());
        let is_skew = matches!(card.kind, FaultKind::ClockJump | FaultKind::ClockDrift);
        let size = is_skew.then(|| card.details.detail.clone());
        Some(Self { id, name, text, size, has_duration, after, times, horizon: run.horizon() })
    }

    /// Returns a text like "A's pause from 4 s to 19 s".
    pub(crate) fn sentence(&self) -> String {
        let size = self.size.as_ref().map_or_else(String::new, |size| format!(", {size}"));
        let when = self.when() + &size;
        match &self.after {
            None => when,
            Some((what, plus)) if *plus == Span::ZERO => format!("{when}; it begins when {what}"),
            Some((what, plus)) => format!("{when}; it begins {} after {what}", length(*plus)),
        }
    }

    fn when(&self) -> String {
        let what = &self.text;
        let instant = |at: SimTime| time(at.display_micros());
        match self.times {
            None => format!("{what}: does not occur"),
            Some((from, None)) => format!("{what} from {} to the end", instant(from)),
            Some((from, Some(until))) if until <= from => format!("{what} at {}", instant(from)),
            Some((from, Some(until))) => format!("{what} from {} to {}", instant(from), instant(until)),
        }
    }
}
