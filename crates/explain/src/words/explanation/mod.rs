//! Puts the causes and the steps of a run into words.

mod cause_line;
mod causes;
mod clocks;
mod facts;
mod writes;

use document::model::FaultKind;
use document::text::instant;
use judge::assessment::{Assessor, Finding};
use judge::facts::Clocks;

use super::events::Headline;
use super::sentence::Phrase;
use super::verdict::headline;
use super::wait::WaitWords;
use crate::account::Account;
use crate::candidates::Candidate;
use crate::explainer::Explainer;
use crate::steps::{Event, LogEvent, Step, StepSubject};

/// Words for the explanation of one run.
#[derive(Clone, Copy)]
pub struct Narrator<'a> {
    run: &'a Explainer<'a>,
}

/// Returns the headline with the causes that the trace alone suggests.
pub fn estimated_headline(assessor: &Assessor<'_>) -> Headline {
    let assessment = assessor.assessment();
    let findings = assessor.findings(assessment);
    let clocks = Clocks::default();
    let explainer = Explainer::new(assessor, None, &clocks, assessment, &findings);
    Narrator::new(&explainer).headline(&Account::new(&explainer, explainer.estimate()))
}

impl<'a> Narrator<'a> {
    pub fn new(run: &'a Explainer<'a>) -> Self {
        Self { run }
    }

    pub fn headline(self, account: &Account<'_>) -> Headline {
        let Explainer { assessor, assessment, findings, .. } = *self.run;
        let because = self.because(&account.attribution.named(), &account.steps);
        Headline { because, ..headline(assessor, assessment, findings, account.wait.as_ref()) }
    }

    /// See `scenario::FocusStep::text`.
    pub fn step(self, step: &Step<'_>) -> String {
        let is_fault = matches!(step.fact.event, Event::Faults(_) | Event::WrongClock(_));
        let separator = if is_fault { "; " } else { ", and " };
        let first = match &step.check {
            Some(check) => self.checked_write(check, &step.fact, step.reading),
            None => self.fact_with_clock(&step.fact, step.reading),
        };
        let joined = step.joined.iter().fold(first, |all, next| all.join(separator, &self.fact(next)));
        let delay = step.delay.map(|(idle, reason)| WaitWords { run: self.run.assessor, idle }.text(reason));
        let before = step.gap.map(|gap| self.gap(gap)).or(delay).map(|text| format!("Before that, {text}."));
        let total = step.group.as_ref().and_then(|group| writes::total(self.run, group, step.fact.process));
        let commit = matches!(step.log_event, Some(LogEvent::Committed { .. }))
            .then(|| "The grant had waited until a majority had its entry.".to_owned());
        let token = step.token.map(|fate| self.token_fate(fate));
        let sentences = [Some(joined.sentence()), self.crash_in_pause(step), before, token.or(commit), total];
        sentences.into_iter().flatten().collect::<Vec<_>>().join(" ")
    }

    /// Says that the paused process of a step has crashed, and so did not resume when its pause ended.
    fn crash_in_pause(self, step: &Step<'_>) -> Option<String> {
        let (run, process) = (self.run, step.fact.process);
        let StepSubject::Fault(fault) = step.subject else { return None };
        let pause = run.facts.block(fault).filter(|block| run.kind(block) == FaultKind::Pause)?;
        let interval = run.interval(pause);
        let during =
            run.facts.blocks_at(process, run.topology.host_of(process), interval.from, interval.until?);
        let mut crashes = during.filter(|block| run.kind(block).is_crash());
        let crash = crashes.find(|crash| interval.from < crash.from && Some(crash.from) < interval.until)?;
        Some(format!("{} crashed during that pause, at {}.", run.name(process), instant(crash.from)))
    }

    /// Describes a cause, without a full stop.
    pub fn setting(self, cause: &Candidate) -> String {
        self.cause(cause.at, &cause.what).to_string()
    }

    /// Joins the causes and the steps that link them to the finding, in order of time.
    fn because(self, causes: &[Candidate], steps: &[Step<'_>]) -> String {
        struct Clause {
            at: kernel::SimTime,
            text: Phrase,
            is_fault: bool,
        }
        let causes = if self.run.finding == Finding::Nothing { &[] } else { causes };
        let blocks = self.run.blocks_of(causes);
        let is_told = |cause: &Candidate| {
            self.run.block_of(cause).is_some_and(|block| self.run.continues(block, &blocks))
        };
        let rest = self.run.rest_of_outage(&blocks).into_iter();
        let rest = rest.map(|block| Clause { at: block.from, text: self.fault(block), is_fault: true });
        let causes = causes.iter().filter(|cause| !is_told(cause)).map(|cause| Clause {
            at: cause.at,
            text: self.cause(cause.at, &cause.what),
            is_fault: cause.is_fault(),
        });
        let link = |at, text| Clause { at, text, is_fault: false };
        let links = match self.run.deciding_read() {
            // That the read is stale implies the handover before it.
            Some(read) => vec![link(read.at, self.stale_read(read))],
            None => {
                let links = steps.iter().filter(|step| step.is_link);
                links.map(|step| link(step.fact.at, self.fact(&step.fact))).collect()
            }
        };
        let mut clauses: Vec<_> = causes.chain(rest).chain(links).enumerate().collect();
        kernel::order::by_key(&mut clauses, |(place, clause)| (clause.at, *place));

        let name = self.run.subject.worker.map_or("", |worker| self.run.name(worker));
        // "it" is clear only after a clause whose subject is the same worker.
        let mut follows_worker = false;
        let parts = clauses.into_iter().map(|(_, Clause { text, is_fault, .. })| {
            let part = if follows_worker && !is_fault { text.with_pronoun(name) } else { text.clone() };
            follows_worker = text.is_by(name);
            part
        });
        parts.reduce(|all, next| all.join("; ", &next)).map_or_else(String::new, |all| all.sentence())
    }
}
