//! How often a fault does harm, from its frequency and its lengths.
//!
//! [`HarmfulTimeSearch`] finds the start times of a fault that do harm, for the given lengths. With
//! them, [`HarmfulTime::incidents`] answers at once for any frequency.
//!
//! ```
//! use document::Document;
//! use explore::{Exposure, HarmfulTimeSearch};
//!
//! let document = Document::parse(scenario::story("kafka").ok_or("no such story")?.text)?;
//! let hourly = Exposure { runs_per_day: 24.0, faults_per_day: 10.0, workers: 1, lengths: "9.6s".parse()? };
//! let mut search = HarmfulTimeSearch::for_lengths(&document, "a-pause", None, &hourly.lengths)?;
//! while !search.advance(100) {}
//! assert_eq!(search.result().incidents(&hourly).to_string(), "Once in 2 years per worker.");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod lengths;
mod search;

use kernel::Span;
use scenario::Unsettled;

pub use self::lengths::FaultLengths;
pub use self::search::HarmfulTimeSearch;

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

impl Exposure {
    /// Returns the faults per year and worker that start within some time of each run.
    pub(crate) fn per_year(&self, by_length: &[(Span, Span)]) -> f64 {
        const SECONDS_PER_DAY: f64 = 86_400.0;
        const DAYS_PER_YEAR: f64 = 365.25;
        let seconds = self.lengths.mean_seconds(by_length);
        seconds * self.runs_per_day * self.faults_per_day / SECONDS_PER_DAY * DAYS_PER_YEAR
    }
}

/// Time in which the start of a fault does harm, for several lengths of the fault.
#[derive(Clone, Default, PartialEq, Debug)]
pub struct HarmfulTime {
    /// Lengths in ascending order, each with the harmful time in one run. Shorter faults count as
    /// harmless. Longer ones were not examined.
    pub by_length: Vec<(Span, Span)>,
    /// Number of simulations.
    pub runs: u64,
    /// First and last start.
    pub starts: (Span, Span),
    /// Shortest and longest length that the search covers.
    pub lengths: (Span, Span),
    pub unknown: Option<UnknownStarts>,
    /// True if the outcome of some starts is taken from their neighbors.
    pub is_sampled: bool,
    /// True if the scenario does harm without the fault.
    pub(crate) is_harmful_anyway: bool,
    /// For a scenario without a store: the time in which a start lets two workers work at once.
    pub concurrent: Option<Vec<(Span, Span)>>,
}

/// Reason for which the outcome of some starts is unknown.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum UnknownStarts {
    Unsettled(Unsettled),
    /// The search has ended before it came to them.
    Unexamined,
    /// The document does not allow them.
    Invalid,
}

impl HarmfulTime {
    /// Returns the frequency of harm.
    pub fn incidents(&self, exposure: &Exposure) -> Incidents {
        let lengths = &exposure.lengths;
        let is_simulated = !lengths.vary() && self.by_length.iter().any(|(of, _)| *of == lengths.longest());
        let certainty = if self.is_harmful_anyway {
            Certainty::HarmfulAnyway
        } else if self.concurrent.is_some() {
            Certainty::NotModelled
        } else if self.unknown.is_some() || !self.covers(lengths) {
            Certainty::Incomplete
        } else if self.is_sampled || !is_simulated || lengths.above_last > 0.0 {
            Certainty::Estimated
        } else {
            Certainty::Exact
        };
        Incidents { per_year: exposure.per_year(&self.by_length), workers: exposure.workers, certainty }
    }

    /// Returns the harmful time in one run, as the mean over the lengths.
    pub fn mean_seconds(&self, lengths: &FaultLengths) -> f64 {
        lengths.mean_seconds(&self.by_length)
    }

    pub(crate) fn covers(&self, lengths: &FaultLengths) -> bool {
        lengths.ranges.iter().all(|range| self.lengths.0 <= range.from && range.to <= self.lengths.1)
    }
}

/// Basis of a frequency.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Certainty {
    /// The outcome of every start is proven for the only length.
    Exact,
    /// Some starts or lengths are interpolated, or lie above the last percentile.
    Estimated,
    /// Some outcomes are unknown, so harm can be more frequent.
    Incomplete,
    /// The scenario has no store.
    NotModelled,
    /// The scenario does harm without the fault, so the frequency of the fault does not matter.
    HarmfulAnyway,
}

impl Certainty {
    /// Returns the name that reports use.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Exact => "exact",
            Self::Estimated => "estimated",
            Self::Incomplete => "incomplete",
            Self::NotModelled => "not-modelled",
            Self::HarmfulAnyway => "harmful-anyway",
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
    pub certainty: Certainty,
}

impl Incidents {
    /// Returns the harmful faults per year for all workers.
    pub fn per_year_in_all(&self) -> f64 {
        self.per_year * self.workers as f64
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
        HarmfulTime { by_length, lengths: (Span::ZERO, length("20s")), ..HarmfulTime::default() }
            .incidents(&Exposure { runs_per_day, faults_per_day, workers, lengths })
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
