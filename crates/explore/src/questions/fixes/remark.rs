//! What a search for fixes says about the scenario as written, apart from its failures.

use super::FixColumn;
use super::goal::Subject;
use crate::kit::cell::FixCell;
use crate::kit::covered::Covered;
use crate::kit::new_fault::NewFault;
use crate::kit::own_retry::OwnRetry;
use crate::kit::violation::Harm;

#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Remark {
    /// A [likely mistake](scenario::why::flaw) in the document itself.
    Flaw(String),
    Harmless(Box<Harmless>),
}

/// The limits of the result that a scenario has no failure of its own.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Harmless {
    /// True if the scenario's own crash causes only the takeover for which the lock is designed.
    pub(crate) is_by_design: bool,
    /// The other faults that were tried.
    pub(crate) covered: Option<Covered>,
    pub(crate) own_retry: Option<OwnRetry>,
    /// A fault after which the lock service loses a grant.
    pub(crate) lost_grant: Option<NewFault>,
}

impl Remark {
    /// `row` is the first one of the table, or empty if one of its runs is repaired.
    pub(super) fn harmless(subject: &Subject, row: &[(FixColumn, &FixCell)]) -> Self {
        let runs = || row.iter().filter_map(|(_, cell)| cell.added.as_ref());
        Self::Harmless(Box::new(Harmless {
            is_by_design: subject.is_by_design,
            covered: Covered::together(row.iter().filter_map(|(_, cell)| cell.covered.as_ref())),
            own_retry: runs().find(|hit| hit.only_repeats_write()).map(OwnRetry::of),
            lost_grant: runs().find(|hit| hit.harm == Harm::LostGrant).map(|hit| hit.fault.clone()),
        }))
    }
}
