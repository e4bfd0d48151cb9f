//! The details of a remedy, and the buttons that apply a change.

use document::Document;
use leptos::prelude::*;

use crate::panels::code::SettingsText;
use crate::state::cell::{Place, Selection, TableKind};
use crate::state::compare::Compare;
use crate::state::fixes::FixFinder;
use crate::state::search::{CodeSample, Remedy};
use crate::ui::focus::focus;

/// The cost, the condition, the change of the program and the code of the open row.
#[component]
pub(super) fn RemedyDetails(remedy: Memo<Option<Remedy>>) -> impl IntoView {
    let (selection, compare) = (Selection::from_context(), Compare::from_context());
    let text = move |read: fn(&Remedy) -> &String| {
        Signal::derive(move || remedy.read().as_ref().map(|remedy| read(remedy).clone()).unwrap_or_default())
    };
    let sample = |CodeSample { title, file, text }| {
        view! { <details class="more"><summary>"Code: "{title}</summary><SettingsText place=file text /></details> }
    };
    let compare = move |_| {
        let Some(Remedy { name, document, .. }) = remedy.get_untracked() else { return };
        if let Ok(fixed) = Document::parse(&document) {
            selection.clear();
            compare.edited(name, |document| *document = fixed);
        }
    };
    remedy.get_untracked().map(|Remedy { name, program, snippets, samples, document, .. }| {
        let label = format!("Compare: {name}");
        view! {
            <div class="chips">
                <ApplyButton name document result=text(|remedy| &remedy.limit) attr:class="chip main" />
                <button type="button" class="chip" aria-label=label on:click=compare>"Compare"</button>
            </div>
            <p>{text(|remedy| &remedy.condition)}</p>
            <p class="hint cost">{text(|remedy| &remedy.cost)}</p>
            {(!program.is_empty()).then(|| view! { <SettingsText place="In the program".to_owned() text=program.join("\n") /> })}
            {snippets.into_iter().map(|(place, text)| view! { <SettingsText place text /> }).collect_view()}
            {samples.into_iter().map(sample).collect_view()}
        }
    })
}

/// Applies a changed `document`. `result` is shown once it is applied.
#[component]
pub(crate) fn ApplyButton(
    name: String,
    document: String,
    #[prop(into)] result: Signal<String>,
) -> impl IntoView {
    let (finder, compare) = (FixFinder::from_context(), Compare::from_context());
    let label = format!("Apply: {name}");
    let title = label.clone();
    let apply = move |_| {
        // This button is about to disappear, and the first row to show what it has done.
        let first_row = Place { table: TableKind::Remedies, row: 0, column: None };
        focus(leptos::prelude::document().get_element_by_id(&first_row.button_id()));
        finder.apply(&name, &document, &result.get_untracked(), compare);
    };
    view! { <button type="button" aria-label=label title=title on:click=apply>"Apply"</button> }
}
