//! Gives the reason for the events that a skew or a failover changes.

use document::text::{possessive, rounded_length};
use judge::assessment::Assessor;
use judge::facts::{Ending, Failover, LeaseFate, Succession, failovers};
use judge::verdict::Activity;

use super::{WORDS_MAX, with_events, word_count};
use crate::clock_use::{ClockUse, LeaseClock};
use crate::comparison::Contrast;
use crate::course::What;
use crate::leaders::commits_by_majority;
use crate::roles::{FaultRole, FaultTest};
use crate::words::phrases::leader_role;
use crate::words::sentence::Phrase;
use crate::words::terms::service_name;

/// Says what the clock of a skew times, and the events that differ.
pub(super) fn of_skew(run: &Assessor<'_>, test: &FaultTest, ending: &str) -> Option<String> {
    let (process, clock_use) = ClockUse::of(run, test)?;
    let timed = match clock_use {
        ClockUse::Leases => "decides when a lease is over",
        ClockUse::Elections => "times its heartbeats and timeouts",
        ClockUse::StopTime => "tells it when to give up",
        ClockUse::Renewals => "times its work and its renewals",
        ClockUse::Attempts => "changes when it asks for the lock",
        ClockUse::Work => "changes how long its work takes",
    };
    let lead = format!("{} wrong clock {timed}, so ", possessive(run.name(process)));
    let mut events = test.comparison.deciding.clone();
    let is_side_effect = matches!(clock_use, ClockUse::Work | ClockUse::Attempts);
    if is_side_effect {
        // A later grant or loss can come from another timer of the same host.
        let first = test.comparison.first?;
        events.retain(|later| *later != first && later.entry().is_write() && later.entry().is_upset());
        events.insert(0, first);
    }
    let told = |ending: &str| with_events(run, &lead, &events, ending);
    if is_side_effect
        && let Some(clock @ (LeaseClock::Server | LeaseClock::Waiter)) = LeaseClock::of(run, test.fault)
        && let Some(sentence) = told(&format!("; {}{ending}", lease_clock(run, clock)))
    {
        return Some(sentence);
    }
    told(ending)
}

pub(super) fn lease_clock(run: &Assessor<'_>, clock: LeaseClock) -> Phrase {
    Phrase::words(match clock {
        // The picture may have no lane with the name of that server.
        LeaseClock::Server => {
            let topology = run.activity.topology;
            let role = if topology.only_server().is_some() { "server" } else { leader_role(topology) };
            let service = possessive(&service_name(run.scenario));
            return Phrase::words(format!("leases expire by the clock of {service} {role}"));
        }
        LeaseClock::Later(server) => {
            return Phrase::by(run.name(server), "is not the leader yet, so its clock times no lease");
        }
        LeaseClock::Term => "the lock passes on by an election, which the servers' clocks time",
        LeaseClock::None => "there is no lease that a clock could end",
        LeaseClock::Majority => "leases expire by the clocks of a majority of the servers",
        LeaseClock::Waiter => "leases expire by a waiter's clock",
        LeaseClock::Unused => "leases expire by that clock, but none is running then",
        LeaseClock::InTime => "leases expire by that clock, but none runs out meanwhile",
    })
}

/// Says what a failover does to the lock, and the events that differ.
pub(super) fn of_failover(run: &Assessor<'_>, test: &FaultTest, ending: &str) -> Option<String> {
    let Activity { facts, topology, .. } = run.activity;
    let failover = failovers(facts, topology).into_iter().find(|failover| failover.fault == test.fault)?;
    let fate = worst_fate(&failover).map(|(_, fate)| *fate);
    let lead = succession(run, &failover)
        .unwrap_or_else(|| format!("No server replaces {} before the run ends", run.name(failover.server)));
    if test.role == FaultRole::None {
        let is_inherited = failover.how == Succession::Election
            && matches!(fate, Some(LeaseFate::Kept | LeaseFate::Restarted));
        let reason =
            if is_inherited && commits_by_majority(run) { ", which a majority had stored" } else { "" };
        return Some(format!("{lead}{reason}; no grant and no write changes."));
    }
    let mut events = test.comparison.deciding.clone();
    events.retain(|contrast| match contrast.entry().what {
        What::Led { .. } | What::LeaseEnded(Ending::Forgotten) => false,
        What::LeaseEnded(Ending::Expired) => fate != Some(LeaseFate::Expired),
        _ => true,
    });
    // Such an event comes from the outage, and not from the successor.
    let is_earlier = |event: &Contrast| matches!(event, Contrast::Happens(entry) | Contrast::Moves { entry, .. } if failover.successor.is_some_and(|(_, since)| entry.at < since));
    if events.iter().any(is_earlier) {
        return None;
    }
    // If there is no room for both, a delay says more than the election that led to it.
    let has_delay = events.iter().any(|event| matches!(event, Contrast::Moves { .. }));
    let without_events = format!("{lead}{ending}");
    let suffices = !has_delay && word_count(&without_events) <= WORDS_MAX;
    with_events(run, &format!("{lead}; "), &events, ending).or(suffices.then_some(without_events))
}

/// Returns the lease that a failover has treated worst, and the newest of several.
fn worst_fate(failover: &Failover) -> Option<&(usize, LeaseFate)> {
    failover.leases.iter().max_by_key(|(_, fate)| (*fate == LeaseFate::Lost, *fate == LeaseFate::Expired))
}

fn succession(run: &Assessor<'_>, failover: &Failover) -> Option<String> {
    let Activity { facts, topology, .. } = run.activity;
    let (next, since) = failover.successor?;
    let (missing, verb) = match failover.how {
        Succession::Election => ("leader", "is elected"),
        Succession::Promotion => ("primary", "is promoted"),
        Succession::Restart if topology.only_server().is_none() => ("primary", "is primary again"),
        Succession::Restart => ("server", "is back"),
    };
    let fate = worst_fate(failover).map(|(index, fate)| {
        let holder = possessive(run.name(facts.leases[*index].worker));
        match fate {
            LeaseFate::Restarted => format!(" and restarts {holder} lease"),
            LeaseFate::Kept => format!(" and still has {holder} lock"),
            LeaseFate::Lost if topology.tokens_are_terms => " for a new term".to_owned(),
            LeaseFate::Lost => format!(" but lacks {holder} lock"),
            LeaseFate::Expired => format!(", but {holder} lease has run out"),
        }
    });
    let fate = fate.as_deref().unwrap_or(", with no lock to inherit");
    let gap = rounded_length(since.since(failover.from));
    Some(format!("After {gap} without a {missing}, {} {verb}{fate}", run.name(next)))
}
