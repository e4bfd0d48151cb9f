//! Edits of the document. An edit applies completely or not at all.

use document::model::{FaultKind, Scenario};
use document::{Document, Dur, Path, Problem, Problems};
use editor::{INPUTS_MAX, has_work, without_only_fault};
use explore::{CommonFault, FaultDrop, PickedFault, Placement, add_common_fault};
use kernel::{SimTime, Span};
use leptos::prelude::*;
use scenario::{Run, simulate};
use timeline::Edit;

use super::{Session, ValidDocument, differs};
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;

/// A document with a new fault and the id of that fault, or the reason why it cannot be added.
pub(crate) type WithFault = Result<(Document, String), String>;

impl Session {
    /// Shows why an edit was not applied, or takes that message away.
    pub(super) fn reject(self, problems: Option<Problems>) {
        self.rejection.set_if_changed(problems.map(|mut problems| {
            // The user has seen no text, and so no lines.
            problems.0.iter_mut().for_each(|problem| problem.line = None);
            problems.to_string()
        }));
    }

    /// Returns the open document after a change. If that is invalid, or a draft is open, shows the reason.
    fn changed(self, change: &dyn Fn(&mut Document) -> Result<(), Problem>) -> Option<ValidDocument> {
        self.let_go();
        if !self.accepts_edit() {
            return None;
        }
        let open = self.document.get_untracked();
        let mut document = open.document.clone();
        self.reject(None);
        let changed = change(&mut document).map_err(Problems::from).and_then(|()| open.followed_by(document));
        changed.map_err(|problems| self.reject(Some(problems))).ok()
    }

    /// Applies edits as one undo step.
    pub(crate) fn commit(self, edits: &[Edit]) {
        self.commit_change(&|document| edits.iter().try_for_each(|(path, value)| document.set(path, value)));
    }

    /// Applies any change of the document as one undo step. Unless it sets the duration, the run gets its result.
    pub(crate) fn commit_change(self, change: &dyn Fn(&mut Document) -> Result<(), Problem>) -> bool {
        let Some(mut changed) = self.changed(change) else { return false };
        let open = self.document.get_untracked();
        if changed.scenario.duration == open.scenario.duration
            && !has_same_run(&changed.scenario, &open.scenario)
        {
            changed = changed.with_result();
        }
        self.commit_valid(Shared::new(changed))
    }

    /// Sets a value, and adjusts other values so that the document stays valid.
    pub(crate) fn switch(self, path: &Path, value: &str) {
        self.commit_change(&|document| document.switch(path, value));
    }

    /// Returns the revision that gets a new fault, and its run. The fault is `on` a process, or else it finds its own target.
    fn target_of_drop(self, on: Option<&str>) -> (Shared<ValidDocument>, Shared<Run>) {
        let (open, run) = (self.document.get_untracked(), self.run.get_untracked());
        let replaces = self.replaces_fault.get_untracked() && run.inputs_taken <= INPUTS_MAX;
        let alone = if replaces { without_only_fault(&open) } else { None };
        let has_target = |(_, run): &(ValidDocument, Run)| {
            on.and_then(|name| run.topology.process(name)).is_none_or(|process| has_work(run, process))
        };
        let with_run = |alone: ValidDocument| {
            let run = simulate(&alone.scenario);
            (alone, run)
        };
        match alone.map(with_run).filter(has_target) {
            Some((alone, run)) => (Shared::new(alone), Shared::new(run)),
            None => (open, run),
        }
    }

    /// Returns the document with a fault on a process.
    pub(crate) fn with_fault(self, kind: FaultKind, on: &str, at: SimTime) -> WithFault {
        let (checked, run) = self.target_of_drop(Some(on));
        let sized = FaultDrop::new(&checked.document, &run, PickedFault::Kind(kind), on)?;
        let (dropped, _) = sized.added(at.min(run.horizon()).since(SimTime::ZERO))?;
        Ok((dropped.document, dropped.id))
    }

    /// Returns the document with a fault of a size at which something happens.
    pub(crate) fn with_common_fault(self, fault: CommonFault, near: SimTime) -> WithFault {
        let (checked, run) = self.target_of_drop(None);
        Ok(add_common_fault(&checked.document, &run, fault, &Placement::Near(near))?)
    }

    /// Adds a fault and selects it, or shows why it cannot be added.
    pub(crate) fn add_fault(self, added: WithFault) {
        match added {
            Ok((document, id)) => {
                self.notice.set_if_changed(None);
                if self.commit_with_result(&document) {
                    self.select_dropped_fault(id);
                }
            }
            Err(why) => self.rejection.set(Some(why)),
        }
    }

    /// Replaces the document as one undo step. Returns false if the new one is invalid.
    pub(crate) fn commit_document(self, new: &Document) -> bool {
        let Some(new) = self.replaced_by(new) else { return false };
        self.commit_valid(Shared::new(new))
    }

    /// Does the same with a changed copy of the open document, and continues its run as far as the result needs.
    pub(crate) fn commit_with_result(self, changed: &Document) -> bool {
        let Some(changed) = self.replaced_by(changed) else { return false };
        let changed = changed.continued_from(self.document.get_untracked().written_duration());
        self.commit_valid(Shared::new(changed.with_result()))
    }

    fn replaced_by(self, new: &Document) -> Option<ValidDocument> {
        self.changed(&|document| {
            document.clone_from(new);
            Ok(())
        })
    }

    /// Replaces the document as one undo step, and selects a fault of the new one.
    pub(crate) fn replace(self, new: &Document, fault: Option<String>) {
        if !self.commit_document(new) {
            return;
        }
        match fault {
            Some(fault) => self.select_fault(Some(fault)),
            None => self.selected_fault.set(None),
        }
    }

    /// Replaces the document within the current undo step.
    pub(crate) fn overwrite(self, new: &Document) {
        if let Some(new) = self.replaced_by(new) {
            self.document.set(Shared::new(new));
        }
    }

    /// Duplicates a fault, a little later, and selects the copy.
    pub(crate) fn duplicate_fault(self, id: &str) {
        let later = Dur(delay_of_copy(self.run.with_untracked(|run| run.horizon())));
        let mut document = self.document.read_untracked().document.clone();
        let copy = document.duplicate_fault(id, later).map_err(|problem| problem.to_string());
        self.add_fault(copy.map(|id| (document, id)));
    }

    pub(crate) fn remove_fault(self, id: &str) {
        self.commit_change(&|document| document.remove_fault(id));
    }

    /// Sets a value from a text field. An empty text removes the value, so that the default
    /// applies. A new name changes everywhere. Returns false if the text was rejected.
    pub(crate) fn set_or_reset(self, path: &Path, text: &str) -> bool {
        let (name, key) = (path.name(), path.key());
        let is_changed = self.commit_change(&|document| {
            if key == "name" {
                document.rename_process(name, text)
            } else if key == "id" {
                document.rename_fault(name, text)
            } else if key == "kind" {
                document.switch(path, text)
            } else if !text.is_empty() {
                document.set(path, text)
            } else if document.at(path).is_some() {
                document.remove(path)
            } else {
                Ok(())
            }
        });
        if is_changed && key == "id" {
            self.selected_fault.set(Some(text.to_string()));
        }
        is_changed
    }

    pub(super) fn before_own_edits(self) -> Shared<ValidDocument> {
        self.embedded.get().unwrap_or_else(|| self.original.get())
    }

    pub(crate) fn can_reset(self) -> bool {
        differs(&self.document.get(), &self.before_own_edits())
    }

    /// Returns true if the document has edits, but still the `focus` that was written without them.
    pub(crate) fn has_edits_since_focus(self) -> bool {
        self.can_reset() && self.document.read().scenario.focus == self.before_own_edits().scenario.focus
    }

    /// Restores the original document, or the embedded one of a figure.
    pub(crate) fn reset(self) {
        self.rejection.set_if_changed(None);
        if self.can_reset() && self.commit_valid(untrack(|| self.before_own_edits())) {
            self.fit();
        }
    }
}

/// Returns false if an edit has changed the system or its faults, and not only a text.
fn has_same_run(one: &Scenario, other: &Scenario) -> bool {
    one.fault == other.fault
        && one.lock == other.lock
        && one.worker == other.worker
        && one.store == other.store
        && one.network == other.network
        && one.host == other.host
        && one.sweeper == other.sweeper
}

/// Returns the time from a fault to its copy: a tenth of the run, in whole seconds if that is at least
/// one.
fn delay_of_copy(horizon: SimTime) -> Span {
    let tenth = horizon.as_micros() / 10;
    Span::from_micros(if tenth >= 1_000_000 { tenth / 1_000_000 * 1_000_000 } else { tenth.max(1) })
}
