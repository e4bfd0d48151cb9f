//! The first fixes in a few words: what to do, its effect, its price, and what it does not cover.

use document::text::capitalised;

use super::fixes::{UNCHECKED, share};
use crate::kit::outcome::Failure;
use crate::questions::fixes::labels::{idle, joined};
use crate::questions::fixes::order::FIRST;
use crate::questions::fixes::{FailedRun, Fix, Fixes, Origin, Purpose};

/// A fix in a few short lines.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct RemedyLines {
    /// Imperative, with the names of the product's settings: "Raise the lease to 20 s (lockAtMostFor)".
    pub heading: String,
    pub effect: String,
    pub price: String,
    /// The most important risk that the fix adds or leaves.
    pub limit: String,
    /// Sentences about what the change needs in a real system; may be empty.
    pub precondition: String,
}

impl Purpose {
    /// Returns the name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Prevent => "prevent",
            Self::Protect => "protect",
        }
    }

    pub const fn heading(self) -> &'static str {
        match self {
            Self::Prevent => "Stop this from happening",
            Self::Protect => "Make it harmless",
        }
    }
}

impl Fixes {
    /// Number of fixes that a reader is likely to look at.
    pub const FIRST: usize = FIRST;

    /// Says in a sentence or two what goes wrong. [`Fixes::summary`] has all details.
    pub fn headline(&self) -> String {
        self.lead(false).join(" ")
    }

    /// Returns the sentences that limit the whole answer: the assumptions of an import, and what the model leaves out
    /// of a safe result.
    pub fn caveats(&self) -> Vec<String> {
        let mut sentences = self.assumed.clone();
        if self.needs_no_fix() || !self.fixes.is_empty() {
            sentences.extend(self.evidence.condition());
        }
        sentences
    }

    /// Describes a fix briefly. [`Fixes::effect_of`], [`Fixes::cost_of`] and [`Fixes::breaks_of`] have all details.
    pub fn lines_of(&self, fix: &Fix) -> RemedyLines {
        let settings: Vec<&str> = fix.remedies.iter().filter_map(|remedy| remedy.setting).collect();
        let names = if settings.is_empty() { String::new() } else { format!(" ({})", settings.join("; ")) };
        let run = self.failures.get(fix.repairs);
        let preconditions: Vec<&str> =
            fix.remedies.iter().filter_map(|remedy| remedy.kind.precondition()).collect();
        RemedyLines {
            precondition: preconditions.join(" "),
            heading: capitalised(&joined(&fix.remedies, |remedy| &remedy.action)) + &names,
            effect: run.map(|run| self.short_effect(run.failure, fix)).unwrap_or_default(),
            price: self.price(fix).unwrap_or_else(|| "Same takeover, same renewals.".to_owned()),
            limit: run.map(|run| self.short_limit(run.failure, fix)).unwrap_or_default(),
        }
    }

    fn short_effect(&self, failure: Failure, fix: &Fix) -> String {
        let noun = self.noun(failure);
        let effect = match fix.shares {
            _ if failure == Failure::Stuck => format!("In this run, nobody works for {}", idle(&fix.after)),
            _ if !fix.removes && failure == Failure::Lost => {
                "The lock is still lost, but the work resumes".to_owned()
            }
            _ if !fix.removes => format!("Less {noun}, but some remains"),
            _ if fix.is_luck => format!("No {noun} in this run, by luck"),
            Some(shares) if shares.is_free_of(failure) => {
                format!("No {noun} in {} run", if shares.proven { "any varied" } else { "any sampled" })
            }
            Some(shares) if shares.of(failure) > 0.0 => {
                format!("No {noun} here, but {} of the varied runs still have it", share(shares.of(failure)))
            }
            _ => format!("No {noun} in this run"),
        };
        let remains = [Failure::Damage, Failure::NoProgress]
            .into_iter()
            .find(|other| *other != failure && other.occurs_in(&fix.after));
        match remains.filter(|other| self.new_failure(fix) != Some(*other)) {
            Some(other) => format!("{effect}; the {} remains.", self.noun(other)),
            None if fix.removes && fix.after.verdict.lost_acks > 0 => {
                format!("{effect}; a grant is still lost.")
            }
            None => format!("{effect}."),
        }
    }

    fn short_limit(&self, failure: Failure, fix: &Fix) -> String {
        let breaks = fix.still_breaks.iter().filter(|run| run.origin != Origin::RepeatedWrite);
        let first = breaks.min_by_key(|run| {
            (run.origin != Origin::New, run.failure != failure, run.size().is_none(), run.size())
        });
        let error = fix.lint_error.map(|rule| format!(" (lint: {})", rule.name())).unwrap_or_default();
        let text = match (first, self.new_failure(fix)) {
            (Some(FailedRun { origin: Origin::New, failure, condition, .. }), _) => {
                format!("New risk: {} if {condition}", self.noun(*failure))
            }
            (_, Some(new)) => format!("New risk: {}", self.noun(new)),
            (Some(run), None) => format!("Still breaks if {}", run.condition),
            // No run has shown the risk, for example because the other worker tries only once.
            (None, None) if fix.has_unchecked_store && error.is_empty() => return UNCHECKED.to_owned(),
            (None, None) if !fix.still_breaks.is_empty() => {
                "Still breaks if the holder repeats its own write".to_owned()
            }
            (None, None) if error.is_empty() => return self.without_breaks(fix),
            (None, None) => "It has an error".to_owned(),
        };
        format!("{text}{error}.")
    }
}
