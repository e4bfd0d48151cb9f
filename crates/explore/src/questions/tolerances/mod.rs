//! The data sheet of a configuration: which faults its holder survives, how long a takeover takes, and
//! from which fault its data is at risk.
//!
//! `configuration` finds the lock, the clients and the stores of a document. `edits` reduces the document to a small
//! scenario with one fault, and `experiment` runs it. `worst_case` searches its phases and seeds, and `bounds` says
//! when the result holds for all of them. `argued` lists the keys with which it then holds for the document as well.
//! With other keys, `own_runs` also puts the fault into the document and its `variants`.
//!
//! The risks have no small scenario: `risk_search` sweeps the document's own `jobs` with the faults of the table of locks.
//! A `sheet` keeps all that is known about one document, so that no figure is searched twice.

mod argued;
mod bounds;
mod claims;
mod configuration;
mod edits;
mod experiment;
mod figure;
mod jobs;
mod own_runs;
mod phases;
mod risk;
mod risk_search;
mod schedule;
mod search;
mod sheet;
mod steady;
mod times;
mod timing;
mod variants;
mod worst_case;

use std::sync::Arc;

use document::model::Client;
use document::product::{Evidence, SettingValue};
use document::{Document, Problems};
use kernel::Span;
use scenario::link::Link;

pub(crate) use self::configuration::Configuration;
pub(crate) use self::experiment::FAILOVER;
pub use self::figure::{Figure, FigureGroup};
pub use self::search::ToleranceSearch;
pub(crate) use self::sheet::Sheet;
use crate::kit::claim::{Claim, Extent};

/// Thoroughness of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effort {
    /// Only the first faults: about 25 simulations for each figure.
    Quick,
    /// Also every start, many seeds and phases, and the user's own programs.
    Full,
}

/// The data sheet of a configuration.
#[derive(Clone, Debug, PartialEq)]
pub struct Tolerances {
    /// The figures that were asked for, in the order of [`Figure::ALL`].
    pub figures: Vec<Tolerance>,
    /// Load on the lock service without a fault; `None` if the client does not keep the lock.
    pub requests: Option<Requests>,
    /// Number of simulations.
    pub runs: u64,
    /// The holder's settings, with their units and limits.
    pub values: Vec<SettingValue>,
    /// Basis of the model of the holder's product.
    pub evidence: Evidence,
    /// `None` without a value for [`Figure::Overlap`].
    pub margin: Option<Margin>,
    pub(crate) configuration: Arc<Configuration>,
    pub(crate) without_fault: Option<WithoutFault>,
}

/// Harm that needs no fault, and makes all figures of a sheet doubtful.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WithoutFault {
    /// Both workers hold the lock at once.
    NotExclusive,
    /// The holder loses the lock.
    NotKept,
    /// Data is at risk only with other starts of the workers, or with more items.
    UnsafeVariant,
}

/// Least time from the stop of a holder that is cut off to the takeover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Margin {
    /// Zero if two workers can act at once.
    pub time: Span,
    /// Share of the lease in parts per million, without a lock-delay. The margin covers that much drift.
    pub ppm: u32,
}

impl Margin {
    /// Returns the margin that the settings leave, but at most the shortest `idle` time that a run has shown.
    fn of(client: &Client<'_>, idle: Span) -> Self {
        let (stop, lease) = (client.stops_after().unwrap_or(client.free_after), client.expires_after);
        let before = |end: Span| end.saturating_sub(stop).min(idle);
        let per_mille = before(lease).as_micros() * 1_000 / lease.as_micros().max(1);
        Self { time: before(client.free_after), ppm: per_mille as u32 * 1_000 }
    }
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
    /// `None` without a value, and for a takeover or an overlap without an end.
    pub(crate) claim: Option<Claim>,
    /// True if the limit is unknown because the scenario of a run was invalid.
    pub(crate) is_invalid: bool,
    /// Time after which the holder sends a write again, if a pause that this risk calls harmless can be longer.
    pub(crate) repeats_after: Option<Span>,
}

/// Value of a figure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    /// The search has not come to this figure.
    Pending,
    /// The configuration has no such figure, for example a failover without a leader.
    NotApplicable,
    /// A run had too many events, or its scenario was invalid.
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

    /// Returns a claim for each figure that has a limit.
    pub fn claims(&self) -> Vec<Claim> {
        self.figures.iter().filter_map(|tolerance| tolerance.claim.clone()).collect()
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
    pub(crate) fn needs_no_fault(&self) -> bool {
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

    /// Returns the link that opens the [run](Tolerance::run): the part of the page's address from `#` on.
    pub fn link(&self) -> Option<String> {
        Some(format!("#{}", Link::to_whole(self.run.as_ref()?).fragment()))
    }
}
