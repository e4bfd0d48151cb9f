//! Property tests with random scenarios, generated from a seed. For each run, the tests check
//! invariants, compare the verdict with a simple second implementation, and compare restored states
//! with a simulation from the start.
//!
//! A failure prints its seed. `WORLD_SEED=n cargo test --test slow worlds::` repeats
//! only that scenario and prints its document and its events; `WORLD_TRACE=1` also prints the
//! trace.

mod copies;
pub(crate) mod draw;
mod faults;
mod folds;
mod guarantees;
mod invariants;
mod locks;
mod presets;
mod recovery;
mod reference;
mod seek;
mod skips;
mod stores;
mod workers;

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};

use document::{Document, model::Scenario};
use scenario::facts::IncidentKind;
use scenario::{Run, simulate};

use self::draw::{Kind, RandomScenario, draw};

#[test]
fn any_world_is_sane() {
    for_seeds(Kind::Any, crate::sampling::sample(80, 400), check);
}

#[test]
fn a_world_that_does_everything_right_is_never_corrupted() {
    for_seeds(Kind::Protected, 160, check);
}

/// Makes sure that the scenarios are difficult enough: without a fence, stale writes must occur.
#[test]
fn without_a_fence_pauses_let_stale_writes_in() {
    let mut harmed = 0;
    for_seeds(Kind::Unfenced, 60, |_, world| {
        let run = simulate(&scenario(world));
        show(&run);
        harmed += u32::from(run.verdict.stale_accepted > 0);
    });
    assert!(harmed >= 5, "stale writes were accepted in only {harmed} of 60 scenarios");
}

#[test]
fn played_twice_a_world_is_the_same() {
    for_seeds(Kind::Any, 40, |_, world| {
        let scenario = scenario(world);
        assert_eq!(simulate(&scenario).digest(), simulate(&scenario).digest());
    });
}

/// Makes sure that all kinds of events occur in some scenario.
#[test]
fn worlds_are_rich() {
    let mut totals = scenario::Verdict::default();
    let (mut grants, mut writes, mut replays, mut put_offs) = (0, 0, 0, 0);
    let mut kinds = BTreeSet::new();
    let mut by_kind: BTreeMap<&str, usize> = BTreeMap::new();
    // Enough for all eighteen kinds of lock service.
    for_seeds(Kind::Any, 600, |_, world| {
        let scenario = scenario(world);
        let run = simulate(&scenario);
        let verdict = run.verdict;
        kinds.extend(run.scenario.store.iter().map(|store| store.kind().name()));
        for incident in &run.facts.incidents {
            replays += u32::from(matches!(incident.what, IncidentKind::Replayed { .. }));
            put_offs += u32::from(matches!(incident.what, IncidentKind::PutOff { .. }));
        }
        *by_kind.entry(scenario.lock.kind().name).or_default() += run.facts.beliefs.len();
        grants += run.facts.leases.len();
        writes += run.facts.writes.len();
        totals.stale_accepted += verdict.stale_accepted;
        totals.stale_rejected += verdict.stale_rejected;
        totals.valid_rejected += verdict.valid_rejected;
        totals.duplicates += verdict.duplicates;
        totals.unfinished += verdict.unfinished;
        totals.spurious_losses += verdict.spurious_losses;
        totals.unlocked_accepted += verdict.unlocked_accepted;
        totals.overlap += verdict.overlap;
        totals.concurrent_holders += verdict.concurrent_holders;
        totals.gap += verdict.gap;
    });
    println!(
        "{grants} grants, {writes} writes, {replays} replays, {put_offs} retries, {totals:?}; holders: {by_kind:?}"
    );
    assert_eq!(kinds.len(), 12, "{kinds:?}");
    assert!(replays > 0 && put_offs > 0);
    for kind in document::model::KINDS {
        assert!(by_kind.get(kind.name).is_some_and(|holders| *holders > 40), "{}: {by_kind:?}", kind.name);
    }
    assert!(grants > 200 && writes > 1_000);
    assert!(totals.stale_accepted > 0 && totals.stale_rejected > 0 && totals.valid_rejected > 0);
    assert!(totals.unlocked_accepted > 0 && totals.concurrent_holders > kernel::Span::ZERO);
    assert!(totals.duplicates > 0 && totals.unfinished > 0 && totals.overlap > kernel::Span::ZERO);
}

fn scenario(world: &RandomScenario) -> Scenario {
    let document = Document::parse(&world.text).unwrap_or_else(|problems| panic!("{problems}"));
    document.scenario().unwrap_or_else(|problems| panic!("{problems}"))
}

fn check(seed: u64, world: &RandomScenario) {
    let scenario = scenario(world);
    let run: Run = simulate(&scenario);
    show(&run);
    assert_eq!(run.stopped_at, None, "the run reached its limit of events");
    invariants::check(world, &scenario, &run);
    assert_eq!(run.verdict, reference::verdict(&run), "the second implementation has another verdict");
    seek::check(seed, &scenario, &run);
}

/// Prints the summary and the trace if the environment variables ask for them.
fn show(run: &Run) {
    if std::env::var_os("WORLD_SEED").is_some() {
        println!("{}", fencepost_tests::summary::summary(run));
    }
    if std::env::var_os("WORLD_TRACE").is_some() {
        run.trace_lines().for_each(|line| println!("{line}"));
    }
}

/// Calls `act` with the scenarios of the first `count` seeds. Prints the seed of a failure.
fn for_seeds(kind: Kind, count: u64, mut act: impl FnMut(u64, &RandomScenario)) {
    let only =
        std::env::var("WORLD_SEED").ok().map(|seed| seed.parse::<u64>().expect("WORLD_SEED is a number"));
    let seeds = match only {
        Some(seed) => seed..seed + 1,
        None => 0..count,
    };
    for seed in seeds {
        let world = draw(seed, kind);
        if only.is_some() {
            println!("{}", world.text);
        }
        if let Err(panic) = catch_unwind(AssertUnwindSafe(|| act(seed, &world))) {
            eprintln!(
                "{kind:?} scenario {seed} failed; WORLD_SEED={seed} repeats it and prints its document"
            );
            std::panic::resume_unwind(panic);
        }
    }
}
