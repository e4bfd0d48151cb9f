//! Recognises the messages of client libraries by their phrases, whatever logger has written them.

mod client_go;
mod context;
mod lower;
mod patroni;
mod reasons;
mod warnings;
mod zookeeper;

pub(crate) use self::client_go::announced_settings;
pub(crate) use self::lower::Lower;
pub(crate) use self::patroni::{fulfils_request, is_traceback, retry_timeout};
pub(crate) use self::reasons::{Reason, reason};
pub(crate) use self::warnings::{Concern, concern};
use crate::Kind;
use crate::time::Millis;

/// Longest name that is taken from a line. It leaves room for a suffix within the limit of documents.
const NAME_BYTES_MAX: usize = 53;

/// Library that writes a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Family {
    ClientGo,
    Patroni,
    Zookeeper,
}

impl Family {
    pub(crate) const ALL: [Self; 3] = [Self::ClientGo, Self::Patroni, Self::Zookeeper];

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::ClientGo => "client-go",
            Self::Patroni => "Patroni",
            Self::Zookeeper => "ZooKeeper's client",
        }
    }
}

/// Detail of a line that changes how its event relates to others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Nuance {
    None,
    /// PostgreSQL stops, which it also does for a restart or a demotion.
    OfDatabase,
    /// The program stops its parts, which it also does after a loss.
    Cleanup,
    /// The line comes at the end of a demotion, which began with the last failed request, or with a read of
    /// another holder.
    Late,
    /// The program's last words, which it can write some seconds after it gave up.
    LastWords,
    /// Only a holder sends the request that has failed.
    OfHolder,
    /// A party that does not hold the lock has sent the request that has failed.
    OfCandidate,
    /// The line is no event. It says that the failed request before it was that of a candidate.
    EndsAttempt,
    /// The request that has failed was to release the lease.
    Release,
    /// The party read that nobody holds the lock.
    Vacant,
    /// An operator has asked for the acquisition.
    Requested,
    /// Since 3.9.3, ZooKeeper's client writes this line when it ends the session. Before, it only connected again.
    MayExpire,
    /// It is such a line, and the session has ended.
    Expired,
    /// The line is no event. A client of ZooKeeper asks for a session with a timeout, which the server can change.
    AsksForSession,
    /// A server has answered that the session has expired.
    Told,
    /// A library writes the line, which other programs also use.
    OfLibrary,
}

impl Nuance {
    /// Returns whether the line counts only after another event of its writer.
    pub(crate) fn needs_context(self) -> bool {
        matches!(self, Self::OfDatabase | Self::OfLibrary | Self::EndsAttempt)
    }
}

/// Meaning of a line.
pub(crate) struct Message<'a> {
    pub(crate) family: Family,
    /// Position of the phrase in the line.
    pub(crate) start: usize,
    pub(crate) kind: Kind,
    pub(crate) reason: Option<&'static Reason>,
    pub(crate) name: Option<&'a str>,
    /// Holder of the lock, as a party that follows names it.
    pub(crate) leader: Option<&'a str>,
    pub(crate) subject: Option<String>,
    /// For client-go, the timeout of the request. For ZooKeeper, the time without an answer if a request
    /// failed, the length of a pause, and otherwise the session timeout.
    pub(crate) duration: Option<Millis>,
    /// True if ZooKeeper's client closes its connection, which is its last line about a failure.
    pub(crate) closes: bool,
    pub(crate) nuance: Nuance,
}

/// Phrases in lower case, each with its meaning; `None` for lines to skip. The first match counts.
type Phrases = [(&'static str, Option<Kind>)];

/// Starts of the messages that have a nuance, in lower case.
type Nuances = [(&'static str, Nuance)];

/// Returns the meaning of a line. `lower` is the line in lower case.
pub(crate) fn message<'a>(line: &'a str, lower: &Lower) -> Option<Message<'a>> {
    let message = client_go::message(line, lower).or_else(|| patroni::message(line, lower));
    message.or_else(|| zookeeper::message(lower)).filter(|message| !context::is_quoted(lower, message.start))
}

fn find(family: Family, phrases: &Phrases, lower: &str) -> Option<Message<'static>> {
    // `contains` is several times faster than `find`.
    let (phrase, kind) = phrases.iter().find(|(phrase, _)| lower.contains(phrase))?;
    let (start, kind) = (lower.find(phrase)?, (*kind)?);
    let reason = if kind == Kind::RequestFailed { reason(lower) } else { None };
    Some(Message {
        family,
        start,
        kind,
        reason,
        name: None,
        leader: None,
        subject: None,
        duration: None,
        closes: false,
        nuance: Nuance::None,
    })
}

fn nuance(nuances: &Nuances, message: &str) -> Nuance {
    nuances.iter().find(|(start, _)| message.starts_with(start)).map_or(Nuance::None, |(_, nuance)| *nuance)
}

/// Returns the time for which a line in lower case says that its request waited in vain.
pub(crate) fn waited(lower: &str) -> Option<Millis> {
    client_go::waited(lower).or_else(|| patroni::waited(lower))
}

pub(crate) fn has_any(text: &str, parts: &[&str]) -> bool {
    parts.iter().any(|part| text.contains(part))
}

/// Returns the text after the first occurrence of a phrase.
pub(crate) fn after<'a>(text: &'a str, phrase: &str) -> Option<&'a str> {
    text.split_once(phrase).map(|(_, rest)| rest)
}

/// Returns the characters at the start of a text that are allowed.
pub(crate) fn word(text: &str, is_allowed: fn(char) -> bool) -> &str {
    &text[..text.len() - text.trim_start_matches(is_allowed).len()]
}

/// Returns the name at the start of a text. The start of an address with a user or a password is no name.
pub(crate) fn name(text: &str) -> Option<&str> {
    let name = word(text, |c| c.is_alphanumeric() || "-_.".contains(c));
    let is_whole = !text[name.len()..].starts_with([':', '@', '=']);
    (is_whole && (1..=NAME_BYTES_MAX).contains(&name.len())).then_some(name)
}
