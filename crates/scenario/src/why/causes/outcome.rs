//! Finds the statement of the headline's first sentence, and its first case in the trace.

use document::model::{Availability, Data};
use kernel::{ProcessId, SimTime, Span};

use super::Explainer;
use crate::assessment::Assessor;
use crate::facts::{Ending, IncidentKind, Lease, Write, WriteKind};
use crate::run::Run;
use crate::topology::Group;
use crate::verdict::{Activity, Hold, LostBy, regressions, unfinished_jobs, valid_rejections};
use crate::why::overlaps::{first_concurrent_work, first_overlap};
use crate::{Amount, Judged, VerdictNumber};

/// Statement of the first sentence.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Outcome {
    /// Damage, or another of the [`ANOMALIES`].
    Anomaly,
    ConcurrentWork,
    Overlap,
    StaleRejected,
    /// A store answered a stale write with its stored result.
    StaleReplayed,
    Lost,
    /// The fields are those of [`Judged`].
    Stuck {
        longest_idle: Span,
        ends_idle: bool,
    },
    /// The lock is granted and lost again and again.
    FailedAttempts,
    /// No worker is left to finish the work at this store.
    Abandoned(ProcessId),
    /// Nothing went wrong. The subject is the holder that was nearest to it.
    Uneventful,
}

/// Numbers that the sentence about the data lists.
const ANOMALIES: [VerdictNumber; 7] = {
    use VerdictNumber as N;
    [
        N::StaleAccepted,
        N::Duplicates,
        N::UnlockedAccepted,
        N::ValidRejected,
        N::TokenRegressions,
        N::LostAcks,
        N::StaleReads,
    ]
};

impl Outcome {
    /// Returns true if the statement about `run` is also true of a changed run, with at least half of
    /// each number.
    pub(super) fn remains(self, run: &Run, changed: &Judged) -> bool {
        let size = |amount| match amount {
            Amount::Count(count) => count,
            Amount::Time(time) => time.as_micros(),
        };
        let remains = |number: &VerdictNumber| {
            size(number.of(&changed.verdict)) >= size(number.of(&run.verdict)).div_ceil(2)
        };
        match self {
            Self::Anomaly => {
                ANOMALIES.iter().all(remains) && (changed.assessment.is_unsafe || !run.assessment.is_unsafe)
            }
            Self::ConcurrentWork => remains(&VerdictNumber::ConcurrentWork) && changed.assessment.is_unsafe,
            Self::Overlap => remains(&VerdictNumber::Overlap),
            Self::StaleRejected => remains(&VerdictNumber::StaleRejected),
            Self::Lost => changed.losses > 0 && remains(&VerdictNumber::ConcurrentWork),
            // No number counts replays, so the loss that made the write stale stands for them.
            Self::StaleReplayed => changed.losses > 0,
            // A clearly different time is another outage, with other causes.
            Self::Stuck { longest_idle: idle, ends_idle } => {
                changed.ends_idle == ends_idle
                    && changed.longest_idle > run.scenario.takeover_goal()
                    && (idle.scaled(9, 10)..=idle.scaled(11, 10)).contains(&changed.longest_idle)
            }
            Self::Uneventful => true,
            Self::FailedAttempts | Self::Abandoned(_) => {
                changed.assessment.availability == Availability::NoProgress
            }
        }
    }
}

/// First case of an outcome.
#[derive(Clone, Copy, Default)]
pub(super) struct Subject<'a> {
    /// Time of the outcome.
    pub(super) at: SimTime,
    /// Worker that lost, kept or misused the lock, with its grant and its work under it.
    pub(super) worker: Option<ProcessId>,
    pub(super) lease: Option<&'a Lease>,
    pub(super) hold: Option<&'a Hold<'a>>,
    pub(super) write: Option<&'a Write>,
    /// Earlier write with the same effects, if `write` is not stale.
    pub(super) original: Option<&'a Write>,
}

impl<'a> Subject<'a> {
    fn of_hold(activity: &'a Activity<'a>, hold: &'a Hold<'a>, at: SimTime) -> Self {
        let lease = activity.facts.lease_of(hold.belief);
        Self { at, worker: Some(hold.belief.worker), lease, hold: Some(hold), ..Self::default() }
    }

    fn of_lease(activity: &'a Activity<'a>, lease: &'a Lease, at: SimTime) -> Self {
        let hold = lease.beliefs.last().map(|last| &activity.holds[*last]);
        Self { at, worker: Some(lease.worker), lease: Some(lease), hold, ..Self::default() }
    }

    pub(super) fn of_write(activity: &'a Activity<'a>, write: &'a Write) -> Self {
        let writes = activity.facts.writes.iter().take_while(|first| first.record < write.record);
        let of = |write: &Write| (write.store, write.kind, write.part, write.accepted);
        let original =
            writes.filter(|_| write.duplicates > 0 && !write.stale).find(|first| of(first) == of(write));
        // A write is repeated because of what happened to its first writer.
        let first = original.unwrap_or(write);
        let hold = activity.holds.iter().rfind(|Hold { belief, .. }| {
            (belief.worker, Some(belief.grant)) == (first.worker, first.under)
                && belief.from <= first.sent
                && activity.topology.lock_of(first.store) == Some(&belief.lock)
        });
        let lease = hold.and_then(|hold| activity.facts.lease_of(hold.belief));
        Self { at: write.at, worker: Some(first.worker), lease, hold, write: Some(write), original }
    }

    /// Returns the end of the grant, unless it came after the outcome.
    pub(super) fn ended(&self) -> Option<(SimTime, Ending)> {
        self.lease?.ended.filter(|(at, _)| *at <= self.at)
    }

    /// Returns the loss of the lock, unless it came after the outcome.
    pub(super) fn lost(&self) -> Option<(SimTime, LostBy<'a>)> {
        self.hold?.lost.filter(|(at, _)| *at <= self.at)
    }

    /// Returns the time of the grant or of its last renewal before the loss.
    pub(super) fn renewed(&self) -> SimTime {
        let until = self.lost().map_or(self.at, |(at, _)| at);
        let stop = self.hold.and_then(|hold| {
            hold.belief.stops.iter().rfind(|stop| stop.put_off.is_none() && stop.set <= until)
        });
        stop.map(|stop| stop.sent).or(self.lease.map(|lease| lease.granted)).unwrap_or_default()
    }
}

pub(super) fn of<'a>(assessor: &'a Assessor<'a>) -> Option<(Outcome, Subject<'a>)> {
    let (activity, assessment) = (&assessor.activity, assessor.assessment());
    let Activity { facts, holds, .. } = activity;
    if assessor.leads_with_availability(assessment) {
        return of_availability(assessor, assessment.availability);
    }
    if assessment.data == Data::NotModelled
        && assessment.is_unsafe
        && let Some((first, _, at)) = first_concurrent_work(activity)
    {
        return Some((Outcome::ConcurrentWork, Subject::of_hold(activity, &holds[first], at)));
    }
    if ANOMALIES.iter().any(|number| !number.of(&assessor.verdict).is_zero()) {
        return Some((Outcome::Anomaly, of_anomaly(activity)));
    }
    if assessment.data == Data::NotModelled && assessor.verdict.overlap > Span::ZERO {
        let (first, second) = first_overlap(facts)?;
        return Some((
            Outcome::Overlap,
            Subject::of_hold(activity, &holds[first], holds[second].belief.from),
        ));
    }
    if let Some(write) = facts.writes.iter().find(|write| write.stale) {
        return Some((Outcome::StaleRejected, Subject::of_write(activity, write)));
    }
    let replay = facts
        .incidents
        .iter()
        .find(|replay| matches!(replay.what, IncidentKind::Replayed { stale: true, .. }))?;
    let hold = assessor
        .losses()
        .filter(|hold| hold.belief.worker == replay.process && hold.belief.from <= replay.at)
        .last()?;
    Some((Outcome::StaleReplayed, Subject::of_hold(activity, hold, replay.at)))
}

/// Returns the subject of a run without a failure: the first holder that lost its lock, or else the first that a
/// fault affected, or else the first holder.
pub(super) fn uneventful<'a>(activity: &'a Activity<'a>) -> Subject<'a> {
    let Activity { facts, topology, holds, end, .. } = activity;
    let is_affected = |hold: &&Hold<'_>| {
        let (worker, until) = (hold.belief.worker, hold.until.unwrap_or(*end));
        let clients = [Some(worker), topology.sidecar_of(worker)].into_iter().flatten();
        let mut involved = clients.chain(topology.group(Group::LockService).map(|server| server.process));
        involved
            .any(|one| facts.blocks_at(one, topology.host_of(one), hold.belief.from, until).next().is_some())
    };
    let lost = holds.iter().filter(|hold| hold.lost.is_some()).min_by_key(|hold| hold.lost.map(|(at, _)| at));
    let Some(hold) = lost.or_else(|| holds.iter().find(is_affected)).or(holds.first()) else {
        return Subject { at: *end, ..Subject::default() };
    };
    let ended = facts.lease_of(hold.belief).and_then(|lease| lease.ended);
    Subject::of_hold(activity, hold, ended.map_or(*end, |(at, _)| at))
}

fn of_anomaly<'a>(activity: &'a Activity<'a>) -> Subject<'a> {
    let Activity { facts, topology, end, .. } = activity;
    let worst_first: [fn(&Write) -> bool; 4] =
        [|write| write.corrupting, |write| write.stale, |write| write.duplicates > 0, |write| write.unlocked];
    let accepted = || facts.writes.iter().filter(|write| write.accepted && write.kind != WriteKind::Requeue);
    let write = worst_first.iter().find_map(|is_bad| accepted().find(|write| is_bad(write)));
    if let Some(write) = write.or_else(|| valid_rejections(facts, topology).next()) {
        return Subject::of_write(activity, write);
    }
    let forgotten = facts.leases.iter().find_map(|lease| match lease.ended {
        Some((at, Ending::Forgotten)) if !lease.beliefs.is_empty() => Some((lease, at)),
        _ => None,
    });
    match regressions(facts, topology).next().map(|(higher, lower)| (higher, lower.granted)).or(forgotten) {
        Some((lease, at)) => Subject::of_lease(activity, lease, at),
        None => Subject { at: *end, ..Subject::default() },
    }
}

fn of_availability<'a>(
    assessor: &'a Assessor<'a>,
    availability: Availability,
) -> Option<(Outcome, Subject<'a>)> {
    let activity = &assessor.activity;
    let Activity { facts, topology, end, .. } = activity;
    let first_loss = || {
        let losses = assessor.losses().filter_map(|hold| Some((hold, hold.lost?.0)));
        losses.min_by_key(|(_, at)| *at).map(|(hold, at)| Subject::of_hold(activity, hold, at))
    };
    let holder = |lock: &str, held: SimTime, at: SimTime| match facts.newest_lease(lock, held) {
        Some(lease) => Subject::of_lease(activity, &facts.leases[lease], at),
        None => Subject { at, ..Subject::default() },
    };
    // Then their ends explain the missing work, and not the attempts before them.
    let has_no_worker_left = || {
        let mut jobs = unfinished_jobs(activity).peekable();
        let is_left =
            |store| topology.jobs.iter().any(|job| job.store == store && !activity.is_final(job.worker));
        !assessor.is_dead_lettered() && jobs.peek().is_some() && jobs.all(|job| !is_left(job.store))
    };
    Some(match availability {
        Availability::Ok => return None,
        Availability::Lost => (Outcome::Lost, first_loss()?),
        Availability::Stuck => {
            let (lock, from, until) = assessor.longest_idle_period()?;
            (
                Outcome::Stuck { longest_idle: until.since(from), ends_idle: assessor.ends_idle() },
                holder(lock, from + until.since(from).scaled(1, 2), until),
            )
        }
        Availability::NoProgress if assessor.failed_attempts().is_some() && !has_no_worker_left() => {
            (Outcome::FailedAttempts, first_loss()?)
        }
        Availability::NoProgress => {
            let store = unfinished_jobs(activity)
                .next()
                .map(|job| job.store)
                .or_else(|| assessor.abandoned_store())?;
            (Outcome::Abandoned(store), holder(topology.lock_of(store).map_or("", |lock| lock), *end, *end))
        }
    })
}

impl Explainer<'_> {
    /// Returns the numbers of the verdict that count the subject.
    pub(super) fn numbers(&self) -> &'static [VerdictNumber] {
        use VerdictNumber as N;
        match (self.outcome, self.subject.write) {
            (Outcome::Anomaly, Some(write)) if write.accepted => {
                &[N::StaleAccepted, N::Corrupting, N::Duplicates, N::UnlockedAccepted]
            }
            (Outcome::Anomaly, Some(_)) => &[N::ValidRejected],
            (Outcome::Anomaly, None) => &[N::TokenRegressions, N::LostAcks, N::StaleReads],
            (Outcome::ConcurrentWork | Outcome::Overlap, _) => {
                &[N::Overlap, N::ConcurrentHolders, N::ConcurrentWork]
            }
            (Outcome::StaleRejected, _) => &[N::StaleRejected],
            (Outcome::Stuck { .. }, _) => &[N::Gap],
            (Outcome::FailedAttempts | Outcome::Abandoned(_), _) => &[N::Unfinished],
            (Outcome::Lost | Outcome::StaleReplayed | Outcome::Uneventful, _) => &[],
        }
    }

    /// Returns true if the outcome is that a worker went on after another one had got the lock.
    pub(super) fn is_late_work(&self) -> bool {
        matches!(self.outcome, Outcome::ConcurrentWork | Outcome::Overlap | Outcome::StaleReplayed)
            || self.subject.write.is_some_and(|write| write.stale)
    }

    /// Returns true if a token that is not above all earlier ones can be part of the outcome.
    pub(super) fn has_regression(&self) -> bool {
        matches!(self.outcome, Outcome::Anomaly | Outcome::Abandoned(_))
            && regressions(self.facts, self.topology).next().is_some()
    }
}
