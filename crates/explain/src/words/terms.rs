//! The words of a scenario: how its lock service and its stores call things.

use std::rc::Rc;

use document::model::{self, Idempotency, Lock, Reads, Scenario, Store, StoreKind};
use document::text::singular;
use judge::assessment::Assessor;
use judge::facts::{Facts, Write, WriteKind};
use judge::verdict::unfinished_jobs;
use judge::world::topology::{Group, Topology};
use kernel::ProcessId;
use stores::{ClaimMethod, Kind};

use super::sentence::Phrase;
use crate::words::effects::repeats;
use crate::words::phrases::{effect_words, quantity};

/// The words of a run's pictures.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Terms {
    /// Name of the lock service, such as "ZooKeeper"; empty if there is none.
    pub service: &'static str,
    /// True if the lock is a message of a queue.
    pub is_queue: bool,
    /// Method by which a Raft leader confirms that it leads, such as "leader lease"; empty for other locks.
    pub confirmation: &'static str,
    /// True if a store compares tokens, or could.
    tokens_matter: bool,
    /// Locks, each with the workers that use it.
    pub locks: Vec<(Rc<str>, Vec<ProcessId>)>,
    pub stores: Vec<StoreTerms>,
    /// Number of leading digits that all tokens share, if they are long.
    shared_digits: usize,
}

/// The words of a store.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct StoreTerms {
    pub process: ProcessId,
    pub check: Check,
    pub words: CheckWords,
    /// Plural noun for the effects of writes: "invoices".
    noun: String,
    /// Past participle for them: "charged".
    verb: String,
    repeats: String,
    nothing_yet: String,
    /// True if the document has these words.
    are_given: bool,
    adds_effects: bool,
    repeats_by_item: bool,
    never_written: Vec<u32>,
    has_work_left: bool,
}

/// Words for what a store checks, as it is set up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct CheckWords {
    /// Caption of the store's lane: "checks versions".
    pub caption: &'static str,
    /// Action of the store on each write: "checks the version".
    pub action: &'static str,
    /// Why the store turns a write away: "old version".
    pub refusal: &'static str,
}

impl CheckWords {
    fn of(store: &Store, check: Check, lock: &Lock) -> Self {
        let has_unique_key = store.claim == Some(model::ClaimMethod::UniqueKey)
            || store.idempotency.as_ref().is_some_and(Idempotency::never_expires);
        let [caption, action, refusal] = match (check, lock) {
            _ if has_unique_key => ["unique key", "checks the unique key", "key exists"],
            _ if store.claim == Some(model::ClaimMethod::RowLock) => {
                ["row lock", "lets one transaction lock the row", "no transaction"]
            }
            _ if store.kind == StoreKind::IdGenerator && check == Check::Nothing => ["no check", "", ""],
            (Check::Nothing, _) => ["no fence", "", ""],
            (Check::Token, _) => ["checks tokens", "checks the token", "no token"],
            (Check::Version, _) => ["checks versions", "checks the version", "old version"],
            (Check::Etag, _) => ["checks ETags", "checks the ETag", "old ETag"],
            (Check::Offset, _) => ["checks offsets", "checks the offset", "old offset"],
            (Check::Epoch, _) => ["checks epochs", "checks the epoch", "old epoch"],
            (Check::IdempotencyKey, _) => {
                ["checks idempotency keys", "checks the idempotency key", "key known"]
            }
            (Check::Grant, lock) if lock.connection().is_some() => {
                ["same database", "written on the lock's connection", "connection closed"]
            }
            (Check::Grant, lock) if lock.is_database() => {
                ["same database", "checks the lease row", "lease is over"]
            }
            (Check::Grant, _) => ["checks grants", "asks the lock service", "no grant"],
            (Check::Reservation, _) => ["checks reservations", "checks the reservation", "reserved"],
            (Check::Timestamp, _) => ["checks timestamps", "checks the timestamp", "old timestamp"],
            (Check::Claim, _) => ["checks claims", "accepts one claim of the row", "row is taken"],
        };
        Self { caption, action, refusal }
    }
}

/// Value by which a store decides whether it accepts a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Check {
    Nothing,
    Token,
    Version,
    Etag,
    Offset,
    Epoch,
    IdempotencyKey,
    /// The lock service's answer whether the writer's grant exists.
    Grant,
    Reservation,
    Timestamp,
    /// The claim of a row in SQL, without a token.
    Claim,
}

impl Check {
    /// Returns the value's name, such as "ETag".
    pub const fn noun(self) -> &'static str {
        match self {
            Self::Nothing => "nothing",
            Self::Token => "token",
            Self::Version => "version",
            Self::Etag => "ETag",
            Self::Offset => "offset",
            Self::Epoch => "epoch",
            Self::IdempotencyKey => "idempotency key",
            Self::Grant => "grant",
            Self::Reservation => "reservation",
            Self::Timestamp => "timestamp",
            Self::Claim => "claim",
        }
    }

    pub fn of(store: ProcessId, topology: &Topology) -> Self {
        match topology.kind_of(store) {
            _ if topology.checks_nothing(store) => Self::Nothing,
            None | Some(Kind::Unfenced(_)) => Self::Nothing,
            Some(Kind::Sql(sql)) if sql.claim_method != ClaimMethod::Fence => Self::Claim,
            Some(Kind::FencedRow(_) | Kind::Dynamodb(_) | Kind::Sql(_)) => Self::Token,
            Some(Kind::VersionedRow(_)) => Self::Version,
            Some(Kind::S3Manifest(_)) => Self::Etag,
            Some(Kind::Stream(_)) => Self::Offset,
            Some(Kind::Kafka(_) | Kind::Journal(_)) => Self::Epoch,
            Some(Kind::ExternalApi(_)) => Self::IdempotencyKey,
            Some(Kind::SessionChecked(_)) => Self::Grant,
            Some(Kind::Reservation(_)) => Self::Reservation,
            Some(Kind::IdGenerator(ids)) if ids.persists_timestamp => Self::Timestamp,
            Some(Kind::IdGenerator(_)) => Self::Nothing,
        }
    }
}

impl StoreTerms {
    /// Returns true if the writes of this run add effects, such as charges, and false if they replace each other.
    pub const fn adds_effects(&self) -> bool {
        self.adds_effects
    }

    /// Returns false if a write can repeat the effects of another item: an ID generator tells them apart by their timestamps.
    pub const fn repeats_by_item(&self) -> bool {
        self.repeats_by_item
    }

    /// Returns the indices of the items that the store lacks, and that no worker will write.
    pub fn never_written(&self) -> &[u32] {
        &self.never_written
    }

    /// Returns true if the run ends before the work at the store, with which a worker would go on.
    pub const fn has_work_left(&self) -> bool {
        self.has_work_left
    }

    /// Names the effects of the accepted writes: "customers charged".
    pub fn effects(&self) -> String {
        if self.are_given { format!("{} {}", self.noun, self.verb) } else { "items written".to_owned() }
    }

    /// Returns a number of duplicates in few words, and in fewer: "5,000 charged again" and "5,000 again".
    pub fn again(&self, duplicates: u64) -> [String; 2] {
        let number = document::text::count(duplicates);
        [format!("{number} {} again", self.verb), format!("{number} again")]
    }

    /// Returns a number of effects that were each applied twice, in words: "5,000 invoices charged twice".
    pub fn twice(&self, duplicates: u64) -> String {
        format!("{} {} twice", quantity(duplicates, &self.noun), self.verb)
    }

    /// Says that a store has no data: "no customer charged yet".
    pub fn nothing_yet(&self) -> &str {
        &self.nothing_yet
    }

    /// Names the one effect that a write repeats for the first time: "customer 1 is charged twice". Returns `None` if
    /// the write has several effects, or the document has no words for them.
    pub fn repetition(&self, write: &Write) -> Option<String> {
        let WriteKind::Item { item, effects: 1 } = write.kind else { return None };
        let is_named = self.are_given && write.part.is_none();
        is_named.then(|| format!("{} {} is {} twice", singular(&self.noun), item + 1, self.verb))
    }

    /// Returns the store's duplicates in the whole run, such as "1 email sent 6 times"; empty if it has none.
    pub fn repeats(&self) -> &str {
        &self.repeats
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
            let (check, are_given) = (Check::of(*process, topology), words.are_given);
            let nothing_yet = if are_given {
                format!("no {} {verb} yet", singular(&noun))
            } else {
                "nothing written yet".to_owned()
            };
            let words = CheckWords::of(store, check, &scenario.lock);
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
                repeats_by_item: store.kind != StoreKind::IdGenerator,
                never_written: Vec::new(),
                has_work_left: false,
            }
        };
        let uses_tokens = |store: &Store| match store.kind {
            StoreKind::SessionChecked => scenario.lock.connection().is_none(),
            _ => store.checks_nothing() || document::lint::requires_tokens(store),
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

    /// Returns true unless every store decides by something else than tokens.
    pub fn tokens_matter(&self) -> bool {
        self.tokens_matter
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
