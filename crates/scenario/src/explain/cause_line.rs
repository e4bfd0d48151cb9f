//! Says in one line how the lock was lost or kept, and why the store decided as it did.

use document::risks::Sign;
use document::text::{join_words, possessive};
use kernel::{ProcessId, SimTime};

use super::candidates::{Candidate, Removal};
use super::outcome::Outcome;
use super::steps::{Event, Step};
use super::{Attribution, Clause, Explainer};
use crate::judge::assessment::Finding;
use crate::judge::facts::{Block, Ending, FaultTarget, Loss, Write};
use crate::judge::verdict::{LostBy, regressions};
use crate::present::focus::hit_by;
use crate::words::phrases::{fault_target, instant, plural};
use crate::words::sentence::Phrase;
use crate::words::terms::Check;
use crate::world::topology::{Group, Member};

/// Length in bytes up to which a line gets further causes.
const LINE_MAX: usize = 145;

impl Explainer<'_> {
    /// See [`Focus::cause`](crate::Focus::cause).
    pub(super) fn cause_line(&self, attribution: &Attribution, steps: &[Step]) -> String {
        let causes = &attribution.causes;
        let text = |cause: &Candidate| cause.clause.text.clone();
        let is_clock = |cause: &&Candidate| matches!(cause.removal, Removal::Offset(_) | Removal::Drift(_));
        let mut parts: Vec<Phrase> = causes.iter().find(is_clock).map(text).into_iter().collect();
        parts.extend(self.course(attribution, steps).into_iter().flatten());
        if parts.is_empty() {
            parts.extend(causes.first().map(text));
        }
        let mut line = sentence(&parts);
        if let Some(prevention) = &attribution.prevention {
            line = format!("{} {line}", prevention.sentence());
        }
        let retries = self.retries().map_or_else(String::new, |retries| format!(" {}", retries.sentence()));
        for faults in self.further_faults(attribution, steps) {
            let longer = format!("{line} {}", faults.sentence());
            if longer.len() + retries.len() <= LINE_MAX {
                line = longer;
            }
        }
        line += &retries;
        let settings = causes.iter().filter(|cause| !cause.is_fault()).map(text);
        let mut further = Vec::new();
        for clause in settings {
            if !parts.contains(&clause) {
                further.push(clause);
            }
            if line.len() + sentence(&further).len() > LINE_MAX {
                further.pop();
            }
        }
        line = format!("{line} {}", sentence(&further)).trim_end().to_owned();
        if let Some(step) = steps.iter().find(|step| step.event == Event::LateLeader) {
            let longer = format!("{line} {}", step.brief().sentence());
            if longer.len() <= LINE_MAX {
                line = longer;
            }
        }
        line
    }

    fn blocks_of(&self, candidates: &[Candidate]) -> Vec<&Block> {
        candidates.iter().filter_map(|candidate| self.block_of(candidate)).collect()
    }

    /// Counts the retries that a store applied, unless the only one is the subject.
    fn retries(&self) -> Option<Phrase> {
        let mut all = self.facts.store_waits.iter().flat_map(|wait| self.facts.applied_retries(wait));
        let first = all.next()?;
        let count = 1 + all.filter(|retry| retry.store == first.store).count() as u64;
        (count > 1 || self.subject.write != Some(first)).then(|| {
            Phrase::by(self.name(first.store), format!("applied {}", plural(count, "retry", "retries")))
        })
    }

    /// Names the causes that the [course](Self::course) leaves out: those that the finding needs, and those that add to it.
    fn further_faults(&self, attribution: &Attribution, steps: &[Step]) -> Vec<Phrase> {
        let is_stuck = self.outcome == Outcome::Stuck;
        let tells_only_loss = self.late_or_stale_write().is_some()
            || (is_stuck && self.loss().is_some() && self.obstacle(steps).is_none());
        let [mut faults, named, aggravating, dispensable] = [
            &attribution.causes,
            &attribution.behind_loss,
            &attribution.aggravating,
            &attribution.dispensable,
        ]
        .map(|candidates| self.blocks_of(candidates));
        faults.retain(|fault| {
            let is_left_out = if fault.from <= self.subject.at {
                if tells_only_loss {
                    !named.contains(fault)
                } else {
                    self.obstacle(steps).is_some() && self.only_prolongs(fault)
                }
            } else {
                self.finding.is_failure()
            };
            is_left_out && !dispensable.contains(fault)
        });
        let (worse, needed): (Vec<&Block>, Vec<&Block>) =
            faults.into_iter().partition(|fault| aggravating.contains(fault) || fault.from > self.subject.at);
        let mut clauses = Vec::new();
        if !needed.is_empty() {
            clauses.push(Phrase::words(format!("it also took {}", self.nouns(&needed, None))));
        }
        if !worse.is_empty() {
            let lead = if is_stuck { "the wait was prolonged" } else { "it was made worse" };
            clauses.push(Phrase::words(format!("{lead} by {}", self.nouns(&worse, None))));
        }
        clauses
    }

    /// Returns true if a lock is stuck, and a fault hits only other workers than its holder, or begins after the
    /// holder's lease has ended.
    fn only_prolongs(&self, block: &Block) -> bool {
        let is_waiter =
            |member: &Member| member.group == Group::Workers && Some(member.process) != self.subject.worker;
        let is_after_lease = self.subject.ended().is_some_and(|(at, _)| at < block.from);
        self.outcome == Outcome::Stuck && (is_after_lease || hit_by(block, self.topology).all(is_waiter))
    }

    /// Says what kept the workers out during the longest time without work.
    fn obstacle(&self, steps: &[Step]) -> Option<Phrase> {
        let Some(late_end) = steps.iter().find(|step| step.event == Event::LateEnd) else {
            return self.assessor.longest_obstacle();
        };
        let limit = self.assessor.silence_limit(self.subject.worker?, self.subject.ended()?.0);
        Some(late_end.brief().then(&limit.unwrap_or_default()))
    }

    /// Returns what happened to the lock, and what followed from that.
    fn course(&self, attribution: &Attribution, steps: &[Step]) -> [Option<Phrase>; 2] {
        let Attribution { causes, behind_loss, .. } = attribution;
        let said = |event| steps.iter().find(|step| step.event == event).map(Step::brief);
        let mut faults = self.blocks_of(causes);
        faults.retain(|fault| fault.from <= self.subject.at);
        let is_of_store = |cause: &&Candidate| matches!(cause.removal, Removal::Store(..));
        let store_setting = causes.iter().find(is_of_store).map(|cause| cause.clause.text.clone());
        let mut loss = self.loss().map(|loss| self.with_circumstances(loss, &self.blocks_of(behind_loss)));
        // Without a fault, a setting says more than the loss that it led to.
        if !behind_loss.iter().any(Candidate::is_fault)
            && let Some(setting) = causes.iter().find(|cause| !cause.is_fault() && !is_of_store(cause))
        {
            loss = Some(setting.clause.text.clone());
        }
        if let Some(reason) = said(Event::NoLock).or_else(|| said(Event::NoToken)) {
            return [Some(reason), None];
        }
        if let Some([reset, token]) = self.reset_of_counter(&faults) {
            return [Some(reset), Some(token)];
        }
        let first_fault =
            || faults.first().map(|block| self.fault_text(block, &fault_target(self.topology, block)));
        match (self.outcome, self.subject.write) {
            (Outcome::Stuck | Outcome::Abandoned(_), _) if let Some(obstacle) = self.obstacle(steps) => {
                // The words for the obstacle say if the holder was paused or had crashed.
                let stops_holder = |block: &&Block| {
                    self.kind(block).stops_processes()
                        && self.subject.worker.is_some_and(|worker| self.affects(block, worker))
                };
                let dispensable = self.blocks_of(&attribution.dispensable);
                let others: Vec<&Block> = faults
                    .iter()
                    .copied()
                    .filter(|block| {
                        !stops_holder(block) && !self.only_prolongs(block) && !dispensable.contains(block)
                    })
                    .collect();
                [Some(self.with_faults(&others, obstacle)), None]
            }
            (Outcome::Abandoned(_), _) => {
                let end = loss.or_else(|| Some(self.with_faults(&faults, said(Event::WorkerEnd)?)));
                [end.or_else(first_fault), Some(Phrase::words("nobody finished the work"))]
            }
            (Outcome::LateWrite, _) => [loss, said(Event::NoGrant).or_else(|| said(Event::LateGrant))],
            (_, Some(write)) if write.stale => [loss, store_setting.or_else(|| Some(self.decision(write)))],
            (_, Some(_)) => [said(Event::BadWrite).map(|write| self.with_faults(&faults, write)), None],
            (Outcome::Uneventful, None) => {
                let protection = said(Event::Protection).or_else(|| said(Event::NoGrant));
                match said(Event::Kept).or(loss) {
                    Some(lock) => [Some(lock), protection.or_else(|| self.handover())],
                    None => [self.handover(), protection],
                }
            }
            (_, None) => [loss.or_else(first_fault), self.handover()],
        }
    }

    /// Returns true if the finding is a token out of order, because this fault made a server forget its latest token.
    pub(super) fn sets_counter_back(&self, block: &Block) -> bool {
        if self.finding != Finding::TokenRegression {
            return false;
        }
        let Some((higher, lower)) = regressions(self.facts, self.topology).next() else { return false };
        let risks = self.scenario.lock_risks();
        let deletes_counter = risks.iter().any(|risk| matches!(risk.cause, Some((Sign::TokenRegression, _))));
        self.kind(block).is_crash()
            && self.affects_group(block, Group::LockService)
            && (higher.record..lower.record).contains(&block.record)
            && !deletes_counter
    }

    /// Says which faults set the token counter back, and who got the token that was out of order.
    fn reset_of_counter(&self, faults: &[&Block]) -> Option<[Phrase; 2]> {
        let resets: Vec<&Block> =
            faults.iter().copied().filter(|block| self.sets_counter_back(block)).collect();
        if resets.is_empty() {
            return None;
        }
        let (higher, lower) = regressions(self.facts, self.topology).next()?;
        let token = if lower.token == higher.token { "got the same token" } else { "got a lower token" };
        let reset = format!("the lock service's token counter was set back by {}", self.nouns(&resets, None));
        Some([Phrase::words(reset), Phrase::by(self.name(lower.worker), token)])
    }

    /// Returns when and why the subject gave up, if that is the loss that led to the finding.
    pub(super) fn gave_up(&self) -> Option<(SimTime, Loss)> {
        let is_of_forgotten_grant =
            self.outcome == Outcome::Anomaly && matches!(self.subject.ended(), Some((_, Ending::Forgotten)));
        if self.subject.write.is_some() || is_of_forgotten_grant {
            return None;
        }
        let (at, LostBy::Holder(how)) = self.subject.lost()? else { return None };
        Some((at, how))
    }

    /// Says how the subject lost its lock.
    pub(super) fn loss(&self) -> Option<Clause> {
        let name = self.name(self.subject.worker?);
        let Some(lease) = self.subject.lease else {
            let text = Phrase::by(name, "held the lock without a grant");
            return self.has_lock().then_some(Clause { at: self.subject.hold?.belief.from, text });
        };
        let (owner, ended) = (possessive(name), self.subject.ended());
        if let Some((at, how)) = self.gave_up() {
            let text = if how == Loss::WriteRefused {
                Phrase::of(name, "write was rejected")
            } else {
                Phrase::by(name, "gave up")
            };
            return Some(Clause { at, text });
        }
        if let Some(next) = self.successor().filter(|next| ended.is_none_or(|(at, _)| next.granted < at)) {
            return Some(Clause {
                at: next.granted,
                text: Phrase::by(self.name(next.worker), "got the lock too"),
            });
        }
        let (at, ending) = ended?;
        let text = match ending {
            Ending::Expired => return Some(Clause { at: lease.expiry(at), text: self.expiry(name) }),
            Ending::Replaced => Phrase::of(name, "lease was taken over"),
            Ending::Disconnected => Phrase::of(name, "connection was closed"),
            Ending::HostFailed => Phrase::words(format!("the health check ended {owner} session")),
            Ending::Forgotten => Phrase::words(format!("the lock service lost {owner} grant")),
            Ending::Deleted(_) => Phrase::of(name, "lock was deleted"),
            Ending::Released if self.subject.write.is_none() => return None,
            Ending::Released => Phrase::by(name, "had released the lock"),
        };
        Some(Clause { at, text })
    }

    /// Adds the faults during and after which the lock was lost.
    fn with_circumstances(&self, Clause { at, text }: Clause, faults: &[&Block]) -> Phrase {
        // Only a fault of a server makes the service forget a grant.
        let is_forgotten = matches!(self.subject.ended(), Some((_, Ending::Forgotten)));
        let can_matter = |block: &&Block| {
            block.from <= at && (!is_forgotten || self.affects_group(block, Group::LockService))
        };
        let (during, after): (Vec<&Block>, Vec<&Block>) =
            faults.iter().copied().filter(can_matter).partition(|block| self.lasts_at(block, at));
        // After the name of another process, "its" would seem to mean that one.
        let is_only_name = |worker| {
            during
                .iter()
                .chain(&after)
                .rev()
                .skip_while(|block| !self.affects(block, worker))
                .all(|block| self.affects(block, worker))
        };
        let speaker = self
            .subject
            .worker
            .filter(|worker| text.begins_with(self.name(*worker)) && is_only_name(*worker));
        let mut parts = Vec::new();
        for (word, faults) in [("during", during), ("after", after)] {
            if !faults.is_empty() {
                parts.push(format!(" {word} {}", self.nouns(&faults, speaker)));
            }
        }
        text.then(&parts.join(" and"))
    }

    fn lasts_at(&self, block: &Block, at: SimTime) -> bool {
        let kind = self.kind(block);
        !kind.is_crash() && !kind.is_instant() && block.until.is_none_or(|until| at < until)
    }

    fn with_faults(&self, faults: &[&Block], text: Phrase) -> Phrase {
        if faults.is_empty() {
            return text;
        }
        Phrase::words(format!("with {}", self.nouns(faults, None))).join(", ", &text)
    }

    /// Names faults. Equal ones share a noun, and those of the `speaker` get a pronoun.
    fn nouns(&self, faults: &[&Block], speaker: Option<ProcessId>) -> String {
        let mut nouns = Vec::new();
        for block in faults {
            let fault = &self.topology.faults[usize::from(block.fault.0)];
            let (text, title) = (fault.kind.text(), fault.kind.text().title.to_lowercase());
            let equal =
                faults.iter().filter(|other| (self.kind(other), other.from) == (fault.kind, block.from));
            let targets: Vec<_> = equal.map(|other| fault_target(self.topology, other)).collect();
            let noun = if matches!(block.target, FaultTarget::Links(_)) {
                let is_only =
                    self.topology.faults.iter().filter(|other| other.kind == fault.kind).count() == 1;
                let noun = fault.details.fill(&format!("the {title}"));
                if is_only { noun } else { format!("{noun} at {}", instant(block.from)) }
            } else if targets.len() > 1 {
                format!("the {title} on {}", join_words(&targets, "and"))
            } else if speaker.is_some_and(|speaker| targets[0] == self.name(speaker)) {
                fault.details.fill(&text.noun.replace("{on's}", "its"))
            } else {
                fault.noun()
            };
            if !nouns.contains(&noun) {
                nouns.push(noun);
            }
        }
        join_words(&nouns, "and")
    }

    fn handover(&self) -> Option<Phrase> {
        let (own, next) = (self.subject.lease?, self.next_lease()?);
        let name = self.name(next.worker);
        match own.ended {
            _ if own.worker == next.worker => None,
            Some((at, Ending::Released)) if at <= next.granted => Some(Phrase::by(
                name,
                format!("got the lock after {} had released it", self.name(own.worker)),
            )),
            Some((at, ending)) if at <= next.granted && ending != Ending::Replaced => {
                Some(Phrase::by(name, "took over"))
            }
            _ => None,
        }
    }

    /// Says why a store accepted or rejected a stale write, if no setting is the reason.
    fn decision(&self, write: &Write) -> Phrase {
        let (store, check) = (self.name(write.store), Check::of(write.store, self.topology));
        let newer = self.successor().and_then(|next| Some((self.name(next.worker), next.token?)));
        match (write.accepted, write.token, write.fence) {
            (true, Some(_), _) if check == Check::Nothing => {
                Phrase::by(store, "does not check fencing tokens")
            }
            (true, ..) if let Some(reason) = self.acceptance(write) => reason,
            (true, Some(own), Some(_))
                if let Some((name, token)) = newer.filter(|(_, token)| *token <= own) =>
            {
                if token == own {
                    Phrase::by(name, "got the same token")
                } else {
                    Phrase::by(name, "got a lower token")
                }
            }
            (true, Some(own), Some(fence)) if own >= fence => {
                Phrase::words(format!("token {own} was not below the fence {fence}"))
            }
            (true, ..) => Phrase::by(store, "did not stop the write"),
            (false, Some(own), Some(fence)) if own < fence => {
                Phrase::by(store, "had already seen a higher token")
            }
            (false, ..) if matches!(check, Check::Etag | Check::Version) => {
                Phrase::words(format!("the {} had changed", check.noun()))
            }
            (false, ..) => Phrase::words(write.reason.clone()),
        }
    }
}

fn sentence(parts: &[Phrase]) -> String {
    Phrase::list(parts).map_or_else(String::new, |all| all.sentence())
}
