//! The fields and buttons below an open line.

use std::cell::Cell;

use explore::pause_at_line;
use leptos::prelude::*;
use scenario::listing::{Field, FieldKind, Line, LineEdit, NewStep};

use super::Listing;
use crate::panels::field::TextInput;
use crate::ui::flow::{Only, Rows};
use crate::ui::focus::focus_next_frame;
use crate::ui::format::normalize_duration;

impl Listing {
    /// Applies an edit as one undo step, and opens the changed line. Returns false if the edit was rejected.
    fn edit(self, line: usize, edit: &LineEdit) -> bool {
        let (program, changed) = (self.program.get_untracked(), Cell::new(line));
        let is_applied = self.session.commit_change(&|document| {
            changed.set(program.edit(document, line, edit)?);
            Ok(())
        });
        if is_applied {
            self.open.set(Some(changed.get()));
            self.is_adding.set(false);
        }
        is_applied
    }

    fn pause(self, line: usize) {
        let (now, run) = (self.session.document.get_untracked(), self.session.run.get_untracked());
        let paused = pause_at_line(&now.document, &run, &self.program.get_untracked(), line);
        self.session.add_fault(paused.map_err(String::from));
    }
}

#[component]
pub(super) fn LineEditor(listing: Listing, index: usize) -> impl IntoView {
    let Listing { session, program, is_adding, .. } = listing;
    let fields = Memo::new(move |_| {
        program
            .read()
            .lines
            .get(index)
            .map_or_else(Vec::new, |line| line.fields(&session.document.read().scenario))
    });
    let has_no_time = move || !program.read().lines.get(index).is_some_and(Line::is_action);
    let button = move |name: &'static str, label: String, edit: LineEdit, then_focus: &'static str| {
        let press = move |_| {
            if listing.edit(index, &edit) {
                focus_next_frame(listing.root, then_focus.to_owned());
            }
        };
        view! { <button type="button" class="chip" data-do=name on:click=press>{label}</button> }
    };
    let new_steps = move || {
        let steps = program.read().new_steps(&session.document.read_untracked().scenario, index);
        let add =
            |step: NewStep| button("new-step", step.text.clone(), LineEdit::Add(step), ".open > button");
        steps.into_iter().map(add).collect_view()
    };
    view! {
        <div class="line-editor" role="group" aria-label=format!("Line {}", index + 1)>
            <div class="form-fields">
                <Rows count=move || fields.read().len() let:nth>
                    <LineField listing index field=Memo::new(move |_| fields.read().get(nth).cloned()) />
                </Rows>
            </div>
            <div class="chips">
                <button type="button" class="chip" data-do="pause" hidden=has_no_time on:click=move |_| listing.pause(index)>"Pause here"</button>
                {button("up", "Up".to_owned(), LineEdit::Up, "[data-do=up]")}
                {button("down", "Down".to_owned(), LineEdit::Down, "[data-do=down]")}
                {button("remove", "Remove".to_owned(), LineEdit::Remove, ".open > button")}
                <button type="button" class="chip" data-do="add" aria-expanded=move || is_adding.get().to_string()
                    on:click=move |_| is_adding.update(|is_adding| *is_adding = !*is_adding)>"Add…"</button>
            </div>
            <Only when=move || is_adding.get()>
                <div class="chips new-steps" role="group" aria-label="Steps to add">{new_steps}</div>
            </Only>
        </div>
    }
}

#[component]
fn LineField(listing: Listing, index: usize, field: Memo<Option<Field>>) -> impl IntoView {
    let value = Memo::new(move |_| field.get().map(|field| field.value).unwrap_or_default());
    let label = move || field.get().map(|field| field.label);
    let example = move || matches!(field.get()?.kind, FieldKind::Effect(_)).then_some("emails sent");
    let apply = move |text: String| {
        let Some(field) = field.get_untracked() else { return false };
        let text =
            if matches!(field.kind, FieldKind::Duration(_)) { normalize_duration(&text) } else { text };
        listing.edit(index, &LineEdit::Set(field, text))
    };
    view! { <label class="field" data-label=label>{label}<TextInput value apply attr:placeholder=example /></label> }
}
