//! Tests that each chapter and each of its moves has the result that its texts promise, for the reason that they give.

use fencepost_tests::{case, played};
use scenario::focus::MarkSubject;
use scenario::{Chapter, ChapterMove, Colour, Move, PAGE_CHAPTERS, Run, Variant};

#[derive(Debug, PartialEq)]
enum StaleWrite {
    /// It has this number of victims.
    ChargesTwice(u64),
    Overwrites,
    Rejected,
    NotSent,
}
use StaleWrite::{ChargesTwice, NotSent, Overwrites, Rejected};

fn stale_write(run: &Run) -> StaleWrite {
    let verdict = run.verdict;
    match (verdict.stale_accepted, verdict.corrupting, verdict.stale_rejected) {
        (stale @ 1.., _, 0) if stale == verdict.duplicates => ChargesTwice(stale),
        (1, 1, 0) => Overwrites,
        (0, 0, 1) => Rejected,
        (0, 0, 0) => NotSent,
        _ => panic!("{}: {verdict:?}", run.scenario.title),
    }
}

/// Returns the story and the moves of each chapter, and then those of two stories with the same faults.
fn stories_with_moves() -> Vec<(&'static str, Vec<&'static str>)> {
    let moves = |chapter: &Chapter| chapter.moves.iter().map(|each| each.variant).collect();
    let others = [("clock-skew", vec![ChapterMove::FENCED, "etcd"]), ("failover", vec!["etcd"])];
    PAGE_CHAPTERS.iter().map(|chapter| (chapter.story, moves(chapter))).chain(others).collect()
}

#[test]
fn each_move_has_its_result() {
    let promised: [&[StaleWrite]; 7] = [
        &[ChargesTwice(3), Rejected, ChargesTwice(1)],
        &[ChargesTwice(4), Rejected, NotSent],
        &[ChargesTwice(4), Rejected, NotSent],
        &[NotSent, NotSent, NotSent, Rejected],
        &[Overwrites, Rejected, NotSent, Overwrites, NotSent],
        &[Overwrites, Rejected, NotSent],
        &[Overwrites, NotSent],
    ];
    assert_eq!(stories_with_moves().len(), promised.len());
    for ((story, moves), promised) in stories_with_moves().into_iter().zip(promised) {
        let variants = [None].into_iter().chain(moves.into_iter().map(Some));
        let results: Vec<_> = variants.map(|variant| stale_write(&played(story, variant, &[]))).collect();
        assert_eq!(results, promised, "{story}");
    }
}

#[test]
fn each_chapter_has_one_fault_that_can_be_dragged_away() {
    for ((story, _), harmless) in
        stories_with_moves().into_iter().zip(["18.5s", "19s", "19.5s", "9s", "1.9s", "9s", "4s"])
    {
        assert_eq!(played(story, None, &[]).topology.faults.len(), 1, "{story}");
        let dragged = played(story, None, &[("fault.0.at", harmless)]);
        assert_eq!(stale_write(&dragged), NotSent, "{story}");
    }
}

#[test]
fn each_chapter_names_a_goal_that_exists() {
    let goals: Vec<_> = PAGE_CHAPTERS
        .iter()
        .map(|chapter| chapter.goal.map(|goal| explore::PlaygroundGoal::index_of(goal).unwrap()))
        .collect();
    assert_eq!(goals, [Some(0), Some(1), Some(2), None, Some(3)]);
}

/// Each caption but the first is about the process of one step.
#[test]
fn a_narration_has_a_caption_for_each_step() {
    let told: [&[&str]; 2] = [&["n1", "A", "B", "A"], &["n1", "n2", "B", "B", "A"]];
    let narrated: Vec<_> = PAGE_CHAPTERS.iter().filter(|chapter| !chapter.narration.is_empty()).collect();
    assert_eq!(narrated.len(), told.len());
    for (chapter, told) in narrated.into_iter().zip(told) {
        let run = played(chapter.story, None, &[]).explained();
        let acting: Vec<&str> = run.focus.steps.iter().map(|step| run.name(step.process)).collect();
        assert_eq!((&acting[..], chapter.narration.len()), (told, told.len()), "{}", chapter.story);
    }
}

#[test]
fn the_switch_makes_the_move_to_the_fence() {
    for (story, moves) in stories_with_moves() {
        if !moves.contains(&ChapterMove::FENCED) {
            continue;
        }
        let mut document = case(story, None).document;
        let switch = document.fence_switch().unwrap();
        document.switch(&switch.path, &switch.value).unwrap();
        let switched = scenario::simulate(&document.scenario().unwrap());
        assert_eq!(switched.verdict, played(story, Some(ChapterMove::FENCED), &[]).verdict);
    }
}

#[test]
fn the_next_move_follows_the_variant_and_the_switch() {
    let leaders = PAGE_CHAPTERS[4];
    for (variant, is_fence_on, next) in [
        (None, false, Some("fenced")),
        (None, true, Some("lease")),
        (Some("fenced"), false, Some("fenced")),
        (Some("fenced"), true, Some("lease")),
        (Some("lease"), false, Some("slow-lease")),
        (Some("slow-lease"), true, Some("slow-read-index")),
        (Some("slow-read-index"), false, None),
    ] {
        assert_eq!(leaders.next_move(variant, is_fence_on).map(|next| next.variant), next, "{variant:?}");
    }
}

/// The slow clock also stretches W1's work. Here W1 is due to write at 2.8 s of true time with either clock.
#[test]
fn the_slow_clock_acts_through_the_leader_lease() {
    let writing_at = |variant, reading: &str| {
        let write = "{ write = 'storage', effects = 0 }";
        let program = format!("[{{ acquire = 'leadership' }}, {write}, {{ until = '{reading}' }}, {write}]");
        stale_write(&played("two-leaders", Some(variant), &[("worker.W1.program", &program)]))
    };
    assert_eq!(writing_at("lease", "2.8s"), NotSent);
    assert_eq!(writing_at("slow-lease", "1.9s"), Overwrites);
    assert_eq!(writing_at("slow-read-index", "1.9s"), NotSent);
}

#[test]
fn a_fast_clock_ends_a_lease_of_etcd_early() {
    let drift = "{ id = 'fast', kind = 'clock-drift', on = 'n1', at = '2s', ppm = 3000000 }";
    assert_eq!(stale_write(&played("clock-skew", Some("etcd"), &[("fault.0", drift)])), Overwrites);
}

#[test]
fn the_failover_hits_the_leader_of_both_services() {
    for variant in [None, Some("etcd")] {
        let run = played("failover", variant, &[]);
        let failover = scenario::facts::failovers(&run.facts, &run.topology).remove(0);
        let (successor, _) = failover.successor.unwrap();
        assert_eq!([run.name(failover.server), run.name(successor)], ["n1", "n2"]);
    }
}

#[test]
fn every_move_keeps_the_edits_and_replaces_the_previous_move() {
    for (story, _) in stories_with_moves() {
        let second = case(story, None).document.get("worker.1.name").unwrap();
        let pause =
            format!("+ fault = {{ id = 'own', kind = 'pause', on = '{second}', at = '1s', for = '1s' }}");
        let pause = pause.parse().unwrap();
        let variants = Variant::all(&case(story, None).document);
        let edited = |variant: &Variant| {
            let mut document = case(story, variant.name.as_deref()).document;
            document.apply(&pause).unwrap();
            document.set("lock.ttl", "7s").unwrap();
            document
        };
        for from in &variants {
            assert_eq!(Variant::nearest(&variants, &edited(from)).unwrap().name, from.name);
            assert!(from.is(&from.without_edits(&edited(from))) && !from.is(&edited(from)));
            for to in &variants {
                let moved = from.move_to(to, &edited(from));
                let (got, wanted) = (moved.document.scenario().unwrap(), edited(to).scenario().unwrap());
                assert_eq!(moved.replaced, [""; 0]);
                assert_eq!(
                    (got.lock, got.store, got.worker, got.fault),
                    (wanted.lock, wanted.store, wanted.worker, wanted.fault),
                    "{story} from {:?} to {:?}",
                    from.name,
                    to.name
                );
            }
        }
    }
}

#[test]
fn a_move_names_the_edits_that_it_cannot_keep() {
    let mut document = case("failover", None).document;
    let [redis, etcd] = &Variant::all(&document)[..] else { panic!("the story has one variant") };
    for (path, value) in [("lock.lag", "1s"), ("lock.min_replicas", "1"), ("fault.failover.at", "3s")] {
        document.set(path, value).unwrap();
    }
    let moved = redis.move_to(etcd, &document);
    assert_eq!(moved.replaced, ["lock.lag", "lock.min_replicas"]);
    assert_eq!(moved.document.get("lock.kind").unwrap(), "etcd");
    assert_eq!(moved.document.get("fault.failover.at").unwrap(), "3s");
}

#[test]
fn no_answer_is_confirmed_without_the_fault() {
    for (story, _) in stories_with_moves() {
        for variant in Variant::all(&case(story, None).document) {
            let name = variant.name.as_deref();
            assert!(variant.is_confirmed_by(&played(story, name, &[])));
            if variant.has_faults() {
                let first = format!("fault.{}.enabled", played(story, name, &[]).topology.faults[0].id);
                let calm = played(story, name, &[(&first, "false")]);
                assert!(!variant.is_confirmed_by(&calm), "{story} {name:?}");
            }
        }
    }
}

/// The last heartbeat before the partition leaves at 1.1 s, and the lease lasts 900 ms on the leader's clock.
#[test]
fn the_leader_lease_is_marked_from_the_last_acknowledged_heartbeat() {
    let lease_in_millis = |variant| {
        played("two-leaders", Some(variant), &[]).focus.marks.iter().find_map(|mark| match mark.subject {
            MarkSubject::LeaderLease { until } => Some([mark.at, until].map(|at| at.as_micros() / 1_000)),
            _ => None,
        })
    };
    assert_eq!(lease_in_millis("lease"), Some([1_100, 2_000]));
    // At half speed from 1 s on, the next heartbeat is too late.
    assert_eq!(lease_in_millis("slow-lease"), Some([1_000, 2_800]));
    assert_eq!(lease_in_millis("slow-read-index"), None);
    assert_eq!(played("two-leaders", Some("lease"), &[]).banner(Move::Opened).colour, Colour::Neutral);
}
