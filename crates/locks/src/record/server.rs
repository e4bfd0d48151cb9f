//! Server that stores records and checks the version of each write.

use kernel::{Map, Mono, Now, ProcessId, StartReason};

use super::{Put, Reply, Request, StoredRecord};
use crate::kinds::{Describe, Peer, StateView};
use crate::regions::{Arrived, Item, Region};
use crate::service::{AddHolder, Caller, Service, ServiceOutput};
use crate::{ClockReading, Freed, GrantId, Granted, Key, LeaseId, Note, Token};

/// Keeps the versions of different regions apart, as the random ones of real clients are.
const VERSIONS_PER_REGION: u64 = 1_000_000_000;

/// Source of the fencing token in a record.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TokenSource {
    /// None: the record has no number that increases.
    Nothing,
    /// Number of times that the lock has changed hands.
    Transitions,
}

/// Records by lock name.
#[derive(Clone, Debug)]
pub struct Records {
    records: Map<Key, StoredRecord>,
    token_source: TokenSource,
    /// Number of transitions in a new record.
    first_transitions: u64,
    /// Version of the latest write to any record.
    version: u64,
    region: Option<Region>,
}

impl Records {
    /// Creates a service without records. New records start with `first_transitions`.
    pub fn new(token_source: TokenSource, first_transitions: u64) -> Self {
        Self { records: Map::new(), token_source, first_transitions, version: 0, region: None }
    }

    /// Returns the same records as one region of a global table, if there is a `region`.
    #[must_use]
    pub(crate) fn in_region(self, region: Option<Region>) -> Self {
        let version = region.as_ref().map_or(0, |region| region.position() as u64 * VERSIONS_PER_REGION);
        Self { version, region, ..self }
    }

    pub fn iter(&self) -> impl Iterator<Item = (&Key, &StoredRecord)> {
        self.records.iter()
    }

    fn token(&self, kept: &StoredRecord) -> Option<Token> {
        match self.token_source {
            TokenSource::Nothing => None,
            TokenSource::Transitions => Some(Token(kept.transitions)),
        }
    }

    fn put(&mut self, caller: Caller, put: &Put, now: Now, out: &mut ServiceOutput) -> Reply {
        let Put { lock, version, record, new_grant, .. } = put;
        let old = self.records.get(lock).copied();
        if old.map(|old| old.version) != *version {
            return Reply::Conflict;
        }
        self.version += 1;
        let (version, record) = (self.version, *record);
        let kept = match (old, record.holder) {
            (Some(old), None) => StoredRecord { record, version, ..old },
            (Some(old), holder) if holder == old.record.holder && !new_grant => {
                StoredRecord { record, version, ..old }
            }
            (old, _) => {
                let transitions = old.map_or(self.first_transitions, |old| old.transitions + 1);
                // The version cannot serve as the grant's id: after a restore from a backup,
                // versions repeat.
                let grant = GrantId(u64::from(caller.client.0) << 48 | caller.id);
                StoredRecord { record, version, grant, transitions }
            }
        };
        self.records.insert(lock.clone(), kept);
        out.must_persist = true;
        self.note(put, old, &kept, (caller.client, now), out);
        Reply::Written { version, grant: kept.grant, token: self.token(&kept) }
    }

    /// Emits the notes for a write. The service has no clock, so the deadline is the earliest time
    /// at which a client that has seen this write could take over.
    fn note(
        &self,
        Put { lock, frees_other, .. }: &Put,
        old: Option<StoredRecord>,
        kept: &StoredRecord,
        (client, now): (ProcessId, Now),
        out: &mut ServiceOutput,
    ) {
        let deadline = ClockReading::Mono(now.mono + kept.record.duration);
        let lease = LeaseId(kept.grant.0);
        let same = old.filter(|old| old.grant == kept.grant);
        match (same, kept.record.holder) {
            (Some(_), Some(_)) => out.note(Note::Renewed { lease, deadline }),
            (Some(old), None) if *frees_other => out.note(freed(lock, &old, Freed::Deleted(client))),
            (Some(old), None) => out.note(freed(lock, &old, Freed::Released)),
            (None, Some(_)) => {
                if let Some(old) = old.filter(|old| old.record.holder.is_some()) {
                    out.note(freed(lock, &old, Freed::Replaced));
                }
                out.note(Note::Granted(Box::new(Granted {
                    lock: lock.clone(),
                    holder: client,
                    grant: kept.grant,
                    lease,
                    token: self.token(kept),
                    deadline: Some(deadline),
                })));
            }
            (None, None) => {}
        }
    }

    fn delete(&mut self, lock: &Key, version: u64, out: &mut ServiceOutput) -> Reply {
        match self.records.get(lock).copied().filter(|kept| kept.version == version) {
            None => Reply::Conflict,
            Some(kept) => {
                self.records.remove(lock);
                out.must_persist = true;
                if kept.record.holder.is_some() {
                    out.note(freed(lock, &kept, Freed::Released));
                }
                Reply::Deleted
            }
        }
    }
}

fn freed(lock: &Key, kept: &StoredRecord, how: Freed) -> Note {
    Note::Freed { lock: lock.clone(), grant: kept.grant, how, revision: None }
}

impl Service for Records {
    fn on_start(&mut self, start: StartReason, now: Now, out: &mut ServiceOutput) {
        if start != StartReason::First {
            let knows = self.records.values().map(|kept| LeaseId(kept.grant.0)).collect();
            out.note(Note::Restarted { leases: knows });
            if let Some(region) = &mut self.region {
                region.resend(now, out);
            }
        }
    }

    fn on_request(&mut self, caller: Caller, request: &crate::Request, now: Now, out: &mut ServiceOutput) {
        let crate::Request::Record(request) = request else { return };
        let (Request::Get { lock } | Request::Put(Put { lock, .. }) | Request::Delete { lock, .. }) =
            &**request;
        let before = self.records.get(lock).copied();
        let reply = match &**request {
            Request::Get { lock } => Reply::Got(self.records.get(lock).copied()),
            Request::Put(put) => self.put(caller, put, now, out),
            Request::Delete { lock, version } => self.delete(lock, *version, out),
        };
        out.reply(caller, reply);
        let after = self.records.get(lock).copied();
        if let Some(region) = self.region.as_mut().filter(|_| after != before) {
            region.on_write(lock, Item::Record(after), now, out);
        }
    }

    fn on_peer_message(&mut self, from: ProcessId, peer: &Peer, _now: Now, out: &mut ServiceOutput) {
        let arrived = self.region.as_mut().and_then(|region| region.on_message(from, peer, out));
        let Some(Arrived { lock, item: Item::Record(new), replaces_own }) = arrived else { return };
        let old = match new {
            Some(new) => self.records.insert(lock.clone(), new),
            None => self.records.remove(&lock),
        };
        let is_lost =
            |old: &StoredRecord| old.record.holder.is_some() && new.is_none_or(|new| new.grant != old.grant);
        if let Some(old) = old.filter(|old| replaces_own && is_lost(old)) {
            out.note(freed(&lock, &old, Freed::Replaced));
        }
    }

    fn next_deadline(&self, _now: Now) -> Option<Mono> {
        self.region.as_ref()?.next_deadline()
    }

    fn on_deadline(&mut self, now: Now, out: &mut ServiceOutput) {
        if let Some(region) = &mut self.region {
            region.on_deadline(now, out);
        }
    }

    fn holders(&self, add: &mut AddHolder<'_>) {
        self.iter().for_each(|(lock, kept)| add(lock, kept.record.holder, None));
    }
}

impl Describe for Records {
    fn describe(&self, view: &mut StateView<'_>) {
        for (lock, kept) in self.iter() {
            let holder = kept.record.holder.map_or("no holder", |holder| view.name(holder));
            let (version, duration) = (kept.version, format::base::text::length(kept.record.duration));
            view.add("record", format!("{lock}: {holder}, duration {duration}, version {version}"));
            view.add("transitions", kept.transitions.to_string());
        }
        if self.iter().next().is_none() {
            view.add("records", "none".into());
        }
    }
}
