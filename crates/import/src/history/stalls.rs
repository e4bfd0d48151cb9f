//! Finds stalls of ZooKeeper's client. It reports each timeout twice: when it notices the silence, and when it closes the
//! connection. It waits for nothing in between, so a time between these lines is one in which it did not run.

use super::Event;
use crate::Kind;
use crate::formats::Nuance;
use crate::read::Quote;
use crate::time::{Millis, SECOND};

/// Shortest stall. Times in whole seconds can differ by one without it.
const STALL_MIN: Millis = 2 * SECOND;

/// Time between the two lines about one timeout.
#[derive(Clone, Debug)]
pub(crate) struct Stall {
    pub(crate) length: Millis,
    pub(crate) first_line: Quote,
}

/// Returns the events, with a single one at the end of each stall in place of its two lines.
pub(super) fn with_stalls(events: Vec<Event>, parties: usize) -> Vec<Event> {
    let mut latest: Vec<Option<usize>> = vec![None; parties];
    let mut kept: Vec<Option<Event>> = Vec::new();
    for mut event in events {
        // Other threads write these lines.
        if !matches!(event.kind, Kind::Paused | Kind::Suspended)
            && let Some(index) = latest[event.party].replace(kept.len())
            && let Some(mut first) = kept[index].take_if(|first| is_stall(first, &event))
        {
            let first_line = std::mem::replace(&mut first.entry.line, event.entry.line);
            event = Event {
                at: event.at,
                stall: Some(Stall { length: event.at - first.at, first_line }),
                ..first
            };
        }
        kept.push(Some(event));
    }
    kept.into_iter().flatten().collect()
}

fn is_stall(first: &Event, second: &Event) -> bool {
    let (one, other, gap) = (&first.entry, &second.entry, second.at - first.at);
    let Some(silence) = one.duration else { return false };
    let is_open = first.kind == Kind::RequestFailed && !one.closes && first.stall.is_none();
    let is_same_client = one.writer == other.writer && one.subject.is_some() && one.subject == other.subject;
    let is_same_timeout = match other.duration {
        // The next timeout can have the same length, but only after that time.
        Some(again) => again == silence && (other.closes || gap + SECOND < silence),
        // Since 3.6, the second line has the silence only in its exception, which an excerpt can lack.
        None => one.nuance == Nuance::MayExpire && other.closes && other.reason.is_none(),
    };
    let is_next_failure = second.kind == Kind::RequestFailed && !other.continues;
    is_open && is_next_failure && is_same_client && is_same_timeout && gap >= STALL_MIN
}
