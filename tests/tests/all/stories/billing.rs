//! The billing scenario: the times of its 24 events, read from the facts and from the restored
//! state of the processes. Independent of the document's own expectations.

use kernel::Health;
use scenario::facts::{DeadlineBy, Ending, FaultTarget, IncidentKind, Loss, RowState, SweepKind, WriteKind};

use super::run::{ScenarioRun, at, deadline_set, ms, one, span_ms, stop_for_request_at};

fn story() -> ScenarioRun {
    ScenarioRun::of("billing", None)
}

fn checked(what: &IncidentKind) -> bool {
    matches!(what, IncidentKind::Checked { .. })
}

#[test]
fn event_1_a_acquires() {
    let run = story();
    let (lease, belief) = (run.lease("A"), run.belief("A"));
    assert_eq!((ms(lease.granted), lease.token, &*lease.lock), (0, Some(7), "job"));
    assert_eq!(ms(lease.deadlines[0].until), 10_000);
    assert_eq!((ms(belief.from), belief.token, ms(belief.stops[0].at)), (0, Some(7), 8_000));
    assert!(!belief.stops[0].on_wall);
}

#[test]
fn event_2_a_raises_the_fence_and_claims_the_row_in_one_write() {
    let run = story();
    let raise = run.raise("A");
    assert_eq!((ms(raise.at), raise.token, raise.accepted), (500, Some(7), true));
    let (before, after) = (run.row("billing", 499), run.row("billing", 500));
    assert_eq!((before.fence, before.state), (Some(0), RowState::Queued));
    assert_eq!((after.fence, after.state, after.owner), (Some(7), RowState::Running, Some(7)));
    assert_eq!(run.state(499, "billing", "indexed").as_deref(), None);
    assert_eq!(run.state(500, "billing", "indexed").as_deref(), Some("yes"));
}

#[test]
fn event_3_a_writes_chunk_1() {
    let run = story();
    let write = run.chunk("A", 1);
    assert_eq!((ms(write.at), write.token, write.accepted, write.stale), (1_000, Some(7), true, false));
    assert_eq!(write.kind, WriteKind::Item { item: 0, effects: 5_000 });
}

#[test]
fn event_4_a_renews_and_snapshot_1() {
    let run = story();
    assert_eq!(ms(deadline_set(run.lease("A"), 3_000).until), 13_000);
    assert_eq!(ms(stop_for_request_at(run.belief("A"), 3_000).at), 11_000);
    assert_eq!(run.lease("A").deadlines.len(), 2, "the grant and one renewal");
    // Snapshot 1, read from the state of the processes.
    assert_eq!(run.state(3_001, "A", "believes").as_deref(), Some("it holds job (token 7)"));
    assert_eq!(run.state(3_001, "billing", "fence").as_deref(), Some("7"));
    assert_eq!(run.state(3_001, "billing", "items done").as_deref(), Some("1"));
}

#[test]
fn event_5_a_checks_its_stop_time_and_passes() {
    let run = story();
    let checks = run.incidents("A", checked);
    let last = checks.last().expect("A checks");
    assert_eq!(ms(last.at), 3_900);
    let IncidentKind::Checked { passed: true, stop: Some(stop) } = last.what else {
        panic!("{:?}", last.what)
    };
    assert_eq!(stop / 1_000, 11_000);
}

#[test]
fn event_6_a_pauses_with_chunk_2_in_its_buffer() {
    let run = story();
    let pause = run.block("a-pause");
    assert_eq!((ms(pause.from), pause.until.map(ms)), (4_000, Some(19_000)));
    assert_eq!(pause.target, FaultTarget::Processes(vec![run.process("A")]));
    assert_eq!(run.state(4_000, "A", "next item").as_deref(), Some("2"));
    assert_eq!(run.0.view(at(4_000)).processes[run.process("A").index()].health, Health::Paused);
}

#[test]
fn event_7_the_lease_runs_out() {
    let run = story();
    let (ended, how) = run.lease("A").ended.expect("the lease ended");
    assert_eq!((ms(ended), how), (13_000, Ending::Expired));
    assert_eq!(run.state(12_999, "n1", "lease").as_deref(), Some("A, until 13 s"));
    assert_eq!(run.state(13_001, "n1", "lease"), None);
}

#[test]
fn event_8_b_acquires() {
    let run = story();
    let lease = run.lease("B");
    assert_eq!((ms(lease.granted), lease.token, ms(lease.deadlines[0].until)), (13_500, Some(12), 23_500));
    assert_eq!(ms(run.belief("B").stops[0].at), 21_500);
}

#[test]
fn event_9_b_raises_the_fence_before_it_reads_anything_and_gets_the_old_row_back() {
    let run = story();
    let writes = run.writes("B");
    assert_eq!(writes[0].kind, WriteKind::Raise, "the first request to the store");
    assert_eq!((ms(writes[0].at), writes[0].token, writes[0].fence), (13_600, Some(12), Some(7)));
    let store = run.process("billing");
    let reads = run.incidents("B", |what| matches!(what, IncidentKind::Read { .. }));
    assert!(!reads.iter().any(|read| matches!(read.what, IncidentKind::Read { from, .. } if from == store)));
    assert_eq!(run.row("billing", 13_600).fence, Some(12));
    // According to the row, one chunk is done, so B continues with the second.
    assert_eq!(writes[1].kind, WriteKind::Item { item: 1, effects: 5_000 });
}

#[test]
fn event_10_b_writes_chunk_2_and_snapshot_2() {
    let run = story();
    let write = run.chunk("B", 2);
    assert_eq!((ms(write.at), write.token, write.accepted, write.stale), (14_000, Some(12), true, false));
    let view = run.0.view(at(14_000));
    assert_eq!(view.processes[run.process("A").index()].health, Health::Paused);
    assert_eq!(run.state(14_000, "B", "believes").as_deref(), Some("it holds job (token 12)"));
    assert_eq!(run.state(14_000, "billing", "fence").as_deref(), Some("12"));
}

#[test]
fn event_11_bs_wall_clock_steps_back_and_a_wakes() {
    let run = story();
    assert_eq!(ms(run.block("b-clock").from), 16_000);
    let host = run.0.topology.host("B").expect("B has a host");
    let (mono, wall) = run.0.clocks_at(host, at(16_000));
    assert_eq!((mono.as_micros(), wall.as_micros()), (16_000_000, 13_000_000));
    let woke = one(run.incidents("A", |what| *what == IncidentKind::Woke).into_iter());
    assert_eq!(ms(woke.at), 19_000);
}

#[test]
fn event_12_chunk_2_of_a_is_refused_and_snapshot_3() {
    let run = story();
    let write = run.chunk("A", 2);
    assert_eq!((ms(write.sent), ms(write.at)), (19_000, 19_050));
    assert_eq!((write.token, write.fence), (Some(7), Some(12)));
    assert!(!write.accepted && write.stale);
    let (ended, loss) = run.belief("A").ended.expect("A gives up the lock");
    // A gives up the lock before it receives the answer: when it resumes, its stop time has passed.
    assert_eq!((ms(ended), loss), (19_000, Loss::StopTime));
    assert_eq!(run.row("billing", 19_500), run.row("billing", 14_000), "the row is exactly as B left it");
}

#[test]
fn event_13_bs_last_renewal_that_the_service_applied() {
    let run = story();
    let last = run.lease("B").deadlines.last().expect("the lease has a deadline");
    assert_eq!((ms(last.set), ms(last.until), last.by), (19_500, 29_500, DeadlineBy::Renewal));
}

#[test]
fn event_14_b_writes_again() {
    let run = story();
    let write = run.chunk("B", 3);
    assert_eq!((ms(write.at), write.token, write.accepted), (20_000, Some(12), true));
}

#[test]
fn event_15_b_dies_holding_the_job() {
    let run = story();
    let death = run.block("b-dies");
    assert!(ms(death.from) > 20_000, "after its last write");
    assert!(ms(death.from) < 22_500, "before its next renewal");
    assert_eq!(death.until, None);
    assert_eq!(run.belief("B").ended, Some((death.from, Loss::Crashed)));
}

#[test]
fn event_16_bs_key_is_deleted_and_snapshot_4() {
    let run = story();
    let (ended, how) = run.lease("B").ended.expect("the lease ended");
    assert_eq!((ms(ended), how), (29_500, Ending::Expired));
    assert_eq!(run.state(29_499, "n1", "key").as_deref(), Some("job: created by B at revision 12"));
    assert_eq!(run.state(29_501, "n1", "lease"), None, "the lock is free");
    let row = run.row("billing", 29_999);
    assert_eq!((row.state, row.owner), (RowState::Running, Some(12)));
}

#[test]
fn events_17_and_18_the_sweeper_sees_the_orphan_twice_and_requeues_it() {
    let run = story();
    let found: Vec<_> = run
        .sweeps()
        .iter()
        .filter(|sweep| sweep.kind != SweepKind::Skipped)
        .map(|s| (ms(s.at), s.kind))
        .collect();
    assert_eq!(found, [(30_000, SweepKind::OrphanSeen), (40_000, SweepKind::OrphanConfirmed)]);
    let requeue = one(run.writes("sweeper").into_iter());
    assert_eq!((requeue.kind, requeue.accepted), (WriteKind::Requeue, true));
    let row = run.row("billing", ms(requeue.at));
    assert_eq!((row.state, row.fence), (RowState::Queued, Some(12)));
}

#[test]
fn event_19_c_acquires_and_is_the_third_to_raise_the_fence() {
    let run = story();
    let lease = run.lease("C");
    assert_eq!((ms(lease.granted), lease.token), (40_200, Some(15)));
    let is_raise = |write: &&scenario::facts::Write| write.kind == WriteKind::Raise;
    let raises: Vec<_> =
        run.0.facts.writes.iter().filter(is_raise).map(|w| (w.fence, w.token, w.accepted)).collect();
    assert_eq!(
        raises,
        [(Some(0), Some(7), true), (Some(7), Some(12), true), (Some(12), Some(15), true)],
        "exactly three writes raise the fence"
    );
}

#[test]
fn event_20_cs_last_renewal_with_n1() {
    let run = story();
    let n1 = run.process("n1");
    let last =
        run.lease("C").deadlines.iter().rfind(|deadline| deadline.server == n1).expect("n1 granted it");
    assert_eq!((ms(last.set), ms(last.until), last.by), (46_200, 56_200, DeadlineBy::Renewal));
    assert_eq!(ms(stop_for_request_at(run.belief("C"), 46_200).at), 54_200);
}

#[test]
fn event_21_n1_dies() {
    let run = story();
    assert_eq!(ms(run.block("n1-dies").from), 47_000);
    assert_eq!(run.leader_terms("n1").last().and_then(|leader_term| leader_term.until).map(ms), Some(47_000));
    // Grants and tokens are in the log of every member.
    assert_eq!(run.state(47_000, "n2", "key").as_deref(), Some("job: created by C at revision 15"));
    assert_eq!(run.state(47_000, "n3", "key").as_deref(), Some("job: created by C at revision 15"));
    assert_eq!(run.state(47_000, "n2", "lease"), None, "the deadline was only in n1's memory");
}

#[test]
fn event_22_the_new_leader_restarts_the_lease_and_cs_retry_finds_it_snapshot_5() {
    let run = story();
    assert_eq!(ms(one(run.leader_terms("n2").into_iter()).from), 49_100);
    let restart = deadline_set(run.lease("C"), 49_100);
    assert_eq!((ms(restart.until), restart.by), (59_100, DeadlineBy::NewLeader));
    let failed = run.incidents("C", |what| matches!(what, IncidentKind::RenewalFailed { .. }));
    let failed = one(failed.into_iter());
    assert_eq!(ms(failed.at), 49_200);
    assert!(matches!(failed.what, IncidentKind::RenewalFailed { server, .. } if server == run.process("n1")));
    let retried = run.lease("C").deadlines.iter().find(|deadline| deadline.set >= failed.at);
    let retried = retried.expect("the retry is applied");
    assert_eq!((retried.server, retried.by), (run.process("n2"), DeadlineBy::Renewal));
    assert!(ms(retried.set) - ms(failed.at) <= 1, "the retry is immediate");
}

#[test]
fn event_23_c_finishes() {
    let run = story();
    let finish = one(run.0.facts.writes.iter().filter(|write| write.kind == WriteKind::Finish));
    assert_eq!((finish.worker, finish.token, finish.accepted), (run.process("C"), Some(15), true));
    assert!(ms(finish.at) < 52_000);
    let row = run.row("billing", ms(finish.at));
    assert_eq!((row.state, row.done), (RowState::Done, 10));
    assert_eq!(run.state(ms(finish.at), "billing", "indexed").as_deref(), None);
}

#[test]
fn event_24_c_releases_and_snapshot_6() {
    let run = story();
    let lease = run.lease("C");
    let (ended, how) = lease.ended.expect("C released the lock");
    assert_eq!((ms(ended), how, lease.end_revision), (52_000, Ending::Released, Some(16)));
    assert!(run.0.facts.leases.iter().all(|lease| lease.ended.is_some()), "no holder");
    assert!(run.0.facts.beliefs.iter().all(|belief| belief.ended.is_some()));
    let row = run.row("billing", 60_000);
    assert_eq!((row.fence, row.state), (Some(15), RowState::Done));
    assert_eq!(run.state(52_001, "n2", "key").as_deref(), Some("of-others: created at revision 8"));
}

/// Each of the 50,000 invoices is charged once.
#[test]
fn every_chunk_is_charged_once() {
    let run = story();
    let verdict = run.verdict();
    assert_eq!((verdict.stale_accepted, verdict.stale_rejected, verdict.duplicates), (0, 1, 0));
    assert_eq!((verdict.corrupting, verdict.valid_rejected, verdict.token_regressions), (0, 0, 0));
    assert_eq!((verdict.lost_acks, verdict.stale_reads, verdict.unfinished), (0, 0, 0));
    let charged: u64 = run
        .0
        .facts
        .writes
        .iter()
        .filter(|write| write.accepted)
        .map(|write| match write.kind {
            WriteKind::Item { effects, .. } => u64::from(effects),
            WriteKind::Raise | WriteKind::Finish | WriteKind::Requeue => 0,
        })
        .sum();
    assert_eq!(charged, 50_000);
    // A believed that it held the lock from 0 s to 19 s, B from 13.5 s.
    assert_eq!(span_ms(verdict.overlap), 5_500);
}

/// The page can simulate about 4,000 events at each movement of the pointer.
#[test]
fn it_takes_few_enough_steps_to_be_played_at_every_move_of_a_pointer() {
    assert!(story().0.inputs_taken <= 5_000, "{} inputs", story().0.inputs_taken);
}
