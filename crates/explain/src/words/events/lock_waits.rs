//! Events about workers that find their lock held, or their row claimed.

use document::model::{EventKind, Wait};
use judge::facts::{IncidentKind, WriteKind};
use judge::world::topology::Group;
use kernel::{Map, ProcessId, SimTime};

use super::{EventWriter, Tone};

impl EventWriter<'_> {
    /// Reports the first read of each wait that showed another holder, and the read from which a
    /// worker measured the lease that it then took over.
    pub(super) fn lock_waits(&mut self) {
        let facts = self.facts;
        let measured: Map<_, _> = (0..facts.leases.len())
            .filter_map(|place| facts.measured_from(place))
            .map(|incident| (incident.record, ()))
            .collect();
        let mut reported = Map::new();
        for incident in &facts.incidents {
            let IncidentKind::LockHeld { wait, holder, .. } = incident.what else { continue };
            if self
                .worker(incident.process)
                .is_some_and(|worker| worker.every.is_some() && worker.wait == Some(Wait::Skip))
            {
                continue; // One event stands for all runs that the worker skips in a row.
            }
            let is_first = reported.insert(incident.process, wait) != Some(wait);
            let is_measured = measured.contains_key(&incident.record);
            let (name, holder) = (self.name(incident.process), self.name(holder));
            let lock = self.lock_name(&facts.lock_waits[wait].lock);
            let text = match (is_first, is_measured) {
                (true, false) => format!("{name} finds that {holder} holds {lock}"),
                (true, true) => {
                    format!("{name} finds that {holder} holds {lock}, and measures the lease from now on")
                }
                (false, true) => {
                    format!("{name} finds that {holder} has renewed, and measures the lease from now on")
                }
                (false, false) => continue,
            };
            self.add_incident(incident, EventKind::LockHeld, Tone::Plain, text);
        }
    }

    /// Reports the first read in which a worker sees that another worker has claimed the row.
    pub(super) fn claims_read(&mut self) {
        let facts = self.facts;
        let mut claims: Map<ProcessId, Vec<(SimTime, Option<ProcessId>)>> = Map::new();
        for write in facts.writes.iter().filter(|write| write.accepted) {
            let claimant = match write.kind {
                WriteKind::Raise => Some(write.worker),
                WriteKind::Finish | WriteKind::Requeue => None,
                WriteKind::Item { .. } => continue,
            };
            claims.entry(write.store).or_default().push((write.at, claimant));
        }
        let mut reported = Map::new();
        for incident in &facts.incidents {
            let IncidentKind::Read { from: store, stale: false } = incident.what else { continue };
            let Some(claims) = claims.get(&store) else { continue };
            let before = claims.partition_point(|(at, _)| *at <= incident.at);
            let Some(&(at, Some(claimant))) = before.checked_sub(1).map(|last| &claims[last]) else {
                continue;
            };
            let is_worker =
                self.topology.group(Group::Workers).any(|worker| worker.process == incident.process);
            if !is_worker
                || claimant == incident.process
                || reported.insert((incident.process, store), at) == Some(at)
            {
                continue;
            }
            let (name, store, claimant) =
                (self.name(incident.process), self.name(store), self.name(claimant));
            let text = format!("{name} reads the row at {store}: {claimant} has claimed it");
            self.add_incident(incident, EventKind::LockHeld, Tone::Plain, text);
        }
    }
}
