//! Connects the lines that Patroni writes while it completes a demotion with the start of that demotion.

use super::Event;
use crate::Kind;
use crate::formats::Nuance;
use crate::time::{MINUTE, Millis};

/// Longest time from a failed request to a line about the demotion that it has caused.
pub(crate) const DEMOTION_MAX: Millis = 5 * MINUTE;

/// State of one party after its lines so far.
#[derive(Clone, Default)]
struct Party {
    is_demoted: bool,
    /// Time of its last failed request, unless it has renewed the lock since.
    failed_at: Option<Millis>,
}

/// Drops such a line if an earlier one shows the demotion. After a failed request, the line becomes the loss at the time of
/// that request, because a leader that cannot update its lock demotes itself at once (`process_healthy_cluster` in ha.py).
pub(super) fn connect(events: &mut Vec<Event>, parties: usize) {
    let mut parties = vec![Party::default(); parties];
    events.retain_mut(|event| {
        let party = &mut parties[event.party];
        match event.kind {
            Kind::Demoted if party.is_demoted => return false,
            Kind::Demoted => {
                party.is_demoted = true;
                if let Some(failed_at) = party.failed_at.filter(|at| event.at - at < DEMOTION_MAX) {
                    (event.kind, event.at) = (Kind::GaveUp, failed_at);
                }
            }
            Kind::GaveUp | Kind::ShutDown if event.entry.nuance != Nuance::OfDatabase => {
                party.is_demoted = true
            }
            Kind::RequestFailed => party.failed_at = Some(event.at),
            Kind::Renewed | Kind::Failsafe => party.failed_at = None,
            Kind::Acquired => *party = Party::default(),
            _ => {}
        }
        true
    });
    kernel::order::by_key(events, |event| event.at);
}
