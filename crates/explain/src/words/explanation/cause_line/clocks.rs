//! Says how a wrong clock cost the subject its lock, or why it did not.

use document::model::FaultKind;
use document::text::{possessive, rounded_length};
use judge::assessment::Finding;
use judge::facts::{Block, Ending, Loss, Write};
use judge::verdict::LostBy;
use judge::world::topology::Group;
use kernel::{ProcessId, SimTime};

use super::Line;
use crate::circumstance::Circumstance;
use crate::clock_use::renews;
use crate::roles::FaultRole;
use crate::words::answer::idle_phrase;
use crate::words::sentence::Phrase;
use crate::words::terms::Check;

impl Line<'_> {
    /// Describes a loss if a skew among the `faults` behind it has hit a clock with a part in it.
    pub(super) fn loss_by_clock(&self, at: SimTime, by: LostBy<'_>, faults: &[&Block]) -> Option<Phrase> {
        let run = self.run;
        let (skews, others): (Vec<&Block>, Vec<&Block>) =
            faults.iter().partition(|block| self.is_skew(block));
        if skews.is_empty() {
            return None;
        }
        let holder = run.subject.worker?;
        let name = run.name(holder);
        let are_on = |process: ProcessId| skews.iter().all(|skew| run.affects(skew, process));
        let are_on_servers = skews.iter().all(|skew| run.affects_group(skew, Group::LockService));
        let is_released = run.subject.lease.is_some_and(|lease| lease.kept_since.is_some());
        let lease = match run.scenario.lock.is_queue() {
            true => "delivery",
            false if is_released => "minimum time",
            false => "lease",
        };
        let text = match by {
            LostBy::Service(Ending::Expired) if are_on_servers && !run.topology.tokens_are_terms => {
                let reading = run.reading_at_end()?;
                let server = reading.process;
                if !skews.iter().any(|skew| run.affects(skew, server)) {
                    return None;
                }
                let early = match run.expired_early() {
                    Some(by) => format!("{} early", rounded_length(by)),
                    None if run.topology.has_grant_copies && reading.error() > 0 => "early".to_owned(),
                    None => return None,
                };
                let are_jumps = skews.iter().all(|skew| run.kind(skew) == FaultKind::ClockJump);
                let error = if are_jumps { "jumped ahead" } else { "ran ahead" };
                let clock = if are_on(server) {
                    Phrase::of(run.name(server), "clock")
                } else {
                    Phrase::words("the servers' clocks")
                };
                clock.then(&format!(" {error}, so {} {lease} ended {early}", possessive(name)))
            }
            LostBy::Service(Ending::Expired)
                if are_on(holder)
                    && others.is_empty()
                    && !is_released
                    && run.ran_slow(holder, run.subject.renewed(), at) =>
            {
                let effect = if renews(run.assessor, holder) {
                    "delayed its renewal"
                } else {
                    "stretched its work like a sleep"
                };
                Phrase::of(name, format!("slow clock {effect}, so its {lease} ran out"))
            }
            LostBy::Service(Ending::Replaced) => {
                let waiter = run.reading_at_end().filter(|reading| are_on(reading.process))?.process;
                let rest =
                    format!("took over when {} lease was over by its own wrong clock", possessive(name));
                Phrase::by(run.name(waiter), rest)
            }
            LostBy::Holder(Loss::StopTime)
                if are_on(holder)
                    && run.reading_of_holder(at)?.error() > 0
                    && run.subject.lease?.end(at).is_none() =>
            {
                Phrase::of(name, "own wrong clock said that its time was up")
            }
            _ => return None,
        };
        Some(text.then(&self.during(&others, at, None)))
    }

    /// Adds to a `loss` why the check before a stale write passed in a run with a wrong clock, if it was the only protection.
    pub(super) fn misled_check(&self, loss: &Phrase, write: &Write) -> Option<Phrase> {
        let has_reading = self.steps.iter().any(|step| step.check.is_some() && step.reading.is_some());
        let is_only_protection = write.accepted && self.run.topology.check_of(write.store) == Check::Nothing;
        let check = Phrase::of(self.run.name(write.worker), "check passed by its own clock");
        (has_reading && is_only_protection).then(|| loss.clone().join(", but ", &check))
    }

    /// Says why the only fault of a calm run changes nothing, if it hits a clock that ends no lease.
    pub(super) fn unread_clock(&self) -> Option<Phrase> {
        let [test] = &self.attribution.faults[..] else { return None };
        if self.run.finding != Finding::Nothing || test.role != FaultRole::None {
            return None;
        }
        let circumstance = Circumstance::of(self.run.assessor, test.fault)?;
        matches!(circumstance, Circumstance::Monotonic(_) | Circumstance::WaiterDecides(_))
            .then(|| idle_phrase(self.run.assessor, test.fault, test.comparison.is_same_picture))
    }
}
