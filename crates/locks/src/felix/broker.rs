//! Brokers that keep a cache shard in a log: one owner and its replicas.

use std::rc::Rc;

use kernel::{Mono, Now, Span, Wall};

use super::{Cache, Record, Request, Write};
use crate::Note;
use crate::kinds::{Describe, StateView};
use crate::replicated::{self, Replica, Route};
use crate::service::{Caller, ServiceOutput};

/// Interval at which the owner deletes expired entries.
const SCAN_EVERY: Span = Span::from_secs(1);

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Consistency {
    /// The owner answers when a majority has the record.
    Quorum,
    /// The owner answers at once and replicates later.
    Leader {
        /// Delay before the record is sent to the replicas.
        lag: Span,
    },
}

/// State that only the owner has, in addition to the log.
#[derive(Clone, Debug)]
struct Owner {
    /// All entries that the owner has written, replicated or not. Conditions are checked against
    /// these.
    latest: Cache,
    /// Start of the ownership; expiry passes are aligned to this instant.
    since: Mono,
    /// Next expiry pass; `None` while the cache is empty.
    next_scan: Option<Mono>,
    /// The expiry pass that is under way.
    pass: Option<Pass>,
    /// Records not yet sent to the replicas, with the time at which each is due.
    unreplicated: Vec<(Mono, Record)>,
    /// Reads that wait until a majority has every record up to the given offset.
    reads: Vec<(u64, Caller, Rc<Request>)>,
}

/// An expiry pass, which writes each delete after the previous one is committed.
#[derive(Clone, Copy, Debug)]
struct Pass {
    /// The pass deletes the entries that had expired by this time.
    began: Wall,
    /// Length of the log with the latest delete.
    awaited_tail: u64,
}

#[derive(Clone, Debug)]
pub struct Felix {
    consistency: Consistency,
    /// Entries as committed in the log.
    cache: Cache,
    owner: Option<Owner>,
}

impl Owner {
    /// Schedules the next expiry pass if there are entries.
    fn schedule_scan(&mut self, now: Mono) {
        if self.next_scan.is_none() && !self.latest.is_empty() {
            let passes = now.since(self.since).div_floor(SCAN_EVERY);
            self.next_scan = Some(self.since + SCAN_EVERY.times(passes + 1));
        }
    }
}

fn log_request(record: Record) -> crate::Request {
    crate::Request::Felix(Request::Record(record).into())
}

impl Felix {
    pub fn new(consistency: Consistency) -> Self {
        Self { consistency, cache: Cache::default(), owner: None }
    }

    /// Returns the entries that this broker knows. On the owner this includes unreplicated writes.
    pub fn cache(&self) -> &Cache {
        self.owner.as_ref().map_or(&self.cache, |owner| &owner.latest)
    }

    /// Writes the deletes of a pass, up to the first one that must wait for a majority.
    fn continue_pass(&mut self, began: Wall, now: Mono, out: &mut ServiceOutput) {
        let Some(owner) = &mut self.owner else { return };
        owner.pass = None;
        for delete in owner.latest.expired(began) {
            self.write(None, delete, now, out);
            if let Some(owner) = self.owner.as_mut().filter(|_| self.consistency == Consistency::Quorum) {
                owner.pass = Some(Pass { began, awaited_tail: owner.latest.tail() });
                return;
            }
        }
    }

    /// Writes a record if this broker is the owner.
    fn write(&mut self, caller: Option<Caller>, write: Write, now: Mono, out: &mut ServiceOutput) {
        let Some(owner) = &mut self.owner else { return };
        let record = owner.latest.next_record(write);
        match self.consistency {
            Consistency::Quorum => {
                owner.latest.apply(&record, false, &mut ServiceOutput::default());
                match caller {
                    Some(caller) => out.client_proposals.push((caller, log_request(record))),
                    None => out.proposals.push(log_request(record)),
                }
            }
            Consistency::Leader { lag } => {
                let reply = owner.latest.apply(&record, true, out);
                if let Some(caller) = caller {
                    out.reply(caller, reply);
                }
                if lag == Span::ZERO {
                    out.proposals.push(log_request(record));
                } else {
                    owner.unreplicated.push((now + lag, record));
                }
            }
        }
        owner.schedule_scan(now);
    }
}

impl Replica for Felix {
    fn route(&self, request: &crate::Request) -> Route {
        let crate::Request::Felix(request) = request else { return Route::Local };
        match (&**request, self.consistency) {
            (Request::Record(_), _) => Route::Log,
            // These answers show data that may not be on a majority yet, so the owner must first
            // confirm that it still leads.
            (Request::Get { .. }, _)
            | (Request::PutIf { .. } | Request::DeleteIf { .. }, Consistency::Leader { .. }) => {
                Route::AfterLeaderCheck
            }
            (Request::PutIf { .. } | Request::DeleteIf { .. } | Request::Watch { .. }, _) => Route::Leader,
        }
    }

    fn apply(&mut self, entry: replicated::Entry<'_>, now: Now, out: &mut ServiceOutput) {
        let crate::Request::Felix(request) = entry.request else { return };
        let Request::Record(record) = &**request else { return };
        let reply = self.cache.apply(record, self.consistency == Consistency::Quorum, out);
        out.reply(entry.caller, reply);
        let Some(owner) = &mut self.owner else { return };
        let (cache, tail) = (&self.cache, self.cache.tail());
        owner.reads.retain(|(offset, caller, request)| {
            let waits = *offset > tail;
            if let (false, Err(reply)) = (waits, cache.evaluate(caller.client, request, now)) {
                out.reply(*caller, reply);
            }
            waits
        });
        if let Some(pass) = owner.pass.filter(|pass| pass.awaited_tail <= tail) {
            self.continue_pass(pass.began, now.mono, out);
        }
    }

    fn on_request(
        &mut self,
        caller: Caller,
        request: &crate::Request,
        _leads: bool,
        now: Now,
        out: &mut ServiceOutput,
    ) -> bool {
        let crate::Request::Felix(request) = request else { return true };
        let Some(owner) = &mut self.owner else {
            out.reply(caller, crate::Reply::NoLeader);
            return true;
        };
        let keys = &owner.latest;
        match (keys.evaluate(caller.client, request, now), &**request) {
            (Err(_), Request::Get { .. })
                if self.consistency == Consistency::Quorum && self.cache.tail() < keys.tail() =>
            {
                owner.reads.push((keys.tail(), caller, request.clone()));
            }
            (Ok(write), _) => self.write(Some(caller), write, now.mono, out),
            // An expired entry is still present until its delete is written.
            (Err(_), Request::Watch { lock }) if keys.iter().any(|(key, _)| key == lock) => {
                out.watches.push((caller, lock.clone()));
            }
            (Err(_), Request::Watch { .. }) => out.notify.push(caller),
            (Err(reply), _) => out.reply(caller, reply),
        }
        true
    }

    /// Starts the ownership by writing a record that announces the new owner.
    fn on_elected(&mut self, term: u64, now: Now, out: &mut ServiceOutput) {
        let latest = self.cache.clone();
        out.note(Note::TookOver { term, leases: latest.leases() });
        self.owner = Some(Owner {
            latest,
            since: now.mono,
            next_scan: None,
            pass: None,
            unreplicated: Vec::new(),
            reads: Vec::new(),
        });
        self.write(None, Write::Generation, now.mono, out);
    }

    fn on_demoted(&mut self) {
        self.owner = None;
    }

    fn clear_volatile(&mut self) {
        self.owner = None;
    }

    fn next_deadline(&self) -> Option<Mono> {
        let owner = self.owner.as_ref()?;
        owner.unreplicated.first().map(|(at, _)| *at).into_iter().chain(owner.next_scan).min()
    }

    fn on_deadline(&mut self, is_leader: bool, now: Now, out: &mut ServiceOutput) {
        let Some(owner) = self.owner.as_mut().filter(|_| is_leader) else { return self.on_demoted() };
        let due = owner.unreplicated.iter().take_while(|(at, _)| *at <= now.mono).count();
        out.proposals.extend(owner.unreplicated.drain(..due).map(|(_, record)| log_request(record)));
        if owner.next_scan.is_some_and(|at| at <= now.mono) {
            owner.next_scan = None;
            if owner.pass.is_none() {
                self.continue_pass(now.wall, now.mono, out);
            }
            if let Some(owner) = &mut self.owner {
                owner.schedule_scan(now.mono);
            }
        }
    }
}

impl Describe for Felix {
    fn describe(&self, view: &mut StateView<'_>) {
        self.cache().describe(view);
    }
}
