//! A store that is a table in a database with standbys. The primary carries out its requests.
//!
//! The row is part of the state that the primary [copies](locks::copies), so a promotion loses its last commits together with the
//! last grants.

use std::collections::VecDeque;
use std::rc::Rc;

use kernel::{Effect, Effects, Input, MapOutbox, Now, Outbox, ProcessId};
use locks::copies::Primary;
use locks::service::Server;
use stores::{Admission, Answer, Op, RetryReason, Row, Store, StoreState, StoreTypes};

use crate::actor::for_server;
use crate::grant_checker::database::{grant_to_check, on_checked};
use crate::types::{Msg, SimTypes};

/// The part of a server that answers the requests to its table.
#[derive(Clone, Debug)]
pub struct Table {
    /// The store before its first write.
    empty: Rc<Store>,
    lock: locks::Key,
    /// True if the check of a grant and the write are one transaction.
    is_atomic: bool,
    /// Epoch in which the server is the primary.
    epoch: Option<u64>,
    /// The row that reads return. A commit is invisible until enough standbys have it.
    visible: Row,
    unconfirmed: Option<Commit>,
    blocked: VecDeque<Blocked>,
}

/// An input that waits until a commit is confirmed.
#[derive(Clone, Debug)]
enum Blocked {
    Message { from: ProcessId, msg: Msg },
    Closed { peer: ProcessId, number: u64 },
}

/// A commit whose answer waits for the standbys.
#[derive(Clone, Debug)]
struct Commit {
    offset: u64,
    row: Row,
    client: ProcessId,
    reply: stores::Msg,
}

impl Table {
    pub fn new(empty: Store, lock: locks::Key, is_atomic: bool) -> Self {
        let visible = *empty.row();
        Self {
            empty: Rc::new(empty),
            lock,
            is_atomic,
            epoch: None,
            visible,
            unconfirmed: None,
            blocked: VecDeque::new(),
        }
    }

    /// Returns the row of a primary.
    pub fn row(&self, primary: Primary<'_>) -> Row {
        *primary.table.and_then(|table| table.downcast_ref()).unwrap_or(self.empty.row())
    }

    /// Handles an input of the server.
    pub(crate) fn on(
        &mut self,
        server: &mut locks::Server,
        input: Input<'_, SimTypes>,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        match self.blocks(input) {
            Some(blocked) => self.blocked.push_back(blocked),
            None => self.take(server, input, now, out),
        }
        while let Some(next) = self.blocked.pop_front_if(|_| self.unconfirmed.is_none()) {
            let input = match next {
                Blocked::Message { from, ref msg } => Input::Message { from, msg },
                Blocked::Closed { peer, number } => Input::Closed { peer, number },
            };
            self.take(server, input, now, out);
        }
    }

    /// A commit that waits for a standby keeps its locks. So other writes wait, and its session neither unlocks nor ends.
    fn blocks(&self, input: Input<'_, SimTypes>) -> Option<Blocked> {
        let client = self.unconfirmed.as_ref()?.client;
        match input {
            Input::Message {
                msg: Msg::Store(stores::Msg::Request { op: Op::Read | Op::Scan, .. }), ..
            } => None,
            Input::Message { from, msg } if from == client || matches!(msg, Msg::Store(_)) => {
                Some(Blocked::Message { from, msg: msg.clone() })
            }
            Input::Closed { peer, number } if peer == client => Some(Blocked::Closed { peer, number }),
            _ => None,
        }
    }

    fn take(
        &mut self,
        server: &mut locks::Server,
        input: Input<'_, SimTypes>,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        if let Some(input) = for_server(input) {
            server.on(input, now, &mut MapOutbox::new(out));
        }
        let locks::Server::Single(server) = server else { return };
        if let Input::Message { from, msg: &Msg::Store(stores::Msg::Request { id, op }) } = input {
            self.on_request(server, (from, id, op), now, out);
        }
        self.follow(server.as_primary(now.mono), out);
    }

    /// Carries out a request, or refers its sender to another server.
    fn on_request(
        &mut self,
        server: &mut Server,
        request @ (client, id, op): (ProcessId, u32, Op),
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        let Some(primary) = server.as_primary(now.mono).filter(|primary| primary.serves) else {
            let answer = Rc::new(Answer::Retry(RetryReason::Standby));
            return out.send(client, stores::Msg::Reply { id, version: None, answer });
        };
        let before = if matches!(op, Op::Read | Op::Scan) { self.visible } else { self.row(primary) };
        let mut store = self.empty.start(&Some(StoreState::new(before)));
        let mut effects = Effects::<StoreTypes>::default();
        match op.precondition().map(|precondition| grant_to_check(precondition, self.is_atomic)) {
            Some(Some(digest)) => {
                let has_grant = with_outbox(out, |out| server.has_grant(&self.lock, digest, now, out));
                on_checked(&mut store, request, has_grant, self.is_atomic, now, &mut effects);
            }
            Some(None) => store.reject_before_guard(request, Admission::ACCEPT, now, &mut effects),
            None => {
                let msg = &stores::Msg::Request { id, op };
                store.on(Input::Message { from: client, msg }, now, &mut effects);
            }
        }
        let row = *store.row();
        if row != before {
            with_outbox(out, |out| server.commit(Rc::new(row), now, out));
        }
        let offset = server.as_primary(now.mono).map_or(0, |primary| primary.offset);
        for effect in effects.0 {
            match effect {
                Effect::Note(note) => out.note(note),
                Effect::Send { msg, .. } if row == before => out.send(client, msg),
                Effect::Send { msg: reply, .. } => {
                    self.unconfirmed = Some(Commit { offset, row, client, reply })
                }
                // The server has written the row, and a table has neither timers nor connections.
                _ => {}
            }
        }
    }

    /// Follows a change of the server's role, and answers a commit that enough standbys have.
    fn follow(&mut self, primary: Option<Primary<'_>>, out: &mut impl Outbox<SimTypes>) {
        let epoch = primary.map(|primary| primary.epoch);
        if std::mem::replace(&mut self.epoch, epoch) != epoch {
            self.unconfirmed = None;
            if let Some(primary) = primary {
                self.visible = self.row(primary);
                out.note(stores::Note::Opened(self.visible));
            }
        }
        let confirmed = primary.map_or(0, |primary| primary.confirmed);
        if let Some(commit) = self.unconfirmed.take_if(|commit| commit.offset <= confirmed) {
            self.visible = commit.row;
            out.send(commit.client, commit.reply);
        }
    }
}

/// Calls a server without a log with the outbox of its process.
fn with_outbox<O: Outbox<SimTypes>, T>(
    out: &mut O,
    call: impl FnOnce(&mut MapOutbox<'_, locks::ServerTypes, MapOutbox<'_, SimTypes, O>>) -> T,
) -> T {
    call(&mut MapOutbox::new(&mut MapOutbox::new(out)))
}
