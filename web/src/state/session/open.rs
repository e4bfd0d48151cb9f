//! Opens documents: a story or its variant, or the target of a link.

use document::{Document, Problems, model::Scenario};
use kernel::SimTime;
use leptos::prelude::*;
use scenario::link::{Comparison, Link};
use scenario::{Run, Tone};
use timeline::View;

use super::{CausalReach, Draft, Focus, Gesture, Session, Simulator, ValidDocument};
use crate::state::history::History;
use crate::state::library::{BrowserStorage, Library};
use crate::state::scope::Scope;
use crate::ui::format::millis;
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;

/// Returns the names of the processes, and the kinds of the lock service and of the stores.
fn kinds(scenario: &Scenario) -> Vec<String> {
    let stores = scenario.store.iter().map(|store| format!("{} {}", store.name, store.kind().name()));
    let workers = scenario.worker.iter().map(|worker| worker.name.clone());
    let nodes = scenario.lock.nodes().iter().cloned();
    stores.chain([scenario.lock.kind().name.to_string()]).chain(nodes).chain(workers).collect()
}

/// A story and its variant.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Choice {
    /// Name of the story; empty for the user's own document.
    pub(crate) story: String,
    pub(crate) variant: Option<String>,
}

impl Choice {
    /// Returns a title, followed by the variant.
    pub(crate) fn label(&self, title: &str) -> String {
        let variant = self.variant.as_ref().map(|name| format!(" · {}", name.replace('-', " ")));
        format!("{title}{}", variant.unwrap_or_default())
    }
}

/// A document to open, with its original, the playhead and the selected fault.
#[derive(Clone)]
pub(crate) struct OpenRequest {
    pub(super) choice: Choice,
    pub(super) original: Shared<ValidDocument>,
    pub(super) document: Shared<ValidDocument>,
    pub(super) at: Option<SimTime>,
    pub(super) fault: Option<String>,
    pub(super) view: Option<View>,
    /// Level of detail; `None` keeps the user's.
    pub(super) shows_all: Option<bool>,
    pub(super) comparison: Option<Comparison>,
}

impl OpenRequest {
    pub(super) fn story(choice: &Choice) -> Result<Self, String> {
        let story = scenario::story(&choice.story).ok_or("unknown scenario")?;
        Self::text(story.text, choice)
    }

    /// Parses a text and applies the chosen variant.
    pub(super) fn text(text: &str, choice: &Choice) -> Result<Self, String> {
        let document = Document::parse(text).and_then(|document| match &choice.variant {
            Some(variant) => document.with_variant(variant),
            None => Ok(document),
        });
        let original = document.and_then(ValidDocument::new).map_err(|problems| problems.to_string())?;
        let original = Shared::new(original);
        Ok(Self {
            choice: choice.clone(),
            document: original.clone(),
            original,
            at: None,
            fault: None,
            view: None,
            shows_all: None,
            comparison: None,
        })
    }

    /// Opens a link.
    pub(crate) fn of(link: &Link) -> Result<Self, String> {
        let good =
            |document| ValidDocument::new(document).map(Shared::new).map_err(|problems| problems.to_string());
        let document = good(link.document()?)?;
        let original = match link.original()? {
            Some(original) => good(original)?,
            None => document.clone(),
        };
        let choice = Choice { story: link.story.clone().unwrap_or_default(), variant: link.variant.clone() };
        let end = SimTime::ZERO + document.scenario.duration.0;
        let (at, view) = (link.at.map(|at| at.min(end)), link.view.map(|(from, to)| View { from, to }));
        Ok(Self {
            choice,
            original,
            document,
            at,
            fault: link.fault.clone(),
            view,
            shows_all: Some(link.shows_all),
            comparison: link.comparison.clone(),
        })
    }
}

impl Session {
    /// Creates the session of a figure, which saves nothing. Its history starts at the embedded document.
    pub(crate) fn of(opened: OpenRequest) -> Self {
        let session = Self::with(opened, History::new(), Library::new(&BrowserStorage, Vec::new()));
        session.embedded.set(Some(session.document.get_untracked()));
        session
    }

    pub(super) fn with(opened: OpenRequest, history: History, library: Library) -> Self {
        let document = RwSignal::new(opened.document);
        let gesture = Gesture::new();
        let (simulator, run) = Simulator::start(document, gesture.is_dragging());
        let live_run = Memo::new(move |_| gesture.previewed_run().unwrap_or_else(|| run.get()));
        let playhead = RwSignal::new(opened.at.unwrap_or_else(|| decisive_instant(&run.get_untracked())));
        let focus: RwSignal<Option<Focus>> = RwSignal::new(None);
        let focused_event = Memo::new(move |_| {
            let (of, at, record) = focus.get()?;
            (of == run.get() && at == playhead.get()).then_some(record)
        });
        let reach = Memo::new(move |_| {
            let of = focused_event.get()?;
            let (past, future) = run.with(|run| (run.trace.past(of), run.trace.future(of)));
            Some(Shared::new(CausalReach { of, past, future }))
        });
        let (choice, scope) = (RwSignal::new(opened.choice), Scope::default());
        Self {
            choice,
            kinds: Memo::new(move |_| (choice.get(), kinds(&document.read().scenario))),
            gesture,
            simulator,
            document,
            original: RwSignal::new(opened.original),
            embedded: RwSignal::new(None),
            history: StoredValue::new_local(history),
            library,
            baselines: RwSignal::default(),
            history_version: RwSignal::new(0),
            rejection: RwSignal::new(None),
            link_problem: RwSignal::new(None),
            left: StoredValue::new(None),
            notice: RwSignal::new(None),
            dropped: RwSignal::new(None),
            draft: RwSignal::new(None),
            has_typed: StoredValue::new(false),
            playhead,
            view: RwSignal::new(opened.view),
            shows_all: RwSignal::new(opened.shows_all.unwrap_or_default()),
            comparison: RwSignal::new(opened.comparison),
            pointed_step: scope.signal(),
            lesson_subject: RwSignal::new(None),
            wants_lesson: scope.signal(),
            scope,
            openings: RwSignal::new(0),
            hidden_after: RwSignal::new(None),
            replaces_fault: RwSignal::new(false),
            selected_fault: RwSignal::new(opened.fault),
            shows_playhead: RwSignal::new(false),
            before_edit: RwSignal::new(None),
            run,
            live_run,
            fits: RwSignal::new(0),
            fitted: StoredValue::new(None),
            progress: simulator.progress,
            focus,
            focused_event,
            reach,
        }
    }

    /// Opens another document in the session of a figure.
    pub(crate) fn load(self, opened: OpenRequest) {
        self.embedded.set(Some(opened.document.clone()));
        self.show(opened, History::new(), None);
    }

    pub(super) fn show(self, opened: OpenRequest, history: History, draft: Option<Draft>) {
        self.let_go();
        self.with_history(|now| *now = history);
        self.original.set(opened.original);
        self.document.set(opened.document);
        self.choice.set_if_changed(opened.choice);
        self.rejection.set(None);
        self.link_problem.set_if_changed(None);
        self.draft.set(draft);
        self.has_typed.set_value(false);
        self.select_fault(opened.fault);
        self.scope.reset();
        self.openings.update(|openings| *openings += 1);
        self.view.set(opened.view);
        self.comparison.set_if_changed(opened.comparison);
        opened.shows_all.into_iter().for_each(|shows_all| self.shows_all.set_if_changed(shows_all));
        let decisive = decisive_instant(&self.run.get_untracked());
        self.shows_playhead.set(opened.at.is_some_and(|at| millis(at) != millis(decisive)));
        self.playhead.set(opened.at.unwrap_or(decisive));
    }

    /// Returns a link to the open document.
    pub(crate) fn link(self) -> Link {
        let (original, now) = (self.original.get_untracked(), untrack(|| self.edited_document()));
        let choice = self.choice.get_untracked();
        let link = match (choice.story.as_str(), choice.variant) {
            ("", None) => Link { text: Some(now.document.to_toml()), ..Link::default() },
            ("", variant) => Link {
                text: Some(original.document.text().to_string()),
                variant,
                changes: original.document.changes_to(&now.document),
                ..Link::default()
            },
            (story, variant) => Link::to(story, variant.as_deref(), &original.document, &now.document),
        };
        Link {
            at: Some(self.playhead.get_untracked()),
            fault: self.selected_fault.get_untracked(),
            view: self.view.get_untracked().map(in_milliseconds),
            shows_all: self.shows_all.get_untracked(),
            comparison: self.comparison.get_untracked(),
            ..link
        }
    }
}

/// Parses and validates a text.
pub(super) fn checked(text: &str) -> Result<ValidDocument, Problems> {
    Document::parse(text).and_then(ValidDocument::new)
}

/// Returns the instant at which the playhead starts: the first event of the focus with a good or bad tone, or else the one
/// that decides about the entry in question, or else its last step.
pub(crate) fn decisive_instant(run: &Run) -> SimTime {
    turning_point(run)
        .or_else(|| decision_in_logs(run))
        .or(run.focus.steps.last().map(|step| step.at))
        .unwrap_or_default()
        .clamp(run.focus.from, run.focus.to)
}

fn turning_point(run: &Run) -> Option<SimTime> {
    let mut in_focus = run.events.iter().filter(|event| (run.focus.from..=run.focus.to).contains(&event.at));
    in_focus.find(|event| matches!(event.tone, Tone::Good | Tone::Bad)).map(|event| event.at)
}

/// Returns the deciding instant of a run whose point is in the servers' logs, and not at a store.
pub(crate) fn decision_in_logs(run: &Run) -> Option<SimTime> {
    let question = scenario::system::entry_in_question(run)?;
    turning_point(run).is_none().then_some(question.decided)
}

/// Widens a view to whole milliseconds, for a short link.
fn in_milliseconds(View { from, to }: View) -> (SimTime, SimTime) {
    (SimTime::from_millis(from.as_micros() / 1_000), SimTime::from_millis(to.as_micros().div_ceil(1_000)))
}
