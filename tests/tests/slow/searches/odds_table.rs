//! The table in `docs/commands/odds.md`. `UPDATE=1 cargo xtask test odds` rewrites it.

use std::fs;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;

use document::text::length;
use document::{Document, Dur};
use explore::{OddsSearch, Outcome};
use fencepost_tests::golden::check_generated;

/// Scenarios whose rows in `docs/commands/odds.md` are quick to compute. All rows take minutes.
const QUICK: [&str; 2] = ["kleppmann-gc-pause", "lab"];
const ODDS: [&str; 2] = ["<!-- odds: made by `UPDATE=1 cargo xtask test odds` -->", "<!-- end of odds -->"];
const ODDS_HEADER: &str =
    "| story | fault | store | unsafe starts | longest safe length |\n|---|---|---|---|---|\n";

/// A row of the table in `docs/commands/odds.md`: a fault with a start and a length.
struct OddsRow {
    story: &'static str,
    document: Document,
    fault: String,
}

impl OddsRow {
    fn all() -> Vec<Self> {
        let cases = fencepost_tests::cases().into_iter().filter(|case| case.variant.is_none());
        let rows = cases.flat_map(|case| {
            let faults = timed_faults(&case.document).into_iter();
            faults.map(move |(document, fault)| Self { story: case.story, document, fault })
        });
        rows.collect()
    }

    fn start(&self) -> String {
        row_start(self.story, &self.document, &self.fault)
    }

    fn compute(&self) -> String {
        self.start() + &odds_cells(&self.document, &self.fault)
    }
}

/// Returns the rows that `docs/commands/odds.md` shows.
fn documented_odds() -> Vec<String> {
    let text = fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/commands/odds.md"))
        .expect("read the page");
    let table = text.lines().skip_while(|line| *line != ODDS[0]).skip(1).take_while(|line| *line != ODDS[1]);
    table.skip(ODDS_HEADER.lines().count()).map(str::to_owned).collect()
}

/// Compares the scenario, the fault and the store of each row, but no results.
#[test]
fn the_odds_table_has_a_row_for_each_timed_fault() {
    let start = |row: &String| row.split_inclusive(" | ").take(3).collect();
    let found: Vec<String> = documented_odds().iter().map(start).collect();
    let wanted: Vec<String> = OddsRow::all().iter().map(OddsRow::start).collect();
    assert_eq!(found, wanted, "docs/commands/odds.md is outdated: {}", ODDS[0]);
}

#[test]
fn the_quick_rows_of_the_odds_table_are_computed() {
    let rows = OddsRow::all();
    for story in QUICK {
        let wanted: Vec<String> =
            rows.iter().filter(|row| row.story == story).map(OddsRow::compute).collect();
        assert!(!wanted.is_empty(), "{story} has no fault with a length");
        let mut found = documented_odds();
        found.retain(|row| row.starts_with(&format!("| `{story}` |")));
        assert_eq!(found, wanted, "docs/commands/odds.md is outdated: {}", ODDS[0]);
    }
}

#[test]
#[ignore = "slow: `cargo xtask test odds` runs it"]
fn every_row_of_the_odds_table_is_computed() {
    let rows: Vec<_> = OddsRow::all().into_iter().map(|row| (row, OnceLock::new())).collect();
    let next = AtomicUsize::new(0);
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, usize::from) {
            scope.spawn(|| {
                while let Some((row, line)) = rows.get(next.fetch_add(1, Ordering::Relaxed)) {
                    line.set(row.compute() + "\n").expect("one thread computes a row");
                }
            });
        }
    });
    let lines: String =
        rows.into_iter().map(|(_, line)| line.into_inner().expect("a computed row")).collect();
    check_generated("docs/commands/odds.md", ODDS, &format!("{ODDS_HEADER}{lines}"));
}

/// Returns the enabled faults with a length, each with the document without a fence and with one, if
/// the fence can be switched.
fn timed_faults(document: &Document) -> Vec<(Document, String)> {
    let mut documents = vec![document.clone()];
    if let Some(switch) = document.fence_switch() {
        let mut other = document.clone();
        other.switch(&switch.path, &switch.value).expect("the fence can be switched");
        documents.insert(usize::from(switch.value == "fenced-row"), other);
    }
    let scenario = document.scenario().expect("a valid scenario");
    let faults = scenario.fault.iter().filter(|fault| fault.enabled() && fault.span().is_some());
    let ids = faults.map(|fault| fault.id().to_owned());
    ids.flat_map(|id| documents.clone().into_iter().map(move |document| (document, id.clone()))).collect()
}

/// Returns the first cells of a row: the scenario, the fault with its length, and the store.
fn row_start(story: &str, document: &Document, fault: &str) -> String {
    let run = scenario::simulate(&document.scenario().expect("a valid scenario"));
    let planned = run.topology.faults.iter().find(|planned| &*planned.id == fault).expect("the fault");
    let mut stores: Vec<&str> = run.scenario.store.iter().map(|store| store.kind.name()).collect();
    stores.dedup();
    let stores = if stores.is_empty() { "none".to_owned() } else { stores.join(", ") };
    let span: Dur = document.get(&format!("fault.{fault}.for")).expect("a length").parse().expect("a length");
    format!("| `{story}` | {}, {} | {stores} | ", planned.noun(), length(span.0))
}

/// Returns the last cells of a row: the share of unsafe starts, and the longest safe length.
fn odds_cells(document: &Document, fault: &str) -> String {
    let end = document.get("duration").expect("a duration");
    let vary = format!("fault.{fault}.at=0s..{end}").parse().expect("a range");
    let mut search = OddsSearch::new(document, &vary, None).expect("a duration that can vary");
    search.finish();
    let odds = search.odds().expect("a valid scenario");
    let safe = odds.longest_safe.as_ref().map(|safe| (safe.length(), safe.harmful));
    let safe = match safe {
        None => "unknown: violated without this fault".to_owned(),
        Some((None, _)) => "none".to_owned(),
        Some((Some(safe), None)) => format!("no violation up to {}", length(safe)),
        Some((Some(safe), Some(_))) => length(safe),
    };
    let harm = match odds.share(Outcome::Harm) {
        0.0 => "none".to_owned(),
        share if share < 0.001 => "less than 0.1 %".to_owned(),
        share => format!("{:.1} %", 100.0 * share),
    };
    format!("{harm} | {safe} |")
}
