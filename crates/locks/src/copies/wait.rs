//! Answers that wait until enough replicas have the change.

use kernel::{Mono, Span};

use super::Copies;
use crate::service::{Caller, ServiceOutput};
use crate::{claim, kinds};

/// The replicas for which the answer to a change waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Acknowledgement {
    /// A grant waits for this many, and fails after the timeout although the primary keeps it. Other changes do not wait.
    OfGrants { replicas: usize, timeout: Span },
    /// Each change waits for this many, without a limit. A promoted server counts only those that have followed it since.
    OfChanges { replicas: usize },
}

#[derive(Clone, Debug)]
pub(super) struct DeferredReply {
    caller: Caller,
    reply: kinds::Reply,
    offset: u64,
    pub(super) until: Option<Mono>,
}

impl Copies {
    fn replicas_needed(&self) -> usize {
        match self.config.acknowledgement {
            Acknowledgement::OfGrants { replicas, .. } => replicas,
            Acknowledgement::OfChanges { replicas } => {
                replicas.min(self.replicas().filter(|replica| replica.has_followed).count())
            }
        }
    }

    /// Returns the number of changes that enough replicas have.
    pub(super) fn confirmed_offset(&self) -> u64 {
        let Some(others) = self.replicas_needed().checked_sub(1) else { return self.offset };
        let offsets = || self.replicas().map(|replica| replica.offset);
        let is_confirmed = |offset: &u64| offsets().filter(|other| other >= offset).count() > others;
        offsets().filter(is_confirmed).max().unwrap_or(0)
    }

    /// Defers the replies to the latest change that have to wait.
    pub(super) fn defer_replies(&mut self, now: Mono, out: &mut ServiceOutput) {
        if self.replicas_needed() == 0 {
            return;
        }
        for (caller, reply) in std::mem::take(&mut out.replies) {
            let is_grant = matches!(&reply, kinds::Reply::Claim(reply) if matches!(**reply, claim::Reply::Granted { .. }));
            let until = match self.config.acknowledgement {
                Acknowledgement::OfGrants { timeout, .. } if is_grant => Some(now + timeout),
                Acknowledgement::OfChanges { .. } => None,
                Acknowledgement::OfGrants { .. } => {
                    out.replies.push((caller, reply));
                    continue;
                }
            };
            self.deferred.push(DeferredReply { caller, reply, offset: self.offset, until });
        }
    }

    /// Sends the replies whose change enough replicas have, and fails those that have timed out.
    pub(super) fn answer_deferred(&mut self, now: Mono, out: &mut ServiceOutput) {
        let (confirmed, mut deferred) = (self.confirmed_offset(), std::mem::take(&mut self.deferred));
        deferred.retain(|deferred| {
            if deferred.offset <= confirmed {
                out.reply(deferred.caller, deferred.reply.clone());
            } else if deferred.until.is_some_and(|until| now >= until) {
                out.reply(deferred.caller, claim::Reply::NotEnoughReplicas);
            } else {
                return true;
            }
            false
        });
        self.deferred = deferred;
    }
}
