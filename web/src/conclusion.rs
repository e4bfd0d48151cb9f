//! The final verdict of the open run. Its causes and its colour need other runs, which the page
//! simulates when the document has not changed for a moment.

use std::cell::RefCell;

use document::Document;
use explore::{LongerRun, Safety, SafetySearch, examined, with_safety};
use leptos::prelude::expect_context;
use scenario::{Data, Headline, Run};

use crate::measure::measure;
use crate::reactive::{Memo, State, effect, memo};
use crate::search::{INPUTS_MAX, run_slice};
use crate::session::Session;
use crate::shared::Shared;
use crate::timer::{Debounce, after};

/// Time without a change of the run after which other runs begin.
const IDLE_MS: u32 = 500;
/// Simulation steps of the search for faults that do damage.
const SEARCH_STEPS: u64 = 50_000_000;

/// The latest search, with its subject.
type KeptSearch = Option<(Document, SafetySearch)>;

#[derive(Clone, Copy)]
pub(crate) struct Conclusion {
    session: Session,
    pub(crate) headline: Memo<Headline>,
    /// The document without its faults. A drag of a fault does not change it, and so keeps the search.
    subject: Memo<Document>,
    examined: State<Option<(Shared<Run>, Headline)>>,
    search: State<Shared<RefCell<KeptSearch>>>,
    safety: State<Option<(Document, Safety)>>,
}

impl Conclusion {
    pub(crate) fn new(session: Session) -> Self {
        let subject = memo(move || session.document.with(|checked| SafetySearch::subject(&checked.document)));
        let examined: State<Option<(Shared<Run>, Headline)>> = State::new(None);
        let safety = State::new(None);
        let headline = memo(move || {
            let run = session.run.get();
            let known = examined.get().filter(|(of, _)| *of == run);
            let headline = known.map_or_else(|| run.headline.clone(), |(_, headline)| headline);
            with_safety(&run, headline, &safety_of(subject, safety))
        });
        let search = State::new(Shared::new(RefCell::default()));
        let this = Self { session, headline, subject, examined, search, safety };
        let idle = Debounce::new(IDLE_MS);
        effect(move || {
            let run = session.run.get();
            idle.call(move || this.examine(run));
        });
        this
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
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
        !self.examined.is_gone()
            && self.session.run.get_untracked() == *run
            && self.session.progress.get_untracked().is_none()
    }

    fn examine(self, run: Shared<Run>) {
        if !self.is_current(&run) || run.inputs_taken > INPUTS_MAX {
            return;
        }
        let headline = measure("explore", || examined(&run));
        self.examined.set(Some((run.clone(), headline)));
        if run.assessment.data == Data::Intact {
            after(0, move || self.search_on(run));
        }
    }

    /// Searches for some milliseconds, and continues as long as the run stays the same.
    fn search_on(self, run: Shared<Run>) {
        if !self.is_current(&run) {
            return;
        }
        let (subject, kept) = (self.subject.get_untracked(), self.search.get_untracked());
        let search = kept.take().filter(|(of, _)| *of == subject).map(|(_, search)| search);
        let Some(mut search) = search.or_else(|| SafetySearch::new(&subject, SEARCH_STEPS).ok()) else {
            return;
        };
        if run_slice(|| search.advance(1)) {
            self.safety.set(Some((subject.clone(), search.result().clone())));
        } else {
            after(0, move || self.search_on(run));
        }
        kept.replace(Some((subject, search)));
    }
}

fn safety_of(subject: Memo<Document>, safety: State<Option<(Document, Safety)>>) -> Safety {
    safety.with(|known| match known {
        Some((of, safety)) if subject.with(|subject| subject == of) => safety.clone(),
        Some(_) | None => Safety::Unknown,
    })
}
