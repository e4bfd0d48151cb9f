//! The held lock: renewal, stop time and jeopardy.

use crate::RenewalsEnd;
use kernel::{Mono, Now, Outbox, Span, Wall};

use super::calls::{Call, Failure};
use super::{Client, ClientState, ClientTimer, ClientTypes, Purpose};
use crate::{
    Acquired, Anchor, ClientEvent, ClockKind, ClockReading, EndReason, GiveUp, GrantId, Note, Policy, Token,
};

/// Lock that the client believes that it holds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Held {
    pub(super) grant: GrantId,
    pub(super) token: Option<Token>,
    /// Stop time, which the holder compares with its clock before every write. `None`: the lock
    /// does not expire.
    pub(super) stop: Option<ClockReading>,
    /// The lease has ended by the client's count, but the service may have extended it. The client
    /// waits for the answer.
    pub(super) in_jeopardy: bool,
    /// The renewals have failed for good. The client only asks whether it still holds the lock.
    pub(super) only_monitors: bool,
    /// Reading of the wall clock when the client learned of the grant.
    since: Wall,
}

impl Client {
    /// Returns the time from which the client counts a lease that was requested at `sent` and
    /// granted at `answered`.
    fn anchor_of(&self, sent: Now, answered: Now) -> Now {
        match self.config.policy.anchor {
            Anchor::Sent | Anchor::Attempt | Anchor::Failure => sent,
            Anchor::Received => answered,
            Anchor::FirstAttempt => self.first_attempt.unwrap_or(sent),
        }
    }

    /// Starts a new or renewed lease and schedules its renewal.
    pub(super) fn start_lease(
        &mut self,
        ttl: Span,
        call: Option<&Call>,
        now: Now,
        out: &mut impl Outbox<ClientTypes>,
    ) {
        let sent = call.map_or(now, |call| call.sent);
        self.ttl = ttl;
        (self.failures, self.rejections_left) = (0, 0);
        self.lease_start = Some(self.anchor_of(sent, now));
        let (from, every) = match self.kind.protocol().grace() {
            Some(_) => (now, Span::ZERO), // The service delays its answer, so the next renewal is sent at once.
            None if self.config.policy.anchor == Anchor::FirstAttempt => {
                (self.anchor_of(sent, now), self.config.policy.renew_every)
            }
            None => (sent, self.config.policy.renew_every),
        };
        self.renew_at(from.mono + every, out);
        if self.config.policy.schedule == ClockKind::Wall {
            self.renewal_due = Some(from.wall + every);
        }
    }

    /// Schedules the next renewal.
    pub(super) fn renew_at(&mut self, due: Mono, out: &mut impl Outbox<ClientTypes>) {
        self.renewal_due = None;
        if self.config.policy.renews && self.is_renewing {
            out.arm(ClientTimer::Renew, self.renews_until().map_or(due, |until| due.min(until)));
        }
    }

    /// Schedules the next renewal for a server that reports the `end` of the lease by its own wall clock.
    ///
    /// The client compares that time with its wall clock, and renews `ttl - renew_every` earlier. If little time seems to
    /// be left, it waits for half of that time, and at least for `retry`.
    pub(super) fn renew_before(
        &mut self,
        end: Wall,
        answered: Purpose,
        now: Now,
        out: &mut impl Outbox<ClientTypes>,
    ) {
        let Policy { renew_every, renew_first, retry, .. } = self.config.policy;
        if self.held.is_some() && (answered == Purpose::KeepAlive || renew_first.is_none()) {
            let (left, lead) = (end.since(now.wall), self.ttl.saturating_sub(renew_every));
            let soonest = left.scaled(1, 2).max(retry).min(renew_every);
            self.renew_at(now.mono + left.saturating_sub(lead).max(soonest), out);
        }
    }

    /// Returns the time from which on a holder does not renew, if its policy has one.
    fn renews_until(&self) -> Option<Mono> {
        self.held.and(self.config.policy.renews_for).map(|span| self.held_since + span)
    }

    /// Returns true if the client times its renewals by the wall clock, and that has passed their end.
    fn has_wall_clock_ended_renewals(&self, now: Now) -> bool {
        let (Some(held), Some(span)) = (self.held, self.config.policy.renews_for) else { return false };
        self.config.policy.schedule == ClockKind::Wall && now.wall >= held.since + span
    }

    /// Tells the client that its worker was asked to stop. A holder ends its renewals if the policy says so.
    pub fn shutdown_begins(&mut self, out: &mut impl Outbox<ClientTypes>) {
        if self.held.is_some() && !self.config.policy.renews_in_shutdown {
            self.is_renewing = false;
            self.queued.retain(|queued| queued.purpose != Purpose::KeepAlive);
            out.disarm(ClientTimer::Renew);
        }
    }

    /// Returns true if a holder must not send a renewal, because its lease has ended by its own count.
    pub(super) fn is_too_late_to_renew(&self, now: Now) -> bool {
        match self.config.policy.renewals_end {
            RenewalsEnd::Never | RenewalsEnd::WithLeaseAfterFailure => false,
            RenewalsEnd::WithLease(clock) => self.held.is_some() && self.has_lease_ended(clock, now),
        }
    }

    fn has_lease_ended(&self, clock: ClockKind, now: Now) -> bool {
        self.lease_start.is_some_and(|from| match clock {
            ClockKind::Monotonic => now.mono > from.mono + self.ttl,
            ClockKind::Wall => now.wall > from.wall + self.ttl,
        })
    }

    /// Handles the rejection of a renewal that the client repeats.
    pub(super) fn rejected(&mut self, call: &Call, now: Now, out: &mut impl Outbox<ClientTypes>) {
        self.rejections_left -= 1;
        if self.rejections_left == 0 && self.has_lease_ended(ClockKind::Wall, now) {
            return self.lose(EndReason::LeaseGone, out);
        }
        let lock = self.config.lock.clone();
        out.note(Note::RenewalFailed { lock, server: call.server, why: "the lease is gone" });
        // A client that skips its turn has no interval.
        let pause =
            if self.config.policy.tries_once { self.config.policy.retry } else { self.poll_interval() };
        self.renew_at(now.mono + pause, out);
    }

    /// Returns true if this failure of a renewal ends the renewals. A timeout never does: the library would still wait
    /// for the answer. The requests to all servers together stand for one attempt.
    pub(super) fn is_last_failure(&self, failure: Failure, now: Now) -> bool {
        self.config.policy.renewals_end == RenewalsEnd::WithLeaseAfterFailure
            && failure != Failure::Timeout
            && self.failures as usize >= self.config.servers.len()
            && now.mono > self.lease_start(now) + self.ttl
    }

    /// Asks whether the client still holds the lock.
    fn monitor(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        if !self.has_pending(Purpose::Monitor)
            && let Some(request) = self.protocol(now, |protocol, cx| protocol.monitor(cx))
        {
            self.call(Purpose::Monitor, request, now, out);
        }
    }

    /// Ends the renewals for good, and the lease if the policy says so. The worker is not told.
    fn stop_renewing(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        self.calls.retain(|call| call.purpose != Purpose::KeepAlive);
        self.queued.retain(|queued| queued.purpose != Purpose::KeepAlive);
        if self.config.policy.ends_lease
            && let Some(request) = self.protocol(now, |protocol, cx| protocol.shorten(Span::ZERO, cx))
        {
            self.call(Purpose::CleanUp, request, now, out);
        }
    }

    /// Returns the time `span` after the start of the lease, on the clock that the policy selects.
    fn reading_after(&self, span: Span) -> Option<ClockReading> {
        self.lease_start.map(|from| match self.config.policy.clock {
            ClockKind::Monotonic => ClockReading::Mono(from.mono + span),
            ClockKind::Wall => ClockReading::Wall(from.wall + span),
        })
    }

    fn stop_reading(&self) -> Option<ClockReading> {
        self.reading_after(match self.config.policy.give_up {
            GiveUp::After(span) => span.0,
            // The client counts a lease that it renews without a failure as valid.
            _ if self.config.policy.anchor == Anchor::Failure && self.failures == 0 => {
                self.ttl.max(self.first_failure_within())
            }
            _ => self.ttl.saturating_sub(self.config.policy.margin),
        })
    }

    /// Returns a time after the start of a lease by which its renewal has succeeded or failed.
    fn first_failure_within(&self) -> Span {
        let policy = &self.config.policy;
        if policy.renews { policy.renew_every + policy.timeout + Span::from_millis(1) } else { Span::ZERO }
    }

    /// Returns the time at which the client gives up the lock by itself, if its policy has one.
    fn give_up_reading(&self) -> Option<ClockReading> {
        match self.config.policy.give_up {
            GiveUp::StopTime | GiveUp::After(_) => self.stop_reading(),
            GiveUp::Deadline | GiveUp::FirstError => self.reading_after(self.ttl),
            GiveUp::Never => None,
        }
    }

    /// Returns the time until which the service may delay the answer to a renewal: the end of the
    /// current lease by the client's count. `None` if the service has no grace period.
    pub(super) fn answers_held_until(&mut self) -> Option<Mono> {
        self.kind.protocol().grace()?;
        self.lease_start.map(|from| from.mono + self.ttl.saturating_sub(self.config.policy.margin))
    }

    fn lease_start(&self, now: Now) -> Mono {
        self.lease_start.unwrap_or(now).mono
    }

    /// Starts to hold the lock that the service has granted. Abandons the attempt if the answer
    /// took so long that the client would have to stop at once.
    pub(super) fn hold(
        &mut self,
        grant: GrantId,
        token: Option<Token>,
        now: Now,
        out: &mut impl Outbox<ClientTypes>,
    ) {
        if self.give_up_reading().is_some_and(|reading| reading.is_reached(now)) {
            return self.abandon_try(now, out);
        }
        let stop = self.stop_reading();
        self.held =
            Some(Held { grant, token, stop, in_jeopardy: false, only_monitors: false, since: now.wall });
        (self.state, self.first_attempt) = (ClientState::Holding, None);
        if self.config.policy.renews_for.is_some_and(|span| span < self.config.policy.renew_every) {
            self.renew_at(now.mono + self.config.policy.renew_every, out);
        }
        let (lock, sent) = (self.config.lock.clone(), self.lease_start(now));
        out.note(Note::Acquired(Box::new(Acquired { lock, grant, token, sent, stop })));
        self.events.push_back(ClientEvent::Acquired { grant, token });
        self.schedule_prefetch(now, out);
        if self.kind.protocol().connection().is_some() {
            // The request that waited in the queue has been answered. Sent again, it would claim
            // the lock a second time.
            self.calls.retain(|call| call.purpose != Purpose::Watch);
            self.queued.retain(|queued| queued.purpose != Purpose::Watch);
            self.renew_at(now.mono + self.config.policy.renew_every, out);
        }
        if let Some(first) = self.config.policy.renew_first {
            self.renew_at(self.held_since + first, out);
            if self.config.policy.schedule == ClockKind::Wall {
                self.renewal_due = Some(now.wall + (self.held_since + first).since(now.mono));
            }
        }
        self.check_stop_time(now, out);
    }

    pub(super) fn send_renewal(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        if self.renews_until().is_some_and(|until| now.mono >= until)
            || self.has_wall_clock_ended_renewals(now)
        {
            return self.stop_renewing(now, out);
        }
        if self.held.is_some_and(|held| held.only_monitors) {
            return self.monitor(now, out);
        }
        if self.kind.protocol().sends_to_all() {
            // Drop the renewals that some servers have not answered: the majority has decided
            // without them.
            self.calls.retain(|call| call.purpose != Purpose::KeepAlive);
        }
        if self.has_pending(Purpose::KeepAlive) || self.is_too_late_to_renew(now) {
            return;
        }
        if let Some(due) = self.renewal_due.filter(|due| *due > now.wall) {
            // The wall clock was set back. A deadline that counts from the attempt has not begun yet.
            if self.config.policy.anchor == Anchor::Attempt {
                out.disarm(ClientTimer::Stop);
            }
            return out.arm(ClientTimer::Renew, now.mono + due.since(now.wall));
        }
        if let (Anchor::Attempt, Some(from)) = (self.config.policy.anchor, self.lease_start) {
            let late = now.mono.since(from.mono).saturating_sub(self.config.policy.renew_every);
            self.extend_stop_time(late, now, out);
        }
        if let Some(request) = self.protocol(now, |protocol, cx| protocol.keep_alive(cx)) {
            self.renewal_errors = 0;
            if self.rejections_left == 0 && !self.has_lease_ended(ClockKind::Wall, now) {
                self.rejections_left = self.config.policy.rejections_max;
            }
            self.call(Purpose::KeepAlive, request, now, out);
        }
        if let Some(until) = self.renews_until() {
            out.arm(ClientTimer::Renew, until); // Also ends a renewal that is still being retried.
        }
    }

    /// Moves the stop time by `late`, even if it has passed.
    pub(super) fn extend_stop_time(&mut self, late: Span, now: Now, out: &mut impl Outbox<ClientTypes>) {
        let moves = matches!(self.config.policy.give_up, GiveUp::StopTime | GiveUp::After(_));
        let Some(from) = self.lease_start.filter(|_| moves && late > Span::ZERO) else { return };
        // The wall clock may have been set since the old start.
        let mono = from.mono + late;
        let late_by_wall = now.wall.since(from.wall).saturating_sub(now.mono.since(mono));
        self.lease_start = Some(Now { mono, wall: from.wall + late_by_wall });
        let stop = self.stop_reading();
        if let (Some(held), Some(stop)) = (&mut self.held, stop) {
            held.stop = Some(stop);
            let (lock, grant) = (self.config.lock.clone(), held.grant);
            out.note(Note::StopTimeExtended { lock, grant, sent: from.mono, stop, late });
            self.check_stop_time(now, out);
        }
    }

    pub(super) fn renewed(
        &mut self,
        ttl: Span,
        call: Option<&Call>,
        now: Now,
        out: &mut impl Outbox<ClientTypes>,
    ) {
        self.start_lease(ttl, call, now, out);
        let (stop, sent) = (self.stop_reading(), self.lease_start(now));
        let is_over = self.give_up_reading().is_some_and(|reading| reading.is_reached(now));
        if let Some(held) = &mut self.held {
            held.stop = stop;
            let (lock, grant, token) = (self.config.lock.clone(), held.grant, held.token);
            if !held.in_jeopardy {
                if let Some(stop) = stop {
                    out.note(Note::LeaseExtended { lock, grant, sent, stop });
                }
            } else if !is_over {
                held.in_jeopardy = false;
                out.note(Note::Acquired(Box::new(Acquired { lock, grant, token, sent, stop })));
                self.events.push_back(ClientEvent::JeopardyEnded);
            }
            self.check_stop_time(now, out);
        }
    }

    /// Replaces the token of the held lock.
    pub(super) fn renumbered(&mut self, token: Token) {
        if let Some(held) = &mut self.held {
            held.token = Some(token);
            self.events.push_back(ClientEvent::TokenChanged(token));
        }
    }

    /// Handles a renewal that failed but may still succeed: tries again after the retry interval,
    /// unless the policy says otherwise.
    pub(super) fn not_renewed(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        if self.held.is_none() || self.retries_renewal(now, out) {
            self.renew_at(now.mono + self.config.policy.retry, out);
        }
    }

    /// Handles a renewal that no replica has confirmed. A limited number of attempts covers only those without an answer.
    pub(super) fn unconfirmed(&mut self, call: &Call, now: Now, out: &mut impl Outbox<ClientTypes>) {
        let lock = self.config.lock.clone();
        out.note(Note::RenewalFailed { lock, server: call.server, why: "no replica has confirmed it" });
        self.failures = self.config.policy.failures_max.unwrap_or(self.failures);
        self.not_renewed(now, out);
    }

    /// Handles the failure of a holder's renewal, and returns whether the client tries again.
    pub(super) fn retries_renewal(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) -> bool {
        let policy = self.config.policy;
        self.failures += 1;
        if policy.give_up == GiveUp::FirstError {
            self.lose(EndReason::RenewalFailed, out);
            return false;
        }
        if let (Anchor::Failure, 1, Some(from)) = (policy.anchor, self.failures, self.lease_start) {
            self.extend_stop_time(now.mono.since(from.mono), now, out);
        }
        if policy.is_blocking {
            self.check_stop_time(now, out);
        }
        self.held.is_some() && self.is_renewing && policy.failures_max.is_none_or(|max| self.failures < max)
    }

    /// Returns the time of the client's first regular check at or after `due`.
    fn first_check_from(&self, due: Mono) -> Mono {
        self.attempt_start + due.since(self.attempt_start).rounded_up_to(self.config.policy.check_every)
    }

    /// Gives up the lock if its time is over. Otherwise checks again later: a clock that was set
    /// back may not have reached the time when the timer fires.
    pub(super) fn check_stop_time(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        let (Some(_), Some(reading)) = (self.held, self.give_up_reading()) else { return };
        let grace = self.kind.protocol().grace();
        let check = self.first_check_from(reading.due_at(now));
        if !reading.is_reached(now) || check > now.mono {
            return out.arm(ClientTimer::Stop, check);
        }
        if self.config.policy.is_blocking && self.has_pending(Purpose::KeepAlive) {
            return; // The loop checks the time again when it has the answer.
        }
        match grace.map(|grace| reading.plus(grace)) {
            Some(end) if !end.is_reached(now) => {
                self.enter_jeopardy(out);
                out.arm(ClientTimer::Stop, end.due_at(now));
            }
            Some(_) => self.lose(EndReason::GraceExpired, out),
            None if self.config.policy.releases_on_give_up => self.release_and_lose(now, out),
            None => self.lose(EndReason::StopTime, out),
        }
    }

    /// Tries once to release the lock. The worker learns of the loss when the attempt has ended.
    fn release_and_lose(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        self.drop_calls(out);
        match self.protocol(now, |protocol, cx| protocol.release_request(cx)) {
            Some(request) => {
                out.note(Note::GivesUp { lock: self.config.lock.clone() });
                self.call(Purpose::Release, request, now, out);
            }
            None => self.lose(EndReason::StopTime, out),
        }
    }

    /// Puts the held lock in jeopardy. The client no longer believes that it holds the lock.
    fn enter_jeopardy(&mut self, out: &mut impl Outbox<ClientTypes>) {
        if let Some(held) = self.held.as_mut().filter(|held| !held.in_jeopardy) {
            held.in_jeopardy = true;
            let (lock, grant) = (self.config.lock.clone(), held.grant);
            out.note(Note::HoldEnded { lock, grant, why: EndReason::Jeopardy });
        }
    }

    /// Checks the clock, and returns whether the lock is in jeopardy, so that the worker has to
    /// wait.
    pub fn must_wait(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) -> bool {
        let is_over = self.give_up_reading().is_some_and(|reading| reading.is_reached(now));
        if is_over && self.kind.protocol().grace().is_some() {
            self.enter_jeopardy(out);
        }
        self.is_in_jeopardy()
    }

    /// Drops the lock and tells the worker why.
    pub(super) fn lose(&mut self, why: EndReason, out: &mut impl Outbox<ClientTypes>) {
        self.leave_lock(why, out);
        self.events.push_back(ClientEvent::Lost(why));
    }

    /// Drops the lock without a release. Nothing waits for the deletion of its key.
    pub(super) fn leave_lock(&mut self, why: EndReason, out: &mut impl Outbox<ClientTypes>) {
        self.stop_holding(why, out);
        self.forget(out);
        if self.config.policy.deletes_free_key
            && let Some(request) = self.kind.protocol().delete_if_free(&self.config.lock)
        {
            out.send(self.config.servers[self.server], request.msg(self.next_id));
            self.next_id += 1;
        }
    }

    pub(super) fn stop_holding(&mut self, why: EndReason, out: &mut impl Outbox<ClientTypes>) {
        if let Some(held) = self.held.take() {
            out.note(Note::HoldEnded { lock: self.config.lock.clone(), grant: held.grant, why });
        }
    }
}
