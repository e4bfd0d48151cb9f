//! Decisions of the stores, and the state of their rows.

use kernel::{ProcessId, Record, RecordId, SimTime};
use locks::ClockReading;
use stores::{Change, Effects, Key, Op, Rejection, StateEntry};

use super::Fold;
use crate::facts::{EntryKind, ExpiredEntry, IncidentKind, Part, RowStep, Write, WriteKind, WriteLoss};
use actors::types::SimTypes;

/// Entry of a store that has a lifetime.
#[derive(Clone)]
pub(super) struct StoredEntry {
    kind: EntryKind,
    /// Time at which the entry expires.
    until: SimTime,
    record: RecordId,
}

impl Fold<'_> {
    /// Records a change on a store's disk. If it replaces an entry that has expired, the store had
    /// lost the entry.
    pub(super) fn stored(&mut self, id: RecordId, record: &Record<SimTypes>, change: &Change) {
        let Record { at, process: store, .. } = *record;
        let Some(StateEntry { key, expires_at: Some(expires_at), .. }) = change.entry else { return };
        let kind = match key {
            Key::Fence => EntryKind::Fence(change.row.fence.unwrap_or_default().0),
            Key::Item(item) => EntryKind::IdempotencyKey(item),
            Key::Reservation => EntryKind::Reservation,
            Key::Puts(_) | Key::Epoch | Key::EpochAt(_) | Key::Tail | Key::Timestamp => {
                return;
            }
        };
        let until = self.clocks.when(self.host(store), at, ClockReading::Wall(expires_at));
        let before = self.state.entries.insert((store, key), StoredEntry { kind, until, record: id });
        // A claim replaces a reservation, whether it has expired or not.
        if let Some(StoredEntry { kind, until, record }) =
            before.filter(|before| before.until <= at && kind != EntryKind::Reservation)
        {
            self.state.facts.expired_entries.push(ExpiredEntry {
                at: until,
                store,
                kind,
                replaced: at,
                record,
            });
        }
    }

    /// Records the reservation of a store, if it has expired at the time of a write.
    fn expired_reservation(&mut self, store: ProcessId, at: SimTime) {
        if let Some(&StoredEntry { kind, until, record }) = self.state.entries.get(&(store, Key::Reservation))
            && until <= at
        {
            self.state.facts.expired_entries.push(ExpiredEntry {
                at: until,
                store,
                kind,
                replaced: at,
                record,
            });
        }
    }

    pub(super) fn store(&mut self, id: RecordId, record: &Record<SimTypes>, note: &stores::Note) {
        let Record { at, process: server, .. } = *record;
        let store = self.topology.store_at(server);
        match note {
            stores::Note::Decision(decision) => self.record_decision(id, at, server, decision),
            stores::Note::Answered { to, id: asked, version } => {
                if let Some(asked) = self.state.asked.get(*to, u64::from(*asked))
                    && let Some(grant) = self.grant_of(store, *to, asked.under)
                {
                    self.touch(store, grant);
                }
                let acked = self.state.acked_when_sent.get(*to, u64::from(*asked)).copied().unwrap_or(0);
                let stale = u64::from(*version) < acked;
                self.incident(id, at, *to, IncidentKind::Read { from: store, stale });
            }
            stores::Note::Replayed { to, id: asked, item } => {
                let under = self.state.asked.get(*to, u64::from(*asked)).and_then(|asked| asked.under);
                let grant = self.grant_of(store, *to, under);
                let stale = self.is_stale(store, grant);
                if let Some(grant) = grant {
                    self.touch(store, grant);
                }
                self.incident(id, at, *to, IncidentKind::Replayed { store, item: item.number, stale });
            }
            stores::Note::PutOff { to, why, .. } => {
                self.incident(id, at, *to, IncidentKind::PutOff { store, why: why.to_string() });
            }
            stores::Note::Locked { from } => {
                self.incident(id, at, *from, IncidentKind::RowLocked { store });
            }
            stores::Note::Waits { from, owner } => {
                self.incident(id, at, *from, IncidentKind::RowAwaited { store, owner: *owner });
            }
            stores::Note::RolledBack { from, items, why } => {
                let (items, why) = (*items, why.to_string());
                self.incident(id, at, *from, IncidentKind::RolledBack { store, items, why });
            }
            stores::Note::Journal(note) => self.journal(id, record, note),
            stores::Note::Opened(row) if server != store => self.table_opened(id, at, server, row),
            stores::Note::Opened(row) => {
                let is = u64::from(row.version);
                let acked = self.state.acked_since_boot.insert(store, is).unwrap_or(0);
                self.state.facts.lost_writes += acked.saturating_sub(is);
                self.row(at, store, row);
            }
        }
    }

    pub(super) fn row(&mut self, at: SimTime, store: ProcessId, row: &stores::Row) {
        self.state.versions.insert(store, row.version.into());
        self.state.facts.rows.push(RowStep {
            at,
            store,
            fence: row.fence.map(|token| token.0),
            state: row.state,
            owner: row.owner.map(|token| token.0),
            done: row.done,
        });
    }

    /// Returns the index of the lease under which a worker accesses a store. For a lock that was
    /// never granted, returns the newest lease at the time when the worker began to believe that it
    /// held the lock.
    pub(super) fn grant_of(&self, store: ProcessId, worker: ProcessId, under: Option<u64>) -> Option<usize> {
        let (lock, grant) = (self.topology.lock_of(store)?, under?);
        self.state.index.lease_of(&self.state.facts, worker, lock, grant).or_else(|| {
            let belief = self.state.index.belief_of(&self.state.facts, worker, lock, grant)?;
            self.state.facts.newest_lease(lock, self.state.facts.beliefs[belief].from)
        })
    }

    pub(super) fn touch(&mut self, store: ProcessId, grant: usize) {
        // The table of the newest primary takes no write under a grant that only a replaced one has.
        let server = self.state.index.lease_servers[grant];
        if self.topology.table == Some(store) && self.newer_primary(server).is_some() {
            return;
        }
        let touched = self.state.touched.entry(store).or_insert(grant);
        *touched = (*touched).max(grant);
    }

    pub(super) fn record_decision(
        &mut self,
        id: RecordId,
        at: SimTime,
        server: ProcessId,
        decision: &stores::Decision,
    ) {
        let store = self.topology.store_at(server);
        let kind = match decision.op {
            Op::Raise(_) => WriteKind::Raise,
            Op::Write(_, item) | Op::Part(_, item) => {
                WriteKind::Item { item: item.number, effects: item.effects }
            }
            Op::Finish(_) => WriteKind::Finish,
            Op::Requeue(_) => WriteKind::Requeue,
            Op::Read | Op::Scan => return,
        };
        let token = decision.op.precondition().and_then(|precondition| precondition.token());
        let worker = decision.from;
        let asked = self.state.asked.get(worker, u64::from(decision.id));
        let (sent, under) = asked.map_or((at, None), |asked| (asked.sent, asked.under));
        let accepted = decision.rejection.is_none();
        let grant = self.grant_of(store, worker, under);
        let stale = self.is_stale(store, grant);
        let primary = if accepted && server != store { self.newer_primary(server) } else { None };
        let lost = primary.map(|primary| WriteLoss { at, primary, is_acknowledged: false, record: id });
        let takes_effect = accepted && lost.is_none();
        let duplicates = if takes_effect { self.apply(store, decision.op) } else { 0 };
        let kind_of_store = self.topology.kind_of(store);
        let has_keys = self.topology.check_of(store) == stores::StoreCheck::IdempotencyKey;
        let corrupting = stale
            && takes_effect
            && (!has_keys || duplicates > 0)
            && grant
                .is_some_and(|grant| self.state.touched.get(&store).is_some_and(|&touched| touched > grant));
        let unlocked = !stale && lost.is_none() && self.is_unlocked(store, worker);
        if let Some(grant) = grant {
            self.touch(store, grant);
        }
        if takes_effect {
            self.row(at, store, &decision.row);
        }
        if accepted && stale && kind != WriteKind::Raise {
            self.expired_reservation(store, at);
        }
        let fence = decision.fence.map(|token| token.0);
        let reason = match (&decision.rejection, kind) {
            (Some(Rejection::NoGrant { token }), _)
                if !stale && let Some(server) = self.outdated_server(store) =>
            {
                format!("{} has no grant with token {token} yet", self.topology.name(server))
            }
            (Some(rejection), _) => rejection.to_string(),
            (None, WriteKind::Requeue) => "the claim has not changed".into(),
            (None, _) => {
                kind_of_store.map_or(String::new(), |kind| kind.guard().reason(decision.op, decision.fence))
            }
        };
        let carried = kind_of_store
            .and_then(|kind| kind.guard().describe_precondition(decision.op))
            .unwrap_or_default();
        let part = match decision.op {
            Op::Part(_, item) => Some(Part { first: item.first, is_last: false }),
            Op::Write(_, item) if item.first > 0 => Some(Part { first: item.first, is_last: true }),
            Op::Write(..) | Op::Raise(_) | Op::Finish(_) | Op::Requeue(_) | Op::Read | Op::Scan => None,
        };
        self.state.facts.writes.push(Write {
            at,
            sent,
            store,
            worker,
            kind,
            part,
            token: token.map(|token| token.0),
            carried,
            under,
            accepted,
            stale,
            corrupting,
            unlocked,
            duplicates,
            fence,
            reason,
            lost,
            record: id,
        });
        if accepted && server != store {
            self.commit(decision);
        }
    }

    /// Returns true if the store's lock has a newer grant than this one. While this one lasts, a grant to the same worker
    /// counts only if the worker has received it.
    fn is_stale(&self, store: ProcessId, grant: Option<usize>) -> bool {
        let newest = self.topology.lock_of(store).and_then(|lock| self.state.index.newest.get(lock));
        let (Some(grant), Some(&newest)) = (grant, newest) else { return false };
        let Some((own, later)) = self.state.facts.leases.get(grant..=newest).and_then(<[_]>::split_first)
        else {
            return false;
        };
        later.iter().any(|next| {
            let is_known =
                self.state.index.belief_of(&self.state.facts, next.worker, &next.lock, next.grant).is_some();
            next.supersedes(own, own.ended.is_none() && !is_known)
        })
    }

    /// Returns the server that has answered a store's last read of the lock service with old data.
    fn outdated_server(&self, store: ProcessId) -> Option<ProcessId> {
        let last = self.state.facts.incidents.iter().rfind(|read| read.is_read_by(store))?;
        let IncidentKind::Read { from, stale: true } = last.what else { return None };
        Some(from)
    }

    /// Returns true if the store's lock is granted, but not to this worker.
    fn is_unlocked(&self, store: ProcessId, worker: ProcessId) -> bool {
        let Some(lock) = self.topology.lock_of(store) else { return false };
        let leases = self.state.index.open.iter().map(|&place| &self.state.facts.leases[place]);
        let mut holders = leases.filter(|lease| lease.lock == *lock).map(|lease| lease.worker).peekable();
        holders.peek().is_some() && holders.all(|holder| holder != worker)
    }

    /// Records the effects of an accepted write. Returns how many of them had been applied before.
    pub(super) fn apply(&mut self, store: ProcessId, op: Op) -> u64 {
        let effects = self.topology.kind_of(store).and_then(|kind| kind.guard().effects(op));
        let Some(Effects { of, first, count }) = effects else { return 0 };
        self.state.applied.entry((store, of)).or_default().add(first, first.saturating_add(count))
    }
}
