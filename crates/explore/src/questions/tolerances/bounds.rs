//! Conditions under which a figure holds for all phases and random waits. The crate's `README.md` has the
//! arguments, and `tests/tests/slow/tolerances` compares them with random runs.

use document::model::{Anchor, Client, Feature, GiveUp, Shape, Wait};
use kernel::Span;

use super::Figure;
use super::configuration::Configuration;
use super::experiment::Experiment;

/// Returns true if both workers have the same lease, release it at once, and talk to the lock service themselves, with
/// right clocks.
fn is_plain(configuration: &Configuration) -> bool {
    let Configuration { scenario, candidate, .. } = configuration;
    configuration.parties().all(|party| party.sidecar.is_none() && party.hold_at_least.is_none())
        && configuration.wrong_clocks().next().is_none()
        && scenario.lock_of(candidate) == configuration.client().lock
}

/// Returns the longest time after its last renewal at which a holder that cannot renew gives up; `None` if that is
/// not known, or if the service can end a lease early.
fn gives_up_after(configuration: &Configuration) -> Option<Span> {
    let client = configuration.client();
    let is_known = client.lock.has(Feature::ExpiresOnTime)
        && is_plain(configuration)
        && configuration.lease().is_some()
        && client.give_up != GiveUp::FirstError
        && matches!(client.anchor, Anchor::Sent | Anchor::Attempt)
        && configuration.round_trip().times(4) < client.every
        && client.renew.check_every.is_none_or(|every| every.0 == Span::ZERO)
        && client.renew.blocking != Some(true);
    client.gives_up_after().filter(|_| is_known)
}

/// Returns the longest job that surely ends within the lease, if a longer one is survived by luck: a record stays
/// until the candidate replaces it, and a session can be new at the grant.
pub(super) fn longest_job(Experiment { configuration, figure, .. }: &Experiment) -> Option<Span> {
    if *figure != Figure::Job {
        return None;
    }
    let (client, shape) = (configuration.client(), configuration.scenario.lock.kind().shape);
    let stops_before_renewal =
        client.renews && client.gives_up_after().is_some_and(|stop| stop <= client.every);
    if stops_before_renewal && matches!(shape, Shape::ReplicatedLog { .. }) {
        // A session runs while its worker waits, so the grant can come just before the stop time.
        return Some(Span::ZERO);
    }
    let lease = configuration.lease().filter(|_| shape == Shape::SingleRecord && !configuration.renews())?;
    Some(lease.saturating_sub(configuration.round_trip().times(2)))
}

/// Returns true if only the start of a fault that ends within the lease decides whether the holder keeps the lock:
/// no random number, no timer of the service and no request of the candidate.
pub(super) fn depends_only_on_start(experiment: &Experiment) -> bool {
    let Experiment { configuration, steady, .. } = experiment;
    let (network, lock) = (&configuration.scenario.network, &configuration.scenario.lock);
    steady.is_periodic
        && gives_up_after(configuration).is_some_and(|after| Some(after) <= configuration.lease())
        && network.jitter.0 == Span::ZERO
        && network.link.is_empty()
        // A renewal that needs the disk can wait for a write of the candidate.
        && (lock.disk_latency().0 == Span::ZERO || lock.has(Feature::RenewsWithoutDisk))
}

/// Returns a time that no takeover or overlap exceeds, if one is known for the configuration.
pub(super) fn longest(experiment: &Experiment) -> Option<Span> {
    let (configuration, figure) = (&*experiment.configuration, experiment.figure);
    let (Configuration { scenario, candidate, .. }, client) = (configuration, configuration.client());
    if figure == Figure::Overlap {
        let stops = gives_up_after(configuration).and(client.stops_after())?;
        let overlap = stops.saturating_sub(configuration.lease()?);
        // With other locks, the candidate cannot always take over at the end of the lease.
        let is_reached = overlap == Span::ZERO || scenario.lock.has(Feature::TakeoverAtExpiry);
        return is_reached.then_some(overlap);
    }
    let (lease, trip) = (configuration.lease()?, configuration.round_trip());
    let timeout = Client::of(scenario, candidate).timeout;
    let shortest = timeout.min(client.timeout).min(client.every);
    let always_waits = candidate.every.is_none();
    if figure == Figure::TakeoverFailover
        || !is_plain(configuration)
        || !always_waits
        || trip.times(8) >= shortest
    {
        return None;
    }
    let releases = figure == Figure::TakeoverStop && configuration.releases_at_stop();

    let shutdown = if figure == Figure::TakeoverStop { configuration.shutdown_time() } else { Span::ZERO };
    let wait = Some(scenario.wait(candidate)).filter(|wait| *wait != Wait::Skip)?.of_client();
    Some(shutdown + client.lock.longest_takeover(wait, (!releases).then_some(lease), trip)?)
}
