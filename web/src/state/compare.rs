//! Comparison of two runs with the same faults: the document's, and the same document with one
//! edit, or its recording. Later edits of the document change both, except for a recording.

use document::model::{Recording, Scenario};
use document::{Change, Document};
use kernel::{ProcessId, SimTime};
use leptos::prelude::*;
use scenario::compare::{Divergence, divergence};
use scenario::{Group, Run};

use crate::state::session::Session;
use crate::ui::shared::Shared;

/// Difference between the document and the compared one.
#[derive(Clone, PartialEq)]
struct Counterfactual {
    what: String,
    /// `None`: the other run is the document's recording.
    changes: Option<Vec<Change>>,
}

impl Counterfactual {
    fn is_recording(&self) -> bool {
        self.changes.is_none()
    }
}

/// The compared run, or the reason why the edited document is invalid.
type ComparedRun = Result<Shared<Run>, String>;

/// State of the comparison.
#[derive(Clone, Copy)]
pub(crate) struct Compare {
    session: Session,
    with: RwSignal<Option<Counterfactual>>,
    recording: Memo<Option<Recording>>,
    other: Memo<Option<Shared<ComparedRun>>>,
    divergence: Memo<Option<Shared<Divergence>>>,
}

impl Compare {
    pub(crate) fn new(session: Session) -> Self {
        let with: RwSignal<Option<Counterfactual>> = RwSignal::new(None);
        let recording = Memo::new(move |_| session.document.with(|now| now.scenario.recording.clone()));
        let other = Memo::new(move |_| {
            let otherwise = with.get()?;
            Some(Shared::new(match &otherwise.changes {
                Some(changes) => session.document.with(|now| simulate(&now.document, changes)),
                None => {
                    recording.with(|_| ());
                    session.document.with_untracked(|now| recorded(&now.scenario))
                }
            }))
        });
        let divergence = Memo::new(move |_| {
            let other = other.get()?;
            let Ok(other) = &*other else { return None };
            Some(Shared::new(session.run.with(|run| divergence(run, other))))
        });
        let compare = Self { session, with, recording, other, divergence };
        // Opens the recording together with its document, and closes it with it.
        Effect::new(move || {
            session.choice.track();
            let is_open = with.with_untracked(|with| with.as_ref().is_some_and(Counterfactual::is_recording));
            if recording.with(Option::is_some) || is_open {
                compare.recorded();
            }
        });
        compare
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Compares the document with an edited copy.
    pub(crate) fn edited(self, what: String, edit: impl FnOnce(&mut Document)) {
        let changes = self.session.document.with_untracked(|now| {
            let mut other = now.document.clone();
            edit(&mut other);
            now.document.changes_to(&other)
        });
        self.with.set(Some(Counterfactual { what, changes: Some(changes) }));
    }

    /// Compares the document with its recording, or with nothing if it has none.
    pub(crate) fn recorded(self) {
        let what = self.recording.with_untracked(|recording| recording.as_ref().map(name_of_recording));
        self.with.set(what.map(|what| Counterfactual { what, changes: None }));
    }

    pub(crate) fn close(self) {
        self.with.set(None);
    }

    pub(crate) fn is_open(self) -> bool {
        self.with.with(Option::is_some)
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

    /// Returns the stores and the processes whose events differ, as processes of the compared run. Returns
    /// `None` for a recording, which is shown as a whole.
    pub(crate) fn differing_processes(self, other: &Run) -> Option<Vec<ProcessId>> {
        if other.is_recorded() {
            return None;
        }
        let divergence = self.divergence.get()?;
        let own = self.session.run.with(|run| {
            let names = divergence.one.iter().filter_map(|nth| Some(run.name(run.events.get(*nth)?.process)));
            names.filter_map(|name| other.topology.process(name)).collect::<Vec<_>>()
        });
        let others = divergence.other.iter().filter_map(|nth| Some(other.events.get(*nth)?.process));
        let stores = other.topology.group(Group::Stores).map(|store| store.process);
        Some(own.into_iter().chain(others).chain(stores).collect())
    }

    /// Returns the name of the compared run.
    pub(crate) fn name(self) -> String {
        self.with.with(|with| with.as_ref().map_or_else(String::new, |with| with.what.clone()))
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

fn simulate(document: &Document, changes: &[Change]) -> ComparedRun {
    let mut other = document.clone();
    changes.iter().try_for_each(|change| other.apply(change)).map_err(|problem| problem.to_string())?;
    let scenario = other.scenario().map_err(|problems| problems.to_string())?;
    Ok(Shared::new(scenario::simulate(&scenario)))
}

fn recorded(scenario: &Scenario) -> ComparedRun {
    let recording = scenario.recording.as_ref().ok_or("the document has no recording")?;
    Run::recorded(scenario, recording).map(Shared::new)
}

fn name_of_recording(recording: &Recording) -> String {
    format!("recording on {}", recording.on)
}
