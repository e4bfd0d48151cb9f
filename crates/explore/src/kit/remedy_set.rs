//! The edits of several remedies that are applied together.

use document::lint::requires_tokens;
use document::model::{Scenario, Step, Worker};
use document::remedies::{Remedy, RemedyKind, Role, has_no_token};
use document::{Document, ValueChange, skip_invalid};
use kernel::Span;

/// Returns the edits of these kinds, and those that they need; `None` if one does not apply. A second duration is half of
/// the first one.
pub(crate) fn remedy_set(
    document: &Document,
    kinds: &[RemedyKind],
    mut duration: Option<Span>,
) -> Option<Vec<Remedy>> {
    let (mut document, mut all) = (document.clone(), Vec::new());
    let needed = needs(&document, kinds);
    for (index, kind) in kinds.iter().chain(&needed).enumerate() {
        let scenario = document.scenario().ok()?;
        match document.remedy(&scenario, *kind, duration) {
            Some(remedy) if index >= kinds.len() && spoils_settings(&scenario, &all, &remedy) => {}
            Some(remedy) => {
                document = skip_invalid(document.edited(&remedy.changes))?;
                all.push(remedy);
            }
            None if index < kinds.len() => return None,
            None => {}
        }
        if kind.role() == Role::Duration {
            duration = duration.map(|duration| duration.scaled(1, 2));
        }
    }
    // A fence without tokens rejects every write.
    let lacks_token =
        |scenario: &Scenario| has_no_token(scenario) && scenario.store.iter().any(requires_tokens);
    let is_unsupported = kinds.contains(&RemedyKind::Fence) && lacks_token(&document.scenario().ok()?);
    (!is_unsupported).then_some(all)
}

/// Returns the remedies without which these do not work.
fn needs(document: &Document, kinds: &[RemedyKind]) -> Vec<RemedyKind> {
    let mut needed: Vec<RemedyKind> = kinds.iter().flat_map(|kind| kind.needs()).copied().collect();
    // With a version check, the first writer wins. Either worker may finish a job, but an old leader must not win.
    let has_leader = || document.scenario().is_ok_and(|scenario| scenario.worker.iter().any(is_leader));
    if kinds.contains(&RemedyKind::Versions) && has_leader() {
        needed.push(RemedyKind::ClaimFirst);
    }
    needed
}

/// Returns true if a program ends with work that repeats under a lock that it has acquired once.
pub(crate) fn is_leader(worker: &Worker) -> bool {
    let Some([before @ .., Step::Repeat(_)]) = worker.program.as_deref() else { return false };
    before.iter().any(|step| matches!(step, Step::Acquire(_)))
}

/// Returns true if a library has settings for the remedies so far, but none for a further one that they would come with.
fn spoils_settings(scenario: &Scenario, remedies: &[Remedy], further: &Remedy) -> bool {
    scenario.worker.iter().any(|worker| worker.client.is_some())
        && remedies.iter().all(|remedy| !remedy.texts.is_empty())
        && further.texts.is_empty()
}

/// Returns the changes of the remedies, with the last value of each path.
pub(crate) fn changes_of(remedies: &[Remedy]) -> Vec<ValueChange> {
    let mut changes: Vec<ValueChange> = Vec::new();
    for change in remedies.iter().flat_map(|remedy| &remedy.changes) {
        changes.retain(|earlier| earlier.path != change.path);
        changes.push(change.clone());
    }
    changes
}
