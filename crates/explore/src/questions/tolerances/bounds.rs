//! Conditions under which a figure holds for all phases and random waits. `docs/tolerances.md` has the
//! arguments, and `tests/tests/all/tolerances` compares them with random runs.

use document::model::{Anchor, Client, DurationOf, FailureAction, GiveUp, Lock, Shape, Takeover, Wait};
use kernel::Span;

use super::Figure;
use super::configuration::Configuration;
use super::experiment::Experiment;
use crate::kit::timed_fault::span;

/// Default of `lock.expiry_check`.
const ETCD_EXPIRY_CHECK: Span = Span::from_millis(500);

/// Returns true if both workers have the same lease, release it at once, and talk to the lock service themselves, with
/// right clocks and over a reliable network.
fn is_plain(configuration: &Configuration) -> bool {
    let Configuration { holder, candidate, .. } = configuration;
    [holder, candidate]
        .iter()
        .all(|party| party.resolved.sidecar.is_none() && party.resolved.hold_at_least.is_none())
        && configuration.has_plain_surroundings()
        && *configuration.scenario.lock.for_worker(&candidate.resolved) == configuration.holders_lock()
}

/// Returns the longest time after its last renewal at which a holder that cannot renew gives up; `None` if that is
/// not known, or if the service can end a lease early.
fn gives_up_after(configuration: &Configuration) -> Option<Span> {
    let (renew, lease) = (configuration.renew(), configuration.lease()?);
    let after = match configuration.give_up() {
        GiveUp::StopTime => lease.saturating_sub(configuration.client().margin),
        GiveUp::Deadline => lease,
        GiveUp::After(after) => after.0,
        GiveUp::FirstError | GiveUp::Never => return None,
    };
    let expires_on_time = matches!(
        configuration.scenario.lock,
        Lock::Kubernetes(_)
            | Lock::Etcd(_)
            | Lock::Redis(_)
            | Lock::Redlock(_)
            | Lock::PostgresRow(_)
            | Lock::DynamodbItem(_)
            | Lock::DynamodbLockClient(_)
    );
    let is_known = expires_on_time
        && is_plain(configuration)
        && matches!(configuration.anchor(), Anchor::Sent | Anchor::Attempt)
        && configuration.round_trip().times(4) < configuration.renew_every()
        && renew.check_every.is_none_or(|every| every.0 == Span::ZERO)
        && renew.blocking != Some(true);
    is_known.then_some(after)
}

/// Returns the longest pause or job that surely ends within the lease, if a longer one is survived by luck as long as
/// the candidate has not taken over: a late attempt postpones the stop time, and a record stays until it is replaced.
pub(super) fn within_lease(experiment: &Experiment<'_>) -> Option<Span> {
    let Experiment { configuration, steady, figure } = *experiment;
    if figure == Figure::Job && !configuration.renews() {
        let is_record = configuration.scenario.lock.kind().shape == Shape::SingleRecord;
        return Some(
            configuration.lease().filter(|_| is_record)?.saturating_sub(configuration.round_trip().times(2)),
        );
    }
    let applies = figure == Figure::Pause && configuration.anchor() == Anchor::Attempt;
    let lease = configuration.lease().filter(|_| applies && depends_only_on_start(experiment))?;
    Some(lease.saturating_sub(span(steady.period) + configuration.round_trip().times(4)))
}

/// Returns true if only the start of a fault that ends within the lease decides whether the holder keeps the lock:
/// no random number, no timer of the service and no request of the candidate.
pub(super) fn depends_only_on_start(experiment: &Experiment<'_>) -> bool {
    let Experiment { configuration, steady, .. } = *experiment;
    let (network, lock) = (&configuration.scenario.network, &configuration.scenario.lock);
    steady.is_periodic
        && gives_up_after(configuration).is_some_and(|after| Some(after) <= configuration.lease())
        && network.jitter.0 == Span::ZERO
        && network.link.is_empty()
        // etcd renews a lease without its disk. Elsewhere, a renewal can wait for a write of the candidate.
        && (lock.disk_latency().0 == Span::ZERO || matches!(lock, Lock::Etcd(_)))
}

/// Returns a time that no takeover or overlap exceeds, if one is known for the configuration.
pub(super) fn longest(experiment: &Experiment<'_>) -> Option<Span> {
    let Experiment { configuration, figure, .. } = *experiment;
    let Configuration { scenario, holder, candidate, .. } = configuration;
    // The experiment has no `shutdown` steps.
    let shuts_down = figure == Figure::TakeoverStop
        || (figure == Figure::Overlap && holder.resolved.on_lock_loss == Some(FailureAction::ShutDown));
    if shuts_down && configuration.has_shutdown() {
        return None;
    }
    if figure == Figure::Overlap {
        let releases = configuration.renew().release_on_give_up == Some(true);
        let stops =
            gives_up_after(configuration)? + if releases { configuration.timeout() } else { Span::ZERO };
        let overlap = stops.saturating_sub(configuration.lease()?);
        // With other locks, the candidate cannot always take over at the end of the lease.
        let is_reached = overlap == Span::ZERO || matches!(scenario.lock, Lock::Kubernetes(_));
        return is_reached.then_some(overlap);
    }
    let (lease, trip) = (configuration.lease()?, configuration.round_trip());
    let timeout = Client::of(scenario, &candidate.resolved).timeout;
    let shortest = timeout.min(configuration.timeout()).min(configuration.renew_every());
    let always_waits = candidate.resolved.every.is_none();
    if figure == Figure::TakeoverFailover
        || !is_plain(configuration)
        || !always_waits
        || trip.times(8) >= shortest
    {
        return None;
    }
    let releases = figure == Figure::TakeoverStop && configuration.releases_at_stop();
    let unless_released = |time: Span| if releases { Span::ZERO } else { time };
    match (&configuration.holders_lock(), scenario.wait(&candidate.resolved)) {
        (Lock::Kubernetes(record), Wait::Poll(every))
            if record.takeover != Takeover::Timestamp && record.duration_of == DurationOf::Holder =>
        {
            // The candidate waits once before it sees the last renewal, and once after the lease.
            let wait = if record.jitter { every.0.scaled(11, 5) } else { every.0 };
            Some(unless_released(lease + wait) + wait + trip.times(5))
        }
        (Lock::Redis(_) | Lock::PostgresRow(_), Wait::Poll(every)) => {
            Some(unless_released(lease) + every.0 + trip.times(5))
        }
        (Lock::Etcd(etcd), Wait::Queue | Wait::Watch) if !releases => {
            Some(lease + etcd.expiry_check.map_or(ETCD_EXPIRY_CHECK, |every| every.0) + trip.times(12))
        }
        _ => None,
    }
}
