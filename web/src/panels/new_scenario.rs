//! "New": creates a scenario from the description of the user's system, and shows its listing first.

use document::model::{Client, Scenario};
use document::new_document::{INCIDENTS, Incident, LockChoice, STORES, System, WORKERS_MAX, Workload};
use document::{Document, Dur, Path, StoreKey, WorkerKey};
use kernel::Span;
use leptos::ev::KeyboardEvent;
use leptos::prelude::*;
use scenario::listing;

use crate::state::session::{Session, ValidDocument};
use crate::state::tab::{OpenTab, Tab};
use crate::ui::dialog::{Dialog, DialogHandle};
use crate::ui::format::normalize_duration;
use crate::ui::options::Options;
use crate::ui::shared::Shared;
use crate::ui::signal::effect;

/// The answers as they were given. One that does not fit the lock stays, and counts again with a lock that it fits.
#[derive(Clone)]
struct Form {
    system: System,
    /// While it finds a product, that takes the place of the lock.
    search: String,
    job: String,
    every: String,
    give_up: String,
}

impl Form {
    fn new() -> Self {
        Self {
            system: System::new(Workload::ScheduledJob),
            search: String::new(),
            job: String::new(),
            every: String::new(),
            give_up: String::new(),
        }
    }

    /// Returns the choices that the form shows.
    fn shown(&self) -> System {
        let mut system = self.system.clone();
        if let Some((lock, _)) = LockChoice::search(&self.search) {
            take_lock(&mut system, lock);
        }
        system.choose_lock(system.lock);
        system
    }

    /// Makes the product that the search has found an answer.
    fn take_found(&mut self) {
        let shown = self.shown();
        (self.system.lock, self.system.workload) = (shown.lock, shown.workload);
    }

    /// Changes an answer. The search ends if it no longer names the lock.
    fn answer(&mut self, change: &dyn Fn(&mut System)) {
        self.take_found();
        let lock = self.system.lock;
        change(&mut self.system);
        if self.system.lock.name != lock.name {
            self.search.clear();
        }
    }

    /// Leaves out the answers to questions that are hidden.
    fn document(&self) -> Result<Shared<ValidDocument>, String> {
        let mut system = self.shown();
        system.job = duration(&self.job)?;
        if system.lock.has_lease() {
            system.lease = normalize_duration(&system.lease);
            system.give_up = duration(&self.give_up)?;
        } else {
            system.lease.clear();
            system.stops_renewing_after_error = false;
        }
        system.commits_after_release &= system.workload != Workload::Leader;
        match system.workload {
            Workload::ScheduledJob => system.every = duration(&self.every)?,
            Workload::ReadModifyWrite => system.does.clear(),
            _ => {}
        }
        system
            .document()
            .map(explore::with_placed_fault)
            .and_then(ValidDocument::new)
            .map(Shared::new)
            .map_err(|problems| problems.to_string())
    }
}

/// Chooses a lock and, if need be, a workload that fits it.
fn take_lock(system: &mut System, lock: &'static LockChoice) {
    if !lock.fits(system.workload) {
        system.workload = lock.workload;
    }
    system.lock = lock;
}

fn choose_lock(system: &mut System, value: usize) {
    take_lock(system, &LockChoice::all()[value]);
}

fn duration(text: &str) -> Result<Option<Span>, String> {
    if text.is_empty() { Ok(None) } else { Ok(Some(normalize_duration(text).parse::<Dur>()?.0)) }
}

/// A possible answer.
struct Choice {
    value: usize,
    title: String,
    about: &'static str,
    is_chosen: bool,
}

fn workloads(system: &System) -> Vec<Choice> {
    let choice = |(value, workload): (usize, &Workload)| {
        let text = workload.text();
        Choice {
            value,
            title: text.title.to_owned(),
            about: text.about,
            is_chosen: *workload == system.workload,
        }
    };
    Workload::ALL.iter().enumerate().map(choice).collect()
}

/// Returns the locks that fit the workload, each with its index.
fn fitting(system: &System) -> impl Iterator<Item = (usize, &'static LockChoice)> {
    LockChoice::all().iter().enumerate().filter(|(_, lock)| lock.fits(system.workload))
}

/// Returns each library with the index of its usual lock. The locks without a library come first.
fn libraries(system: &System) -> Vec<Choice> {
    let (mut choices, chosen) = (Vec::<Choice>::new(), system.lock.library_title());
    for (value, lock) in fitting(system) {
        let title = lock.library_title();
        if choices.iter().all(|choice| choice.title != title) {
            choices.push(Choice { value, is_chosen: title == chosen, title, about: "" });
        }
    }
    let has_library = |choice: &Choice| LockChoice::all()[choice.value].preset().is_some();
    kernel::order::by_key(&mut choices, |choice| (has_library(choice), choice.title.to_ascii_lowercase()));
    choices
}

/// Returns the locks of the chosen library.
fn locks(system: &System) -> Vec<Choice> {
    let choice = |(value, lock): (usize, &LockChoice)| Choice {
        value,
        title: lock.backend_title(),
        about: lock.about(),
        is_chosen: lock.name == system.lock.name,
    };
    let of_library = fitting(system).filter(|(_, lock)| lock.preset() == system.lock.preset());
    let mut choices: Vec<Choice> = of_library.map(choice).collect();
    kernel::order::by_key(&mut choices, |choice| choice.title.to_ascii_lowercase());
    choices
}

fn stores(system: &System) -> Vec<Choice> {
    let choice = |value: usize| {
        let store = &STORES[value];
        Choice {
            value,
            title: store.title.to_owned(),
            about: store.about,
            is_chosen: store.title == system.store.title,
        }
    };
    (0..STORES.len()).filter(|value| system.can_have_store(&STORES[*value])).map(choice).collect()
}

fn workers(system: &System) -> Vec<Choice> {
    let choice = |value: usize| Choice {
        value,
        title: value.to_string(),
        about: "",
        is_chosen: value == system.workers,
    };
    (1..=WORKERS_MAX).map(choice).collect()
}

/// Returns the answers 0 for no and 1 for yes.
fn no_or_yes(titles: [&str; 2], is_yes: bool) -> Vec<Choice> {
    let choice = |(value, title): (usize, &str)| Choice {
        value,
        title: title.to_owned(),
        about: "",
        is_chosen: value == usize::from(is_yes),
    };
    titles.into_iter().enumerate().map(choice).collect()
}

fn renewals(system: &System) -> Vec<Choice> {
    no_or_yes(
        ["As the library does", "The renewals stop, and the work goes on"],
        system.stops_renewing_after_error,
    )
}

fn commits(system: &System) -> Vec<Choice> {
    no_or_yes(["Before the release", "After the release"], system.commits_after_release)
}

fn incidents(system: &System) -> Vec<Choice> {
    let choice = |value: usize| {
        let incident = &INCIDENTS[value];
        Choice {
            value,
            title: incident.title.to_owned(),
            about: "",
            is_chosen: incident.part == system.incident && !system.hangs,
        }
    };
    // The length of the job is a question of its own.
    let is_offered = |incident| incident != Incident::LongJob && system.can_have_incident(incident);
    let hang = Choice {
        value: INCIDENTS.len(),
        title: "The job hangs, and its renewals go on".to_owned(),
        about: "",
        is_chosen: system.hangs,
    };
    let offered = (0..INCIDENTS.len()).filter(|value| is_offered(INCIDENTS[*value].part));
    [hang].into_iter().chain(offered.map(choice)).collect()
}

/// The value after those of [`INCIDENTS`] stands for a job that hangs.
fn choose_incident(system: &mut System, value: usize) {
    let listed = INCIDENTS.get(value);
    system.incident = listed.map_or(Incident::Nothing, |incident| incident.part);
    system.hangs = listed.is_none();
}

/// Keeps a lock that the user has chosen, if it fits.
fn choose_workload(system: &mut System, value: usize) {
    let usual = System::new(Workload::ALL[value]);
    if system.lock.name == system.workload.text().lock || !system.lock.fits(usual.workload) {
        system.lock = usual.lock;
    }
    system.workload = usual.workload;
}

/// The dialog's state.
#[derive(Clone, Copy)]
pub(crate) struct NewDialog {
    handle: DialogHandle,
    form: RwSignal<Form>,
}

impl NewDialog {
    pub(crate) fn new() -> Self {
        Self { handle: DialogHandle::new(), form: RwSignal::new(Form::new()) }
    }

    /// Opens the dialog with the answers that have not been used yet.
    pub(super) fn open(self) {
        self.handle.open();
    }

    /// Does the same with the lock of this index, and its usual workload.
    pub(super) fn open_with(self, lock: usize) {
        let lock = &LockChoice::all()[lock];
        self.form.update(|form| {
            form.search.clear();
            (form.system.lock, form.system.workload) = (lock, lock.workload);
        });
        self.handle.open();
    }
}

#[component]
pub(super) fn NewScenario(new: NewDialog) -> impl IntoView {
    let tabs = OpenTab::from_context();
    let import = move |_| {
        new.handle.close();
        tabs.show(Tab::Import);
    };
    let head = view! { <button id="open-import" class="chip" type="button" on:click=import>"Import a log or a file"</button> };
    view! { <Dialog id="new" title="New scenario" handle=new.handle head=head.into_any()><Questions new /></Dialog> }
}

#[component]
fn Questions(new: NewDialog) -> impl IntoView {
    let session = Session::from_context();
    let tabs = OpenTab::from_context();
    let NewDialog { handle, form } = new;
    let shown = Memo::new(move |_| Shared::new(form.read().shown()));
    let result = Memo::new(move |_| form.read().document());
    // A text is often invalid while it is typed, so the last valid document stays in view.
    let valid = Memo::new(move |last: Option<&Option<_>>| result.get().ok().or_else(|| last?.clone()));
    let create = move || {
        if let Ok(new) = result.get_untracked() {
            session.open_new(new.document.text());
            tabs.show(Tab::Why);
            handle.close();
            form.set(Form::new());
        }
    };
    let preview =
        move || valid.get().map(|new| listing::text(&listing::programs(&new.document, &new.scenario)));
    let usual = move |read: fn(&Document, &Scenario) -> Option<String>| {
        Signal::derive(move || valid.get().and_then(|new| read(&new.document, &new.scenario)))
    };
    let when = move |holds: fn(&System) -> bool| Signal::derive(move || holds(&shown.read()));
    let has_no_lease = when(|system| !system.lock.has_lease());
    let is_leader = when(|system| system.workload == Workload::Leader);
    let job_title = Signal::derive(move || if is_leader.get() { "It writes every" } else { "The job takes" });
    view! {
        <form on:submit=move |event| { event.prevent_default(); create(); }>
            <div class="questions">
                <Search form />
                <Question id="new-workload" title="What do you have?" form shown choices=workloads choose=choose_workload />
                <Question id="new-library" title="Which library?" form shown choices=libraries choose=choose_lock />
                <Question id="new-lock" title="Where is the lock?" form shown choices=locks choose=choose_lock />
                <Text id="new-lease" title="Lease" form field=|form| &mut form.system.lease usual=usual(usual_lease)
                    attr:hidden=has_no_lease />
                <Text id="new-give-up" title="It gives up after" form field=|form| &mut form.give_up usual=usual(usual_give_up)
                    attr:hidden=has_no_lease />
                <Question id="new-renewals" title="After a failed renewal" form shown choices=renewals
                    choose=|system, value| system.stops_renewing_after_error = value == 1
                    attr:hidden=has_no_lease />
                <Text id="new-job" title=job_title form field=|form| &mut form.job usual=usual(usual_job) />
                <Text id="new-every" title="It starts every" form field=|form| &mut form.every
                    usual=usual(|document, _| document.get(&Path::worker("A", WorkerKey::EVERY))) attr:hidden=when(|system| system.workload != Workload::ScheduledJob) />
                <Text id="new-does" title="What does it do?" form field=|form| &mut form.system.does
                    usual=usual(|_, _| Some("such as: emails sent".to_owned())) attr:hidden=when(|system| system.workload == Workload::ReadModifyWrite) />
                <Text id="new-store-name" title="It writes to" form field=|form| &mut form.system.store_name
                    usual=usual(|document, _| document.get(&Path::store("0", StoreKey::NAME))) />
                <Question id="new-store" title="What is that?" form shown choices=stores choose=|system, value| system.store = &STORES[value] />
                <Question id="new-commit" title="The write is committed" form shown choices=commits
                    choose=|system, value| system.commits_after_release = value == 1 attr:hidden=is_leader />
                <Question id="new-incident" title="What goes wrong?" form shown choices=incidents choose=choose_incident />
                <Question id="new-workers" title="Workers" form shown choices=workers choose=|system, value| system.workers = value />
            </div>
            <div class="new-result">
                <pre id="new-listing">{preview}</pre>
                <p class="hint">"You can change every line afterwards."</p>
                <p id="new-problem" aria-live="polite">{move || result.get().err()}</p>
                <button id="new-create" class="chip main" type="submit" aria-describedby="new-problem"
                    aria-disabled=move || result.read().is_err().to_string()>"Create"</button>
            </div>
        </form>
    }
}

fn usual_lease(_: &Document, scenario: &Scenario) -> Option<String> {
    let Client { requested, renew, .. } = Client::of(scenario, scenario.worker.first()?);
    let lease = if renew.end_at_max_duration == Some(true) { renew.max_duration?.0 } else { requested };
    Some(if lease == Span::ZERO { "never".to_owned() } else { Dur(lease).to_string() })
}

fn usual_give_up(_: &Document, scenario: &Scenario) -> Option<String> {
    let after = Client::of(scenario, scenario.worker.first()?).gives_up_after();
    Some(after.map_or_else(|| "never".to_owned(), |after| Dur(after).to_string()))
}

fn usual_job(document: &Document, scenario: &Scenario) -> Option<String> {
    let leaders_loop = document.at(&Path::worker("A", WorkerKey::PROGRAM))?.as_array()?.last()?.get("steps");
    match leaders_loop {
        Some(steps) => steps.item(0)?.get("work")?.as_str().map(str::to_owned),
        None => document.job(scenario, "A").map(|job| Dur(job).to_string()),
    }
}

#[component]
fn Question(
    id: &'static str,
    title: &'static str,
    form: RwSignal<Form>,
    shown: Memo<Shared<System>>,
    choices: fn(&System) -> Vec<Choice>,
    choose: fn(&mut System, usize),
) -> impl IntoView {
    let all = move || choices(&shown.read()).into_iter();
    let options = Memo::new(move |_| all().map(|choice| (choice.value.to_string(), choice.title)).collect());
    let chosen = Memo::new(move |_| {
        all().find(|choice| choice.is_chosen).map(|choice| choice.value.to_string()).unwrap_or_default()
    });
    let about = move || all().find(|choice| choice.is_chosen).map(|choice| choice.about);
    let on_choose =
        move |value: String| form.write().answer(&|system| choose(system, value.parse().unwrap_or_default()));
    view! { <label for=id><b>{title}</b><Options id options chosen on_choose /><span class="hint">{about}</span></label> }
}

/// A search for a product, which chooses its lock and, if need be, a workload that fits.
#[component]
fn Search(form: RwSignal<Form>) -> impl IntoView {
    let text = Memo::new(move |_| form.read().search.clone());
    let is_unknown = move || !text.read().trim().is_empty() && LockChoice::search(&text.read()).is_none();
    let result = move || match LockChoice::search(&text.read()) {
        Some((lock, stand_in)) => {
            let note =
                stand_in.filter(|found| !found.note.is_empty()).map(|found| format!(" ({})", found.hint()));
            format!("{}{}", lock.title, note.unwrap_or_default()).replace('`', "")
        }
        None if is_unknown() => LockChoice::NOT_FOUND.replace('`', ""),
        None => String::new(),
    };
    // Enter must not create another product than the one that was typed.
    let key = move |event: KeyboardEvent| {
        if event.key() == "Enter" && untrack(is_unknown) {
            event.prevent_default();
        }
    };
    // Escape would empty a field of the type `search`.
    view! {
        <label for="new-search">
            <b>"Find your product"</b>
            <input id="new-search" type="text" role="searchbox" autocomplete="off" autocapitalize="none" spellcheck="false"
                placeholder="such as Oban, NATS or MongoDB" prop:value=text on:keydown=key
                on:input=move |event| form.write().search = event_target_value(&event) on:change=move |_| form.write().take_found() />
            <span id="new-found" class="hint" aria-live="polite">{result}</span>
        </label>
    }
}

/// A text field. An empty one stands for the `usual` value.
#[component]
fn Text(
    id: &'static str,
    #[prop(into)] title: Signal<&'static str>,
    form: RwSignal<Form>,
    field: fn(&mut Form) -> &mut String,
    usual: Signal<Option<String>>,
) -> impl IntoView {
    let typed = move |event| form.update(|form| event_target_value(&event).trim().clone_into(field(form)));
    let input = NodeRef::<leptos::html::Input>::new();
    // The answers are cleared once they are used.
    effect(move || {
        if let Some(input) = input.get()
            && *field(&mut form.get()) != input.value().trim()
        {
            input.set_value("");
        }
    });
    view! {
        <label for=id>
            <b>{title}</b>
            <input id=id node_ref=input type="text" autocomplete="off" autocapitalize="none" spellcheck="false" placeholder=usual on:input=typed />
        </label>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lock(name: &str) -> &'static LockChoice {
        LockChoice::named(name).expect("the lock exists")
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn every_answer_outlasts_every_other_lock() {
        let mut form = Form::new();
        form.answer(&|system| take_lock(system, lock("etcd")));
        (form.system.lease, form.job) = ("45s".to_owned(), "90s".to_owned());
        let mut other = form.shown();
        other.lock = lock("none");
        let needs_lock =
            |store: &'static _| form.system.can_have_store(store) && !other.can_have_store(store);
        form.system.store = STORES.iter().find(|store| needs_lock(store)).expect("a store that needs tokens");
        form.system.incident = Incident::Failover;
        let text = |form: &Form| form.document().map(|new| new.document.to_toml());
        let before = text(&form).expect("the answers fit");
        for other in LockChoice::all().iter().filter(|other| other.fits(Workload::ScheduledJob)) {
            form.answer(&|system| take_lock(system, other));
            assert_eq!(form.shown().lease, "45s", "{}", other.name);
            form.answer(&|system| take_lock(system, lock("etcd")));
            assert_eq!(text(&form).as_ref(), Ok(&before), "{}", other.name);
        }
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn the_search_never_stands_over_another_lock() {
        let mut form = Form::new();
        let first = form.shown().lock;
        form.search = "qwertzuiop".to_owned();
        assert_eq!((&form.shown().lock.name, form.shown().workload), (&first.name, Workload::ScheduledJob));
        form.search = "Oban".to_owned();
        form.answer(&|system| system.workers = 3);
        assert_eq!((form.search.as_str(), form.shown().lock.name.as_str()), ("Oban", "oban"));
        form.answer(&|system| take_lock(system, first));
        assert_eq!((form.search.as_str(), &form.shown().lock.name), ("", &first.name));
    }
}
