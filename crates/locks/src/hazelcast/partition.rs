//! The unsafe mode of a cluster without CP members: the lock is data of a partition, whose owner answers without a log.

use kernel::{Mono, Now, ProcessId, StartReason};
use raft::LogId;

use super::Hazelcast;
use crate::kinds::{Describe, StateView};
use crate::replicated::{Entry, Replica};
use crate::service::{AddHolder, Caller, HeldGrant, Service, ServiceOutput};
use crate::{ClockReading, GrantId, Key, LeaseId, Note, Request};

/// The partition with the locks.
#[derive(Clone, Debug)]
pub struct Partition {
    state: Hazelcast,
    /// Number of operations so far, which stands in for the log index.
    index: u64,
    /// Clients that wait for a lock.
    watches: Vec<(Caller, Key)>,
}

impl Partition {
    pub(super) const fn new(state: Hazelcast) -> Self {
        Self { state, index: 0, watches: Vec::new() }
    }

    fn apply(&mut self, caller: Caller, request: &Request, now: Now, out: &mut ServiceOutput) {
        self.index += 1;
        self.state.apply(Entry { id: LogId { term: 0, index: self.index }, caller, request }, now, out);
        out.must_persist = true;
        let notified = self.watches.extract_if(.., |(_, key)| out.changed_locks.contains(key));
        out.notify.extend(notified.map(|(caller, _)| caller));
    }
}

impl Service for Partition {
    fn on_start(&mut self, start: StartReason, now: Now, out: &mut ServiceOutput) {
        self.watches.clear();
        self.state.begin_scans(now);
        if start != StartReason::First {
            out.note(Note::Restarted { leases: self.grants().iter().map(|grant| grant.lease).collect() });
        }
    }

    fn on_request(&mut self, caller: Caller, request: &Request, now: Now, out: &mut ServiceOutput) {
        if !self.state.on_request(caller, request, true, now, out) {
            self.apply(caller, request, now, out);
        }
        for (caller, key) in &out.watches {
            self.watches.retain(|(other, watched)| other.client != caller.client || watched != key);
            self.watches.push((*caller, key.clone()));
        }
    }

    fn next_deadline(&self, _now: Now) -> Option<Mono> {
        self.state.next_deadline()
    }

    fn on_deadline(&mut self, now: Now, out: &mut ServiceOutput) {
        self.state.on_deadline(true, now, out);
        for request in std::mem::take(&mut out.proposals) {
            self.apply(Caller { client: ProcessId::NONE, id: 0, via: None }, &request, now, out);
        }
    }

    fn holders(&self, add: &mut AddHolder<'_>) {
        for HeldGrant { lock, lease, .. } in self.grants() {
            let session =
                self.state.sessions().find(|(number, _)| *number == lease.0).map(|(_, session)| session);
            add(
                &lock,
                session.map(|session| session.client),
                session.map(|session| ClockReading::Wall(session.expires)),
            );
        }
    }

    fn grants(&self) -> Vec<HeldGrant> {
        let owners = self.state.locks().filter_map(|(lock, state)| Some((lock.clone(), state.owner?.0)));
        owners
            .map(|(lock, owner)| HeldGrant {
                lock,
                grant: GrantId(owner.index),
                lease: LeaseId(owner.session),
            })
            .collect()
    }
}

impl Describe for Partition {
    fn describe(&self, view: &mut StateView<'_>) {
        self.state.describe(view);
    }
}
