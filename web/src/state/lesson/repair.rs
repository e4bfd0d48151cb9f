//! The attacks on the user's repair of the playground. The fault in the document is the first attack. If it charges nobody
//! twice, it stays on the screen until the user asks a search for another one.

use document::Document;
use explore::RepairSearch;
use leptos::prelude::*;

use crate::state::search::{AttemptReport, Report, Task, UserSearch};
use crate::state::session::{Session, ValidDocument};
use crate::ui::shared::Shared;
use crate::ui::signal::effect;

/// The result of a search.
#[derive(Clone)]
struct Judgement {
    subject: Document,
    report: AttemptReport,
    /// The open document at the end of the search, with its attack if the user has asked for that.
    shown: Shared<ValidDocument>,
}

#[derive(Clone, Copy)]
pub(crate) struct Repair {
    session: Session,
    pub(crate) search: UserSearch,
    /// The document without its attack.
    pub(crate) subject: Memo<Document>,
    /// True if the open run charges a customer twice.
    pub(crate) is_defeated: Memo<bool>,
    latest: RwSignal<Option<Judgement>>,
    /// The subject of the latest link or saved scenario, after the number of its opening.
    opened: StoredValue<Option<(u32, Document)>>,
}

impl Repair {
    /// While `is_wanted`, judges the repair of each opened document. That document keeps its faults.
    pub(super) fn new(session: Session, is_wanted: Memo<bool>) -> Self {
        let subject = Memo::new(move |_| RepairSearch::subject(&session.document.read().document));
        let is_defeated = Memo::new(move |_| session.live_run.read().verdict.duplicates > 0);
        let (latest, opened) = (RwSignal::new(None), StoredValue::new(None));
        let repair = Self { session, search: UserSearch::new(session), subject, is_defeated, latest, opened };
        effect(move || {
            if !is_wanted.get() {
                return repair.search.cancel();
            }
            session.document.track();
            let openings = session.openings.get();
            if session.is_dragging() || session.progress.read().is_some() {
                return;
            }
            if opened.read_value().as_ref().is_none_or(|(known, _)| *known != openings) {
                repair.mark_as_opened();
            }
            let is_as_opened =
                opened.read_value().as_ref().is_some_and(|(_, first)| *first == *subject.read());
            if is_as_opened && !is_defeated.get() && untrack(|| repair.report()).is_none() {
                repair.judge(|_, _| {});
            }
        });
        repair
    }

    pub(super) fn mark_as_opened(self) {
        self.opened.set_value(Some((self.session.openings.get_untracked(), self.subject.get_untracked())));
    }

    /// Shows an attack that defeats the repair. If the search finds none, shows one that the repair stops.
    pub(crate) fn attack(self) {
        match untrack(|| self.report()) {
            Some(report) => self.show_attack(&report),
            None => self.judge(Self::show_attack),
        }
    }

    fn judge(self, on_report: fn(Self, &AttemptReport)) {
        let subject = self.subject.get_untracked();
        self.search.run(Task::Repair { document: subject.to_toml() }, move |report| {
            let report = match report {
                Report::Attempt(report) => report,
                Report::Failed(why) => AttemptReport { sentence: why, ..AttemptReport::default() },
                _ => return,
            };
            on_report(self, &report);
            let shown = self.session.document.get_untracked();
            self.latest.set(Some(Judgement { subject: subject.clone(), report, shown }));
        });
    }

    /// Replaces the document's faults with the attack of a report, as one undo step.
    fn show_attack(self, report: &AttemptReport) {
        if let Some(Ok(document)) = report.document.as_deref().map(Document::parse) {
            self.session.replace(&document, report.fault.clone());
        }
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
