//! Connections: how a process learns that a peer is gone.
//!
//! Each process has its own end of a connection ([`Outbox::connect`](crate::Outbox::connect)).
//! Messages on a connection are ordinary messages. A process learns that the other end is gone only
//! when its host's network stack detects it. Either the peer's host closes the connections of a
//! dead process (FIN), or it no longer knows the connection (RST), or no host answers the keepalive
//! probes. Hosts answer, not processes, so a paused process keeps its connections.

use super::{Payload, World};
use crate::linear::keep_order;
use crate::plan::{HostId, ProcessId};
use crate::process::Pending;
use crate::queue::Rank;
use crate::{Health, Input, InputKind, Keepalive, Machine, Mono, RecordId, SimTime, Span, Trace};

/// Incarnation that no process ever reaches. Marks an end whose other end is gone, but whose close
/// notification was lost.
const NO_INCARNATION: u32 = u32::MAX;

/// One end of a connection, as stored by its owner's host.
#[derive(Clone, Copy, Debug)]
pub(super) struct End {
    id: u32,
    owner: ProcessId,
    peer: ProcessId,
    /// Incarnation of the peer that has the other end.
    incarnation: u32,
    number: u64,
    keepalive: Keepalive,
    /// Time of the next probe: on the monotonic clock of the owner's host, and as true time of the
    /// queue entry.
    due: Mono,
    queued: SimTime,
    /// Number of consecutive unanswered probes.
    missed: u32,
    /// A close notification is on its way, or waits in the owner's inbox.
    closing: bool,
    /// Time until which the peer's host retransmits a close notification that a partition holds up.
    retransmitted_until: Option<SimTime>,
    /// Record of the input that opened the connection.
    cause: RecordId,
}

/// Response of the peer's host to a probe.
enum Answer {
    Alive,
    Reset,
    Silence,
}

impl<M: Machine> World<M> {
    /// Opens an end to incarnation `incarnation` of the peer. If that incarnation is already gone, the
    /// first probe detects it.
    pub(super) fn connect(
        &mut self,
        owner: ProcessId,
        (peer, incarnation, number): (ProcessId, u32, u64),
        keepalive: Keepalive,
        cause: RecordId,
    ) {
        self.remove_ends(owner, |end| (end.peer, end.number) == (peer, number));
        if self.leads_to_host(peer, number) {
            return self.start_host_probes(owner, (peer, number), keepalive, cause);
        }
        self.add_end(owner, (peer, incarnation, number), keepalive, cause);
        self.queue_probe(self.ends.len() - 1);
    }

    /// Tells `owner` that a connection is closed of which it has no end.
    pub(super) fn report_closed(
        &mut self,
        owner: ProcessId,
        (peer, number): (ProcessId, u64),
        keepalive: Keepalive,
        cause: RecordId,
    ) {
        self.add_end(owner, (peer, NO_INCARNATION, number), keepalive, cause);
        self.schedule_close(self.ends.len() - 1, self.now, cause);
    }

    fn add_end(
        &mut self,
        owner: ProcessId,
        (peer, incarnation, number): (ProcessId, u32, u64),
        keepalive: Keepalive,
        cause: RecordId,
    ) {
        let id = self.next_end;
        self.next_end += 1;
        let mono = self.mono_of(owner);
        let due =
            if self.processes[peer.index()].is_current(incarnation) { mono + keepalive.idle } else { mono };
        let queued = SimTime::NEVER;
        self.ends.push(End {
            id,
            owner,
            peer,
            incarnation,
            number,
            keepalive,
            due,
            queued,
            missed: 0,
            closing: false,
            retransmitted_until: None,
            cause,
        });
    }

    /// Closes an end and notifies the peer.
    pub(super) fn disconnect(&mut self, owner: ProcessId, peer: ProcessId, number: u64, cause: RecordId) {
        self.remove_ends(owner, |end| (end.peer, end.number) == (peer, number));
        if self.leads_to_host(peer, number) {
            return self.stop_host_probes(owner, (peer, number));
        }
        let incarnation = self.processes[owner.index()].incarnation;
        let limit = self.static_plan.close_retransmission;
        self.notify_peers_of_close(owner, incarnation, Some(number), limit, cause);
    }

    /// Removes the connections of a process that died in incarnation `incarnation`. If its host is still
    /// up, the host notifies the peers.
    pub(super) fn close_connections_of(&mut self, process: ProcessId, incarnation: u32, cause: RecordId) {
        self.remove_ends(process, |_| true);
        if self.host_is_up(process) {
            self.notify_peers_of_close(process, incarnation, None, Span::ZERO, cause);
        } else {
            // The host forgets what it was retransmitting.
            for end in self.ends.iter_mut().filter(|end| end.peer == process) {
                end.retransmitted_until = None;
            }
        }
    }

    /// Notifies the other ends of this incarnation's connections, if the links carry anything now, or again
    /// within `limit`.
    fn notify_peers_of_close(
        &mut self,
        peer: ProcessId,
        incarnation: u32,
        number: Option<u64>,
        limit: Span,
        cause: RecordId,
    ) {
        for place in 0..self.ends.len() {
            let end = self.ends[place];
            if (end.peer, end.incarnation) == (peer, incarnation)
                && number.is_none_or(|number| number == end.number)
            {
                let (here, there) = (self.host_of(peer), self.host_of(end.owner));
                self.used(end.owner);
                if self.can_deliver(here, there) {
                    self.schedule_close(place, self.now + self.links.flush_time(here, there), cause);
                } else {
                    self.ends[place].incarnation = NO_INCARNATION;
                    if limit > Span::ZERO {
                        self.ends[place].retransmitted_until = Some(self.now + limit);
                        self.await_end_of_partition(place, cause);
                    }
                }
            }
        }
    }

    /// Schedules a close notification again for the end of the partition, unless its host gives up before.
    fn await_end_of_partition(&mut self, place: usize, cause: RecordId) {
        let End { id, owner, peer, retransmitted_until, .. } = self.ends[place];
        let healed = self.links.healed_at(self.host_of(peer), self.host_of(owner), None, self.now);
        if let (Some(healed), Some(until)) = (healed, retransmitted_until)
            && self.now < healed
            && healed < until
        {
            self.schedule(healed, Rank::Other, Payload::RetransmitClose(id, cause));
        }
    }

    /// Sends a close notification again, if keepalive has not closed the connection and the peer's host is still up.
    pub(super) fn retransmit_close(&mut self, id: u32, cause: RecordId) {
        let Some(place) = self.ends.iter().position(|end| end.id == id) else { return };
        let End { owner, peer, retransmitted_until, .. } = self.ends[place];
        self.used(owner);
        self.used(peer);
        if retransmitted_until.is_none() || !self.host_is_up(peer) {
            return;
        }
        let (here, there) = (self.host_of(peer), self.host_of(owner));
        if self.can_deliver(here, there) {
            self.schedule_close(place, self.now + self.links.flush_time(here, there), cause);
        } else {
            self.await_end_of_partition(place, cause);
        }
    }

    /// Closes the connections between hosts, and notifies the owners of both ends.
    pub(super) fn disconnect_links(&mut self, links: &[(HostId, HostId)], cause: RecordId) {
        for place in 0..self.ends.len() {
            let End { owner, peer, .. } = self.ends[place];
            if links.contains(&(self.host_of(peer), self.host_of(owner))) {
                self.schedule_close(place, self.now, cause);
            }
        }
    }

    /// Closes the owner's connection to a peer whose message was refused, if the plan says so.
    pub(super) fn reset_connection(
        &mut self,
        owner: ProcessId,
        peer: ProcessId,
        at: SimTime,
        cause: RecordId,
    ) {
        let reset = (owner, peer, self.static_plan.reset_connection);
        if let Some(place) = self.ends.iter().position(|end| (end.owner, end.peer, Some(end.number)) == reset)
        {
            self.schedule_close(place, at, cause);
        }
    }

    /// Removes ends of a process.
    fn remove_ends(&mut self, owner: ProcessId, is_removed: impl Fn(&End) -> bool) {
        let mono = self.mono_of(owner);
        self.ends.retain(|end| {
            let removed = end.owner == owner && is_removed(end);
            if removed {
                keep_order(end.due, mono);
            }
            !removed
        });
    }

    fn schedule_close(&mut self, place: usize, at: SimTime, cause: RecordId) {
        let end = &mut self.ends[place];
        if !std::mem::replace(&mut end.closing, true) {
            let id = end.id;
            self.schedule(at, Rank::Other, Payload::Closed(id, cause));
        }
    }

    /// Handles a close notification at the owner's host. Returns true if the owner received it.
    pub(super) fn closed(&mut self, id: u32, cause: RecordId, trace: &mut Trace<M::Types>) -> bool {
        let Some(place) = self.ends.iter().position(|end| end.id == id) else { return false };
        let End { owner, peer, number, .. } = self.ends[place];
        self.used(owner);
        match self.health(owner) {
            Health::Down => return false,
            Health::Paused => {
                self.processes[owner.index()].inbox.push_back(Pending::Closed(id, cause));
                return false;
            }
            Health::Running => {}
        }
        self.ends.remove(place);
        self.deliver(owner, InputKind::Closed, cause, Input::Closed { peer, number }, trace);
        true
    }

    /// Updates connections when a message arrives at the receiver's host. The message proves that
    /// its connection is alive. If the receiver's host does not know the connection, it resets the
    /// sender's end.
    #[cold]
    pub(super) fn update_connections(&mut self, slot: usize) {
        let envelope = &self.in_transit[slot];
        let (from, incarnation, to, sent) = (envelope.from, envelope.incarnation, envelope.to, envelope.sent);
        if envelope.refused || from == ProcessId::NONE {
            return;
        }
        self.used(from);
        self.used(to);
        if !self.ends.iter().any(|end| [(from, to), (to, from)].contains(&(end.owner, end.peer))) {
            return;
        }
        let mono = self.mono_of(to);
        for end in &mut self.ends {
            if (end.owner, end.peer, end.incarnation) == (to, from, incarnation) {
                keep_order(end.due, mono);
                end.due = mono + end.keepalive.idle;
                end.missed = 0;
            }
        }
        let of_sender = |end: &End| (end.owner, end.peer) == (from, to);
        let (here, there) = (self.host_of(to), self.host_of(from));
        if !self.host_is_up(to) || !self.can_deliver(here, there) {
            return;
        }
        // The host acknowledges the message, even if the process does not run.
        let known = |end: &End| of_sender(end) && self.processes[to.index()].is_current(end.incarnation);
        if self.ends.iter().any(known) {
            let sender_mono = self.mono_of(from);
            let heard = sender_mono + self.links.return_delay(there, here);
            let processes = &self.processes;
            // A connection to an earlier incarnation of the receiver is a different one, and did
            // not carry this message.
            let came_on = |end: &End| of_sender(end) && processes[to.index()].is_current(end.incarnation);
            for end in self.ends.iter_mut().filter(|end| came_on(end)) {
                keep_order(end.due, sender_mono);
                end.due = heard + end.keepalive.idle;
                end.missed = 0;
            }
            return;
        }
        for place in 0..self.ends.len() {
            if of_sender(&self.ends[place]) {
                self.schedule_close(place, self.now + self.links.return_delay(there, here), sent);
            }
        }
    }

    /// Reports if the host of a process is up and answers.
    pub(super) fn host_is_up(&self, process: ProcessId) -> bool {
        let state = &self.processes[process.index()];
        state.host_answers() && self.hosts[state.host.index()].suspensions == 0
    }

    pub(super) fn mono_of(&self, process: ProcessId) -> Mono {
        self.hosts[self.host_of(process).index()].clock.segment().mono_at(self.now)
    }

    fn queue_probe(&mut self, place: usize) {
        let End { owner, due, id, .. } = self.ends[place];
        let segment = self.hosts[self.host_of(owner).index()].clock.segment();
        let at = segment.when_mono(due).max(self.now);
        self.ends[place].queued = at;
        if at < SimTime::NEVER {
            self.schedule(at, Rank::Other, Payload::Probe(id));
        }
    }

    /// Schedules the probes of a host again after its clocks changed.
    pub(super) fn requeue_probes(&mut self, host: HostId) {
        self.requeue_host_probes(host);
        for place in 0..self.ends.len() {
            if self.host_of(self.ends[place].owner) == host {
                self.queue_probe(place);
            }
        }
    }

    /// Sends a probe if one is due, and closes the connection after too many unanswered probes.
    pub(super) fn probe(&mut self, id: u32) {
        let current = |end: &End| end.id == id && end.queued == self.now && !end.closing;
        let Some(place) = self.ends.iter().position(current) else { return self.probe_peers_host(id) };
        let End { owner, peer, incarnation, keepalive, due, missed, cause, .. } = self.ends[place];
        self.used(owner);
        self.used(peer);
        let mono = self.mono_of(owner);
        if mono >= due {
            if missed >= keepalive.count {
                return self.schedule_close(place, self.now, cause);
            }
            let (here, there) = (self.host_of(owner), self.host_of(peer));
            let next = match self.probe_host(here, there, peer, incarnation) {
                Answer::Alive => (mono + keepalive.idle, 0),
                Answer::Silence => (mono + keepalive.interval, missed + 1),
                Answer::Reset => {
                    let back = self.links.return_delay(here, there) + self.links.return_delay(there, here);
                    return self.schedule_close(place, self.now + back, cause);
                }
            };
            (self.ends[place].due, self.ends[place].missed) = next;
        }
        self.queue_probe(place);
    }

    fn probe_host(&self, here: HostId, there: HostId, peer: ProcessId, incarnation: u32) -> Answer {
        if !self.can_deliver(here, there) || !self.can_deliver(there, here) || !self.host_is_up(peer) {
            Answer::Silence
        } else if self.processes[peer.index()].is_current(incarnation) {
            Answer::Alive
        } else {
            Answer::Reset
        }
    }
}
