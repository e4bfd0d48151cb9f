//! Messages of Patroni 1.x to 4.x.

use super::{
    Family, Lower, Message, Nuance, Nuances, Phrases, Reason, after, find, has_any, name, nuance, word,
};
use crate::Kind;
use crate::time::{MINUTE, Millis, SECOND, rounded};

const DATABASE_STOPS: &str = "received fast shutdown request";
const UPDATE_FAILS: &str = "failed to update leader lock";
const KAZOO_FAILS: &str = "connection dropped: ";
const KEY_STAYS: &str = "leader key not removed";
const CALL_FAILS: &str = "retry got exception";
/// urllib3 writes this for any server, also for another member's REST API.
const HTTP_RETRIES: &str = "after connection broken by";
/// Paths of the APIs of etcd and Consul.
const DCS_PATHS: &[&str] = &["/v2/", "/v3/", "/v1/kv/", "/v1/session/"];
/// Result of a replica's cycle. That of a leader begins with its demotion.
const CYCLE_FAILS: &str = "dcs is not accessible";

const PHRASES: &Phrases = &[
    ("updated leader lock during demot", Some(Kind::Demoted)),
    ("updated leader lock during starting after demot", Some(Kind::Demoted)),
    ("updated leader lock during manual failover: demote", Some(Kind::Demoted)),
    ("updated leader lock during switchover: demote", Some(Kind::Demoted)),
    ("starting after demotion in progress", Some(Kind::Demoted)),
    ("manual failover: demote in progress", Some(Kind::Demoted)),
    ("switchover: demote in progress", Some(Kind::Demoted)),
    ("updated leader lock during", Some(Kind::Renewed)),
    ("the leader with the lock", Some(Kind::Renewed)),
    ("the standby leader with the lock", Some(Kind::Renewed)),
    ("a secondary, and following a", Some(Kind::Follows)),
    ("a secondary and i am following a", Some(Kind::Follows)),
    ("lock owner: ", Some(Kind::Leads)),
    ("promoted self to", Some(Kind::Acquired)),
    ("acquired session lock as a leader", Some(Kind::Acquired)),
    ("initialized a new cluster", Some(Kind::Acquired)),
    ("leader because failsafe mode is enabled", Some(Kind::Failsafe)),
    ("demoting self because", Some(Kind::ShutDown)),
    ("demoted self because", Some(Kind::ShutDown)),
    ("demoted self after trying and failing", Some(Kind::GaveUp)),
    ("demoting self (offline)", Some(Kind::GaveUp)),
    ("demoting self (immediate-nolock)", Some(Kind::GaveUp)),
    ("demoting primary during", Some(Kind::GaveUp)),
    ("demoting master during", Some(Kind::GaveUp)),
    ("demoting self (", Some(Kind::ShutDown)),
    (": demoting myself", Some(Kind::ShutDown)),
    (DATABASE_STOPS, Some(Kind::ShutDown)),
    ("not promoting be", None),
    (UPDATE_FAILS, Some(Kind::RequestFailed)),
    (KEY_STAYS, Some(Kind::RequestFailed)),
    ("error communicating with dcs", Some(Kind::RequestFailed)),
    ("request to server http", Some(Kind::RequestFailed)),
    ("failed to get list of machines from", Some(Kind::RequestFailed)),
    (KAZOO_FAILS, Some(Kind::RequestFailed)),
    (HTTP_RETRIES, Some(Kind::RequestFailed)),
    (CYCLE_FAILS, Some(Kind::RequestFailed)),
    // Patroni also repeats its queries to PostgreSQL.
    ("retry got exception: connection problems", None),
    ("retry got exception: 'connection problems", None),
    ("retry got exception: cluster is being restarted", None),
    (CALL_FAILS, Some(Kind::RequestFailed)),
    ("error: get_cluster", Some(Kind::RequestFailed)),
];

const NUANCES: &Nuances = &[
    (CYCLE_FAILS, Nuance::EndsAttempt),
    (DATABASE_STOPS, Nuance::OfDatabase),
    (KAZOO_FAILS, Nuance::OfLibrary),
    (HTTP_RETRIES, Nuance::OfLibrary),
    (UPDATE_FAILS, Nuance::OfHolder),
    (KEY_STAYS, Nuance::Release),
    ("demoted", Nuance::Late),
    // Patroni writes this line as the result of the cycle in which it has demoted itself.
    ("demoting self because i do not have the lock", Nuance::Late),
    ("lock owner: none;", Nuance::Vacant),
];

pub(super) fn message<'a>(line: &'a str, lower: &Lower) -> Option<Message<'a>> {
    if !lower.has_any(&[
        "lock",
        "leader",
        "self",
        "demot",
        "dcs",
        "request",
        "cluster",
        "machines",
        CALL_FAILS,
        KAZOO_FAILS,
        HTTP_RETRIES,
    ]) {
        return None;
    }
    let mut message = find(Family::Patroni, PHRASES, lower)?;
    let name_after = |phrase| name(&line[line.len() - after(lower, phrase)?.len()..]);
    message.name = name_after("i am (").or_else(|| name_after("; i am "));
    let text = &lower[message.start..];
    if text.starts_with(HTTP_RETRIES) && !has_any(text, DCS_PATHS) {
        return None;
    }
    // A leader also demotes itself for reasons that have nothing to do with its lock.
    if has_any(
        text,
        &["not have the lock", "failing to obtain lock", "not the healthiest", "not allowed to become"],
    ) {
        (message.kind, message.reason) = (Kind::GaveUp, Some(Reason::GONE));
    } else if has_any(text, &["because dcs is not", "self because failed to update"]) {
        message.kind = Kind::GaveUp;
        message.reason = text.contains("because dcs is not").then_some(Reason::INACCESSIBLE);
    } else if text.contains("taking too long") {
        message.reason = Some(Reason::SLOW_START);
    } else if text.contains("because watchdog") {
        message.reason = Some(Reason::WATCHDOG);
    }
    message.nuance = nuance(NUANCES, text);
    if message.kind == Kind::Leads {
        after(lower, "; i am ")?;
        if name_after("lock owner: ") != message.name {
            message.kind = Kind::Follows;
        }
    }
    if message.kind == Kind::Follows {
        let leader = name_after("lock owner: ").or_else(|| name_after(" leader ("));
        message.leader = leader.filter(|name| *name != "None");
    }
    Some(message)
}

/// Returns whether a line says that the next promotion is a switchover or a manual failover.
pub(crate) fn fulfils_request(lower: &Lower) -> bool {
    lower.has_any(&["failover key after acquiring leader lock"])
}

/// Returns whether a line that is no event can give the cause of the next failed request.
pub(crate) fn is_traceback(lower: &Lower) -> bool {
    lower.has_any(&[
        "urllib3.",
        "consul.",
        "etcd.",
        "etcd3.",
        "kazoo.",
        "concurrent update of ",
        "session disappeared",
        "retryfailederror",
    ])
}

/// Returns `retry_timeout` from the timeout of a request to Consul, which is a third of it. With other services, the
/// share depends on the number of servers and on the time that is left.
pub(crate) fn retry_timeout(lower: &str) -> Option<Millis> {
    if !has_any(lower, &["url: /v1/", "port=8500"]) {
        return None;
    }
    let total = 3 * seconds(after(lower, "(read timeout=")?)?;
    // Watches have any timeouts.
    Some(rounded(total, SECOND))
        .filter(|whole| (whole - total).abs() < 20 && (3 * SECOND..=5 * MINUTE).contains(whole))
}

/// Returns the timeout that a request has used up. That of a watch can pass although the service works.
pub(super) fn waited(lower: &str) -> Option<Millis> {
    let timeout = after(lower, "(read timeout=").or_else(|| after(lower, "(connect timeout="))?;
    if has_any(lower, &["watch", "wait="]) {
        return None;
    }
    seconds(timeout).filter(|time| *time <= 5 * MINUTE)
}

/// Reads the number of seconds at the start of a text.
fn seconds(text: &str) -> Option<Millis> {
    let number = word(text, |c| c.is_ascii_digit() || c == '.');
    let (whole, decimals) = number.split_once('.').unwrap_or((number, ""));
    Some(Millis::from(format!("{whole}{decimals:0<3.3}").parse::<u32>().ok()?))
}
