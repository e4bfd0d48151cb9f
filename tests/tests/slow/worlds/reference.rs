//! Second implementation of the verdict, as simple as possible: it compares all pairs of facts, and
//! reads the requests to a store from the trace.

#![expect(clippy::wildcard_enum_match_arm, reason = "kept simple: only a few of many variants matter")]

use document::model::{FaultKind, Lock, items_in};
use std::collections::BTreeSet;

use actors::types::Note;
use kernel::{ProcessId, RecordKind, SimTime, Span};
use scenario::facts::{
    Belief, DeadlineBy, Ending, FaultTarget, IncidentKind, Lease, Loss, RowState, StoreWait, Write, WriteKind,
};
use scenario::{Run, Verdict};
use stores::Op;

/// Returns the verdict of a run.
pub(crate) fn verdict(run: &Run) -> Verdict {
    let facts = &run.facts;
    let by_workers = || facts.writes.iter().filter(|write| write.kind != WriteKind::Requeue);
    let count = |is_it: &dyn Fn(&Write) -> bool| by_workers().filter(|write| is_it(write)).count() as u64;
    let (gap, longest_takeover) = gaps(run);
    Verdict {
        overlap: overlap(run, &|worker, at| !is_gone(run, worker, at)),
        concurrent_holders: overlap(run, &|worker, at| is_active(run, worker, at)),
        stale_accepted: count(&|write| is_stale(run, write) && write.accepted),
        corrupting: count(&|write| write.accepted && is_corrupting(run, write) && !is_absorbed(run, write)),
        unlocked_accepted: count(&|write| write.accepted && is_unlocked(run, write)),
        stale_rejected: count(&|write| is_stale(run, write) && !write.accepted),
        valid_rejected: count(&|write| !write.accepted && is_rightful(run, write)),
        duplicates: by_workers().map(|write| duplicates(run, write)).sum(),
        token_regressions: regressions(run),
        lost_acks: facts.lost_writes + forgotten(run),
        stale_reads: count_moments(run, &|what| matches!(what, IncidentKind::Read { stale: true, .. })),
        gap,
        longest_takeover,
        spurious_losses: spurious_losses(run),
        unfinished: unfinished(run),
        concurrent_work: concurrent_work(run),
    }
}

fn count_moments(run: &Run, is_it: &dyn Fn(&IncidentKind) -> bool) -> u64 {
    run.facts.incidents.iter().filter(|incident| is_it(&incident.what)).count() as u64
}

fn lock_of<'a>(run: &'a Run, write: &Write) -> Option<&'a str> {
    run.topology.lock_of(write.store).map(|lock| &**lock)
}

/// Returns the index of the grant under which a worker wrote; if several have the same token, of
/// the last one.
fn grant_under(run: &Run, lock: &str, write: &Write) -> Option<usize> {
    let leases = &run.facts.leases;
    (0..leases.len()).rev().find(|&place| {
        let lease = &leases[place];
        lease.worker == write.worker
            && Some(lease.grant) == write.under
            && &*lease.lock == lock
            && lease.record < write.record
    })
}

/// Returns true if a newer grant of the lock existed when the store decided.
fn is_stale(run: &Run, write: &Write) -> bool {
    let Some(lock) = lock_of(run, write) else { return false };
    let Some(own) = grant_under(run, lock, write) else { return false };
    let newer = |lease: &Lease| &*lease.lock == lock && lease.record < write.record;
    let grant = &run.facts.leases[own];
    let has_ended = grant.ended.is_some() && grant.end_record < write.record;
    let is_received =
        |lease: &Lease| lease.beliefs.iter().any(|index| run.facts.beliefs[*index].record < write.record);
    let replaces_it = |lease: &Lease| lease.worker != write.worker || has_ended || is_received(lease);
    run.facts.leases[own + 1..].iter().any(|lease| newer(lease) && replaces_it(lease))
}

/// Returns true if other workers had the lock when the store decided, but not the writer.
fn is_unlocked(run: &Run, write: &Write) -> bool {
    let Some(lock) = lock_of(run, write) else { return false };
    let is_open = |lease: &&Lease| {
        &*lease.lock == lock
            && lease.record < write.record
            && (lease.ended.is_none() || lease.end_record > write.record)
    };
    let holders: BTreeSet<ProcessId> =
        run.facts.leases.iter().filter(is_open).map(|lease| lease.worker).collect();
    !is_stale(run, write) && !holders.is_empty() && !holders.contains(&write.worker)
}

/// Returns true if a holder of a newer grant had accessed the store before.
fn is_corrupting(run: &Run, write: &Write) -> bool {
    let Some(lock) = lock_of(run, write) else { return false };
    let Some(own) = grant_under(run, lock, write) else { return false };
    let newer: Vec<&Lease> =
        run.facts.leases[own + 1..].iter().filter(|lease| &*lease.lock == lock).collect();
    touches(run, write)
        .into_iter()
        .any(|(worker, under)| newer.iter().any(|lease| lease.worker == worker && Some(lease.grant) == under))
}

/// Returns true if the store has idempotency keys, and applied the write only once.
fn is_absorbed(run: &Run, write: &Write) -> bool {
    let store = run.scenario.store.iter().find(|store| store.name == run.name(write.store)).unwrap();
    store.kind().name() == "external-api"
        && store.durations().idempotency.is_some()
        && duplicates(run, write) == 0
}

/// Returns the workers that accessed the store before a write, with their grants.
fn touches(run: &Run, write: &Write) -> Vec<(kernel::ProcessId, Option<u64>)> {
    let mut touches = Vec::new();
    for record in &run.trace.records()[..write.record.index().expect("the write has a record")] {
        if record.process != write.store {
            continue;
        }
        let (worker, id) = match &record.what {
            RecordKind::Noted(Note::Store(stores::Note::Decision(decision)))
                if !matches!(decision.op, Op::Read | Op::Scan | Op::Requeue(_)) =>
            {
                (decision.from, decision.id)
            }
            RecordKind::Noted(Note::Store(
                stores::Note::Answered { to, id, .. } | stores::Note::Replayed { to, id, .. },
            )) => (*to, *id),
            _ => continue,
        };
        let asked = run.trace.records().iter().find_map(|asked| match &asked.what {
            RecordKind::Noted(Note::Worker(actors::WorkerNote::Requested { id: of, under, .. }))
                if *of == id && asked.process == worker =>
            {
                Some(*under)
            }
            _ => None,
        });
        touches.push((worker, asked.flatten().map(|grant| grant.0)));
    }
    touches
}

/// Returns true if the writer had the newest grant and the grant had not ended.
fn is_rightful(run: &Run, write: &Write) -> bool {
    let Some(lock) = lock_of(run, write) else { return false };
    let before = |lease: &&Lease| &*lease.lock == lock && lease.record < write.record;
    let Some(newest) = run.facts.leases.iter().rfind(before) else { return false };
    newest.worker == write.worker
        && Some(newest.grant) == write.under
        && newest.ended.is_none_or(|(at, _)| at > write.at)
}

/// Counts the effects of a write that an earlier write had applied. Compares them one by one, which
/// is fast enough for random scenarios.
fn duplicates(run: &Run, write: &Write) -> u64 {
    let Some(effects) = effects(run, write) else { return 0 };
    let earlier: BTreeSet<(u32, u32)> = run
        .facts
        .writes
        .iter()
        .filter(|other| other.store == write.store && other.record < write.record)
        .filter_map(|other| effects_applied(run, other))
        .flatten()
        .collect();
    if write.accepted { effects.filter(|effect| earlier.contains(effect)).count() as u64 } else { 0 }
}

fn effects_applied(run: &Run, write: &Write) -> Option<impl Iterator<Item = (u32, u32)> + use<>> {
    effects(run, write).filter(|_| write.accepted)
}

/// Returns the identities of a write's effects: the item and the index within the item. IDs are
/// identified by their timestamp instead of the item.
fn effects(run: &Run, write: &Write) -> Option<impl Iterator<Item = (u32, u32)> + use<>> {
    let WriteKind::Item { item, effects } = write.kind else { return None };
    let Some(RecordKind::Noted(Note::Store(stores::Note::Decision(decision)))) =
        run.trace.get(write.record).map(|record| &record.what)
    else {
        return None;
    };
    let makes_ids = matches!(run.topology.kind_of(write.store), Some(stores::Kind::IdGenerator(_)));
    let of = match decision.op.precondition() {
        Some(precondition) if makes_ids => precondition.version().0,
        Some(_) | None => item,
    };
    let first = write.part.map_or(0, |part| part.first);
    Some((first..first + effects).map(move |nth| (of, nth)))
}

fn regressions(run: &Run) -> u64 {
    let leases = &run.facts.leases;
    let regresses = |&place: &usize| {
        let lease = &leases[place];
        let same_lock =
            leases[..place].iter().filter(|other| other.lock == lease.lock && !other.beliefs.is_empty());
        let Some(highest) = same_lock.max_by_key(|other| other.token) else { return false };
        let is_same_term = highest.token == lease.token
            && highest.worker == lease.worker
            && matches!(run.scenario.lock, Lock::Raft(_));
        lease.token.is_some() && !lease.beliefs.is_empty() && highest.token >= lease.token && !is_same_term
    };
    (0..leases.len()).filter(regresses).count() as u64
}

fn forgotten(run: &Run) -> u64 {
    let is_it = |lease: &&Lease| {
        matches!(lease.ended, Some((_, Ending::Forgotten)))
            && run
                .facts
                .beliefs
                .iter()
                .any(|belief| belief.worker == lease.worker && belief.grant == lease.grant)
    };
    run.facts.leases.iter().filter(is_it).count() as u64
}

/// Returns all instants at which the state of a lock changes, sorted, including the start and the
/// end of the run.
fn instants(run: &Run) -> Vec<SimTime> {
    let facts = &run.facts;
    let mut instants = BTreeSet::from([SimTime::ZERO, run.horizon()]);
    for lease in &facts.leases {
        instants.extend([Some(lease.granted), lease.ended.map(|(at, _)| at)].into_iter().flatten());
    }
    for belief in &facts.beliefs {
        instants.extend([Some(belief.from), belief.ended.map(|(at, _)| at)].into_iter().flatten());
    }
    for lock_wait in &facts.lock_waits {
        instants.extend([Some(lock_wait.from), lock_wait.until].into_iter().flatten());
    }
    for block in &facts.blocks {
        instants.extend([Some(block.from), block.until].into_iter().flatten());
    }
    for wait in &facts.store_waits {
        instants.extend([Some(wait.from), wait.until].into_iter().flatten());
    }
    instants
        .extend(facts.writes.iter().filter(|write| write.unlocked).flat_map(|write| [write.sent, write.at]));
    instants.extend(facts.incidents.iter().map(|incident| incident.at));
    instants.into_iter().filter(|at| *at <= run.horizon()).collect()
}

fn locks(run: &Run) -> BTreeSet<String> {
    let facts = &run.facts;
    let named = facts.leases.iter().map(|lease| &lease.lock);
    let named = named.chain(facts.beliefs.iter().map(|belief| &belief.lock));
    named
        .chain(facts.lock_waits.iter().map(|lock_wait| &lock_wait.lock))
        .map(|lock| lock.to_string())
        .collect()
}

/// Returns true if the interval from `from` to `until` covers `stretch`.
fn covers(from: SimTime, until: Option<SimTime>, stretch: &[SimTime]) -> bool {
    from <= stretch[0] && until.is_none_or(|until| until >= stretch[1])
}

/// Returns true if a fault of this kind affects a process after an instant.
fn is_hit(run: &Run, process: ProcessId, at: SimTime, is_kind: &dyn Fn(FaultKind) -> bool) -> bool {
    run.facts.blocks.iter().any(|block| {
        let on_it = match &block.target {
            FaultTarget::Processes(processes) => processes.contains(&process),
            FaultTarget::Host(host) => *host == run.topology.host_of(process),
            _ => false,
        };
        on_it
            && is_kind(run.topology.faults[usize::from(block.fault.0)].kind)
            && block.from <= at
            && block.until.is_none_or(|until| until > at)
    })
}

/// Returns the last start or end of a worker's program up to an instant.
fn last_turn(run: &Run, worker: ProcessId, at: SimTime) -> Option<&IncidentKind> {
    let mut turns = run.facts.incidents.iter().filter(|incident| {
        incident.process == worker
            && incident.at <= at
            && matches!(
                incident.what,
                IncidentKind::Finished | IncidentKind::Stopped { .. } | IncidentKind::Restarted
            )
    });
    turns.next_back().map(|incident| &incident.what)
}

/// Returns true if a worker has crashed or its program is over.
fn is_gone(run: &Run, worker: ProcessId, at: SimTime) -> bool {
    is_hit(run, worker, at, &FaultKind::is_crash)
        || last_turn(run, worker, at).is_some_and(|turn| *turn != IncidentKind::Restarted)
}

fn is_active(run: &Run, worker: ProcessId, at: SimTime) -> bool {
    !is_gone(run, worker, at) && !is_hit(run, worker, at, &FaultKind::stops_processes)
}

/// Returns the workers that believe that they hold a lock.
fn holders(run: &Run, lock: &str, stretch: &[SimTime]) -> BTreeSet<ProcessId> {
    let believes = |belief: &&Belief| {
        *belief.lock == *lock && covers(belief.from, belief.ended.map(|(at, _)| at), stretch)
    };
    run.facts.beliefs.iter().filter(believes).map(|belief| belief.worker).collect()
}

/// Returns the time in which at least two holders of a lock count.
fn overlap(run: &Run, counts: &dyn Fn(ProcessId, SimTime) -> bool) -> Span {
    let mut sum = Span::ZERO;
    for lock in locks(run) {
        for stretch in instants(run).windows(2) {
            let holders = holders(run, &lock, stretch);
            if holders.into_iter().filter(|holder| counts(*holder, stretch[0])).count() > 1 {
                sum += stretch[1].since(stretch[0]);
            }
        }
    }
    sum
}

/// Returns the time in which two running workers hold a lock, or go on after they have lost it, or write
/// without it.
fn concurrent_work(run: &Run) -> Span {
    let goes_on = |belief: &Belief, at: SimTime| {
        let Some((lost, why)) = belief.ended.filter(|(lost, _)| *lost <= at) else {
            return belief.from <= at;
        };
        let has_left = run.facts.incidents.iter().any(|turn| {
            matches!(turn.what, IncidentKind::Restarts { .. } | IncidentKind::Restarted)
                && turn.process == belief.worker
                && (lost..=at).contains(&turn.at)
        });
        let has_asked = run.facts.lock_waits.iter().any(|wait| {
            wait.worker == belief.worker && wait.lock == belief.lock && (lost..=at).contains(&wait.from)
        });
        !matches!(why, Loss::Released | Loss::Jeopardy | Loss::Expired) && !has_left && !has_asked
    };
    let is_unlocked = |write: &Write| write.unlocked && write.accepted && write.kind != WriteKind::Requeue;
    // True if work at this instant belongs to a write without the lock: it follows the latest sign of a beginning.
    let leads_to = |write: &Write, at: SimTime| {
        if !is_unlocked(write) || write.at <= at {
            return false;
        }
        let starts = run.facts.incidents.iter().filter(|start| {
            use IncidentKind::{Restarted, Restarts, ShutsDown, Starts};
            start.process == write.worker
                && matches!(start.what, ShutsDown { .. } | Starts { .. } | Restarts { .. } | Restarted)
        });
        let earlier = run.facts.writes.iter().filter(|other| {
            is_unlocked(other) && other.worker == write.worker && other.record < write.record
        });
        let beliefs = run.facts.beliefs.iter().filter(|belief| {
            belief.worker == write.worker && run.topology.lock_of(write.store) == Some(&belief.lock)
        });
        let ends = beliefs.filter_map(|belief| belief.ended).map(|(at, _)| at);
        let signs = starts.map(|start| start.at).chain(earlier.map(|other| other.sent)).chain(ends);
        signs.filter(|sign| *sign <= write.sent).max().unwrap_or(write.sent) <= at
    };
    let mut sum = Span::ZERO;
    for lock in locks(run) {
        for stretch in instants(run).windows(2) {
            let working = run.facts.beliefs.iter().filter(|belief| {
                *belief.lock == *lock
                    && goes_on(belief, stretch[0])
                    && is_active(run, belief.worker, stretch[0])
            });
            let unlocked = run.facts.writes.iter().filter(|write| {
                run.topology.lock_of(write.store).is_some_and(|of| **of == *lock)
                    && leads_to(write, stretch[0])
                    && is_active(run, write.worker, stretch[0])
            });
            let workers = working.map(|belief| belief.worker).chain(unlocked.map(|write| write.worker));
            if workers.collect::<BTreeSet<_>>().len() > 1 {
                sum += stretch[1].since(stretch[0]);
            }
        }
    }
    sum
}

/// Returns the total and the longest time in which a worker waited for a lock and no holder was
/// active.
fn gaps(run: &Run) -> (Span, Span) {
    let (mut sum, mut longest) = (Span::ZERO, Span::ZERO);
    for lock in locks(run) {
        let mut piece = Span::ZERO;
        for stretch in instants(run).windows(2) {
            let works_in_no_time = run.facts.beliefs.iter().any(|belief| {
                let is_at_once = |write: &Write| {
                    (write.worker, write.at) == (belief.worker, belief.from) && write.record > belief.record
                };
                *belief.lock == *lock
                    && belief.from == stretch[0]
                    && run.facts.writes.iter().any(|write| write.accepted && is_at_once(write))
            });
            if works_in_no_time {
                piece = Span::ZERO;
            }
            let holders = holders(run, &lock, stretch);
            let is_wanted = run.facts.lock_waits.iter().any(|lock_wait| {
                *lock_wait.lock == *lock
                    && covers(lock_wait.from, lock_wait.until, stretch)
                    && !is_gone(run, lock_wait.worker, stretch[0])
            });
            let is_blocked = |holder| {
                let for_store =
                    |wait: &StoreWait| wait.worker == holder && covers(wait.from, wait.until, stretch);
                let is_left_over = run.facts.leftover_holds.iter().any(|hold| {
                    let belief = &run.facts.beliefs[hold.belief];
                    (belief.worker, &*belief.lock) == (holder, &*lock)
                        && covers(hold.from, hold.until, stretch)
                        && covers(belief.from, belief.ended.map(|(at, _)| at), stretch)
                });
                let waits_for_itself = run.facts.lock_waits.iter().any(|wait| {
                    wait.is_for_own_lock
                        && (wait.worker, &*wait.lock) == (holder, &*lock)
                        && covers(wait.from, wait.until, stretch)
                });
                is_left_over
                    || waits_for_itself
                    || run.facts.store_waits.iter().any(for_store)
                    || run.facts.lock_waits.iter().any(|wait| {
                        wait.worker == holder
                            && *wait.lock != *lock
                            && covers(wait.from, wait.until, stretch)
                            && wait.until.unwrap_or(run.horizon()).since(wait.from) > Span::from_secs(1)
                    })
            };
            if is_wanted
                && !holders
                    .into_iter()
                    .any(|holder| is_active(run, holder, stretch[0]) && !is_blocked(holder))
            {
                sum += stretch[1].since(stretch[0]);
                piece += stretch[1].since(stretch[0]);
            } else {
                piece = Span::ZERO;
            }
            longest = longest.max(piece);
        }
    }
    (sum, longest)
}

fn spurious_losses(run: &Run) -> u64 {
    let is_it = |belief: &&Belief| {
        let until = match (belief.ended, run.facts.lease_of(belief).and_then(|lease| lease.ended)) {
            (Some((until, Loss::StopTime | Loss::LeaseGone | Loss::RenewalFailed)), _) => until,
            (told, Some((until, how)))
                if how != Ending::Released
                    && told.is_none_or(|(at, _)| until < at)
                    && !is_gone(run, belief.worker, until) =>
            {
                until
            }
            _ => return false,
        };
        let since = belief.stops.last().map_or(belief.from, |stop| stop.set);
        let host = run.topology.members[belief.worker.index()].host;
        !run.facts.blocks.iter().any(|block| {
            let on_it = match &block.target {
                FaultTarget::Processes(processes) => processes.contains(&belief.worker),
                FaultTarget::Host(target) => *target == host,
                FaultTarget::Links(links) => links.iter().any(|(from, to)| [*from, *to].contains(&host)),
                FaultTarget::NotFound => false,
            };
            on_it && block.from <= until && block.until.is_none_or(|end| end >= since)
        })
    };
    run.facts.beliefs.iter().filter(is_it).count() as u64
}

/// Counts the items that no worker will write, and the jobs that no worker will finish.
fn unfinished(run: &Run) -> u64 {
    let (facts, topology) = (&run.facts, &run.topology);
    let end = run.horizon();
    let never_returns = |process: ProcessId| {
        let blocks = facts.blocks.iter().filter(|block| block.until.is_none());
        let faults = blocks.filter(|block| {
            matches!(&block.target, FaultTarget::Processes(processes) if processes.contains(&process))
                || matches!(block.target, FaultTarget::Host(host) if host == topology.host_of(process))
        });
        let mut faults = faults.map(|block| &topology.faults[usize::from(block.fault.0)]);
        faults.any(|fault| fault.kind.stops_processes() && fault.span.is_none())
    };
    let is_over = |worker: ProcessId| {
        let ended = last_turn(run, worker, end).is_some_and(|turn| *turn != IncidentKind::Restarted);
        never_returns(worker) || (ended && !is_hit(run, worker, end, &FaultKind::is_crash))
    };
    let is_stuck = |worker: ProcessId| {
        facts.lock_waits.iter().any(|wait| {
            wait.worker == worker
                && wait.until.is_none()
                && facts.leases.iter().any(|lease| {
                    let client = topology.sidecar_of(lease.worker).unwrap_or(lease.worker);
                    let is_renewed = lease.deadlines.iter().any(|one| one.by == DeadlineBy::Renewal)
                        && lease.beliefs.iter().any(|index| facts.beliefs[*index].ended.is_none());
                    let expires = lease
                        .deadlines
                        .last()
                        .is_some_and(|last| last.until.since(last.set) < document::limits::DURATION_MAX);
                    lease.lock == wait.lock
                        && (is_renewed || !expires)
                        && lease.ended.is_none()
                        && is_over(lease.worker)
                        && !never_returns(client)
                })
        })
    };
    let mut unfinished = 0;
    for (store, _) in &topology.stores {
        let jobs: Vec<_> = topology.jobs.iter().filter(|job| job.store == *store).collect();
        let Some(items) = jobs.iter().map(|job| job.items).max() else { continue };
        let row = facts.rows.iter().rfind(|row| row.store == *store);
        let (state, done) = row.map_or((RowState::Queued, 0), |row| (row.state, row.done));
        let is_abandoned = state == RowState::Running && is_claim_abandoned(run, *store, is_over);
        let is_continued = jobs.iter().any(|job| {
            let is_blocked = job.needs_queued_row && is_abandoned;
            !is_over(job.worker) && !is_stuck(job.worker) && !is_blocked
        });
        let is_left = done < items || (state != RowState::Done && jobs.iter().any(|job| job.finishes));
        let fails_again = || {
            let mut longer = run.scenario.clone();
            longer.duration.0 = longer.duration.0.times(3);
            let later = scenario::simulate(&longer).facts.rows;
            later.iter().all(|row| row.store != *store || row.done <= done)
        };
        // A longer run must confirm that every attempt fails.
        let lock = topology.lock_of(*store);
        let ended = facts
            .beliefs
            .iter()
            .rev()
            .filter(|belief| Some(&belief.lock) == lock)
            .filter_map(|belief| belief.ended);
        let losses = ended.take_while(|(_, why)| !matches!(why, Loss::Released | Loss::Crashed)).count();
        let is_in_vain = losses >= 3 && run.headline.availability.contains("times in a row") && fails_again();
        let is_dropped = is_abandoned && items == 0 && !is_written_and_released(run, *store);
        if (!is_continued || is_in_vain) && (is_dropped || is_left || (is_in_vain && done == 0)) {
            unfinished += u64::from(items.saturating_sub(done).max(1));
        }
    }
    unfinished
}

/// Returns true if, among the holders that have claimed a store's row, the newest has released the lock, and has written as
/// many items since its grant as its program has.
fn is_written_and_released(run: &Run, store: ProcessId) -> bool {
    let mut is_complete = false;
    for belief in run.facts.beliefs.iter().filter(|it| Some(&it.lock) == run.topology.lock_of(store)) {
        let accepted = run.facts.writes.iter().filter(|it| it.store == store && it.accepted);
        let own: Vec<_> = accepted.filter(|it| it.worker == belief.worker).collect();
        if own.iter().all(|it| it.kind != WriteKind::Raise || it.under != Some(belief.grant)) {
            continue;
        }
        let whole = own.iter().filter(|it| it.sent >= belief.from && it.part.is_none_or(|part| part.is_last));
        let items: BTreeSet<u32> = whole
            .filter_map(|it| if let WriteKind::Item { item, .. } = it.kind { Some(item) } else { None })
            .collect();
        let worker = run.scenario.worker.iter().find(|it| it.name == run.name(belief.worker)).unwrap();
        let planned = items_in(worker.program.as_deref().unwrap(), run.name(store));
        is_complete = belief.ended.is_some_and(|(_, why)| why == Loss::Released)
            && items.len() >= planned.max(1) as usize;
    }
    is_complete
}

/// Replays claims and incidents in the order of the trace. Returns true if the program that holds the last
/// claim of a store's row will not reach its end.
fn is_claim_abandoned(run: &Run, store: ProcessId, is_over: impl Fn(ProcessId) -> bool) -> bool {
    let claims =
        run.facts.writes.iter().filter(|it| it.store == store && it.accepted && it.kind == WriteKind::Raise);
    let mut history: Vec<_> =
        run.facts.incidents.iter().map(|it| (it.record, it.process, Some(&it.what))).collect();
    history.extend(claims.map(|claim| (claim.record, claim.worker, None)));
    history.sort_by_key(|(record, ..)| *record);
    let (mut working, mut has_left) = (None, false);
    for (_, process, incident) in history {
        (working, has_left) = match incident {
            None => (Some(process), false),
            Some(_) if working != Some(process) => continue,
            Some(IncidentKind::Finished) => (None, false),
            Some(IncidentKind::Stopped { .. } | IncidentKind::Restarts { .. } | IncidentKind::Restarted) => {
                (None, true)
            }
            Some(_) => continue,
        };
    }
    has_left || working.is_some_and(is_over)
}
