//! The state of a gesture.

use std::rc::Rc;

use scenario::Run;

use crate::evaluate::Evaluated;
use crate::new_fault::{Aim, NewFault};

/// The device of a gesture.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Grip {
    /// A mouse, a pen or a finger. Each move stands for the whole drag so far.
    Pointer,
    /// Each move goes on from the one before it.
    Keys,
}

/// A gesture in progress. Only the [`Editor`](crate::Editor) can change it.
#[derive(Debug)]
pub struct Hand {
    pub grip: Grip,
    /// The state at the beginning.
    pub before: Evaluated,
    /// The fault that is picked up. Without one, the hand changes values of the document.
    pub new_fault: Option<Rc<NewFault>>,
    /// The place at which the new fault would be dropped.
    pub aim: Option<Aim>,
    /// The result of the latest valid move.
    pub latest: Option<Evaluated>,
    /// The result at the place where the hand has last rested.
    pub(crate) rested: Option<Evaluated>,
    /// The reason why the lane under the hand cannot take the fault.
    pub refusal: Option<String>,
}

impl Hand {
    pub(crate) fn new(grip: Grip, before: Evaluated, new_fault: Option<Rc<NewFault>>) -> Self {
        Self { grip, before, new_fault, aim: None, latest: None, rested: None, refusal: None }
    }

    /// Returns true if the gesture lasts until the user ends it. A series of keys ends by itself.
    pub fn is_dragging(&self) -> bool {
        self.grip == Grip::Pointer || self.new_fault.is_some()
    }

    /// Returns the state from which the next move goes on.
    pub fn base(&self) -> &Evaluated {
        match (self.grip, &self.latest) {
            (Grip::Keys, Some(latest)) => latest,
            (Grip::Keys, None) | (Grip::Pointer, _) => &self.before,
        }
    }

    /// Returns true if the hand has rested since its latest move.
    pub(crate) fn is_at_rest(&self) -> bool {
        match (&self.latest, &self.rested) {
            (Some(latest), Some(rested)) => Rc::ptr_eq(&latest.document, &rested.document),
            (Some(_), None) => false,
            (None, _) => true,
        }
    }

    /// Returns the latest move, unless the page has it.
    pub fn ahead_of_page(&self) -> Option<&Evaluated> {
        if self.has_changed_page() && self.is_at_rest() { None } else { self.latest.as_ref() }
    }

    /// Returns the run with the new fault at the place where the hand has last rested.
    pub fn tried_run(&self) -> Option<Rc<Run>> {
        self.new_fault.as_ref()?;
        self.rested.as_ref()?.run.clone()
    }

    /// Returns true if the page has a document of this gesture. It gets a new fault only at the drop.
    pub fn has_changed_page(&self) -> bool {
        self.new_fault.is_none() && self.rested.is_some()
    }
}
