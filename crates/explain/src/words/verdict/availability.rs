//! Says whether the work went on.

use document::model::{Availability, Data};
use document::text::{capitalised, count, rounded_length, singular};
use judge::assessment::{Assessment, Finding, Idle, NOTABLE_IDLE, Rating, unblocked};
use judge::facts::{Block, Ending, IncidentKind, Loss, StopCause};
use judge::verdict::{Activity, Hold, LostBy, UnfinishedJob, periods_of, unfinished_jobs};
use kernel::{ProcessId, SimTime, Span};

use super::{VerdictWords, assumed_text};
use crate::clock_use::renews;
use crate::wait::Wait;
use crate::words::phrases::{effect_words, instant, lock_name, lost_by_in_words, plural};
use crate::words::sentence::Phrase;
use crate::words::wait::WaitWords;

impl<'a> VerdictWords<'_, 'a> {
    pub(super) fn availability_text(
        &self,
        assessment @ Assessment { data, availability, .. }: Assessment,
        rating: Rating,
        wait: Option<&Wait<'_>>,
    ) -> String {
        let longest = self.longest();
        let has_service = !self.scenario.lock.nodes().is_empty() && !self.scenario.locks().is_empty();
        let is_long = self.longest_idle() > NOTABLE_IDLE.min(self.scenario.takeover_goal());
        let idle = longest.filter(|_| is_long).map(|idle| self.idle_text(idle, wait));
        let no_progress = || {
            let (lead, rest) = self.no_progress();
            Some(format!("{lead}{rest}."))
        };
        let is_stuck = self.longest_idle() > self.scenario.takeover_goal();
        let vacancy = || Some(self.idle_lead(&self.vacancy()?) + ".");
        let sentences = match availability {
            Availability::NoProgress if self.is_dead_lettered() => [no_progress(), None],
            Availability::NoProgress if is_stuck => [no_progress(), idle],
            Availability::NoProgress => [no_progress(), vacancy().or(idle)],
            Availability::Stuck => [idle, self.loss()],
            Availability::Lost => [self.loss(), vacancy().or(idle)],
            Availability::Ok => match longest.and_then(|idle| self.takeover(idle)) {
                Some(takeover) => [Some(takeover), vacancy()],
                None if !has_service => [Some("The workers use no lock service.".to_owned()), idle],
                None if self.activity.holds.is_empty() => [Some("No worker held a lock.".to_owned()), idle],
                None => [Some(self.unrecorded_loss()), vacancy().or(idle).or_else(|| self.unwritten_job())],
            },
        };
        let at_once = if rating == Rating::ConcurrentWork {
            Some(self.concurrent_work() + ".")
        } else {
            // Without a store that judges it, the sentence about the data has this.
            let is_untold = self.verdict.concurrent_work > Span::ZERO && data != Data::NotModelled;
            (is_untold && !self.only_waited_beside_holder()).then(|| "Two workers worked at once.".to_owned())
        };
        let early_end = self.early_end(assessment).filter(|_| self.unwritten_job().is_none());
        sentences.into_iter().flatten().chain(at_once).chain(early_end).collect::<Vec<_>>().join(" ")
    }

    /// Says that a run ends during its work, unless it has done its damage, or says anyway that it ends too early.
    pub(super) fn early_end(&self, assessment: Assessment) -> Option<String> {
        if !assessment.is_complete(&self.verdict) && assessment.is_unsafe {
            return Some(
                "The run ends while a worker without the lock can still add to that damage.".to_owned(),
            );
        }
        if assessment.is_unsafe || assessment.data == Data::Open || !self.ends_during_work() {
            return None;
        }
        let work = *self.work_left().first()?;
        let progress = (work.done < work.items).then(|| {
            let words = effect_words(self.scenario, self.activity.topology, work.store);
            let noun = if work.items == 1 { words.item.to_owned() } else { words.items() };
            format!(", with {} of {} {noun} written", count(work.done.into()), count(work.items.into()))
        });
        Some(format!("The run ends before the work does{}.", progress.unwrap_or_default()))
    }

    /// Returns the first part of a sentence about work without progress, and its continuation.
    pub(super) fn no_progress(&self) -> (String, String) {
        let Activity { facts, topology, .. } = &self.activity;
        if let Some(most) = self.scenario.lock.queue().and_then(|queue| queue.max_deliveries)
            && self.is_dead_lettered()
        {
            let deliveries = plural(most.into(), "delivery", "deliveries");
            let lead = format!(
                "After {deliveries} without an acknowledgement, the message was moved to the dead-letter queue"
            );
            return (lead, String::new());
        }
        let mut abandoned =
            unfinished_jobs(&self.activity).map(|job| job.store).chain(self.abandoned_store());
        if let Some((lead, rest)) = abandoned.find_map(|store| self.starved_text(store)) {
            let attempts = self.failed_attempts().map(|(_, attempts)| count(attempts));
            let failures = attempts.map(|attempts| format!("; the attempt failed {attempts} times in a row"));
            return (lead, rest + &failures.unwrap_or_default());
        }
        if let Some((lock, attempts)) = self.failed_attempts() {
            let has_items = facts.rows.iter().any(|row| row.done > 0);
            let result = match topology.jobs.first() {
                Some(job) if !has_items => effect_words(self.scenario, topology, job.store).none_done(),
                Some(_) | None => "no attempt completed the work".to_owned(),
            };
            let attempts = count(attempts);
            let deliveries = facts.leases.iter().filter(|lease| *lease.lock == *lock).count() as u64;
            let delivered = || format!("The message was delivered {} times", count(deliveries));
            return match self.scenario.lock.queue() {
                Some(_) if has_items => (delivered(), ", and no acknowledgement came in time".to_owned()),
                Some(_) => (delivered(), format!(", and {result}")),
                None => (
                    format!("The lock was granted and lost {attempts} times in a row"),
                    format!(", and {result}"),
                ),
            };
        }
        if let Some(first) = self.activity.missed.first() {
            let lead = match (self.activity.missed_periods(), instant(first.due)) {
                (1, due) => format!("No worker completed the run that was due at {due}"),
                (runs, due) => {
                    format!("No worker completed {} scheduled runs, the first due at {due}", count(runs))
                }
            };
            let are_gone = first.workers.iter().all(|worker| self.activity.is_final(*worker));
            return (lead, if are_gone { ": no worker is left" } else { "" }.to_owned());
        }

        let are_gone = topology.jobs.iter().all(|job| self.activity.is_final(job.worker));
        let reason = if are_gone { ": no worker is left to finish the work" } else { "" };
        (capitalised(&self.undone()), reason.to_owned())
    }

    /// Returns the first part of a sentence about a store without any item, and its continuation. Returns `None` if all
    /// stores lack their work only because the workers have stopped.
    fn starved_text(&self, store: ProcessId) -> Option<(String, String)> {
        if self.has_items(store) {
            return None;
        }
        let topology = self.activity.topology;
        let rejection =
            self.rejects_everything(store).then(|| format!("{} rejected every write", self.name(store)));
        let Some(served) = topology.jobs.iter().map(|job| job.store).find(|other| self.has_items(*other))
        else {
            return Some((format!("No write took effect: {}", rejection?), String::new()));
        };
        let [done, missed] = [served, store].map(|store| effect_words(self.scenario, topology, store));
        let lead = if done.are_given && missed.are_given {
            let [first, second] = [&done, &missed].map(|words| singular(words.many));
            format!("The {first} was {}, but the {second} was never {}", done.done, missed.done)
        } else {
            format!("The job wrote to {}, but never to {}", self.name(served), self.name(store))
        };
        Some((lead, rejection.map_or_else(String::new, |rejection| format!(": {rejection}"))))
    }

    /// Says how much of the abandoned work was done.
    fn undone(&self) -> String {
        let jobs: Vec<_> = unfinished_jobs(&self.activity).collect();
        let Some(first) = jobs.first().filter(|_| jobs.iter().all(|job| job.done < job.items)) else {
            return format!("{} not finished", plural(jobs.len().max(1) as u64, "job was", "jobs were"));
        };
        let sum = |of: fn(&UnfinishedJob) -> u32| jobs.iter().map(|job| u64::from(of(job))).sum();
        let words = effect_words(self.scenario, self.activity.topology, first.store);
        let items = format!("{} {}", count(sum(|job| job.items)), words.items());
        match sum(|job| job.done) {
            0 if sum(|job| job.items) == 1 => words.none_done(),
            0 => format!("none of the {items} was written"),
            1 => format!("only 1 of {items} was written"),
            done => format!("only {} of {items} were written", count(done)),
        }
    }

    /// Names a lease that ran out while its holder worked, although neither the holder nor the service has acted on that.
    fn unrecorded_loss(&self) -> String {
        let Activity { facts, holds, absences, end, .. } = &self.activity;
        let lapse = holds.iter().find_map(|hold| {
            let at = facts.lease_of(hold.belief)?.lapse()?;
            let works_on = periods_of(hold, absences, *end).last().is_some_and(|(_, until)| at < *until);
            works_on.then(|| {
                Phrase::of(self.name(hold.belief.worker), format!("lease ran out at {}", instant(at)))
            })
        });
        // The answer to a release can be the first news of an expiry.
        let refusal = || {
            let news = facts.incidents.iter().find(|news| {
                matches!(&news.what, IncidentKind::Stopped { why } | IncidentKind::Restarts { why } | IncidentKind::ShutsDown { why } if *why == StopCause::LOST)
            })?;
            let noun = if self.scenario.lock.is_queue() { "message" } else { "lock" };
            Some(Phrase::by(
                self.name(news.process),
                format!("learned at {} that it had lost the {noun}", instant(news.at)),
            ))
        };
        lapse
            .or_else(refusal)
            .map_or_else(|| "No running holder lost its lock.".to_owned(), |lapse| lapse.sentence())
    }

    /// Names a holder that has kept the lock for longer than a takeover may last, in a run that ends before its first write.
    fn unwritten_job(&self) -> Option<String> {
        let Activity { facts, topology, holds, end, .. } = &self.activity;
        let hold = holds.iter().find(|hold| hold.until.is_none())?;
        let has_job = topology.jobs.iter().any(|job| job.worker == hold.belief.worker);
        let length = end.since(hold.belief.from);
        if !has_job || !facts.writes.is_empty() || length <= self.scenario.takeover_goal() {
            return None;
        }
        let (name, length) = (self.name(hold.belief.worker), rounded_length(length));
        Some(format!("The run ends {length} after {name} got the lock, before any write has arrived."))
    }

    /// Describes the first loss of a lock, and counts the others.
    fn loss(&self) -> Option<String> {
        let (lead, how) = self.first_loss()?;
        let more = match self.losses().count() as u64 - 1 {
            0 => String::new(),
            more => format!(" {} followed.", plural(more, "more loss", "more losses")),
        };
        Some(format!("{lead}{how}.{more}"))
    }

    pub(super) fn first_loss(&self) -> Option<(Phrase, String)> {
        self.loss_of(self.losses().min_by_key(|hold| hold.lost.map(|(at, _)| at))?)
    }

    /// Returns the first part of a sentence about the loss of a hold, and its continuation with the reason.
    pub(in crate::words) fn loss_of(&self, hold: &Hold<'_>) -> Option<(Phrase, String)> {
        let (at, by) = self.earliest_loss(hold)?;
        let (name, lock) = (self.name(hold.belief.worker), lock_name(self.scenario, &hold.belief.lock));
        let (verb, at, how) = match lost_by_in_words(self.scenario, by) {
            LostBy::Holder(Loss::StopTime) if !renews(self, hold.belief.worker) => {
                ("gave up", at, ": it does not renew its lease".to_owned())
            }
            LostBy::Holder(Loss::StopTime) if at == hold.belief.from => {
                ("gave up", at, ": its stop time had passed when it got the lock".to_owned())
            }
            LostBy::Holder(Loss::StopTime | Loss::Expired) => {
                ("gave up", at, ": it could not renew in time".to_owned())
            }
            LostBy::Holder(Loss::LeaseGone) => ("gave up", at, ": a renewal was refused".to_owned()),
            LostBy::Holder(Loss::RenewalFailed) => ("gave up", at, ": a renewal failed".to_owned()),
            LostBy::Holder(Loss::Disconnected) => ("gave up", at, ": its connection was closed".to_owned()),
            LostBy::Holder(Loss::WriteRefused) => ("gave up", at, ": its write was rejected".to_owned()),
            LostBy::SecondGrant(next) => {
                ("lost", at, format!(": {} was granted it, too", self.name(next.worker)))
            }
            LostBy::Service(Ending::Expired) => {
                let how = if self.has_unexplained_pause(hold, at) { ", while it was paused" } else { "" };
                ("lost", at, how.to_owned())
            }
            LostBy::Service(Ending::HostFailed) => {
                ("lost", at, ": its host failed the health check".to_owned())
            }
            LostBy::Holder(_) | LostBy::Service(_) => ("lost", at, String::new()),
        };
        // The axis of such a scenario has clock times, and its list of events has seconds.
        let at = match self.scenario.local_start() {
            Some(start) => format!("{:.8} ({})", start.time_of_day(at), instant(at)),
            None => instant(at),
        };
        Some((Phrase::by(name, format!("{verb} {lock} at {at}")), how))
    }

    /// Returns true if a holder was paused at an instant, and the sentence about the data has no reason to say so.
    fn has_unexplained_pause(&self, hold: &Hold<'_>, at: SimTime) -> bool {
        self.activity.absences.get(&hold.belief.worker).is_some_and(|absent| absent.is_inactive_at(at))
            && matches!(self.findings(self.assessment()).first(), Finding::LateWrite | Finding::Nothing)
    }

    /// Says which other worker took over from a crashed holder.
    fn takeover(&self, idle: &Idle<'_>) -> Option<String> {
        let Activity { topology, holds, .. } = &self.activity;
        let next = holds
            .iter()
            .position(|next| *next.belief.lock == *idle.lock && next.belief.from == idle.until)?;
        let before = holds[..next].iter().rfind(|before| *before.belief.lock == *idle.lock)?;
        if before.belief.worker == holds[next].belief.worker {
            return None;
        }
        let fault = self.crash_of(
            before.belief.worker,
            before.belief.from,
            before.until.unwrap_or(idle.from).min(idle.from),
        )?;
        Some(format!(
            "{} took over {} after {}.",
            self.name(holds[next].belief.worker),
            rounded_length(idle.until.since(fault.from)),
            topology.fault(fault.fault).noun()
        ))
    }

    fn crash_of(&self, worker: ProcessId, from: SimTime, until: SimTime) -> Option<&Block> {
        let Activity { facts, topology, .. } = &self.activity;
        facts.blocks.iter().find(|block| {
            topology.fault(block.fault).kind.is_crash()
                && block.affects(worker, topology.host_of(worker))
                && (from..=until).contains(&block.from)
        })
    }

    pub(super) fn idle_lead(&self, idle: &Idle<'_>) -> String {
        let mut length = rounded_length(idle.length());
        if idle.until == self.activity.end {
            length = format!("the last {length} of the run");
        }
        let works_elsewhere = self.activity.working.iter().any(|(lock, _)| {
            *lock != idle.lock
                && unblocked(&self.activity, lock)
                    .iter()
                    .any(|(from, until)| (*from..*until).contains(&idle.middle()))
        });
        if works_elsewhere && !idle.lock.is_empty() {
            length = format!("{length} under {}", lock_name(self.scenario, idle.lock));
        }
        if self.is_part_of_longer_break(idle) {
            length = format!("at least {length}");
        }
        let subject = if assumed_text(self.scenario, "").is_empty() {
            "Nobody"
        } else {
            "With the assumed values, nobody"
        };
        let exception = match self.writes_during(idle) {
            0 => String::new(),
            writes => format!(", apart from {}", plural(writes, "write", "writes")),
        };
        format!("{subject} worked for {length}{exception}")
    }

    /// Returns true if the work also rested for a notable time before or after a wait, while no worker wanted the lock.
    fn is_part_of_longer_break(&self, idle: &Idle<'_>) -> bool {
        let work = unblocked(&self.activity, idle.lock);
        let stopped = work.iter().map(|(_, until)| *until).rfind(|until| *until <= idle.from);
        let holds = self.activity.facts.beliefs.iter().map(|hold| hold.from);
        let resumed =
            work.iter().map(|(from, _)| *from).chain(holds).filter(|from| *from >= idle.until).min();
        resumed.unwrap_or(idle.until).since(stopped.unwrap_or(idle.from)) > idle.length().scaled(11, 10)
    }

    fn idle_text(&self, idle: &Idle<'a>, wait: Option<&Wait<'_>>) -> String {
        let own = wait.filter(|wait| wait.idle.from == idle.from);
        let why = own.and_then(|wait| WaitWords { run: self, idle: wait.idle }.main_reasons(&wait.parts));
        let rest = match why {
            Some(why) => format!(": {why}"),
            // Beside the sentence about the first loss, the wait would seem to come from that.
            None if self.has_recovered_before(idle) => format!(", from {} on", instant(idle.from)),
            None => String::new(),
        };
        format!("{}{rest}.", self.idle_lead(idle))
    }

    /// Returns true if a worker has got a lock between the first loss and a wait that ends within the run.
    fn has_recovered_before(&self, idle: &Idle<'_>) -> bool {
        let Some(lost) = self.losses().filter_map(|hold| hold.lost).map(|(at, _)| at).min() else {
            return false;
        };
        let is_between = |hold: &Hold<'_>| (lost..idle.from).contains(&hold.belief.from);
        idle.until < self.activity.end && self.activity.holds.iter().any(is_between)
    }
}
