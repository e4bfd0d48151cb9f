//! The runs of a sweep, one by one, for a search that reads each of them.

use super::Lab;
use crate::kit::search::Work;
use crate::kit::sweep::{Hit, Sweep};

impl Lab {
    /// Runs the next case. Returns `None` if the sweep is over.
    pub(crate) async fn next_case(&self, sweep: &mut Sweep) -> Option<Hit> {
        if sweep.is_over() {
            return None;
        }
        self.ask(|| {
            let hit = sweep.next()?;
            let work = Work::of_run(hit.judged.steps);
            Some((hit, work))
        })
        .await
    }
}
