//! Requests to stores, sent by the client library of each kind of store. The library attaches the
//! precondition of a write, splits large writes and retries.

use kernel::{Now, Outbox, ProcessId, Span};
use stores::{
    Answer, Guard, IdGenerator, Item, Op as StoreOp, Precondition, RetryReason, Row, RowState, Token, Version,
};

use super::run::Waiting;
use super::{FailureAction, Op, StopReason, TimeoutAction, Worker, WorkerNote, WorkerTimer};
use crate::grant_checker::database::CHECKED;
use crate::types::{SimTypes, Timer};

/// Wait of the client library before the first retry. Doubles with each further retry.
const BACKOFF_MIN: Span = Span::from_millis(50);
/// Maximum wait before a retry.
const BACKOFF_MAX: Span = Span::from_secs(1);

impl Worker {
    /// Returns the guard of a store's kind, which tells the client library about the store's
    /// writes.
    fn client(&self, store: ProcessId) -> Option<&dyn Guard> {
        self.config.stores.iter().find(|(of, _)| *of == store).map(|(_, kind)| kind.guard())
    }

    fn token_to_send(&self, store: ProcessId) -> Option<Token> {
        self.grant_for(store).filter(|_| self.config.send_token).and_then(|grant| grant.token)
    }

    /// Returns the time between a check and its write, if the store is in the lock's own database.
    fn database_gap(&self, store: ProcessId) -> Option<Span> {
        self.config.database_stores.iter().find(|(of, _)| *of == store).map(|(_, gap)| *gap)
    }

    /// Returns the servers of a store, if it is a table in a database with standbys.
    fn servers_of(&self, store: ProcessId) -> Option<&[ProcessId]> {
        self.config.table.as_ref().filter(|(table, _)| *table == store).map(|(_, servers)| &**servers)
    }

    /// Sends the next requests for a table to the server that has answered one for a lock. Both use one database.
    pub(super) fn connect_to(&mut self, server: ProcessId) {
        let mut servers = self.config.table.iter().flat_map(|(_, servers)| servers.iter());
        self.primary = servers.position(|other| *other == server).unwrap_or(self.primary);
    }

    /// Takes the next server of a table for its primary, as a driver with a list of hosts does.
    fn try_next_server(&mut self, store: ProcessId) {
        if let Some(servers) = self.servers_of(store) {
            self.primary = (self.primary + 1) % servers.len();
        }
    }

    /// Handles a refused connection. Only a table has other servers to try; for any other store, the timeout decides.
    pub(super) fn store_refused(&mut self, id: u32, now: Now, out: &mut impl Outbox<SimTypes>) {
        if matches!(self.waiting, Waiting::Store { store, .. } if self.servers_of(store).is_some()) {
            self.store_answered(id, None, &Answer::Retry(RetryReason::Standby), now, out);
        }
    }

    /// Returns true if the store only checks the grant of this write, and the worker has to send it again.
    fn is_separate_check(&self, store: ProcessId, ask: StoreOp) -> bool {
        let has_gap = self.database_gap(store).is_some_and(|gap| gap > Span::ZERO);
        has_gap && ask.precondition().is_some() && !is_checked(ask)
    }

    /// Returns the precondition for a write at this time.
    pub(super) fn precondition(&self, store: ProcessId, now: Now) -> Precondition {
        let client = self.client(store);
        let version = if client.is_some_and(Guard::uses_client_clock) {
            IdGenerator::timestamp(now.wall)
        } else if client.is_some_and(Guard::uses_address) {
            Version(self.config.address)
        } else if client.is_some_and(Guard::is_bound_to_connection) {
            Version(self.connection)
        } else if self.database_gap(store).is_some() {
            self.grant_for(store).map_or(Version::NONE, |grant| Version(locks::database::digest(grant.id)))
        } else {
            self.versions.iter().find(|(of, _)| *of == store).map_or(Version::NONE, |(_, version)| *version)
        };
        Precondition::new(self.token_to_send(store), version)
    }

    /// Returns true if the lock that protects a store is in jeopardy. The worker then sends no
    /// requests to the store until the lock is safe again or lost.
    pub(super) fn is_lock_in_jeopardy(&self, store: ProcessId) -> bool {
        let by = self.config.protected_by.iter().find(|(protected, _)| *protected == store);
        by.is_some_and(|(_, index)| self.clients[*index].is_in_jeopardy())
    }

    /// Closes the connections to stores that bind claims to a connection. Such a store rolls back
    /// an open transaction.
    pub(super) fn close_connections(&mut self, out: &mut impl Outbox<SimTypes>) {
        for (store, kind) in &self.config.stores {
            if kind.guard().is_bound_to_connection() {
                out.disconnect(*store, u64::from(self.connection));
            }
        }
        self.connection = self.connection.wrapping_add(1);
    }

    pub(super) fn set_version(&mut self, store: ProcessId, version: Option<Version>) {
        let Some(version) = version else { return };
        match self.versions.iter_mut().find(|(of, _)| *of == store) {
            Some((_, last)) => *last = version,
            None => self.versions.push((store, version)),
        }
    }

    /// Returns the number of the next item to write to a store.
    pub(super) fn next_item(&self, store: ProcessId) -> u32 {
        let done = self.progress.iter().find(|(of, _)| *of == store).map_or(0, |(_, done)| *done);
        done.max(self.first_item(store))
    }

    pub(super) fn set_progress(&mut self, store: ProcessId, done: u32) {
        match self.progress.iter_mut().find(|(of, _)| *of == store) {
            Some((_, last)) => *last = done,
            None => self.progress.push((store, done)),
        }
    }

    /// Writes the next item, or the part of its remaining effects that fits into one request.
    pub(super) fn write(
        &mut self,
        store: ProcessId,
        effects: u32,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        if self.resume_write(store, now, out) {
            return;
        }
        let precondition = self.precondition(store, now);
        let left = effects.saturating_sub(self.effects_written);
        let fits = self.client(store).and_then(Guard::batch_limit).unwrap_or(u32::MAX);
        let item =
            Item { number: self.next_item(store), effects: left.min(fits), first: self.effects_written };
        let ask =
            if left > fits { StoreOp::Part(precondition, item) } else { StoreOp::Write(precondition, item) };
        self.ask(store, ask, now, out);
    }

    pub(super) fn ask(&mut self, store: ProcessId, ask: StoreOp, now: Now, out: &mut impl Outbox<SimTypes>) {
        // The answer to this request is newer.
        self.take_interrupted_write(store);
        self.send(store, ask, false, 0, now, out);
    }

    fn send(
        &mut self,
        store: ProcessId,
        ask: StoreOp,
        is_verifying: bool,
        attempts: u32,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        self.next_id = self.next_id.wrapping_add(1);
        let id = self.next_id;
        self.waiting = Waiting::Store { store, id, ask, sent: now.mono, is_verifying, attempts };
        let op = if is_verifying { StoreOp::Read } else { ask };
        let noted = if self.is_separate_check(store, ask) { StoreOp::Read } else { op };
        let under = self.grant_for(store).map(|grant| grant.id);
        out.note(WorkerNote::Requested { store, id, op: noted, under });
        match self.journals.iter_mut().find(|(of, _)| *of == store) {
            Some((_, journal)) => {
                let mut outgoing = Vec::new();
                if let Some(answer) = journal.start_request(id, op, &mut outgoing) {
                    return self.store_answered(id, None, &answer, now, out);
                }
                send_all(outgoing, out);
            }
            None => {
                let server = self.servers_of(store).map_or(store, |servers| servers[self.primary]);
                out.send(server, stores::Msg::Request { id, op });
            }
        }
        out.arm(Timer::Worker(WorkerTimer::StoreTimeout), now.mono + self.config.store_timeout);
    }

    /// Handles the reply of a journal's node. A majority of replies makes the journal's answer.
    pub(super) fn node_answered(
        &mut self,
        node: ProcessId,
        msg: &stores::journal::Msg,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        let Some((_, journal)) = self.journals.iter_mut().find(|(_, journal)| journal.has_node(node)) else {
            return;
        };
        let mut outgoing = Vec::new();
        let answer = journal.on_reply(node, msg, &mut outgoing);
        send_all(outgoing, out);
        if let Some((id, answer)) = answer {
            self.store_answered(id, None, &answer, now, out);
        }
    }

    /// Handles a timeout. The worker does not know whether the request was carried out.
    pub(super) fn on_timeout(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        if let Waiting::Store { store, ask, sent, is_verifying, attempts, .. } = self.waiting
            && sent + self.config.store_timeout <= now.mono
        {
            if self.is_lock_in_jeopardy(store) {
                return out
                    .arm(Timer::Worker(WorkerTimer::StoreTimeout), now.mono + self.config.store_timeout);
            }
            self.try_next_server(store);
            let verify = match self.config.on_store_timeout {
                TimeoutAction::Resend => false,
                TimeoutAction::Look => is_verifying || ask.precondition().is_some(),
            };
            let ask = if verify { ask } else { self.with_current_precondition(store, ask, now) };
            self.send(store, ask, verify, attempts, now, out);
        }
    }

    /// Returns the same request with the current precondition, because a timestamp may have
    /// changed.
    fn with_current_precondition(&self, store: ProcessId, ask: StoreOp, now: Now) -> StoreOp {
        if self.database_gap(store).is_some() && is_checked(ask) {
            return ask;
        }
        ask.with_precondition(self.precondition(store, now))
    }

    /// Retries a request after the store was not ready.
    pub(super) fn ask_again(
        &mut self,
        store: ProcessId,
        ask: StoreOp,
        is_verifying: bool,
        attempts: u32,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        if self.is_lock_in_jeopardy(store) {
            return out.arm(Timer::Worker(WorkerTimer::Step), now.mono + BACKOFF_MAX);
        }
        let ask = if is_verifying { ask } else { self.with_current_precondition(store, ask, now) };
        self.send(store, ask, is_verifying, attempts, now, out);
    }

    pub(super) fn store_answered(
        &mut self,
        id: u32,
        version: Option<Version>,
        answer: &Answer,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        self.interrupted_write_answered(id, version, answer);
        let Waiting::Store { store, id: asked, ask, sent, is_verifying, attempts } = self.waiting else {
            return;
        };
        if asked != id {
            return;
        }
        out.disarm(Timer::Worker(WorkerTimer::StoreTimeout));
        match answer {
            Answer::Rejected(rejection) => {
                let then = self.config.on_rejected_write;
                if then != FailureAction::Ignore
                    && let Some((_, index)) = self.config.protected_by.iter().find(|(by, _)| *by == store)
                {
                    let index = *index;
                    self.clients[index].refused(index as u8, out);
                }
                self.on_failure(then, StopReason::Rejected(*rejection), now, out);
            }
            Answer::Retry(_) => {
                self.try_next_server(store);
                let backoff = BACKOFF_MIN.times(1 << attempts.min(8)).min(BACKOFF_MAX);
                self.waiting = Waiting::Retry { store, ask, is_verifying, attempts: attempts + 1 };
                out.arm(Timer::Worker(WorkerTimer::Step), now.mono + backoff);
            }
            Answer::Accepted(before) => {
                self.set_version(store, version);
                self.done(store, ask, before.done, now, out);
            }
            Answer::Replayed(row) => self.done(store, ask, row.done, now, out),
            Answer::Row(row) if is_verifying => {
                if self.is_applied(row, store, ask) {
                    self.set_version(store, version);
                    self.done(store, ask, row.done, now, out);
                } else {
                    // Resend with the version known before this read, so that the write fails if
                    // anything else has changed the row.
                    let ask = self.with_current_precondition(store, ask, now);
                    self.send(store, ask, false, attempts, now, out);
                }
            }
            Answer::Row(_) if self.is_separate_check(store, ask) => {
                out.note(WorkerNote::Checked { passed: true, stop: None });
                let ask = ask.with_precondition(Precondition::new(self.token_to_send(store), CHECKED));
                self.waiting = Waiting::Retry { store, ask, is_verifying: false, attempts };
                let gap = self.database_gap(store).unwrap_or_default();
                out.arm(Timer::Worker(WorkerTimer::Step), now.mono + gap);
            }
            Answer::Row(row) => {
                self.set_version(store, version);
                self.set_progress(store, row.done);
                self.effects_written = 0;
                match self.program().get(self.current_step).cloned() {
                    Some(Op::Take(_, every)) if row.state != RowState::Queued => {
                        self.waiting = Waiting::Look;
                        out.arm(Timer::Worker(WorkerTimer::Step), (sent + every).max(now.mono));
                    }
                    Some(_) | None => self.done_with_step(now, out),
                }
            }
            Answer::Index(_) => self.done_with_step(now, out),
        }
    }

    /// Continues after a successful request. `items` is the number of items written before the
    /// request.
    fn done(
        &mut self,
        store: ProcessId,
        ask: StoreOp,
        items: u32,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        match ask {
            StoreOp::Raise(_) => {
                self.set_progress(store, items);
                self.effects_written = 0;
            }
            StoreOp::Part(_, item) => {
                self.effects_written = item.first + item.effects;
                // The same step continues with the next part.
                return self.run(now, out);
            }
            StoreOp::Write(_, item) => {
                self.set_progress(store, item.number + 1);
                self.effects_written = 0;
            }
            StoreOp::Finish(_) | StoreOp::Read | StoreOp::Scan | StoreOp::Requeue(_) => {}
        }
        self.done_with_step(now, out);
    }

    /// Returns true if the row shows that this worker's request was carried out.
    pub(super) fn is_applied(&self, row: &Row, store: ProcessId, ask: StoreOp) -> bool {
        let is_own = row.owner == self.token_to_send(store);
        match ask {
            StoreOp::Raise(_) => is_own && row.state == RowState::Running,
            // A row has no owner if the programs only read it.
            StoreOp::Write(_, item) => (is_own || row.owner.is_none()) && row.done == item.number + 1,
            StoreOp::Finish(_) => is_own && row.state == RowState::Done,
            StoreOp::Part(..) | StoreOp::Read | StoreOp::Scan | StoreOp::Requeue(_) => false,
        }
    }
}

fn is_checked(ask: StoreOp) -> bool {
    ask.precondition().is_some_and(|precondition| precondition.version() == CHECKED)
}

fn send_all(outgoing: Vec<stores::journal::Outgoing>, out: &mut impl Outbox<SimTypes>) {
    for (node, msg) in outgoing {
        out.send(node, msg);
    }
}
