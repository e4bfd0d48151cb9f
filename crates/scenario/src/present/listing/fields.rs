//! What a person can change in a line, and the steps that can follow it.

use document::model::{Entry, EntryValue, Feature, Scenario, Step};
use document::{Table, Value};

use super::Program;
use super::lines::{Line, store};

/// A value of a line.
#[derive(Clone, Debug, PartialEq)]
pub struct Field {
    pub label: &'static str,
    pub kind: FieldKind,
    pub value: String,
}

/// Meaning of a field. Where a variant has a key, it is that of the step.
#[derive(Clone, Debug, PartialEq)]
pub enum FieldKind {
    Duration(&'static str),
    Count(&'static str),
    Text(&'static str),
    /// Another store's name chooses that store, and any other name renames this one.
    Store(&'static str),
    /// The same for a lock.
    Lock(&'static str),
    /// Words for the effects of this store: "emails sent".
    Effect(String),
}

impl Line {
    pub fn fields(&self, scenario: &Scenario) -> Vec<Field> {
        let mut all = Vec::new();
        for Entry { key, label, value } in self.step.iter().flat_map(Step::entries) {
            let (kind, value) = match value {
                EntryValue::Store(name) => (FieldKind::Store(key), name.to_owned()),
                EntryValue::Lock(name) => (FieldKind::Lock(key), name.to_owned()),
                EntryValue::Duration(length) => (FieldKind::Duration(key), length.to_string()),
                EntryValue::Count(count) => (FieldKind::Count(key), count.to_string()),
                EntryValue::Effects(name, count) => {
                    let words = store(scenario, name).and_then(|store| store.effect.as_ref());
                    let value =
                        words.map_or_else(String::new, |words| format!("{} {}", words.noun, words.verb));
                    all.push(Field { label: "effect", kind: FieldKind::Effect(name.to_owned()), value });
                    (FieldKind::Count(key), count.to_string())
                }
                EntryValue::Text(text) => (FieldKind::Text(key), text.to_owned()),
                EntryValue::Word(_) => continue,
            };
            all.push(Field { label, kind, value });
        }
        all
    }
}

/// A step to add.
#[derive(Clone, Debug, PartialEq)]
pub struct NewStep {
    pub text: String,
    pub(super) step: Table,
    pub(super) place: Place,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Place {
    Below,
    /// Below, with a new store.
    BelowWithStore,
    /// The new step is a loop around the line.
    Around,
    /// The first step of a shutdown.
    Shutdown,
}

impl Program {
    /// Returns the steps that can be added at the line with this index.
    pub fn new_steps(&self, scenario: &Scenario, line: usize) -> Vec<NewStep> {
        let Some(line) = self.lines.get(line) else { return Vec::new() };
        let mut all = Vec::new();
        let mut add = |text: &str, place, keys: &[(&str, &str)]| {
            let value = |text: &str| {
                if place == Place::Around {
                    Value::Integer(text.parse().unwrap_or(1))
                } else {
                    Value::String(text.to_owned())
                }
            };
            let step = keys.iter().map(|(key, text)| ((*key).to_owned(), value(text))).collect();
            all.push(NewStep { text: text.to_owned(), step, place });
        };
        add("work", Place::Below, &[("work", "1s")]);
        add("check the lease", Place::Below, &[("check", "stop-time")]);
        for store in &scenario.store {
            let name = store.name.as_str();
            add(&format!("read {name}"), Place::Below, &[("read", name)]);
            add(&format!("write to {name}"), Place::Below, &[("write", name)]);
            add(&format!("claim {name}: raise its fence, and read it"), Place::Below, &[("claim", name)]);
            add(&format!("mark {name} as done"), Place::Below, &[("finish", name)]);
            add(&format!("read {name} until it is free"), Place::Below, &[("take", name), ("every", "1s")]);
        }
        add("write to a new store", Place::BelowWithStore, &[]);
        let mut locks = scenario.locks();
        if locks.is_empty() {
            locks.push("job");
        }
        for lock in locks {
            if line.list == "program" {
                add(&format!("acquire {lock}"), Place::Below, &[("acquire", lock)]);
            }
            add(&format!("release {lock}"), Place::Below, &[("release", lock)]);
        }
        add("wait until an instant", Place::Below, &[("until", "10s")]);
        if scenario.lock.has(Feature::PlainKeys) {
            add("put a key", Place::Below, &[("put", "key")]);
        }
        if line.step.is_some() {
            add("repeat this line", Place::Around, &[("repeat", "2")]);
        }
        // The loop counts all items of the store, so it would also skip further writes.
        let is_like = |other: &&Line| {
            other.step.as_ref().and_then(Step::item_store).is_some()
                && other.written_store() == line.written_store()
        };
        if line.depth == 0 && is_like(&line) && self.lines.iter().filter(is_like).count() == 1 {
            add("skip this write if a read has found it", Place::Around, &[("items", "1")]);
        }
        if self.lines.iter().all(|line| line.list == "program") {
            add("work on shutdown", Place::Shutdown, &[("work", "1s")]);
        }
        all
    }
}
