//! Says what a fault does to its target, where that links it to the changed grants and writes.

use document::model::{Client, Fault, FaultKind, Shape};
use document::text::possessive;
use kernel::ProcessId;

use super::course::{Change, What};
use crate::explain::Explainer;
use crate::judge::facts::{Block, Ending, FaultTarget, IncidentKind, LeaseFate, Succession, leader_change};
use crate::words::phrases::{instant, length, plural};
use crate::words::sentence::Phrase;
use crate::world::topology::Group;

impl Explainer<'_> {
    /// Says who followed the leader that a fault hit, and what became of the first lease.
    pub(super) fn failover_text(&self, block: &Block) -> Option<Phrase> {
        let failover = leader_change(self.facts, self.topology, block)?;
        let Some((next, since)) = failover.successor else {
            return Some(match self.topology.only_server() {
                Some(only) => Phrase::by(self.name(only), "stays down until the run ends"),
                None => Phrase::words("no server takes over before the run ends"),
            });
        };
        let verb = match failover.how {
            Succession::Election => "is elected",
            Succession::Promotion => "is promoted",
            Succession::Restart => "is back",
        };
        let text =
            Phrase::by(self.name(next), format!("{verb} after {}", length(since.since(failover.from))));
        let Some(&(lease, fate)) = failover.leases.first() else {
            let last = self.facts.leases.iter().rfind(|lease| lease.granted < since);
            let delay = last.and_then(|lease| self.facts.lock_delay(lease, self.scenario, self.topology));
            let is_delayed = delay.is_some_and(|delay| (delay.from..delay.until).contains(&since));
            return Some(text.then(if is_delayed { ", during the lock-delay" } else { "" }));
        };
        let lease = &self.facts.leases[lease];
        let lease = format!("{} {}", possessive(self.name(lease.worker)), lease.noun());
        Some(text.then(&match fate {
            LeaseFate::Restarted => format!(" and restarts {lease}"),
            LeaseFate::Kept => format!(" and keeps {lease}"),
            LeaseFate::Lost => format!(" without {lease}"),
            LeaseFate::Expired => format!(", when {lease} has expired"),
        }))
    }

    /// Returns the effect of a fault that changes no leader and blocks no store.
    pub(super) fn direct_effect(&self, block: &Block, changes: &[Change]) -> Option<Phrase> {
        self.outage(block)
            .or_else(|| self.unknown_grant(block))
            .or_else(|| self.restart(block, changes))
            .or_else(|| self.drift(block, changes))
    }

    /// Returns true if a fault stops one of two processes, or the messages between them.
    fn separates(&self, block: &Block, one: ProcessId, other: ProcessId) -> bool {
        let FaultTarget::Links(links) = &block.target else {
            return self.kind(block).stops_processes()
                && (self.affects(block, one) || self.affects(block, other));
        };
        let [one, other] = [one, other].map(|process| self.topology.host_of(process));
        self.kind(block) == FaultKind::Partition
            && (links.contains(&(one, other)) || links.contains(&(other, one)))
    }

    /// Says that the only server is out of reach, or that the fault leaves too few servers for a quorum.
    fn outage(&self, block: &Block) -> Option<Phrase> {
        let members = |group| self.topology.group(group).map(|member| member.process);
        if let Some(only) = self.topology.only_server() {
            let is_silent = members(Group::Workers).all(|worker| self.separates(block, only, worker));
            return (is_silent && self.affects(block, only))
                .then(|| Phrase::words("no worker reaches the lock service meanwhile"));
        }
        let servers = || members(Group::LockService);
        let quorum = match self.topology.shape {
            Shape::ReplicatedLog { .. } => servers().count() / 2 + 1,
            Shape::IndependentMajority => self.scenario.lock.grant_quorum(),
            Shape::PrimaryWithReplicas | Shape::SingleRecord | Shape::NoService => return None,
        };
        // Independent servers are asked by the workers.
        let askers = if self.topology.shape.has_leader() { Group::LockService } else { Group::Workers };
        let has_quorum = |faults: &[&Block]| {
            let reaches = |asker, server| {
                !faults
                    .iter()
                    .any(|fault| self.affects(fault, server) && self.separates(fault, asker, server))
            };
            members(askers).any(|asker| servers().filter(|server| reaches(asker, *server)).count() >= quorum)
        };
        let lasts = |fault: &Block, at| fault.from <= at && fault.until.is_none_or(|until| at < until);
        let mut starts = self.facts.blocks.iter().map(|fault| fault.from).filter(|at| lasts(block, *at));
        let lost = starts.find(|at| {
            let mut faults: Vec<&Block> =
                self.facts.blocks.iter().filter(|fault| lasts(fault, *at)).collect();
            let is_lost = !has_quorum(&faults);
            faults.retain(|fault| fault.fault != block.fault);
            is_lost && has_quorum(&faults)
        })?;
        let what = if askers == Group::Workers {
            "no worker reaches a quorum of servers"
        } else {
            "the lock service loses its quorum"
        };
        Some(Phrase::words(format!("{what} at {}", instant(lost))))
    }

    /// Says that a worker repeats a request to a store that the fault keeps from answering.
    pub(super) fn unanswered(&self, block: &Block) -> Option<Phrase> {
        let waits = self.facts.store_waits.iter().filter(|wait| {
            self.affects(block, wait.store)
                && self.separates(block, wait.worker, wait.store)
                && block.overlaps(wait.from, wait.until.unwrap_or(self.activity.end))
        });
        let counted = waits.map(|wait| (wait, self.facts.applied_retries(wait).count() as u64));
        let (wait, applied) = counted.rev().max_by_key(|(_, applied)| *applied)?;
        let [worker, store] = [wait.worker, wait.store].map(|process| self.name(process));
        Some(Phrase::by(
            worker,
            if applied == 0 {
                format!("waits for an answer from {store} from {} on", instant(wait.from))
            } else {
                format!(
                    "gets no answer and sends {} that {store} applies too",
                    plural(applied, "retry", "retries")
                )
            },
        ))
    }

    /// Says that the fault keeps a worker from learning of its grant.
    fn unknown_grant(&self, block: &Block) -> Option<Phrase> {
        let lease = self.facts.leases.iter().find(|lease| {
            let mut servers = self.topology.group(Group::LockService);
            // The request of a crashed worker can keep its place in the queue.
            let is_orphaned = self.kind(block).is_crash()
                && self.affects(block, lease.worker)
                && block.from < lease.granted
                && self.facts.beliefs.iter().all(|hold| {
                    hold.worker != lease.worker || !(block.from..lease.granted).contains(&hold.from)
                });
            lease.beliefs.is_empty()
                && (is_orphaned || block.overlaps(lease.granted, lease.granted))
                && servers.all(|server| self.separates(block, lease.worker, server.process))
        })?;
        Some(Phrase::by(
            self.name(lease.worker),
            format!("never learns of its grant at {}", instant(lease.granted)),
        ))
    }

    /// Says that a crashed worker starts again, if it then does something else than without the crash.
    fn restart(&self, block: &Block, changes: &[Change]) -> Option<Phrase> {
        let restart = self.facts.incidents.iter().find(|incident| {
            incident.what == IncidentKind::Restarted
                && Some(incident.at) == block.until
                && self.affects(block, incident.process)
        })?;
        let mut entries = changes.iter().filter_map(|change| change.with());
        let acts = entries.any(|entry| entry.worker == restart.process && entry.at >= restart.at);
        (acts && self.kind(block).is_crash()).then(|| {
            Phrase::by(self.name(restart.process), format!("starts over at {}", instant(restart.at)))
        })
    }

    /// Says what the drift of a worker's clock does to its timers.
    fn drift(&self, block: &Block, changes: &[Change]) -> Option<Phrase> {
        let id = &*self.topology.faults[usize::from(block.fault.0)].id;
        let Fault::ClockDrift(drift) = self.scenario.fault.iter().find(|fault| fault.id() == id)? else {
            return None;
        };
        let worker =
            self.topology.group(Group::Workers).find(|worker| self.affects(block, worker.process))?;
        if drift.ppm > 0 {
            return Some(Phrase::of(&worker.name, "timers fire early"));
        }
        self.late_renewal(block, changes).or_else(|| Some(Phrase::of(&worker.name, "timers fire late")))
    }

    /// Says that a running holder loses its lease because its clock is slow.
    fn late_renewal(&self, block: &Block, changes: &[Change]) -> Option<Phrase> {
        let end = changes.iter().filter_map(|change| change.with()).find(|entry| {
            matches!(entry.what, What::LeaseEnded(Ending::Expired | Ending::Replaced))
                && self.affects(block, entry.worker)
        })?;
        let lease =
            self.facts.leases.iter().rfind(|lease| lease.worker == end.worker && lease.granted < end.at)?;
        let last = lease.deadlines.last()?;
        let mut faults = self.facts.blocks.iter().filter(|fault| fault.overlaps(last.set, end.at));
        let could_renew = !faults.any(|fault| self.separates(fault, end.worker, last.server));
        let still_holds = self.facts.beliefs[*lease.beliefs.last()?].ended.is_none_or(|(at, _)| at >= end.at);
        let worker = self.scenario.worker.iter().find(|worker| worker.name == self.name(end.worker))?;
        let client = Client::of(self.scenario, worker);
        let renews =
            client.renews && client.renew.max_duration.is_none_or(|most| end.at < lease.granted + most.0);
        (could_renew && still_holds && renews)
            .then(|| Phrase::by(&worker.name, "renews too late by its slow clock"))
    }
}
