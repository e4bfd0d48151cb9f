//! Searches over many runs. They take seconds, and run in slices of a few milliseconds on the page's
//! thread.

use crate::measure::measure;
use crate::reactive::State;
use crate::session::{Session, ValidDocument};
use crate::shared::Shared;
use crate::timer::{after, now};

/// Maximum duration of a slice in milliseconds, unless a single simulation takes longer.
const SLICE_MS: f64 = 5.0;

/// Maximum number of inputs of a run for the searches that start by themselves. A slice cannot
/// interrupt a run, and they need hundreds of them.
pub(crate) const INPUTS_MAX: u64 = 20_000;

/// Calls `advance` for some milliseconds, or until it returns true.
pub(crate) fn run_slice(mut advance: impl FnMut() -> bool) -> bool {
    let start = now();
    let mut before = start;
    measure("explore", || {
        loop {
            let is_over = advance();
            let after = now();
            // The next simulation probably takes as long as this one.
            if is_over || after - start + (after - before) > SLICE_MS {
                break is_over;
            }
            before = after;
        }
    })
}

/// Interval between two intermediate results, in milliseconds.
pub(crate) const SHOW_EVERY_MS: f64 = 80.0;

/// A search that the user starts. It ends early if the document changes.
#[derive(Clone, Copy)]
pub(crate) struct UserSearch {
    session: Session,
    /// Number of searches that were started or cancelled. Only the last one continues.
    number: State<u32>,
    /// The document of the running search, and the progress in words.
    running: State<Option<(Shared<ValidDocument>, String)>>,
}

impl UserSearch {
    pub(crate) fn new(session: Session) -> Self {
        Self { session, number: State::new(0), running: State::new(None) }
    }

    /// Starts a search. Each call of `slice` runs a part of it and returns the progress from 0 to 1,
    /// or `None` at the end.
    pub(crate) fn start(self, slice: impl FnMut() -> Option<f64> + 'static) {
        self.cancel();
        self.running.set(Some((self.session.document.get_untracked(), "Searching…".to_owned())));
        self.schedule(self.number.get_untracked(), now(), Box::new(slice));
    }

    pub(crate) fn cancel(self) {
        self.number.update(|number| *number = number.wrapping_add(1));
        self.running.set(None);
    }

    /// Returns the progress of the running search in words.
    pub(crate) fn progress(self) -> Option<String> {
        let (of, progress) = self.running.get()?;
        (of == self.session.document.get()).then_some(progress)
    }

    fn schedule(self, number: u32, started: f64, mut slice: Box<dyn FnMut() -> Option<f64>>) {
        after(0, move || {
            if self.number.is_gone() || self.number.get_untracked() != number {
                return;
            }
            let of = self.running.get_untracked().map(|(of, _)| of);
            let of = of.filter(|of| *of == self.session.document.get_untracked());
            match of.and_then(|of| Some((of, slice()?))) {
                Some((of, progress)) => {
                    self.running.set(Some((of, progress_text(progress, now() - started))));
                    self.schedule(number, started, slice);
                }
                None => self.cancel(),
            }
        });
    }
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

    #[test]
    fn the_remaining_time_follows_from_the_progress() {
        assert_eq!(progress_text(0.5, 900.0), "Searching… 50 %");
        assert_eq!(progress_text(0.25, 2_000.0), "Searching… 25 %, about 6 s left");
        assert_eq!(progress_text(0.001, 5_000.0), "Searching… 0 %");
    }
}
