//! Edits that the page offers as one click. Each results in a valid document and includes all edits
//! that follow from it.

use crate::document::Document;
use crate::edit::changes::ValueChange;
use crate::model::{FaultKind, FenceSwitch, KINDS, StoreKind};
use format::base::{Location, LockKey, Path, Problem, Problems, Segment, StoreKey};
use format::syntax::value::Value;
use format::values::duration::Dur;

/// Maximum number of rounds in which newly invalid values are removed.
const ROUNDS_MAX: usize = 8;

/// Required keys of the lock service and of its users. `switch` never removes them.
const ESSENTIAL_OF_LOCK: [&str; 2] = ["kind", "nodes"];
const ESSENTIAL_OF_MEMBER: [&str; 6] = ["name", "kind", "program", "extends", "store", "lock"];

impl Document {
    /// Returns whether an edit results in a valid document.
    pub fn accepts_edit(&self, edit: &dyn Fn(&mut Self) -> Result<(), Problem>) -> bool {
        let mut edited = self.clone();
        edit(&mut edited).is_ok() && edited.scenario().is_ok()
    }

    /// Sets the value at `path` and removes everything that the new value makes invalid, such as
    /// settings of another kind of store, or faults without a target. Fails without a change if the
    /// document would still be invalid.
    pub fn switch(&mut self, path: &str, value: &str) -> Result<(), Problem> {
        let mut switched = self.clone();
        switched.set(path, value)?;
        for _ in 0..ROUNDS_MAX {
            let Err(Problems(problems)) = switched.scenario() else {
                *self = switched;
                return Ok(());
            };
            if !switched.remove_conflicts(path, &problems) {
                return Err(problems.into_iter().next().unwrap_or_else(|| not_allowed(path, value)));
            }
        }
        Err(not_allowed(path, value))
    }

    /// Removes the values that these problems concern, except for the one at `set`. Returns false
    /// if nothing can be removed.
    fn remove_conflicts(&mut self, set: &str, problems: &[Problem]) -> bool {
        let mut removed: Vec<String> = Vec::new();
        let mut ttl_changed = false;
        // In reverse order, because removing an item by its index shifts the later ones.
        for problem in problems.iter().rev().filter(|problem| problem.path != set) {
            if Path::parse(&problem.path).is(LockKey::TTL) {
                ttl_changed |= self.clamp_ttl();
                continue;
            }
            let conflict = self.conflict(&problem.path).filter(|conflict| !removed.contains(conflict));
            removed.extend(conflict.filter(|conflict| self.remove(conflict).is_ok()));
        }
        ttl_changed || !removed.is_empty()
    }

    /// Returns the path to remove for a problem at `path`. `None` if the document requires the
    /// value.
    fn conflict(&self, path: &str) -> Option<String> {
        let Location(segments) = self.resolve(path).ok()?;
        let Some((Segment::Key(list), rest)) = segments.split_first() else { return None };
        let length = match (list.as_str(), rest) {
            ("lock", [Segment::Key(key), ..]) if !ESSENTIAL_OF_LOCK.contains(&key.as_str()) => 2,
            ("store" | "worker" | "sweeper", [_, Segment::Key(key), ..])
                if !ESSENTIAL_OF_MEMBER.contains(&key.as_str()) =>
            {
                3
            }
            // One of several targets of a fault.
            ("fault", [_, Segment::Key(_), Segment::Item { .. }]) if self.has_others(&segments) => 4,
            ("fault" | "expect" | "step" | "host", [_, ..]) => 2,
            ("network", [Segment::Key(key), _, ..]) if key == "link" => 3,
            _ => return None,
        };
        Some(Location(segments.into_iter().take(length).collect()).to_string())
    }

    /// Returns whether the list that contains this item has other items.
    fn has_others(&self, segments: &[Segment]) -> bool {
        let list = segments.split_last().map(|(_, list)| Location(list.to_vec()).to_string());
        list.and_then(|list| self.at(&list)?.as_array()).is_some_and(|items| items.len() > 1)
    }

    /// Moves `lock.ttl` into the range of the lock service. Returns whether it has changed.
    fn clamp_ttl(&mut self) -> bool {
        let (kind, path) = (self.get(&Path::lock(LockKey::KIND)), Path::lock(LockKey::TTL));
        let kind = KINDS.iter().find(|known| Some(known.name) == kind.as_deref());
        if self.get(&path).is_some_and(|ttl| ttl == "never") {
            return self.remove(&path).is_ok();
        }
        let ttl = self.get(&path).and_then(|ttl| ttl.parse::<Dur>().ok());
        let (Some(kind), Some(ttl)) = (kind, ttl) else { return false };
        let fitting = kind.ttl_max.map_or(ttl, |most| ttl.min(most)).max(kind.ttl_min);
        fitting != ttl && self.set_value(&path, Value::String(fitting.to_string())).is_ok()
    }

    /// Returns the kinds of lock service that the document can switch to, including the current
    /// one.
    pub fn lock_kinds(&self) -> Vec<&'static str> {
        self.kinds(&Path::lock(LockKey::KIND), &KINDS.iter().map(|kind| kind.name).collect::<Vec<_>>())
    }

    /// Returns the kinds that a store can switch to, including its current one.
    pub fn store_kinds(&self, store: &str) -> Vec<&'static str> {
        self.kinds(&Path::store(store, StoreKey::KIND), &StoreKind::ALL.map(StoreKind::name))
    }

    fn kinds(&self, path: &str, all: &[&'static str]) -> Vec<&'static str> {
        let now = self.get(path);
        let fits = |kind: &&str| now.as_deref() == Some(*kind) || self.clone().switch(path, kind).is_ok();
        all.iter().copied().filter(fits).collect()
    }

    /// Returns the change that turns the fence of a store on or off, for the first store where that
    /// is possible.
    pub fn fence_switch(&self) -> Option<ValueChange> {
        let (on, off) = (FenceSwitch::On.kind().name(), FenceSwitch::Off.kind().name());
        self.store_kinds_now().into_iter().find_map(|ValueChange { path, value }| {
            let other = if value == on { off } else { on };
            let can_switch = (value == on || value == off) && self.clone().switch(&path, other).is_ok();
            can_switch.then(|| ValueChange { path, value: other.to_owned() })
        })
    }

    /// Returns the changes that turn the fence of each store on or off.
    pub fn fence_comparisons(&self) -> Vec<ValueChange> {
        let kinds = [FenceSwitch::On.kind(), FenceSwitch::Off.kind()].map(StoreKind::name);
        let stores = self.store_kinds_now().into_iter();
        let switches = stores.flat_map(|now| {
            let others = kinds.into_iter().filter(move |kind| now.value != *kind);
            others.map(move |kind| ValueChange { path: now.path.clone(), value: kind.to_owned() })
        });
        switches.filter(|switch| self.clone().switch(&switch.path, &switch.value).is_ok()).collect()
    }

    /// Returns the changes that double and halve the duration of a lease.
    pub fn ttl_comparisons(&self) -> Vec<ValueChange> {
        let path = Path::lock(LockKey::TTL);
        let Some(Dur(ttl)) = self.get(&path).and_then(|ttl| ttl.parse().ok()) else {
            return Vec::new();
        };
        let others = [ttl.times(2), ttl.scaled(1, 2)];
        let switches = others.map(|ttl| ValueChange::new(path.clone(), &Dur(ttl).to_string()));
        switches.into_iter().filter(|to| self.clone().switch(&to.path, &to.value).is_ok()).collect()
    }

    /// Returns the current kind of each store.
    fn store_kinds_now(&self) -> Vec<ValueChange> {
        let stores = self.at("store").and_then(Value::as_array).unwrap_or_default();
        let kind = |store: &Value| {
            let (name, kind) = (store.get("name")?.as_str()?, store.get("kind")?.as_str()?);
            Some(ValueChange::new(Path::store(name, StoreKey::KIND), kind))
        };
        stores.iter().filter_map(kind).collect()
    }

    /// Returns true if a fault of this kind can be added with the target `on`.
    pub fn accepts_fault(&self, kind: FaultKind, on: &str) -> bool {
        let (at, span) = (Dur::default(), Dur(kernel::Span::from_secs(1)));
        self.accepts_edit(&|document| document.add_fault(kind, on, at, span).map(drop))
    }
}

fn not_allowed(path: &str, value: &str) -> Problem {
    Problem::of_path(path, format!("the rest of the document does not allow `{value}` here"), None)
}
