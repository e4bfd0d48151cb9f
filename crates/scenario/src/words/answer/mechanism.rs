//! Gives the reason for the events that a skew or a failover changes.

use document::text::{possessive, rounded_length};
use kernel::FaultId;

use super::with_events;
use crate::explain::clock_use::{ClockUse, LeaseClock};
use crate::explain::course::What;
use crate::explain::roles::{FaultRole, FaultTest};
use crate::judge::assessment::Assessor;
use crate::judge::facts::{LeaseFate, Succession, failovers};
use crate::judge::verdict::Activity;
use crate::words::sentence::Phrase;

/// Says what the clock of a skew times, and the events that differ.
pub(super) fn of_skew(run: &Assessor<'_>, test: &FaultTest) -> Option<String> {
    let (process, clock_use) = ClockUse::of(run, test)?;
    let timed = match clock_use {
        ClockUse::Leases => "decides when a lease is over",
        ClockUse::Elections => "times its heartbeats and elections",
        ClockUse::StopTime => "tells it when to give up",
        ClockUse::Renewals => "times its work and its renewals",
        ClockUse::Attempts => "times its attempts to get the lock",
        ClockUse::Work => "times its work like a sleep",
    };
    let lead = format!("{} wrong clock {timed}, so ", possessive(run.name(process)));
    let told = |ending: &str| with_events(run, &lead, &test.comparison.deciding, ending);
    if matches!(clock_use, ClockUse::Work | ClockUse::Attempts)
        && let Some(clock @ (LeaseClock::Server(_) | LeaseClock::Waiter)) = LeaseClock::of(run, test.fault)
        && let Some(sentence) = told(&format!("; {}.", lease_clock(run, clock)))
    {
        return Some(sentence);
    }
    told(".")
}

pub(super) fn lease_clock(run: &Assessor<'_>, clock: LeaseClock) -> Phrase {
    Phrase::words(match clock {
        LeaseClock::Server(server) => return Phrase::of(run.name(server), "clock times the lease"),
        LeaseClock::None => "there is no lease that a clock could end",
        LeaseClock::Majority => "a lease ends by the clocks of a majority of the servers",
        LeaseClock::Waiter => "a waiter's clock times the lease",
        LeaseClock::Unused => "that clock counts, but no lease is running then",
        LeaseClock::InTime => "that clock counts, but no lease runs out meanwhile",
    })
}

/// Says what a failover does to the lock, and the events that differ.
pub(super) fn of_failover(run: &Assessor<'_>, test: &FaultTest) -> Option<String> {
    let lead = succession(run, test.fault)?;
    if test.role == FaultRole::None {
        return Some(format!("{lead}; no grant and no write changes."));
    }
    let mut events = test.comparison.deciding.clone();
    events.retain(|contrast| !matches!(contrast.entry().what, What::Led { .. }));
    Some(with_events(run, &format!("{lead}; "), &events, ".").unwrap_or(lead + "."))
}

fn succession(run: &Assessor<'_>, fault: FaultId) -> Option<String> {
    let Activity { facts, topology, .. } = run.activity;
    let failover = failovers(facts, topology).into_iter().find(|failover| failover.fault == fault)?;
    let (next, since) = failover.successor?;
    let (missing, verb) = match failover.how {
        Succession::Election => ("leader", "is elected"),
        Succession::Promotion => ("primary", "is promoted"),
        Succession::Restart => ("server", "is back"),
    };
    let fate = failover.leases.last().map(|(index, fate)| {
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
