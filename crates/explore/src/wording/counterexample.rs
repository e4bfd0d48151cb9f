//! The result of a search for counterexamples in words.

use std::fmt;

use document::model::{FaultKind, Scenario};
use document::product::Evidence;
use document::text::{count, exact_time, join_words, rounded_length};
use kernel::SimTime;
use scenario::{Availability, simulate, topology};

use super::faults::{limits, retry_advice, retry_effect};
use super::instruction::fault_instructions;
use crate::kit::catalogue::SERVER_PAUSE_MAX;
use crate::questions::counterexample::{
    Coverage, Disruption, SearchAnswer, SearchEnd, SearchResult, SearchScope,
};

impl SearchAnswer {
    /// Returns the answer in a sentence or two. The [instruction](Self::instruction) follows it.
    pub fn sentence(&self) -> String {
        match self
            .scenario
            .as_ref()
            .and_then(|scenario| limits(scenario, &Evidence::with_faults(scenario, &self.result.scope.kinds)))
        {
            Some(limits) if !self.has_flaw => format!("{} {limits}", self.finding()),
            _ => self.finding(),
        }
    }

    /// Returns the faults that were found, in terms of the listing: "Pause A between the check (line 5) and the write (line 6)
    /// for 12 s." Simulates their run once more.
    pub fn instruction(&self) -> Option<String> {
        let document = &self.result.found.as_ref()?.document;
        fault_instructions(document, &simulate(&document.scenario().ok()?))
    }

    fn finding(&self) -> String {
        let result = &self.result;
        if let Some(found) = result.found.as_ref().filter(|_| !self.has_flaw) {
            let effect = if found.verdict.duplicates > 0 {
                "the store applies both"
            } else {
                "the late copy replaces its newer value"
            };
            format!(
                "No flaw of the lock or the fence found in {}. But a holder that gets no answer in time sends its write \
                 again, and {effect}. {}",
                result.sample(),
                retry_advice(found.verdict.duplicates > 0)
            )
        } else if result.found.is_none() && !self.gets_work_done {
            "Unknown: the program gets no work done even without a fault, so its runs show nothing about safety."
                .to_owned()
        } else if self.is_unknown() && result.judged > 0 {
            let reason = if self.has_covered_each_fault() {
                "a real system may have one"
            } else {
                "the search ended before it had covered each fault"
            };
            format!("Unknown: no safety violation in {}, but {reason}.", runs(result.runs))
        } else {
            result.sentence()
        }
    }

    /// Returns sentences about the other findings and the limits of the search.
    pub fn notes(&self) -> Vec<String> {
        let mut notes = self.result.notes();
        if !self.has_flaw {
            notes.insert(0, self.covered.text());
        }
        if self.has_only_repeated_write() {
            notes.extend(self.result.limits());
        } else if let Some(run) = &self.retry {
            let has_duplicates = run.duplicates > 0;
            notes.insert(
                0,
                format!(
                    "Separately, a holder's own retry {}. {}",
                    retry_effect(has_duplicates),
                    retry_advice(has_duplicates)
                ),
            );
        }
        if self.has_flaw {
            notes.push("The search stops at the first flaw, so search again after a repair.".to_owned());
        }
        notes
    }

    const fn has_only_repeated_write(&self) -> bool {
        self.result.found.is_some() && !self.has_flaw
    }
}

impl fmt::Display for SearchScope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kinds: Vec<String> = self.kinds.iter().map(|kind| kind.text().plural.to_owned()).collect();
        write!(f, "The search covers {}", join_words(&kinds, "and"))?;
        if let Some(longest) = self.lengths.iter().max() {
            write!(f, " of up to {}", rounded_length(*longest))?;
        }
        write!(
            f,
            " that start in the first {}, at most {} in a run, without the scenario's own faults.",
            rounded_length(self.last_start),
            self.faults
        )?;
        let most = SERVER_PAUSE_MAX;
        if self.kinds.contains(&FaultKind::Pause) && self.lengths.iter().any(|length| *length > most) {
            write!(f, " Servers are paused for at most {}.", rounded_length(most))?;
        }
        Ok(())
    }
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
    /// Returns the answer in a sentence or two.
    pub fn sentence(&self) -> String {
        let all = runs(self.runs);
        let unjudged: u64 = self.unjudged.iter().map(|(_, runs)| runs).sum();
        match (&self.found, self.concurrent()) {
            (Some(found), None) => match found.faults.len() {
                0 => "The scenario violates safety without faults.".to_owned(),
                1 => format!("This fault violates safety, found in {all}:"),
                _ => format!("These faults violate safety together, found in {all}:"),
            },
            (_, Some(found)) => format!(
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
                    format!("No safety violation found in {}{but}.", self.sample())
                } else {
                    format!(
                        "No two workers worked at once in {all}{but}. The scenario has no store, so damage is not modelled."
                    )
                }
            }
        }
    }

    /// Returns the number of runs, and says if the search had more to try.
    fn sample(&self) -> String {
        let rest =
            if self.end == SearchEnd::Complete { "" } else { " (a sample; more faults were left to try)" };
        format!("{}{rest}", runs(self.runs))
    }

    /// Returns sentences about the other findings and the limits of the search.
    pub fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        if self.found.as_ref().is_some_and(|found| !found.is_reduced) {
            notes.push("The search ended early: fewer or shorter faults may be enough.".to_owned());
        }
        for (why, number) in &self.unjudged {
            notes.push(format!("{} did not settle: {}.", runs(*number), scenario::unsettled_reason(*why)));
        }
        for Disruption { availability, runs: number, first } in &self.disruptions {
            let what = match availability {
                Availability::NoProgress => "The work made no progress",
                Availability::Stuck => "The lock was stuck",
                Availability::Lost | Availability::Ok => "A holder lost its lock",
            };
            let first = first.as_ref().and_then(faults_of).unwrap_or_else(|| "no fault".to_owned());
            notes.push(format!("{what} in {}, first with {first}.", runs(*number)));
        }
        if self.found.is_none() {
            notes.extend(self.limits());
        }
        notes
    }

    /// Returns sentences about what the search has tried.
    pub(super) fn limits(&self) -> Vec<String> {
        let mut notes = Vec::new();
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

/// Names the faults of a scenario with their times, if it has any.
fn faults_of(scenario: &Scenario) -> Option<String> {
    let (topology, _) = topology::plan(scenario);
    let mut texts = Vec::new();
    for fault in &topology.faults {
        let start = fault.at.unwrap_or_default().since(SimTime::ZERO);
        let lasts = fault.span.map_or_else(String::new, |span| format!(" for {}", rounded_length(span)));
        texts.push(format!("{} at {}{lasts}", fault.noun(), exact_time(start)));
    }
    (!texts.is_empty()).then(|| join_words(&texts, "and"))
}

pub(super) fn runs(number: u64) -> String {
    several(number, "run")
}

fn several(number: u64, noun: &str) -> String {
    format!("{} {noun}{}", count(number), if number == 1 { "" } else { "s" })
}
