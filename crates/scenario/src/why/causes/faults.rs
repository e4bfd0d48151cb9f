//! Faults and wrong clocks as candidates for causes.

use document::model::FaultKind;
use document::text::{drift, possessive};
use kernel::{ProcessId, RecordId, SimTime, Span};

use super::outcome::Outcome;
use super::{Candidate, Clause, Explainer, Removal};
use crate::events::phrases::{fault_target, instant, length};
use crate::facts::{Block, Ending, FaultTarget, IncidentKind};
use crate::topology::Group;
use crate::why::clocks::{deciding_clocks, timestamp_clock};

impl Explainer<'_> {
    /// Returns the wrong clocks, and the faults that took effect.
    pub(super) fn faults(&self) -> Vec<Candidate> {
        let suspects = self.suspects();
        let mut all = Vec::new();
        let mut add = |at, text, removal, record| {
            all.push(Candidate {
                clause: Clause { at, text },
                removal,
                is_cause: suspects.contains(&record),
                record,
            });
        };
        for clock in &self.facts.wrong_clocks {
            let index = usize::from(clock.host.0);
            let host = possessive(&self.topology.hosts[index]);
            if clock.drift_ppm != 0 {
                let text = format!("{host} clocks ran {}", drift(clock.drift_ppm));
                add(SimTime::ZERO, text, Removal::Drift(index), clock.record);
            }
            if clock.offset != 0 {
                let way = if clock.offset > 0 { "ahead" } else { "behind" };
                let by = length(Span::from_micros(clock.offset.unsigned_abs()));
                add(
                    SimTime::ZERO,
                    format!("{host} wall clock was {by} {way}"),
                    Removal::Offset(index),
                    clock.record,
                );
            }
        }
        for block in self.facts.blocks.iter().filter(|block| block.target != FaultTarget::NotFound) {
            add(block.from, self.fault_text(block), Removal::Fault(usize::from(block.fault.0)), block.record);
        }
        all
    }

    fn fault_text(&self, block: &Block) -> String {
        let fault = &self.topology.faults[usize::from(block.fault.0)];
        let what = fault.details.fill_for(fault.kind.text().past, &fault_target(self.topology, block));
        let from = instant(block.from);
        let check = if self.follows_check(block) { ", after it had checked its lease" } else { "" };
        match block.until {
            _ if fault.kind.is_instant() => format!("{what} at {from}"),
            Some(until) => format!("{what} from {from} to {}{check}", instant(until)),
            None => format!("{what} from {from} on"),
        }
    }

    /// Returns true for a pause between a stale write and the check on which it relied.
    fn follows_check(&self, block: &Block) -> bool {
        let Some(write) = self.subject.write.filter(|write| write.stale) else { return false };
        let is_check = |what: &IncidentKind| matches!(what, IncidentKind::Checked { .. });
        let mut incidents = self.facts.incidents.iter();
        self.kind(block) == FaultKind::Pause
            && self.affects(block, write.worker)
            && incidents
                .rfind(|check| {
                    check.process == write.worker && check.at <= write.sent && is_check(&check.what)
                })
                .is_some_and(|check| {
                    matches!(check.what, IncidentKind::Checked { passed: true, .. })
                        && (check.at..=write.sent).contains(&block.from)
                })
    }

    fn kind(&self, block: &Block) -> FaultKind {
        self.topology.faults[usize::from(block.fault.0)].kind
    }

    fn affects(&self, block: &Block, process: ProcessId) -> bool {
        block.affects(process, self.topology.host_of(process))
    }

    /// Returns true if a fault kept the subject's worker from running when its grant ended.
    pub(super) fn was_stopped(&self) -> bool {
        let at = self.subject.ended().map_or(self.subject.at, |(at, _)| at);
        let absent = self.subject.worker.and_then(|worker| self.activity.absences.get(&worker));
        absent.is_some_and(|absent| absent.inactive.iter().any(|(from, until)| *from < at && at <= *until))
    }

    /// Returns the records of the faults and clocks that the trace suggests as causes.
    fn suspects(&self) -> Vec<RecordId> {
        let Self { facts, topology, subject, .. } = self;
        let between = |from: SimTime, until: SimTime, is_target: &dyn Fn(&Block) -> bool| -> Vec<RecordId> {
            let blocks = facts.blocks.iter().filter(|block| {
                !matches!(self.kind(block), FaultKind::ClockJump | FaultKind::ClockDrift)
                    && block.from <= until
                    && block.until.is_none_or(|end| end >= from)
                    && is_target(block)
            });
            blocks.map(|block| block.record).collect()
        };
        let of_group =
            |block: &Block, group| topology.group(group).any(|member| self.affects(block, member.process));
        let of_worker = |block: &Block| {
            let sidecar = subject.worker.and_then(|worker| topology.sidecar_of(worker));
            subject.worker.into_iter().chain(sidecar).any(|process| self.affects(block, process))
        };
        let granted = subject.lease.map_or(SimTime::ZERO, |lease| lease.granted);
        let (renewed, ended) = (subject.renewed(), subject.ended().map_or(subject.at, |(at, _)| at));
        let is_of_service =
            self.outcome == Outcome::Anomaly && subject.write.is_none_or(|write| !write.accepted);
        let mut suspects = if is_of_service { Vec::new() } else { between(renewed, ended, &of_worker) };
        if let Some(lease) = subject.lease.filter(|_| !self.was_stopped()) {
            suspects.extend(deciding_clocks(facts, topology, lease, subject.at));
        }
        let is_forgotten = matches!(subject.ended(), Some((_, Ending::Forgotten)));
        let is_granted_twice =
            self.is_late_work() && self.successor().is_some_and(|next| next.granted < ended);
        if suspects.is_empty() || is_forgotten || is_granted_twice || self.reports_regression() {
            let from = if is_of_service { SimTime::ZERO } else { granted };
            suspects.extend(between(from, subject.at, &|block| of_group(block, Group::LockService)));
        }
        if let Some(write) = subject.write {
            let of_store = |block: &Block| self.affects(block, write.store);
            let sent = subject.original.unwrap_or(write).sent;
            suspects.extend(between(sent, write.at, &|block| of_store(block) && of_worker(block)));
            if write.accepted {
                suspects
                    .extend(between(renewed.min(sent), write.at, &|block| of_group(block, Group::Stores)));
            }
            if !write.stale {
                suspects.extend(timestamp_clock(facts, topology, write));
            }
        }
        if let Outcome::Abandoned(store) = self.outcome {
            let jobs = topology.jobs.iter().filter(|job| job.store == store);
            suspects.extend(jobs.filter_map(|job| self.activity.absences.get(&job.worker)?.halted));
        }
        if suspects.is_empty() {
            suspects
                .extend(facts.blocks.iter().filter(|block| block.from <= ended).map(|block| block.record));
        }
        suspects
    }
}
