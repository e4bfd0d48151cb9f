//! The final verdict of the open run. Its outlook and its colour need other runs, which the page
//! simulates when the document has not changed for a moment.

use document::Document;
use explore::{LongerRun, Safety, SafetyExample, SafetySearch, brief_outlook, examined, with_safety};
use leptos::prelude::*;
use scenario::{Data, Headline, Run};

use crate::state::search::{INPUTS_MAX, Report, Task, Ticket, submit};
use crate::state::session::Session;
use crate::ui::measure::measure;
use crate::ui::shared::Shared;
use crate::ui::timer::Debounce;

/// Time without a change of the run after which other runs begin.
const IDLE_MS: u32 = 500;
/// Number of results that are kept, so that a return to an earlier document needs no search.
const KEPT: usize = 16;

/// Results of the searches for damage with their subjects, oldest first.
type Known = RwSignal<Vec<(Document, Safety)>>;

#[derive(Clone, Copy)]
pub(crate) struct Conclusion {
    session: Session,
    pub(crate) headline: Memo<Headline>,
    /// The document without its faults. A drag of a fault does not change it, and so keeps the search.
    subject: Memo<Document>,
    examined: RwSignal<Option<(Shared<Run>, Headline)>>,
    /// The latest search, with its subject.
    search: StoredValue<Option<(Document, Ticket)>, LocalStorage>,
    safety: Known,
    /// The run of `subject` with a fault that does damage.
    example: Memo<Option<SafetyExample>>,
}

impl Conclusion {
    /// The search for damage waits until `is_wanted`.
    pub(crate) fn on_demand(session: Session, is_wanted: Signal<bool>) -> Self {
        let subject =
            Memo::new(move |_| session.document.with(|checked| SafetySearch::subject(&checked.document)));
        let examined: RwSignal<Option<(Shared<Run>, Headline)>> = RwSignal::new(None);
        let safety = Known::default();
        let example = Memo::new(move |_| safety_of(subject, safety).example(&subject.read()));
        let headline = Memo::new(move |_| {
            let run = session.run.get();
            let known = examined.get().filter(|(of, _)| *of == run);
            let headline = known.map_or_else(|| run.headline.clone(), |(_, headline)| headline);
            let mut headline = with_safety(&run, headline, &safety_of(subject, safety));
            if run.assessment.data == Data::Intact
                && let Some(example) = example.get()
            {
                example.add_duration_to(&mut headline);
            }
            headline
        });
        let search = StoredValue::new_local(None);
        let this = Self { session, headline, subject, examined, search, safety, example };
        let idle = Debounce::new(IDLE_MS);
        Effect::new(move || {
            let (run, searches) = (session.run.get(), is_wanted.get());
            idle.call(move || this.examine(run, searches));
        });
        this
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Returns the warnings from other runs in a few words.
    pub(crate) fn outlook(self) -> String {
        let run = self.session.run.get();
        let known = self.examined.get().filter(|(of, _)| *of == run);
        brief_outlook(
            &run,
            known.map_or_else(|| run.headline.clone(), |(_, headline)| headline),
            &safety_of(self.subject, self.safety),
        )
    }

    /// Returns true if the outlook names another fault that does damage.
    pub(crate) fn has_example(self) -> bool {
        self.example.read().is_some() && self.session.run.read().assessment.data == Data::Intact
    }

    /// Turns the document's faults off, and adds and selects that one.
    pub(crate) fn show_example(self) {
        let Self { session, subject, safety, .. } = self;
        let example = untrack(|| safety_of(subject, safety).example(&session.document.read().document));
        let Some(SafetyExample { changes, .. }) = example else { return };
        let edits: Vec<_> = changes.into_iter().map(|change| (change.path, change.value)).collect();
        session.commit(&edits);
        session.select_fault(session.document.read_untracked().fault_ids().pop());
    }

    /// Returns true if the search has found no damage from pauses and partitions of a holder.
    pub(crate) fn is_protected(self) -> bool {
        let checks_nothing =
            self.session.run.with(|run| run.scenario.store.iter().any(|store| store.checks_nothing()));
        !checks_nothing && matches!(safety_of(self.subject, self.safety), Safety::Protected(_))
    }

    /// Returns true if a longer run would show more.
    pub(crate) fn ends_early(self) -> bool {
        let run = self.session.run.get();
        let has_news = self.examined.with(|known| {
            known.as_ref().is_some_and(|(of, headline)| *of == run && !headline.outlook.is_empty())
        });
        has_news
            || (run.assessment.unsettled.is_some() && !run.assessment.is_unsafe && run.stopped_at.is_none())
    }

    /// Lengthens the run until it settles, or to twice its duration if that time is not known.
    pub(crate) fn run_longer(self) {
        let run = self.session.run.get_untracked();
        let longer = (run.inputs_taken <= INPUTS_MAX).then(|| LongerRun::of(&run)).flatten();
        let duration = longer.map_or(run.scenario.duration.0.times(2), |longer| longer.duration);
        self.session.commit(&[("duration".to_owned(), timeline::duration(duration.as_micros()))]);
    }

    fn is_current(self, run: &Shared<Run>) -> bool {
        !self.examined.is_disposed()
            && self.session.run.get_untracked() == *run
            && self.session.progress.get_untracked().is_none()
    }

    fn examine(self, run: Shared<Run>, searches: bool) {
        if !self.is_current(&run) || run.inputs_taken > INPUTS_MAX {
            return;
        }
        let headline = measure("outlook", || examined(&run));
        self.examined.set(Some((run.clone(), headline)));
        if searches && run.assessment.data == Data::Intact {
            self.search();
        }
    }

    /// Searches for a fault that does damage, unless that is done or under way.
    fn search(self) {
        let subject = self.subject.get_untracked();
        let is_done = self.safety.read_untracked().iter().any(|(of, _)| *of == subject);
        let is_latest =
            self.search.with_value(|search| search.as_ref().is_some_and(|(of, _)| *of == subject));
        if is_done || is_latest {
            return;
        }
        let of = subject.clone();
        let ticket = submit(Task::Safety { document: subject.to_toml() }, move |status| {
            if let Some(Report::Safety(saved)) = status.report
                && let Some(safety) = Safety::restore(&saved)
            {
                let mut known = self.safety.write();
                if known.len() == KEPT {
                    known.remove(0);
                }
                known.push((of.clone(), safety));
            }
        });
        self.search.set_value(Some((subject, ticket)));
    }
}

fn safety_of(subject: Memo<Document>, known: Known) -> Safety {
    let (subject, known) = (subject.read(), known.read());
    let found = known.iter().find(|(of, _)| *of == *subject);
    found.map_or(Safety::Unknown, |(_, safety)| safety.clone())
}
