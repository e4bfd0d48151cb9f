//! The searches that only the page starts. A figure never calls [`begin`], and so does not contain them.

use ::figure::{Drawing, Figure, Files, Options};
use document::{Document, Problems};
use explore::{
    AttackRows, AttemptOutcome, CellSearch, CounterexampleSearch, LockFault, LockTable, PlaygroundGoal,
    RepairSearch, SearchAnswer, StripSearch, UnneededCardSearch,
};
use scenario::link::Link;
use scenario::listing::{Assumption, assumptions};

use super::bands::{BandQuestion, BandTask};
use super::remedies::RemedySearch;
use super::running::{Moment, Search};
use super::task::{AssumptionRow, AttemptReport, Report, Task};

/// Maximum number of simulations for a counterexample: some seconds.
const COUNTEREXAMPLE_RUNS: u64 = 10_000;
/// Maximum number of their steps, for scenarios with long runs.
const COUNTEREXAMPLE_STEPS: u64 = explore::STEPS_MAX / 4;

pub(super) fn begin(task: &Task) -> Result<Box<dyn Search>, String> {
    let text = |problems: Problems| problems.to_string();
    let parse = |document| Document::parse(document).map_err(text);
    Ok(match task {
        Task::Strip { document, vary, budget } => {
            Box::new(StripSearch::new(&parse(document)?, &vary.parse()?).map_err(text)?.with_budget(*budget))
        }
        Task::Bands(BandTask { document, question: BandQuestion::Attacks { goal } }) => {
            Box::new(AttackRows::new(&parse(document)?, &PlaygroundGoal::ALL[*goal]).map_err(text)?)
        }
        Task::Fixes { document, extensions } => {
            Box::new(RemedySearch::new(parse(document)?, *extensions).map_err(text)?)
        }
        Task::Assumptions { document } => {
            let document = parse(document)?;
            let all = assumptions(&document, &document.scenario().map_err(text)?);
            Box::new(Some(Report::Assumptions(all.into_iter().map(assumption_row).collect())))
        }
        Task::TwoFaults { document } => {
            let search =
                CounterexampleSearch::with_faults_of_table(&parse(document)?, 2, COUNTEREXAMPLE_RUNS);
            Box::new(search.map_err(text)?.with_budget(COUNTEREXAMPLE_STEPS))
        }
        Task::Repair { document } => Box::new(RepairSearch::new(&parse(document)?).map_err(text)?),
        Task::UnneededCards { document, goal } => Box::new(
            UnneededCardSearch::new(&parse(document)?, PlaygroundGoal::ALL[*goal].cards).map_err(text)?,
        ),
        Task::Figure { link, control, app } => {
            let options = Options { control: Some(control.clone()), app: app.clone(), ..Options::default() };
            Box::new(Drawing::new(Figure::new(&Link::parse(link)?, &options)?, Drawing::FRAMES)?)
        }
        Task::LockCell { document, fence, place, extensions } => {
            let table = LockTable::new(&parse(document)?, LockTable::ROWS, *fence).map_err(text)?;
            Box::new(cell_search(&table, *place).extended(*extensions))
        }
        _ => return Err("This search is unknown. This is a bug in Fencepost.".to_owned()),
    })
}

/// Returns the search for a cell of a table, counted row by row.
pub(crate) fn cell_search(table: &LockTable, place: usize) -> CellSearch {
    let columns = LockFault::COLUMNS.len();
    table.rows[place / columns].search(LockFault::COLUMNS[place % columns])
}

/// The answer to a question that needs only a few runs.
impl Search for Option<Report> {
    fn step(&mut self) -> bool {
        true
    }
    fn report(&mut self, _: Moment) -> Option<Report> {
        self.take()
    }
}

impl Search for CellSearch {
    fn step(&mut self) -> bool {
        self.advance(1)
    }

    fn report(&mut self, moment: Moment) -> Option<Report> {
        (moment == Moment::End).then(|| Report::LockCell(self.save()))
    }
}

impl Search for CounterexampleSearch {
    fn step(&mut self) -> bool {
        self.advance(1)
    }

    fn share_done(&self) -> f64 {
        self.progress()
    }

    fn report(&mut self, moment: Moment) -> Option<Report> {
        (moment == Moment::End).then(|| two_faults(&self.answer()))
    }
}

impl Search for StripSearch {
    fn step(&mut self) -> bool {
        self.advance(1)
    }

    fn report(&mut self, moment: Moment) -> Option<Report> {
        (moment == Moment::End).then(|| Report::Strip(self.save_result()))
    }
}

impl Search for RepairSearch {
    fn step(&mut self) -> bool {
        self.advance(1)
    }

    fn share_done(&self) -> f64 {
        self.progress()
    }

    fn report(&mut self, moment: Moment) -> Option<Report> {
        let attempt = (moment == Moment::End).then(|| self.result())?;
        let is_repaired = attempt.outcome == AttemptOutcome::Repaired;
        let attack = if is_repaired {
            self.stopped_attack()
        } else {
            attempt.fault.clone().map(|fault| (attempt.document.clone(), fault))
        };
        let (document, fault) = attack.map(|(document, fault)| (document.to_toml(), fault)).unzip();
        Some(Report::Attempt(AttemptReport {
            is_repaired,
            is_charged_twice: attempt.outcome == AttemptOutcome::ChargedTwice,
            sentence: attempt.sentence(),
            tried: attempt.tried(),
            remaining: attempt.remaining(),
            document,
            fault,
        }))
    }
}

impl Search for UnneededCardSearch {
    fn step(&mut self) -> bool {
        self.advance(1)
    }

    fn report(&mut self, moment: Moment) -> Option<Report> {
        (moment == Moment::End).then(|| Report::UnneededCards(self.names()))
    }
}

impl Search for Drawing {
    /// `finish` meets an error again, and reports it.
    fn step(&mut self) -> bool {
        self.advance().unwrap_or(true)
    }

    fn share_done(&self) -> f64 {
        self.progress()
    }

    fn report(&mut self, moment: Moment) -> Option<Report> {
        (moment == Moment::End)
            .then(|| self.finish(&Files::Inline).map_or_else(Report::Failed, Report::Figure))
    }
}

fn assumption_row(Assumption { sentence, otherwise, changes, .. }: Assumption) -> AssumptionRow {
    AssumptionRow {
        sentence,
        otherwise,
        edits: changes.into_iter().map(|change| (change.path, change.value)).collect(),
    }
}

fn two_faults(answer: &SearchAnswer) -> Report {
    let found = answer.result.found.as_ref();
    let text = match found.map(|found| found.faults.len()) {
        Some(1) if answer.has_flaw => "One fault is enough.".to_owned(),
        Some(2) if answer.has_flaw => "It takes two faults.".to_owned(),
        Some(_) | None => [vec![answer.sentence()], answer.notes()].concat().join(" "),
    };
    Report::TwoFaults { text, run: found.map(|found| found.document.to_toml()) }
}
