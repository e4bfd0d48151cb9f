//! Messages of ZooKeeper's clients for Java and C, of Curator, and of the monitors of pauses that run beside them.

use super::context::ends_header;
use super::{Family, Lower, Message, Nuance, Phrases, Reason, after, find, has_any, word};
use crate::Kind;
use crate::time::{DAY, Millis, SECOND};

const OPENS: &str = "initiating client connection";
const CLOSES: &str = "closing socket connection";

const PHRASES: &Phrases = &[
    (OPENS, Some(Kind::Waiting)),
    ("session establishment complete", Some(Kind::Connected)),
    ("state change: connected", Some(Kind::Connected)),
    ("state change: reconnected", Some(Kind::Connected)),
    ("state change: suspended", Some(Kind::Suspended)),
    ("state change: lost", Some(Kind::GaveUp)),
    ("session timeout has elapsed while suspended", Some(Kind::GaveUp)),
    ("session expired event received", Some(Kind::GaveUp)),
    ("unable to reconnect to zookeeper service", Some(Kind::GaveUp)),
    ("have not heard from server in", Some(Kind::RequestFailed)),
    ("unable to read additional data from server", Some(Kind::RequestFailed)),
    (CLOSES, Some(Kind::RequestFailed)),
    ("socket error occurred", Some(Kind::RequestFailed)),
    ("zk retcode=-112", Some(Kind::GaveUp)),
    ("zk retcode=", Some(Kind::RequestFailed)),
    ("pause in jvm or host machine", Some(Kind::Paused)),
    ("we slept ", Some(Kind::Paused)),
    ("exceeded deadline by", Some(Kind::Paused)),
];

pub(super) fn message(lower: &Lower) -> Option<Message<'static>> {
    if !lower.has_any(&["session", "state change", "socket error", "zoo_", "pause in", "we slept"]) {
        return None;
    }
    let mut message = find(Family::Zookeeper, PHRASES, lower)?;
    // Other state machines have the same states.
    let (head, text) = lower.split_at(message.start);
    let is_in_sentence = head.trim_end_matches(' ').ends_with(char::is_alphabetic) && !ends_header(head);
    if text.starts_with("state change") && is_in_sentence && !has_any(head, &["curator", "statemanager"]) {
        return None;
    }
    let session = ["sessionid", "session id", "session 0x"].iter().find_map(|key| {
        let id = word(after(&lower[lower.find(key)?..], "0x")?, |c| c.is_ascii_hexdigit());
        (2..=16).contains(&id.len()).then(|| id.to_owned())
    });
    let keys = [
        "from server in",
        "negotiated timeout",
        "adjusted session timeout ms",
        "pause of approximately",
        "we slept",
        "exceeded deadline by",
    ];
    let number = |key: &str| {
        let digits = word(after(lower, key)?.trim_start_matches([' ', '=', ':']), |c| c.is_ascii_digit());
        digits.parse::<Millis>().ok().filter(|millis| (100..=DAY).contains(millis))
    };
    if text.starts_with(OPENS) {
        let duration = Some(number("sessiontimeout")?);
        return Some(Message { duration, nuance: Nuance::AsksForSession, ..message });
    }
    message.subject = session;
    message.closes = lower.has_any(&[CLOSES]);
    message.duration = keys
        .into_iter()
        .find_map(number)
        .map(|millis| millis - number("ms instead of").unwrap_or(0))
        .filter(|millis| *millis > 0);
    if message.kind == Kind::RequestFailed && message.duration.is_some() {
        message.reason = Some(Reason::TIMEOUT);
        // Versions before 3.6 write "sessionid".
        if head.ends_with("session timed out, ") && text.contains("session id") {
            message.nuance = Nuance::MayExpire;
        }
    }
    if text.contains("has expired") && message.kind == Kind::GaveUp {
        message.nuance = Nuance::Told;
    }
    (message.kind != Kind::Paused || message.duration >= Some(SECOND)).then_some(message)
}
