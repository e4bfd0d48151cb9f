//! The search for changes of the scenario that repair its run.

use document::Document;
use leptos::prelude::*;
use scenario::{Availability, Tone};

use crate::state::compare::Compare;
use crate::state::search::{FixList, FixRow, Report, Task, UserSearch};
use crate::state::session::{Session, ValidDocument};
use crate::ui::shared::Shared;
use crate::ui::timer::Debounce;

/// The search for fixes, and its result.
#[derive(Clone, Copy)]
pub(crate) struct FixFinder {
    session: Session,
    pub(crate) search: UserSearch,
    found: RwSignal<Option<(Shared<ValidDocument>, FixList)>>,
}

impl FixFinder {
    pub(crate) fn new(session: Session) -> Self {
        Self { session, search: UserSearch::new(session), found: RwSignal::new(None) }
    }

    /// Returns true if this run has a failure or a risk.
    pub(crate) fn is_needed(self) -> bool {
        let run = self.session.live_run.read();
        // A loss that ends with a rejected stale write is what a fence is for.
        run.headline.tone != Tone::Plain
            || (run.assessment.availability == Availability::Lost && run.verdict.stale_rejected == 0)
    }

    /// Searches for fixes.
    pub(crate) fn find(self) {
        let checked = self.session.document.get_untracked();
        let task = Task::Fixes { document: checked.document.to_toml() };
        self.found.set(None);
        self.search.run(task, move |report| {
            let list = match report {
                Report::Fixes(list) => list,
                Report::Failed(summary) => FixList { summary, ..FixList::default() },
                _ => return,
            };
            self.found.set(Some((checked.clone(), list)));
        });
    }

    pub(crate) fn forget(self) {
        self.search.cancel();
        self.found.set(None);
    }

    /// Applies a fix. What still breaks it stays in view until the next edit.
    pub(crate) fn apply(self, fix: &FixRow, compare: Compare) {
        let Ok(fixed) = Document::parse(&fix.document) else { return };
        let original = self.session.document.get_untracked();
        self.session.commit_document(&fixed);
        compare.applied(fix.name.clone(), &original.document);
        let [effect, _, limit] = &fix.lines;
        let applied =
            FixList { summary: format!("Applied: {}. {effect} {limit}", fix.name), ..FixList::default() };
        self.found.set(Some((self.session.document.get_untracked(), applied)));
    }

    /// Returns the fixes of the open document, once they are found.
    pub(crate) fn found(self) -> Option<FixList> {
        self.found.get().filter(|(of, _)| *of == self.session.document.get()).map(|(_, list)| list)
    }
}

/// Returns the changes that need no search for remedies; `None` while they are simulated.
pub(crate) fn other_changes(session: Session) -> ReadSignal<Option<Vec<FixRow>>> {
    /// Time without a change of the document before they are simulated.
    const QUIET_MS: u32 = 250;
    let (rows, set_rows) = signal(None);
    let (search, quiet) = (UserSearch::new(session), Debounce::new(QUIET_MS));
    Effect::new(move || {
        let checked = session.document.get();
        set_rows.set(None);
        quiet.call(move || {
            search.run(Task::OtherChanges { document: checked.document.to_toml() }, move |report| {
                set_rows.set(Some(if let Report::Fixes(list) = report { list.rows } else { Vec::new() }));
            });
        });
    });
    rows
}
