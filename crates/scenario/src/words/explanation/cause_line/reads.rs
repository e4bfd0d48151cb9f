//! Says why a server answered a read with old data.

use document::model::{FaultKind, Lock, Reads};

use super::Line;
use crate::judge::facts::Block;
use crate::words::sentence::Phrase;

impl Line<'_> {
    pub(super) fn stale_read(&mut self) -> Option<Phrase> {
        let (run, read) = (self.run, self.run.deciding_read()?);
        let (server, answer) = (run.name(read.server), self.narrator.stale_answer(read));
        let mut faults = run.blocks_of(&self.attribution.causes);
        faults.retain(|block| block.from <= read.at && run.affects(block, read.server));
        let has_lease = matches!(&run.scenario.lock, Lock::Etcd(etcd) if etcd.reads == Reads::Lease);
        let holds_clock_back = |block: &&Block| match run.kind(block) {
            FaultKind::Suspend => true,
            FaultKind::ClockDrift => run.ran_slow(read.server, block.from, read.at),
            _ => false,
        };
        let state = if !run.is_from_deposed_leader(read) {
            Phrase::by(server, "had old data")
        } else if !has_lease {
            Phrase::by(server, "still thought that it led")
        } else if let Some(place) = faults.iter().position(holds_clock_back) {
            let fault = faults.remove(place);
            self.faults.push(fault);
            let clock = if run.kind(fault) == FaultKind::Suspend { "stopped" } else { "slow" };
            Phrase::of(server, format!("{clock} clock kept its leader lease valid"))
        } else {
            Phrase::by(server, "still trusted its leader lease")
        };
        self.faults.extend(self.nearest(&faults, read.at));
        Some(
            state.then(&self.during(&faults, read.at, Some(server))).then(&format!(", so {server} {answer}")),
        )
    }
}
