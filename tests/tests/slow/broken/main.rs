//! Fuzz test with invalid documents: the built-in scenarios, with random changes of their text and
//! their values. No document may cause a panic, and every run must end within its limit of events
//! and within 500 MB.
//!
//! A failure prints its seed and writes the document to a file. To repeat it:
//! `SEED=n cargo test --test broken`. `CASES=50000` runs that many documents,
//! starting with `SEED`.
#![cfg(not(target_arch = "wasm32"))]

mod edits;
mod exercise;
mod limits;
mod values;

use std::alloc::System;
use std::collections::BTreeMap;
use std::env;
use std::io::Write as _;
use std::panic::{self, AssertUnwindSafe, catch_unwind};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;
use std::time::Duration;

use fencepost_tests::sweeps;
use stats_alloc::{INSTRUMENTED_SYSTEM, StatsAlloc};

use crate::edits::MutatedDocument;

#[global_allocator]
static ALLOCATOR: &StatsAlloc<System> = &INSTRUMENTED_SYSTEM;

/// Default number of documents, for CI.
const CASES: u64 = 250;
/// Maximum memory in use at any time.
const BYTES_MAX: usize = 500_000_000;
/// Number of different panics after which the test stops.
const PANICS_MAX: usize = 20;

/// Held by each test, because the panic hook and the count of memory belong to the whole process.
static ALONE: Mutex<()> = Mutex::new(());
/// Seed of the current document.
static CURRENT: AtomicU64 = AtomicU64::new(0);
/// Source location and message of the last panic.
static PANICKED_AT: Mutex<String> = Mutex::new(String::new());

#[test]
fn broken_documents_do_no_harm() {
    let _alone = ALONE.lock();
    let (first, cases) = (number("SEED"), number("CASES"));
    let cases = cases.unwrap_or(if first.is_some() { 1 } else { sweeps::count_of(CASES) });
    let first = first.unwrap_or(0);
    watch_memory();
    panic::set_hook(Box::new(|panic| {
        let at = panic.location().map(ToString::to_string).unwrap_or_default();
        *PANICKED_AT.lock().unwrap_or_else(std::sync::PoisonError::into_inner) = format!("{at}: {panic}");
    }));
    let (mut panics, mut played) = (BTreeMap::new(), 0);
    for seed in first..first + cases {
        CURRENT.store(seed, Ordering::Relaxed);
        let mut mutated = MutatedDocument::new(seed);
        let outcome = catch_unwind(AssertUnwindSafe(|| {
            let document = mutated.document();
            if cases == 1 {
                println!("{}", save(seed, &mutated)); // Before the run, which may end the process.
            }
            document.map_or(0, |document| exercise::exercise(&document, &mut mutated))
        }));
        match outcome {
            Ok(plays) => played += plays,
            Err(_) => {
                let at = PANICKED_AT.lock().unwrap_or_else(std::sync::PoisonError::into_inner).clone();
                let place = at.split(": ").next().unwrap_or_default().to_owned();
                panics.entry(place).or_insert_with(|| format!("SEED={seed}: {at}\n{}", save(seed, &mutated)));
            }
        }
        if panics.len() >= PANICS_MAX {
            break;
        }
    }
    drop(panic::take_hook());
    let told: Vec<String> = panics.into_values().collect();
    assert!(told.is_empty(), "{} different panics:\n{}", told.len(), told.join("\n"));
    println!("{played} runs of {cases} documents");
    assert!(
        cases < sweeps::count_of(CASES) || played > cases / 4,
        "only {played} runs of {cases} documents: most are invalid"
    );
}

/// Writes the document to a file. Returns its path.
fn save(seed: u64, mutated: &MutatedDocument) -> String {
    let path = format!("{}/broken-{seed}.toml", env!("CARGO_TARGET_TMPDIR"));
    match std::fs::write(&path, mutated.text()) {
        Ok(()) => format!("    {path}"),
        Err(error) => format!("    cannot write {path}: {error}\n{}", mutated.text()),
    }
}

fn number(variable: &str) -> Option<u64> {
    let text = env::var(variable).ok()?;
    Some(text.parse().unwrap_or_else(|_| panic!("{variable}={text} is not a number")))
}

/// Ends the process if too much memory is in use, because a run that keeps allocating can't be
/// stopped otherwise.
fn watch_memory() {
    let watch = || loop {
        let stats = INSTRUMENTED_SYSTEM.stats();
        if stats.bytes_allocated.saturating_sub(stats.bytes_deallocated) > BYTES_MAX {
            // The test harness would capture the output of `eprintln!`.
            let seed = CURRENT.load(Ordering::Relaxed);
            let _ = writeln!(std::io::stderr(), "SEED={seed}: more than {BYTES_MAX} bytes in use");
            std::process::exit(1);
        }
        thread::sleep(Duration::from_millis(2));
    };
    let watching = thread::Builder::new().name("memory".to_owned()).spawn(watch);
    assert!(watching.is_ok(), "cannot start the memory watcher");
}
