//! Invariants of every run.

use std::collections::{BTreeMap, BTreeSet};

use actors::types::{Msg, Note, SimTypes};
use document::model::{EventKind, Lock, Scenario, Store, StoreKind};
use kernel::{Phase, ProcessId, Record, RecordId, RecordKind, SimTime};
use locks::postgres_advisory::{AdvisoryScope, Pooler};
use scenario::Run;
use scenario::facts::{Ending, Write, WriteKind};

use super::draw::RandomScenario;

/// Panics if an invariant is violated.
pub(crate) fn check(world: &RandomScenario, scenario: &Scenario, run: &Run) {
    trace_is_in_order(run);
    tale_is_in_order(run);
    locks(world, scenario, run);
    beliefs(scenario, run);
    fences(world, scenario, run);
    writes(run);
    faults_begin_once(run);
    if world.is_protected {
        assert_eq!(run.verdict.corrupting, 0, "after the fence was raised, no stale write may be accepted");
    }
}

fn trace_is_in_order(run: &Run) {
    let records = run.trace.records();
    assert!(records.iter().map(|record| record.at).is_sorted(), "records are sorted by time");
    let mut last: BTreeMap<ProcessId, RecordId> = BTreeMap::new();
    for (index, record) in records.iter().enumerate() {
        let id = RecordId(index as u32);
        assert!(record.cause.index().is_none_or(|cause| cause < index), "{index}: the cause must be earlier");
        if record.process != ProcessId::NONE {
            let previous = last.insert(record.process, id).unwrap_or(RecordId::NONE);
            assert_eq!(record.previous, previous, "{index}: previous record of the process");
        }
    }
}

fn tale_is_in_order(run: &Run) {
    let end = run.stopped_at.unwrap_or(run.horizon());
    assert!(run.events.is_sorted_by_key(|event| (event.at, event.record)), "events are sorted by time");
    for (index, event) in run.events.iter().enumerate() {
        assert_eq!(event.n as usize, index + 1);
        assert!(event.at <= end, "no event is after the end");
        // A fault that never started has no record.
        let never_started =
            event.kind == EventKind::FaultSkipped && event.record == RecordId::NONE && event.at == end;
        assert!(never_started || event.record.index().is_some_and(|id| id < run.trace.records().len()));
        assert!(!event.text.is_empty());
    }
    assert!(!run.headline.sentence.is_empty());
}

/// Leases in the lock service's record: one holder at a time. If the service guarantees it and
/// disks lose no data, tokens increase and no grant is lost.
fn locks(world: &RandomScenario, scenario: &Scenario, run: &Run) {
    let end = run.horizon();
    // With these services, a lease can be granted after its deadline: the claimer's clock can be
    // far behind, or the decisive deadline of the majority can pass because of a clock jump or
    // while the other servers answer.
    let by_other_clocks =
        matches!(scenario.lock, Lock::DynamodbItem(_) | Lock::Redlock(_) | Lock::Handover(_));
    let pooled = matches!(&scenario.lock, Lock::PostgresAdvisory(lock)
        if lock.pooler == Pooler::Transaction && lock.scope == AdvisoryScope::Session);
    for (index, lease) in run.facts.leases.iter().enumerate() {
        let until = lease.ended.map_or(end, |(at, _)| at);
        assert!(lease.granted <= until, "a lease ends after its grant");
        let bound = matches!(scenario.lock, Lock::PostgresAdvisory(_));
        assert_eq!(
            lease.deadlines.is_empty(),
            bound,
            "a grant has a deadline unless it is bound to a connection"
        );
        assert!(lease.deadlines.is_sorted_by_key(|deadline| deadline.set), "deadlines are set in order");
        assert!(by_other_clocks || lease.deadlines.iter().all(|deadline| deadline.until >= deadline.set));
        assert_eq!(lease.ended.is_some(), lease.end_record != RecordId::NONE);
        if !world.disks_are_durable {
            continue;
        }
        for other in run.facts.leases[index + 1..].iter().filter(|other| other.lock == lease.lock) {
            assert!(
                other.token > lease.token || lease.token.is_none() || !world.guarantees.tokens_increase,
                "grant {} after {} of {}",
                other.grant,
                lease.grant,
                lease.lock
            );
            // Handover: the old writer's lease and the next writer's wait are measured on different
            // clocks, and too short a wait overlaps. Pooled connections: PostgreSQL counts repeated
            // locks of a connection, whichever client asks.
            let shared = pooled || matches!(scenario.lock, Lock::Handover(_));
            assert!(
                other.granted >= until || shared,
                "{}: {} granted at {} while {} holds until {until}",
                lease.lock,
                other.grant,
                other.granted,
                lease.grant
            );
        }
        assert!(
            !world.guarantees.is_durable || !matches!(lease.ended, Some((_, Ending::Forgotten))),
            "lost without a loss of disk data: {} of {}",
            lease.grant,
            lease.lock
        );
    }
}

/// Each belief refers to an existing grant and starts after the grant. Without a lock service,
/// there are no grants.
fn beliefs(scenario: &Scenario, run: &Run) {
    for belief in &run.facts.beliefs {
        if matches!(scenario.lock, Lock::None(_)) {
            assert_eq!((run.facts.leases.len(), belief.token, belief.stops.len()), (0, None, 0));
            continue;
        }
        let lease = run.facts.lease_of(belief);
        let lease = lease.unwrap_or_else(|| panic!("no grant for {belief:?}"));
        assert!(belief.from >= lease.granted, "the belief starts before the grant: {belief:?}, {lease:?}");
        assert!(belief.ended.is_none_or(|(at, _)| at >= belief.from));
        assert!(
            belief.stops.iter().all(|stop| stop.sent <= stop.set),
            "a stop time counts from an earlier request"
        );
        assert!(belief.stops.is_sorted_by_key(|stop| stop.set));
    }
}

/// A fence without a lifetime never decreases, and rejects lower tokens if check and write are one
/// step.
fn fences(world: &RandomScenario, scenario: &Scenario, run: &Run) {
    for store in &scenario.store {
        let process = run.topology.process(&store.name).expect("the store has a process");
        let rows = run.facts.rows.iter().filter(|row| row.store == process);
        if world.disks_are_durable {
            assert!(
                rows.clone().map(|row| row.done).is_sorted(),
                "{}: the number of finished items decreased",
                store.name
            );
        }
        if world.disks_are_durable && store.durations().fence_ttl.is_none() {
            assert!(rows.map(|row| row.fence).is_sorted(), "{}: the fence decreased", store.name);
        }
        let decided = run.facts.writes.iter().filter(|write| write.store == process);
        for write in decided.filter(|write| write.kind != WriteKind::Requeue) {
            match store.kind() {
                StoreKind::Unfenced | StoreKind::ExternalApi => {
                    assert!(write.accepted, "a store without a check rejects nothing");
                }
                StoreKind::Sql if store.is_claimed_without_token() => {
                    assert_eq!(write.fence, None, "{write:?}");
                    // Row locks serialize transactions, and a rollback discards all writes.
                    assert!(!store.is_bound_to_connection() || write.duplicates == 0, "{write:?}");
                }
                StoreKind::FencedRow | StoreKind::Sql | StoreKind::Dynamodb => compared(store, write),
                _ => assert_eq!(write.fence, None, "{write:?}"),
            }
        }
    }
}

/// Checks the result of comparing a token with the fence.
fn compared(store: &Store, write: &Write) {
    let fence = write.fence.expect("the store has a fence");
    let in_one_step = store.durations().check_gap.is_none_or(|gap| gap.0 == kernel::Span::ZERO);
    match write.token {
        None => assert!(!write.accepted, "a fenced store rejects writes without a token"),
        Some(token) if token < fence => assert!(!write.accepted || !in_one_step, "{write:?}"),
        Some(token) if token > fence => assert!(write.accepted, "{write:?}"),
        Some(_) => assert_eq!(
            write.accepted,
            store.risks().iter().all(|risk| risk.key != "equal_token"),
            "{write:?}"
        ),
    }
}

/// Returns the records from `since` on that happened before `of`. The whole past of each write would take
/// quadratic time.
fn past_since(run: &Run, of: RecordId, since: SimTime) -> Vec<&Record<SimTypes>> {
    let (mut past, mut open) = (Vec::new(), BTreeSet::from([of]));
    while let Some(id) = open.pop_last() {
        if let Some(record) = run.trace.get(id).filter(|record| record.at >= since) {
            open.extend([record.cause, record.previous]);
            past.extend((id != of).then_some(record));
        }
    }
    past
}

/// Each write must have a causally earlier request of its worker.
fn writes(run: &Run) {
    for write in &run.facts.writes {
        assert!(write.sent <= write.at);
        assert!(
            !write.corrupting || (write.stale && write.accepted),
            "only accepted stale writes can corrupt"
        );
        let asked = past_since(run, write.record, write.sent).into_iter().any(|record| {
            let to_it = matches!(
                &record.what,
                RecordKind::Sent { to, msg: Msg::Store(stores::Msg::Request { .. } | stores::Msg::Journal(_)), .. }
                    if run.topology.store_at(*to) == write.store || run.topology.journal_of(*to).is_some_and(|(of, _)| of == write.store)
            );
            to_it && record.process == write.worker && record.at == write.sent
        });
        assert!(asked, "no request for {write:?}");
        let decided = run.trace.get(write.record).map(|record| &record.what);
        assert!(matches!(
            decided,
            Some(RecordKind::Noted(Note::Store(stores::Note::Decision(_) | stores::Note::Journal(_))))
        ));
    }
}

/// Each planned fault starts at most once, and ends after its start.
fn faults_begin_once(run: &Run) {
    let mut begun = vec![0_u32; run.topology.faults.len()];
    for record in run.trace.records() {
        if let RecordKind::Fault(fault_event) = &record.what
            && fault_event.phase != Phase::Ends
        {
            begun[usize::from(fault_event.fault.0)] += 1;
        }
    }
    assert!(begun.iter().all(|times| *times <= 1));
    for block in &run.facts.blocks {
        assert!(block.until.is_none_or(|until| until >= block.from));
        assert!(block.until.unwrap_or(SimTime::ZERO) <= run.horizon());
    }
}
