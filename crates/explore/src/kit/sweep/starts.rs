//! The starts of a fault: in the gaps between the moments of its target in the run without it.

use std::cmp::Reverse;

use kernel::{ProcessId, SimTime, Span};
use scenario::Run;

use super::Survey;
use super::moments::{Event, Gap, Kind, Moment, gaps, moments};
use crate::kit::catalogue::{Entry, Inputs, Role};
use crate::kit::new_fault::Form;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Start {
    pub(crate) at: Span,
    pub(crate) round: usize,
}

impl Survey {
    /// Returns the starts of a fault, round by round, and within a round the widest gap first.
    ///
    /// Round 0 has the first and the last gap between each two kinds of moment, and later rounds work inwards. A fault
    /// starts at the beginning of a gap, where it has the most time to take effect before the next moment. One round later,
    /// it starts at the end, where the last renewal is oldest. A fault that holds back a message starts only at the end.
    pub(crate) fn starts(&self, entry: &Entry) -> Vec<Start> {
        let Some(target) = entry.target else { return vec![Start { at: Span::ZERO, round: 0 }] };
        let own: Vec<Moment> =
            self.moments.iter().copied().filter(|moment| self.concerns(entry, moment.kind)).collect();
        let mut gaps = gaps(&own, Span::ZERO, self.scenario.duration.0);
        // Nothing follows the last gap, however wide it is.
        kernel::order::by_key(&mut gaps, |gap| {
            (gap.next.is_empty(), Reverse(gap.until.saturating_sub(gap.from)))
        });
        let (inputs, mut all) = (&self.inputs[target.index()], Vec::new());
        for gap in gaps {
            let round = gap.round();
            let end = inputs.just_before(SimTime::ZERO + gap.until);
            let end = if end > gap.from { end } else { gap.until };
            match sends_message(entry.fault.form, &gap) {
                Some(true) => all.push(Start { at: end, round }),
                Some(false) => {}
                None => {
                    let beginning = inputs.just_after(SimTime::ZERO + gap.from).min(end);
                    all.push(Start { at: beginning, round });
                    if end != beginning {
                        all.push(Start { at: end, round: round + 1 });
                    }
                }
            }
        }
        kernel::order::by_key(&mut all, |start| start.round);
        all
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
    kernel::order::by_key(&mut gaps, Gap::round);
    let both_ends = |gap: &Gap| {
        [inputs.just_after(SimTime::ZERO + gap.from), inputs.just_before(SimTime::ZERO + gap.until)]
    };
    gaps.iter().flat_map(both_ends).collect()
}
