//! A process does nothing while the picture shows it as stopped.

use fencepost_tests::explained::runs;
use kernel::{ProcessId, RecordKind, SimTime};
use scenario::Run;
use scenario::facts::IncidentKind;
use timeline::{Options, Scene, layout};

use super::drops::{Dropped, drops, pauses_before_sends};
use super::reruns::assert_trial_agrees;
use crate::sampling::sample;

/// Returns the inputs that processes take, and the checks and writes of workers.
fn acts(run: &Run) -> Vec<(ProcessId, SimTime)> {
    let inputs = run.trace.records().iter().filter(|record| matches!(record.what, RecordKind::Input(_)));
    let checks = run.facts.incidents.iter().filter(|one| matches!(one.what, IncidentKind::Checked { .. }));
    (inputs.map(|input| (input.process, input.at)))
        .chain(checks.map(|check| (check.process, check.at)))
        .chain(run.facts.sent_writes.iter().map(|write| (write.worker, write.at)))
        .collect()
}

fn acts_while_stopped(run: &Run) -> Vec<String> {
    let (acts, mut found) = (acts(run), Vec::new());
    let picture = layout(&Scene::of(run), &Options::for_width(1_400.0));
    for drawn in picture.blocks.iter().filter(|block| block.kind.stops_processes()) {
        // A fault that never starts is only an outline.
        let Some(block) = run.facts.blocks.iter().find(|block| block.fault == drawn.fault) else { continue };
        // A restore also ends a crash.
        let until = drawn.until.or(run.facts.interval(block, &run.topology).until).unwrap_or(SimTime::NEVER);
        let act = acts.iter().find(|(process, at)| {
            block.affects(*process, run.topology.host_of(*process)) && drawn.from < *at && *at < until
        });
        found.extend(act.map(|(process, at)| format!("{} acts at {at} in {block:?}", run.name(*process))));
    }
    found
}

/// Finds checks at another time than that of the input in which their worker made them.
fn misplaced_checks(run: &Run) -> Vec<String> {
    let checks = run.facts.incidents.iter().filter(|one| matches!(one.what, IncidentKind::Checked { .. }));
    let misplaced = checks.filter(|check| {
        let record = run.trace.get(check.record).unwrap();
        let is_input = matches!(record.what, RecordKind::Input(_));
        check.at != if is_input { record.at } else { run.trace.get(record.cause).unwrap().at }
    });
    misplaced.map(|check| format!("{check:?} is misplaced")).collect()
}

#[test]
fn no_process_acts_while_it_is_drawn_as_stopped() {
    let dropped = pauses_before_sends(sample(100, 2_000)).chain(drops(sample(200, 5_000)));
    let (mut found, mut delayed) = (Vec::new(), 0);
    for (name, run) in runs().into_iter().chain(dropped.map(|Dropped { name, run, .. }| (name, run))) {
        let defects = [acts_while_stopped(&run), misplaced_checks(&run)].concat();
        found.extend(defects.into_iter().map(|defect| format!("{name}: {defect}")));
        if run.facts.blocks.iter().any(|block| block.planned_start(&run.topology) < block.from) {
            delayed += 1;
            assert_trial_agrees(&name, &run);
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
    assert!(delayed >= 30, "only {delayed} pauses began after their planned start");
}
