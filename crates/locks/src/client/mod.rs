//! Client side of every lock service: acquires, renews and releases a lock, and reports events to
//! the worker that embeds it.
//!
//! `calls` sends requests and retries them, `hold` keeps the lease and decides when to stop,
//! `protocol` defines the part that differs between services.

mod calls;
mod hold;
mod prefetch;
mod protocol;
mod quorum_call;

use std::collections::VecDeque;
use std::rc::Rc;

use kernel::{Input, MachineTypes, Mono, Now, Outbox, ProcessId, Span, Wall};

use self::calls::{Call, QueuedResend};
use self::hold::Held;
use crate::kinds::{ClientKind, ClientMessage};
use crate::{
    ClientEvent, ClockReading, EndReason, GrantId, Key, LostClaim, Msg, Note, Policy, Request, Token, Wait,
};

pub use self::calls::CLIENT_CONNECTION;
pub(crate) use self::calls::KEEPALIVE;
pub(crate) use self::protocol::{AcquirePhase, ClientProtocol, Context, Purpose, Step};
pub use self::quorum_call::majority;
pub(crate) use self::quorum_call::{QuorumCall, QuorumResult, Vote};

/// Message, timer and note types of a client.
#[derive(Clone, Debug)]
pub struct ClientTypes;

impl MachineTypes for ClientTypes {
    type Msg = Msg;
    type Timer = ClientTimer;
    type Write = ();
    type Disk = ();
    type Note = Note;
    type Role = ();
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum ClientTimer {
    /// Renews the lease.
    Renew,
    /// Checks whether the stop time has passed.
    Stop,
    /// Fails the requests whose answer is overdue.
    Overdue,
    /// Resends the requests that every server has failed to answer.
    Resend,
    /// Starts the next attempt to acquire the lock, or renews the watch that the client waits on.
    Try,
    /// Asks a queue for another delivery.
    Prefetch,
}

#[derive(Clone, Debug)]
pub struct ClientConfig {
    /// Process that embeds the client.
    pub me: ProcessId,
    /// Servers in the order in which they are tried.
    pub servers: Rc<[ProcessId]>,
    pub lock: Key,
    pub policy: Policy,
    pub kind: ClientKind,
}

impl ClientConfig {
    /// Creates an idle client. Request ids start at `first_id`, which must be above every id that
    /// the process used before a restart.
    pub fn client(self: &Rc<Self>, first_id: u64) -> Client {
        Client {
            kind: self.kind.clone(),
            state: ClientState::Idle,
            ttl: self.policy.ttl,
            lease_start: None,
            renewal_due: None,
            failures: 0,
            refusals: 0,
            renewal_errors: 0,
            rejections_left: 0,
            is_renewing: true,

            unanswered_tries: 0,
            held: None,
            held_since: Mono::default(),
            first_attempt: None,
            attempt_start: Mono::default(),
            connected_to: None,
            reconnect: None,
            calls: Vec::new(),
            queued: Vec::new(),
            prefetched: Vec::new(),
            server: 0,
            next_id: first_id,
            events: VecDeque::new(),
            config: self.clone(),
        }
    }
}

/// State of a client.
#[derive(Clone, Debug, PartialEq)]
enum ClientState {
    Idle,
    /// Waits for the answer to a request of an attempt.
    Acquiring(AcquirePhase),
    /// Waits for a notification. `watch` is the id of the watch request once the server has
    /// confirmed it.
    Waiting {
        request: Request,
        watch: Option<u64>,
    },
    /// Waits for the next attempt.
    BackingOff,
    Holding,
    Releasing,
}

impl ClientState {
    fn is_acquiring(&self) -> bool {
        match self {
            Self::Acquiring(_) | Self::Waiting { .. } | Self::BackingOff => true,
            Self::Idle | Self::Holding | Self::Releasing => false,
        }
    }
    fn text(&self) -> &'static str {
        match self {
            Self::Idle => "wants no lock",
            Self::Acquiring(phase) => phase.text(),
            Self::Waiting { .. } => "waits for a key to go",
            Self::BackingOff => "waits for its next try",
            Self::Holding => "holds the lock",
            Self::Releasing => "gives the lock back",
        }
    }
}

/// Client for one lock.
#[derive(Clone, Debug)]
pub struct Client {
    config: Rc<ClientConfig>,
    kind: ClientKind,
    state: ClientState,
    /// Length of the lease as granted by the service.
    ttl: Span,
    /// Start of the current lease by the client's count: when the request that granted or last
    /// renewed it was sent or answered, as the policy's `anchor` says. `None`: there is no lease.
    lease_start: Option<Now>,
    /// Reading of the wall clock at which to renew, if the client schedules renewals on that clock.
    renewal_due: Option<Wall>,
    /// Number of failed renewals since the last success.
    failures: u32,
    /// Number of a holder's refused renewals since the last answer.
    refusals: usize,
    /// Number of errors of the current renewal. A timeout counts as one from each server.
    renewal_errors: usize,
    /// Number of rejections until the current renewal has failed.
    rejections_left: u32,
    /// False if the client has ended its renewals because the worker shuts down.
    is_renewing: bool,

    /// Number of requests for the lock that have failed since the last answer.
    unanswered_tries: usize,
    held: Option<Held>,
    /// Start of the last grant: when the client sent its claim, or else when it learned of the grant.
    held_since: Mono,
    /// Start of the first attempt, until the client holds the lock.
    first_attempt: Option<Now>,
    /// Start of the current attempt.
    attempt_start: Mono,
    /// Server whose connection the client watches.
    connected_to: Option<ProcessId>,
    /// Time of the next attempt to reconnect, and the back-off after it. `None`: the client is connected.
    reconnect: Option<(Mono, Span)>,
    calls: Vec<Call>,
    /// Requests that are resent when `ClientTimer::Resend` fires.
    queued: Vec<QueuedResend>,
    /// Deliveries that the client has received while it was busy, with the times of their arrival.
    prefetched: Vec<(GrantId, Now)>,
    /// Index of the server in use.
    server: usize,
    next_id: u64,
    events: VecDeque<ClientEvent>,
}

impl Client {
    /// Removes and returns the oldest event that the worker has not seen.
    pub fn next_event(&mut self) -> Option<ClientEvent> {
        self.events.pop_front()
    }
    pub fn lock(&self) -> &Key {
        &self.config.lock
    }
    /// Returns the grant by which the client believes that it holds the lock.
    pub fn grant(&self) -> Option<GrantId> {
        self.held.as_ref().map(|held| held.grant)
    }
    /// Returns the fencing token of the held lock, if the service issues tokens.
    pub fn token(&self) -> Option<Token> {
        self.held.as_ref().and_then(|held| held.token)
    }
    /// Returns the stop time of the held lock. `None` if the client holds no lock, if the lock
    /// does not expire, or if the client does not expose this time.
    pub fn stop(&self) -> Option<ClockReading> {
        self.held.as_ref().and_then(|held| held.stop).filter(|_| self.config.policy.exposes_stop_time)
    }
    /// Returns whether the client holds the lock and its stop time has not passed. A pause after
    /// this check can make the result wrong.
    pub fn may_act(&self, now: Now) -> bool {
        self.held.is_some() && self.stop().is_none_or(|stop| !stop.is_reached(now))
    }
    /// Returns whether the client is trying to acquire the lock.
    pub fn is_acquiring(&self) -> bool {
        self.state.is_acquiring()
    }
    /// Returns whether the held lock is in jeopardy. The worker must wait until the client holds it
    /// safely again or loses it.
    pub fn is_in_jeopardy(&self) -> bool {
        self.held.is_some_and(|held| held.in_jeopardy)
    }
    /// Describes the client's state in a few words.
    pub fn doing(&self) -> &'static str {
        if self.is_in_jeopardy() { "is in jeopardy" } else { self.state.text() }
    }

    /// Starts to acquire the lock. Does nothing if the client already holds the lock or is
    /// acquiring it. A pending release continues in the background and is no longer reported to the
    /// worker.
    pub fn acquire(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        if self.held.is_some() || self.state.is_acquiring() {
            return;
        }
        self.release_in_background(now, out);
        out.note(Note::AcquireStarted { lock: self.config.lock.clone() });
        (self.first_attempt, self.is_renewing) = (None, true);
        if self.has_prefetched() {
            return self.hold_prefetched(now, out);
        }
        self.begin_attempt(now, out);
    }

    /// Releases the lock because the work is done. With a queue, this acknowledges the message.
    pub fn complete(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        self.kind.protocol().complete();
        self.release(now, out);
    }

    /// Releases the lock. The client stops holding it at once; `Released` follows when the service
    /// has answered or cannot be reached.
    pub fn release(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        if self.state == ClientState::Releasing {
            return;
        }
        if self.held.is_some() {
            self.stop_holding(EndReason::Released, out);
            if let Some(request) = self.keep_for_minimum(now) {
                self.forget(out);
                self.state = ClientState::Releasing;
                return self.call(Purpose::Release, request, now, out);
            }
        } else if self.state.is_acquiring() {
            out.note(Note::AcquireCanceled { lock: self.config.lock.clone() });
        }
        let renewal = self.calls.iter().position(|call| call.purpose == Purpose::KeepAlive);
        let renewal = renewal.map(|index| self.calls.remove(index));
        self.drop_calls(out);
        match renewal.filter(|_| self.kind.protocol().serializes_writes()) {
            Some(renewal) => {
                self.state = ClientState::Releasing;
                self.calls.push(renewal);
                self.arm_overdue(out);
            }
            None => self.send_release(now, out),
        }
    }

    /// Returns the request that keeps the lock for the rest of its minimum time, if that has not passed.
    fn keep_for_minimum(&mut self, now: Now) -> Option<Request> {
        let least = Some(self.config.policy.holds_at_least).filter(|least| *least > Span::ZERO)?;
        let left = Some((self.held_since + least).since(now.mono)).filter(|left| *left > Span::ZERO)?;
        self.protocol(now, |protocol, cx| protocol.shorten(left, cx))
    }

    /// Sends the release once no other request is in the way.
    fn send_release(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        match self.protocol(now, |protocol, cx| protocol.release_request(cx)) {
            Some(request) => {
                self.state = ClientState::Releasing;
                self.call(Purpose::Release, request, now, out);
            }
            None => {
                self.state = ClientState::Idle;
                self.events.push_back(ClientEvent::Released);
            }
        }
    }

    /// Drops the lock because a store rejected its token.
    pub fn write_rejected(&mut self, out: &mut impl Outbox<ClientTypes>) {
        self.drop_lock(EndReason::WriteRefused, out);
    }

    /// Drops the lock because a check before a write found that the stop time has passed.
    pub fn stop_time_reached(&mut self, out: &mut impl Outbox<ClientTypes>) {
        self.drop_lock(EndReason::StopTime, out);
    }

    /// Drops the lock, or ends the wait for it, without a release, because the worker stops.
    pub fn abandon(&mut self, out: &mut impl Outbox<ClientTypes>) {
        self.drop_lock(EndReason::Abandoned, out);
        // A place in the queue stays until its session expires.
        if self.state.is_acquiring() {
            out.note(Note::AcquireCanceled { lock: self.config.lock.clone() });
            self.forget(out);
        }
    }

    /// Forgets everything, as a new process has.
    pub fn restart(&mut self, out: &mut impl Outbox<ClientTypes>) {
        self.stop_holding(EndReason::Abandoned, out);
        if self.state.is_acquiring() {
            out.note(Note::AcquireCanceled { lock: self.config.lock.clone() });
        }
        self.forget(out);
        *self = self.config.client(self.next_id);
    }

    fn drop_lock(&mut self, why: EndReason, out: &mut impl Outbox<ClientTypes>) {
        if self.held.is_some() {
            self.leave_lock(why, out);
        }
    }

    /// Writes a plain key that is not bound to a lease. Succeeds at once if the service stores no
    /// plain keys.
    pub fn put(&mut self, key: Key, value: u64, now: Now, out: &mut impl Outbox<ClientTypes>) {
        match self.protocol(now, |protocol, _| protocol.put(key, value)) {
            Some(request) => self.call(Purpose::Put, request, now, out),
            None => self.events.push_back(ClientEvent::PutDone),
        }
    }

    /// Handles one input.
    pub fn on(&mut self, input: Input<'_, ClientTypes>, now: Now, out: &mut impl Outbox<ClientTypes>) {
        match input {
            Input::Message { msg, .. } => match msg.for_client() {
                ClientMessage::Reply(id) => self.on_reply(id, msg, now, out),
                ClientMessage::WatchStarted(id) => self.on_watch_started(id, now, out),
                ClientMessage::WatchTriggered(id) => self.on_watch_triggered(id, now, out),
                ClientMessage::Nothing => {}
            },
            Input::Refused { msg, .. } => {
                if let Some(id) = msg.sent_request_id() {
                    self.connection_refused(id, now, out);
                }
            }
            Input::Timer(ClientTimer::Renew) => self.send_renewal(now, out),
            Input::Timer(ClientTimer::Stop) => self.check_stop_time(now, out),
            Input::Timer(ClientTimer::Overdue) => self.fail_overdue_calls(now, out),
            Input::Timer(ClientTimer::Resend) => self.resend(now, out),
            Input::Timer(ClientTimer::Try) => self.on_try_timer(now, out),
            Input::Timer(ClientTimer::Prefetch) => self.prefetch(now, out),
            Input::Closed { peer, number: CLIENT_CONNECTION } => self.server_disconnected(peer, now, out),
            Input::Closed { number, .. } => self.connection_closed(number, now, out),
            Input::Boot => {}
        }
    }

    /// Calls the service's client state machine.
    fn protocol<T>(&mut self, now: Now, ask: impl FnOnce(&mut dyn ClientProtocol, Context<'_>) -> T) -> T {
        let ClientConfig { me, lock, policy, .. } = &*self.config;
        let cx = Context { me: *me, lock, policy, unique: self.next_id, now };
        ask(self.kind.protocol(), cx)
    }

    /// Carries out `step`. `call` is the request whose answer led to the step, if there is one.
    fn apply_step(&mut self, step: Step, call: Option<Call>, now: Now, out: &mut impl Outbox<ClientTypes>) {
        match step {
            Step::Watch(_)
            | Step::RetryLater
            | Step::RetryAfter(_)
            | Step::CleanUpAndRetryLater
            | Step::CleanUpAndRetryAfter(_)
                if self.config.policy.tries_once =>
            {
                self.state = ClientState::BackingOff; // The worker releases what the attempt has left.
                self.events.push_back(ClientEvent::Taken);
            }
            Step::Nothing => {}
            Step::Send(phase, request) => self.ask(phase, request, now, out),
            Step::Opened(ttl, phase, request) => {
                self.start_lease(ttl, call.as_ref(), now, out);
                self.ask(phase, request, now, out);
            }
            Step::Watch(request) => {
                self.state = ClientState::Waiting { request: request.clone(), watch: None };
                self.call(Purpose::Watch, request, now, out);
            }
            Step::Hold { grant, token, lease } => {
                if call.is_none() {
                    self.next_id += 1; // Uses up an id for the grant, although no request was sent.
                }
                if let Some(ttl) = lease {
                    self.start_lease(ttl, call.as_ref(), now, out);
                }
                let claim = call.filter(|call| call.purpose == Purpose::Try(AcquirePhase::Claim));
                self.held_since = claim.map_or(now, |claim| claim.sent).mono;
                self.hold(grant, token, now, out);
            }
            Step::RetryLater => self.back_off_until(self.attempt_start + self.poll_interval(), now, out),
            Step::RetryAfter(span) => self.back_off_until(now.mono + span, now, out),
            Step::CleanUpAndRetryLater => {
                self.end_try(now, out);
                self.back_off_until(self.attempt_start + self.poll_interval(), now, out);
            }
            Step::CleanUpAndRetryAfter(span) => {
                self.end_try(now, out);
                self.back_off_until(now.mono + span, now, out);
            }
            Step::RetryNow => self.begin_attempt(now, out),
            Step::Renew(request) => self.call(Purpose::KeepAlive, request, now, out),
            Step::Renewed(ttl) => self.renewed(ttl, call.as_ref(), now, out),
            Step::RenewedWithToken(ttl, token) => {
                self.renumbered(token);
                self.renewed(ttl, call.as_ref(), now, out);
            }
            Step::StillHeld => self.renew_at(now.mono + self.config.policy.renew_every, out),
            Step::NotExpired => self.renew_at(now.mono + self.config.policy.retry, out),
            Step::NotRenewed => self.not_renewed(now, out),
            Step::Unconfirmed => {
                if let Some(call) = call {
                    self.unconfirmed(&call, now, out);
                }
            }
            Step::LeaseGone => match call {
                Some(call) if self.held.is_some() && self.config.policy.ignores_loss => {
                    self.failed(call, calls::Failure::Reported("the lease is gone"), now, out);
                }
                Some(call) if self.held.is_some() && self.rejections_left > 0 => {
                    self.rejected(&call, now, out)
                }
                _ => self.gone(call.map(|call| call.purpose), now, out),
            },
            Step::Release(request) => self.call(Purpose::Release, request, now, out),
            Step::Released => self.released(call.map(|call| call.purpose), out),
            Step::ReleasedThenCleanUp(request) => {
                self.released(call.map(|call| call.purpose), out);
                self.call(Purpose::CleanUp, request, now, out);
            }
            Step::NotAcknowledged => {
                if call.is_some_and(|call| call.purpose == Purpose::Release) {
                    self.events.push_back(ClientEvent::Lost(EndReason::LeaseGone));
                    self.released(Some(Purpose::Release), out);
                }
            }
            Step::Gone(removal) => {
                self.state = ClientState::BackingOff;
                self.events.push_back(ClientEvent::Gone(removal));
            }
            Step::Written => self.events.push_back(ClientEvent::PutDone),
            Step::Failed(why) => {
                if let Some(call) = call {
                    self.failed(call, calls::Failure::Reported(why), now, out);
                }
            }
        }
    }

    fn begin_attempt(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        self.attempt_start = now.mono;
        self.first_attempt.get_or_insert(now);
        let step = self.protocol(now, |protocol, cx| protocol.start_attempt(cx));
        self.apply_step(step, None, now, out);
    }

    fn ask(&mut self, phase: AcquirePhase, request: Request, now: Now, out: &mut impl Outbox<ClientTypes>) {
        self.state = ClientState::Acquiring(phase);
        self.call(Purpose::Try(phase), request, now, out);
    }

    /// Waits until `due` before the next attempt.
    fn back_off_until(&mut self, due: Mono, now: Now, out: &mut impl Outbox<ClientTypes>) {
        self.state = ClientState::BackingOff;
        out.arm(ClientTimer::Try, due.max(now.mono));
    }

    /// Ends a failed attempt and releases in the background whatever it left at the service.
    fn end_try(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        self.drop_calls(out);
        if let Some(request) = self.protocol(now, |protocol, cx| protocol.release_request(cx)) {
            self.call(Purpose::CleanUp, request, now, out);
        }
    }

    /// Ends an attempt with an unknown result, and starts another after the retry interval.
    fn abandon_try(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        self.first_attempt = None;
        match self.config.policy.on_lost_claim {
            LostClaim::Release | LostClaim::Retry => self.end_try(now, out),
            LostClaim::Leave => {
                self.kind.protocol().forget();
                self.drop_calls(out);
            }
        }
        self.back_off_until(now.mono + self.config.policy.retry, now, out);
    }

    /// Starts the next attempt, or renews the watch.
    fn on_try_timer(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        match &self.state {
            ClientState::BackingOff => self.begin_attempt(now, out),
            ClientState::Waiting { request, .. } => {
                let request = request.clone();
                self.call(Purpose::Watch, request, now, out);
            }
            _ => {}
        }
    }

    /// Handles an answer that says that the lease does not exist: a holder loses the lock, a
    /// waiting client starts a new attempt, unless its protocol waits on.
    fn gone(&mut self, purpose: Option<Purpose>, now: Now, out: &mut impl Outbox<ClientTypes>) {
        if self.held.is_some() {
            self.lose(EndReason::LeaseGone, out);
        } else if self.state.is_acquiring() {
            let starts_again = purpose != Some(Purpose::KeepAlive)
                || !self.protocol(now, |protocol, cx| protocol.waits_without_lease(cx));
            if purpose != Some(Purpose::Try(AcquirePhase::Open)) {
                out.note(Note::PlaceLost { lock: self.config.lock.clone(), starts_again });
            }
            if !starts_again {
                self.lease_start = None; // Nothing is left to renew, or to count a stop time from.
                return;
            }
            self.kind.protocol().forget();
            self.drop_calls(out);
            self.begin_attempt(now, out);
        }
    }

    /// Drops the lease, all requests and all timers.
    fn forget(&mut self, out: &mut impl Outbox<ClientTypes>) {
        self.disconnect_all(out);
        self.kind.protocol().forget();
        self.state = ClientState::Idle;
        self.drop_calls(out);
    }

    /// Closes the connection if the lock is bound to it: the service frees such a lock only when
    /// its connection closes.
    fn disconnect_all(&mut self, out: &mut impl Outbox<ClientTypes>) {
        if let Some(number) = self.kind.protocol().connection() {
            for &server in self.config.servers.iter() {
                out.disconnect(server, number);
            }
            self.kind.protocol().forget();
        }
    }

    /// Drops all requests and timers except writes of plain keys.
    fn drop_calls(&mut self, out: &mut impl Outbox<ClientTypes>) {
        self.calls.retain(|call| call.purpose == Purpose::Put);
        self.queued.retain(|queued| queued.purpose == Purpose::Put);
        out.disarm(ClientTimer::Renew);
        out.disarm(ClientTimer::Stop);
        out.disarm(ClientTimer::Try);
        if self.queued.is_empty() {
            out.disarm(ClientTimer::Resend);
        }
        self.arm_overdue(out);
    }

    fn poll_interval(&self) -> Span {
        match self.config.policy.wait {
            Wait::Poll(every) => every,
            Wait::Watch | Wait::Queue => self.config.policy.retry,
        }
    }
}
