//! The variants of the open scenario, and the one that the page shows.

use document::Document;
use leptos::prelude::*;
use scenario::{PAGE_CHAPTERS, Variant};

use super::{Choice, Session};

const EDITS_NOTICE: &str = "Your changes are in the list of scenarios.";

impl Session {
    /// Returns the scenario as written, followed by its variants.
    pub(crate) fn variants(self) -> Vec<Variant> {
        let original = &self.original.get().document;
        let written = match self.choice.read().variant {
            Some(_) => Document::parse(original.text()),
            None => Ok(original.clone()),
        };
        written.map(|written| Variant::all(&written)).unwrap_or_default()
    }

    /// Returns the index of the variant with the settings of the open document. An edit can lead to another variant.
    pub(crate) fn shown_variant(self, variants: &[Variant]) -> Option<usize> {
        if !self.is_edited() {
            return variants.iter().position(|variant| variant.name == self.choice.read().variant);
        }
        variants.iter().position(|variant| variant.is(&self.document.read().document))
    }

    /// Returns the index of the chapter whose story is open.
    pub(crate) fn chapter(self) -> Option<usize> {
        PAGE_CHAPTERS.iter().position(|chapter| chapter.story == self.choice.read().story)
    }

    /// Returns true if a chapter is open, and its own moves are all that has changed it.
    pub(super) fn has_only_moves(self) -> bool {
        self.chapter().is_some()
            && self.draft.read().is_none()
            && !self.has_typed.get_value()
            && self.shown_variant(&self.variants()).is_some()
    }

    /// Opens a variant as it is written, and says where the user's edits are.
    pub(crate) fn choose_variant(self, variant: Option<String>) {
        if untrack(|| self.shown_variant(&self.variants())).is_none() {
            self.notice.set(Some(EDITS_NOTICE.to_owned()));
        }
        self.open_variant(variant);
    }

    /// Opens a variant as it is written. All variants share the lesson, so that stays open.
    pub(crate) fn open_variant(self, variant: Option<String>) {
        let wants_lesson = self.wants_lesson.get_untracked();
        self.choose(&Choice { variant, ..self.choice.get_untracked() });
        self.wants_lesson.set(wants_lesson);
    }
}
