//! Connects the [`Editor`] to the page: passes it the inputs of all gestures, carries out its effects, and mirrors its state
//! in signals that views can only read.

use std::rc::Rc;

use document::Path;
use editor::{Aim, Editor, Effect, Evaluated, Grip, Hand, Input, Move, NewFault};
use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use scenario::Run;

use super::simulate::quick_run;
use super::{DRAFT_REJECTION, Session, ValidDocument};
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;

/// A move that only the picture and the banner show.
#[derive(Clone, PartialEq)]
struct Preview {
    document: Shared<ValidDocument>,
    run: Shared<Run>,
}

/// The editor, and a signal for each part of its state. With a memo for each, every move would wake all their readers.
#[derive(Clone, Copy)]
pub(super) struct Gesture {
    editor: StoredValue<Editor, LocalStorage>,
    rest: StoredValue<Option<Timeout>, LocalStorage>,
    grip: RwSignal<Option<Grip>>,
    is_dragging: RwSignal<bool>,
    has_changed_page: RwSignal<bool>,
    preview: RwSignal<Option<Preview>>,
    new_fault: RwSignal<Option<Shared<NewFault>>>,
    is_trying_fault: RwSignal<bool>,
    /// The run with the new fault at the place where the hand has last rested.
    tried_run: RwSignal<Option<Shared<Run>>>,
    aim: RwSignal<Option<Aim>>,
    refusal: RwSignal<Option<String>>,
}

impl Gesture {
    pub(super) fn new() -> Self {
        Self {
            editor: StoredValue::new_local(Editor::default()),
            rest: StoredValue::new_local(None),
            grip: RwSignal::default(),
            is_dragging: RwSignal::default(),
            has_changed_page: RwSignal::default(),
            preview: RwSignal::default(),
            new_fault: RwSignal::default(),
            is_trying_fault: RwSignal::default(),
            tried_run: RwSignal::default(),
            aim: RwSignal::default(),
            refusal: RwSignal::default(),
        }
    }

    pub(super) fn is_dragging(self) -> ReadSignal<bool> {
        self.is_dragging.read_only()
    }

    pub(super) fn has_changed_page(self) -> bool {
        self.has_changed_page.get()
    }

    /// Returns the run of the latest move, unless the page has it.
    pub(super) fn previewed_run(self) -> Option<Shared<Run>> {
        self.preview.get().map(|preview| preview.run)
    }

    fn mirror(self, hand: Option<&Hand>) {
        let new_fault = hand.and_then(|hand| hand.new_fault.clone()).map(Shared::from);
        let preview = hand.and_then(Hand::ahead_of_page).and_then(|Evaluated { document, run }| {
            Some(Preview { document: document.clone().into(), run: run.clone()?.into() })
        });
        self.grip.set_if_changed(hand.map(|hand| hand.grip));
        self.is_dragging.set_if_changed(hand.is_some_and(Hand::is_dragging));
        self.has_changed_page.set_if_changed(hand.is_some_and(Hand::has_changed_page));
        self.is_trying_fault.set_if_changed(new_fault.is_some() && preview.is_some());
        self.tried_run.set_if_changed(hand.and_then(Hand::tried_run).map(Shared::from));
        self.preview.set_if_changed(preview);
        self.new_fault.set_if_changed(new_fault);
        self.aim.set_if_changed(hand.and_then(|hand| hand.aim));
        self.refusal.set_if_changed(hand.and_then(|hand| hand.refusal.clone()));
    }
}

impl Session {
    /// Passes an input to the editor.
    pub(crate) fn send(self, input: Input) {
        // A press alone is no edit: it also selects.
        if matches!(input, Input::Move(_)) && self.draft.read_untracked().is_some() {
            self.send(Input::Cancel);
            return self.rejection.set(Some(DRAFT_REJECTION.to_owned()));
        }
        let is_busy = self.progress.read_untracked().is_some();
        let effects = {
            let mut editor = self.gesture.editor.write_value();
            let effects = editor.step(input, &|document| if is_busy { None } else { quick_run(document) });
            self.gesture.mirror(editor.hand());
            effects
        };
        for effect in effects {
            self.carry_out(effect);
        }
    }

    fn carry_out(self, effect: Effect) {
        match effect {
            Effect::Open(Evaluated { document, run }) => {
                let document = Shared::from(document);
                if let Some(run) = run {
                    self.simulator.offer(&document, run.into());
                }
                self.document.set_if_changed(document);
                let before = self.gesture.editor.read_value().hand().and_then(|hand| hand.before.run.clone());
                self.before_edit.set_if_changed(before.map(Shared::from));
            }
            Effect::AddUndoStep(Evaluated { document, run }) => {
                self.add_undo_step(&document, run.map(Shared::from))
            }
            Effect::Select(id) => self.select_dropped_fault(id),
            Effect::Reject(problems) => self.reject(problems),
            Effect::Tell(sentence) => self.notice.set(Some(sentence)),
            Effect::AwaitRest(ms) => {
                // Replacing the timeout cancels it.
                self.gesture.rest.set_value(Some(Timeout::new(ms, move || self.send(Input::Rest))));
            }
        }
    }

    /// Begins a gesture, after the end of any other.
    pub(crate) fn begin(self, grip: Grip, new_fault: Option<NewFault>) {
        self.let_go();
        self.notice.set_if_changed(None);
        let run = self.current_run().map(Shared::into_rc);
        let open = Evaluated { document: self.document.get_untracked().into_rc(), run };
        self.send(Input::Begin { grip, open, new_fault: new_fault.map(Rc::new) });
    }

    /// Ends any gesture before something else changes or saves the document.
    pub(crate) fn let_go(self) {
        let input = self.gesture.editor.read_value().interruption();
        self.send(input);
    }

    /// Makes a move that begins or continues a series of keys.
    pub(crate) fn move_by_key(self, change: Move) {
        if untrack(|| self.is_dragging() || !self.is_held()) {
            self.begin(Grip::Keys, None);
        }
        self.send(Input::Move(change));
    }

    /// Returns true if the document that the next move changes has a value at this path.
    pub(crate) fn has_held_value(self, path: &Path) -> bool {
        let base = self.gesture.editor.read_value().hand().map(|hand| hand.base().document.clone());
        base.unwrap_or_else(|| self.document.get_untracked().into_rc()).document.at(path).is_some()
    }

    /// Returns the device of the gesture, or `None` without one.
    pub(crate) fn grip(self) -> Option<Grip> {
        self.gesture.grip.get()
    }

    /// Returns true during any gesture. The axis and the lanes then stay as they are.
    pub(crate) fn is_held(self) -> bool {
        self.grip().is_some()
    }

    /// Returns true while a pointer holds something, and while a new fault is picked up.
    pub(crate) fn is_dragging(self) -> bool {
        self.gesture.is_dragging.get()
    }

    /// Returns the fault that is picked up.
    pub(crate) fn new_fault(self) -> Option<Shared<NewFault>> {
        self.gesture.new_fault.get()
    }

    /// Returns the place at which that fault would be dropped.
    pub(crate) fn aim(self) -> Option<Aim> {
        self.gesture.aim.get()
    }

    /// Returns the reason why the lane under the hand cannot take the fault.
    pub(crate) fn refusal(self) -> Option<String> {
        self.gesture.refusal.get()
    }

    /// Returns true if [`Self::live_run`] has a fault that is not dropped yet.
    pub(crate) fn is_trying_fault(self) -> bool {
        self.gesture.is_trying_fault.get()
    }

    /// Returns the run at the place where the hand has last rested.
    pub(crate) fn rested_run(self) -> Shared<Run> {
        self.gesture.tried_run.get().unwrap_or_else(|| self.run.get())
    }

    /// Returns the document of [`Self::live_run`].
    pub(crate) fn live_document(self) -> Shared<ValidDocument> {
        self.gesture.preview.get().map_or_else(|| self.document.get(), |preview| preview.document)
    }

    /// Returns the document with the latest move, but without a fault that is not dropped yet.
    pub(crate) fn edited_document(self) -> Shared<ValidDocument> {
        if self.is_trying_fault() { self.document.get() } else { self.live_document() }
    }
}
