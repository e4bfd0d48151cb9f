//! The checks that the stores of a scenario could get, in one order. `fix` and `compare` each name the first one that survives
//! their runs.

use document::Document;
use document::model::Scenario;
use document::remedies::{Remedy, RemedyKind};
use scenario::Trial;

use super::outcome::{Failure, gets_work_done};
use super::remedy_set::{KEY_RETENTION, changes_of, remedy_set};
use super::trial::scenario_with;
use super::violation::{Sought, Violation};

/// Returns the checks that apply to a document, the most usual one first. A fence that needs another lock service is the last.
pub(crate) fn protections(document: &Document) -> Vec<Vec<RemedyKind>> {
    let Ok(scenario) = document.scenario() else { return Vec::new() };
    let applies = |kind: &RemedyKind| document.remedy(&scenario, *kind, Some(KEY_RETENTION)).is_some();
    let mut all: Vec<_> =
        RemedyKind::STORE_CHECKS.iter().copied().filter(applies).map(|kind| vec![kind]).collect();
    // Another service is on offer if this one has no tokens, or if a restart or a failover can set them back.
    if applies(&RemedyKind::Fence) && applies(&RemedyKind::Etcd) {
        kernel::order::by_key(&mut all, |kinds| kinds[0] == RemedyKind::Fence);
        all.push(vec![RemedyKind::Fence, RemedyKind::Etcd]);
    }
    all
}

/// A check with the changes that it needs.
pub(crate) struct Protection {
    pub(crate) remedies: Vec<Remedy>,
    /// Number of runs that it does not repair.
    pub(crate) defeats: usize,
}

/// Returns the first protection of a document that the fewest of its unsafe runs defeat; `None` if none helps in any.
pub(crate) fn best_against(document: &Document, runs: &[&Document]) -> Option<Protection> {
    let mut best: Option<Protection> = None;
    for check in protections(document) {
        let fewest = best.as_ref().map_or(runs.len(), |best| best.defeats);
        if fewest == 0 {
            break;
        }
        let Some(remedies) = remedy_set(document, &check, None) else { continue };
        if !does_job(document, &remedies) {
            continue;
        }
        let defeats = runs.iter().filter(|run| defeats_check(run, &check)).take(fewest).count();
        if defeats < fewest {
            best = Some(Protection { remedies, defeats });
        }
    }
    best
}

/// Returns false if a check rejects the job's own writes, as a fence does if they follow the release. Takes one simulation.
fn does_job(document: &Document, check: &[Remedy]) -> bool {
    scenario_with(document, &changes_of(check)).is_some_and(|scenario| {
        let (run, facts) = Trial::new(&scenario).settle_with_facts();
        gets_work_done(&scenario, &run, &facts)
    })
}

/// Returns true if a run with a check has damage, or leaves the job undone. Takes at most two simulations. A unique key rejects nothing in a run without duplicates.
fn defeats_check(run: &Document, check: &[RemedyKind]) -> bool {
    let has_no_duplicate = |scenario: Scenario| Trial::new(&scenario).settle().verdict.duplicates == 0;
    if check == [RemedyKind::UniqueKey] && run.scenario().is_ok_and(has_no_duplicate) {
        return true;
    }
    let remedies = remedy_set(run, check, None);
    let protected = remedies.and_then(|remedies| scenario_with(run, &changes_of(&remedies)));
    protected.is_none_or(|scenario| {
        let (judged, violation) = Sought::Damage.settle(&scenario);
        violation == Some(Violation::Unsafe) || Failure::NoProgress.occurs_in(&judged)
    })
}
