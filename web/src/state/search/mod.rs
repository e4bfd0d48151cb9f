//! Searches over many runs. They run in Web Workers, or in slices of a few milliseconds on the page's thread
//! where there are none.

mod bands;
mod message;
mod page_searches;
mod pool;
mod remedies;
mod running;
mod table;
mod task;
mod tuning;
mod worker;

use std::cell::RefCell;
use std::rc::Rc;

use explore::StripSearch;
use leptos::prelude::*;

use crate::state::session::{Session, ValidDocument};
use crate::ui::shared::Shared;
use crate::ui::signal::{SetIfChanged as _, effect};
use crate::ui::timer::now;
pub(crate) use bands::{BandQuestion, BandTask, Drops, number_of};
pub(crate) use message::{decode, encode};
pub(crate) use page_searches::cell_search;
pub(crate) use pool::{Ticket, has_workers, submit, use_workers};
pub(crate) use remedies::{CodeSample, Remedy};
pub(crate) use running::enable_page_searches;
pub(crate) use table::{Cell, Column, Row, Table};
pub(crate) use task::{AssumptionRow, AttemptReport, OtherFaults, Report, Status, Task};
pub(crate) use tuning::{Advice, CurvePoint, Goal, Offer, Sheet, SheetRow, reason};
pub(crate) use worker::{Scripts, serve};

pub(crate) use editor::INPUTS_MAX;

/// A search that the user starts. It ends early if the document changes.
#[derive(Clone, Copy)]
pub(crate) struct UserSearch {
    session: Session,
    tickets: StoredValue<Vec<Ticket>, LocalStorage>,
    /// The document of the running search, and the time of its start.
    started: StoredValue<Option<(Shared<ValidDocument>, f64)>>,
    /// Progress of the running search in words.
    pub(crate) progress: RwSignal<Option<String>>,
}

/// A search that consists of independent searches for strips, and its consumer.
pub(crate) trait Parts: 'static {
    /// Returns the parts that can run now. When they are over, the next call may return further ones.
    fn round(&mut self) -> Vec<&mut StripSearch>;
    /// Shows the result so far, and returns the progress from 0 to 1.
    fn show(&mut self, is_over: bool) -> f64;
    /// Shows why the search has failed.
    fn fail(&self, why: String);
}

impl UserSearch {
    pub(crate) fn new(session: Session) -> Self {
        let (tickets, started) = (StoredValue::new_local(Vec::new()), StoredValue::new(None));
        let this = Self { session, tickets, started, progress: RwSignal::new(None) };
        effect(move || {
            session.document.track();
            if !this.is_current() {
                this.cancel();
            }
        });
        this
    }

    pub(crate) fn is_running(self) -> bool {
        self.progress.with(Option::is_some)
    }

    /// Runs a task. `show` receives its intermediate reports and its final one.
    pub(crate) fn run(self, task: Task, show: impl Fn(Report) + 'static) {
        self.begin();
        let ticket = submit(task, move |status| {
            if !self.is_current() {
                return;
            }
            if status.is_over {
                self.cancel();
            } else {
                self.tell(f64::from(status.permille) / 1_000.0);
            }
            status.report.into_iter().for_each(&show);
        });
        self.tickets.write_value().push(ticket);
    }

    /// Runs the parts of a search side by side.
    pub(crate) fn run_parts(self, parts: impl Parts) {
        self.begin();
        self.run_round(&(Rc::new(RefCell::new(parts)) as Rc<RefCell<dyn Parts>>));
    }

    fn run_round(self, parts: &Rc<RefCell<dyn Parts>>) {
        let open: Vec<StripSearch> = parts
            .borrow_mut()
            .round()
            .into_iter()
            .filter(|part| !part.is_over())
            .map(|part| part.clone())
            .collect();
        if open.is_empty() {
            self.cancel();
            parts.borrow_mut().show(true);
            return;
        }
        let left = Rc::new(std::cell::Cell::new(open.len()));
        let submit_part = |part: StripSearch| {
            let (parts, left) = (Rc::clone(parts), Rc::clone(&left));
            submit(Task::part(&part), move |Status { report, .. }| {
                let Some(report) = report.filter(|_| self.is_current()) else { return };
                let restored = report.restore_into(find_part(&mut *parts.borrow_mut(), &part));
                if let Err(why) = restored {
                    self.cancel();
                    return parts.borrow().fail(why);
                }
                left.set(left.get() - 1);
                self.tell(parts.borrow_mut().show(false));
                if left.get() == 0 {
                    self.run_round(&parts);
                }
            })
        };
        self.tickets.set_value(open.into_iter().map(submit_part).collect());
    }

    pub(crate) fn cancel(self) {
        self.tickets.set_value(Vec::new());
        self.started.set_value(None);
        self.progress.set_if_changed(None);
    }

    fn begin(self) {
        self.cancel();
        self.started.set_value(Some((self.session.document.get_untracked(), now())));
        self.progress.set(Some("Searching…".to_owned()));
    }

    fn is_current(self) -> bool {
        self.started.get_value().is_some_and(|(of, _)| of == self.session.document.get_untracked())
    }

    fn tell(self, progress: f64) {
        if let Some((_, started)) = self.started.get_value() {
            self.progress.set_if_changed(Some(progress_text(progress, now() - started)));
        }
    }
}

/// Returns the part that answers the same question as `like`.
fn find_part<'a>(parts: &'a mut dyn Parts, like: &StripSearch) -> Option<&'a mut StripSearch> {
    let is_like = |part: &&mut StripSearch| part.vary() == like.vary() && part.document() == like.document();
    parts.round().into_iter().find(is_like)
}

/// Describes the progress. The remaining time is known after the first second.
fn progress_text(progress: f64, spent_ms: f64) -> String {
    let percent = (progress * 100.0) as u32;
    if percent == 0 || spent_ms < 1_000.0 {
        return format!("Searching… {percent} %");
    }
    let left = (spent_ms * (1.0 - progress) / progress / 1_000.0).ceil() as u32;
    format!("Searching… {percent} %, about {left} s left")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn the_remaining_time_follows_from_the_progress() {
        assert_eq!(progress_text(0.5, 900.0), "Searching… 50 %");
        assert_eq!(progress_text(0.25, 2_000.0), "Searching… 25 %, about 6 s left");
        assert_eq!(progress_text(0.001, 5_000.0), "Searching… 0 %");
    }
}
