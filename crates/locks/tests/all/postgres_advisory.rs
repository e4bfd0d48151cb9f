//! PostgreSQL's advisory locks. Expected results follow `pg_try_advisory_lock` and related
//! functions, both directly and behind PgBouncer in transaction mode.

use kernel::{FailureMode, FaultAction, Keepalive, ProcessId, Target};
use locks::postgres_advisory::{AdvisoryScope, Config, Pool, Postgres, Protocol};
use locks::service::Durability;
use locks::{AnyService, ClientKind, Freed, Note, Policy, Wait};

use crate::common::service_script::check;
use crate::common::{Command, Harness, POLICY, Role, Run, isolate, ms, pause, s};

fn postgres(scope: AdvisoryScope, pool: Option<Pool>) -> AnyService {
    let keepalive = Keepalive { idle: s(10), interval: s(2), count: 3 };
    AnyService::PostgresAdvisory(Postgres::new(Config { scope, keepalive }, pool))
}

#[test]
fn a_lock_is_its_session_s_until_it_unlocks() {
    for scope in [AdvisoryScope::Session, AdvisoryScope::Transaction] {
        check(
            &postgres(scope, None),
            Durability::Never,
            "locked job           -> free
             try job a            -> granted
             try job b            -> taken
             try file b           -> granted
             ping job a           -> stands
             ping job b           -> gone
             wait 500s
             try job b            -> taken
             unlock job b         -> not its own
             locked job           -> held
             unlock job a         -> unlocked
             unlock job a         -> not its own
             try job b            -> granted",
        );
    }
}

#[test]
fn a_restart_frees_everything() {
    check(
        &postgres(AdvisoryScope::Session, None),
        Durability::Never,
        "try job a            -> granted
         wait 1s
         down 1s
         ping job a           -> gone
         unlock job a         -> not its own
         try job b            -> granted",
    );
}

/// The pool lends the last used connection first, so both clients get the same one, and the lock is
/// counted.
#[test]
fn behind_a_pool_two_have_the_lock_and_two_must_unlock() {
    check(
        &postgres(AdvisoryScope::Session, Some(Pool::new(2, s(360), s(600), false))),
        Durability::Never,
        "try job a            -> granted
         try job b            -> granted
         unlock job a         -> unlocked
         ping job a           -> stands
         locked job           -> held
         unlock job b         -> unlocked
         locked job           -> free",
    );
}

/// With `round_robin`, the unlock runs on another connection. The lock is freed when its connection
/// is recycled.
#[test]
fn behind_a_pool_an_unlock_on_another_connection_unlocks_nothing() {
    check(
        &postgres(AdvisoryScope::Session, Some(Pool::new(2, s(360), s(600), true))),
        Durability::Never,
        "try job a            -> granted
         unlock job a         -> not its own
         locked job           -> held
         wait 359s
         locked job           -> held
         wait 2s
         locked job           -> free",
    );
}

#[test]
fn behind_a_pool_a_transaction_keeps_its_connection() {
    for round_robin in [false, true] {
        check(
            &postgres(AdvisoryScope::Transaction, Some(Pool::new(2, s(360), s(600), round_robin))),
            Durability::Never,
            "try job a            -> granted
             try job b            -> taken
             try job b            -> taken
             unlock job b         -> not its own
             wait 500s
             unlock job a         -> unlocked
             try job b            -> granted",
        );
    }
}

const QUEUE: Policy = Policy { wait: Wait::Queue, renew_every: s(5), ..POLICY };

fn two(pool: Option<Pool>) -> (Harness, ProcessId, ProcessId) {
    let kind = ClientKind::Advisory(Protocol::default());
    let mut harness = Harness::of(1, &postgres(AdvisoryScope::Session, pool), Durability::Never, kind, ms(1));
    let a = harness.worker(QUEUE, &[(0, Command::Acquire)]);
    let b = harness.worker(QUEUE, &[(500, Command::Acquire)]);
    (harness, a, b)
}

fn dies(process: ProcessId, mode: FailureMode) -> FaultAction<Role> {
    FaultAction::Crash { target: Target::Process(process), mode }
}

/// Returns when a worker acquired the lock, in milliseconds. Advisory locks have no token.
fn held_from(run: &Run, worker: ProcessId) -> Option<u64> {
    let mut holds = run.notes().filter(|(_, by, note)| *by == worker && matches!(note, Note::Acquired(_)));
    holds.next().map(|(at, ..)| at)
}

fn since(harness: Harness, b: ProcessId) -> Option<u64> {
    held_from(&harness.run(60_000), b)
}

/// A's check at 5.002 is answered, and A's host has acknowledged the answer by 5.005. Then come 10
/// s of silence and three keepalive probes, 2 s apart.
#[test]
fn it_is_freed_when_the_server_learns_that_its_holder_is_gone() {
    let (mut harness, a, b) = two(None);
    harness.fault(7_000, None, dies(a, FailureMode::Refused));
    let run = harness.run(60_000);
    assert_eq!(held_from(&run, b), Some(7_002), "A's host closes the connection");
    assert_eq!(run.freed().first().copied(), Some((7_001, Freed::Disconnected)));

    let (mut harness, a, b) = two(None);
    harness.fault(7_000, None, dies(a, FailureMode::Silent));
    assert_eq!(since(harness, b), Some(21_006), "A's host is down");

    let (mut harness, a, b) = two(None);
    harness.fault(7_000, None, isolate(&[a]));
    assert_eq!(since(harness, b), Some(21_006), "A is partitioned");

    let (mut harness, a, b) = two(None);
    harness.fault(7_000, Some(50_000), pause(a));
    assert_eq!(since(harness, b), None, "A's host answers the keepalive");
}

/// Pool connections outlive the clients.
#[test]
fn behind_a_pool_a_death_frees_nothing() {
    let (mut harness, a, b) = two(Some(Pool::new(3, s(40), s(600), true)));
    harness.fault(7_000, None, dies(a, FailureMode::Refused));
    assert_eq!(since(harness, b), Some(40_001), "when the connection is recycled");
}

/// A queued client has a pending statement, which fails with its connection and is repeated on a
/// new one. A server that went down with its host has not closed the connection; the next message
/// on it shows that it is dead.
#[test]
fn who_stands_in_line_hears_of_a_restart_at_once() {
    for (mode, held) in [(FailureMode::Refused, 6_203), (FailureMode::Silent, 10_708)] {
        let (mut harness, _, b) = two(None);
        harness.fault(6_000, Some(6_150), dies(ProcessId(0), mode));
        assert_eq!(held_from(&harness.run(30_000), b), Some(held), "{mode:?}");
    }
}

/// Locks exist only in memory. The holder learns of the restart at its next check, and may act
/// until then.
#[test]
fn a_restart_lets_the_next_in_while_the_holder_still_believes() {
    let (mut harness, a, b) = two(None);
    harness.fault(6_000, Some(6_100), dies(ProcessId(0), FailureMode::Refused));
    let run = harness.run(30_000);
    assert!(held_from(&run, b).is_some_and(|at| at < 20_000), "{:?}", held_from(&run, b));
    assert!(run.losses(a).first().is_some_and(|(at, _)| *at > 10_000), "{:?}", run.losses(a));
}
