//! Messages of client-go's `tools/leaderelection`, in the forms before and since 0.35, and of the programs that
//! use it.

use super::context::{ends_header, ends_message};
use super::{Family, Lower, Message, Nuance, Nuances, Phrases, Reason, after, find, name, nuance, word};
use crate::Kind;
use crate::time::{self, Millis};

const RELEASE_FAILS: &str = "failed to release l";
const CREATION_FAILS: &str = "error initially creating l";
const ATTEMPT_FAILS: &str = "failed to acquire lease";
const PARTS_STOP: &str = "stopping and waiting for leader election runnables";

const PHRASES: &Phrases = &[
    ("attempting to acquire leader lease", Some(Kind::Waiting)),
    ("successfully acquired lease", Some(Kind::Acquired)),
    ("successfully renewed lease", Some(Kind::Renewed)),
    ("failed to renew lease", Some(Kind::GaveUp)),
    ("error retrieving resource lock", Some(Kind::RequestFailed)),
    ("error retrieving lease lock", Some(Kind::RequestFailed)),
    ("failed to update lease optimistically", Some(Kind::RequestFailed)),
    ("failed to update lease\"", Some(Kind::RequestFailed)),
    ("failed to update lease\\\"", Some(Kind::RequestFailed)),
    ("failed to update lease\t", Some(Kind::RequestFailed)),
    ("failed to update lock:", Some(Kind::RequestFailed)),
    ("failed to update lock optimi", Some(Kind::RequestFailed)),
    (CREATION_FAILS, Some(Kind::RequestFailed)),
    (RELEASE_FAILS, Some(Kind::RequestFailed)),
    ("lock is held by", Some(Kind::Follows)),
    ("lease is held by", Some(Kind::Follows)),
    ("leaderelection lost", Some(Kind::Stopped)),
    ("leader election lost", Some(Kind::Stopped)),
    ("requested to terminate, exiting", Some(Kind::ShutDown)),
    ("signal, shutting down controller", Some(Kind::ShutDown)),
    (PARTS_STOP, Some(Kind::ShutDown)),
    (ATTEMPT_FAILS, Some(Kind::RequestFailed)),
];

const NUANCES: &Nuances = &[
    (RELEASE_FAILS, Nuance::Release),
    (CREATION_FAILS, Nuance::OfCandidate),
    (ATTEMPT_FAILS, Nuance::EndsAttempt),
    (PARTS_STOP, Nuance::Cleanup),
    ("failed to update lease optimi", Nuance::OfHolder),
    ("failed to update lock optimi", Nuance::OfHolder),
];

pub(super) fn message<'a>(line: &'a str, lower: &Lower) -> Option<Message<'a>> {
    if !lower.has_any(&["lease", " lock", "election", "to terminate", "signal, "]) {
        return None;
    }
    let mut message = find(Family::ClientGo, PHRASES, lower)?;
    message.subject = lease(lower, message.start);
    message.nuance = nuance(NUANCES, &lower[message.start..]);
    let is_common_phrase = matches!(message.nuance, Nuance::Release | Nuance::EndsAttempt);
    // HDFS, Vault and others write the same words about their leases.
    let has_no_election = message.subject.is_none()
        && !lower.has_any(&["leaderelection", "leader-election", "leases.coordination.k8s.io"]);
    let is_foreign = match message.kind {
        Kind::Acquired | Kind::Renewed | Kind::GaveUp => has_no_election,
        Kind::Follows => !lower.has_any(&["not yet expired"]),
        // The lease of a node is no lock.
        Kind::RequestFailed => lower.has_any(&["kube-node-lease"]) || (is_common_phrase && has_no_election),
        Kind::Stopped => !is_last_word(lower, message.start),
        _ => false,
    };
    if is_foreign {
        return None;
    }
    let is_stopping = lower.has_any(&["context canceled", "after stop sequence"]);
    if matches!(message.kind, Kind::GaveUp | Kind::Stopped) && is_stopping {
        message.kind = Kind::ShutDown;
    }
    if message.kind == Kind::GaveUp && lower.has_any(&["deadline exceeded", "timed out"]) {
        // Old versions name the function if the deadline comes while it waits for the server.
        let was_waiting = lower.has_any(&["failed to tryacquireorrenew"]);
        message.reason = Some(if was_waiting { Reason::UNANSWERED } else { Reason::DEADLINE });
    }
    if message.kind == Kind::Follows {
        let keys = ["holder=", "\"holder\":", "lock is held by "];
        let holder = keys.iter().find_map(|key| after(lower, key)).unwrap_or_default();
        let holder = &line[line.len() - holder.trim_start_matches([' ', '\\', '"']).len()..];
        // An identity is the name of the pod, an underscore and a UUID.
        message.leader = holder.split('_').next().and_then(name);
    }
    message.duration = timeout(lower);
    Some(message)
}

fn timeout(lower: &str) -> Option<Millis> {
    let text = word(after(lower, "?timeout=")?, |c| c.is_ascii_alphanumeric() || c == '.');
    time::parse_duration(text).filter(|timeout| *timeout >= time::SECOND)
}

/// Returns the timeout of a request that has used it up. With other errors, the deadline for renewing can have come first.
pub(super) fn waited(lower: &str) -> Option<Millis> {
    if lower.contains("client.timeout exceeded") { timeout(lower) } else { None }
}

/// Returns whether the words for a lost election at a position are the whole message, or the error of the manager.
fn is_last_word(lower: &str, start: usize) -> bool {
    let (head, tail) = (&lower[..start], after(&lower[start..], " lost").unwrap_or_default());
    let tail = tail.trim_start_matches("/stopped");
    // Rancher's programs add the name of the lease.
    let names_lease = lower[start..].starts_with("leaderelection lost for ");
    let is_of_manager = head.trim_end().ends_with("manager:");
    let exits = ["exit", "shutting down"]
        .iter()
        .any(|verb| tail.trim_start_matches([',', '.', ' ']).starts_with(verb));
    (is_of_manager || ends_header(head))
        && (exits || names_lease || ends_message(tail))
        && !lower.contains("reconciler error")
}

/// Returns LeaseDuration, RenewDeadline and RetryPeriod from the first line of OpenShift's library-go
/// (`LeaderElectionDefaulting`), which has their differences and sums.
pub(crate) fn announced_settings(lower: &str) -> Option<[Millis; 3]> {
    let line = lower.contains("the leader election gives ").then_some(lower)?;
    let duration = |before: &str| {
        let text =
            word(after(line, before)?.trim_start_matches('{'), |c| c.is_ascii_alphanumeric() || c == '.');
        time::parse_duration(text.trim_end_matches('.'))
    };
    let period = duration("worst graceful lease acquisition is ")?;
    let ttl = duration("worst non-graceful lease acquisition is ")? - period;
    let deadline = ttl - duration("retries and allows for ")?;
    (period > 0 && deadline > 0).then_some([ttl, deadline, period])
}

/// Returns the namespace and the name of the lease.
fn lease(lower: &str, start: usize) -> Option<String> {
    fn path(text: &str) -> &str {
        word(text, |c| c.is_ascii_alphanumeric() || "-./".contains(c)).trim_end_matches('.')
    }
    let named = ["lease ", "lock ", "lock=", "\"lock\":"].iter().find_map(|key| {
        let text = if key.ends_with(' ') { &lower[start..] } else { lower };
        let name = path(after(text, key)?.trim_start_matches([' ', '\\', '"']));
        (name.split('/').count() == 2).then(|| name.to_owned())
    });
    let of_address = || match path(after(lower, "/namespaces/")?).split('/').collect::<Vec<_>>()[..] {
        [namespace, _, name] => Some(format!("{namespace}/{name}")),
        _ => None,
    };
    // A name that ends with a hyphen was cut by a line break.
    named.or_else(of_address).filter(|name| name.len() <= 320 && !name.ends_with(['-', '/']))
}
