//! Leases and beliefs.

use document::model::Shape;
use kernel::{Mono, ProcessId, Record, RecordId, SimTime};
use locks::{ClockReading, DeadlineBasis, EndReason, Freed, GrantId, Granted, HolderState, LeaseId};

use super::Fold;
use crate::facts::{
    Belief, Deadline, DeadlineBy, Ending, IncidentKind, Lease, LockWait, Loss, MessageStep, Stop,
};
use crate::world::topology::Group;
use actors::types::SimTypes;

pub(super) fn ending(how: Freed) -> Ending {
    match how {
        Freed::Expired => Ending::Expired,
        Freed::Released => Ending::Released,
        Freed::Replaced => Ending::Replaced,
        Freed::Disconnected => Ending::Disconnected,
        Freed::HostFailed => Ending::HostFailed,
        Freed::Deleted(by) => Ending::Deleted(by),
    }
}

/// Returns a reading in microseconds, and true if it is a reading of the wall clock.
pub(super) fn micros(reading: ClockReading) -> (i64, bool) {
    match reading {
        ClockReading::Mono(mono) => (mono.display_micros(), false),
        ClockReading::Wall(wall) => (wall.display_micros(), true),
    }
}

impl Fold<'_> {
    pub(super) fn lock(&mut self, id: RecordId, record: &Record<SimTypes>, note: &locks::Note) {
        use locks::Note as N;
        let at = record.at;
        // Notes of a sidecar count as its worker's.
        let process = self.topology.lock_owner(record.process);
        match note {
            N::Granted(granted) if self.topology.has_grant_copies => self.copy_granted(id, record, granted),
            N::Granted(granted) => {
                let set = granted.deadline;
                let deadline = set.map(|set| self.deadline(id, record, set, DeadlineBy::Grant));
                self.granted(id, record, granted, deadline);
            }
            N::Renewed { lease, deadline } => {
                let deadline = self.deadline(id, record, *deadline, DeadlineBy::Renewal);
                if self.topology.has_grant_copies {
                    self.copy_renewed(process, *lease, &deadline);
                } else {
                    self.set_deadline(*lease, &deadline);
                }
            }
            N::Restarted { leases: knows } if self.topology.has_grant_copies => {
                self.copies_forgotten(id, record, knows)
            }
            N::Restarted { leases: knows } => self.forgotten(id, record, knows.iter()),
            N::TookOver { term, leases } => self.took_over(id, record, *term, leases),
            N::Freed { lock, grant, how, .. } if self.topology.has_grant_copies => {
                self.copy_freed(id, record, (lock, *grant), *how);
            }
            N::Freed { lock, grant, how, revision } => {
                self.freed(id, record, lock, *grant, (ending(*how), *revision));
            }
            &N::Message { ref lock, change } => {
                self.state.facts.messages.push(MessageStep {
                    at,
                    queue: process,
                    lock: lock.clone(),
                    change,
                    record: id,
                });
            }
            N::RenewedForOther { client, holder } => {
                let holder = self.topology.lock_owner(*holder);
                self.incident(
                    id,
                    at,
                    self.topology.lock_owner(*client),
                    IncidentKind::RenewedForOther { holder },
                );
            }
            N::PlaceLost { starts_again, .. } => {
                self.incident(id, at, process, IncidentKind::PlaceLost { starts_again: *starts_again });
            }
            N::InRegion { lock, grant } => self.copy_in_region(record, lock, *grant),
            N::KeyWritten { .. } => {}
            N::ReadServed { to, id: asked, revision } => {
                let acked = self.state.acked_when_sent.get(*to, *asked).copied().unwrap_or(0);
                self.incident(id, at, *to, IncidentKind::Read { from: process, stale: *revision < acked });
            }
            N::AcquireStarted { lock } => self.acquire_started(process, lock, at),
            N::AcquireCanceled { .. } => self.lock_wait_ends(process, at),
            N::Acquired(holds) => {
                self.lock_wait_ends(process, at);
                let stop = holds.stop.map(|stop| self.stop(id, record, holds.sent, stop));
                self.state.index.believed_by.entry(process).or_default().push(self.state.facts.beliefs.len());
                self.state.facts.beliefs.push(Belief {
                    lock: holds.lock.clone(),
                    worker: process,
                    grant: holds.grant.0,
                    token: self.token(process, holds.token),
                    from: at,
                    stops: stop.into_iter().collect(),
                    ended: None,
                    lease: None,
                    record: id,
                    end_record: RecordId::NONE,
                });
            }
            N::LeaseExtended { lock, grant, sent, stop } => {
                let stop = self.stop(id, record, *sent, *stop);
                if let Some(belief) = self.open_belief(process, lock, *grant) {
                    belief.stops.push(stop);
                }
            }
            N::StopTimeExtended { lock, grant, sent, stop, late } => {
                let stop = Stop { put_off: Some(*late), ..self.stop(id, record, *sent, *stop) };
                if let Some(belief) = self.open_belief(process, lock, *grant) {
                    belief.stops.push(stop);
                }
            }
            N::RenewalFailed { server, why, .. } => {
                let why = (*why).to_owned();
                self.incident(id, at, process, IncidentKind::RenewalFailed { server: *server, why });
            }
            N::HoldEnded { lock, grant, why } => {
                let loss = match why {
                    EndReason::StopTime => Loss::StopTime,
                    EndReason::LeaseGone => Loss::LeaseGone,
                    EndReason::RenewalFailed => Loss::RenewalFailed,
                    EndReason::Released => Loss::Released,
                    EndReason::WriteRefused => Loss::WriteRefused,
                    EndReason::Abandoned => Loss::Abandoned,
                    EndReason::Disconnected => Loss::Disconnected,
                    EndReason::Jeopardy => Loss::Jeopardy,
                    EndReason::GraceExpired => Loss::Expired,
                };
                match self.last_belief(process, lock, *grant) {
                    Some(belief) if belief.ended.is_none() => {
                        belief.ended = Some((at, loss));
                        belief.end_record = id;
                    }
                    // The belief had ended in jeopardy; now the lock is lost for good.
                    Some(Belief { ended: Some((_, ended @ Loss::Jeopardy)), .. })
                        if loss != Loss::Released =>
                    {
                        *ended = Loss::Expired;
                    }
                    Some(_) | None => {}
                }
            }
            N::GivesUp { lock } => {
                self.incident(id, at, process, IncidentKind::GivesUp { lock: lock.clone() })
            }
            N::Woken { lock } => self.incident(id, at, process, IncidentKind::Woken { lock: lock.clone() }),
        }
    }

    fn token(&self, worker: ProcessId, token: Option<locks::Token>) -> Option<u64> {
        token.filter(|_| !self.topology.without_tokens.contains(&worker)).map(|token| token.0)
    }

    pub(super) fn deadline(
        &self,
        id: RecordId,
        record: &Record<SimTypes>,
        deadline: ClockReading,
        by: DeadlineBy,
    ) -> Deadline {
        let host = self.host(record.process);
        // Such servers note monotonic deadlines, but move them when their wall clocks are set.
        let deadline = if matches!(self.expiry, locks::Expiry::Server(locks::ClockKind::Wall)) {
            self.clocks.on_wall(host, record.at, deadline)
        } else {
            deadline
        };
        let until = if self.expiry.is_by_workers() {
            let workers = self.topology.group(Group::Workers).map(|worker| worker.host);
            self.clocks.when_for_workers(host, workers, record.at, deadline)
        } else {
            self.clocks.when(host, record.at, deadline)
        };
        let (reading, on_wall) = micros(deadline);
        Deadline { set: record.at, reading, on_wall, until, by, server: record.process, record: id }
    }

    pub(super) fn stop(
        &self,
        id: RecordId,
        record: &Record<SimTypes>,
        sent: Mono,
        stop: ClockReading,
    ) -> Stop {
        let host = self.host(record.process);
        let (reading, on_wall) = micros(stop);
        Stop {
            set: record.at,
            sent: self.clocks.when(host, SimTime::ZERO, ClockReading::Mono(sent)),
            requested: self.state.last_renewals.get(&record.process).copied(),
            reading,
            on_wall,
            at: self.clocks.when(host, record.at, stop),
            put_off: None,
            record: id,
        }
    }

    /// Records a new grant and returns its index among the leases. Returns `None` if the grant is
    /// known.
    pub(super) fn granted(
        &mut self,
        id: RecordId,
        record: &Record<SimTypes>,
        granted: &Granted,
        deadline: Option<Deadline>,
    ) -> Option<usize> {
        // A new leader announces the grants in its log again. A service restored from a backup can
        // reuse grant ids, but not lease ids.
        let is_new = self.state.index.announced.insert((granted.lease, granted.grant, granted.lock.clone()));
        if !is_new && !self.is_granted_anew(granted) {
            return None;
        }
        let place = self.state.facts.leases.len();
        let worker = self.topology.lock_owner(granted.holder);
        self.state.index.lease_servers.push(record.process);
        self.state.index.open.push(place);
        self.state.index.newest.insert(granted.lock.clone(), place);
        self.state.index.granted_to.entry(worker).or_default().push(place);
        self.state.facts.leases.push(Lease {
            lock: granted.lock.clone(),
            worker,
            grant: granted.grant.0,
            id: granted.lease,
            token: self.token(worker, granted.token),
            granted: record.at,
            deadlines: deadline.into_iter().collect(),
            ended: None,
            end_revision: None,
            beliefs: Vec::new(),
            record: id,
            end_record: RecordId::NONE,
            ended_by: ProcessId::NONE,
            kept_since: None,
        });
        Some(place)
    }

    /// Returns true if a client has repeated its request, and the first grant for it has ended without reaching the worker.
    fn is_granted_anew(&self, Granted { holder, lock, grant, .. }: &Granted) -> bool {
        let worker = self.topology.lock_owner(*holder);
        let first = self.state.index.lease_of(&self.state.facts, worker, lock, grant.0);
        let replays_log = matches!(self.topology.shape, Shape::ReplicatedLog { .. });
        !replays_log
            && first.is_some_and(|first| self.state.facts.leases[first].ended.is_some())
            && self.state.index.belief_of(&self.state.facts, worker, lock, grant.0).is_none()
    }

    /// Sets the deadline of all open grants under a lease.
    pub(super) fn set_deadline(&mut self, lease: LeaseId, deadline: &Deadline) {
        for &place in &self.state.index.open {
            let open = &mut self.state.facts.leases[place];
            if open.id == lease {
                self.state.index.lease_servers[place] = deadline.server;
                open.deadlines.push(deadline.clone());
            }
        }
    }

    pub(super) fn took_over(
        &mut self,
        id: RecordId,
        record: &Record<SimTypes>,
        term: u64,
        leases: &[(LeaseId, ClockReading, DeadlineBasis)],
    ) {
        self.leader_term(id, record, term);
        for &(lease, deadline, from) in leases {
            let by = match from {
                DeadlineBasis::Full => DeadlineBy::NewLeader,
                DeadlineBasis::Remaining => DeadlineBy::Checkpoint,
                DeadlineBasis::RemainingPlusHeartbeat => DeadlineBy::Added,
                DeadlineBasis::Absolute => DeadlineBy::Date,
            };
            let deadline = self.deadline(id, record, deadline, by);
            self.set_deadline(lease, &deadline);
        }
        self.forgotten(id, record, leases.iter().map(|(lease, ..)| lease));
    }

    /// Ends all grants that the responsible server does not know. `knows` has the leases that it
    /// knows.
    fn forgotten<'l>(
        &mut self,
        id: RecordId,
        record: &Record<SimTypes>,
        knows: impl Iterator<Item = &'l LeaseId>,
    ) {
        let newest = self.state.facts.leader_terms.iter().max_by_key(|leader_term| leader_term.term);
        // A region of a global table is, like a deposed leader, responsible only for its own grants.
        let is_deposed = self.topology.has_regions()
            || newest.is_some_and(|leader_term| leader_term.process != record.process);
        let known: Vec<&LeaseId> = knows.collect();
        for place in self.state.index.open.clone() {
            let server = &mut self.state.index.lease_servers[place];
            if known.contains(&&self.state.facts.leases[place].id) {
                if !is_deposed {
                    *server = record.process;
                    self.resume_deadline(place, id, record);
                }
            // A deposed server can lose only the grants that it still kept itself.
            } else if !is_deposed || *server == record.process {
                let is_used_on_connection = self.is_used_on_its_connection(&self.state.facts.leases[place]);
                let how = if is_used_on_connection { Ending::Disconnected } else { Ending::Forgotten };
                self.end_lease(place, id, record, how);
            }
        }
    }

    /// Returns true if a grant lasts as long as a connection, and every store of its lock takes writes only on that
    /// connection. A restart of the server then breaks no promise: it ends the grant and its use together.
    fn is_used_on_its_connection(&self, lease: &Lease) -> bool {
        let mut stores = self.topology.protects.iter().filter(|(_, lock)| *lock == lease.lock).peekable();
        let checks_grants = |store| self.topology.check_of(store) == stores::StoreCheck::Grant;
        let is_of_connection = lease.deadlines.is_empty() && lease.token.is_none();
        is_of_connection && stores.peek().is_some() && stores.all(|(store, _)| checks_grants(*store))
    }

    /// Ends a lease. Returns false if the lease has ended before.
    pub(super) fn end_lease(
        &mut self,
        place: usize,
        id: RecordId,
        record: &Record<SimTypes>,
        how: Ending,
    ) -> bool {
        let Some(lease) = self.state.facts.leases.get_mut(place).filter(|lease| lease.ended.is_none()) else {
            return false;
        };
        lease.ended = Some((record.at, how));
        self.state.index.open.retain(|open| *open != place);
        (lease.end_record, lease.ended_by) = (id, record.process);
        true
    }

    fn freed(
        &mut self,
        id: RecordId,
        record: &Record<SimTypes>,
        lock: &locks::Key,
        grant: GrantId,
        (how, revision): (Ending, Option<u64>),
    ) {
        let is_it = |&&place: &&usize| {
            let lease = &self.state.facts.leases[place];
            lease.lock == *lock && lease.grant == grant.0
        };
        let place = self.state.index.open.iter().rev().find(is_it).copied();
        if let Some(place) = place.filter(|&place| self.end_lease(place, id, record, how)) {
            self.state.facts.leases[place].end_revision = revision;
        }
    }

    fn last_belief(&mut self, worker: ProcessId, lock: &locks::Key, grant: GrantId) -> Option<&mut Belief> {
        let place = self.state.index.belief_of(&self.state.facts, worker, lock, grant.0)?;
        self.state.facts.beliefs.get_mut(place)
    }

    fn open_belief(&mut self, worker: ProcessId, lock: &locks::Key, grant: GrantId) -> Option<&mut Belief> {
        self.last_belief(worker, lock, grant).filter(|belief| belief.ended.is_none())
    }

    /// Records that a waiting worker found its lock held. Reports the first such answer of a wait
    /// and, if the lock service has records, each answer with a changed record: the worker measures
    /// the lease from there.
    pub(super) fn lock_held(&mut self, id: RecordId, record: &Record<SimTypes>, msg: &locks::Msg) {
        let worker = self.topology.lock_owner(record.process);
        let Some(&wait) = self.state.index.waits.get(&worker).and_then(|waits| waits.last()) else { return };
        let lock = &self.state.facts.lock_waits[wait].lock;
        let leases = &self.state.facts.leases;
        let is_held = |&&place: &&usize| leases[place].lock == *lock && leases[place].worker != worker;
        let Some(&lease) = self.state.index.open.iter().rev().find(is_held) else { return };
        let version = match msg.request_id().and_then(|id| msg.holder_state(id)) {
            Some(HolderState::Recorded { version, .. }) => Some(version),
            _ => None,
        };
        let what =
            IncidentKind::LockHeld { wait, holder: leases[lease].worker, is_record: version.is_some() };
        if self.state.seen_records.insert(worker, (wait, version)) != Some((wait, version)) {
            self.incident(id, record.at, worker, what);
        }
    }

    fn acquire_started(&mut self, worker: ProcessId, lock: &locks::Key, at: SimTime) {
        let mut open = self.state.index.waits.get(&worker).into_iter().flatten();
        let wait = open
            .find_map(|&place| Some(&self.state.facts.lock_waits[place]).filter(|wait| wait.lock == *lock));
        match wait {
            None => self.lock_wait_begins(worker, lock, at, false),
            // The hold has ended since. Its lease is still in the way if the client has only left it.
            Some(wait) if wait.is_for_own_lock && wait.from < at => {
                let last =
                    self.state.facts.beliefs.iter().rfind(|last| last.worker == worker && last.lock == *lock);
                let is_left = last.is_some_and(|last| matches!(last.ended, Some((_, Loss::Abandoned))));
                self.lock_wait_ends(worker, at);
                self.lock_wait_begins(worker, lock, at, is_left);
            }
            // A restarted sidecar acquires the lock again for a worker that has waited all the time.
            Some(_) => {}
        }
    }

    pub(super) fn lock_wait_begins(
        &mut self,
        worker: ProcessId,
        lock: &locks::Key,
        from: SimTime,
        is_for_own_lock: bool,
    ) {
        self.state.index.waits.entry(worker).or_default().push(self.state.facts.lock_waits.len());
        self.state.facts.lock_waits.push(LockWait {
            lock: lock.clone(),
            worker,
            from,
            until: None,
            is_for_own_lock,
        });
    }

    pub(super) fn lock_wait_ends(&mut self, worker: ProcessId, at: SimTime) {
        for place in self.state.index.waits.remove(&worker).unwrap_or_default() {
            self.state.facts.lock_waits[place].until = Some(at);
        }
    }
}
