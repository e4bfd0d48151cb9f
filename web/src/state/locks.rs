//! The table of locks against faults: its searches, its fence, and the runs of its cells.

use document::Document;
use explore::{Cell, LockFault, LockTable};
use leptos::prelude::*;
use scenario::link::Link;

use crate::state::search::{Report, Task, Ticket, cell_search, reason, submit};
use crate::state::session::{OpenRequest, Session, ValidDocument};
use crate::ui::shared::Shared;

/// A table, with the cells that are finished.
pub(crate) struct Filled {
    fence: Option<bool>,
    pub(crate) table: LockTable,
    /// Results, row by row.
    pub(crate) cells: Vec<Option<Cell>>,
    /// Places of the cells that are not finished.
    pub(crate) pending: Vec<usize>,
}

#[derive(Clone, Copy)]
pub(crate) struct Locks {
    session: Session,
    /// The document whose job the table has, and the link that opens it again.
    pub(crate) subject: RwSignal<Option<(Shared<ValidDocument>, Link)>>,
    pub(crate) filled: RwSignal<Option<Filled>>,
    /// The table for the other position of the fence's switch.
    switched: StoredValue<Option<Filled>>,
    /// Reason for which there is no table, or for which its search has stopped.
    pub(crate) problem: RwSignal<Option<String>>,
    tickets: RwSignal<Vec<Ticket>>,
    /// The cell whose run was opened last, and the number of that opening.
    opened: RwSignal<Option<(usize, u32)>>,
}

impl Locks {
    pub(crate) fn new(session: Session) -> Self {
        Self {
            session,
            subject: RwSignal::new(None),
            filled: RwSignal::new(None),
            switched: StoredValue::new(None),
            problem: RwSignal::new(None),
            tickets: RwSignal::new(Vec::new()),
            opened: RwSignal::new(None),
        }
    }

    /// Begins or continues the table of the open document. The run of a cell keeps the table that it is from.
    pub(crate) fn show(self) {
        let now = self.session.document.get_untracked();
        let is_same =
            self.subject.read_untracked().as_ref().is_some_and(|(of, _)| of.document == now.document);
        if untrack(|| self.open_cell()).is_none() {
            self.subject.set(Some((now, self.session.link())));
            if !is_same {
                self.switched.set_value(None);
                self.filled.set(self.set_up(None));
            }
        }
        self.search();
    }

    fn set_up(self, fence: Option<bool>) -> Option<Filled> {
        let (subject, _) = self.subject.get_untracked()?;
        let table = LockTable::new(&subject.document, LockTable::ROWS, fence);
        let table = table.map_err(|problems| self.problem.set(Some(reason(&problems)))).ok()?;
        let count = table.rows.len() * LockFault::COLUMNS.len();
        Some(Filled { fence, table, cells: vec![None; count], pending: (0..count).collect() })
    }

    pub(crate) fn is_fenced(self) -> bool {
        self.filled.read().as_ref().is_some_and(|filled| filled.table.setup.is_fenced)
    }

    /// Turns the fence on or off in all rows.
    pub(crate) fn switch_fence(self) {
        let known = self.switched.write_value().take();
        if let Some(other) = known.or_else(|| self.set_up(Some(!untrack(|| self.is_fenced())))) {
            self.switched.set_value(self.filled.write().replace(other));
            self.opened.update(|opened| *opened = opened.map(|(_, opening)| (usize::MAX, opening)));
            self.search();
        }
    }

    /// Searches for the cells that are not finished.
    pub(crate) fn search(self) {
        self.cancel();
        let (subject, filled) = (self.subject.read_untracked(), self.filled.read_untracked());
        let (Some((subject, _)), Some(Filled { fence, pending, .. })) = (&*subject, &*filled) else { return };
        self.problem.set(None);
        let document = subject.document.to_toml();
        let begin = |&place| {
            let task = Task::LockCell { document: document.clone(), fence: *fence, place };
            submit(task, move |status| status.report.into_iter().for_each(|report| self.fill(place, report)))
        };
        self.tickets.set(pending.iter().map(begin).collect());
    }

    fn fill(self, place: usize, report: Report) {
        let mut filled = self.filled.write();
        let Some(Filled { table, cells, pending, .. }) = &mut *filled else { return };
        match report {
            Report::LockCell(saved) => {
                let mut search = cell_search(table, place);
                cells[place] = search.restore(&saved).and_then(|()| search.result());
                pending.retain(|other| *other != place);
            }
            Report::Failed(why) => self.problem.set(Some(why)),
            _ => {}
        }
        if pending.is_empty() || self.problem.read_untracked().is_some() {
            self.cancel();
        }
    }

    pub(crate) fn is_running(self) -> bool {
        !self.tickets.read().is_empty()
    }

    pub(crate) fn cancel(self) {
        self.tickets.set(Vec::new());
    }

    /// Returns the place of the cell whose run is open. It is none of the table if the fence was switched since.
    pub(crate) fn open_cell(self) -> Option<usize> {
        self.opened
            .get()
            .filter(|(_, opening)| *opening == self.session.openings.get())
            .map(|(place, _)| place)
    }

    /// Opens a run of a cell, with the cell's text as its conclusion.
    pub(crate) fn open_run(self, place: usize, mut run: Document, text: &str) {
        // Every text is a valid conclusion.
        let _ = run.set("takeaway", &format!("From the table of locks: {text}"));
        self.open(&Link::to_whole(&run));
        self.opened.set(Some((place, self.session.openings.get_untracked())));
    }

    /// Opens the document from which the table was made.
    pub(crate) fn go_back(self) {
        if let Some((_, link)) = self.subject.get_untracked() {
            self.open(&link);
        }
    }

    fn open(self, link: &Link) {
        match OpenRequest::of(link) {
            Ok(opened) => self.session.switch_to(opened, None),
            Err(why) => self.session.rejection.set(Some(why)),
        }
    }
}
