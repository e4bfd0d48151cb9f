//! The headline of a simulation that spent its budget.

use actors::types::SimTypes;
use judge::world::topology::Topology;
use kernel::{SimTime, Trace};

use super::{Headline, Tone};
use crate::words::phrases::instant;

/// Returns the headline of a simulation that spent its budget. Names the process with the most
/// records.
pub fn stopped_headline(trace: &Trace<SimTypes>, topology: &Topology, at: SimTime) -> Headline {
    let mut steps = vec![0_usize; topology.members.len()];
    for record in trace.records() {
        if let Some(steps) = steps.get_mut(record.process.index()) {
            *steps += 1;
        }
    }
    let most = topology.members.iter().zip(&steps).max_by_key(|(_, steps)| **steps);
    let because = most.map_or_else(String::new, |(member, steps)| {
        let share = steps * 100 / trace.records().len().max(1);
        format!(
            "{} causes {share} % of them. Make it act less often, or shorten the simulation.",
            member.name
        )
    });
    Headline { because, ..Headline::stopped(at) }
}

impl Headline {
    /// Returns the headline of a simulation that spent its budget at this instant.
    pub fn stopped(at: SimTime) -> Self {
        Self {
            tone: Tone::Bad,
            sentence: format!("Stopped at {}: too many events.", instant(at)),
            ..Self::default()
        }
    }
}
