//! Decides if "Client session timed out" ended a session of ZooKeeper. Since 3.9.3, the client ends the session
//! with this line, after four thirds of the timeout. Older clients write it after two thirds, and connect again.

use super::Event;
use crate::Kind;
use crate::formats::Nuance;
use crate::time::{Millis, SECOND, rounded};

/// Longest session that servers grant by default.
const USUAL_MAX: Millis = 40 * SECOND;
/// Longest session that one silence can show: HBase's default. A pause is the likelier cause of a longer silence.
const DERIVED_MAX: Millis = 90 * SECOND;
/// Steps in which sessions beyond the default limit are usually set.
const ROUND_STEPS: [Millis; 2] = [5 * SECOND, 6 * SECOND];
/// Requests for a session that are searched on each side of an event.
const REQUESTS_MAX: usize = 200;

/// Returns whether a time that was derived from a silence can be the session timeout. A client that runs notices the
/// silence within milliseconds, so the time is then just above a round one. After a pause, it is that only by chance.
pub(crate) fn is_session_timeout(time: Millis) -> bool {
    let is_multiple = |step: Millis| (time + 10) % step <= 200;
    if time <= USUAL_MAX {
        return is_multiple(SECOND);
    }
    rounded(time, SECOND) <= DERIVED_MAX && ROUND_STEPS.into_iter().any(is_multiple)
}

/// Returns the line in which the writer of an event has asked for its session: the last one before the event, or else the
/// next one, because a client asks for the same timeout again.
pub(crate) fn request_for<'a>(requests: &'a [Event], event: &Event) -> Option<&'a Event> {
    let (before, after) = requests.split_at(requests.partition_point(|request| request.at <= event.at));
    let near = || before.iter().rev().take(REQUESTS_MAX).chain(after.iter().take(REQUESTS_MAX));
    // Excerpts that are pasted in another order count as several parties.
    let of_writer = || near().find(|request| request.entry.writer == event.entry.writer);
    near().find(|request| request.party == event.party).or_else(of_writer)
}

/// Returns the events, with a loss after each such line that ended its session. `is_new` is the version as far
/// as other lines show it.
pub(super) fn with_expiries(
    events: Vec<Event>,
    timeouts: &[Event],
    requests: &[Event],
    is_new: Option<bool>,
    notes: &mut Vec<String>,
) -> Vec<Event> {
    let (mut all, mut guess) = (Vec::new(), None);
    for (index, event) in events.iter().enumerate() {
        all.push(event.clone());
        // A client that never had a session writes the same line, with the ID 0.
        let may_expire = event.entry.nuance == Nuance::MayExpire && event.entry.subject.is_some();
        if !may_expire {
            continue;
        }
        let Some(silence) = event.entry.duration else { continue };
        let is_own = |other: &&Event| other.entry.subject == event.entry.subject;
        let mut later = events[index + 1..].iter().take(64).filter(is_own);
        let goes_on = later.any(|later| later.at > event.at + SECOND && later.kind != Kind::Paused);
        let timeout = timeouts.iter().take(1_000).find(is_own).and_then(|opened| opened.entry.duration);
        let ends = |timeout: Millis| silence * 3 >= timeout * 4 - 10;
        // With any other silence, the server can have granted less.
        let decides = |timeout: &Millis| ends(*timeout) || (silence * 3 / 2 - timeout).abs() < SECOND;
        let requested =
            request_for(requests, event).and_then(|request| request.entry.duration).filter(decides);
        let has_expired = is_new.or(goes_on.then_some(false)).or(timeout.or(requested).map(ends));
        let is_likely = silence * 3 / 2 > USUAL_MAX + SECOND && is_session_timeout(silence * 3 / 4);
        if has_expired.unwrap_or_else(|| *guess.insert(is_likely)) {
            all.pop();
            let mut event = event.clone();
            event.entry.nuance = Nuance::Expired;
            all.extend([event.clone(), Event { kind: Kind::GaveUp, ..event }]);
        }
    }
    notes.extend(guess.map(|is_new| {
        let version = if is_new { "a new" } else { "an old" };
        format!("No line shows the client's version. Since 3.9.3, its timeout ends the session; before, it did not. The scenario assumes {version} client.")
    }));
    all
}
