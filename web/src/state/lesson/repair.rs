//! The attacks on the user's repair of the playground. The fault in the document is the first attack. If it charges nobody
//! twice, a search looks for another one.

use document::Document;
use explore::RepairSearch;
use leptos::prelude::*;

use crate::state::search::{AttemptReport, Report, Task, UserSearch};
use crate::state::session::{Session, ValidDocument};
use crate::state::tab::{OpenTab, Tab};
use crate::ui::shared::Shared;

/// The result of a search.
#[derive(Clone)]
struct Judgement {
    subject: Document,
    report: AttemptReport,
    /// The open document when the search ended.
    shown: Shared<ValidDocument>,
}

#[derive(Clone, Copy)]
pub(crate) struct Repair {
    session: Session,
    pub(crate) search: UserSearch,
    /// The document without its attack.
    subject: Memo<Document>,
    /// True if the open run charges a customer twice.
    pub(crate) is_defeated: Memo<bool>,
    latest: RwSignal<Option<Judgement>>,
    /// The subject for which the user has seen an attack or has opened a link, and the number of openings then. The search
    /// replaces the faults only after the next change of the repair.
    settled: StoredValue<Option<(u32, Document)>>,
}

impl Repair {
    /// Attacks each new repair while `is_wanted`.
    pub(super) fn new(session: Session, tabs: OpenTab, is_wanted: Memo<bool>) -> Self {
        let subject = Memo::new(move |_| RepairSearch::subject(&session.document.read().document));
        let is_defeated = Memo::new(move |_| session.live_run.read().verdict.duplicates > 0);
        let (latest, settled) = (RwSignal::new(None), StoredValue::new(None));
        let repair =
            Self { session, search: UserSearch::new(session), subject, is_defeated, latest, settled };
        Effect::new(move || {
            if !is_wanted.get() {
                return repair.search.cancel();
            }
            session.document.track();
            let openings = session.openings.get();
            if session.is_dragging.get() || session.progress.read().is_some() {
                return;
            }
            let is_opened = settled.read_value().as_ref().is_none_or(|(known, _)| *known != openings);
            // A new fault would replace the text that the user is typing.
            if is_opened || is_defeated.get() || tabs.tab.get_untracked() == Tab::Editor {
                repair.settle();
            }
            if is_defeated.get() {
                return;
            }
            untrack(|| if repair.report().is_some() { repair.answer_change() } else { repair.attack() });
        });
        repair
    }

    pub(super) fn settle(self) {
        self.settled.set_value(Some((self.session.openings.get_untracked(), self.subject.get_untracked())));
    }

    /// Starts the search.
    pub(crate) fn attack(self) {
        let subject = self.subject.get_untracked();
        self.search.run(Task::Repair { document: subject.to_toml() }, move |report| {
            let report = match report {
                Report::Attempt(report) => report,
                Report::Failed(why) => AttemptReport { sentence: why, ..AttemptReport::default() },
                _ => return,
            };
            let shown = self.session.document.get_untracked();
            self.latest.set(Some(Judgement { subject: subject.clone(), report, shown }));
            untrack(|| self.answer_change());
        });
    }

    /// Shows the attack that the search has found, as a part of the user's change.
    fn answer_change(self) {
        if self.settled.read_value().as_ref().is_some_and(|(_, subject)| *subject == *self.subject.read()) {
            return;
        }
        self.settle();
        if let Some((document, fault)) = self.found() {
            self.session.overwrite(&document);
            self.session.select_fault(Some(fault));
            self.session.fit();
        }
    }

    /// Replaces the document's faults with the attack that the search has found.
    pub(crate) fn show_attack(self) {
        if let Some((document, fault)) = untrack(|| self.found()) {
            self.session.replace(&document, Some(fault));
            self.session.fit();
        }
    }

    fn found(self) -> Option<(Document, String)> {
        let AttemptReport { document, fault, .. } = self.report()?;
        Document::parse(&document?).ok().zip(fault)
    }

    /// Returns the result of the search for the open repair.
    pub(crate) fn report(self) -> Option<AttemptReport> {
        let latest = self.latest.read();
        latest
            .as_ref()
            .filter(|latest| latest.subject == *self.subject.read())
            .map(|latest| latest.report.clone())
    }

    /// Returns true if the user has changed a fault since the search ended.
    pub(crate) fn has_moved(self) -> bool {
        self.latest.read().as_ref().is_none_or(|latest| latest.shown != self.session.live_document())
    }

    /// Returns true if neither the search nor the open run charges a customer twice.
    pub(super) fn holds(self) -> bool {
        !self.is_defeated.get() && self.report().is_some_and(|report| report.is_repaired)
    }
}
