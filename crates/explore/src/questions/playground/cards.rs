//! The repairs that the playground offers as cards. Each is an ordinary change of the document.

use document::model::{Client, FenceSwitch, Lock, Scenario, visit};
use document::{Document, Dur, LockKey, Path, Problem, StoreKey, Table, Value, WorkerKey};
use kernel::Span;

/// The lease of the story, and the one of [`RepairCard::LongerLease`].
const LEASE: Span = Span::from_secs(5);
const LONGER_LEASE: Span = Span::from_secs(20);

/// A repair that can be switched on and off.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RepairCard {
    Check,
    LongerLease,
    Renewals,
    Fence,
    RaiseFirst,
    Etcd,
    IdempotencyKey,
}

impl RepairCard {
    /// Returns true if the scenario has this repair, whether a card or another edit has added it.
    pub fn is_on(self, scenario: &Scenario) -> bool {
        let mut steps = Vec::new();
        for program in scenario.worker.iter().filter_map(|worker| worker.program.as_ref()) {
            visit(program, &mut |step| steps.push(step));
        }
        let mut clients = scenario.worker.iter().map(|worker| Client::of(scenario, worker));
        let store = scenario.store.first();
        match self {
            Self::Check => steps.iter().any(|step| step.checks_lease()),
            Self::LongerLease => clients.any(|client| client.ttl > LEASE),
            Self::Renewals => clients.any(|client| client.renews),
            Self::Fence => store.is_some_and(|store| store.has_fence_switch(FenceSwitch::On)),
            Self::RaiseFirst => steps.iter().any(|step| step.claimed_store().is_some()),
            Self::Etcd => matches!(scenario.lock, Lock::Etcd(_)),
            Self::IdempotencyKey => store.is_some_and(|store| store.durations().idempotency.is_some()),
        }
    }

    /// Returns true if the repair needs a store that checks tokens.
    pub(crate) const fn needs_fence(self) -> bool {
        matches!(self, Self::Fence | Self::RaiseFirst)
    }

    /// Adds the repair to a document, or removes it.
    ///
    /// # Errors
    /// If other edits have left no place for it.
    pub fn switch(self, document: &mut Document, is_on: bool) -> Result<(), Problem> {
        let lease = Path::lock(LockKey::TTL);
        let store_kind = Path::store("0", StoreKey::KIND);
        let idempotency = Path::store("0", StoreKey::IDEMPOTENCY);
        match (self, is_on) {
            (Self::Check, _) => edit_programs(document, &|steps| set_check(steps, is_on)),
            (Self::LongerLease, true) => document.switch(&lease, &Dur(LONGER_LEASE).to_string()),
            (Self::LongerLease, false) => document.switch(&lease, &Dur(LEASE).to_string()),
            (Self::Renewals, true) => set_for_workers(document, "renew", "{ automatic = true }"),
            (Self::Renewals, false) => {
                set_for_workers(document, "renew", "{ automatic = false, give_up = 'never' }")
            }
            (Self::Fence, true) => document.switch(&store_kind, FenceSwitch::On.kind().name()),
            (Self::Fence, false) => document.switch(&store_kind, FenceSwitch::Off.kind().name()),
            (Self::RaiseFirst, true) => edit_programs(document, &|steps| rename(steps, "read", "claim")),
            (Self::RaiseFirst, false) => edit_programs(document, &|steps| rename(steps, "claim", "read")),
            (Self::Etcd, true) => document.switch(&Path::lock(LockKey::KIND), "etcd"),
            (Self::Etcd, false) => restore_lock(document),
            (Self::IdempotencyKey, true) => document.set(&idempotency, "{ retention = '24h' }"),
            (Self::IdempotencyKey, false) => document.remove(&idempotency),
        }
    }
}

/// Returns the paths at which the workers state a key.
fn paths_of(document: &Document, key: &str) -> Vec<String> {
    let workers = document.scenario().map(|scenario| scenario.worker).unwrap_or_default();
    let names: Vec<String> = workers.into_iter().map(|worker| worker.name).collect();
    document.paths_for(&names, key)
}

pub(super) fn set_for_workers(document: &mut Document, key: &str, value: &str) -> Result<(), Problem> {
    paths_of(document, key).iter().try_for_each(|path| document.set(path, value))
}

/// Returns to the story's Redis and its way of waiting for the lock, with the document's lease.
fn restore_lock(document: &mut Document) -> Result<(), Problem> {
    let (story, lease) = (super::story(), document.get(&Path::lock(LockKey::TTL)));
    if let Some(lock) = story.at("lock") {
        document.set_value("lock", lock.clone())?;
    }
    if let Some(wait) = story.at(&Path::worker("0", WorkerKey::WAIT)) {
        set_for_workers(document, "wait", &wait.to_string())?;
    }
    document.switch(&Path::lock(LockKey::TTL), &lease.unwrap_or_else(|| Dur(LEASE).to_string()))
}

/// Changes each list of steps of the workers' programs.
fn edit_programs(document: &mut Document, edit: &dyn Fn(Vec<Table>) -> Vec<Table>) -> Result<(), Problem> {
    for path in paths_of(document, "program") {
        if let Some(program) = document.at(&path) {
            document.set_value(&path, edited(program, edit))?;
        }
    }
    Ok(())
}

fn edited(list: &Value, edit: &dyn Fn(Vec<Table>) -> Vec<Table>) -> Value {
    let mut steps: Vec<Table> =
        list.as_array().unwrap_or_default().iter().filter_map(Value::as_table).cloned().collect();
    for step in &mut steps {
        if let Some(body) = step.get("steps") {
            step.insert("steps", edited(body, edit));
        }
    }
    Value::Array(edit(steps).into_iter().map(Value::Table).collect())
}

fn set_check(steps: Vec<Table>, is_on: bool) -> Vec<Table> {
    let mut changed = Vec::new();
    for step in steps.into_iter().filter(|step| step.get("check").is_none()) {
        if is_on && step.get("write").is_some() {
            changed.push(step_of("check", Value::String("stop-time".to_owned())));
        }
        changed.push(step);
    }
    changed
}

fn rename(steps: Vec<Table>, verb: &str, new: &str) -> Vec<Table> {
    steps.into_iter().map(|step| step.get(verb).cloned().map_or(step, |store| step_of(new, store))).collect()
}

fn step_of(verb: &str, value: Value) -> Table {
    [(verb.to_owned(), value)].into_iter().collect()
}
