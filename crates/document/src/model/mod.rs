//! The types of a scenario document.
//!
//! The doc comments on types with `JsonSchema` become the descriptions in the JSON Schema, so they
//! address the authors of documents. `super::read` selects the variant of a fault or a lock service
//! by its `kind`, the variant of a step by its verb, and the variants of `At` and `Names` by the
//! type of the value. The `serde` attributes state spelling and defaults: both `derive::Read` and
//! the schema's derive read them. The `schemars` attributes concern the schema only.

mod assumption;
mod client;
mod deployment;
mod event;
mod expect;
mod fault;
mod focus;
mod lesson;
mod lock;
mod network;
mod patroni;
mod program;
mod recording;
mod step;
mod store;
mod worker;

use std::borrow::Cow;

use derive::Read;
use kernel::{Map, Span};
#[cfg(feature = "schema")]
use schemars::JsonSchema;

pub use self::assumption::*;
pub use self::client::*;
pub use self::deployment::*;
pub use self::event::*;
pub use self::expect::*;
pub use self::fault::*;
pub use self::focus::*;
pub use self::lesson::*;
pub use self::lock::*;
pub use self::network::*;
pub use self::patroni::*;
pub use self::program::*;
pub use self::recording::*;
pub use self::step::*;
pub use self::store::*;
pub use self::worker::*;
use format::LockKey;
use format::values::clock_time::ClockTime;
use format::values::duration::{Dur, SignedDur};

/// A scenario: a lock service, the workers that use it, the stores that the locks protect, and the
/// faults that occur. Durations and instants are strings such as "10s", "250ms", "50us" or "1m30s".
/// Instants count from the start of the simulation.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Scenario {
    /// Version of the document format. Must be 1.
    pub version: u32,
    /// Title, at most 200 characters. Default: "Untitled scenario".
    #[serde(default = "untitled")]
    pub title: String,
    /// Description in a few sentences, at most 4,000 characters.
    #[serde(default)]
    pub about: String,
    /// Conclusion in one sentence, at most 4,000 characters.
    #[serde(default)]
    pub takeaway: String,
    /// Category under which the gallery lists the scenario, at most 200 characters.
    #[serde(default)]
    pub subject: String,
    /// Further words by which the gallery's search finds the scenario, at most 4,000 characters.
    #[serde(default)]
    pub keywords: String,
    /// Address of the report that the scenario follows, at most 200 characters.
    #[serde(default)]
    pub source: String,
    /// Simulated duration. More than "0s", at most "168h".
    pub duration: Dur,
    /// Longest acceptable time in which nobody works under a lock that a worker wants. After it, the
    /// lock counts as stuck. Default: "60s", or half of `duration` if that is less.
    #[serde(default)]
    pub takeover_goal: Option<Dur>,
    /// Date and time at which the simulation starts, such as "2026-03-02T14:03:22Z". Instants can then be
    /// clock times, such as "14:03:31", in the same time zone. Default: none.
    #[serde(default)]
    pub starts: Option<ClockTime>,
    /// Time by which the zone of `starts` is ahead of UTC. Documents have no such key.
    #[serde(skip)]
    pub utc_offset: SignedDur,
    /// Seed of the random number generator, which decides jitter, packet loss and election
    /// timeouts. Default: 1. Below 2^53.
    #[serde(default = "one")]
    pub seed: u64,
    /// Delay, jitter, packet loss and duplication of the links between hosts.
    #[serde(default)]
    pub network: Network,
    /// Hosts with clocks that are wrong from the start. Each process runs on a host of its own name
    /// unless the process has a `host` key.
    #[serde(default)]
    pub host: Vec<Host>,
    /// The lock service.
    pub lock: Lock,
    /// Facts about the real system, such as ["no-standby"]. They settle results that are otherwise unknown.
    #[serde(default)]
    pub deployment: Vec<Deployment>,
    /// Stores that the locks protect. At most 16.
    #[serde(default)]
    pub store: Vec<Store>,
    /// Workers that acquire the locks. At most 32.
    #[serde(default)]
    pub worker: Vec<Worker>,
    /// Sweepers, which re-queue work whose owner no longer holds the lock. At most 8.
    #[serde(default)]
    pub sweeper: Vec<Sweeper>,
    /// Faults to inject. At most 64.
    #[serde(default)]
    pub fault: Vec<Fault>,
    /// Values that no log and no setting states. Results mark what rests on them. At most 256.
    #[serde(default)]
    pub assumed: Vec<Assumption>,
    /// Spelling of the product's settings in your files, by their names: "LeaseDuration", "RenewDeadline",
    /// "RetryPeriod", "ttl", "loop_wait" or "retry_timeout". Each is one line with one placeholder for the value:
    /// `{go}` (a duration of Go), `{s}` (whole seconds) or `{ms}`. Advice uses this spelling.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(with = "std::collections::BTreeMap<String, String>"))]
    pub spelling: Map<String, String>,
    /// Part of the run that the timeline shows at first. Default: the part that explains the verdict.
    #[serde(default)]
    pub focus: Option<Focus>,
    /// Expected results. `fencepost check` fails when the simulation gives other results.
    #[serde(default)]
    pub expect: Vec<Expect>,
    /// Variants of the scenario by name. Each changes some values of the document.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(with = "std::collections::BTreeMap<String, Variant>"))]
    pub variant: Map<String, Variant>,
    /// Recording of the scenario on real servers. The page compares it with the simulation.
    #[serde(default)]
    pub recording: Option<Recording>,
    /// Steps of the lesson: instants at which the page stops and shows a text, some with a
    /// question.
    #[serde(default)]
    pub step: Vec<LessonStep>,
}

impl Scenario {
    /// Returns the lock service with the lease that a worker requests.
    pub fn lock_of(&self, worker: &Worker) -> Cow<'_, Lock> {
        worker.view_of(&self.lock)
    }

    /// Returns `takeover_goal` or its default.
    pub fn takeover_goal(&self) -> Span {
        let default = || self.duration.0.min(Span::from_secs(120)).scaled(1, 2);
        self.takeover_goal.map_or_else(default, |goal| goal.0)
    }

    /// Returns the longest lease that a worker gets.
    pub fn longest_lease(&self) -> Span {
        let leases = self.worker.iter().map(|worker| self.lock_of(worker).granted_ttl().0);
        leases.max().unwrap_or_default()
    }

    /// Returns the time for which the lock service keeps the lock of a holder that it no longer hears from: the
    /// longest lease, or the time after which it closes a silent connection.
    pub fn longest_silence(&self) -> Span {
        self.lock.connection().map_or_else(|| self.longest_lease(), Connection::longest_silence)
    }

    /// Returns the start as the clocks in the zone of `starts` show it.
    pub fn local_start(&self) -> Option<ClockTime> {
        self.starts.map(|starts| ClockTime(starts.0 + self.utc_offset.0))
    }

    /// Returns the locks that workers acquire, in the order in which the document first names them.
    pub fn locks(&self) -> Vec<&str> {
        let mut locks = Vec::new();
        for lock in self.worker.iter().flat_map(Worker::locks) {
            if !locks.contains(&lock) {
                locks.push(lock);
            }
        }
        locks
    }

    /// Returns how a worker waits for a held lock: its own setting, or the default of the lock
    /// service.
    pub fn wait(&self, worker: &Worker) -> Wait {
        worker.wait.unwrap_or(match self.lock.kind().wait_support {
            WaitSupport::Queue => Wait::Queue,
            WaitSupport::Watch => Wait::Watch,
            WaitSupport::Poll(every) => Wait::Poll(self.lock.timer(LockKey::RETRY).map_or(every, Dur)),
        })
    }

    /// Returns true if a worker reads a store without nouns, and then writes to it once, whatever it has read.
    pub fn is_update(&self, worker: &Worker, store: &str) -> bool {
        let has_nouns = self.store.iter().any(|known| known.name == store && known.effect.is_some());
        if has_nouns || worker.every.is_some() || self.lock.is_queue() {
            return false;
        }
        let steps = worker.program.as_deref().unwrap_or_default();
        let mut from_read = steps.iter().skip_while(|step| step.plain_read() != Some(store));
        from_read.any(|step| step.item_store() == Some(store)) && items_in(steps, store) == 1
    }

    /// Returns whether a worker waits for the lock in a queue.
    pub fn waits_in_queue(&self, worker: &Worker) -> bool {
        self.wait(worker) == Wait::Queue
    }
}

fn untitled() -> String {
    "Untitled scenario".to_owned()
}
const fn one() -> u64 {
    1
}
const fn yes() -> bool {
    true
}

/// A variant of the scenario, with some values changed.
#[derive(Clone, Debug, Default, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Variant {
    /// Description in one sentence.
    pub about: String,
    /// New values by path, for example "store.billing.kind" or "fault.a-pause.for".
    #[cfg_attr(feature = "schema", schemars(with = "std::collections::BTreeMap<String, serde_json::Value>", extend("default" = {})))]
    pub set: Map<String, format::syntax::value::Value>,
    /// Expected results of the variant. They replace the scenario's own.
    pub expect: Vec<Expect>,
}
