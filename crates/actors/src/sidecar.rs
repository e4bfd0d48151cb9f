//! A sidecar: a process on the worker's host that acquires and renews the worker's locks.
//!
//! Its renewals prove that the sidecar runs, not that the worker does: a frozen worker keeps its
//! locks. Worker and sidecar exchange messages within their host.

use std::rc::Rc;

use kernel::{Input, Now, Outbox, ProcessId, Rng, StartReason};
use locks::{ClientEvent, ClockReading, GrantId, Key, Token};

use crate::clients::{ForClient, client_of, first_request, for_client};
use crate::types::{Msg, SimTypes, Timer};
use crate::worker::watchdog::is_renewal;

/// Message between a worker and its sidecar.
#[derive(Clone, Debug, kernel::TraceText)]
pub enum SidecarMsg {
    /// Request of the worker.
    Request {
        /// Index of the lock among the worker's locks.
        index: u8,
        /// Request number, counted for each lock.
        number: u32,
        request: SidecarRequest,
    },
    /// Status of a lock, sent by the sidecar.
    Status {
        /// Index of the lock among the worker's locks.
        index: u8,
        /// Number of the last request for this lock; `None` if there was none.
        number: Option<u32>,
        status: LockStatus,
        /// Event reported by the lock client, if any.
        word: Option<ClientEvent>,
    },
    /// The sidecar has restarted. It holds no locks and has lost all requests.
    Restarted,
    /// The sidecar feeds the watchdog, after a grant or a renewal.
    Renewed,
}

/// Request of a worker to its sidecar.
#[derive(Clone, Debug, kernel::TraceText)]
pub enum SidecarRequest {
    /// Acquire the lock.
    Acquire,
    /// Release the lock.
    Release,
    /// Give up the lock, because a store rejected its token.
    Refused,
    /// Give up the lock, because its stop time has passed.
    StopActing,
    /// Drop the lock without a release, because the worker stops.
    Abandon,
    /// Write a plain key.
    Put(Key, u64),
}

impl SidecarRequest {
    /// Returns true if this event completes the request.
    pub(crate) fn is_done(&self, word: &ClientEvent) -> bool {
        match self {
            Self::Acquire => matches!(word, ClientEvent::Acquired { .. } | ClientEvent::Taken),
            Self::Release => *word == ClientEvent::Released,
            Self::Put(..) => *word == ClientEvent::PutDone,
            Self::Refused | Self::StopActing | Self::Abandon => false,
        }
    }
}

/// Status of a lock, as its client knows it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, kernel::TraceText)]
pub struct LockStatus {
    /// Current grant; `None` if the lock is not held.
    pub grant: Option<GrantId>,
    /// Token of the grant, if the lock service issues tokens.
    pub token: Option<Token>,
    /// Stop time of the lease.
    pub stop: Option<ClockReading>,
    /// True while the client tries to acquire the lock.
    pub wants: bool,
    /// True while the session is in jeopardy: the worker must not act until the lock is safe again
    /// or lost.
    pub in_jeopardy: bool,
}

impl LockStatus {
    fn of(client: &locks::Client) -> Self {
        let (grant, token, stop) = (client.grant(), client.token(), client.stop());
        Self { grant, token, stop, wants: client.is_acquiring(), in_jeopardy: client.is_in_jeopardy() }
    }
}

/// Configuration of a sidecar.
#[derive(Clone, Debug)]
pub struct SidecarConfig {
    /// Worker that the sidecar belongs to.
    pub worker: ProcessId,
    /// Lock clients, one for each lock of the worker.
    pub clients: Vec<Rc<locks::ClientConfig>>,
    pub feeds_watchdog: bool,
    /// True if it takes the pauses and crashes that are meant for its worker.
    pub is_supervisor: bool,
}

/// Acquires and renews the locks of a worker.
#[derive(Clone, Debug)]
pub struct Sidecar {
    config: Rc<SidecarConfig>,
    clients: Vec<locks::Client>,
    /// Last request number and last reported status of each lock.
    reported: Vec<(Option<u32>, LockStatus)>,
    start: StartReason,
}

impl Sidecar {
    pub fn new(config: Rc<SidecarConfig>) -> Self {
        let clients: Vec<locks::Client> = config.clients.iter().map(|client| client.client(0)).collect();
        Self {
            reported: vec![(None, LockStatus::default()); clients.len()],
            clients,
            config,
            start: StartReason::First,
        }
    }

    pub(crate) fn start(&self, start: StartReason, mut rng: Rng) -> Self {
        let mut fresh = Self { start, ..Self::new(self.config.clone()) };
        for (index, config) in self.config.clients.iter().enumerate() {
            fresh.clients[index] = config.client(first_request(index as u8, &mut rng));
        }
        fresh
    }

    /// Returns the lock clients, one for each lock of the worker.
    pub fn clients(&self) -> &[locks::Client] {
        &self.clients
    }

    /// Returns the highest token of a supervisor's grants, with 0 for a grant without one.
    pub(crate) fn token_as_supervisor(&self) -> Option<u64> {
        let holding =
            self.clients.iter().filter(|client| self.config.is_supervisor && client.grant().is_some());
        holding.map(|client| client.token().map_or(0, |token| token.0)).max()
    }

    pub(crate) fn on(&mut self, input: Input<'_, SimTypes>, now: Now, out: &mut impl Outbox<SimTypes>) {
        match input {
            Input::Boot => match self.start {
                StartReason::First => (0..self.clients.len()).for_each(|index| self.report(index, None, out)),
                StartReason::Restart | StartReason::PowerOn | StartReason::Restored => {
                    out.send(self.config.worker, SidecarMsg::Restarted)
                }
            },
            Input::Message { msg: Msg::Sidecar(said), .. } => {
                if let SidecarMsg::Request { index, number, request } = &**said {
                    self.on_request(usize::from(*index), *number, request, now, out);
                }
            }
            Input::Message { msg: Msg::Lock(msg), .. } | Input::Refused { msg: Msg::Lock(msg), .. } => {
                if let Some(id) = msg.request_id() {
                    self.client_input(client_of(id), input, now, out);
                }
            }
            Input::Timer(Timer::Client(index, _)) => self.client_input(usize::from(index), input, now, out),
            // Each client ignores connections that are not its own.
            Input::Closed { .. } => {
                (0..self.clients.len()).for_each(|index| self.client_input(index, input, now, out));
            }
            Input::Message { .. } | Input::Refused { .. } | Input::Timer(_) => {}
        }
    }

    fn on_request(
        &mut self,
        index: usize,
        number: u32,
        request: &SidecarRequest,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        let Some(client) = self.clients.get_mut(index) else { return };
        self.reported[index].0 = Some(number);
        let for_client = &mut ForClient { index: index as u8, out };
        match request {
            SidecarRequest::Acquire => match client.grant() {
                // The worker has restarted, and the sidecar still holds its lock.
                Some(grant) => {
                    let token = client.token();
                    return self.report(index, Some(ClientEvent::Acquired { grant, token }), out);
                }
                None => client.acquire(now, for_client),
            },
            SidecarRequest::Release => client.release(now, for_client),
            SidecarRequest::Refused => client.write_rejected(for_client),
            SidecarRequest::StopActing => client.stop_time_reached(for_client),
            SidecarRequest::Abandon => client.abandon(for_client),
            SidecarRequest::Put(key, value) => client.put(key.clone(), *value, now, for_client),
        }
        self.flush(index, out);
    }

    fn client_input(
        &mut self,
        index: usize,
        input: Input<'_, SimTypes>,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        let (Some(client), Some(own)) = (self.clients.get_mut(index), for_client(input)) else { return };
        let stop = client.stop();
        client.on(own, now, &mut ForClient { index: index as u8, out });
        if self.config.feeds_watchdog && is_renewal(input, stop, client.stop()) {
            out.send(self.config.worker, SidecarMsg::Renewed);
        }
        self.flush(index, out);
    }

    /// Reports events and status changes to the worker.
    fn flush(&mut self, index: usize, out: &mut impl Outbox<SimTypes>) {
        while let Some(word) = self.clients[index].next_event() {
            self.report(index, Some(word), out);
        }
        if self.reported[index].1 != LockStatus::of(&self.clients[index]) {
            self.report(index, None, out);
        }
    }

    fn report(&mut self, index: usize, word: Option<ClientEvent>, out: &mut impl Outbox<SimTypes>) {
        let status = LockStatus::of(&self.clients[index]);
        self.reported[index].1 = status;
        let (index, number) = (index as u8, self.reported[index].0);
        out.send(self.config.worker, SidecarMsg::Status { index, number, status, word });
    }
}
