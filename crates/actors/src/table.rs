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

use crate::grant_checker::database::{grant_to_check, on_checked};
use crate::types::SimTypes;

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
    /// Writes that wait for the locks of that commit.
    blocked: VecDeque<Request>,
}

/// A request with its sender and the sender's id for it.
type Request = (ProcessId, u32, Op);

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

    /// Carries out a request, or refers its sender to another server.
    pub(crate) fn on_request(
        &mut self,
        server: &mut Server,
        request @ (client, id, op): Request,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        let Some(primary) = server.as_primary(now.mono).filter(|primary| primary.serves) else {
            let answer = Rc::new(Answer::Retry(RetryReason::Standby));
            return out.send(client, stores::Msg::Reply { id, version: None, answer });
        };
        let is_read = matches!(op, Op::Read | Op::Scan);
        if self.unconfirmed.is_some() && !is_read {
            return self.blocked.push_back(request);
        }
        let before = if is_read { self.visible } else { self.row(primary) };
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

    /// Follows a change of the server's role, answers a commit that enough standbys have, and continues with the blocked writes.
    pub(crate) fn follow(&mut self, server: &mut Server, now: Now, out: &mut impl Outbox<SimTypes>) {
        let primary = server.as_primary(now.mono);
        let epoch = primary.map(|primary| primary.epoch);
        if std::mem::replace(&mut self.epoch, epoch) != epoch {
            (self.unconfirmed, self.blocked) = (None, VecDeque::new());
            if let Some(primary) = primary {
                self.visible = self.row(primary);
                out.note(stores::Note::Opened(self.visible));
            }
        }
        loop {
            let confirmed = server.as_primary(now.mono).map_or(0, |primary| primary.confirmed);
            if let Some(commit) = self.unconfirmed.take_if(|commit| commit.offset <= confirmed) {
                self.visible = commit.row;
                out.send(commit.client, commit.reply);
            }
            let Some(next) = self.blocked.pop_front_if(|_| self.unconfirmed.is_none()) else { return };
            self.on_request(server, next, now, out);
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
