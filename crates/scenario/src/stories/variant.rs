//! The variants of a document, and moves between them that keep the user's edits.

use document::model::Scenario;
use document::{Change, Document, FaultKey, LockKey, Owner, Path, ScenarioKey};
use judge::trial::Trial;
use judge::verdict::Verdict;

use super::check::expect::check_one;
use crate::present::run::Run;

/// The lists that every variant replaces. They do not affect the run.
const ABOUT_THE_RUN: [&str; 2] = ["expect", "step"];

/// A scenario as it is written, or one of its variants.
#[derive(Clone, Debug, PartialEq)]
pub struct Variant {
    /// `None` for the scenario as it is written.
    pub name: Option<String>,
    /// The scenario's takeaway, or the variant's description.
    pub conclusion: String,
    document: Document,
}

/// The result of [`Variant::move_to`].
#[derive(Clone, Debug)]
pub struct MovedDocument {
    pub document: Document,
    /// Paths of the edits that the move has replaced, or that are invalid after it, such as the lag of Redis with etcd.
    pub replaced: Vec<String>,
}

impl Variant {
    /// Returns a document as it is written, followed by its valid variants.
    pub fn all(written: &Document) -> Vec<Self> {
        let conclusion = written.get("takeaway").unwrap_or_default();
        let mut all = vec![Self { name: None, conclusion, document: written.clone() }];
        for (name, conclusion) in written.variants() {
            if let Ok(document) = written.with_variant(&name) {
                all.push(Self { name: Some(name), conclusion, document });
            }
        }
        all
    }

    /// Returns the first of the variants from which the fewest edits lead to a document.
    pub fn nearest<'a>(all: &'a [Self], edited: &Document) -> Option<&'a Self> {
        all.iter().min_by_key(|variant| changes(&variant.document, edited).len())
    }

    /// Returns true if a document has exactly the settings of this variant.
    pub fn is(&self, document: &Document) -> bool {
        changes(&self.document, document).is_empty()
    }

    pub fn has_faults(&self) -> bool {
        self.document.at(&Path::table(Owner::Fault, "0")).is_some()
    }

    /// Returns true if a run meets the expectations of this variant.
    pub fn is_confirmed_by(&self, run: &Run) -> bool {
        let Ok(scenario) = self.document.scenario() else { return false };
        run.stopped_at.is_none()
            && scenario.expect.iter().all(|expect| check_one(run, expect).iter().all(|outcome| outcome.ok))
    }

    /// Returns true if a document differs from this variant only by drags of its faults and its lease, and its run has the
    /// same kind of stale writes. Simulates the variant.
    pub fn has_result_like(&self, dragged: &Document, run: &Run) -> bool {
        let has_stale_write = run.verdict.stale_accepted + run.verdict.stale_rejected > 0;
        let is_other_cause = run.focus.is_tested && !run.focus.is_caused_by_fault;
        has_stale_write
            && !is_other_cause
            && changes(&self.document, dragged).iter().all(is_drag)
            && self.has_kind_of_result(run)
    }

    /// Returns true if a run has the same kinds of stale writes and of damage as this variant. Simulates the variant.
    pub fn has_kind_of_result(&self, run: &Run) -> bool {
        let kind = |of: &Verdict| {
            [of.stale_accepted, of.stale_rejected, of.corrupting, of.duplicates, of.token_regressions]
                .map(|count| count > 0)
        };
        self.document.scenario().is_ok_and(|own| kind(&Trial::new(&own).verdict()) == kind(&run.verdict))
    }

    /// Returns true if a scenario has an enabled fault of the same kind for each one of this variant.
    pub fn has_faults_like(&self, scenario: &Scenario) -> bool {
        let occurs = |kind| scenario.fault.iter().any(|fault| fault.enabled() && fault.kind() == kind);
        self.document
            .scenario()
            .is_ok_and(|own| own.fault.iter().all(|fault| !fault.enabled() || occurs(fault.kind())))
    }

    /// Returns true if drags on the timeline lead from this variant to another one.
    pub fn differs_only_by_drags(&self, other: &Self) -> bool {
        changes(&self.document, &other.document).iter().all(is_drag)
    }

    /// Gives a document the faults of this variant, and keeps its other edits.
    pub fn with_own_faults(&self, edited: &Document) -> Document {
        let mut of_faults = changes(edited, &self.document);
        of_faults.retain(|change| path(change).owner() == Owner::Fault);
        applied(edited, &of_faults).unwrap_or_else(|| self.without_edits(edited))
    }

    /// Gives a document exactly the settings of this variant. Its expectations and its lesson stay if they are still valid,
    /// so that a link to the result is short.
    pub fn without_edits(&self, edited: &Document) -> Document {
        applied(edited, &changes(edited, &self.document)).unwrap_or_else(|| self.document.clone())
    }

    /// Gives an edited copy of this variant the settings of another one.
    pub fn move_to(&self, target: &Self, edited: &Document) -> MovedDocument {
        let of_move = changes(&self.document, &target.document);
        let is_replaced = |edit: &Change| of_move.iter().any(|change| overlap(change, edit));
        let (mut own, mut replaced) = (Vec::new(), Vec::new());
        for edit in changes(&self.document, edited) {
            if !is_replaced(&edit) {
                own.push(edit);
            } else if !of_move.contains(&edit) {
                replaced.push(path(&edit).into());
            }
        }
        let mut document = target.without_edits(edited);
        // Some edits are valid only together, such as a new name and its uses.
        if let Some(document) = applied(&document, &own) {
            return MovedDocument { document, replaced };
        }
        for edit in &own {
            match applied(&document, std::slice::from_ref(edit)) {
                Some(with_edit) => document = with_edit,
                None => replaced.push(path(edit).into()),
            }
        }
        MovedDocument { document, replaced }
    }
}

/// Returns the changes from one document to another that can affect its run.
fn changes(from: &Document, to: &Document) -> Vec<Change> {
    let mut changes = from.changes_to(to);
    changes.retain(|change| !ABOUT_THE_RUN.contains(&&*path(change)));
    changes
}

/// Returns the changed document, if it is valid.
fn applied(document: &Document, changes: &[Change]) -> Option<Document> {
    let mut document = document.clone();
    for change in changes {
        document.apply(change).ok()?;
    }
    document.scenario().is_ok().then_some(document)
}

/// Returns true if a drag on the timeline can make a change.
fn is_drag(change: &Change) -> bool {
    let path = path(change);
    let of_fault = [FaultKey::AT, FaultKey::FOR, FaultKey::BY, FaultKey::PPM, FaultKey::POINT];
    path.is(ScenarioKey::DURATION) || path.is(LockKey::TTL) || of_fault.iter().any(|key| path.is_within(*key))
}

fn path(change: &Change) -> Path {
    let (Change::Set { path, .. } | Change::Remove { path } | Change::Add { list: path, .. }) = change;
    Path::parse(path)
}

/// Returns true if one change concerns the value of the other, or a part of it.
fn overlap(one: &Change, other: &Change) -> bool {
    let adds_item = matches!(one, Change::Add { .. }) || matches!(other, Change::Add { .. });
    !adds_item && (path(one).includes(&path(other)) || path(other).includes(&path(one)))
}
