//! Measures `fencepost fix` over all stories and cases: CPU time on one core, and memory.

use std::time::Duration;

use cpu_time::ThreadTime;
use document::Document;
use explore::FixSearch;
use fencepost_tests::benchmarks::{bytes_line, time_line};

/// The allocator of the command line.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() {
    let files = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/cases")).expect("read the folder");
    let files = files.map(|file| file.expect("read the folder").path());
    let cases = files.filter(|file| file.extension().is_some_and(|extension| extension == "toml"));
    let cases = cases.map(|file| std::fs::read_to_string(file).expect("read the case"));
    let mut times: Vec<Duration> = cases.map(|text| time_of_fix(&text)).collect();
    for story in scenario::stories() {
        times.push(time_of_fix(story.text));
    }
    times.sort_unstable();
    println!("{}", time_line("fix/median", times[times.len() / 2]));
    println!("{}", time_line("fix/worst", times[times.len() - 1]));
    if let Some(bytes) = peak_memory() {
        println!("{}", bytes_line("fix/memory", bytes));
    }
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
