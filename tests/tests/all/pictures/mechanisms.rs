//! The steps and the picture of a story show the mechanism that decides it.

use fencepost_tests::{cases, played};
use scenario::Run;
use scenario::focus::{LeaseEvent, MarkSubject, WriteRole};
use scenario::terms::Check;
use timeline::{Frame, Layout, MarkKind, Options, Scene, layout};

fn picture(run: &Run) -> Layout {
    let frame = Frame::of(&run.focus);
    layout(&Scene::framed(run, &frame), &Options { view: Some(frame.view), ..Options::for_width(1_000.0) })
}

fn shown(story: &str, variant: Option<&str>) -> (Run, Layout) {
    let run = played(story, variant, &[]).explained();
    let layout = picture(&run);
    (run, layout)
}

fn subjects(run: &Run) -> Vec<MarkSubject> {
    run.focus.marks.iter().map(|mark| mark.subject).collect()
}

fn count(layout: &Layout, kind: MarkKind) -> usize {
    layout.marks.iter().filter(|mark| mark.kind == kind).count()
}

fn has_label(layout: &Layout, part: &str) -> bool {
    layout.labels.iter().any(|label| label.text.contains(part))
}

#[test]
fn no_variant_repeats_the_steps_of_its_story() {
    let steps = |run: Run| run.explained().focus.steps.into_iter().map(|step| step.text).collect::<Vec<_>>();
    let mut of_story = Vec::new();
    for case in cases() {
        match case.variant {
            None => of_story = steps(case.run()),
            Some(_) => assert_ne!(steps(case.run()), of_story, "{}", case.name()),
        }
    }
}

#[test]
fn the_woken_candidates_are_counted_and_drawn() {
    for (variant, expected) in [(None, 7), (Some("queue"), 1)] {
        let (run, layout) = shown("herd", variant);
        let woke = subjects(&run).into_iter().find_map(|subject| match subject {
            MarkSubject::Lease(_, LeaseEvent::Woke { woken, waiting }) => Some((woken, waiting)),
            _ => None,
        });
        assert_eq!((woke, count(&layout, MarkKind::Woken)), (Some((expected, 7)), expected));
        assert!(has_label(&layout, &format!("{expected} of 7")));
    }
}

#[test]
fn only_the_majority_of_five_servers_grants_the_lock() {
    let run = played("minority", None, &[]);
    let healed = run.facts.blocks[0].until.unwrap();
    let grants = run.facts.leases.iter().map(|lease| (run.name(lease.worker), lease.granted < healed));
    assert_eq!(grants.collect::<Vec<_>>(), [("B", true), ("A", false)]);
    assert!(["n3", "n4", "n5"].contains(&run.name(run.facts.leader_terms[1].process)));
}

#[test]
fn each_further_node_of_a_journal_shows_its_answer() {
    for (variant, rejections) in [(None, 2), (Some("one-node-behind"), 1)] {
        let (run, layout) = shown("journal", variant);
        let count = |wanted| subjects(&run).into_iter().filter(|subject| *subject == wanted).count();
        assert_eq!(
            (count(MarkSubject::Promise(2)), count(MarkSubject::NodeRejects)),
            (rejections, rejections)
        );
        assert_eq!(layout.lanes.len(), 5);
    }
}

#[test]
fn a_marker_is_told_from_a_stored_key() {
    for (variant, role, expires) in [
        ("keys", WriteRole::StoresKey, false),
        ("result-forgotten", WriteRole::StoresKey, false),
        ("marker-lapses", WriteRole::SetsMarker, true),
    ] {
        let (run, layout) = shown("external-api", Some(variant));
        let writer = subjects(&run).into_iter().find_map(|subject| match subject {
            MarkSubject::Write(index, own) if own == role => Some(run.name(run.facts.writes[index].worker)),
            _ => None,
        });
        assert_eq!((writer, has_label(&layout, "marker expired")), (Some("B"), expires));
    }
}

#[test]
fn pictures_have_the_numbers_that_decide() {
    assert!(has_label(&shown("kafka", None).1, "partition 1"));
    assert!(has_label(&shown("felix", None).1, "token 3"));
    assert!(has_label(&shown("sweeper-storm", None).1, "4 jobs"));
    assert_eq!(count(&shown("sweeper-storm", None).1, MarkKind::Requeue), 1, "the other stores are folded");
    assert_eq!(count(&shown("sweeper-storm", Some("brake")).1, MarkKind::Requeue), 0);
}

#[test]
fn a_holder_that_gives_up_in_a_step_says_so() {
    for (story, variant) in [("two-leaders", Some("slow-read-index")), ("sweeper-storm", None)] {
        assert!(has_label(&shown(story, variant).1, "gives up"), "{story}");
    }
}

#[test]
fn a_row_lock_is_a_bar_until_its_transaction_ends() {
    let (run, layout) = shown("row-lock", Some("died"));
    let crash = layout.scale.x(run.facts.blocks[0].from);
    let [first, second] = layout.leases.as_slice() else { panic!("{:?}", layout.leases) };
    assert!((first.rect.right() - crash).abs() < 2.0 && (second.rect.x - crash).abs() < 2.0);
}

#[test]
fn a_lane_names_only_a_check_that_is_switched_on() {
    let check = |variant| played("id-generator", variant, &[]).terms.stores[0].check;
    assert_eq!((check(None), check(Some("last-timestamp"))), (Check::Nothing, Check::Timestamp));
    let caption = |story, variant, edits| played(story, Some(variant), edits).terms.stores[0].words.caption;
    let never = [("store.billing.idempotency.retention", "10000h")];
    assert_eq!(caption("external-api", "keys", &never), caption("none", "unique-key", &[]));
    assert_ne!(caption("external-api", "keys", &never), caption("external-api", "keys", &[]));
}

#[test]
fn a_followed_process_gets_steps_and_the_run_stays_the_same() {
    let [plain, followed] = ["[]", "['B']"].map(|names| played("billing", None, &[("focus.follow", names)]));
    let b = plain.topology.process("B").unwrap();
    let of_b = |run: &Run| run.focus.steps.iter().filter(|step| step.process == b).count();
    assert!(of_b(&followed) > of_b(&plain));
    assert_eq!(plain.digest(), followed.digest());
}
