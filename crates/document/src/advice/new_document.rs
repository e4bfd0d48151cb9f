//! Creates a document from the answers to a few questions. Everything else has the defaults of the real products.
//!
//! [`System`] describes a user's own system. [`Answers`] gives every lock the same job of 20 items.

mod answers;
mod fault;
mod lock_choices;
mod renewals;
mod system;
mod workload;

use std::fmt::Write as _;
use std::ops::RangeInclusive;

use kernel::Span;

pub use self::answers::{INCIDENTS, LOCKS, STORES};
use self::fault::IncidentFault;
pub use self::lock_choices::LockChoice;
pub use self::system::System;
pub use self::workload::Workload;
pub use self::workload::WorkloadText;
use crate::advice::remedies::{RemedyKind, has_no_token};
use crate::document::Document;
use crate::model::Lock;
use crate::product::Preset;
use crate::text::length;
use format::base::{Problem, Problems};
use format::syntax::value::Value;
use format::values::duration::Dur;

/// A possible answer to one of the questions.
#[derive(Debug)]
pub struct Answer<T: 'static> {
    /// Name in the list.
    pub title: &'static str,
    /// Explanation in one line.
    pub about: &'static str,
    /// Part of the document.
    pub part: T,
}

/// A lock service with its client library.
#[derive(Debug)]
pub struct LockPart {
    /// Keys of the section `lock`, as lines of TOML.
    lock: &'static str,
    /// Client library of the workers; `None` for the usual client of the lock service.
    client: Option<Preset>,
    /// Seconds until another worker gets the lock of a holder that has become silent. If that takes
    /// hours, the seconds that the scenario takes as its scale.
    takeover: u64,
    /// Seconds after which a holder loses the lock without any fault.
    limit: Option<u64>,
    purpose: Purpose,
    /// Host whose wall clock decides when a lease ends.
    clock_of: &'static str,
}

/// Use of a lock, which decides what the workers do.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Purpose {
    /// A job with an end. The next holder continues it.
    Job,
    /// A job that starts at fixed times, and skips a run if the lock is taken.
    ScheduledJob,
    /// A job that each worker tries once.
    SingleRun,
    /// The work for one message. The next consumer begins it again.
    Message,
    /// Work that only the leader does, without an end.
    Leadership,
}

/// A store that the lock protects.
#[derive(Debug)]
pub struct StorePart {
    name: &'static str,
    /// Keys of the store, as lines of TOML.
    keys: &'static str,
    needs_token: bool,
    /// True if a worker must claim the store before it can write.
    needs_claim: bool,
    /// True if the store is in the database that keeps the lock.
    needs_database: bool,
    /// True if the store's usual clients send a write again when they get no answer. The driver of a database does not.
    has_retries: bool,
}

impl StorePart {
    /// Refuses a store in the lock's database, if the lock is in none.
    fn check_lock(&self, lock: &Lock) -> Result<(), Problem> {
        if self.needs_database && !lock.is_database() {
            return Err(Problem::of_path("store", "this store needs a lock in PostgreSQL", None));
        }
        Ok(())
    }

    /// Returns the keys of a table in the database of this lock.
    fn keys_in_database(&self, lock: &Lock) -> Result<&'static str, Problem> {
        self.check_lock(lock)?;
        match lock.connection() {
            Some(connection) if connection.shares_sessions() => Ok(TABLE_BEHIND_POOLER),
            None if lock.is_database() && lock.expiry().is_by_workers() => {
                let message = "the database cannot check a lease that expires by the workers' clocks";
                Err(Problem::of_path("store", message, None))
            }
            _ => Ok(self.keys),
        }
    }
}

/// Keys of a table behind a pooler in transaction mode. PostgreSQL does not check that the writer holds the lock.
const TABLE_BEHIND_POOLER: &str =
    "kind = \"unfenced\" # The pooler sends a write on any connection, with or without the lock.";

/// Kind of incident.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Incident {
    Nothing,
    Pause,
    LostNode,
    Partition,
    ClockJump,
    Failover,
    Deploy,
    Outage,
    LongJob,
}

/// Maximum number of workers.
pub const WORKERS_MAX: usize = 5;

/// Instant of the fault, unless the job is too short for it. The holder is in the middle of its work.
const BEGINS: Span = Span::from_secs(8);

/// Shortest and longest job.
const JOBS: RangeInclusive<Span> = Span::from_millis(100)..=Span::from_secs(48 * 3_600);

/// Seconds between the starts of a job on a schedule.
const PERIOD: u64 = 60;

/// Number of items of a job.
const ITEMS: u64 = 20;

/// The answers to all questions.
#[derive(Clone, Copy, Debug)]
pub struct Answers {
    pub lock: &'static Answer<LockPart>,
    pub store: &'static Answer<StorePart>,
    /// Number of workers, 1 to [`WORKERS_MAX`].
    pub workers: usize,
    pub incident: &'static Answer<Incident>,
}

impl Answers {
    /// Creates the document. Fails if the answers do not fit together.
    pub fn document(&self) -> Result<Document, Problems> {
        self.document_with_job(Span::from_secs(self.work()))
    }

    /// Returns the duration of the job in [`Self::document`]; `None` for a leader, whose work has no end.
    pub fn usual_job(&self) -> Option<Span> {
        (self.lock.part.purpose != Purpose::Leadership).then(|| Span::from_secs(self.work()))
    }

    /// Creates the document for a job of this duration.
    pub fn document_with_job(&self, job: Span) -> Result<Document, Problems> {
        check_job(job)?;
        let lock = Document::parse(&self.toml(job, Some("n1"), false))?.scenario()?.lock;
        let crashing = IncidentFault::crashing(&lock);
        let document = Document::parse(&self.toml(job, crashing.as_deref(), false))?;
        let scenario = document.scenario()?;
        self.store.part.check_lock(&scenario.lock)?;
        if !self.store.part.needs_token || !has_no_token(&scenario) {
            return Ok(document);
        }
        if document.remedy(&scenario, RemedyKind::Counter, None).is_none() {
            return Err(no_token().into());
        }
        Document::parse(&self.toml(job, crashing.as_deref(), true))
    }

    /// Returns the seconds that a fault lasts. The holder's pause ends while the next holder works.
    fn span(&self) -> u64 {
        let LockPart { takeover, purpose, .. } = self.lock.part;
        // On a schedule, the next holder comes only in the next period.
        (takeover + 10).max(if purpose == Purpose::ScheduledJob { PERIOD } else { 40 })
    }

    /// Returns the seconds that the job takes: a little longer than a takeover, unless the lock would end first.
    fn work(&self) -> u64 {
        let LockPart { takeover, limit, purpose, .. } = self.lock.part;
        match (self.incident.part, purpose) {
            (Incident::LongJob, _) => limit.unwrap_or(2 * takeover) * 3 / 2,
            (_, Purpose::ScheduledJob | Purpose::SingleRun) => {
                limit.map_or(PERIOD, |limit| limit.min(PERIOD)) - 15
            }
            _ => limit.map_or(takeover + 15, |limit| (limit - 15).min(takeover + 15)),
        }
    }

    fn toml(&self, job: Span, crashing: Option<&str>, has_counter: bool) -> String {
        let LockPart { lock: keys, purpose, .. } = self.lock.part;
        let StorePart { name: store, keys: store_keys, .. } = self.store.part;
        let incident = self.incident.part;
        // A job that is longer than the usual one needs that much more time, for each of two holders.
        let longer = seconds(job).saturating_sub(self.work());
        let duration =
            2 * (if incident == Incident::LongJob { self.work() } else { self.span() } + longer) + 10;
        // A schedule ends between two runs.
        let duration =
            if purpose == Purpose::ScheduledJob { duration.next_multiple_of(PERIOD) - 5 } else { duration };
        let title = format!("{}: {}", self.lock.title.replace(": ", " "), lower(self.incident.title));
        let mut out = format!(
            "version  = 1\ntitle    = {}\nduration = \"{duration}s\"\n\n[network]\ndelay = \"1ms\"\n\n[lock]\n",
            Value::String(title)
        );
        let has_replicas = incident == Incident::Failover && keys == "kind = \"redis\"";
        out.push_str(if has_replicas { "kind = \"redis-replicated\"" } else { keys });
        if has_counter {
            out.push_str("\ntoken = \"counter\"");
        }
        let _ = write!(out, "\n\n[[store]]\nname = \"{store}\"\n{store_keys}\n");
        self.write_workers(job, &mut out);
        let (length, clock_of) = (format!("{}s", self.span()), self.lock.part.clock_of);
        IncidentFault {
            incident,
            begins: begins(job),
            length,
            clock_of,
            crashing: crashing.map(str::to_owned),
            is_in_server: false,
        }
        .write(&mut out);
        out
    }

    fn write_workers(&self, job: Span, out: &mut String) {
        let LockPart { client, takeover, purpose, .. } = self.lock.part;
        let StorePart { name: store, needs_claim, .. } = self.store.part;
        out.push_str("\n[[worker]]\nname    = \"A\"\n");
        if let Some(client) = client {
            let _ = writeln!(out, "client  = \"{}\"", client.name());
        }
        if purpose == Purpose::ScheduledJob {
            // A job of a day gets a start each hour.
            let _ = writeln!(out, "every   = \"{}s\"", (seconds(job) / 36).max(PERIOD));
        }
        let work = Dur(job.scaled(1, ITEMS));
        let steps = format!("steps = [{{ work = \"{work}\" }}, {{ write = \"{store}\" }}]");
        let mut program = vec!["acquire = \"job\"".to_owned()];
        if needs_claim || purpose != Purpose::Message {
            program.push(format!("claim = \"{store}\""));
        }
        if purpose == Purpose::Leadership {
            program.push(format!("repeat = {}, {steps}", 10 * ITEMS));
        } else {
            program.push(format!("items = {ITEMS}, {steps}"));
            program.extend(
                matches!(purpose, Purpose::Job | Purpose::SingleRun).then(|| format!("finish = \"{store}\"")),
            );
            program.push("release = \"job\"".to_owned());
        }
        let _ = writeln!(out, "program = [\n  {{ {} }},\n]", program.join(" },\n  { "));
        if self.incident.part == Incident::Deploy {
            let _ = writeln!(out, "shutdown = [{{ release = \"job\" }}, {{ repeat = 3, {steps} }}]");
        }
        let first = if purpose == Purpose::SingleRun { seconds(begins(job)) + takeover } else { 1 };
        for (start, name) in (first..).zip('B'..).take(self.workers.clamp(1, WORKERS_MAX) - 1) {
            let _ =
                write!(out, "\n[[worker]]\nname    = \"{name}\"\nextends = \"A\"\nstart   = \"{start}s\"\n");
        }
    }
}

fn check_job(job: Span) -> Result<(), Problem> {
    if JOBS.contains(&job) {
        return Ok(());
    }
    let message = format!("a job takes from {} to {}", length(*JOBS.start()), length(*JOBS.end()));
    Err(Problem::of_path("", message, None))
}

fn no_token() -> Problem {
    Problem::of_path("store", "the store checks tokens, but this lock has none", None)
}

/// Returns the instant of the fault.
fn begins(job: Span) -> Span {
    if job > BEGINS.times(3).scaled(1, 2) { BEGINS } else { job.scaled(2, 5) }
}

/// Returns a duration in seconds, rounded up.
fn seconds(span: Span) -> u64 {
    span.as_micros().div_ceil(1_000_000)
}

/// Returns a text with a small first letter.
fn lower(text: &str) -> String {
    let mut letters = text.chars();
    letters
        .next()
        .map_or_else(String::new, |first| format!("{}{}", first.to_ascii_lowercase(), letters.as_str()))
}
