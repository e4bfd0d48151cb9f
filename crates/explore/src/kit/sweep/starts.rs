//! The starts of a fault: in the gaps between the moments of its target in the run without it.

use std::ops::Range;

use document::model::FaultKind;
use kernel::{ProcessId, SimTime, Span};
use scenario::Run;

use super::Survey;
use super::moments::{Event, Gap, Kind, Moment, gaps, moments};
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
