//! Puts single events into words. `steps` selects them.

use document::model::{FaultKind, GiveUp, Lock};
use document::text::{possessive, rounded_length};
use kernel::ProcessId;
use stores::Kind;

use super::candidates::{Candidate, Removal};
use super::outcome::Outcome;
use super::{Clause, Explainer};
use crate::judge::assessment::overwrites_update;
use crate::judge::facts::{Ending, Incident, IncidentKind, Lease, LockDelay, Loss, Write, WriteKind};
use crate::judge::verdict::{Awaited, LostBy, Wait};
use crate::words::phrases::{effect_words, instant, lock_name};
use crate::words::sentence::Phrase;
use document::model::Shape;

impl<'a> Explainer<'a> {
    /// Returns the grant after that of the subject, unless it came after the outcome.
    pub(super) fn successor(&self) -> Option<&'a Lease> {
        self.next_lease().filter(|next| next.granted <= self.subject.at)
    }

    /// Returns the grant after that of the subject.
    pub(super) fn next_lease(&self) -> Option<&'a Lease> {
        let own = self.subject.lease?;
        self.facts.leases.iter().find(|next| next.lock == own.lock && next.record > own.record)
    }

    /// Says how the subject's grant ended.
    pub(super) fn ending(&self, causes: &[Candidate]) -> Option<Clause> {
        let name = self.name(self.subject.worker?);
        let Some(lease) = self.subject.lease else {
            let at = self.subject.hold?.belief.from;
            return Some(Clause {
                at,
                text: Phrase::by(
                    name,
                    format!("assumed at {} that it held the lock, without a grant", instant(at)),
                ),
            });
        };
        let (mut at, ending) = self.subject.ended()?;
        let (owner, next) = (possessive(name), self.successor());
        if next.is_some_and(|next| next.granted < at) {
            return None;
        }
        let disconnects = |cause: &Candidate| matches!(cause.removal, Removal::Fault(index) if self.topology.faults[index].kind == FaultKind::Disconnect);
        let text = match ending {
            Ending::Expired => {
                at = lease.expiry(at);
                match lease
                    .deadlines
                    .last()
                    .filter(|last| last.server != lease.ended_by && !self.topology.has_grant_copies)
                {
                    // A deposed leader still renews it.
                    Some(last) => {
                        let [new, old] = [lease.ended_by, last.server].map(|server| self.name(server));
                        Phrase::of(name, format!("lease expired on {} successor {new}", possessive(old)))
                    }
                    None => self.expiry(name),
                }
            }
            Ending::Released if self.outcome == Outcome::Lost => return None,
            Ending::Released => Phrase::by(name, "released the lock"),
            Ending::Replaced => {
                Phrase::by(self.name(next.filter(|next| next.worker != lease.worker)?.worker), "took over")
            }
            Ending::Disconnected if causes.iter().any(disconnects) => return None,
            Ending::Disconnected => Phrase::of(name, "connection was closed"),
            Ending::HostFailed => Phrase::words(format!("the health check ended {owner} session")),
            // The forced unlock has its own clause.
            Ending::Deleted(ProcessId::NONE) => return None,
            Ending::Deleted(by) => Phrase::by(self.name(by), format!("deleted {owner} lock")),
            Ending::Forgotten => Phrase::words(format!("the lock service lost {owner} grant")),
        };
        // The sentence about a lost lock has the time.
        let mut text =
            if self.outcome == Outcome::Lost { text } else { text.then(" at ").then(&instant(at)) };
        if ending == Ending::Replaced
            && !self.was_stopped()
            && lease.deadlines.last().is_some_and(|deadline| deadline.until > at)
        {
            text = text.then(&format!(", while {owner} lease was valid"));
        }
        Some(Clause { at, text })
    }

    /// Says that a lease ran out, in the words of the lock service.
    pub(super) fn expiry(&self, name: &str) -> Phrase {
        match self.scenario.lock {
            Lock::MessageQueue(_) => Phrase::of(name, "delivery timed out"),
            _ => Phrase::of(name, "lease expired"),
        }
    }

    /// Says that the first writer had released its lock before a write without it, or before another worker
    /// repeated its write.
    pub(super) fn release_before(&self, write: &Write) -> Option<Clause> {
        if self.topology.shape == Shape::NoService {
            return None;
        }
        let first = self.subject.original.unwrap_or(write);
        let lock =
            self.topology.lock_of(first.store).filter(|_| write.unlocked || first.worker != write.worker)?;
        let mut beliefs = self.facts.beliefs.iter();
        let own =
            beliefs.rfind(|own| own.worker == first.worker && own.lock == *lock && own.from <= first.sent)?;
        let (at, _) = own.ended.filter(|(at, why)| *why == Loss::Released && *at <= write.at)?;
        let early = if at < first.sent {
            format!(", before its write at {}", instant(first.sent))
        } else {
            String::new()
        };
        Some(Clause {
            at,
            text: Phrase::by(self.name(first.worker), format!("released the lock at {}{early}", instant(at))),
        })
    }

    /// Says who acquired the lock next, unless the end of the grant or the successor's claim says so.
    pub(super) fn takeover(&self, has_claim: bool) -> Option<Clause> {
        let (own, next) = (self.subject.lease?, self.successor()?);
        let how = match own.ended.filter(|(at, _)| *at <= next.granted) {
            _ if own.worker == next.worker => " again".to_owned(),
            None => format!(" while {} still held it", self.name(own.worker)),
            Some((_, ending)) if has_claim || ending == Ending::Replaced => return None,
            Some(_) => String::new(),
        };
        let (name, lock) = (self.name(next.worker), lock_name(self.scenario, &next.lock));
        let verb = if matches!(self.scenario.lock, Lock::MessageQueue(_)) {
            "received"
        } else if next.beliefs.is_empty() {
            "was granted"
        } else {
            "acquired"
        };
        Some(Clause {
            at: next.granted,
            text: Phrase::by(name, format!("{verb} {lock} at {}{how}", instant(next.granted))),
        })
    }

    fn checks_nothing(&self, store: ProcessId) -> bool {
        self.scenario.store.iter().any(|known| known.name == self.name(store) && known.checks_nothing())
    }

    /// Says why a store accepted a stale write, unless a fault or a setting is the reason.
    pub(super) fn acceptance(&self, write: &Write) -> Option<Phrase> {
        let store = self.name(write.store);
        let newer = self.successor().and_then(|next| next.token);
        let has_seen = |token| {
            let mut earlier = self.facts.writes.iter().take_while(|other| other.record < write.record);
            earlier.any(|other| other.store == write.store && other.token >= Some(token))
        };
        match newer.filter(|_| write.fence.is_some() && write.token.is_some()) {
            _ if !write.accepted => None,
            _ if self.checks_nothing(write.store) => Some(Phrase::by(store, "accepts every write")),
            Some(token) if Some(token) > write.token && !has_seen(token) => {
                Some(Phrase::by(store, format!("had not seen token {token} yet")))
            }
            _ => None,
        }
    }

    /// Describes the claim with which a newer holder meant to keep a stale write out.
    pub(super) fn claim_before(&self, write: &Write) -> Option<Clause> {
        let since = self.subject.hold.filter(|_| !self.checks_nothing(write.store))?.belief.from;
        let claim = self.facts.writes.iter().rfind(|claim| {
            (claim.store, claim.kind) == (write.store, WriteKind::Raise)
                && claim.accepted
                && !claim.stale
                && claim.at >= since
                && claim.record < write.record
                && claim.worker != write.worker
        })?;
        let what = match (claim.token, claim.fence) {
            (Some(token), Some(fence)) if token > fence => format!("raised the fence to {token}"),
            (Some(token), Some(_)) => format!("claimed the row with token {token}"),
            (_, None) | (None, _) => match self.topology.kind_of(write.store)? {
                Kind::Unfenced(_) | Kind::ExternalApi(_) | Kind::SessionChecked(_) => return None,
                Kind::IdGenerator(_) => "took over the machine number",
                Kind::Kafka(_) => "took over the transactional ID",
                Kind::Journal(_) => "raised the epoch",
                Kind::Reservation(_) => "reserved the disk",
                Kind::Stream(_) => "appended its claim",
                Kind::FencedRow(_) if claim.token.is_none() => "claimed the row without a token",
                Kind::FencedRow(_)
                | Kind::VersionedRow(_)
                | Kind::S3Manifest(_)
                | Kind::Dynamodb(_)
                | Kind::Sql(_) => "claimed and changed the row",
            }
            .to_owned(),
        };
        Some(Clause {
            at: claim.at,
            text: Phrase::by(self.name(claim.worker), format!("{what} at {}", instant(claim.at))),
        })
    }

    /// Says how a write was repeated.
    pub(super) fn repetition(&self, first: &Write, second: &Write) -> Phrase {
        let [before, name, store] =
            [first.worker, second.worker, second.store].map(|process| self.name(process));
        let item = effect_words(self.scenario, self.topology, second.store).item;
        let item = match second.kind {
            WriteKind::Item { item: index, .. } => format!("{item} {}", index + 1),
            WriteKind::Raise | WriteKind::Finish | WriteKind::Requeue => item.to_owned(),
        };
        let (earlier, later) = (first.sent.min(second.sent), first.sent.max(second.sent));
        let (sent, again) = (instant(earlier), instant(later));
        let restarts = |end: &Incident| {
            end.process == first.worker && end.what.ends_pass() && (earlier..=later).contains(&end.at)
        };
        if overwrites_update(self.scenario, self.topology, self.facts, second) {
            let (owner, at) = (possessive(before), instant(second.at));
            Phrase::by(name, format!("wrote at {at} without having read {owner} update, and so overwrote it"))
        } else if first.worker != second.worker {
            Phrase::by(
                name,
                format!("wrote {item} at {}, which {before} had already written", instant(second.at)),
            )
        } else if earlier == later {
            Phrase::by(store, format!("received {} {item} twice", possessive(name)))
        } else if self.facts.incidents.iter().any(restarts) {
            Phrase::by(name, format!("wrote {item} at {sent}, restarted, and wrote it again at {again}"))
        } else if first.under == second.under {
            Phrase::by(
                name,
                format!(
                    "sent {item} at {sent}, got no answer from {store} in time, and sent it again at {again}"
                ),
            )
        } else {
            Phrase::by(name, format!("wrote {item} at {sent}, and again at {again}"))
        }
    }

    /// Says why a holder gave up a grant that had not ended.
    pub(super) fn giving_up(&self) -> Option<Clause> {
        let (at, LostBy::Holder(loss)) = self.subject.lost()? else { return None };
        let name = self.name(self.subject.worker?);
        let worker = self.scenario.worker.iter().find(|worker| worker.name == name)?;
        let renew = worker.renew.clone().unwrap_or_default();
        let text = match loss {
            Loss::LeaseGone => Phrase::by(name, "concluded from an answer that its lease was gone"),
            _ if self.outcome == Outcome::FailedAttempts => {
                Phrase::by(name, format!("gave up at {}, before the end of its work", instant(at)))
            }
            // Each of these two settings has its own clause.
            Loss::StopTime
                if renew.automatic != Some(false) && !matches!(renew.give_up, Some(GiveUp::After(_))) =>
            {
                Phrase::by(
                    name,
                    format!(
                        "went {} without a confirmed renewal",
                        rounded_length(at.since(self.subject.renewed()))
                    ),
                )
            }
            _ => return None,
        };
        Some(Clause { at, text })
    }

    /// Says what kept a stuck lock taken, other than the length of its lease.
    pub(super) fn late_end(&self) -> Option<Clause> {
        let (at, ending) = self.subject.ended()?;
        let (_, idle_from, _) = self.assessor.longest_idle_period()?;
        let half = self.assessor.longest_idle().scaled(1, 2);
        if ending != Ending::Disconnected || at.since(idle_from) <= half {
            return self.lock_delay();
        }
        let text = format!("the connection with the lock stayed open until {}", instant(at));
        Some(Clause { at, text: Phrase::words(text) })
    }

    /// Says that a lock-delay followed the end of the subject's lease.
    pub(super) fn lock_delay(&self) -> Option<Clause> {
        let (lease, (_, ending)) = (self.subject.lease?, self.subject.ended()?);
        let LockDelay { from, until, requested } =
            self.facts.lock_delay(lease, self.scenario, self.topology)?;
        let ended = if ending == Ending::Expired { "lease expired" } else { "session ended" };
        let length = rounded_length(until.since(from));
        let delay = if length == rounded_length(requested) {
            format!("a lock-delay of {length} followed")
        } else {
            format!("its lock-delay of {} lasted only {length}", rounded_length(requested))
        };
        let text = Phrase::of(self.name(lease.worker), format!("{ended} at {}, and {delay}", instant(from)));
        Some(Clause { at: from, text })
    }

    /// Says what the holders waited for while nobody worked.
    pub(super) fn blocked_holders(&self) -> Vec<(ProcessId, Clause)> {
        let clause = |(held, Wait { worker, awaited, from, .. })| {
            let awaited = match awaited {
                Awaited::Lock(lock) => lock_name(self.scenario, lock),
                Awaited::Store(store) => self.name(store).to_owned(),
            };
            let (name, held) = (self.name(worker), lock_name(self.scenario, held));
            let text =
                Phrase::by(name, format!("held {held} and waited for {awaited} from {} on", instant(from)));
            (worker, Clause { at: from, text })
        };
        self.assessor.longest_blocked().chain.into_iter().map(clause).collect()
    }

    /// Says how a worker's program ended, unless a fault has ended it.
    pub(super) fn end_of(&self, worker: ProcessId) -> Option<Clause> {
        let over = self.activity.absences.get(&worker)?.over?;
        let end = self.facts.incidents.iter().find(|incident| incident.record == over)?;
        let (name, at) = (self.name(worker), instant(end.at));
        let last =
            self.facts.writes.iter().rfind(|write| write.worker == worker && write.record < end.record);
        let lacked_token =
            last.is_some_and(|write| !write.accepted && write.token.is_none() && write.fence.is_some());
        let text = match &end.what {
            IncidentKind::Stopped { why }
                if [IncidentKind::TERMINATED, IncidentKind::DEAD_LETTERED].contains(&&**why) =>
            {
                return None;
            }
            IncidentKind::Stopped { why } if why == IncidentKind::SKIPPED => {
                Phrase::by(name, format!("found the lock taken at {at} and does not wait"))
            }
            IncidentKind::Stopped { .. } if lacked_token => {
                Phrase::by(name, format!("stopped at {at}: it had no token for the fence"))
            }
            IncidentKind::Stopped { why } if why == IncidentKind::STOP_TIME => {
                Phrase::by(name, format!("saw at {at} that its time was up, and stopped"))
            }
            IncidentKind::Stopped { why } => Phrase::by(name, format!("stopped at {at}: {why}")),
            _ => Phrase::by(name, format!("finished its program at {at}")),
        };
        Some(Clause { at: end.at, text })
    }
}
