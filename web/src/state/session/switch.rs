//! Moves between documents. Saves the one that is left, and finds the history of the next one in the library.

use document::{Document, Problem};
use leptos::prelude::*;
use scenario::PAGE_CHAPTERS;
use scenario::link::Link;

use super::draft::blank;
use super::save::Target;
use super::{Choice, Draft, OpenRequest, Session};
use crate::state::history::History;
use crate::state::library::{Entry, Key, Library, Start};
use crate::state::run_log::has_crashed;
use crate::ui::file_text::FileText;
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;

const FOLLOW_NOTICE: &str = "Updated with the changes from another tab.";

/// Contents of an entry of the browser's history.
#[derive(Clone)]
pub(crate) struct Bookmark {
    pub(crate) link: Link,
    /// Id of the user's scenario. Its last version takes precedence over the link's document.
    pub(crate) id: Option<String>,
}

/// A document to open, with what the library has about it.
struct Opening {
    request: OpenRequest,
    history: History,
    draft: Option<Draft>,
    target: Target,
}

impl Opening {
    fn new(request: OpenRequest, history: Option<History>, target: Target) -> Self {
        let mut history = history.unwrap_or_else(History::new);
        history.open_document(&request.original, &request.document);
        Self { request, history, draft: None, target }
    }

    fn of_entry(key: Key, entry: Entry) -> Result<Self, String> {
        let own = OpenRequest::text(&entry.text, &Choice::default())?;
        let original = match &entry.original {
            Some(original) => OpenRequest::text(original, &entry.choice()),
            None => OpenRequest::story(&entry.choice()),
        };
        let request = OpenRequest { document: Shared::clone(&own.document), ..original.unwrap_or(own) };
        let draft = entry.draft.map(Draft::of);
        let target = Target::Entry(key);
        let Some(mut history) = entry.history.as_deref().and_then(History::from_json) else {
            return Ok(Self { draft, ..Self::new(request, None, target) });
        };
        history.continue_with(&entry.text);
        Ok(Self { request, history, draft, target })
    }

    /// Opens the scenario with this id, or else one with the requested document, or else the request itself.
    fn of_request(library: Library, request: OpenRequest, id: Option<&str>) -> Self {
        let wanted = &request.document;
        let is_story = !request.choice.story.is_empty() && wanted.document == request.original.document;
        let is_equal = |entry: &Entry| {
            entry.title == wanted.scenario.title
                && entry.choice() == request.choice
                && Document::parse(&entry.text).is_ok_and(|document| document == wanted.document)
        };
        let own = library.find(&|key, _| Some(key.id.as_str()) == id);
        let own = own.or_else(|| library.find(&|_, entry| !is_story && is_equal(entry)));
        if let Some(own) = own.and_then(|(key, entry)| Self::of_entry(key, entry).ok()) {
            let OpenRequest { choice, original, document, .. } = own.request;
            return Self { request: OpenRequest { choice, original, document, ..request }, ..own };
        }
        let shared = library.find(&|_, entry| entry.is_shared && entry.choice() == request.choice);
        let (key, history) =
            shared.and_then(|(key, entry)| Some((key, History::from_json(&entry.history?)?))).unzip();
        Self::new(request, history, if is_story { Target::Story(key) } else { Target::New })
    }

    fn of_start(library: Library, start: Start) -> Option<Self> {
        match start {
            Start::Scenario(id) => {
                let (key, entry) = library.find(&|key, _| key.id == id)?;
                Self::of_entry(key, entry).ok()
            }
            Start::Lesson(choice) => Some(Self::of_request(library, OpenRequest::story(&choice).ok()?, None)),
        }
    }
}

impl Session {
    /// Opens the scenario with this id or the requested link; without them, the scenario that was open last or the
    /// first story. Fails only if the first story is invalid, which tests of the stories rule out.
    pub(crate) fn resume(
        library: Library,
        requested: Option<Result<Link, String>>,
        id: Option<String>,
    ) -> Result<Self, String> {
        library.sync();
        let start = library.take_over().or_else(|| Start::read(library.storage));
        let requested = requested.map(|link| OpenRequest::of(&link?)).transpose();
        let link_problem = requested.as_ref().err().cloned();
        let opening = match requested {
            Ok(Some(request)) => Some(Opening::of_request(library, request, id.as_deref())),
            Ok(None) | Err(_) => {
                id.map(Start::Scenario).or(start).and_then(|start| Opening::of_start(library, start))
            }
        };
        let first = Choice { story: PAGE_CHAPTERS[0].story.to_owned(), variant: None };
        let Opening { request, history, draft, target } = match opening {
            Some(opening) => opening,
            None => Opening::of_request(library, OpenRequest::story(&first)?, None),
        };
        let session = Self::with(request, history, library);
        session.link_problem.set(link_problem);
        session.draft.set(draft);
        session.baselines.set(vec![session.baseline(target)]);
        session.apply_valid_draft();
        Ok(session)
    }

    /// Opens another story or variant.
    pub(crate) fn choose(self, choice: &Choice) {
        let opened = if choice.story.is_empty() {
            // The open document is the user's own. The original text contains all variants.
            self.original.with_untracked(|original| OpenRequest::text(original.document.text(), choice))
        } else {
            OpenRequest::story(choice)
        };
        match opened {
            Ok(opened) => self.switch_to(opened, None),
            Err(problem) => self.rejection.set(Some(problem)),
        }
    }

    /// Opens a story. Keeps the edits and the variant if it is already open.
    pub(crate) fn choose_story(self, story: &str) {
        if self.is_own() || self.choice.with_untracked(|choice| choice.story != story) {
            self.choose(&Choice { story: story.to_owned(), variant: None });
        }
    }

    /// Opens a text as a new scenario of the user. An invalid one becomes its draft; then the result is false.
    pub(crate) fn open_new(self, text: &str) -> bool {
        let Ok(request) = OpenRequest::text(text, &Choice::default()) else {
            self.open_draft(Draft::of(text.to_owned()));
            return false;
        };
        self.add(Opening::new(request, None, Target::New));
        true
    }

    /// Does the same with a file. One with invalid bytes becomes a draft, too.
    pub(crate) fn open_file(self, FileText { text, damaged_line }: FileText) -> bool {
        if damaged_line.is_none() {
            return self.open_new(&text);
        }
        let (message, hint) = ("invalid UTF-8".to_owned(), Some("save the file as UTF-8".to_owned()));
        let problem = Problem { path: String::new(), line: damaged_line, message, hint };
        self.open_draft(Draft { text, problems: vec![problem] });
        false
    }

    fn open_draft(self, draft: Draft) {
        match OpenRequest::text(&blank(&draft.title()), &Choice::default()) {
            Ok(request) => {
                self.add(Opening { draft: Some(draft), ..Opening::new(request, None, Target::New) })
            }
            Err(problem) => self.rejection.set(Some(problem)),
        }
    }

    fn add(self, opening: Opening) {
        self.let_go_and_save();
        self.enter(opening);
        self.keep();
    }

    /// Opens a scenario of the library.
    pub(crate) fn open_entry(self, key: &Key, entry: &Entry) {
        if untrack(|| self.key()).as_ref() == Some(key) {
            return;
        }
        self.let_go_and_save();
        match Opening::of_entry(key.clone(), entry.clone()) {
            Ok(opening) => self.enter(opening),
            Err(problem) => self.rejection.set(Some(problem)),
        }
    }

    /// Opens a document, or the last version of the user's scenario with this id.
    pub(crate) fn switch_to(self, request: OpenRequest, id: Option<&str>) {
        self.let_go_and_save();
        self.enter(Opening::of_request(self.library, request, id));
    }

    /// Does the same for a document that has its entry in the browser's history already.
    pub(crate) fn return_to(self, request: OpenRequest, id: Option<&str>) {
        self.switch_to(request, id);
        self.left.set_value(None);
    }

    fn enter(self, Opening { request, history, draft, target }: Opening) {
        self.left.write_value().get_or_insert_with(|| self.bookmark());
        self.show(request, history, draft);
        if matches!(target, Target::Story(Some(_))) {
            self.point_to_history();
        }
        self.baselines.set(vec![self.baseline(target)]);
        self.apply_valid_draft();
    }

    /// Reads what other tabs have stored. If `may_follow`, shows their version of the open scenario. Otherwise, the next
    /// edit here becomes a scenario of its own.
    pub(crate) fn catch_up(self, may_follow: bool) {
        if has_crashed() {
            return;
        }
        let is_held = untrack(|| self.is_held());
        if is_held {
            self.library.sync();
        } else {
            self.save();
        }
        self.library.changed_elsewhere.notify();
        // The document of the playground belongs to the goal of its tab.
        if may_follow && !is_held && self.choice.read_untracked().story != explore::PLAYGROUND {
            self.follow();
        }
    }

    /// Shows the version that has replaced the open one. Its history has the open one, and the view stays.
    fn follow(self) {
        let Some(open) = untrack(|| self.key()).filter(|open| self.library.get(open).is_none()) else {
            return;
        };
        let Some((key, entry)) = self.library.find(&|key, _| key.id == open.id) else { return };
        let Ok(Opening { request, history, draft, target }) = Opening::of_entry(key, entry) else { return };
        self.with_history(|now| *now = history);
        self.original.set(request.original);
        self.show_typed(request.document);
        self.draft.set_if_changed(draft);
        self.before_edit.set_if_changed(None);
        self.baselines.set(vec![self.baseline(target)]);
        self.notice.set(Some(FOLLOW_NOTICE.to_owned()));
    }

    pub(crate) fn bookmark(self) -> Bookmark {
        Bookmark { link: self.link(), id: untrack(|| self.id()) }
    }
}
