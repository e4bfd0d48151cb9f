//! Runs of a scenario without some candidates. They share the budget of one simulation.

use std::rc::Rc;

use kernel::{SimTime, Span};

use super::Explainer;
use super::candidates::{Candidate, Removal};
use super::outcome::Outcome;
use super::roles::Course;
use crate::judge::assessment::{Assessor, Finding, Findings};
use crate::judge::facts::Ending;
use crate::judge::trial::{Judged, Trial};
use crate::judge::verdict::Verdict;
use crate::present::run::Simulation;

/// The values of a run by which it is compared with another.
pub(super) struct TrialResult {
    pub(super) findings: Findings,
    /// The `lead` and the `outage`.
    pub(super) summary: String,
    /// Sentence about the first finding.
    pub(super) lead: String,
    /// Sentence about a failure of availability that is not the first finding.
    pub(super) outage: Option<String>,
    pub(super) verdict: Verdict,
    pub(super) course: Course,
    /// True if nobody works under a wanted lock at the end.
    pub(super) ends_idle: bool,
    /// True if the run ends too early for its summary to name a finding.
    pub(super) is_open: bool,
    pub(super) longest_idle: Span,
    /// True if the longest time without work lasts until the end.
    stays_idle: bool,
    has_loss: bool,
}

impl TrialResult {
    fn of(assessor: &Assessor<'_>) -> Rc<Self> {
        let assessment = assessor.assessment();
        let findings = assessor.findings(assessment);
        let (lead, outage) = (assessor.summary(findings.first(), assessment), assessor.outage(&findings));
        let is_open = assessment.unsettled.is_some() && !findings.first().is_final();
        Rc::new(Self {
            summary: outage.as_ref().map_or_else(|| lead.clone(), |outage| format!("{lead} {outage}")),
            lead,
            outage,
            findings,
            verdict: assessor.verdict,
            course: Course::of(&assessor.activity),
            ends_idle: assessor.ends_idle(),
            is_open,
            longest_idle: assessor.longest_idle(),
            stays_idle: assessor
                .longest_idle_period()
                .is_some_and(|(_, _, until)| until == assessor.activity.end),
            has_loss: assessor.losses().next().is_some(),
        })
    }

    pub(super) fn finding(&self) -> Finding {
        self.findings.first()
    }

    /// Returns true if the other run has the first finding too, but less of it.
    pub(super) fn exceeds(&self, other: &Self) -> bool {
        match self.finding() {
            Finding::Stuck | Finding::Takeover => other.longest_idle < self.longest_idle,
            finding => (1..self.findings.size(finding)).contains(&other.findings.size(finding)),
        }
    }

    /// Returns the `longer` run if it shows something new, and else this one.
    pub(super) fn or_news_of<'a>(&'a self, longer: &'a Self) -> &'a Self {
        if longer.is_worse_than(self) || (self.is_open && !longer.is_open) { longer } else { self }
    }

    pub(super) fn is_worse_than(&self, other: &Self) -> bool {
        // The other run's loss is no finding if its holder was paused, but it is a loss all the same.
        let is_shared_loss = self.finding() == Finding::Lost && other.has_loss;
        self.finding().is_worse_than(other.finding()) && !is_shared_loss
    }
}

pub(super) struct Trials<'a> {
    pub(super) explainer: &'a Explainer<'a>,
    /// The run that is explained.
    pub(super) own: Rc<TrialResult>,
    /// Removal of each candidate.
    removals: Vec<Removal>,
    /// Results by the candidates that were left out.
    known: Vec<(Vec<usize>, Rc<TrialResult>)>,
    /// Simulations without one fault, by its candidate, that can still be continued.
    unfinished: Vec<(usize, Trial)>,
    /// Result of the explained run after it has settled, if that was needed.
    pub(super) settled: Option<Judged>,
    budget: u64,
}

impl<'a> Trials<'a> {
    pub(super) fn new(explainer: &'a Explainer<'a>, candidates: &[Candidate]) -> Self {
        let own = TrialResult::of(explainer.assessor);
        let removals = candidates.iter().map(|candidate| candidate.removal).collect();
        Self {
            explainer,
            known: vec![(Vec::new(), own.clone())],
            own,
            removals,
            unfinished: Vec::new(),
            settled: None,
            budget: Simulation::STEPS_MAX,
        }
    }

    /// Returns the run without the candidates with these indices; `None` if the budget is spent.
    pub(super) fn without(&mut self, candidates: &[usize]) -> Option<Rc<TrialResult>> {
        if let Some((_, result)) = self.known.iter().find(|(known, _)| known == candidates) {
            return Some(result.clone());
        }
        let mut trial = self.start(candidates)?;
        self.advance(&mut trial, |trial| trial.run_until(SimTime::NEVER));
        let result = trial.assess(TrialResult::of)?;
        if let [index] = *candidates
            && matches!(self.removals[index], Removal::Fault(_))
            && !result.finding().is_unsafe()
        {
            self.unfinished.push((index, trial));
        }
        self.known.push((candidates.to_vec(), result.clone()));
        Some(result)
    }

    /// Continues such a run until it has settled. Returns the `plain` one if that has damage; `None` if the budget is spent.
    pub(super) fn settled_without(
        &mut self,
        candidates: &[usize],
        plain: &Rc<TrialResult>,
    ) -> Option<Rc<TrialResult>> {
        if plain.finding().is_unsafe() {
            return Some(plain.clone());
        }
        let kept = self.unfinished.iter().position(|(index, _)| candidates == [*index]);
        let kept = kept.map(|place| self.unfinished.swap_remove(place).1);
        let mut trial = kept.or_else(|| self.start(candidates))?;
        let judged = self.advance(&mut trial, Trial::run_until_settled);
        let settled = trial.assess(TrialResult::of);
        if candidates.is_empty() && settled.is_some() {
            self.settled = Some(judged);
        }
        settled
    }

    fn start(&self, candidates: &[usize]) -> Option<Trial> {
        if self.budget == 0 {
            return None;
        }
        let mut scenario = self.explainer.scenario.clone();
        for index in candidates {
            self.removals[*index].apply(&mut scenario, self.explainer.topology);
        }
        Some(Trial::new(&scenario))
    }

    /// Runs a trial at the cost of the common budget.
    fn advance<T>(&mut self, trial: &mut Trial, run: fn(&mut Trial) -> T) -> T {
        let before = trial.steps();
        trial.allow_steps(self.budget);
        let result = run(trial);
        self.budget = self.budget.saturating_sub(trial.steps() - before);
        result
    }

    /// Returns true if the outcome is a time without work, and another run has one that is at least as bad.
    pub(super) fn is_idle_as_long(&self, other: &TrialResult) -> bool {
        self.explainer.outcome == Outcome::Stuck
            && other.longest_idle >= self.own.longest_idle
            && (other.stays_idle || !self.own.stays_idle)
    }

    /// Returns true if another run has the outcome too, with at least half of each number.
    pub(super) fn remains(&self, other: &TrialResult) -> bool {
        let Explainer { finding, outcome, subject, .. } = *self.explainer;
        let own = &self.own;
        let remains = |finding| own.findings.remains_in(&other.findings, finding);
        if own.is_worse_than(other) {
            return false;
        }
        match outcome {
            Outcome::Anomaly => {
                let is_by_stale_write = subject.write.is_some_and(|write| write.stale);
                // Which of the stale writes meet newer data is a matter of chance.
                let has_finding = finding == Finding::Corruption || remains(finding);
                let is_by_lost_grant = matches!(subject.ended(), Some((_, Ending::Forgotten)));
                has_finding
                    && (!is_by_stale_write || remains(Finding::StaleAccepted))
                    && (!is_by_lost_grant || remains(Finding::LostGrant))
            }
            Outcome::Lost => {
                other.has_loss && other.verdict.concurrent_work >= own.verdict.concurrent_work.scaled(1, 2)
            }
            // A clearly different time is another outage, with other causes.
            Outcome::Stuck => {
                let similar = own.longest_idle.scaled(9, 10)..=own.longest_idle.scaled(11, 10);
                other.stays_idle == own.stays_idle && similar.contains(&other.longest_idle)
            }
            Outcome::Uneventful => match (subject.worker, subject.ended()) {
                (Some(worker), Some((_, ending))) if ending != Ending::Released => {
                    other.course.has_ending(worker, ending)
                }
                _ => subject.lost().is_none() || other.has_loss,
            },
            Outcome::ConcurrentWork
            | Outcome::Overlap
            | Outcome::StaleRejected
            | Outcome::StaleReplayed
            | Outcome::LateWrite
            | Outcome::FailedAttempts
            | Outcome::Abandoned(_) => remains(finding),
        }
    }
}
