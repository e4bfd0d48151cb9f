//! The playground: its current goal, and its cards. Its progress is saved like that of a lesson, with a
//! step for each goal.

use document::{FaultKey, Path};
use explore::{PLAYGROUND, PlaygroundGoal, RepairCard};
use leptos::prelude::*;
use scenario::{Run, simulate};

use super::repair::Repair;
use super::unneeded::UnneededCards;
use super::{Answer, Lesson};
use crate::state::session::{Choice, Session, ValidDocument};
use crate::state::tab::Tab;
use crate::ui::signal::{SetIfChanged as _, effect};

/// Beginning of the part `tab` of a link to a goal. The goal's name follows.
const IN_LINK: &str = "goal,";

#[derive(Clone, Copy)]
pub(crate) struct Playground {
    session: Session,
    lesson: Lesson,
    pub(crate) is_open: Memo<bool>,
    /// Index of the current goal.
    pub(crate) place: Memo<usize>,
    /// True if the open document reaches the current goal.
    pub(crate) is_reached: Memo<bool>,
    /// True while the current goal asks for a repair.
    pub(crate) is_at_repair: Memo<bool>,
    /// True while the search judges repairs: the document still has the store that the goal is about.
    pub(crate) is_judged: Memo<bool>,
    /// True if a card is on that the current goal does not begin with.
    pub(crate) has_added_card: Memo<bool>,
    pub(crate) repair: Repair,
    pub(crate) unneeded: UnneededCards,
}

impl Playground {
    pub(crate) fn new(session: Session, lesson: Lesson) -> Self {
        let is_open = Memo::new(move |_| session.choice.read().story == PLAYGROUND);
        let place = Memo::new(move |_| {
            lesson.saved_progress.read().of(PLAYGROUND).step.min(PlaygroundGoal::ALL.len() - 1)
        });
        let is_at_repair = Memo::new(move |_| is_open.get() && PlaygroundGoal::ALL[place.get()].is_repair());
        let is_judged = Memo::new(move |_| {
            is_at_repair.get()
                && PlaygroundGoal::ALL[place.get()].applies_to(&session.document.read().scenario)
        });
        let has_added_card = Memo::new(move |_| {
            let (goal, open) = (PlaygroundGoal::ALL[place.get()], session.document.get());
            let first = goal.first_document().ok().and_then(|first| first.scenario().ok());
            let is_added = |card: &RepairCard| {
                card.is_on(&open.scenario) && first.as_ref().is_some_and(|first| !card.is_on(first))
            };
            goal.cards.iter().any(is_added)
        });
        let repair = Repair::new(session, is_judged);
        let is_reached = Memo::new(move |last: Option<&bool>| {
            let goal = PlaygroundGoal::ALL[place.get()];
            if !is_open.get() || session.progress.get().is_some() {
                return false;
            }
            if goal.is_repair() {
                return is_judged.get() && repair.holds();
            }
            if session.is_dragging() {
                return last == Some(&true);
            }
            is_reached_without_fence(goal, &session.document.get(), &session.run.get())
        });
        let playground = Self {
            session,
            lesson,
            is_open,
            place,
            is_reached,
            is_at_repair,
            is_judged,
            has_added_card,
            repair,
            unneeded: UnneededCards::new(),
        };
        effect(move || {
            if is_reached.get() {
                lesson.answer(Answer::Done);
            }
        });
        effect(move || {
            if is_reached.get() && is_at_repair.get() {
                playground.unneeded.examine(place.get(), repair.subject.read().to_toml());
            }
        });
        effect(move || {
            let name = is_open.get().then(|| format!("{IN_LINK}{}", playground.goal().name));
            lesson.tabs.in_place_of_why.set_if_changed(name);
        });
        effect(move || {
            session.openings.track();
            if is_at_repair.get() && !session.is_edited_untracked() {
                session.demonstrate(&|| untrack(|| playground.prepare()));
            }
        });
        effect(move || {
            let (from, to) =
                if is_at_repair.get() { (Tab::Why, Tab::Repair) } else { (Tab::Repair, Tab::Why) };
            if lesson.tabs.tab.get_untracked() == from {
                lesson.tabs.tab.set(to);
            }
        });
        playground
    }

    /// Gives the story the settings of the current goal. It adds no fault, so that a link keeps its result.
    fn prepare(self) {
        let mut document = self.session.document.read().document.clone();
        if self.goal().prepare(&mut document).is_ok() {
            self.session.overwrite(&document);
            self.session.fit();
            self.repair.mark_as_opened();
        }
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    pub(crate) fn goal(self) -> PlaygroundGoal {
        PlaygroundGoal::ALL[self.place.get()]
    }

    /// Returns true if the user has ever reached the goal with this index.
    pub(crate) fn was_reached(self, place: usize) -> bool {
        self.lesson.saved_progress.read().of(PLAYGROUND).answer_to(place).is_some()
    }

    /// Opens the playground at the saved goal. If it is open, it stays as it is.
    pub(crate) fn open(self) {
        if untrack(|| self.is_open.get() && self.session.has_original_title()) {
            return;
        }
        self.lesson.set_leading_chapter(None);
        self.open_at(self.place.get_untracked());
    }

    pub(crate) fn open_at(self, place: usize) {
        self.session.choose(&Choice { story: PLAYGROUND.to_owned(), variant: None });
        self.go(place);
    }

    /// Begins the goal with this index. A later repair keeps the cards of an earlier one.
    pub(crate) fn go(self, place: usize) {
        let (session, goal) = (self.session, PlaygroundGoal::ALL[place]);
        if !session.accepts_edit() {
            return;
        }
        let open = session.document.get_untracked();
        let follows_repair = self.is_at_repair.get_untracked() && self.place.get_untracked() < place;
        match if follows_repair { goal.with_repairs_of(&open.scenario) } else { goal.first_document() } {
            Ok(first) if goal.is_repair() => {
                session.replace(&first, first.get(&Path::fault("0", FaultKey::ID)))
            }
            Ok(_) => {
                session.reset();
                session.select_fault(None);
            }
            Err(problem) => session.rejection.set(Some(problem.to_string())),
        }
        self.lesson.playback.show_result();
        session.fit();
        self.lesson.change(|progress| progress.step = place);
    }

    /// Makes the goal that the part `tab` of a link names the current one. Keeps the link's document.
    pub(crate) fn follow_link(self, tab: Option<&str>) {
        let name = tab.and_then(|tab| tab.strip_prefix(IN_LINK));
        if let Some(place) = name.and_then(PlaygroundGoal::index_of)
            && self.is_open.get_untracked()
        {
            self.lesson.change(|progress| progress.step = place);
        }
    }

    /// Returns true if the user can turn the fence against an attack that has reached its goal, or turn it off again.
    pub(crate) fn offers_fence(self) -> bool {
        let is_fenced = || RepairCard::Fence.is_on(&self.session.document.read().scenario);
        self.is_open.get() && !self.is_at_repair.get() && (self.is_reached.get() || is_fenced())
    }

    /// Switches a card on or off, as one undo step.
    pub(crate) fn switch(self, card: RepairCard, is_on: bool) {
        let goal = untrack(|| self.goal());
        self.session.commit_change(&|document| {
            goal.prepare(document)?;
            card.switch(document, is_on)
        });
    }
}

/// The fence that the user turns against an attack takes nothing from its success.
fn is_reached_without_fence(goal: PlaygroundGoal, open: &ValidDocument, run: &Run) -> bool {
    if !RepairCard::Fence.is_on(&open.scenario) {
        return goal.is_reached(&open.document, run);
    }
    let mut document = open.document.clone();
    let is_switched = PlaygroundGoal::switch_fence(&mut document, false).is_ok();
    let Ok(unfenced) = open.followed_by(document).map(|unfenced| unfenced.with_result()) else {
        return false;
    };
    is_switched && goal.is_reached(&unfenced.document, &simulate(&unfenced.scenario))
}
