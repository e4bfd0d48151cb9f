//! The settings with which a worker's client runs, wherever they come from.

use std::borrow::Cow;

use kernel::Span;

use super::{
    Anchor, FailureAction, GiveUp, Lock, LossAction, PatroniTimeouts, Renew, Scenario, Wait, Worker,
    longest_hold, longest_wait, work_in,
};

/// Effective settings of a worker: after inheritance, its `client` preset and the defaults of the lock service. The
/// simulation runs with these.
#[derive(Clone, Debug)]
pub struct Client<'a> {
    pub scenario: &'a Scenario,
    pub worker: &'a Worker,
    /// The lock service, with the lease that this worker requests from it.
    pub lock: Cow<'a, Lock>,
    /// Keys of `renew` as the worker or its preset sets them.
    pub renew: Renew,
    /// Lease in the worker's own settings; zero if the lock has none.
    pub requested: Span,
    /// Granted lease; zero if the lock has none.
    pub ttl: Span,
    /// Time after the last renewal at which the lease expires.
    pub expires_after: Span,
    /// Time after the last renewal at which another worker can take over.
    pub free_after: Span,
    pub margin: Span,
    pub every: Span,
    pub timeout: Span,
    pub retry: Span,
    pub anchor: Anchor,
    pub give_up: GiveUp,
    pub on_loss: LossAction,
    pub retransmit: bool,
    pub wait: Wait,
    pub renews: bool,
}

impl<'a> Client<'a> {
    /// Returns the effective settings of one of the scenario's workers.
    pub fn of(scenario: &'a Scenario, worker: &'a Worker) -> Self {
        let lock = scenario.lock_of(worker);
        let (ttl, defaults) = (lock.granted_ttl().0, lock.client_defaults());
        let renew = worker.renew.clone().unwrap_or_default();
        let expires_after = lock.expires_after();
        Self {
            scenario,
            worker,
            requested: worker.ttl.unwrap_or_else(|| scenario.lock.ttl()).0,
            ttl,
            expires_after,
            free_after: expires_after + lock.delay().0,
            margin: worker.margin.map_or(defaults.margin, Span::from),
            every: renew.every.map_or(defaults.renew_every, Span::from),
            timeout: renew.timeout.map_or(defaults.timeout, Span::from),
            retry: renew.retry.map_or(defaults.retry, Span::from),
            anchor: renew.anchor.unwrap_or(defaults.anchor),
            give_up: renew.give_up.unwrap_or(defaults.give_up),
            on_loss: renew.on_loss.unwrap_or(defaults.on_loss),
            retransmit: renew.retransmit.unwrap_or(defaults.retransmit),
            wait: scenario.wait(worker),
            renews: renew.automatic.unwrap_or(defaults.renews || renew.every.is_some()),
            renew,
            lock,
        }
    }

    /// Returns the workers without an `identity` on this worker's host.
    pub fn on_same_host(&self) -> impl Iterator<Item = &'a Worker> {
        let host = |worker: &'a Worker| worker.host.as_ref().unwrap_or(&worker.name);
        let own = host(self.worker);
        self.scenario.worker.iter().filter(move |other| other.identity.is_none() && host(other) == own)
    }

    /// Returns true if the client hides an answer that the lease is gone, unlike the service's usual client.
    pub(crate) fn hides_loss(&self) -> bool {
        self.on_loss == LossAction::Retry && self.lock.client_defaults().on_loss == LossAction::Report
    }

    /// Returns the longest time after its last renewal at which a holder that cannot renew gives up; `None` if it
    /// never does.
    pub fn gives_up_after(&self) -> Option<Span> {
        let failure = self.every + self.timeout;
        let limit = match self.give_up {
            GiveUp::StopTime => self.ttl.saturating_sub(self.margin),
            GiveUp::After(span) => span.0,
            GiveUp::Deadline => self.ttl,
            GiveUp::FirstError => return Some(failure.min(self.ttl)),
            GiveUp::Never => return None,
        };
        let awaits_failure = self.give_up == GiveUp::StopTime || failure < limit;
        Some(match self.renews {
            true if self.renew.blocking == Some(true) => limit + self.timeout,
            true if self.anchor == Anchor::Failure && awaits_failure => failure + limit,
            _ => limit,
        })
    }

    /// Returns the longest time until a holder notices that its time is over.
    pub(crate) fn check_delay(&self) -> Span {
        self.renew.check_every.unwrap_or_default().0
    }

    /// Returns the longest time for which a holder that has given up waits for its release, and works meanwhile.
    pub fn release_wait(&self) -> Span {
        if self.renew.release_on_give_up == Some(true) { self.timeout } else { Span::ZERO }
    }

    /// Returns the `stop_delay`, plus the time of the `work` in the `shutdown` steps if they follow the loss of a lock.
    pub fn shutdown_after_loss(&self) -> Span {
        let follows = self.worker.on_lock_loss == Some(FailureAction::ShutDown);
        self.worker.shutdown.as_deref().filter(|_| follows).map_or(Span::ZERO, work_in)
            + self.worker.stop_delay.unwrap_or_default().0
    }

    /// Returns the longest time after its last renewal at which a holder that cannot renew stops working; `None` if
    /// it never does.
    pub fn stops_after(&self) -> Option<Span> {
        Some(self.gives_up_after()? + self.check_delay() + self.release_wait() + self.shutdown_after_loss())
    }

    /// Returns the time without a renewal after which the watchdog fires. Patroni does without one that would fire between
    /// two renewals (`watchdog/base.py`).
    pub fn watchdog_timeout(&self) -> Option<Span> {
        let timeout = self.requested.saturating_sub(PatroniTimeouts::WATCHDOG_MARGIN);
        (self.worker.watchdog == Some(true) && timeout > self.every).then_some(timeout)
    }

    /// Returns the shortest lease that the library accepts with its other settings (`patroni/config.py`).
    pub(crate) fn ttl_min(&self) -> Span {
        let of_patroni =
            |retry_timeout: Span| self.every + retry_timeout.times(2).max(PatroniTimeouts::WATCHDOG_MARGIN);
        let least = self.preset().and_then(crate::product::Preset::ttl_min).unwrap_or_default();
        self.retry_timeout().map_or(Span::ZERO, of_patroni).max(least)
    }

    /// Returns true if the work takes longer than a lease that nobody renews.
    pub(crate) fn outlasts_lease(&self) -> bool {
        !self.renews && self.work_under_lock() >= self.ttl
    }

    /// Returns `renew.max_duration` if the work takes longer than the renewals and the last lease.
    pub(crate) fn outlasted_renewals(&self) -> Option<Span> {
        let most = self.renew.max_duration.filter(|_| self.renews)?.0;
        let last_renewal = most.rounded_up_to(self.every).saturating_sub(self.every);
        let end = last_renewal + self.expires_after;
        let end = if self.renew.end_at_max_duration == Some(true) { most.min(end) } else { end };
        (self.work_under_lock() >= end).then_some(most)
    }

    /// Returns the longest time that the program's `work` and `until` steps take under one grant.
    pub fn work_under_lock(&self) -> Span {
        let program = self.worker.program.as_deref().unwrap_or_default();
        longest_hold(program).max(longest_wait(program, self.worker.start.unwrap_or_default().0))
    }
}
