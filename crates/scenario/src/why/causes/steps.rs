//! Selects the few steps that lead to the outcome. Each states a fact of the run, so it stays true whatever other
//! runs show about the causes.

use document::model::{Lock, Shape};
use document::text::{join_words, possessive};
use kernel::{ProcessId, SimTime, Span};

use super::outcome::{Outcome, Subject};
use super::{Candidate, Clause, Explainer, Removal};
use crate::events::Phrase;
use crate::events::phrases::{effect_words, fault_target, instant, lock_name};
use crate::facts::{Block, Ending, IncidentKind, Lease, LockWait, Loss, Write, WriteKind};
use crate::focus::{Focus, FocusStep, StepSubject, hit_by};
use crate::topology::Group;
use crate::verdict::LostBy;

/// Importance of a step. If there are too many, the last ranks are left out.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Outcome,
    Cause,
    Context,
    /// Used only if there are few other steps.
    Filler,
}

/// Number of steps up to which fillers are added.
const FILLED: usize = 4;

/// Returns the most important steps in order of time.
pub(super) fn of<'a>(explainer: Explainer<'a>, causes: &'a [Candidate]) -> Vec<FocusStep> {
    let mut steps = Steps { explainer, causes, all: Vec::new() };
    steps.faults();
    steps.leases();
    steps.holder();
    steps.writes();
    steps.first_duplicate();
    steps.requeue();
    steps.other_workers();
    steps.chosen()
}

/// Collects the steps. Each method adds those of one subject.
struct Steps<'a> {
    explainer: Explainer<'a>,
    causes: &'a [Candidate],
    all: Vec<(Rank, FocusStep)>,
}

impl Steps<'_> {
    fn add(&mut self, rank: Rank, Clause { at, text }: Clause, process: ProcessId, subject: StepSubject) {
        self.all.push((rank, FocusStep::new(at, process, text.sentence(), subject)));
    }

    fn add_lease(&mut self, rank: Rank, clause: Clause, lease: &Lease) {
        let index = self.explainer.facts.leases.iter().position(|other| std::ptr::eq(other, lease));
        self.add(rank, clause, lease.worker, index.map_or(StepSubject::Process, StepSubject::Lease));
    }

    fn add_write(&mut self, rank: Rank, text: Phrase, write: &Write) {
        let index = self.explainer.facts.writes.iter().position(|other| std::ptr::eq(other, write));
        let subject = index.map_or(StepSubject::Process, StepSubject::Write);
        self.add(rank, Clause { at: write.at, text }, write.worker, subject);
    }

    fn chosen(mut self) -> Vec<FocusStep> {
        let mut all: Vec<_> = self.all.drain(..).enumerate().collect();
        kernel::order::by_key(&mut all, |(place, (rank, _))| (*rank, *place));
        let wanted = all.iter().filter(|(_, (rank, _))| *rank != Rank::Filler).count();
        all.truncate(wanted.clamp(FILLED, Focus::STEPS_MAX));
        kernel::order::by_key(&mut all, |(place, (_, step))| (step.at, *place));
        all.into_iter().map(|(_, (_, step))| step).collect()
    }

    /// Adds wrong clocks and faults, and the leader that followed a fault of a server. Equal faults are one step.
    fn faults(&mut self) {
        let explainer = self.explainer;
        let Explainer { facts, topology, .. } = explainer;
        let likeness = |block: &Block| {
            let fault = &topology.faults[usize::from(block.fault.0)];
            (fault.kind, block.from, block.until, &fault.details.detail, &fault.details.links)
        };
        let blocks: Vec<&Block> = self.causes.iter().filter_map(|cause| explainer.block_of(cause)).collect();
        for cause in self.causes {
            let rank = if self.all.len() < 2 { Rank::Cause } else { Rank::Context };
            if let Removal::Offset(host) | Removal::Drift(host) = cause.removal
                && let Some(member) =
                    topology.members.iter().find(|member| usize::from(member.host.0) == host)
            {
                let clause = Clause { at: SimTime::ZERO, text: cause.clause.text.clone() };
                self.add(rank, clause, member.process, StepSubject::Process);
            }
            let Some(block) = explainer.block_of(cause) else { continue };
            let equal: Vec<_> = blocks.iter().filter(|other| likeness(other) == likeness(block)).collect();
            if let Some(member) = hit_by(block, topology).next().filter(|_| equal[0].fault == block.fault) {
                let targets: Vec<_> = equal.iter().map(|block| fault_target(topology, block)).collect();
                let mut text = explainer.fault_text(block, &targets[0]);
                if targets.len() > 1 {
                    text = text.then(", and the same happened to ").then(&join_words(&targets[1..], "and"));
                }
                self.add(
                    rank,
                    Clause { at: block.from, text },
                    member.process,
                    StepSubject::Fault(block.fault),
                );
            }
        }
        let since = blocks.iter().filter(|block| explainer.affects_group(block, Group::LockService));
        let Some(since) = since.map(|block| block.from).min() else { return };
        if let Some(term) =
            facts.leader_terms.iter().find(|term| since < term.from && term.from <= explainer.subject.at)
        {
            let role = if topology.shape == Shape::PrimaryWithReplicas { "primary" } else { "leader" };
            let text =
                Phrase::by(topology.name(term.process), format!("became {role} at {}", instant(term.from)));
            self.add(Rank::Filler, Clause { at: term.from, text }, term.process, StepSubject::Process);
        }
    }

    /// Adds the subject's grant, its end, and the next grant. Two events at nearly one time are one step.
    fn leases(&mut self) {
        let own = self.explainer;
        if own.topology.shape == Shape::NoService {
            return;
        }
        let Some(lease) = own.subject.lease else {
            if let (Some(clause), Some(worker)) = (own.ending(self.causes), own.subject.worker) {
                self.add(Rank::Cause, clause, worker, StepSubject::Process);
            }
            return;
        };
        let (name, lock) = (own.name(lease.worker), lock_name(own.scenario, &lease.lock));
        let verb = if matches!(own.scenario.lock, Lock::MessageQueue(_)) { "received" } else { "acquired" };
        let text = Phrase::by(name, format!("{verb} {lock} at {}", instant(lease.granted)));
        let rank =
            if matches!(lease.ended, Some((_, Ending::Forgotten))) { Rank::Context } else { Rank::Filler };
        // First in the list, because a fault can begin at the same instant.
        self.add_lease(rank, Clause { at: lease.granted, text }, lease);
        self.all.rotate_right(1);

        // Without a write, the takeover belongs to the outcome even if it is later.
        let next = own.next_lease();
        let later = next.filter(|_| own.subject.write.is_none()).map_or(own.subject.at, |next| next.granted);
        let subject = Subject { at: own.subject.at.max(later), ..own.subject };
        let explainer = Explainer { subject, outcome: Outcome::Uneventful, ..own };
        let ending = own.late_end().filter(|_| matches!(own.outcome, Outcome::Stuck { .. }));
        let ending = ending.or_else(|| explainer.ending(self.causes));
        let near = Span::from_micros(subject.at.since(lease.granted).as_micros() / 25);
        match (ending, explainer.takeover(false).zip(next)) {
            (Some(ending), Some((takeover, _))) if takeover.at.since(ending.at) <= near => {
                let text = ending.text.join(", and ", &takeover.text);
                self.add_lease(Rank::Cause, Clause { at: ending.at, text }, lease);
            }
            (ending, takeover) => {
                ending.into_iter().for_each(|ending| self.add_lease(Rank::Cause, ending, lease));
                takeover.into_iter().for_each(|(takeover, next)| self.add_lease(Rank::Cause, takeover, next));
            }
        }
    }

    /// Adds how the subject stopped, unless the outcome is its write.
    fn holder(&mut self) {
        let explainer = self.explainer;
        let (Some(hold), None) = (explainer.subject.hold, explainer.subject.write) else { return };
        let (worker, name) = (hold.belief.worker, explainer.name(hold.belief.worker));
        let end = explainer.end_of_hold().unwrap_or(explainer.subject.at);
        if explainer.outcome == Outcome::ConcurrentWork {
            let text = Phrase::by(name, format!("worked on until {}", instant(end)));
            self.add(Rank::Outcome, Clause { at: end, text }, worker, StepSubject::Process);
        }
        let given_up =
            matches!(hold.belief.ended, Some((_, why)) if ![Loss::Released, Loss::Crashed].contains(&why));
        match (hold.lost, explainer.assessor.loss_of(hold)) {
            (Some((at, LostBy::Holder(_))), Some((lead, how))) => {
                self.add(Rank::Outcome, Clause { at, text: lead.then(&how) }, worker, StepSubject::Process);
            }
            _ if explainer.outcome == Outcome::StaleReplayed => {
                let (at, text) = (
                    explainer.subject.at,
                    Phrase::of(name, "stale write had no effect: the store knew its idempotency key"),
                );
                self.add(Rank::Outcome, Clause { at, text }, worker, StepSubject::Process);
            }
            (Some(_), _) if given_up && explainer.outcome != Outcome::ConcurrentWork => {
                let text = Phrase::by(
                    name,
                    format!(
                        "gave up {} at {}",
                        lock_name(explainer.scenario, &hold.belief.lock),
                        instant(end)
                    ),
                );
                self.add(Rank::Outcome, Clause { at: end, text }, worker, StepSubject::Process);
            }
            _ => {}
        }
    }

    /// Adds the subject's write, and the earlier writes that it met. Without one, adds the first write that followed.
    fn writes(&mut self) {
        let explainer = self.explainer;
        let Explainer { facts, subject, .. } = explainer;
        let is_item = |write: &&Write| write.accepted && matches!(write.kind, WriteKind::Item { .. });
        let Some(write) = subject.write else {
            let last = self.all.iter().map(|(_, step)| step.at).max().unwrap_or_default();
            if let Some(next) = facts.writes.iter().filter(is_item).find(|next| next.at > last) {
                self.add_write(Rank::Filler, self.wrote(next), next);
            }
            return;
        };
        let earlier = || {
            facts
                .writes
                .iter()
                .take_while(|other| other.record < write.record)
                .filter(|other| other.store == write.store)
        };
        let claim = explainer.claim_before(write).filter(|_| write.stale).and_then(|claim| {
            Some((
                earlier().filter(|other| other.at == claim.at && other.worker != write.worker).last()?,
                claim.text,
            ))
        });
        let same_item = || {
            earlier()
                .filter(is_item)
                .filter(|other| other.kind == write.kind && other.worker != write.worker)
                .last()
        };
        let of_successor = || {
            let next = explainer.successor()?;
            earlier().filter(is_item).find(|other| other.worker == next.worker && other.at >= next.granted)
        };
        let any_newer = || {
            let since = explainer.successor().filter(|_| claim.is_none())?.granted;
            earlier()
                .filter(|other| other.accepted && other.worker != write.worker && other.at >= since)
                .last()
        };
        let met = match write.accepted {
            true => subject.original.or_else(same_item).or_else(of_successor).or_else(any_newer),
            false => of_successor().filter(|_| claim.is_none()),
        };
        claim.into_iter().for_each(|(claim, text)| self.add_write(Rank::Cause, text, claim));
        met.into_iter().for_each(|met| self.add_write(Rank::Cause, self.wrote(met), met));
        let last = || explainer.consequences(self.causes).pop().filter(|last| last.at == subject.at);
        let text = if write.stale { Some(self.stale(write)) } else { last().map(|last| last.text) };
        self.add_write(Rank::Outcome, text.unwrap_or_else(|| self.wrote(write)), write);
    }

    /// Adds the first write that repeated an effect, if the subject's write only led to it.
    fn first_duplicate(&mut self) {
        let Explainer { facts, subject, .. } = self.explainer;
        let Some(again) = facts.writes.iter().find(|write| write.duplicates > 0) else { return };
        let same =
            |first: &&Write| (first.store, first.kind, first.accepted) == (again.store, again.kind, true);
        if let Some(first) = facts.writes.iter().find(same).filter(|first| first.record < again.record)
            && subject.write.is_some_and(|own| own.record < again.record)
        {
            self.add_write(Rank::Outcome, self.explainer.repetition(first, again), again);
            // A second stale writer lost its lock in a way of its own.
            let other =
                Explainer { subject: Subject::of_write(self.explainer.activity, again), ..self.explainer };
            if let Some(lease) =
                other.subject.lease.filter(|_| again.stale && subject.worker != Some(again.worker))
                && let Some(ending) = other.ending(self.causes)
            {
                self.add_lease(Rank::Cause, ending, lease);
            }
        }
    }

    /// Adds that a sweeper took the job from the subject.
    fn requeue(&mut self) {
        let Explainer { facts, topology, subject, .. } = self.explainer;
        let Some((lost, _)) = subject.lost() else { return };
        let last = self.all.iter().map(|(_, step)| step.at).max().unwrap_or_default();
        let is_own =
            |store| topology.jobs.iter().any(|job| job.store == store && Some(job.worker) == subject.worker);
        let mut requeues =
            facts.writes.iter().filter(|write| write.kind == WriteKind::Requeue && write.accepted);
        if let Some(write) = requeues.find(|write| (lost..=last).contains(&write.at) && is_own(write.store)) {
            let text = Phrase::by(
                topology.name(write.worker),
                format!("re-queued the job at {}", instant(write.at)),
            );
            self.add_write(Rank::Context, text, write);
        }
    }

    fn wrote(&self, write: &Write) -> Phrase {
        let Explainer { scenario, topology, .. } = self.explainer;
        let what = match (write.kind, effect_words(scenario, topology, write.store).item) {
            (WriteKind::Item { item, .. }, noun) if noun != "item" => format!("wrote {noun} {}", item + 1),
            (WriteKind::Raise, _) => "claimed the row".to_owned(),
            _ => "wrote".to_owned(),
        };
        let fence = match (write.token, write.fence) {
            (Some(token), Some(fence)) if token > fence => format!(", which raised the fence to {token}"),
            _ => String::new(),
        };
        Phrase::by(topology.name(write.worker), format!("{what} at {}{fence}", instant(write.at)))
    }

    fn stale(&self, write: &Write) -> Phrase {
        let Explainer { facts, topology, subject, .. } = self.explainer;
        let since = subject.lost().map_or(write.sent, |(at, _)| at);
        let mut incidents = facts
            .incidents
            .iter()
            .filter(|one| one.process == write.worker && (since..=write.sent).contains(&one.at));
        let resumed = if incidents.any(|one| one.what == IncidentKind::Woke) { "resumed and " } else { "" };
        let what = write.kind.noun("write");
        let [name, store] = [write.worker, write.store].map(|process| topology.name(process));
        let verb = if write.accepted { "accepted" } else { "rejected" };
        // A write that was delayed on its way was not stale when it was sent.
        if write.sent < since {
            Phrase::by(store, format!("{verb} {} delayed {what} at {}", possessive(name), instant(write.at)))
        } else {
            Phrase::by(
                name,
                format!("{resumed}sent a stale {what}, which {store} {verb} at {}", instant(write.at)),
            )
        }
    }

    /// Adds why the workers that could have gone on with the work did not.
    fn other_workers(&mut self) {
        let explainer = self.explainer;
        let workers: Vec<ProcessId> = match explainer.outcome {
            Outcome::Abandoned(store) => explainer
                .topology
                .jobs
                .iter()
                .filter(|job| job.store == store)
                .map(|job| job.worker)
                .collect(),
            Outcome::Stuck { .. } => explainer.subject.worker.into_iter().collect(),
            _ => Vec::new(),
        };
        let is_stuck = matches!(explainer.outcome, Outcome::Stuck { .. });
        let blocked = if is_stuck { explainer.blocked_holders() } else { Vec::new() };
        for (worker, clause) in &blocked {
            self.add(Rank::Outcome, clause.clone(), *worker, StepSubject::Process);
        }
        let (waits, at) = (&explainer.facts.lock_waits, explainer.subject.at);
        let is_kept_out = |wait: &&LockWait| {
            Some(wait.worker) != explainer.subject.worker
                && blocked.iter().all(|(worker, _)| *worker != wait.worker)
                && wait.from <= at
                && wait.until.is_none_or(|until| until >= at)
        };
        if let Some(wait) = waits.iter().find(is_kept_out).filter(|_| !workers.is_empty()) {
            let text = Phrase::by(
                explainer.name(wait.worker),
                format!("waited for the lock from {} on", instant(wait.from)),
            );
            self.add(Rank::Context, Clause { at: wait.from, text }, wait.worker, StepSubject::Process);
        }
        for worker in workers {
            if let Some(end) = explainer.end_of(worker).filter(|end| end.at <= explainer.subject.at) {
                self.add(Rank::Context, end, worker, StepSubject::Process);
            }
        }
    }
}
