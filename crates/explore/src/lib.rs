//! Answers about every run of a scenario, instead of the one that its document describes.
//!
//! A [`Strip`] has the outcome for every value of one duration, such as the start of a pause. Few
//! runs are necessary for it: [`kernel::observe`] finds the range of values for which a run makes
//! the same decisions, and the next run continues outside that range.
//!
//! Nothing here uses threads or real time. Searches advance in small steps, so that a page can show
//! their progress, and programs can distribute their pieces.
//!
//! ```
//! use document::Document;
//! use explore::{Outcome, Strip, Vary};
//!
//! let mut document = Document::parse(scenario::story("billing").ok_or("no such story")?.text)?;
//! document.set("store.billing.kind", "unfenced")?;
//! let vary: Vary = "fault.a-pause.at=0s..10s".parse()?;
//! let strip = Strip::of(&document, &vary)?;
//! assert_eq!(strip.share(Outcome::Unknown), 0.0);
//! assert!(strip.intervals().iter().any(|interval| interval.outcome == Outcome::Harm));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod common_faults;
mod conclusion;
mod counterexample;
mod fault_choice;
mod fixes;
mod incidents;
mod lengths;
mod longest_safe;
mod odds;
mod outcome;
mod promise;
pub mod report;
mod safety;
mod search;
mod sentence;
mod shortest;
mod snapshots;
mod strip;
mod timed_fault;
mod tolerances;
mod trial;
mod tune;
mod vary;

pub use common_faults::{CommonFault, IdleSkew, Placement, SkewOffer, add_common_fault, idle_skew};
pub use conclusion::{LongerRun, conclude, examined, with_safety};
pub use counterexample::{
    Bounds, Counterexample, CounterexampleSearch, Coverage, Disruption, SearchEnd, SearchResult, SearchScope,
};
pub use fixes::{Cost, FailedRun, Failure, Fix, FixSearch, Fixes, Shares};
pub use incidents::{Certainty, Exposure, HarmfulTime, HarmfulTimeSearch, Incidents};
pub use lengths::FaultLengths;
pub use longest_safe::{ExaminedLength, HarmfulFault, LongestSafe, LongestSafeSearch};
pub use odds::{Odds, OddsSearch};
pub use outcome::Outcome;
pub use promise::check_expectations;
pub use safety::{HolderFault, Safety, SafetySearch};
pub use search::{STEPS_MAX, Search};
pub use strip::{Interval, Strip, StripSearch};
pub use tolerances::{
    Effort, Extent, Figure, FigureGroup, Limit, Requests, Tolerance, ToleranceSearch, Tolerances, preset,
    presets,
};
pub use tune::{
    Goals, Proposal, Setting, Settings, Snippet, TradeOff, TradeOffSearch, TuneSearch, Tuning, settings_for,
};
pub use vary::Vary;

/// Tests the example in the README.
#[cfg(doctest)]
#[doc = include_str!("../README.md")]
struct Readme;
