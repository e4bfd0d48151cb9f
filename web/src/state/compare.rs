//! Comparison of two runs with the same faults: the document's, and the same document with one
//! edit, or its recording. Later edits of the document change both, except for a recording.

use document::model::{Recording, Scenario};
use document::{Document, Problem, Problems};
use kernel::SimTime;
use leptos::prelude::*;
use scenario::Run;
use scenario::compare::{Divergence, divergence};
use scenario::link::Comparison;

use crate::state::session::{Session, ValidDocument, awaits_test};
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;

/// Name of a run that was open until an edit made the compared document the open one.
const BEFORE: &str = "the run before the change";

/// The compared run, or the reason why the edited document is invalid.
type ComparedRun = Result<Shared<Run>, String>;

/// State of the comparison.
#[derive(Clone, Copy)]
pub(crate) struct Compare {
    session: Session,
    /// Name that the open run gets if the two runs change places, once they have done so.
    own_name: StoredValue<Option<String>>,
    /// False if the comparison came with its document.
    pub(crate) is_requested: StoredValue<bool>,
    recording: Memo<Option<Recording>>,
    /// True if the recording is compared, unless the session has a comparison.
    shows_recording: RwSignal<bool>,
    other: Memo<Option<Shared<ComparedRun>>>,
    divergence: Memo<Option<Shared<Divergence>>>,
}

impl Compare {
    pub(crate) fn new(session: Session) -> Self {
        let recording = Memo::new(move |_| session.document.with(|now| now.scenario.recording.clone()));
        let shows_recording = RwSignal::new(false);
        let is_tested = Memo::new(move |_| session.run.read().focus.is_tested);
        let other = Memo::new(move |_| {
            Some(Shared::new(match &*session.comparison.read() {
                Some(comparison) => simulate(&session.document.read().document, comparison, is_tested.get()),
                None if shows_recording.get() => {
                    recording.with(|_| ());
                    recorded(&session.document.read_untracked().scenario)?
                }
                None => return None,
            }))
        });
        let divergence = Memo::new(move |_| {
            let other = other.get()?;
            let Ok(other) = &*other else { return None };
            Some(Shared::new(session.run.with(|run| divergence(run, other))))
        });
        let (own_name, is_requested) = (StoredValue::new(None), StoredValue::new(false));
        let compare = Self { session, own_name, is_requested, recording, shows_recording, other, divergence };
        Effect::new(move |last: Option<(u32, Shared<ValidDocument>)>| {
            let (openings, now) = (session.openings.get(), session.document.get());
            match last.filter(|(last, _)| *last == openings) {
                Some((_, before)) if before.scenario.recording != now.scenario.recording => {
                    compare.recorded()
                }
                Some((_, before)) => compare.follow_edit(&before.document, &now.document),
                // A recording opens together with its document.
                None => {
                    own_name.set_value(None);
                    is_requested.set_value(false);
                    shows_recording.set_if_changed(now.scenario.recording.is_some());
                }
            }
            (openings, now)
        });
        compare
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Compares the document with an edited copy.
    pub(crate) fn edited(self, name: String, edit: impl FnOnce(&mut Document)) {
        let mut other = self.session.document.read_untracked().document.clone();
        edit(&mut other);
        self.with(&other, name, None);
    }

    fn with(self, other: &Document, name: String, own_name: Option<String>) {
        let comparison = Comparison::between(&self.session.document.read_untracked().document, other, name);
        self.own_name.set_value(own_name);
        self.is_requested.set_value(true);
        self.session.comparison.set(Some(comparison));
    }

    /// Lets the runs change places if an edit has made the compared document the open one.
    fn follow_edit(self, before: &Document, now: &Document) {
        let Some(comparison) = self.session.comparison.get_untracked() else { return };
        let is_edit = !untrack(|| self.session.is_dragging()) && before != now;
        if is_edit && comparison.other(before).is_ok_and(|other| other == *now) {
            let name = self.own_name.get_value().unwrap_or_else(|| BEFORE.to_owned());
            self.with(before, name, Some(comparison.name));
        }
    }

    /// Turns an open comparison into one of a remedy, which was just applied, with the original.
    pub(crate) fn applied(self, remedy: String, original: &Document) {
        if self.session.comparison.read_untracked().is_some() {
            self.with(original, "the original".to_owned(), Some(remedy));
        }
    }

    /// Compares the document with its recording, or with nothing if it has none.
    pub(crate) fn recorded(self) {
        self.session.comparison.set_if_changed(None);
        self.is_requested.set_value(true);
        self.shows_recording.set_if_changed(true);
    }

    pub(crate) fn close(self) {
        self.session.comparison.set_if_changed(None);
        self.shows_recording.set_if_changed(false);
    }

    pub(crate) fn is_open(self) -> bool {
        self.other.with(Option::is_some)
    }

    /// Returns the events that only one of the runs has.
    pub(crate) fn differs(self, of: fn(&Divergence) -> &Vec<usize>) -> Memo<Vec<usize>> {
        Memo::new(move |_| {
            self.divergence.with(|divergence| {
                divergence.as_ref().map_or_else(Vec::new, |divergence| of(divergence).clone())
            })
        })
    }

    /// Returns the instant of the first difference.
    pub(crate) fn first_difference(self) -> Option<SimTime> {
        self.divergence.with(|divergence| divergence.as_ref()?.first)
    }

    /// Returns the name of the compared run.
    pub(crate) fn name(self) -> String {
        let name = self.session.comparison.read().as_ref().map(|comparison| comparison.name.clone());
        name.or_else(|| self.recording_name().filter(|_| self.shows_recording.get())).unwrap_or_default()
    }

    /// Returns the name of the document's recording, if it has one.
    pub(crate) fn recording_name(self) -> Option<String> {
        self.recording.with(|recording| recording.as_ref().map(name_of_recording))
    }

    /// Returns the reason why the compared document is invalid.
    pub(crate) fn problem(self) -> Option<String> {
        self.other.with(|other| other.as_deref()?.as_ref().err().cloned())
    }

    pub(crate) fn other_run(self) -> Option<Shared<Run>> {
        self.other.with(|other| other.as_deref()?.as_ref().ok().cloned())
    }
}

/// The causes are tested if those of the open run are.
fn simulate(document: &Document, comparison: &Comparison, is_tested: bool) -> ComparedRun {
    let other = comparison.other(document).map_err(Problems::from);
    let scenario = other.and_then(|other| other.scenario()).map_err(|Problems(problems)| {
        // The user has seen no text, and so no lines.
        let first = problems.into_iter().next().map(|first| Problem { line: None, ..first }.to_string());
        format!("The compared scenario is invalid: {}", first.unwrap_or_default())
    })?;
    let mut run = scenario::simulate(&scenario);
    if is_tested && awaits_test(&run) {
        run.explain();
    } else {
        run.withhold_estimate();
    }
    Ok(Shared::new(run))
}

fn recorded(scenario: &Scenario) -> Option<ComparedRun> {
    Some(Run::recorded(scenario, scenario.recording.as_ref()?).map(Shared::new))
}

fn name_of_recording(recording: &Recording) -> String {
    format!("recording on {}", recording.on)
}
