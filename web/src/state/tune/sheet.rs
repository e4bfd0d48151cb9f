//! Searches that follow the settings: the tolerances, and the trade-off between outage and takeover.

use leptos::prelude::*;

use super::Tuner;
use crate::state::search::{CurvePoint, Report, Sheet, Status, Task, Ticket, submit};
use crate::ui::signal::{SetIfChanged as _, effect};
use crate::ui::timer::Debounce;

/// Time for which the settings must rest before their trade-off is searched.
const REST_MS: u32 = 400;

/// The tolerances of the subject.
#[derive(Clone, Copy)]
pub(crate) struct Figures {
    tuner: Tuner,
    ticket: StoredValue<Option<Ticket>, LocalStorage>,
    /// The configuration of the last search, and whether that search has reported.
    asked: StoredValue<Option<(String, bool)>>,
    /// The latest report, with its configuration.
    reported: RwSignal<(String, Result<Sheet, String>)>,
    /// Progress in percent; `None` after the end.
    pub(crate) progress: RwSignal<Option<u32>>,
}

impl Figures {
    /// Nothing is searched while `is_open` is false.
    pub(crate) fn new(tuner: Tuner, is_open: Memo<bool>) -> Self {
        let this = Self {
            tuner,
            ticket: StoredValue::new_local(None),
            asked: StoredValue::new(None),
            reported: RwSignal::new((String::new(), Ok(Sheet::default()))),
            progress: RwSignal::new(None),
        };
        effect(move || {
            if is_open.get() {
                tuner.configuration.with(|_| ());
                this.follow();
            }
        });
        this
    }

    /// Returns the latest figures, or the reason why there are none.
    pub(crate) fn sheet(self) -> Result<Sheet, String> {
        self.reported.read().1.clone()
    }

    /// Returns false while the figures are those of earlier settings.
    pub(crate) fn is_current(self) -> bool {
        self.reported.read().0 == *self.tuner.configuration.read()
    }

    /// Starts a search for the current settings. A search may first report once, so that figures appear during a drag.
    fn follow(self) {
        let configuration = self.tuner.configuration.get_untracked();
        if self.asked.get_value().is_some_and(|(of, has_reported)| of == configuration || !has_reported) {
            return;
        }
        self.asked.set_value(Some((configuration.clone(), false)));
        self.progress.set_if_changed(Some(0));
        let task = Task::Tolerances { document: self.tuner.subject.get_untracked().document.to_toml() };
        self.ticket.set_value(Some(submit(task, move |Status { permille, is_over, report }| {
            self.progress.set_if_changed((!is_over).then_some(permille / 10));
            let sheet = match report {
                Some(Report::Sheet(sheet)) => Ok(sheet),
                Some(Report::Failed(why)) => Err(why),
                _ => return,
            };
            self.reported.set((configuration.clone(), sheet));
            self.asked.set_value(Some((configuration.clone(), true)));
            self.follow();
        })));
    }
}

/// The trade-off for settings like those of the subject.
#[derive(Clone, Copy)]
pub(crate) struct TradeOffs {
    tuner: Tuner,
    /// The latest points, with their configuration.
    found: RwSignal<(String, Vec<CurvePoint>)>,
}

impl TradeOffs {
    /// Nothing is searched while `is_open` is false.
    pub(crate) fn new(tuner: Tuner, is_open: Memo<bool>) -> Self {
        let this = Self { tuner, found: RwSignal::new((String::new(), Vec::new())) };
        let (ticket, resting) = (StoredValue::new_local(None), Debounce::new(REST_MS));
        let start = move || {
            let configuration = tuner.configuration.get_untracked();
            let task = Task::TradeOff { document: tuner.subject.get_untracked().document.to_toml() };
            ticket.set_value(Some(submit(task, move |status| match status.report {
                Some(Report::TradeOff(points)) => this.found.set((configuration.clone(), points)),
                Some(_) => this.found.set((configuration.clone(), Vec::new())),
                None => {}
            })));
        };
        effect(move || {
            ticket.set_value(None);
            resting.cancel();
            if is_open.get() && !this.is_current() {
                resting.call(start);
            }
        });
        this
    }

    pub(crate) fn points(self) -> Vec<CurvePoint> {
        self.found.read().1.clone()
    }

    /// Returns false while the points are those of earlier settings.
    pub(crate) fn is_current(self) -> bool {
        self.found.read().0 == *self.tuner.configuration.read()
    }
}
