//! Faults that did nothing: they never started, or no process had the role that they target.

use document::text::{instant, length};
use judge::facts::{Facts, FaultTarget};
use judge::world::topology::{PlannedFault, Topology};

/// Returns the faults that did nothing, each with the reason in words.
pub fn missed<'a>(
    facts: &'a Facts,
    topology: &'a Topology,
) -> impl Iterator<Item = (&'a PlannedFault, String)> {
    topology.faults.iter().enumerate().filter_map(|(index, fault)| {
        let mut blocks = facts.blocks.iter().filter(|block| usize::from(block.fault.0) == index);
        match blocks.next() {
            None => Some((fault, never_started(fault))),
            Some(block) if block.target == FaultTarget::NotFound => Some((fault, no_target_text(fault))),
            Some(_) => None,
        }
    })
}

pub(super) fn no_target_text(fault: &PlannedFault) -> String {
    format!("{} has no effect: no process has this role", fault.noun())
}

pub(super) fn never_started(fault: &PlannedFault) -> String {
    let why = match (&fault.after, fault.at) {
        (Some((event, plus)), _) if plus.as_micros() == 0 => format!("it waits until {event}"),
        (Some((event, plus)), _) => format!("it waits until {} after {event}", length(*plus)),
        (None, Some(at)) => format!("the run ended before {}", instant(at)),
        (None, None) => "the run ended first".to_owned(),
    };
    format!("{} never started: {why}", fault.noun())
}
