//! The tab Import: takes logs and settings, and says what they show, how their lines were read, and what was assumed.

use document::model::Assumption;
use document::text::capitalised;
use document::{Owner, Path, Value};
use import::{FORMATS, Input, Line};
use leptos::ev::{Event, SubmitEvent};
use leptos::prelude::*;
use web_sys::HtmlInputElement;

use crate::panels::field::{ValueInput, as_text};
use crate::state::importer::{Failure, Importer};
use crate::state::labels::{label, owner_label};
use crate::state::sentences::in_page_words;
use crate::state::session::{Session, ValidDocument};
use crate::state::tab::{OpenTab, Tab};
use crate::timeline::log_marks;
use crate::ui::format::normalize_duration;

#[component]
pub(super) fn ImportPanel() -> impl IntoView {
    let (session, importer) = (Session::from_context(), Importer::from_context());
    let is_reading = move || importer.progress.read().is_some();
    let imported = Memo::new(move |_| importer.imported());
    let is_unknown = move || *importer.failure.read() == Some(Failure::UnknownFormat);
    let failure = move || {
        importer.failure.get().map(|failure| match failure {
            Failure::UnknownFormat => {
                "Found no lock events and no settings. The open scenario stays.".to_owned()
            }
            Failure::Other(why) => why,
        })
    };
    let is_answered = move || !is_reading() && importer.failure.read().is_none();
    let sentences = move || {
        let import = imported.get().filter(|_| is_answered())?;
        Some(in_page_words(&import.sentences.join(" ")))
    };
    let lines = move || {
        let import = imported.get()?;
        Some(import.inputs.iter().filter(|input| !input.lines.is_empty()).map(lines_of).collect_view())
    };
    let tabs = OpenTab::from_context();
    // A changed value is no assumption any more, but keeps its field.
    let keys = Memo::new(move |_| {
        let now = session.document.read();
        let listed = now.document.at("assumed").and_then(Value::as_array).unwrap_or_default();
        listed.iter().filter_map(|item| Some(item.get("key")?.as_str()?.to_owned())).collect::<Vec<_>>()
    });
    let marks = Memo::new(move |_| log_marks(&session.run.read()));
    let mark = move |(at, text)| {
        view! { <li><button type="button" class="row-button" on:click=move |_| session.seek(at)>{text}</button></li> }
    };
    view! {
        <div class="panel-head" hidden=move || !is_reading()>
            <progress aria-label="Reading" max="100" value=move || importer.progress.get()></progress>
            <button type="button" id="import-cancel" class="chip" on:click=move |_| importer.cancel()>"Cancel"</button>
        </div>
        <div id="import-said" role="status">
            <p class="problem">{failure}</p>
            <p>{sentences}</p>
        </div>
        <div hidden=move || !is_answered()>
            <p class="hint" hidden=move || imported.read().is_none() || !session.is_edited()>"You have changed the scenario since this answer."</p>
            <div class="chips" hidden=move || imported.read().is_none() && keys.read().is_empty()>
                <button type="button" id="import-tune" class="chip main" on:click=move |_| tabs.show(Tab::Tune)>"Tune these settings"</button>
            </div>
            <div id="import-lines">{lines}</div>
            <section id="assumed" hidden=move || keys.read().is_empty()>
                <h2>"Assumed values"</h2>
                {move || keys.get().into_iter().map(|key| assumed(session, key)).collect_view()}
            </section>
            <section hidden=move || marks.read().is_empty()>
                <h2>"Marks on the timeline"</h2>
                <ul id="import-marks" class="said">{move || marks.get().into_iter().map(mark).collect_view()}</ul>
            </section>
        </div>
        <section>
            <h2>"Start from a log or from settings"</h2>
            <p class="hint">"Paste or drop them anywhere on the page. Drop files that belong together at once. Nothing leaves the browser, and only times, names and lock settings enter the scenario."</p>
            <details id="import-formats" class="more" prop:open=is_unknown>
                <summary>"Known formats"</summary>
                <ul>{FORMATS.into_iter().chain(["a Fencepost scenario"]).map(|format| view! { <li>{format}</li> }).collect_view()}</ul>
            </details>
            <Form />
        </section>
    }
}

fn lines_of(input: &Input) -> impl IntoView + use<> {
    let item = |line: &Line| {
        let text = line.text.clone().map(|text| view! { <code>{text}</code> });
        view! { <li data-use=line.used.name()>{in_page_words(&capitalised(&line.to_string()))}{text}</li> }
    };
    view! {
        <section>
            <h2>{format!("How {} was read", input.name)}</h2>
            <ul class="said">{input.lines.iter().map(item).collect_view()}</ul>
        </section>
    }
}

fn assumed(session: Session, key: String) -> impl IntoView + use<> {
    let field = field(&session.document.read_untracked(), Path::parse(&key));
    let hint = move || {
        let now = session.document.read();
        let Some(Assumption { from, to, why, .. }) = now.scenario.assumption(&key) else {
            return "You have set this value.".to_owned();
        };
        match (from, to) {
            (Some(from), Some(to)) => format!("{why} The lines allow {from} to {to}."),
            (Some(from), None) => format!("{why} The lines require at least {from}."),
            (None, Some(to)) => format!("{why} The lines allow at most {to}."),
            (None, None) => why.clone(),
        }
    };
    view! {
        {field}
        <p class="hint">{move || in_page_words(&hint())}</p>
    }
}

fn field(ValidDocument { document, scenario, .. }: &ValidDocument, path: Path) -> impl IntoView + use<> {
    let label = label(scenario, &path);
    let name = match path.owner() {
        Owner::Scenario | Owner::Lock => label,
        // An import calls its fault "outage" or "pause".
        Owner::Fault => format!("{}: {label}", capitalised(path.name())),
        _ => format!("{}: {label}", owner_label(scenario, &path)),
    };
    // Setup has buttons for the list of servers.
    let is_list = document.at(&path).and_then(Value::as_array).is_some();
    let value = document.get(&path).unwrap_or_default();
    let is_duration = value.parse::<document::Dur>().is_ok() && value.ends_with(char::is_alphabetic);
    let normalize = if is_duration { normalize_duration } else { |text: &str| text.trim().to_owned() };
    let path = Memo::new(move |_| path.clone());
    view! { <label class="field"><span>{name}</span><ValueInput path normalize attr:data-path=as_text(path) attr:hidden=is_list /></label> }
}

#[component]
fn Form() -> impl IntoView {
    let importer = Importer::from_context();
    let read = move |event: SubmitEvent| {
        event.prevent_default();
        importer.read_text(&importer.typed.get_untracked());
    };
    let chosen = move |event: Event| {
        let input: HtmlInputElement = event_target(&event);
        input.files().iter().for_each(|files| importer.read_files(files));
        input.set_value("");
    };
    view! {
        <form on:submit=read>
            <textarea id="import-text" aria-label="Log or settings" rows="4" required
                prop:value=importer.typed on:input=move |event| importer.typed.set(event_target_value(&event))
                spellcheck="false" autocapitalize="off" autocomplete="off" wrap="off"></textarea>
            <div class="chips">
                <button type="submit" id="import-read" class="chip">"Read text"</button>
                <label class="chip">
                    "Choose files…"
                    <input id="import-files" class="visually-hidden" type="file" multiple on:change=chosen />
                </label>
            </div>
        </form>
    }
}
