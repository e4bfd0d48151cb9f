//! Bands of the playground, whose results are known.

use document::model::Fault;
use document::{Document, Path};
use explore::RepairCard::{Check, Fence, LongerLease, RaiseFirst, Renewals};
use explore::{
    AttackRows, BandSearch, CommonFault, Continued, DropLane, FaultDrop, PickedFault, PlaygroundGoal,
    RepairCard, Vary,
};
use kernel::Span;
use scenario::{Band, Colour, Move, Run, simulate};

fn story(name: &str) -> Document {
    Document::parse(scenario::story(name).unwrap().text).unwrap()
}

fn sized(document: &Document, fault: CommonFault, on: &str) -> FaultDrop {
    FaultDrop::new(document, &simulate(&document.scenario().unwrap()), PickedFault::Common(fault), on)
        .unwrap()
}

fn band(document: &Document, fault: CommonFault, on: &str) -> Band {
    let run = simulate(&document.scenario().unwrap());
    let lane = DropLane::new(document, &run, PickedFault::Common(fault), run.topology.process(on)).unwrap();
    let mut search = BandSearch::of_lanes(&run, vec![lane], Span::ZERO, run.scenario.duration.0);
    while !search.advance(100) {}
    search.bands().remove(0)
}

fn calm_colour() -> Option<Colour> {
    Some(simulate(&story("playground").scenario().unwrap()).banner(Move::Opened).colour)
}

fn colour_at(band: &Band, seconds: u64) -> Option<Colour> {
    band.part_at(Span::from_secs(seconds)).unwrap().colour
}

fn rows(cards: &[RepairCard]) -> Vec<Band> {
    let goal = PlaygroundGoal::ALL[3];
    let mut document = goal.first_document().unwrap();
    cards.iter().for_each(|card| card.switch(&mut document, true).unwrap());
    let mut rows = AttackRows::new(&document, &goal).unwrap();
    while !rows.advance(100) {}
    rows.bands()
}

#[test]
fn a_pause_hurts_while_its_worker_holds_the_lock() {
    let band = band(&story("playground"), CommonFault::Pause, "A");
    assert_eq!(
        [2, 6, 10, 24].map(|at| colour_at(&band, at)),
        [Some(Colour::Red), calm_colour(), Some(Colour::Red), calm_colour()]
    );
}

#[test]
fn no_fault_of_a_replica_changes_the_colour() {
    for fault in [CommonFault::Pause, CommonFault::ClockSkew, CommonFault::Partition] {
        let band = band(&story("playground"), fault, "n2");
        assert!(band.parts.iter().all(|part| part.colour == calm_colour()), "{fault:?}: {band:?}");
    }
}

#[test]
fn a_check_leaves_one_instant_before_each_write_to_which_a_drop_snaps() {
    let pauses = &rows(&[Check])[0];
    let red: Vec<_> = pauses.parts.iter().filter(|part| part.colour == Some(Colour::Red)).collect();
    assert_eq!(red.len(), 4);
    let reach = Span::from_millis(150);
    for part in red {
        assert_eq!(part.first, part.last);
        assert_eq!(pauses.snapped(part.first + reach, reach), part.first);
        assert_ne!(pauses.snapped(part.first + reach.times(2), reach), part.first);
    }
}

#[test]
fn a_drop_lengthens_a_run_that_would_end_before_its_result() {
    assert_eq!(colour_at(&rows(&[LongerLease])[0], 14), Some(Colour::Red));
    let pause = sized(&story("playground"), CommonFault::Pause, "A");
    let duration = |at| pause.at(Span::from_secs(at)).unwrap().document.scenario().unwrap().duration.0;
    assert_eq!(duration(2), Span::from_secs(25));
    assert!(duration(24) > Span::from_secs(24) + pause.length());
}

#[test]
fn an_attack_outside_the_usual_rows_gets_its_own() {
    let has_red = |band: &Band| band.parts.iter().any(|part| part.colour == Some(Colour::Red));
    let red_rows = |cards| rows(cards).iter().map(has_red).collect::<Vec<_>>();
    assert_eq!(red_rows(&[Fence, RaiseFirst]), [false, false, true]);
    assert_eq!(red_rows(&[Renewals, Fence, RaiseFirst]), [false, false, false, true]);
}

#[test]
fn a_retry_is_told_from_a_second_holder() {
    let label = |on| {
        sized(&story("playground"), CommonFault::Pause, on)
            .at(Span::from_secs(2))
            .unwrap()
            .preview
            .unwrap()
            .label
    };
    assert_ne!(label("billing"), label("A"));
}

#[test]
fn a_pause_of_a_leader_outlasts_an_election() {
    assert!(sized(&story("two-leaders"), CommonFault::Pause, "n1").length() >= Span::from_millis(500));
}

#[test]
fn a_run_that_spends_its_budget_is_no_empty_place() {
    let text = r#"
        version = 1
        title = "Too many heartbeats"
        duration = "1h"
        network = { delay = "20us" }
        lock = { kind = "etcd", heartbeat = "1ms", election_timeout = "10ms" }
        worker = [{ name = "A", program = [{ acquire = "job" }] }]
    "#;
    let vary = Vary { path: Path::parse("lock.ttl"), from: Span::from_secs(5), to: Span::from_secs(10) };
    let mut search = BandSearch::of_values(&Document::parse(text).unwrap(), &vary, Vec::new()).unwrap();
    search.advance(1);
    assert_eq!(colour_at(&search.bands()[0], 5), Some(Colour::Amber));
}

/// Returns the run after a drop on the lane of a process, or else of the lock.
fn after_drop(document: &Document, fault: CommonFault, on: Option<&str>, start: Span) -> Run {
    let run = simulate(&document.scenario().unwrap());
    let lane = DropLane::new(
        document,
        &run,
        PickedFault::Common(fault),
        on.and_then(|name| run.topology.process(name)),
    );
    simulate(&lane.unwrap().fault_at(start).at(start).unwrap().document.scenario().unwrap())
}

#[test]
fn each_fault_damages_the_healthy_story_on_half_of_its_axis_and_the_fence_stops_it() {
    let healthy = story("double-charge").with_variant("healthy").unwrap();
    let mut fenced = healthy.clone();
    fenced.set("store.billing.kind", "fenced-row").unwrap();
    for (fault, on) in
        [(CommonFault::Pause, Some("A")), (CommonFault::ClockSkew, None), (CommonFault::Failover, None)]
    {
        let mut starts: Vec<Span> = (0..100).map(|percent| Span::from_millis(130 + 260 * percent)).collect();
        starts.retain(|start| after_drop(&healthy, fault, on, *start).verdict.duplicates > 0);
        println!("{fault:?}: {} %", starts.len());
        assert!(starts.len() >= 50, "{fault:?}: {starts:?}");
        for start in starts {
            let verdict = after_drop(&fenced, fault, on, start).verdict;
            assert_eq!((verdict.duplicates, verdict.stale_rejected), (0, 1), "{fault:?} at {start:?}");
        }
    }
}

#[test]
fn a_dropped_skew_slows_only_a_clock_that_times_a_leader_lease() {
    let skewed = |document: &Document| {
        let run = after_drop(document, CommonFault::ClockSkew, None, Span::from_secs(1));
        let Some(Fault::ClockDrift(drift)) = run.scenario.fault.last() else { panic!("no drift") };
        (drift.ppm < 0, run.verdict.stale_accepted)
    };
    assert_eq!(skewed(&story("two-leaders").with_variant("lease").unwrap()), (true, 1));
    let mut etcd = story("kleppmann-gc-pause");
    etcd.set("lock.reads", "lease").unwrap();
    for document in [story("two-leaders"), etcd] {
        let (is_slow, _) = skewed(&document);
        assert!(!is_slow);
    }
}

#[test]
fn the_lane_of_the_lock_stands_for_the_leader_at_each_time() {
    let document = story("two-leaders");
    let run = simulate(&document.scenario().unwrap());
    let lane = DropLane::new(&document, &run, PickedFault::Common(CommonFault::Pause), None).unwrap();
    assert_eq!([1, 3].map(|at| run.name(lane.fault_at(Span::from_secs(at)).process())), ["n1", "n2"]);
}

#[test]
fn a_continued_band_has_a_result_for_a_pause_that_outlasts_the_run() {
    let search = BandSearch::of_values(
        &story("double-charge"),
        &"fault.pause.at=0s..26s".parse().unwrap(),
        Vec::new(),
    )
    .unwrap();
    let colours = [search.clone(), search.continued()].map(|mut search| {
        while !search.advance(100) {}
        colour_at(&search.bands()[0], 24)
    });
    assert_eq!(colours, [Some(Colour::Amber), Some(Colour::Neutral)]);
}

#[test]
fn a_continued_run_counts_all_victims_of_a_long_pause() {
    for (start, victims) in [("1.5s", 6), ("10.5s", 3), ("13.5s", 2)] {
        for length in ["7s", "10.25s", "14s", "24s", "60s"] {
            let mut document = story("double-charge");
            document.set("fault.pause.at", start).unwrap();
            document.set("fault.pause.for", length).unwrap();
            Continued::to_result(&document.scenario().unwrap()).apply_to(&mut document).unwrap();
            assert_eq!(
                simulate(&document.scenario().unwrap()).verdict.duplicates,
                victims,
                "{start}, {length}"
            );
        }
    }
}

#[test]
fn the_last_goal_keeps_the_repairs_that_it_allows_and_its_attack_defeats_them() {
    let [.., earlier, goal] = PlaygroundGoal::ALL else { unreachable!() };
    for choice in 0..1 << earlier.cards.len() {
        let mut repaired = earlier.first_document().unwrap();
        for (_, card) in earlier.cards.iter().enumerate().filter(|(nth, _)| choice >> nth & 1 == 1) {
            card.switch(&mut repaired, true).unwrap();
        }
        let before = repaired.scenario().unwrap();
        let after = goal.with_repairs_of(&before).unwrap().scenario().unwrap();
        for card in goal.cards {
            assert_eq!(card.is_on(&after), card.is_on(&before) && goal.allows(*card), "{choice}: {card:?}");
        }
        assert!(simulate(&after).verdict.duplicates > 0, "{choice}");
    }
}

#[test]
fn the_band_of_an_unknown_path_is_empty() {
    for path in ["lock.tll", "worker.nobody.margin", "fault.none.for"] {
        let vary = Vary { path: Path::parse(path), from: Span::ZERO, to: Span::from_secs(2) };
        let mut search = BandSearch::of_values(&story("playground"), &vary, Vec::new()).unwrap();
        while !search.advance(100) {}
        assert_eq!(colour_at(&search.bands()[0], 1), None, "{path}");
    }
}
