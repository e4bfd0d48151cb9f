//! Answers that wait until enough replicas have the change.

use kernel::{Mono, Span};

use super::Copies;
use super::replication::PeerStatus;
use crate::service::{Caller, ServiceOutput};
use crate::{claim, kinds};

/// The replicas for which the answer to a change waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Acknowledgement {
    /// Only the changes for which the client sends `WAIT`.
    OnRequest(Wait),
    /// Each change waits for this many, without a limit. A promoted server counts only those that have followed it since.
    OfChanges { replicas: usize },
}

impl Acknowledgement {
    /// Returns true if no answer ever waits.
    fn is_immediate(self) -> bool {
        matches!(
            self,
            Self::OnRequest(Wait { of_grant: 0, on_renewal: false, .. }) | Self::OfChanges { replicas: 0 }
        )
    }
}

/// The `WAIT` command of Redis. After its timeout the request fails, although the primary keeps the change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Wait {
    /// Number of replicas for which a grant waits.
    pub of_grant: usize,
    /// True if a grant waits for no more replicas than are connected.
    pub only_connected: bool,
    /// True if a renewal waits for one replica, if any is connected.
    pub on_renewal: bool,
    pub timeout: Span,
}

/// Silence after which Redis drops the connection to a replica (`repl-timeout`).
const REPLICATION_TIMEOUT: Span = Span::from_secs(60);

#[derive(Clone, Debug)]
pub(super) struct DeferredReply {
    caller: Caller,
    reply: kinds::Reply,
    offset: u64,
    /// The number of replicas and the timeout of a [`Wait`].
    wait: Option<(usize, Mono)>,
}

impl DeferredReply {
    pub(super) fn until(&self) -> Option<Mono> {
        self.wait.map(|(_, until)| until)
    }

    /// Returns the number of replicas that must have the change.
    fn replicas(&self, copies: &Copies) -> usize {
        self.wait.map_or_else(|| copies.replicas_needed(), |(replicas, _)| replicas)
    }
}

impl Copies {
    /// Returns the number of replicas for which each change waits.
    fn replicas_needed(&self) -> usize {
        let Acknowledgement::OfChanges { replicas } = self.config.acknowledgement else { return 0 };
        replicas.min(self.replicas().filter(|replica| replica.has_followed).count())
    }

    /// Returns the number of changes that enough replicas have.
    pub(super) fn confirmed_offset(&self) -> u64 {
        self.offset_of(self.replicas_needed())
    }

    /// Returns the number of changes that this many replicas have.
    fn offset_of(&self, count: usize) -> u64 {
        let Some(others) = count.checked_sub(1) else { return self.offset };
        let offsets = || self.replicas().map(|replica| replica.offset);
        let is_confirmed = |offset: &u64| offsets().filter(|other| other >= offset).count() > others;
        offsets().filter(is_confirmed).max().unwrap_or(0)
    }

    /// Returns the number of replicas for which the request with this answer waits. A client counts the connected replicas
    /// again only after a request that they have not all confirmed.
    fn replicas_awaited(&mut self, wait: Wait, reply: &kinds::Reply, now: Mono) -> usize {
        let is_connected = |replica: &&PeerStatus| {
            replica.last_heard.is_some_and(|last_heard| now.since(last_heard) <= REPLICATION_TIMEOUT)
        };
        let kinds::Reply::Claim(reply) = reply else { return 0 };
        let wanted = match **reply {
            claim::Reply::Granted { .. } if !wait.only_connected => return wait.of_grant,
            claim::Reply::Granted { .. } => wait.of_grant,
            claim::Reply::Renewed(true) if wait.on_renewal => 1,
            _ => return 0,
        };
        let connected = self.replicas().filter(is_connected).count();
        wanted.min(connected.max(std::mem::replace(&mut self.counted_replicas, connected)))
    }

    /// Defers the replies to the latest change that have to wait.
    pub(super) fn defer_replies(&mut self, now: Mono, out: &mut ServiceOutput) {
        if self.config.acknowledgement.is_immediate() {
            return;
        }
        for (caller, reply) in std::mem::take(&mut out.replies) {
            let wait = match self.config.acknowledgement {
                Acknowledgement::OnRequest(wait) => {
                    Some((self.replicas_awaited(wait, &reply, now), now + wait.timeout))
                }
                Acknowledgement::OfChanges { .. } => None,
            };
            let deferred = DeferredReply { caller, reply, offset: self.offset, wait };
            if deferred.replicas(self) == 0 {
                out.replies.push((caller, deferred.reply));
            } else {
                self.deferred.push(deferred);
            }
        }
    }

    /// Sends the replies whose change enough replicas have, and fails those that have timed out.
    pub(super) fn answer_deferred(&mut self, now: Mono, out: &mut ServiceOutput) {
        let mut deferred = std::mem::take(&mut self.deferred);
        deferred.retain(|deferred| {
            if deferred.offset <= self.offset_of(deferred.replicas(self)) {
                out.reply(deferred.caller, deferred.reply.clone());
            } else if deferred.until().is_some_and(|until| now >= until) {
                out.reply(deferred.caller, claim::Reply::NotEnoughReplicas);
            } else {
                return true;
            }
            false
        });
        self.deferred = deferred;
    }
}
