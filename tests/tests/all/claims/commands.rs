//! The claims that each command makes about a document.

use document::Document;
use document::model::{At, Scenario, Store};
use explore::{
    Bounds, Cell, Claim, CounterexampleSearch, Figure, FixSearch, Goals, LockTable, OddsSearch, SafetySearch,
    Tolerances, TuneSearch, Vary,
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

/// Returns the claims of a command, with the documents that they are about. Each row of `compare` has its own.
pub(super) fn claims_with_documents((name, document): &Named, command: &str) -> Vec<(Named, Vec<Claim>)> {
    if command != "compare" {
        return vec![((name.clone(), document.clone()), claims(command, document).unwrap_or_default())];
    }
    let Ok(table) = LockTable::new(document, LockTable::ROWS, None) else { return Vec::new() };
    let cells = table.column_cells();
    let rows = table.report(&cells).rows().map(|(row, cells)| {
        let claims = cells.iter().flatten().flat_map(Cell::claims).collect();
        ((format!("{name}-{}", row.lock), row.document.clone()), claims)
    });
    rows.collect()
}

/// Returns the claims of a command. `None` if it does not apply to the document.
pub(super) fn claims(command: &str, document: &Document) -> Option<Vec<Claim>> {
    let scenario = document.scenario().ok()?;
    match command {
        "tolerances" => Some(Tolerances::of(document).ok()?.claims()),
        "tune" => {
            let outage = Span::from_secs(scenario.longest_lease().as_micros().div_ceil(SECOND).min(300) * 2);
            let survive = vec![(Figure::OutageRefused, outage), (Figure::OutageSilent, outage)];
            let mut search = TuneSearch::new(document, &Goals { survive, ..Goals::default() }).ok()?;
            while !search.advance(u64::MAX) {}
            // The other claims are those of `tolerances`.
            Some(search.result()?.claims().into_iter().filter(|claim| !claim.subject.is_empty()).collect())
        }
        "fix" => {
            let mut search = FixSearch::of(document).ok()?;
            while !search.advance(u64::MAX) {}
            Some(search.result().claims())
        }
        "odds" => {
            let mut search = OddsSearch::new(document, &varied(&scenario)?, None).ok()?;
            let runs = (ODDS_STEPS / simulate(&scenario).inputs_taken.max(1)).clamp(3, ODDS_RUNS);
            search.searches().for_each(|search| _ = search.advance(runs));
            Some(search.odds().ok()?.claims())
        }
        "run" => {
            let is_shown = simulate(&scenario).assessment.data == Data::Intact
                && scenario.store.iter().any(Store::checks_nothing);
            let mut search = SafetySearch::new(document, SAFETY_STEPS).ok().filter(|_| is_shown)?;
            while !search.advance(u64::MAX) {}
            Some(search.claims(document))
        }
        "search" => {
            let mut search =
                CounterexampleSearch::new(document, Bounds { budget: SEARCH_RUNS, ..Bounds::default() })
                    .ok()?;
            while !search.advance(u64::MAX) {}
            Some(search.result().claims())
        }
        _ => panic!("unknown command `{command}`; there are {COMMANDS:?}"),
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
