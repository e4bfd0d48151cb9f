//! Times of a pause before a send.
//!
//! Such a pause lets its process take the inputs of one more instant, and holds back their effects. The trace has the fault
//! from its planned start, and those effects at its end. The facts have the standstill from the input on, and a worker's
//! check before it.

use actors::WorkerNote;
use actors::types::{Note, SimTypes};
use document::model::{Fault, PausePoint, Scenario};
use kernel::{FaultId, Record, RecordId, RecordKind};

use super::Fold;

pub(super) fn pauses_before_send(scenario: &Scenario) -> Vec<FaultId> {
    let mut pauses = Vec::new();
    for (fault, index) in scenario.fault.iter().filter(|fault| fault.enabled()).zip(0..) {
        if matches!(fault, Fault::Pause(pause) if pause.point == PausePoint::BeforeSend) {
            pauses.push(FaultId(index));
        }
    }
    pauses
}

impl Fold<'_> {
    /// Begins the standstill of the pauses that have waited for this input. A pause of several processes begins with
    /// the last of them.
    pub(super) fn stop_at_input(&mut self, id: RecordId, input: &Record<SimTypes>) {
        let mut is_stopped = false;
        for fault in &self.pauses_before_send {
            let (blocks, host) = (&mut self.state.facts.blocks, self.topology.host_of(input.process));
            let Some(place) = blocks.iter().position(|block| block.fault == *fault) else { continue };
            if blocks[place].until.is_none() && blocks[place].affects(input.process, host) {
                // Blocks stay in order of their starts.
                let mut block = blocks.remove(place);
                (block.from, block.record) = (input.at, id);
                blocks.push(block);
                is_stopped = true;
            }
        }
        if is_stopped {
            self.take_held_check(id, input);
        }
    }

    /// Takes a check that the pause holds back, and the notes that lead to it, at the time of their input.
    fn take_held_check(&mut self, id: RecordId, input: &Record<SimTypes>) {
        let later = self.trace.records().iter().zip(0..).skip(id.0 as usize + 1);
        let is_next_input = |(next, _): &(&Record<SimTypes>, u32)| {
            next.process == input.process && matches!(next.what, RecordKind::Input(_)) && next.at != input.at
        };
        let count = later.clone().position(|next| is_next_input(&next));
        self.state.is_provisional |= count.is_none();
        let notes: Vec<_> = later
            .take(count.unwrap_or(usize::MAX))
            .filter(|(note, _)| note.cause == id && matches!(note.what, RecordKind::Noted(_)))
            .collect();
        let last_check = notes.iter().rposition(|(note, _)| {
            matches!(note.what, RecordKind::Noted(Note::Worker(WorkerNote::Checked { .. })))
        });
        let Some(last_check) = last_check else { return };
        for &(note, index) in &notes[..=last_check] {
            self.take(id, &Record { at: input.at, ..note.clone() });
            self.state.taken_early.push(RecordId(index));
        }
    }
}
