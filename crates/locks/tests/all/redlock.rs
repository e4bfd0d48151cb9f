//! Redlock: several independent Redis servers.

use kernel::{ProcessId, Span};
use locks::service::Durability;
use locks::{
    AnyService, ClockReading, EndReason, Freed, Note, Policy, Request, Token, Wait, claim, redis, redlock,
};

use crate::common::{
    Command, Harness, POLICY, Run, crash, delay, isolate, mono, ms, partition, partition_one_way, pause, s,
    stop_mono, vanish, wall_step,
};

/// Lease of 10 s without a margin. The algorithm itself subtracts 1% and 2 ms for clock drift.
const REDLOCK: Policy = Policy { margin: Span::ZERO, wait: Wait::Poll(ms(200)), ..POLICY };
const DRIFT: u64 = 102;

fn lab_of(servers: u16, durability: Durability) -> Harness {
    let service = AnyService::Redis(redis::Redis::new(false, Token(0)));
    let protocol = redlock::Protocol::new(
        servers.into(),
        locks::majority(servers.into()),
        redlock::default_drift(REDLOCK.ttl),
    );
    Harness::of(servers, &service, durability, locks::ClientKind::Redlock(protocol), ms(1))
}
fn five() -> Harness {
    lab_of(5, Durability::Never)
}
fn acquire(harness: &mut Harness, from: u64) -> ProcessId {
    harness.worker(REDLOCK, &[(from, Command::Acquire)])
}
fn n(number: u16) -> ProcessId {
    ProcessId(number - 1)
}
/// Returns the number of servers that have a key.
fn keys(run: &Run, servers: u16) -> usize {
    let has_key = |server: &u16| match run.service(ProcessId(*server)) {
        AnyService::Redis(redis) => redis.keys().iter().count() > 0,
        other => panic!("{other:?} is not a Redis server"),
    };
    (0..servers).filter(has_key).count()
}
/// Returns when, and to which servers, a process sent a delete.
fn deletes(run: &Run, by: ProcessId) -> Vec<(u64, u16)> {
    let is_it = |request: &Request| matches!(request, Request::Claim(request) if matches!(**request, claim::Request::Release { .. }));
    let asked = run.asked(by).into_iter();
    asked.filter(|(.., request)| is_it(request)).map(|(at, server, _)| (at, server)).collect()
}

#[test]
fn the_drift_term_is_a_hundredth_of_the_lease_and_2_ms() {
    assert_eq!(redlock::default_drift(s(10)), ms(DRIFT));
    assert_eq!(redlock::default_drift(s(30)), ms(302));
}

#[test]
fn a_majority_is_more_than_half() {
    let majorities: Vec<usize> = (1..=9).map(locks::majority).collect();
    assert_eq!(majorities, [1, 2, 2, 3, 3, 4, 4, 5, 5]);
}

#[test]
fn all_servers_are_asked_at_once_and_the_lease_counts_from_before_that_less_the_drift() {
    let mut harness = five();
    let a = acquire(&mut harness, 100);
    harness.fault(200, None, isolate(&[n(1), n(2), n(3), n(4), n(5)]));
    let run = harness.run(20_000);
    let claims: Vec<(u64, u16)> =
        run.asked(a).into_iter().map(|(at, server, _)| (at, server)).take(5).collect();
    assert_eq!(claims, [(100, 0), (100, 1), (100, 2), (100, 3), (100, 4)]);
    let holds: Vec<_> = run
        .notes()
        .filter_map(|(at, _, note)| match note {
            Note::Acquired(holds) => Some((at, holds.sent, holds.stop, holds.token)),
            _ => None,
        })
        .collect();
    assert_eq!(holds, [(102, mono(100), stop_mono(10_100 - DRIFT), None)]);
    assert_eq!(run.losses(a), [(10_100 - DRIFT, EndReason::StopTime)]);
}

#[test]
fn a_minority_of_servers_can_be_down_and_no_more() {
    for (servers, down, holds) in [
        (1, 0, true),
        (1, 1, false),
        (3, 1, true),
        (3, 2, false),
        (4, 1, true),
        (4, 2, false),
        (5, 2, true),
        (5, 3, false),
    ] {
        for silent in [false, true] {
            let mut harness = lab_of(servers, Durability::Never);
            let a = acquire(&mut harness, 100);
            for server in 1..=down {
                harness.fault(0, None, if silent { vanish(n(server)) } else { crash(n(server)) });
            }
            let run = harness.run(30_000);
            let expected = if holds { vec![102] } else { vec![] };
            assert_eq!(run.held_since(a), expected, "{down} of {servers} down");
            assert_eq!(run.losses(a), [], "{down} of {servers} down: renewed by a majority");
        }
    }
}

/// A request to a silent server is still pending when the next renewal is due, and must not delay
/// it.
#[test]
fn a_silent_server_does_not_hold_up_renewals() {
    for timeout in [ms(500), s(3), s(5)] {
        let mut harness = lab_of(3, Durability::Never);
        let a = harness.worker(Policy { timeout, ..REDLOCK }, &[(0, Command::Acquire)]);
        harness.fault(100, None, vanish(n(3)));
        let run = harness.run(60_000);
        assert_eq!((run.held_since(a), run.losses(a)), (vec![2], vec![]), "{timeout}");
        let renewals: Vec<u64> =
            run.asked(a).into_iter().filter(|(_, server, _)| *server == 0).map(|(at, ..)| at).collect();
        assert_eq!(renewals[..4], [0, 3_000, 6_000, 9_000], "{timeout}");
    }
}

/// Clients that split the vote release their keys and retry after a random delay.
#[test]
fn a_split_vote_is_given_back_and_ends() {
    let mut harness = lab_of(4, Durability::Never);
    let (a, b) = (acquire(&mut harness, 0), acquire(&mut harness, 0));
    // A is first at n1 and n2, B at n3 and n4; neither has three.
    harness.fault(0, Some(1), delay(&[a], &[n(3), n(4)], ms(5)));
    harness.fault(0, Some(1), delay(&[b], &[n(1), n(2)], ms(5)));
    let run = harness.run(8_000);
    let first = |worker| deletes(&run, worker).first().copied();
    assert_eq!(
        (first(a), first(b)),
        (Some((7, 0)), Some((7, 0))),
        "both attempts failed after two rejections"
    );
    let mut holds = [run.held_since(a), run.held_since(b)].concat();
    holds.sort();
    // One of them gets the lock after 100 to 300 ms.
    assert!(matches!(holds[..], [107..312]), "{holds:?}");
    assert_eq!(keys(&run, 4), 4);
}

#[test]
fn many_that_begin_at_once_do_not_take_the_lock_from_each_other_for_ever() {
    let mut harness = five();
    let workers: Vec<ProcessId> = (0..8).map(|_| acquire(&mut harness, 0)).collect();
    for (place, worker) in workers.iter().enumerate() {
        // Each client is closest to a different server.
        for server in 0..5_u16 {
            let far = (usize::from(server) + place) % 5;
            harness.fault(0, None, delay(&[*worker], &[ProcessId(server)], ms(far as u64 * 2)));
        }
    }
    let run = harness.run(5_000);
    let holds: Vec<u64> = workers.iter().flat_map(|worker| run.held_since(*worker)).collect();
    assert_eq!(holds.len(), 1, "{holds:?}");
}

/// A failed attempt deletes its key on all servers, including those that rejected it.
#[test]
fn a_try_that_lost_deletes_on_all_servers() {
    let mut harness = five();
    let a = acquire(&mut harness, 0);
    harness.fault(0, Some(5_000), partition(&[a], &[n(4), n(5)]));
    let b = acquire(&mut harness, 500);
    let run = harness.run(4_000);
    assert_eq!(run.held_since(a), [2]);
    // B has n4 and n5; three servers reject it.
    let of_b = deletes(&run, b);
    assert_eq!(of_b[..5], [(502, 0), (502, 1), (502, 2), (502, 3), (502, 4)]);
    assert_eq!(run.held_since(b), [0; 0]);
    assert_eq!(run.losses(a), []);
}

/// The DEL after a late SET deletes its key.
#[test]
fn a_late_set_is_cleaned_up_when_the_delete_comes_behind_it() {
    for (until, left) in [(None, 0), (Some(100), 1)] {
        let mut harness = lab_of(3, Durability::Never);
        let once = Policy { wait: Wait::Poll(s(100)), ..REDLOCK };
        let a = harness.worker(once, &[(0, Command::Acquire)]);
        // Two servers are down. To the third, either every message or only the SET takes 2 s.
        harness.fault(0, None, vanish(n(1)));
        harness.fault(0, None, vanish(n(2)));
        harness.fault(0, until, delay(&[a], &[n(3)], s(2)));
        let mut run = harness.begin();
        run.until(2_002);
        assert_eq!(deletes(&run, a), [(500, 0), (500, 1), (500, 2)], "no answer in time");
        assert_eq!(keys(&run, 3), 1, "the key has arrived");
        run.until(4_000);
        assert_eq!(keys(&run, 3), left, "a DEL that arrived earlier deleted nothing");
        run.until(12_100);
        assert_eq!(keys(&run, 3), 0, "the orphaned key lasts for a full lease");
        assert_eq!(run.held_since(a), [0; 0]);
    }
}

/// Answers that arrive after the lease has expired do not grant the lock.
#[test]
fn answers_that_took_longer_than_the_validity_are_no_lock() {
    for (extra, holds) in [(9_890, true), (9_900, false)] {
        let mut harness = lab_of(3, Durability::Never);
        let slow = Policy { timeout: s(30), renew_every: s(60), retry: s(60), ..REDLOCK };
        let a = harness.worker(slow, &[(0, Command::Acquire)]);
        harness.fault(0, Some(100), delay(&[n(1), n(2), n(3)], &[a], ms(extra)));
        let run = harness.run(30_000);
        // The lock is valid for 10 s minus the allowance for drift: 9.898 s.
        assert_eq!(run.held_since(a), if holds { vec![extra + 2] } else { vec![] });
        assert_eq!(deletes(&run, a).len(), if holds { 0 } else { 3 });
    }
}

#[test]
fn a_release_deletes_everywhere_and_waits_for_all_answers() {
    let mut harness = lab_of(3, Durability::Never);
    let a = harness.worker(REDLOCK, &[(0, Command::Acquire), (1_000, Command::Release)]);
    let b = acquire(&mut harness, 100);
    let run = harness.run(3_000);
    assert_eq!(run.losses(a), [(1_000, EndReason::Released)]);
    assert_eq!(deletes(&run, a), [(1_000, 0), (1_000, 1), (1_000, 2)]);
    assert_eq!(run.words(a).last().map(|(at, _)| *at), Some(1_002));
    assert!(matches!(run.held_since(b)[..], [1_001..1_304]), "{:?}", run.held_since(b));
}

/// Neither two rejections nor two missing answers are a majority. The client retries while the
/// lease lasts.
#[test]
fn a_renewal_that_finds_no_majority_is_tried_again() {
    let mut harness = lab_of(3, Durability::Never);
    let a = acquire(&mut harness, 0);
    harness.fault(2_900, Some(5_000), partition(&[a], &[n(1), n(2)]));
    let run = harness.run(30_000);
    assert_eq!(run.losses(a), []);
    let asked: Vec<u64> =
        run.asked(a).into_iter().filter(|(_, server, _)| *server == 2).map(|(at, ..)| at).collect();
    // First at 3.0, then after a timeout of 0.5 s and a delay of 0.2 s each, until n1 and n2 answer
    // again.
    assert_eq!(asked[1..5], [3_000, 3_700, 4_400, 5_100]);
    // Without an end to the fault, the holder stops at its stop time, which counts from 0.
    let mut harness = lab_of(3, Durability::Never);
    let a = acquire(&mut harness, 0);
    harness.fault(2_900, None, partition(&[a], &[n(1), n(2)]));
    assert_eq!(harness.run(30_000).losses(a), [(10_000 - DRIFT, EndReason::StopTime)]);
}

#[test]
fn a_majority_that_says_no_ends_the_belief_at_once() {
    let mut harness = five();
    let a = acquire(&mut harness, 0);
    // Three servers lose their data; no other client wants the lock.
    for server in 1..=3 {
        harness.fault(1_000, Some(1_500), crash(n(server)));
    }
    let run = harness.run(10_000);
    assert_eq!(run.losses(a), [(3_002, EndReason::LeaseGone)]);
}

/// Creates a world in which A has the lock on n1 to n3 only, because it could not reach n4 and n5.
/// The other client tries from 100 ms on.
fn a_on_three_of_five(durability: Durability) -> (Harness, ProcessId, ProcessId) {
    let mut harness = lab_of(5, durability);
    let a = acquire(&mut harness, 0);
    harness.fault(0, Some(50), partition(&[a], &[n(4), n(5)]));
    let b = acquire(&mut harness, 100);
    (harness, a, b)
}

/// Without persistence, one server that restarts empty allows a second majority.
#[test]
fn a_restarted_server_without_persistence_lets_a_second_holder_in() {
    for (durability, two) in [(Durability::Never, true), (Durability::BeforeAnswer, false)] {
        let (mut harness, a, b) = a_on_three_of_five(durability);
        harness.fault(500, Some(600), crash(n(3)));
        let run = harness.run(2_900);
        assert_eq!((run.held_since(a), run.losses(a)), (vec![2], vec![]));
        assert_eq!(run.held_since(b).len(), usize::from(two), "{durability:?}");
    }
}

/// The remedy: a crashed server stays down for longer than a lease.
#[test]
fn a_delayed_restart_lets_nobody_in_before_the_lease_is_over() {
    let (mut harness, a, b) = a_on_three_of_five(Durability::Never);
    harness.fault(400, None, isolate(&[a]));
    harness.fault(500, Some(11_000), crash(n(3)));
    let run = harness.run(20_000);
    assert_eq!(run.losses(a), [(10_000 - DRIFT, EndReason::StopTime)]);
    // The keys on n1 and n2 expire after 10.001.
    assert!(matches!(run.held_since(b)[..], [10_002..10_400]), "{:?}", run.held_since(b));
}

#[test]
fn a_stepped_wall_clock_on_enough_servers_lets_a_second_holder_in() {
    for (stepped, two) in [(vec![n(3)], true), (vec![], false)] {
        let (mut harness, a, b) = a_on_three_of_five(Durability::Never);
        for server in &stepped {
            harness.fault(500, None, wall_step(*server, 10_000));
        }
        let run = harness.run(2_900);
        assert_eq!((run.held_since(a), run.losses(a)), (vec![2], vec![]));
        assert_eq!(run.held_since(b).len(), usize::from(two), "{stepped:?}");
    }
    // With A's key on all five servers, a majority needs three clock jumps; two are not enough.
    for (count, two) in [(2, false), (3, true)] {
        let mut harness = five();
        let a = acquire(&mut harness, 0);
        let b = acquire(&mut harness, 100);
        for server in 1..=count {
            harness.fault(500, None, wall_step(n(server), 10_000));
        }
        let run = harness.run(2_900);
        assert_eq!(run.losses(a), []);
        assert_eq!(run.held_since(b).len(), usize::from(two), "{count}");
    }
}

/// Without a token, a store cannot tell a late write of A from one of B.
#[test]
fn a_pause_longer_than_the_lease_overlaps_and_there_is_no_token() {
    let mut harness = five();
    let (a, b) = (acquire(&mut harness, 0), acquire(&mut harness, 100));
    harness.fault(4_000, Some(19_000), pause(a));
    let run = harness.run(20_000);
    assert_eq!(run.losses(a), [(19_000, EndReason::StopTime)]);
    assert!(matches!(run.held_since(b)[..], [13_002..13_400]), "{:?}", run.held_since(b));
    assert_eq!(run.grants(b)[0].2, None);
    let expired = run.freed().into_iter().filter(|(_, how)| *how == Freed::Expired).count();
    assert_eq!(expired, 5);
}

/// Each server uses its own wall clock.
#[test]
fn each_server_sets_a_deadline_of_its_own() {
    let mut harness = lab_of(3, Durability::Never);
    acquire(&mut harness, 1_000);
    harness.fault(500, None, wall_step(n(2), 5_000));
    let run = harness.run(2_000);
    let mut deadlines: Vec<(u16, i64)> = run
        .notes()
        .filter_map(|(_, by, note)| match note {
            Note::Granted(granted) => match granted.deadline {
                Some(ClockReading::Wall(wall)) => Some((by.0, wall.as_micros())),
                _ => None,
            },
            _ => None,
        })
        .collect();
    deadlines.sort();
    assert_eq!(deadlines, [(0, 11_001_000), (1, 16_001_000), (2, 11_001_000)]);
}

/// Lost answers are not rejections: the keys were set and must be deleted.
#[test]
fn lost_answers_are_cleaned_up() {
    let mut harness = lab_of(3, Durability::Never);
    let a = harness.worker(Policy { wait: Wait::Poll(s(60)), ..REDLOCK }, &[(0, Command::Acquire)]);
    harness.fault(0, Some(600), partition_one_way(&[n(1), n(2)], &[a]));
    let mut run = harness.begin();
    run.until(400);
    assert_eq!((keys(&run, 3), run.held_since(a)), (3, vec![]));
    run.until(1_000);
    assert_eq!(keys(&run, 3), 0);
}
