//! How often a fault does harm, from its frequency and its lengths.
//!
//! [`HarmfulTimeSearch`] finds the start times of a fault that do harm, for several lengths. With
//! them, [`HarmfulTime::incidents`] answers at once for other frequencies and lengths.
//!
//! ```
//! use document::Document;
//! use explore::{Exposure, HarmfulTimeSearch};
//!
//! let document = Document::parse(scenario::story("redis").ok_or("no such story")?.text)?;
//! let mut search = HarmfulTimeSearch::new(&document, "a-pause")?;
//! while !search.advance(100) {}
//!
//! let lengths = "p50 20 ms, p99 800 ms, p99.9 12 s".parse()?;
//! let nightly = Exposure { runs_per_day: 1.0, faults_per_day: 10.0, workers: 500, lengths };
//! let incidents = search.result().incidents(&nightly);
//! assert_eq!(incidents.to_string(), "Once in 3,200 years per worker, once in 6 years for all 500.");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

use std::fmt;

use document::text::{capitalised, count};
use document::{Document, Problems};
use kernel::Span;

use crate::lengths::{FaultLengths, LengthRange};
use crate::timed_fault::{TimedFault, span};
use crate::{LongestSafeSearch, Outcome, StripSearch};

/// Number of faults and of runs.
#[derive(Clone, PartialEq, Debug)]
pub struct Exposure {
    /// Runs of the scenario's job, for each worker.
    pub runs_per_day: f64,
    /// Faults of each worker, at any time of the day.
    pub faults_per_day: f64,
    /// Number of workers with such a job.
    pub workers: u64,
    pub lengths: FaultLengths,
}

/// Time in which the start of a fault does harm, for several lengths of the fault.
#[derive(Clone, PartialEq, Debug)]
pub struct HarmfulTime {
    /// Lengths in ascending order, each with the harmful time in one run. Shorter faults do no harm.
    /// Longer ones were not examined.
    pub by_length: Vec<(Span, Span)>,
    /// Number of simulations.
    pub runs: u64,
}

impl HarmfulTime {
    /// Returns the frequency of harm.
    pub fn incidents(&self, exposure: &Exposure) -> Incidents {
        const SECONDS_PER_DAY: f64 = 86_400.0;
        const DAYS_PER_YEAR: f64 = 365.25;
        let harmful_seconds: f64 =
            exposure.lengths.0.iter().map(|range| range.share * self.mean_seconds(range)).sum();
        let per_day = harmful_seconds * exposure.runs_per_day * exposure.faults_per_day / SECONDS_PER_DAY;
        Incidents { per_year: per_day * DAYS_PER_YEAR, workers: exposure.workers }
    }

    /// Returns the mean harmful time in seconds over a range of lengths.
    fn mean_seconds(&self, range: &LengthRange) -> f64 {
        const SAMPLES: u64 = 1_000;
        let width = range.to.as_micros() - range.from.as_micros();
        let sample = |sample| range.from.as_micros() + width * (2 * sample + 1) / (2 * SAMPLES);
        (0..SAMPLES).map(|index| self.seconds(sample(index))).sum::<f64>() / SAMPLES as f64
    }

    /// Returns the harmful time in seconds for a length in microseconds, interpolated between the
    /// examined lengths.
    fn seconds(&self, length: u64) -> f64 {
        let point = |(length, harmful): &(Span, Span)| (length.as_micros(), harmful.as_micros() as f64 / 1e6);
        let next = self.by_length.partition_point(|(examined, _)| examined.as_micros() < length);
        let before = next.checked_sub(1).and_then(|before| self.by_length.get(before)).map(point);
        match (before, self.by_length.get(next).map(point)) {
            (Some((start, from)), Some((end, to))) => {
                from + (to - from) * (length - start) as f64 / (end - start) as f64
            }
            (None, Some((shortest, harmful))) if shortest == length => harmful,
            (None, _) => 0.0,
            (Some((_, longest)), None) => longest,
        }
    }
}

/// Frequency of harm.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Incidents {
    /// Harmful faults per year for one worker.
    pub per_year: f64,
    /// Number of workers.
    pub workers: u64,
}

impl Incidents {
    /// Returns the harmful faults per year for all workers.
    pub fn per_year_in_all(&self) -> f64 {
        self.per_year * self.workers as f64
    }
}

impl fmt::Display for Incidents {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.per_year == 0.0 {
            return f.write_str("Never.");
        }
        write!(f, "{} per worker", capitalised(&frequency(self.per_year)))?;
        if self.workers > 1 {
            write!(f, ", {} for all {}", frequency(self.per_year_in_all()), count(self.workers))?;
        }
        f.write_str(".")
    }
}

/// Describes a frequency: "once in 390 years", "5 times a day".
fn frequency(per_year: f64) -> String {
    const DAYS: f64 = 365.25;
    let rounded = |number: f64| count(two_digits(number));
    match per_year {
        ..0.67 => format!("once in {} years", rounded(1.0 / per_year)),
        ..1.5 => "once a year".to_owned(),
        ..DAYS => format!("{} times a year", rounded(per_year)),
        _ if per_year < 1.5 * DAYS => "once a day".to_owned(),
        _ => format!("{} times a day", rounded(per_year / DAYS)),
    }
}

/// Rounds to two significant digits.
fn two_digits(number: f64) -> u64 {
    let whole = number.round() as u64;
    let unit = 10_u64.pow(whole.checked_ilog10().unwrap_or(0).saturating_sub(1));
    (whole + unit / 2) / unit * unit
}

/// Search for the [`HarmfulTime`] of a fault, which can be interrupted at any time.
#[derive(Clone, Debug)]
pub struct HarmfulTimeSearch {
    fault: TimedFault,
    shortest: LongestSafeSearch,
    /// Searches for several harmful lengths, once the shortest one is known.
    lengths: Option<Vec<(Span, StripSearch)>>,
}

impl HarmfulTimeSearch {
    /// Number of lengths to examine.
    const LENGTHS: u64 = 5;

    /// Starts a search for a fault of the document. Examines lengths up to half of the simulated
    /// time, or up to that of the document if it is longer.
    ///
    /// # Errors
    /// As in [`LongestSafeSearch::new`].
    pub fn new(document: &Document, fault: &str) -> Result<Self, Problems> {
        let shortest = LongestSafeSearch::new(document, fault)?;
        Ok(Self { fault: TimedFault::new(document, fault)?, shortest, lengths: None })
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        let Some(lengths) = &mut self.lengths else {
            if self.shortest.advance(runs) {
                self.lengths = Some(self.harmful_lengths());
            }
            return false;
        };
        if let Some((_, search)) = lengths.iter_mut().find(|(_, search)| !search.is_over()) {
            search.advance(runs);
        }
        lengths.iter().all(|(_, search)| search.is_over())
    }

    /// Returns the finished part of the search, from 0 to 1.
    pub fn progress(&self) -> f64 {
        let Some(lengths) = &self.lengths else {
            // The number of lengths that this search examines is not known before.
            return 0.5 * (1.0 - 1.0 / (1.0 + self.shortest.result().runs as f64 / 1_000.0));
        };
        let known = lengths.iter().map(|(_, search)| 1.0 - search.strip().share(Outcome::Unknown));
        0.5 + 0.5 * known.sum::<f64>() / lengths.len().max(1) as f64
    }

    /// Returns the intermediate or final result.
    pub fn result(&self) -> HarmfulTime {
        let (mut by_length, mut runs) = (Vec::new(), self.shortest.result().runs);
        for (length, search) in self.lengths.iter().flatten() {
            let strip = search.strip();
            let harmful = strip.intervals().iter().filter(|interval| interval.outcome == Outcome::Harm);
            by_length.push((*length, span(harmful.map(|interval| interval.count()).sum())));
            runs += strip.runs;
        }
        HarmfulTime { by_length, runs }
    }

    /// Returns searches for the shortest harmful length, the longest one, and some between them.
    fn harmful_lengths(&self) -> Vec<(Span, StripSearch)> {
        let Some(harmful) = self.shortest.result().harmful else { return Vec::new() };
        let first = harmful.length.as_micros() / kernel::STEP_MICROS;
        let last = self.fault.length.max(self.fault.duration / 2).max(first);
        let mut lengths: Vec<u64> =
            (0..Self::LENGTHS).map(|part| first + (last - first) * part / (Self::LENGTHS - 1)).collect();
        lengths.dedup();
        let search = |length| {
            let document = self.fault.with_length(length).ok()?;
            Some((span(length), StripSearch::new(&document, &self.fault.starts()).ok()?))
        };
        lengths.into_iter().filter_map(search).collect()
    }
}

#[cfg(test)]
mod tests {
    use document::Dur;

    use super::*;

    fn incidents(harmful: &str, exposure: (f64, f64, u64, &str)) -> Incidents {
        let length = |text: &str| text.parse::<Dur>().unwrap().0;
        let by_length = vec![(length("10s"), length(harmful)), (length("20s"), length(harmful))];
        let (runs_per_day, faults_per_day, workers, lengths) = exposure;
        let lengths = lengths.parse().unwrap();
        HarmfulTime { by_length, runs: 0 }.incidents(&Exposure {
            runs_per_day,
            faults_per_day,
            workers,
            lengths,
        })
    }

    #[test]
    fn a_nightly_job_is_hit_rarely_and_a_fleet_every_day() {
        // 0.6 harmful seconds: once in 144,000 days.
        let nightly = incidents("600ms", (1.0, 1.0, 1, "15s"));
        assert_eq!(nightly.to_string(), "Once in 390 years per worker.");
        // A run of 60 s that repeats all day.
        let fleet = incidents("600ms", (1_440.0, 1.0, 500, "15s"));
        assert_eq!(fleet.to_string(), "4 times a year per worker, 5 times a day for all 500.");
    }

    #[test]
    fn only_lengths_that_do_harm_count() {
        let per_year = |lengths| incidents("1s", (86_400.0, 1.0, 1, lengths)).per_year / 365.25;
        let near = |value: f64, expected: f64| assert!((value - expected).abs() < 0.001, "{value}");
        near(per_year("9.999s"), 0.0);
        near(per_year("10s"), 1.0);
        near(per_year("1m"), 1.0);
        near(per_year("0s..20s"), 0.5);
        near(per_year("p50 5 s, p90 15 s"), 0.1 + 0.4 * 0.5);
        near(per_year("p100 20s"), 0.5);
    }
}
