//! Text that is being typed. Every field that edits a scenario on Enter is a [`TypedField`], so the page can apply its
//! text before it is hidden or closed.

use leptos::ev::FocusEvent;
use leptos::prelude::*;
use web_sys::Element;

use crate::ui::focus::has_focus;
use crate::ui::signal::effect;

/// The text that the user has typed and that is not applied yet, with its field.
#[derive(Clone, Copy, Default)]
pub(crate) struct Typing(RwSignal<Option<(TypedField, String)>>);

impl Typing {
    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    pub(crate) fn is_pending(self) -> bool {
        self.0.read().is_some()
    }

    /// Applies the typed text. The field keeps its text and its caret. Returns false if the text was rejected.
    pub(crate) fn apply(self) -> bool {
        let Some((field, text)) = self.0.get_untracked() else { return true };
        let is_accepted = field.submit(&text);
        if is_accepted {
            self.0.set(None);
        }
        is_accepted
    }

    fn forget(self, field: TypedField) {
        let is_its_text =
            self.0.try_with_untracked(|typed| typed.as_ref().is_some_and(|(of, _)| of.shown == field.shown));
        if is_its_text == Some(true) {
            self.0.set(None);
        }
    }
}

/// The state of a text field.
#[derive(Clone, Copy)]
pub(crate) struct TypedField {
    /// The text to write into the element. Typing does not change it.
    pub(crate) shown: RwSignal<String>,
    typing: Typing,
    value: Signal<String>,
    /// The latest value that was shown, or that the field's own text has caused.
    known: StoredValue<String>,
    normalize: fn(&str) -> String,
    apply: Callback<String, bool>,
}

impl TypedField {
    /// `normalize` corrects the typed text. `apply` changes the value, and returns false if it rejects the text.
    pub(crate) fn new(
        value: Signal<String>,
        normalize: fn(&str) -> String,
        apply: Callback<String, bool>,
    ) -> Self {
        // A figure saves nothing, so its fields need no common state.
        let typing = use_context::<Typing>().unwrap_or_default();
        let first = value.get_untracked();
        let (shown, known) = (RwSignal::new(first.clone()), StoredValue::new(first));
        let field = Self { shown, typing, value, known, normalize, apply };
        effect(move || {
            let has_changed_elsewhere = value.get() != known.get_value();
            if has_changed_elsewhere {
                field.show_value();
            }
        });
        on_cleanup(move || typing.forget(field));
        field
    }

    /// Takes the element's text after an input.
    pub(crate) fn set_text(self, text: String) {
        self.typing.0.set(Some((self, text)));
    }

    /// Applies the typed text and shows the value, so that a rejected text does not stay.
    pub(crate) fn finish(self) {
        self.typing.apply();
        self.show_value();
    }

    /// Returns to the value before the typing, also if a part of the text was applied meanwhile.
    pub(crate) fn discard(self) {
        let before = self.shown.get_untracked();
        if before != self.value.get_untracked() {
            self.submit(&before);
        }
        self.show_value();
    }

    /// Finishes if the user has left the field, and returns true then.
    pub(crate) fn blur(self, event: &FocusEvent) -> bool {
        // A switch to another tab or window also sends `blur`, but the element stays the active one.
        let is_still_active = has_focus(&event_target::<Element>(event));
        let is_left = !is_still_active && !self.shown.is_disposed();
        if is_left {
            self.finish();
        }
        is_left
    }

    fn submit(self, text: &str) -> bool {
        let text = (self.normalize)(text);
        let is_accepted = text == self.value.get_untracked().trim() || self.apply.run(text);
        self.known.set_value(self.value.get_untracked());
        is_accepted
    }

    fn show_value(self) {
        let value = self.value.get_untracked();
        self.known.set_value(value.clone());
        self.shown.set(value);
        self.typing.forget(self);
    }
}

pub(crate) fn trimmed(text: &str) -> String {
    text.trim().to_owned()
}
