//! Pending requests: choice of the server, timeouts and retries.

use kernel::{Keepalive, Mono, Now, Outbox, ProcessId, Span};

use super::{Client, ClientState, ClientTimer, ClientTypes, Purpose, Step};
use crate::{ClientEvent, EndReason, LostClaim, Msg, Note, Policy, Reply, Request};

/// TCP keepalive settings by which a process notices a dead server: Linux's defaults.
pub(crate) const KEEPALIVE: Keepalive =
    Keepalive { idle: Span::from_secs(7_200), interval: Span::from_secs(75), count: 9 };

/// Number of the connections that clients watch. A server closes all of them at once.
pub const CLIENT_CONNECTION: u64 = u64::MAX;

/// Number of times that each server is asked to release the lock.
const RELEASE_ROUNDS: usize = 2;

/// Request that waits for its answer.
#[derive(Clone, Debug)]
pub(super) struct Call {
    pub(super) id: u64,
    pub(super) purpose: Purpose,
    pub(super) request: Request,
    pub(super) sent: Now,
    pub(super) server: ProcessId,
    /// Number of failed attempts so far.
    pub(super) failures: usize,
}

/// Request that waits to be resent.
#[derive(Clone, Debug)]
pub(super) struct QueuedResend {
    pub(super) purpose: Purpose,
    request: Request,
    failures: usize,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Failure {
    /// The server refused the connection. The request was not carried out.
    Refused,
    /// The server answered with this error. The request was not carried out.
    Reported(&'static str),
    /// No answer arrived in time. The request may have been carried out.
    Timeout,
}

impl Failure {
    fn text(self) -> &'static str {
        match self {
            Self::Refused => "connection refused",
            Self::Reported(why) => why,
            Self::Timeout => "no answer in time",
        }
    }
}

impl Client {
    pub(super) fn call(
        &mut self,
        purpose: Purpose,
        request: Request,
        now: Now,
        out: &mut impl Outbox<ClientTypes>,
    ) {
        if self.kind.protocol().sends_to_all() {
            for &server in self.config.servers.clone().iter() {
                self.send_to(server, purpose, request.clone(), 0, now, out);
            }
            self.arm_overdue(out);
        } else if let Some((due, _)) = self.reconnect.filter(|(due, _)| *due > now.mono) {
            self.queued.push(QueuedResend { purpose, request, failures: 0 });
            out.arm(ClientTimer::Resend, due);
        } else {
            self.send(purpose, request, 0, now, out);
        }
    }

    fn send(
        &mut self,
        purpose: Purpose,
        request: Request,
        failures: usize,
        now: Now,
        out: &mut impl Outbox<ClientTypes>,
    ) {
        let server = self.config.servers[self.server];
        self.send_to(server, purpose, request, failures, now, out);
        self.arm_overdue(out);
    }

    fn send_to(
        &mut self,
        server: ProcessId,
        purpose: Purpose,
        request: Request,
        failures: usize,
        now: Now,
        out: &mut impl Outbox<ClientTypes>,
    ) {
        let id = self.next_id;
        self.next_id += 1;
        let request = request.sent_at(now.wall);
        out.send(server, request.msg(id));
        self.calls.push(Call { id, purpose, request, sent: now, server, failures });
    }

    pub(super) fn arm_overdue(&mut self, out: &mut impl Outbox<ClientTypes>) {
        let held_until = self.answers_held_until();
        let waits = self.calls.iter().filter(|call| !self.is_active_watch(call));
        match waits.map(|call| self.overdue_at(call, held_until)).min() {
            Some(due) => out.arm(ClientTimer::Overdue, due),
            None => out.disarm(ClientTimer::Overdue),
        }
    }

    /// Returns the time at which the answer to `call` is overdue.
    fn overdue_at(&self, call: &Call, held_until: Option<Mono>) -> Mono {
        let due = call.sent.mono + self.config.policy.timeout;
        held_until.filter(|_| call.purpose == Purpose::KeepAlive).map_or(due, |until| due.max(until))
    }

    /// Returns whether `call` is the active watch. It stays in `calls`, because the notification
    /// refers to its id, and it has no timeout.
    fn is_active_watch(&self, call: &Call) -> bool {
        matches!(&self.state, ClientState::Waiting { watch: Some(id), .. } if *id == call.id)
    }

    pub(super) fn has_pending(&self, purpose: Purpose) -> bool {
        self.calls.iter().any(|call| call.purpose == purpose)
            || self.queued.iter().any(|queued| queued.purpose == purpose)
    }

    fn take_call(&mut self, id: u64) -> Option<Call> {
        let index = self.calls.iter().position(|call| call.id == id)?;
        Some(self.calls.remove(index))
    }

    pub(super) fn on_reply(&mut self, id: u64, msg: &Msg, now: Now, out: &mut impl Outbox<ClientTypes>) {
        let Some(call) = self.take_call(id) else {
            return self.keep_delivery(msg, now); // The client does not wait for this answer.
        };
        let purpose = call.purpose;
        (self.reconnect, self.refusals, self.unanswered_tries) = (None, 0, 0);
        let step = if matches!(msg, Msg::Reply { reply: Reply::NoLeader, .. }) {
            Step::Failed("no leader")
        } else {
            self.protocol(now, |protocol, cx| protocol.on_reply(purpose, msg, cx))
        };
        if purpose == Purpose::KeepAlive && self.state == ClientState::Releasing {
            return self.send_release(now, out); // The answer says which version the release must name.
        }
        let server = call.server;
        self.apply_step(step, Some(call), now, out);
        if let Msg::Reply { reply: Reply::Claim(reply), .. } = msg
            && let Some(end) = reply.end_of_lease()
        {
            self.renew_before(end, purpose, now, out);
        }
        self.arm_overdue(out);
        let Policy { gives_up_on_disconnect, backoff, notices_close, .. } = self.config.policy;
        let watches = notices_close || (self.held.is_some() && (gives_up_on_disconnect || backoff.is_some()));
        if watches && self.connected_to.replace(server) != Some(server) {
            out.connect(server, CLIENT_CONNECTION, KEEPALIVE);
        }
    }

    /// Handles the end of the connection that the client watches.
    pub(super) fn server_disconnected(
        &mut self,
        server: ProcessId,
        now: Now,
        out: &mut impl Outbox<ClientTypes>,
    ) {
        if self.connected_to.take_if(|connected| *connected == server).is_some() && self.held.is_some() {
            self.next_reconnect(now);
            if self.config.policy.gives_up_on_disconnect
                && !self.count_refusals(self.config.servers.len(), out)
            {
                self.renew_at(now.mono + self.config.policy.retry, out); // Stands for the attempt to reconnect.
            }
        }
        if self.config.policy.notices_close {
            self.fail_calls_to(server, now, out);
        }
    }

    fn fail_calls_to(&mut self, server: ProcessId, now: Now, out: &mut impl Outbox<ClientTypes>) {
        let sent_before = self.next_id;
        while let Some(index) =
            self.calls.iter().position(|call| call.server == server && call.id < sent_before)
        {
            let call = self.calls.remove(index);
            // A claim may have been carried out. Other requests can simply be repeated.
            let failure =
                if matches!(call.purpose, Purpose::Try(_)) { Failure::Timeout } else { Failure::Refused };
            self.failed(call, failure, now, out);
        }
        self.arm_overdue(out);
    }

    /// Counts servers that have closed or refused a holder's connection. Returns true if the holder gives up.
    fn count_refusals(&mut self, servers: usize, out: &mut impl Outbox<ClientTypes>) -> bool {
        let Policy { gives_up_on_disconnect, reconnects, .. } = self.config.policy;
        self.refusals += servers;
        let gives_up = gives_up_on_disconnect
            && self.refusals > (reconnects as usize).saturating_mul(self.config.servers.len());
        if gives_up {
            self.lose(EndReason::Disconnected, out);
        }
        gives_up
    }

    /// Returns the time of the next attempt to reconnect, if the client has a back-off. Attempts for which no
    /// request waited count as refused.
    fn next_reconnect(&mut self, now: Now) -> Option<Mono> {
        let Policy { backoff, retry, .. } = self.config.policy;
        let backoff = backoff?;
        let (due, pause) = self.reconnect.get_or_insert((now.mono, backoff.initial.0));
        while *due <= now.mono {
            *due = *due + (*pause).max(retry);
            *pause = pause.scaled(backoff.percent.into(), 100).min(backoff.max.0);
        }
        Some(*due)
    }

    pub(super) fn on_watch_started(&mut self, id: u64, now: Now, out: &mut impl Outbox<ClientTypes>) {
        if let (true, ClientState::Waiting { watch, .. }) = (self.is_watch(id), &mut self.state) {
            let old = watch.replace(id).filter(|old| *old != id);
            self.calls.retain(|call| Some(call.id) != old);
            let server = self.calls.iter().find(|call| call.id == id).map(|call| call.server);
            if let (Some(server), Some(number)) = (server, self.kind.protocol().connection()) {
                out.connect(server, number, KEEPALIVE);
            }
            // The server that keeps the watch may crash, and then no notification would come. So
            // the watch is renewed at intervals.
            out.arm(ClientTimer::Try, now.mono + self.config.policy.renew_every);
        }
        self.arm_overdue(out);
    }

    fn is_watch(&self, id: u64) -> bool {
        self.calls.iter().any(|call| call.id == id && call.purpose == Purpose::Watch)
    }

    /// Handles a closed connection. A statement that waits on the connection fails. A client
    /// without a waiting statement learns of the closed connection from its next statement.
    pub(super) fn connection_closed(&mut self, number: u64, now: Now, out: &mut impl Outbox<ClientTypes>) {
        let waits = matches!(self.state, ClientState::Waiting { .. });
        if waits && self.kind.protocol().connection() == Some(number) {
            self.disconnect_all(out);
            self.drop_calls(out);
            self.back_off_until(now.mono + self.config.policy.retry, now, out);
        }
    }

    /// Handles the notification that the client waits for.
    pub(super) fn on_watch_triggered(&mut self, id: u64, now: Now, out: &mut impl Outbox<ClientTypes>) {
        if !self.is_watch(id) || !matches!(self.state, ClientState::Waiting { .. }) {
            return;
        }
        self.calls.retain(|call| call.purpose != Purpose::Watch);
        self.queued.retain(|queued| queued.purpose != Purpose::Watch);
        self.arm_overdue(out);
        out.disarm(ClientTimer::Try);
        out.note(Note::Woken { lock: self.config.lock.clone() });
        let step = self.protocol(now, |protocol, cx| protocol.on_watch_triggered(cx));
        self.apply_step(step, None, now, out);
    }

    /// Ends a release, and reports it to the worker if the worker asked for it. A client that still holds
    /// the lock has released it in order to give it up.
    pub(super) fn released(&mut self, purpose: Option<Purpose>, out: &mut impl Outbox<ClientTypes>) {
        if purpose == Some(Purpose::Release) && self.held.is_some() {
            self.lose(EndReason::StopTime, out);
        } else if purpose == Some(Purpose::Release) {
            self.state = ClientState::Idle;
            self.events.push_back(ClientEvent::Released);
        }
    }

    /// Lets a pending release finish in the background, because the lock is wanted again.
    pub(super) fn release_in_background(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        if self.state == ClientState::Releasing && self.has_pending(Purpose::KeepAlive) {
            self.calls.retain(|call| call.purpose != Purpose::KeepAlive);
            self.send_release(now, out);
        }
        for call in self.calls.iter_mut().filter(|call| call.purpose == Purpose::Release) {
            call.purpose = Purpose::CleanUp;
        }
        self.queued.retain(|queued| queued.purpose != Purpose::Release);
    }

    pub(super) fn connection_refused(&mut self, id: u64, now: Now, out: &mut impl Outbox<ClientTypes>) {
        if let Some(call) = self.take_call(id) {
            self.failed(call, Failure::Refused, now, out);
            self.arm_overdue(out);
        }
    }

    pub(super) fn fail_overdue_calls(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        let held_until = self.answers_held_until();
        let late: Vec<u64> = self
            .calls
            .iter()
            .filter(|call| !self.is_active_watch(call) && self.overdue_at(call, held_until) <= now.mono)
            .map(|call| call.id)
            .collect();
        for id in late {
            if let Some(call) = self.take_call(id) {
                self.failed(call, Failure::Timeout, now, out);
            }
        }
        self.arm_overdue(out);
    }

    pub(super) fn failed(
        &mut self,
        call: Call,
        failure: Failure,
        now: Now,
        out: &mut impl Outbox<ClientTypes>,
    ) {
        if self.kind.protocol().sends_to_all() {
            return self.broadcast_call_failed(call, failure, now, out);
        }
        let servers = self.config.servers.len();
        let goes_round = call.purpose == Purpose::CleanUp && call.failures > 0;
        let stays = self.config.policy.stays_with_silent_server
            && call.purpose == Purpose::KeepAlive
            && failure == Failure::Timeout;
        if self.config.servers[self.server] == call.server && !goes_round && !stays {
            self.server = (self.server + 1) % servers;
        }
        let reconnect = if failure == Failure::Refused { self.next_reconnect(now) } else { None };
        let is_unanswered_try =
            matches!((call.purpose, failure), (Purpose::Try(_), Failure::Refused | Failure::Timeout));
        self.unanswered_tries += usize::from(is_unanswered_try);
        match call.purpose {
            Purpose::Try(_) if self.config.policy.skips_after_failure && self.unanswered_tries >= servers => {
                self.unanswered_tries = 0;
                self.state = ClientState::BackingOff;
                return self.events.push_back(ClientEvent::Taken);
            }
            // Any server may have the claim, so each is asked once.
            Purpose::CleanUp if call.failures + 1 < servers => return self.clean_up_at_next(call, now, out),
            Purpose::CleanUp => {
                // The lock expires or ends with its connection.
                if self.state == ClientState::Idle {
                    self.disconnect_all(out);
                }
                return;
            }
            Purpose::KeepAlive if self.state == ClientState::Releasing => return self.send_release(now, out),
            Purpose::KeepAlive if self.held.is_some() => {
                let lock = self.config.lock.clone();
                out.note(Note::RenewalFailed { lock, server: call.server, why: failure.text() });
                if (failure == Failure::Refused && self.count_refusals(1, out))
                    || !self.retries_renewal(now, out)
                {
                    return;
                }
                if self.is_last_failure(failure, now)
                    && let Some(held) = &mut self.held
                {
                    held.only_monitors = true;
                    return self.renew_at(now.mono + self.config.policy.retry, out);
                }
                // A refused connection means that the old connection is gone, and the lock with it.
                let is_gone = failure == Failure::Refused && self.kind.protocol().connection().is_some();
                if is_gone && !self.config.policy.ignores_loss {
                    return self.lose(EndReason::LeaseGone, out);
                }
                // A timeout uses up an attempt. Errors do so when every server has reported one.
                self.renewal_errors += if failure == Failure::Timeout { servers } else { 1 };
                if self
                    .config
                    .policy
                    .attempts_max
                    .is_some_and(|max| self.renewal_errors >= (max as usize).saturating_mul(servers))
                {
                    return self.renew_at(now.mono + self.config.policy.renew_every, out);
                }
            }
            Purpose::Monitor if failure == Failure::Refused && self.count_refusals(1, out) => return,
            Purpose::Try(phase)
                if phase.may_leave_state()
                    && failure == Failure::Timeout
                    && self.config.policy.on_lost_claim != LostClaim::Retry =>
            {
                // The request may have acquired the lock. Release it and start again.
                return self.abandon_try(now, out);
            }
            Purpose::Release
                if self.held.is_some()
                    || (reconnect.is_none() && call.failures + 1 >= servers * RELEASE_ROUNDS) =>
            {
                self.disconnect_all(out);
                return self.released(Some(Purpose::Release), out); // The lock expires or ends with its connection.
            }
            _ => {}
        }
        let failures = call.failures + 1;
        if reconnect.is_some() || failures.is_multiple_of(servers) {
            self.queued.push(QueuedResend { purpose: call.purpose, request: call.request, failures });
            out.arm(
                ClientTimer::Resend,
                reconnect.unwrap_or(now.mono + self.pause_after(failures / servers)),
            );
        } else {
            self.send_again(call.purpose, call.request, failures, now, out);
        }
    }

    /// Returns the pause after this number of failed attempts. It grows twice, as over the three retries of Azure's SDKs.
    fn pause_after(&self, attempts: usize) -> Span {
        let Policy { retry, retry_percent, .. } = self.config.policy;
        if retry_percent == 100 {
            return retry;
        }
        (1..attempts.min(3)).fold(retry, |pause, _| pause.scaled(retry_percent.into(), 100))
    }

    /// Resends a clean-up request to the server after the one that failed. Does not change the
    /// server that the next attempt uses.
    fn clean_up_at_next(&mut self, call: Call, now: Now, out: &mut impl Outbox<ClientTypes>) {
        let servers = self.config.servers.clone();
        let index = servers.iter().position(|server| *server == call.server);
        let next = index.map_or(0, |index| (index + 1) % servers.len());
        let Some(&server) = servers.get(next) else { return };
        let request = self.protocol(now, |protocol, cx| protocol.resend(call.purpose, call.request, cx));
        self.send_to(server, call.purpose, request, call.failures + 1, now, out);
        self.arm_overdue(out);
    }

    /// Handles the failure of one server after a request to all. The service's state machine counts
    /// the answers.
    fn broadcast_call_failed(
        &mut self,
        call: Call,
        failure: Failure,
        now: Now,
        out: &mut impl Outbox<ClientTypes>,
    ) {
        let purpose = call.purpose;
        if purpose == Purpose::KeepAlive && self.held.is_some() {
            let lock = self.config.lock.clone();
            out.note(Note::RenewalFailed { lock, server: call.server, why: failure.text() });
        }
        let step = self.protocol(now, |protocol, cx| protocol.on_no_reply(purpose, cx));
        self.apply_step(step, Some(call), now, out);
    }

    pub(super) fn resend(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        for QueuedResend { purpose, request, failures } in std::mem::take(&mut self.queued) {
            self.send_again(purpose, request, failures, now, out);
        }
    }

    fn send_again(
        &mut self,
        purpose: Purpose,
        request: Request,
        failures: usize,
        now: Now,
        out: &mut impl Outbox<ClientTypes>,
    ) {
        if purpose == Purpose::KeepAlive && self.is_too_late_to_renew(now) {
            return;
        }
        let request = self.protocol(now, |protocol, cx| protocol.resend(purpose, request, cx));
        self.send(purpose, request, failures, now, out);
    }
}
