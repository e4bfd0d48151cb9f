//! States the event of a step.

use document::text::{join_words, possessive, rounded_length};
use judge::assessment::NOTABLE_IDLE;
use judge::facts::{
    Candidates, Ending, Incident, IncidentKind, Lease, LeaseFate, LockDelay, StaleRead, StopCause, Write,
};
use judge::verdict::Awaited;
use judge::world::topology::Group;
use kernel::{ProcessId, SimTime, Span};

use super::Narrator;
use crate::explainer::Explainer;
use crate::leaders::NewLeader;
use crate::steps::{Event, Fact, Gap, TokenFate};
use crate::words::phrases::{
    deleter, fault_target, instant, key_noun, leader_role, lock_name, plural, restart_extra,
};
use crate::words::reasons::{postpone_reason, stop_reason};
use crate::words::sentence::Phrase;
use crate::words::terms::service_name;
use crate::words::verdict::VerdictWords;

/// Time from which on the start of a worker's bar is apart from that of its lease. In a short run, less suffices.
const VISIBLE_DELAY: Span = Span::from_millis(250);

impl Narrator<'_> {
    pub(super) fn fact(self, fact: &Fact<'_>) -> Phrase {
        let Explainer { scenario, topology, assessor, facts, .. } = *self.run;
        let (name, at) = (topology.name(fact.process), instant(fact.at));
        let by = |rest: String| Phrase::by(name, rest);
        let owner = |process: ProcessId| possessive(topology.name(process));
        match fact.event {
            Event::WrongClock(ref cause) => self.cause(fact.at, cause),
            Event::Faults(ref equal) => {
                let others: Vec<String> =
                    equal[1..].iter().map(|block| fault_target(topology, block)).collect();
                let text = self.fault(equal[0]);
                if others.is_empty() {
                    text
                } else {
                    text.then(", and the same happened to ").then(&join_words(&others, "and"))
                }
            }
            Event::NewLeader(leader) => by(self.new_leader(leader)),
            Event::LeaderLeaseValid => by(format!("still trusted its leader lease at {at}")),
            Event::NeverCommitted { worker, copies } => by(format!(
                "stored {} request at {at}, but the entry reached {copies} of {} servers and was never committed",
                owner(worker),
                scenario.lock.nodes().len()
            )),
            Event::EntryReplaced(worker) => by(format!(
                "replaced {} entry at {at}, because the new leader's log lacked it",
                owner(worker)
            )),
            Event::VotesMissing { reached } => by(format!(
                "asked for votes at {at}, but could reach only {reached} of {} servers",
                scenario.lock.nodes().len()
            )),
            Event::RefusedVote { candidate, worker } => {
                let (candidate, entry) =
                    (topology.name(candidate), worker.map_or("its last".to_owned(), owner));
                by(format!(
                    "refused to vote for {candidate} at {at}, because {candidate} lacked {entry} entry"
                ))
            }
            Event::NoLock => Phrase::words("no lock keeps the workers apart"),
            Event::NoToken => Phrase::words(format!("this lock gives no token for the fence of {name}")),
            Event::Acquired(lease) => {
                let mut earlier = facts.beliefs.iter().take_while(|hold| hold.from < lease.granted);
                let has_held = earlier.any(|hold| hold.worker == lease.worker && hold.lock == lease.lock);
                by(self.acquired(lease, &format!("{}at {at}", if has_held { "again " } else { "" })))
            }
            Event::AssumedLock => by(format!("assumed at {at} that it held the lock, without a grant")),
            Event::Succeeded { before, next } => {
                let when = if before.worker == next.worker {
                    format!("again at {at}")
                } else if before.end(next.granted).is_none() {
                    let server = |lease: &Lease| Some(lease.deadlines.first()?.server);
                    let region = server(next)
                        .filter(|region| scenario.lock.has_regions() && Some(*region) != server(before));
                    let lack = |region| {
                        format!(": {} had no copy of {} grant", topology.name(region), owner(before.worker))
                    };
                    format!(
                        "at {at} while {} still held it{}",
                        topology.name(before.worker),
                        region.map(lack).unwrap_or_default()
                    )
                } else {
                    format!("at {at}{}", self.after_late_release(fact.at))
                };
                by(self.acquired(next, &when))
            }
            Event::LateGrant => {
                let lease =
                    facts.leases.iter().find(|one| (one.worker, one.granted) == (fact.process, fact.at));
                let news = lease.map(|lease| self.late_news(lease)).unwrap_or_default();
                by(format!("got the lock only at {at}{}{news}", self.after_late_release(fact.at)))
            }
            Event::NeverGranted { lock, still_waits } => {
                let result = if still_waits { "was still waiting at the end" } else { "never got it" };
                by(format!("asked for {} at {at}, and {result}", lock_name(scenario, lock)))
            }
            Event::LeaseEnded(Ending::Disconnected) if self.restarts_server(fact.at) => Phrase::words(
                format!("the server restarted at {at}, without {} connection", possessive(name)),
            ),
            Event::LeaseEnded(ending) => self.ending(fact.process, ending).then(&format!(" at {at}")),
            Event::MinimumOver { released } => by(format!(
                "had released the lock at {}, but it stayed taken for its minimum time, until {at}",
                instant(released)
            )),
            Event::Replaced { by, was_valid } => {
                let early = if was_valid && topology.tokens_are_terms {
                    format!(", while {name} still trusted its leadership")
                } else if was_valid {
                    format!(", while {} lease was valid", possessive(name))
                } else {
                    String::new()
                };
                Phrase::by(topology.name(by), format!("took over at {at}{early}"))
            }
            Event::LockDelay(ending, delay) => {
                self.ending(fact.process, ending).then(&format!(" at {at}, and {}", lock_delay(delay)))
            }
            Event::ConnectionClosedLate => {
                Phrase::words(format!("the connection with the lock stayed open until {at}"))
            }
            Event::ReleasedEarly { write } => {
                let early = write.map(|sent| format!(", before its write at {}", instant(sent)));
                by(format!("released the lock at {at}{}", early.unwrap_or_default()))
            }
            Event::ReleaseFailed { was_down } => {
                let release = if scenario.lock.is_queue() && !self.has_given_back() {
                    "acknowledgement"
                } else {
                    "release"
                };
                let why = if was_down {
                    format!(" while {} was down", service_name(scenario))
                } else {
                    String::new()
                };
                Phrase::of(name, format!("{release} at {at} failed{why}"))
            }
            Event::Renewed if topology.tokens_are_terms => by("kept its leadership".to_owned()),
            Event::Renewed if topology.sidecar_of(fact.process).is_some() => {
                Phrase::of(name, "sidecar kept renewing its lease")
            }
            Event::Renewed => by("renewed its lease in time".to_owned()),
            Event::RenewedLate(until) => Phrase::of(
                name,
                format!("lease was still renewed at {at}, until {}, but {name} had given up", instant(until)),
            ),
            Event::Unconfirmed(time) => {
                by(format!("went {} without a confirmed renewal", rounded_length(time)))
            }
            Event::Lost(hold) => {
                let (lead, how) = VerdictWords(assessor).loss_of(hold).expect("the hold is lost");
                lead.then(&how)
            }
            Event::GaveUp(lock) => by(format!("gave up {} at {at}", lock_name(scenario, lock))),
            Event::GaveUpWork => by(format!("gave up at {at}, before the end of its work")),
            Event::WorkedOn => by(format!("worked on until {at}")),
            Event::Blocked(held, wait) => {
                let held = lock_name(scenario, held);
                let waited = |awaited: &str| format!("held {held} and waited for {awaited} from {at} on");
                by(match wait.awaited {
                    Awaited::Lock(lock) => waited(&lock_name(scenario, lock)),
                    Awaited::Store(store) => waited(topology.name(store)),
                    Awaited::OwnLock => {
                        format!("held {held}, asked for it again at {at}, and waited for itself")
                    }
                    Awaited::Release => format!(
                        "released {held} at {at}, but kept it: each acquisition needs its own release"
                    ),
                })
            }
            Event::SecondAcquire(what) => {
                let result = match what {
                    IncidentKind::AwaitsOwnLock { .. } => "and waited for itself",
                    IncidentKind::Stopped { .. } => "and stopped when that request failed",
                    _ => "but the lock does not count that: one release frees it",
                };
                by(format!("asked for the lock at {at} while it held it, {result}"))
            }
            Event::Waited => by(format!("waited for the lock from {at} on")),
            Event::SkippedRuns(count) => {
                let when = if count == 1 { format!("at {at}") } else { format!("from {at} on") };
                by(format!("skipped {} {when}: the lock was taken", plural(count, "run", "runs")))
            }
            Event::ProgramEnded { end, rejected } => by(self.program_end(end, rejected)),
            Event::StoppedInTime(StopCause::STOP_TIME) => {
                by(format!("saw at {at} that its time was up, and stopped before its next write"))
            }
            Event::StoppedInTime(why) => {
                by(format!("stopped at {at}, before its next write: {}", stop_reason(why)))
            }
            Event::WriteUndecided(store) => by(format!(
                "sent a write at {at}, which {} did not process in this run",
                topology.name(store)
            )),
            Event::CheckFailed => {
                by(format!("found at {at} that its stop time had passed, and did not write"))
            }
            Event::Checked { passed: false, .. } => {
                Phrase::of(name, format!("check at {at} failed, but it went on"))
            }
            Event::Checked { was_lost, .. } => {
                let state = if was_lost {
                    "it had not noticed the loss of its lock"
                } else {
                    "it still had the lock"
                };
                Phrase::of(name, format!("check at {at} passed: {state}"))
            }
            Event::Read(store) => by(format!("read {} at {at}", topology.name(store))),
            Event::StaleRead(read) => self.stale_read(read).then(": it ").then(&self.stale_answer(read)),
            Event::NeverReads(store) => by(format!("never reads {}", topology.name(store))),
            Event::ReadFinishedWork(store) => {
                by(format!("read {} at {at}, and found the work done", topology.name(store)))
            }
            Event::KeyKnown(store) => Phrase::by(
                topology.name(store),
                format!(
                    "knew the {} of {} write at {at}",
                    key_noun(scenario, topology.name(store)),
                    possessive(name)
                ),
            ),
            Event::StaleReplayed => Phrase::of(name, "stale write had no effect: the store knew its key"),
            Event::RowAwaited(holder) => by(format!("had to wait for {} row lock at {at}", owner(holder))),
            Event::AcknowledgedInVain => {
                Phrase::of(name, format!("acknowledgement at {at} came too late, and the queue ignored it"))
            }
            Event::DeadLettered => by(format!("found the message in the dead-letter queue at {at}")),
            Event::Wrote(write) => self.wrote(write),
            Event::WroteInTime(write) => self.wrote(write).then(", while it still had the lock"),
            Event::Claimed(claim) => by(format!("{} at {at}", self.claimed(claim))),
            Event::ChecksNothing => by("accepts every write".to_owned()),
            Event::TokenUnseen(token) => by(format!("had not seen token {token} yet")),
            Event::Stale { write, sending } => self.stale(write, sending),
            Event::Late(write) => {
                let delay = write.at.since(write.sent);
                let write = if delay > NOTABLE_IDLE {
                    format!("write, sent {} earlier,", rounded_length(delay))
                } else {
                    "write".to_owned()
                };
                Phrase::of(name, format!("{write} took effect at {at}: late, but nobody had taken over"))
            }
            Event::OverwroteOwn { write, newer } => {
                let (sent, later) = (instant(write.sent), instant(newer.sent));
                Phrase::of(
                    name,
                    format!("write from {sent} took effect at {at}, after its write from {later}"),
                )
            }
            Event::LostWrite(write, loss) => {
                let primary = topology.name(loss.primary);
                let why = if loss.at == write.at {
                    format!("{primary} had replaced the server that took it")
                } else {
                    format!("{primary} had no copy of it")
                };
                self.wrote(write).then(&format!(", but the write was lost: {why}"))
            }
            Event::Unlocked => by(format!("wrote at {at} without the lock, while another worker held it")),
            Event::Rejected(write) => {
                Phrase::of(name, format!("write at {at} was rejected: {}", write.reason))
            }
            Event::Repeated { first, second } => self.repetition(first, second),
            Event::Overwrote(loser) => {
                by(format!("wrote at {at} without having read {} update, and so overwrote it", owner(loser)))
            }
            Event::Requeued { others: 0 } => by(format!("re-queued the job at {at}")),
            Event::Requeued { others } => by(format!("re-queued the job at {at}, and {others} more")),
            Event::Woke(Candidates { waiting, woken, .. }) => Phrase::words(format!(
                "the end of {} lease woke {woken} of {waiting} candidates at {at}",
                possessive(name)
            )),
            Event::EntryExpired(entry) => {
                Phrase::of(name, format!("{} expired at {at}", facts.entry_noun(entry, topology)))
            }
            Event::AcceptedAlone(writer) => {
                // The first node has the name of the whole journal.
                let is_journal =
                    topology.journal_of(fact.process).is_some_and(|(journal, _)| journal == fact.process);
                let node = if is_journal {
                    Phrase::words(format!("one node of {name} "))
                } else {
                    by(String::new())
                };
                node.then(&format!(
                    "stored {} entry at {at}, but a majority had promised a newer epoch",
                    owner(writer)
                ))
            }
            Event::Recovered(writer) => by(format!("recovered {} unfinished write at {at}", owner(writer))),
            Event::RolledBack(why) => Phrase::of(name, format!("transaction was rolled back at {at}: {why}")),
            Event::HeldBack(why) => by(format!("held back at {at}: {}", postpone_reason(why))),
        }
    }

    /// Names the release for which a grant has waited. Begins with a comma, unless there is none.
    fn after_late_release(self, granted: SimTime) -> String {
        match self.run.subject.worker {
            Some(holder) if self.run.follows_late_release(granted) => {
                format!(", after {} had released it", self.run.name(holder))
            }
            Some(_) | None => String::new(),
        }
    }

    /// Returns the words for an election or a promotion after the name of the server.
    fn new_leader(
        self,
        NewLeader { term, is_elected, deposed, fate, vacancy, lacks_renewals }: NewLeader<'_>,
    ) -> String {
        let mut text = format!("became {} at {}", leader_role(self.run.topology), instant(term.from));
        if is_elected {
            let servers = self.run.scenario.lock.nodes().len();
            text += &format!(" with {} of {servers} votes in term {}", servers / 2 + 1, term.term);
        }
        let holder = possessive(self.run.subject.worker.map_or("", |worker| self.run.name(worker)));
        text += &match (fate, vacancy) {
            _ if lacks_renewals => format!(", with a copy of {holder} lease that lacked its last renewals"),
            (Some(LeaseFate::Restarted), _) => {
                format!(", and restarted {holder} lease{}", restart_extra(self.run.scenario))
            }
            (Some(LeaseFate::Kept), _) => format!(", and kept {holder} lock"),
            (Some(LeaseFate::Lost), _) => format!(" without {holder} lock"),
            (_, Some(gap)) => format!(", after {} without one", rounded_length(gap)),
            (_, None) => String::new(),
        };
        if let Some(old) = deposed {
            text += &format!(", while {} still thought that it led", self.run.name(old));
        }
        text
    }

    pub(super) fn stale_read(self, read: StaleRead<'_>) -> Phrase {
        Phrase::by(self.run.name(read.server), format!("served a stale read at {}", instant(read.at)))
    }

    pub(super) fn gap(self, Gap { last, others }: Gap<'_>) -> Phrase {
        let mut when = format!("at {}", instant(last.granted));
        if others > 0 {
            when += &format!(", after {}", plural(others as u64, "other grant", "other grants"));
        }
        Phrase::by(self.run.name(last.worker), self.acquired(last, &when))
    }

    /// Returns the words for a grant after the name of its worker.
    fn acquired(self, lease: &Lease, when: &str) -> String {
        let lock = lock_name(self.run.scenario, &lease.lock);
        if self.run.scenario.lock.is_queue() {
            format!("received {lock} {when}")
        } else if lease.is_known_to_holder() {
            format!("acquired {lock} {when}{}", self.late_news(lease))
        } else {
            format!("was granted {lock} {when}, but never used that grant")
        }
    }

    /// Says when a worker learned of its grant, if that was visibly later. Begins with a comma, unless it is empty.
    fn late_news(self, lease: &Lease) -> String {
        let least = VISIBLE_DELAY.min(self.run.scenario.duration.0.scaled(1, 100));
        match lease.beliefs.first().map(|first| self.run.facts.beliefs[*first].from) {
            Some(learned) if learned.since(lease.granted) > least => {
                format!(", but learned of it only at {}", instant(learned))
            }
            Some(_) | None => String::new(),
        }
    }

    pub(super) fn token_fate(self, fate: TokenFate) -> String {
        match fate {
            TokenFate::Unused(token) => format!("Token {token} went to that grant."),
            TokenFate::EndOfLease { token, holder } => {
                format!("Token {token} went to the end of {} lease.", possessive(self.run.name(holder)))
            }
            TokenFate::Jump { after, before } => format!("The token jumped from {after} to {before}."),
            TokenFate::OtherChanges { after, before } if before == after + 2 => {
                format!("Token {} went to another entry of the log.", after + 1)
            }
            TokenFate::OtherChanges { after, before } => {
                format!("Tokens {} to {} went to other entries of the log.", after + 1, before - 1)
            }
        }
    }

    /// Returns the words for an outdated answer after the name of its server.
    pub(super) fn stale_answer(self, read: StaleRead<'_>) -> String {
        let reader = self.run.name(read.reader);
        let Some(write) = read.misjudged else { return format!("gave {reader} an outdated answer") };
        let state = if write.accepted { "still held" } else { "did not hold" };
        format!("told {reader} that {} {state} the lock", self.run.name(write.worker))
    }

    fn program_end(self, end: &Incident, rejected: Option<&Write>) -> String {
        let at = instant(end.at);
        let IncidentKind::Stopped { why } = &end.what else { return format!("finished its program at {at}") };
        if end.what.is_skip() {
            return format!("found the lock taken at {at} and does not wait");
        }
        match rejected {
            Some(write) if write.token.is_none() && write.fence.is_some() => {
                format!("stopped at {at}: it had no token for the fence")
            }
            Some(write) => {
                let what = write.kind.noun("write");
                format!(
                    "stopped at {at}, after sending a {what} that {} rejected",
                    self.run.name(write.store)
                )
            }
            None if *why == StopCause::STOP_TIME => format!("stopped at {at}: its time was up"),
            None => format!("stopped at {at}: {}", stop_reason(*why)),
        }
    }

    /// Returns true if a server of the lock service comes back from a crash at an instant.
    fn restarts_server(self, at: SimTime) -> bool {
        let mut ending = self.run.facts.blocks.iter().filter(|block| block.until == Some(at));
        ending
            .any(|block| self.run.kind(block).is_crash() && self.run.affects_group(block, Group::LockService))
    }

    fn has_given_back(self) -> bool {
        self.run.subject.lease.is_some_and(|lease| self.run.facts.is_given_back(lease))
    }

    /// Says how the lease of a worker ended, without the time.
    pub(super) fn ending(self, worker: ProcessId, ending: Ending) -> Phrase {
        let (name, is_queue) = (self.run.name(worker), self.run.scenario.lock.is_queue());
        let owner = possessive(name);
        match ending {
            Ending::Expired if is_queue => Phrase::of(name, "delivery timed out"),
            Ending::Expired => Phrase::of(name, "lease expired"),
            Ending::Released if is_queue && self.has_given_back() => {
                Phrase::by(name, "gave the message back")
            }
            Ending::Released if is_queue => Phrase::by(name, "acknowledged the message"),
            Ending::Released => Phrase::by(name, "released the lock"),
            Ending::Replaced if self.run.topology.tokens_are_terms => {
                Phrase::of(name, "leadership was taken over")
            }
            Ending::Replaced => Phrase::of(name, "lease was taken over"),
            Ending::Disconnected => Phrase::of(name, "connection was closed"),
            Ending::HostFailed => Phrase::words(format!("the health check ended {owner} session")),
            Ending::Forgotten => Phrase::words(format!("the lock service lost {owner} grant")),
            Ending::Deleted(ProcessId::NONE) => Phrase::of(name, "lock was deleted"),
            Ending::Deleted(by) => {
                Phrase::by(deleter(self.run.topology, by), format!("deleted {owner} lock"))
            }
        }
    }
}

fn lock_delay(LockDelay { from, next_grant, is_skewed, requested }: LockDelay) -> String {
    let length = rounded_length(requested);
    if is_skewed {
        format!("a lock-delay of {length} by the server's clock followed")
    } else if next_grant < from + requested {
        format!("its lock-delay of {length} was cut short")
    } else {
        format!("a lock-delay of {length} followed")
    }
}
