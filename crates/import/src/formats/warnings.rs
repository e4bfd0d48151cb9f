//! Decides which lines that are no events deserve a quote.

use super::{Family, Lower, after, has_any};

/// Parts of lines that name a lock, its holder or its service.
const TOPICS: [&str; 10] = [
    "leader",
    "leading",
    " lease",
    " lock",
    "zookeeper",
    "curator",
    "session exp",
    " dcs",
    "demot",
    "suspended",
];
/// Further starts of words that make a warning one about a lock.
const WARNING_TOPICS: [&str; 33] = [
    "lease",
    "lock",
    "unlock",
    "mutex",
    "latch",
    "semaphore",
    "elect",
    "reelect",
    "renew",
    "fenc",
    "session",
    "reconnect",
    "disconnect",
    "lost",
    "heartbeat",
    "keepalive",
    "keeper",
    "zk",
    "znode",
    "ephemeral",
    "etcd",
    "consul",
    "kazoo",
    "patroni",
    "dcs",
    "quorum",
    "master",
    "standby",
    "promot",
    "failover",
    "switchover",
    "watchdog",
    "pause",
];
const TROUBLES: [&str; 14] = [
    "lost",
    "losing",
    "expired",
    "expiring session",
    "fail",
    "error",
    "timed out",
    "unable",
    "not able",
    "cannot",
    "no longer",
    "stopped leading",
    "new leader",
    "newleader",
];
/// Words with which a program says that it ends its work.
const REACTIONS: [&str; 12] = [
    "shutting",
    "shutdown",
    "exiting",
    "abort",
    "halting",
    "terminating",
    "giving up",
    "stepping down",
    "step down",
    "relinquish",
    "revok",
    "resign",
];
/// Parts of lines that repeat an event, or are routine.
const ROUTINE: [&str; 4] =
    ["failed to acquire lease", "updated leader lock", "failover key", "unknown error)"];
const LEVELS: [&str; 13] = [
    "warn", "warning", "wrn", "error", "err", "fatal", "ftl", "severe", "critical", "crit", "panic",
    "dpanic", "alert",
];

/// Reason for which a line deserves a quote.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Concern {
    /// The line is a warning or an error of a product. It counts only in an import of that product.
    Product(Family),
    /// The line is a warning or an error that names a lock, its holder or its service.
    Warning,
    /// The line has a lower level or none, but seems to report trouble with a lock, or a new holder.
    Trouble,
}

/// Returns why a line that is no event deserves a quote. `follows_trouble` is true just after a failed request or a
/// loss, to which a program can react without naming the lock.
pub(crate) fn concern(line: &str, lower: &Lower, follows_trouble: bool) -> Option<Concern> {
    let has_topic = lower.has_any(&TOPICS);
    // The lease of a node is no lock.
    if lower.has_any(&["kube-node-lease"]) {
        return None;
    }
    if !is_warning(line, lower) {
        let has_trouble = has_topic && (lower.has_any(&TROUBLES) || lower.has_any(&REACTIONS));
        return (has_trouble && !lower.has_any(&ROUTINE)).then_some(Concern::Trouble);
    }
    let product = product(line, lower);
    let reacts = follows_trouble && (lower.has_any(&REACTIONS) || lower.has_any(&["stopping", "restarting"]));
    if has_topic || has_word(line, lower, &WARNING_TOPICS) || (reacts && !is_of_database(line)) {
        return Some(Concern::Warning);
    }
    product.map(Concern::Product)
}

/// Returns whether a word begins with one of some texts, also within a name such as `DistributedLock`. "Block" and
/// "release" are no such words.
fn has_word(line: &str, lower: &str, starts: &[&str]) -> bool {
    let bytes = line.as_bytes();
    let begins_word = |at: usize| {
        at == 0
            || !bytes[at - 1].is_ascii_alphabetic()
            || (bytes[at].is_ascii_uppercase() && bytes[at - 1].is_ascii_lowercase())
    };
    starts.iter().any(|start| lower.match_indices(start).any(|(at, _)| begins_word(at)))
}

/// Returns whether a line has the level of a warning or a higher one, in the form of any common logger.
fn is_warning(line: &str, lower: &Lower) -> bool {
    let is_klog_level = |word: &str| matches!(word.as_bytes(), [b'E' | b'W' | b'F', b'0' | b'1', _, _, _]);
    if lower.has_any(&[".go:"]) && line.split([' ', '"']).any(is_klog_level) {
        return true;
    }
    let is_level = |level: &&str, at: usize| {
        let (head, tail) = (&lower[..at], &lower[at + level.len()..]);
        let is_word = !head.ends_with(char::is_alphabetic) && !tail.starts_with(char::is_alphabetic);
        let is_capitals = !line[at..at + level.len()].contains(char::is_lowercase);
        let key = head.trim_end_matches([' ', '"', '\\', ':', '=']);
        let is_field = ["level", "lvl", "severity", "levelname"].iter().any(|name| key.ends_with(name));
        let is_column = head.ends_with(['[', '\t']) && tail.starts_with([']', '\t']);
        is_word && (is_capitals || is_field || is_column || (at == 0 && tail.starts_with(": ")))
    };
    let mut levels = LEVELS.iter().filter(|level| lower.has_any(&[level]));
    levels.any(|level| lower.match_indices(level).any(|(at, _)| is_level(level, at)))
}

/// Returns the product that seems to have written a warning.
fn product(line: &str, lower: &Lower) -> Option<Family> {
    if lower.has_any(&["clientcnxn", "connectionstate"]) {
        return Some(Family::Zookeeper);
    }
    let is_of_patroni = has_any(line, &[" ERROR: ", " WARNING: ", " CRITICAL: "]) && !is_of_database(line);
    is_of_patroni.then_some(Family::Patroni)
}

/// PostgreSQL has Patroni's levels, with a second space after them.
fn is_of_database(line: &str) -> bool {
    [" ERROR: ", " WARNING: ", " FATAL: "]
        .iter()
        .any(|level| after(line, level).is_some_and(|rest| rest.starts_with(' ')))
}
