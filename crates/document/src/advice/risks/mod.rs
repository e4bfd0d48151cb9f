//! The table of risky settings. Lint, the remedies and the search for causes all read it.
//!
//! An entry has the test for a setting, its safe value, and the phrases about it. Risks that follow from several
//! durations together, such as a late stop, are computed in `lint` and `remedies::durations`.

mod lock;
mod worker;

use crate::model::{Lock, Scenario, Worker};
pub use format::advice::{Risk, Sign};

impl Scenario {
    /// Returns the risky settings of the lock service.
    pub fn lock_risks(&self) -> Vec<Risk<Lock>> {
        self.lock.risks(lock::usage(self))
    }

    /// Returns the risky settings of one of the workers.
    pub fn worker_risks(&self, worker: &Worker) -> Vec<Risk<Worker>> {
        worker::risks(self, worker)
    }
}
