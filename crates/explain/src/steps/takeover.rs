//! Completes the step of the next grant, once all other steps are known.

use judge::assessment::Idle;
use judge::facts::Loss;
use kernel::{SimTime, Span};

use super::{Event, Fact, Rank, STEPS_MAX, Step, Steps};
use crate::explainer::Explainer;
use crate::outcome::Outcome;
use crate::wait::Wait;

/// A grant that comes later than this after the end of a lease needs a reason.
const NOTABLE_DELAY: Span = Span::from_secs(2);

impl Explainer<'_> {
    /// Returns true if a grant at this time came soon after the subject's release, although its lease had ended before. A
    /// server that has not noticed that end keeps the lock until the release. An acknowledgement frees no message.
    pub(crate) fn follows_late_release(&self, granted: SimTime) -> bool {
        let (Some(lease), Some(hold)) = (self.subject.lease, self.subject.hold) else { return false };
        let (Some((ended, _)), Some((released, Loss::Released))) = (lease.end(granted), hold.belief.ended)
        else {
            return false;
        };
        let is_queue = self.scenario.lock.is_queue();
        !is_queue && ended < released && (released..=released + NOTABLE_DELAY).contains(&granted)
    }
}

impl Steps<'_> {
    /// Adds to the next grant what delayed it, if it came long after the end of the subject's lease.
    pub(super) fn delay_of_takeover(&mut self) {
        let Explainer { assessor, subject, outcome, trace, .. } = self.explainer;
        let is_told = outcome == Outcome::Stuck
            || self.all.iter().any(|step| matches!(step.fact.event, Event::LockDelay(..)));
        let mut listed = self.all.iter_mut().filter(|step| step.rank != Rank::Unlisted);
        let grant = listed.find(|step| matches!(step.fact.event, Event::Succeeded { .. } | Event::LateGrant));
        let (Some(grant), Some(lease)) = (grant, subject.lease) else { return };
        let Some((from, _)) = lease.end(grant.fact.at) else { return };
        let idle = Idle { lock: &lease.lock, from, until: grant.fact.at };
        if !is_told && idle.length() > NOTABLE_DELAY && !self.explainer.follows_late_release(grant.fact.at) {
            grant.delay = Wait::of(assessor, idle, trace).main_reason().map(|reason| (idle, reason));
        }
    }

    /// Gives the next grant a step of its own if another step comes between it and the end of the subject's lease.
    pub(super) fn separate_takeover(&mut self) {
        let has_room = self.all.iter().filter(|step| step.rank <= Rank::Cause).count() < STEPS_MAX;
        if !has_room {
            return;
        }
        for place in 0..self.all.len() {
            let step = &self.all[place];
            let [Fact { at, event: Event::Succeeded { next, .. }, .. }] = step.joined[..] else { continue };
            let is_between = |other: &Step<'_>| {
                other.rank != Rank::Unlisted && step.fact.at < other.fact.at && other.fact.at < at
            };
            if self.all.iter().any(is_between) {
                let takeover = self.all[place].joined.remove(0);
                self.add_lease(Rank::Cause, takeover, next);
            }
        }
    }
}
