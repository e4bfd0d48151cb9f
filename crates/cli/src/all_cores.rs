//! Runs searches on all cores, with progress on a terminal, until they are over or the user presses
//! Ctrl-C. Searches do not depend on each other, so the result is the same on every machine.

use std::io::{self, IsTerminal as _, Write as _};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{LazyLock, Mutex, Once};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use explore::Search;
use scenario::cancel;

/// Time before the first report of progress. A search that is over before reports nothing.
const PROGRESS_AFTER: Duration = Duration::from_secs(1);
/// Interval of these reports, and of the checks for a signal.
const POLL_EVERY: Duration = Duration::from_millis(200);

/// Set by Ctrl-C and SIGTERM.
static INTERRUPTED: AtomicBool = AtomicBool::new(false);
/// Number of simulations in all rounds.
static RUNS: AtomicU64 = AtomicU64::new(0);

/// Runs independent parts of a search until all are over, or until Ctrl-C or SIGTERM. Returns whether
/// they are over.
///
/// A search with several rounds calls this once for each. After a signal, every call returns false.
pub(crate) fn finish<'s>(parts: impl IntoIterator<Item = &'s mut dyn Search>) -> Result<bool> {
    #[expect(clippy::disallowed_methods, reason = "the progress report is not part of a simulation")]
    static STARTED: LazyLock<Result<Instant, ctrlc::Error>> =
        LazyLock::new(|| ctrlc::set_handler(|| INTERRUPTED.store(true, Relaxed)).map(|()| Instant::now()));
    static REPORTED: Once = Once::new();
    let started = *STARTED.as_ref().context("cannot wait for Ctrl-C")?;
    let parts: Vec<_> = parts.into_iter().collect();
    let count = parts.len();
    let parts = Mutex::new(parts.into_iter());
    let next = || parts.lock().ok()?.next();
    let (finished, reports) = mpsc::channel();
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, usize::from).min(count) {
            let (finished, next) = (finished.clone(), &next);
            scope.spawn(move || {
                while let Some(part) = next() {
                    let mut is_over = false;
                    while !is_over && !INTERRUPTED.load(Relaxed) {
                        is_over = cancel::catch(|| part.advance(1)).unwrap_or(true);
                        RUNS.fetch_add(1, Relaxed);
                    }
                    // The receiver lives as long as all threads.
                    let _ = finished.send(());
                }
            });
        }
        drop(finished);
        supervise(&reports, count, started);
    });
    cancel::set(false);
    let is_over = !INTERRUPTED.load(Relaxed);
    if !is_over {
        REPORTED.call_once(|| eprintln!("interrupted: the result is incomplete"));
    }
    Ok(is_over)
}

/// Returns true if Ctrl-C or SIGTERM has ended a search.
pub(crate) fn is_interrupted() -> bool {
    INTERRUPTED.load(Relaxed)
}

/// Runs one round of a search. Returns false if it has no parts, or after a signal.
pub(crate) fn finish_round(parts: Vec<&mut dyn Search>) -> Result<bool> {
    Ok(!parts.is_empty() && finish(parts)?)
}

/// Waits for the end of all parts, and shows the progress on a terminal. After a signal, cancels the
/// simulations that do not end soon.
fn supervise(reports: &mpsc::Receiver<()>, count: usize, started: Instant) {
    let (mut done, mut is_shown) = (0, false);
    loop {
        if started.elapsed() >= PROGRESS_AFTER && io::stderr().is_terminal() {
            let parts = if count > 1 { format!(", {done} of {count} parts done") } else { String::new() };
            eprint!("\r{} runs{parts}", RUNS.load(Relaxed));
            is_shown = true;
        }
        match reports.recv_timeout(POLL_EVERY) {
            Ok(()) => done += 1,
            Err(RecvTimeoutError::Disconnected) => break,
            Err(RecvTimeoutError::Timeout) => cancel::set(INTERRUPTED.load(Relaxed)),
        }
    }
    if is_shown {
        eprint!("\r\x1b[K");
        let _ = io::stderr().flush();
    }
}
