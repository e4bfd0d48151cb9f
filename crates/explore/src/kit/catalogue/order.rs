//! Places starts by the exact order of a process's inputs.
//!
//! Searches move a fault in whole steps. On a fast network, several inputs arrive within one step, such as the answer to a
//! renewal and the end of the work before a write. Only a start between two steps then comes between them.

use std::ops::Range;

use kernel::{ProcessId, RecordKind, STEP_MICROS, SimTime, Span};
use scenario::{Group, Run};

use crate::kit::timed_fault::is_whole;

/// The instants at which one process takes an input, in microseconds and in order. A fault of the network hits a message
/// when it leaves, so those instants count too.
#[derive(Debug)]
pub(crate) struct Inputs(Vec<u64>);

impl Inputs {
    pub(crate) fn of(run: &Run, process: ProcessId) -> Self {
        let concerning = run.trace.records().iter().filter(|record| match record.what {
            RecordKind::Input(_) => record.process == process,
            RecordKind::Sent { to, .. } => to == process,
            _ => false,
        });
        Self(concerning.map(|record| record.at.as_micros()).collect())
    }

    /// Returns the first of the instants after this one.
    fn next(&self, at: SimTime) -> Option<SimTime> {
        let next = self.0.get(self.0.partition_point(|input| *input <= at.as_micros()))?;
        Some(SimTime::ZERO + Span::from_micros(*next))
    }

    /// Returns a start before what the process does at this instant, and after all its earlier inputs. A fault precedes
    /// the inputs of its own instant.
    pub(crate) fn just_before(&self, at: SimTime) -> Span {
        let at = at.as_micros();
        let previous = self.0[..self.0.partition_point(|input| *input < at)].last();
        let mut starts =
            UNITS.into_iter().flat_map(|unit| [at.saturating_sub(1), at].map(|at| at / unit * unit));
        Span::from_micros(starts.find(|start| previous.is_none_or(|previous| previous < start)).unwrap_or(at))
    }

    /// Returns a start after what the process does at this instant, and before its next input.
    pub(crate) fn just_after(&self, at: SimTime) -> Span {
        let (at, next) = (at.as_micros(), self.next(at).map(SimTime::as_micros));
        let mut starts = UNITS.into_iter().map(|unit| (at / unit + 1) * unit);
        Span::from_micros(starts.find(|start| next.is_none_or(|next| *start <= next)).unwrap_or(at + 1))
    }

    /// Returns the times without an input that begin in this period, and are longer than a step.
    pub(crate) fn silences(&self, period: Range<SimTime>) -> impl Iterator<Item = Range<Span>> {
        let count_before = |at: SimTime| self.0.partition_point(|input| *input < at.as_micros());
        let (first, end) = (count_before(period.start), count_before(period.end));
        let pairs = self.0[first..].windows(2).take(end - first);
        pairs
            .filter(|pair| pair[1] - pair[0] > STEP_MICROS)
            .map(|pair| Span::from_micros(pair[0])..Span::from_micros(pair[1]))
    }
}

/// Microseconds of which a start is a multiple, the preferred number first.
const UNITS: [u64; 3] = [STEP_MICROS, 100, 10];

/// Returns the starts next to the writes, grants and releases of a process for which no whole step stands, in order of time.
pub(crate) fn between_steps(run: &Run, process: ProcessId) -> Vec<Span> {
    let inputs = Inputs::of(run, process);
    let around =
        actions(run, process).into_iter().flat_map(|at| [inputs.just_before(at), inputs.just_after(at)]);
    let mut starts: Vec<Span> = around.filter(|start| !is_whole(*start)).collect();
    kernel::order::by_key(&mut starts, |start| *start);
    starts.dedup_by_key(|start| inputs.0.partition_point(|input| *input < start.as_micros()));
    starts
}

/// Returns the instants at which a process takes part in a write, a grant or a release.
fn actions(run: &Run, process: ProcessId) -> Vec<SimTime> {
    let (facts, mut all) = (&run.facts, Vec::new());
    all.extend(facts.sent_writes.iter().filter(|write| write.worker == process).map(|write| write.at));
    all.extend(facts.writes.iter().filter(|write| write.store == process).map(|write| write.at));
    for hold in facts.beliefs.iter().filter(|hold| hold.worker == process) {
        all.push(hold.from);
        all.extend(hold.ended.map(|(at, _)| at));
    }
    if run.topology.members[process.index()].group == Group::LockService {
        for lease in &facts.leases {
            all.push(lease.granted);
            all.extend(lease.ended.map(|(at, _)| at));
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_start_is_the_roundest_instant_between_two_inputs() {
        let inputs = Inputs(vec![0, 3_000, 3_040, 3_200, 3_201, 7_000, 8_000]);
        let around = |micros| {
            let at = SimTime::ZERO + Span::from_micros(micros);
            [inputs.just_before(at), inputs.just_after(at)].map(Span::as_micros)
        };
        assert_eq!(around(0), [0, 1_000]);
        assert_eq!(around(3_000), [2_000, 3_010]);
        assert_eq!(around(3_200), [3_100, 3_201]);
        assert_eq!(around(3_201), [3_201, 4_000]);
        assert_eq!(around(8_000), [8_000, 9_000]);
    }
}
