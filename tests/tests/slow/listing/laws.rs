//! Laws of listings, over stories, incidents and generated documents.

use actors::Actor;
use document::Document;
use document::model::Step;
use fencepost_tests::listings::{listed, run};
use kernel::{Health, SimTime};
use scenario::facts::Loss;
use scenario::listing::{Line, assumptions};

use crate::assessment::laws::DOCUMENTS;
use crate::sampling::{choose, sample, seeds};
use crate::worlds::draw::{Kind, draw};

/// Returns this many stories and incidents, and as many generated documents.
fn sampled(count: u64) -> impl Iterator<Item = (String, Document)> {
    let generate = |seed| (format!("seed {seed}"), Document::parse(&draw(seed, Kind::Any).text).unwrap());
    choose(DOCUMENTS.clone(), count).into_iter().chain(seeds(count).map(generate))
}

/// Returns true if a worker that describes its activity so can be at this line.
fn fits(doing: &str, line: Option<&Line>) -> bool {
    let Some(step) = line.and_then(|line| line.step.as_ref()) else {
        return doing.starts_with("waits for its")
            || matches!(doing, "has not begun" | "has stopped" | "is done" | "runs");
    };
    let is_of_any_step = doing.starts_with("waits to hear") || doing == "runs";
    let verifies = doing.starts_with("looks whether");
    is_of_any_step
        || match step {
            Step::Acquire(_) => matches!(doing, "waits for the lock" | "waits for its own lock"),
            Step::Release(_) => doing == "gives the lock back",
            Step::Claim(_) => verifies || doing == "raises the fence",
            Step::Read(_) => doing == "reads the row",
            Step::Take(_) => doing.contains("the row"),
            Step::Work(step) => doing == format!("works for {}", step.work.0),
            Step::Until(_) => doing == "waits",
            Step::Write(_) => verifies || doing.starts_with("writes item"),
            Step::Finish(_) => verifies || doing == "marks the work as done",
            Step::Put(_) => doing == "writes a key",
            Step::Check(_) | Step::Repeat(_) | Step::Items(_) => false,
        }
}

#[test]
fn the_marker_is_at_the_step_of_the_simulated_worker() {
    for (name, document) in sampled(sample(40, 600)) {
        let (run, programs) = (run(&document), listed(&document));
        assert_eq!(
            programs.iter().map(|program| program.workers.len()).sum::<usize>(),
            run.scenario.worker.len()
        );
        let writes = run.facts.sent_writes.iter().take(5).map(|write| write.at);
        for at in (0..10).map(|tenth| SimTime::ZERO + run.scenario.duration.0.scaled(tenth, 10)).chain(writes)
        {
            let world = run.world_at(at).unwrap();
            for program in &programs {
                let positions = program.positions(&run, at);
                for process in program.workers.iter().map(|worker| run.topology.process(worker).unwrap()) {
                    let Actor::Worker(worker) = world.machine(process) else { panic!("a worker") };
                    let line = positions
                        .iter()
                        .find(|one| one.worker == process)
                        .map(|one| &program.lines[one.line]);
                    let doing = if world.health(process) == Health::Down {
                        "has stopped".to_owned()
                    } else {
                        worker.doing()
                    };
                    assert!(fits(&doing, line), "{name} at {at:?}: {doing}, {line:?}");
                }
            }
        }
    }
}

#[test]
fn a_chosen_behaviour_is_listed_afterwards() {
    for (name, original) in sampled(sample(15, 300)) {
        for behaviour in listed(&original).into_iter().take(1).flat_map(|program| program.behaviour) {
            for choice in 0..behaviour.choices.len() {
                let mut document = original.clone();
                if behaviour.choose(&mut document, choice).is_err() || document.scenario().is_err() {
                    continue; // The page shows the reason.
                }
                let after: Vec<_> =
                    listed(&document).into_iter().flat_map(|program| program.behaviour).collect();
                let text = behaviour.choices[choice].text;
                for worker in &behaviour.workers {
                    let has_it = after
                        .iter()
                        .any(|one| one.workers.contains(worker) && one.choices[one.chosen].text == text);
                    assert!(has_it, "{name}: {worker} {text}");
                }
            }
        }
    }
}

#[test]
fn a_client_whose_switches_are_off_neither_renews_nor_gives_up() {
    for (name, original) in sampled(sample(25, 400)) {
        for key in ["renew.automatic", "renew.give_up"] {
            let Some(program) = listed(&original).into_iter().next() else { continue };
            let Some(switch) = program.behaviour.iter().find(|one| one.key == key && one.is_switch) else {
                continue;
            };
            let mut document = original.clone();
            switch.choose(&mut document, 1).unwrap();
            let (run, checks) =
                (run(&document), program.lines.iter().any(|line| matches!(line.step, Some(Step::Check(_)))));
            let is_own = |process| switch.workers.iter().any(|worker| worker == run.name(process));
            for belief in run.facts.beliefs.iter().filter(|belief| is_own(belief.worker)) {
                if key == "renew.automatic" {
                    assert!(belief.stops.len() <= 1, "{name}: {belief:?}");
                } else if !checks {
                    assert!(
                        !matches!(belief.ended, Some((_, Loss::StopTime | Loss::LeaseGone))),
                        "{name}: {belief:?}"
                    );
                }
            }
        }
    }
}

#[test]
fn a_plain_run_without_an_assumption_is_unsafe() {
    let mut count = 0;
    for (name, document) in sampled(sample(15, 300)) {
        for assumption in assumptions(&document, &document.scenario().unwrap()) {
            let mut changed = document.clone();
            assumption.changes.iter().for_each(|change| changed.set(&change.path, &change.value).unwrap());
            let otherwise = run(&changed);
            assert!(otherwise.assessment.is_unsafe && !run(&document).assessment.is_unsafe, "{name}");
            assert_eq!(otherwise.focus.summary, assumption.otherwise, "{name}");
            count += 1;
        }
    }
    assert!(count > 0);
}
