//! Explains the verdict.

use kernel::{Map, ProcessId};

use super::phrases::{effect_words, instant, length};
use crate::assessment::Assessor;
use crate::facts::{Block, Ending, Facts, Incident, IncidentKind, Write, WriteKind};
use crate::topology::{Group, Member, Topology};
use crate::verdict::{Absences, Activity, UnfinishedJob, Verdict, unfinished_jobs, valid_rejections};
use document::model::Scenario;
use document::text::{capitalised, possessive};
use stores::Kind;

pub(super) fn because(assessor: &Assessor<'_>, scenario: &Scenario) -> String {
    let Activity { facts, topology, absences, .. } = &assessor.activity;
    let is_unsafe = assessor.assessment().is_unsafe;
    let unfinished = unfinished_jobs(&assessor.activity).filter(|_| !is_unsafe).collect();
    Explanation { facts, verdict: &assessor.verdict, topology, scenario, absences, unfinished }.because()
}

struct Explanation<'a> {
    facts: &'a Facts,
    verdict: &'a Verdict,
    topology: &'a Topology,
    scenario: &'a Scenario,
    absences: &'a Map<ProcessId, Absences>,
    unfinished: Vec<UnfinishedJob>,
}

impl Explanation<'_> {
    fn overlap(&self) -> String {
        format!("for {}, two workers both believed that they held the lock", length(self.verdict.overlap))
    }

    fn stale_writes(&self) -> impl Iterator<Item = &Write> {
        self.facts.writes.iter().filter(|write| write.stale)
    }

    /// Explains the verdict: the events that led to the first stale write, or else to the first
    /// valid write that was rejected, or how a holder stopped in time.
    fn because(&self) -> String {
        let mut parts = Vec::new();
        let unlocked = self.facts.writes.iter().find(|write| write.unlocked && write.accepted);
        if let Some(job) = self.unfinished.first().filter(|_| self.verdict.valid_rejected == 0) {
            parts.extend(self.ends_of_workers(job.store));
        } else if let Some(write) = self.stale_writes().next() {
            let name = self.topology.name(write.worker);
            let (stop, check) = (self.stop_of(write), self.check_of(write));
            // "it" is clear only after a part whose subject is the same worker.
            let is_subject = stop.as_ref().is_some_and(|stop| stop.starts_with(&format!("{name} ")));
            let subject = if is_subject { "it" } else { name };
            parts.extend(stop);
            let subject_after = if check.is_some() { "it" } else { subject };
            parts.extend(check.map(|check| format!("{subject} {check}")));
            parts.extend(self.ending_of(write, subject_after));
            parts.extend(self.raise_before(write));
        } else if let Some(write) = unlocked {
            let (name, at) = (self.topology.name(write.worker), instant(write.at));
            parts.push(format!("{name} wrote at {at} without the lock, while another worker held it"));
        } else if let Some((first, second)) = self.repeated_write() {
            parts.extend(self.stop_of_store(first));
            parts.push(self.repetition(first, second));
        } else if let Some(write) = valid_rejections(self.facts, self.topology).next() {
            parts.push(format!(
                "{} write at {} was rejected: {}",
                possessive(self.topology.name(write.worker)),
                instant(write.at),
                write.reason
            ));
        } else if let Some(text) = self.stop_noticed() {
            parts.push(text);
        } else if self.verdict.overlap.as_micros() > 0 && self.topology.group(Group::Stores).next().is_some()
        {
            // Without a store, the sentence has said this already.
            parts.push(self.overlap());
        }
        let text = parts.join("; ");
        // A name keeps its spelling at the beginning of a sentence.
        let has_name = |member: &Member| text.starts_with(&*member.name);
        match text.is_empty() {
            true => text,
            false if self.topology.members.iter().any(has_name) => text + ".",
            false => capitalised(&text) + ".",
        }
    }

    /// Says for each worker with work at a store why it will do nothing more.
    fn ends_of_workers(&self, store: ProcessId) -> impl Iterator<Item = String> {
        self.topology.jobs.iter().filter(move |job| job.store == store).map(|job| {
            let name = self.topology.name(job.worker);
            let (over, halted) = self
                .absences
                .get(&job.worker)
                .map_or((None, None), |absences| (absences.over, absences.halted));
            let end = self.facts.incidents.iter().find(|incident| Some(incident.record) == over);
            let fault = self.facts.blocks.iter().find(|block| Some(block.record) == halted);
            match (end, fault) {
                (Some(Incident { at, what: IncidentKind::Stopped { why }, .. }), _) => {
                    format!("{name} stopped at {}: {why}", instant(*at))
                }
                (Some(end), _) => format!("{name} finished its program at {}", instant(end.at)),
                (None, Some(fault)) => self.fault(fault, name),
                (None, None) if job.needs_queued_row => {
                    format!("{name} waits for the row, which no process re-queues")
                }
                (None, None) => format!("{name} waits for the lock, which is not released before the end"),
            }
        })
    }

    /// Returns the first write whose effects had been applied before, after the earlier one.
    fn repeated_write(&self) -> Option<(&Write, &Write)> {
        let writes = &self.facts.writes;
        let second = writes.iter().position(|write| write.accepted && write.duplicates > 0)?;
        let of = |write: &&Write| (write.store, write.kind, write.part);
        let is_same = |write: &&Write| write.accepted && of(write) == of(&&writes[second]);
        Some((writes[..second].iter().find(is_same)?, &writes[second]))
    }

    /// Says how a write was repeated.
    fn repetition(&self, first: &Write, second: &Write) -> String {
        let [before, name, store] =
            [first.worker, second.worker, second.store].map(|process| self.topology.name(process));
        let item = effect_words(self.scenario, self.topology, second.store).item;
        let item = match second.kind {
            WriteKind::Item { item: index, .. } => format!("{item} {}", index + 1),
            WriteKind::Raise | WriteKind::Finish | WriteKind::Requeue => item.to_owned(),
        };
        let (sent, again) = (instant(first.sent), instant(second.sent));
        if first.worker != second.worker {
            format!("{name} wrote {item} at {again}, which {before} had already written")
        } else if first.sent == second.sent {
            format!("the network delivered {} {item} twice", possessive(name))
        } else {
            format!("{name} sent {item} at {sent}, got no answer from {store}, and sent it again at {again}")
        }
    }

    /// Describes the fault that kept the store from answering the write in time.
    fn stop_of_store(&self, write: &Write) -> Option<String> {
        let host = self.topology.host_of(write.store);
        let mut blocks = self.facts.blocks.iter();
        let block = blocks.rfind(|block| block.affects(write.store, host) && block.from <= write.at)?;
        let is_cause = block.until.is_none_or(|until| until >= write.sent);
        is_cause.then(|| self.fault(block, self.topology.name(write.store)))
    }

    /// Describes the last fault that affected the writer before the write.
    fn stop_of(&self, write: &Write) -> Option<String> {
        let (worker, host) = (write.worker, self.topology.host_of(write.worker));
        let mut blocks = self.facts.blocks.iter();
        let block = blocks.rfind(|block| block.affects(worker, host) && block.from <= write.at)?;
        Some(self.fault(block, self.topology.name(worker)))
    }

    /// Describes a fault that affected the process with this name.
    fn fault(&self, block: &Block, name: &str) -> String {
        let fault = &self.topology.faults[usize::from(block.fault.0)];
        let what = fault.details.fill_for(fault.kind.text().past, name);
        let from = instant(block.from);
        match block.until {
            _ if fault.kind.is_instant() => format!("{what} at {from}"),
            Some(until) => format!("{what} from {from} to {}", instant(until)),
            None => format!("{what} from {from} on"),
        }
    }

    fn check_of(&self, write: &Write) -> Option<String> {
        let checked = self.facts.incidents.iter().rfind(|incident| {
            incident.process == write.worker
                && incident.at <= write.sent
                && matches!(incident.what, IncidentKind::Checked { .. })
        })?;
        let passed = matches!(checked.what, IncidentKind::Checked { passed: true, .. });
        passed.then(|| format!("had last checked its lease at {}", instant(checked.at)))
    }

    /// Says how the writer had lost its lock, or which worker acquired the lock while the writer
    /// still held it.
    fn ending_of(&self, write: &Write, subject: &str) -> Option<String> {
        let under = write.under?;
        let leases = &self.facts.leases;
        let Some(lease) = leases.iter().find(|lease| lease.worker == write.worker && lease.grant == under)
        else {
            return Some(format!("{subject} had never been granted the lock"));
        };
        let its = if subject == "it" { "its".to_owned() } else { possessive(subject) };
        let Some((at, ending)) = lease.ended.filter(|(at, _)| *at <= write.at) else {
            let newer = &leases[self.facts.newest_lease(&lease.lock, write.at)?];
            let (newer_worker, at) = (self.topology.name(newer.worker), instant(newer.granted));
            return (newer.worker != write.worker)
                .then(|| format!("{newer_worker} acquired the lock at {at} while {subject} still held it"));
        };
        let at = instant(at);
        Some(match ending {
            Ending::Expired => format!("{its} lease expired at {at}"),
            Ending::Released => format!("{subject} had released the lock at {at}"),
            Ending::Replaced => format!("{subject} had lost the lock at {at}"),
            Ending::Disconnected => format!("{its} connection was closed at {at}"),
            Ending::Deleted(by) => format!("{} deleted {its} lock at {at}", self.topology.name(by)),
            Ending::Forgotten => format!("the lock service lost {its} grant at {at}"),
        })
    }

    fn raise_before(&self, write: &Write) -> Option<String> {
        let raise = self.facts.writes.iter().rfind(|raise| {
            raise.store == write.store
                && raise.kind == WriteKind::Raise
                && raise.accepted
                && !raise.stale
                && raise.at <= write.at
                && raise.worker != write.worker
        })?;
        let name = self.topology.name(raise.worker);
        Some(match (raise.token, raise.fence) {
            (Some(token), Some(fence)) if token > fence => {
                format!("{name} raised the fence to {token} at {}, before reading", instant(raise.at))
            }
            (Some(token), Some(_)) => {
                format!("{name} had claimed the row at {} with token {token}", instant(raise.at))
            }
            (_, None) | (None, _) => {
                let what = match self.topology.kind_of(write.store) {
                    Some(Kind::Unfenced(_) | Kind::ExternalApi(_)) | None => {
                        "had claimed the row at {}, and the store could not tell them apart"
                    }
                    Some(Kind::SessionChecked(_)) => "had claimed the row at {} under its own grant",
                    Some(Kind::IdGenerator(_)) => "had taken over the machine number at {}",
                    Some(Kind::Kafka(_)) => "had taken over the transactional ID at {}",
                    Some(Kind::Journal(_)) => "had raised the epoch at {}",
                    Some(Kind::Reservation(_)) => "had reserved the disk at {}",
                    Some(Kind::Stream(_)) => "had appended its claim at {}",
                    Some(
                        Kind::FencedRow(_)
                        | Kind::VersionedRow(_)
                        | Kind::S3Manifest(_)
                        | Kind::Dynamodb(_)
                        | Kind::Sql(_),
                    ) => "had claimed and changed the row at {}",
                };
                format!("{name} {}", what.replace("{}", &instant(raise.at)))
            }
        })
    }

    /// Says that a holder noticed its stop time and did not write.
    fn stop_noticed(&self) -> Option<String> {
        let failed = self
            .facts
            .incidents
            .iter()
            .find(|incident| matches!(incident.what, IncidentKind::Checked { passed: false, .. }))?;
        let name = self.topology.name(failed.process);
        Some(format!(
            "{name} found at {} that its stop time had passed, and did not write",
            instant(failed.at)
        ))
    }
}
