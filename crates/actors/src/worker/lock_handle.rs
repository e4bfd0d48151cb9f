//! A worker's handle for a lock, which uses either a lock client in the worker's process or a
//! sidecar.

use std::collections::VecDeque;

use kernel::{Input, Now, Outbox, ProcessId};
use locks::{ClientEvent, ClockReading, EndReason, GrantId, Key, Token};

use crate::clients::{ForClient, for_client};
use crate::sidecar::{LockStatus, SidecarMsg, SidecarRequest};
use crate::types::SimTypes;

/// Handle for a lock.
#[derive(Clone, Debug)]
#[expect(clippy::large_enum_variant, reason = "nearly every worker has the large variant")]
pub enum LockHandle {
    /// Uses a lock client in the worker's process.
    Own(locks::Client),
    /// Uses the worker's sidecar.
    ViaSidecar(ViaSidecar),
}

/// State of a lock that a sidecar acquires, as the worker knows it.
#[derive(Clone, Debug)]
pub struct ViaSidecar {
    sidecar: ProcessId,
    lock: Key,
    status: LockStatus,
    events: VecDeque<ClientEvent>,
    /// Number of requests sent to the sidecar.
    request_count: u32,
    /// Request that the sidecar has not completed yet.
    pending: Option<SidecarRequest>,
}

impl ViaSidecar {
    /// Creates a handle for a lock whose status is unknown.
    pub fn new(sidecar: ProcessId, lock: Key) -> Self {
        let status = LockStatus::default();
        Self { sidecar, lock, status, events: VecDeque::new(), request_count: 0, pending: None }
    }

    fn request(&mut self, index: u8, request: SidecarRequest, out: &mut impl Outbox<SimTypes>) {
        self.request_count += 1;
        out.send(self.sidecar, SidecarMsg::Request { index, number: self.request_count, request });
    }

    /// Sends a request that the sidecar confirms with an event.
    fn ask_for(&mut self, index: u8, request: SidecarRequest, out: &mut impl Outbox<SimTypes>) {
        self.pending = Some(request.clone());
        self.request(index, request, out);
    }

    fn give_up(&mut self, index: u8, request: SidecarRequest, out: &mut impl Outbox<SimTypes>) {
        if self.status.grant.is_some() {
            self.status = LockStatus::default();
            self.request(index, request, out);
        }
    }

    /// Handles a status message of the sidecar. `number` is the last request that the sidecar had
    /// received.
    pub(super) fn on_status(&mut self, number: Option<u32>, status: LockStatus, word: Option<ClientEvent>) {
        if number.is_some_and(|number| number != self.request_count) {
            return; // Outdated: the worker has sent another request since.
        }
        self.status = status;
        if let Some(word) = word {
            self.pending.take_if(|request| request.is_done(&word));
            self.events.push_back(word);
        }
    }

    /// Handles a restart of the sidecar, which has lost its state: a held lock is lost, and the
    /// pending request is sent again.
    pub(super) fn on_sidecar_restart(&mut self, index: u8, out: &mut impl Outbox<SimTypes>) {
        let wants = matches!(self.pending, Some(SidecarRequest::Acquire));
        let had = std::mem::replace(&mut self.status, LockStatus { wants, ..LockStatus::default() }).grant;
        if had.is_some() {
            self.events.push_back(ClientEvent::Lost(EndReason::LeaseGone));
        }
        if let Some(request) = self.pending.clone() {
            self.request(index, request, out);
        }
    }
}

impl LockHandle {
    /// Returns the name of the lock.
    pub fn lock(&self) -> &Key {
        match self {
            Self::Own(client) => client.lock(),
            Self::ViaSidecar(via_sidecar) => &via_sidecar.lock,
        }
    }
    /// Returns the grant, if the worker believes that it holds the lock.
    pub fn grant(&self) -> Option<GrantId> {
        match self {
            Self::Own(client) => client.grant(),
            Self::ViaSidecar(via_sidecar) => via_sidecar.status.grant,
        }
    }
    /// Returns the token of the grant, if the lock service issues tokens.
    pub fn token(&self) -> Option<Token> {
        match self {
            Self::Own(client) => client.token(),
            Self::ViaSidecar(via_sidecar) => via_sidecar.status.token,
        }
    }
    /// Returns the stop time; `None` if the lock is not held or does not expire.
    pub fn stop(&self) -> Option<ClockReading> {
        match self {
            Self::Own(client) => client.stop(),
            Self::ViaSidecar(via_sidecar) => via_sidecar.status.stop,
        }
    }
    /// Returns true if the consumer is done with one delivery, and has another.
    pub(super) fn has_prefetched(&self) -> bool {
        matches!(self, Self::Own(client) if client.has_prefetched() && client.grant().is_none())
    }
    pub(super) fn is_acquiring(&self) -> bool {
        match self {
            Self::Own(client) => client.is_acquiring(),
            Self::ViaSidecar(via_sidecar) => via_sidecar.status.wants,
        }
    }
    pub(super) fn may_act(&self, now: Now) -> bool {
        match self {
            Self::Own(client) => client.may_act(now),
            Self::ViaSidecar(_) => {
                self.grant().is_some() && self.stop().is_none_or(|stop| !stop.is_reached(now))
            }
        }
    }
    /// Returns true while the lock is in jeopardy: the worker must not act until it is safe again
    /// or lost.
    pub fn is_in_jeopardy(&self) -> bool {
        match self {
            Self::Own(client) => client.is_in_jeopardy(),
            Self::ViaSidecar(via_sidecar) => via_sidecar.status.in_jeopardy,
        }
    }
    /// Checks the clock and returns true if the lock is in jeopardy, so that the worker has to
    /// wait. With a sidecar, returns the last reported status.
    pub(super) fn must_wait(&mut self, index: u8, now: Now, out: &mut impl Outbox<SimTypes>) -> bool {
        match self {
            Self::Own(client) => client.must_wait(now, &mut ForClient { index, out }),
            Self::ViaSidecar(via_sidecar) => via_sidecar.status.in_jeopardy,
        }
    }
    pub(super) fn next_event(&mut self) -> Option<ClientEvent> {
        match self {
            Self::Own(client) => client.next_event(),
            Self::ViaSidecar(via_sidecar) => via_sidecar.events.pop_front(),
        }
    }
    /// Describes the current activity, for display.
    pub fn doing(&self) -> &'static str {
        match self {
            Self::Own(client) => client.doing(),
            Self::ViaSidecar(ViaSidecar { status: LockStatus { wants: true, .. }, .. }) => {
                "waits for its sidecar"
            }
            Self::ViaSidecar(_) => "leaves it to its sidecar",
        }
    }

    pub(super) fn on(
        &mut self,
        index: u8,
        input: Input<'_, SimTypes>,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        if let (Self::Own(client), Some(input)) = (self, for_client(input)) {
            client.on(input, now, &mut ForClient { index, out });
        }
    }
    pub(super) fn acquire(&mut self, index: u8, now: Now, out: &mut impl Outbox<SimTypes>) {
        match self {
            Self::Own(client) => client.acquire(now, &mut ForClient { index, out }),
            Self::ViaSidecar(via_sidecar) => {
                via_sidecar.status.wants = true;
                via_sidecar.ask_for(index, SidecarRequest::Acquire, out);
            }
        }
    }
    pub(super) fn release(&mut self, index: u8, now: Now, out: &mut impl Outbox<SimTypes>) {
        match self {
            Self::Own(client) => client.release(now, &mut ForClient { index, out }),
            Self::ViaSidecar(via_sidecar) => {
                via_sidecar.status = LockStatus::default();
                via_sidecar.ask_for(index, SidecarRequest::Release, out);
            }
        }
    }
    pub(super) fn complete(&mut self, index: u8, now: Now, out: &mut impl Outbox<SimTypes>) {
        match self {
            Self::Own(client) => client.complete(now, &mut ForClient { index, out }),
            Self::ViaSidecar(_) => self.release(index, now, out),
        }
    }
    /// Gives the client a new name and an empty memory. A sidecar outlives the worker's process.
    pub(super) fn restart(&mut self, index: u8, out: &mut impl Outbox<SimTypes>) {
        if let Self::Own(client) = self {
            client.restart(&mut ForClient { index, out });
        }
    }
    /// Reports a signal to stop. A sidecar does not get it.
    pub(super) fn shutdown_begins(&mut self, index: u8, out: &mut impl Outbox<SimTypes>) {
        if let Self::Own(client) = self {
            client.shutdown_begins(&mut ForClient { index, out });
        }
    }
    pub(super) fn stop_prefetching(&mut self, index: u8, out: &mut impl Outbox<SimTypes>) {
        if let Self::Own(client) = self {
            client.stop_prefetching(&mut ForClient { index, out });
        }
    }
    pub(super) fn refused(&mut self, index: u8, out: &mut impl Outbox<SimTypes>) {
        match self {
            Self::Own(client) => client.write_rejected(&mut ForClient { index, out }),
            Self::ViaSidecar(via_sidecar) => via_sidecar.give_up(index, SidecarRequest::Refused, out),
        }
    }
    pub(super) fn stop_time_reached(&mut self, index: u8, out: &mut impl Outbox<SimTypes>) {
        match self {
            Self::Own(client) => client.stop_time_reached(&mut ForClient { index, out }),
            Self::ViaSidecar(via_sidecar) => via_sidecar.give_up(index, SidecarRequest::StopActing, out),
        }
    }
    pub(super) fn abandon(&mut self, index: u8, out: &mut impl Outbox<SimTypes>) {
        match self {
            Self::Own(client) => client.abandon(&mut ForClient { index, out }),
            Self::ViaSidecar(via_sidecar) => via_sidecar.give_up(index, SidecarRequest::Abandon, out),
        }
    }
    pub(super) fn put(&mut self, index: u8, key: Key, value: u64, now: Now, out: &mut impl Outbox<SimTypes>) {
        match self {
            Self::Own(client) => client.put(key, value, now, &mut ForClient { index, out }),
            Self::ViaSidecar(via_sidecar) => via_sidecar.ask_for(index, SidecarRequest::Put(key, value), out),
        }
    }
}
