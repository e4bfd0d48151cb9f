//! Further starts of a fault that has cost a holder its lock: those with which the holder acts longest after that. No moment
//! marks them.

use std::cmp::Reverse;

use kernel::{ProcessId, SimTime, Span};
use scenario::facts::Facts;

use super::Survey;
use super::moments::{Event, Moment, StopByCheck, lost_holds, time};
use crate::kit::cover::Steps;
use crate::kit::timed_fault::{span, steps};

/// Returns further starts, the first one last, or `None` if the run gives no reason for any.
type Rule = fn(&FaultRun<'_>) -> Option<Vec<Span>>;

/// In each round, a rule applies once to each fault.
pub(super) const RULES: [Rule; 3] = [with_write_in_overlap, with_latest_check, with_late_write];

/// The run of one fault.
pub(super) struct FaultRun<'a> {
    pub(super) survey: &'a Survey,
    pub(super) facts: &'a Facts,
    /// Start of the fault.
    pub(super) at: Span,
    /// The starts that the fault can have.
    pub(super) range: Steps,
}

impl FaultRun<'_> {
    pub(super) fn allows(&self, start: Span) -> bool {
        (self.range.0..=self.range.1).contains(&steps(start))
    }

    fn timetable(&self, worker: ProcessId) -> &Timetable {
        &self.survey.timetables[worker.index()]
    }

    fn just_after(&self, worker: ProcessId, at: Span) -> Span {
        self.survey.inputs[worker.index()].just_after(SimTime::ZERO + at)
    }
}

/// The times of a worker's moments in the run without the fault, in order.
#[derive(Debug)]
pub(super) struct Timetable {
    renewals: Vec<Span>,
    checks: Vec<Span>,
    sends: Vec<Span>,
    decisions: Vec<Span>,
}

impl Timetable {
    pub(super) fn of(worker: ProcessId, moments: &[Moment]) -> Self {
        let times = |is_wanted: fn(Event) -> bool| {
            let own =
                moments.iter().filter(|moment| moment.kind.who == worker && is_wanted(moment.kind.what));
            own.map(|moment| moment.at).collect()
        };
        Self {
            renewals: times(Event::starts_lease),
            checks: times(|event| matches!(event, Event::Check { .. })),
            sends: times(|event| matches!(event, Event::Send(_))),
            decisions: times(|event| matches!(event, Event::Decision { .. })),
        }
    }

    fn last_renewal(&self, at: Span) -> Option<Span> {
        self.renewals[..self.renewals.partition_point(|renewed| *renewed <= at)].last().copied()
    }
}

/// Returns the first of some ordered times that does not precede `at`.
fn first_from(times: &[Span], at: Span) -> Option<Span> {
    times.get(times.partition_point(|time| *time < at)).copied()
}

/// If a holder has not yet noticed its loss when its successor begins, returns the later start with which its next write is due
/// in the middle of that overlap, and the start of its [longest silence](silence_before_write).
fn with_write_in_overlap(run: &FaultRun<'_>) -> Option<Vec<Span>> {
    let (holder, moved) = lost_holds(run.facts).find_map(|(hold, noticed)| {
        let mut others =
            run.facts.beliefs.iter().filter(|next| next.lock == hold.lock && next.worker != hold.worker);
        let succeeded = time(others.find(|next| run.at.max(time(hold.from)) < time(next.from))?.from);
        if noticed <= succeeded {
            return None;
        }
        let write = first_from(&run.timetable(hold.worker).sends, noticed)?;
        let middle = (succeeded + noticed).scaled(1, 2);
        Some((hold.worker, span(steps(run.at + write.saturating_sub(middle)))))
    })?;
    run.allows(moved).then(|| silence_before_write(run, holder).into_iter().chain([moved]).collect())
}

/// Returns the start after which a holder hears nothing for the longest time before it writes. A holder that checks its
/// lock at intervals notices a loss at the same time for all starts between two checks, so only this one may reach a write.
fn silence_before_write(run: &FaultRun<'_>, holder: ProcessId) -> Option<Span> {
    let (sends, end) = (&run.timetable(holder).sends, SimTime::ZERO + run.survey.scenario.duration.0);
    let first_of_longest = run.survey.inputs[holder.index()]
        .silences(SimTime::ZERO..end)
        .filter(|silence| sends.binary_search(&silence.end).is_ok())
        .min_by_key(|silence| Reverse(silence.end.saturating_sub(silence.start)))?;
    Some(run.just_after(holder, first_of_longest.start))
}

/// If a holder has worked on after its loss until a check stopped it, returns the start after another renewal with which that
/// work lasts longest. The loss follows the last renewal, and the checks keep their times.
fn with_latest_check(run: &FaultRun<'_>) -> Option<Vec<Span>> {
    let StopByCheck { holder, lost, .. } = StopByCheck::after(run.at, run.facts)?;
    let times = run.timetable(holder);
    let lease = lost.saturating_sub(times.last_renewal(run.at)?);
    let with_work = |renewed: &Span| {
        let loss = *renewed + lease;
        Some((first_from(&times.checks, loss)?.saturating_sub(loss), *renewed))
    };
    let (_, renewed) = times.renewals.iter().filter_map(with_work).min_by_key(|(work, _)| Reverse(*work))?;
    Some(vec![run.just_after(holder, renewed)])
}

/// If a holder has lost its lease, returns a start for each write that can be on its way at the deadline. The one that is decided
/// longest after it comes last. Each needs a run, because the rival's next poll differs.
fn with_late_write(run: &FaultRun<'_>) -> Option<Vec<Span>> {
    let FaultRun { facts, at, .. } = *run;
    let (hold, stopped) =
        lost_holds(facts).find(|(hold, stopped)| time(hold.from) <= at && at <= *stopped)?;
    let deadline = time(facts.leases[hold.lease?].deadlines.last()?.until);
    let times @ Timetable { renewals, .. } = run.timetable(hold.worker);
    let renewed = times.last_renewal(at)?;
    let (lease, work) = (deadline.saturating_sub(renewed), stopped.saturating_sub(renewed));
    let with_lateness = |sent: Span| {
        // A holder that stops at once must have sent the write. Any other one needs only the lease for that.
        let start = if stopped == at {
            sent
        } else {
            *renewals.get(renewals.partition_point(|renewed| *renewed + work <= sent))?
        };
        let deadline = times.last_renewal(start)? + lease;
        let decided = first_from(&times.decisions, sent)?;
        (start <= sent && sent < deadline && deadline < decided)
            .then(|| (decided.saturating_sub(deadline), start))
    };
    let mut late: Vec<(Span, Span)> = times.sends.iter().copied().filter_map(with_lateness).collect();
    kernel::order::by_key(&mut late, |(lateness, _)| *lateness);
    (!late.is_empty())
        .then(|| late.into_iter().map(|(_, start)| run.just_after(hold.worker, start)).collect())
}
