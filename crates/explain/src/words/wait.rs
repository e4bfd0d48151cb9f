//! Says what kept the workers out during a time without work.

use document::LockKey;
use document::text::{join_words, possessive, rounded_length};
use judge::assessment::{Assessor, Idle};
use judge::verdict::Awaited;
use kernel::{ProcessId, Span};

use super::phrases::{instant, leader_role, lock_name};
use super::sentence::Phrase;
use super::terms::{by_service, service_name};
use crate::wait::{Holder, MOMENT, Part, Reason, Stop, Term, totals};

/// Length in bytes up to which the sentence about a wait has several reasons.
const SENTENCE_MAX: usize = 160;
/// That sentence leaves out reasons with less than this share of the wait.
const MINOR_PERCENT: u64 = 10;

#[derive(Clone, Copy)]
pub struct WaitWords<'a> {
    pub run: &'a Assessor<'a>,
    pub idle: Idle<'a>,
}

impl WaitWords<'_> {
    /// Gives the main reasons in order of time. Each has its length, unless one accounts for nearly all of the wait.
    pub(super) fn main_reasons(self, parts: &[Part<'_>]) -> Option<Phrase> {
        if let Some(deadlock) = self.deadlock() {
            return Some(deadlock);
        }
        let mut reasons = totals(parts.iter().map(|part| (part.length(), part.reason)));
        loop {
            // A restarted or extended lease is a reason only together with the absence of its holder.
            let needs_first = matches!(reasons[..], [(_, first @ Reason::Held(..)), (_, second), ..] if self.sequel(first, second).is_some());
            let (shortest, (length, _)) = reasons
                .iter()
                .enumerate()
                .skip(usize::from(needs_first))
                .min_by_key(|(_, (length, _))| *length)?;
            if reasons.len() == 1 || *length >= self.minor() {
                let sentence = self.enumeration(&reasons)?;
                let fewest = if needs_first { 2 } else { 1 };
                if reasons.len() == fewest || sentence.to_string().len() <= SENTENCE_MAX {
                    return Some(sentence);
                }
            }
            reasons.remove(shortest);
        }
    }

    /// Returns true if a main reason tells of a fault.
    pub(super) fn shows_fault(self, parts: &[Part<'_>]) -> bool {
        parts.iter().any(|part| part.reason.shows_fault() && part.length() >= self.minor())
    }

    fn minor(self) -> Span {
        self.idle.length().scaled(MINOR_PERCENT, 100)
    }

    fn enumeration(self, reasons: &[(Span, Reason<'_>)]) -> Option<Phrase> {
        let mut previous = None;
        let clauses = reasons.iter().map(|&(length, reason)| {
            let sequel = previous.replace(reason).and_then(|previous| self.sequel(previous, reason));
            let text = sequel.unwrap_or_else(|| self.text(reason));
            let is_nearly_all = length + self.minor() > self.idle.length();
            if is_nearly_all { text } else { text.then(&format!(" ({})", rounded_length(length))) }
        });
        let all = clauses.reduce(|all, next| all.join("; ", &next))?;
        // Lengths that stand beside the headline's have to add up to it.
        let rest = reasons.iter().fold(self.idle.length(), |rest, (length, _)| rest.saturating_sub(*length));
        let has_lengths = reasons.len() > 1 || rest >= self.minor();
        Some(if has_lengths && rest >= MOMENT {
            all.then(&format!("; other waits ({})", rounded_length(rest)))
        } else {
            all
        })
    }

    /// Returns fewer words for a reason about the same lease as the previous one.
    fn sequel(self, previous: Reason<'_>, reason: Reason<'_>) -> Option<Phrase> {
        let restart = |leader| {
            format!(
                "the new {} {} restarted it",
                leader_role(self.run.activity.topology),
                self.run.name(leader)
            )
        };
        let is_same_lease = previous.holder().is_some() && previous.holder() == reason.holder();
        Some(Phrase::words(match (previous, reason) {
            (Reason::LockDelay(_), Reason::LockDelayRestarted(leader)) => restart(leader),
            (_, Reason::Restarted { leader, .. }) if is_same_lease => restart(leader),
            (_, Reason::Held(_, _, Term::RenewedLate)) if is_same_lease => {
                "a late renewal extended it".to_owned()
            }
            (_, Reason::Held(_, _, Term::Stretched)) if is_same_lease => {
                "the server's wrong clock stretched it".to_owned()
            }
            (_, Reason::LockDelay(holder)) if previous.holder() == Some(holder) => {
                "a lock-delay followed".to_owned()
            }
            _ => return None,
        }))
    }

    fn deadlock(self) -> Option<Phrase> {
        let blocked = self.run.blocked(&self.idle);
        let mut workers: Vec<_> =
            blocked.chain[blocked.cycle?..].iter().map(|(_, wait)| wait.worker).collect();
        kernel::order::by_key(&mut workers, |worker| *worker);
        if let [only] = workers[..] {
            return Some(self.text(Reason::Blocked(only, Awaited::OwnLock)));
        }
        let names: Vec<_> = workers.into_iter().map(|worker| self.run.name(worker)).collect();
        Some(Phrase::by(&join_words(&names, "and"), "wait for each other's locks, a deadlock"))
    }

    pub fn text(self, reason: Reason<'_>) -> Phrase {
        let (run, lease) = (self.run, self.lease());
        let by = |process, rest: &str| Phrase::by(run.name(process), rest);
        let owner = |process| possessive(run.name(process));
        let (lock, service) = (lock_name(run.scenario, self.idle.lock), service_name(run.scenario));
        let role = leader_role(run.activity.topology);
        let new_leader = |leader, what: &str| {
            Phrase::words(format!("the new {role} {} had restarted {what}", run.name(leader)))
        };
        match reason {
            Reason::Held(worker, holder, term) => self.held(worker, holder, term),
            Reason::Restarted { holder, leader } => new_leader(leader, &format!("{} {lease}", owner(holder))),
            Reason::Blocked(worker, Awaited::OwnLock) => {
                by(worker, &format!("asked for {lock} while it held it, and waited for itself"))
            }
            Reason::Blocked(worker, Awaited::Release) => {
                by(worker, &format!("had acquired {lock} more often than it released it, and so kept it"))
            }
            Reason::Blocked(worker, awaited) => {
                by(worker, &format!("kept {lock} while it waited for {}", self.awaited(awaited)))
            }
            Reason::RowLocked(worker) => Phrase::of(run.name(worker), "open transaction kept the row locked"),
            Reason::LockDelay(worker) => {
                Phrase::words(format!("the lock-delay after {} lease kept the lock blocked", owner(worker)))
            }
            Reason::LockDelayRestarted(leader) => new_leader(leader, "the lock-delay"),
            Reason::LockDelayStretched(length) => Phrase::words(format!(
                "the server's slow clock stretched the lock-delay of {}",
                rounded_length(length)
            )),
            Reason::IdleLeader(Some(worker), stop) => {
                let state =
                    stop.map_or_else(|| "did not work".to_owned(), |stop| format!("was {}", stopped(stop)));
                by(worker, &format!("{state}, and only the worker on the leading server may work"))
            }
            Reason::IdleLeader(None, _) => Phrase::words("a server without a worker led"),
            Reason::Unconfirmed => {
                Phrase::words("attempts took the lock, got no confirmation in time, and released it")
            }
            Reason::NoLeader(None) => by_service(run.scenario, &format!("had no {role}")),
            Reason::NoLeader(Some((leader, crash))) => {
                let vacancy =
                    by(leader, &format!("went down at {}, and {service} had no {role}", instant(crash)));
                let Some(replicas) = run.scenario.lock.replicas() else { return vacancy };
                vacancy.then(&format!(
                    ": {} waits {} before a promotion",
                    run.scenario.lock.kind().phrases.promoter,
                    rounded_length(replicas.down_after)
                ))
            }
            Reason::NoMajority if run.activity.topology.shape.has_leader() => {
                by_service(run.scenario, &format!("lacked a {role} with a majority of its servers"))
            }
            Reason::NoMajority => by_service(run.scenario, "lacked a majority of its servers"),
            Reason::ServerStopped(server, stop) if run.scenario.lock.is_queue() => {
                by(server, &format!("was {}", stopped(stop)))
            }
            Reason::ServerStopped(server, stop) => {
                let role = if run.activity.topology.only_server().is_some() { "lock server" } else { role };
                Phrase::words(format!("the {role} {} was {}", run.name(server), stopped(stop)))
            }
            Reason::DiskStalled(server) => {
                Phrase::words(format!("the disk of the {role} {} stalled", run.name(server)))
            }
            Reason::WaiterStopped(process, stop) => {
                by(process, &format!("was {} and could not take {lock}", stopped(stop)))
            }
            Reason::CutOff(worker) => by(worker, &format!("could not reach {service}")),
            Reason::AnswersTooSlow(worker, timeout) => Phrase::words(format!(
                "each answer from {service} took longer than {} timeout of {}",
                owner(worker),
                rounded_length(timeout)
            )),
            Reason::Restarts(worker) => {
                by(worker, &format!("was restarting, and had not asked for {lock} again"))
            }
            Reason::AwaitsJob { worker, store } => {
                by(worker, &format!("waited for the job in {} to be queued", run.name(store)))
            }
            Reason::NoWaiter => Phrase::words(format!("no worker was waiting for {lock}")),
            Reason::Overdue(worker) => {
                Phrase::of(run.name(worker), format!("{lease} had run out, but {service} had not removed it"))
            }
            Reason::WaitsOut { worker, holder } => {
                let whose = if worker == holder { "its old".to_owned() } else { owner(holder) };
                by(worker, &format!("waited until {whose} lease was over by its own count"))
            }
            Reason::KeysLeft(worker) => by(worker, "got no majority while some servers still had a key"),
            Reason::Poll(worker) => by(worker, "waited for its next poll"),
            Reason::Reconnect(worker) => by(worker, "waited to try again after a failed connection"),
            Reason::Answer(worker) => by(worker, &format!("waited for an answer from {service}")),
            Reason::Unknown => Phrase::words("the run shows no reason for this time"),
        }
    }

    /// Returns the texts for a picture, the longer one first.
    pub fn labels(self, reason: Reason<'_>) -> [String; 2] {
        let (run, lease) = (self.run, self.lease());
        let by = |process, rest: &str| format!("{} {rest}", run.name(process));
        let of = |process, rest: &str| format!("{} {rest}", possessive(run.name(process)));
        let (long, short) = match reason {
            Reason::Held(worker, Holder::Unaware, _) => {
                (by(worker, &format!("does not know of its {lease}")), lease)
            }
            Reason::Held(worker, _, Term::Runs | Term::OutlastsRun(_)) => {
                (of(worker, &format!("{lease} still runs")), lease)
            }
            Reason::Held(worker, _, Term::Renewed) => {
                (of(worker, &format!("{lease} is still renewed")), "renewed")
            }
            Reason::Held(worker, _, Term::RenewedLate) => (of(worker, "late renewal"), "renewed"),
            Reason::Held(worker, _, Term::Minimum) => (of(worker, "minimum time"), "minimum"),
            Reason::Unconfirmed => ("grants without a confirmation".to_owned(), "unconfirmed"),
            Reason::Held(worker, _, Term::Stretched) => {
                (format!("a wrong clock stretches {}", of(worker, lease)), "stretched")
            }
            Reason::LockDelayStretched(_) => ("a slow clock stretches the lock-delay".to_owned(), "delay"),
            Reason::Held(worker, _, Term::NoExpiry) => (of(worker, "lock has no expiry"), "no expiry"),
            Reason::Held(worker, _, Term::Connection | Term::SilentConnection) => {
                (of(worker, "connection keeps the lock"), "connection")
            }
            Reason::Restarted { leader, .. } => (by(leader, "has restarted the lease"), "restarted"),
            Reason::Blocked(worker, Awaited::Release) => (by(worker, "lacks a release"), "no release"),
            Reason::Blocked(worker, awaited) => {
                (by(worker, &format!("waits for {}", self.awaited(awaited))), "blocked")
            }
            Reason::RowLocked(worker) => (by(worker, "has the row lock"), "row lock"),
            Reason::LockDelay(_) => ("lock-delay".to_owned(), "delay"),
            Reason::LockDelayRestarted(leader) => (by(leader, "has restarted the lock-delay"), "restarted"),
            Reason::IdleLeader(..) => ("only the leader's worker may work".to_owned(), "idle leader"),
            Reason::NoLeader(_) => (format!("no {}", leader_role(run.activity.topology)), "failover"),
            Reason::NoMajority => ("no majority of servers".to_owned(), "no majority"),
            Reason::ServerStopped(process, stop) | Reason::WaiterStopped(process, stop) => {
                (by(process, &format!("is {}", stopped(stop))), stopped(stop))
            }
            Reason::DiskStalled(server) => (of(server, "disk stalls"), "disk"),
            Reason::CutOff(worker) => {
                (by(worker, &format!("cannot reach {}", service_name(run.scenario))), "cut off")
            }
            Reason::AnswersTooSlow(worker, _) => (of(worker, "requests time out"), "timeouts"),
            Reason::Restarts(worker) => (by(worker, "restarts"), "restart"),
            Reason::AwaitsJob { worker, .. } => (by(worker, "waits for the job"), "no job"),
            Reason::NoWaiter => ("no worker asks".to_owned(), "no worker"),
            Reason::Overdue(worker) => (of(worker, &format!("{lease} is not removed yet")), "overdue"),
            Reason::WaitsOut { worker, .. } => (by(worker, "waits out the lease"), "old lease"),
            Reason::KeysLeft(_) => ("keys are left on some servers".to_owned(), "keys left"),
            Reason::Poll(worker) => (of(worker, "next poll"), "poll"),
            Reason::Reconnect(worker) => (by(worker, "waits to reconnect"), "retry"),
            Reason::Answer(worker) => (by(worker, "waits for an answer"), "request"),
            Reason::Unknown => ("reason unknown".to_owned(), "unknown"),
        };
        [long, short.to_owned()]
    }

    fn held(self, worker: ProcessId, holder: Holder, term: Term) -> Phrase {
        let state = match holder {
            Holder::Paused => "was paused",
            Holder::Crashed => "had crashed",
            Holder::Unaware => "had not learned of its grant",
            Holder::InJeopardy => "had suspended its work",
            Holder::GaveUp => "had given up",
            Holder::Released => "had asked for a release",
            Holder::Ended => "had ended its program without a release",
        };
        let lease = self.lease();
        let lasts = match term {
            Term::Runs | Term::OutlastsRun(_) if self.run.scenario.lock.is_queue() => {
                "but its delivery had not timed out".to_owned()
            }
            Term::Runs => "but its lease still ran".to_owned(),
            Term::Renewed => format!("but {} kept renewing its {lease}", self.renewer(worker)),
            Term::OutlastsRun(length) => format!("but its lease of {} still ran", rounded_length(length)),
            Term::RenewedLate => format!("but a late renewal had extended its {lease}"),
            Term::Stretched => format!("and the server's wrong clock stretched its {lease}"),
            Term::Minimum => "but the lock stayed taken for its minimum time".to_owned(),
            Term::NoExpiry => "and its lock has no expiry".to_owned(),
            Term::Connection => "but the server kept the connection with its lock open".to_owned(),
            Term::SilentConnection => {
                let limit = self.run.scenario.longest_silence();
                let is_idle_timeout = self.run.scenario.lock.timer(LockKey::IDLE_TIMEOUT) == Some(limit);
                let by = if is_idle_timeout { "the idle timeout" } else { "TCP keepalive" };
                format!(
                    "but its connection kept the lock: {by} closes it after {} of silence",
                    rounded_length(limit)
                )
            }
        };
        Phrase::by(self.run.name(worker), format!("{state}, {lasts}"))
    }

    fn renewer(self, worker: ProcessId) -> &'static str {
        if self.run.activity.topology.sidecar_of(worker).is_some() { "its sidecar" } else { "the client" }
    }

    fn lease(self) -> &'static str {
        if self.run.scenario.lock.is_queue() { "delivery" } else { "lease" }
    }

    fn awaited(self, awaited: Awaited<'_>) -> String {
        match awaited {
            Awaited::Lock(lock) => lock_name(self.run.scenario, lock),
            Awaited::Store(store) => self.run.name(store).to_owned(),
            Awaited::OwnLock => "itself".to_owned(),
            Awaited::Release => "a release".to_owned(),
        }
    }
}

const fn stopped(stop: Stop) -> &'static str {
    match stop {
        Stop::Paused => "paused",
        Stop::Down => "down",
    }
}
