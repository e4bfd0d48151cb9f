//! Runs a task in slices, in a Web Worker or on the page's thread.

use std::cell::Cell;

use document::{Document, Problems};
use explore::{BreakingRun, OtherFaultSearch, ToleranceSearch, TradeOffSearch, TuneSearch};
use serde_json::Value;

use super::bands::{self, BandQuestion, BandTask};
use super::page_searches;
use super::task::{OtherFaults, Report, Status, Task};
use super::tuning::{Advice, CurvePoint, Sheet, reason};
use crate::ui::timer::now;

/// Least interval between two intermediate reports, in milliseconds.
const REPORT_EVERY_MS: f64 = 80.0;
/// Factor by which that interval grows, and its limit. Later reports are larger and tell less, and the page may read them
/// during a drag.
const REPORT_SLOWDOWN: f64 = 1.5;
const REPORT_EVERY_MAX_MS: f64 = 1_000.0;

/// A task that has begun.
pub(super) trait Search {
    /// Runs at least one simulation. Returns true if the search is over.
    fn step(&mut self) -> bool;
    /// Returns the progress from 0 to 1.
    fn share_done(&self) -> f64 {
        0.0
    }
    /// Returns the result so far, if it is news. At the end there is one.
    fn report(&mut self, moment: Moment) -> Option<Report>;
}

/// The end of a slice, in relation to the reports.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Moment {
    /// The last report was a short time ago.
    Early,
    Due,
    End,
}

type Begin = fn(&Task) -> Result<Box<dyn Search>, String>;

thread_local! {
    static PAGE_SEARCHES: Cell<Option<Begin>> = const { Cell::new(None) };
}

/// Makes the searches available that a figure does not have.
pub(crate) fn enable_page_searches() {
    PAGE_SEARCHES.set(Some(page_searches::begin));
}

/// Runs one task at a time.
#[derive(Default)]
pub(super) struct Slices {
    search: Option<Box<dyn Search>>,
    reported_ms: Option<f64>,
    interval_ms: f64,
}

impl Slices {
    /// Begins a task, or continues the last one, for about `slice_ms` milliseconds.
    pub(super) fn run(&mut self, task: Option<&Task>, slice_ms: f64) -> Status {
        match task.map(begin) {
            Some(Ok(search)) => *self = Self { search: Some(search), ..Self::default() },
            Some(Err(why)) => return Status::failed(why),
            None => {}
        }
        let Some(mut search) = self.search.take() else {
            return Status::failed("No search is running.".to_owned());
        };
        let is_over = advance(&mut *search, slice_ms);
        let report = search.report(match self.reported_ms {
            _ if is_over => Moment::End,
            Some(before) if now() - before < self.interval_ms => Moment::Early,
            Some(_) | None => Moment::Due,
        });
        if report.is_some() {
            self.reported_ms = Some(now());
            self.interval_ms =
                (self.interval_ms * REPORT_SLOWDOWN).clamp(REPORT_EVERY_MS, REPORT_EVERY_MAX_MS);
        }
        let permille = (search.share_done() * 1_000.0) as u32;
        self.search = (!is_over).then_some(search);
        Status { permille, is_over, report }
    }
}

fn begin(task: &Task) -> Result<Box<dyn Search>, String> {
    let text = |problems: Problems| problems.to_string();
    let reason = |problems: Problems| reason(&problems);
    let parse = |document| Document::parse(document).map_err(text);
    Ok(match task {
        Task::Bands(BandTask {
            document,
            question: BandQuestion::Values { path, to_us, after_checks_us },
        }) => Box::new(bands::of_values(&parse(document)?, path, *to_us, after_checks_us)?),
        Task::Bands(BandTask { document, question: BandQuestion::Drops(drops) }) => {
            Box::new(bands::of_drops(&parse(document)?, drops)?)
        }
        Task::OtherFaults { document, saved } => {
            let search = OtherFaultSearch::new(&parse(document)?).map_err(text)?.resuming(saved);
            Box::new(OtherFaultStages { reported: search.save(), search })
        }
        Task::Tolerances { document } => Box::new(ToleranceSearch::new(&parse(document)?).map_err(reason)?),
        Task::Tune { document, goal } => {
            Box::new(TuneSearch::brief(&parse(document)?, &goal.goals()?).map_err(reason)?)
        }
        Task::TradeOff { document } => Box::new(TradeOffSearch::new(&parse(document)?).map_err(reason)?),
        Task::Strip { .. }
        | Task::Bands(BandTask { question: BandQuestion::Attacks { .. }, .. })
        | Task::Fixes { .. }
        | Task::Assumptions { .. }
        | Task::TwoFaults { .. }
        | Task::Repair { .. }
        | Task::UnneededCards { .. }
        | Task::Figure { .. }
        | Task::LockCell { .. } => {
            return PAGE_SEARCHES.get().ok_or("A figure does not have this search.")?(task);
        }
    })
}

/// Runs a slice. Returns true if the search is over.
fn advance(search: &mut dyn Search, slice_ms: f64) -> bool {
    let start = now();
    let mut before = start;
    loop {
        let is_over = search.step();
        let after = now();
        // The next simulation probably takes as long as this one.
        if is_over || after - start + (after - before) > slice_ms {
            return is_over;
        }
        before = after;
    }
}

/// Reports whenever a stage has added to the saved work.
struct OtherFaultStages {
    search: OtherFaultSearch,
    reported: Value,
}

impl Search for OtherFaultStages {
    fn step(&mut self) -> bool {
        self.search.advance(1)
    }

    fn report(&mut self, moment: Moment) -> Option<Report> {
        let Self { search, reported } = self;
        let saved = search.save();
        if moment != Moment::End && saved == *reported {
            return None;
        }
        reported.clone_from(&saved);
        let answer = OtherFaults {
            summary: search.summary(),
            details: search.details(),
            is_over: search.is_over(),
            cell: search.cell().map(|(column, mark)| (column.name().to_owned(), mark.name().to_owned())),
            document: search.found().map(|found| found.document.to_toml()),
            fault: search.found().and_then(BreakingRun::fault).map(str::to_owned),
        };
        Some(Report::OtherFaults { answer: Box::new(answer), safety: search.safety().save(), saved })
    }
}

impl Search for ToleranceSearch {
    fn step(&mut self) -> bool {
        self.advance(1)
    }

    fn share_done(&self) -> f64 {
        self.progress()
    }

    fn report(&mut self, moment: Moment) -> Option<Report> {
        (moment != Moment::Early).then(|| Report::Sheet(Sheet::of(&self.result())))
    }
}

impl Search for TuneSearch {
    fn step(&mut self) -> bool {
        self.advance(1)
    }

    fn share_done(&self) -> f64 {
        self.progress()
    }

    fn report(&mut self, moment: Moment) -> Option<Report> {
        (moment == Moment::End).then(|| match self.result() {
            Some(tuning) => Report::Advice(Advice::of(&tuning, self.settings(), self.goals())),
            None => Report::Failed("This scenario has no tolerances.".to_owned()),
        })
    }
}

impl Search for TradeOffSearch {
    fn step(&mut self) -> bool {
        self.advance(1)
    }

    fn report(&mut self, moment: Moment) -> Option<Report> {
        (moment == Moment::End).then(|| Report::TradeOff(self.points().iter().map(CurvePoint::of).collect()))
    }
}
