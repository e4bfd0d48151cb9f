//! Faults and wrong clocks as candidates for causes.

use document::model::FaultKind;
use judge::facts::{Block, Ending, FaultInterval, FaultTarget, IncidentKind, Loss, WrongClock};
use judge::verdict::LostBy;
use judge::world::topology::Group;
use kernel::{ProcessId, RecordId, SimTime, Span};

use super::{Candidate, Cause, Explainer, Removal};
use crate::clocks::{deciding_clocks, timestamp_clock};
use crate::outcome::Outcome;

impl Explainer<'_> {
    /// Returns the wrong clocks, and the faults that took effect.
    pub(super) fn faults(&self) -> Vec<Candidate> {
        let suspects = self.without_contained(self.suspects());
        let mut all = Vec::new();
        let mut add = |at, what, removal, record| {
            all.push(Candidate { at, what, removal, is_cause: suspects.contains(&record), record });
        };
        for &WrongClock { host, offset, drift_ppm, record } in &self.facts.wrong_clocks {
            let index = usize::from(host.0);
            if drift_ppm != 0 {
                add(SimTime::ZERO, Cause::Drift { host, ppm: drift_ppm }, Removal::Drift(index), record);
            }
            if offset != 0 {
                add(SimTime::ZERO, Cause::Offset { host, micros: offset }, Removal::Offset(index), record);
            }
        }
        for block in self.facts.blocks.iter().filter(|block| block.target != FaultTarget::NotFound) {
            add(
                block.from,
                Cause::Fault(block.fault),
                Removal::Fault(usize::from(block.fault.0)),
                block.record,
            );
        }
        all
    }

    /// Returns true for a pause between a stale write and the check on which it relied.
    pub(crate) fn follows_check(&self, block: &Block) -> bool {
        let Some(write) = self.late_or_stale_write() else { return false };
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

    pub(crate) fn interval(&self, block: &Block) -> FaultInterval {
        self.facts.interval(block, self.topology)
    }

    /// Returns true if two faults keep one target in one state, without a break.
    pub(crate) fn are_joined(&self, one: &Block, other: &Block) -> bool {
        if one.target != other.target {
            return false;
        }
        let [first, second] = [one, other].map(|block| self.interval(block));
        let is_down = |block| matches!(self.kind(block), FaultKind::Crash | FaultKind::Failover);
        let is_same_state = self.kind(one) == self.kind(other) || (is_down(one) && is_down(other));
        let is_same_time = (first.from, first.until) == (second.from, second.until);
        is_same_state && is_same_time && (first.is_joined || second.is_joined)
    }

    /// Returns true if a fault is joined with an earlier one of these.
    pub(crate) fn continues(&self, block: &Block, others: &[&Block]) -> bool {
        others.iter().any(|earlier| earlier.record < block.record && self.are_joined(earlier, block))
    }

    /// Returns true for a drift during which a later one gave the clocks another rate.
    pub(crate) fn is_overridden(&self, block: &Block) -> bool {
        if self.kind(block) != FaultKind::ClockDrift {
            return false;
        }
        let FaultInterval { from, until, .. } = self.interval(block);
        let rate = |drift: &Block| &self.topology.fault(drift.fault).details.detail;
        self.facts.drifts_of(&block.target, self.topology).any(|other| {
            let is_later = other.record > block.record || other.from > from;
            is_later && rate(other) != rate(block) && until.is_none_or(|until| other.from < until)
        })
    }

    /// Returns true if the subject's lease ended while it was stopped or cut off for at least this long.
    pub(super) fn was_out_of_reach(&self, least: Span) -> bool {
        let (Some(worker), Some((ended, _))) = (self.subject.worker, self.subject.ended()) else {
            return false;
        };
        let client = self.topology.sidecar_of(worker).unwrap_or(worker);
        let host = self.topology.host_of(client);
        self.facts.blocks_at(client, host, ended, ended).any(|block| {
            let stops_renewals = match &block.target {
                FaultTarget::Links(links) => {
                    let mut servers = self.topology.group(Group::LockService);
                    self.kind(block) == FaultKind::Partition
                        && servers.all(|server| links.contains(&(host, server.host)))
                }
                _ => self.kind(block).stops_processes(),
            };
            stops_renewals && self.interval(block).length.is_none_or(|length| length >= least)
        })
    }

    pub(crate) fn kind(&self, block: &Block) -> FaultKind {
        self.topology.fault(block.fault).kind
    }

    pub(crate) fn affects(&self, block: &Block, process: ProcessId) -> bool {
        block.affects(process, self.topology.host_of(process))
    }

    /// Returns true if a fault kept the subject's client from running when its grant ended.
    pub(crate) fn was_stopped(&self) -> bool {
        let at = self.subject.ended().map_or(self.subject.at, |(at, _)| at);
        let absent = self.subject.worker.and_then(|worker| {
            self.activity.absences.get(&self.topology.sidecar_of(worker).unwrap_or(worker))
        });
        absent.is_some_and(|absent| absent.inactive.iter().any(|(from, until)| *from < at && at <= *until))
    }

    pub(crate) fn affects_group(&self, block: &Block, group: Group) -> bool {
        self.topology.group(group).any(|member| self.affects(block, member.process))
    }

    /// Returns true if a fault can keep a worker from renewing its lease.
    fn affects_client(&self, block: &Block, worker: ProcessId) -> bool {
        let is_of_stores = matches!(block.target, FaultTarget::Links(_))
            && self.affects_group(block, Group::Stores)
            && !self.affects_group(block, Group::LockService);
        let sidecar = self.topology.sidecar_of(worker);
        !is_of_stores
            && (self.affects(block, worker) || sidecar.is_some_and(|sidecar| self.affects(block, sidecar)))
    }

    /// Removes the faults that begin and end within an earlier suspect with the same effect.
    fn without_contained(&self, mut suspects: Vec<RecordId>) -> Vec<RecordId> {
        let end = |block: &Block| block.until.unwrap_or(SimTime::NEVER);
        for block in &self.facts.blocks {
            let outlasting: Vec<&Block> = self
                .facts
                .blocks
                .iter()
                .filter(|other| suspects.contains(&other.record) && end(other) >= end(block))
                .collect();
            if self.continues(block, &outlasting) {
                suspects.retain(|record| *record != block.record);
            }
        }
        suspects
    }

    /// Returns the records of the faults and clocks that the trace suggests as causes.
    fn suspects(&self) -> Vec<RecordId> {
        let Self { facts, topology, subject, .. } = self;
        let records = |is_suspect: &dyn Fn(&Block) -> bool| -> Vec<RecordId> {
            facts.blocks.iter().filter(|block| is_suspect(block)).map(|block| block.record).collect()
        };
        let ended = subject.ended().map_or(subject.at, |(at, _)| at);
        let is_of_service =
            self.outcome == Outcome::Anomaly && subject.write.is_none_or(|write| !write.accepted);
        let mut outages = records(&|block| self.prevents_renewal(block));
        if outages.is_empty() {
            outages = records(&|block| {
                self.lasts_until_loss(block) && self.affects_group(block, Group::LockService)
            });
        }
        let has_outage = !outages.is_empty();
        let mut suspects = if has_outage {
            outages
        } else {
            records(&|block| !is_of_service && self.disturbs_holder(block, ended))
        };
        if let Some(lease) = subject.lease.filter(|_| !self.was_stopped()) {
            suspects.extend(deciding_clocks(facts, topology, lease, subject.at));
        }
        if has_outage {
            return suspects;
        }
        let has_regressed = self.has_regression();
        let has_service_failed = suspects.is_empty()
            || has_regressed
            || matches!(subject.ended(), Some((_, Ending::Forgotten)))
            || (self.is_late_work() && self.successor().is_some_and(|next| next.granted < ended));
        let from = subject.lease.filter(|_| !is_of_service).map_or(SimTime::ZERO, |lease| lease.granted);
        suspects.extend(records(&|block| {
            let matters = if self.is_of_clock(block) {
                has_regressed
            } else {
                has_service_failed || matches!(self.kind(block), FaultKind::Promote | FaultKind::ForceUnlock)
            };
            matters && block.overlaps(from, subject.at) && self.affects_group(block, Group::LockService)
        }));
        suspects.extend(records(&|block| self.disturbs_store(block) || self.ends_other_holder(block)));
        suspects.extend(
            subject
                .write
                .filter(|write| !write.stale)
                .and_then(|write| timestamp_clock(facts, topology, write)),
        );
        if suspects.is_empty() && !matches!(self.outcome, Outcome::Abandoned(_)) {
            records(&|block| block.from <= ended)
        } else {
            suspects
        }
    }

    fn is_of_clock(&self, block: &Block) -> bool {
        self.topology.fault(block.fault).is_skew()
    }

    /// Returns true for a fault of the subject between its last renewal and `until`.
    fn disturbs_holder(&self, block: &Block, until: SimTime) -> bool {
        !self.is_of_clock(block)
            && block.overlaps(self.subject.renewed(), until)
            && self.subject.worker.is_some_and(|worker| self.affects_client(block, worker))
    }

    /// Returns true if the subject has given up for lack of a renewal, while a fault has kept it from the lock service.
    pub(crate) fn keeps_from_renewing(&self, block: &Block) -> bool {
        let Some((at, LostBy::Holder(Loss::StopTime | Loss::Expired | Loss::RenewalFailed))) = self.loss()
        else {
            return false;
        };
        self.disturbs_holder(block, at) && block.overlaps(at, at)
    }

    /// Returns true for a fault that began after the subject's last renewal and lasted until it gave up, if that is the
    /// outcome.
    fn lasts_until_loss(&self, block: &Block) -> bool {
        let (Outcome::Lost, Some((at, LostBy::Holder(_)))) = (self.outcome, self.subject.lost()) else {
            return false;
        };
        !self.is_of_clock(block)
            && !self.kind(block).is_instant()
            && self.subject.renewed() <= block.from
            && block.overlaps(at, at)
    }

    /// Returns true if such a fault has hit the subject, or stopped the only server.
    pub(crate) fn prevents_renewal(&self, block: &Block) -> bool {
        let ended = self.subject.ended().map_or(self.subject.at, |(at, _)| at);
        let stops_service = self.kind(block).stops_processes()
            && self.topology.only_server().is_some_and(|server| self.affects(block, server));
        self.lasts_until_loss(block) && (stops_service || self.disturbs_holder(block, ended))
    }

    /// Returns true for a fault that can have delayed the subject's write or changed the store's decision.
    fn disturbs_store(&self, block: &Block) -> bool {
        self.affects_group(block, Group::Stores)
            && match self.subject.write {
                None => matches!(self.outcome, Outcome::Abandoned(_)),
                Some(write) if self.is_of_clock(block) => {
                    block.from <= write.at && self.facts.expired_before(write).is_some()
                }
                Some(write) => {
                    let sent = self.subject.original.unwrap_or(write).sent;
                    if write.accepted {
                        block.overlaps(self.subject.renewed().min(sent), write.at)
                    } else {
                        block.overlaps(sent, write.at) && self.affects(block, write.worker)
                    }
                }
            }
    }

    /// Returns true for a fault that took a worker off the job, if the outcome is about the workers after it.
    fn ends_other_holder(&self, block: &Block) -> bool {
        let store = match (self.outcome, self.subject.write) {
            (Outcome::Abandoned(store), _) => store,
            (_, Some(write)) if !write.stale && block.from <= write.at => write.store,
            (_, _) => return false,
        };
        self.topology
            .jobs
            .iter()
            .filter(|job| job.store == store && self.affects_client(block, job.worker))
            .any(|job| {
                let last = self.activity.holds.iter().rfind(|hold| hold.belief.worker == job.worker);
                last.and_then(|hold| hold.lost).is_some_and(|(at, _)| block.overlaps(at, at))
                    || self.kind(block).is_crash()
                    || self
                        .activity
                        .absences
                        .get(&job.worker)
                        .is_some_and(|absent| absent.halted == Some(block.record))
            })
    }
}
