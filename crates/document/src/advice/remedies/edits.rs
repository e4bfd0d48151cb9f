//! Collects the edits of one remedy.

use kernel::Span;

use crate::document::Document;
use crate::edit::changes::ValueChange;
use crate::model::{Client, Scenario, Store, Sweeper, Worker};
use format::base::{LockKey, Path, StoreKey, SweeperKey, WorkerKey};
use format::syntax::value::Value;
use format::values::duration::Dur;

/// Durations that people write into settings, in milliseconds, seconds and minutes.
const ROUND: [(u64, &[u16]); 3] = [
    (1, &[0, 10, 50, 100, 200, 500]),
    (1_000, &[1, 2, 3, 5, 10, 15, 20, 30, 45, 60, 90]),
    (60_000, &[2, 3, 5, 10, 15, 20, 30, 45, 60, 120, 180, 360, 720, 1_440, 2_880, 10_080]),
];

fn round_durations() -> impl DoubleEndedIterator<Item = Span> {
    let of_unit = |(unit, counts): (u64, &'static [u16])| {
        counts.iter().map(move |count| Span::from_millis(unit * u64::from(*count)))
    };
    ROUND.into_iter().flat_map(of_unit)
}

/// Returns the longest round duration that does not exceed `span`, or `span` if it is very short.
pub(super) fn rounded_down(span: Span) -> Span {
    round_durations().rfind(|round| Span::ZERO < *round && *round <= span).unwrap_or(span)
}

/// Returns a duration as a value of a document.
pub(super) fn text(span: Span) -> String {
    match (span.as_micros() / 60_000_000, span.as_micros() % 60_000_000) {
        (minutes @ 60.., 0) if minutes.is_multiple_of(60) => format!("{}h", minutes / 60),
        (minutes @ 5.., 0) => format!("{minutes}m"),
        _ => Dur(span).to_string(),
    }
}

pub(super) struct Edits<'a> {
    pub(super) document: &'a Document,
    pub(super) scenario: &'a Scenario,
    /// Name of the only worker, store or sweeper to edit. A worker stands for all its copies.
    only: Option<&'a str>,
    pub(super) duration: Option<Span>,
    pub(super) durations: Vec<Span>,
    pub(super) is_toward_default: bool,
    pub(super) changes: Vec<ValueChange>,
    /// Names of the edited stores.
    pub(super) stores: Vec<&'a str>,
    /// The first edited worker, or else the first one that has a preset, or else the first one.
    worker: Option<&'a Worker>,
    /// True if the durations become longer.
    pub(super) is_ascending: bool,
}

impl<'a> Edits<'a> {
    pub(super) fn new(
        document: &'a Document,
        scenario: &'a Scenario,
        duration: Option<Span>,
        only: Option<&'a str>,
    ) -> Self {
        let worker =
            scenario.worker.iter().find(|worker| worker.client.is_some()).or(scenario.worker.first());
        let (durations, changes, stores) = Default::default();
        Self {
            document,
            scenario,
            only,
            duration,
            durations,
            changes,
            stores,
            worker,
            is_ascending: false,
            is_toward_default: false,
        }
    }

    /// Returns the client whose product names the remedy.
    pub(super) fn client(&self) -> Option<Client<'a>> {
        self.worker.map(|worker| Client::of(self.scenario, worker))
    }

    /// Returns true if the user of that product can set a key of the lock.
    pub(super) fn can_set(&self, key: LockKey) -> bool {
        self.client().is_some_and(|client| client.can_set(&Path::lock(key)))
    }

    /// Returns true if an edit sets the key of a setting. Workers can have a `ttl` of their own.
    pub(super) fn has_changed(&self, key: &str) -> bool {
        let is_it = |path: Path| {
            let setting = Path::of_setting(key, path.name());
            path == setting || (setting.is(LockKey::TTL) && path.is(WorkerKey::TTL))
        };
        self.changes.iter().map(ValueChange::target).any(is_it)
    }

    fn includes(&self, name: &str) -> bool {
        self.only.is_none_or(|only| only == name || self.are_copies(only, name))
    }

    /// Returns true for two workers that run the same code: they extend the same one, or have the same program.
    fn are_copies(&self, one: &str, other: &str) -> bool {
        let named = |name: &str| self.scenario.worker.iter().find(|worker| worker.name == name);
        let (Some(one), Some(other)) = (named(one), named(other)) else { return false };
        let origin = |worker: &'a Worker| {
            let ancestors = std::iter::successors(Some(worker), |worker| named(worker.extends.as_ref()?));
            ancestors.last().map(|first| &first.name)
        };
        one.client == other.client && (one.program == other.program || origin(one) == origin(other))
    }

    pub(super) fn set(&mut self, path: &Path, value: &str) {
        self.changes.push(ValueChange::new(path.clone(), value));
    }

    pub(super) fn lock(&mut self, key: LockKey, value: &str) {
        self.set(&Path::lock(key), value);
    }

    /// Removes a key by setting its table without it. That precedes the changes of its other keys, which it would undo.
    pub(super) fn unset(&mut self, path: &Path) {
        let (path, key) = &path.table_and_key();
        if let Some(mut table) = self.document.at(path).and_then(Value::as_table).cloned()
            && table.get(key).is_some()
        {
            table.remove(key);
            let is_inside = |change: &ValueChange| change.target().table_and_key().0 == *path;
            let place = self.changes.iter().position(is_inside).unwrap_or(self.changes.len());
            self.changes.insert(place, ValueChange::new(path.clone(), &Value::Table(table).to_string()));
        }
    }

    /// Returns the lowest and the highest value of a duration among the workers that acquire a lock.
    pub(super) fn extremes(&self, of: &dyn Fn(&Client<'_>) -> Option<Span>) -> Option<(Span, Span)> {
        let holders = self.scenario.worker.iter().filter(|worker| !worker.locks().is_empty());
        let values: Vec<Span> = holders.filter_map(|worker| of(&Client::of(self.scenario, worker))).collect();
        Some((*values.iter().min()?, *values.iter().max()?))
    }

    /// Gives a key the value that `new` returns for each worker. Leaves out workers that inherit it.
    pub(super) fn each_worker(&mut self, key: WorkerKey, new: &dyn Fn(&Client<'_>) -> Option<String>) {
        let workers: &'a [Worker] = &self.scenario.worker;
        let of =
            |worker: &Worker| new(&Client::of(self.scenario, worker)).filter(|_| self.includes(&worker.name));
        let values: Vec<_> = workers.iter().map(of).collect();
        for (worker, value) in workers.iter().zip(&values) {
            let path = Path::worker(&worker.name, key);
            let parent = workers.iter().position(|parent| worker.extends.as_ref() == Some(&parent.name));
            let inherits =
                || parent.is_some_and(|parent| values[parent] == *value) && self.document.at(&path).is_none();
            if let Some(value) = value.as_ref().filter(|_| !inherits()) {
                if self.changes.is_empty() {
                    self.worker = Some(worker);
                }
                self.set(&path, value);
            }
        }
    }

    pub(super) fn workers(&mut self, key: WorkerKey, value: &str, applies: &dyn Fn(&Client<'_>) -> bool) {
        self.each_worker(key, &|client| applies(client).then(|| value.to_owned()));
    }

    pub(super) fn stores(&mut self, key: StoreKey, value: &str, applies: &dyn Fn(&Store) -> bool) {
        for store in &self.scenario.store {
            if self.includes(&store.name) && applies(store) {
                self.stores.push(&store.name);
                self.set(&Path::store(&store.name, key), value);
            }
        }
    }

    pub(super) fn sweepers(&mut self, key: SweeperKey, value: &str, applies: &dyn Fn(&Sweeper) -> bool) {
        for sweeper in &self.scenario.sweeper {
            if self.includes(&sweeper.name) && applies(sweeper) {
                self.set(&Path::sweeper(&sweeper.name, key), value);
            }
        }
    }

    /// Offers the round durations above `now`, up to `most`. Returns the chosen one.
    pub(super) fn longer(&mut self, now: Span, most: Span) -> Option<Span> {
        let now = if now == Span::ZERO { most.scaled(1, 20).min(Span::from_millis(500)) } else { now };
        self.is_ascending = true;
        self.offer(round_durations().filter(|round| now < *round && *round <= most).collect())
    }

    /// Offers the round durations below `now`, down to `least`. Returns the chosen one.
    pub(super) fn shorter(&mut self, now: Span, least: Span) -> Option<Span> {
        self.offer(round_durations().rev().filter(|round| least <= *round && *round < now).collect())
    }

    fn offer(&mut self, durations: Vec<Span>) -> Option<Span> {
        self.duration = self.duration.or(durations.first().copied());
        self.durations = durations;
        self.duration
    }
}
