//! The data sheet of a configuration: which faults its holder survives, how long a takeover takes, and
//! from which fault its data is at risk.
//!
//! `configuration` takes the lock, the clients and the stores out of a document. `experiment` puts them into
//! a small scenario with one fault. `worst_case` searches the phases and seeds of that scenario, and
//! `bounds` says when the result holds for all of them. `notes` names what the scenario assumes and leaves out.

mod bounds;
mod claims;
mod configuration;
mod expectations;
mod experiment;
mod figure;
mod notes;
mod phases;
mod presets;
mod program;
mod report;
mod schedule;
mod search;
mod steady;
mod surroundings;
mod worst_case;

use document::product::{Evidence, SettingValue};
use document::{Document, Problems};
use kernel::Span;

pub(crate) use self::configuration::Configuration;
pub(crate) use self::expectations::check_tolerances;
pub use self::figure::{Figure, FigureGroup};
pub use self::presets::{preset, presets};
pub use self::search::{Effort, ToleranceSearch};
use crate::Extent;

/// The data sheet of a configuration.
#[derive(Clone, Debug, PartialEq)]
pub struct Tolerances {
    /// The holder's settings, under their names in the product.
    pub settings: Vec<(&'static str, Span)>,
    /// The figures that were asked for, in the order of [`Figure::ALL`].
    pub figures: Vec<Tolerance>,
    /// Load on the lock service without a fault; `None` if the client does not keep the lock.
    pub requests: Option<Requests>,
    /// Assumptions behind the figures, as sentences.
    pub notes: Vec<String>,
    /// Number of simulations.
    pub runs: u64,
    /// The same settings, with their units and limits.
    pub values: Vec<SettingValue>,
    /// Basis of the model of the holder's product.
    pub evidence: Evidence,
}

/// Requests to the lock service in 1,000 s.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Requests {
    pub holder: u64,
    /// Requests of each worker that waits.
    pub candidate: u64,
}

/// One line of a data sheet.
#[derive(Clone, Debug, PartialEq)]
pub struct Tolerance {
    pub figure: Figure,
    pub limit: Limit,
    /// True if the limit holds for all phases and random waits. Otherwise it is the worst of the runs
    /// that were sampled.
    pub proven: bool,
    /// False while the search can still find a worse run.
    pub is_final: bool,
    /// Shortest takeover that was sampled; `None` for other figures.
    pub shortest: Option<Span>,
    /// Run that shows the limit: the fault is just beyond it, or the time is the longest that was sampled.
    pub run: Option<Document>,
    /// Size of the fault in that run, or the time that it shows.
    pub shown: Option<Extent>,
    /// Key of the holder whose value decides the limit, and is a default of the model instead of the product.
    pub assumes: Option<&'static str>,
}

/// Value of a figure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    /// The search has not come to this figure.
    Pending,
    /// The configuration has no such figure, for example a failover without a leader.
    NotApplicable,
    /// A run had too many events.
    Unknown,
    /// The limit.
    At(Extent),
    /// No limit was found up to this value.
    Beyond(Extent),
}

impl Tolerances {
    /// Computes the whole sheet.
    ///
    /// # Errors
    /// See [`ToleranceSearch::new`].
    pub fn of(document: &Document) -> Result<Self, Problems> {
        Ok(ToleranceSearch::new(document)?.finish())
    }

    /// Returns a figure; `None` if it was not asked for.
    pub fn get(&self, figure: Figure) -> Option<&Tolerance> {
        self.figures.iter().find(|tolerance| tolerance.figure == figure)
    }

    /// Returns the limit of a figure; `None` if none was found, or if it is not a time.
    pub fn time(&self, figure: Figure) -> Option<Span> {
        self.get(figure)?.time()
    }
}

impl Tolerance {
    /// Returns the limit; `None` if none was found, or if it is not a time.
    pub fn time(&self) -> Option<Span> {
        if let Limit::At(Extent::Time(time)) = self.limit { Some(time) } else { None }
    }

    /// Returns true if this is a risk, and data is damaged even without its fault.
    pub(super) fn needs_no_fault(&self) -> bool {
        let nothing = [Extent::Time(Span::ZERO), Extent::Ppm(0)].map(Limit::At);
        self.figure.group() == FigureGroup::Risk && nothing.contains(&self.limit)
    }

    /// Returns true if the figure is as good as `wanted`: at most that for a takeover or an overlap, and
    /// at least that for the others. A figure without a value meets nothing.
    pub fn meets(&self, wanted: Extent) -> bool {
        match (self.limit, self.figure.is_waiting_time()) {
            (Limit::At(limit), true) => limit <= wanted,
            // These limits are the smallest faults that do damage.
            (Limit::At(limit), false) if self.figure.group() == FigureGroup::Risk => limit > wanted,
            (Limit::At(limit) | Limit::Beyond(limit), false) => limit >= wanted,
            (Limit::Beyond(_), true) | (Limit::Pending | Limit::NotApplicable | Limit::Unknown, _) => false,
        }
    }
}
