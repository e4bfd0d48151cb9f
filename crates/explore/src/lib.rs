//! Answers about every run of a scenario, instead of the one that its document describes.
//!
//! A [`Strip`] has the outcome for every value of one duration, such as the start of a pause. Few
//! runs are necessary for it: [`kernel::observe`] finds the range of values for which a run makes
//! the same decisions, and the next run continues outside that range.
//!
//! Every search returns [`Claim`]s. `kit` has the parts that searches share, `questions` the searches, and `wording`
//! their English and JSON.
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

mod kit;
mod questions;
mod wording;

pub use kit::added_fault::HarmfulFault;
pub use kit::added_fault::HolderFault;
pub use kit::cell::FixCell;
pub use kit::claim::{
    AddedFault, Basis, Claim, Condition, Extent, LeftOut, Scope, Statement, Varied, Witness,
};
pub use kit::failed_run::{FailedRun, Origin};
pub use kit::mark::Mark;
pub use kit::outcome::{Failure, Outcome};
pub use kit::search::{STEPS_MAX, Search};
pub use kit::strip::{Interval, Strip, StripSearch};
pub use kit::vary::Vary;
pub use questions::bands::{BandSearch, starts_after_checks};
pub use questions::common_faults::{
    CommonFault, Continued, DropLane, Dropped, FaultDrop, FaultOffer, IdleSkew, PickedFault, Placement,
    Refusal, add_common_fault, fault_offer, idle_skew, pause_at_line,
};
pub use questions::counterexample::Coverage;
pub use questions::counterexample::SearchScope;
pub use questions::counterexample::{
    Bounds, Counterexample, CounterexampleSearch, SearchAnswer, SearchEnd, SearchOptions, SearchResult,
};
pub use questions::fixes::Cost;
pub use questions::fixes::Shares;
pub use questions::fixes::{Fix, FixSearch, FixTable, FixTableRow, Fixes, Purpose};
pub use questions::incidents::UnknownStarts;
pub use questions::incidents::{
    Certainty, Exposure, FaultLengths, HarmfulTime, HarmfulTimeSearch, Incidents,
};
pub use questions::locks::LockSetup;
pub use questions::locks::{Cell, CellSearch, LockFault, LockReport, LockRow, LockTable, Obstacle};
pub use questions::longer_run::LongerRun;
pub use questions::longest_safe::ExaminedLength;
pub use questions::longest_safe::OtherPoint;
pub use questions::longest_safe::{LongestSafe, LongestSafeSearch};
pub use questions::odds::{Odds, OddsSearch};
pub use questions::other_faults::{BreakingRun, OtherFaultSearch};
pub use questions::placed_fault::with_placed_fault;
pub use questions::playground::{
    AttackRows, Attempt, AttemptOutcome, PLAYGROUND, PlaygroundGoal, RepairCard, RepairSearch,
    UnneededCardSearch,
};
pub use questions::presets::{preset, presets};
pub use questions::safety::{Safety, SafetySearch};
pub use questions::safety_example::SafetyExample;
pub use questions::system::FixColumn;
pub use questions::tolerances::{
    Effort, Figure, FigureGroup, Limit, Margin, Requests, Tolerance, ToleranceSearch, Tolerances,
};
pub use questions::tune::{
    Conflict, Goals, Proposal, Setting, Settings, Snippet, TradeOff, TradeOffSearch, TuneSearch, Tuning,
    settings_for,
};
pub use wording::bands::describe_band;
pub use wording::conclusion::{conclude, examined, final_headline, with_safety};
pub use wording::expectations::check_expectations;
pub use wording::instruction::fault_instructions;
pub use wording::marks::CellText;
pub use wording::remedy_lines::RemedyLines;
pub use wording::report;

/// Tests the example in the README.
#[cfg(doctest)]
#[doc = include_str!("../README.md")]
struct Readme;
