//! Marks for the reads, checks and claims that let a write through, or made it unnecessary.

use explain::words::terms::Check;
use judge::assessment::{LostUpdate, first_lost_update};
use judge::facts::{EntryKind, IncidentKind, Write, WriteKind};

use super::holds::is_under;
use super::{EXAMPLES, IncidentRole, Marks, WriteRole};
use crate::present::focus::StepSubject;

impl Marks<'_> {
    pub(super) fn stores(&mut self) {
        let run = self.run;
        let writes = run.focus.steps.iter().filter_map(|step| match step.subject {
            StepSubject::Write(index) => run.facts.writes.get(index),
            _ => None,
        });
        let has_damage = writes.clone().any(Write::does_damage);
        for write in writes {
            let check = run.topology.check_of(write.store);
            let carries_read_value = matches!(check, Check::Version | Check::Etag | Check::Offset);
            if has_damage || (write.stale && carries_read_value) {
                self.read_before(write);
            }
            if write.stale {
                self.check_before(write);
            }
            if write.stale && !matches!(check, Check::Nothing | Check::IdempotencyKey | Check::Grant) {
                self.next_claim(write);
            }
        }
        if !has_damage {
            self.reads_of_finished_work();
        }
        self.only_claim();
    }

    /// Adds the claim that kept a second one out, at a store that takes only one.
    fn only_claim(&mut self) {
        let run = self.run;
        let is_claim = |write: &Write| {
            write.kind == WriteKind::Raise && run.topology.check_of(write.store) == Check::Claim
        };
        let Some(second) = run.facts.writes.iter().find(|write| is_claim(write) && !write.accepted) else {
            return;
        };
        let is_first = |write: &Write| is_claim(write) && write.accepted && write.store == second.store;
        if let Some(first) = run.facts.writes_before(second).iter().rposition(is_first) {
            self.add_write(first, WriteRole::Claim);
        }
    }

    /// Adds the write whose key or marker decided about a later one.
    pub(super) fn keys(&mut self) {
        let run = self.run;
        for incident in
            run.facts.incidents.iter().filter(|incident| run.focus.has_step(incident.process, incident.at))
        {
            if let IncidentKind::Replayed { store, item, .. } = incident.what
                && run.topology.check_of(store) == Check::IdempotencyKey
                && let Some(first) = run.facts.write_of_item(store, item, incident.at)
            {
                self.add_write(first, WriteRole::StoresKey);
            }
        }
        for entry in
            run.facts.expired_entries.iter().filter(|entry| run.focus.has_step(entry.store, entry.at))
        {
            let EntryKind::IdempotencyKey(item) = entry.kind else { continue };
            let Some(first) = run.facts.write_of_item(entry.store, item, entry.replaced) else { continue };
            let is_marker = run.facts.is_marker(entry, &run.topology);
            self.add_write(first, if is_marker { WriteRole::SetsMarker } else { WriteRole::StoresKey });
        }
    }

    /// Adds the write that lost an update, if nothing else marks it as harmful.
    pub(super) fn overwrite(&mut self) {
        let run = self.run;
        if let Some(LostUpdate { by, .. }) = first_lost_update(&run.scenario, &run.topology, &run.facts)
            && !by.stale
            && !by.does_damage()
        {
            self.add_write(
                run.facts.writes.partition_point(|write| write.record < by.record),
                WriteRole::Overwrite,
            );
        }
    }

    /// Returns the index of the last matching incident before a write, in the same pass through the program.
    fn last_before(&self, write: &Write, matches: &dyn Fn(&IncidentKind) -> bool) -> Option<usize> {
        let facts = &self.run.facts;
        let sent =
            facts.sent_writes.iter().find(|sent| sent.worker == write.worker && sent.at == write.sent)?;
        let before = &facts.incidents[..facts.incidents.partition_point(|one| one.record < sent.record)];
        let index = before
            .iter()
            .rposition(|one| one.process == write.worker && (matches(&one.what) || one.what.ends_pass()))?;
        matches(&before[index].what).then_some(index)
    }

    pub(super) fn check_before(&mut self, write: &Write) {
        let is_check = |what: &IncidentKind| matches!(what, IncidentKind::Checked { passed: true, .. });
        if let Some(check) = self.last_before(write, &is_check) {
            self.add_incident(check, IncidentRole::CheckPassed);
        }
    }

    fn read_before(&mut self, write: &Write) {
        let is_read =
            |what: &IncidentKind| matches!(what, IncidentKind::Read { from, .. } if *from == write.store);
        let Some(read) = self.last_before(write, &is_read) else { return };
        let facts = &self.run.facts;
        let mut earlier = facts.writes.iter().take_while(|other| other.record < facts.incidents[read].record);
        let has_data = earlier.any(|other| {
            other.accepted && other.store == write.store && matches!(other.kind, WriteKind::Item { .. })
        });
        self.add_incident(read, if has_data { IncidentRole::Read } else { IncidentRole::ReadNothing });
    }

    /// Adds the first claim of a later holder.
    fn next_claim(&mut self, stale: &Write) {
        let facts = &self.run.facts;
        let Some(belief) = facts.beliefs.iter().rfind(|belief| is_under(stale, belief)) else { return };
        let is_next = |write: &Write| {
            let is_claim = write.kind == WriteKind::Raise && write.accepted && write.store == stale.store;
            is_claim && !write.stale && write.record > belief.record && !is_under(write, belief)
        };
        if let Some(claim) = facts.writes.iter().position(is_next) {
            self.add_write(claim, WriteRole::Claim);
        }
    }

    /// Adds the reads of workers that wrote nothing because another one had done the work.
    fn reads_of_finished_work(&mut self) {
        let facts = &self.run.facts;
        let reads = self.run.topology.jobs.iter().filter_map(|job| facts.read_of_finished_work(job));
        for read in reads.take(EXAMPLES) {
            self.add_incident(read, IncidentRole::ReadDone);
        }
    }
}
