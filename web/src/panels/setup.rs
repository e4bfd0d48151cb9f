//! The tab Setup: the faults, the lock, the stores, and one card for equal workers. Rare keys are behind "More settings".

use document::help::key_help;
use document::model::{Deployment, KINDS, StoreKind};
use document::{Document, Dur, Owner, Path, Problem, ScenarioKey, Value, WorkerKey};
use leptos::prelude::*;

use crate::panels::faults::FaultList;
use crate::panels::field::{Fields, TextInput, ValueList, deserves_field, words};
use crate::state::labels::{choice_label, owner_label};
use crate::state::session::{Session, ValidDocument};
use crate::ui::flow::{Only, Rows};
use crate::ui::format::normalize_duration;
use crate::ui::signal::Depend as _;

/// A section of the document that has a form.
#[derive(Clone, Default, PartialEq)]
struct Section {
    /// The path of its table.
    path: Path,
    title: String,
    /// Kind of the lock service or store; empty for other sections.
    kind: &'static str,
    /// Workers that differ from this one only in their start, and share its card.
    copies: Vec<String>,
}

/// Keys without a field: values that are edited elsewhere.
const LEFT_OUT: [&str; 7] = ["kind", "program", "extends", "nodes", "host", "link", "effect"];
/// Keys of the root table that get a field.
const OF_THE_ROOT: [&str; 5] = ["title", "duration", "starts", "seed", "source"];

/// Keys of a worker that the listing edits.
const IN_LISTING: [&str; 12] = [
    "renew",
    "wait",
    "every",
    "hold_at_least",
    "send_token",
    "store_timeout",
    "on_store_timeout",
    "on_rejected_write",
    "on_lock_loss",
    "release_on_terminate",
    "release_checks_owner",
    "shutdown",
];

/// `apart` names the workers that have a card of their own in any case.
fn sections(ValidDocument { document, scenario, .. }: &ValidDocument, apart: &[String]) -> Vec<Section> {
    // The worker whose card another one shares.
    let original = |name: &String| {
        let original = document.original_of(name)?;
        (!apart.contains(name) && document.original_of(original).is_none()).then_some(original)
    };
    let mut all = Vec::new();
    let mut section = |path: Path, kind| {
        let names = scenario.worker.iter().map(|worker| worker.name.clone());
        let copies = names
            .filter(|name| original(name).is_some_and(|of| path.name_of(Owner::Worker) == Some(of)))
            .collect();
        all.push(Section { title: owner_label(scenario, &path), path, kind, copies });
    };
    section(Path::table(Owner::Lock, ""), scenario.lock.kind().name);
    for store in &scenario.store {
        section(Path::table(Owner::Store, &store.name), store.kind().name());
    }
    for worker in scenario.worker.iter().filter(|worker| original(&worker.name).is_none()) {
        section(Path::table(Owner::Worker, &worker.name), "");
    }
    for sweeper in &scenario.sweeper {
        section(Path::table(Owner::Sweeper, &sweeper.name), "");
    }
    section(Path::table(Owner::Network, ""), "");
    section(Path::default(), "");
    all
}

impl Section {
    /// Returns the keys that are always visible, and the others.
    fn keys(&self, checked: &ValidDocument) -> (Vec<&'static str>, Vec<&'static str>) {
        let path = &self.path;
        let is_wanted = |key: &&str| {
            deserves_field(checked, path, key)
                && if path.is_empty() { OF_THE_ROOT.contains(key) } else { !LEFT_OUT.contains(key) }
        };
        // The users of a lock service know the settings that have a name there.
        let is_known = |key: &str| {
            key == "ttl" || key_help(&checked.scenario, path, key).is_some_and(|help| help.setting.is_some())
        };
        let is_visible = |key: &&str| {
            let is_stated = checked.document.at(&path.join(key)).is_some();
            if path.owner() == Owner::Worker {
                *key == "client" || (is_stated && !IN_LISTING.contains(key))
            } else {
                is_stated || (path.owner() == Owner::Lock && is_known(key))
            }
        };
        checked.document.keys(path).into_iter().filter(is_wanted).partition(is_visible)
    }

    /// Returns the kinds that the section can have, and the description of its own.
    fn kinds(&self, document: &Document) -> Option<(Vec<&'static str>, &'static str)> {
        match self.path.owner() {
            Owner::Lock => {
                Some((document.lock_kinds(), KINDS.iter().find(|known| known.name == self.kind)?.about))
            }
            Owner::Store => {
                let kind = StoreKind::ALL.iter().find(|known| known.name() == self.kind)?;
                Some((document.store_kinds(self.path.name()), kind.about()))
            }
            _ => None,
        }
    }
}

#[component]
pub(super) fn Setup() -> impl IntoView {
    let session = Session::from_context();
    let apart = session.scope.signal::<Vec<String>>();
    let all = Memo::new(move |_| sections(&session.document.read(), &apart.read()));
    view! {
        <FaultList />
        <h2>"Settings"</h2>
        <p class="hint">"Empty fields use the default. The tab Why has the workers' program and what their client does."</p>
        <div class="forms">
            // By position, so that a field keeps the focus when it renames its section.
            <Rows count=move || all.read().len() let:nth>
                <Form apart section=Memo::new(move |_| all.read().get(nth).cloned().unwrap_or_default()) />
            </Rows>
        </div>
    }
}

#[component]
fn Form(section: Memo<Section>, apart: RwSignal<Vec<String>>) -> impl IntoView {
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
    let member = move || Some(table.get()).filter(|table| table.owner().is_named());
    let remove = move |document: &mut Document| {
        member().map_or(Ok(()), |member| document.remove_member(member.owner().section(), member.name()))
    };
    let shows_more = RwSignal::new(false);
    let own_card = move |name: String| {
        let label = format!("Settings of {name}");
        view! { <button type="button" class="chip" on:click=move |_| apart.update(|apart| apart.push(name.clone()))>{label}</button> }
    };
    view! {
        <fieldset class="form" data-section=move || table.read().to_string()>
            <legend>{move || section.read().title.clone()}</legend>
            <Only when=move || kinds.read().is_some()>
                <label class="field"><span>"kind"</span><ValueList path=Memo::new(move |_| table.read().join("kind")) options /></label>
                <p class="hint about-kind">{move || kinds.get().map(|(_, about)| about)}</p>
            </Only>
            <Only when=move || table.read().owner() == Owner::Lock><Servers /><Facts /></Only>
            <Only when=move || table.read().owner() == Owner::Worker><Count section /></Only>
            <Job table />
            <Fields table keys=Signal::derive(move || keys.get().0) />
            <details class="more" on:toggle=move |_| shows_more.set(true)>
                <summary>"More settings"</summary>
                <Only when=move || shows_more.get()>
                    <div class="chips">
                        {move || section.get().copies.into_iter().map(own_card).collect_view()}
                        {move || member().map(|member| member.name().to_owned()).map(|name| view! { <EditButton label=format!("Remove {name}") edit=remove attr:data-remove=name /> })}
                    </div>
                    <Fields table keys=Signal::derive(move || keys.get().1) />
                </Only>
            </details>
        </fieldset>
    }
}

/// The number of equal workers.
#[component]
fn Count(section: Memo<Section>) -> impl IntoView {
    let name = move || section.read().path.name().to_owned();
    let names = move || [vec![name()], section.get().copies].concat();
    let remove =
        move |document: &mut Document| document.remove_member("worker", &names().pop().unwrap_or_default());
    let add = move |document: &mut Document| {
        let new = document.add_worker()?;
        document.set_value(&Path::worker(&new, WorkerKey::EXTENDS), Value::String(name()))?;
        // With the start of the first worker, the new one could get the lock before it.
        let start = names().last().and_then(|last| document.get(&Path::worker(last, WorkerKey::START)));
        start.map_or(Ok(()), |start| document.set(&Path::worker(&new, WorkerKey::START), &start))
    };
    view! {
        <p class="field nodes">
            <span data-count=name>{move || format!("count: {} ({})", names().len(), names().join(", "))}</span>
            <EditButton label="−" edit=remove attr:aria-label="Remove a worker" attr:hidden=move || section.read().copies.is_empty() />
            <EditButton label="+" edit=add attr:aria-label="Add an equal worker" />
        </p>
    }
}

/// The field for the duration of a worker's job. Nothing for other sections.
#[component]
fn Job(table: Memo<Path>) -> impl IntoView {
    let session = Session::from_context();
    let worker = move || table.read().name_of(Owner::Worker).map(str::to_owned);
    let value = Memo::new(move |_| {
        let now = session.document.read();
        let job = worker().and_then(|worker| now.document.job(&now.scenario, &worker));
        job.map(|job| Dur(job).to_string()).unwrap_or_default()
    });
    let apply = move |text: String| match (text.parse::<Dur>(), untrack(worker)) {
        (Ok(Dur(job)), Some(worker)) => session.commit_change(&|document| document.set_job(&worker, job)),
        (job, _) => {
            session.rejection.set(job.err());
            false
        }
    };
    view! {
        <Only when=move || !value.read().is_empty()>
            <div class="form-fields">
                <label class="field">
                    <span>"job"<small>"Time that the work under one lock takes."</small></span>
                    <TextInput value apply normalize=normalize_duration attr:data-job=worker />
                </label>
            </div>
        </Only>
    }
}

#[component]
fn Servers() -> impl IntoView {
    let session = Session::from_context();
    let nodes = Memo::new(move |_| session.document.read().scenario.lock.nodes().to_vec());
    let noun = move || {
        let lock = &session.document.read().scenario.lock;
        let kind = lock.kind();
        let is_single = kind.shape == document::model::Shape::SingleRecord;
        if is_single && kind.nodes_max > 1 && !lock.is_database() && !lock.is_queue() {
            "region"
        } else {
            "server"
        }
    };
    let label = move |verb: &'static str| move || format!("{verb} a {}", noun());
    view! {
        <p class="field nodes" hidden=move || nodes.read().is_empty()>
            <span>{move || format!("{}s {}", noun(), nodes.read().join(", "))}</span>
            <EditButton label="−" edit=move |document| document.remove_node(&nodes.get()) attr:aria-label=label("Remove") />
            <EditButton label="+" edit=move |document| document.add_node(&nodes.get()).map(drop) attr:aria-label=label("Add") />
        </p>
    }
}

/// The facts about the real system that can settle an unknown result.
#[component]
fn Facts() -> impl IntoView {
    let session = Session::from_context();
    let relevant = Memo::new(move |_| session.document.read().scenario.relevant_facts());
    let choice = move |fact: Deployment| {
        let is_stated = move || session.document.read().scenario.deployment.contains(&fact);
        let switch = move |_| {
            let mut facts = session.document.read_untracked().scenario.deployment.clone();
            if facts.contains(&fact) {
                facts.retain(|stated| *stated != fact);
            } else {
                facts.push(fact);
            }
            let names =
                Value::Array(facts.iter().map(|fact| Value::String(fact.name().to_owned())).collect());
            session.commit_change(&|document| {
                document.set_value(&Path::scenario(ScenarioKey::DEPLOYMENT), names.clone())
            });
        };
        view! {
            <label class="check">
                <input type="checkbox" data-fact=fact.name() prop:checked=is_stated on:change=switch />
                <span>"Your system has "{choice_label(fact.name())}</span>
            </label>
        }
    };
    move || relevant.get().into_iter().map(choice).collect_view()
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
