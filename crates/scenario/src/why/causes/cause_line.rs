//! Says in one line how the lock was lost or kept, and why the store decided as it did.

use document::model::Shape;
use document::text::{join_words, possessive};
use kernel::ProcessId;

use super::outcome::Outcome;
use super::{Candidate, Explainer, Removal, sentence};
use crate::events::Phrase;
use crate::events::phrases::fault_target;
use crate::facts::{Block, Ending, FaultTarget, Write};
use crate::terms::Check;
use crate::topology::Group;
use crate::verdict::LostBy;

impl Explainer<'_> {
    pub(super) fn cause_line(&self, causes: &[Candidate]) -> String {
        let setting = |is_of_store: bool| {
            let is_it = |cause: &&Candidate| {
                self.block_of(cause).is_none() && matches!(cause.removal, Removal::Store(..)) == is_of_store
            };
            causes.iter().find(is_it).map(|cause| cause.clause.text.clone())
        };
        let first_cause = || causes.first().map(|cause| cause.clause.text.clone());
        let last_consequence = || self.consequences(causes).pop().map(|last| last.text);
        let parts = match (self.outcome, self.subject.write) {
            _ if self.topology.shape == Shape::NoService && self.outcome != Outcome::Uneventful => [
                self.consequences(causes).into_iter().next().map(|first| first.text).or_else(first_cause),
                None,
            ],
            (Outcome::Stuck { .. } | Outcome::Abandoned(_), _) => {
                match self.assessor.longest_obstacle().filter(|_| self.late_end().is_none()) {
                    Some(obstacle) => [Some(obstacle), None],
                    None => [
                        self.late_end().map(|end| end.text).or_else(last_consequence).or_else(first_cause),
                        None,
                    ],
                }
            }
            (_, Some(write)) if write.stale => {
                [self.loss(causes, setting(false)), setting(true).or_else(|| Some(self.decision(write)))]
            }
            (_, Some(_)) => [last_consequence(), None],
            (Outcome::Uneventful, None) => {
                [self.loss(causes, None).or_else(|| self.survival(causes)), self.handover()]
            }
            (_, None) => [self.loss(causes, setting(false)).or_else(first_cause), self.handover()],
        };
        sentence(parts.into_iter().flatten(), ", and ")
    }

    /// Says how the subject lost its lock: during a fault, or else with a `setting`.
    fn loss(&self, causes: &[Candidate], setting: Option<Phrase>) -> Option<Phrase> {
        let name = self.name(self.subject.worker?);
        let (owner, next) = (possessive(name), self.next_lease());
        let Some(lease) = self.subject.lease else {
            return Some(Phrase::by(name, "held the lock without a grant"));
        };
        let (at, what) = match (self.subject.lost(), self.subject.ended()) {
            (Some((at, LostBy::Holder(_))), _) if self.subject.write.is_none() => {
                (at, Phrase::by(name, "gave up"))
            }
            (_, ended)
                if let Some(next) = next.filter(|next| {
                    next.granted <= self.subject.at && ended.is_none_or(|(at, _)| next.granted < at)
                }) =>
            {
                (next.granted, Phrase::by(self.name(next.worker), "got the lock too"))
            }
            (_, None) => return setting,
            (_, Some((at, ending))) => match ending {
                Ending::Expired => (at, self.expiry(name)),
                Ending::Replaced => (at, Phrase::of(name, "lease was taken over")),
                Ending::Disconnected => (at, Phrase::of(name, "connection was closed")),
                Ending::HostFailed => (at, Phrase::words(format!("the health check ended {owner} session"))),
                Ending::Forgotten => (at, Phrase::words(format!("the lock service lost {owner} grant"))),
                Ending::Deleted(_) => (at, Phrase::of(name, "lock was deleted")),
                Ending::Released if self.subject.write.is_none() => return setting,
                Ending::Released => (at, Phrase::by(name, "had released the lock")),
            },
        };
        let is_forgotten = matches!(lease.ended, Some((_, Ending::Forgotten)));
        let blocks = causes.iter().filter_map(|cause| self.block_of(cause)).filter(|block| block.from <= at);
        // Only a fault of a server makes the service forget a grant.
        let fault = blocks.min_by_key(|block| is_forgotten && !self.affects_group(block, Group::LockService));
        Some(match fault {
            Some(block) => {
                let kind = self.kind(block);
                let is_during =
                    !kind.is_crash() && block.until.is_none_or(|until| at < until) && !kind.is_instant();
                let equal = causes.iter().filter_map(|cause| self.block_of(cause));
                let equal = equal.filter(|other| (self.kind(other), other.from) == (kind, block.from));
                let targets: Vec<_> = equal.map(|other| fault_target(self.topology, other)).collect();
                let noun = match block.target {
                    FaultTarget::Links(_) => self.noun(block, lease.worker),
                    _ if targets.len() > 1 => {
                        format!("the {} on {}", kind.text().title.to_lowercase(), join_words(&targets, "and"))
                    }
                    _ => self.noun(block, lease.worker),
                };
                what.then(if is_during { " during " } else { " after " }).then(&noun)
            }
            None => setting.unwrap_or(what),
        })
    }

    /// Names a fault in a sentence about a worker.
    fn noun(&self, block: &Block, worker: ProcessId) -> String {
        let fault = &self.topology.faults[usize::from(block.fault.0)];
        let text = fault.kind.text();
        match &block.target {
            FaultTarget::Links(_) => fault.details.fill(&format!("the {}", text.title.to_lowercase())),
            FaultTarget::Processes(hit) if hit[..] == [worker] => {
                fault.details.fill(&text.noun.replace("{on's}", "its"))
            }
            _ => fault.noun(),
        }
    }

    /// Says that the subject had the lock throughout a fault.
    fn survival(&self, causes: &[Candidate]) -> Option<Phrase> {
        let (hold, lease) = (self.subject.hold.filter(|hold| hold.lost.is_none())?, self.subject.lease?);
        let until =
            lease.ended.map_or(self.activity.end, |(at, _)| at).min(hold.until.unwrap_or(self.activity.end));
        let is_outlasted =
            |block: &&Block| lease.granted <= block.from && block.until.is_some_and(|end| end <= until);
        let block = causes.iter().filter_map(|cause| self.block_of(cause)).find(is_outlasted)?;
        Some(Phrase::by(
            self.name(lease.worker),
            format!("kept the lock through {}", self.noun(block, lease.worker)),
        ))
    }

    fn handover(&self) -> Option<Phrase> {
        let (own, next) = (self.subject.lease?, self.next_lease()?);
        let name = self.name(next.worker);
        match own.ended {
            _ if own.worker == next.worker => None,
            Some((at, Ending::Released)) if at <= next.granted => Some(Phrase::by(
                name,
                format!("got the lock after {} had released it", self.name(own.worker)),
            )),
            Some((at, ending)) if at <= next.granted && ending != Ending::Replaced => {
                Some(Phrase::by(name, "took over"))
            }
            _ => None,
        }
    }

    /// Says why a store accepted or rejected a stale write, if no setting is the reason.
    fn decision(&self, write: &Write) -> Phrase {
        let (store, check) = (self.name(write.store), Check::of(write.store, self.topology));
        let newer = self.successor().and_then(|next| Some((self.name(next.worker), next.token?)));
        match (write.accepted, write.token, write.fence) {
            (true, Some(_), _) if check == Check::Nothing => {
                Phrase::by(store, "does not check fencing tokens")
            }
            (true, ..) if let Some(reason) = self.acceptance(write) => reason,
            (true, Some(own), Some(_))
                if let Some((name, token)) = newer.filter(|(_, token)| *token <= own) =>
            {
                if token == own {
                    Phrase::by(name, "got the same token")
                } else {
                    Phrase::by(name, "got a lower token")
                }
            }
            (true, Some(own), Some(fence)) if own >= fence => {
                Phrase::words(format!("token {own} was not below the fence {fence}"))
            }
            (true, ..) => Phrase::by(store, "did not stop the write"),
            (false, Some(own), Some(fence)) if own < fence => {
                Phrase::by(store, "had already seen a higher token")
            }
            (false, ..) if matches!(check, Check::Etag | Check::Version) => {
                Phrase::words(format!("the {} had changed", check.noun()))
            }
            (false, ..) => Phrase::words(write.reason.clone()),
        }
    }
}
