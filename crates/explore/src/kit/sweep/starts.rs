//! The starts of a fault: in the gaps between the moments of its target in the run without it.

use std::cmp::Reverse;
use std::ops::Range;

use document::model::FaultKind;
use kernel::{ProcessId, SimTime, Span};
use scenario::Run;
use scenario::facts::{Facts, Loss};

use super::Survey;
use super::moments::{Event, Gap, Kind, Moment, StopByCheck, gaps, moments, time};
use crate::kit::catalogue::{Entry, Inputs, Role};
use crate::kit::cover::Steps;
use crate::kit::new_fault::Form;
use crate::kit::timed_fault::{is_whole, span, steps};

#[derive(Clone, Copy, Debug)]
pub(crate) struct Start {
    pub(crate) at: Span,
    pub(crate) round: usize,
}

impl Survey {
    /// Returns the starts of a fault, round by round. The widest gap comes first, because its run is the easiest to read.
    /// The starts just before a write follow, because no check can come after them, and then the others in order of time.
    /// A store has nothing to do in the widest gap, so its faults begin with the writes.
    ///
    /// Round 0 has the first and the last gap between each two kinds of moment, and later rounds work inwards. A fault
    /// starts at the beginning of a gap, where it has the most time to take effect before the next moment. One round later,
    /// it starts at the end, where the last renewal is oldest. A fault that holds back a message starts only at the end.
    /// A worker that is interrupted gets both at once, because it can await an answer at the beginning and work at the end.
    /// So do the servers before a grant, which takes them several messages, and before a run of the reaper, which no
    /// heartbeat may precede.
    pub(crate) fn starts(&self, entry: &Entry) -> Vec<Start> {
        let Some(target) = entry.target else { return vec![Start { at: Span::ZERO, round: 0 }] };
        let own: Vec<Moment> =
            self.moments.iter().copied().filter(|moment| self.concerns(entry, moment.kind)).collect();
        let mut gaps = gaps(&own, Span::ZERO, self.scenario.duration.0);
        // Nothing follows the last gap, however wide it is.
        let widest = (0..gaps.len())
            .rev()
            .max_by_key(|nth| (!gaps[*nth].next.is_empty(), gaps[*nth].round == 0, gaps[*nth].width()));
        gaps[..widest.map_or(0, |widest| widest + 1)].rotate_right(usize::from(widest.is_some()));
        let (inputs, mut all) = (&self.inputs[target.index()], Vec::new());
        let interrupts =
            matches!(entry.fault.form.kind(), FaultKind::Pause | FaultKind::Suspend | FaultKind::Terminate);
        let interrupts_worker = interrupts && entry.worker.is_some();
        let mut before_writes = Vec::new();
        for gap in gaps {
            let round = gap.round;
            let rounder = inputs.just_before(SimTime::ZERO + gap.until);
            let end = if is_whole(gap.until) || rounder <= gap.from { gap.until } else { rounder };
            let precedes_write =
                round == 0 && gap.next.iter().any(|kind| matches!(kind.what, Event::Send(_)));
            if precedes_write {
                before_writes.push(end);
            }
            match sends_message(entry.fault.form, &gap) {
                Some(true) => all.push(Start { at: end, round }),
                Some(false) => {}
                None => {
                    let beginning = inputs.just_after(SimTime::ZERO + gap.from).min(end);
                    let decides_on_lock = matches!(entry.role, Role::Server | Role::Servers)
                        && gap.next.iter().any(|kind| matches!(kind.what, Event::Grant | Event::Reap));
                    let (first, second, delay) = if interrupts_worker || decides_on_lock {
                        (end, beginning, 0)
                    } else {
                        (beginning, end, 1)
                    };
                    if entry.role == Role::Store && precedes_write {
                        before_writes.push(first);
                    }
                    all.push(Start { at: first, round });
                    if second != first {
                        all.push(Start { at: second, round: round + delay });
                    }
                }
            }
        }
        let first = if entry.role == Role::Store { None } else { all.first().map(|start| start.at) };
        kernel::order::by_key(&mut all, |start| {
            (start.round, Some(start.at) != first, !before_writes.contains(&start.at))
        });
        all
    }

    /// Returns the start within these limits after which a waiting worker takes longest to ask for the lock again. No moment
    /// marks it, because polls are none.
    pub(super) fn start_between_attempts(&self, (first, last): Steps) -> Option<Span> {
        let start_in = |silence: &Range<Span>| steps(silence.start) + 1;
        let within =
            self.between_attempts.iter().filter(|silence| (first..=last).contains(&start_in(silence)));
        let first_of_longest =
            within.rev().max_by_key(|silence| silence.end.saturating_sub(silence.start))?;
        Some(span(start_in(first_of_longest)))
    }

    /// Returns the starts of round 0.
    pub(crate) fn first_starts(&self, entry: &Entry) -> impl Iterator<Item = Span> {
        self.starts(entry).into_iter().take_while(|start| start.round == 0).map(|start| start.at)
    }

    /// If a holder has not yet noticed its loss when its successor begins, in the run of a fault from `at`, returns that holder,
    /// and the later start with which its next write is due in the middle of that overlap. No moment marks it, because the
    /// holder learns of the loss by a heartbeat.
    pub(super) fn start_with_write_in_overlap(&self, at: Span, facts: &Facts) -> Option<(ProcessId, Span)> {
        facts.beliefs.iter().find_map(|hold| {
            let noticed = time(hold.ended.filter(|(_, why)| *why != Loss::Released)?.0);
            let mut others =
                facts.beliefs.iter().filter(|next| next.lock == hold.lock && next.worker != hold.worker);
            let succeeded =
                others.find(|next| at.max(time(hold.from)) < time(next.from)).map(|next| time(next.from))?;
            let middle = (succeeded + noticed).scaled(1, 2);
            let is_next_write = |moment: &&Moment| {
                moment.kind.who == hold.worker
                    && matches!(moment.kind.what, Event::Send(_))
                    && noticed <= moment.at
            };
            if noticed <= succeeded {
                return None;
            }
            let write = self.moments.iter().find(is_next_write)?;
            Some((hold.worker, span(steps(at + write.at.saturating_sub(middle)))))
        })
    }

    /// If a holder has worked on after its loss until a check stopped it, in the run of a fault from `at`, returns the start after
    /// another renewal with which that work lasts longest. The loss follows the last renewal, and the checks keep their times.
    pub(super) fn start_with_latest_check(&self, at: Span, facts: &Facts) -> Option<Span> {
        let StopByCheck { holder, lost, .. } = StopByCheck::after(at, facts)?;
        let renewals = self.times_of(holder, Event::starts_lease);
        let checks = self.times_of(holder, |event| matches!(event, Event::Check { .. }));
        let lease = lost.saturating_sub(*renewals.iter().rfind(|renewed| **renewed <= at)?);
        let work_after = |renewed: Span| {
            let check = checks.get(checks.partition_point(|check| *check < renewed + lease))?;
            Some(check.saturating_sub(renewed + lease))
        };
        let with_work = renewals.iter().filter_map(|renewed| Some((work_after(*renewed)?, *renewed)));
        let (_, renewed) = with_work.min_by_key(|(work, _)| Reverse(*work))?;
        Some(self.inputs[holder.index()].just_after(SimTime::ZERO + renewed))
    }

    /// If a holder has lost its lease in the run of a fault from `at`, returns a start for each write that can be on its way at the
    /// deadline. The one that is decided longest after it comes last. Each needs a run, because the rival's next poll differs.
    pub(super) fn starts_with_late_write(&self, at: Span, facts: &Facts) -> Option<Vec<Span>> {
        let (hold, stopped) = facts.beliefs.iter().find_map(|hold| {
            let stopped = time(hold.ended.filter(|(_, why)| *why != Loss::Released)?.0);
            (time(hold.from) <= at && at <= stopped).then_some((hold, stopped))
        })?;
        let deadline = time(facts.leases[hold.lease?].deadlines.last()?.until);
        let renewals = self.times_of(hold.worker, Event::starts_lease);
        let last_renewal = |at: Span| renewals[..renewals.partition_point(|renewed| *renewed <= at)].last();
        let renewed = *last_renewal(at)?;
        let (lease, work) = (deadline.saturating_sub(renewed), stopped.saturating_sub(renewed));
        let decisions = self.times_of(hold.worker, |event| matches!(event, Event::Decision { .. }));
        let with_lateness = |sent: Span| {
            // A holder that stops at once must have sent the write. Any other one needs only the lease for that.
            let start = if stopped == at {
                sent
            } else {
                *renewals.get(renewals.partition_point(|renewed| *renewed + work <= sent))?
            };
            let deadline = *last_renewal(start)? + lease;
            let decided = *decisions.get(decisions.partition_point(|decided| *decided < sent))?;
            (start <= sent && sent < deadline && deadline < decided)
                .then(|| (decided.saturating_sub(deadline), start))
        };
        let sends = self.times_of(hold.worker, |event| matches!(event, Event::Send(_)));
        let mut late: Vec<(Span, Span)> = sends.into_iter().filter_map(with_lateness).collect();
        kernel::order::by_key(&mut late, |(lateness, _)| *lateness);
        let after = |(_, start)| self.inputs[hold.worker.index()].just_after(SimTime::ZERO + start);
        (!late.is_empty()).then(|| late.into_iter().map(after).collect())
    }

    fn times_of(&self, who: ProcessId, is_wanted: fn(Event) -> bool) -> Vec<Span> {
        let own = self.moments.iter().filter(|moment| moment.kind.who == who && is_wanted(moment.kind.what));
        own.map(|moment| moment.at).collect()
    }

    /// Returns the start after which a holder hears nothing for the longest time before it writes. A holder that checks its
    /// lock at intervals notices a loss at the same time for all starts between two checks, so only this one may reach a write.
    pub(super) fn start_of_silence_before_write(&self, holder: ProcessId) -> Option<Span> {
        let writes_at = |at: Span| {
            let later = &self.moments[self.moments.partition_point(|moment| moment.at < at)..];
            let mut then = later.iter().take_while(|moment| moment.at == at);
            then.any(|moment| moment.kind.who == holder && matches!(moment.kind.what, Event::Send(_)))
        };
        let inputs = &self.inputs[holder.index()];
        let silences = inputs.silences(SimTime::ZERO..SimTime::ZERO + self.scenario.duration.0);
        let first_of_longest = silences
            .filter(|silence| writes_at(silence.end))
            .min_by_key(|silence| Reverse(silence.end.saturating_sub(silence.start)))?;
        Some(inputs.just_after(SimTime::ZERO + first_of_longest.start))
    }

    /// A worker has its own moments. Its clock, and every other process, also has those of the workers that do the job.
    fn concerns(&self, entry: &Entry, Kind { who, what }: Kind) -> bool {
        let is_own = entry.target == Some(who) || entry.worker == Some(who);
        let is_of_clock = matches!(entry.fault.form, Form::Jump(_) | Form::Drift(_));
        if entry.role.is_worker() && !is_of_clock {
            return is_own;
        }
        let is_of_service = matches!(entry.role, Role::Server | Role::Servers) && what.is_at_lock_service();
        let is_of_store = entry.role == Role::Store && what.store() == entry.target;
        is_own || is_of_service || is_of_store || self.doing_the_job.contains(&who)
    }
}

/// For a fault that holds back a message, returns whether the gap ends with such a message.
fn sends_message(form: Form, gap: &Gap) -> Option<bool> {
    let is_sent: fn(Event) -> bool = match form {
        Form::LateMessage("stores", _) => Event::sends_to_store,
        Form::LateMessage(..) => Event::sends_to_lock_service,
        Form::PauseBeforeSend => |event| event.sends_to_store() || event.sends_to_lock_service(),
        _ => return None,
    };
    Some(gap.next.iter().any(|kind| is_sent(kind.what)))
}

/// Returns the starts of a process's fault at both ends of the gaps between the moments of a run. The first and the last
/// gap between each two kinds of moment come first.
pub(crate) fn beside_moments(run: &Run, process: ProcessId) -> Vec<Span> {
    let (inputs, end) = (Inputs::of(run, process), run.end());
    let mut gaps = gaps(&moments(&run.facts, &run.topology, end), Span::ZERO, end.since(SimTime::ZERO));
    kernel::order::by_key(&mut gaps, |gap| gap.round);
    let both_ends = |gap: &Gap| {
        [inputs.just_after(SimTime::ZERO + gap.from), inputs.just_before(SimTime::ZERO + gap.until)]
    };
    gaps.iter().flat_map(both_ends).collect()
}
