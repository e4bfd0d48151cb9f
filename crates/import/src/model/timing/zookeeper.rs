//! The settings of a session of ZooKeeper.

use document::model::Library;

use super::{Timing, because, key};
use crate::formats::Nuance;
use crate::history::{Event, History};
use crate::model::draft::Key;
use crate::model::incident::{Ending, Incident, RECONNECT, USUAL_SESSION};
use crate::time::{Millis, SECOND, length, rounded};

/// Returns ZooKeeper's default tick, or the nearest one that allows a session timeout.
pub(super) fn tick(ttl: Millis) -> Key {
    let tick = (2 * SECOND).min(ttl / 2).max((ttl + 19) / 20);
    key("tick", because(tick, "No input gives tickTime. A session lasts 2 to 20 ticks."))
}

/// Returns the session timeout if a reported pause explains the client's silence. The length of such a silence is not
/// that of the timeout: a session that was derived from it would outlast each pause.
fn after_pause(incident: &Incident, silence: Option<Millis>) -> Option<Millis> {
    let pause = incident.pause?;
    let length = pause.entry.duration?;
    let noticed = incident.failures.first().map_or(incident.at, |first| first.at);
    let is_at_its_end = (pause.at - noticed).abs() < RECONNECT;
    if !is_at_its_end || length < RECONNECT.max(silence.unwrap_or(0) / 2) {
        return None;
    }
    let ttl = if incident.ending == Ending::Lost {
        USUAL_SESSION.min(length * 2 / 3)
    } else {
        // The session has outlasted the pause only if the client has connected to it again.
        let least = if incident.has_reconnected { length * 3 / 2 } else { 0 };
        USUAL_SESSION.max(least).min(silence.map_or(Millis::MAX, |silence| silence * 3 / 2))
    };
    Some(rounded(ttl, SECOND))
}

pub(super) fn timing(history: &History, incident: Option<&Incident>, program: Option<Library>) -> Timing {
    // The timeout of the session itself counts, or else that of the same party.
    let nearness = |event: &&Event| {
        incident.map(|incident| {
            (event.entry.subject == incident.event.entry.subject, event.party == incident.holder)
        })
    };
    let negotiated = history.timeouts.iter().max_by_key(nearness);
    let silence =
        incident.and_then(|incident| incident.failures.iter().find_map(|failure| failure.entry.duration));
    let expired = incident.filter(|incident| incident.event.entry.nuance == Nuance::Expired);
    let expired = expired.and_then(|incident| incident.event.entry.duration);
    let is_own =
        negotiated.is_some_and(|event| nearness(&event).is_none_or(|(same_session, _)| same_session));
    let lost = incident.filter(|incident| incident.ending == Ending::Lost);
    let until_loss = lost.and_then(|lost| Some(silence.unwrap_or(0) + lost.at - lost.failures.first()?.at));
    // A session that a server has ended was no longer than the time without an answer.
    let longest = until_loss.filter(|_| lost.is_some_and(Incident::was_told));
    let is_late = |silence: Millis| longest.is_some_and(|time| time + SECOND < silence * 3 / 2);
    let ttl = match (negotiated.and_then(|event| event.entry.duration), silence) {
        (Some(ttl), _) if is_own => (ttl, None),
        (Some(ttl), _) => because(ttl, "Another session in the log has this timeout."),
        (None, _) if let Some(silence) = expired => because(
            rounded(silence * 3 / 4, SECOND).max(SECOND),
            "The client ends a session after four thirds of its timeout.",
        ),
        (None, _) if let Some(ttl) = incident.and_then(|incident| after_pause(incident, silence)) => because(
            ttl,
            "No line gives the session timeout. This is the nearest one to Curator's default that fits the pause.",
        ),
        // A client that runs notices the silence within milliseconds, and timeouts are whole seconds.
        (None, Some(silence))
            if silence > 2 * SECOND && ((silence * 3 / 2 + 10) % SECOND > 200 || is_late(silence)) =>
        {
            let ttl =
                until_loss.map_or(Millis::MAX, |time| (time * 2 / 3).min(USUAL_SESSION)).min(silence * 5 / 4);
            because(
                rounded(ttl, SECOND),
                "No line gives the session timeout. This one fits the length of the silence.",
            )
        }
        (None, Some(silence)) => because(
            rounded(silence * 3 / 2, SECOND).max(SECOND),
            "A client waits for two thirds of the session timeout. If it was paused, the timeout is shorter.",
        ),
        (None, None) if let Some(time @ RECONNECT..USUAL_SESSION) = longest => because(
            time / SECOND * SECOND,
            "The session had expired this long after the connection was lost.",
        ),
        (None, None) => {
            because(USUAL_SESSION, "No line gives the session timeout. Curator gets this one by default.")
        }
    };
    let stated = ttl.1.is_none().then(|| format!("session timeout {}", length(ttl.0))).into_iter().collect();
    let (timeout, period) = (ttl.0 * 2 / 3, (ttl.0 / 3).min(10 * SECOND));
    let lock = vec![Key::text("kind", "zookeeper"), key("ttl", ttl.clone()), tick(ttl.0)];
    let client = program.filter(|program| *program == Library::CuratorLatch);
    let (worker, gives_up_after) = match client {
        Some(_) => (Key::text("client", "curator-latch").assumed("A line names LeaderLatch or LeaderSelector."), timeout),
        None => (
            Key::text("renew.anchor", "failure").assumed(
                "The lines do not show what the program does with its session. Here it holds a lock, and works until Curator reports LOST.",
            ),
            timeout + ttl.0,
        ),
    };
    Timing {
        ttl: ttl.0,
        period,
        deadline: gives_up_after - period,
        timeout,
        client,
        lock,
        worker: vec![worker],
        stated,
        origins: Vec::new(),
        spelling: Vec::new(),
        adjustment: None,
    }
}
