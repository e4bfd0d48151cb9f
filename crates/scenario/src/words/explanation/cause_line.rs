//! Says in one line how the lock was lost or kept, and why the store decided as it did.

mod clocks;
mod leaders;

use document::text::{join_words, possessive};
use kernel::{FaultId, ProcessId, SimTime};

use super::Narrator;
use crate::explain::candidates::{Candidate, Cause};
use crate::explain::outcome::Outcome;
use crate::explain::steps::{Event, Fact, Step};
use crate::explain::{Attribution, Explainer};
use crate::judge::assessment::{Finding, has_only_leaders};
use crate::judge::facts::{Block, Ending, FaultTarget, Loss, Write};
use crate::judge::verdict::{LostBy, regressions};
use crate::words::phrases::{fault_name, fault_target, key_noun, lock_name};
use crate::words::sentence::Phrase;
use crate::words::terms::Check;
use crate::world::topology::Group;

/// Length in bytes up to which a line gets further settings.
const LINE_MAX: usize = 145;

pub(crate) struct CauseLine {
    /// See [`Focus::cause`](crate::Focus::cause).
    pub(crate) text: String,
    /// The same in one sentence, without the further settings.
    pub(crate) sentence: String,
    /// Faults whose part in the outcome that sentence tells.
    pub(crate) faults: Vec<FaultId>,
    /// True if the sentence says why a skew, a failover or a leader without a majority did no harm.
    pub(crate) names_safeguard: bool,
}

impl<'a> Narrator<'a> {
    pub(crate) fn cause_line(self, attribution: &'a Attribution, steps: &'a [Step<'a>]) -> CauseLine {
        let mut line = Line {
            narrator: self,
            run: self.run,
            attribution,
            steps,
            faults: Vec::new(),
            causes: Vec::new(),
            has_mechanism: false,
        };
        let is_clock = |cause: &Candidate| matches!(cause.what, Cause::Offset { .. } | Cause::Drift { .. });
        let mut parts: Vec<Phrase> = line.cause(is_clock).into_iter().collect();
        let safeguard =
            line.unconfirmed_leader().or_else(|| line.inherited_lock()).or_else(|| line.unread_clock());
        let names_safeguard = safeguard.is_some();
        match safeguard {
            Some(safeguard) => parts.push(safeguard),
            None => parts.extend(line.course().into_iter().flatten()),
        }
        if parts.is_empty() {
            parts.extend(line.cause(|_| true));
        }
        let clauses: Vec<Phrase> = Phrase::list(&parts).into_iter().chain(line.needed_faults()).collect();
        let mut sentences: Vec<String> = clauses.iter().map(Phrase::sentence).collect();
        let joined = clauses.into_iter().reduce(|all, next| all.join("; ", &next));
        let room = LINE_MAX.saturating_sub(sentences.join(" ").len());
        let mut settings = Vec::new();
        while let Some(setting) = line.cause(|cause| !cause.is_fault()) {
            settings.push(setting);
            if Phrase::list(&settings).is_some_and(|all| all.sentence().len() > room) {
                settings.pop();
            }
        }
        sentences.extend(Phrase::list(&settings).map(|all| all.sentence()));
        // The line says why a store decided as it did, but seldom how a further fault has kept the workers out.
        if !self.run.finding.is_of_availability() && self.run.finding != Finding::Nothing {
            line.faults.extend(self.run.blocks_of(&attribution.needed));
        }
        // The name of a skew alone does not tell its part.
        if !line.has_mechanism {
            line.faults.retain(|block| !self.run.topology.fault(block.fault).is_skew());
        }
        CauseLine {
            text: sentences.join(" "),
            sentence: joined.as_ref().map(Phrase::sentence).unwrap_or_default(),
            faults: line.faults.iter().map(|block| block.fault).collect(),
            names_safeguard,
        }
    }
}

/// A line that is being written.
struct Line<'a> {
    narrator: Narrator<'a>,
    run: &'a Explainer<'a>,
    attribution: &'a Attribution,
    steps: &'a [Step<'a>],
    /// Faults that the line has named so far.
    faults: Vec<&'a Block>,
    /// Indices of the causes that it has described.
    causes: Vec<usize>,
    /// True if it says how a clock or a new leader brought about the loss.
    has_mechanism: bool,
}

impl<'a> Line<'a> {
    /// Describes the first cause of some kind that the line does not have yet.
    fn cause(&mut self, is_wanted: impl Fn(&Candidate) -> bool) -> Option<Phrase> {
        let mut causes = self.attribution.causes.iter().enumerate();
        let (index, cause) =
            causes.find(|(index, cause)| is_wanted(cause) && !self.causes.contains(index))?;
        self.causes.push(index);
        self.faults.extend(self.run.block_of(cause));
        Some(self.narrator.cause(cause.at, &cause.what))
    }

    fn fact(&self, is_wanted: fn(&Event<'_>) -> bool) -> Option<&'a Fact<'a>> {
        self.steps.iter().map(|step| &step.fact).find(|fact| is_wanted(&fact.event))
    }

    fn said(&self, is_wanted: fn(&Event<'_>) -> bool) -> Option<Phrase> {
        Some(self.narrator.fact(self.fact(is_wanted)?))
    }

    /// Names the faults without which the run does not have its finding, unless the line has them.
    fn needed_faults(&self) -> Option<Phrase> {
        let mut needed = self.run.blocks_of(&self.attribution.needed);
        needed.retain(|block| {
            !self.faults.iter().any(|named| named == block || self.run.are_joined(named, block))
        });
        if needed.is_empty() || self.run.finding == Finding::Nothing {
            return None;
        }
        let too = if self.faults.is_empty() { "" } else { ", too" };
        Some(Phrase::words(format!("this needed {}{too}", self.nouns(&needed, None))))
    }

    /// Returns what happened to the lock, and what followed from that.
    fn course(&mut self) -> [Option<Phrase>; 2] {
        let Explainer { finding, outcome, subject, .. } = *self.run;
        if let Some(reason) = self.said(|event| matches!(event, Event::NoLock | Event::NoToken)) {
            return [Some(reason), None];
        }
        if matches!(outcome, Outcome::Stuck | Outcome::Abandoned(_))
            && let Some(obstacle) = self.obstacle()
        {
            return [Some(obstacle), None];
        }
        match (outcome, subject.write) {
            (Outcome::Abandoned(_), _) => {
                let is_vacant = has_only_leaders(self.run.scenario) && self.run.next_lease().is_none();
                let end =
                    self.loss().or_else(|| self.said(|event| matches!(event, Event::ProgramEnded { .. })));
                [
                    end.or_else(|| self.cause(Candidate::is_fault)),
                    Some(Phrase::words(if is_vacant {
                        "nobody took over"
                    } else {
                        "nobody finished the work"
                    })),
                ]
            }
            (Outcome::LateWrite, _) => [
                self.loss(),
                self.never_granted().or_else(|| self.said(|event| matches!(event, Event::LateGrant))),
            ],
            (_, Some(write)) if write.stale => {
                let loss = self.loss();
                let whole = |loss| self.reissued(loss, write).or_else(|| self.misled_check(loss, write));
                match loss.as_ref().and_then(whole) {
                    Some(whole) => [Some(whole), None],
                    None => [loss, Some(self.decision(write))],
                }
            }
            (_, Some(_)) => {
                let is_subject = |event: &Event<'_>| {
                    matches!(
                        event,
                        Event::Repeated { .. } | Event::Overwrote(_) | Event::Unlocked | Event::Rejected(_)
                    )
                };
                [self.said(is_subject), None]
            }
            (Outcome::Uneventful, None) => {
                let protection = self.protection().or_else(|| self.never_granted());
                match self.said(|event| matches!(event, Event::Renewed)).or_else(|| self.loss()) {
                    Some(lock) => [Some(lock), protection.or_else(|| self.handover())],
                    None => [self.handover(), protection],
                }
            }
            (_, None) if finding == Finding::TokenRegression => {
                let regression = regressions(self.run.facts, self.run.topology).next();
                [
                    regression.map(|(higher, lower)| {
                        self.no_higher_token(lower.worker, lower.token == higher.token)
                    }),
                    None,
                ]
            }
            (_, None) => [self.loss().or_else(|| self.cause(Candidate::is_fault)), self.handover()],
        }
    }

    /// Says what kept the workers out during the longest time without work.
    fn obstacle(&mut self) -> Option<Phrase> {
        let (run, holder) = (self.run, self.run.subject.worker);
        let obstacle =
            match self.fact(|event| matches!(event, Event::LockDelay(..) | Event::ConnectionClosedLate)) {
                Some(end) => self
                    .narrator
                    .fact(end)
                    .then(&run.assessor.silence_limit(end.process, end.at).unwrap_or_default()),
                None => {
                    let obstacle = run.assessor.longest_obstacle()?;
                    // These words say if the holder was paused or had crashed.
                    let stops_holder = |block: &&Block| {
                        run.kind(block).stops_processes()
                            && holder.is_some_and(|holder| run.affects(block, holder))
                    };
                    self.faults.extend(run.facts.blocks.iter().filter(stops_holder));
                    obstacle
                }
            };
        Some(obstacle)
    }

    /// Says how the subject lost its lock, and during or after which faults.
    fn loss(&mut self) -> Option<Phrase> {
        let (run, behind_loss) = (self.run, &self.attribution.behind_loss);
        // Without a fault, a setting says more than the loss that it led to.
        if !behind_loss.iter().any(Candidate::is_fault)
            && let Some(setting) =
                self.cause(|cause| cause.group().is_some_and(|group| group != Group::Stores))
        {
            return Some(setting);
        }
        let worker = run.subject.worker?;
        let name = run.name(worker);
        if run.subject.lease.is_none() {
            return (run.has_lock() && run.subject.hold.is_some())
                .then(|| Phrase::by(name, "held the lock without a grant"));
        }
        let (at, by) = run.loss()?;
        let faults = self.faults_behind(at, by);
        self.faults.extend(&faults);
        if let Some(text) =
            self.loss_by_leader(at, by, &faults).or_else(|| self.loss_by_clock(at, by, &faults))
        {
            self.has_mechanism = true;
            return Some(text);
        }
        let has_renewed_since = faults.iter().any(|block| block.from < run.subject.renewed());
        let text = match by {
            LostBy::Holder(Loss::WriteRefused) => Phrase::of(name, "write was rejected"),
            LostBy::Holder(Loss::LeaseGone) => Phrase::of(name, "renewal was refused"),
            LostBy::Holder(Loss::StopTime | Loss::Expired | Loss::RenewalFailed) => {
                Phrase::by(name, if has_renewed_since { "could not renew in time" } else { "got no renewal" })
            }
            LostBy::Holder(Loss::Disconnected) => Phrase::of(name, "connection was closed"),
            LostBy::Holder(_) => Phrase::by(name, "stopped"),
            LostBy::SecondGrant(next) => Phrase::by(run.name(next.worker), "got the lock too"),
            LostBy::Service(ending) => self.narrator.ending(worker, ending),
        };
        // After the name of another process, "its" would seem to mean that one.
        let is_only_name = text.begins_with(name) && faults.iter().all(|block| run.affects(block, worker));
        Some(text.then(&self.during(&faults, at, is_only_name.then_some(name))))
    }

    /// Says during or after which faults an instant came. Begins with a space, unless there are none.
    fn during(&self, faults: &[&Block], at: SimTime, speaker: Option<&str>) -> String {
        let (during, after): (Vec<&Block>, Vec<&Block>) =
            faults.iter().partition(|block| self.lasts_at(block, at));
        let mut parts = Vec::new();
        for (word, faults) in [("during", during), ("after", after)] {
            if !faults.is_empty() {
                parts.push(format!(" {word} {}", self.nouns(&faults, speaker)));
            }
        }
        parts.join(" and")
    }

    /// Returns the faults that had a direct part in the loss of the subject's lock at an instant.
    fn faults_behind(&self, at: SimTime, by: LostBy<'_>) -> Vec<&'a Block> {
        let run = self.run;
        let mut faults = run.blocks_of(&self.attribution.behind_loss);
        faults.retain(|block| block.from <= at);
        match by {
            // Only a fault of a server makes the service forget a grant.
            LostBy::Service(Ending::Forgotten) => {
                faults.retain(|block| run.affects_group(block, Group::LockService))
            }
            // A fault of another worker, or one that was over before the last renewal, did not prevent the next one.
            LostBy::Service(Ending::Expired)
            | LostBy::Holder(Loss::StopTime | Loss::Expired | Loss::RenewalFailed) => {
                faults.retain(|block| {
                    let has_lasting_effect =
                        run.kind(block).is_instant() || run.topology.fault(block.fault).is_skew();
                    let is_of_rival = matches!(block.target, FaultTarget::Processes(_))
                        && run.affects_group(block, Group::Workers)
                        && !run.affects_group(block, Group::LockService)
                        && run.subject.worker.is_some_and(|holder| !run.affects(block, holder));
                    !is_of_rival && (has_lasting_effect || block.overlaps(run.subject.renewed(), at))
                })
            }
            LostBy::Service(_) | LostBy::Holder(_) | LostBy::SecondGrant(_) => {}
        }
        faults
    }

    fn lasts_at(&self, block: &Block, at: SimTime) -> bool {
        let kind = self.run.kind(block);
        !kind.is_crash()
            && !kind.is_instant()
            && self.run.interval(block).until.is_none_or(|until| at <= until)
    }

    /// Names faults. Equal ones share a noun, and those of the `speaker` get a pronoun.
    fn nouns(&self, faults: &[&Block], speaker: Option<&str>) -> String {
        let Explainer { facts, topology, .. } = *self.run;
        let mut nouns = Vec::new();
        for block in faults {
            let fault = topology.fault(block.fault);
            let is_of_links = matches!(block.target, FaultTarget::Links(_));
            let is_equal = |other: &&&Block| (self.run.kind(other), other.from) == (fault.kind, block.from);
            let equal: Vec<&&Block> = faults.iter().filter(is_equal).collect();
            if equal[0].fault != block.fault {
                continue;
            }
            let targets: Vec<String> = equal.iter().map(|other| fault_target(topology, other)).collect();
            let mut named = self.faults.iter().filter(|named| !faults.contains(named));
            let has_namesake =
                named.any(|named| named.target == block.target && self.run.kind(named) == fault.kind);
            nouns.push(if is_of_links || (has_namesake && speaker.is_none() && targets.len() == 1) {
                fault_name(topology, facts, block.fault).to_string()
            } else if targets.len() > 1 {
                format!(
                    "the {} on {}",
                    fault.kind.text().title.to_ascii_lowercase(),
                    join_words(&targets, "and")
                )
            } else if speaker == Some(&targets[0]) {
                fault.details.fill(&fault.kind.text().noun.replace("{on's}", "its"))
            } else {
                fault.noun()
            });
        }
        nouns.dedup();
        join_words(&nouns, "and")
    }

    fn protection(&self) -> Option<Phrase> {
        self.steps.iter().find_map(|Step { fact, .. }| {
            let name = self.run.name(fact.process);
            Some(match fact.event {
                Event::WroteInTime(_) => Phrase::by(name, "still had the lock when it wrote"),
                Event::CheckFailed => Phrase::of(name, "check stopped the next write"),
                Event::StoppedInTime(_) => Phrase::by(name, "stopped before its next write"),
                Event::ReadFinishedWork(_) => Phrase::by(name, "read that the work was done"),
                Event::KeyKnown(store) => Phrase::by(
                    self.run.name(store),
                    format!(
                        "knew the {} of {} write",
                        key_noun(self.run.scenario, self.run.name(store)),
                        possessive(name)
                    ),
                ),
                Event::RowAwaited(owner) => {
                    Phrase::by(name, format!("had to wait for {} row lock", possessive(self.run.name(owner))))
                }
                _ => return None,
            })
        })
    }

    fn never_granted(&self) -> Option<Phrase> {
        self.steps.iter().find_map(|Step { fact, .. }| {
            let Event::NeverGranted { lock, still_waits } = fact.event else { return None };
            let verb = if still_waits { "was still waiting for" } else { "never got" };
            Some(Phrase::by(
                self.run.name(fact.process),
                format!("{verb} {}", lock_name(self.run.scenario, lock)),
            ))
        })
    }

    fn handover(&self) -> Option<Phrase> {
        let (own, next) = (self.run.subject.lease?, self.run.next_lease()?);
        if own.worker == next.worker {
            return None;
        }
        let name = self.run.name(next.worker);
        match own.end(next.granted)? {
            (_, Ending::Released) => Some(Phrase::by(
                name,
                format!("got the lock after {} had released it", self.run.name(own.worker)),
            )),
            (_, Ending::Replaced) => None,
            _ => Some(Phrase::by(name, "took over")),
        }
    }

    fn no_higher_token(&self, worker: ProcessId, is_same: bool) -> Phrase {
        Phrase::by(self.run.name(worker), if is_same { "got the same token" } else { "got a lower token" })
    }

    /// Says why the store of a stale write accepted or rejected it.
    fn decision(&mut self, write: &Write) -> Phrase {
        let (run, store) = (self.run, self.run.name(write.store));
        let is_of_store = |cause: &Candidate| matches!(cause.what, Cause::Store(index, _) if run.scenario.store[index].name == store);
        if let Some(setting) = self.cause(is_of_store) {
            return setting;
        }
        let check = Check::of(write.store, run.topology);
        if !write.accepted {
            let is_below_fence = write.token.zip(write.fence).is_some_and(|(own, fence)| own < fence);
            return if is_below_fence {
                let token = if run.topology.tokens_are_terms { "term" } else { "token" };
                Phrase::by(store, format!("had already seen a higher {token}"))
            } else if matches!(check, Check::Etag | Check::Version) {
                Phrase::words(format!("the {} had changed", check.noun()))
            } else {
                Phrase::words(&write.reason)
            };
        }
        // No fence could have told such tokens apart.
        let mut later = run.successor().into_iter().chain(run.assessor.newest_lease_at(write));
        if let Some(own) = write.token.or(run.subject.lease.and_then(|lease| lease.token))
            && let Some(next) = later.find(|next| next.token.is_some_and(|newer| newer <= own))
            && matches!(check, Check::Token | Check::Nothing)
        {
            return self.no_higher_token(next.worker, next.token == Some(own));
        }
        if check == Check::Nothing && write.token.is_some() {
            return Phrase::by(store, "does not check fencing tokens");
        }
        match run.acceptance(write) {
            Some(Fact { event: Event::TokenUnseen(_), .. }) if let Some(next) = run.successor() => {
                let did =
                    if run.read_before(write).is_some() { "had only read" } else { "had not written yet" };
                Phrase::by(run.name(next.worker), format!("{did}, so the fence had not seen its token"))
            }
            Some(reason) => self.narrator.fact(&reason),
            None => Phrase::by(store, format!("accepted the write: {}", write.reason)),
        }
    }
}
