//! Finds what a picture needs besides the steps.

use document::model::Shape;
use judge::facts::Ending;
use judge::world::topology::Group;
use kernel::{ProcessId, SimTime};

use super::explainer::Explainer;
use super::outcome::Outcome;

impl Explainer<'_> {
    /// Returns the time until which the subject worked, or believed that it held the lock.
    pub(crate) fn end_of_hold(&self) -> Option<SimTime> {
        let hold = self.subject.hold?;
        let believed = hold.belief.ended.map(|(at, _)| at);
        Some(
            if self.outcome == Outcome::ConcurrentWork { hold.until } else { believed }
                .unwrap_or(self.activity.end),
        )
    }

    /// See `scenario::Focus::decisive`.
    pub fn decisive(&self) -> Option<(SimTime, SimTime)> {
        let (from, to) = match (self.outcome, self.subject.write) {
            (Outcome::Stuck | Outcome::Abandoned(_), _) => {
                self.assessor.longest_idle_period().map(|(_, from, until)| (from, until))?
            }
            (Outcome::LateWrite, Some(write)) => (self.subject.ended()?.0, write.at),
            // A lease that was taken over at once would be a sliver.
            (_, Some(write))
                if let (Some(own), Some(next)) = (self.subject.lease, self.successor())
                    && next.granted.since(own.granted) < write.at.since(next.granted).scaled(1, 20) =>
            {
                (own.granted, next.granted)
            }
            (_, Some(write)) if write.stale => (self.successor()?.granted, write.at),
            (_, None) if self.subject.hold?.lost.is_some() => {
                (self.next_lease()?.granted, self.end_of_hold()?)
            }
            _ => return None,
        };
        (from < to).then_some((from, to))
    }

    /// Returns the servers, if the outcome depends on which of them have the subject's grant.
    pub fn deciding_servers(&self) -> Vec<ProcessId> {
        let is_forgotten = matches!(self.subject.ended(), Some((_, Ending::Forgotten)));
        let are_independent =
            self.topology.shape == Shape::IndependentMajority || self.topology.has_regions();
        let copies_decide = are_independent && self.outcome != Outcome::Uneventful;
        if !is_forgotten && !copies_decide {
            return Vec::new();
        }
        self.topology.group(Group::LockService).map(|server| server.process).collect()
    }
}
