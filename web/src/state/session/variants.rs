//! The variants of the open scenario, and the one that the page shows.

use document::Document;
use leptos::prelude::*;

use super::{Choice, Session};

const EDITS_NOTICE: &str = "Your changes are in the list of scenarios.";

/// The scenario as written, or one of its variants.
#[derive(Clone, PartialEq)]
pub(crate) struct Variant {
    pub(crate) name: Option<String>,
    /// The scenario's takeaway, or the variant's description.
    pub(crate) conclusion: String,
    settings: Document,
}

/// Returns a document without the parts that every variant replaces. They do not affect the run.
fn settings(mut document: Document) -> Document {
    for list in ["expect", "step"] {
        // A document need not have the list.
        let _ = document.remove(list);
    }
    document
}

impl Session {
    /// Returns the scenario as written, followed by its variants.
    pub(crate) fn variants(self) -> Vec<Variant> {
        let original = &self.original.get().document;
        let written = match self.choice.read().variant {
            Some(_) => Document::parse(original.text()),
            None => Ok(original.clone()),
        };
        let Ok(written) = written else { return Vec::new() };
        let conclusion = written.get("takeaway").unwrap_or_default();
        let mut variants = vec![Variant { name: None, conclusion, settings: settings(written.clone()) }];
        for (name, conclusion) in written.variants() {
            if let Ok(document) = written.with_variant(&name) {
                variants.push(Variant { name: Some(name), conclusion, settings: settings(document) });
            }
        }
        variants
    }

    /// Returns the index of the variant with the settings of the open document. An edit can lead to another variant.
    pub(crate) fn shown_variant(self, variants: &[Variant]) -> Option<usize> {
        if !self.is_edited() {
            return variants.iter().position(|variant| variant.name == self.choice.read().variant);
        }
        let open = settings(self.document.read().document.clone());
        variants.iter().position(|variant| variant.settings == open)
    }

    /// Opens a variant as it is written, and says where the user's edits are.
    pub(crate) fn choose_variant(self, variant: Option<String>) {
        if untrack(|| self.shown_variant(&self.variants())).is_none() {
            self.notice.set(Some(EDITS_NOTICE.to_owned()));
        }
        self.choose(&Choice { variant, ..self.choice.get_untracked() });
    }
}
