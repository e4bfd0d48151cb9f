//! The result of a cell, which the tables of remedies and of locks share.

use scenario::{Availability, Data, Judged};

use super::outcome::Failure;
use super::violation::Harm;

/// The result of one system under one kind of fault. Of two marks, a cell has the greater one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Mark {
    /// The search is complete, and has found none of the others.
    NoneFound,
    /// No damage, but a holder loses its lock. Only the scenario's own faults get this mark, because a paused holder should
    /// lose its lock.
    LostLock,
    /// No damage, but nobody gets the lock again, or only after the `takeover_goal`.
    StuckLock,
    /// No damage, but the job is not done.
    NotDone,
    /// No damage, but two workers have the lock: the service has lost a grant, or no store would stop either.
    GrantedTwice,
    /// The cell was not tried, its budget has run out, or a run has not settled.
    Unknown,
    /// Data is damaged, or two workers work at once and no store can notice it.
    Damage,
}

impl Mark {
    pub(crate) const ALL: [Self; 7] = [
        Self::NoneFound,
        Self::LostLock,
        Self::StuckLock,
        Self::NotDone,
        Self::GrantedTwice,
        Self::Unknown,
        Self::Damage,
    ];

    pub(crate) const fn of_failure(failure: Failure) -> Self {
        match failure {
            Failure::Damage => Self::Damage,
            Failure::NoProgress => Self::NotDone,
            Failure::Stuck => Self::StuckLock,
            Failure::Lost => Self::LostLock,
        }
    }

    /// Returns true if the cells of a row show no damage, and one of them is unknown.
    pub fn leave_damage_open(row: impl IntoIterator<Item = Self>) -> bool {
        row.into_iter().max() == Some(Self::Unknown)
    }

    pub(crate) const fn stops_work(self) -> bool {
        matches!(self, Self::StuckLock | Self::NotDone)
    }

    /// Returns true for a mark that is about the data, and after which a search still looks for work that stops.
    pub(crate) const fn can_hide_work(self) -> bool {
        matches!(self, Self::GrantedTwice | Self::Unknown)
    }

    /// Returns the failure for which the catalogue has remedies.
    pub(crate) fn failure(self) -> Option<Failure> {
        Failure::ALL.into_iter().find(|failure| Self::of_failure(*failure) == self)
    }

    /// Returns the mark for the worst run of a column, and for the `data` of all its runs.
    pub(crate) fn of_data(harm: Harm, is_at_risk: bool, data: Data) -> Self {
        if harm >= Harm::Unjudged {
            Self::Damage
        } else if data == Data::Open {
            Self::Unknown
        } else if harm != Harm::None || is_at_risk {
            Self::GrantedTwice
        } else {
            Self::NoneFound
        }
    }

    /// Returns the mark for work that stops. A wait that ends counts only if `has_goal`, because the default of
    /// `takeover_goal` can be shorter than the lease.
    pub(crate) fn of_work(availability: Availability, is_endless: bool, has_goal: bool) -> Self {
        match availability {
            Availability::NoProgress => Self::NotDone,
            Availability::Stuck if is_endless || has_goal => Self::StuckLock,
            Availability::Stuck | Availability::Lost | Availability::Ok => Self::NoneFound,
        }
    }

    /// Returns the mark of a single run without damage.
    pub(crate) fn of_undamaged(run: &Judged) -> Self {
        if run.verdict.lost_acks > 0 {
            return Self::GrantedTwice;
        }
        Self::of_work(run.assessment.availability, run.ends_idle, false)
    }
}
