//! Collects the events that lead from the causes and protections to the finding. Each is a fact of the run.

mod clocks;
mod event;
mod faults;
mod followed;
mod gaps;
mod groups;
mod leaders;
mod leases;
mod logs;
mod mechanisms;
mod protections;
mod reads;
mod takeover;
mod tokens;
mod workers;
mod writes;

use judge::assessment::Idle;
use judge::facts::{Block, Facts, Lease, Write};
use kernel::{FaultId, ProcessId, RecordId, SimTime};

pub use self::event::Event;
pub(crate) use self::event::{Fact, Sending};
pub(crate) use self::gaps::Gap;
pub(crate) use self::groups::{GroupKind, WriteGroup};
pub(crate) use self::leaders::new_leader_in;
pub use self::logs::LogEvent;
pub(crate) use self::tokens::TokenFate;
use super::readings::Reading;
use super::wait::Reason;
use crate::explainer::{Attribution, Explainer};

/// See `scenario::Focus::STEPS_MAX`.
pub const STEPS_MAX: usize = 6;
/// Number of steps up to which fillers are added.
const FILLED: usize = 4;

/// Fact that a step is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepSubject {
    /// Start of a fault.
    Fault(FaultId),
    /// Start or end of the lease with this index in [`Facts::leases`](judge::facts::Facts::leases).
    Lease(usize),
    /// The write with this index in [`Facts::writes`](judge::facts::Facts::writes).
    Write(usize),
    /// Any other event of the step's process.
    Process,
}

/// Importance of a step. If the focus has too many, the last ranks are left out.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// A write that the verdict counts.
    Counted,
    Fault,
    Outcome,
    Cause,
    Context,
    /// Listed only if there are few other steps.
    Filler,
    /// Only for the sentences about the causes.
    Unlisted,
}

pub struct Step<'a> {
    pub fact: Fact<'a>,
    /// Further facts that share the step.
    pub(crate) joined: Vec<Fact<'a>>,
    /// The check that let the step's write out at the same instant, although the lock was lost.
    pub(crate) check: Option<Fact<'a>>,
    /// The reading that decided the check, or else the fact.
    pub reading: Option<Reading>,
    /// The time between the end of the previous lease and the step's grant, with its main reason.
    pub(crate) delay: Option<(Idle<'a>, Reason<'a>)>,
    /// The grants since the previous step without which this one would mislead.
    pub(crate) gap: Option<Gap<'a>>,
    /// The event in the servers' logs that the step is about.
    pub log_event: Option<LogEvent>,
    /// The token of the step's grant, if no worker has used it, or else those that were skipped before it.
    pub(crate) token: Option<TokenFate>,
    pub subject: StepSubject,
    /// The counted writes for which the step stands.
    pub group: Option<WriteGroup>,
    /// True if the full verdict needs the fact to link the causes to the finding.
    pub(crate) is_link: bool,
    /// Number of further faults in the interval that the step states.
    further_faults: usize,
    rank: Rank,
}

impl Step<'_> {
    /// Returns the record of the first grant or election that the step states.
    pub fn decision(&self, facts: &Facts) -> Option<RecordId> {
        std::iter::once(&self.fact).chain(&self.joined).find_map(|fact| match fact.event {
            Event::NewLeader(leader) => Some(leader.term.record),
            Event::Acquired(lease) | Event::Succeeded { next: lease, .. } => Some(lease.record),
            Event::LateGrant | Event::Replaced { .. } => {
                facts.leases.iter().find(|lease| lease.granted == fact.at).map(|lease| lease.record)
            }
            _ => None,
        })
    }
}

impl<'a> Explainer<'a> {
    pub(crate) fn steps(self, attribution: &Attribution) -> Vec<Step<'a>> {
        let mut steps =
            Steps { explainer: self, causes: self.blocks_of(&attribution.causes), all: Vec::new() };
        // First, because a fault can begin at the same instant.
        steps.grant();
        steps.faults(attribution);
        steps.handover();
        steps.protections();
        steps.holder();
        steps.stale_read();
        steps.missing_read();
        steps.writes();
        steps.counted_writes();
        steps.overwrite();
        steps.late_renewal();
        steps.foreign_release();
        steps.requeue();
        steps.dead_letter();
        steps.other_workers();
        steps.second_acquire();
        steps.mechanisms();
        steps.followed();
        steps.missing_votes();
        steps.unused_grant();
        steps.logs();
        steps.merge_new_leader();
        steps.separate_takeover();
        if attribution.is_tested {
            steps.delay_of_takeover();
        }
        steps.readings();
        steps.merge_faults();
        steps.end_with_focus();
        steps.separate_grants();
        steps.close_gaps();
        steps.fates_of_tokens();
        steps.all
    }
}

/// Returns the most important steps in order of time.
pub fn listed<'s, 'a>(steps: &'s [Step<'a>]) -> Vec<&'s Step<'a>> {
    listed_places(steps).into_iter().map(|place| &steps[place]).collect()
}

fn listed_places(steps: &[Step<'_>]) -> Vec<usize> {
    let mut all: Vec<_> = steps.iter().enumerate().filter(|(_, step)| step.rank != Rank::Unlisted).collect();
    kernel::order::by_key(&mut all, |(place, step)| (step.rank, *place));
    let wanted = all.iter().filter(|(_, step)| step.rank != Rank::Filler).count();
    // Faults that share a step each have a block, so they leave the picture no more room for fillers.
    let further_faults = all.iter().map(|(_, step)| step.further_faults).sum();
    all.truncate(wanted.clamp(FILLED.saturating_sub(further_faults), STEPS_MAX));
    kernel::order::by_key(&mut all, |(place, step)| (step.fact.at, *place));
    all.into_iter().map(|(place, _)| place).collect()
}

/// Collects the steps. Each module adds those of one subject.
struct Steps<'a> {
    explainer: Explainer<'a>,
    /// The faults among the causes.
    causes: Vec<&'a Block>,
    all: Vec<Step<'a>>,
}

impl<'a> Steps<'a> {
    fn add_fact(&mut self, rank: Rank, fact: Fact<'a>) -> &mut Step<'a> {
        let (index, subject) = (self.all.len(), StepSubject::Process);
        self.all.push(Step {
            fact,
            joined: Vec::new(),
            check: None,
            reading: None,
            delay: None,
            gap: None,
            log_event: None,
            token: None,
            subject,
            group: None,
            is_link: false,
            further_faults: 0,
            rank,
        });
        &mut self.all[index]
    }

    fn add(&mut self, rank: Rank, at: SimTime, process: ProcessId, event: Event<'a>) -> &mut Step<'a> {
        self.add_fact(rank, Fact { at, process, event })
    }

    fn add_lease(&mut self, rank: Rank, fact: Fact<'a>, lease: &Lease) -> &mut Step<'a> {
        let index = self.explainer.facts.leases.iter().position(|other| std::ptr::eq(other, lease));
        let step = self.add_fact(rank, fact);
        step.subject = index.map_or(StepSubject::Process, StepSubject::Lease);
        step
    }

    fn add_write(&mut self, rank: Rank, event: Event<'a>, write: &Write) -> &mut Step<'a> {
        let index = self.explainer.facts.writes.iter().position(|other| std::ptr::eq(other, write));
        let step = self.add(rank, write.at, write.worker, event);
        step.subject = index.map_or(StepSubject::Process, StepSubject::Write);
        step
    }

    /// Adds a fact of the full verdict that is no step of the focus.
    fn add_link(&mut self, fact: Option<Fact<'a>>) {
        if let Some(fact) = fact {
            self.add_fact(Rank::Unlisted, fact).is_link = true;
        }
    }

    fn last_instant(&self) -> SimTime {
        let listed = self.all.iter().filter(|step| step.rank != Rank::Unlisted);
        listed.map(|step| step.fact.at).max().unwrap_or_default()
    }
}
