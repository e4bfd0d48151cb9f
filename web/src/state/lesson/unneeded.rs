//! The cards that the user's repairs did not need. Their search continues at the next goal, for the summary.

use explore::PlaygroundGoal;
use leptos::prelude::*;

use crate::state::search::{Report, Task, Ticket, submit};

const GOALS: usize = PlaygroundGoal::ALL.len();

/// The search for one repair.
struct Examination {
    document: String,
    _ticket: Ticket,
}

#[derive(Clone, Copy)]
pub(crate) struct UnneededCards {
    examinations: StoredValue<[Option<Examination>; GOALS], LocalStorage>,
    /// The names of the cards for each goal.
    names: RwSignal<Vec<String>>,
}

impl UnneededCards {
    pub(super) fn new() -> Self {
        Self {
            examinations: StoredValue::new_local(Default::default()),
            names: RwSignal::new(vec![String::new(); GOALS]),
        }
    }

    /// Starts the search for a repair that has reached the goal with this index, unless it is the same as before.
    pub(super) fn examine(self, goal: usize, document: String) {
        if self.examinations.read_value()[goal].as_ref().is_some_and(|known| known.document == document) {
            return;
        }
        self.names.write()[goal].clear();
        let ticket = submit(Task::UnneededCards { document: document.clone(), goal }, move |status| {
            if let Some(Report::UnneededCards(names)) = status.report {
                self.names.write()[goal] = names;
            }
        });
        self.examinations.write_value()[goal] = Some(Examination { document, _ticket: ticket });
    }

    /// Returns the cards in words, if the search is over and has found some.
    pub(crate) fn names(self, goal: usize) -> Option<String> {
        self.names.read().get(goal).filter(|names| !names.is_empty()).cloned()
    }
}
