//! The words of a scenario: how its lock service and its stores call things.

use std::rc::Rc;

use document::model::{Lock, Reads, Scenario, Store};
use document::text::singular;
use judge::assessment::Assessor;
use judge::facts::{Facts, Write, WriteKind};
use judge::verdict::unfinished_jobs;
use judge::world::topology::{Group, Topology};
use kernel::ProcessId;
use stores::Kind;
pub use stores::{CheckWords, StoreCheck as Check};

use super::sentence::Phrase;
use crate::words::effects::repeats;
use crate::words::phrases::effect_words;

/// The words of a run's pictures.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Terms {
    /// Name of the lock service, such as "ZooKeeper"; empty if there is none.
    pub service: &'static str,
    /// True if the lock is a message of a queue.
    pub is_queue: bool,
    /// Method by which a Raft leader confirms that it leads, such as "leader lease"; empty for other locks.
    pub confirmation: &'static str,
    /// True if a store compares tokens, or could.
    pub tokens_matter: bool,
    /// Locks, each with the workers that use it.
    pub locks: Vec<(Rc<str>, Vec<ProcessId>)>,
    pub stores: Vec<StoreTerms>,
    /// Number of leading digits that all tokens share, if they are long.
    shared_digits: usize,
}

/// The words of a store.
#[derive(Clone, Debug, PartialEq)]
pub struct StoreTerms {
    pub process: ProcessId,
    pub check: Check,
    pub words: CheckWords,
    /// Plural noun for the effects of writes: "invoices".
    noun: String,
    /// Past participle for them: "charged".
    verb: String,
    /// The store's duplicates in the whole run, such as "1 email sent 6 times"; empty if it has none.
    pub repeats: String,
    /// Says that the store has no data: "no customer charged yet".
    pub nothing_yet: String,
    /// True if the document has these words.
    are_given: bool,
    /// True if the writes of this run add effects, such as charges, and false if they replace each other.
    pub adds_effects: bool,
    /// False if a write can repeat the effects of another item: an ID generator tells them apart by their timestamps.
    pub repeats_by_item: bool,
    /// Indices of the items that the store lacks, and that no worker will write.
    pub never_written: Vec<u32>,
    /// True if the run ends before the work at the store, with which a worker would go on.
    pub has_work_left: bool,
}

/// Returns the words for what a store checks. A store in the lock's database takes them from the lock.
fn check_words(store: &Store, lock: &Lock) -> CheckWords {
    if store.durations().idempotency.is_some_and(|keys| keys.never_expires()) {
        return CheckWords::UNIQUE_KEY;
    }
    let properties = store.properties();
    let [caption, action, refusal] = match properties.check {
        Check::Grant if lock.connection().is_some() => {
            ["same database", "written on the lock's connection", "connection closed"]
        }
        Check::Grant if lock.is_database() => ["same database", "checks the lease row", "lease is over"],
        _ => return properties.words,
    };
    CheckWords { caption, action, refusal }
}

impl StoreTerms {
    /// Names the effects of the accepted writes: "customers charged".
    pub fn effects(&self) -> String {
        if self.are_given { format!("{} {}", self.noun, self.verb) } else { "items written".to_owned() }
    }

    /// Returns a number of duplicates in few words, and in fewer: "5,000 charged again" and "5,000 again".
    pub fn again(&self, duplicates: u64) -> [String; 2] {
        let number = document::text::count(duplicates);
        [format!("{number} {} again", self.verb), format!("{number} again")]
    }

    /// Names the one effect that a write repeats for the first time: "customer 1 is charged twice". Returns `None` if
    /// the write has several effects, or the document has no words for them.
    pub fn repetition(&self, write: &Write) -> Option<String> {
        let WriteKind::Item { item, effects: 1 } = write.kind else { return None };
        let is_named = self.are_given && write.part.is_none();
        is_named.then(|| format!("{} {} is {} twice", singular(&self.noun), item + 1, self.verb))
    }
}

/// Tokens with more digits are shortened.
const DIGITS_MAX: usize = 6;

impl Terms {
    /// Returns the words of a scenario. The facts are those of its run.
    pub fn of(scenario: &Scenario, topology: &Topology, facts: &Facts) -> Self {
        let users = |lock: &str| {
            let workers = topology.group(Group::Workers).zip(&scenario.worker);
            workers
                .filter(|(_, worker)| worker.locks().contains(&lock))
                .map(|(member, _)| member.process)
                .collect()
        };
        let store = |((process, _), store): (&(ProcessId, Kind), &Store)| {
            let words = effect_words(scenario, topology, *process);
            let (noun, verb) = (words.many.to_owned(), words.done.to_owned());
            let repeats = repeats(scenario, topology, facts, &[*process]);
            let (check, are_given) = (topology.check_of(*process), words.are_given);
            let nothing_yet = if are_given {
                format!("no {} {verb} yet", singular(&noun))
            } else {
                "nothing written yet".to_owned()
            };
            let words = check_words(store, &scenario.lock);
            let has_effects = |write: &Write| {
                write.store == *process && matches!(write.kind, WriteKind::Item { effects: 1.., .. })
            };
            let is_updated = scenario.worker.iter().any(|worker| scenario.is_update(worker, &store.name));
            StoreTerms {
                process: *process,
                check,
                words,
                noun,
                verb,
                repeats,
                nothing_yet,
                are_given,
                adds_effects: !is_updated && facts.writes.iter().any(has_effects),
                repeats_by_item: !store.properties().makes_ids,
                never_written: Vec::new(),
                has_work_left: false,
            }
        };
        let uses_tokens = |store: &Store| match store.properties().check {
            Check::Grant => scenario.lock.connection().is_none(),
            _ => store.checks_nothing() || document::model::requires_tokens(store),
        };
        let service = service(scenario);
        let locks = scenario.locks().into_iter().filter(|_| !service.is_empty());
        Self {
            service,
            is_queue: scenario.lock.is_queue(),
            confirmation: match scenario.lock.confirmation() {
                Some(Reads::Lease) => "leader lease",
                Some(Reads::ReadIndex) => "ReadIndex",
                _ => "",
            },
            tokens_matter: scenario.store.iter().any(uses_tokens),
            locks: locks.map(|lock| (lock.into(), users(lock))).collect(),
            stores: topology.stores.iter().zip(&scenario.store).map(store).collect(),
            shared_digits: shared_digits(facts),
        }
    }

    /// Adds the items that are missing in the jobs which no worker will finish, and marks the stores whose work is under way.
    pub fn with_unfinished_jobs(mut self, assessor: &Assessor<'_>) -> Self {
        let (activity, work_left) = (&assessor.activity, assessor.work_left());
        for store in &mut self.stores {
            store.has_work_left = work_left.iter().any(|work| work.store == store.process);
        }
        for job in unfinished_jobs(activity) {
            if let Some(store) = self.stores.iter_mut().find(|store| store.process == job.store) {
                store.never_written = job.missing_items(activity.facts);
            }
        }
        self
    }

    /// Returns the name of the lock service at the start of a sentence.
    pub fn service_as_subject(&self) -> &'static str {
        as_subject(self.service)
    }

    /// Returns the words of a store; `None` for any other process.
    pub fn store(&self, process: ProcessId) -> Option<&StoreTerms> {
        self.stores.iter().find(|store| store.process == process)
    }

    /// Returns a token without the leading digits that all long tokens of the run share: "…296".
    pub fn token(&self, token: u64) -> String {
        let digits = token.to_string();
        match digits.get(self.shared_digits..) {
            Some(rest) if self.shared_digits > 0 && digits.len() > DIGITS_MAX => format!("…{rest}"),
            _ => digits,
        }
    }
}

fn shared_digits(facts: &Facts) -> usize {
    let tokens = || {
        facts
            .leases
            .iter()
            .filter_map(|lease| lease.token)
            .chain(facts.writes.iter().filter_map(|write| write.token))
    };
    let (least, most) = (tokens().min().unwrap_or(0).to_string(), tokens().max().unwrap_or(0).to_string());
    let shared = least.bytes().zip(most.bytes()).take_while(|(one, other)| one == other).count();
    if least.len() == most.len() && least.len() > DIGITS_MAX { shared.min(least.len() - 3) } else { 0 }
}

/// Returns the name of a lock service at the start of a sentence.
pub(super) fn as_subject(service: &'static str) -> &'static str {
    match service {
        "queue" => "The queue",
        "database" => "The database",
        "" | "lock service" => "The lock service",
        name => name,
    }
}

/// Returns a phrase with the lock service as its subject.
pub(super) fn by_service(scenario: &Scenario, rest: &str) -> Phrase {
    let subject = service_name(scenario);
    let is_name = as_subject(service(scenario)) == service(scenario);
    if is_name { Phrase::by(&subject, rest) } else { Phrase::words(format!("{subject} {rest}")) }
}

/// Returns the name of the lock service within a sentence.
pub(super) fn service_name(scenario: &Scenario) -> String {
    let subject = as_subject(service(scenario));
    if subject == service(scenario) { subject.to_owned() } else { subject.to_ascii_lowercase() }
}

pub(super) fn service(scenario: &Scenario) -> &'static str {
    scenario.own_server().unwrap_or(scenario.lock.kind().phrases.service)
}
