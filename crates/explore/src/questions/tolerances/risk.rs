//! The smallest fault of one kind that is known to damage data, as a line of a data sheet and as a claim.

use std::sync::Arc;

use document::Document;
use document::model::TimeoutAction;
use kernel::Span;

use super::{Configuration, Figure, Limit, Tolerance};
use crate::kit::claim::{AddedFault, Basis, Claim, Extent, LeftOut, Scope, Statement, Varied, Witness};
use crate::kit::outcome::Failure;
use crate::kit::timed_fault::span;

/// Unit of the size of a drift. Other sizes are milliseconds.
pub(super) const DRIFT_PPM: u64 = 1_000;
const DRIFT_MAX: u64 = 10_000_000 / DRIFT_PPM;
/// Simulations after which a risk has a first value.
pub(super) const FIRST_RUNS: u64 = 25;

#[derive(Debug)]
pub(super) struct Risk {
    pub(super) figure: Figure,
    configuration: Arc<Configuration>,
    pub(super) runs: u64,
    /// Size of the smallest fault that does damage, and its run.
    pub(super) found: Option<(u64, Document)>,
    /// Least time for which a drift has lasted.
    pub(super) drift_length: Option<Span>,
    pub(super) is_final: bool,
    /// True if a sweep of the table's faults was not complete, or if one of its runs has not settled.
    pub(super) is_open: bool,
    pub(super) is_invalid: bool,
}

impl Risk {
    pub(super) const fn new(figure: Figure, configuration: Arc<Configuration>) -> Self {
        Self {
            figure,
            configuration,
            runs: 0,
            found: None,
            drift_length: None,
            is_final: false,
            is_open: false,
            is_invalid: false,
        }
    }

    /// Returns the fraction of the work that is done, in hundredths.
    pub(super) const fn percent(&self) -> u64 {
        if self.is_final { 100 } else { 95 * self.runs / (self.runs + 200) }
    }

    /// Returns the size up to which a sheet says that there is no risk.
    pub(super) fn size_max(&self) -> u64 {
        match self.figure {
            Figure::RiskDrift => DRIFT_MAX,
            Figure::RiskPause => self.configuration.pause_max(),
            _ => self.configuration.outage_max(),
        }
    }

    fn extent(&self, size: u64) -> Extent {
        match self.figure {
            Figure::RiskDrift => Extent::Ppm((size * DRIFT_PPM) as u32),
            _ => Extent::Time(span(size)),
        }
    }

    pub(super) fn limit(&self) -> Limit {
        match &self.found {
            Some((size, _)) => Limit::At(self.extent(*size)),
            None if !self.is_final && self.runs < FIRST_RUNS => Limit::Pending,
            None if self.is_final && (self.is_open || self.is_invalid) => Limit::Unknown,
            None => Limit::Beyond(self.extent(self.size_max())),
        }
    }

    /// Returns the intermediate or final result.
    pub(super) fn result(&self) -> Tolerance {
        let (limit, (size, run)) = (self.limit(), self.found.clone().unzip());
        let witness = run.clone().map(|run| Witness::Document(Box::new(run)));
        Tolerance {
            figure: self.figure,
            limit,
            proven: false,
            is_final: self.is_final,
            shortest: None,
            run,
            shown: size.map(|size| self.extent(size)),
            assumes: None,
            claim: self.claim(limit).map(|claim| Claim { witness, ..claim }),
            is_invalid: self.is_invalid,
            repeats_after: self.repeats_after(limit),
        }
    }

    fn claim(&self, limit: Limit) -> Option<Claim> {
        let fault = match self.figure {
            Figure::RiskPause => AddedFault::Pause,
            Figure::RiskClockJump => AddedFault::ClockJump,
            _ => AddedFault::ClockDrift,
        };
        let (any, basis) = (Scope::of(Varied::Added(fault)), Basis::Sampled(self.runs));
        let most = match (&self.found, limit) {
            (Some((0, _)), _) => return Some(Claim::new(any, Statement::Shows(Failure::Damage), basis)),
            (Some((size, _)), _) => self.extent(size - 1),
            (None, Limit::Beyond(most)) => most,
            (None, _) => return None,
        };
        let scope = Scope { duration: self.drift_length, keeps_workers: true, ..any };
        let claim = Claim::new(scope.up_to(most), Statement::Never(Failure::Damage), basis);
        Some(Claim { left_out: vec![LeftOut::RepeatedWrites], ..claim })
    }

    /// Returns the time after which the holder sends a write again, if that is below the risk from a pause.
    fn repeats_after(&self, limit: Limit) -> Option<Span> {
        let (Limit::At(Extent::Time(pause)) | Limit::Beyond(Extent::Time(pause))) = limit else {
            return None;
        };
        let holder = &self.configuration.holder;
        let resends = !self.configuration.stores().is_empty()
            && holder.on_store_timeout != Some(TimeoutAction::ReadFirst);
        (self.figure == Figure::RiskPause && resends && holder.store_timeout() < pause)
            .then(|| holder.store_timeout())
    }
}
