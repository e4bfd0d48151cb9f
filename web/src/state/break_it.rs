//! The search for faults that do damage. It adds them to the document.

use document::Document;
use leptos::prelude::*;

use crate::state::search::{Report, Task, UserSearch};
use crate::state::session::{Session, ValidDocument};
use crate::ui::shared::Shared;

#[derive(Clone, Default)]
pub(crate) struct Answer {
    pub(crate) text: String,
    /// The other findings of the search, and its limits.
    pub(crate) notes: Vec<String>,
}

#[derive(Clone, Copy)]
pub(crate) struct Breaker {
    session: Session,
    pub(crate) search: UserSearch,
    /// Maximum number of faults.
    pub(crate) faults: RwSignal<usize>,
    /// The result in words, and the document to which it belongs.
    result: RwSignal<Option<(Shared<ValidDocument>, Answer)>>,
}

impl Breaker {
    pub(crate) fn new(session: Session) -> Self {
        Self {
            session,
            search: UserSearch::new(session),
            faults: RwSignal::new(2),
            result: RwSignal::new(None),
        }
    }

    pub(crate) fn find(self) {
        let document = self.session.document.read_untracked().document.to_toml();
        self.search.run(
            Task::Counterexample { document, faults: self.faults.get_untracked() },
            move |report| {
                let answer = match report {
                    Report::Counterexample { text, notes, document, fault } => {
                        if let Some(found) = document.and_then(|found| Document::parse(&found).ok()) {
                            self.session.replace(&found, fault);
                            self.session.fit();
                        }
                        Answer { text, notes }
                    }
                    Report::Failed(text) => Answer { text, notes: Vec::new() },
                    _ => return,
                };
                self.result.set(Some((self.session.document.get_untracked(), answer)));
            },
        );
    }

    /// Returns the progress, or the result for the open document.
    pub(crate) fn status(self) -> Answer {
        if let Some(text) = self.search.progress.get() {
            return Answer { text, notes: Vec::new() };
        }
        let result = self.result.get().filter(|(of, _)| *of == self.session.document.get());
        result.map(|(_, answer)| answer).unwrap_or_default()
    }
}
