//! The playground: its current goal, and the attempts to repair it. Its progress is saved like that of a lesson, with a
//! step for each goal.

use document::Document;
use explore::{PLAYGROUND, PlaygroundGoal};
use leptos::prelude::*;

use super::{Answer, Lesson};
use crate::state::search::{AttemptReport, Report, Task, UserSearch};
use crate::state::session::{Choice, Session, ValidDocument};
use crate::state::zoom::Zoom;
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;

/// Beginning of the part `tab` of a link to a goal. The goal's name follows.
const IN_LINK: &str = "goal,";

#[derive(Clone, Copy)]
pub(crate) struct Playground {
    session: Session,
    lesson: Lesson,
    zoom: Zoom,
    pub(crate) is_open: Memo<bool>,
    /// Index of the current goal.
    pub(crate) place: Memo<usize>,
    /// True if the open document reaches the current goal.
    pub(crate) is_reached: Memo<bool>,
    pub(crate) search: UserSearch,
    /// The answer to the last attempt, and the document that the page showed with it.
    attempt: RwSignal<Option<(Shared<ValidDocument>, AttemptReport)>>,
}

impl Playground {
    pub(crate) fn new(session: Session, lesson: Lesson, zoom: Zoom) -> Self {
        let is_open = Memo::new(move |_| session.choice.read().story == PLAYGROUND);
        let place = Memo::new(move |_| {
            lesson.saved_progress.read().of(PLAYGROUND).step.min(PlaygroundGoal::ALL.len() - 1)
        });
        let attempt = RwSignal::new(None::<(Shared<ValidDocument>, AttemptReport)>);
        let is_reached = Memo::new(move |last: Option<&bool>| {
            let goal = PlaygroundGoal::ALL[place.get()];
            if !is_open.get() || session.progress.get().is_some() {
                return false;
            }
            if goal.is_repair() {
                return attempt
                    .get()
                    .is_some_and(|(of, report)| report.is_repaired && of == session.document.get());
            }
            if session.is_dragging.get() {
                return last == Some(&true);
            }
            goal.is_reached(&session.document.read().document, &session.run.read())
        });
        let playground = Self {
            session,
            lesson,
            zoom,
            is_open,
            place,
            is_reached,
            search: UserSearch::new(session),
            attempt,
        };
        Effect::new(move || {
            if is_reached.get() {
                lesson.answer(Answer::Done);
            }
        });
        Effect::new(move || {
            let name = is_open.get().then(|| format!("{IN_LINK}{}", playground.goal().name));
            lesson.tabs.in_place_of_why.set_if_changed(name);
        });
        playground
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    pub(crate) fn goal(self) -> PlaygroundGoal {
        PlaygroundGoal::ALL[self.place.get()]
    }

    /// Returns true while *Break it* judges a repair.
    pub(crate) fn is_at_repair(self) -> bool {
        self.is_open.get() && self.goal().is_repair()
    }

    /// Returns true if the user has ever reached the goal with this index.
    pub(crate) fn was_reached(self, place: usize) -> bool {
        self.lesson.saved_progress.read().of(PLAYGROUND).answer_to(place).is_some()
    }

    /// Opens the playground at the saved goal.
    pub(crate) fn open(self) {
        self.session.choose(&Choice { story: PLAYGROUND.to_owned(), variant: None });
    }

    /// Begins the goal with this index, with the healthy system.
    pub(crate) fn go(self, place: usize) {
        let session = self.session;
        self.lesson.playback.stop();
        self.search.cancel();
        session.reset();
        session.select_fault(None);
        self.zoom.fit();
        self.attempt.set(None);
        self.lesson.change(|progress| progress.step = place);
    }

    /// Makes the goal that the part `tab` of a link names the current one. Keeps the link's document.
    pub(crate) fn follow_link(self, tab: Option<&str>) {
        let name = tab.and_then(|tab| tab.strip_prefix(IN_LINK));
        let place = PlaygroundGoal::ALL.iter().position(|goal| Some(goal.name) == name);
        if let Some(place) = place
            && self.is_open.get_untracked()
        {
            self.search.cancel();
            self.lesson.change(|progress| progress.step = place);
        }
    }

    /// Judges the open document as a repair, and shows the run that defeats it.
    pub(crate) fn judge(self) {
        let session = self.session;
        let document = session.document.read_untracked().document.to_toml();
        self.search.run(Task::Repair { document }, move |report| {
            let report = match report {
                Report::Attempt(report) => report,
                Report::Failed(why) => AttemptReport { sentence: why, ..AttemptReport::default() },
                _ => return,
            };
            if let Some(shown) = report.document.as_ref().and_then(|text| Document::parse(text).ok()) {
                session.replace(&shown, report.fault.clone());
            }
            self.attempt.set(Some((session.document.get_untracked(), report)));
        });
    }

    /// Returns the answer to the last attempt, and true if the document has not changed since.
    pub(crate) fn last_attempt(self) -> Option<(AttemptReport, bool)> {
        self.attempt.get().map(|(of, report)| (report, of == self.session.document.get()))
    }
}
