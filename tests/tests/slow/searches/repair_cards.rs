//! The playground's cards: the judgement of each combination, and what the summary says of each repair.

use std::cmp::Reverse;

use document::model::FaultKind;
use document::{Document, Dur};
use explore::RepairCard::{Check, Etcd, Fence, IdempotencyKey, LongerLease, RaiseFirst, Renewals};
use explore::{
    AttackRows, Attempt, AttemptOutcome, CommonFault, Placement, PlaygroundGoal, RepairCard, RepairSearch,
    UnneededCardSearch, add_common_fault,
};
use fencepost_tests::sweeps;
use kernel::{SimTime, Span};
use scenario::facts::IncidentKind;
use scenario::{Colour, Move, Run, simulate};

use crate::sampling::is_deep;

const FENCE_GOAL: PlaygroundGoal = PlaygroundGoal::ALL[3];
const PROVIDER_GOAL: PlaygroundGoal = PlaygroundGoal::ALL[4];
const FULL_REPAIR: [RepairCard; 3] = [Fence, RaiseFirst, Etcd];

fn run(document: &Document) -> Run {
    simulate(&document.scenario().unwrap())
}

/// Returns the goal's first document, with its attack, and with exactly these cards.
fn with_cards(goal: PlaygroundGoal, cards: &[RepairCard]) -> Document {
    let mut document = goal.first_document().unwrap();
    for card in goal.cards {
        if card.is_on(&document.scenario().unwrap()) != cards.contains(card) {
            card.switch(&mut document, cards.contains(card)).unwrap();
        }
    }
    document
}

fn combinations(goal: PlaygroundGoal) -> Vec<Vec<RepairCard>> {
    let mut all = vec![Vec::new()];
    for card in goal.cards.iter().filter(|card| goal.allows(**card)) {
        all.extend(all.clone().into_iter().map(|cards| [cards, vec![*card]].concat()));
    }
    all
}

/// Checks that the rows have red as expected, and that a red part leads to a second charge.
fn has_red_rows(goal: PlaygroundGoal, cards: &[RepairCard], expected: bool) {
    let mut rows = AttackRows::new(&with_cards(goal, cards), &goal).unwrap();
    let first_red = |rows: &AttackRows| {
        rows.bands().iter().enumerate().find_map(|(row, band)| {
            Some((row, band.parts.iter().find(|part| part.colour == Some(Colour::Red))?.first))
        })
    };
    // Further samples never remove a red one.
    while first_red(&rows).is_none() && !rows.advance(10) {}
    assert_eq!(first_red(&rows).is_some(), expected, "{cards:?}");
    if let Some((row, start)) = first_red(&rows) {
        assert!(run(&rows.attack_at(row, start).unwrap()).verdict.duplicates > 0, "{cards:?}");
    }
}

/// Judges the combinations that must fail, and the smallest and the largest repair. Each repair takes a whole search,
/// so those between them are judged only by `cargo xtask test laws`.
fn judges_combinations(goal: PlaygroundGoal, count: usize, needed: &[RepairCard]) {
    assert_eq!(combinations(goal).len(), count);
    let most = combinations(goal).iter().map(Vec::len).max().unwrap();
    let repairs_goal = |cards: &Vec<RepairCard>| needed.iter().all(|card| cards.contains(card));
    let (repairs, mut failures): (Vec<_>, Vec<_>) = combinations(goal).into_iter().partition(repairs_goal);
    // In the order of `combinations`, a regular part would never have the first cards.
    failures.sort_by_key(|cards| Reverse(cards.len()));
    for cards in sweeps::part_of(failures).chain(repairs) {
        let is_repair = repairs_goal(&cards);
        let is_between = needed.len() < cards.len() && cards.len() < most;
        if is_repair && is_between && !is_deep() {
            continue;
        }
        let mut search = RepairSearch::new(&RepairSearch::subject(&with_cards(goal, &cards))).unwrap();
        while !search.advance(100) {}
        let attempt = search.result();
        let expected = if is_repair { AttemptOutcome::Repaired } else { AttemptOutcome::ChargedTwice };
        assert_eq!(attempt.outcome, expected, "{cards:?}");
        has_red_rows(goal, &cards, !is_repair);
        let attack = run(&attempt.document);
        assert_eq!(attack.verdict.duplicates == 0, is_repair, "{cards:?}");
        assert_eq!(Attempt::why_defeated(&attack).is_none(), is_repair, "{cards:?}");
        assert_eq!(
            RepairSearch::subject(&attempt.document),
            RepairSearch::subject(&with_cards(goal, &cards))
        );
    }
}

#[test]
fn only_a_fence_that_is_raised_first_with_tokens_from_etcd_repairs_billing() {
    judges_combinations(FENCE_GOAL, 64, &FULL_REPAIR);
}

#[test]
fn only_a_key_repairs_the_provider() {
    judges_combinations(PROVIDER_GOAL, 32, &[IdempotencyKey]);
}

#[test]
fn every_repair_has_a_picture_in_which_the_store_stops_a_charge() {
    for (goal, needed) in [(FENCE_GOAL, &FULL_REPAIR[..]), (PROVIDER_GOAL, &[IdempotencyKey])] {
        for cards in combinations(goal).iter().filter(|cards| needed.iter().all(|card| cards.contains(card)))
        {
            let repair = RepairSearch::subject(&with_cards(goal, cards));
            let found = RepairSearch::new(&repair).unwrap().stopped_attack();
            let (document, _) = found.unwrap_or_else(|| panic!("{cards:?}"));
            assert_eq!(RepairSearch::subject(&document), repair, "{cards:?}");
            let run = run(&document).explained();
            assert_eq!((run.verdict.duplicates, run.assessment.is_unsafe), (0, false), "{cards:?}");
            assert_eq!(run.banner(Move::Opened).colour, Colour::Green, "{cards:?}");
            let stopped = if goal == FENCE_GOAL {
                run.facts.writes.iter().find(|write| write.stale && !write.accepted).map(|write| write.at)
            } else {
                let mut incidents = run.facts.incidents.iter();
                incidents.find(|each| matches!(each.what, IncidentKind::Replayed { .. })).map(|each| each.at)
            };
            assert!(stopped.is_some_and(|at| (run.focus.from..=run.focus.to).contains(&at)), "{cards:?}");
        }
    }
}

fn unneeded(goal: PlaygroundGoal, cards: &[RepairCard]) -> Vec<RepairCard> {
    let repair = RepairSearch::subject(&with_cards(goal, cards));
    let mut search = UnneededCardSearch::new(&repair, goal.cards).unwrap();
    while !search.advance(100) {}
    search.result()
}

#[test]
fn the_unneeded_cards_are_those_outside_the_smallest_repair() {
    assert_eq!(unneeded(FENCE_GOAL, FENCE_GOAL.cards), [Check, LongerLease, Renewals]);
    assert_eq!(unneeded(FENCE_GOAL, &FULL_REPAIR), []);
    assert_eq!(unneeded(PROVIDER_GOAL, &[Renewals, Etcd, IdempotencyKey]), [Renewals, Etcd]);
}

#[test]
fn a_card_changes_nothing_but_itself() {
    for goal in [FENCE_GOAL, PROVIDER_GOAL] {
        assert_eq!(run(&goal.first_document().unwrap()).verdict.duplicates, 1);
        for cards in combinations(goal) {
            let document = with_cards(goal, &cards);
            let scenario = document.scenario().unwrap();
            let shown: Vec<_> = goal.cards.iter().copied().filter(|card| card.is_on(&scenario)).collect();
            assert_eq!(shown, cards);
            for card in goal.cards.iter().filter(|card| goal.allows(**card)) {
                let mut switched = document.clone();
                card.switch(&mut switched, !cards.contains(card)).unwrap();
                card.switch(&mut switched, cards.contains(card)).unwrap();
                assert_eq!(
                    RepairSearch::subject(&switched),
                    RepairSearch::subject(&document),
                    "{card:?} with {cards:?}"
                );
            }
        }
    }
}

/// Returns seeded times within the first 20 s.
fn starts(count: u64) -> impl Iterator<Item = SimTime> {
    (1..=count).map(|nth| SimTime::from_millis(nth.wrapping_mul(0x9E37_79B9_7F4A_7C15) % 20_000))
}

const TARGETS: [&str; 6] = ["A", "B", "n1", "n2", "n3", "billing"];

#[test]
fn no_dropped_fault_gets_past_a_repair() {
    for (goal, cards) in [(FENCE_GOAL, &FULL_REPAIR[..]), (PROVIDER_GOAL, &[Etcd, IdempotencyKey])] {
        let repaired = RepairSearch::subject(&with_cards(goal, cards));
        let calm = run(&repaired);
        let drops = starts(400).enumerate().filter_map(|(nth, at)| {
            let (fault, on) =
                (CommonFault::ALL[nth % CommonFault::ALL.len()], TARGETS[nth / 4 % TARGETS.len()]);
            add_common_fault(&repaired, &calm, fault, &Placement::On(on.to_owned(), at)).ok()
        });
        let dropped: Vec<_> = drops.take(200).collect();
        assert_eq!(dropped.len(), 200);
        for (document, _) in dropped {
            let run = run(&document);
            assert_eq!(
                (run.verdict.duplicates, run.assessment.is_unsafe),
                (0, false),
                "{}",
                document.to_toml()
            );
        }
    }
}

/// Returns the kinds of fault, of all that the page offers, with which a customer is charged twice.
fn risks(repaired: &Document) -> Vec<FaultKind> {
    let defeats = |kind: &FaultKind| {
        starts(90).enumerate().any(|(nth, at)| {
            let (mut document, length) = (repaired.clone(), Span::from_secs([1, 8, 40][nth / 6 % 3]));
            let added =
                document.add_fault(*kind, TARGETS[nth % 6], Dur(at.since(SimTime::ZERO)), Dur(length));
            added.is_ok() && document.scenario().is_ok() && run(&document).verdict.duplicates > 0
        })
    };
    FaultKind::ALL.into_iter().filter(defeats).collect()
}

#[test]
fn the_remaining_risks_are_those_that_the_page_names() {
    let (billing, provider) =
        (with_cards(FENCE_GOAL, &FULL_REPAIR), with_cards(PROVIDER_GOAL, &[Etcd, IdempotencyKey]));
    assert_eq!(risks(&RepairSearch::subject(&billing)), [FaultKind::Duplicate, FaultKind::Restore]);
    assert_eq!(risks(&RepairSearch::subject(&provider)), [FaultKind::Restore]);
}

#[test]
fn tokens_from_etcd_fall_after_a_restored_backup() {
    let mut document = with_cards(FENCE_GOAL, &FULL_REPAIR);
    let restore =
        "[{ id = 'r', kind = 'restore', on = ['n1', 'n2', 'n3'], at = '10s', for = '1s', backup_at = '1s' }]";
    document.set("fault", restore).unwrap();
    assert!(run(&document).verdict.token_regressions > 0);
}

#[test]
fn the_fence_does_not_stop_a_charge_that_is_sent_again() {
    let mut document = RepairSearch::subject(&with_cards(FENCE_GOAL, &FULL_REPAIR));
    document.set("worker.A.on_store_timeout", "resend").unwrap();
    let mut search = RepairSearch::new(&document).unwrap();
    while !search.advance(100) {}
    assert_eq!(search.result().outcome, AttemptOutcome::ChargedTwice);
}

#[test]
fn a_check_a_longer_lease_and_renewals_each_stop_the_first_attack() {
    for card in [Check, LongerLease, Renewals] {
        assert_eq!(run(&with_cards(FENCE_GOAL, &[card])).verdict.duplicates, 0, "{card:?}");
    }
}
