//! The result of a search for counterexamples.

use document::model::{FaultKind, Scenario};
use document::product::Evidence;
use document::{Document, ValueChange};
use kernel::Span;
use scenario::{Availability, Unsettled, Verdict};

use crate::kit::claim::{Basis, Claim, Scope, Statement, Varied};
use crate::kit::covered::Covered;
use crate::kit::outcome::{Failure, Outcome};

/// A [`SearchResult`] with its meaning for the workers' program.
#[derive(Clone, Debug)]
pub struct SearchAnswer {
    pub result: SearchResult,
    /// True if the faults that were found show a flaw of the lock or the fence, and not only a repeated write.
    pub has_flaw: bool,
    /// True if some run has damage because a holder repeats its own write: both copies take effect, or the late one replaces a
    /// newer value.
    pub repeats_write: bool,
    /// False if the program gets no work done even without a fault.
    pub gets_work_done: bool,
    /// Verdict of the first run with a repeated write.
    pub(crate) retry: Option<Verdict>,
    /// Number of runs with a violation that is not sought.
    pub(crate) other_violations: u64,
    /// The examined scenario.
    pub(crate) scenario: Option<Scenario>,
    /// The single faults.
    pub(crate) covered: Covered,
}

impl SearchAnswer {
    /// Returns true if each single fault has had its first round of runs.
    pub const fn has_covered_each_fault(&self) -> bool {
        self.covered.is_complete
    }

    /// Returns true if the model leaves out something that could do damage with the faults of the search.
    pub fn is_left_open(&self) -> bool {
        let kinds = &self.result.scope.kinds;
        self.scenario.as_ref().is_some_and(|scenario| Evidence::with_faults(scenario, kinds).is_open())
    }

    /// Returns true if the search has found nothing, and cannot say that there is nothing.
    pub fn is_unknown(&self) -> bool {
        self.result.found.is_none()
            && (self.result.judged == 0 || !self.has_covered_each_fault() || self.is_left_open())
    }
}

/// Result of a search for counterexamples.
#[derive(Clone, Debug)]
pub struct SearchResult {
    pub found: Option<Counterexample>,
    /// Number of simulations.
    pub runs: u64,
    pub covered: Coverage,
    pub(super) is_concurrent: bool,
    /// Number of runs that settled or did harm. Runs that plan or reduce faults do not count. 0 if nothing was
    /// found in a program that gets no work done.
    pub judged: u64,
    /// Numbers of runs that did neither, by reason.
    pub unjudged: Vec<(Unsettled, u64)>,
    pub(crate) disruptions: Vec<Disruption>,
    pub scope: SearchScope,
    pub end: SearchEnd,
}

/// Judged runs whose availability was the same, and not `ok`.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Disruption {
    pub availability: Availability,
    pub runs: u64,
    /// The first such run.
    pub first: Option<Scenario>,
}

/// Reason for which a search ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SearchEnd {
    /// It found harm and reduced its faults, or has nothing left to try.
    Complete,
    /// It spent its budget of runs.
    Runs,
    /// It spent its budget of steps.
    Steps,
    /// It is not over.
    Interrupted,
}

impl SearchEnd {
    /// Returns the name that reports use.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Complete => "complete",
            Self::Runs => "runs",
            Self::Steps => "steps",
            Self::Interrupted => "interrupted",
        }
    }
}

/// Faults among which a search chooses.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SearchScope {
    pub kinds: Vec<FaultKind>,
    /// Longest lengths of faults, and sizes of clock jumps.
    pub lengths: Vec<Span>,
    pub(crate) last_start: Span,
    /// Maximum number of faults in one run.
    pub faults: usize,
    pub has_store: bool,
}

/// Faults that do harm.
#[derive(Clone, Debug)]
pub struct Counterexample {
    /// The document with these faults. Its own faults are disabled, and its duration is long enough
    /// to show the harm.
    pub document: Document,
    /// Ids of the faults. Empty if the scenario does harm without faults.
    pub faults: Vec<String>,
    pub verdict: Verdict,
    /// False if the search ended before it had removed and shortened the faults.
    pub is_reduced: bool,
}

/// Faults that a search has examined, and events that its simulations reached.
#[derive(Clone, Copy, Default, PartialEq, Debug)]
pub struct Coverage {
    /// Number of single faults that were tried: each has a kind and a target.
    pub single_faults: usize,
    /// Share of their starts whose outcome with the longest length is known, from 0 to 1.
    pub starts: f64,
    /// Number of simulations with several faults.
    pub combinations: u64,
    /// Number of simulations whose longest takeover is longer than without faults. If a holder never
    /// releases its lock, a fault can only shorten the wait of the others.
    pub takeovers: u64,
    /// Number of simulations with a write after a newer grant.
    pub late_writes: u64,
    /// Number of simulations in which a store rejected such a write.
    pub rejected_tokens: u64,
    /// Number of single faults that were not tried at any start.
    pub untried_faults: usize,
}

impl SearchResult {
    /// Returns what was found, if two workers work at once in its run and no common store judges that.
    pub fn concurrent(&self) -> Option<&Counterexample> {
        if self.is_concurrent { self.found.as_ref() } else { None }
    }

    /// Returns the claim that the faults that were found violate safety. Without them, the search claims nothing.
    pub fn claims(&self) -> Vec<Claim> {
        let claim = |found: &Counterexample, statement| {
            let of_key =
                |key: &str| Some(ValueChange { path: key.to_owned(), value: found.document.get(key)? });
            let changes: Vec<_> = ["duration", "fault"].into_iter().filter_map(of_key).collect();
            Claim::new(Scope::of(Varied::Nothing), statement, Basis::Example)
                .about(&changes)
                .shown_by(Vec::new())
        };
        let harm = self.found.iter().map(|found| claim(found, Statement::Always(Outcome::Harm)));
        harm.chain(self.concurrent().map(|found| claim(found, Statement::Shows(Failure::Damage)))).collect()
    }
}
