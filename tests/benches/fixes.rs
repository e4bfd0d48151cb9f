//! Measures the searches for remedies by their CPU time on one core: `fencepost fix` over all stories and
//! cases, with its memory, `tolerances` and `tune` over all presets, the default table of `compare`,
//! and the attacks on each combination of the playground's cards.

use std::time::Duration;

use cpu_time::ThreadTime;
use document::Document;
use explore::{FixSearch, Goals, LockTable, PlaygroundGoal, RepairSearch, ToleranceSearch, TuneSearch};
use fencepost_tests::benchmarks::{bytes_line, time_line};

/// The allocator of the command line.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() {
    let files = fencepost_tests::folders::entries(concat!(env!("CARGO_MANIFEST_DIR"), "/cases"))
        .expect("read the folder")
        .into_iter();
    let cases = files.filter(|file| file.extension().is_some_and(|extension| extension == "toml"));
    let cases = cases.map(|file| std::fs::read_to_string(file).expect("read the case"));
    let mut times: Vec<Duration> = cases.map(|text| time_of_fix(&text)).collect();
    for story in scenario::stories() {
        times.push(time_of_fix(story.text));
    }
    print_times("fix", times);
    if let Some(bytes) = peak_memory() {
        println!("{}", bytes_line("fix/memory", bytes));
    }
    let presets: Vec<Document> =
        explore::presets().into_iter().map(|name| explore::preset(name).expect("a valid preset")).collect();
    let (first, whole): (Vec<_>, Vec<_>) = presets.iter().map(times_of_sheet).unzip();
    print_times("first figures", first);
    print_times("tolerances", whole);
    print_times("tune", presets.iter().filter_map(time_of_tune).collect());
    println!("{}", time_line("compare/billing", time_of_table()));
    print_times(
        "attempt",
        PlaygroundGoal::ALL.iter().filter(|goal| goal.is_repair()).flat_map(times_of_attempts).collect(),
    );
}

fn times_of_attempts(goal: &PlaygroundGoal) -> Vec<Duration> {
    let mut attempts = vec![RepairSearch::subject(&goal.first_document().expect("a valid goal"))];
    for card in goal.cards.iter().filter(|card| goal.allows(**card)) {
        for mut document in attempts.clone() {
            let is_on = card.is_on(&document.scenario().expect("a valid scenario"));
            card.switch(&mut document, !is_on).expect("the card fits");
            attempts.push(document);
        }
    }
    let time_of = |document: &Document| {
        let began = ThreadTime::now();
        let mut search = RepairSearch::new(document).expect("a valid scenario");
        while !search.advance(u64::MAX) {}
        std::hint::black_box(search.result());
        began.elapsed()
    };
    attempts.iter().map(time_of).collect()
}

fn time_of_table() -> Duration {
    let document = Document::parse(scenario::story("billing").expect("a story").text).expect("valid TOML");
    let began = ThreadTime::now();
    std::hint::black_box(LockTable::new(&document, LockTable::ROWS, None).expect("a table").column_cells());
    began.elapsed()
}

fn print_times(name: &str, mut times: Vec<Duration>) {
    times.sort_unstable();
    println!("{}", time_line(&format!("{name}/median"), times[times.len() / 2]));
    println!("{}", time_line(&format!("{name}/worst"), times[times.len() - 1]));
}

/// Returns the time until every figure has a first value, and until the sheet is complete.
fn times_of_sheet(document: &Document) -> (Duration, Duration) {
    let began = ThreadTime::now();
    let mut search = ToleranceSearch::new(document).expect("a preset has tolerances");
    while !search.has_first_figures() {
        search.advance(1);
    }
    let first = began.elapsed();
    std::hint::black_box(search.finish());
    (first, began.elapsed())
}

/// Returns `None` for a lock without settings.
fn time_of_tune(document: &Document) -> Option<Duration> {
    let mut goals = Goals::default();
    goals.add_survival("outage=30s").expect("a valid goal");
    let began = ThreadTime::now();
    let mut search = TuneSearch::new(document, &goals).ok()?;
    search.advance(u64::MAX);
    std::hint::black_box(search.result());
    Some(began.elapsed())
}

fn time_of_fix(text: &str) -> Duration {
    let began = ThreadTime::now();
    let mut search = FixSearch::of(&Document::parse(text).expect("valid TOML")).expect("a valid scenario");
    while !search.advance(u64::MAX) {}
    std::hint::black_box(search.result());
    began.elapsed()
}

/// Returns the highest resident memory of this process, if the system provides it.
fn peak_memory() -> Option<usize> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    Some(line.split_whitespace().next()?.parse::<usize>().ok()? * 1_024)
}
