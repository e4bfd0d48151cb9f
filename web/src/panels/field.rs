//! Fields for the keys of the document, with their labels and explanations.

use document::help::key_help;
use document::text::capitalised;
use document::{Document, Owner, Path};
use leptos::ev::{Event, FocusEvent, KeyboardEvent};
use leptos::prelude::*;

use crate::state::catalog::first_sentence;
use crate::state::labels::{choice_label, label, plain_label};
use crate::state::session::{Session, ValidDocument};
use crate::ui::flow::Only;
use crate::ui::options::Options;
use crate::ui::signal::Depend as _;
use crate::ui::typing::{TypedField, trimmed};

/// Number of characters that an empty field can show.
const PLACEHOLDER_MAX: usize = 14;

/// Texts of a key's field.
#[derive(Clone, PartialEq)]
struct KeyText {
    about: String,
    default: String,
    /// Values to choose from; empty for a text field.
    choices: Vec<&'static str>,
}

impl KeyText {
    fn of(checked: &ValidDocument, table: &Path, key: &str) -> Self {
        let (help, path) = (key_help(&checked.scenario, table, key), table.join(key));
        let mut choices = checked.document.choices(&path);
        // Some choices also accept a table: `{ poll = "1s" }`.
        if checked.document.get(&path).is_some_and(|value| !choices.contains(&value.as_str())) {
            choices.clear();
        }
        let help = help.as_ref();
        let mut about = capitalised(&help.map_or("", |help| first_sentence(help.about)).replace('`', ""));
        let mut default = help.and_then(|help| help.default).unwrap_or("default").replace(['`', '"'], "");
        // A text field has no room for a rule.
        if choices.is_empty() && default.chars().count() > PLACEHOLDER_MAX {
            about = format!("{about} Default: {default}.");
            "default".clone_into(&mut default);
        }
        Self { about, default, choices }
    }

    /// Returns the options of a list: the default, and then the choices.
    fn options(&self) -> Vec<(String, String)> {
        let is_listed = self.choices.contains(&self.default.as_str());
        let default = if is_listed { format!("{} (default)", self.default) } else { self.default.clone() };
        std::iter::once((String::new(), default)).chain(words(&self.choices)).collect()
    }
}

/// Returns true if a key of a table is set or can have an effect.
pub(super) fn deserves_field(checked: &ValidDocument, table: &Path, key: &str) -> bool {
    checked.document.at(&table.join(key)).is_some()
        || !key_help(&checked.scenario, table, key).is_some_and(|help| help.is_unused)
}

/// A field for each of these keys of a table.
#[component]
pub(super) fn Fields(table: Memo<Path>, #[prop(into)] keys: Signal<Vec<&'static str>>) -> impl IntoView {
    view! { <div class="form-fields"><For each=move || keys.get() key=|key| *key let:key><Field table key /></For></div> }
}

/// A field for each of these paths, for use outside Setup. A field is left out while the document does not allow its value.
#[component]
pub(super) fn SettingFields(paths: Vec<Path>) -> impl IntoView {
    view! { <div class="form settings">{paths.into_iter().map(|path| view! { <SettingField path /> }).collect_view()}</div> }
}

#[component]
fn SettingField(path: Path) -> impl IntoView {
    let session = Session::from_context();
    let (table, key) = path.table_and_key();
    let key = key.to_owned();
    // `store.billing.kind` is "billing: kind".
    let name = match path.owner() {
        Owner::Lock => format!("lock: {}", plain_label(&path)),
        owner if owner.is_named() => format!("{}: {}", path.name(), plain_label(&path)),
        _ => plain_label(&path),
    };
    let is_kind = key == "kind";
    let path = Memo::new(move |_| path.clone());
    let options = Memo::new(move |_| {
        session.kinds.depend();
        let checked = session.document.get_untracked();
        if is_kind {
            return Some(words(&kinds_at(&checked.document, &table)));
        }
        // The key of a table such as `idempotency` has an effect if that table has one.
        let (owner, outer_key) =
            if table.key().is_empty() { (table.clone(), &*key) } else { table.table_and_key() };
        let text = KeyText::of(&checked, &table, &key);
        deserves_field(&checked, &owner, outer_key)
            .then(|| if text.choices.is_empty() { Vec::new() } else { text.options() })
    });
    let listed = Memo::new(move |_| options.get().unwrap_or_default());
    view! {
        <label class="field" hidden=move || options.read().is_none()>
            <span>{name}</span>
            <Only when=move || listed.read().is_empty() fallback=move || view! { <ValueList path options=listed /> }>
                <ValueInput path attr:data-path=as_text(path) attr:placeholder="not set" />
            </Only>
        </label>
    }
}

/// Returns the kinds that the lock service or the store at a path can have.
fn kinds_at(document: &Document, table: &Path) -> Vec<&'static str> {
    table.name_of(Owner::Store).map_or_else(|| document.lock_kinds(), |store| document.store_kinds(store))
}

#[component]
fn Field(table: Memo<Path>, key: &'static str) -> impl IntoView {
    let session = Session::from_context();
    let path = Memo::new(move |_| table.read().join(key));
    let text = Memo::new(move |_| {
        session.kinds.depend();
        KeyText::of(&session.document.read_untracked(), &table.read(), key)
    });
    let label = Memo::new(move |_| label(&session.document.read().scenario, &table.read().join(key)));
    let options = Memo::new(move |_| text.read().options());
    let default = Signal::derive(move || text.read().default.clone());
    view! {
        <label class="field">
            <span>{label}<small>{move || text.read().about.clone()}</small></span>
            <Only when=move || text.read().choices.is_empty() fallback=move || view! { <ValueList path options /> }>
                <ValueInput path attr:data-path=as_text(path) attr:placeholder=default />
            </Only>
        </label>
    }
}

/// A text field for the value at a path. A change applies on Enter, or when the field loses the focus.
#[component]
pub(super) fn ValueInput(
    path: Memo<Path>,
    /// Text to show instead of the document's.
    #[prop(optional)]
    shown: Option<Memo<String>>,
    /// Corrects what the user typed.
    #[prop(default = trimmed)]
    normalize: fn(&str) -> String,
) -> impl IntoView {
    let session = Session::from_context();
    let value = shown.unwrap_or_else(|| value_at(session, path));
    let apply = move |text: String| session.set_or_reset(&path.get_untracked(), &text);
    view! { <TextInput value apply normalize /> }
}

/// A text field. `apply` changes the document, and returns false if it rejects the text.
#[component]
pub(super) fn TextInput(
    value: Memo<String>,
    #[prop(into)] apply: Callback<String, bool>,
    #[prop(default = trimmed)] normalize: fn(&str) -> String,
) -> impl IntoView {
    let field = TypedField::new(value.into(), normalize, apply);
    let typed = move |event: Event| field.set_text(event_target_value(&event));
    let key = move |event: KeyboardEvent| {
        if event.key() == "Enter" && !event.is_composing() {
            field.finish();
        }
    };
    let left = move |event: FocusEvent| _ = field.blur(&event);
    view! { <input type="text" spellcheck="false" autocomplete="off" prop:value=field.shown on:input=typed on:keydown=key on:blur=left /> }
}

/// A list for the value at a path.
#[component]
pub(super) fn ValueList(path: Memo<Path>, options: Memo<Vec<(String, String)>>) -> impl IntoView {
    let session = Session::from_context();
    let choose = move |value: String| _ = session.set_or_reset(&path.get_untracked(), &value);
    view! { <Options options chosen=value_at(session, path) on_choose=choose attr:data-path=as_text(path) /> }
}

/// Returns the value of an attribute with this path.
pub(super) fn as_text(path: Memo<Path>) -> Signal<String> {
    Signal::derive(move || path.read().to_string())
}

fn value_at(session: Session, path: Memo<Path>) -> Memo<String> {
    Memo::new(move |_| session.document.read().document.get(&path.read()).unwrap_or_default())
}

/// Returns the options for these words.
pub(super) fn words(words: &[&str]) -> Vec<(String, String)> {
    words.iter().map(|word| ((*word).to_owned(), choice_label(word))).collect()
}
