//! The claims that each command makes about a document.

use document::model::{At, Scenario, Store};
use document::{Document, Problems};
use explore::{
    Bounds, Cell, Claim, CounterexampleSearch, Figure, FixSearch, Goals, Limit, LockTable, OddsSearch,
    SafetySearch, Tolerances, TuneSearch, Vary,
};
use kernel::Span;
use scenario::{Data, simulate};

use super::documents::Named;
use super::draft::SECOND;

pub(super) const COMMANDS: [&str; 7] = ["tolerances", "tune", "fix", "odds", "run", "search", "compare"];

/// Simulation steps that `fencepost run` spends on the sentence under its verdict.
const SAFETY_STEPS: u64 = 5_000_000;

/// Simulations of each part of `odds`, and their steps if none lasts longer than the document. Most parts need fewer,
/// and the claims of an interrupted one must hold, too.
const ODDS_RUNS: u64 = 600;
const ODDS_STEPS: u64 = 60_000;
/// Simulations of a search for a counterexample. Its only claim is what it finds.
const SEARCH_RUNS: u64 = 300;

/// Parts of the messages with which a command refuses a document that its manual excludes.
const REFUSALS: [(&[&str], &str); 7] = [
    (&["tolerances", "tune"], "no worker acquires a lock, so there are no tolerances"),
    (&["tolerances", "tune"], "tolerances are computed only up to"),
    (&["tolerances", "tune"], "the lease is too long for the heartbeats"),
    (&["tolerances", "tune"], "the first worker does not get the lock"),
    (&["tune"], "this lock has no durations to tune"),
    (&["search"], "there is no fault to try"),
    (&["compare"], "there is no job to compare locks for"),
];

/// Reason for which a command has no answer.
#[derive(Debug)]
pub(super) enum NoAnswer {
    /// The command does not apply to the document.
    Refused,
    Failed(String),
}

impl NoAnswer {
    fn of(command: &str, problems: impl Into<Problems>) -> Self {
        let message = problems.into().to_string();
        let is_refusal =
            |(commands, part): &(&[&str], &str)| commands.contains(&command) && message.contains(part);
        if REFUSALS.iter().any(is_refusal) { Self::Refused } else { Self::Failed(message) }
    }
}

/// Returns the claims of a command, with the documents that they are about. Each row of `compare` has its own.
pub(super) fn claims_with_documents(
    (name, document): &Named,
    command: &str,
) -> Result<Vec<(Named, Vec<Claim>)>, NoAnswer> {
    if command != "compare" {
        return Ok(vec![((name.clone(), document.clone()), claims(command, document)?)]);
    }
    let table = LockTable::new(document, LockTable::ROWS, None).map_err(|why| NoAnswer::of(command, why))?;
    let cells = table.column_cells();
    let rows = table.report(&cells).rows().map(|(row, cells)| {
        let claims = cells.iter().flatten().flat_map(Cell::claims).collect();
        ((format!("{name}-{}", row.lock), row.document.clone()), claims)
    });
    Ok(rows.collect())
}

pub(super) fn claims(command: &str, document: &Document) -> Result<Vec<Claim>, NoAnswer> {
    let no_answer = |problems: Problems| NoAnswer::of(command, problems);
    let scenario = document.scenario().map_err(no_answer)?;
    match command {
        "tolerances" => {
            let sheet = Tolerances::of(document).map_err(no_answer)?;
            check_experiments(&sheet)?;
            Ok(sheet.claims())
        }
        "tune" => {
            let outage = Span::from_secs(scenario.longest_lease().as_micros().div_ceil(SECOND).min(300) * 2);
            let survive = vec![(Figure::OutageRefused, outage), (Figure::OutageSilent, outage)];
            let goals = Goals { survive, ..Goals::default() };
            let mut search = TuneSearch::new(document, &goals).map_err(no_answer)?;
            while !search.advance(u64::MAX) {}
            let tuning = search.result().ok_or_else(|| NoAnswer::Failed("there is no result".to_owned()))?;
            tuning.proposals.iter().try_for_each(|proposal| check_experiments(&proposal.tolerances))?;
            // The other claims are those of `tolerances`.
            Ok(tuning.claims().into_iter().filter(|claim| !claim.subject.is_empty()).collect())
        }
        "fix" => {
            let mut search = FixSearch::of(document).map_err(no_answer)?;
            while !search.advance(u64::MAX) {}
            Ok(search.result().claims())
        }
        "odds" => {
            let vary = varied(&scenario).ok_or(NoAnswer::Refused)?;
            let mut search = OddsSearch::new(document, &vary, None).map_err(no_answer)?;
            let runs = (ODDS_STEPS / simulate(&scenario).inputs_taken.max(1)).clamp(3, ODDS_RUNS);
            search.searches().for_each(|search| _ = search.advance(runs));
            Ok(search.odds().map_err(no_answer)?.claims())
        }
        "run" => {
            let is_shown = simulate(&scenario).assessment.data == Data::Intact
                && scenario.store.iter().any(Store::checks_nothing);
            if !is_shown {
                return Err(NoAnswer::Refused);
            }
            let mut search = SafetySearch::new(document, SAFETY_STEPS).map_err(no_answer)?;
            while !search.advance(u64::MAX) {}
            Ok(search.claims(document))
        }
        "search" => {
            let bounds = Bounds { budget: SEARCH_RUNS, ..Bounds::default() };
            let mut search = CounterexampleSearch::new(document, bounds).map_err(no_answer)?;
            while !search.advance(u64::MAX) {}
            Ok(search.result().claims())
        }
        _ => panic!("unknown command `{command}`; there are {COMMANDS:?}"),
    }
}

/// Fails if a figure is unknown because the search made an invalid scenario.
fn check_experiments(sheet: &Tolerances) -> Result<(), NoAnswer> {
    let mut unknown = sheet.figures.iter().filter(|tolerance| tolerance.limit == Limit::Unknown);
    match unknown.find(|tolerance| tolerance.value_text().contains("invalid")) {
        Some(invalid) => {
            Err(NoAnswer::Failed(format!("an experiment for `{}` is invalid", invalid.figure.name())))
        }
        None => Ok(()),
    }
}

/// Returns the start of the first fault with a fixed one, or else that of the last worker, over five seconds.
fn varied(scenario: &Scenario) -> Option<Vary> {
    let of_fault = scenario.fault.iter().filter(|fault| fault.enabled()).find_map(|fault| match fault.at() {
        At::Instant(at) => Some((format!("fault.{}.at", fault.id()), *at)),
        At::After(_) => None,
    });
    let of_worker = scenario
        .worker
        .last()
        .map(|last| (format!("worker.{}.start", last.name), last.start.unwrap_or_default()));
    let (path, now) = of_fault.or(of_worker)?;
    let from = (now.as_micros() / SECOND).saturating_sub(2);
    format!("{path}={from}s..{}s", from + 5).parse().ok()
}
