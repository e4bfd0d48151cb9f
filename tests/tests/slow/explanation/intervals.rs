//! Laws of overlapping faults: a text reports only real changes of a process's state.

use document::model::{EventKind, FaultKind};
use kernel::{ProcessId, Rate, SimTime, Span};
use scenario::Run;

use super::drops::{Dropped, overlapping_faults};
use super::statements::Said;
use crate::sampling::sample;

type Kinds = fn(FaultKind) -> bool;

const PAUSES: Kinds = |kind| matches!(kind, FaultKind::Pause | FaultKind::Suspend);

/// Returns true if a fault of these kinds holds a process just after an instant.
fn is_under(run: &Run, process: ProcessId, kinds: Kinds, at: SimTime) -> bool {
    run.facts.blocks.iter().any(|block| {
        kinds(run.topology.faults[usize::from(block.fault.0)].kind)
            && block.affects(process, run.topology.host_of(process))
            && (block.from..block.until.unwrap_or(SimTime::NEVER)).contains(&at)
    })
}

/// Returns the instants at which a process enters or leaves the state of these faults.
fn changes(run: &Run, process: ProcessId, kinds: Kinds) -> Vec<SimTime> {
    let edges = run.facts.blocks.iter().flat_map(|block| [Some(block.from), block.until]).flatten();
    let is_change = |at: &SimTime| {
        let before = at.saturating_sub(Span::from_micros(1));
        *at == SimTime::ZERO || is_under(run, process, kinds, before) != is_under(run, process, kinds, *at)
    };
    edges.filter(is_change).collect()
}

fn false_events(run: &Run) -> Vec<String> {
    let refuted = run.events.iter().filter(|event| {
        let is_still = |kinds| is_under(run, event.process, kinds, event.at);
        if event.kind == EventKind::Resumed || event.text.ends_with(" restarts") {
            // A fault that waits for an action of the process can stop it again within the same instant.
            let is_stopped_again = run.facts.blocks.iter().any(|block| {
                block.from == event.at && run.topology.faults[usize::from(block.fault.0)].after.is_some()
            });
            is_still(FaultKind::stops_processes) && !is_stopped_again
        } else if event.text.ends_with("disk answers again") {
            is_still(|kind| kind == FaultKind::DiskStall)
        } else if event.text.ends_with("normal speed again") {
            let clock = run.trace.clock(run.topology.host_of(event.process), event.at).unwrap();
            clock.rate.is_some_and(|rate| rate != Rate::NOMINAL)
        } else {
            false
        }
    });
    refuted.map(|event| format!("{} at {}", event.text, event.at)).collect()
}

/// Returns each statement of a pause or a downtime, with true if the state changes at both of its ends.
fn intervals(run: &Run) -> Vec<(String, bool)> {
    let mut all = Vec::new();
    let steps = run.focus.steps.iter().map(|step| &step.text);
    for text in steps.chain([&run.focus.cause, &run.headline.because]) {
        for member in &run.topology.members {
            for (state, kinds) in [("paused", PAUSES), ("down", FaultKind::is_crash)] {
                let changes = changes(run, member.process, kinds);
                for rest in text.split(&format!("{} was {state} from ", member.name)).skip(1) {
                    let clause = rest.split([',', ';']).next().unwrap();
                    let mut ends = clause.split(" to ").filter_map(Said::parse);
                    all.push((text.clone(), ends.all(|end| changes.iter().any(|at| end.is(*at)))));
                }
            }
        }
    }
    all
}

#[test]
fn overlapping_faults_are_one_interval() {
    let mut found = Vec::new();
    let mut stated = 0;
    for Dropped { name, run, .. } in overlapping_faults(sample(160, 3_000)) {
        let intervals = intervals(&run);
        stated += intervals.len();
        let refuted = intervals.into_iter().filter(|(_, is_true)| !is_true).map(|(text, _)| text);
        found.extend(
            refuted.chain(false_events(&run)).map(|text| format!("{name}: {text}\n{:?}", run.facts.blocks)),
        );
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
    assert!(stated >= 100, "only {stated} intervals were checked");
}
