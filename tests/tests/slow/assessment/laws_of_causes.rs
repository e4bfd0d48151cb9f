//! Properties of explanations, for documents with a further fault at a random time.

use document::model::{EventKind, Scenario};
use kernel::SimTime;
use scenario::facts::{Block, LockWait};
use scenario::why::causes;
use scenario::{Run, Simulation, Trial};

use super::laws::{run_on, runs, runs_of};
use crate::sampling::sample;

/// Returns the run, unless it is so long that the runs without each candidate could spend their budget.
fn short_run(scenario: &Scenario) -> Option<Run> {
    let mut simulation = Simulation::with_budget(scenario, Simulation::STEPS_MAX / 50);
    simulation.advance(u64::MAX);
    Some(simulation.finish()).filter(|run| run.stopped_at.is_none())
}

fn without(scenario: &Scenario, id: &str) -> Scenario {
    let mut scenario = scenario.clone();
    scenario.fault.retain(|fault| fault.id() != id);
    scenario
}

/// Returns true if a clause has the words and the start of a fault.
fn names(because: &str, run: &Run, block: &Block) -> bool {
    let past = run.topology.faults[usize::from(block.fault.0)].kind.text().past;
    let words =
        past.split(['{', '}']).step_by(2).flat_map(str::split_whitespace).filter(|word| *word != "was");
    let is_named =
        |clause: &str| words.clone().all(|word| clause.contains(word)) && has_time(clause, block.from);
    because.to_lowercase().split("; ").any(is_named)
}

fn has_time(text: &str, instant: SimTime) -> bool {
    let seconds = instant.as_micros() as f64 / 1e6;
    // Times with minutes have tenths of a second, and the others hundredths.
    let rounding = if seconds < 300.0 { 0.006 } else { 0.051 };
    times_in(text).any(|at| (at - seconds).abs() < rounding)
}

/// Returns the times in a text, in seconds.
fn times_in(text: &str) -> impl Iterator<Item = f64> {
    let part = |word: &str| {
        let (number, unit) = word.trim_end_matches([',', '.']).split_once(' ')?;
        let (_, seconds) =
            [("s", 1.0), ("min", 60.0), ("h", 3_600.0)].into_iter().find(|(name, _)| *name == unit)?;
        Some(number.parse::<f64>().ok()? * seconds)
    };
    let parts: Vec<Option<f64>> = document::text::words(text).into_iter().map(part).collect();
    let times = parts.split(Option::is_none).filter(|parts| !parts.is_empty());
    times.map(|parts| parts.iter().flatten().sum()).collect::<Vec<f64>>().into_iter()
}

/// Returns the faults whose removal changes the run's assessment, in another way than if the `added` one is removed too.
/// Such a fault is a cause or a protection because of the added one, whatever that does in the run itself.
fn faults_that_hide(scenario: &Scenario, added: &str) -> Vec<String> {
    let assessed = |scenario: &Scenario| {
        let scenario::Judged { assessment, verdict, .. } = Trial::new(scenario).judge();
        let is_saved_by_store = !assessment.is_unsafe && verdict.stale_rejected > 0;
        (assessment.data, assessment.availability, is_saved_by_store)
    };
    let own = assessed(scenario);
    let hides = |id: &&str| {
        let rest = without(scenario, id);
        let with_added = assessed(&rest);
        with_added != own && with_added != assessed(&without(&rest, added))
    };
    scenario.fault.iter().map(|fault| fault.id()).filter(hides).map(str::to_owned).collect()
}

/// In the first document, a pause keeps a worker from the writes that the added fault would repeat. In the second, a
/// fence rejects every write whatever the faults are, so none of them hides anything.
#[test]
fn a_fault_can_hide_the_effect_of_another() {
    let hiding: Vec<_> = runs_of([20_816_000_700, 20_816_002_360, 20_816_002_575].into_iter())
        .map(|(_, document, added)| faults_that_hide(&document.scenario().unwrap(), &added))
        .collect();
    assert_eq!(hiding, [vec!["f1", "f7"], vec![], vec!["f4"]]);
}

/// The added fault pauses a server that is down. Without that crash, the pause would keep the lease alive.
#[test]
fn a_crash_can_hide_a_pause_that_would_prevent_a_stale_write() {
    let (_, document, added) = run_on("zookeeper/leader-dies", 20_820_000_706);
    assert_eq!(faults_that_hide(&document.scenario().unwrap(), &added), ["n1-dies"]);
}

#[test]
fn a_failover_that_finds_no_primary_does_not_replace_the_cause() {
    let plain = fencepost_tests::case("operator", Some("stonith"));
    let failover = "[[fault]]\nid = 'late'\nkind = 'failover'\nat = '9s'";
    let with = fencepost_tests::run_text(&format!("{}\n{failover}", plain.document.to_toml()));
    assert_eq!(causes(&with), causes(&plain.run()));
}

/// The added fault suspends a sweeper during the last delivery.
#[test]
fn a_fault_that_only_coincides_with_a_delivery_does_not_change_the_cause_of_a_dead_letter() {
    let (_, document, added) = runs_of([20_817_001_118].into_iter()).next().unwrap();
    let scenario = document.scenario().unwrap();
    let [with, plain] = [&scenario, &without(&scenario, &added)].map(|run| causes(&short_run(run).unwrap()));
    assert!(!plain.is_empty());
    assert_eq!(with, plain);
}

/// Returns true if a target of a fault of the `plain` run comes back later in the run `with` a further one.
fn prolongs_fault(with: &Run, plain: &Run) -> bool {
    let end = |run: &Run, id: &str| {
        let is_it = |block: &&Block| *run.topology.faults[usize::from(block.fault.0)].id == *id;
        let block = run.facts.blocks.iter().find(is_it)?;
        Some(run.facts.interval(block, &run.topology).until.unwrap_or(SimTime::NEVER))
    };
    plain.topology.faults.iter().any(|fault| end(with, &fault.id) > end(plain, &fault.id))
}

/// The added fault turns off the host of a server that is down.
#[test]
fn a_fault_that_prolongs_an_outage_moves_its_end_in_the_explanation() {
    let (_, document, added) = run_on("answers/renewal-during-election", 100_103_000_761);
    let scenario = document.scenario().unwrap();
    let [with, plain] = [&scenario, &without(&scenario, &added)].map(|run| short_run(run).unwrap());
    assert!(prolongs_fault(&with, &plain));
    for (run, back) in [(with, 174.11), (plain, 59.0)] {
        assert_eq!(times_in(&causes(&run).replace(';', "")).collect::<Vec<_>>(), [29.0, back]);
    }
}

/// The trace suggests the added clock jump as a cause, although the run is the same without it.
#[test]
fn a_suspected_fault_without_an_effect_does_not_excuse_lost_messages() {
    let (_, document, added) = runs_of([270_104_000_247].into_iter()).next().unwrap();
    let scenario = document.scenario().unwrap();
    let [with, plain] = [&scenario, &without(&scenario, &added)].map(|run| causes(&short_run(run).unwrap()));
    assert_eq!(with, plain);
}

/// The holder is paused before its write. Without that pause, it would wait as long for a lost answer.
#[test]
fn lost_messages_that_change_no_event_are_no_cause() {
    let (_, document, added) = run_on("cases/kleppmann-gc-pause", 268);
    let scenario = document.scenario().unwrap();
    let [with, plain] = [&scenario, &without(&scenario, &added)].map(|run| causes(&short_run(run).unwrap()));
    assert_eq!(with, plain);
}

/// Returns true if the explanation of the `plain` run gives the start of a wait that the run `with` a further fault does
/// not have. No event marks a request for the lock.
fn delays_named_wait(with: &Run, plain: &Run, because: &str) -> bool {
    let is_in_both = |wait: &&LockWait| {
        with.facts.lock_waits.iter().any(|other| (other.worker, other.from) == (wait.worker, wait.from))
    };
    plain.facts.lock_waits.iter().filter(|wait| !is_in_both(wait)).any(|wait| has_time(because, wait.from))
}

/// The added fault pauses W3 before it starts, so that W1 is the first to wait.
#[test]
fn a_fault_that_delays_the_first_waiter_lets_the_explanation_name_the_next() {
    let (_, document, added) = runs_of([20_827_000_253].into_iter()).next().unwrap();
    let scenario = document.scenario().unwrap();
    let [with, plain] = [&scenario, &without(&scenario, &added)].map(|run| short_run(run).unwrap());
    assert!(delays_named_wait(&with, &plain, &causes(&plain)));
    for (run, first_wait) in [(with, 3.6), (plain, 2.76)] {
        assert_eq!(times_in(&causes(&run).replace(':', "")).collect::<Vec<_>>(), [0.511, first_wait]);
    }
}

#[test]
fn a_fault_that_changes_nothing_does_not_change_the_explanation() {
    let history = |run: &Run| {
        let is_fault = |record| run.facts.blocks.iter().any(|block| block.record == record);
        let events = run.events.iter().filter(|event| {
            !is_fault(event.record) && !matches!(event.kind, EventKind::Resumed | EventKind::Started)
        });
        let events: Vec<_> = events.map(|event| (event.at, event.text.clone())).collect();
        (run.verdict, run.assessment, run.headline.sentence.clone(), events)
    };
    let (mut compared, mut wrong) = (0, Vec::new());
    for (name, document, id) in runs(sample(400, 8_000)) {
        let scenario = document.scenario().unwrap();
        let Some((with, plain)) = short_run(&scenario).zip(short_run(&without(&scenario, &id))) else {
            continue;
        };
        if history(&with) == history(&plain) && !prolongs_fault(&with, &plain) {
            let (changed, because) = (causes(&with), causes(&plain));
            compared += u32::from(!because.is_empty());
            if changed != because
                && !delays_named_wait(&with, &plain, &because)
                && faults_that_hide(&scenario, &id).is_empty()
            {
                wrong.push(format!("{name}:\n  {because}\n  {changed}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{} of {compared}:\n{}", wrong.len(), wrong.join("\n"));
    assert!(compared >= 20, "only {compared} explanations were compared");
}

#[test]
fn a_fault_without_which_the_damage_disappears_is_named() {
    let mut needed = 0;
    for (name, document, _) in runs(sample(400, 8_000)) {
        let scenario = document.scenario().unwrap();
        let Some(run) = short_run(&scenario).filter(|run| run.assessment.is_unsafe) else { continue };
        let because = causes(&run);
        assert!(!because.is_empty(), "{name}: {}", run.headline.sentence);
        for block in &run.facts.blocks {
            let id = &run.topology.faults[usize::from(block.fault.0)].id;
            if !Trial::new(&without(&scenario, id)).judge().assessment.is_unsafe {
                needed += 1;
                assert!(names(&because, &run, block), "{name}: {id} is missing in: {because}");
            }
        }
    }
    assert!(needed >= 20, "only {needed} faults were needed");
}
