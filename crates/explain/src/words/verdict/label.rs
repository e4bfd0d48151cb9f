//! Names the result of a run in two or three words.

use judge::assessment::{Assessor, Finding, Rating};

use crate::words::phrases::effect_words;
use crate::words::verdict::VerdictWords;

/// Returns the words for a run with this rating and this first finding.
pub fn label(assessor: &Assessor<'_>, rating: Rating, finding: Finding) -> String {
    let words = match (rating, finding) {
        (Rating::Unsafe, Finding::Duplicates) => return of_duplicates(assessor),
        (Rating::Unsafe, Finding::ConcurrentWork) | (Rating::ConcurrentWork, _) => "two at once",
        (Rating::Unsafe, Finding::OwnOverwrite) => "newer value lost",
        (Rating::Unsafe, _) => "damage",
        (Rating::Trouble, Finding::NoProgress) => "work left undone",
        (Rating::Trouble, Finding::Stuck) => "long wait",
        (Rating::Trouble, Finding::Lost | Finding::LostGrant) => "lock lost",
        (Rating::Trouble, Finding::StaleAccepted) => "stale write",
        (Rating::Trouble, Finding::UnlockedInOrder) => "write without lock",
        (Rating::Trouble, Finding::TokenRegression) => "old token issued",
        (Rating::Trouble, Finding::ValidRejected) => "valid write rejected",
        (Rating::Trouble, Finding::StaleRead) => "stale read",
        (Rating::Trouble, _) => "other trouble",
        (Rating::LateWrite, _) => "late write",
        (Rating::Open, _) if assessor.unsettled().is_some_and(|(why, _)| why.is_lasting()) => "could repeat",
        (Rating::Open, _) => "no result yet",
        (Rating::StaleWriteStopped, Finding::StaleRejected) => "rejected",
        (Rating::StaleWriteStopped | Rating::RepeatedWriteStopped, _) => "repeat ignored",
        (Rating::Calm, _) if assessor.scenario.store.is_empty() => "one at a time",
        (Rating::Calm, _) if assessor.ends_during_work() => "no damage yet",
        (Rating::Calm, _) => "no damage",
    };
    words.to_owned()
}

fn of_duplicates(assessor: &Assessor<'_>) -> String {
    let writes = &assessor.activity.facts.writes;
    let Some(first) = writes.iter().find(|write| write.duplicates > 0) else { return "damage".to_owned() };
    if VerdictWords(assessor).lost_update().is_some() {
        return "update lost".to_owned();
    }
    // No lock can prevent a retry, so it must not look like a broken lock.
    let is_retry = assessor.activity.facts.follows_timeout(first);
    let verb = effect_words(assessor.scenario, assessor.activity.topology, first.store).done;
    format!("{verb} {}", if is_retry { "again (retry)" } else { "twice" })
}
