//! Judges how well a run reproduces an incident.

use super::compare::{Comparison, Mismatch, TOLERANCE};
use super::draft::Draft;
use super::incident::Ending;
use super::plans::FAULT_MAX;
use super::simulated::{NEVER, Simulated};
use crate::time::Millis;
use crate::{Fact, Kind};

pub(super) struct Outcome<'a> {
    pub(super) run: Simulated,
    /// Time at which the holder lost the lock.
    pub(super) lost: Option<Millis>,
    /// True if the holder keeps or loses the lock as in the log.
    pub(super) has_same_end: bool,
    /// Lines that contradict the run. One about the holder's fate comes first.
    pub(super) against: Vec<Mismatch<'a>>,
    /// Distance of the takeover from that in the log; [`NEVER`] if another worker takes over first.
    pub(super) miss: Millis,
}

impl<'a> Outcome<'a> {
    pub(super) fn without_incident(draft: &Draft<'a>, run: Simulated) -> Self {
        let against = Comparison { draft, run: &run }.mismatches();
        Self { run, lost: None, has_same_end: true, against, miss: 0 }
    }

    /// Returns `None` if the draft has no incident, or if nobody held the lock in the run.
    pub(super) fn of(draft: &Draft<'a>, run: Simulated) -> Option<Self> {
        let comparison = Comparison { draft, run: &run };
        let mut against = comparison.mismatches();
        let (incident, plan) = draft.incident?;
        let (first, next) = (run.holds.first()?, run.holds.get(1));
        let lost = first.is_lost.then_some(first.until);
        let miss = incident.next.map_or(0, |logged| {
            next.filter(|next| next.party == Some(logged.party)).map_or(NEVER, |next| {
                let delay = next.from - logged.at;
                // A follower's line gives only the latest time.
                if logged.is_inferred { delay.max(0) } else { delay.abs() }
            })
        });
        // The lines can end before they show if the session has outlasted a pause.
        let is_cut = plan.ends.is_some_and(|ends| ends - plan.begins > FAULT_MAX + TOLERANCE);
        let is_whole_pause = plan.has_reported_pause() || (plan.fault_id == "pause" && !is_cut);
        let has_any_end = is_whole_pause && incident.reconnection.is_none();
        let end = match (incident.ending, plan.stops) {
            _ if first.party != Some(incident.holder) => {
                Some(comparison.of_holders(incident.event, Some(incident.holder), Some(first)))
            }
            (_, Some(stops)) if lost.is_none_or(|lost| (lost - stops).abs() > TOLERANCE) => {
                Some(Mismatch::of_times(incident.event, Fact::Loss, Some(stops), lost))
            }
            (Ending::Kept, None) if !has_any_end && (lost.is_some() || next.is_some()) => {
                let failsafe =
                    against.iter().map(|other| other.event).find(|event| event.kind == Kind::Failsafe);
                let ended = lost.or(next.map(|next| next.from));
                Some(Mismatch::of_times(failsafe.unwrap_or(incident.event), Fact::Loss, None, ended))
            }
            (Ending::ShutDown | Ending::Replaced, None) if incident.next.is_some() && next.is_none() => Some(
                Mismatch::of_times(incident.event, Fact::Expiry, incident.next.map(|next| next.at), None),
            ),
            _ => None,
        };
        let has_same_end = end.is_none();
        if let Some(end) = end {
            against.retain(|other| !std::ptr::eq(other.event, end.event) || other.fact == Fact::Silence);
            against.insert(0, end);
        }
        Some(Self { run, lost, has_same_end, against, miss })
    }

    /// Returns a key by which the better of two outcomes is the smaller one. A fault that is shorter than the lines show
    /// comes last, even if it gives the right end: it would make settings look safe that are not.
    pub(super) fn rank(&self, handicap: Millis) -> impl Ord + use<> {
        let is_too_short = self.against.iter().any(|mismatch| mismatch.fact == Fact::Silence);
        (is_too_short, !self.has_same_end, self.miss == NEVER, self.against.len(), self.miss + handicap)
    }
}
