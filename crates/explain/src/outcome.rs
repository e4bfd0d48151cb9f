//! Finds the first case of a finding in the trace.

use judge::assessment::{Assessor, Finding, Unsettled, UnsettledSubject};
use judge::facts::{Ending, Incident, Lease, Write, WriteKind};
use judge::verdict::verdict_number::VerdictNumber;
use judge::verdict::{Activity, Hold, LostBy, Missed, regressions, unfinished_jobs, valid_rejections};
use judge::world::topology::Group;
use kernel::{ProcessId, SimTime};

use super::explainer::Explainer;
use crate::overlaps::{first_concurrent_work, first_overlap};

/// Kind of case that shows a finding. It decides which steps an explanation has.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Outcome {
    /// Damage, or another thing that a correct system does not do.
    Anomaly,
    ConcurrentWork,
    Overlap,
    StaleRejected,
    /// A store answered a stale write with its stored result.
    StaleReplayed,
    LateWrite,
    Lost,
    /// Nobody worked for some time.
    Stuck,
    /// The lock is granted and lost again and again.
    FailedAttempts,
    /// No worker is left to finish the work at this store.
    Abandoned(ProcessId),
    /// No worker completed the job in a period of its schedule.
    MissedRun,
    /// Nothing went wrong. The subject is the holder that was nearest to it.
    Uneventful,
}

/// First case of an outcome.
#[derive(Clone, Copy, Default)]
pub struct Subject<'a> {
    /// Time of the outcome.
    pub(crate) at: SimTime,
    /// Worker that lost, kept or misused the lock, with its grant and its work under it.
    pub(crate) worker: Option<ProcessId>,
    pub lease: Option<&'a Lease>,
    pub(crate) hold: Option<&'a Hold<'a>>,
    pub(crate) write: Option<&'a Write>,
    /// Earlier write with the same effects, if `write` is not stale.
    pub(crate) original: Option<&'a Write>,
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

    pub(crate) fn of_write(activity: &'a Activity<'a>, write: &'a Write) -> Self {
        let mut writes = activity.facts.writes.iter().take_while(|first| first.record < write.record);
        let of = |write: &Write| (write.store, write.kind, write.part, write.accepted);
        let is_valid_repeat = write.duplicates > 0 && !write.stale;
        let original = if is_valid_repeat { writes.find(|first| of(first) == of(write)) } else { None };
        // A write is repeated because of what happened to its first writer.
        let first = original.unwrap_or(write);
        let hold = hold_of(activity, first);
        let lease = hold.and_then(|hold| activity.facts.lease_of(hold.belief));
        Self { at: write.at, worker: Some(first.worker), lease, hold, write: Some(write), original }
    }

    /// Returns the end of the grant, unless it came after the outcome.
    pub(crate) fn ended(&self) -> Option<(SimTime, Ending)> {
        self.lease?.end(self.at)
    }

    /// Returns the loss of the lock, unless it came after the outcome.
    pub(crate) fn lost(&self) -> Option<(SimTime, LostBy<'a>)> {
        self.hold?.lost.filter(|(at, _)| *at <= self.at)
    }

    /// Returns the time of the grant or of its last renewal before the loss.
    pub(crate) fn renewed(&self) -> SimTime {
        let until = self.lost().map_or(self.at, |(at, _)| at);
        let stop = self.hold.and_then(|hold| {
            hold.belief.stops.iter().rfind(|stop| stop.put_off.is_none() && stop.set <= until)
        });
        stop.map(|stop| stop.sent).or(self.lease.map(|lease| lease.granted)).unwrap_or_default()
    }
}

/// Returns the hold under which a write was sent.
pub(super) fn hold_of<'a>(activity: &'a Activity<'a>, write: &Write) -> Option<&'a Hold<'a>> {
    activity.holds.iter().rfind(|Hold { belief, .. }| {
        (belief.worker, Some(belief.grant)) == (write.worker, write.under)
            && belief.from <= write.sent
            && activity.topology.lock_of(write.store) == Some(&belief.lock)
    })
}

pub(crate) fn of<'a>(assessor: &'a Assessor<'a>, finding: Finding) -> (Outcome, Subject<'a>) {
    first_case(assessor, finding).unwrap_or_else(|| (Outcome::Uneventful, uneventful(assessor)))
}

fn first_case<'a>(assessor: &'a Assessor<'a>, finding: Finding) -> Option<(Outcome, Subject<'a>)> {
    let activity = &assessor.activity;
    let Activity { facts, topology, holds, end, .. } = activity;
    let anomaly = |write: Option<&'a Write>| {
        let without_write = Subject { at: *end, ..Subject::default() };
        (Outcome::Anomaly, write.map_or(without_write, |write| Subject::of_write(activity, write)))
    };
    let accepted = |is_it: fn(&Write) -> bool| {
        facts.writes.iter().find(|write| write.accepted && write.kind != WriteKind::Requeue && is_it(write))
    };
    Some(match finding {
        Finding::Duplicates => {
            // Duplicates often follow from an earlier stale write to the same store.
            let damaged = accepted(|write| write.duplicates > 0)?.store;
            let writes = facts
                .writes
                .iter()
                .filter(|write| write.store == damaged && write.accepted && write.kind != WriteKind::Requeue);
            let corrupting = writes.clone().find(|write| write.corrupting);
            anomaly(corrupting.or_else(|| writes.clone().find(|write| write.stale || write.duplicates > 0)))
        }
        Finding::Corruption => anomaly(assessor.corruptions().next()),
        Finding::UnlockedWrite => anomaly(assessor.unlocked_damage()),
        Finding::UnlockedInOrder => anomaly(assessor.unlocked_writes().next()),
        Finding::OwnOverwrite => anomaly(facts.own_overwrites(topology).next()),
        Finding::StaleAccepted => anomaly(accepted(|write| write.stale)),
        Finding::ValidRejected => anomaly(valid_rejections(facts, topology).next()),
        Finding::LostWrite => {
            let lost = || facts.writes.iter().filter(|write| write.is_lost_ack());
            let item = lost().find(|write| matches!(write.kind, WriteKind::Item { .. }));
            let (outcome, subject) = anomaly(item.or_else(|| lost().next()));
            let loss = subject.write.and_then(|write| write.lost);
            (outcome, Subject { at: loss.map_or(subject.at, |loss| loss.at), ..subject })
        }
        Finding::StaleRead => {
            (Outcome::Anomaly, Subject { at: facts.stale_reads().next()?.at, ..Subject::default() })
        }
        Finding::TokenRegression => {
            let (higher, lower) = regressions(facts, topology).next()?;
            (Outcome::Anomaly, Subject::of_lease(activity, higher, lower.granted))
        }
        Finding::LostGrant => {
            let lease = assessor.forgotten_grant()?;
            (Outcome::Anomaly, Subject::of_lease(activity, lease, lease.ended?.0))
        }
        Finding::ConcurrentWork => match first_concurrent_work(activity) {
            Some((first, _, at)) => (Outcome::ConcurrentWork, Subject::of_hold(activity, &holds[first], at)),
            None => anomaly(assessor.unjudged_write()),
        },
        Finding::Overlap => {
            let (first, second) = first_overlap(facts)?;
            (Outcome::Overlap, Subject::of_hold(activity, &holds[first], holds[second].belief.from))
        }
        Finding::StaleRejected => (
            Outcome::StaleRejected,
            Subject::of_write(activity, facts.writes.iter().find(|write| write.stale)?),
        ),
        Finding::StaleReplayed => {
            let replay = assessor.stale_replay()?;
            let is_own =
                |hold: &&Hold<'_>| hold.belief.worker == replay.process && hold.belief.from <= replay.at;
            (
                Outcome::StaleReplayed,
                Subject::of_hold(activity, assessor.losses().filter(is_own).last()?, replay.at),
            )
        }
        Finding::LateWrite => {
            (Outcome::LateWrite, Subject::of_write(activity, assessor.late_writes().next()?))
        }
        Finding::Lost => (Outcome::Lost, first_loss(assessor)?),
        Finding::Stuck | Finding::Takeover => {
            let (lock, from, until) = assessor.longest_idle_period()?;
            (Outcome::Stuck, holder(activity, lock, from + until.since(from).scaled(1, 2), until))
        }
        Finding::NoProgress => without_progress(assessor)?,
        Finding::Nothing => return None,
    })
}

/// Returns the subject of a run without a failure: the first holder that lost its lock, or else the first that a
/// fault affected, or else the one that can still lose it, or else the first holder.
fn uneventful<'a>(assessor: &'a Assessor<'a>) -> Subject<'a> {
    let activity = &assessor.activity;
    let Activity { facts, topology, holds, end, .. } = activity;
    let is_affected = |hold: &&Hold<'_>| {
        let (worker, until) = (hold.belief.worker, hold.until.unwrap_or(*end));
        let clients = [Some(worker), topology.sidecar_of(worker)].into_iter().flatten();
        let mut involved = clients.chain(topology.group(Group::LockService).map(|server| server.process));
        involved
            .any(|one| facts.blocks_at(one, topology.host_of(one), hold.belief.from, until).next().is_some())
    };
    let lost = holds.iter().filter(|hold| hold.lost.is_some()).min_by_key(|hold| hold.lost.map(|(at, _)| at));
    let at_risk = || {
        let (Unsettled::LeaseRunsOut, UnsettledSubject::Worker(worker)) = assessor.unsettled()? else {
            return None;
        };
        holds.iter().rfind(|hold| hold.belief.worker == worker)
    };
    let Some(hold) = lost.or_else(|| holds.iter().find(is_affected)).or_else(at_risk).or(holds.first())
    else {
        return Subject { at: *end, ..Subject::default() };
    };
    let ended = facts.lease_of(hold.belief).and_then(|lease| lease.ended);
    Subject::of_hold(activity, hold, ended.map_or(*end, |(at, _)| at))
}

fn first_loss<'a>(assessor: &'a Assessor<'a>) -> Option<Subject<'a>> {
    let losses = assessor.losses().filter_map(|hold| Some((hold, hold.lost?.0)));
    losses.min_by_key(|(_, at)| *at).map(|(hold, at)| Subject::of_hold(&assessor.activity, hold, at))
}

/// Returns the worker that had the newest grant at the instant `held`, as the subject of an outcome at `at`.
fn holder<'a>(activity: &'a Activity<'a>, lock: &str, held: SimTime, at: SimTime) -> Subject<'a> {
    match activity.facts.newest_lease(lock, held) {
        Some(lease) => Subject::of_lease(activity, &activity.facts.leases[lease], at),
        None => Subject { at, ..Subject::default() },
    }
}

fn without_progress<'a>(assessor: &'a Assessor<'a>) -> Option<(Outcome, Subject<'a>)> {
    let activity = &assessor.activity;
    let Activity { topology, holds, end, .. } = activity;
    if assessor.is_dead_lettered()
        && let Some(loss) = first_loss(assessor)
    {
        return Some((Outcome::FailedAttempts, loss));
    }
    // Then their ends explain the missing work, and not the attempts before them.
    let has_no_worker_left = || {
        let mut jobs = unfinished_jobs(activity).peekable();
        let is_left =
            |store| topology.jobs.iter().any(|job| job.store == store && !activity.is_final(job.worker));
        jobs.peek().is_some() && jobs.all(|job| !is_left(job.store))
    };
    if assessor.failed_attempts().is_some() && !has_no_worker_left() {
        return Some((Outcome::FailedAttempts, first_loss(assessor)?));
    }
    let store = unfinished_jobs(activity).next().map(|job| job.store).or_else(|| assessor.abandoned_store());
    if let Some(missed) = activity.missed.first()
        && store.is_none_or(|store| !assessor.rejects_everything(store))
    {
        return Some((Outcome::MissedRun, of_missed_run(activity, missed)));
    }
    let Some(store) = store else { return Some((Outcome::FailedAttempts, first_loss(assessor)?)) };
    let mut rejections = valid_rejections(activity.facts, topology).filter(|write| write.store == store);
    if let Some(first) = rejections.next().filter(|first| !activity.is_final(first.worker))
        && assessor.rejects_everything(store)
    {
        return Some((Outcome::Anomaly, Subject::of_write(activity, first)));
    }
    let lock = topology.lock_of(store).map_or("", |lock| lock);
    let last = holder(activity, lock, *end, *end);
    // A last holder that ended its program did not take up the work. The one that lost the lock left it.
    let is_over = matches!(last.ended(), Some((_, Ending::Released)))
        || last.worker.and_then(|worker| activity.absences.get(&worker)?.over).is_some();
    let has_finished = is_over && last.lost().is_none();
    let subject = match holds.iter().rfind(|hold| *hold.belief.lock == *lock && hold.lost.is_some()) {
        Some(hold) if has_finished => Subject::of_hold(activity, hold, *end),
        Some(_) | None => last,
    };
    Some((Outcome::Abandoned(store), subject))
}

/// Returns the worker whose run has failed. If all skipped their turns, returns the one whose grant kept them out.
fn of_missed_run<'a>(activity: &'a Activity<'a>, missed: &Missed) -> Subject<'a> {
    let Missed { at, attempt, ref workers, .. } = *missed;
    let mut holds = activity.holds.iter().filter(|hold| hold.belief.from <= at);
    let hold = match attempt {
        Some((worker, from)) => holds.rfind(|hold| hold.belief.worker == worker && from <= hold.belief.from),
        None => holds.rfind(|hold| workers.contains(&hold.belief.worker)).filter(|hold| {
            activity.facts.lease_of(hold.belief).is_some_and(|lease| lease.end(missed.due).is_none())
        }),
    };
    let without_hold = Subject { at, worker: attempt.map(|(worker, _)| worker), ..Subject::default() };
    hold.map_or(without_hold, |hold| Subject::of_hold(activity, hold, at))
}

impl<'a> Explainer<'a> {
    /// Returns the grant after that of the subject, unless it came after the outcome. One that neither ended the subject's
    /// lease nor reached its worker gives way to the next one that did.
    pub(crate) fn successor(&self) -> Option<&'a Lease> {
        let is_in_time = |next: &&Lease| next.granted <= self.subject.at;
        let next = self.next_lease().filter(is_in_time)?;
        if self.subject.lease?.end(next.granted).is_some() {
            return Some(next);
        }
        Some(self.next_known_lease().filter(is_in_time).unwrap_or(next))
    }

    /// Returns the first grant after the subject's of which its worker learned.
    pub(crate) fn next_known_lease(&self) -> Option<&'a Lease> {
        let own = self.subject.lease?;
        self.facts
            .leases
            .iter()
            .find(|next| next.lock == own.lock && next.record > own.record && next.is_known_to_holder())
    }

    /// Returns the grant after that of the subject.
    pub(crate) fn next_lease(&self) -> Option<&'a Lease> {
        let own = self.subject.lease?;
        self.facts.leases.iter().find(|next| next.follows(own))
    }

    /// Returns when and how the subject lost its lock on the way to the outcome.
    pub(crate) fn loss(&self) -> Option<(SimTime, LostBy<'a>)> {
        let ended = self.subject.ended();
        let is_of_forgotten_grant =
            self.outcome == Outcome::Anomaly && matches!(ended, Some((_, Ending::Forgotten)));
        if let Some(gave_up @ (_, LostBy::Holder(_))) = self.subject.lost()
            && self.subject.write.is_none()
            && !is_of_forgotten_grant
        {
            return Some(gave_up);
        }
        if let Some(next) = self.successor().filter(|next| ended.is_none_or(|(at, _)| next.granted < at)) {
            return Some((next.granted, LostBy::SecondGrant(next)));
        }
        let (at, ending) = ended?;
        let is_ordinary_release = ending == Ending::Released && self.subject.write.is_none();
        (!is_ordinary_release).then_some((at, LostBy::Service(ending)))
    }

    /// Returns the last skip of a worker that could have finished the abandoned work, if it met the subject's grant.
    pub(crate) fn turned_away(&self) -> Option<&'a Incident> {
        let (Outcome::Abandoned(store), Some(lease)) = (self.outcome, self.subject.lease) else {
            return None;
        };
        let is_rival = |worker| {
            worker != lease.worker
                && self.topology.jobs.iter().any(|job| (job.worker, job.store) == (worker, store))
        };
        let skip = self.facts.incidents.iter().rfind(|skip| skip.what.is_skip() && is_rival(skip.process))?;
        let asked =
            self.facts.lock_waits.iter().rfind(|wait| wait.worker == skip.process && wait.from <= skip.at)?;
        (asked.lock == lease.lock && lease.granted <= skip.at && lease.end(asked.from).is_none())
            .then_some(skip)
    }

    /// Returns the numbers of the verdict that count the subject.
    pub fn numbers(&self) -> &'static [VerdictNumber] {
        use VerdictNumber as N;
        match (self.outcome, self.subject.write) {
            (Outcome::Anomaly, Some(write)) if write.is_lost_ack() => &[N::LostAcks],
            (Outcome::Anomaly, Some(write)) if write.accepted => {
                &[N::StaleAccepted, N::Corrupting, N::Duplicates, N::UnlockedAccepted]
            }
            (Outcome::Anomaly, Some(_)) => &[N::ValidRejected],
            (Outcome::Anomaly, None) => &[N::TokenRegressions, N::LostAcks, N::StaleReads],
            (Outcome::ConcurrentWork | Outcome::Overlap, _) => {
                &[N::Overlap, N::ConcurrentHolders, N::ConcurrentWork]
            }
            (Outcome::StaleRejected, _) => &[N::StaleRejected],
            (Outcome::Stuck, _) => &[N::Gap],
            (Outcome::FailedAttempts | Outcome::Abandoned(_) | Outcome::MissedRun, _) => &[N::Unfinished],
            (Outcome::Lost | Outcome::StaleReplayed | Outcome::LateWrite | Outcome::Uneventful, _) => &[],
        }
    }

    /// Returns the subject's write if it came after the loss of the lock.
    pub(crate) fn late_or_stale_write(&self) -> Option<&'a Write> {
        self.subject.write.filter(|write| write.stale || self.outcome == Outcome::LateWrite)
    }

    /// Returns true if the outcome is that a worker went on after another one had got the lock.
    pub(crate) fn is_late_work(&self) -> bool {
        matches!(self.outcome, Outcome::ConcurrentWork | Outcome::Overlap | Outcome::StaleReplayed)
            || self.subject.write.is_some_and(|write| write.stale)
    }

    /// Returns true if a token that is not above all earlier ones can be part of the outcome.
    pub(crate) fn has_regression(&self) -> bool {
        matches!(self.outcome, Outcome::Anomaly | Outcome::Abandoned(_))
            && regressions(self.facts, self.topology).next().is_some()
    }
}
