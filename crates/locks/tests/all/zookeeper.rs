//! ZooKeeper: sessions and nodes on the servers, and the client.

use kernel::ProcessId;
use locks::zookeeper::{Protocol, Reply, Request, ZooKeeper, ZookeeperToken};
use locks::{AnyReplica, ClientKind, EndReason, Freed, Note, Policy};

use crate::common::worlds::{self, FaultClass, Faults, RandomWorld};
use crate::common::{
    Command, Harness, N1, N2, N3, POLICY, Run, Setup, crash, duplicate, isolate, mono, ms, partition, pause,
    s,
};

/// Returns the zxid of a transaction in the first epoch.
const fn zxid(counter: u64) -> u64 {
    1 << 32 | counter
}
/// Id of the session opened by the first transaction.
const FIRST: u64 = zxid(1);

fn lab_with(setup: &Setup, token: ZookeeperToken, tick: u64) -> Harness {
    let service = ZooKeeper::new(ms(tick), token, (1, 0));
    setup.log(&AnyReplica::Zookeeper(service), ClientKind::ZooKeeper(Protocol::new(token)))
}
/// Creates a world with ticks of half a second.
fn harness() -> Harness {
    lab_with(&Setup::default(), ZookeeperToken::Czxid, 500)
}

fn connect(timeout: u64) -> Request {
    Request::Connect { timeout: ms(timeout) }
}
fn ping(session: u64) -> Request {
    Request::Ping { session }
}
fn create_in(lock: &str, session: u64) -> Request {
    Request::Create { lock: lock.into(), session }
}
fn create(session: u64) -> Request {
    create_in("job", session)
}
fn delete(sequence: u64) -> Request {
    Request::Delete { lock: "job".into(), sequence, czxid: None }
}
fn close(session: u64) -> Request {
    Request::Close { session, expired: false }
}
fn children() -> Request {
    Request::Children { lock: "job".into(), session: None }
}
fn watch(sequence: u64) -> Request {
    Request::Watch { lock: "job".into(), sequence, session: None }
}

fn state(run: &Run, server: ProcessId) -> &ZooKeeper {
    match run.member(server).service() {
        AnyReplica::Zookeeper(zookeeper) => zookeeper,
        _ => panic!("expected a ZooKeeper server"),
    }
}
fn answer(run: &Run, asker: ProcessId, id: u64) -> Option<Reply> {
    run.asker(asker).answer(id).map(|reply| match reply {
        locks::Reply::ZooKeeper(reply) => Reply::clone(reply),
        other => panic!("{other:?}"),
    })
}
fn created(sequence: u64, counter: u64) -> Option<Reply> {
    Some(Reply::Created { sequence, czxid: zxid(counter) })
}

// --- Servers ---

#[test]
fn a_timeout_is_two_to_twenty_ticks() {
    for (asked, granted) in [(100, 1_000), (1_000, 1_000), (4_321, 4_321), (60_000, 10_000)] {
        let mut harness = harness();
        let asker = harness.asker(vec![(0, N1, connect(asked))]);
        let run = harness.run(100);
        let expected = Reply::Connected { session: FIRST, timeout: ms(granted) };
        assert_eq!(answer(&run, asker, 1), Some(expected));
    }
}

#[test]
fn a_session_expires_up_to_a_tick_late_and_never_early() {
    // Time of the last ping, and the end of the tick in which the timeout falls.
    for (heard, ends) in [(1_498, 2_500), (1_499, 3_000), (1_700, 3_000), (1_998, 3_000)] {
        let mut harness = harness();
        let asker = harness.asker(vec![
            (700, N1, connect(1_000)),
            (701, N1, create(FIRST)),
            (heard, N1, ping(FIRST)),
        ]);
        let run = harness.run(10_000);
        assert_eq!(answer(&run, asker, 3), Some(Reply::Pong));
        // The proposal takes a round trip.
        assert_eq!(run.freed(), [(ends + 2, Freed::Expired)], "heard at {}", heard + 1);
        let late = ends - (heard + 1 + 1_000);
        assert!(0 < late && late <= 500, "{late}");
    }
}

#[test]
fn one_transaction_deletes_all_nodes_of_a_session() {
    let mut harness = harness();
    let asker = harness.asker(vec![
        (0, N1, connect(5_000)),
        (10, N1, create_in("job", FIRST)),
        (20, N1, create_in("other", FIRST)),
        (30, N1, create_in("job", FIRST)),
        (100, N1, close(FIRST)),
        (200, N1, children()),
        (300, N1, create(FIRST)),
    ]);
    let mut run = harness.begin();
    run.until(90);
    assert_eq!(state(&run, N1).last_zxid(), zxid(4));
    run.until(250);
    assert_eq!(state(&run, N1).last_zxid(), zxid(5));
    assert_eq!(answer(&run, asker, 5), Some(Reply::Closed));
    assert_eq!(answer(&run, asker, 6), Some(Reply::Children(vec![])));
    let revisions: Vec<_> = run
        .notes()
        .filter_map(|(_, _, note)| match note {
            Note::Freed { lock, revision, .. } => Some((lock.to_string(), *revision)),
            _ => None,
        })
        .collect();
    // The second node of `job` holds the lock for no time between the deletions.
    assert_eq!(
        revisions,
        [("job".into(), Some(zxid(5))), ("job".into(), Some(zxid(5))), ("other".into(), Some(zxid(5)))]
    );
    run.until(1_000);
    assert_eq!(answer(&run, asker, 7), Some(Reply::Expired));
}

#[test]
fn sequence_numbers_count_what_was_created_and_take_nothing_back() {
    let mut harness = harness();
    let asker = harness.asker(vec![
        (0, N1, connect(9_000)),             // 1
        (10, N1, create(FIRST)),             // 2
        (20, N1, create(FIRST)),             // 3
        (30, N1, delete(1)),                 // 4
        (40, N1, delete(0)),                 // 5
        (50, N1, create(FIRST)),             // 6
        (60, N1, create_in("other", FIRST)), // 7: under another parent
        (70, N3, children()),
    ]);
    let run = harness.run(1_000);
    assert_eq!(answer(&run, asker, 2), created(0, 2));
    assert_eq!(answer(&run, asker, 3), created(1, 3));
    assert_eq!(answer(&run, asker, 6), created(2, 6));
    assert_eq!(answer(&run, asker, 7), created(0, 7));
    assert_eq!(answer(&run, asker, 8), Some(Reply::Children(vec![(2, zxid(6))])));
}

#[test]
fn touches_by_way_of_a_follower_keep_a_session_alive() {
    let mut harness = harness();
    let mut asks = vec![(0, N2, connect(1_000)), (10, N2, create(FIRST))];
    // Pings arrive every 0.6 s. With the half tick until the follower's report, the gaps exceed the
    // timeout of 1 s.
    asks.extend((1..15).map(|k| (600 * k, N2, ping(FIRST))));
    harness.asker(asks);
    let run = harness.run(20_000);
    // The last ping arrives at 8,401 and is reported at 8,652. Then follow the timeout of 1 s and
    // the rest of the tick.
    assert_eq!(run.freed(), [(10_002, Freed::Expired)]);
    assert!(state(&run, N2).expiry_buckets().next().is_none(), "followers have no expiry buckets");
}

/// Every request on the connection keeps the session alive, not only pings (`submitRequestNow`
/// touches the session).
#[test]
fn a_read_on_its_connection_keeps_a_session_alive() {
    let on = |session| (Some(session), "job".into());
    let children = |(session, lock)| Request::Children { lock, session };
    let watch = |(session, lock)| Request::Watch { lock, sequence: 0, session };
    // At once on the leader; on a follower with its next report, half a tick later.
    for (server, heard) in [(N1, 1_400), (N2, 1_200)] {
        for read in [children(on(FIRST)), watch(on(FIRST))] {
            let mut harness = harness();
            harness.asker(vec![(0, N1, connect(1_000)), (10, N1, create(FIRST)), (heard, server, read)]);
            // Without the read the session ends at 1,500, the end of the tick after 1,003.
            assert_eq!(harness.run(5_000).freed(), [(2_502, Freed::Expired)], "{server:?}");
        }
    }
    // Another client's reads do not keep the session alive.
    let mut harness = harness();
    harness.asker(vec![(0, N1, connect(1_000)), (10, N1, create(FIRST)), (1_400, N1, self::children())]);
    assert_eq!(harness.run(5_000).freed(), [(1_502, Freed::Expired)]);
}

#[test]
fn a_follower_answers_pings_reads_and_watches_by_itself() {
    let mut harness = harness();
    let asker = harness.asker(vec![
        (0, N1, connect(9_000)),
        (10, N1, create(FIRST)),
        (500, N3, ping(FIRST)),
        (600, N3, children()),
        (700, N3, watch(0)),
        (800, N3, ping(77)),
        (900, N3, watch(5)),
        (1_000, N1, delete(0)),
    ]);
    let run = harness.run(2_000);
    let at = |id| run.asker(asker).answered_at(id);
    assert_eq!((answer(&run, asker, 3), at(3)), (Some(Reply::Pong), Some(mono(502))));
    assert_eq!((answer(&run, asker, 4), at(4)), (Some(Reply::Children(vec![(0, zxid(2))])), Some(mono(602))));
    assert_eq!(answer(&run, asker, 6), Some(Reply::Expired));
    // A watch on a missing node fires at once, the other one when this follower has applied the
    // deletion.
    let told = run.asker(asker).told();
    assert_eq!((told[0], told[1].0), ((7, 902), 5));
    assert!((1_004..1_110).contains(&told[1].1), "{told:?}");
}

// --- Faults ---

#[test]
fn overdue_sessions_are_closed_before_pings_that_waited() {
    let mut harness = harness();
    let mut asks = vec![(0, N1, connect(2_000)), (10, N1, create(FIRST))];
    asks.extend((1..20).map(|k| (400 * k, N1, ping(FIRST))));
    let asker = harness.asker(asks);
    // Too short for an election: the followers hear from the leader before their election timeouts
    // pass.
    let setup_pause = 4_000;
    harness.fault(1_000, Some(1_000 + setup_pause), pause(N1));
    for follower in [N2, N3] {
        harness.fault(1_000, Some(1_000 + setup_pause), pause(follower));
    }
    let run = harness.run(8_000);
    assert_eq!(run.took_over().len(), 1, "the test needs this precondition");
    let freed = run.freed();
    assert!(freed.len() == 1 && (5_000..5_010).contains(&freed[0].0), "{freed:?}");
    assert_eq!(freed[0].1, Freed::Expired);
    // Pings that arrived during the pause get no answer; later ones learn that the session has
    // expired.
    assert_eq!(answer(&run, asker, 2 + 5), None);
    assert_eq!(answer(&run, asker, 2 + 14), Some(Reply::Expired));
}

#[test]
fn a_new_leader_starts_every_session_at_full_length_and_a_new_epoch() {
    let mut harness = harness();
    let asker = harness.asker(vec![
        (0, N1, connect(4_000)),
        (10, N1, create(FIRST)),
        (3_000, N2, children()),
        (9_000, N2, connect(1_000)),
        (9_000, N3, create(FIRST)),
    ]);
    harness.fault(2_900, None, crash(N1));
    let run = harness.run(12_000);
    let took = run.took_over();
    let [_, (at, leader, until)] = &took[..] else { panic!("{took:?}") };
    assert_ne!(*leader, N1);
    let ends = (at + 4_000) / 500 * 500 + 500;
    assert_eq!(until, &[ends]);
    assert!(ends > 7_000, "{ends}");
    let freed = run.freed();
    assert!(freed.len() == 1 && (ends + 2..ends + 4).contains(&freed[0].0), "{freed:?}");
    let Some(Reply::Connected { session, .. }) = answer(&run, asker, 4) else { panic!("expected a session") };
    let term = run.member(*leader).raft().term();
    assert!(term > 1);
    assert_eq!((session >> 32, session & 0xffff_ffff), (term, 2), "transaction 1 closed the first session");
}

#[test]
fn a_follower_that_has_lost_its_leader_turns_clients_away() {
    let mut harness = harness();
    let asker = harness.asker(vec![
        (0, N1, connect(9_000)),
        (10, N1, create(FIRST)),
        (1_000, N3, ping(FIRST)), // N3 has not noticed the partition yet.
        (4_000, N3, ping(FIRST)),
        (4_000, N3, children()),
        (4_000, N3, watch(0)),
        (4_000, N3, create(FIRST)),
        (4_000, N2, ping(FIRST)),
    ]);
    harness.fault(500, None, partition(&[N3], &[N1, N2]));
    let run = harness.run(5_000);
    assert_eq!(answer(&run, asker, 3), Some(Reply::Pong));
    for id in 4..8 {
        assert_eq!(run.asker(asker).answer(id), Some(&locks::Reply::NoLeader), "request {id}");
    }
    assert_eq!(answer(&run, asker, 8), Some(Reply::Pong), "the other servers still answer");
}

#[test]
fn who_connects_again_is_answered_by_the_leader() {
    let mut harness = harness();
    let reconnect = |session| Request::Reconnect { session };
    let asker = harness.asker(vec![
        (0, N1, connect(2_000)),
        (10, N1, create(FIRST)),
        // The bucket ends at 2,500, so a report half a tick later would be too late.
        (2_400, N2, reconnect(FIRST)),
        (2_600, N2, reconnect(77)),
        (9_000, N3, reconnect(FIRST)),
    ]);
    let run = harness.run(10_000);
    assert_eq!(
        (answer(&run, asker, 3), run.asker(asker).answered_at(3)),
        (Some(Reply::Pong), Some(mono(2_404)))
    );
    assert_eq!(answer(&run, asker, 4), Some(Reply::Expired));
    assert_eq!(answer(&run, asker, 5), Some(Reply::Expired));
    assert_eq!(run.freed(), [(4_502, Freed::Expired)]);
}

#[test]
fn what_a_connection_brings_twice_is_done_once() {
    let mut harness = harness();
    let asker = harness.asker(vec![(0, N2, connect(9_000)), (10, N2, create(FIRST)), (100, N1, children())]);
    harness.fault(0, None, duplicate(&[asker, N2], &[N1, N2]));
    let run = harness.run(1_000);
    assert_eq!(answer(&run, asker, 2), created(0, 2));
    assert_eq!(answer(&run, asker, 3), Some(Reply::Children(vec![(0, zxid(2))])));
}

#[test]
fn a_server_that_loads_a_snapshot_knows_sessions_and_nodes_and_tells_who_watches() {
    let setup = Setup { snapshot_every: 4, ..Setup::default() };
    let mut harness = lab_with(&setup, ZookeeperToken::Czxid, 2_000);
    let mut asks = vec![(0, N1, connect(30_000)), (10, N1, create(FIRST)), (100, N3, watch(0))];
    asks.push((1_000, N1, delete(0)));
    asks.extend((0..60).map(|k| (1_100 + 10 * k, N1, delete(9))));
    asks.push((5_000, N1, create(FIRST)));
    let asker = harness.asker(asks);
    harness.fault(500, Some(3_000), partition(&[N3], &[N1, N2]));
    let run = harness.run(6_000);
    let installed = run.raft_notes().any(|(_, note)| matches!(note, raft::Note::InstalledSnapshot { .. }));
    assert!(installed, "the test needs this precondition");
    let told = run.asker(asker).told();
    assert!(told.len() == 1 && told[0].0 == 3 && (3_000..5_000).contains(&told[0].1), "{told:?}");
    assert_eq!(state(&run, N3).last_zxid(), state(&run, N1).last_zxid());
    assert!(state(&run, N3).client_of(FIRST).is_some());
}

// --- Workers ---

const WORKER: Policy = Policy { ttl: s(4), margin: s(1), renew_every: ms(1_333), ..POLICY };

#[test]
fn a_release_wakes_the_next_in_line_and_nobody_else() {
    let mut harness = harness();
    let first = harness.worker(WORKER, &[(0, Command::Acquire), (3_000, Command::Release)]);
    let second = harness.worker(WORKER, &[(100, Command::Acquire), (6_000, Command::Release)]);
    let third = harness.worker(WORKER, &[(200, Command::Acquire)]);
    let mut run = harness.begin();
    let woken = |run: &Run, worker| run.count(worker, |note| matches!(note, Note::Woken { .. }));
    run.until(4_000);
    assert_eq!(run.losses(first), [(3_000, EndReason::Released)]);
    // 4 ms each for session and node, 2 ms to read the queue.
    assert_eq!(run.holds(first), [(10, zxid(2))]);
    assert_eq!(run.holds(second), [(3_006, zxid(4))], "notified at 3,004, then a read");
    assert_eq!((woken(&run, second), woken(&run, third)), (1, 0));
    run.until(8_000);
    assert_eq!(run.holds(third), [(6_006, zxid(6))]);
    assert_eq!((woken(&run, second), woken(&run, third)), (1, 1));
}

#[test]
fn one_that_leaves_the_line_passes_its_watch_on() {
    let mut harness = harness();
    let first = harness.worker(WORKER, &[(0, Command::Acquire)]);
    let second = harness.worker(WORKER, &[(100, Command::Acquire), (2_000, Command::Release)]);
    let third = harness.worker(WORKER, &[(200, Command::Acquire)]);
    harness.fault(10_000, None, crash(first));
    let run = harness.run(20_000);
    assert_eq!(run.holds(second), []);
    assert_eq!(run.count(third, |note| matches!(note, Note::Woken { .. })), 2);
    let (held, token) = run.holds(third)[0];
    assert_eq!(token, zxid(6));
    assert!((12_500..14_600).contains(&held), "{held}");
}

#[test]
fn the_sequence_number_can_stand_for_a_token() {
    let mut harness = lab_with(&Setup::default(), ZookeeperToken::Sequence, 500);
    let first = harness
        .worker(WORKER, &[(0, Command::Acquire), (3_000, Command::Release), (4_000, Command::Acquire)]);
    let run = harness.run(5_000);
    assert_eq!(run.holds(first), [(10, 0), (4_010, 1)]);
    assert_eq!(run.granted(), [(7, 0), (4_007, 1)]);
}

#[test]
fn a_client_counts_on_the_timeout_that_it_was_given() {
    // The client requests 60 s and gets 20 ticks, which is 10 s.
    let mut harness = harness();
    let worker = harness.worker(Policy { ttl: s(60), renew_every: s(3), ..WORKER }, &[(0, Command::Acquire)]);
    harness.fault(5_000, None, isolate(&[worker]));
    let run = harness.run(30_000);
    assert_eq!(run.losses(worker), [(3_000 + 10_000 - 1_000, EndReason::StopTime)]);
    assert_eq!(run.freed(), [(13_502, Freed::Expired)]);
}

#[test]
fn disconnected_is_not_expired() {
    let mut harness = harness();
    let first = harness.worker(Policy { margin: s(0), ..WORKER }, &[(0, Command::Acquire)]);
    harness.worker(WORKER, &[(100, Command::Acquire)]);
    // The session lasts for 4 s after the last ping, at about 3,999; the partition lasts for 3 s.
    harness.fault(4_100, Some(7_100), isolate(&[first]));
    let run = harness.run(20_000);
    assert!(run.count(first, |note| matches!(note, Note::RenewalFailed { .. })) > 1);
    assert_eq!((run.losses(first), run.freed()), (vec![], vec![]));
}

/// A follower answers pings without asking the leader, so after a silence the client needs the
/// leader's confirmation.
#[test]
fn a_client_that_heard_nothing_for_two_thirds_of_its_timeout_connects_again() {
    let mut harness = harness();
    let worker = harness.worker(Policy { margin: s(0), ..WORKER }, &[(0, Command::Acquire)]);
    harness.fault(1_500, Some(4_500), isolate(&[worker]));
    let run = harness.run(8_000);
    let kind = |(at, _, request): (u64, _, &locks::Request)| match request {
        locks::Request::ZooKeeper(request) => match **request {
            Request::Ping { .. } => Some((at, false)),
            Request::Reconnect { .. } => Some((at, true)),
            _ => None,
        },
        _ => None,
    };
    let asked: Vec<(u64, bool)> = run.asked(worker).into_iter().filter_map(kind).collect();
    // The last answer arrived at about 1,335. From 4,002 on the client asks the leader, and then
    // pings again.
    assert!(asked.iter().all(|(at, again)| *again == (4_002..5_000).contains(at)), "{asked:?}");
    assert!(asked.iter().any(|(_, again)| *again) && asked.iter().any(|(at, _)| *at > 5_000), "{asked:?}");
    assert_eq!(run.losses(worker), []);
}

#[test]
fn a_paused_holder_is_told_when_it_is_back() {
    let mut harness = harness();
    let policy = Policy { give_up: locks::GiveUp::Never, ..WORKER };
    let first = harness.worker(policy, &[(0, Command::Acquire)]);
    let second = harness.worker(WORKER, &[(100, Command::Acquire)]);
    harness.fault(2_000, Some(12_000), pause(first));
    let run = harness.run(20_000);
    // Last ping at 1,334, plus 4 s and the rest of the tick.
    assert_eq!(run.freed()[0], (5_502, Freed::Expired));
    assert_eq!(run.holds(second).len(), 1);
    assert_eq!(run.losses(first), [(12_002, EndReason::LeaseGone)]);
}

// --- Random worlds ---

fn world(seed: u64, faults: &Faults, margin: bool) -> RandomWorld {
    let kept = |run: &Run, server| {
        let zookeeper = state(run, server);
        let nodes: usize = zookeeper.locks().map(|(_, nodes)| nodes.count()).sum();
        (zookeeper.last_zxid().to_string(), nodes + zookeeper.sessions().count())
    };
    worlds::replicated(seed, faults, kept, |dice, policy| {
        if !margin {
            policy.margin = s(0);
        }
        let token = dice.pick([ZookeeperToken::Czxid, ZookeeperToken::Sequence]);
        let service = ZooKeeper::new(worlds::TICK, token, (1, 0));
        (AnyReplica::Zookeeper(service), ClientKind::ZooKeeper(Protocol::new(token)))
    })
}

#[test]
fn what_must_hold_of_a_zookeeper_holds() {
    let world = |seed| world(seed, &Faults::Any(FaultClass::WorkerLoss), true);
    if let Some((worlds, total)) = worlds::check(300, world) {
        assert!(total.expired > worlds / 4 && total.acknowledged > 2 * worlds, "{total:?}");
    }
}

#[test]
fn a_world_is_played_twice_alike() {
    worlds::check_repeats(|seed| world(seed, &Faults::Any(FaultClass::WorkerLoss), true));
}

/// Asserts a known failure: a client without a margin still believes that it holds the lock after
/// its session was closed, because followers report pings late or not at all. The same worlds are
/// correct with a margin. Consul needs none: its leader waits twice as long as the holder.
#[test]
fn a_holder_without_a_margin_outlives_the_record() {
    let broken = |margin| worlds::broken(200, |seed| world(seed, &Faults::Partitions, margin));
    assert_eq!(broken(true), 0);
    assert!(broken(false) > 0, "no lost ping caused a violation");
}
