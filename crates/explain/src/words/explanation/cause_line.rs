//! Says in one line how the lock was lost or kept, and why the store decided as it did.

mod clocks;
mod leaders;
mod reads;
mod stores;
mod waits;

use document::model::FaultKind;
use document::text::{join_words, possessive};
use judge::assessment::{Finding, has_only_leaders};
use judge::facts::{Block, Ending, FaultTarget, Lease, Loss, hit_by};
use judge::verdict::{LostBy, regressions};
use judge::world::topology::Group;
use kernel::{ProcessId, SimTime};

use super::Narrator;
use crate::account::Account;
use crate::candidates::{Candidate, Cause};
use crate::clock_use::renews;
use crate::explainer::{Attribution, Explainer};
use crate::outcome::Outcome;
use crate::overlaps::first_concurrent_work;
use crate::steps::{Event, Fact, Step};
use crate::wait::Stop;
use crate::words::phrases::{fault_name, fault_target, key_noun, lock_name, lost_by_in_words};
use crate::words::sentence::Phrase;
use crate::words::verdict::VerdictWords;

/// Length in bytes up to which a line gets further settings.
const LINE_MAX: usize = 145;

pub struct CauseLine {
    /// See `scenario::Focus::cause`.
    pub text: String,
    /// The same in one sentence, without the further settings.
    pub sentence: String,
}

impl<'a> Narrator<'a> {
    /// Explains the headline of an account, and blames only the causes of the `attribution`.
    pub fn cause_line(self, account: &'a Account<'a>, attribution: &'a Attribution) -> CauseLine {
        let (run, steps) = (self.run, &account.steps);
        let mut line =
            Line { narrator: self, run, attribution, steps, faults: Vec::new(), causes: Vec::new() };
        let first = run.findings.first();
        let is_open = first.gives_way_to_open_end(run.assessment)
            && VerdictWords(run.assessor).overlap_of_runs(first).is_none();
        if is_open && !first.is_anomaly() {
            let sentence = line.open_end().as_ref().map(Phrase::sentence).unwrap_or_default();
            return CauseLine { text: sentence.clone(), sentence };
        }
        // Nobody would take over after the end of the lease if the other worker does not wait for that.
        let is_turned_away =
            run.turned_away().is_some() && run.subject.lease.is_some_and(|lease| !lease.never_expires());
        let is_abandoned =
            matches!(run.outcome, Outcome::Abandoned(_)) && line.missing_lock().is_none() && !is_turned_away;
        let until_end =
            account.wait.as_ref().filter(|wait| is_abandoned && wait.idle.until == run.activity.end);
        let mut clauses = match (account.wait_of_headline(), until_end) {
            (Some(wait), _) => Vec::from_iter(line.wait(wait)),
            (None, Some(wait)) => Vec::from_iter(
                line.wait(wait)
                    .map(|why| Phrase::words("nobody took over before the run ended").join(": ", &why)),
            ),
            (None, None) => line.events(),
        };
        if is_open {
            clauses.extend(VerdictWords(run.assessor).unsettled_text());
        }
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
        CauseLine {
            text: sentences.join(" "),
            sentence: joined.as_ref().map(Phrase::sentence).unwrap_or_default(),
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
}

impl<'a> Line<'a> {
    /// Returns the clauses of a run whose headline is not about a wait.
    fn events(&mut self) -> Vec<Phrase> {
        let own_overwrite = self.said(|event| matches!(event, Event::OverwroteOwn { .. }));
        if let Some(whole) = own_overwrite.or_else(|| self.retries()).or_else(|| self.stale_read()) {
            return self.with_needed_faults(Some(whole));
        }
        let is_clock = |cause: &Candidate| matches!(cause.what, Cause::Offset { .. } | Cause::Drift { .. });
        let mut parts: Vec<Phrase> = self.cause(is_clock).into_iter().collect();
        let of_leader = self
            .unconfirmed_leader()
            .or_else(|| self.uncommitted_request())
            .or_else(|| self.inherited_lock())
            .or_else(|| self.saved_by_restart());
        match of_leader.or_else(|| self.unread_clock()) {
            Some(safeguard) => parts.push(safeguard),
            None => parts.extend(self.course().into_iter().flatten()),
        }
        if parts.is_empty() {
            parts.extend(self.cause(|_| true));
        }
        let second_acquire = self.said(|event| matches!(event, Event::SecondAcquire(_)));
        second_acquire.into_iter().chain(self.with_needed_faults(Phrase::list(&parts))).collect()
    }

    fn missing_lock(&self) -> Option<Phrase> {
        self.said(|event| matches!(event, Event::NoLock | Event::NoToken))
    }

    /// Says how the subject came to leave its work.
    fn end_of_work(&mut self) -> Option<Phrase> {
        let end = self.loss().or_else(|| self.said(|event| matches!(event, Event::ProgramEnded { .. })));
        end.or_else(|| self.cause(Candidate::is_fault))
    }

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

    fn has_named(&self, block: &Block) -> bool {
        self.faults.iter().any(|named| *named == block || self.run.are_joined(named, block))
    }

    /// Returns the faults without which the run does not have its finding.
    fn needed(&self) -> Vec<&'a Block> {
        if self.run.finding == Finding::Nothing {
            Vec::new()
        } else {
            self.run.blocks_of(&self.attribution.needed)
        }
    }

    /// States the first of these faults, if the line has named none.
    fn first_needed_fault(&mut self) -> Option<Phrase> {
        let needed = self.needed();
        if needed.iter().any(|block| self.has_named(block)) {
            return None;
        }
        // Beside another fault, a wrong clock has mostly changed only the times.
        let first = needed.iter().find(|block| !self.is_skew(block)).or(needed.first())?;
        self.faults.push(first);
        Some(self.narrator.fault(first))
    }

    /// Completes the `events` with the needed faults that they leave out.
    fn with_needed_faults(&mut self, events: Option<Phrase>) -> Vec<Phrase> {
        let first = self.first_needed_fault();
        let mut others = self.needed();
        others.retain(|block| !self.has_named(block));
        let rest = (!others.is_empty())
            .then(|| Phrase::words(format!("this needed {}, too", self.nouns(&others, None))));
        [first, events, rest].into_iter().flatten().collect()
    }

    /// Returns what happened to the lock, and what followed from that.
    fn course(&mut self) -> [Option<Phrase>; 2] {
        let Explainer { finding, outcome, subject, .. } = *self.run;
        if let Some(reason) = self.missing_lock() {
            return [Some(reason), None];
        }
        match (outcome, subject.write) {
            (Outcome::Abandoned(_), _) if let Some(skip) = self.run.turned_away() => self.skipped_work(skip),
            (Outcome::Abandoned(_), _) => {
                let is_vacant = has_only_leaders(self.run.scenario) && self.run.next_lease().is_none();
                [
                    self.rejected_token().or_else(|| self.end_of_work()),
                    Some(Phrase::words(if is_vacant {
                        "nobody took over"
                    } else {
                        "nobody finished the work"
                    })),
                ]
            }
            (Outcome::MissedRun, _) => {
                let skips = self.said(|event| matches!(event, Event::SkippedRuns(_)));
                let was_begun = self.run.activity.missed.first().is_some_and(|first| first.attempt.is_some());
                let rest = was_begun.then(|| Phrase::words("nobody did that run instead"));
                let is_blocked = self.run.activity.missed.first().is_some_and(|first| first.periods > 1);
                [self.end_of_work(), if is_blocked { skips.or(rest) } else { rest.or(skips) }]
            }
            (Outcome::LateWrite, _) => [
                self.loss(),
                self.nobody_could_take_over(subject.at)
                    .or_else(|| self.never_granted())
                    .or_else(|| self.said(|event| matches!(event, Event::LateGrant))),
            ],
            (_, Some(_)) if finding == Finding::LostWrite => {
                [self.said(|event| matches!(event, Event::LostWrite(..))), None]
            }
            (_, Some(write)) if write.stale => {
                let loss = self.loss();
                let whole = |loss| self.reissued(loss, write).or_else(|| self.misled_check(loss, write));
                match loss.as_ref().and_then(whole) {
                    Some(whole) => [Some(whole), None],
                    None => [loss, Some(self.decision(write))],
                }
            }
            (_, Some(_)) if let Some(repeated) = self.partial_item() => [None, Some(repeated)],
            (_, Some(_)) => {
                let is_subject = |event: &Event<'_>| {
                    matches!(
                        event,
                        Event::Repeated { .. } | Event::Overwrote(_) | Event::Unlocked | Event::Rejected(_)
                    )
                };
                let write = self.said(is_subject);
                let release = self.said(|event| matches!(event, Event::ReleaseFailed { .. }));
                let Some((fact, first)) =
                    self.fact(|event| matches!(event, Event::NeverReads(_))).zip(subject.original)
                else {
                    return [release.or_else(|| self.rejected_token()), write];
                };
                let owner = if first.worker == fact.process {
                    "its own".to_owned()
                } else {
                    possessive(self.run.name(first.worker))
                };
                let repeat = self.narrator.fact(fact).then(&format!(", so it repeated {owner} write"));
                [release.or_else(|| self.loss()), Some(repeat)]
            }
            (Outcome::Uneventful, None) => {
                let protection = self
                    .concurrent_work()
                    .or_else(|| self.protection())
                    .or_else(|| self.nobody_could_take_over(self.run.activity.end))
                    .or_else(|| self.never_granted());
                match self.said(|event| matches!(event, Event::Renewed)).or_else(|| self.loss()) {
                    Some(lock) => {
                        [Some(lock), protection.or_else(|| self.handover()).or_else(|| self.no_successor())]
                    }
                    None => [self.handover(), protection],
                }
            }
            (_, None) if finding == Finding::TokenRegression => {
                let regression = regressions(self.run.facts, self.run.topology).next();
                let is_forgotten = matches!(subject.ended(), Some((_, Ending::Forgotten)));
                [
                    if is_forgotten { self.loss() } else { None },
                    regression.map(|(higher, lower)| {
                        self.no_higher_token(higher.granted, Some(higher), lower, lower.token == higher.token)
                    }),
                ]
            }
            (_, None) => [self.loss().or_else(|| self.cause(Candidate::is_fault)), self.handover()],
        }
    }

    /// Says how the subject lost its lock, and during or after which faults.
    fn loss(&mut self) -> Option<Phrase> {
        let (run, behind_loss) = (self.run, &self.attribution.behind_loss);
        // Without a fault, a setting says more than the loss that it led to.
        if !behind_loss.iter().any(Candidate::is_fault)
            && !self.is_lost_by_new_leader()
            && let Some(setting) =
                self.cause(|cause| cause.group().is_some_and(|group| group != Group::Stores))
        {
            let described = self.causes.last().map(|index| &self.attribution.causes[*index]);
            let is_of_service = described.is_some_and(|cause| cause.group() == Some(Group::LockService));
            return Some(match (run.subject.hold, run.subject.lease) {
                (Some(hold), None) if run.has_lock() && is_of_service => {
                    setting.then(&format!(", so {} worked without a grant", run.name(hold.belief.worker)))
                }
                _ => setting,
            });
        }
        let worker = run.subject.worker?;
        let name = run.name(worker);
        if run.subject.lease.is_none() {
            return (run.has_lock() && run.subject.hold.is_some())
                .then(|| Phrase::by(name, "held the lock without a grant"));
        }
        let (at, by) = run.loss()?;
        let faults = self.faults_of_loss(worker, at, by);
        self.faults.extend(&faults);
        if let Some(text) =
            self.loss_by_leader(at, by, &faults).or_else(|| self.loss_by_clock(at, by, &faults))
        {
            return Some(text);
        }
        if matches!(by, LostBy::Service(Ending::Expired)) && run.subject.lease?.kept_since.is_some() {
            // The faults have not brought that about, and are named by themselves if the finding needs them.
            self.faults.truncate(self.faults.len() - faults.len());
            return Some(Phrase::by(name, "released the lock, which stayed taken for its minimum time"));
        }
        let faults = self.nearest(&faults, at);
        let has_renewed_since = faults.iter().any(|block| block.from < run.subject.renewed());
        let text = match lost_by_in_words(run.scenario, by) {
            LostBy::Holder(Loss::WriteRefused) => Phrase::of(name, "write was rejected"),
            LostBy::Holder(Loss::LeaseGone) => Phrase::of(name, "renewal was refused"),
            LostBy::Holder(Loss::StopTime | Loss::Expired) if !renews(run.assessor, worker) => {
                Phrase::of(name, "time was up")
            }
            LostBy::Holder(Loss::StopTime | Loss::Expired | Loss::RenewalFailed) => {
                Phrase::by(name, if has_renewed_since { "could not renew in time" } else { "got no renewal" })
            }
            LostBy::Holder(Loss::Disconnected) => Phrase::of(name, "connection was closed"),
            LostBy::Holder(_) => Phrase::by(name, "stopped"),
            LostBy::SecondGrant(next) => {
                let verb = if next.is_known_to_holder() { "got" } else { "was granted" };
                Phrase::by(run.name(next.worker), format!("{verb} the lock too"))
            }
            LostBy::Service(ending) => self.narrator.ending(worker, ending),
        };
        // After the name of another process, "its" would seem to mean that one.
        let is_only_name = text.begins_with(name) && faults.iter().all(|block| run.affects(block, worker));
        Some(text.then(&self.during(&faults, at, is_only_name.then_some(name))))
    }

    /// Says during which faults an instant came, or else after which. Begins with a space, unless there are none.
    fn during(&self, faults: &[&Block], at: SimTime, speaker: Option<&str>) -> String {
        let named = self.nearest(faults, at);
        let Some(first) = named.first() else { return String::new() };
        format!(
            " {} {}",
            if self.lasts_at(first, at) { "during" } else { "after" },
            self.nouns(&named, speaker)
        )
    }

    /// Returns the faults that last at an instant, or all if none does.
    fn nearest<'b>(&self, faults: &[&'b Block], at: SimTime) -> Vec<&'b Block> {
        let lasting: Vec<&Block> = faults.iter().copied().filter(|block| self.lasts_at(block, at)).collect();
        if lasting.is_empty() { faults.to_vec() } else { lasting }
    }

    /// Returns the faults that the sentence about a loss names.
    fn faults_of_loss(&self, holder: ProcessId, at: SimTime, by: LostBy<'_>) -> Vec<&'a Block> {
        let Attribution { causes, influences, behind_loss, is_tested, .. } = self.attribution;
        let run = self.run;
        let mut faults = self.faults_behind(behind_loss, at, by);
        if run.blocks_of(behind_loss).is_empty() && *is_tested {
            // No single fault brings the loss about, so these are only its circumstances.
            faults = [causes, influences].map(|all| self.faults_behind(all, at, by)).concat();
            faults.retain(|block| {
                let is_on_way = matches!(block.target, FaultTarget::Links(_))
                    && run.affects_group(block, Group::LockService);
                run.affects(block, holder) && (is_on_way || run.kind(block).stops_processes())
            });
        }
        // A fault that has only hastened the loss gives way to one that the outcome needs.
        let causes = run.blocks_of(causes);
        if faults.iter().any(|block| causes.contains(block)) {
            faults.retain(|block| causes.contains(block));
        }
        // Only the wrong clocks together explain by how much a lease has ended before its time.
        let is_skew_of_server =
            |block: &&Block| self.is_skew(block) && run.affects_group(block, Group::LockService);
        if faults.iter().any(is_skew_of_server) && run.expired_early().is_some() {
            let mut skews = self.faults_behind(influences, at, by);
            skews.retain(|block| is_skew_of_server(block) && !faults.contains(block));
            faults.extend(skews);
        }
        // A crash takes the place of the pause that it ends.
        let is_down = |block: &&Block| {
            run.kind(block).is_crash() && run.affects(block, holder) && block.overlaps(at, at)
        };
        let crash = run.blocks_of(influences).into_iter().find(is_down);
        faults.extend(crash.filter(|crash| !faults.contains(crash)));
        faults.extend(run.rest_of_outage(&faults).into_iter().filter(|block| block.from <= at));
        faults
    }

    /// Returns the faults among some candidates that can have had a direct part in the subject's loss at an instant.
    fn faults_behind(&self, candidates: &[Candidate], at: SimTime, by: LostBy<'_>) -> Vec<&'a Block> {
        let run = self.run;
        let mut faults = run.blocks_of(candidates);
        faults.retain(|block| block.from <= at);
        match by {
            // Only a fault of a server makes the service forget a grant.
            LostBy::Service(Ending::Forgotten) => {
                faults.retain(|block| run.affects_group(block, Group::LockService));
                // Beside an outage, a wrong clock has only changed the times.
                if !faults.iter().all(|block| self.is_skew(block)) {
                    faults.retain(|block| !self.is_skew(block));
                }
            }
            // A fault of another worker or a store, or one that was over before the last renewal, did not prevent the next one.
            LostBy::Service(Ending::Expired)
            | LostBy::Holder(Loss::StopTime | Loss::Expired | Loss::RenewalFailed) => {
                faults.retain(|block| {
                    let has_lasting_effect = run.kind(block).is_instant() || self.is_skew(block);
                    let is_of_rival = matches!(block.target, FaultTarget::Processes(_))
                        && run.affects_group(block, Group::Workers)
                        && !run.affects_group(block, Group::LockService)
                        && run.subject.worker.is_some_and(|holder| !run.affects(block, holder));
                    let is_of_store = hit_by(block, run.topology).all(|member| member.group == Group::Stores);
                    !is_of_rival
                        && !is_of_store
                        && (has_lasting_effect || block.overlaps(run.subject.renewed(), at))
                })
            }
            // The host of a paused process still answers.
            LostBy::Service(Ending::HostFailed) => faults.retain(|block| run.kind(block) != FaultKind::Pause),
            LostBy::Service(_) | LostBy::Holder(_) | LostBy::SecondGrant(_) => {}
        }
        faults
    }

    fn is_skew(&self, block: &Block) -> bool {
        self.run.topology.fault(block.fault).is_skew()
    }

    fn lasts_at(&self, block: &Block, at: SimTime) -> bool {
        let kind = self.run.kind(block);
        if kind == FaultKind::Failover {
            return block.until.is_some_and(|until| at <= until);
        }
        // A crash ends a pause.
        let is_down = |process: &_| Stop::of(self.run.assessor, *process, at) == Some(Stop::Down);
        let has_crashed = matches!(&block.target, FaultTarget::Processes(all) if all.iter().all(is_down));
        !kind.is_crash()
            && !has_crashed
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
            let mut others = facts.blocks.iter().filter(|other| !faults.contains(other));
            let has_namesake =
                others.any(|other| other.target == block.target && self.run.kind(other) == fault.kind);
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

    /// Says that the subject of a run without another finding has worked beside its successor.
    fn concurrent_work(&self) -> Option<Phrase> {
        let run = self.run;
        let (first, second, _) = first_concurrent_work(run.activity)?;
        let [former, next] = [first, second].map(|hold| run.activity.holds[hold].belief.worker);
        let is_headline = run.assessment.unsettled.is_none() && run.subject.worker == Some(former);
        is_headline
            .then(|| Phrase::by(run.name(former), format!("had not stopped when {} began", run.name(next))))
    }

    fn protection(&self) -> Option<Phrase> {
        self.steps.iter().find_map(|Step { fact, .. }| {
            let name = self.run.name(fact.process);
            Some(match fact.event {
                Event::Rejected(write) => Phrase::by(
                    self.run.name(write.store),
                    format!("rejected {} next write", possessive(name)),
                ),
                Event::WroteInTime(write) if self.run.loss().is_some_and(|(lost, _)| write.at < lost) => {
                    Phrase::by(name, "had written its data before that")
                }
                Event::WroteInTime(_) => Phrase::by(name, "still had the lock when it wrote"),
                Event::WriteUndecided(store) => Phrase::by(
                    self.run.name(store),
                    format!("did not process {} last write", possessive(name)),
                ),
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
            let (run, lock) = (self.run, lock_name(self.run.scenario, lock));
            let is_down = Stop::of(run.assessor, fact.process, run.activity.end) == Some(Stop::Down);
            let rest = match (is_down, still_waits) {
                (true, _) => format!("went down before it got {lock}"),
                (false, true) => format!("was still waiting for {lock}"),
                (false, false) => format!("never got {lock}"),
            };
            Some(Phrase::by(run.name(fact.process), rest))
        })
    }

    /// Says that a lost lock did not go to another worker.
    fn no_successor(&self) -> Option<Phrase> {
        let (run, own) = (self.run, self.run.subject.lease?);
        run.loss()?;
        let lock = lock_name(run.scenario, &own.lock);
        match run.next_lease() {
            None => Some(Phrase::words(format!("no other worker got {lock}"))),
            Some(next) if next.worker == own.worker && next.is_known_to_holder() => {
                Some(Phrase::by(run.name(own.worker), format!("got {lock} again")))
            }
            Some(_) => None,
        }
    }

    fn handover(&self) -> Option<Phrase> {
        let (own, next) = (self.run.subject.lease?, self.run.next_lease()?);
        if own.worker == next.worker || !next.is_known_to_holder() {
            return None;
        }
        let name = self.run.name(next.worker);
        let (_, ending) = own.end(next.granted)?;
        let holder = self.run.name(own.worker);
        if ending == Ending::Released
            || own.kept_since.is_some()
            || self.run.follows_late_release(next.granted)
        {
            return Some(Phrase::by(name, format!("got the lock after {holder} had released it")));
        }
        if self.run.subject.hold.is_some_and(|hold| self.run.has_failed_release(hold.belief)) {
            return Some(Phrase::by(name, format!("got the lock after {holder} had tried to release it")));
        }
        (ending != Ending::Replaced).then(|| Phrase::by(name, "took over"))
    }

    /// Says that the grant `next` has no higher token than the `grant` of an `earlier` time. Names a restart of its server in
    /// between, or else the copy which that server lacked.
    fn no_higher_token(
        &mut self,
        earlier: SimTime,
        grant: Option<&Lease>,
        next: &Lease,
        is_same: bool,
    ) -> Phrase {
        let run = self.run;
        let text = Phrase::by(
            run.name(next.worker),
            if is_same { "got the same token" } else { "got a lower token" },
        );
        let Some(server) = next.deadlines.first().map(|deadline| deadline.server) else { return text };
        let restart = run.blocks_of(&self.attribution.named()).into_iter().find(|block| {
            let is_between = block.until.is_some_and(|until| (earlier..=next.granted).contains(&until));
            is_between
                && run.kind(block).is_crash()
                && run.kind(block) != FaultKind::Restore
                && run.affects(block, server)
        });
        let Some(restart) = restart else {
            let Some(promotion) = grant.and_then(|grant| self.lost_count(grant, server)) else { return text };
            return text.join(", because ", &promotion);
        };
        self.faults.push(restart);
        text.then(&format!(" from the restarted {}", run.name(server)))
    }
}
