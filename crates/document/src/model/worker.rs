//! Workers and the settings of their client libraries.

use derive::Read;
use kernel::Span;
#[cfg(feature = "schema")]
use schemars::JsonSchema;
use std::borrow::Cow;

use super::{
    Anchor, Backoff, ClockKind, GiveUp, Lock, LossAction, LostClaim, Passes, Step, any_step, item_stores,
    visit,
};
use crate::product::Preset;
use format::values::duration::Dur;

/// An application that acquires locks and works under them.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Worker {
    /// Name of the worker, unique among all processes.
    pub name: String,
    /// Another worker from which this one inherits its settings and its program. Keys that this
    /// worker sets itself take precedence. `name`, `host`, `address`, `identity` and `sidecar` are
    /// not inherited.
    #[serde(default)]
    pub extends: Option<String>,
    /// Instant at which the worker starts its program. Default: "0s".
    #[serde(default)]
    pub start: Option<Dur>,
    /// Interval at which the program starts again, as with cron: whenever the worker's wall clock shows `start`
    /// plus a multiple of it. At least "1s". Each period has its own items. Starts during the worker's own run
    /// are left out: a second worker stands for a second process. Default: the program runs once.
    #[serde(default)]
    pub every: Option<Dur>,
    /// Time after the grant for which the lock stays taken, even if the worker releases it earlier (ShedLock's
    /// lockAtLeastFor). At most the lease. Default: "0s".
    #[serde(default)]
    pub hold_at_least: Option<Dur>,
    /// Host on which the worker runs. Default: a host with the worker's name.
    #[serde(default)]
    pub host: Option<String>,
    /// Address from which the worker writes to a store of the kind "reservation". Two workers can have the
    /// same address, for example one that was given to another host. Default: the name of the host.
    #[serde(default)]
    pub address: Option<String>,
    /// Name of a sidecar: a process on the same host that acquires and renews the locks for the
    /// worker. It keeps renewing while the worker is paused. Default: none, the worker renews its
    /// locks itself.
    #[serde(default)]
    pub sidecar: Option<String>,
    /// Runs the lock's client in a process beside the work, as Patroni runs beside PostgreSQL. A `pause` or a `crash` of the
    /// worker hits only that client, unless the crash is silent, and the work goes on. No effect with a `sidecar`. Default: false.
    #[serde(default)]
    pub work_outlives_client: Option<bool>,
    /// Ends the work under a lock 5 s before the lease would expire, unless a renewal has succeeded since, as Patroni's
    /// watchdog does. It also acts while the worker or its sidecar hangs. Default: false.
    #[serde(default)]
    pub watchdog: Option<bool>,
    /// Client library whose behavior the worker has. Keys that the worker sets itself take precedence.
    /// Default: a library that gives up the lock in time.
    #[serde(default)]
    pub client: Option<Preset>,
    /// Lease that the worker requests. Default: `lock.ttl`. Not for services that decide it themselves.
    #[serde(default)]
    pub ttl: Option<Dur>,
    /// Name under which the worker holds its locks. Workers with the same name cannot tell their locks
    /// apart. With "kubernetes", "postgres-row" and "dynamodb-item", a worker gets a lock that its name
    /// already holds. Default: the worker's name with "kubernetes" and "dynamodb-lock-client", otherwise
    /// a random value for each grant. For services that store the name of the holder.
    #[serde(default)]
    pub identity: Option<String>,
    /// Time between the stop time of the worker and the expiry of its lease. Must be shorter than
    /// the lease. Default: "0s"; with Kubernetes, a third of the lease minus RetryPeriod; with
    /// Chubby, a fiftieth of the lease.
    #[serde(default)]
    pub margin: Option<Dur>,
    /// Renewal of the lease by the client library. A duration such as "3s" is short for `{ every = "3s" }`.
    #[serde(default)]
    pub renew: Option<Renew>,
    /// Method of waiting for a held lock. Workers of one etcd lock must either all use "queue" or
    /// none. Default: the method of the lock service's usual client; with etcd "queue", as its
    /// `Mutex`.
    #[serde(default)]
    pub wait: Option<Wait>,
    /// Sends the fencing token with each write. Default: true; false with a `client` that gives the work no
    /// token.
    #[serde(default)]
    pub send_token: Option<bool>,
    /// Time to wait for the answer of a store. After it, the worker does not know whether the store
    /// has executed the request. Default: "1s".
    #[serde(default)]
    pub store_timeout: Option<Dur>,
    /// Reaction to a request that a store did not answer in time. Default: "resend".
    #[serde(default)]
    pub on_store_timeout: Option<TimeoutAction>,
    /// Reaction to a write that a store rejected because of its token. Default: "stop".
    #[serde(default)]
    pub on_rejected_write: Option<FailureAction>,
    /// Reaction to the loss of the lock, as reported by the client library. Default: "stop".
    #[serde(default)]
    pub on_lock_loss: Option<FailureAction>,
    /// Time for which the program goes on after the loss of the lock, before that reaction begins, as in a process that
    /// is slow to obey its signal to stop. Default: "0s". At most "1h".
    #[serde(default)]
    pub stop_delay: Option<Dur>,
    /// Delay and identity after the reaction "restart".
    #[serde(default)]
    pub restart: Option<Restart>,
    /// Treatment of a lock that the worker may have acquired, because the answer to its claim was lost.
    /// Default: "release".
    #[serde(default)]
    pub on_lost_claim: Option<LostClaim>,
    /// Releases the locks that the worker still holds when it stops after a fault of the kind "terminate".
    /// Default: true; false with a `client` that has no handler for SIGTERM.
    #[serde(default)]
    pub release_on_terminate: Option<bool>,
    /// Frees the lock only if the worker still holds it. If false, a late release frees the lock of the next
    /// holder. Only with "redis", "postgres-row", "dynamodb-item", "lab", "kubernetes" and "zookeeper". Default: true; with
    /// "zookeeper" false, where true stands for a GUID in the name of each node.
    #[serde(default)]
    pub release_checks_owner: Option<bool>,
    /// Steps of the worker before it stops, when a fault of the kind "terminate" asks it to, or with the
    /// reaction "shut-down". Default: none, the worker stops at once and releases its locks.
    #[serde(default)]
    pub shutdown: Option<Vec<Step>>,
    /// Steps of the worker: at most 256, with loops at most 8 levels deep, on at most 4 locks.
    /// Required unless the worker inherits a program with `extends`.
    #[serde(default)]
    pub program: Option<Vec<Step>>,
}

impl Worker {
    /// Returns true if the pauses and crashes of this worker hit a process of its own that has only its lock clients.
    pub fn has_supervisor(&self) -> bool {
        self.work_outlives_client == Some(true) && self.sidecar.is_none()
    }

    /// Returns a lock service with the lease that the worker requests.
    pub(crate) fn view_of<'a>(&self, lock: &'a Lock) -> Cow<'a, Lock> {
        let mut lock = Cow::Borrowed(lock);
        if let Some(ttl) = self.ttl {
            lock.to_mut().set_ttl(ttl);
        }
        if self.client == Some(Preset::Patroni) {
            lock.to_mut().adapt_to_patroni();
        }
        lock
    }

    /// Default of `store_timeout`.
    pub const STORE_TIMEOUT: kernel::Span = kernel::Span::from_secs(1);

    /// Returns false if `store_timeout` never passes, so that the worker sends each request once.
    pub fn repeats_writes(&self) -> bool {
        self.store_timeout() < format::base::limits::DURATION_MAX
    }

    /// Returns `store_timeout` or its default.
    pub fn store_timeout(&self) -> kernel::Span {
        self.store_timeout.map_or(Self::STORE_TIMEOUT, |timeout| timeout.0)
    }

    /// Returns true if the worker sends no token because its client library gives it none.
    pub fn lacks_token(&self) -> bool {
        self.send_token == Some(false) && self.client.is_some_and(|library| !library.passes_token())
    }

    /// Returns true if the worker has another name after each restart.
    pub fn has_new_identity(&self) -> bool {
        self.identity.is_none() && self.restart.is_some_and(|restart| restart.new_identity == Some(true))
    }

    /// Returns the locks that the program acquires, without duplicates, in program order.
    pub fn locks(&self) -> Vec<&str> {
        let mut locks = Vec::new();
        visit(self.program.as_deref().unwrap_or_default(), &mut |step| {
            if let Some(lock) = step.acquired_lock()
                && !locks.contains(&lock)
            {
                locks.push(lock);
            }
        });
        locks
    }

    /// Returns the work that the program does at each store that it claims, writes or marks as
    /// done.
    pub fn jobs(&self) -> Vec<Job<'_>> {
        let mut jobs: Vec<Job<'_>> = Vec::new();
        let mut add = |store, items, finishes| {
            let job = match jobs.iter_mut().find(|job| job.store == store) {
                Some(job) => job,
                None => jobs.push_mut(Job { store, items: 0, finishes: false }),
            };
            job.items = job.items.max(items);
            job.finishes |= finishes;
        };
        visit(self.program.as_deref().unwrap_or_default(), &mut |step| {
            if let Some((Passes::Items(items), steps)) = step.effects().repeats {
                item_stores(steps).into_iter().for_each(|store| add(store, items, false));
            } else if let Some(store) = step.written_store() {
                add(store, 0, step.finishes());
            }
        });
        jobs
    }

    /// Returns true if the program polls this store until no worker owns its row.
    pub fn takes(&self, store: &str) -> bool {
        any_step(self.program.as_deref().unwrap_or_default(), &|step| step.polled_store() == Some(store))
    }
}

/// Work of a program at a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Job<'a> {
    pub store: &'a str,
    /// Number of items that the store has when the work is done; 0 if the program does not say.
    pub items: u32,
    /// True if the program marks the work as done.
    pub finishes: bool,
}

/// Way in which a worker starts again.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Restart {
    /// Time that every restart takes. Default: "0s".
    pub delay: Option<Dur>,
    /// Additional time before the second restart in a row. It doubles with each further one, as with the kubelet's
    /// CrashLoopBackOff. Default: "0s".
    pub backoff: Option<Dur>,
    /// Maximum of the back-off. A program that has run for twice as long restarts without one. Default: "5m".
    pub max_backoff: Option<Dur>,
    /// Gives the worker a new name after each restart, also after a crash, so that it waits for its own old lease
    /// like any other worker. Has no effect if the worker has an `identity`. Default: false.
    pub new_identity: Option<bool>,
}

/// Renewal of the lease by a worker's client library.
#[derive(Clone, Debug, Default, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Renew {
    /// Interval between renewals, from one request to the next. With Chubby, each renewal follows
    /// the answer to the previous one. Default: a third of the granted lease; with ZooKeeper the
    /// same, but at most "10s"; with Consul half of the lease; with Hazelcast its
    /// `session_heartbeat`; with Kubernetes its RetryPeriod; with the DynamoDB Lock Client a
    /// quarter of the lease.
    pub every: Option<Dur>,
    /// Time from the grant to the first renewal. Default: `every`.
    pub first: Option<Dur>,
    /// Time to wait for an answer before the client asks another member. Default: "1s"; with Kubernetes
    /// half of RenewDeadline, but at least "1s".
    pub timeout: Option<Dur>,
    /// Pause before the next attempt when no member has answered. Default: "500ms"; with Consul
    /// "1s"; with Kubernetes its RetryPeriod.
    pub retry: Option<Dur>,
    /// Length of the second and third pause of one request, in percent of the one before: 100 to 1000. Further pauses
    /// equal the third. Not with "redlock". Default: 100.
    pub retry_percent: Option<u32>,
    /// Growing pause between attempts to reconnect after a closed or refused connection, but at least `retry`.
    /// All requests wait for the next attempt, also those of a worker that waits for the lock. Not with
    /// "redlock". Default: none.
    pub backoff: Option<Backoff>,
    /// Instant from which the worker counts its lease. Default: "sent".
    pub anchor: Option<Anchor>,
    /// Clock with which the worker measures its lease. Default: "monotonic".
    pub clock: Option<ClockKind>,
    /// Condition under which a worker that cannot renew gives up the lock. Default: "stop-time".
    pub give_up: Option<GiveUp>,
    /// Interval at which the client checks this condition. Default: "0s", at the exact time.
    pub check_every: Option<Dur>,
    /// Renews the lease until the worker releases the lock. Default: true. If false, the worker must
    /// finish before its lease expires. The holder of an advisory lock tests its connection instead, by default only if `every` is set.
    pub automatic: Option<bool>,
    /// Clock with which the client schedules its renewals. A wall clock that jumps past `max_duration` also ends them. Default: "monotonic".
    pub schedule: Option<ClockKind>,
    /// Makes the client wait for the answer to a renewal, until `timeout`, before it checks whether to
    /// give up the lock. Default: false.
    pub blocking: Option<bool>,
    /// Number of failed renewals in a row after which the client stops renewing, without telling the
    /// worker. Default: no limit.
    pub max_failures: Option<u32>,
    /// Number of attempts of one renewal, `retry` apart. When all have failed, the next renewal follows after
    /// `every`. Not with "redlock". Default: no limit.
    pub attempts: Option<u32>,
    /// Reaction of the client to an answer that the lease is gone. Default: "report"; with Kubernetes
    /// "retry".
    pub on_loss: Option<LossAction>,
    /// Tells the worker its stop time. If false, a `check` step sees only whether the client has reported
    /// the loss of the lock. Default: true.
    pub exposes_stop_time: Option<bool>,
    /// Makes a client that cannot renew in time try to release the lock. The worker continues until this
    /// attempt has ended, for up to `timeout`. Default: false.
    pub release_on_give_up: Option<bool>,
    /// Makes a client that has given up the lock renew its old lease when it acquires the lock again. If the
    /// lease still exists, the worker gets the same grant. Only with etcd, Consul and ZooKeeper. Default: false.
    pub reuse_lease: Option<bool>,
    /// Delivers a request or an answer when a silent partition ends within `timeout`, as TCP does on an
    /// open connection. Default: false; with Kubernetes true.
    pub retransmit: Option<bool>,
    /// Time after the grant from which on the client does not renew. The worker is not told. Default: no limit.
    pub max_duration: Option<Dur>,
    /// Ends the lease at once after `max_duration`, as a Kafka consumer leaves its group. Only with
    /// "message-queue". Default: false, the last renewal runs out.
    pub end_at_max_duration: Option<bool>,
    /// Reaction of a holder to a closed or refused connection. Only with "zookeeper" and "consul". Default:
    /// "reconnect".
    pub on_disconnect: Option<DisconnectAction>,
    /// Number of attempts to reconnect, `retry` apart, before a holder with `on_disconnect = "give-up"` gives up.
    /// Default: 0.
    pub reconnects: Option<u32>,
    /// Extends the lease only if the worker still holds it. If false, a late renewal extends the lease of the next
    /// holder, and counts as a success. Only with "redis", "postgres-row", "dynamodb-item" and "lab". Default: true.
    pub checks_owner: Option<bool>,
    /// Goes on renewing while the worker runs its `shutdown` steps after a fault of the kind "terminate". A
    /// sidecar always does. Default: true.
    pub during_shutdown: Option<bool>,
}

/// Reaction of a holder to a closed connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum DisconnectAction {
    /// Keeps the lock, and continues its session at another server.
    Reconnect,
    /// Gives up the lock, at once or after `reconnects` refused attempts. A server closes its connections when it crashes or loses its leader.
    GiveUp,
}

/// Method of waiting for a held lock.
#[derive(Clone, Copy, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum Wait {
    /// Tries again at this interval, measured from the start of the previous attempt: `{ poll =
    /// "1s" }`.
    Poll(Dur),
    /// Watches the lock and tries again when the service reports that the lock may be free.
    Watch,
    /// Waits in a queue.
    Queue,
    /// Does not wait: tries once, and stops if another worker holds the lock, as a job that skips a run.
    Skip,
}

impl Wait {
    /// Returns the method of the lock's client, which does not get to wait in a skipped run.
    pub const fn of_client(self) -> locks::Wait {
        match self {
            Self::Poll(every) => locks::Wait::Poll(every.0),
            Self::Watch => locks::Wait::Watch,
            Self::Queue => locks::Wait::Queue,
            Self::Skip => locks::Wait::Poll(Span::ZERO),
        }
    }
}

/// Reaction to a request that a store did not answer in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum TimeoutAction {
    /// Sends the request again. A store that compares versions can reject the retry because of the
    /// worker's own first write.
    Resend,
    /// Reads the row first and sends the request again only if the row does not contain the write.
    ReadFirst,
}

/// Reaction of a worker to a lost lock or a rejected write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum FailureAction {
    /// Stops the program.
    Stop,
    /// Starts the program again from its first step.
    Restart,
    /// Continues with the next step.
    Ignore,
    /// Runs the `shutdown` steps, then stops.
    ShutDown,
}
