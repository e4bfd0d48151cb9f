//! Simulates the document. A short run finishes immediately, so that every move of a drag shows its
//! result. A long run is split into slices. Between them the page stays responsive and shows the
//! last finished run.
//!
//! The causes of a run are tested at once if that is quick, and otherwise when the document has stopped changing. Until
//! then the run blames nothing.

use std::rc::Rc;

use editor::INPUTS_MAX;
use leptos::prelude::*;
use scenario::{Run, Simulation};

use super::ValidDocument;
use crate::state::run_log::record_run;
use crate::ui::measure::measure;
use crate::ui::shared::Shared;
use crate::ui::signal::{SetIfChanged as _, effect};
use crate::ui::timer::{Debounce, after, now};

/// Simulation steps per slice, which take some tens of milliseconds. Stories need a tenth of that.
const SLICE: u64 = 150_000;

/// Time without a change after which the causes of a short and of a long run are tested.
const SHORT_REST_MS: u32 = 40;
const LONG_REST_MS: u32 = 500;
/// Number of inputs above which the budget of a test would hardly suffice.
const TESTED_INPUTS_MAX: u64 = 100_000;

/// Returns true if the page is going to test the causes of a run.
pub(crate) fn awaits_test(run: &Run) -> bool {
    run.can_explain() && run.inputs_taken <= TESTED_INPUTS_MAX
}

/// Returns the run of a document without tested causes, unless it takes more than a slice.
pub(super) fn quick_run(checked: &Rc<ValidDocument>) -> Option<Run> {
    record_run(&Rc::clone(checked).into(), || {
        let mut simulation = Simulation::new(&checked.scenario);
        if !measure("play", || simulation.advance(SLICE)) {
            return None;
        }
        let mut run = measure("fold", || simulation.finish());
        run.withhold_estimate();
        Some(run)
    })
}

/// Returns the same run with tested causes.
fn tested(checked: &Shared<ValidDocument>, run: Shared<Run>) -> Shared<Run> {
    if !run.can_explain() {
        return run;
    }
    let mut run = Rc::unwrap_or_clone(run.into_rc());
    record_run(checked, || measure("causes", || run.explain()));
    Shared::new(run)
}

/// The simulation in progress and the last finished run.
#[derive(Default)]
struct Runs {
    /// The document that is being simulated.
    running: Option<(Shared<ValidDocument>, Simulation)>,
    last: Option<(Shared<ValidDocument>, Shared<Run>)>,
    /// A run that the editor has simulated already.
    offered: Option<(Shared<ValidDocument>, Shared<Run>)>,
    /// Time at which the latest simulation finished.
    finished_ms: Option<f64>,
}

#[derive(Clone, Copy)]
pub(super) struct Simulator {
    document: RwSignal<Shared<ValidDocument>>,
    is_dragging: ReadSignal<bool>,
    runs: StoredValue<Runs, LocalStorage>,
    /// Progress of a long simulation in percent.
    pub(super) progress: RwSignal<Option<u32>>,
    /// Number of long simulations and of tests that have finished later. Its change notifies readers of the run.
    finished: RwSignal<u32>,
}

impl Simulator {
    /// Also returns the run of the document.
    pub(super) fn start(
        document: RwSignal<Shared<ValidDocument>>,
        is_dragging: ReadSignal<bool>,
    ) -> (Self, Memo<Shared<Run>>) {
        let runs = StoredValue::new_local(Runs::default());
        let simulator =
            Self { document, is_dragging, runs, progress: RwSignal::new(None), finished: RwSignal::new(0) };
        let run = Memo::new(move |_| {
            simulator.finished.track();
            simulator.run(&document.get())
        });
        let (short_rest, long_rest) = (Debounce::new(SHORT_REST_MS), Debounce::new(LONG_REST_MS));
        effect(move || {
            let run = run.get();
            if awaits_test(&run) {
                let rest = if run.inputs_taken <= INPUTS_MAX { &short_rest } else { &long_rest };
                rest.call(move || simulator.test_later(&run));
            }
        });
        (simulator, run)
    }

    /// Saves the simulation of a document that is about to open.
    pub(super) fn offer(self, document: &Shared<ValidDocument>, run: Shared<Run>) {
        self.with(|runs| runs.offered = Some((document.clone(), run)));
    }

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
        let offered = self.with(|runs| runs.offered.take()).filter(|(of, _)| of == checked);
        if let Some(run) = known {
            return run;
        }
        if let Some((_, run)) = offered {
            return self.conclude(checked, run);
        }
        let mut simulation = Simulation::new(&checked.scenario);
        if record_run(checked, || measure("play", || simulation.advance(SLICE))) {
            return self.finish(checked, simulation);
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

    fn finish(self, checked: &Shared<ValidDocument>, simulation: Simulation) -> Shared<Run> {
        let mut run = record_run(checked, || measure("fold", || simulation.finish()));
        run.withhold_estimate();
        self.conclude(checked, Shared::new(run))
    }

    /// Makes a run the last one. Tests its causes if that is quick, and the document has stopped changing.
    fn conclude(self, checked: &Shared<ValidDocument>, run: Shared<Run>) -> Shared<Run> {
        // A key that is held down changes the document as quickly as a drag.
        let follows_closely =
            self.with(|runs| runs.finished_ms).is_some_and(|last| now() - last < SHORT_REST_MS.into());
        let is_moving = follows_closely || self.is_dragging.get_untracked();
        let run = if !is_moving && run.inputs_taken <= INPUTS_MAX { tested(checked, run) } else { run };
        self.with(|runs| {
            runs.running = None;
            runs.last = Some((checked.clone(), run.clone()));
            runs.finished_ms = Some(now());
        });
        run
    }

    /// Replaces a run by the same one with tested causes, unless the document has changed.
    fn test_later(self, run: &Shared<Run>) {
        let Some(checked) = self.document.try_get_untracked() else { return };
        if self.with(|runs| runs.last != Some((checked.clone(), run.clone()))) {
            return;
        }
        let tested = tested(&checked, run.clone());
        self.with(|runs| runs.last = Some((checked, tested)));
        self.finished.update(|finished| *finished = finished.wrapping_add(1));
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
            self.finish(&checked, simulation);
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
