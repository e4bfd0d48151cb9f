//! Grants of Redlock and handover, which consist of copies on independent servers. A grant is valid
//! while enough servers have a copy. The regions of a global table have copies, too, but each grant is valid by itself.

use kernel::{Map, ProcessId, Record, RecordId, SimTime};
use locks::{Freed, GrantId, Granted, Key, LeaseId};

use super::Fold;
use crate::facts::{Deadline, DeadlineBy, Ending, GrantCopy};
use actors::types::SimTypes;

/// Copies of one grant.
#[derive(Clone)]
pub(super) struct GrantCopies {
    granted: Granted,
    by_server: Map<ProcessId, Deadline>,
    /// Indices in `Facts::grant_copies`.
    facts: Vec<usize>,
    /// Index in `Facts::leases`; `None` until enough servers have a copy.
    index: Option<usize>,
}

impl GrantCopies {
    /// Removes the copy of the server that a record is from.
    fn remove(&mut self, record: &Record<SimTypes>, facts: &mut [GrantCopy]) {
        if let Some(deadline) = self.by_server.remove(&record.process) {
            self.end_copy(record.process, deadline.until.min(record.at), facts);
        }
    }

    /// Sets the end of a server's latest copy.
    fn end_copy(&self, server: ProcessId, until: SimTime, facts: &mut [GrantCopy]) {
        if let Some(index) = self.facts.iter().rfind(|index| facts[**index].server == server) {
            facts[*index].until = until;
        }
    }

    /// Returns the deadline after which too few copies are left.
    fn deadline(&self, quorum: usize) -> Option<Deadline> {
        let mut deadlines: Vec<&Deadline> = self.by_server.values().collect();
        kernel::order::by_key(&mut deadlines, |deadline| std::cmp::Reverse(deadline.until));
        deadlines.get(quorum.checked_sub(1)?).map(|deadline| (*deadline).clone())
    }
}

impl Fold<'_> {
    pub(super) fn copy_granted(&mut self, id: RecordId, record: &Record<SimTypes>, granted: &Granted) {
        let Some(deadline) = granted.deadline else { return };
        let deadline = self.deadline(id, record, deadline, DeadlineBy::Grant);
        let key = (granted.lock.clone(), granted.grant);
        let quorum = self.topology.grant_quorum;
        let copies = self.state.copies.entry(key.clone()).or_insert_with(|| GrantCopies {
            granted: granted.clone(),
            by_server: Map::new(),
            facts: Vec::new(),
            index: None,
        });
        let until = deadline.until;
        if copies.by_server.insert(record.process, deadline).is_none() {
            let (server, worker) = (record.process, self.topology.lock_owner(granted.holder));
            copies.facts.push(self.state.facts.grant_copies.len());
            let copy = GrantCopy { server, worker, grant: granted.grant.0, from: record.at, until };
            self.state.facts.grant_copies.push(copy);
        }
        copies.end_copy(record.process, until, &mut self.state.facts.grant_copies);
        if copies.index.is_none() && copies.by_server.len() == quorum {
            let (granted, deadline) = (copies.granted.clone(), copies.deadline(quorum));
            let index = self.granted(id, record, &granted, deadline);
            if let Some(copies) = self.state.copies.get_mut(&key) {
                copies.index = index;
            }
        }
    }

    pub(super) fn copy_renewed(&mut self, server: ProcessId, lease: LeaseId, renewed: &Deadline) {
        let quorum = self.topology.grant_quorum;
        for copies in self
            .state
            .copies
            .iter_mut()
            .map(|(_, copies)| copies)
            .filter(|copies| copies.granted.lease == lease)
        {
            copies.by_server.insert(server, renewed.clone());
            copies.end_copy(server, renewed.until, &mut self.state.facts.grant_copies);
            let (Some(index), Some(deadline)) = (copies.index, copies.deadline(quorum)) else { continue };
            let lease = &mut self.state.facts.leases[index];
            if lease.ended.is_none() && lease.deadlines.last().is_none_or(|last| last.until != deadline.until)
            {
                lease.deadlines.push(Deadline { set: renewed.set, record: renewed.record, ..deadline });
            }
        }
    }

    pub(super) fn copy_freed(
        &mut self,
        id: RecordId,
        record: &Record<SimTypes>,
        (lock, grant): (&Key, GrantId),
        how: Freed,
    ) {
        let ending = super::locks::ending(how);
        if let Some(copies) = self.state.copies.get_mut(&(lock.clone(), grant)) {
            copies.remove(record, &mut self.state.facts.grant_copies);
        }
        self.end_invalid_grants(id, record, ending);
    }

    /// Removes the copies that a restarted server no longer has.
    pub(super) fn copies_forgotten(&mut self, id: RecordId, record: &Record<SimTypes>, knows: &[LeaseId]) {
        for copies in self
            .state
            .copies
            .iter_mut()
            .map(|(_, copies)| copies)
            .filter(|copies| !knows.contains(&copies.granted.lease))
        {
            copies.remove(record, &mut self.state.facts.grant_copies);
        }
        self.end_invalid_grants(id, record, Ending::Forgotten);
        self.move_copies(record.process, &mut |fold, deadline| fold.watched_again(deadline, record.at));
    }

    /// Gives the copies of a server other ends, and their grants the deadlines that follow from them.
    pub(super) fn move_copies(
        &mut self,
        server: ProcessId,
        end: &mut dyn FnMut(&mut Self, &Deadline) -> SimTime,
    ) {
        let mut all = std::mem::replace(&mut self.state.copies, Map::new());
        for (_, copies) in all.iter_mut() {
            let Some(deadline) = copies.by_server.get_mut(&server) else { continue };
            let until = end(self, deadline);
            if std::mem::replace(&mut deadline.until, until) == until {
                continue;
            }
            copies.end_copy(server, until, &mut self.state.facts.grant_copies);
            if let Some(lease) = copies.index.map(|index| &mut self.state.facts.leases[index])
                && let (None, Some(last)) = (lease.ended, lease.deadlines.last_mut())
                && let Some(deadline) = copies.deadline(self.topology.grant_quorum)
            {
                *last = Deadline { set: last.set, record: last.record, ..deadline };
            }
        }
        self.state.copies = all;
    }

    /// Replaces the copy of a lock in the region that a record is from.
    pub(super) fn copy_in_region(&mut self, record: &Record<SimTypes>, lock: &Key, grant: Option<GrantId>) {
        let (at, server, facts) = (record.at, record.process, &mut self.state.facts);
        let key = (server, lock.clone());
        if let Some(old) = self.state.index.region_copies.remove(&key) {
            facts.grant_copies[old].until = at;
        }
        let Some(GrantId(grant)) = grant else { return };
        if let Some(lease) = facts.leases.iter().rfind(|lease| lease.grant == grant && lease.lock == *lock) {
            self.state.index.region_copies.insert(key, facts.grant_copies.len());
            let copy = GrantCopy { server, worker: lease.worker, grant, from: at, until: SimTime::NEVER };
            facts.grant_copies.push(copy);
        }
    }

    /// Ends the grants that have too few copies left.
    fn end_invalid_grants(&mut self, id: RecordId, record: &Record<SimTypes>, ending: Ending) {
        let quorum = self.topology.grant_quorum;
        let few = self.state.copies.values().filter(|copies| copies.by_server.len() < quorum);
        let places: Vec<usize> = few.filter_map(|copies| copies.index).collect();
        for index in places {
            self.end_lease(index, id, record, ending);
        }
        // A grant without copies is not needed any more.
        self.state.copies.retain(|_, copies| !copies.by_server.is_empty());
    }
}
