//! Determines when workers run their programs.

use kernel::{Map, ProcessId, RecordId, SimTime, Span};

use crate::facts::{Block, Facts, FaultTarget, Incident, IncidentKind, StopCause};
use crate::world::topology::Topology;

/// Start and end of a period.
pub type Period = (SimTime, SimTime);

/// Periods in which a process does not act, in order.
#[derive(Default)]
pub struct Absences {
    /// Periods in which a worker has no use for a lock: it has crashed, or its program is over.
    pub(crate) gone: Vec<Period>,
    /// Start of a period of `gone` that lasts until the end. If it is the end itself, `gone` omits it.
    gone_since: Option<SimTime>,
    /// All periods of `gone`, and those in which the process is paused.
    pub inactive: Vec<Period>,
    /// Record in which the worker's program ended; `None` if it has not.
    pub over: Option<RecordId>,
    /// Record in which a crash or a pause began from which the process never returns.
    pub halted: Option<RecordId>,
}

impl Absences {
    /// Returns true if the worker has crashed at this instant, or its program is over.
    pub(crate) fn is_gone_at(&self, at: SimTime) -> bool {
        self.gone_since.is_some_and(|since| since <= at)
            || self.gone.iter().any(|(from, until)| *from <= at && at <= *until)
    }

    /// Returns true if the process is gone or paused at this instant.
    pub fn is_inactive_at(&self, at: SimTime) -> bool {
        self.inactive.iter().any(|(from, until)| (*from..*until).contains(&at))
    }

    /// Returns true if the worker will do nothing more, even after the end of the simulation.
    pub(crate) fn is_final(&self) -> bool {
        self.over.is_some() || self.halted.is_some()
    }
}

/// Returns the absences of each process that has any.
pub(crate) fn absences(facts: &Facts, topology: &Topology, end: SimTime) -> Map<ProcessId, Absences> {
    let mut all: Map<ProcessId, Absences> = Map::new();
    // A program that is over starts again only on its schedule, or when its process restarts after a crash.
    let mut over: Map<ProcessId, (SimTime, RecordId)> = Map::new();
    for incident in &facts.incidents {
        match incident.what {
            IncidentKind::Finished | IncidentKind::Stopped { .. } => {
                over.entry(incident.process).or_insert((incident.at, incident.record));
            }
            IncidentKind::Restarted | IncidentKind::Starts { .. } => {
                if let Some((since, _)) = over.remove(&incident.process) {
                    all.entry(incident.process).or_default().gone.push((since, incident.at));
                }
            }
            _ => {}
        }
    }
    for (&process, &(since, record)) in &over {
        let absences = all.entry(process).or_default();
        absences.gone.push((since, end));
        let is_terminated = |end: &Incident| {
            end.process == process
                && end.record >= record
                && matches!(&end.what, IncidentKind::Stopped { why: StopCause::TERMINATED })
        };
        let starts_again =
            topology.scheduled.contains(&process) && !facts.incidents.iter().any(is_terminated);
        absences.over = (!starts_again).then_some(record);
    }
    for block in &facts.blocks {
        let fault = topology.fault(block.fault);
        if !fault.kind.stops_processes() {
            continue;
        }
        let mut add = |process, from: SimTime| {
            let absences = all.entry(process).or_default();
            let period = (from, block.until.unwrap_or(end));
            absences.inactive.push(period);
            if fault.kind.is_crash() {
                absences.gone.push(period);
            }
            match (block.until, fault.span) {
                (None, None) => absences.halted = absences.halted.or(Some(block.record)),
                // The process restarts after the end of the simulation, and its program with it.
                (None, Some(_)) if fault.kind.is_crash() => absences.over = None,
                (_, _) => {}
            }
        };
        match &block.target {
            FaultTarget::Processes(processes) => {
                for &process in processes.iter() {
                    add(process, block.from);
                    if topology.supervisors.contains(&process) {
                        let worker = topology.lock_owner(process);
                        end_of_work(facts, worker, block).into_iter().for_each(|from| add(worker, from));
                    }
                }
            }
            FaultTarget::Host(host) => {
                let on_host = topology.members.iter().filter(|member| member.host == *host);
                on_host.for_each(|member| add(member.process, block.from));
            }
            FaultTarget::Links(_) | FaultTarget::NotFound => {}
        }
    }
    for (_, absences) in &mut all {
        absences.gone_since =
            absences.gone.iter().filter(|(_, until)| *until == end).map(|(from, _)| *from).min();
        absences.inactive.extend_from_slice(&absences.gone);
        absences.inactive = covered(&absences.inactive, 1);
        absences.gone = covered(&absences.gone, 1);
    }
    all
}

/// Returns the time from which a worker does nothing while a fault stops its supervisor: when it no longer believes in a lock.
fn end_of_work(facts: &Facts, worker: ProcessId, block: &Block) -> Option<SimTime> {
    let mut beliefs =
        facts.beliefs.iter().filter(|belief| belief.worker == worker && belief.from <= block.from);
    let ended = beliefs.try_fold(block.from, |last, belief| Some(last.max(belief.ended?.0)))?;
    block.until.is_none_or(|until| ended < until).then_some(ended)
}

/// Returns the periods during which at least `least` of the given periods overlap, in order.
/// Adjacent periods are joined.
pub fn covered(periods: &[Period], least: usize) -> Vec<Period> {
    let mut edges: Vec<(SimTime, i32)> = Vec::with_capacity(periods.len() * 2);
    for &(from, until) in periods.iter().filter(|(from, until)| from < until) {
        edges.push((from, 1));
        edges.push((until, -1));
    }
    // Ends come before starts at the same instant: a direct successor does not overlap.
    kernel::order::by_key(&mut edges, |edge| *edge);
    let mut open = 0;
    let mut begun = None;
    let mut found: Vec<Period> = Vec::new();
    for (at, change) in edges {
        open += change;
        match begun {
            None if open >= least as i32 => {
                let adjacent = found.pop_if(|(_, until)| *until == at);
                begun = Some(adjacent.map_or(at, |(from, _)| from));
            }
            Some(from) if open < least as i32 => {
                if from < at {
                    found.push((from, at));
                }
                begun = None;
            }
            None | Some(_) => {}
        }
    }
    found
}

/// Returns the sum of the periods' lengths.
pub(super) fn total(periods: &[Period]) -> Span {
    periods.iter().fold(Span::ZERO, |sum, (from, until)| sum + until.since(*from))
}

/// Returns the parts of `periods` that are not in `removed`. Both are in order and do not overlap.
pub fn without(periods: &[Period], removed: &[Period]) -> Vec<Period> {
    let mut left = Vec::with_capacity(periods.len());
    for &(from, until) in periods {
        let mut at = from;
        let first = removed.partition_point(|(_, removed_until)| *removed_until <= from);
        for &(removed_from, removed_until) in removed[first..].iter().take_while(|(f, _)| *f < until) {
            if removed_from > at {
                left.push((at, removed_from));
            }
            at = at.max(removed_until);
        }
        if at < until {
            left.push((at, until));
        }
    }
    left
}

#[cfg(test)]
mod tests {
    use super::*;

    fn s(from: u64, until: u64) -> Period {
        (SimTime::from_secs(from), SimTime::from_secs(until))
    }

    #[test]
    fn periods_are_covered_while_enough_of_them_overlap() {
        assert_eq!(covered(&[s(0, 5), s(3, 9), s(8, 10)], 2), [s(3, 5), s(8, 9)]);
        assert_eq!(covered(&[s(0, 5), s(5, 9)], 2), [], "a direct successor does not overlap");
        assert_eq!(covered(&[s(0, 5), s(5, 9)], 1), [s(0, 9)]);
        assert_eq!(covered(&[s(4, 4)], 1), [], "an instant takes no time");
    }

    #[test]
    fn removed_periods_split_others() {
        assert_eq!(without(&[s(0, 9), s(10, 12)], &[s(1, 2), s(4, 11)]), [s(0, 1), s(2, 4), s(11, 12)]);
        assert_eq!(without(&[s(3, 4)], &[s(0, 9)]), []);
        assert_eq!(without(&[s(3, 4)], &[s(0, 3), s(4, 5)]), [s(3, 4)]);
    }
}
