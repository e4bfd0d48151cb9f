//! Faults that are dragged and dropped in the chapters: the results of their starts, and the moves that follow them.

use editor::{Lane, Lost, NewFault, ValidDocument, is_shown_by, next_move, variant_of, without_only_fault};
use explore::{CommonFault, DropLane, PickedFault, PlaygroundGoal};
use fencepost_tests::case;
use kernel::Span;
use scenario::verdict::Verdict;
use scenario::{PAGE_CHAPTERS, Run, Variant, simulate};

/// Twenty even starts on the axis of the first three chapters.
fn starts() -> impl Iterator<Item = Span> {
    (0..20).map(|nth| Span::from_millis(nth * 1_300))
}

fn open(story: &str, variant: Option<&str>) -> ValidDocument {
    ValidDocument::new(case(story, variant).document).unwrap()
}

fn run(revision: &ValidDocument) -> Run {
    simulate(&revision.scenario)
}

fn dragged(open: &ValidDocument, start: Span) -> ValidDocument {
    let mut document = open.document.clone();
    document.set("fault.0.at", &document::Dur(start).to_string()).unwrap();
    open.followed_by(document).unwrap().with_result()
}

/// Drops a fault in place of the chapter's own. Without a name, it goes on the lane of the lock service.
fn dropped(open: &ValidDocument, fault: CommonFault, on: Option<&str>, start: Span) -> ValidDocument {
    let target = without_only_fault(open).unwrap();
    let run = run(&target);
    let lane = on.map_or(Lane::LockService, |name| Lane::Of(run.topology.process(name).unwrap()));
    let lane = DropLane::new(&target.document, &run, PickedFault::Common(fault), lane.process()).unwrap();
    target.followed_by(lane.fault_at(start).added(start).unwrap().0.document).unwrap().with_result()
}

fn verdicts(story: &str, variant: Option<&str>) -> Vec<Verdict> {
    starts().map(|start| run(&dragged(&open(story, variant), start)).verdict).collect()
}

#[test]
fn most_starts_of_the_jump_do_damage_and_the_fence_rejects_all_of_those() {
    let (unfenced, fenced) = (verdicts("early-expiry", None), verdicts("early-expiry", Some("fenced")));
    let mut victims: Vec<u64> = unfenced.iter().map(|verdict| verdict.duplicates).collect();
    assert!(victims.iter().filter(|victims| **victims > 0).count() >= 12, "{victims:?}");
    for (unfenced, fenced) in unfenced.iter().zip(&fenced) {
        assert_eq!((fenced.duplicates, fenced.stale_rejected > 0), (0, unfenced.duplicates > 0));
    }
    victims.dedup();
    // The first start is before the grant.
    assert_eq!(victims, [0, 4, 3, 2, 1, 0]);
}

#[test]
fn the_failover_passes_the_fence_before_the_copy_and_is_rejected_after_it() {
    let all = verdicts("lost-token", None);
    let accepted = all.iter().filter(|verdict| verdict.stale_accepted > 0).count();
    let rejected = all.iter().filter(|verdict| verdict.stale_rejected > 0).count();
    assert!(accepted >= 4 && rejected >= 6, "{accepted} accepted, {rejected} rejected");

    let (written, variants) = (open("lost-token", None), Variant::all(&case("lost-token", None).document));
    for (start, verdict) in starts().zip(all) {
        let moved = dragged(&written, start);
        let reached = variant_of(&variants, &moved, &run(&moved)).unwrap().name.as_deref();
        assert_eq!(reached, (verdict.stale_rejected > 0).then_some("later"), "{start:?}");
    }
    assert!(verdicts("lost-token", Some("etcd")).iter().all(|verdict| verdict.token_regressions == 0));
}

#[test]
fn each_dropped_fault_does_damage_on_half_of_the_first_chapter() {
    let written = open("double-charge", None);
    for (fault, on) in [
        (CommonFault::Pause, Some("A")),
        (CommonFault::ClockSkew, Some("A")),
        (CommonFault::ClockSkew, None),
        (CommonFault::Failover, None),
    ] {
        let harmful =
            starts().filter(|start| run(&dropped(&written, fault, on, *start)).verdict.duplicates > 0);
        let harmful = harmful.count();
        assert!(harmful >= 10, "{fault:?} on {on:?}: {harmful}");
    }
}

#[test]
fn a_drop_replaces_the_only_fault_unless_its_worker_would_then_have_no_work() {
    for story in ["double-charge", "early-expiry", "lost-token"] {
        let written = open(story, None);
        let run = run(&written);
        let [a, b] = ["A", "B"].map(|name| Lane::Of(run.topology.process(name).unwrap()));
        let picked = PickedFault::Common(CommonFault::Pause);
        let new =
            NewFault::new(&written, &run, picked, &[Lane::LockService, a, b]).unwrap().replacing_only_fault();
        assert_eq!([0, 1, 2].map(|lane| new.replaces_on(lane)), [true, true, false], "{story}");
        assert_eq!([1, 2].map(|lane| new.target_on(lane).scenario.fault[0].enabled()), [false, true]);
    }
}

#[test]
fn each_move_shows_its_point_after_any_drag_or_drop() {
    let (mut kept, mut restored) = (0, 0);
    for chapter in PAGE_CHAPTERS {
        let (written, variants) =
            (open(chapter.story, None), Variant::all(&case(chapter.story, None).document));
        let worker = written.scenario.worker[0].name.clone();
        let mut edited = Vec::new();
        for tenths in [1, 4, 9] {
            let start = written.scenario.duration.0.scaled(tenths, 10);
            edited.push(dragged(&written, start));
            edited.extend(CommonFault::ALL.map(|fault| {
                dropped(&written, fault, (fault != CommonFault::Failover).then_some(&worker), start)
            }));
        }
        for mut revision in edited {
            for next in chapter.moves {
                let target = variants.iter().find(|each| each.name.as_deref() == Some(next.variant)).unwrap();
                let made = next_move(&variants, &revision, &run(&revision), target).unwrap();
                let (name, after) = (format!("{}, {}", chapter.story, next.variant), run(&made.document));
                assert!(is_shown_by(target, &made.document, &after), "{name}");
                assert_eq!(
                    variant_of(&variants, &made.document, &after).unwrap().name,
                    target.name,
                    "{name}"
                );
                assert_ne!(made.lost, Lost::All, "{name}");
                kept += usize::from(made.lost != Lost::Faults && !target.is(&made.document.document));
                restored += usize::from(made.lost == Lost::Faults);
                revision = made.document;
            }
        }
    }
    assert!(kept > 10 && restored > 10, "{kept} kept, {restored} restored");
}

#[test]
fn the_fence_stops_an_attack_in_the_playground_unless_a_failover_repeats_the_token() {
    for (fault, on, second, passes) in [
        (CommonFault::Pause, Some("A"), 2, false),
        (CommonFault::ClockSkew, None, 1, false),
        (CommonFault::Failover, None, 1, true),
    ] {
        let written = open(explore::PLAYGROUND, None);
        let before = run(&written);
        let process = on.map(|name| before.topology.process(name).unwrap());
        let lane = DropLane::new(&written.document, &before, PickedFault::Common(fault), process).unwrap();
        let start = Span::from_secs(second);
        let mut attack = lane.fault_at(start).at(start).unwrap().document;
        assert!(simulate(&attack.scenario().unwrap()).verdict.duplicates > 0, "{fault:?}");
        PlaygroundGoal::switch_fence(&mut attack, true).unwrap();
        let fenced = simulate(&attack.scenario().unwrap());
        assert_eq!(
            (fenced.verdict.duplicates > 0, fenced.verdict.token_regressions > 0),
            (passes, passes),
            "{fault:?}"
        );
        assert_eq!(explore::Attempt::why_defeated(&fenced).is_some(), passes, "{fault:?}");
    }
}
