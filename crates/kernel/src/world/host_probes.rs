//! Probes of a host: how a process learns that a peer's host is unreachable, whatever the peer does.
//!
//! A connection with one of the numbers of [`Plan::probe_hosts`](crate::Plan::probe_hosts) leads to the peer's host
//! and not to the peer. It outlives the peer, and only unanswered probes close it.
//!
//! Only a fault makes a host that has answered fall silent. So after an answer, no probe is queued until a fault
//! begins. The probes then continue in their old rhythm.
//!
//! A question to one of the [`monitors`](super::monitors) is a single probe.

use super::{Payload, World};
use crate::linear::keep_order;
use crate::plan::{HostId, ProcessId};
use crate::queue::Rank;
use crate::{Keepalive, Machine, Mono, RecordId, SimTime};

/// Series of probes from a process to the host of its peer.
#[derive(Clone, Copy, Debug)]
pub(super) struct HostProbe {
    id: u32,
    owner: ProcessId,
    peer: ProcessId,
    number: u64,
    keepalive: Keepalive,
    /// Time of the next probe, on the monotonic clock of the owner's host.
    due: Mono,
    /// True time of the queue entry. `None`: the probes rest.
    queued: Option<SimTime>,
    /// Number of consecutive unanswered probes.
    missed: u32,
    /// Record of the input that started the probes.
    cause: RecordId,
}

impl<M: Machine> World<M> {
    pub(super) fn leads_to_host(&self, peer: ProcessId, number: u64) -> bool {
        self.static_plan.host_connections.contains(&number) || self.monitors.is_question((peer, number))
    }

    pub(super) fn start_host_probes(
        &mut self,
        owner: ProcessId,
        (peer, number): (ProcessId, u64),
        keepalive: Keepalive,
        cause: RecordId,
    ) {
        // A repeated question does not postpone the answer to an earlier one.
        if !self.monitors.is_question((peer, number)) {
            self.stop_host_probes(owner, (peer, number));
        }
        let (id, due) = (self.next_end, self.mono_of(owner) + keepalive.idle);
        self.next_end += 1;
        self.host_probes.push(HostProbe {
            id,
            owner,
            peer,
            number,
            keepalive,
            due,
            queued: None,
            missed: 0,
            cause,
        });
        self.queue_host_probe(self.host_probes.len() - 1);
    }

    pub(super) fn stop_host_probes(&mut self, owner: ProcessId, connection: (ProcessId, u64)) {
        self.remove_host_probes(owner, &|probe| (probe.peer, probe.number) == connection);
    }

    pub(super) fn remove_host_probes(&mut self, owner: ProcessId, is_removed: &dyn Fn(&HostProbe) -> bool) {
        let now = self.now;
        self.host_probes.retain(|probe| {
            let removed = probe.owner == owner && is_removed(probe);
            if let Some(at) = probe.queued.filter(|_| removed) {
                keep_order(at, now);
            }
            !removed
        });
    }

    fn queue_host_probe(&mut self, place: usize) {
        let HostProbe { id, owner, due, .. } = self.host_probes[place];
        let at = self.hosts[self.host_of(owner).index()].clock.segment().when_mono(due).max(self.now);
        self.host_probes[place].queued = Some(at);
        if at < SimTime::NEVER {
            self.schedule(at, Rank::Other, Payload::Probe(id));
        }
    }

    /// Continues the resting probes, because a fault begins.
    pub(super) fn wake_host_probes(&mut self) {
        for place in 0..self.host_probes.len() {
            let HostProbe { owner, due, keepalive, queued, .. } = self.host_probes[place];
            if queued.is_none() {
                self.host_probes_timed.happens(self.now);
                let skipped = (self.mono_of(owner) + keepalive.idle).since(due).div_floor(keepalive.idle);
                self.host_probes[place].due = due + keepalive.idle.times(skipped);
                self.queue_host_probe(place);
            }
        }
    }

    /// Schedules the probes from a host again after its clocks changed.
    pub(super) fn requeue_host_probes(&mut self, host: HostId) {
        for place in 0..self.host_probes.len() {
            let HostProbe { owner, queued, .. } = self.host_probes[place];
            if self.host_of(owner) == host {
                self.host_probes_timed.happens(self.now);
                if queued.is_some() {
                    self.queue_host_probe(place);
                }
            }
        }
    }

    /// Sends a probe if one is due, and closes the connection after too many unanswered probes.
    pub(super) fn probe_peers_host(&mut self, id: u32) {
        let is_due = |probe: &HostProbe| probe.id == id && probe.queued == Some(self.now);
        let Some(place) = self.host_probes.iter().position(is_due) else { return };
        let HostProbe { owner, peer, number, keepalive, due, missed, cause, .. } = self.host_probes[place];
        self.used(owner);
        self.used(peer);
        if self.mono_of(owner) < due {
            return; // The owner's host is suspended.
        }
        if self.monitors.is_question((peer, number)) {
            self.host_probes.remove(place);
            if self.monitor_confirms(owner, (peer, number)) {
                self.report_closed(owner, (peer, number), keepalive, cause);
            }
            return;
        }
        if missed >= keepalive.count {
            self.host_probes.remove(place);
            return self.report_closed(owner, (peer, number), keepalive, cause);
        }
        let is_direct = self.answers(owner, peer, keepalive);
        let relays = &self.static_plan.probe_relays;
        let is_answered = is_direct
            || relays
                .iter()
                .any(|&relay| self.answers(owner, relay, keepalive) && self.answers(relay, peer, keepalive));
        let probe = &mut self.host_probes[place];
        (probe.due, probe.missed) =
            if is_answered { (due + keepalive.idle, 0) } else { (due + keepalive.interval, missed + 1) };
        probe.queued = None;
        if !is_direct {
            self.queue_host_probe(place);
        }
    }

    /// Returns true if the host of `to` answers the host of `from` in the time from the first probe to the last.
    fn answers(&self, from: ProcessId, to: ProcessId, keepalive: Keepalive) -> bool {
        self.used(to);
        let (here, there) = (self.host_of(from), self.host_of(to));
        self.can_deliver(here, there)
            && self.can_deliver(there, here)
            && self.host_is_up(to)
            && self.links.flush_time(here, there) + self.links.flush_time(there, here)
                < keepalive.interval.times(keepalive.count.saturating_sub(1).into())
    }
}
