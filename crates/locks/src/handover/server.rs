//! Server half: one copy of the flags.

use kernel::{Map, Mono, Now, ProcessId, Span, StartReason};

use super::{Reply, Request};
use crate::kinds::{Describe, StateView};
use crate::service::{AddHolder, Caller, Service, ServiceOutput};
use crate::{ClockReading, Freed, GrantId, Granted, Key, LeaseId, Note, Token};

/// State of one flag.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Flag {
    /// Claim id and process of the writer, if there is one.
    pub writer: Option<(u64, ProcessId)>,
    /// Epoch of the last claim that set the flag.
    pub epoch: Token,
    /// End of the writer's lease on this copy's clock; `None` until the writer has started.
    pub until: Option<Mono>,
    /// Length of the lease that each confirmation grants.
    pub lease: Span,
}

/// A server with one copy of every flag.
#[derive(Clone, Debug)]
pub struct FlagServer {
    flags: Map<Key, Flag>,
    initial_epoch: Token,
    /// Replaced writers whose leases have not expired: flag, claim id, end of the lease.
    outgoing: Vec<(Key, u64, Mono)>,
}

impl FlagServer {
    /// Creates a copy without writers. `initial_epoch` is the last epoch used before.
    pub fn new(initial_epoch: Token) -> Self {
        Self { flags: Map::new(), initial_epoch, outgoing: Vec::new() }
    }

    pub fn flags(&self) -> impl Iterator<Item = (&Key, &Flag)> {
        self.flags.iter()
    }

    fn flag(&mut self, lock: &Key) -> &mut Flag {
        let initial_epoch = self.initial_epoch;
        self.flags.entry(lock.clone()).or_insert(Flag { epoch: initial_epoch, ..Flag::default() })
    }
}

fn freed(lock: &Key, nonce: u64, how: Freed) -> Note {
    Note::Freed { lock: lock.clone(), grant: GrantId(nonce), how, revision: None }
}

impl Service for FlagServer {
    fn on_start(&mut self, start: StartReason, now: Now, out: &mut ServiceOutput) {
        if start != StartReason::First {
            // The disk names the writer but not its last confirmation, which can have been just
            // before the crash.
            for (_, flag) in self.flags.iter_mut() {
                flag.until = flag.until.map(|_| now.mono + flag.lease);
            }
            let knows =
                self.flags.values().filter(|flag| flag.until.is_some()).filter_map(|flag| flag.writer);
            out.note(Note::Restarted { leases: knows.map(|(nonce, _)| LeaseId(nonce)).collect() });
        }
    }

    fn on_request(&mut self, caller: Caller, request: &crate::Request, now: Now, out: &mut ServiceOutput) {
        let crate::Request::Handover(request) = request else { return };
        let reply = match **request {
            Request::Query { ref lock } => {
                // A writer that was replaced by an abandoned claim may still be writing.
                let outgoing = self.outgoing.iter().any(|(of, ..)| of == lock);
                let flag = self.flag(lock);
                Reply::FlagState { epoch: flag.epoch, taken: outgoing || flag.writer.is_some() }
            }
            Request::Set { ref lock, nonce, epoch } => {
                let flag = self.flag(lock);
                let done = epoch > flag.epoch;
                if done {
                    let old = std::mem::replace(
                        flag,
                        Flag { writer: Some((nonce, caller.client)), epoch, ..Flag::default() },
                    );
                    // The old writer may not know that it was replaced, and may write until its
                    // lease expires.
                    if let (Some((old, _)), Some(until)) = (old.writer, old.until) {
                        self.outgoing.push((lock.clone(), old, until));
                    }
                    out.must_persist = true;
                }
                Reply::Done(done)
            }
            Request::Confirm { ref lock, nonce, lease } => {
                let flag = self.flag(lock);
                let is_own = flag.writer.is_some_and(|(writer, _)| writer == nonce);
                if is_own {
                    let (until, deadline) = (now.mono + lease, ClockReading::Mono(now.mono + lease));
                    flag.lease = lease;
                    if flag.until.replace(until).is_some() {
                        out.note(Note::Renewed { lease: LeaseId(nonce), deadline });
                    } else {
                        out.must_persist = true;
                        out.note(Note::Granted(Box::new(Granted {
                            lock: lock.clone(),
                            holder: caller.client,
                            grant: GrantId(nonce),
                            lease: LeaseId(nonce),
                            token: Some(flag.epoch),
                            deadline: Some(deadline),
                        })));
                    }
                }
                Reply::Done(is_own)
            }
            Request::Clear { ref lock, nonce } => {
                let flag = self.flag(lock);
                let is_own = flag.writer.is_some_and(|(writer, _)| writer == nonce);
                if is_own {
                    if flag.until.is_some() {
                        out.note(freed(lock, nonce, Freed::Released));
                    }
                    (flag.writer, flag.until) = (None, None);
                    out.must_persist = true;
                }
                Reply::Done(is_own)
            }
        };
        out.reply(caller, reply);
    }

    fn next_deadline(&self, _now: Now) -> Option<Mono> {
        self.outgoing.iter().map(|(.., until)| *until).min()
    }

    /// Expires the leases of replaced writers.
    fn on_deadline(&mut self, now: Now, out: &mut ServiceOutput) {
        self.outgoing.retain(|(lock, nonce, until)| {
            let over = now.mono >= *until;
            if over {
                out.note(freed(lock, *nonce, Freed::Expired));
            }
            !over
        });
    }

    fn holders(&self, add: &mut AddHolder<'_>) {
        for (lock, flag) in self.flags() {
            add(lock, flag.writer.map(|(_, writer)| writer), flag.until.map(crate::ClockReading::Mono));
        }
    }
}

impl Describe for FlagServer {
    fn describe(&self, view: &mut StateView<'_>) {
        for (lock, flag) in self.flags() {
            let writer = flag.writer.map_or("no writer", |(_, writer)| view.name(writer));
            let since = if flag.until.is_some() { "active" } else { "not started" };
            view.add("flag", format!("{lock}: {writer}, {since}, epoch {}", flag.epoch));
        }
    }
}
