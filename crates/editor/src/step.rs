//! The editor's inputs, and what each of them does.

use std::rc::Rc;

use document::Problems;
use timeline::Edit;

use crate::evaluate::{Evaluated, Simulate};
use crate::hand::{Grip, Hand};
use crate::lanes::LaneChange;
use crate::new_fault::{Aim, NewFault};
use crate::valid_document::ValidDocument;

/// Time without a move after which the whole page follows a drag.
const DRAG_REST_MS: u32 = 250;
/// Time without a key after which a series of keys ends. It outlasts the delay before a key repeats.
const KEY_REST_MS: u32 = 700;

/// An event of a gesture. An idle editor ignores all but the first.
#[derive(Debug)]
pub enum Input {
    /// Takes hold of the open document, or picks up a fault for it. The editor must be idle.
    Begin {
        grip: Grip,
        open: Evaluated,
        new_fault: Option<Rc<NewFault>>,
    },
    Move(Move),
    /// The hand has not moved for a while. That ends a series of keys.
    Rest,
    /// Ends the gesture with its latest move. That drops a new fault.
    Commit,
    /// Ends the gesture, and takes back its moves.
    Cancel,
}

/// A change of what the hand holds.
#[derive(Debug)]
pub enum Move {
    /// Sets values, such as the times of a fault.
    Set { edits: Vec<Edit>, lane: Option<LaneChange> },
    /// Puts another revision in the place of the document.
    Replace(Box<ValidDocument>),
    /// Holds the new fault over a lane.
    Aim(Aim),
    /// Holds the new fault beside the lanes, or over one that refuses it for this reason.
    Miss(Option<String>),
}

impl Move {
    /// Returns the move that sets values, and keeps each fault on its lane.
    pub const fn set(edits: Vec<Edit>) -> Self {
        Self::Set { edits, lane: None }
    }
}

/// A request to the page.
#[derive(Debug)]
pub enum Effect {
    /// Makes this the open document. Its run need not be simulated again.
    Open(Evaluated),
    /// Adds a step to the history, whose undo leads to this state.
    AddUndoStep(Evaluated),
    /// Selects the fault with this id.
    Select(String),
    /// Shows why the latest move was not applied, or takes that message away.
    Reject(Option<Problems>),
    /// Shows a sentence for a moment.
    Tell(String),
    /// Sends [`Input::Rest`] after this number of milliseconds, in place of any earlier request.
    AwaitRest(u32),
}

/// The machine behind all gestures.
#[derive(Debug, Default)]
pub struct Editor {
    hand: Option<Hand>,
}

impl Editor {
    /// Returns `None` while the editor is idle.
    pub const fn hand(&self) -> Option<&Hand> {
        self.hand.as_ref()
    }

    /// Returns the input that ends the gesture before another change of the document. Moves are kept, but no fault is dropped.
    pub fn interruption(&self) -> Input {
        if self.hand.as_ref().is_some_and(|hand| hand.new_fault.is_some()) {
            Input::Cancel
        } else {
            Input::Commit
        }
    }

    /// Takes one input.
    pub fn step(&mut self, input: Input, simulate: Simulate<'_>) -> Vec<Effect> {
        let Some(hand) = &mut self.hand else {
            if let Input::Begin { grip, open, new_fault } = input {
                self.hand = Some(Hand::new(grip, open, new_fault));
            }
            return Vec::new();
        };
        let end: fn(Hand) -> Vec<Effect> = match input {
            Input::Begin { .. } => return Vec::new(),
            Input::Move(change) => return hand.make(change, simulate),
            Input::Rest if hand.is_dragging() => return hand.rest(),
            Input::Rest | Input::Commit => Hand::commit,
            Input::Cancel => Hand::cancel,
        };
        self.hand.take().map(end).unwrap_or_default()
    }
}

impl Hand {
    fn make(&mut self, change: Move, simulate: Simulate<'_>) -> Vec<Effect> {
        if matches!(change, Move::Aim(aim) if self.aim == Some(aim)) {
            return Vec::new();
        }
        self.refusal = None;
        let mut effects = match change {
            Move::Set { edits, lane } => {
                let revised = self.set(&edits, lane.as_ref());
                self.take(revised, simulate)
            }
            Move::Replace(revision) => self.take(revision.rewound(), simulate),
            Move::Aim(aim) => {
                self.aim_at(aim, simulate);
                Vec::new()
            }
            Move::Miss(refusal) => {
                self.miss(refusal);
                Vec::new()
            }
        };
        // Each key goes on from what the page shows, and the page simulates a long run in slices.
        let is_long = self.latest.as_ref().is_some_and(|latest| latest.run.is_none());
        if !self.is_dragging() || is_long {
            effects.extend(self.rest());
        }
        effects.push(Effect::AwaitRest(if self.is_dragging() { DRAG_REST_MS } else { KEY_REST_MS }));
        effects
    }

    /// Returns the rewound revision with these edits. A fault that cannot change its lane still moves in time.
    fn set(&mut self, edits: &[Edit], lane: Option<&LaneChange>) -> Result<ValidDocument, Problems> {
        let revised = self
            .base()
            .document
            .revised(&|document| edits.iter().try_for_each(|(path, value)| document.set(path, value)))?;
        let (Some(lane), Some(run)) = (lane, &self.before.run) else { return Ok(revised) };
        Ok(lane.apply(&revised, run).unwrap_or_else(|why| {
            self.refusal = Some(why);
            revised
        }))
    }

    /// Makes a rewound revision the latest one. After an invalid move, the one before it stays.
    fn take(&mut self, revised: Result<ValidDocument, Problems>, simulate: Simulate<'_>) -> Vec<Effect> {
        let rejection = revised.map(|revised| self.latest = Some(Evaluated::of(revised, simulate))).err();
        vec![Effect::Reject(rejection)]
    }

    fn aim_at(&mut self, aim: Aim, simulate: Simulate<'_>) {
        let Some(new_fault) = self.new_fault.clone() else { return };
        match new_fault.added(aim) {
            Ok(added) => {
                self.aim = Some(aim);
                self.latest =
                    Some(Evaluated::of(added, if new_fault.is_slow { &|_| None } else { simulate }));
            }
            Err(why) => self.miss(Some(why)),
        }
    }

    fn miss(&mut self, refusal: Option<String>) {
        (self.aim, self.latest, self.rested, self.refusal) = (None, None, None, refusal);
    }

    /// Lets the page follow. Of a new fault it shows only the steps, whose causes are tested here.
    fn rest(&mut self) -> Vec<Effect> {
        if self.is_at_rest() {
            return Vec::new();
        }
        if let (Some(latest), Some(_)) = (&mut self.latest, &self.new_fault) {
            latest.explain();
        }
        self.rested.clone_from(&self.latest);
        if self.new_fault.is_some() {
            Vec::new()
        } else {
            Vec::from_iter(self.latest.clone().map(Effect::Open))
        }
    }

    fn commit(self) -> Vec<Effect> {
        if self.new_fault.is_some() {
            return self.drop_fault();
        }
        let refusal = self.refusal.clone().map(Effect::Tell);
        let is_change = |latest: &Evaluated| latest.document.document != self.before.document.document;
        let mut effects = match self.latest.clone().filter(is_change) {
            Some(latest) => vec![Effect::Open(latest.with_result()), Effect::AddUndoStep(self.before)],
            None => self.restore(),
        };
        effects.extend(refusal);
        effects
    }

    fn drop_fault(self) -> Vec<Effect> {
        let Some(latest) = self.latest else {
            let why = self.refusal.as_deref().unwrap_or("Drop the fault on a lane of the timeline.");
            return vec![Effect::Tell(format!("Nothing was added. {why}"))];
        };
        let added = latest.document.fault_ids().pop().map(Effect::Select);
        [Effect::Open(latest.with_result()), Effect::AddUndoStep(self.before)]
            .into_iter()
            .chain(added)
            .collect()
    }

    fn cancel(self) -> Vec<Effect> {
        let mut effects = self.restore();
        effects.push(Effect::Reject(None));
        effects
    }

    fn restore(self) -> Vec<Effect> {
        if self.has_changed_page() { vec![Effect::Open(self.before)] } else { Vec::new() }
    }
}
