//! A run that ends when it has recovered has the result of one that goes on.

use document::model::Scenario;
use document::{Document, Dur};
use fencepost_tests::cases;
use kernel::SimTime;
use scenario::{Judged, Trial};

use super::draw::{Kind, Routine, draw_routine};
use super::for_seeds;
use crate::sampling::{sample, seeds};

#[test]
fn a_leader_has_the_same_result() {
    compare_routine(|_| Routine::Leader);
}

#[test]
fn a_schedule_has_the_same_result() {
    compare_routine(|seed| Routine::Schedule(8 + seed % 23));
}

#[test]
fn a_job_with_a_sweeper_has_the_same_result() {
    compare_routine(|_| Routine::Job);
}

#[test]
fn any_world_has_the_same_result() {
    for_seeds(Kind::Any, sample(300, 3_000), |_, world| {
        assert_eq!(compare(&super::scenario(world)).err(), None);
    });
}

#[test]
fn a_story_or_a_case_has_the_same_result() {
    for case in cases() {
        let scenario = case.document.scenario().unwrap();
        assert_eq!(compare(&scenario).err(), None, "{}", scenario.title);
    }
}

fn compare_routine(routine: fn(u64) -> Routine) {
    let (count, mut early, mut failures) = (sample(400, 4_000), 0, Vec::new());
    for seed in seeds(count) {
        let text = draw_routine(seed, routine(seed)).text;
        // Some lock services allow no schedule, or no limit of renewals.
        let Ok(scenario) = Document::parse(&text).and_then(|document| document.scenario()) else { continue };
        match compare(&scenario) {
            Ok(has_ended_early) => early += u64::from(has_ended_early),
            Err(difference) => failures.push(format!("{text}\nseed {seed}: {difference}")),
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
    println!("{early} of {count} runs end early");
    assert!(early > count / 20, "only {early} of {count} runs end early");
}

/// Returns the parts of a result that an early end must not change, except for `ends_idle`.
fn result(run: &Judged) -> impl PartialEq + std::fmt::Debug + use<> {
    (run.assessment, run.losses > 0, run.verdict.lost_acks > 0, run.is_only_own_retry)
}

/// Returns true if the run ends early, or else the difference between its results.
fn compare(scenario: &Scenario) -> Result<bool, String> {
    let (early, plain) = (Trial::new(scenario).settle_early().0, Trial::new(scenario).settle());
    let is_endless = || plain.ends_idle && !is_cut_in_passing_wait(scenario, &plain);
    if result(&early) != result(&plain)
        || (early.ends_idle != plain.ends_idle && early.ends_idle != is_endless())
    {
        return Err(format!("{early:?} instead of {plain:?}"));
    }
    if early.end == plain.end {
        return Ok(false);
    }
    // A witness is replayed with its end as the duration, and keeps the goal that follows from the old one.
    let (duration, takeover_goal) =
        (Dur(early.end.since(SimTime::ZERO)), Some(Dur(scenario.takeover_goal())));
    let replayed = Trial::new(&Scenario { duration, takeover_goal, ..scenario.clone() }).judge();
    if result(&replayed) != result(&early) {
        return Err(format!("{replayed:?} in a replay instead of {early:?}"));
    }
    Ok(true)
}

/// Returns true if the limit of a plain run has cut a schedule in the midst of a wait that ends within a period.
fn is_cut_in_passing_wait(scenario: &Scenario, plain: &Judged) -> bool {
    let Some(every) = scenario.worker.iter().filter_map(|worker| worker.every).map(|every| every.0).max()
    else {
        return false;
    };
    let mut longer = Trial::new(scenario);
    longer.lengthen(plain.end.since(SimTime::ZERO) + every);
    longer.run_until(SimTime::NEVER);
    longer.result().is_some_and(|run| run.facts.beliefs.iter().any(|belief| belief.from >= plain.end))
}
