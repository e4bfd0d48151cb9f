//! Connects the failed cycles of Patroni to one outage.

use super::Event;
use crate::Kind;
use crate::time::{MINUTE, Millis};

/// Longest time without lines that counts as one silence. A longer one is taken for a gap in an excerpt.
pub(crate) const SILENCE_MAX: Millis = 10 * MINUTE;

/// Marks each failed request that follows a failed cycle. A log that has the lines of cycles also has each answer, so
/// the outage has lasted, however long the cycle was.
pub(super) fn connect(events: &mut [Event], parties: usize) {
    // For each party, the time of its last failed request since an answer, and whether a line of a cycle has followed.
    let mut failed: Vec<Option<(Millis, bool)>> = vec![None; parties];
    for event in events {
        let failed = &mut failed[event.party];
        if event.kind.is_answer() {
            *failed = None;
        } else if event.is_outage() {
            event.continues_outage =
                failed.is_some_and(|(at, has_cycle)| has_cycle && event.at - at < SILENCE_MAX);
            *failed = Some((event.at, false));
        } else if let (Kind::Failsafe | Kind::Leads, Some((_, has_cycle))) = (event.kind, failed) {
            *has_cycle = true;
        }
    }
}
