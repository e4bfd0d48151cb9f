//! Cache entries and the log records that change them.

use kernel::{Map, Now, ProcessId, Wall};

use super::{Condition, Reply, Request};
use crate::kinds::{Describe, StateView};
use crate::service::ServiceOutput;
use crate::{ClockReading, DeadlineBasis, Freed, GrantId, Granted, Key, LeaseId, Note, Token};

#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub struct Entry {
    /// Id of the claim that wrote the entry.
    pub nonce: u64,
    pub holder: ProcessId,
    /// Log offset of the put that wrote the entry.
    pub version: u64,
    /// Expiry on the owner's wall clock.
    pub expiry: Wall,
}

impl Entry {
    fn is_live(&self, now: Wall) -> bool {
        now < self.expiry
    }
}

/// A log record.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub struct Record {
    pub offset: u64,
    pub write: Write,
}

/// Change made by a record.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum Write {
    /// A new owner took over.
    Generation,
    Put(Key, Entry),
    /// A key was deleted because it was released or has expired.
    Delete(Key, Freed),
}

/// All entries as of one log record.
#[derive(Clone, Debug, Default)]
pub struct Cache {
    keys: Map<Key, Entry>,
    /// Offset of the last applied record.
    tail: u64,
}

impl Cache {
    /// Creates an empty cache whose last record has the offset `tail`.
    pub fn after(tail: u64) -> Self {
        Self { keys: Map::new(), tail }
    }

    /// Returns all entries, including expired ones.
    pub fn iter(&self) -> impl Iterator<Item = (&Key, &Entry)> {
        self.keys.iter()
    }
    /// Offset of the last applied record.
    pub fn tail(&self) -> u64 {
        self.tail
    }
    pub(super) fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    /// Creates the next log record.
    pub(super) fn next_record(&self, write: Write) -> Record {
        Record { offset: self.tail + 1, write }
    }

    /// Returns the entry of a key unless it has expired.
    pub(super) fn live_entry(&self, lock: &Key, now: Wall) -> Option<&Entry> {
        self.keys.get(lock).filter(|entry| entry.is_live(now))
    }

    /// Returns a delete for each expired entry.
    pub(super) fn expired(&self, now: Wall) -> Vec<Write> {
        let expired = self.keys.iter().filter(|(_, entry)| !entry.is_live(now));
        expired.map(|(lock, _)| Write::Delete(lock.clone(), Freed::Expired)).collect()
    }

    /// Returns the write that a request leads to if its condition holds, otherwise the reply. Reads
    /// always return a reply.
    pub(super) fn evaluate(&self, client: ProcessId, request: &Request, now: Now) -> Result<Write, Reply> {
        match *request {
            Request::PutIf { ref lock, nonce, ttl, condition } => {
                let version = self.live_entry(lock, now.wall).map(|entry| entry.version);
                let met = match condition {
                    Condition::Absent => version.is_none(),
                    Condition::Version(wanted) => version == Some(wanted),
                };
                if !met {
                    return Err(Reply::Put { applied: false, version });
                }
                let (holder, expiry) = (client, now.wall + ttl);
                Ok(Write::Put(lock.clone(), Entry { nonce, holder, version: self.tail + 1, expiry }))
            }
            Request::DeleteIf { ref lock, version } => {
                let met = self.live_entry(lock, now.wall).is_some_and(|entry| entry.version == version);
                if met {
                    Ok(Write::Delete(lock.clone(), Freed::Released))
                } else {
                    Err(Reply::Deleted(false))
                }
            }
            Request::Get { ref lock } | Request::Watch { ref lock } => {
                Err(Reply::Got(self.live_entry(lock, now.wall).map(|entry| (entry.nonce, entry.version))))
            }
            Request::Record(_) => unreachable!("clients never send records"),
        }
    }

    /// Applies a record. `emit_notes` controls whether notes are emitted: of the two caches that an
    /// owner has, only one may emit them.
    pub(super) fn apply(&mut self, record: &Record, emit_notes: bool, out: &mut ServiceOutput) -> Reply {
        self.tail = record.offset;
        out.must_persist = true;
        let mut note = |note| {
            if emit_notes {
                out.note(note);
            }
        };
        match &record.write {
            Write::Generation => Reply::Got(None), // Not a reply to any request.
            Write::Put(lock, entry) => {
                let old = self.keys.insert(lock.clone(), *entry);
                let (deadline, lease) = (ClockReading::Wall(entry.expiry), LeaseId(entry.nonce));
                if old.is_some_and(|old| old.nonce == entry.nonce) {
                    note(Note::Renewed { lease, deadline });
                } else {
                    if let Some(old) = old {
                        note(freed(lock, &old, Freed::Expired, record.offset));
                    }
                    note(Note::Granted(Box::new(Granted {
                        lock: lock.clone(),
                        holder: entry.holder,
                        grant: GrantId(entry.nonce),
                        lease,
                        token: Some(Token(entry.version)),
                        deadline: Some(deadline),
                    })));
                }
                Reply::Put { applied: true, version: Some(entry.version) }
            }
            Write::Delete(lock, how) => {
                if let Some(old) = self.keys.remove(lock) {
                    note(freed(lock, &old, *how, record.offset));
                    out.changed_locks.push(lock.clone());
                }
                Reply::Deleted(true)
            }
        }
    }

    /// Returns all leases with their expiry.
    pub(super) fn leases(&self) -> Vec<(LeaseId, ClockReading, DeadlineBasis)> {
        let lease =
            |entry: &Entry| (LeaseId(entry.nonce), ClockReading::Wall(entry.expiry), DeadlineBasis::Absolute);
        self.keys.values().map(lease).collect()
    }
}

fn freed(lock: &Key, entry: &Entry, how: Freed, offset: u64) -> Note {
    Note::Freed { lock: lock.clone(), grant: GrantId(entry.nonce), how, revision: Some(offset) }
}

impl Describe for Cache {
    fn describe(&self, view: &mut StateView<'_>) {
        view.add("log end", format!("offset {}", self.tail()));
        for (lock, entry) in self.iter() {
            let (holder, until) = (view.name(entry.holder), crate::ClockReading::Wall(entry.expiry).text());
            view.add("key", format!("{lock}: held by {holder} until {until}, version {}", entry.version));
        }
    }
}
