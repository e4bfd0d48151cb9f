//! Decides whether a run has settled: whether it has shown all consequences of its faults.

use document::model::{
    Client, FailureAction, Fault, FaultKind, GiveUp, Scenario, Step, Worker, longest_hold, writes_in,
};
use kernel::{ProcessId, SimTime, Span};

use super::Assessor;
use crate::facts::{Block, DeadlineBy, FaultTarget, IncidentKind, Loss, RowState, SentWrite, WriteKind};
use crate::verdict::{Activity, Hold};

/// Time after the last fault within which a store answers the requests that it still has.
pub(super) const BACKLOG: Span = Span::from_secs(10);

/// Reason for which a run has not settled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unsettled {
    /// The simulation spent its budget before the scenario's duration.
    TooManyEvents,
    /// A fault with an end has not ended.
    FaultLasts,
    /// A worker has not started.
    WorkerWaits,
    /// A write can still be on its way to its store.
    WriteUnderway,
    /// A worker still works under a lock that it has lost.
    StaleHolder,
    /// A holder has not renewed its lease since the last fault began, or will not renew it in time.
    LeaseRunsOut,
    /// A fault has not begun.
    FaultWaits,
    /// A worker has not come to the step that acquires its lock.
    LockNotRequested,
    /// The only worker on a schedule was due to start after it had lost its lock. Cron would have started
    /// a second process.
    StartLeftOut,
    /// The lease of a queue's only consumer has expired. Another consumer would have received the message.
    OnlyConsumer,
    /// A lease has expired, and the message will be delivered again, or a consumer has kept it for later.
    DeliveryWaits,
    /// A lease has expired, but the acknowledgement came before the next periodic check.
    BetweenChecks,
}

impl Unsettled {
    pub const ALL: [Self; 12] = [
        Self::TooManyEvents,
        Self::FaultLasts,
        Self::WorkerWaits,
        Self::WriteUnderway,
        Self::StaleHolder,
        Self::LeaseRunsOut,
        Self::FaultWaits,
        Self::LockNotRequested,
        Self::StartLeftOut,
        Self::OnlyConsumer,
        Self::DeliveryWaits,
        Self::BetweenChecks,
    ];

    /// Returns true if the run lacks a delivery of its message that a longer run would not have either.
    pub fn is_lasting(self) -> bool {
        matches!(self, Self::OnlyConsumer | Self::BetweenChecks)
    }
}

/// Worker or fault because of which a run has not settled.
pub enum Subject {
    Simulation,
    Worker(ProcessId),
    /// Index in the topology.
    Fault(usize),
}

impl Assessor<'_> {
    pub fn unsettled(&self) -> Option<(Unsettled, Subject)> {
        let Activity { facts, topology, end, holds, .. } = &self.activity;
        if self.is_cut_short {
            return Some((Unsettled::TooManyEvents, Subject::Simulation));
        }
        let mut lasting = facts.blocks.iter().filter(|block| block.until.is_none()).map(fault_of);
        if let Some(fault) = lasting.find(|fault| topology.faults[*fault].span.is_some()) {
            return Some((Unsettled::FaultLasts, Subject::Fault(fault)));
        }
        let mut workers = self.workers().filter(|(process, _)| !self.activity.is_final(*process));
        if let Some((process, _)) =
            workers.find(|(_, worker)| SimTime::ZERO + worker.start.unwrap_or_default().0 >= *end)
        {
            return Some((Unsettled::WorkerWaits, Subject::Worker(process)));
        }
        if let Some(write) = self.write_underway() {
            return Some((Unsettled::WriteUnderway, Subject::Worker(write.worker)));
        }
        // Attempts that fail in the same way for ever show nothing new.
        let of_holder =
            |hold: &Hold<'_>| Some((self.unsettled_hold(hold)?, Subject::Worker(hold.belief.worker)));
        if let Some(found) = holds.iter().find_map(of_holder).filter(|_| self.failed_attempts().is_none()) {
            return Some(found);
        }
        if let Some((process, _)) = self.workers().find(|(process, worker)| self.will_ask(*process, worker)) {
            return Some((Unsettled::LockNotRequested, Subject::Worker(process)));
        }
        if let Some(process) = self.start_left_out() {
            return Some((Unsettled::StartLeftOut, Subject::Worker(process)));
        }
        if let Some((why, process)) = self.unsettled_message() {
            return Some((why, Subject::Worker(process)));
        }
        let waits = |fault: &usize| facts.blocks.iter().all(|block| fault_of(block) != *fault);
        let can_begin = |fault: &usize| {
            let is_delayed = topology.faults[*fault].after.as_ref().is_none_or(|(_, plus)| {
                facts.incidents.iter().any(|last| last.what.ends_pass() && last.at + *plus > *end)
            });
            is_delayed || !self.workers().all(|(process, worker)| self.is_over(process, worker))
        };
        (0..topology.faults.len())
            .filter(waits)
            .find(can_begin)
            .map(|fault| (Unsettled::FaultWaits, Subject::Fault(fault)))
    }

    /// Returns the only worker on a schedule, if it has lost a lock in a run that outlasts the next start.
    fn start_left_out(&self) -> Option<ProcessId> {
        let Activity { facts, topology, holds, end, .. } = &self.activity;
        let &[process] = topology.scheduled.as_slice() else { return None };
        let every = self.worker(process)?.every?.0;
        let mut lost = holds.iter().filter(|hold| hold.belief.worker == process && hold.lost.is_some());
        let outlasts_start = |hold: &Hold<'_>| {
            let start = facts.incidents.iter().rfind(|start| {
                start.process == process
                    && start.record < hold.belief.record
                    && matches!(start.what, IncidentKind::Starts { .. })
            });
            start.is_some_and(|start| start.at + every < hold.until.unwrap_or(*end))
        };
        lost.any(outlasts_start).then_some(process)
    }

    /// Returns true if a worker is on its way to its first request for a lock. One that polls a row may never
    /// get that far.
    fn will_ask(&self, process: ProcessId, worker: &Worker) -> bool {
        !self.activity.is_final(process)
            && !worker.locks().is_empty()
            && !self.scenario.store.iter().any(|store| worker.takes(&store.name))
            && !self.activity.facts.lock_waits.iter().any(|wait| wait.worker == process)
    }

    /// Returns true if a worker can still send a write, or can lose, release or acquire a lock before `until`.
    pub(crate) fn may_act(&self, until: SimTime) -> bool {
        let Activity { facts, topology, holds, .. } = &self.activity;
        let may_write = |process: ProcessId, worker: &Worker| {
            let restarts =
                [worker.on_lock_loss, worker.on_rejected_write].contains(&Some(FailureAction::Restart));
            ((restarts || worker.every.is_some()) && topology.jobs.iter().any(|job| job.worker == process))
                || self.has_writes_left(process)
        };
        let keeps_lock = |process: ProcessId, worker: &Worker| {
            holds.iter().rfind(|hold| hold.belief.worker == process).is_some_and(|hold| {
                (hold.until.is_none() && hold.lost.is_none())
                    && hold.belief.from + longest_hold(worker.program.as_deref().unwrap_or_default()) >= until
                    && self.is_renewed(hold)
            })
        };
        let waits =
            |process| facts.lock_waits.iter().any(|wait| wait.worker == process && wait.until.is_none());
        self.workers().filter(|(process, worker)| !self.is_over(*process, worker)).any(|(process, worker)| {
            may_write(process, worker)
                || !(worker.locks().is_empty() || waits(process) || keeps_lock(process, worker))
        })
    }

    /// Returns true if all remaining workers wait for locks that finished holders renew for ever, because
    /// nothing disturbs them any more.
    pub(crate) fn is_blocked_for_ever(&self) -> bool {
        let Activity { facts, holds, .. } = &self.activity;
        let network = &self.scenario.network;
        let is_calm = network.loss.0.times == 0
            && network.jitter.0 == Span::ZERO
            && network.link.iter().all(|link| link.loss.is_none() && link.jitter.is_none())
            && facts.wrong_clocks.is_empty();
        let is_kept = |hold: &Hold<'_>| {
            // Two renewals since the last fault show that they come in time.
            let renewed = hold.belief.stops.iter().rev().filter(|stop| stop.put_off.is_none()).nth(2);
            (hold.until.is_none() && hold.lost.is_none())
                && self.writes_no_more(hold.belief.worker)
                && self.is_renewed(hold)
                && renewed.is_some_and(|stop| {
                    facts.blocks.iter().all(|block| block.until.is_some_and(|until| until < stop.set))
                })
        };
        let waits_in_vain = |process| {
            let wait = facts.lock_waits.iter().rfind(|wait| wait.worker == process && wait.until.is_none());
            wait.and_then(|wait| holds.iter().rfind(|hold| hold.belief.lock == wait.lock))
                .is_some_and(is_kept)
        };
        is_calm
            && self.workers().all(|(process, worker)| self.is_over(process, worker) || waits_in_vain(process))
    }

    pub(crate) fn workers(&self) -> impl Iterator<Item = (ProcessId, &Worker)> {
        self.activity.workers()
    }

    pub fn worker(&self, process: ProcessId) -> Option<&Worker> {
        self.activity.worker(process)
    }

    /// Returns true if a worker will do nothing more, or only polls for work that is done.
    pub(super) fn is_over(&self, process: ProcessId, worker: &Worker) -> bool {
        let Activity { facts, topology, .. } = &self.activity;
        let has_read_that_work_is_done = || {
            let store = topology.process(worker.program.as_ref()?.first()?.polled_store()?)?;
            let row = facts.rows.iter().rfind(|row| row.store == store)?;
            let is_read =
                |what: &IncidentKind| matches!(what, IncidentKind::Read { from, .. } if *from == store);
            let last = facts.incidents.iter().rfind(|last| last.process == process && is_read(&last.what))?;
            let has_begun = facts.lock_waits.iter().any(|wait| wait.worker == process)
                || facts.sent_writes.iter().any(|write| write.worker == process);
            Some(row.state == RowState::Done && !has_begun && last.at > row.at)
        };
        self.writes_no_more(process) || has_read_that_work_is_done() == Some(true)
    }

    /// Returns true if a worker has ended, or waits for ever: its store's answer is lost, and it never asks again.
    pub(super) fn writes_no_more(&self, process: ProcessId) -> bool {
        let Activity { facts, topology, holds, end, .. } = &self.activity;
        // Without renewals and a stop time, nothing tells a worker of a loss that is long past.
        let misses_loss = |worker: &Worker| {
            let client = Client::of(self.scenario, worker);
            let is_unnoticed = |hold: &Hold<'_>| {
                // A lease can run out without a record of its loss, if nobody else asks for the lock.
                let lost = hold
                    .lost
                    .map(|(lost, _)| lost)
                    .or_else(|| Some(facts.lease_of(hold.belief)?.end(*end)?.0));
                hold.belief.worker == process
                    && hold.belief.ended.is_none()
                    && lost.is_some_and(|lost| lost + BACKLOG < *end)
            };
            !client.renews && client.give_up == GiveUp::Never && holds.iter().any(is_unnoticed)
        };
        let is_patient = |worker: &Worker| {
            // Only the loss of its lock can end the wait, because a busy worker skips its scheduled starts.
            let goes_on = worker.every.is_some() || worker.on_lock_loss == Some(FailureAction::Restart);
            let starts_again = goes_on && !misses_loss(worker);
            !worker.repeats_writes() && !starts_again && worker.shutdown.is_none()
        };
        let is_long_over = |block: &Block| {
            topology.faults[fault_of(block)].kind != FaultKind::Delay
                && block.until.is_some_and(|until| until + BACKLOG < *end)
        };
        let waits_for_ever = || {
            facts.store_waits.iter().any(|wait| wait.worker == process && wait.until.is_none())
                && self.worker(process).is_some_and(is_patient)
                && facts.blocks.len() == topology.faults.len()
                && facts.blocks.iter().all(is_long_over)
        };
        self.activity.is_final(process) || waits_for_ever()
    }

    /// Returns false if the stores have decided as many different writes of the worker's current pass
    /// as these steps have.
    pub(super) fn has_undecided_steps(&self, process: ProcessId, lists: &[&Option<Vec<Step>>]) -> bool {
        let facts = self.activity.facts;
        let begun =
            facts.incidents.iter().rfind(|start| start.process == process && start.what.begins_pass());
        let decided = facts.writes.iter().filter(|write| {
            write.worker == process
                && write.part.is_none_or(|part| part.is_last)
                && begun.is_none_or(|start| write.sent > start.at)
        });
        let mut steps: Vec<(ProcessId, u64)> = decided
            .map(|write| match write.kind {
                WriteKind::Item { item, .. } => (write.store, 2 + u64::from(item)),
                kind => (write.store, u64::from(kind == WriteKind::Raise)),
            })
            .collect();
        kernel::order::by_key(&mut steps, |step| *step);
        steps.dedup();
        let writes = lists.iter().map(|steps| writes_in(steps.as_deref().unwrap_or_default()));
        (steps.len() as u64) < writes.fold(0, u64::saturating_add)
    }

    /// Returns true if a worker's program or shutdown has a write left, or if the worker can send one again.
    pub fn has_writes_left(&self, process: ProcessId) -> bool {
        let (facts, Some(worker)) = (self.activity.facts, self.worker(process)) else { return false };
        // A worker without an answer sends its last write again.
        let last = facts.sent_writes.iter().rfind(|write| write.worker == process);
        let may_resend = || {
            let timeout = worker.store_timeout();
            let woke = facts
                .incidents
                .iter()
                .rfind(|woke| woke.process == process && woke.what == IncidentKind::Woke);
            last.is_some_and(|last| {
                woke.map_or(last.at, |woke| woke.at.max(last.at)) + timeout.times(2) > self.activity.end
            })
        };
        self.has_undecided_steps(process, &[&worker.program, &worker.shutdown])
            || (!self.activity.is_final(process) && may_resend())
    }

    /// Returns a write that its store can still decide after the end. Leaves out the ordinary writes of a
    /// holder, which arrive before it sends them again.
    fn write_underway(&self) -> Option<&SentWrite> {
        let Activity { facts, topology, holds, end, .. } = &self.activity;
        let (usual, zero) = (usual_latency(self.scenario), Span::ZERO);
        let enabled: Vec<&Fault> = self.scenario.fault.iter().filter(|fault| fault.enabled()).collect();
        facts.sent_writes.iter().rfind(|write| {
            let host = topology.host_of(write.store);
            let extra = facts.blocks.iter().fold(zero, |sum, block| match enabled[fault_of(block)] {
                Fault::Delay(delay)
                    if (block.affects(write.store, host)
                        || topology.journal_of(write.store).is_some()
                        || topology.table == Some(write.store))
                        && block.from <= write.at + usual
                        && block.until.is_none_or(|until| write.at <= until) =>
                {
                    sum + delay.extra.0
                }
                _ => sum,
            });
            let is_decided = || {
                facts
                    .writes
                    .iter()
                    .rev()
                    .any(|decided| decided.worker == write.worker && decided.sent == write.at)
            };
            let is_ordinary = || {
                let hold = holds.iter().rfind(|hold| hold.belief.worker == write.worker);
                hold.is_some_and(|hold| {
                    hold.lost.is_none() && hold.until.is_none() && hold.belief.from <= write.at
                }) && self.worker(write.worker).is_some_and(|worker| extra < worker.store_timeout())
            };
            write.at + usual + extra > *end && !is_ordinary() && !is_decided()
        })
    }

    fn unsettled_hold(&self, hold: &Hold<'_>) -> Option<Unsettled> {
        let Activity { facts, .. } = &self.activity;
        let worker = hold.belief.worker;
        let is_in_jeopardy = matches!(hold.belief.ended, Some((_, Loss::Jeopardy)))
            && facts
                .beliefs
                .iter()
                .rfind(|last| last.worker == worker)
                .is_some_and(|last| last.record == hold.belief.record);
        if (hold.until.is_some() && !is_in_jeopardy) || self.writes_no_more(worker) {
            return None;
        }
        let has_stores = !self.scenario.store.is_empty();
        if (has_stores && !self.has_writes_left(worker)) || self.repeats_earlier_run(hold) {
            return None;
        }
        if hold.lost.is_none() && (hold.belief.ended.is_none() || is_in_jeopardy) {
            return (is_in_jeopardy || !self.is_renewed(hold)).then_some(Unsettled::LeaseRunsOut);
        }
        let has_successor = facts
            .beliefs
            .iter()
            .any(|next| next.lock == hold.belief.lock && next.record > hold.belief.record);
        let is_alone = !has_successor
            && self.workers().all(|(other, _)| other == worker || self.activity.is_final(other));
        let is_decided = if has_stores { self.is_shut_out(hold) } else { has_successor };
        (!is_alone && !is_decided).then_some(Unsettled::StaleHolder)
    }

    /// Returns true if a worker on a schedule has completed a run since the last fault without a loss, or three
    /// with one. Its current run will go the same way.
    fn repeats_earlier_run(&self, hold: &Hold<'_>) -> bool {
        let Activity { facts, topology, holds, .. } = &self.activity;
        let is_calm_from = |from| {
            facts.blocks.iter().all(|block| match block.until {
                Some(until) => until < from,
                None => block.from < from && topology.faults[fault_of(block)].kind.stops_processes(),
            })
        };
        let is_earlier = |other: &&Hold<'_>| {
            other.belief.worker == hold.belief.worker && other.belief.record < hold.belief.record
        };
        let calm =
            || holds.iter().rev().filter(is_earlier).take_while(|other| is_calm_from(other.belief.from));
        topology.scheduled.contains(&hold.belief.worker)
            && (calm().next().is_some_and(|last| last.lost.is_none() && hold.lost.is_none())
                || calm().nth(2).is_some())
    }

    /// Returns true if each store of a worker has rejected its latest write as stale, and will not forget why.
    fn is_shut_out(&self, hold: &Hold<'_>) -> bool {
        let Activity { facts, topology, .. } = &self.activity;
        let mut jobs = topology.jobs.iter().filter(|job| job.worker == hold.belief.worker);
        self.scenario.store.iter().all(|store| store.durations().fence_ttl.is_none())
            && jobs.all(|job| {
                let last =
                    facts.writes.iter().rfind(|write| (write.worker, write.store) == (job.worker, job.store));
                last.is_some_and(|last| last.stale && !last.accepted && last.under == Some(hold.belief.grant))
            })
    }

    /// Returns true if a holder leaves its connection unused for so long that the server closes it.
    fn can_become_idle(&self, process: ProcessId) -> bool {
        let (Some(connection), Some(worker)) = (self.scenario.lock.connection(), self.worker(process)) else {
            return false;
        };
        let Client { renew, renews, every, .. } = Client::of(self.scenario, worker);
        connection.idle_timeout.is_some_and(|idle| !renews || renew.max_duration.is_some() || every >= idle)
    }

    /// Returns true if a holder has renewed its lease since the last fault began, and will keep doing so.
    pub(super) fn is_renewed(&self, hold: &Hold<'_>) -> bool {
        let Activity { facts, topology, end, .. } = &self.activity;
        let (belief, blocks) =
            (hold.belief, || facts.blocks.iter().filter(|block| block.target != FaultTarget::NotFound));
        let Some(lease) = facts.lease_of(belief) else { return true };
        let by_holder =
            lease.deadlines.iter().rfind(|last| matches!(last.by, DeadlineBy::Grant | DeadlineBy::Renewal));
        let Some(deadline) = by_holder else {
            // The lock lasts as long as its connection or its heartbeats, or for ever.
            return (self.scenario.lock.never_expires() && self.scenario.lock.reaper().is_none())
                || (!self.can_become_idle(belief.worker)
                    && !blocks().any(|block| {
                        matches!(
                            topology.faults[fault_of(block)].kind,
                            FaultKind::Partition | FaultKind::PacketLoss
                        ) && block.until.is_none()
                            && block.affects(belief.worker, topology.host_of(belief.worker))
                    }));
        };
        let renew = self.worker(belief.worker).and_then(|worker| worker.renew.clone()).unwrap_or_default();
        let renewed = belief.last_renewal().map_or(deadline.set, |stop| stop.set.min(deadline.set));
        let failed = facts.incidents.iter().rfind(|failed| {
            failed.process == belief.worker && matches!(failed.what, IncidentKind::RenewalFailed { .. })
        });
        let work = self
            .worker(belief.worker)
            .and_then(|worker| worker.program.as_deref())
            .map_or(Span::ZERO, longest_hold);
        renew.automatic != Some(false)
            && renew.max_duration.is_none_or(|most| work < most.0 && blocks().next().is_none())
            && renew.every.is_none_or(|every| deadline.set + every.0 < deadline.until)
            && deadline.until > *end
            && failed.is_none_or(|failed| failed.at <= renewed)
            && blocks().all(|block| block.from <= renewed)
    }
}

/// Returns an upper bound of the time until a request is decided, if no fault delays it.
pub(super) fn usual_latency(scenario: &Scenario) -> Span {
    let network = &scenario.network;
    let links = network.link.iter().flat_map(|link| [link.delay, link.jitter]);
    let stores = scenario.store.iter().flat_map(|store| {
        let own = store.durations();
        [own.check_gap, own.write_time.map(|(_, time)| time), Some(store.disk_latency)]
    });
    let settings = links.chain(stores).chain([network.delay, Some(network.jitter)]).flatten();
    // A store can ask the lock service, which asks its replicas. The constant covers the defaults.
    settings.fold(Span::from_millis(10), |sum, time| sum + time.0).times(6)
}

fn fault_of(block: &Block) -> usize {
    usize::from(block.fault.0)
}
