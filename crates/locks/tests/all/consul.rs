//! Consul: sessions and keys on the servers, and the client.

use kernel::ProcessId;
use locks::consul::{Behavior, Consul, ConsulToken, Entry, Protocol, Reply, Request};
use locks::{AnyReplica, ClientKind, EndReason, Freed, Note, Policy, Wait};

use crate::common::worlds::{self, FaultClass, Faults, RandomWorld};
use crate::common::{
    Command, Harness, N1, N2, N3, POLICY, Run, Setup, crash, delay, duplicate, isolate, mono, ms, partition,
    pause, s,
};

const TTL: u64 = 10_000;
/// Index of the first log entry; the initial snapshot takes index 1.
const FIRST: u64 = 2;

/// Creates a world in which the workers' sessions have this lock-delay.
fn lab_with(setup: &Setup, behavior: Behavior, lock_delay: u64) -> Harness {
    let kind = ClientKind::Consul(Protocol::new(behavior, ms(lock_delay)));
    setup.log(&AnyReplica::Consul(Consul::new(ConsulToken::LockIndex)), kind)
}
fn harness() -> Harness {
    lab_with(&Setup::default(), Behavior::Release, 15_000)
}

fn session_with(behavior: Behavior, lock_delay: u64) -> Request {
    Request::CreateSession { ttl: ms(TTL), behavior, lock_delay: ms(lock_delay), is_checked: false }
}
fn session() -> Request {
    session_with(Behavior::Release, 15_000)
}
fn renew(session: u64) -> Request {
    Request::Renew { session }
}
fn destroy(session: u64) -> Request {
    Request::DestroySession { session, expired: false }
}
fn acquire(session: u64) -> Request {
    Request::Acquire { key: "job".into(), session }
}
fn release(session: u64) -> Request {
    Request::Release { key: "job".into(), session }
}
fn get() -> Request {
    Request::Get { key: "job".into() }
}
fn watch() -> Request {
    Request::Watch { key: "job".into() }
}

fn state(run: &Run, server: ProcessId) -> &Consul {
    match run.member(server).service() {
        AnyReplica::Consul(consul) => consul,
        _ => panic!("expected a Consul server"),
    }
}
/// Returns the key. Asserts that all servers have the same state of it.
fn key(run: &Run) -> Option<Entry> {
    let keys: Vec<Option<Entry>> = [N1, N2, N3]
        .iter()
        .map(|server| state(run, *server).keys().next().map(|(_, entry)| *entry))
        .collect();
    assert_eq!((keys[0], keys[0]), (keys[1], keys[2]));
    keys[0]
}
fn answer(run: &Run, asker: ProcessId, id: u64) -> Option<Reply> {
    run.asker(asker).answer(id).map(|reply| match reply {
        locks::Reply::Consul(reply) => **reply,
        other => panic!("{other:?}"),
    })
}
/// Returns the LockIndex from the reply to an acquire request.
fn lock_index(run: &Run, asker: ProcessId, id: u64) -> u64 {
    match answer(run, asker, id) {
        Some(Reply::Acquired { token, .. }) => token.0,
        other => panic!("request {id}: {other:?}"),
    }
}

// --- Servers ---

#[test]
fn a_session_ends_twice_its_time_to_live_after_it_was_last_heard_of() {
    let mut harness = harness();
    let asker = harness.asker(vec![
        (0, N1, session()),
        (100, N1, acquire(FIRST)),
        (8_000, N1, renew(FIRST)),
        // Long after the TTL the session still exists.
        (27_000, N1, get()),
        (29_000, N1, get()),
    ]);
    let run = harness.run(40_000);
    assert_eq!(answer(&run, asker, 1), Some(Reply::Session { session: FIRST, ttl: s(10) }));
    assert_eq!(answer(&run, asker, 3), Some(Reply::Renewed(s(10))));
    assert_eq!(answer(&run, asker, 4), Some(Reply::Got(Some(locks::Token(1)))));
    assert_eq!(answer(&run, asker, 5), Some(Reply::Got(None)));
    // The renewal arrived at 8,001, and the proposal takes a round trip.
    assert_eq!(run.freed(), [(8_001 + 2 * TTL + 2, Freed::Expired)]);
}

#[test]
fn nobody_gets_a_key_for_the_lock_delay_after_a_sessions_end() {
    for behavior in [Behavior::Release, Behavior::Delete] {
        let mut harness = harness();
        let asker = harness.asker(vec![
            (0, N1, session_with(behavior, 15_000)),
            (10, N1, session()),
            (20, N1, acquire(FIRST)),
            (100, N1, destroy(FIRST)),
            (200, N1, acquire(FIRST + 1)),
            (200, N1, get()),
            (10_000, N1, renew(FIRST + 1)),
            (15_101, N1, acquire(FIRST + 1)), // Arrives at 15,102; the delay runs until 15,103.
            (15_103, N1, acquire(FIRST + 1)),
        ]);
        let run = harness.run(16_000);
        assert_eq!(answer(&run, asker, 4), Some(Reply::Destroyed));
        assert_eq!(answer(&run, asker, 5), Some(Reply::NotAcquired), "{behavior:?}");
        assert_eq!(answer(&run, asker, 6), Some(Reply::Got(None)), "no session holds the key");
        assert_eq!(answer(&run, asker, 8), Some(Reply::NotAcquired));
        let index = if behavior == Behavior::Release { 2 } else { 1 };
        assert_eq!(lock_index(&run, asker, 9), index, "{behavior:?}");
    }
}

#[test]
fn a_released_key_has_no_delay_and_neither_has_one_without() {
    let mut harness = harness();
    let asker = harness.asker(vec![
        (0, N1, session_with(Behavior::Release, 0)),
        (10, N1, session()),
        (20, N1, acquire(FIRST + 1)),
        (30, N1, release(FIRST)), // Held by another session.
        (40, N1, release(FIRST + 1)),
        (50, N1, acquire(FIRST)),
        (60, N1, destroy(FIRST)),
        (70, N1, acquire(FIRST + 1)),
    ]);
    let run = harness.run(1_000);
    assert_eq!(answer(&run, asker, 4), Some(Reply::Released(false)));
    assert_eq!(answer(&run, asker, 5), Some(Reply::Released(true)));
    assert_eq!(lock_index(&run, asker, 6), 2);
    assert_eq!(lock_index(&run, asker, 8), 3);
    assert!([N1, N2, N3].iter().all(|server| state(&run, *server).lock_delays().next().is_none()));
}

#[test]
fn the_lock_index_counts_acquisitions_and_the_modify_index_is_the_logs() {
    let mut harness = harness();
    let asker = harness.asker(vec![
        (0, N1, session()),       // 2
        (10, N1, session()),      // 3
        (20, N1, acquire(FIRST)), // 4
        (30, N1, acquire(FIRST)), // 5: same session again: no change
        (40, N1, acquire(3)),     // 6: rejected
        (50, N1, release(FIRST)), // 7
        (60, N1, acquire(3)),     // 8
        (70, N1, acquire(77)),    // no such session
    ]);
    let run = harness.run(1_000);
    assert_eq!((lock_index(&run, asker, 3), lock_index(&run, asker, 4)), (1, 1));
    assert_eq!(answer(&run, asker, 5), Some(Reply::NotAcquired));
    assert_eq!(lock_index(&run, asker, 7), 2);
    assert_eq!(answer(&run, asker, 8), Some(Reply::NoSession));
    assert_eq!(run.granted(), [(23, 1), (63, 2)]);
    let entry = key(&run).unwrap();
    assert_eq!((entry.session, entry.lock_index, entry.modify_index, entry.grant.0), (Some(3), 2, 8, 8));
}

#[test]
fn with_behavior_delete_the_lock_index_begins_again() {
    for (behavior, second) in [(Behavior::Delete, 1), (Behavior::Release, 2)] {
        let mut harness = harness();
        let asker = harness.asker(vec![
            (0, N1, session_with(behavior, 0)),
            (10, N1, acquire(FIRST)),
            (20, N1, destroy(FIRST)),
            (30, N1, session()),
            (40, N1, acquire(5)),
        ]);
        let run = harness.run(1_000);
        assert_eq!((lock_index(&run, asker, 2), lock_index(&run, asker, 5)), (1, second));
    }
}

#[test]
fn a_renewal_never_touches_the_log() {
    let mut harness = harness();
    let asker = harness.asker(vec![
        (0, N1, session()),
        (100, N1, renew(FIRST)),
        (200, N2, renew(FIRST)),
        (300, N3, renew(9)),
    ]);
    let mut run = harness.begin();
    run.until(50);
    let before = run.member(N1).raft().last_index();
    run.until(1_000);
    assert_eq!(run.member(N1).raft().last_index(), before);
    assert_eq!(answer(&run, asker, 2), Some(Reply::Renewed(s(10))));
    assert_eq!(answer(&run, asker, 3), Some(Reply::Renewed(s(10))), "forwarded by a follower");
    assert_eq!(run.asker(asker).answered_at(3), Some(mono(204)));
    assert_eq!(answer(&run, asker, 4), Some(Reply::NoSession));
}

#[test]
fn a_blocking_query_is_answered_when_the_key_changes() {
    let mut harness = harness();
    let asker = harness.asker(vec![
        (0, N1, session()),
        (10, N1, acquire(FIRST)),
        (20, N2, watch()),
        (500, N1, release(FIRST)),
        (600, N2, watch()),
    ]);
    let run = harness.run(1_000);
    // Forwarded to the leader, and notified through the follower. The last watch finds the key
    // free.
    assert_eq!(run.asker(asker).told(), [(3, 505), (5, 604)]);
}

// --- Faults ---

#[test]
fn a_new_leader_lets_every_session_run_twice_its_time_from_now() {
    let mut harness = harness();
    let asker = harness.asker(vec![(0, N1, session()), (10, N1, acquire(FIRST)), (60_000, N2, get())]);
    harness.fault(15_000, None, crash(N1));
    let run = harness.run(61_000);
    let took = run.took_over();
    let [_, (at, leader, until)] = &took[..] else { panic!("{took:?}") };
    assert!((15_900..18_000).contains(at), "{at}");
    assert_ne!(*leader, N1);
    assert_eq!(until, &[at + 2 * TTL]);
    assert_eq!(run.freed(), [(at + 2 * TTL + 2, Freed::Expired)]);
    assert_eq!(answer(&run, asker, 3), Some(Reply::Got(None)));
}

#[test]
fn a_renewal_that_races_the_end_is_answered_and_the_session_dies() {
    let mut harness = harness();
    let asker = harness.asker(vec![
        (0, N1, session()),
        (10, N1, acquire(FIRST)),
        // The timer fires at 20,003; the end is applied at 20,003 + 202.
        (20_100, N1, renew(FIRST)),
        (20_300, N1, renew(FIRST)),
    ]);
    harness.fault(19_000, None, delay(&[N1], &[N2, N3], ms(200)));
    let run = harness.run(25_000);
    assert_eq!(answer(&run, asker, 3), Some(Reply::Renewed(s(10))));
    assert_eq!(answer(&run, asker, 4), Some(Reply::NoSession));
    assert_eq!(run.freed(), [(20_003 + 202, Freed::Expired)]);
}

#[test]
fn the_delay_is_on_the_new_leader_as_well() {
    let mut harness = harness();
    let asker = harness.asker(vec![
        (0, N1, session()),
        (10, N1, session()),
        (20, N1, acquire(FIRST)),
        (100, N1, destroy(FIRST)),
        (5_000, N2, acquire(FIRST + 1)),
        (14_000, N2, acquire(FIRST + 1)),
        (15_200, N2, acquire(FIRST + 1)),
    ]);
    harness.fault(200, None, crash(N1));
    let run = harness.run(16_000);
    assert_eq!(run.took_over().len(), 2, "the test needs this precondition");
    assert_eq!(answer(&run, asker, 5), Some(Reply::NotAcquired));
    assert_eq!(answer(&run, asker, 6), Some(Reply::NotAcquired));
    assert_eq!(lock_index(&run, asker, 7), 2);
}

#[test]
fn a_delay_is_not_in_a_snapshot() {
    let setup = Setup { snapshot_every: 4, ..Setup::default() };
    let mut harness = lab_with(&setup, Behavior::Release, 15_000);
    let mut asks =
        vec![(0, N1, session()), (10, N1, session()), (20, N1, acquire(FIRST)), (100, N1, destroy(FIRST))];
    asks.extend((0..30).map(|k| (200 + 10 * k, N1, release(9))));
    asks.push((6_000, N1, acquire(FIRST + 1)));
    let asker = harness.asker(asks);
    for server in [N1, N2, N3] {
        harness.fault(1_000, Some(2_000), crash(server));
    }
    let run = harness.run(7_000);
    assert_eq!(lock_index(&run, asker, 35), 2, "all servers restarted from snapshots");
}

#[test]
fn servers_that_come_back_from_their_logs_set_the_delay_anew() {
    let mut harness = harness();
    let asker = harness.asker(vec![
        (0, N1, session()),
        (10, N1, session()),
        (20, N1, acquire(FIRST)),
        (100, N1, destroy(FIRST)),
        (16_500, N1, acquire(FIRST + 1)),
        (22_000, N1, acquire(FIRST + 1)),
    ]);
    for server in [N1, N2, N3] {
        harness.fault(3_000, Some(5_000), crash(server));
    }
    let run = harness.run(23_000);
    let took = run.took_over()[1].0;
    assert!((5_000..7_500).contains(&took), "{took}");
    assert_eq!(answer(&run, asker, 5), Some(Reply::NotAcquired), "15 s after the entry was applied again");
    assert_eq!(lock_index(&run, asker, 6), 2);
}

#[test]
fn a_server_that_is_cut_off_neither_grants_nor_ends() {
    let mut harness = harness();
    let asker = harness.asker(vec![
        (0, N1, session()),
        (600, N1, acquire(FIRST)),
        (700, N1, renew(FIRST)), // N1 still believes that it leads.
        (4_000, N1, renew(FIRST)),
        (4_000, N1, get()),
    ]);
    harness.fault(500, None, partition(&[N1], &[N2, N3]));
    let run = harness.run(5_000);
    assert_eq!(answer(&run, asker, 2), None);
    assert_eq!(answer(&run, asker, 3), Some(Reply::Renewed(s(10))));
    for id in [4, 5] {
        assert_eq!(run.asker(asker).answer(id), Some(&locks::Reply::NoLeader));
    }
    assert_eq!(run.granted(), []);
}

#[test]
fn what_a_connection_brings_twice_is_done_once() {
    let mut harness = harness();
    let asker = harness.asker(vec![(0, N2, session()), (10, N2, acquire(FIRST)), (20, N2, release(FIRST))]);
    harness.fault(0, None, duplicate(&[asker, N2], &[N1, N2]));
    let run = harness.run(1_000);
    assert!(answer(&run, asker, 2).is_some());
    assert_eq!(answer(&run, asker, 3), Some(Reply::Released(true)));
    assert_eq!(run.member(N1).raft().last_index(), FIRST + 2);
}

// --- Workers ---

const WORKER: Policy = Policy { margin: s(0), renew_every: s(5), ..POLICY };

#[test]
fn a_worker_that_gives_back_leaves_neither_delay_nor_session() {
    let mut harness = harness();
    let first = harness.worker(WORKER, &[(0, Command::Acquire), (2_000, Command::Release)]);
    let second = harness.worker(WORKER, &[(500, Command::Acquire)]);
    let mut run = harness.begin();
    run.until(5_000);
    assert_eq!(run.holds(first), [(8, 1)], "4 ms for the session, 4 ms for the key");
    assert_eq!(run.losses(first), [(2_000, EndReason::Released)]);
    assert_eq!(run.holds(second), [(2_008, 2)], "notified at 2,004");
    let sessions: Vec<u64> = state(&run, N1).session_deadlines().map(|(session, _)| session).collect();
    assert_eq!(sessions.len(), 1, "the first worker's session is closed: {sessions:?}");
}

#[test]
fn a_paused_holder_has_two_ttl_and_the_delay_before_anybody_else_holds() {
    let mut harness = harness();
    let first = harness.worker(WORKER, &[(0, Command::Acquire)]);
    let second = harness.worker(WORKER, &[(500, Command::Acquire)]);
    harness.fault(6_000, Some(60_000), pause(first));
    let run = harness.run(70_000);
    // Last renewed at 5,001: the session ends 20,002 ms later, and the key is available 15 s after
    // that.
    assert_eq!(run.freed()[0], (25_003, Freed::Expired));
    let (held, token) = run.holds(second)[0];
    assert_eq!(token, 2);
    assert!((40_003..45_010).contains(&held), "retries every 5 s: {held}");
    assert_eq!(run.losses(first), [(60_000, EndReason::StopTime)]);
}

#[test]
fn without_a_delay_the_next_one_holds_at_once() {
    let mut harness = lab_with(&Setup::default(), Behavior::Release, 0);
    let first = harness.worker(WORKER, &[(0, Command::Acquire)]);
    let second = harness.worker(WORKER, &[(500, Command::Acquire)]);
    harness.fault(6_000, Some(60_000), pause(first));
    let run = harness.run(61_000);
    assert_eq!(run.holds(second), [(25_008, 2)]);
    assert_eq!(run.count(second, |note| matches!(note, Note::Woken { .. })), 1);
}

#[test]
fn a_holder_that_is_cut_off_stops_after_one_ttl() {
    let mut harness = harness();
    let first = harness.worker(WORKER, &[(0, Command::Acquire)]);
    harness.fault(6_000, None, isolate(&[first]));
    let run = harness.run(40_000);
    assert_eq!(run.losses(first), [(15_000, EndReason::StopTime)]);
    assert_eq!(run.freed()[0].0, 25_003);
}

#[test]
fn a_holder_keeps_its_lock_over_a_change_of_leaders() {
    let mut harness = harness();
    let first = harness.worker(WORKER, &[(0, Command::Acquire)]);
    harness.fault(6_000, None, crash(N1));
    let run = harness.run(60_000);
    assert_eq!(run.losses(first), []);
    assert_eq!(run.freed(), []);
    assert_eq!(run.holds(first).len(), 1);
}

/// A worker that acquires again while its release is pending uses a new session.
#[test]
fn a_lock_that_is_wanted_again_while_it_is_given_back_is_taken_anew() {
    let mut harness = harness();
    let first = harness.worker(
        Policy { wait: Wait::Poll(s(1)), ..WORKER },
        &[(0, Command::Acquire), (2_000, Command::Release), (2_001, Command::Acquire)],
    );
    // Later messages overtake the release.
    harness.fault(1_999, Some(2_001), delay(&[first], &[N1], ms(300)));
    let run = harness.run(30_000);
    assert_eq!(run.freed(), [(2_303, Freed::Released)]);
    let holds = run.holds(first);
    assert_eq!(holds.len(), 2, "{holds:?}");
    assert!(holds[1].0 > 2_303 && holds[1].1 == 2, "{holds:?}");
    assert!(state(&run, N1).session_deadlines().all(|(_, until)| until > mono(30_000)));
}

// --- Random worlds ---

fn world(seed: u64) -> RandomWorld {
    let kept = |run: &Run, server| {
        let consul = state(run, server);
        let held = consul.keys().filter(|(_, entry)| entry.session.is_some()).count();
        (format!("{:?}", consul.keys().collect::<Vec<_>>()), held + consul.sessions().count())
    };
    worlds::replicated(seed, &Faults::Any(FaultClass::Loss), kept, |dice, _| {
        let lock_delay = ms(dice.pick([0, 500, 2_000]));
        // The LockIndex only increases while the key exists.
        let index = dice.pick([ConsulToken::LockIndex, ConsulToken::ModifyIndex]);
        let behavior = match index {
            ConsulToken::LockIndex => Behavior::Release,
            ConsulToken::ModifyIndex => dice.pick([Behavior::Release, Behavior::Delete]),
        };
        let protocol = Protocol::new(behavior, lock_delay);
        (AnyReplica::Consul(Consul::new(index)), ClientKind::Consul(protocol))
    })
}

#[test]
fn what_must_hold_of_a_consul_holds() {
    if let Some((worlds, total)) = worlds::check(300, world) {
        assert!(total.expired > worlds / 8 && total.acknowledged > 2 * worlds, "{total:?}");
    }
}

#[test]
fn a_world_is_played_twice_alike() {
    worlds::check_repeats(world);
}
