//! The gallery's list of the user's scenarios.

use js_sys::Date;
use leptos::ev::{Event, FocusEvent, KeyboardEvent};
use leptos::html;
use leptos::prelude::*;
use wasm_bindgen::JsValue;

use super::GalleryContext;
use crate::panels::saving::download;
use crate::state::library::{Entry, Item, Key};
use crate::ui::focus::focus;
use crate::ui::shared::Shared;
use crate::ui::timer::after;
use crate::ui::typing::{TypedField, trimmed};

/// State that the rows share.
#[derive(Clone, Copy)]
struct OwnList {
    ctx: GalleryContext,
    /// Scenarios that were deleted in this tab, the last one at the end. They keep their rows, so that no other row
    /// moves under the pointer.
    deleted: RwSignal<Vec<Shared<Item>>>,
    /// Reason why the last action failed.
    problem: RwSignal<Option<String>>,
    /// True while a title is edited. A new version of its scenario would replace the row, and the field with it.
    keeps_rows: RwSignal<bool>,
}

impl OwnList {
    /// Moves the focus to the row that an action has made, or shows why it failed.
    fn report(self, result: Result<Key, String>) {
        if let Ok(key) = &result {
            focus_row(key);
        }
        self.problem.set(result.err());
    }
}

fn focus_row(key: &Key) {
    focus_soon(format!("[data-scenario='{}'] button:enabled", key.id));
}

/// Focuses an element after the list was updated.
fn focus_soon(selector: String) {
    after(0, move || focus(document().query_selector(&selector).ok().flatten()));
}

/// Returns the user's scenarios that the search finds.
pub(super) fn own_scenarios(ctx: GalleryContext) -> Vec<Shared<Item>> {
    // A closed gallery does not follow the edits.
    if !ctx.dialog.is_shown.get() {
        return Vec::new();
    }
    ctx.session.library.items.read().iter().filter(|item| ctx.matches(&item.title())).cloned().collect()
}

#[component]
pub(super) fn OwnScenarios(ctx: GalleryContext) -> impl IntoView {
    let list = OwnList {
        ctx,
        deleted: RwSignal::default(),
        problem: RwSignal::default(),
        keeps_rows: RwSignal::new(false),
    };
    let items = Memo::new(move |before: Option<&Vec<Shared<Item>>>| {
        if list.keeps_rows.get()
            && let Some(before) = before
        {
            return before.clone();
        }
        let mut items = own_scenarios(ctx);
        for deleted in list.deleted.read().iter().filter(|item| ctx.matches(&item.title())) {
            if items.iter().all(|item| item.key != deleted.key) {
                items.insert(
                    items.partition_point(|item| item.changed_ms() > deleted.changed_ms()),
                    deleted.clone(),
                );
            }
        }
        items
    });
    let said = move || {
        let deleted = || list.deleted.read().last().map(|item| format!("Deleted “{}”.", item.title()));
        list.problem.get().map(|why| format!("Not applied: {why}")).or_else(deleted)
    };
    view! {
        <section id="gallery-recent" hidden=move || items.read().is_empty()>
            <h3>"Your scenarios"</h3>
            <p id="own-hint" class="hint">"A browser can clear this list (Safari does after a week without a visit), so download what you want to keep."</p>
            <ul class="story-rows own-rows">
                <For each=move || items.get() key=|item| item.key.clone() let:item><Row list item /></For>
            </ul>
            <p class="own-said" role="status">{said}</p>
        </section>
    }
}

#[component]
fn Row(list: OwnList, item: Shared<Item>) -> impl IntoView {
    let (session, library) = (list.ctx.session, list.ctx.session.library);
    let (id, title, is_unreadable) = (item.key.id.clone(), item.title(), item.entry.is_none());
    let about = item.entry.as_ref().map_or_else(|| "The download has the stored text.".to_owned(), describe);
    let item = StoredValue::new(item);
    let with_entry = move |act: &dyn Fn(&Key, &Entry)| {
        let item = item.get_value();
        if let Some(entry) = &item.entry {
            act(&item.key, entry);
        }
    };
    let is_renaming = RwSignal::new(false);
    let set_renaming = move |is_on: bool| {
        is_renaming.set(is_on);
        list.keeps_rows.set(is_on);
    };
    let rename = Callback::new(move |title: String| {
        if title.is_empty() {
            return true;
        }
        let before = item.get_value();
        let Some(entry) = &before.entry else { return true };
        let renamed = session.rename(&before.key, entry, &title);
        if let Some(newer) = renamed.as_ref().ok().and_then(|key| library.get(key)) {
            item.set_value(newer);
        }
        let is_renamed = renamed.is_ok();
        list.problem.set(renamed.err());
        is_renamed
    });
    let begin_renaming = move |_| {
        list.problem.set(None);
        set_renaming(true);
    };
    let done = move || {
        set_renaming(false);
        focus_row(&item.get_value().key);
    };
    let open = move |_| with_entry(&|key, entry| list.ctx.leave(|| session.open_entry(key, entry)));
    let duplicate = move |_| with_entry(&|_, entry| list.report(library.duplicate(entry)));
    let delete = move |_| {
        library.delete(&item.get_value().key);
        list.deleted.write().push(item.get_value());
        list.problem.set(None);
        focus_soon("#undo-delete".to_owned());
    };
    let is_this = move |other: &Shared<Item>| other.key == item.read_value().key;
    let is_deleted = Memo::new(move |_| list.deleted.read().iter().any(is_this));
    let undo_id = move || list.deleted.read().last().is_some_and(is_this).then_some("undo-delete");
    let restore = move |_| {
        list.deleted.write().retain(|other| !is_this(other));
        list.report(Ok(item.get_value().key.clone()));
        library.restore(item.get_value());
    };
    let is_locked = move || is_unreadable || is_deleted.get();
    let is_open = move || session.key().as_ref() == Some(&item.get_value().key);
    let is_unsaved = move || library.unsaved().contains(&item.get_value());
    let bare_title = Signal::derive(move || {
        item.get_value().entry.as_ref().map(|entry| entry.title.clone()).unwrap_or_default()
    });
    view! {
        <li data-scenario=move || (!is_deleted.get()).then(|| id.clone()) class:deleted=is_deleted
            aria-current=move || is_open().then_some("true")>
            <button type="button" class="row-button" data-do="open" hidden=is_renaming disabled=is_locked on:click=open>
                <b>{title.clone()}</b>" "<span class="hint">{about}{move || is_unsaved().then_some(" · not saved")}</span>
            </button>
            {move || is_renaming.get().then(|| title_field(TypedField::new(bare_title, trimmed, rename), done))}
            <div role="group" aria-label=title>
                <button id=undo_id type="button" class="link" data-do="restore" hidden=move || !is_deleted.get() on:click=restore>"Undo delete"</button>
                <button type="button" class="link" data-do="rename" hidden=is_locked on:click=begin_renaming>"Rename"</button>
                <button type="button" class="link" data-do="duplicate" hidden=is_locked on:click=duplicate>"Duplicate"</button>
                <button type="button" class="link" data-do="download" hidden=is_deleted on:click=move |_| download(&item.get_value())>"Download"</button>
                <button type="button" class="link" data-do="delete" hidden=is_deleted on:click=delete>"Delete"</button>
            </div>
        </li>
    }
}

/// The field for a new title. Calls `done` when the user has left it.
fn title_field(field: TypedField, done: impl Fn() + Send + 'static) -> impl IntoView {
    let input = NodeRef::<html::Input>::new();
    input.on_load(|input| {
        let _ = input.focus();
        input.select();
    });
    let typed = move |event: Event| field.set_text(event_target_value(&event));
    let key = move |event: KeyboardEvent| {
        match event.key().as_str() {
            "Escape" => field.discard(),
            "Enter" if !event.is_composing() => {}
            _ => return,
        }
        event.prevent_default();
        let _ = event_target::<web_sys::HtmlElement>(&event).blur();
    };
    let left = move |event: FocusEvent| {
        if field.blur(&event) {
            done();
        }
    };
    view! { <input type="text" aria-label="Title" value=field.shown.get_untracked() node_ref=input on:input=typed on:keydown=key on:blur=left /> }
}

fn describe(entry: &Entry) -> String {
    let changed =
        Date::new(&(entry.changed_ms as f64).into()).to_locale_string("default", &JsValue::UNDEFINED);
    let story = if entry.is_shared { " · edited story" } else { "" };
    let draft = if entry.draft.is_some() { " · with a draft" } else { "" };
    format!("{}{story}{draft}", String::from(changed))
}
