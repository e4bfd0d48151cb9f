//! Configurable behavior of a client library.

use format::{Dur, Read};
use kernel::{ProcessId, Span};

use crate::claim::Namesakes;

/// Instant from which a worker counts its lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Anchor {
    /// The instant at which the client sent the request.
    Sent,
    /// The instant at which the client received the answer: up to one round trip too late.
    // etcd's client does this (`client/v3/lease.go`).
    Received,
    /// As "sent", but a renewal that starts late postpones the stop time by its delay. Default with
    /// Kubernetes, whose RenewDeadline counts from the start of an attempt.
    Attempt,
    /// As "sent", until a renewal fails. Then the whole lease counts again from the instant at which the
    /// client noticed the failure, as in Curator.
    // See its `ConnectionStateManager`.
    Failure,
    /// As "sent", but the first lease counts from the first attempt to acquire the lock, so that the wait
    /// shortens it.
    FirstAttempt,
}

/// Clock of a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum ClockKind {
    /// The monotonic clock, which never jumps.
    Monotonic,
    /// The wall clock, which can jump.
    Wall,
}

/// Condition under which a worker that cannot renew gives up the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum GiveUp {
    /// Its stop time has passed: the anchor plus the lease minus the margin.
    StopTime,
    /// The deadline of the lease has passed: the anchor plus the lease.
    Deadline,
    /// The first renewal has failed.
    FirstError,
    /// This time has passed since the anchor, whatever the length of the lease: `{ after = "2m" }`.
    After(Dur),
    /// None: the worker never gives up the lock by itself.
    Never,
}

/// Strategy of a client that waits for a lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Wait {
    /// Tries again at this interval, counted from the start of the last attempt.
    Poll(Span),
    /// Watches the lock's key, and tries again when the key is deleted.
    Watch,
    /// Joins a queue: creates a key of its own and watches the key just ahead.
    Queue,
}

/// Treatment of a lock that a worker may have acquired without knowing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum LostClaim {
    /// The worker releases it before the next attempt.
    Release,
    /// The worker leaves it. If the claim succeeded, the lock stays taken until the lease expires or the
    /// connection is closed.
    Leave,
    /// The worker sends the claim again. If the first one succeeded, it waits for its own lock: with ZooKeeper,
    /// for as long as its session lives.
    Retry,
}

/// Pause between attempts to reconnect, which grows with each refused connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Backoff {
    /// First pause.
    pub initial: Dur,
    /// Length of each further pause, in percent of the one before: 100 to 1000.
    pub percent: u32,
    /// Longest pause.
    pub max: Dur,
}

/// Reaction of a client library to an answer that the lease is gone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum LossAction {
    /// Reports the loss to the worker, which reacts with `on_lock_loss`.
    Report,
    /// Tries again, as after any failed renewal.
    Retry,
}

/// Defaults of a client library.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientDefaults {
    /// Time between the stop time of a holder and the expiry of its lease.
    pub margin: Span,
    /// False if the client renews, or tests its connection, only at an interval that the document states.
    pub renews: bool,
    /// Interval between renewals.
    pub renew_every: Span,
    /// Time to wait for an answer.
    pub timeout: Span,
    /// Pause after a request that no server has answered.
    pub retry: Span,
    pub anchor: Anchor,
    pub give_up: GiveUp,
    pub on_loss: LossAction,
    pub retransmit: bool,
}

/// Time from which on a holder sends no renewal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RenewalsEnd {
    /// It renews however late it is.
    Never,
    /// It ends its renewals for good when its lease has ended on this clock. The worker is not told.
    WithLease(ClockKind),
    /// A renewal can be late, as after a pause. The first error after the end of the lease is final. A holder of a
    /// Consul lock still learns of the end of its session.
    WithLeaseAfterFailure,
}

/// Behavior of a client library.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Policy {
    /// Length of the lease that the client requests. Zero: the lock does not expire.
    pub ttl: Span,
    /// Time between the stop time and the end of the lease.
    pub margin: Span,
    /// Renewal interval, counted from the last renewal request.
    pub renew_every: Span,
    /// Time from the grant to the first renewal. `None`: `renew_every`.
    pub renew_first: Option<Span>,
    /// Time that the client waits for an answer before it asks another server.
    pub timeout: Span,
    /// Time that the client waits before it tries again after every server has failed.
    pub retry: Span,
    /// Pauses of a client that reconnects by itself, and keeps its requests until then. None is shorter
    /// than `retry`.
    pub backoff: Option<Backoff>,
    pub anchor: Anchor,
    /// Clock on which the client times its lease.
    pub clock: ClockKind,
    pub give_up: GiveUp,
    /// Interval at which the client compares its clock with that time. Zero: it stops in time.
    pub check_every: Span,
    pub wait: Wait,
    /// Tries to acquire the lock only once. If it is taken, the client reports that.
    pub tries_once: bool,
    /// Renews the lease. If false, the work has to end before the lease does.
    pub renews: bool,
    /// Clock on which the client schedules its renewals.
    pub schedule: ClockKind,
    /// True if the loop that renews the lease waits for each answer, and cannot give up in between.
    pub is_blocking: bool,
    /// Number of failures in a row after which the client stops to renew, without telling the worker.
    pub failures_max: Option<u32>,
    /// Number of attempts of one renewal. When all have failed, the next renewal follows after `renew_every`.
    pub attempts_max: Option<u32>,
    /// True if a holder that learns that its lease is gone treats this like any failed renewal.
    pub ignores_loss: bool,
    /// True if the worker can read the stop time.
    pub exposes_stop_time: bool,
    /// True if a holder tries to release the lock before it gives it up.
    pub releases_on_give_up: bool,
    /// True if the first attempt after the loss of the lock renews the old lease.
    pub reuses_lease: bool,
    /// Time after the grant from which on the client does not renew.
    pub renews_for: Option<Span>,
    /// True if the client ends its lease after `renews_for`, without telling the worker.
    pub ends_lease: bool,
    /// Time after the grant before which a release only shortens the lease.
    pub holds_at_least: Span,
    /// True if a holder gives up the lock when its connection is closed or refused, and `reconnects` further
    /// attempts are refused.
    pub gives_up_on_disconnect: bool,
    pub reconnects: u32,
    /// True if a renewal extends the lease only if the client still holds it.
    pub renewal_checks_owner: bool,
    /// True if the client goes on renewing after its worker was asked to stop.
    pub renews_in_shutdown: bool,
    /// True if a release frees the lock only if the client still holds it.
    pub release_checks_owner: bool,
    /// True if the client has another name than the one before a restart.
    pub has_new_identity: bool,
    pub on_lost_claim: LostClaim,
    /// Worker under whose name the client claims the lock. `None`: each claim has a name of its own.
    pub identity: Option<ProcessId>,
    pub renewals_end: RenewalsEnd,
    /// True if renewals go to one server until that refuses them or answers with an error.
    pub stays_with_silent_server: bool,
    /// True if the client reports the lock as taken once each server has failed to answer its request for it.
    pub skips_after_failure: bool,
    /// True if a client of Consul deletes the key after it has released or lost the lock, unless another one holds it.
    pub deletes_free_key: bool,
    /// True if the requests that wait for an answer fail when their connection is closed.
    pub notices_close: bool,
    /// Workers whose lock a renewal or a release takes for the client's own.
    pub namesakes: Namesakes,
    /// True if a renewal succeeds only if the client has seen the answer to the last successful one.
    pub renews_by_revision: bool,
    /// True if a renewal without a check of the owner writes the key, whether it is free or another worker's.
    pub renewal_overwrites: bool,
    /// True if the client also renews while it holds no lock, so that a new lease has begun `renew_every` before its
    /// first renewal.
    pub counts_from_last_renewal: bool,
    /// Number of rejections after which a renewal has failed, if it began within the lease by the wall clock. The
    /// client then begins another one while that lease lasts. Zero: the first rejection ends the hold.
    pub rejections_max: u32,
    /// Length of the second and third pause of one request, in percent of the one before.
    pub retry_percent: u32,
    /// True if a release checks the owner in one request, and waits for a second one that deletes the lock.
    pub compares_before_delete: bool,
}

impl Policy {
    /// A careful client, without any times.
    pub const CAREFUL: Self = Self {
        ttl: Span::ZERO,
        margin: Span::ZERO,
        renew_every: Span::ZERO,
        renew_first: None,
        timeout: Span::ZERO,
        retry: Span::ZERO,
        backoff: None,
        anchor: Anchor::Sent,
        clock: ClockKind::Monotonic,
        give_up: GiveUp::StopTime,
        check_every: Span::ZERO,
        wait: Wait::Queue,
        tries_once: false,
        renews: true,
        schedule: ClockKind::Monotonic,
        is_blocking: false,
        failures_max: None,
        attempts_max: None,
        ignores_loss: false,
        exposes_stop_time: true,
        releases_on_give_up: false,
        reuses_lease: false,
        renews_for: None,
        ends_lease: false,
        holds_at_least: Span::ZERO,
        gives_up_on_disconnect: false,
        reconnects: 0,
        renewal_checks_owner: true,
        renews_in_shutdown: true,
        release_checks_owner: true,
        has_new_identity: false,
        on_lost_claim: LostClaim::Release,
        identity: None,
        renewals_end: RenewalsEnd::Never,
        stays_with_silent_server: false,
        skips_after_failure: false,
        deletes_free_key: false,
        notices_close: false,
        namesakes: Namesakes::NONE,
        renews_by_revision: false,
        renewal_overwrites: false,
        counts_from_last_renewal: false,
        rejections_max: 0,
        retry_percent: 100,
        compares_before_delete: false,
    };
}
