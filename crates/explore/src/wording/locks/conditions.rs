//! The conditions of a table's safe cells, for a view that folds the other notes.

use super::setup::REPEATS;
use crate::questions::locks::{LockReport, LockRow};
use crate::wording::faults::not_outlasted;

impl LockReport<'_> {
    /// Returns sentences about what the runs leave out. [`LockReport::differences`] has what they add to the user's job.
    pub fn conditions(self) -> String {
        let mut scenarios = self.table.rows.iter().filter_map(|row| row.document.scenario().ok());
        let mut sentences = Vec::from_iter(scenarios.find_map(|scenario| not_outlasted(&scenario)));
        sentences.push(REPEATS.to_owned());
        sentences.join(" ")
    }
}

impl LockRow {
    /// Returns sentences about what the row [needs](Self::needs), and about what its safe cells rest on.
    pub fn caveat(&self) -> String {
        let mut sentences = Vec::from_iter(self.needs());
        if self.problem.is_none() {
            let of_preset = if self.is_own() { None } else { self.preset_text() };
            sentences.extend(of_preset);
            sentences.extend(self.condition());
        }
        sentences.join(" ")
    }
}
