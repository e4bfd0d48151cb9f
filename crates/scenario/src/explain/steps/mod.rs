//! Collects the events that lead from the causes and protections to the finding. Each states a fact of the run.

mod faults;
mod leases;
mod protections;
mod workers;
mod writes;

use kernel::{ProcessId, SimTime};

use super::candidates::Candidate;
use super::{Attribution, Clause, Explainer};
use crate::judge::facts::{Lease, Write};
use crate::present::focus::{Focus, FocusStep, StepSubject};
use crate::words::sentence::Phrase;

/// Kind of a step.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Event {
    /// A fault or a wrong clock.
    Fault,
    NewLeader,
    /// The lock service had no leader until after the end of the subject's lease.
    LateLeader,
    /// The workers use no lock.
    NoLock,
    /// A fence rejected a holder that had no token.
    NoToken,
    Grant,
    /// The next grant came only after a late write.
    LateGrant,
    /// A worker asked for the lock and never got it.
    NoGrant,
    /// A lease ended, or a holder gave it up.
    End,
    /// The lock stayed taken for longer than its lease.
    LateEnd,
    /// The subject's lease lasted as long as it was needed.
    Kept,
    /// A check, a stop or a read kept a write from being sent.
    Protection,
    Check,
    Read,
    Write,
    /// The write of the outcome, if it was not stale.
    BadWrite,
    Wait,
    WorkerEnd,
}

/// Importance of a step. If the focus has too many, the last ranks are left out.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Fault,
    Outcome,
    Cause,
    Context,
    /// Listed only if there are few other steps.
    Filler,
    /// Only for the sentences about the causes.
    Unlisted,
}

/// Number of steps up to which fillers are added.
const FILLED: usize = 4;

pub(super) struct Step {
    pub(super) event: Event,
    rank: Rank,
    clause: Clause,
    process: ProcessId,
    subject: StepSubject,
    /// Words for the full verdict, if the step links the causes to the finding.
    pub(super) link: Option<Clause>,
    /// Words for the line about the cause, if they are fewer.
    brief: Option<Phrase>,
}

impl Step {
    pub(super) fn brief(&self) -> Phrase {
        self.brief.as_ref().unwrap_or(&self.clause.text).clone()
    }

    /// Puts the step into the full verdict as it is.
    fn links(&mut self) {
        self.link = Some(self.clause.clone());
    }
}

pub(super) fn of<'a>(explainer: Explainer<'a>, attribution: &'a Attribution) -> Vec<Step> {
    let mut steps = Steps { explainer, causes: &attribution.causes, all: Vec::new() };
    // First, because a fault can begin at the same instant.
    steps.grant();
    steps.faults(&attribution.influences);
    steps.handover();
    steps.protections();
    steps.holder();
    steps.writes();
    steps.first_duplicate();
    steps.foreign_release();
    steps.requeue();
    steps.other_workers();
    steps.all
}

/// Returns the most important steps in order of time.
pub(super) fn listed(steps: Vec<Step>) -> Vec<FocusStep> {
    let mut all: Vec<_> = steps.into_iter().filter(|step| step.rank != Rank::Unlisted).enumerate().collect();
    kernel::order::by_key(&mut all, |(place, step)| (step.rank, *place));
    let wanted = all.iter().filter(|(_, step)| step.rank != Rank::Filler).count();
    all.truncate(wanted.clamp(FILLED, Focus::STEPS_MAX));
    kernel::order::by_key(&mut all, |(place, step)| (step.clause.at, *place));
    let shown = |(_, Step { clause, process, subject, .. })| FocusStep {
        at: clause.at,
        process,
        text: clause.text.sentence(),
        subject,
    };
    all.into_iter().map(shown).collect()
}

/// Collects the steps. Each module adds those of one subject.
struct Steps<'a> {
    explainer: Explainer<'a>,
    causes: &'a [Candidate],
    all: Vec<Step>,
}

impl Steps<'_> {
    fn add(&mut self, event: Event, rank: Rank, clause: Clause, process: ProcessId) -> &mut Step {
        let index = self.all.len();
        self.all.push(Step {
            event,
            rank,
            clause,
            process,
            subject: StepSubject::Process,
            link: None,
            brief: None,
        });
        &mut self.all[index]
    }

    fn add_lease(&mut self, event: Event, rank: Rank, clause: Clause, lease: &Lease) -> &mut Step {
        let index = self.explainer.facts.leases.iter().position(|other| std::ptr::eq(other, lease));
        let step = self.add(event, rank, clause, lease.worker);
        step.subject = index.map_or(StepSubject::Process, StepSubject::Lease);
        step
    }

    fn add_write(&mut self, event: Event, rank: Rank, text: Phrase, write: &Write) -> &mut Step {
        let index = self.explainer.facts.writes.iter().position(|other| std::ptr::eq(other, write));
        let step = self.add(event, rank, Clause { at: write.at, text }, write.worker);
        step.subject = index.map_or(StepSubject::Process, StepSubject::Write);
        step
    }

    /// Adds a clause of the full verdict that is no step of the focus.
    fn add_link(&mut self, event: Event, clause: Option<Clause>) {
        if let Some(clause) = clause {
            self.add(event, Rank::Unlisted, clause, ProcessId::NONE).links();
        }
    }

    fn last_instant(&self) -> SimTime {
        let listed = self.all.iter().filter(|step| step.rank != Rank::Unlisted);
        listed.map(|step| step.clause.at).max().unwrap_or_default()
    }
}
