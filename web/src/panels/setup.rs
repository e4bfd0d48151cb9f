//! The tab Setup: the risks of the settings, the faults, and a field for every value.

use document::help::key_help;
use document::lint::{Finding, Level};
use document::model::{KINDS, Scenario, StoreKind};
use document::{Document, Dur, Problem};
use leptos::prelude::*;
use web_sys::HtmlInputElement;

use crate::panels::faults::FaultList;
use crate::panels::field::{Fields, ValueList, deserves_field, join, words};
use crate::state::session::{Session, ValidDocument};
use crate::ui::format::normalize_duration;
use crate::ui::signal::Depend as _;

/// A section of the document that has a form.
#[derive(Clone, Default, PartialEq)]
struct Section {
    /// The path of its table; empty for the root.
    path: String,
    title: String,
    /// Kind of the lock service or store; empty for other sections.
    kind: &'static str,
}

/// Keys without a field: values that are edited elsewhere.
const LEFT_OUT: [&str; 7] = ["kind", "program", "extends", "nodes", "host", "link", "effect"];
/// Keys of the root table that get a field.
const OF_THE_ROOT: [&str; 5] = ["title", "duration", "starts", "seed", "source"];

fn sections(scenario: &Scenario) -> Vec<Section> {
    let mut all = Vec::new();
    let mut section = |path: String, title: String, kind| all.push(Section { path, title, kind });
    section("lock".into(), "Lock service".into(), scenario.lock.kind().name);
    for store in &scenario.store {
        section(format!("store.{}", store.name), format!("Store {}", store.name), store.kind.name());
    }
    for worker in &scenario.worker {
        section(format!("worker.{}", worker.name), format!("Worker {}", worker.name), "");
    }
    for sweeper in &scenario.sweeper {
        section(format!("sweeper.{}", sweeper.name), format!("Sweeper {}", sweeper.name), "");
    }
    section("network".into(), "Network".into(), "");
    section(String::new(), "Simulation".into(), "");
    all
}

impl Section {
    /// Returns the keys that are always visible, and the others.
    fn keys(&self, checked: &ValidDocument) -> (Vec<&'static str>, Vec<&'static str>) {
        let path = self.path.as_str();
        let is_wanted = |key: &&str| {
            deserves_field(checked, path, key)
                && if path.is_empty() { OF_THE_ROOT.contains(key) } else { !LEFT_OUT.contains(key) }
        };
        // The users of a lock service know the settings that have a name there.
        let is_known = |key: &str| {
            key == "ttl" || key_help(&checked.scenario, path, key).is_some_and(|help| help.setting.is_some())
        };
        let is_visible =
            |key: &&str| checked.document.at(&join(path, key)).is_some() || (path == "lock" && is_known(key));
        checked.document.keys(path).into_iter().filter(is_wanted).partition(is_visible)
    }

    /// Returns the kinds that the section can have, and the description of its own.
    fn kinds(&self, document: &Document) -> Option<(Vec<&'static str>, &'static str)> {
        match self.path.split_once('.') {
            None if self.path == "lock" => {
                Some((document.lock_kinds(), KINDS.iter().find(|known| known.name == self.kind)?.about))
            }
            Some(("store", name)) => {
                let kind = StoreKind::ALL.iter().find(|known| known.name() == self.kind)?;
                Some((document.store_kinds(name), kind.about()))
            }
            _ => None,
        }
    }
}

#[component]
pub(super) fn Setup() -> impl IntoView {
    let session = Session::from_context();
    let all = Memo::new(move |_| sections(&session.document.read().scenario));
    view! {
        <Findings />
        <FaultList />
        <h2>"Settings"</h2>
        <p class="hint">"Empty fields use the default. Changes apply immediately."</p>
        <div class="forms">
            // By position, so that a field keeps the focus when it renames its section.
            <For each=move || 0..all.read().len() key=|nth| *nth let:nth>
                <Form section=Memo::new(move |_| all.read().get(nth).cloned().unwrap_or_default()) />
            </For>
        </div>
        <div class="chips">
            <EditButton label="Add worker" edit=|document| document.add_worker().map(drop) />
            <EditButton label="Add store" edit=|document| document.add_store("unfenced").map(drop) />
        </div>
    }
}

/// Findings of the linter, each with a button that applies its fix.
#[component]
fn Findings() -> impl IntoView {
    let session = Session::from_context();
    let row = move |Finding { rule, problem, fix }| {
        let colour = if rule.level() == Level::Error { "var(--bad)" } else { "var(--warn)" };
        let edits: Vec<_> = fix.into_iter().map(|change| (change.path, change.value)).collect();
        let button = (!edits.is_empty()).then(|| {
            view! { " "<button type="button" class="chip" aria-label=format!("Fix {}", problem.path) on:click=move |_| session.commit(&edits)>"Fix"</button> }
        });
        view! { <li><i style:background=colour role="img" aria-label=rule.level().name()></i>{problem.message}{button}</li> }
    };
    move || {
        let now = session.document.get();
        let rows: Vec<_> = now.document.lint(&now.scenario).into_iter().map(row).collect();
        (!rows.is_empty()).then(|| view! { <h2>"Risks"</h2><ul class="said findings">{rows}</ul> })
    }
}

#[component]
fn Form(section: Memo<Section>) -> impl IntoView {
    let session = Session::from_context();
    let table = Memo::new(move |_| section.read().path.clone());
    // An edit does not move its field to the other list.
    let keys = Memo::new(move |_| {
        session.kinds.depend();
        section.read().keys(&session.document.read_untracked())
    });
    let kinds = Memo::new(move |_| {
        session.kinds.depend();
        section.read().kinds(&session.document.read_untracked().document)
    });
    let options = Memo::new(move |_| kinds.get().map_or_else(Vec::new, |(kinds, _)| words(&kinds)));
    let member = move || table.read().split_once('.').map(|(list, name)| (list.to_owned(), name.to_owned()));
    let remove = move |document: &mut Document| {
        member().map_or(Ok(()), |(list, name)| document.remove_member(&list, &name))
    };
    view! {
        <fieldset class="form" data-section=table>
            <legend>{move || section.read().title.clone()}</legend>
            <Show when=move || kinds.read().is_some()>
                <label class="field"><span>"kind"</span><ValueList path=Memo::new(move |_| join(&table.read(), "kind")) options /></label>
                <p class="hint about-kind">{move || kinds.get().map(|(_, about)| about)}</p>
            </Show>
            <Show when=move || table.read() == "lock".to_owned()><Servers /></Show>
            <Job table />
            <Fields table keys=Signal::derive(move || keys.get().0) />
            <details class="more" hidden=move || keys.read().1.is_empty()>
                <summary>"More settings"</summary>
                <Fields table keys=Signal::derive(move || keys.get().1) />
            </details>
            {move || member().map(|(_, name)| view! { <EditButton label=format!("Remove {name}") edit=remove attr:data-remove=name /> })}
        </fieldset>
    }
}

/// The field for the duration of a worker's job. Nothing for other sections.
#[component]
fn Job(table: Memo<String>) -> impl IntoView {
    let session = Session::from_context();
    let worker = move || table.read().strip_prefix("worker.").map(str::to_owned);
    let job = Memo::new(move |_| {
        let now = session.document.read();
        now.document.job(&now.scenario, &worker()?).map(|job| Dur(job).to_string())
    });
    let change = move |event| {
        let input: HtmlInputElement = event_target(&event);
        match (normalize_duration(&input.value()).parse(), untrack(worker)) {
            (Ok(Dur(job)), Some(worker)) => {
                session.commit_change(&|document| document.set_job(&worker, job));
            }
            (job, _) => session.rejection.set(job.err()),
        }
        input.set_value(&job.get_untracked().unwrap_or_default());
    };
    view! {
        <Show when=move || job.read().is_some()>
            <div class="form-fields">
                <label class="field">
                    <span>"job"<small>"Time that the work under one lock takes."</small></span>
                    <input type="text" spellcheck="false" autocomplete="off" data-job=worker
                        prop:value=move || job.get().unwrap_or_default() on:change=change />
                </label>
            </div>
        </Show>
    }
}

#[component]
fn Servers() -> impl IntoView {
    let session = Session::from_context();
    let nodes = Memo::new(move |_| session.document.read().scenario.lock.nodes().to_vec());
    view! {
        <p class="field nodes" hidden=move || nodes.read().is_empty()>
            <span>"servers "{move || nodes.read().join(", ")}</span>
            <EditButton label="−" edit=move |document| document.remove_node(&nodes.get()) attr:aria-label="Remove a server" />
            <EditButton label="+" edit=move |document| document.add_node(&nodes.get()).map(drop) attr:aria-label="Add a server" />
        </p>
    }
}

/// A button that adds or removes a process. It is disabled if the document does not allow that.
#[component]
fn EditButton(
    #[prop(into)] label: String,
    edit: impl Fn(&mut Document) -> Result<(), Problem> + Copy + Send + Sync + 'static,
) -> impl IntoView {
    let session = Session::from_context();
    let is_refused = move || {
        session.kinds.depend();
        !session.document.read_untracked().document.accepts_edit(&edit)
    };
    let press = move |_| {
        untrack(|| session.commit_change(&edit));
    };
    view! { <button type="button" class="chip" disabled=is_refused on:click=press>{label}</button> }
}
