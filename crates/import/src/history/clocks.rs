//! Completes dates, and converts all times into one zone.

use super::Event;
use crate::Kind;
use crate::read::{Dated, Entry};
use crate::time::{self, HOUR, MINUTE, Millis};

/// Returns the events in the order of their lines, and the first zone that a line has.
pub(super) fn on_one_clock(entries: Vec<Entry>) -> (Vec<Event>, Option<Millis>) {
    let zone = entries.iter().find_map(|entry| entry.stamp.zone);
    let first = |dated| entries.iter().map(|entry| entry.stamp).find(|stamp| stamp.dated == dated);
    let is_leap_day = |entry: &Entry| matches!(time::civil(entry.stamp.local), (_, 2, 29));
    // Without a year, 28 February is followed by 1 March, unless a line has the leap day.
    let middle = if entries.iter().any(is_leap_day) { "2000-07-01 12:00:00" } else { "2001-07-01 12:00:00" };
    let middle = time::parse(middle).unwrap_or_default();
    let start = first(Dated::Fully).or(first(Dated::WithoutYear)).or(first(Dated::No));
    let start = start.map_or(middle, |stamp| stamp.near(middle));
    let (mut previous, mut input) = (start, 0);
    let event = |entry: Entry| {
        if std::mem::replace(&mut input, entry.writer.input) != input {
            previous = start;
        }
        previous = entry.stamp.near(previous);
        let at = previous + zone.zip(entry.stamp.zone).map_or(0, |(common, own)| common - own);
        Event {
            at,
            party: 0,
            kind: entry.kind,
            entry,
            is_inferred: false,
            stall: None,
            continues_outage: false,
        }
    };
    (entries.into_iter().map(event).collect(), zone)
}

/// Moves the times of a successor by whole or half hours, if zones are missing and it then acquires the lock
/// just after the holder's loss. Returns the party and the difference.
pub(super) fn align_zones(events: &mut [Event]) -> Option<(usize, Millis)> {
    let loss = events.iter().filter(|event| event.kind == Kind::GaveUp).min_by_key(|event| event.at)?;
    let has_neighbour = |own: &Event| {
        events.iter().any(|event| event.party != own.party && (event.at - own.at).abs() < 20 * MINUTE)
    };
    if has_neighbour(loss) {
        return None;
    }
    // A party that acquires the lock at once has started late, and was no candidate at the time of the loss.
    let has_just_started = |next: &Event| {
        let start = events.iter().rfind(|event| event.party == next.party && event.kind == Kind::Waiting);
        start.is_some_and(|start| (0..time::SECOND).contains(&(next.at - start.at)))
    };
    let (party, by) = events
        .iter()
        .find_map(|next| {
            let by = time::rounded(loss.at - next.at, 30 * MINUTE);
            let fits = next.kind == Kind::Acquired
                && next.party != loss.party
                && (next.entry.stamp.zone.is_none() || loss.entry.stamp.zone.is_none())
                && (1..=14 * HOUR).contains(&by.abs())
                && (0..MINUTE).contains(&(next.at + by - loss.at));
            fits.then_some((next, by))
        })
        .filter(|(next, _)| !has_just_started(next) && !has_neighbour(next))
        .map(|(next, by)| (next.party, by))?;
    events.iter_mut().filter(|event| event.party == party).for_each(|event| event.at += by);
    Some((party, by))
}
