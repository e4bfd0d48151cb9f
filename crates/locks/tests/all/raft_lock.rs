//! Raft leadership as the lock: a member's answers with each method of confirming its leadership,
//! and workers that run next to a member.

use kernel::{Mono, ProcessId, Span, Wall};
use locks::claim::{self, Namesakes, Reply, Request};
use locks::raft_lock::RaftLock;
use locks::{AnyReplica, ClientKind, EndReason, Freed, Policy, Wait};
use raft::Reads;

use crate::common::{Command, Harness, N1, N2, N3, POLICY, Run, Setup, crash, isolate, mono, ms, partition};

/// A worker may act for half a second after each answer.
const WORKER: Policy = Policy {
    ttl: ms(500),
    margin: Span::ZERO,
    renew_every: ms(200),
    timeout: ms(400),
    wait: Wait::Poll(ms(200)),
    ..POLICY
};

fn lab_with(reads: Reads) -> Harness {
    let kind = ClientKind::Claim(claim::Protocol::default());
    Setup { reads, ..Setup::default() }.log(&AnyReplica::Raft(RaftLock::default()), kind)
}
/// Read lease for an election timeout of 1 s; one heartbeat shorter.
const LEASE: Reads = Reads::Lease { span: ms(900) };
fn harness() -> Harness {
    lab_with(Reads::ReadIndex)
}

/// Adds a worker that only uses this member.
fn beside(harness: &mut Harness, member: ProcessId, plan: &[(u64, Command)]) -> ProcessId {
    harness.worker_with(WORKER, plan, |worker| worker.config.servers = [member].into())
}

fn claim(nonce: u64) -> Request {
    Request::Claim {
        token: None,
        lock: "job".into(),
        nonce,
        owner: None,
        unconditional: false,
        ttl: ms(500),
        at: Wall::default(),
    }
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
        ttl: ms(500),
        at: Wall::default(),
    }
}
fn release(nonce: u64) -> Request {
    Request::Release { lock: "job".into(), nonce, owner: None, namesakes: Namesakes::NONE }
}
fn look() -> Request {
    Request::Query { lock: "job".into(), at: Wall::default() }
}

/// Returns a reply in words: `1 by 2` means token 1, grant 2.
fn said(run: &Run, asker: ProcessId, id: u64) -> String {
    match run.asker(asker).answer(id) {
        Some(locks::Reply::Claim(reply)) => match **reply {
            Reply::Granted { grant, token } => format!("{} by {}", token.expect("a term").0, grant.0),
            Reply::Taken => "taken".into(),
            Reply::GrantedUntil(..) | Reply::RenewedUntil(_) | Reply::Acknowledged(_) | Reply::Gone(_) => {
                unreachable!("only a queue answers so")
            }
            Reply::Free(_) => unreachable!("only DynamoDB answers so"),
            Reply::NotEnoughReplicas => "too few have it".into(),
            Reply::Renewed(done) => if done { "renewed" } else { "not its own" }.into(),
            Reply::Released(done) => if done { "released" } else { "not its own" }.into(),
            Reply::IsHeld(held) => if held { "held" } else { "free" }.into(),
            Reply::Failed(why) => why.into(),
        },
        Some(locks::Reply::NoLeader) => "no leader".into(),
        Some(other) => panic!("{other:?}"),
        None => "no answer".into(),
    }
}
fn all_said(run: &Run, asker: ProcessId, count: u64) -> Vec<String> {
    (1..=count).map(|id| said(run, asker, id)).collect()
}

#[test]
fn the_leader_alone_takes_the_lock_and_its_term_is_the_token() {
    let mut harness = harness();
    let asker = harness.asker(vec![
        (0, N2, look()),
        (10, N2, claim(2)),
        (20, N1, claim(1)),
        (30, N2, look()),
        (40, N3, claim(3)),
        (50, N1, renew(1)),
        (60, N2, renew(1)),
        (70, N1, renew(2)),
    ]);
    let run = harness.run(1_000);
    // Entry 1 is the empty entry that starts the term.
    let expected = ["free", "taken", "1 by 2", "held", "taken", "renewed", "not its own", "not its own"];
    assert_eq!(all_said(&run, asker, 8), expected);
    assert_eq!(run.granted(), [(23, 1)]);
}

/// Two grants in the same term have the same token, so comparing tokens cannot tell them apart.
#[test]
fn a_second_claim_of_one_term_has_the_same_token_and_ends_the_first() {
    let mut harness = harness();
    let asker = harness.asker(vec![
        (0, N1, claim(1)),
        (10, N1, release(9)),
        (20, N1, claim(2)),
        (30, N1, renew(1)),
        (40, N1, release(1)),
        // Any member accepts requests that go through the log.
        (50, N2, release(2)),
        (60, N1, look()),
        (70, N1, claim(3)),
    ]);
    let run = harness.run(1_000);
    let expected =
        ["1 by 2", "not its own", "1 by 4", "not its own", "not its own", "released", "free", "1 by 7"];
    assert_eq!(all_said(&run, asker, 8), expected);
    let freed: Vec<Freed> = run.freed().into_iter().map(|(_, how)| how).collect();
    assert_eq!(freed, [Freed::Replaced, Freed::Released]);
}

/// Of two workers next to one leader, one holds the lock until it releases it or must have stopped.
#[test]
fn of_two_workers_beside_one_leader_one_holds() {
    for (a_ends, from) in [(Command::Release, 3_000), (Command::Acquire, 3_200)] {
        let mut harness = harness();
        let a = beside(&mut harness, N1, &[(100, Command::Acquire), (3_000, a_ends.clone())]);
        let b = beside(&mut harness, N1, &[(150, Command::Acquire)]);
        if a_ends == Command::Acquire {
            harness.fault(3_000, None, crash(a));
        }
        let run = harness.run(6_000);
        assert_eq!(run.holds(a).len(), 1, "{a_ends:?}");
        let holds = run.holds(b);
        // B retries every 200 ms. A dead worker's lease ends 500 ms after its last request.
        assert!(matches!(holds[..], [(at, 1)] if (from..from + 500).contains(&at)), "{a_ends:?}: {holds:?}");
    }
}

#[test]
fn another_leader_has_a_higher_term_and_learns_from_the_log_who_had_it() {
    let mut harness = harness();
    let asker = harness.asker(vec![(0, N1, claim(1)), (10_000, N2, look()), (10_010, N3, look())]);
    let (b, c) = (
        beside(&mut harness, N2, &[(5_000, Command::Acquire)]),
        beside(&mut harness, N3, &[(5_000, Command::Acquire)]),
    );
    harness.fault(1_000, None, crash(N1));
    let run = harness.run(11_000);
    assert_eq!(all_said(&run, asker, 3), ["1 by 2", "held", "held"]);
    let held = [run.holds(b), run.holds(c)].concat();
    assert!(matches!(held[..], [(_, term)] if term > 1), "{held:?}");
    assert_eq!(run.freed().into_iter().map(|(_, how)| how).collect::<Vec<_>>(), [Freed::Replaced]);
}

/// Partitions the leader at 1,000 and asks it every 100 ms whether it still leads. Returns the time
/// of its last positive answer.
fn last_said_so(reads: Reads) -> Mono {
    let mut harness = lab_with(reads);
    let asks = (1..60).map(|turn| (turn * 100, N1, renew(1)));
    let asker = harness.asker(std::iter::once((0, N1, claim(1))).chain(asks).collect());
    harness.fault(1_000, None, partition(&[N1], &[N2, N3]));
    let run = harness.run(10_000);
    let said_so = (2..=60).filter(|id| said(&run, asker, *id) == "renewed");
    said_so
        .filter_map(|id| run.asker(asker).answered_at(id))
        .max()
        .expect("the leader confirmed its leadership at least once")
}

/// The last heartbeat answered by a majority was sent at 900.
#[test]
fn how_long_a_leader_without_a_majority_says_that_it_leads_is_a_matter_of_its_reads() {
    assert_eq!(last_said_so(Reads::ReadIndex), mono(904), "never after the partition");
    assert_eq!(last_said_so(LEASE), mono(1_702), "for one lease after the heartbeat was sent");
    let late = last_said_so(Reads::CheckQuorum);
    assert!((mono(1_900)..=mono(3_000)).contains(&late), "for up to two election timeouts: {late}");
}

#[test]
fn a_worker_holds_for_as_long_as_its_member_leads() {
    let mut harness = harness();
    let a = beside(&mut harness, N1, &[(100, Command::Acquire)]);
    let b = beside(&mut harness, N2, &[(100, Command::Acquire)]);
    let c = beside(&mut harness, N3, &[(100, Command::Acquire)]);
    harness.fault(5_000, Some(12_000), isolate(&[N1]));
    let run = harness.run(20_000);
    assert_eq!(run.holds(a), [(104, 1)]);
    let lost = run.losses(a);
    assert!(matches!(lost[..], [(at, EndReason::StopTime)] if (5_300..=5_510).contains(&at)), "{lost:?}");
    let next = [run.holds(b), run.holds(c)].concat();
    assert!(matches!(next[..], [(at, term)] if at > 6_000 && term > 1), "{next:?}");
    assert_eq!([run.losses(b), run.losses(c)].concat(), [], "the old leader returns as a follower");
}
