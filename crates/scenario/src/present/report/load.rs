//! Measures the load that workers put on the lock service.

use document::text::{count, seconds};
use judge::facts::{Belief, IncidentKind};
use kernel::{Map, SimTime};

use crate::present::run::Run;

/// Load on the lock service.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Load {
    /// Maximum number of waiting workers that woke between the ends of two grants.
    pub max_woken: usize,
    /// Number of successful renewals.
    pub renewals: usize,
    /// Average number of renewals in 1,000 s.
    pub renewals_per_ks: u64,
}

impl Load {
    /// Returns the names and values for a table.
    pub(crate) fn rows(&self) -> [(&'static str, String); 3] {
        [
            ("max_woken", count(self.max_woken as u64)),
            ("renewals", count(self.renewals as u64)),
            ("renewals_per_second", seconds(self.renewals_per_ks.saturating_mul(1_000) as i64, 3)),
        ]
    }
}

pub fn load(run: &Run) -> Load {
    let facts = &run.facts;
    // A belief starts with one stop time, and each renewal adds another.
    let told = |belief: &Belief| belief.stops.iter().filter(|stop| stop.put_off.is_none()).count();
    let renewals = facts.beliefs.iter().map(|belief| told(belief).saturating_sub(1)).sum();
    let micros = run.scenario.duration.0.as_micros().max(1);
    Load {
        max_woken: max_woken(run),
        renewals,
        renewals_per_ks: (renewals as u64).saturating_mul(1_000_000_000) / micros,
    }
}

/// Counts each worker that wakes for the last grant that had ended by then.
fn max_woken(run: &Run) -> usize {
    let mut woken: Map<_, Map<_, ()>> = Map::new();
    let mut ends: Map<&str, Vec<SimTime>> = Map::new();
    for lease in &run.facts.leases {
        ends.entry(&lease.lock).or_default().extend(lease.ended.map(|(at, _)| at));
    }
    for (_, ends) in &mut ends {
        kernel::order::by_key(ends, |at| *at);
    }
    for incident in &run.facts.incidents {
        let IncidentKind::Woken { lock } = &incident.what else { continue };
        let ends = ends.get(&**lock).map(Vec::as_slice).unwrap_or_default();
        let last = ends[..ends.partition_point(|at| *at <= incident.at)].last();
        woken.entry((lock, last)).or_default().insert(incident.process, ());
    }
    woken.values().map(|processes| processes.len()).max().unwrap_or(0)
}
