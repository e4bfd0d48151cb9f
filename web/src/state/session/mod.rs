//! State of the page: one document, and the values that are computed from it.

mod draft;
mod edit;
mod focus;
mod gesture;
mod open;
mod save;
mod simulate;
mod switch;
mod undo;
mod variants;

use document::{Path, ScenarioKey};
use kernel::{ProcessId, RecordId, SimTime};
use leptos::prelude::*;
use scenario::Run;
use scenario::link::Comparison;
use timeline::View;

pub(crate) use draft::{DRAFT_REJECTION, Draft, is_blank_text};
pub(crate) use edit::WithFault;
pub(crate) use editor::ValidDocument;
pub(crate) use focus::CausalReach;
use gesture::Gesture;
pub(crate) use open::{Choice, OpenRequest, decision_in_logs, decisive_instant};
use save::Baseline;
use simulate::Simulator;
pub(crate) use simulate::awaits_test;
pub(crate) use switch::Bookmark;

use crate::state::history::History;
use crate::state::library::Library;
use crate::state::scope::Scope;
use crate::ui::shared::Shared;

/// State of the page. The user edits `document`; `run` is its simulation.
#[derive(Clone, Copy)]
pub(crate) struct Session {
    pub(crate) choice: RwSignal<Choice>,
    pub(crate) document: RwSignal<Shared<ValidDocument>>,
    /// The open story, the names of its processes, and the kinds of its lock service and stores. The
    /// available switches depend only on these. Most edits leave them as they are.
    pub(crate) kinds: Memo<(Choice, Vec<String>)>,
    gesture: Gesture,
    simulator: Simulator,
    /// The original document, before edits.
    original: RwSignal<Shared<ValidDocument>>,
    /// In a figure, the original with the changes of its author.
    embedded: RwSignal<Option<Shared<ValidDocument>>>,
    /// Edit history; `document` is its open revision. It changes in place and `history_version` changes with
    /// it, to notify readers.
    history: StoredValue<History, LocalStorage>,
    history_version: RwSignal<u32>,
    /// The user's scenarios. It stays empty in a figure.
    pub(crate) library: Library,
    /// The opened document, and those that were demonstrated in its place. The last one is on the page.
    baselines: RwSignal<Vec<Baseline>>,
    /// The document that was left for the open one, until the browser's history has it.
    pub(crate) left: StoredValue<Option<Bookmark>>,
    /// Reason why the last edit was rejected.
    pub(crate) rejection: RwSignal<Option<String>>,
    /// Reason why the link in the address could not be opened.
    pub(crate) link_problem: RwSignal<Option<String>>,
    /// Short message, for example after a copy.
    pub(crate) notice: RwSignal<Option<String>>,
    /// The document after the latest drop, and the id of that fault.
    dropped: RwSignal<Option<(Shared<ValidDocument>, String)>>,
    /// Invalid text in the document editor, with its errors. While it exists, the document takes no other edit.
    pub(crate) draft: RwSignal<Option<Draft>>,
    /// True if the user has typed in the document's text since it was opened or saved.
    has_typed: StoredValue<bool>,
    pub(crate) playhead: RwSignal<SimTime>,
    /// False while the playhead rests at the decisive event, and nothing has asked for it.
    pub(crate) shows_playhead: RwSignal<bool>,
    /// Time range to which the user has zoomed or moved; `None` for the one that fits the focus.
    pub(crate) view: RwSignal<Option<View>>,
    /// Number of requests to fit the timeline to the run.
    pub(crate) fits: RwSignal<u32>,
    /// The open document at the latest of these requests.
    fitted: StoredValue<Option<Shared<ValidDocument>>>,
    /// True if the timeline shows every detail.
    pub(crate) shows_all: RwSignal<bool>,
    /// The changed document whose run is shown beside the document's.
    pub(crate) comparison: RwSignal<Option<Comparison>>,
    /// Index of the focus's step under the pointer, in the picture or in the list.
    pub(crate) pointed_step: RwSignal<Option<usize>>,
    /// Process and instant that the step of a lesson is about.
    pub(crate) lesson_subject: RwSignal<Option<(ProcessId, SimTime)>>,
    /// True if the user has asked for the lesson of this scenario.
    pub(crate) wants_lesson: RwSignal<bool>,
    /// Creates the signals that belong to the open scenario.
    pub(crate) scope: Scope,
    /// Number of documents that were opened after the first.
    pub(crate) openings: RwSignal<u32>,
    /// Everything after this instant is hidden, and so is the verdict: until a question of a lesson is
    /// answered, or until the host page of a figure reveals it.
    pub(crate) hidden_after: RwSignal<Option<SimTime>>,
    /// True while a chapter has only its own fault, which a new one replaces.
    pub(crate) replaces_fault: RwSignal<bool>,
    /// Id of the selected fault.
    pub(crate) selected_fault: RwSignal<Option<String>>,
    pub(crate) run: Memo<Shared<Run>>,
    /// The run of a drag's latest move, and otherwise `run`. Each reader makes every move slower.
    pub(crate) live_run: Memo<Shared<Run>>,
    /// The run before the latest edit. `None` if the latest move was to open a document, or to add or select a fault.
    pub(crate) before_edit: RwSignal<Option<Shared<Run>>>,
    /// Progress of a long simulation in percent. Until its end, `run` is the previous run.
    pub(crate) progress: RwSignal<Option<u32>>,
    /// The record that was selected last, with its run and the playhead at that time.
    focus: RwSignal<Option<Focus>>,
    /// The selected record. A change of the run or of the playhead clears it.
    pub(crate) focused_event: Memo<Option<RecordId>>,
    /// Possible causes and effects of the selected record.
    pub(crate) reach: Memo<Option<Shared<CausalReach>>>,
}

type Focus = (Shared<Run>, SimTime, RecordId);

fn differs(one: &Shared<ValidDocument>, other: &Shared<ValidDocument>) -> bool {
    one != other && one.document != other.document
}

impl Session {
    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Returns true if the document differs from the original.
    pub(crate) fn is_edited(self) -> bool {
        self.differs_from_original(&self.document.read())
    }

    pub(crate) fn differs_from_original(self, now: &Shared<ValidDocument>) -> bool {
        differs(now, &self.original.read())
    }

    /// Same as [`Self::is_edited`], without tracking.
    pub(crate) fn is_edited_untracked(self) -> bool {
        untrack(|| self.is_edited())
    }

    /// Returns true if the document has edits, and still the title of its built-in story.
    pub(crate) fn is_edited_story(self) -> bool {
        self.has_original_title() && !self.choice.read().story.is_empty() && self.is_edited()
    }

    pub(crate) fn has_original_title(self) -> bool {
        self.document.read().scenario.title == self.original.read().scenario.title
    }

    /// Returns the path of the description that [`Self::about`] returns.
    pub(crate) fn path_of_about(self) -> Path {
        let variant = self.choice.with_untracked(|choice| choice.variant.clone());
        let table = variant.map(|variant| Path::scenario(ScenarioKey::VARIANT).join(&variant));
        table.unwrap_or_default().join("about")
    }

    /// Returns the description of the story, or of its variant.
    pub(crate) fn about(self) -> String {
        let variant = self.choice.with(|choice| choice.variant.clone());
        self.document.with(|checked| {
            let variants = checked.document.variants();
            let of_variant = variants.into_iter().find(|(name, _)| Some(name) == variant.as_ref());
            of_variant.map_or_else(|| checked.scenario.about.clone(), |(_, about)| about)
        })
    }
}
