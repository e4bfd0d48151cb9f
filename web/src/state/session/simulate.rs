//! Simulates the document. A short run finishes immediately, so that every move of a drag shows its
//! result. A long run is split into slices. Between them the page stays responsive and shows the
//! last finished run.

use leptos::prelude::*;
use scenario::{Run, Simulation};

use super::ValidDocument;
use crate::state::run_log::record_run;
use crate::ui::measure::measure;
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;
use crate::ui::timer::after;

/// Simulation steps per slice, which take some tens of milliseconds. Stories need a tenth of that.
const SLICE: u64 = 150_000;

/// The simulation in progress and the last finished run.
#[derive(Default)]
struct Runs {
    /// The document that is being simulated.
    running: Option<(Shared<ValidDocument>, Simulation)>,
    last: Option<(Shared<ValidDocument>, Shared<Run>)>,
}

#[derive(Clone, Copy)]
struct Simulator {
    document: RwSignal<Shared<ValidDocument>>,
    runs: StoredValue<Runs, LocalStorage>,
    /// Progress of a long simulation in percent.
    progress: RwSignal<Option<u32>>,
    /// Number of finished long simulations. Its change notifies readers of the run.
    finished: RwSignal<u32>,
}

/// Returns the run of the document, and the progress of a long simulation in percent.
pub(super) fn simulate(
    document: RwSignal<Shared<ValidDocument>>,
) -> (Memo<Shared<Run>>, RwSignal<Option<u32>>) {
    let runs = StoredValue::new_local(Runs::default());
    let simulator = Simulator { document, runs, progress: RwSignal::new(None), finished: RwSignal::new(0) };
    let run = Memo::new(move |_| {
        simulator.finished.track();
        simulator.run(&document.get())
    });
    (run, simulator.progress)
}

impl Simulator {
    fn with<R>(self, read: impl FnOnce(&mut Runs) -> R) -> R {
        read(&mut self.runs.write_value())
    }

    /// Returns the run of a document, or the last finished run while a long simulation is in
    /// progress.
    fn run(self, checked: &Shared<ValidDocument>) -> Shared<Run> {
        let known = self.with(|runs| {
            let is_under_way = runs.running.as_ref().is_some_and(|(of, _)| of == checked);
            runs.last.as_ref().filter(|(of, _)| is_under_way || of == checked).map(|(_, run)| run.clone())
        });
        if let Some(run) = known {
            return run;
        }
        let mut simulation = Simulation::new(&checked.scenario);
        let is_over = record_run(checked, || measure("play", || simulation.advance(SLICE)));
        if is_over {
            let run = record_run(checked, || measure("fold", || Shared::new(simulation.finish())));
            self.with(|runs| *runs = Runs { running: None, last: Some((checked.clone(), run.clone())) });
            return run;
        }
        after(0, move || self.run_slice());
        self.with(|runs| {
            runs.running = Some((checked.clone(), simulation));
            // The first document has no previous run: show its first slice.
            let beginning = || {
                let mut beginning = Simulation::with_budget(&checked.scenario, SLICE);
                beginning.advance(SLICE);
                (checked.clone(), Shared::new(beginning.finish()))
            };
            runs.last.get_or_insert_with(beginning).1.clone()
        })
    }

    /// Simulates the next slice, unless the document has changed.
    fn run_slice(self) {
        if self.document.is_disposed() {
            return;
        }
        let now = self.document.get_untracked();
        let running = self.with(|runs| runs.running.take());
        let Some((checked, mut simulation)) = running.filter(|(of, _)| *of == now) else {
            return self.progress.set_if_changed(None);
        };
        if record_run(&checked, || measure("play", || simulation.advance(SLICE))) {
            let run = record_run(&checked, || measure("fold", || Shared::new(simulation.finish())));
            self.with(|runs| runs.last = Some((checked, run)));
            self.progress.set_if_changed(None);
            self.finished.update(|finished| *finished = finished.wrapping_add(1));
        } else {
            let progress = (simulation.progress() * 100.0) as u32;
            self.with(|runs| runs.running = Some((checked, simulation)));
            self.progress.set_if_changed(Some(progress));
            after(0, move || self.run_slice());
        }
    }
}
