//! The search for settings that meet the user's goal.

use leptos::prelude::*;

use super::{Tuner, configuration};
use crate::state::search::{Advice, Goal, Offer, Report, Status, Task, Ticket, submit};
use crate::ui::signal::{SetIfChanged as _, effect};

#[derive(Clone, Copy)]
pub(crate) struct Adviser {
    tuner: Tuner,
    /// The running search, with its configuration.
    running: StoredValue<Option<(String, Ticket)>, LocalStorage>,
    found: RwSignal<Option<Found>>,
    /// Progress in percent while the search runs.
    pub(crate) progress: RwSignal<Option<u32>>,
}

#[derive(Clone)]
struct Found {
    advice: Result<Advice, String>,
    /// The configuration of the question, and that of each offer. The advice holds for these.
    asked: String,
    offered: Vec<String>,
}

impl Adviser {
    /// Searches whenever the tuner's goal is set. A change of the settings ends the search.
    pub(crate) fn new(tuner: Tuner) -> Self {
        let running = StoredValue::new_local(None);
        let this = Self { tuner, running, found: RwSignal::new(None), progress: RwSignal::new(None) };
        effect(move || {
            this.stop();
            this.found.set(None);
            if let Some(goal) = tuner.goal.get() {
                this.start(goal);
            }
        });
        effect(move || {
            let now = tuner.configuration.get();
            if running.with_value(|running| running.as_ref().is_some_and(|(of, _)| *of != now)) {
                this.stop();
            }
        });
        this
    }

    /// Returns the answer, or the reason why there is none; `None` if it is not about these settings.
    pub(crate) fn advice(self) -> Option<Result<Advice, String>> {
        let now = self.tuner.configuration.get();
        let found = self.found.get().filter(|found| found.asked == now || found.offered.contains(&now));
        found.map(|found| found.advice)
    }

    /// Returns true if the subject has the settings of an offer.
    pub(crate) fn is_applied(self, nth: usize) -> bool {
        let now = self.tuner.configuration.get();
        self.found.read().as_ref().is_some_and(|found| found.offered.get(nth) == Some(&now))
    }

    fn stop(self) {
        self.running.set_value(None);
        self.progress.set_if_changed(None);
    }

    fn start(self, goal: Goal) {
        let tuner = self.tuner;
        let asked = tuner.configuration.get_untracked();
        let task = Task::Tune { document: tuner.subject.get_untracked().document.to_toml(), goal };
        let ticket = submit(task, move |Status { permille, report, .. }| {
            let advice = match report {
                Some(Report::Advice(advice)) => Ok(advice),
                Some(Report::Failed(why)) => Err(why),
                _ => return self.progress.set_if_changed(Some(permille / 10)),
            };
            let applied = |offer: &Offer| {
                tuner.with_values(&offer.values).as_ref().map(configuration).unwrap_or_default()
            };
            let offered = advice.iter().flat_map(|advice| &advice.offers).map(applied).collect();
            self.found.set(Some(Found { advice, asked: tuner.configuration.get_untracked(), offered }));
            self.stop();
        });
        self.running.set_value(Some((asked, ticket)));
        self.progress.set(Some(0));
    }
}
