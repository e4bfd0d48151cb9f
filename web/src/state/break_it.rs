//! The search for faults that do damage. It adds them to the document.

use document::Document;
use leptos::prelude::*;

use crate::state::search::{Report, Task, UserSearch};
use crate::state::session::{Session, ValidDocument};
use crate::ui::shared::Shared;

#[derive(Clone, Copy)]
pub(crate) struct Breaker {
    session: Session,
    pub(crate) search: UserSearch,
    /// Maximum number of faults.
    pub(crate) faults: RwSignal<usize>,
    /// The result in words, and the document to which it belongs.
    result: RwSignal<Option<(Shared<ValidDocument>, String)>>,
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
                let text = match report {
                    Report::Counterexample { text, document, fault } => {
                        if let Some(found) = document.and_then(|found| Document::parse(&found).ok()) {
                            self.session.replace(&found, fault);
                        }
                        text
                    }
                    Report::Failed(why) => why,
                    _ => return,
                };
                self.result.set(Some((self.session.document.get_untracked(), text)));
            },
        );
    }

    /// Returns the progress, or the result for the open document.
    pub(crate) fn status(self) -> String {
        let result = || self.result.get().filter(|(of, _)| *of == self.session.document.get());
        self.search.progress.get().or_else(|| result().map(|(_, text)| text)).unwrap_or_default()
    }
}
