//! The result of a search for counterexamples, in numbers and in words.

use std::fmt;

use document::model::FaultKind;
use document::text::{count, join_words, rounded_length};
use document::{Document, ValueChange};
use kernel::Span;
use scenario::{Availability, Unsettled, Verdict};

use crate::kit::fault_choice::FaultChoice;
use crate::{Basis, Claim, Failure, Outcome, Scope, Statement, Varied};

/// Result of a search for counterexamples.
#[derive(Clone, Debug)]
pub struct SearchResult {
    pub found: Option<Counterexample>,
    /// Number of simulations.
    pub runs: u64,
    pub covered: Coverage,
    /// Faults with which two workers work at once, in a scenario without a store.
    pub concurrent: Option<Counterexample>,
    /// Number of runs that settled or did harm. Runs that plan or reduce faults do not count.
    pub judged: u64,
    /// Numbers of runs that did neither, by reason.
    pub unjudged: Vec<(Unsettled, u64)>,
    pub disruptions: Vec<Disruption>,
    pub scope: SearchScope,
    pub end: SearchEnd,
}

/// Judged runs whose availability was the same, and not `ok`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Disruption {
    pub availability: Availability,
    pub runs: u64,
    /// Faults of the first such run, in words.
    pub first: String,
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
    /// Lengths of faults and sizes of clock jumps.
    pub lengths: Vec<Span>,
    pub last_start: Span,
    /// Maximum number of faults in one run.
    pub faults: usize,
    pub has_store: bool,
}

impl fmt::Display for SearchScope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kinds: Vec<String> = self.kinds.iter().map(|kind| kind.text().plural.to_owned()).collect();
        write!(f, "The search covers {}", join_words(&kinds, "and"))?;
        if !self.lengths.is_empty() {
            let lengths: Vec<String> = self.lengths.iter().copied().map(rounded_length).collect();
            write!(f, " of {}", join_words(&lengths, "or"))?;
        }
        write!(
            f,
            " that start in the first {}, at most {} in a run, without the scenario's own faults.",
            rounded_length(self.last_start),
            self.faults
        )?;
        let most = FaultChoice::SERVER_PAUSE_MAX;
        if self.kinds.contains(&FaultKind::Pause) && self.lengths.iter().any(|length| *length > most) {
            write!(f, " Servers are paused for at most {}.", rounded_length(most))?;
        }
        Ok(())
    }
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
    /// Number of single faults that were tried: each has a kind, a target and a length.
    pub single_faults: usize,
    /// Share of their starts whose outcome is known, from 0 to 1.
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

impl fmt::Display for Coverage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "Examined {} for {} % of the start times, and {}. \
             Simulations with a longer wait for the lock: {}, with a late write: {}, with a rejected token: {}.",
            several(self.single_faults as u64, "single fault"),
            (self.starts * 100.0).floor() as u64,
            several(self.combinations, "combination"),
            count(self.takeovers),
            count(self.late_writes),
            count(self.rejected_tokens)
        )
    }
}

impl SearchResult {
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
        harm.chain(self.concurrent.iter().map(|found| claim(found, Statement::Shows(Failure::Damage))))
            .collect()
    }

    /// Returns the answer in a sentence or two.
    pub fn sentence(&self) -> String {
        let all = runs(self.runs);
        let unjudged: u64 = self.unjudged.iter().map(|(_, runs)| runs).sum();
        match (&self.found, &self.concurrent) {
            (Some(found), _) => match found.faults.len() {
                0 => "The scenario violates safety without faults.".to_owned(),
                1 => format!("This fault violates safety, found in {all}:"),
                _ => format!("These faults violate safety together, found in {all}:"),
            },
            (None, Some(found)) => format!(
                "Two workers work at once{}. They have no common store, so the damage is not modelled.",
                match found.faults.len() {
                    0 => " without any fault".to_owned(),
                    1 => " after one fault".to_owned(),
                    faults => format!(" after {faults} faults"),
                }
            ),
            _ if self.judged == 0 => "Unknown: no run could be judged.".to_owned(),
            _ => {
                let but = if unjudged > 0 {
                    format!(", but {} could not be judged", count(unjudged))
                } else {
                    String::new()
                };
                if self.scope.has_store {
                    format!("No safety violation found in {all}{but}.")
                } else {
                    format!(
                        "No two workers worked at once in {all}{but}. The scenario has no store, so damage is not modelled."
                    )
                }
            }
        }
    }

    /// Returns sentences about the other findings and the limits of the search.
    pub fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        if self.found.as_ref().or(self.concurrent.as_ref()).is_some_and(|found| !found.is_reduced) {
            notes.push("The search ended early: fewer or shorter faults may be enough.".to_owned());
        }
        for (why, number) in &self.unjudged {
            notes.push(format!("{} did not settle: {}.", runs(*number), why.text()));
        }
        for Disruption { availability, runs: number, first } in &self.disruptions {
            let what = match availability {
                Availability::NoProgress => "The work made no progress",
                Availability::Stuck => "The lock was stuck",
                Availability::Lost | Availability::Ok => "A holder lost its lock",
            };
            notes.push(format!("{what} in {}, first with {first}.", runs(*number)));
        }
        if self.found.is_some() {
            return notes;
        }
        if self.covered.single_faults > 0 {
            notes.push(self.scope.to_string());
            notes.push(self.covered.to_string());
        }
        let end = match self.end {
            SearchEnd::Complete => "The search tried all that it had planned",
            SearchEnd::Runs => "The search spent its budget of runs",
            SearchEnd::Steps => "The search spent its budget of simulation steps",
            SearchEnd::Interrupted => "The search was interrupted",
        };
        notes.push(match self.covered.untried_faults {
            0 => format!("{end}. It is a sample, not a proof."),
            untried => format!("{end}. Single faults that it did not try: {}.", count(untried as u64)),
        });
        notes
    }
}

fn runs(number: u64) -> String {
    several(number, "run")
}

fn several(number: u64, noun: &str) -> String {
    format!("{} {noun}{}", count(number), if number == 1 { "" } else { "s" })
}
