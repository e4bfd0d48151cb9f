//! The moves of a fault or a duration that the user holds. Each is simulated, but only the picture and the banner follow
//! it. The document, and with it the rest of the page, changes when the pointer rests or is released. A new fault becomes
//! part of the document only when it is dropped.

use explore::Continued;
use leptos::prelude::*;
use scenario::Run;
use timeline::Edit;

use super::edit::set_all;
use super::simulate::{quick_run, tested_run};
use super::{Session, ValidDocument};
use crate::state::history::History;
use crate::state::search::INPUTS_MAX;
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;

/// Time without a move after which the whole page follows the pointer.
pub(super) const POINTER_REST_MS: u32 = 250;
/// Time without a key after which the user no longer holds what the keys have moved. It outlasts the delay before a key repeats.
pub(super) const KEY_REST_MS: u32 = 700;

/// The result of a move that the document does not have yet.
#[derive(Clone)]
pub(super) struct Preview {
    /// The open document at the move. Any other change of it voids the preview.
    pub(super) base: Shared<ValidDocument>,
    document: Shared<ValidDocument>,
    pub(super) run: Shared<Run>,
    has_new_fault: bool,
}

/// The state that a cancelled drag restores.
pub(crate) struct BeforeDrag {
    document: Shared<ValidDocument>,
    history: History,
    /// State of the history during the drag.
    history_version: u32,
}

impl Session {
    /// Returns true while a pointer or the keys move something. The axis and the lanes then stay as they are.
    pub(crate) fn is_held(self) -> bool {
        self.is_dragging.get() || self.is_moved_by_keys.get()
    }

    /// Applies the edits of a key as one undo step.
    pub(crate) fn move_by_key(self, edits: &[Edit]) {
        self.hold_by_key();
        self.commit(edits);
    }

    /// Holds what a key moves, until the keys have been still for a moment.
    pub(crate) fn hold_by_key(self) {
        self.is_moved_by_keys.set_if_changed(true);
        self.key_rest.read_value().call(move || self.is_moved_by_keys.set_if_changed(false));
    }

    /// Starts the undo step of a drag, before its first move.
    pub(crate) fn begin_drag(self) -> BeforeDrag {
        let history = self.history.get_value();
        self.save_undo_step();
        BeforeDrag {
            document: self.document.get_untracked(),
            history,
            history_version: self.history_version(),
        }
    }

    /// Returns false if an undo or another revision has replaced the dragged document.
    pub(crate) fn can_continue_drag(self, before: &BeforeDrag) -> bool {
        before.history_version == self.history_version()
    }

    /// Applies the edits of a move. They stand for the whole drag so far.
    pub(crate) fn drag(self, edits: &[Edit]) {
        let written = self.with_written_duration(self.document.read_untracked().document.clone());
        let Some(moved) = self.checked(written, &|document| set_all(document, edits)) else { return };
        let is_long = self.progress.read_untracked().is_some();
        if is_long || self.show_move(&moved, false).is_none() {
            self.document.set(self.lengthened(&moved, &Continued::past_faults(&moved.scenario)));
        } else if self.comparison.read_untracked().is_some() {
            // A compared run follows the document.
            self.apply_drag();
        }
    }

    /// Shows the run of a document with a fault that is not dropped yet. Returns `None` if that takes too long.
    pub(crate) fn try_fault(self, with_fault: ValidDocument) -> Option<Shared<Run>> {
        if self.current_run()?.inputs_taken > INPUTS_MAX {
            return None;
        }
        self.show_move(&Shared::new(with_fault), true)
    }

    /// Most moves have their result without a longer run, so they take one simulation.
    fn show_move(self, written: &Shared<ValidDocument>, has_new_fault: bool) -> Option<Shared<Run>> {
        let mut document = self.lengthened(written, &Continued::past_faults(&written.scenario));
        let mut run = quick_run(&document)?;
        if !run.assessment.is_complete(&run.verdict) {
            document = self.lengthened(written, &Continued::to_result(&written.scenario));
            run = quick_run(&document)?;
        }
        let base = self.document.get_untracked();
        self.preview.set(Some(Preview { base, document, run: run.clone(), has_new_fault }));
        self.pointer_rest.read_value().call(move || self.rest());
        Some(run)
    }

    fn rest(self) {
        self.apply_drag();
        if let Some(preview) = self.preview.try_get_untracked().flatten() {
            let run = tested_run(&preview.document);
            self.tried_run.set(Some(run.clone()));
            self.preview.set(Some(Preview { run, ..preview }));
        }
    }

    pub(crate) fn end_preview(self) {
        self.tried_run.set_if_changed(None);
        if self.preview.read_untracked().is_some() {
            self.preview.set(None);
        }
    }

    /// Gives the document the latest move, unless that is of a new fault.
    pub(crate) fn apply_drag(self) {
        let Some(preview) = self.preview.try_get_untracked().flatten() else { return };
        if preview.has_new_fault {
            return;
        }
        self.end_preview();
        if preview.base == self.document.get_untracked() {
            self.document.set(preview.document);
        }
    }

    /// Ends a drag with its latest move. A run that was too long to follow the pointer is continued now.
    pub(crate) fn finish_drag(self) {
        self.apply_drag();
        self.continue_to_result();
    }

    pub(crate) fn cancel_drag(self, before: &BeforeDrag) {
        self.end_preview();
        self.with_history(|history| history.clone_from(&before.history));
        self.document.set_if_changed(before.document.clone());
        self.before_edit.set(None);
        self.rejection.set_if_changed(None);
    }

    /// Returns true if [`Self::live_run`] has a fault that is not dropped yet.
    pub(crate) fn is_trying_fault(self) -> bool {
        self.preview.read().as_ref().is_some_and(|preview| preview.has_new_fault)
    }

    /// Returns the run at the place where the pointer has last rested.
    pub(crate) fn rested_run(self) -> Shared<Run> {
        self.tried_run.get().unwrap_or_else(|| self.run.get())
    }

    /// Returns the document of [`Self::live_run`].
    pub(crate) fn live_document(self) -> Shared<ValidDocument> {
        let open = self.document.get();
        self.preview.get().filter(|preview| preview.base == open).map_or(open, |preview| preview.document)
    }

    /// Returns the document with the latest move, but without a fault that is not dropped yet.
    pub(crate) fn edited_document(self) -> Shared<ValidDocument> {
        if self.is_trying_fault() { self.document.get() } else { self.live_document() }
    }
}
