//! Redis with replicas: data kept and lost by a failover.

use std::rc::Rc;

use kernel::{ProcessId, Span};
use locks::claim::{self, Namesakes, Reply, Request};
use locks::copies::{Acknowledgement, Config, Copies, Restart};
use locks::redis::Redis;
use locks::service;
use locks::{AnyService, ClientKind, Freed, Note, Policy, ServerConfig, Token};

use crate::common::{
    Command, Harness, MEMBERS, N1, N2, N3, POLICY, Run, Setup, crash, isolate, mono, ms, partition, pause, s,
};

/// The built-in scenario's values: 14 tokens issued so far, replicas 100 ms behind, failover after
/// 5 s of silence.
#[derive(Clone, Copy)]
struct Replicated {
    lag: Span,
    min_replicas: usize,
    wait: usize,
    durability: service::Durability,
    demoted_after: Span,
    jitter: Span,
}
const STORY: Replicated = Replicated {
    lag: ms(100),
    min_replicas: 0,
    wait: 0,
    durability: service::Durability::Never,
    demoted_after: Span::ZERO,
    jitter: Span::ZERO,
};

impl Replicated {
    fn harness(self) -> Harness {
        let mut setup = Setup::default();
        setup.link.jitter = self.jitter;
        setup.servers(3, ClientKind::Claim(claim::Protocol::default()), |me| {
            let config = Config {
                me,
                servers: MEMBERS.into(),
                lag: self.lag,
                down_after: s(5),
                min_replicas: self.min_replicas,
                max_lag: s(3),
                acknowledgement: Acknowledgement::OnRequest(locks::copies::Wait {
                    of_grant: self.wait,
                    timeout: s(1),
                    ..Default::default()
                }),
                demoted_after: self.demoted_after,
                restart: Restart::Resumes,
            };
            let service = Copies::new(Rc::new(config), AnyService::Redis(Redis::new(true, Token(14))));
            let service = AnyService::Copies(service);
            ServerConfig::Single(Rc::new(service::ServerConfig { service, durability: self.durability }))
        })
    }
}

fn claim_for(nonce: u64, ttl: u64) -> Request {
    Request::Claim {
        token: None,
        lock: "job".into(),
        nonce,
        owner: None,
        unconditional: false,
        ttl: ms(ttl),
        at: Default::default(),
    }
}
fn claim(nonce: u64) -> Request {
    claim_for(nonce, 10_000)
}
fn renew(nonce: u64) -> Request {
    Request::Renew {
        overwrites: false,
        lock: "job".into(),
        nonce,
        owner: None,
        namesakes: Namesakes::NONE,
        unconditional: false,
        revision: None,
        ttl: s(10),
        at: Default::default(),
    }
}
fn release(nonce: u64) -> Request {
    Request::Release { lock: "job".into(), nonce, owner: None, namesakes: Namesakes::NONE }
}
fn look() -> Request {
    Request::Query { lock: "job".into(), at: Default::default() }
}

fn redis(run: &Run, server: ProcessId) -> &Copies {
    match run.service(server) {
        AnyService::Copies(redis) => redis,
        other => panic!("{other:?}"),
    }
}
fn keys(run: &Run, server: ProcessId) -> &claim::ClaimTable {
    match redis(run, server).data() {
        AnyService::Redis(redis) => redis.keys(),
        other => panic!("{other:?}"),
    }
}
fn answer(run: &Run, asker: ProcessId, id: u64) -> Option<Reply> {
    run.asker(asker).answer(id).map(|reply| match reply {
        locks::Reply::Claim(reply) => **reply,
        other => panic!("{other:?}"),
    })
}
fn token(run: &Run, asker: ProcessId, id: u64) -> u64 {
    match answer(run, asker, id) {
        Some(Reply::Granted { token: Some(token), .. }) => token.0,
        other => panic!("request {id}: {other:?}"),
    }
}
const A_REPLICA: Option<Reply> = Some(Reply::Failed("not the primary"));

// --- Servers ---

#[test]
fn a_replica_is_as_far_behind_as_the_lag_and_takes_nothing_itself() {
    let mut harness = STORY.harness();
    let asker = harness.asker(vec![(1_500, N1, claim(1)), (1_510, N2, claim(2)), (1_520, N3, look())]);
    let mut run = harness.begin();
    run.until(1_590);
    assert_eq!(redis(&run, N1).offset(), 1);
    assert_eq!((redis(&run, N2).offset(), redis(&run, N3).offset()), (0, 0));
    run.until(1_603);
    assert_eq!((redis(&run, N2).offset(), redis(&run, N3).offset()), (1, 1));
    assert_eq!(keys(&run, N2).iter().count(), 1);
    assert_eq!(token(&run, asker, 1), 15);
    assert_eq!((answer(&run, asker, 2), answer(&run, asker, 3)), (A_REPLICA, A_REPLICA));
}

/// Neither a heartbeat nor an earlier change takes a change along.
#[test]
fn each_change_is_held_back_for_the_whole_lag() {
    let mut harness = Replicated { lag: s(3), ..STORY }.harness();
    harness.asker(vec![(500, N1, claim(1)), (2_500, N1, renew(1))]);
    let mut run = harness.begin();
    for (at, changes) in [(3_490, 0), (3_510, 1), (5_490, 1), (5_510, 2)] {
        run.until(at);
        assert_eq!(redis(&run, N2).offset(), changes, "at {at} ms");
        assert!(redis(&run, N1).is_primary() && !redis(&run, N2).is_primary());
    }
}

#[test]
fn keys_go_a_millisecond_behind_their_deadline_on_the_primary_and_its_replicas_hear_of_it() {
    let mut harness = STORY.harness();
    harness.asker(vec![(1_500, N1, claim_for(1, 300))]);
    let mut run = harness.begin();
    run.until(1_900);
    assert_eq!(run.freed(), [(1_802, Freed::Expired)]);
    assert_eq!(keys(&run, N2).iter().count(), 1, "a replica keeps the key until the primary deletes it");
    run.until(1_904);
    assert_eq!(keys(&run, N2).iter().count(), 0);
}

#[test]
fn wait_holds_the_answer_back_until_replicas_have_it() {
    let mut harness = Replicated { wait: 2, ..STORY }.harness();
    let asker = harness.asker(vec![(1_500, N1, claim(1)), (1_700, N1, renew(1)), (1_800, N1, claim(2))]);
    let run = harness.run(3_000);
    assert_eq!(token(&run, asker, 1), 15);
    // Replicated at 1,601; 2 ms for the round trip and 1 ms to the client.
    assert_eq!(run.asker(asker).answered_at(1), Some(mono(1_604)));
    assert_eq!(
        (answer(&run, asker, 2), run.asker(asker).answered_at(2)),
        (Some(Reply::Renewed(true)), Some(mono(1_702)))
    );
    assert_eq!(answer(&run, asker, 3), Some(Reply::Taken));
}

#[test]
fn wait_takes_nothing_back() {
    let mut harness = Replicated { wait: 2, ..STORY }.harness();
    let asker = harness.asker(vec![(1_500, N1, claim(1)), (3_000, N1, look())]);
    harness.fault(1_000, None, isolate(&[N3]));
    let run = harness.run(4_000);
    assert_eq!(answer(&run, asker, 1), Some(Reply::NotEnoughReplicas));
    assert_eq!(run.asker(asker).answered_at(1), Some(mono(2_502)));
    assert_eq!(answer(&run, asker, 2), Some(Reply::IsHeld(true)));
    assert_eq!(keys(&run, N2).iter().count(), 1);
}

#[test]
fn min_replicas_refuses_writes_when_too_few_were_heard_of_lately() {
    let mut harness = Replicated { min_replicas: 2, ..STORY }.harness();
    let asker = harness.asker(vec![
        (1_500, N1, claim(1)),
        (4_000, N1, renew(1)), // n3 was last seen at 2 s, which is recent enough.
        (6_000, N1, renew(1)),
        (6_000, N1, look()),
        (10_000, N1, renew(1)),
    ]);
    harness.fault(2_500, Some(8_000), isolate(&[N3]));
    let run = harness.run(11_000);
    assert_eq!(token(&run, asker, 1), 15);
    assert_eq!(answer(&run, asker, 2), Some(Reply::Renewed(true)));
    assert_eq!(answer(&run, asker, 3), Some(Reply::Failed("too few replicas available")));
    assert_eq!(answer(&run, asker, 4), Some(Reply::IsHeld(true)), "a read");
    assert_eq!(answer(&run, asker, 5), Some(Reply::Renewed(true)));
}

// --- Faults ---

#[test]
fn a_failover_within_the_lag_forgets_the_lock_and_its_number() {
    for (dies, second, known) in [(1_550, 15, 0), (1_650, 16, 1)] {
        let mut harness = STORY.harness();
        let asker = harness.asker(vec![
            (1_500, N1, claim(1)),
            (8_000, N2, look()),
            (8_010, N2, renew(1)),
            (19_000, N2, claim(2)),
        ]);
        harness.fault(dies, None, crash(N1));
        let run = harness.run(20_000);
        assert_eq!(token(&run, asker, 1), 15);
        assert_eq!(token(&run, asker, 4), second, "the primary died at {dies}");
        assert_eq!(answer(&run, asker, 2), Some(Reply::IsHeld(known == 1)));
        assert_eq!(answer(&run, asker, 3), Some(Reply::Renewed(known == 1)));
        let leases: Vec<(u64, ProcessId, usize)> = run
            .notes()
            .filter_map(|(at, by, note)| match note {
                Note::Restarted { leases } => Some((at, by, leases.len())),
                _ => None,
            })
            .collect();
        // N2 last heard from the primary at 1,001, or at 1,602 when the change arrived. The next ping
        // would have come a second later.
        assert_eq!(leases, [(if known == 0 { 7_301 } else { 7_902 }, N2, known)]);
    }
}

#[test]
fn the_next_in_the_list_waits_for_those_before_it() {
    let mut harness = STORY.harness();
    harness.fault(1_500, None, crash(N1));
    // After its vote, and before its promotion.
    harness.fault(7_100, None, crash(N2));
    let mut run = harness.begin();
    run.until(9_200);
    assert!(!redis(&run, N3).is_primary());
    run.until(9_400);
    assert!(redis(&run, N3).is_primary(), "5.3 s and three pings after 1,001");
}

#[test]
fn an_old_primary_serves_until_it_hears_of_the_new_one_and_then_forgets() {
    let mut harness = Replicated { durability: service::Durability::BeforeAnswer, ..STORY }.harness();
    let asker = harness.asker(vec![
        (1_500, N1, claim(1)),
        (7_500, N2, claim(2)),
        // The partitioned primary renews a lock that only it knows, and issues more tokens.
        (8_000, N1, renew(1)),
        (8_010, N1, release(1)),
        (8_020, N1, claim(3)),
        (12_000, N1, renew(3)),
        (12_000, N2, renew(2)),
    ]);
    harness.fault(1_550, Some(10_000), partition(&[N1], &[N2, N3]));
    let mut run = harness.begin();
    run.until(9_000);
    assert_eq!((token(&run, asker, 1), token(&run, asker, 2)), (15, 15));
    assert_eq!(answer(&run, asker, 3), Some(Reply::Renewed(true)));
    assert_eq!(token(&run, asker, 5), 16);
    assert_eq!([N1, N2, N3].map(|server| redis(&run, server).is_primary()), [true, true, false]);
    run.until(13_000);
    assert_eq!([N1, N2, N3].map(|server| redis(&run, server).is_primary()), [false, true, false]);
    assert_eq!(answer(&run, asker, 6), A_REPLICA);
    assert_eq!(answer(&run, asker, 7), Some(Reply::Renewed(true)));
    let keys = |server| keys(&run, server).iter().map(|(_, claim)| claim.nonce).collect::<Vec<_>>();
    assert_eq!((keys(N1), keys(N2), keys(N3)), (vec![2], vec![2], vec![2]));
    assert_eq!(run.count(N1, |note| matches!(note, Note::Restarted { leases } if leases.len() == 1)), 1);
}

#[test]
fn an_old_primary_that_is_back_goes_on_until_sentinel_has_seen_it_for_long_enough() {
    let mut harness = Replicated { demoted_after: s(8), ..STORY }.harness();
    let asker = harness.asker(vec![
        (1_500, N1, claim(1)),
        (12_500, N1, claim(2)), // The first claim has expired on n1 and never reached n2.
        (12_500, N2, claim(3)),
        (19_500, N1, claim(4)),
    ]);
    harness.fault(1_550, Some(12_000), partition(&[N1], &[N2, N3]));
    let mut run = harness.begin();
    run.until(19_000);
    assert_eq!([N1, N2, N3].map(|server| redis(&run, server).is_primary()), [true, true, false]);
    assert_eq!((token(&run, asker, 2), token(&run, asker, 3)), (16, 15), "both primaries grant");
    run.until(22_000);
    assert_eq!([N1, N2, N3].map(|server| redis(&run, server).is_primary()), [false, true, false]);
}

#[test]
fn a_cut_in_between_begins_the_old_primarys_time_anew() {
    let mut harness = Replicated { demoted_after: s(8), ..STORY }.harness();
    harness.fault(1_550, Some(12_000), partition(&[N1], &[N2, N3]));
    harness.fault(17_000, Some(24_000), partition(&[N1], &[N2, N3]));
    let mut run = harness.begin();
    run.until(31_500);
    assert!(redis(&run, N1).is_primary(), "its silence was longer than `down_after`");
    run.until(34_500);
    assert!(!redis(&run, N1).is_primary());
}

#[test]
fn a_primary_that_restarts_empty_wipes_its_replicas() {
    let mut harness = STORY.harness();
    let asker = harness.asker(vec![(1_500, N1, claim(1)), (6_000, N1, claim(2))]);
    harness.fault(3_000, Some(4_000), crash(N1));
    let mut run = harness.begin();
    run.until(3_500);
    assert_eq!(keys(&run, N2).iter().count(), 1);
    run.until(5_500);
    assert_eq!(keys(&run, N1).iter().count(), 0);
    assert_eq!(keys(&run, N2).iter().count(), 0);
    assert_eq!(keys(&run, N3).iter().count(), 0);
    run.until(7_000);
    assert_eq!((token(&run, asker, 1), token(&run, asker, 2)), (15, 15), "the token counter is lost too");
}

#[test]
fn a_primary_that_keeps_what_it_answered_restarts_with_it() {
    let mut harness = Replicated { durability: service::Durability::BeforeAnswer, ..STORY }.harness();
    let asker = harness.asker(vec![(1_500, N1, claim(1)), (6_000, N1, renew(1)), (17_000, N1, claim(2))]);
    harness.fault(1_550, Some(4_000), crash(N1));
    let run = harness.run(18_000);
    assert_eq!(answer(&run, asker, 2), Some(Reply::Renewed(true)));
    assert_eq!(token(&run, asker, 3), 16);
    assert_eq!(redis(&run, N2).offset(), redis(&run, N1).offset());
}

#[test]
fn a_state_that_was_overtaken_is_no_news() {
    // Every change is replicated at once and takes up to half a second.
    let mut harness = Replicated { lag: Span::ZERO, jitter: ms(500), ..STORY }.harness();
    let asks = (0..200).map(|k| (2_000 + 10 * k, N1, claim_for(k, 5)));
    harness.asker(asks.collect());
    let mut run = harness.begin();
    let mut last = 0;
    for at in 2_000..5_000 {
        run.until(at);
        let offset = redis(&run, N2).offset();
        assert!(offset >= last, "back from {last} to {offset} at {at}");
        last = offset;
    }
    assert_eq!(last, redis(&run, N1).offset());
    assert!(last > 100);
}

#[test]
fn of_two_that_were_promoted_apart_the_first_in_the_list_stays() {
    let mut harness = STORY.harness();
    harness.fault(1_500, None, crash(N1));
    // Both have voted by then.
    harness.fault(7_100, Some(12_000), partition(&[N2], &[N3]));
    let mut run = harness.begin();
    run.until(11_000);
    assert_eq!([N2, N3].map(|server| redis(&run, server).is_primary()), [true, true]);
    let sent = run.trace.records().len();
    run.until(15_000);
    assert_eq!([N2, N3].map(|server| redis(&run, server).is_primary()), [true, false]);
    assert!(run.trace.records().len() - sent < 200, "the servers do not exchange messages endlessly");
}

// --- Workers ---

#[test]
fn who_is_told_that_too_few_have_its_key_deletes_it_and_tries_again() {
    let mut harness = Replicated { wait: 2, ..STORY }.harness();
    let patient = Policy { timeout: ms(1_500), ..POLICY };
    let worker = harness.worker(patient, &[(1_500, Command::Acquire)]);
    harness.fault(1_000, Some(4_000), isolate(&[N3]));
    let run = harness.run(8_000);
    let [(at, _)] = run.holds(worker)[..] else { panic!("{:?}", run.holds(worker)) };
    assert!((4_000..6_000).contains(&at), "{at}: the first key would have expired at 11.5 s");
    assert_eq!(run.freed().first(), Some(&(2_503, Freed::Released)));
}

#[test]
fn who_hears_nothing_has_its_claim_taken_back_by_whichever_server_has_it() {
    let mut harness = Replicated { wait: 2, ..STORY }.harness();
    // The client times out before `WAIT` does, and tries n2 and n3 before it returns to n1.
    harness.worker(POLICY, &[(1_500, Command::Acquire)]);
    harness.fault(1_000, Some(4_000), isolate(&[N3]));
    let run = harness.run(8_000);
    assert!(matches!(run.freed().first(), Some((at, Freed::Released)) if *at < 3_000), "{:?}", run.freed());
}

#[test]
fn a_worker_holds_over_a_failover_that_loses_nothing() {
    let mut harness = STORY.harness();
    let first = harness.worker(POLICY, &[(500, Command::Acquire)]);
    harness.fault(3_700, None, crash(N1)); // Renewed at 3.5 s, replicated at 3.6 s.
    let run = harness.run(20_000);
    // n2 becomes the primary at 8.6 s; the worker's stop time is 3.5 + 8 s.
    assert_eq!(run.losses(first), []);
    assert_eq!(run.holds(first).len(), 1);
}

#[test]
fn two_hold_when_a_failover_forgets_the_first() {
    let mut harness = STORY.harness();
    let first = harness.worker(POLICY, &[(1_500, Command::Acquire)]);
    let second = harness.worker(POLICY, &[(2_000, Command::Acquire)]);
    harness.fault(1_550, None, crash(N1));
    harness.fault(1_600, Some(9_000), pause(first));
    let run = harness.run(9_000);
    assert_eq!(run.holds(first), [(1_502, 15)]);
    let [(at, 15)] = run.holds(second)[..] else { panic!("{:?}", run.holds(second)) };
    assert!((6_000..9_000).contains(&at), "{at}: the first worker's stop time is 9.5 s");
}

fn primaries(run: &Run) -> Vec<ProcessId> {
    MEMBERS.into_iter().filter(|server| redis(run, *server).is_primary()).collect()
}

#[test]
fn a_replica_does_not_take_over_after_a_fault_of_its_own() {
    for faults in [vec![pause(N2)], vec![pause(N3)], vec![pause(N2), pause(N3)], vec![isolate(&[N2])]] {
        let mut harness = STORY.harness();
        for fault in faults {
            harness.fault(1_500, Some(20_000), fault);
        }
        assert_eq!(primaries(&harness.run(30_000)), [N1]);
    }
}

#[test]
fn a_takeover_waits_for_a_majority() {
    let mut harness = STORY.harness();
    harness.fault(1_500, None, isolate(&[N1]));
    harness.fault(1_500, Some(20_000), isolate(&[N3]));
    let mut run = harness.begin();
    run.until(19_000);
    assert_eq!(primaries(&run), [N1]);
    run.until(30_000);
    assert_eq!(primaries(&run), [N1, N2]);
}
