//! The playground's repairs and the judgement of an attempt, in words.

use document::text::{join_words, possessive, rounded_length};
use kernel::Span;
use scenario::Run;

use super::counterexample::runs;
use crate::questions::counterexample::SearchAnswer;
use crate::questions::playground::{Attempt, AttemptOutcome, Defeat, RepairCard, UnneededCardSearch};

impl RepairCard {
    /// Returns the name of the repair, as an instruction.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Check => "Check before the write",
            Self::LongerLease => "Take a longer lease",
            Self::Renewals => "Renew the lease",
            Self::Fence => "Add a fence",
            Self::RaiseFirst => "Raise the fence first",
            Self::Etcd => "Move the lock to etcd",
            Self::IdempotencyKey => "Send an idempotency key",
        }
    }

    /// Returns the name in two words, for a narrow screen.
    pub const fn short_title(self) -> &'static str {
        match self {
            Self::Check => "Check lease",
            Self::LongerLease => "Longer lease",
            Self::Renewals => "Renew lease",
            Self::Fence => "Add fence",
            Self::RaiseFirst => "Raise fence",
            Self::Etcd => "Use etcd",
            Self::IdempotencyKey => "Send key",
        }
    }

    /// Returns a short sentence about what the repair does.
    pub const fn note(self) -> &'static str {
        match self {
            Self::Check => "Stop if the lease's time is up.",
            Self::LongerLease => "20 s instead of 5 s.",
            Self::Renewals => "Extend it while the work lasts.",
            Self::Fence => "Billing rejects outdated tokens.",
            Self::RaiseFirst => "Send billing the token before reading.",
            Self::Etcd => "It forgets no token when a server fails.",
            Self::IdempotencyKey => "The provider recognizes a repeat.",
        }
    }
}

impl UnneededCardSearch {
    /// Returns the cards of the result in words, such as "the check and renewals".
    pub fn names(&self) -> String {
        let name = |card: &RepairCard| match card {
            RepairCard::Check => "the check",
            RepairCard::LongerLease => "the longer lease",
            RepairCard::Renewals => "renewals",
            RepairCard::Fence => "the fence",
            RepairCard::RaiseFirst => "raising the fence",
            RepairCard::Etcd => "etcd",
            RepairCard::IdempotencyKey => "the idempotency key",
        };
        join_words(&self.result().iter().map(name).collect::<Vec<_>>(), "and")
    }
}

impl Attempt {
    /// The faults that the search for a second charge leaves out.
    pub const NOT_TRIED: &str =
        "Not tried, and still a risk: lost or duplicated packets, a restored backup, two faults at once.";

    /// Returns why the repairs of a run do not prevent its second charge; `None` if it has none, or if no repair has a part in it.
    pub fn why_defeated(run: &Run) -> Option<String> {
        let store = &run.scenario.store.first()?.name;
        Some(match Defeat::of(run)? {
            Defeat::KeyForgotten => {
                format!("When the charge arrives again, {store} has forgotten its idempotency key.")
            }
            Defeat::SentAgain { worker } => {
                format!(
                    "{} gets no answer in time and sends its charge again, and {store} applies both.",
                    run.name(worker)
                )
            }
            Defeat::FenceNotRaised { late, holder } => format!(
                "{} has only read, so the fence has not seen {} token when {} stale write arrives.",
                run.name(holder),
                possessive(run.name(holder)),
                possessive(run.name(late))
            ),
            Defeat::TokenNotHigher { late: (late, late_token), holder: (holder, token) } => format!(
                "The lock service forgets {} token {late_token} and gives {} token {token}, so the fence lets both through.",
                possessive(run.name(late)),
                run.name(holder)
            ),
            Defeat::PausedPastLease { late, length, follows_check } => {
                let when = if follows_check { "passes its check, and then is" } else { "is" };
                let renewal =
                    if RepairCard::Renewals.is_on(&run.scenario) { " and cannot renew" } else { "" };
                let no_fence =
                    if RepairCard::RaiseFirst.is_on(&run.scenario) { "has no fence, so it " } else { "" };
                format!(
                    "{} {when} paused for {}{renewal}. Its lease expires, and {store} {no_fence}accepts its stale write.",
                    run.name(late),
                    rounded_length(length)
                )
            }
        })
    }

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
            AttemptOutcome::ChargedTwice => match self.search.as_ref().and_then(SearchAnswer::instruction) {
                Some(instruction) => format!("{instruction} Then a customer is charged twice."),
                None => "A customer is charged twice.".to_owned(),
            },
            AttemptOutcome::Unknown => "The search could judge none of its runs.".to_owned(),
            AttemptOutcome::Repaired => {
                format!("Your repair has withstood pauses, crashes, partitions and clock jumps in {tried}.")
            }
        }
    }

    /// Returns sentences about what the search has tried; empty unless the attempt is a repair.
    pub fn tried(&self) -> Vec<String> {
        match &self.search {
            Some(search) if self.outcome == AttemptOutcome::Repaired => {
                let unjudged = search.result.unjudged.iter();
                let unjudged = unjudged.map(|(why, number)| {
                    format!("{} did not settle: {}.", runs(*number), scenario::unsettled_reason(*why))
                });
                let long = format!("A holder was paused for up to {}.", rounded_length(self.longest_pause));
                search.result.limits().into_iter().chain(unjudged).chain([long]).collect()
            }
            Some(_) | None => Vec::new(),
        }
    }

    /// Returns sentences about what a repair does not prevent; empty for any other attempt.
    pub fn remaining(&self) -> Vec<String> {
        if self.outcome != AttemptOutcome::Repaired {
            return Vec::new();
        }
        let mut sentences = Vec::new();
        for store in self.document.scenario().iter().flat_map(|scenario| &scenario.store) {
            if let Some(keys) = store.durations().idempotency.filter(|keys| !keys.never_expires()) {
                let (name, retention) = (&store.name, rounded_length(keys.retention.0));
                sentences.push(format!("{name} forgets a key after {retention}. A request that is later than that is a second charge."));
            }
        }
        if let Some(search) = self.search.as_ref().filter(|search| search.other_violations > 0) {
            sentences.push(format!(
                "In {}, safety was violated without a second charge, for example by a lost grant or a stale write.",
                runs(search.other_violations)
            ));
        }
        if self.idle_after_crash > Span::ZERO {
            sentences.push(format!(
                "After the crashes that were tried, nobody worked for up to {}.",
                rounded_length(self.idle_after_crash)
            ));
        }
        sentences.push(Self::NOT_TRIED.to_owned());
        sentences
    }
}
