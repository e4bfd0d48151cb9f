//! The moves of a drag. Each is simulated, but only the picture and the banner follow it. The document, and with it the
//! rest of the page, changes when the pointer rests or is released.

use leptos::prelude::*;
use scenario::Run;
use scenario::facts::Block;
use timeline::Edit;

use super::edit::set_all;
use super::simulate::quick_run;
use super::{Session, ValidDocument};
use crate::ui::shared::Shared;

/// The result of a move that the document does not have yet.
#[derive(Clone)]
pub(super) struct Preview {
    /// The open document at the move. Any other change of it voids the preview.
    pub(super) base: Shared<ValidDocument>,
    document: Shared<ValidDocument>,
    pub(super) run: Shared<Run>,
}

impl Session {
    /// Applies the edits of a move. They stand for the whole drag so far.
    pub(crate) fn drag(self, edits: &[Edit]) {
        let Some(document) = self.changed(&|document| set_all(document, edits)) else { return };
        // A compared run follows the document, and so does a run that is simulated in slices.
        let needs_document =
            self.comparison.read_untracked().is_some() || self.progress.read_untracked().is_some();
        if !needs_document
            && let Some(run) = quick_run(&document)
            && has_same_targets(&run, &self.run.read_untracked())
        {
            self.preview.set(Some(Preview { base: self.document.get_untracked(), document, run }));
        } else {
            self.document.set(document);
        }
    }

    /// Gives the document the latest move.
    pub(crate) fn apply_drag(self) {
        let Some(Preview { base, document, .. }) = self.preview.try_get_untracked().flatten() else { return };
        self.preview.set(None);
        if base == self.document.get_untracked() {
            self.document.set(document);
        }
    }

    /// Returns the document of [`Self::live_run`].
    pub(crate) fn live_document(self) -> Shared<ValidDocument> {
        let open = self.document.get();
        self.preview.get().filter(|preview| preview.base == open).map_or(open, |preview| preview.document)
    }
}

/// Returns false if a fault hits another process after a move, such as the next leader. That can need another lane.
fn has_same_targets(moved: &Run, before: &Run) -> bool {
    let is_known = |new: &Block| {
        before.facts.blocks.iter().any(|old| old.fault == new.fault && old.target == new.target)
    };
    moved.facts.blocks.iter().all(is_known)
}
