//! Explains each nonzero number of the verdict with a chain of events.
//!
//! Each chain explains the first case: the grant under which the worker acted, faults that stopped
//! or delayed the worker, the check that let it continue, the end of its lease, the next grant, and
//! the act itself. The worker could have known of an event if that event happened before the act in
//! the causal order, along messages and its own steps. An earlier time alone is not enough.
//!
//! The chain of a number that the headline explains has the same faults as the headline.

use document::model::{EventKind, FaultKind};
use explain::clocks::{deciding_clocks, timestamp_clock};
use explain::overlaps::{first_concurrent_work, first_overlap};
use explain::words::events::Event;
use judge::assessment::Assessor;
use judge::facts::{Belief, Block, Facts, IncidentKind, Lease, Stop, SweepKind, Write, WriteKind};
use judge::verdict::verdict_number::VerdictNumber;
use judge::verdict::{last_claim, regressions, unfinished_jobs, valid_rejections};
use judge::world::topology::{Group, Topology};
use kernel::{ProcessId, RecordId, SimTime};

use crate::present::run::Run;

/// Explanation of one or more nonzero numbers of the verdict.
#[derive(Clone, Debug, PartialEq)]
pub struct Why {
    /// Names of the verdict's numbers. Several if the same act counts for each of them.
    pub numbers: Vec<VerdictNumber>,
    /// Number of further cases of the first number.
    pub more_cases: u64,
    /// Events that led to the act, in order.
    pub chain: Vec<Link>,
}

/// One event of a chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Link {
    /// Number of the event in the event list, from 1.
    pub event: u32,
    /// True if the worker could have known of the event before it acted. `None` for the worker's
    /// own events and for chains without an act.
    pub observable: Option<bool>,
}

impl Link {
    /// Returns the event from the run's event list.
    pub fn event_in(self, run: &Run) -> Option<&Event> {
        run.events.get((self.event as usize).checked_sub(1)?)
    }
}

impl Why {
    /// Completes the question "Why …?": "a stale write was accepted".
    pub fn question(&self) -> &'static str {
        self.numbers[0].question()
    }
}

/// Returns an explanation for each nonzero number of the verdict.
pub fn why(run: &Run) -> Vec<Why> {
    let builder = ChainBuilder { run, assessor: run.assessor(), facts: &run.facts, topology: &run.topology };
    let verdict = &run.verdict;
    let faults = &run.basis;
    let mut all: Vec<Why> = Vec::new();
    let mut tell = |number, count: u64, case: &dyn Fn() -> Option<Explanation>| {
        let Some(mut case) = (count > 0).then(case).flatten() else { return };
        if faults.numbers.contains(&number) {
            case.records.retain(|record| !faults.others.contains(record));
            case.records
                .extend(faults.named.iter().filter(|fault| case.outcome.is_none_or(|write| **fault < write)));
        }
        let chain = builder.chain(&case);
        // Overlapping beliefs without a lock service have no events.
        if chain.is_empty() {
            return;
        }
        // One act can count several times: a stale write that is accepted, corrupts data and
        // charges twice.
        let same = all
            .iter_mut()
            .find(|known| known.chain == chain || (known.chain.last() == chain.last() && case.act.is_some()));
        match same {
            Some(known) => {
                known.numbers.push(number);
                known.chain.extend(chain);
                kernel::order::by_key(&mut known.chain, |link| link.event);
                known.chain.dedup_by_key(|link| link.event);
            }
            None => all.push(Why { numbers: vec![number], more_cases: count - 1, chain }),
        }
    };
    let writes = || run.facts.writes.iter().filter(|write| write.kind != WriteKind::Requeue);
    let write = |holds: &dyn Fn(&Write) -> bool| {
        writes().find(|write| holds(write)).map(|write| builder.of_write(write))
    };
    tell(VerdictNumber::StaleAccepted, verdict.stale_accepted, &|| {
        write(&|write| write.stale && write.accepted)
    });
    tell(VerdictNumber::UnlockedAccepted, verdict.unlocked_accepted, &|| {
        write(&|write| write.unlocked && write.accepted)
    });
    tell(VerdictNumber::Corrupting, verdict.corrupting, &|| write(&|write| write.corrupting));
    let doubled = || writes().filter(|write| write.duplicates > 0);
    tell(VerdictNumber::Duplicates, doubled().count() as u64, &|| {
        doubled().next().map(|write| builder.of_double(write))
    });
    tell(VerdictNumber::StaleRejected, verdict.stale_rejected, &|| {
        write(&|write| write.stale && !write.accepted)
    });
    tell(VerdictNumber::ValidRejected, verdict.valid_rejected, &|| {
        valid_rejections(&run.facts, &run.topology).next().map(|write| builder.of_write(write))
    });
    tell(VerdictNumber::Overlap, u64::from(verdict.overlap.as_micros() > 0), &|| builder.of_overlap());
    let concurrent = u64::from(verdict.concurrent_holders.as_micros() > 0);
    tell(VerdictNumber::ConcurrentHolders, concurrent, &|| builder.of_overlap());
    let at_once = u64::from(verdict.concurrent_work.as_micros() > 0);
    tell(VerdictNumber::ConcurrentWork, at_once, &|| {
        builder.of_concurrent_work().or_else(|| write(&|write| write.unlocked && write.accepted))
    });
    tell(VerdictNumber::TokenRegressions, verdict.token_regressions, &|| builder.of_regression());
    tell(VerdictNumber::LostAcks, verdict.lost_acks, &|| builder.of_forgotten());
    tell(VerdictNumber::StaleReads, verdict.stale_reads, &|| builder.of_stale_read());
    tell(VerdictNumber::Unfinished, verdict.unfinished, &|| builder.of_unfinished());
    tell(VerdictNumber::Gap, u64::from(verdict.gap.as_micros() > 0), &|| builder.of_gap());
    all
}

/// Trace records from which a chain is built.
struct Explanation {
    records: Vec<RecordId>,
    /// Act that the chain explains. The causal past ends here.
    act: Option<RecordId>,
    /// Record of the act's result at the store.
    outcome: Option<RecordId>,
}

struct ChainBuilder<'p> {
    run: &'p Run,
    assessor: Assessor<'p>,
    facts: &'p Facts,
    topology: &'p Topology,
}

impl ChainBuilder<'_> {
    fn chain(&self, case: &Explanation) -> Vec<Link> {
        let past = case.act.map(|act| (act, self.run.trace.past(act)));
        let actor = case.act.and_then(|act| Some(self.run.trace.get(act)?.process));
        let last = case.records.iter().filter_map(|record| Some(self.run.trace.get(*record)?.at)).max();
        // The end of a fault has the same record as its start.
        let is_over = |event: &Event| event.kind == EventKind::FaultEnded && Some(event.at) > last;
        let is_of_case = |event: &&Event| {
            event.record != RecordId::NONE && case.records.contains(&event.record) && !is_over(event)
        };
        let events = self.run.events.iter().filter(is_of_case);
        let known = |event: &Event| {
            let own = actor == Some(event.process) || Some(event.record) == case.outcome;
            // An entry expires later than the record in which it was stored.
            let is_instant = event.kind != EventKind::EntryExpired;
            past.as_ref().filter(|_| !own).map(|(act, past)| {
                is_instant && (event.record == *act || past.binary_search(&event.record).is_ok())
            })
        };
        events.map(|event| Link { event: event.n, observable: known(event) }).collect()
    }

    fn lease(&self, worker: ProcessId, grant: u64) -> Option<&Lease> {
        self.facts.leases.iter().find(|lease| lease.worker == worker && lease.grant == grant)
    }

    fn belief(&self, worker: ProcessId, grant: u64) -> Option<&Belief> {
        self.facts.beliefs.iter().find(|belief| belief.worker == worker && belief.grant == grant)
    }

    /// Returns the faults that affected a process, its host or its links between two instants.
    fn blocks(&self, process: ProcessId, from: SimTime, until: SimTime) -> impl Iterator<Item = &Block> {
        self.facts.blocks_at(process, self.topology.host_of(process), from, until)
    }

    /// Explains a write: how the worker came to send it, and which events happened in the meantime.
    fn of_write(&self, write: &Write) -> Explanation {
        let mut records = vec![write.record];
        let worker = write.worker;
        let lease = write.under.and_then(|grant| self.lease(worker, grant));
        let belief = write.under.and_then(|grant| self.belief(worker, grant));
        if let Some(lease) = lease {
            records.push(self.facts.acquired_in(lease));
            // Start with the last renewal before the write: older events do not matter.
            let renewed = lease.deadlines.iter().rfind(|deadline| deadline.set <= write.sent);
            records.extend(renewed.map(|deadline| deadline.record));
            let from = renewed.map_or(lease.granted, |deadline| deadline.set);
            records.extend(self.blocks(worker, from, write.at).map(|block| block.record));
            if lease.ended.is_some_and(|(at, _)| at <= write.at) {
                records.push(lease.end_record);
            }
            records.extend(deciding_clocks(self.facts, self.topology, lease, write.at));
            records.extend(self.store_records(write, from));
        }
        if let Some(belief) = belief {
            let put_off = |stop: &&Stop| stop.put_off.is_some() && stop.set <= write.sent;
            records.extend(belief.stops.iter().rfind(put_off).map(|stop| stop.record));
            if belief.ended.is_some_and(|(at, _)| at <= write.at) {
                records.push(belief.end_record);
            }
        }
        // A lock that was never granted starts with its holder's belief.
        records.extend(belief.filter(|_| lease.is_none()).map(|belief| belief.record));
        let granted = lease.map(|lease| (&lease.lock, lease.granted));
        if let Some((lock, since)) = granted.or(belief.map(|belief| (&belief.lock, belief.from))) {
            let newer = self.facts.leases.iter().position(|newer| {
                newer.lock == *lock
                    && newer.granted > since
                    && newer.granted <= write.at
                    && newer.worker != worker
            });
            if let Some(place) = newer {
                let newer = &self.facts.leases[place];
                records.push(self.facts.acquired_in(newer));
                records.extend(self.facts.measured_from(place).map(|incident| incident.record));
                let touched = self.facts.writes.iter().find(|touch| {
                    touch.store == write.store
                        && touch.worker == newer.worker
                        && touch.accepted
                        && touch.at <= write.at
                        && touch.at >= newer.granted
                });
                records.extend(touched.map(|touch| touch.record));
            }
        }
        records.extend(timestamp_clock(self.facts, self.topology, write));
        records.extend(self.raise_before(write).map(|raise| raise.record));
        records.extend(self.rejection_elsewhere(write).map(|rejected| rejected.record));
        let checked = self.facts.incidents.iter().rfind(|incident| {
            incident.process == worker
                && incident.at <= write.sent
                && matches!(incident.what, IncidentKind::Checked { passed: true, .. })
        });
        records.extend(checked.map(|incident| incident.record));
        let read = self.facts.incidents.iter().rfind(|incident| {
            incident.process == worker
                && incident.at <= write.sent
                && matches!(incident.what, IncidentKind::Read { from, .. } if from == write.store)
        });
        records.extend(read.map(|incident| incident.record));
        let sent = self
            .facts
            .sent_writes
            .iter()
            .rfind(|sent| (sent.worker, sent.at) == (worker, write.sent) && sent.record < write.record);
        records.extend(sent.map(|sent| sent.record));
        Explanation { records, act: self.sending(write), outcome: Some(write.record) }
    }

    /// Returns the accepted write of another worker that had set the store's fence to its value at
    /// the time of a write.
    fn raise_before(&self, write: &Write) -> Option<&Write> {
        let fence = write.fence.filter(|fence| write.stale && write.token.is_some_and(|own| own < *fence))?;
        self.facts.writes.iter().find(|raise| {
            raise.store == write.store
                && raise.worker != write.worker
                && raise.accepted
                && raise.at <= write.at
                && raise.token == Some(fence)
        })
    }

    /// Returns the earlier write that another store rejected because the worker's grant was old, if
    /// this store accepted the worker's write.
    fn rejection_elsewhere(&self, write: &Write) -> Option<&Write> {
        self.facts.writes.iter().find(|rejected| {
            write.stale
                && write.accepted
                && rejected.stale
                && !rejected.accepted
                && rejected.store != write.store
                && (rejected.worker, rejected.under) == (write.worker, write.under)
                && rejected.at <= write.at
        })
    }

    /// Returns records of what changed the store's check: faults, an expired fence or idempotency
    /// key, and sweepers that re-queued the job after the worker had claimed it.
    fn store_records(&self, write: &Write, from: SimTime) -> Vec<RecordId> {
        let fence_off = |block: &&Block| {
            self.topology.fault(block.fault).kind == FaultKind::FenceOff
                && block.until.is_none_or(|until| until >= write.at)
        };
        let mut records: Vec<RecordId> =
            self.blocks(write.store, from, write.at).map(|block| block.record).collect();
        records.extend(
            self.blocks(write.store, SimTime::ZERO, write.at).filter(fence_off).map(|block| block.record),
        );
        records.extend(self.facts.expired_before(write).map(|entry| entry.record));
        let is_between = |at: SimTime| at >= from && at <= write.at;
        let requeued = self.facts.writes.iter().any(|requeue| {
            requeue.store == write.store
                && requeue.kind == WriteKind::Requeue
                && requeue.accepted
                && is_between(requeue.at)
        });
        let sweeps = self.facts.sweeps.iter().filter(|sweep| {
            requeued
                && sweep.store == write.store
                && sweep.kind == SweepKind::OrphanConfirmed
                && is_between(sweep.at)
        });
        records.extend(sweeps.map(|sweep| sweep.record));
        records
    }

    /// Returns the record in which the worker decided to send a write.
    fn sending(&self, write: &Write) -> Option<RecordId> {
        let mut at = write.record;
        loop {
            let record = self.run.trace.get(at)?;
            if record.process == write.worker {
                return Some(at);
            }
            let earlier = [record.cause, record.previous].into_iter().filter(|id| id.index().is_some());
            // The store's decision was caused by the message, and the message by its sender.
            at = earlier
                .clone()
                .find(|id| self.run.trace.get(*id).is_some_and(|record| record.process == write.worker))
                .or_else(|| earlier.max())?;
        }
    }

    /// Explains a repeated write, together with the first write.
    fn of_double(&self, write: &Write) -> Explanation {
        let mut case = self.of_write(write);
        let first = self.facts.writes.iter().find(|first| {
            first.store == write.store && first.kind == write.kind && first.accepted && first.at < write.at
        });
        case.records.extend(first.map(|first| first.record));
        case
    }

    /// Explains the first two overlapping beliefs in one lock: how the second began while the first
    /// lasted.
    fn of_overlap(&self) -> Option<Explanation> {
        let (first, second) = first_overlap(self.facts)?;
        Some(self.of_beliefs(&self.facts.beliefs[first], &self.facts.beliefs[second]))
    }

    /// Explains the first time at which two workers worked at once, up to the stop of the earlier one.
    fn of_concurrent_work(&self) -> Option<Explanation> {
        let (first, second, at) = first_concurrent_work(&self.assessor.activity)?;
        let first = &self.facts.beliefs[first];
        let mut case = self.of_beliefs(first, &self.facts.beliefs[second]);
        if first.ended.is_some_and(|(ended, _)| ended <= at) {
            // The worker knew of its loss and went on.
            let mut later = self
                .facts
                .incidents
                .iter()
                .filter(|later| later.process == first.worker && later.record > first.record);
            let shutdown = later.clone().find(|later| matches!(later.what, IncidentKind::ShutsDown { .. }));
            let stop = later.find(|later| later.what.ends_pass());
            case.records.extend(shutdown.into_iter().chain(stop).map(|incident| incident.record));
            case.act = None;
        }
        Some(case)
    }

    fn of_beliefs(&self, first: &Belief, second: &Belief) -> Explanation {
        let mut records = vec![first.record, second.record, first.end_record];
        let until = first.ended.map_or(SimTime::NEVER, |(at, _)| at);
        let from = first.last_renewal().map_or(first.from, |stop| stop.set);
        records.extend(self.blocks(first.worker, from, until).map(|block| block.record));
        if let Some(lease) = self.facts.lease_of(first) {
            records.push(lease.end_record);
            let renewed = lease.deadlines.iter().rfind(|deadline| deadline.set <= second.from);
            records.extend(renewed.map(|deadline| deadline.record));
            records.extend(deciding_clocks(self.facts, self.topology, lease, until));
        }
        let read = second.lease.and_then(|place| self.facts.measured_from(place));
        records.extend(read.map(|incident| incident.record));
        let act = Some(first.end_record).filter(|record| record.index().is_some());
        Explanation { records, act, outcome: None }
    }

    /// Explains the first token that is not above all earlier ones, with the faults and new leaders
    /// between the two grants.
    fn of_regression(&self) -> Option<Explanation> {
        let (higher, lower) = regressions(self.facts, self.topology).next()?;
        let mut records = vec![self.facts.acquired_in(higher), self.facts.acquired_in(lower)];
        records.extend(self.server_records(higher.granted, lower.granted));
        Some(Explanation { records, act: None, outcome: None })
    }

    /// Explains the first grant that the service lost after its holder had learned of it.
    fn of_forgotten(&self) -> Option<Explanation> {
        let lease = self.assessor.forgotten_grant()?;
        let mut records = vec![self.facts.acquired_in(lease), lease.end_record];
        records.extend(self.server_records(lease.granted, lease.ended.map_or(SimTime::NEVER, |(at, _)| at)));
        Some(Explanation { records, act: None, outcome: None })
    }

    /// Returns records of faults at lock servers, of new leaders and of restored backups.
    fn server_records(&self, from: SimTime, until: SimTime) -> Vec<RecordId> {
        let is_server =
            |process: ProcessId| self.topology.members[process.index()].group == Group::LockService;
        let servers = self.topology.members.iter().filter(|member| is_server(member.process));
        let mut records: Vec<RecordId> = servers
            .flat_map(|member| self.blocks(member.process, from, until))
            .map(|block| block.record)
            .collect();
        let leader_terms = self
            .facts
            .leader_terms
            .iter()
            .filter(|leader_term| leader_term.from > from && leader_term.from <= until);
        records.extend(leader_terms.map(|leader_term| leader_term.record));
        let restored = self.facts.incidents.iter().filter(|incident| {
            incident.what == IncidentKind::Restored && incident.at >= from && incident.at <= until
        });
        records.extend(restored.map(|incident| incident.record));
        records
    }

    fn of_stale_read(&self) -> Option<Explanation> {
        let read = self
            .facts
            .incidents
            .iter()
            .find(|incident| matches!(incident.what, IncidentKind::Read { stale: true, .. }))?;
        let IncidentKind::Read { from, .. } = read.what else { return None };
        let mut records = vec![read.record];
        records.extend(self.blocks(from, SimTime::ZERO, read.at).map(|block| block.record));
        let leader_terms = self.facts.leader_terms.iter().filter(|leader_term| leader_term.from <= read.at);
        records.extend(leader_terms.map(|leader_term| leader_term.record));
        Some(Explanation { records, act: None, outcome: None })
    }

    /// Explains unfinished work: the last claim, and why each worker does nothing more.
    fn of_unfinished(&self) -> Option<Explanation> {
        let absences = &self.assessor.activity.absences;
        if let Some(missed) = self.assessor.activity.missed.first() {
            let from = missed.attempt.map_or(missed.due.min(missed.at), |(_, from)| from);
            let incidents = self.facts.incidents.iter().filter(|one| {
                let is_of_run = one.what.ends_pass() || matches!(one.what, IncidentKind::Starts { .. });
                is_of_run && missed.workers.contains(&one.process) && (from..=missed.at).contains(&one.at)
            });
            let faults = missed.workers.iter().flat_map(|worker| self.blocks(*worker, from, missed.at));
            let records = incidents.map(|one| one.record).chain(faults.map(|block| block.record)).collect();
            return Some(Explanation { records, act: None, outcome: None });
        }
        let store = unfinished_jobs(&self.assessor.activity).next()?.store;
        let jobs = self.topology.jobs.iter().filter(|job| job.store == store);
        let ends = jobs.filter_map(|job| absences.get(&job.worker)).flat_map(|end| [end.over, end.halted]);
        let claim = last_claim(self.facts, store).map(|claim| claim.record);
        Some(Explanation { records: ends.flatten().chain(claim).collect(), act: None, outcome: None })
    }

    /// Explains the longest time in which nobody worked under a wanted lock: why the previous lease ended, and which grant
    /// came next.
    fn of_gap(&self) -> Option<Explanation> {
        let (lock, from, _) = self.assessor.longest_idle_period()?;
        let place = self.facts.newest_lease(lock, from)?;
        let lease = &self.facts.leases[place];
        let next = self.facts.leases[place + 1..].iter().find(|next| next.lock == lease.lock);
        let (ended, _) = lease.ended?;
        let mut records = vec![self.facts.acquired_in(lease), lease.end_record];
        let renewed = lease.deadlines.last();
        records.extend(renewed.map(|deadline| deadline.record));
        let from = renewed.map_or(lease.granted, |deadline| deadline.set);
        records.extend(self.blocks(lease.worker, from, ended).map(|block| block.record));
        records.extend(next.map(|next| self.facts.acquired_in(next)));
        Some(Explanation { records, act: None, outcome: None })
    }
}
