//! Says what kept the workers out during a time without work.

use document::limits::DURATION_MAX;
use document::model::{FaultKind, Lock, Pooler};
use document::text::{join_words, rounded_length};
use kernel::{ProcessId, SimTime};

use crate::judge::assessment::{Assessor, Blocked, Idle};
use crate::judge::facts::{Block, Deadline, DeadlineBy, Ending, FaultTarget};
use crate::judge::verdict::{Activity, Awaited};
use crate::words::phrases::{instant, lock_name};
use crate::words::sentence::Phrase;
use crate::world::topology::Group;

impl<'a> Assessor<'a> {
    /// Gives the [reason](Self::reason) for the longest time without work.
    pub(in crate::words) fn longest_obstacle(&self) -> Option<Phrase> {
        self.reason(self.longest()?)
    }

    /// Describes the holders that were blocked. Without any, describes the grant that kept the workers out, if that
    /// exceeds the goal for a takeover.
    pub(super) fn reason(&self, idle: &Idle<'a>) -> Option<Phrase> {
        let blocked = self.blocked_text(&self.blocked(idle));
        if blocked.is_some() || idle.length() <= self.scenario.takeover_goal() {
            return blocked;
        }
        if self.is_service_stopped(idle.middle()) {
            return None;
        }
        self.obstacle(idle).or_else(|| self.failed_acquisitions(idle))
    }

    /// Counts the grants of an idle period that their workers took for failures and released.
    fn failed_acquisitions(&self, idle: &Idle<'_>) -> Option<Phrase> {
        let leases = self.activity.facts.leases.iter().filter(|lease| *lease.lock == *idle.lock);
        let unused = leases
            .filter(|lease| lease.beliefs.is_empty() && (idle.from..idle.until).contains(&lease.granted));
        let count = unused.filter(|lease| matches!(lease.ended, Some((_, Ending::Released)))).count();
        (count > 1).then(|| {
            Phrase::words(format!("{count} attempts got the lock, but no confirmation, and released it"))
        })
    }

    /// Returns true if a fault stops all servers of the lock service at an instant. No grant could have ended then.
    fn is_service_stopped(&self, at: SimTime) -> bool {
        let Activity { facts, topology, .. } = &self.activity;
        let stops = |block: &Block| topology.fault(block.fault).kind.stops_processes();
        topology
            .group(Group::LockService)
            .all(|server| facts.blocks_at(server.process, server.host, at, at).any(stops))
    }

    /// Describes the grant that kept the workers out for most of an idle period.
    fn obstacle(&self, idle: &Idle<'_>) -> Option<Phrase> {
        let facts = self.activity.facts;
        let middle = idle.middle();
        let lease = &facts.leases[facts.newest_lease(idle.lock, middle)?];
        let deadline = lease.deadlines.iter().rfind(|deadline| deadline.set < idle.until);
        // Many short grants can follow each other. None of them is the obstacle then.
        let held = lease.end(idle.until).map_or(idle.until, |(at, _)| at).since(lease.granted.max(idle.from));
        if held <= idle.length().scaled(1, 2) {
            return None;
        }
        let (name, absent) = (self.name(lease.worker), self.activity.absences.get(&lease.worker));
        // A single late renewal is that of a holder that has resumed.
        let is_renewed = lease
            .deadlines
            .iter()
            .any(|one| one.by == DeadlineBy::Renewal && idle.from < one.set && one.set <= middle);
        let in_force =
            lease.deadlines.iter().rfind(|deadline| deadline.set <= middle && middle < deadline.until);
        let lasts = match deadline {
            Some(last) if facts.late_renewal(lease) == Some(last) => {
                format!("lasts until {}, because of a late renewal", instant(last.until))
            }
            Some(last) if is_renewed && last.set > middle && last.by == DeadlineBy::Renewal => {
                "is still renewed".to_owned()
            }
            // A new leader has changed the deadline, which its step says.
            Some(last) if !matches!(last.by, DeadlineBy::Grant | DeadlineBy::Renewal | DeadlineBy::Date) => {
                return None;
            }
            Some(last) if last.until.since(last.set) < DURATION_MAX => {
                let Deadline { set, until, .. } = in_force.unwrap_or(last);
                format!("lasts {}", rounded_length(until.since(*set)))
            }
            Some(_) | None => self.without_expiry(lease.worker, middle)?,
        };
        let lock = if lease.beliefs.is_empty() {
            Phrase::of(name, format!("lock, of which {name} never learned,"))
        } else if self.crash_of(lease.worker, lease.granted, middle).is_some() {
            Phrase::words(format!("the lock of the crashed {name}"))
        } else if absent.is_some_and(|absent| absent.is_inactive_at(middle) && !absent.is_gone_at(middle)) {
            Phrase::words(format!("the lock of the paused {name}"))
        } else {
            Phrase::of(name, "lock")
        };
        Some(lock.then(" ").then(&lasts))
    }

    /// Says how long a lock without a deadline lasts; `None` if a timeout of its connection can end it.
    fn without_expiry(&self, holder: ProcessId, at: SimTime) -> Option<String> {
        if let Some(limit) = self.silence_limit(holder, at) {
            return Some(format!("lasts as long as its connection{limit}"));
        }
        let has_timeout =
            matches!(&self.scenario.lock, Lock::PostgresAdvisory(server) if server.idle_timeout.is_some());
        (!has_timeout).then(|| "has no expiry".to_owned())
    }

    /// Names, in parentheses, what closes the connection of a holder whose host does not answer at this instant.
    pub(in crate::words) fn silence_limit(&self, holder: ProcessId, at: SimTime) -> Option<String> {
        let Lock::PostgresAdvisory(server) = &self.scenario.lock else { return None };
        let Activity { facts, topology, .. } = &self.activity;
        let silences = |block: &Block| {
            let kind = topology.fault(block.fault).kind;
            match &block.target {
                FaultTarget::Links(_) => {
                    kind == FaultKind::Partition
                        && topology
                            .only_server()
                            .is_some_and(|only| block.affects(only, topology.host_of(only)))
                }
                // A crash that closes the connection frees the lock at once.
                _ => kind.is_crash() || kind == FaultKind::Suspend,
            }
        };
        let is_silent = facts.blocks_at(holder, topology.host_of(holder), at, at).any(silences);
        if !is_silent || server.pooler == Pooler::Transaction {
            return None;
        }
        let limit = self.scenario.longest_silence();
        let by =
            if server.effective_idle_timeout() == Some(limit) { "the idle timeout" } else { "TCP keepalive" };
        Some(format!(" ({by} closes it after {} of silence)", rounded_length(limit)))
    }

    /// Names the workers of a deadlock, or says what the first holder waits for.
    pub(in crate::words) fn blocked_text(&self, blocked: &Blocked<'_>) -> Option<Phrase> {
        let (lock, wait) = blocked.chain.first()?;
        let (name, lock) = (self.name(wait.worker), lock_name(self.scenario, lock));
        Some(match (blocked.cycle, wait.awaited) {
            (Some(first), _) => {
                let mut workers: Vec<_> =
                    blocked.chain[first..].iter().map(|(_, wait)| wait.worker).collect();
                kernel::order::by_key(&mut workers, |worker| *worker);
                let names: Vec<_> = workers.into_iter().map(|worker| self.name(worker).to_owned()).collect();
                Phrase::by(&join_words(&names, "and"), "wait for each other's locks, a deadlock")
            }
            (None, Awaited::Lock(next)) => Phrase::by(
                name,
                format!("keeps {lock} while it waits for {}", lock_name(self.scenario, next)),
            ),
            (None, Awaited::Store(store)) => {
                Phrase::by(name, format!("keeps {lock} while it waits for {}", self.name(store)))
            }
        })
    }
}
