//! The settings of a session of ZooKeeper.

use document::product::Preset;

use super::{Timing, Value, because, key};
use crate::formats::Nuance;
use crate::history::{Event, History, is_session_timeout, request_for};
use crate::model::compare::TICK;
use crate::model::draft::Key;
use crate::model::incident::{Ending, Incident, RECONNECT, USUAL_SESSION};
use crate::settings::Origin;
use crate::time::{MINUTE, Millis, SECOND, length, rounded};

/// Longest session that is assumed because the client has connected to it again.
const OUTLASTING_MAX: Millis = 2 * MINUTE;

/// Returns ZooKeeper's default tick, or the nearest one that allows a session timeout.
pub(super) fn tick(ttl: Millis) -> Key {
    let tick = (2 * SECOND).min(ttl / 2).max((ttl + 19) / 20);
    key("tick", because(tick, "No input gives tickTime. A session lasts 2 to 20 ticks."))
}

/// Returns the default session timeout, or a longer one that the session needs to outlast a silence. It has done that
/// only if the client has connected to it again.
fn outlasting(incident: &Incident, needed: Millis) -> Millis {
    if incident.reconnection.is_some() && needed <= OUTLASTING_MAX {
        needed.max(USUAL_SESSION)
    } else {
        USUAL_SESSION
    }
}

/// Returns the session timeout if a reported pause explains the client's silence. The length of such a silence is not
/// that of the timeout: a session that was derived from it would outlast each pause.
fn after_pause(incident: &Incident, silence: Option<Millis>) -> Option<Millis> {
    if incident.has_stalled() {
        return None;
    }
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
        outlasting(incident, length * 3 / 2).min(silence.map_or(Millis::MAX, |silence| silence * 3 / 2))
    };
    Some(rounded(ttl, SECOND))
}

/// Returns the session timeout that an incident implies, or `None` if the default fits.
fn implied(incident: &Incident) -> Option<Value> {
    let whole = |ttl, why| Some(because(rounded(ttl, SECOND).max(SECOND), why));
    if incident.event.entry.nuance == Nuance::Expired {
        let ttl = incident.event.entry.duration? * 3 / 4;
        if ttl > USUAL_SESSION && !is_session_timeout(ttl) {
            return None;
        }
        return whole(ttl, "The client ends a session after four thirds of its timeout.");
    }
    let silence = incident.silence();
    if let Some(ttl) = after_pause(incident, silence) {
        let why = "No line gives the session timeout. This is the nearest one to Curator's default that fits the pause.";
        return whole(ttl, why);
    }
    let suspended = match incident.failures.first() {
        Some(first) if incident.ending == Ending::Lost => Some(incident.at - first.at),
        _ => None,
    };
    let Some(silence) = silence else {
        if let Some(disconnected) = incident.disconnected() {
            let ttl = outlasting(incident, disconnected.length() + 2 * TICK);
            let why =
                "No line gives the session timeout. The session has outlasted the time without a connection.";
            return if ttl == USUAL_SESSION { None } else { whole(ttl, why) };
        }
        let time =
            suspended.filter(|time| incident.was_told() && (RECONNECT..USUAL_SESSION).contains(time))?;
        return whole(
            time / SECOND * SECOND,
            "The session had expired this long after the connection was lost.",
        );
    };
    let if_running = silence * 3 / 2;
    // A session that a server has ended was no longer than the time without an answer.
    let unanswered =
        suspended.map(|time| incident.last_heard().map_or(silence + time, |heard| incident.at - heard));
    let has_expired_sooner = incident.was_told() && unanswered.is_some_and(|time| time + SECOND < if_running);
    // Curator reports the loss one session timeout after the client has noticed the silence.
    let is_confirmed = suspended.is_some_and(|time| (time - if_running).abs() < SECOND);
    if silence <= 2 * SECOND || is_confirmed || (is_session_timeout(if_running) && !has_expired_sooner) {
        let why =
            "A client waits for two thirds of the session timeout. If it was paused, the timeout is shorter.";
        return whole(if_running, why);
    }
    let if_paused = silence * 5 / 4;
    let longest = match unanswered {
        Some(time) => USUAL_SESSION.min(time * 2 / 3),
        None => outlasting(incident, if_paused),
    };
    let ttl = if_paused.min(longest);
    if ttl == USUAL_SESSION {
        return None;
    }
    whole(ttl, "No line gives the session timeout. This one fits the length of the silence.")
}

/// Returns whether the times of an incident show that the server has not granted a requested timeout.
fn rules_out(incident: &Incident, requested: Millis) -> bool {
    let (Some(silence), Some(heard)) = (incident.silence(), incident.last_heard()) else { return false };
    let if_running =
        if incident.event.entry.nuance == Nuance::Expired { silence * 3 / 4 } else { silence * 3 / 2 };
    let has_noticed_sooner = if_running + SECOND / 2 < requested;
    let has_expired_sooner = incident.was_told() && incident.at - heard + SECOND < requested;
    let has_lasted_longer =
        incident.ending == Ending::Kept && incident.reconnection.is_some() && silence > requested + TICK;
    let has_usual_minimum = requested < 2 * TICK && rounded(if_running, SECOND / 10) == 2 * TICK;
    has_noticed_sooner || has_expired_sooner || has_lasted_longer || has_usual_minimum
}

/// Returns the session timeout. `requested` is the one for which the client has asked.
fn session_timeout(history: &History, incident: Option<&Incident>, requested: Option<Millis>) -> Value {
    // The timeout of the session itself counts, or else that of the same party.
    let nearness = |event: &&Event| {
        incident.map_or((true, true), |incident| {
            (event.entry.subject == incident.event.entry.subject, event.party == incident.holder)
        })
    };
    let possible = requested.filter(|ttl| incident.is_none_or(|incident| !rules_out(incident, *ttl)));
    if let Some(negotiated) = history.timeouts.iter().max_by_key(nearness)
        && let Some(ttl) = negotiated.entry.duration
    {
        let (is_same_session, _) = nearness(&negotiated);
        if is_same_session {
            return (ttl, None);
        }
        // The servers give the same answer to the same request.
        let its_request =
            request_for(&history.requests, negotiated).and_then(|request| request.entry.duration);
        if possible.is_none() || its_request == possible {
            return because(ttl, "Another session in the log has this timeout.");
        }
    }
    if let Some(ttl) = possible {
        return because(
            ttl,
            "The client asked for this timeout. No line shows that the server granted it: by default, it grants 4 to 40 s.",
        );
    }
    incident.and_then(implied).unwrap_or_else(|| {
        because(USUAL_SESSION, "No line gives the session timeout. Curator gets this one by default.")
    })
}

pub(super) fn timing(history: &History, incident: Option<&Incident>, program: Option<Preset>) -> Timing {
    let request = match incident {
        Some(incident) => {
            request_for(&history.requests, incident.failures.first().unwrap_or(&incident.event))
        }
        None => history.requests.last(),
    };
    let requested = request.and_then(|request| request.entry.duration);
    let ttl = session_timeout(history, incident, requested);
    let (mut stated, mut origins, mut adjustment) = (Vec::new(), Vec::new(), None);
    if ttl.1.is_none() {
        stated.push(format!("session timeout {}", length(ttl.0)));
    } else if let Some((request, requested)) = request.zip(requested) {
        let setting = format!("a requested session timeout of {}", length(requested));
        let (input, line) = request.entry.place();
        origins.push((Origin { input, line }, setting.clone()));
        stated.push(setting);
        adjustment = Some(if requested == ttl.0 {
            "The scenario assumes that the server granted it.".to_owned()
        } else {
            format!(
                "The other lines do not fit it, so the scenario assumes that the server granted {}.",
                length(ttl.0)
            )
        });
    }
    let (timeout, period) = (ttl.0 * 2 / 3, (ttl.0 / 3).min(10 * SECOND));
    let lock = vec![Key::text("kind", "zookeeper"), key("ttl", ttl.clone()), tick(ttl.0)];
    let client = program.filter(|program| *program == Preset::CuratorLatch);
    let (worker, gives_up_after) = match client {
        Some(_) => (Key::text("client", "curator-latch").assumed("A line names LeaderLatch or LeaderSelector."), timeout),
        None => (
            Key::text("renew.anchor", "failure").assumed(
                "The import does not read what the program does with its session. Here it holds a lock, and works until Curator reports LOST.",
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
        origins,
        spelling: Vec::new(),
        adjustment,
    }
}
