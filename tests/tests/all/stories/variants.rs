//! Results of the billing scenario with a single change: its variants, and edits like those on the
//! page.

use scenario::facts::{DeadlineBy, Ending, IncidentKind, Loss, RowState, WriteKind};
use scenario::report;

use super::run::{ScenarioRun, deadline_set, ms, one, span_ms};

#[test]
fn without_a_fence_the_late_chunk_charges_5000_invoices_twice() {
    for run in [
        ScenarioRun::of("billing", Some("unfenced")),
        ScenarioRun::billing(&[("store.billing.kind", "unfenced")]),
    ] {
        let write = run.chunk("A", 2);
        assert_eq!((ms(write.at), write.accepted, write.stale, write.corrupting), (19_050, true, true, true));
        assert_eq!(write.duplicates, 5_000);
        let verdict = run.verdict();
        assert_eq!((verdict.stale_accepted, verdict.stale_rejected, verdict.duplicates), (1, 0, 5_000));
    }
}

#[test]
fn c_dead_with_n1_keeps_its_lock_until_59_1_instead_of_56_2() {
    let run = ScenarioRun::of("billing", Some("c-dies"));
    let lease = run.lease("C");
    assert_eq!(ms(deadline_set(lease, 46_200).until), 56_200);
    assert_eq!(ms(deadline_set(lease, 49_100).until), 59_100);
    assert_eq!(lease.ended.map(|(at, how)| (ms(at), how)), Some((59_100, Ending::Expired)));
    assert_eq!(run.verdict().unfinished, 3);
    assert_eq!(run.row("billing", 60_000).state, RowState::Running);
}

#[test]
fn with_checkpoints_the_new_leader_goes_on_with_what_was_left() {
    let run = ScenarioRun::of("billing", Some("checkpoints"));
    let restart = deadline_set(run.lease("C"), 49_100);
    assert_eq!(restart.by, DeadlineBy::Checkpoint);
    // At the last checkpoint, at 46.7 s, the lease had 9.5 s left.
    assert_eq!(ms(restart.until), 58_600);
    assert!(ms(restart.until) < 59_100, "earlier than without checkpoints");
}

#[test]
fn on_the_monotonic_clock_b_stops_at_21_5_and_on_the_wall_clock_a_second_too_late() {
    for (variant, stopped, on_wall) in [("cut-off", 21_500, false), ("wall-clock", 24_500, true)] {
        let run = ScenarioRun::of("billing", Some(variant));
        let belief = run.belief("B");
        let stop = belief.stops.last().expect("B has a stop time");
        assert_eq!(
            (stop.reading / 1_000, stop.on_wall, ms(stop.at)),
            (21_500, on_wall, stopped),
            "{variant}"
        );
        assert_eq!(belief.ended.map(|(at, why)| (ms(at), why)), Some((stopped, Loss::StopTime)), "{variant}");
        assert_eq!(run.lease("B").ended.map(|(at, _)| ms(at)), Some(23_500), "{variant}");
    }
}

#[test]
fn in_an_election_exactly_one_candidate_wakes_and_leads_with_epoch_13() {
    let run = ScenarioRun::of("billing", Some("election"));
    let woken =
        run.0.facts.incidents.iter().filter(|incident| matches!(incident.what, IncidentKind::Woken { .. }));
    let woken: Vec<_> = woken.filter(|incident| ms(incident.at) >= 29_500).collect();
    assert_eq!(woken.len(), 1);
    assert_eq!((woken[0].process, ms(woken[0].at)), (run.process("C"), 29_500));
    let lease = run.lease("C");
    assert_eq!((ms(lease.granted), lease.token), (29_500, Some(13)));
}

/// If the pause starts before A's check at 3.9 s, A checks its stop time when it resumes, and
/// stops.
#[test]
fn a_pause_that_begins_before_the_check_leaves_the_stale_chunk_unsent() {
    for begins in ["1.1s", "2s", "3s", "3.5s", "3.899s"] {
        let run = ScenarioRun::billing(&[("fault.a-pause.at", begins)]);
        assert!(run.0.facts.writes.iter().all(|write| !write.stale), "{begins}");
        let chunk_2 = |write: &&scenario::facts::Write| matches!(write.kind, WriteKind::Item { item: 1, .. });
        assert_eq!(run.writes("A").into_iter().filter(chunk_2).count(), 0, "{begins}");
        let verdict = run.verdict();
        assert_eq!(
            (verdict.stale_rejected, verdict.stale_accepted, verdict.duplicates),
            (0, 0, 0),
            "{begins}"
        );
        let ended = run.belief("A").ended.map(|(_, why)| why);
        assert!(matches!(ended, Some(Loss::StopTime | Loss::LeaseGone)), "{begins}: {ended:?}");
    }
}

/// Chunk 1 has the same gap between its check at 0.8 s and its write at 0.95 s.
#[test]
fn a_pause_between_any_check_and_its_write_makes_a_stale_write() {
    let run = ScenarioRun::billing(&[("fault.a-pause.at", "900ms")]);
    let write = run.chunk("A", 1);
    assert!(write.stale && !write.accepted);
    assert_eq!(ms(write.sent), 15_900);
}

/// If A resumes before its lease expires, it renews in time.
#[test]
fn a_shorter_pause_makes_nothing_stale() {
    for lasts in ["500ms", "2s", "4s", "6s", "8s", "8.9s"] {
        let run = ScenarioRun::billing(&[("fault.a-pause.for", lasts)]);
        let verdict = run.verdict();
        assert_eq!(
            (verdict.stale_rejected, verdict.stale_accepted, verdict.duplicates),
            (0, 0, 0),
            "{lasts}"
        );
        assert!(run.chunk("A", 2).accepted, "{lasts}");
        assert!(run.0.facts.leases[0].deadlines.len() > 2, "{lasts}: A renews");
    }
}

#[test]
fn a_fence_that_rejects_an_equal_token_refuses_its_rightful_holder() {
    let run = ScenarioRun::billing(&[("store.billing.equal_token", "rejected")]);
    assert!(run.verdict().valid_rejected > 0);
    let write = run.chunk("A", 1);
    assert_eq!((write.accepted, write.stale, write.token, write.fence), (false, false, Some(7), Some(7)));
}

/// A resumes at 13.6 s, when B's request to raise the fence reaches the store. A's chunk arrives 50
/// ms later.
#[test]
fn a_fence_whose_check_and_write_are_two_steps_lets_a_stale_write_in() {
    let one_step = ScenarioRun::billing(&[("fault.a-pause.for", "9.6s")]);
    let write = one_step.chunk("A", 2);
    assert_eq!((ms(write.at), write.stale, write.accepted), (13_650, true, false));

    // With two steps, writes take longer, so A's check and the pause after it are later. The store
    // checks B's request at 13.6 s and applies it at 13.8 s; until then, the fence is 7.
    let two_steps = ScenarioRun::billing(&[
        ("store.billing.check_gap", "200ms"),
        ("fault.a-pause.at", "4.35s"),
        ("fault.a-pause.for", "9.25s"),
    ]);
    let (raise, write) = (two_steps.raise("B"), two_steps.chunk("A", 2));
    assert_eq!((ms(write.sent), ms(raise.at), ms(write.at)), (13_600, 13_800, 13_850));
    assert!(
        write.stale && write.accepted && write.corrupting,
        "accepted, although the fence was raised before the write was applied"
    );
    assert_eq!((two_steps.verdict().stale_accepted, two_steps.verdict().corrupting), (1, 1));
    assert_eq!(two_steps.row("billing", ms(write.at)).fence, Some(12), "the fence does not decrease");
}

/// Martin Kleppmann's example: a client writes after its lease has expired during a pause.
#[test]
fn kleppmanns_client_overwrites_unless_the_storage_checks_the_token() {
    for (variant, accepted) in [(None, true), (Some("fenced"), false)] {
        let run = ScenarioRun::of("kleppmann-gc-pause", variant);
        let (first, second) = (run.lease("W1"), run.lease("W2"));
        assert_eq!((first.token, second.token), (Some(33), Some(34)));
        let late = one(run.writes("W1").into_iter());
        assert_eq!((late.token, late.stale, late.accepted), (Some(33), true, accepted), "{variant:?}");
        assert!(late.at > second.granted);
        // The fence does not affect beliefs: from 10 s, when W2 acquires the lock, until W2 ends its
        // program at 12 s, both believe that they hold the lock. W1 is paused until 16 s.
        assert_eq!(span_ms(run.verdict().overlap), 2_000);
        assert_eq!(span_ms(run.verdict().concurrent_holders), 0);
        assert_eq!(run.verdict().stale_accepted, u64::from(accepted));
        assert_eq!(run.verdict().stale_rejected, u64::from(!accepted));
    }
}

/// A release wakes all watching workers, only one in a queue, and no polling worker.
#[test]
fn a_release_wakes_all_who_watch_one_of_a_queue_and_nobody_who_polls() {
    let run = ScenarioRun::of("billing", Some("election"));
    assert_eq!(report::load(&run.0).max_woken, 1);
    for (wait, woken) in [("\"queue\"", 1), ("\"watch\"", 3), ("{ poll = \"1s\" }", 0)] {
        let worker = |name: &str, start: &str| {
            format!(
                "[[worker]]\nname = \"{name}\"\nstart = \"{start}\"\nwait = {wait}\nprogram = [{{ acquire = \"job\" }}, {{ work = \"4s\" }}, {{ release = \"job\" }}]\n"
            )
        };
        let workers: String = [("A", "0s"), ("B", "1s"), ("C", "1.1s"), ("D", "1.2s")]
            .map(|(name, start)| worker(name, start))
            .concat();
        let text = format!(
            "version = 1\ntitle = \"Herd\"\nduration = \"30s\"\n[lock]\nkind = \"etcd\"\nttl = \"9s\"\n[[store]]\nname = \"S\"\nkind = \"unfenced\"\nlock = \"job\"\n{workers}"
        );
        let run = fencepost_tests::run_text(&text);
        assert_eq!(report::load(&run).max_woken, woken, "{wait}");
        // Each worker holds the lock for 4 s and renews once, after 3 s.
        assert_eq!(report::load(&run).renewals, 4, "{wait}");
        assert_eq!(report::load(&run).renewals_per_ks, 133, "{wait}");
    }
}
