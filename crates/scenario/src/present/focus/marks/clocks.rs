//! Marks for the readings of wrong clocks.

use super::{LeaseEvent, MarkSubject, Marks};

impl Marks<'_> {
    pub(super) fn early_expiry(&mut self) {
        let run = self.run;
        if let Some((grant, by)) = run.basis.expired_early
            && let Some((index, lease)) =
                run.facts.leases.iter().enumerate().find(|(_, lease)| lease.record == grant)
            && let Some((at, _)) = lease.end(run.end())
        {
            self.add(at, lease.worker, MarkSubject::Lease(index, LeaseEvent::ExpiredEarly { by }));
        }
    }

    /// Adds the first wrong reading of each host that a step gives.
    pub(super) fn clocks(&mut self) {
        let run = self.run;
        let mut marked = Vec::new();
        for reading in run.basis.readings.iter().filter(|reading| reading.is_wrong()) {
            let host = run.topology.host_of(reading.process);
            if !marked.contains(&host) {
                marked.push(host);
                self.add(reading.at, reading.process, MarkSubject::ClockReading { is_wall: reading.is_wall });
            }
        }
    }
}
