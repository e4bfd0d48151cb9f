//! The edits of several remedies that are applied together.

use document::model::{Scenario, Worker, ends_with_repeat, requires_tokens};
use document::remedies::{Remedy, RemedyKind, Role, has_no_token};
use document::{Document, ValueChange, skip_invalid};
use kernel::Span;

/// Least lifetime of the idempotency keys of a remedy.
pub(crate) const KEY_RETENTION: Span = Span::from_secs(86_400);

/// Repairs of the gaps through which a paused worker gets past the checks of the stores.
const GAPS: [RemedyKind; 6] = [
    RemedyKind::AtomicWrite,
    RemedyKind::KeepFence,
    RemedyKind::UniqueEtags,
    RemedyKind::VerifyTransactions,
    RemedyKind::IdempotencyKeys,
    RemedyKind::LongerRetention,
];

/// Returns the edits of these kinds, and those that they need; `None` if one does not apply. A second duration is half of
/// the first one.
pub(crate) fn remedy_set(
    document: &Document,
    kinds: &[RemedyKind],
    mut duration: Option<Span>,
) -> Option<Vec<Remedy>> {
    let mut set = RemedySet::new(document)?;
    for kind in kinds {
        set.add(set.remedy(*kind, duration)?)?;
        if has_searched_duration(*kind) {
            duration = duration.map(|duration| duration.scaled(1, 2));
        }
    }
    for kind in kinds.iter().filter(|kind| !kind.is_store_check()).flat_map(|kind| kind.needs()) {
        if let Some(remedy) = set.remedy(*kind, None)
            && !spoils_settings(&set.scenario, &set.remedies, &remedy)
        {
            set.add(remedy)?;
        }
    }
    set.with_whole_checks()
}

/// Returns these edits, and those that their checks at a store need.
pub(crate) fn completed(document: &Document, remedies: &[Remedy]) -> Option<Vec<Remedy>> {
    let mut set = RemedySet::new(document)?;
    for remedy in remedies {
        let has_short_keys = remedy.kind == RemedyKind::LongerRetention;
        set.add(if has_short_keys { set.remedy(remedy.kind, None)? } else { remedy.clone() })?;
    }
    set.with_whole_checks()
}

/// Returns true if the duration of a remedy is fitted to the fault.
pub(crate) fn has_searched_duration(kind: RemedyKind) -> bool {
    kind.role() == Role::Duration && !kind.is_store_check()
}

/// Remedies, and the document that has them.
struct RemedySet {
    document: Document,
    scenario: Scenario,
    remedies: Vec<Remedy>,
}

impl RemedySet {
    fn new(document: &Document) -> Option<Self> {
        Some(Self { document: document.clone(), scenario: document.scenario().ok()?, remedies: Vec::new() })
    }

    fn remedy(&self, kind: RemedyKind, duration: Option<Span>) -> Option<Remedy> {
        let duration = if kind == RemedyKind::LongerRetention { Some(KEY_RETENTION) } else { duration };
        self.document.remedy(&self.scenario, kind, duration)
    }

    fn add(&mut self, remedy: Remedy) -> Option<()> {
        self.document = skip_invalid(self.document.edited(&remedy.changes))?;
        self.scenario = self.document.scenario().ok()?;
        self.remedies.push(remedy);
        Some(())
    }

    /// Returns the remedies. If one is a check at a store, all steps that the stores' checks need follow.
    fn with_whole_checks(mut self) -> Option<Vec<Remedy>> {
        let checks: Vec<RemedyKind> =
            self.remedies.iter().map(|remedy| remedy.kind).filter(|kind| kind.is_store_check()).collect();
        if checks.is_empty() {
            return Some(self.remedies);
        }
        let has_fence = self.scenario.store.iter().any(requires_tokens);
        let mut needed = Vec::new();
        if has_fence {
            needed.extend(RemedyKind::Fence.needs());
            needed.push(RemedyKind::LastingToken);
        }
        // With a version check, the first writer wins. Either worker may finish a job, but an old leader must not win.
        if checks.contains(&RemedyKind::Versions) && self.scenario.worker.iter().any(is_leader) {
            needed.extend([RemedyKind::ClaimFirst, RemedyKind::ClaimAtStart]);
        }
        needed.extend(checks.iter().flat_map(|check| check.needs()));
        needed.extend(GAPS);
        for kind in needed {
            if let Some(remedy) = self.remedy(kind, None) {
                self.add(remedy)?;
            }
        }
        // A fence without tokens rejects every write.
        let is_unsupported = checks.contains(&RemedyKind::Fence) && has_fence && has_no_token(&self.scenario);
        let has_unused_counter = checks.contains(&RemedyKind::Counter) && !has_fence;
        (!is_unsupported && !has_unused_counter).then_some(self.remedies)
    }
}

/// Returns true if a program ends with work that repeats under a lock that it has acquired once.
pub(crate) fn is_leader(worker: &Worker) -> bool {
    let program = worker.program.as_deref().unwrap_or_default();
    ends_with_repeat(program) && program.iter().any(|step| step.acquired_lock().is_some())
}

/// Returns true if a library has settings for the remedies so far, but none for a further one that they would come with.
fn spoils_settings(scenario: &Scenario, remedies: &[Remedy], further: &Remedy) -> bool {
    scenario.has_preset()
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
