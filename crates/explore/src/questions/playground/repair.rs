//! Judges an attempt to repair the playground's system.

use document::{Document, Problems};
use kernel::Span;
use scenario::Trial;
use scenario::facts::{Facts, WriteKind};

use crate::kit::catalogue::{Entry, Role};
use crate::kit::new_fault::Form;
use crate::kit::violation::Sought;
use crate::questions::counterexample::{Bounds, CounterexampleSearch, SearchAnswer};

/// Result of an attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AttemptOutcome {
    /// Even without a fault, only this many customers are charged.
    Incomplete(usize),
    /// Only this many customers are charged after a crash of the holder.
    StopsAfterCrash(usize),
    /// A customer is charged twice.
    ChargedTwice,
    /// The search has found nothing, but could not judge its runs, or is not over.
    Unknown,
    Repaired,
}

/// An attempt with its judgement.
#[derive(Clone, Debug)]
pub struct Attempt {
    pub outcome: AttemptOutcome,
    /// The document of the run that defeats the attempt; without such a run, the document without faults.
    pub document: Document,
    /// Id of the fault in that run.
    pub fault: Option<String>,
    /// The longest pause that was tried.
    pub(crate) longest_pause: Span,
    /// The search for a second charge, if the attempt has passed the other checks.
    pub(crate) search: Option<SearchAnswer>,
    /// Longest time without work after a crash of the holder.
    pub(crate) idle_after_crash: Span,
}

impl Attempt {
    /// Number of customers that the job must charge.
    pub(crate) const CUSTOMERS: usize = 4;
}

/// Checks that the job gets done, also after a crash of the holder, and then searches for a fault that gets a customer
/// charged twice. The document's own faults are removed.
#[derive(Debug)]
pub struct RepairSearch {
    attempt: Attempt,
    search: Option<CounterexampleSearch>,
}

impl RepairSearch {
    /// Starts a search. Simulates the run without faults, and those with a crash.
    ///
    /// # Errors
    /// If the document is invalid.
    pub fn new(document: &Document) -> Result<Self, Problems> {
        let mut calm = document.clone();
        // A run that defeats the attempt can be anywhere, so the story's time range goes too.
        for key in ["fault", "focus"] {
            if calm.at(key).is_some() {
                calm.remove(key)?;
            }
        }
        let scenario = calm.scenario()?;
        let (_, facts) = Trial::new(&scenario).settle_with_facts();
        let mut attempt = Attempt {
            outcome: AttemptOutcome::Unknown,
            document: calm.clone(),
            fault: None,
            longest_pause: Span::ZERO,
            search: None,
            idle_after_crash: Span::ZERO,
        };
        if customers_charged(&facts) < Attempt::CUSTOMERS {
            attempt.outcome = AttemptOutcome::Incomplete(customers_charged(&facts));
            return Ok(Self { attempt, search: None });
        }
        let hits_one_process = |entry: &Entry| entry.role != Role::Servers;
        let kinds = Bounds::default().kinds;
        let search =
            CounterexampleSearch::for_one_fault(&calm, &kinds, Sought::Duplicates, &hits_one_process)?;
        let survey = search.survey();
        attempt.longest_pause = survey.lengths.longest;
        let is_death = |entry: &&Entry| {
            (entry.role, entry.fault.form, entry.fault.length) == (Role::Holder, Form::Crash, None)
        };
        for entry in survey.entries.iter().filter(is_death) {
            for (crashed, id) in
                survey.first_starts(entry).filter_map(|at| entry.fault.alone_in(&survey.calm, at))
            {
                let (run, facts) = Trial::new(&crashed.scenario()?).settle_with_facts();
                attempt.idle_after_crash = attempt.idle_after_crash.max(run.longest_idle);
                if customers_charged(&facts) < Attempt::CUSTOMERS {
                    attempt.outcome = AttemptOutcome::StopsAfterCrash(customers_charged(&facts));
                    (attempt.document, attempt.fault) = (crashed, Some(id));
                    return Ok(Self { attempt, search: None });
                }
            }
        }
        Ok(Self { attempt, search: Some(search) })
    }

    /// Returns the repair in a document: the document without the story's expectations, and without what an attack changes.
    pub fn subject(document: &Document) -> Document {
        let (mut subject, story) = (document.clone(), super::story());
        // These edits fail only if there is nothing to remove.
        for key in ["fault", "expect"] {
            let _ = subject.remove(key);
        }
        for key in ["duration", "focus"] {
            let _ = story.at(key).map(|value| subject.set_value(key, value.clone()));
        }
        subject
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.search.as_mut().is_none_or(|search| search.advance(runs))
    }

    /// Returns the used part of the budget, from 0 to 1.
    pub fn progress(&self) -> f64 {
        self.search.as_ref().map_or(1.0, CounterexampleSearch::progress)
    }

    /// Returns the judgement. It is [`AttemptOutcome::Repaired`] only when the search is over.
    pub fn result(&self) -> Attempt {
        let mut attempt = self.attempt.clone();
        let Some(search) = &self.search else { return attempt };
        let answer = search.answer();
        let is_judged = answer.result.judged > 0 && answer.covered.is_complete;
        if let Some(found) = &answer.result.found {
            attempt.outcome = AttemptOutcome::ChargedTwice;
            (attempt.document, attempt.fault) = (found.document.clone(), found.faults.first().cloned());
        } else if is_judged {
            attempt.outcome = AttemptOutcome::Repaired;
        }
        Attempt { search: Some(answer), ..attempt }
    }

    /// Returns a document in whose run the store rejects a charge or recognizes its key, and nothing is damaged, with the
    /// id of its fault. Simulates pauses of the holder and of the store to find it.
    pub fn stopped_attack(&self) -> Option<(Document, String)> {
        super::stopped_attack::find(&self.attempt.document, self.search.as_ref()?.survey())
    }
}

/// Returns the customer whom a request charges.
pub(super) const fn customer(kind: WriteKind) -> Option<u32> {
    match kind {
        WriteKind::Item { item, effects: 1.. } => Some(item),
        _ => None,
    }
}

fn customers_charged(facts: &Facts) -> usize {
    let accepted = facts.writes.iter().filter(|write| write.accepted);
    let mut all: Vec<u32> = accepted.filter_map(|write| customer(write.kind)).collect();
    kernel::order::by_key(&mut all, |customer| *customer);
    all.dedup();
    all.len()
}
