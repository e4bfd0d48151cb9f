//! The process around a guard: takes requests, persists the store's state and answers.

mod transactions;
mod types;

use std::collections::VecDeque;
use std::rc::Rc;

use kernel::{Input, Mono, Now, Outbox, ProcessId, Span, Wall};

pub use self::transactions::Transaction;
use self::transactions::Transactions;
pub use self::types::{Decision, Note, StoreTypes, Timer};
use crate::kafka::ProducerState;
use crate::{
    Admission, Answer, Change, Concurrency, Kafka, Key, Kind, Msg, Op, Put, Rejection, RetryReason, Row,
    RowState, StateEntry, StoreState, Version,
};

/// A request, with its sender.
#[derive(Clone, Copy, Debug)]
struct Request {
    from: ProcessId,
    id: u32,
    op: Op,
}

/// A request that the guard has checked.
#[derive(Clone, Copy, Debug)]
struct CheckedRequest {
    request: Request,
    admission: Admission,
    /// Row at the time of the check.
    row: Row,
}

/// A store: its kind, its state and the requests in progress.
#[derive(Clone, Debug)]
pub struct Store {
    kind: Kind,
    gap: Span,
    state: StoreState,
    /// Checked requests and the times at which they complete, in order.
    in_progress: VecDeque<(CheckedRequest, Mono)>,
    /// Requests that wait for the row lock.
    waiting: VecDeque<Request>,
    transactions: Transactions,
    /// Earlier rows, each with the time until which the copy that answers reads has it.
    lagging: VecDeque<(Row, Mono)>,
    /// True if an operator has turned the fence off.
    is_fence_off: bool,
    /// True if the store has run before.
    is_restart: bool,
}

impl Store {
    /// Creates a store with an unclaimed row. If `gap` is not zero, the store checks a request,
    /// waits for `gap` and then writes without a second check. Real stores with this bug accept
    /// stale writes.
    pub fn new(kind: Kind, gap: Span) -> Self {
        let row = Row { fence: kind.guard().initial_fence(), ..Row::default() };
        Self {
            kind,
            gap,
            state: StoreState::new(row),
            in_progress: VecDeque::new(),
            waiting: VecDeque::new(),
            transactions: Transactions::default(),
            lagging: VecDeque::new(),
            is_fence_off: false,
            is_restart: false,
        }
    }

    /// Returns the store as it restarts with the state on its disk.
    pub fn start(&self, disk: &Option<StoreState>) -> Self {
        let fresh = Self::new(self.kind, self.gap);
        Self { state: disk.clone().unwrap_or(fresh.state), is_restart: disk.is_some(), ..fresh }
    }

    /// Returns the current row.
    pub fn row(&self) -> &Row {
        &self.state.row
    }

    pub fn kind(&self) -> &Kind {
        &self.kind
    }

    /// Returns the transaction that holds the row lock, for stores that bind transactions to a
    /// connection.
    pub fn transaction(&self) -> Option<Transaction> {
        self.transactions.summary()
    }

    /// Describes the entries stored with the row, as names and values.
    pub fn shows(&self) -> Vec<(String, String)> {
        self.kind.guard().shows(&self.state)
    }

    /// Handles an input. The monotonic clock measures how long requests take, and the wall clock
    /// expires entries. No decision depends on either clock.
    pub fn on(&mut self, input: Input<'_, StoreTypes>, now: Now, out: &mut impl Outbox<StoreTypes>) {
        self.state.expire(now.wall);
        while self.lagging.pop_front_if(|(_, until)| *until <= now.mono).is_some() {}
        let before = self.state.row;
        match input {
            Input::Boot => {
                if let Some(put) = self.kind.guard().on_restart(&self.state).filter(|_| self.is_restart) {
                    self.persist_state(Some(put), now.wall, out);
                }
                out.note(Note::Opened(self.state.row));
            }
            Input::Message { from, msg: &Msg::Request { id, op } } => {
                self.on_request(Request { from, id, op }, now, out);
            }
            Input::Message { msg: &Msg::Fence(is_on), .. } => self.is_fence_off = !is_on,
            Input::Timer(Timer::Due) => self.on_due(now, out),
            Input::Timer(Timer::Idle) => self.on_idle_timeout(now, out),
            Input::Closed { peer, number } => self.on_disconnect((peer, number), now, out),
            // A store sends no requests, and a reply that cannot be delivered needs no further
            // action.
            Input::Message { msg: Msg::Reply { .. } | Msg::Journal(_), .. } | Input::Refused { .. } => {}
        }
        let lag = self.kind.guard().read_lag();
        if self.state.row != before && lag > Span::ZERO {
            self.lagging.push_back((before, now.mono + lag));
        }
    }

    /// Answers a request without asking the guard. The request consists of its sender, its ID and
    /// its operation.
    pub fn reject_before_guard(
        &mut self,
        (from, id, op): (ProcessId, u32, Op),
        admission: Admission,
        now: Now,
        out: &mut impl Outbox<StoreTypes>,
    ) {
        let checked = CheckedRequest { request: Request { from, id, op }, admission, row: self.state.row };
        self.complete(&checked, now.wall, out);
    }

    fn concurrency(&self) -> Concurrency {
        self.kind.guard().concurrency().unwrap_or(Concurrency::CheckThenWrite(self.gap))
    }

    /// Returns the maximum time that a transaction may wait for its next statement.
    fn idle_timeout(&self) -> Option<Span> {
        if let Concurrency::Session { idle } = self.concurrency() { idle } else { None }
    }

    fn on_request(&mut self, request: Request, now: Now, out: &mut impl Outbox<StoreTypes>) {
        match request.op {
            Op::Read => {
                let row = self.transactions.row_for(request.from).unwrap_or(self.readable_row());
                self.answer_read(request, Answer::Row(row), out);
            }
            Op::Scan => self.answer_read(request, Answer::Index(self.readable_row().claim()), out),
            _ => {
                self.begin(request, now, out);
            }
        }
    }

    /// Returns the row of the copy that answers reads.
    fn readable_row(&self) -> Row {
        self.lagging.front().map_or(self.state.row, |(row, _)| *row)
    }

    fn answer_read(&self, request: Request, answer: Answer, out: &mut impl Outbox<StoreTypes>) {
        let Request { from: to, id, op } = request;
        out.note(Note::Answered { to, id, version: self.readable_row().version });
        self.reply(request, self.kind.guard().version(&self.state, op), answer, out);
    }

    fn reply(
        &self,
        request: Request,
        version: Option<Version>,
        answer: Answer,
        out: &mut impl Outbox<StoreTypes>,
    ) {
        out.send(request.from, Msg::Reply { id: request.id, version, answer: Rc::new(answer) });
    }

    /// Starts a request.
    fn begin(&mut self, request: Request, now: Now, out: &mut impl Outbox<StoreTypes>) {
        match self.concurrency() {
            // A re-queue is the sweeper's conditional write, which always checks and writes in one
            // step.
            Concurrency::CheckThenWrite(gap) if gap > Span::ZERO && !matches!(request.op, Op::Requeue(_)) => {
                self.schedule(self.check(request), now.mono + gap, out);
            }
            Concurrency::CheckThenWrite(_) => self.complete(&self.check(request), now.wall, out),
            Concurrency::Session { idle } => self.statement(request, idle, now, out),
            Concurrency::RowLock(_) if !self.in_progress.is_empty() => self.waiting.push_back(request),
            Concurrency::Exclusive { is_retried, .. } if !self.in_progress.is_empty() => {
                // A sweeper has its own retry: the next sweep.
                if is_retried || matches!(request.op, Op::Requeue(_)) {
                    self.ask_to_retry(request, RetryReason::Transaction, out);
                } else {
                    self.reject(&self.check(request), Rejection::Conflict, out);
                }
            }
            Concurrency::Transaction(_)
                if matches!(request.op, Op::Raise(_)) && !self.in_progress.is_empty() =>
            {
                self.abort(now.wall, out);
                self.ask_to_retry(request, RetryReason::ConcurrentTransactions, out);
            }
            Concurrency::Transaction(_) if self.merge_retry(request) => {}
            Concurrency::Upload(_) if matches!(request.op, Op::Requeue(_)) => {
                self.complete(&self.check(request), now.wall, out);
            }
            Concurrency::RowLock(span)
            | Concurrency::Exclusive { takes: span, .. }
            | Concurrency::Upload(span) => {
                self.start_timed(request, span, now, out);
            }
            Concurrency::Call(span) | Concurrency::Transaction(span) => {
                let takes = if request.op.item().is_some() { span } else { Span::ZERO };
                self.start_timed(request, takes, now, out);
            }
        }
    }

    /// Gives a request in progress the ID of its retry, and returns true if `again` is such a
    /// retry.
    fn merge_retry(&mut self, again: Request) -> bool {
        let same = |request: &Request| (request.from, request.op) == (again.from, again.op);
        let in_progress = self
            .in_progress
            .iter_mut()
            .map(|(checked, _)| &mut checked.request)
            .find(|request| same(request));
        in_progress.map(|request| request.id = again.id).is_some()
    }

    /// Completes an accepted request after `span`, and answers any other request at once.
    fn start_timed(&mut self, request: Request, span: Span, now: Now, out: &mut impl Outbox<StoreTypes>) {
        let checked = self.check(request);
        let Admission::Accept { put, .. } = checked.admission else {
            return self.complete(&checked, now.wall, out);
        };
        if span == Span::ZERO {
            return self.complete(&checked, now.wall, out);
        }
        match self.concurrency() {
            Concurrency::Call(_) => self.apply(&checked, now.wall, out),
            // A partition learns a producer's epoch from each write, whether committed or not.
            Concurrency::Transaction(_) => {
                if let Some(put) = put {
                    self.persist_state(Some(put), now.wall, out);
                }
            }
            _ => {}
        }
        self.schedule(checked, now.mono + span, out);
    }

    fn schedule(&mut self, checked: CheckedRequest, due: Mono, out: &mut impl Outbox<StoreTypes>) {
        if self.in_progress.is_empty() {
            out.arm(Timer::Due, due);
        }
        self.in_progress.push_back((checked, due));
    }

    fn on_due(&mut self, now: Now, out: &mut impl Outbox<StoreTypes>) {
        while let Some((checked, _)) = self.in_progress.front().copied().filter(|(_, due)| *due <= now.mono) {
            self.in_progress.pop_front();
            self.end(&checked, now, out);
            while self.in_progress.is_empty()
                && let Some(next) = self.waiting.pop_front()
            {
                self.begin(next, now, out);
            }
        }
        if let Some((_, due)) = self.in_progress.front() {
            out.arm(Timer::Due, *due);
        }
    }

    /// Completes a request whose time has passed.
    fn end(&mut self, checked: &CheckedRequest, now: Now, out: &mut impl Outbox<StoreTypes>) {
        match self.concurrency() {
            Concurrency::Upload(_) if self.state.row.version != checked.row.version => {
                self.ask_to_retry(checked.request, RetryReason::Upload, out);
            }
            Concurrency::Call(_) => {
                let result = checked.request.op.item().and_then(|item| self.kind.guard().result(item));
                if result.is_some() {
                    self.persist_state(result, now.wall, out);
                }
                self.reply(checked.request, None, Answer::Accepted(checked.row), out);
            }
            _ => self.complete(checked, now.wall, out),
        }
    }

    fn check(&self, request: Request) -> CheckedRequest {
        let mut row = self.state.row;
        let admission = match request.op {
            Op::Raise(_) | Op::Write(..) | Op::Part(..) | Op::Finish(_) if self.is_fence_off => {
                row.fence = None; // The check ignores the fence.
                Admission::ACCEPT
            }
            Op::Raise(_) | Op::Write(..) | Op::Part(..) | Op::Finish(_) => {
                self.kind.guard().admit(&self.state, request.op)
            }
            Op::Requeue(claim) if row.state == RowState::Running && row.claim() == Some(claim) => {
                Admission::Accept { fence: row.fence, put: None }
            }
            Op::Requeue(_) => Admission::Reject(Rejection::ClaimChanged),
            Op::Read | Op::Scan => Admission::ACCEPT,
        };
        CheckedRequest { request, admission, row }
    }

    /// Carries out the decision, records it and replies.
    fn complete(&mut self, checked: &CheckedRequest, wall: Wall, out: &mut impl Outbox<StoreTypes>) {
        let before = self.state.row;
        let request = checked.request;
        match checked.admission {
            Admission::Accept { .. } => {
                self.apply(checked, wall, out);
                let version = self.kind.guard().version(&self.state, request.op);
                self.reply(request, version, Answer::Accepted(before), out);
            }
            Admission::Replay => {
                let Request { from: to, id, op } = request;
                if let Some(item) = op.item() {
                    out.note(Note::Replayed { to, id, item });
                }
                self.reply(request, None, Answer::Replayed(before), out);
            }
            Admission::Retry(why) => self.ask_to_retry(request, why, out),
            Admission::Reject(rejection) => self.reject(checked, rejection, out),
        }
    }

    fn apply(&mut self, checked: &CheckedRequest, wall: Wall, out: &mut impl Outbox<StoreTypes>) {
        let Admission::Accept { fence, put } = checked.admission else { return };
        // The fence never falls, even if a raise came between a check and its delayed write.
        self.state.row.fence = self.state.row.fence.max(fence);
        self.state.row.apply(checked.request.op);
        self.persist_state(put, wall, out);
        self.record_decision(checked, self.state.row, None, out);
    }

    fn reject(&mut self, checked: &CheckedRequest, rejection: Rejection, out: &mut impl Outbox<StoreTypes>) {
        self.record_decision(checked, self.state.row, Some(rejection), out);
        self.reply(checked.request, None, Answer::Rejected(rejection), out);
    }

    /// Records the decision. `row` is the row after the request.
    fn record_decision(
        &self,
        checked: &CheckedRequest,
        row: Row,
        rejection: Option<Rejection>,
        out: &mut impl Outbox<StoreTypes>,
    ) {
        let Request { from, id, op } = checked.request;
        let fence = checked.row.fence;
        out.note(Note::Decision(Box::new(Decision { from, id, op, fence, rejection, row })));
    }

    fn ask_to_retry(&self, request: Request, why: RetryReason, out: &mut impl Outbox<StoreTypes>) {
        out.note(Note::PutOff { to: request.from, id: request.id, why });
        self.reply(request, None, Answer::Retry(why), out);
    }

    /// Persists the row, together with a new entry if there is one.
    fn persist_state(&mut self, put: Option<Put>, wall: Wall, out: &mut impl Outbox<StoreTypes>) {
        let entry = put.map(|Put { key, value, ttl }| {
            let expires_at = ttl.map(|ttl| wall + ttl);
            StateEntry { key, value, expires_at }
        });
        if let Some(entry) = entry {
            self.state.put(entry);
        }
        out.persist(Change { row: self.state.row, entry });
    }

    /// Aborts the open transactions of a transactional ID that another producer takes over. The
    /// abort has an epoch of its own, which the partitions of these transactions learn from the
    /// abort marker.
    fn abort(&mut self, wall: Wall, out: &mut impl Outbox<StoreTypes>) {
        let epoch = Kafka::next_epoch(&self.state);
        self.persist_state(Some(Put::permanent(Key::Epoch, epoch)), wall, out);
        while let Some((checked, _)) = self.in_progress.pop_front() {
            if let Some(partition) =
                checked.request.op.item().and_then(|item| self.kind.guard().partition(item))
            {
                let marker = Put::permanent(Key::EpochAt(partition), ProducerState::marked(epoch).encoded());
                self.persist_state(Some(marker), wall, out);
            }
            self.reject(&checked, Rejection::Aborted, out);
        }
    }
}
