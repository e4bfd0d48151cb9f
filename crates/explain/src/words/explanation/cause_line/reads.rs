//! Says why a server answered a read with old data.

use document::model::Reads;

use super::Line;
use crate::words::sentence::Phrase;

impl Line<'_> {
    pub(super) fn stale_read(&mut self) -> Option<Phrase> {
        let (run, read) = (self.run, self.run.deciding_read()?);
        let (server, answer) = (run.name(read.server), self.narrator.stale_answer(read));
        let mut faults = run.blocks_of(&self.attribution.causes);
        faults.retain(|block| block.from <= read.at && run.affects(block, read.server));
        let has_lease = run.scenario.lock.reads() == Some(Reads::Lease) && !run.scenario.lock.is_leadership();
        let all = faults.clone();
        let state = if run.is_from_deposed_leader(read) {
            self.belief_of_deposed(read.server, has_lease.then_some(read.at), &mut faults)
        } else {
            Phrase::by(server, "had old data")
        };
        self.faults.extend(all.iter().find(|block| !faults.contains(block)));
        self.faults.extend(self.nearest(&faults, read.at));
        Some(
            state.then(&self.during(&faults, read.at, Some(server))).then(&format!(", so {server} {answer}")),
        )
    }
}
