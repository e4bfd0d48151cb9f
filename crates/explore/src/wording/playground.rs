//! The judgement of an attempt in the playground, in words.

use document::text::rounded_length;
use kernel::Span;

use super::counterexample::{IDEMPOTENT, runs};
use crate::{Attempt, AttemptOutcome};

impl Attempt {
    /// Returns the run that defeats the attempt as an instruction, or what the attempt has withstood.
    pub fn sentence(&self) -> String {
        let all = Self::CUSTOMERS;
        let tried = runs(self.search.as_ref().map_or(0, |search| search.result.runs));
        match self.outcome {
            AttemptOutcome::Incomplete(charged) => {
                format!("Even without a fault, the job charges only {charged} of its {all} customers.")
            }
            AttemptOutcome::StopsAfterCrash(charged) => {
                format!("If the holder crashes, the job charges only {charged} of its {all} customers.")
            }
            AttemptOutcome::ChargedTwice => match &self.instruction {
                Some(instruction) => format!("{instruction} Then a customer is charged twice."),
                None => "A customer is charged twice.".to_owned(),
            },
            AttemptOutcome::Unknown => "The search could judge none of its runs.".to_owned(),
            AttemptOutcome::Repaired => format!(
                "In {tried}, no fault made two workers charge a customer twice. After a crash of the holder, the job still gets done."
            ),
        }
    }

    /// Returns sentences about what the search has tried; empty unless the attempt is a repair.
    pub fn tried(&self) -> Vec<String> {
        match &self.search {
            Some(search) if self.outcome == AttemptOutcome::Repaired => {
                let unjudged = search.result.unjudged.iter();
                let unjudged = unjudged
                    .map(|(why, number)| format!("{} did not settle: {}.", runs(*number), why.text()));
                let long = format!("A holder was paused for up to {}.", rounded_length(self.longest_pause));
                search.result.limits().into_iter().chain(unjudged).chain([long]).collect()
            }
            Some(_) | None => Vec::new(),
        }
    }

    /// Returns sentences about what a repair does not prevent; empty for any other attempt.
    pub fn remaining(&self) -> Vec<String> {
        let Some(search) = self.search.as_ref() else { return Vec::new() };
        if self.outcome != AttemptOutcome::Repaired {
            return Vec::new();
        }
        let mut sentences = Vec::new();
        if search.repeats_write {
            sentences.push(format!("A holder that gets no answer in time sends its charge again, and the store applies both. {IDEMPOTENT}"));
        }
        for store in self.document.scenario().iter().flat_map(|scenario| &scenario.store) {
            if let Some(keys) = store.idempotency.as_ref().filter(|keys| !keys.never_expires()) {
                let (name, retention) = (&store.name, rounded_length(keys.retention.0));
                sentences.push(format!("{name} forgets a key after {retention}. A request that is later than that is a second charge."));
            }
        }
        if self.other_violations > 0 {
            sentences.push(format!(
                "In {}, safety was violated without a second charge, for example by a lost grant or a stale write.",
                runs(self.other_violations)
            ));
        }
        if self.idle_after_crash > Span::ZERO {
            sentences.push(format!(
                "After the crashes that were tried, nobody worked for up to {}.",
                rounded_length(self.idle_after_crash)
            ));
        }
        sentences.push("Longer faults, two faults at once and drifting clocks were not tried.".to_owned());
        sentences
    }
}
