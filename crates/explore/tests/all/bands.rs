//! Bands of the playground, whose results are known.

use document::Document;
use explore::RepairCard::{Check, Fence, LongerLease, RaiseFirst, Renewals};
use explore::{
    AttackRows, BandSearch, CommonFault, FaultDrop, PickedFault, PlaygroundGoal, RepairCard, Vary,
};
use kernel::Span;
use scenario::{Band, Colour, simulate};

fn story(name: &str) -> Document {
    Document::parse(scenario::story(name).unwrap().text).unwrap()
}

fn sized(document: &Document, fault: CommonFault, on: &str) -> FaultDrop {
    FaultDrop::new(document, &simulate(&document.scenario().unwrap()), PickedFault::Common(fault), on)
        .unwrap()
}

fn band(document: &Document, fault: CommonFault, on: &str) -> Band {
    let run = simulate(&document.scenario().unwrap());
    let mut search =
        BandSearch::of_drops(&run, vec![sized(document, fault, on)], Span::ZERO, run.scenario.duration.0);
    while !search.advance(100) {}
    search.bands().remove(0)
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
        [Some(Colour::Red), None, Some(Colour::Red), None]
    );
}

#[test]
fn no_fault_of_a_replica_changes_the_colour() {
    for fault in [CommonFault::Pause, CommonFault::ClockSkew, CommonFault::Partition] {
        let band = band(&story("playground"), fault, "n2");
        assert!(band.parts.iter().all(|part| part.colour.is_none()), "{fault:?}: {band:?}");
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
    let vary = Vary { path: "lock.ttl".to_owned(), from: Span::from_secs(5), to: Span::from_secs(10) };
    let mut search = BandSearch::of_values(&Document::parse(text).unwrap(), &vary, Vec::new()).unwrap();
    search.advance(1);
    assert_eq!(colour_at(&search.bands()[0], 5), Some(Colour::Amber));
}
