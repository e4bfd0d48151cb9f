//! Results of other runs than the open one. They begin when the document has not changed for a moment.

use document::{Document, Path, ScenarioKey};
use explore::{LongerRun, OtherFaultSearch, Safety, SafetySearch, final_headline, with_safety};
use leptos::prelude::*;
use scenario::{Headline, Run};
use serde_json::Value;

use crate::state::search::{INPUTS_MAX, OtherFaults, Report, Task, Ticket, submit};
use crate::state::session::{Session, ValidDocument};
use crate::ui::shared::Shared;
use crate::ui::signal::effect;
use crate::ui::timer::Debounce;

/// Time without a change of the run after which other runs begin.
const IDLE_MS: u32 = 400;
/// Number of documents whose results are kept.
const KEPT: usize = 16;

/// Results of the search that do not depend on a document's faults, and so outlast a drag.
struct Known {
    subject: Document,
    safety: Safety,
    saved: Value,
}

#[derive(Clone, Copy)]
pub(crate) struct Conclusion {
    session: Session,
    /// The open document, once it has not changed for a moment.
    pub(crate) rested: Memo<Option<Shared<ValidDocument>>>,
    /// The full verdict, with the tone of reports.
    pub(crate) headline: Memo<Headline>,
    /// The latest result of the search for another fault that breaks the open document.
    pub(crate) other_faults: Memo<OtherFaults>,
    /// The oldest first.
    known: RwSignal<Vec<Known>>,
    /// The latest report of the search, with its document.
    latest: RwSignal<Option<(Shared<ValidDocument>, OtherFaults)>>,
}

impl Conclusion {
    /// The search waits until `is_wanted`.
    pub(crate) fn on_demand(session: Session, is_wanted: Memo<bool>) -> Self {
        let (known, latest) = (RwSignal::new(Vec::<Known>::new()), RwSignal::new(None));
        let rested = rested_document(session);
        let safety = Memo::new(move |_| safety_of(&session.document.read(), &known.read()));
        let headline = Memo::new(move |_| {
            let run = session.run.get();
            match rested.get() {
                Some(open) if is_short(&run) => final_headline(&open.document, &run, &safety.read()),
                Some(_) | None => with_safety(&run, run.headline.clone(), &safety.read()),
            }
        });
        let can_search = Memo::new(move |_| is_wanted.get() && is_short(&session.run.read()));
        let other_faults = Memo::new(move |_| match latest.get() {
            Some((of, report)) if of == session.live_document() => report,
            Some(_) | None if can_search.get() => OtherFaults::saying(OtherFaultSearch::CHECKING),
            Some(_) | None => OtherFaults::not_checked(),
        });
        let this = Self { session, rested, headline, other_faults, known, latest };
        // Each run of the effect drops the previous ticket, which cancels that search.
        let ticket = StoredValue::new_local(None);
        effect(move || {
            ticket.set_value(None);
            if let Some(open) = rested.get()
                && can_search.get()
                && !session.is_dragging()
                && !session.run.read_untracked().assessment.is_unsafe
                && !other_faults.read_untracked().is_over
            {
                ticket.set_value(Some(this.search(open)));
            }
        });
        this
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Returns the full verdict of [`Session::live_run`]. A move has no search of its own.
    pub(crate) fn live_headline(self) -> Headline {
        let run = self.session.live_run.get();
        if run == self.session.run.get() {
            return self.headline.get();
        }
        with_safety(&run, run.headline.clone(), &safety_of(&self.session.live_document(), &self.known.read()))
    }

    /// Opens the run that the search has found, as one undo step.
    pub(crate) fn show_breaking_run(self) {
        let OtherFaults { document, fault, .. } = self.other_faults.get_untracked();
        if let Some(document) = document.and_then(|text| Document::parse(&text).ok()) {
            self.session.replace(&document, fault);
            self.session.fit();
        }
    }

    /// Lengthens the run until it settles, or to twice its duration if that time is not known.
    pub(crate) fn run_longer(self) {
        let run = self.session.run.get_untracked();
        let longer = is_short(&run).then(|| LongerRun::of(&run)).flatten();
        let duration = longer.map_or(run.scenario.duration.0.times(2), |longer| longer.duration);
        self.session
            .commit(&[(Path::scenario(ScenarioKey::DURATION), timeline::duration(duration.as_micros()))]);
        self.session.fit();
    }

    fn search(self, open: Shared<ValidDocument>) -> Ticket {
        let subject = SafetySearch::subject(&open.document);
        let saved = self
            .known
            .read_untracked()
            .iter()
            .find(|known| known.subject == subject)
            .map(|known| known.saved.clone());
        let task = Task::OtherFaults { document: open.document.to_toml(), saved: saved.unwrap_or_default() };
        submit(task, move |status| {
            let answer = match status.report {
                Some(Report::OtherFaults { answer, safety, saved }) => {
                    let safety = Safety::restore(&safety).unwrap_or(Safety::Unknown);
                    self.keep(Known { subject: subject.clone(), safety, saved });
                    *answer
                }
                Some(Report::Failed(why)) => OtherFaults { details: vec![why], ..OtherFaults::not_checked() },
                Some(_) | None => return,
            };
            self.latest.set(Some((open.clone(), answer)));
        })
    }

    fn keep(self, new: Known) {
        let mut all = self.known.write();
        all.retain(|known| known.subject != new.subject);
        if all.len() == KEPT {
            all.remove(0);
        }
        all.push(new);
    }
}

fn safety_of(open: &ValidDocument, known: &[Known]) -> Safety {
    let subject = SafetySearch::subject(&open.document);
    known.iter().find(|known| known.subject == subject).map_or(Safety::Unknown, |known| known.safety.clone())
}

/// Returns true if the page simulates other runs like this one without being asked.
fn is_short(run: &Run) -> bool {
    run.inputs_taken <= INPUTS_MAX && run.stopped_at.is_none()
}

fn rested_document(session: Session) -> Memo<Option<Shared<ValidDocument>>> {
    let rested = RwSignal::new(None);
    let idle = Debounce::new(IDLE_MS);
    effect(move || {
        let open = session.document.get();
        if session.is_dragging() || session.progress.read().is_some() {
            idle.cancel();
        } else {
            idle.call(move || _ = rested.try_set(Some(open)));
        }
    });
    Memo::new(move |_| rested.get().filter(|rested| *rested == session.document.get()))
}
