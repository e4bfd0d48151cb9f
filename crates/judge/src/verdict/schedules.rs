//! Finds the periods of a schedule in which no worker completes the job.
//!
//! A run belongs to the period for which its worker has started it, whenever it ends. A period is done if it has a complete
//! run. It needs none if its turn was left out for another run that completes, or that is still going on.

use std::ops::Range;

use actors::StopReason;
use document::model::{Step, Worker, items_in};
use kernel::{ProcessId, RecordId, SimTime, Span};

use super::{Activity, Period, covered, without};
use crate::facts::{Belief, Block, IncidentKind, Loss, StopCause, Write, WriteKind};

/// Consecutive periods of a schedule that no worker has completed, and that none can start any more.
#[derive(Clone, Debug)]
pub struct Missed {
    /// Workers that share the job.
    pub workers: Vec<ProcessId>,
    pub periods: u64,
    /// Number of missing items; at least one for each period.
    pub(crate) items: u64,
    /// Time of the first start in the first period, on a correct clock.
    pub due: SimTime,
    /// Time at which the first period was lost: the end of its last run, or else `due`.
    pub at: SimTime,
    /// Worker and start of the last run of that period that was not skipped.
    pub attempt: Option<(ProcessId, SimTime)>,
    /// Workers and times of the turns that were skipped because the lock was taken, in order.
    pub skips: Vec<(ProcessId, SimTime)>,
}

/// One pass through a program, with its restarts after a failure.
struct Pass {
    worker: ProcessId,
    /// `None` without a schedule, and in a recording that does not say.
    period: Option<u64>,
    from: SimTime,
    until: SimTime,
    end: End,
    /// Record from which the worker no longer follows its program.
    left: Option<RecordId>,
}

impl Pass {
    const fn is_skipped(&self) -> bool {
        matches!(self.end, End::Skipped { .. })
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum End {
    Open,
    Finished,
    /// The lock was taken, or its service did not answer.
    Skipped {
        was_taken: bool,
    },
    Failed,
}

/// A worker with its passes.
struct Member<'a> {
    process: ProcessId,
    worker: &'a Worker,
    passes: Vec<Pass>,
    /// Time of the last restart after a crash.
    restarted: Option<SimTime>,
}

impl Member<'_> {
    fn every(&self) -> Option<Span> {
        self.worker.every.map(Span::from)
    }

    fn start(&self) -> Span {
        self.worker.start.unwrap_or_default().0
    }

    fn program(&self) -> &[Step] {
        self.worker.program.as_deref().unwrap_or_default()
    }

    /// Workers share a job if they compete for a lock. Those without any do if they write to the same stores.
    fn shares_job_with(&self, other: &Self) -> bool {
        let [own, theirs] = [self, other].map(|member| member.worker.locks());
        let stores =
            |worker: &'_ Worker| Vec::from_iter(worker.jobs().iter().map(|job| job.store.to_owned()));
        if own.is_empty() && theirs.is_empty() {
            stores(self.worker) == stores(other.worker)
        } else {
            own.iter().any(|lock| theirs.contains(lock))
        }
    }
}

/// Returns the missed periods of all schedules, the earliest first.
pub(super) fn missed_periods(activity: &Activity<'_>) -> Vec<Missed> {
    if activity.topology.scheduled.is_empty() {
        return Vec::new();
    }
    let all: Vec<Member<'_>> =
        activity.workers().map(|(process, worker)| member(activity, process, worker)).collect();
    let item = |write: &Write| match write.kind {
        WriteKind::Item { item, .. } if write.accepted && write.part.is_none_or(|part| part.is_last) => {
            Some((write.store, u64::from(item)))
        }
        _ => None,
    };
    let mut written: Vec<_> = activity.facts.writes.iter().filter_map(item).collect();
    kernel::order::by_key(&mut written, |item| *item);
    written.dedup();

    let (mut missed, mut judged) = (Vec::new(), Vec::new());
    for first in &all {
        let Some(every) = first.every().filter(|_| !judged.contains(&first.process)) else { continue };
        let peers = all.iter().filter(|other| first.shares_job_with(other));
        let (own, others): (Vec<_>, Vec<_>) = peers.partition(|peer| peer.every() == Some(every));
        judged.extend(own.iter().map(|member| member.process));
        if own.iter().flat_map(|member| &member.passes).all(|pass| pass.period.is_some()) {
            missed.extend(Schedule { activity, every, own, others, written: &written }.missed());
        }
    }
    kernel::order::by_key(&mut missed, |one| one.due);
    missed
}

fn member<'a>(activity: &Activity<'_>, process: ProcessId, worker: &'a Worker) -> Member<'a> {
    let mut member = Member { process, worker, passes: Vec::new(), restarted: None };
    let open = |period, from| Pass {
        worker: process,
        period,
        from,
        until: activity.end,
        end: End::Open,
        left: None,
    };
    if worker.every.is_none() {
        member.passes.push(open(None, SimTime::ZERO + member.start()));
    }
    for incident in activity.facts.incidents.iter().filter(|incident| incident.process == process) {
        let end = match &incident.what {
            IncidentKind::Starts { period, .. } => {
                member.passes.push(open(*period, incident.at));
                continue;
            }
            IncidentKind::ShutsDown { .. } => End::Open,
            IncidentKind::Finished => End::Finished,
            IncidentKind::Stopped { why: StopCause::Worker(StopReason::Taken) | StopCause::Unanswered } => {
                End::Skipped { was_taken: incident.what.is_skip() }
            }
            IncidentKind::Stopped { .. } | IncidentKind::Restarted => End::Failed,
            _ => continue,
        };
        if let Some(pass) = member.passes.last_mut().filter(|pass| pass.end == End::Open) {
            pass.left = pass.left.or(Some(incident.record));
            if end != End::Open {
                (pass.end, pass.until) = (end, incident.at);
            }
        }
        if incident.what == IncidentKind::Restarted {
            member.restarted = Some(incident.at);
            member.passes.extend(worker.every.is_none().then(|| open(None, incident.at)));
        }
    }
    for crash in crashes(activity, process) {
        for pass in &mut member.passes {
            let is_hit = pass.from <= crash.from && crash.from <= pass.until;
            if is_hit && matches!(pass.end, End::Open | End::Failed) {
                (pass.end, pass.until) = (End::Failed, crash.from);
            }
        }
    }
    member
}

fn crashes<'a>(activity: &Activity<'a>, process: ProcessId) -> impl Iterator<Item = &'a Block> + use<'a> {
    let Activity { facts, topology, .. } = *activity;
    facts.blocks.iter().filter(move |block| {
        topology.fault(block.fault).kind.is_crash() && block.affects(process, topology.host_of(process))
    })
}

/// The workers that do one job at one interval.
struct Schedule<'a> {
    activity: &'a Activity<'a>,
    every: Span,
    own: Vec<&'a Member<'a>>,
    /// Workers that do the same job at another interval, or without a schedule.
    others: Vec<&'a Member<'a>>,
    /// The items that the stores have, in order.
    written: &'a [(ProcessId, u64)],
}

/// A period, and the time of a start in it.
type Turn = (u64, SimTime);

impl Schedule<'_> {
    fn missed(&self) -> Vec<Missed> {
        let Some(first) = self.own.iter().map(|member| self.first_turn(member)).min() else {
            return Vec::new();
        };
        let mut served = Vec::new();
        let (mut running, mut working, mut failed) = (Vec::new(), Vec::new(), Vec::new());
        for member in self.own.iter().chain(&self.others) {
            let held_up = self.held_up(member);
            for pass in member.passes.iter().filter(|pass| !pass.is_skipped()) {
                let period = pass.period.filter(|_| member.every() == Some(self.every));
                if !self.completes(member, pass) {
                    failed.extend(period);
                    continue;
                }
                let work = without(&[(pass.from, pass.until)], &held_up);
                let turn = period.map_or(first, |period| (period, pass.from));
                served.extend(period.map(|period| period..period + 1));
                served.extend(
                    work.iter().map(|(from, until)| self.period_at(turn, *from)..self.next(turn, *until)),
                );
                running.push((pass.from, pass.until));
                working.extend(work);
            }
        }
        let (running, working) = (covered(&running, 1), covered(&working, 1));
        let overlaps = |time: Period, all: &[Period]| without(&[time], all) != [time];
        for skip in self.passes().filter(|pass| pass.is_skipped()) {
            let gives_way = overlaps((skip.from, skip.until), &running)
                && overlaps((skip.from, skip.from + self.every), &working);
            let period = skip.period.filter(|period| gives_way && !failed.contains(period));
            served.extend(period.map(|period| period..period + 1));
        }
        let gaps = gaps(first.0..self.first_to_come(first), served);
        gaps.into_iter().map(|gap| self.describe(gap)).collect()
    }

    fn passes(&self) -> impl Iterator<Item = &Pass> {
        self.own.iter().flat_map(|member| &member.passes)
    }

    /// Returns the period that lasts at an instant, counted from a turn.
    fn period_at(&self, (period, from): Turn, at: SimTime) -> u64 {
        period + at.since(from).div_floor(self.every)
    }

    /// Returns the first period that does not begin before an instant, counted from a turn.
    fn next(&self, (period, from): Turn, at: SimTime) -> u64 {
        period + at.since(from).rounded_up_to(self.every).div_floor(self.every)
    }

    /// A worker whose clock is ahead from the beginning never had the turns that its clock had passed by then.
    fn first_turn(&self, member: &Member<'_>) -> Turn {
        let Activity { facts, topology, .. } = self.activity;
        let clock = facts.wrong_clocks.iter().find(|clock| clock.host == topology.host_of(member.process));
        let offset = clock.map_or(0, |clock| clock.offset);
        let [ahead, behind] = [offset, -offset].map(|by| Span::from_micros(by.max(0).unsigned_abs()));
        let stated = (member.start().div_floor(self.every), SimTime::ZERO + member.start());
        let period = self.next(stated, SimTime::ZERO + ahead);
        (period, (stated.1 + self.every.times(period - stated.0) + behind).saturating_sub(ahead))
    }

    /// Returns the first period that a worker can still start, or that the run has not reached.
    fn first_to_come(&self, first: Turn) -> u64 {
        let (activity, end) = (self.activity, self.activity.end);
        let (mut reached, mut to_come) = (0, u64::MAX);
        for member in &self.own {
            let last = member.passes.last();
            let turn = last.and_then(|pass| Some((pass.period?, pass.from)));
            let (turn, least) = turn.map_or((self.first_turn(member), 0), |turn| (turn, turn.0 + 1));
            if turn.1 <= end {
                reached = reached.max(self.next(turn, end).max(least));
            }
            let is_down = crashes(activity, member.process).any(|crash| crash.until.is_none());
            let free = if is_down { Some(end) } else { last.map(|pass| pass.until).max(member.restarted) };
            if !activity.is_final(member.process) {
                to_come = to_come.min(self.next(turn, free.unwrap_or(SimTime::ZERO)).max(least));
            }
        }
        if self.others.iter().any(|other| !activity.is_final(other.process)) {
            to_come = to_come.min(self.period_at(first, end));
        }
        reached.min(to_come)
    }

    /// Returns the times in which a worker is stopped, or waits for a lock or a store.
    fn held_up(&self, member: &Member<'_>) -> Vec<Period> {
        let Activity { facts, absences, end, .. } = self.activity;
        let for_locks = facts.lock_waits.iter().map(|wait| (wait.worker, wait.from, wait.until));
        let waits =
            for_locks.chain(facts.store_waits.iter().map(|wait| (wait.worker, wait.from, wait.until)));
        let own = waits.filter(|(worker, ..)| *worker == member.process);
        let mut all: Vec<Period> = own.map(|(_, from, until)| (from, until.unwrap_or(*end))).collect();
        all.extend(absences.get(&member.process).iter().flat_map(|absent| &absent.inactive));
        covered(&all, 1)
    }

    /// Returns true if the work of a pass is done, or can still be done by it.
    fn completes(&self, member: &Member<'_>, pass: &Pass) -> bool {
        let Activity { facts, end, .. } = self.activity;
        // A worker that never asks again waits for a lost answer for ever.
        let hangs = || {
            let mut waits = facts.store_waits.iter().filter(|wait| wait.worker == pass.worker);
            !member.worker.repeats_writes()
                && waits.any(|wait| wait.until.is_none() && wait.from + self.every < *end)
        };
        if pass.end == End::Open && !self.activity.is_final(pass.worker) && !hangs() {
            return true;
        }
        let ends_with_release = || {
            let Some(last) = member.program().last().and_then(Step::released_lock) else { return false };
            let is_released = |belief: &Belief| {
                (belief.worker == pass.worker && *belief.lock == *last)
                    && (pass.from..=pass.until).contains(&belief.from)
                    && matches!(belief.ended, Some((_, Loss::Released)))
                    && pass.left.is_none_or(|left| belief.end_record < left)
            };
            facts.beliefs.iter().any(is_released)
        };
        match pass.period.and_then(|period| self.missing_items(member, period..period + 1)) {
            Some(missing) => missing == 0,
            None => pass.end == End::Finished || ends_with_release(),
        }
    }

    /// Returns how many of a worker's items for some periods its stores lack; `None` if its program writes none.
    fn missing_items(&self, member: &Member<'_>, periods: Range<u64>) -> Option<u64> {
        let topology = self.activity.topology;
        let of_store = |(store, _): &(ProcessId, _)| {
            let items = u64::from(items_in(member.program(), topology.name(*store)));
            let first = actors::Schedule::first_item(periods.start, items as u32).into();
            let all = items.saturating_mul(periods.end - periods.start);
            let [from, until] = [first, all.saturating_add(first)]
                .map(|item| self.written.partition_point(|written| *written < (*store, item)) as u64);
            (items > 0).then(|| all - (until - from))
        };
        topology.stores.iter().filter_map(of_store).reduce(u64::saturating_add)
    }

    fn describe(&self, gap: Range<u64>) -> Missed {
        let periods = gap.end - gap.start;
        let turn = |member: &&Member<'_>| {
            let later = gap.start.checked_sub(member.start().div_floor(self.every))?;
            Some(SimTime::ZERO + member.start() + self.every.times(later))
        };
        let due = self.own.iter().filter_map(turn).min().unwrap_or_default();
        let mut in_gap: Vec<&Pass> = Vec::new();
        for Member { passes, .. } in &self.own {
            let [from, until] =
                [gap.start, gap.end].map(|edge| passes.partition_point(|pass| pass.period < Some(edge)));
            in_gap.extend(passes.get(from..until).unwrap_or_default());
        }
        kernel::order::by_key(&mut in_gap, |pass| pass.until);
        let passes = || in_gap.iter().filter(|pass| pass.period == Some(gap.start));
        let skips = in_gap.iter().filter(|pass| pass.end == End::Skipped { was_taken: true });
        let attempt = passes().filter(|pass| !pass.is_skipped()).max_by_key(|pass| pass.until);
        let items = self.own.iter().filter_map(|member| self.missing_items(member, gap.clone())).min();
        Missed {
            workers: self.own.iter().chain(&self.others).map(|member| member.process).collect(),
            periods,
            items: items.unwrap_or(0).max(periods),
            due,
            at: passes().map(|pass| pass.until).max().unwrap_or(due.min(self.activity.end)),
            attempt: attempt.map(|pass| (pass.worker, pass.from)),
            skips: skips.map(|pass| (pass.worker, pass.until)).collect(),
        }
    }
}

/// Returns the parts of a range that none of the others covers.
fn gaps(all: Range<u64>, mut others: Vec<Range<u64>>) -> Vec<Range<u64>> {
    kernel::order::by_key(&mut others, |other| other.start);
    let (mut gaps, mut from) = (Vec::new(), all.start);
    for other in others.into_iter().filter(|other| !other.is_empty()) {
        gaps.push(from..other.start.min(all.end));
        from = from.max(other.end);
    }
    gaps.push(from..all.end);
    gaps.retain(|gap| !gap.is_empty());
    gaps
}
