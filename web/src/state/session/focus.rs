//! The playhead, the selected fault and the selected event.

use kernel::{RecordId, SimTime};
use leptos::prelude::*;
use scenario::Run;

use super::{OpenRequest, Session, ValidDocument};
use crate::ui::format::millis;
use crate::ui::shared::Shared;
use crate::ui::signal::{SetIfChanged as _, effect};

/// Possible causes and effects of a record. Both lists are sorted.
pub(crate) struct CausalReach {
    pub(super) of: RecordId,
    pub(super) past: Vec<RecordId>,
    pub(super) future: Vec<RecordId>,
}

impl CausalReach {
    /// Returns the causal relation of a record, as a value of `data-reach`.
    pub(crate) fn word(&self, record: RecordId) -> &'static str {
        match () {
            () if record == self.of => "here",
            () if self.past.binary_search(&record).is_ok() => "before",
            () if self.future.binary_search(&record).is_ok() => "after",
            () => "beside",
        }
    }
}

impl Session {
    /// Creates the session of a run that is shown in place of this one. It saves nothing, and its notices appear on the page.
    pub(crate) fn for_other_run(self, opened: OpenRequest) -> Self {
        Self { notice: self.notice, ..Self::of(opened) }
    }

    /// Selects a fault. The page then says what this fault does, and no longer what the latest edit did.
    pub(crate) fn select_fault(self, id: Option<String>) {
        self.selected_fault.set_if_changed(id);
        self.before_edit.set_if_changed(None);
    }

    /// Returns the selected fault. After an undo, it may no longer exist.
    pub(crate) fn removable_fault(self) -> Option<String> {
        self.selected_fault.get().filter(|id| self.document.read().fault_ids().contains(id))
    }

    /// Selects the fault that the open document has just got.
    pub(super) fn select_dropped_fault(self, id: String) {
        self.dropped.set(Some((self.document.get_untracked(), id.clone())));
        self.select_fault(Some(id));
    }

    /// Returns the id of the fault whose drop was the latest edit.
    pub(crate) fn dropped_fault(self) -> Option<String> {
        let (document, id) = self.dropped.get()?;
        (document == self.live_document()).then_some(id)
    }

    /// Fits the timeline to the steps, or to the whole run if every detail is shown. An edit alone only widens the view.
    pub(crate) fn fit(self) {
        self.fitted.set_value(Some(self.document.get_untracked()));
        self.request_fit();
    }

    /// Fits the timeline again if an undo or a redo leaves the fitted document, or returns to it.
    pub(super) fn fit_to_revision(self, revision: &ValidDocument) {
        let Some(fitted) = self.fitted.get_value() else { return };
        if fitted.document == revision.document || fitted.document == self.document.read_untracked().document
        {
            self.request_fit();
        }
    }

    fn request_fit(self) {
        self.view.set_if_changed(None);
        self.fits.update(|fits| *fits += 1);
    }

    /// Returns the run, unless it is that of an earlier document, which stays in view during a long simulation.
    pub(crate) fn current_run(self) -> Option<Shared<Run>> {
        let run = self.run.get_untracked();
        (run.scenario == self.document.read_untracked().scenario).then_some(run)
    }

    /// Moves the playhead, at most to the end of what is shown.
    pub(crate) fn seek(self, at: SimTime) {
        self.playhead.set_if_changed(at.min(self.end()));
        self.shows_playhead.set_if_changed(true);
    }

    /// Keeps the playhead from resting while the calling component exists, which shows the state at its time.
    pub(crate) fn needs_playhead(self) {
        effect(move || {
            self.shows_playhead.track();
            self.shows_playhead.set_if_changed(true);
        });
    }

    /// Returns the end of the run, or the instant after which everything is hidden.
    pub(crate) fn end(self) -> SimTime {
        let horizon = self.run.with_untracked(|run| run.horizon());
        self.hidden_after.get_untracked().map_or(horizon, |end| end.min(horizon))
    }

    /// Hides the result and everything after an instant. `None` shows them again.
    pub(crate) fn hide_after(self, at: Option<SimTime>) {
        self.hidden_after.set_if_changed(at);
        if at.is_some() {
            // The playhead must not stay in the hidden part.
            self.seek(self.playhead.get_untracked());
        }
    }

    /// Returns true while the result of the run is hidden.
    pub(crate) fn hides_result(self) -> bool {
        self.hidden_after.with(Option::is_some)
    }

    /// Selects a record of the run; `None` clears the selection. Selecting the same record again
    /// clears it too.
    pub(crate) fn focus_on(self, record: Option<RecordId>) {
        let record = record.filter(|record| self.focused_event.get_untracked() != Some(*record));
        let (run, at) = (self.run.get_untracked(), self.playhead.get_untracked());
        self.focus.set(record.map(|record| (run, at, record)));
    }

    /// Returns the playhead, at most the end of the run.
    pub(crate) fn at(self) -> SimTime {
        self.playhead.get().min(self.run.with(|run| run.horizon()))
    }

    /// Moves the playhead to the next or the previous event.
    pub(crate) fn step(self, forward: bool) {
        let now = self.playhead.get_untracked();
        let next = self.run.with_untracked(|run| {
            let instants: Vec<SimTime> = run.events.iter().map(|event| event.at).collect();
            next(&instants, now, forward)
        });
        if let Some(at) = next {
            self.seek(at);
        }
    }
}

/// Returns the next or the previous instant that the page does not show as equal to `now`. If the
/// page shows several instants as equal, returns the last one, so that all of their events have
/// happened.
fn next(instants: &[SimTime], now: SimTime, forward: bool) -> Option<SimTime> {
    let now = millis(now);
    if !forward {
        return instants.iter().rfind(|at| millis(**at) < now).copied();
    }
    let shown = instants.iter().map(|at| millis(*at)).find(|shown| *shown > now)?;
    instants.iter().rfind(|at| millis(**at) == shown).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The page shows 0 and 0.22 ms as equal, and also the two events at 3 s.
    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn a_step_changes_what_is_shown() {
        let instants = [0, 220, 3_000_100, 3_000_400, 3_900_240].map(SimTime::from_micros);
        let step =
            |now: u64, forward| next(&instants, SimTime::from_micros(now), forward).map(SimTime::as_micros);
        for (now, back, on) in [
            (0, None, Some(3_000_400)),
            (3_000_100, Some(220), Some(3_900_240)),
            (3_000_400, Some(220), Some(3_900_240)),
            (3_500_000, Some(3_000_400), Some(3_900_240)),
            (3_900_240, Some(3_000_400), None),
        ] {
            assert_eq!((step(now, false), step(now, true)), (back, on), "from {now} µs");
        }
    }
}
