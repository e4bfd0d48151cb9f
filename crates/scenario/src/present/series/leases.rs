//! Remaining time of each lease, as its holder and as the lock service saw it.

use std::rc::Rc;

use judge::facts::{Belief, Clocks, Deadline, Lease, Stop};
use kernel::{HostId, ProcessId, SimTime};

use super::{Point, readings};
use crate::present::run::Run;

/// A lease with both views.
#[derive(Clone, Debug, PartialEq)]
pub struct LeaseSeries {
    pub lock: Rc<str>,
    pub worker: ProcessId,
    /// Fencing token, if the service issues tokens.
    pub token: Option<u64>,
    /// The holder's view, with one item for each belief. The limits are the holder's stop times.
    pub beliefs: Vec<LeaseView>,
    /// The lock service's view. The limits are the deadlines. `None` if the service never granted
    /// this lease.
    pub record: Option<LeaseView>,
    /// Times at which only one view has the lease, in order.
    pub disagreements: Vec<Disagreement>,
}

/// A lease in the view of its holder or of the lock service.
#[derive(Clone, Debug, PartialEq)]
pub struct LeaseView {
    pub from: SimTime,
    /// End of the lease, or of the run if the lease lasts longer.
    pub until: SimTime,
    /// True if the lease ended during the run.
    pub ended: bool,
    /// Clock readings at which the lease was to end, in the order in which they were set. Empty if
    /// the lease has no time limit.
    pub limits: Vec<LeaseLimit>,
    /// Remaining time until the current limit, by the clock of that limit. Negative from the time
    /// when the clock passes the limit until the lease ends.
    pub left: Vec<Point>,
}

/// A clock reading at which a lease was to end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LeaseLimit {
    /// Host of the clock: the holder's host, or the host of the server that set the deadline.
    pub host: HostId,
    /// True for the wall clock, false for the monotonic clock.
    pub on_wall: bool,
    /// Reading in microseconds.
    pub reading: i64,
    /// Time at which the limit took effect.
    pub from: SimTime,
    /// Time at which the next limit replaced this one, or at which the lease ended.
    pub until: SimTime,
    /// Time at which the clock reached the reading, if the limit was in effect then.
    pub reached_at: Option<SimTime>,
}

/// A period in which only the holder or only the lock service counts a lease as valid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Disagreement {
    pub from: SimTime,
    pub until: SimTime,
    /// True if only the holder believes in the lease, false if only the lock service has it.
    pub believed: bool,
}

/// Returns all leases of the run in the order in which they were granted, then the beliefs without
/// a lease.
pub fn leases(run: &Run) -> Vec<LeaseSeries> {
    let scene = SeriesBuilder { run, clocks: Clocks::new(&run.trace), end: run.end() };
    let mut all: Vec<LeaseSeries> = run.facts.leases.iter().map(|lease| scene.on_record(lease)).collect();
    for belief in &run.facts.beliefs {
        let side = scene.believed(belief);
        let index = belief.lease.unwrap_or_else(|| {
            all.push(LeaseSeries {
                lock: belief.lock.clone(),
                worker: belief.worker,
                token: belief.token,
                beliefs: Vec::new(),
                record: None,
                disagreements: Vec::new(),
            });
            all.len() - 1
        });
        let gone = run.facts.record_end(belief, scene.end).map(|at| at.max(side.from));
        let unbacked = gone.filter(|from| *from < side.until);
        all[index].disagreements.extend(unbacked.map(|from| Disagreement {
            from,
            until: side.until,
            believed: true,
        }));
        all[index].beliefs.push(side);
    }
    for lines in &mut all {
        lines.disagreements.extend(only_on_record(&lines.beliefs, lines.record.as_ref()));
        kernel::order::by_key(&mut lines.disagreements, |disagreement| disagreement.from);
    }
    all
}

/// Inputs for the calculation.
struct SeriesBuilder<'a> {
    run: &'a Run,
    clocks: Clocks<'a>,
    end: SimTime,
}

/// A limit with the process that set it and the time at which its clock reaches the reading.
struct SetLimit {
    at: SimTime,
    by: ProcessId,
    reading: i64,
    on_wall: bool,
    comes: SimTime,
}

impl SeriesBuilder<'_> {
    fn on_record(&self, lease: &Lease) -> LeaseSeries {
        let ended = lease.end(self.end).map(|(at, _)| at);
        let set = |deadline: &Deadline| {
            let Deadline { set, reading, on_wall, until, server, .. } = *deadline;
            SetLimit { at: set, by: server, reading, on_wall, comes: until }
        };
        let record = self.side(lease.granted, ended, lease.deadlines.iter().map(set).collect());
        LeaseSeries {
            lock: lease.lock.clone(),
            worker: lease.worker,
            token: lease.token,
            beliefs: Vec::new(),
            record: Some(record),
            disagreements: Vec::new(),
        }
    }

    fn believed(&self, belief: &Belief) -> LeaseView {
        let ended = belief.ended.map(|(at, _)| at);
        let set = |stop: &Stop| {
            let Stop { set, reading, on_wall, at, .. } = *stop;
            SetLimit { at: set, by: belief.worker, reading, on_wall, comes: at }
        };
        self.side(belief.from, ended, belief.stops.iter().map(set).collect())
    }

    fn side(&self, from: SimTime, ended: Option<SimTime>, sets: Vec<SetLimit>) -> LeaseView {
        let until = ended.unwrap_or(self.end);
        let mut side =
            LeaseView { from, until, ended: ended.is_some(), limits: Vec::new(), left: Vec::new() };
        for (nth, set) in sets.iter().enumerate() {
            let Some(member) = self.run.topology.members.get(set.by.index()) else { continue };
            let next = sets.get(nth + 1).map_or(until, |next| next.at.min(until));
            let limit = LeaseLimit {
                host: member.host,
                on_wall: set.on_wall,
                reading: set.reading,
                from: set.at,
                until: next,
                reached_at: Some(set.comes).filter(|comes| *comes <= next),
            };
            for corner in readings(self.clocks.lines(limit.host), limit.on_wall, limit.from, limit.until) {
                let left = Point { at: corner.at, micros: limit.reading - corner.micros };
                if side.left.last() != Some(&left) {
                    side.left.push(left);
                }
            }
            side.limits.push(limit);
        }
        side
    }
}

type Stretch = (SimTime, SimTime);

fn only_on_record(beliefs: &[LeaseView], record: Option<&LeaseView>) -> Vec<Disagreement> {
    let stretch = |side: &LeaseView| (side.from, side.until);
    let believed: Vec<Stretch> = beliefs.iter().map(stretch).collect();
    let unused = subtract(record.map(stretch).as_slice(), &believed);
    unused.into_iter().map(|(from, until)| Disagreement { from, until, believed: false }).collect()
}

/// Returns the parts of `these` that overlap none of `those`. `those` must be sorted and must not
/// overlap.
fn subtract(these: &[Stretch], those: &[Stretch]) -> Vec<Stretch> {
    let mut left = Vec::new();
    for &(mut from, until) in these {
        for &(begin, end) in those {
            left.push((from, begin.min(until)));
            from = from.max(end);
        }
        left.push((from, until));
    }
    left.retain(|(from, until)| from < until);
    left
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ms(stretches: &[(u64, u64)]) -> Vec<Stretch> {
        stretches.iter().map(|&(a, b)| (SimTime::from_millis(a), SimTime::from_millis(b))).collect()
    }

    #[test]
    fn stretches_without_others() {
        for (these, those, left) in [
            (&[(0, 10)][..], &[][..], &[(0, 10)][..]),
            (&[(0, 10)], &[(0, 10)], &[]),
            (&[(0, 19)], &[(0, 13)], &[(13, 19)]),
            (&[(5, 10)], &[(0, 3)], &[(5, 10)]),
            (&[(5, 10)], &[(12, 13)], &[(5, 10)]),
            (&[(0, 10)], &[(2, 3), (5, 6)], &[(0, 2), (3, 5), (6, 10)]),
            (&[(0, 2), (5, 9)], &[(1, 6)], &[(0, 1), (6, 9)]),
        ] {
            assert_eq!(subtract(&ms(these), &ms(those)), ms(left), "{these:?} without {those:?}");
        }
    }
}
