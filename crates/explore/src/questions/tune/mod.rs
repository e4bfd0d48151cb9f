//! Finds settings that meet goals for the tolerances.
//!
//! `settings` has the ranges and the rules of a product's settings. `family` orders round settings by one
//! duration, with which survival and takeover both grow. `tuner` bisects that duration, and `conflict` finds
//! the `conditions` that leave a search without a result.

pub(crate) mod conditions;
mod conflict;
mod family;
mod goals;
mod search;
mod settings;
mod sheets;
mod trade_off;
mod tuner;

pub use document::product::Snippet;
use document::{Document, ValueChange};
use kernel::Span;

pub use self::conflict::Conflict;
pub(crate) use self::conflict::Reason;
pub use self::goals::Goals;
pub(crate) use self::search::settings_with_runs;
pub use self::search::{TuneSearch, settings_for};
pub use self::settings::{Setting, Settings};
pub use self::trade_off::{TradeOff, TradeOffSearch};
use crate::kit::claim::Claim;
use crate::questions::tolerances::Tolerances;

/// Result of a [`TuneSearch`].
#[derive(Clone, Debug, PartialEq)]
pub struct Tuning {
    /// Data sheet of the current settings.
    pub before: Tolerances,
    /// Settings that meet all goals: round ones that renew as often as now, then the tightest ones. If the current
    /// settings meet the goals, only they, or none if `lint` finds that they stop a holder too late.
    pub proposals: Vec<Proposal>,
    /// `None` if some settings meet all goals.
    pub conflict: Option<Conflict>,
    /// After a conflict, settings that meet the nearest possible goals.
    pub nearest: Vec<Proposal>,
}

/// Values for all [`Settings`] of a configuration.
#[derive(Clone, Debug, PartialEq)]
pub struct Proposal {
    /// Goals that the settings meet.
    pub goals: Goals,
    /// Values in the order of [`Settings::list`].
    pub values: Vec<Span>,
    /// The values as changes of the document.
    pub set: Vec<ValueChange>,
    /// The values as the product takes them.
    pub snippets: Vec<Snippet>,
    /// The document with the values.
    pub document: Document,
    pub tolerances: Tolerances,
}

impl Tuning {
    /// Returns the claims of the current settings and of each proposal.
    pub fn claims(&self) -> Vec<Claim> {
        let proposals = self.proposals.iter().chain(&self.nearest);
        let claims =
            proposals.flat_map(|one| one.tolerances.claims().into_iter().map(|claim| claim.about(&one.set)));
        self.before.claims().into_iter().chain(claims).collect()
    }
}
