//! The fields of text in [`Fixes`](super::Fixes): names of remedies, and conditions of runs.

use document::model::{Fault, Step, Worker};
use document::remedies::{Remedy, RemedyKind};
use document::text::{capitalised, exact_time, join_words, length, rounded_length};
use kernel::Span;
use scenario::Judged;

use super::FixColumn;
use super::goal::Subject;
use crate::kit::catalogue::Role;
use crate::kit::labels::coverage::Covered;
use crate::kit::labels::faults::{self, noun};
use crate::kit::sweep::Hit;
use crate::kit::violation::Harm;
use crate::questions::locks::Shown;

pub(crate) const NOT_ALL_TRIED: &str = "The runs are too long to try all other faults.";
pub(crate) const NO_FAULT: &str = "no fault occurs";

pub(crate) fn stays_down(server: &str) -> String {
    format!("{server} is down")
}

/// Returns a clause about a fault of another length. It has that length only if the failure begins there.
pub(super) fn lasts(fault: &Fault, failing: Span, is_least: bool) -> String {
    let is_longer = fault.span().is_some_and(|own| failing > own.0);
    match (is_least, is_longer) {
        (true, true) => format!("{} lasts {}", noun(fault), length(failing)),
        (true, false) => format!("{} lasts {} from another start", noun(fault), length(failing)),
        (false, true) => format!("{} lasts longer", noun(fault)),
        (false, false) => format!("{} has another length", noun(fault)),
    }
}

/// Returns a clause about faults that are larger than in the scenario, or else smaller.
pub(super) fn resized(faults: &[&Fault], is_larger: bool) -> String {
    let are_lengths = faults.iter().all(|fault| !matches!(fault, Fault::ClockJump(_) | Fault::Delay(_)));
    let word = match (are_lengths, is_larger) {
        (true, true) => "longer",
        (true, false) => "shorter",
        (false, true) => "larger",
        (false, false) => "smaller",
    };
    let nouns: Vec<String> = faults.iter().map(|fault| noun(fault)).collect();
    format!("{} {} {word}", join_words(&nouns, "and"), if nouns.len() == 1 { "is" } else { "are" })
}

/// Returns a clause about faults, each with its start, that have one end.
pub(super) fn end_together(faults: &[(&Fault, Span)], end: Span) -> String {
    let nouns: Vec<String> = faults.iter().map(|(fault, _)| noun(fault)).collect();
    format!("{} end at {}", join_words(&nouns, "and"), exact_time(end))
}

/// Returns a clause about a fault with another start.
pub(super) fn starts_at(fault: &Fault, at: Span) -> String {
    format!("{} starts at {}", noun(fault), exact_time(at))
}

/// Joins one text of each remedy: "a fence, and a counter".
pub(crate) fn joined(remedies: &[Remedy], text: fn(&Remedy) -> &str) -> String {
    match remedies.iter().map(text).collect::<Vec<_>>().as_slice() {
        [others @ .., last] if !others.is_empty() => format!("{}, and {last}", others.join(", ")),
        one => one.concat(),
    }
}

pub(crate) fn phrase(remedies: &[Remedy]) -> String {
    joined(remedies, |remedy| &remedy.phrase)
}

pub(crate) fn name(remedies: &[Remedy]) -> String {
    if remedies[0].kind == RemedyKind::Etcd { phrase(remedies) } else { capitalised(&phrase(remedies)) }
}

/// Says what a scenario without a failure of its own does not show. `row` is the first one of the table, unless one of its
/// runs is repaired.
pub(super) fn left_out(subject: &Subject, run: &Judged, row: &[(FixColumn, Shown)]) -> Option<String> {
    let (scenario, mut out) = (&subject.scenario, Vec::new());
    if subject.is_by_design {
        out.push("After the scenario's own crash, the takeover works as designed.".to_owned());
    }
    if let Some(covered) = Covered::together(row.iter().map(|(_, shown)| &shown.covered)) {
        let runs = || row.iter().filter_map(|(_, shown)| shown.added.as_ref());
        if let Some(repeat) = runs().find(|hit| hit.only_repeats_write()) {
            out.push(format!(
                "{} {}",
                faults::repeated_write(&repeat.fault, &repeat.judged.verdict),
                faults::retry_advice(&repeat.judged.verdict)
            ));
        }
        if let Some(Hit { fault, .. }) = runs().find(|hit| hit.harm == Harm::LostGrant) {
            let (clause, size) = (faults::clause(fault, Role::Other), faults::size(fault));
            out.push(format!("If {clause}{size}, the lock service loses a grant."));
        }
        out.push(covered.text());
        out.extend((!covered.is_complete).then(|| NOT_ALL_TRIED.to_owned()));
        out.extend(faults::not_tried(scenario));
    }
    if run.longest_idle > Span::from_secs(1) && scenario.fault.iter().any(Fault::enabled) {
        out.push(format!(
            "As written, nobody works for {}. For remedies against that, set `takeover_goal` below it.",
            idle(run)
        ));
    }
    let is_job = |worker: &Worker| {
        let steps = worker.program.as_deref().unwrap_or_default();
        worker.every.is_none() && steps.iter().any(|step| matches!(step, Step::Release(_)))
    };
    if run.programs_finished == 0 && scenario.worker.len() > 1 && scenario.worker.iter().all(is_job) {
        out.push(
            "The job outlasts the run, so the other workers wait. If it hangs, `renew.max_duration` ends its renewals.".to_owned(),
        );
    }
    (!out.is_empty()).then(|| out.join(" "))
}

pub(crate) fn idle(run: &Judged) -> String {
    format!("{}{}", if run.ends_idle { "at least " } else { "" }, rounded_length(run.longest_idle))
}
