//! Random choices that prefer the values at which claims tend to fail.

use document::model::Scenario;
use explore::Extent;
use kernel::{RecordKind, Rng};
use scenario::Run;
use scenario::facts::{Belief, IncidentKind};

use super::draft::{MILLISECOND, Micros, micros};
use super::judge::held_until;

pub(super) fn one_in(rng: &mut Rng, count: u64) -> bool {
    rng.below(count) == 0
}

/// Returns a number from `least` to `most`, both included.
pub(super) fn between(rng: &mut Rng, least: u64, most: u64) -> u64 {
    least + rng.below(most.saturating_sub(least) + 1)
}

pub(super) fn pick<'a, T>(rng: &mut Rng, all: &'a [T]) -> Option<&'a T> {
    all.get(rng.below(all.len().max(1) as u64) as usize)
}

/// Returns microseconds, or parts per million.
pub(super) fn number(extent: Extent) -> u64 {
    match extent {
        Extent::Time(time) => time.as_micros(),
        Extent::Ppm(ppm) => ppm.into(),
    }
}

/// Returns a size: often the largest one, but also any other, and one of a smaller order of magnitude. A
/// larger fault is not always worse.
pub(super) fn size(rng: &mut Rng, (least, most): (u64, u64)) -> u64 {
    match rng.below(6) {
        0..3 => most,
        3 | 4 => between(rng, least, most),
        _ => {
            let smaller = most >> between(rng, 1, 6);
            between(rng, least, smaller)
        }
    }
}

/// Returns the longest round trip of the network.
pub(super) fn round_trip(run: &Run) -> Micros {
    let network = &run.scenario.network;
    2 * (network.delay.map_or(MILLISECOND, |delay| delay.as_micros()) + network.jitter.as_micros())
}

/// Returns an instant at which a worker is about to get a lock: just before it asks, between the grant and the
/// answer, or elsewhere in its last requests.
pub(super) fn during_acquisition(rng: &mut Rng, run: &Run, belief: &Belief, part: u64) -> Micros {
    let (from, trip) = (micros(belief.from), round_trip(run));
    let waits = run.facts.lock_waits.iter().filter(|wait| wait.worker == belief.worker);
    let asked = waits.map(|wait| micros(wait.from)).rfind(|asked| *asked <= from).unwrap_or(from);
    let first = asked.max(from.saturating_sub(4 * trip));
    let granted = run.facts.lease_of(belief).map_or(first, |lease| micros(lease.granted));
    match part % 3 {
        0 => between(rng, granted, from.min(granted + trip / 2)),
        1 => first.saturating_sub(1),
        _ => between(rng, first, from),
    }
}

/// Returns an instant between two inputs of a holder. Each pair is equally likely, however close its inputs are.
fn between_inputs(rng: &mut Rng, run: &Run, belief: &Belief) -> Micros {
    let (from, until) = (micros(belief.from), held_until(run, belief));
    let own = run.trace.records().iter().filter(|record| record.process == belief.worker);
    let inputs =
        own.filter(|record| matches!(record.what, RecordKind::Input(_))).map(|record| micros(record.at));
    let mut inputs: Vec<_> = inputs.filter(|at| (from..=until).contains(at)).collect();
    inputs.dedup();
    let pairs: Vec<_> = inputs.windows(2).collect();
    pick(rng, &pairs).map_or(from, |pair| between(rng, pair[0] + 1, pair[1]))
}

/// Returns a delay from 20 µs to 50 ms. Each order of magnitude is about equally likely.
pub(super) fn network_delay(rng: &mut Rng) -> Micros {
    let (least, most) = *pick(rng, &[(20, 100), (100, 1_000), (1_000, 10_000), (10_000, 50_000)]).unwrap();
    between(rng, least, most)
}

/// Returns the two sides of a partition. A store can also stay within reach of both.
pub(super) fn split(rng: &mut Rng, scenario: &Scenario) -> [Vec<String>; 2] {
    let mut names = scenario.lock.nodes().to_vec();
    names.extend(scenario.worker.iter().map(|worker| worker.host.clone().unwrap_or(worker.name.clone())));
    names.extend(scenario.store.iter().filter(|_| one_in(rng, 3)).map(|store| store.name.clone()));
    names.sort();
    names.dedup();
    let (one, other) = names.into_iter().partition(|_| one_in(rng, 2));
    [one, other]
}

/// Returns an instant at which a worker holds a lock. Most are next to a renewal, a check, a write or the release.
pub(super) fn instant(rng: &mut Rng, run: &Run, belief: &Belief) -> Micros {
    let (facts, from, until) = (&run.facts, micros(belief.from), held_until(run, belief));
    let trip = round_trip(run);
    if one_in(rng, 3) {
        return between_inputs(rng, run, belief);
    }
    let marks: Vec<_> = match rng.below(3) {
        0 => belief.stops.iter().flat_map(|stop| [stop.sent, stop.set]).collect(),
        1 => {
            let writes = facts.sent_writes.iter().filter(|write| write.worker == belief.worker);
            let checks = facts.incidents.iter().filter(|check| {
                check.process == belief.worker && matches!(check.what, IncidentKind::Checked { .. })
            });
            let release = belief.ended.map(|(at, _)| at);
            writes.map(|write| write.at).chain(checks.map(|check| check.at)).chain(release).collect()
        }
        _ => Vec::new(),
    };
    let marks: Vec<_> = marks.into_iter().map(micros).filter(|mark| (from..=until).contains(mark)).collect();
    match pick(rng, &marks) {
        Some(mark) if one_in(rng, 2) => mark.saturating_sub(1),
        Some(mark) => between(rng, mark.saturating_sub(trip), mark + trip),
        None => between(rng, from, until),
    }
    .clamp(from, until.max(from))
}

pub(super) fn pause_point(rng: &mut Rng) -> &'static str {
    if one_in(rng, 2) { "before-input" } else { "before-send" }
}
