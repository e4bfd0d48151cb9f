//! The fields of text in [`Fixes`](super::Fixes): names of remedies, and conditions of runs.

use document::model::{Fault, Scenario, Step, Worker};
use document::remedies::{Remedy, RemedyKind};
use document::text::{capitalised, length, rounded_length};
use kernel::Span;
use scenario::Judged;

use super::goal::Subject;
use crate::kit::catalogue::Role;
use crate::kit::claim::{AddedFault, Basis, Claim, Varied};
use crate::kit::labels::faults::{self, IDEMPOTENT, noun};
use crate::kit::new_fault::{Form, NewFault};
use crate::kit::survey::Hit;
use crate::questions::counterexample::SingleFault;

pub(crate) const NOT_ALL_TRIED: &str = "The runs are too long to try all other faults.";
pub(crate) const RESTARTS: &str = "the lock service restarts";
pub(crate) const NO_FAULT: &str = "no fault occurs";

pub(crate) fn stays_down(server: &str) -> String {
    format!("{server} is down")
}

pub(super) fn is_larger(fault: &Fault, size: Span) -> String {
    format!("{} is larger, for example {}", noun(fault), rounded_length(size))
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

/// Returns the fault in the witness of a claim as a clause. Only a size that was searched for reads as a limit.
pub(crate) fn condition(claim: &Claim, scenario: &Scenario) -> String {
    let size = claim.witness_size().unwrap_or_default();
    let (text, example) = (length(size), if claim.basis == Basis::Example { ", for example" } else { "" });
    match &claim.scope.varied {
        Varied::OwnFault { id, .. } => {
            let Some(fault) = scenario.fault.iter().find(|fault| fault.id() == id) else {
                return String::new();
            };
            let start =
                if fault.span().is_some_and(|own| size <= own.0) { " from another start" } else { "" };
            format!("{} lasts {text}{start}{example}", noun(fault))
        }
        Varied::Added(AddedFault::Partition) => {
            format!("the holder cannot reach the lock{example} for {text}")
        }
        _ => format!("the holder is paused{example} for {text}"),
    }
}

/// Returns a fault of the catalogue as a clause.
pub(crate) fn example(Hit { fault, role, .. }: &Hit) -> String {
    match (role, faults::size(fault)) {
        (Role::Servers, _) if fault.form == Form::Crash => RESTARTS.to_owned(),
        (_, size) if size.is_empty() => faults::clause(fault, *role),
        (_, size) => format!("{}, for example{size}", faults::clause(fault, *role)),
    }
}

/// Says what a scenario without a failure does not show. `search` has looked for another fault, and `lost_grant` is one
/// that violates safety without damage.
pub(super) fn left_out(
    subject: &Subject,
    run: &Judged,
    search: &SingleFault,
    lost_grant: Option<&NewFault>,
) -> Option<String> {
    let (scenario, mut out) = (&subject.scenario, Vec::new());
    if subject.is_by_design {
        out.push("After the scenario's own crash, the takeover works as designed.".to_owned());
    }
    if search.flaw.is_none() {
        out.extend(
            search.repeat.iter().map(|fault| format!("{} {IDEMPOTENT}", faults::repeated_write(fault))),
        );
        if let Some(fault) = lost_grant {
            let (clause, size) = (faults::clause(fault, Role::Other), faults::size(fault));
            out.push(format!("If {clause}{size}, the lock service loses a grant."));
        }
        out.extend(search.is_cut_short.then(|| NOT_ALL_TRIED.to_owned()));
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
