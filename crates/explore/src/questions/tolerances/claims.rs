//! The lines of a data sheet as claims.

use kernel::Span;

use super::{Figure, FigureGroup, Limit, Tolerance, Tolerances};
use crate::{AddedFault, Basis, Claim, Extent, Failure, LeftOut, Scope, Statement, Varied, Witness};

impl Tolerances {
    /// Returns a claim for each figure that has a value.
    pub fn claims(&self) -> Vec<Claim> {
        self.figures.iter().filter_map(|tolerance| tolerance.claim(self.runs)).collect()
    }
}

impl Tolerance {
    fn claim(&self, runs: u64) -> Option<Claim> {
        let fault = match self.figure {
            Figure::OutageRefused => AddedFault::OutageRefused,
            Figure::OutageSilent => AddedFault::OutageSilent,
            Figure::Latency => AddedFault::Latency,
            Figure::Pause | Figure::RiskPause => AddedFault::Pause,
            Figure::Job => AddedFault::Job,
            Figure::TakeoverCrash => AddedFault::Crash,
            Figure::TakeoverStop => AddedFault::Stop,
            Figure::TakeoverFailover => AddedFault::CrashAndFailover,
            Figure::Overlap => AddedFault::Partition,
            Figure::RiskClockJump => AddedFault::ClockJump,
            Figure::RiskDrift => AddedFault::ClockDrift,
        };
        let scope = Scope::of(Varied::Added(fault));
        let (scope, statement) = match (self.figure.group(), self.limit) {
            _ if self.needs_no_fault() => (scope, Statement::Shows(Failure::Damage)),
            (FigureGroup::Survival, Limit::At(most) | Limit::Beyond(most)) => {
                (scope.up_to(most), Statement::Never(Failure::Lost))
            }
            (FigureGroup::Takeover, Limit::At(Extent::Time(time))) => {
                (scope, Statement::TakeoverWithin(time))
            }
            (FigureGroup::Overlap, Limit::At(Extent::Time(time))) => (scope, Statement::OverlapWithin(time)),
            (FigureGroup::Risk, Limit::Beyond(most)) => {
                (scope.up_to(most), Statement::Never(Failure::Damage))
            }
            (FigureGroup::Risk, Limit::At(least)) => {
                let most = match least {
                    Extent::Time(time) => Extent::Time(time.saturating_sub(Span::from_millis(1))),
                    Extent::Ppm(ppm) => Extent::Ppm(ppm.saturating_sub(1_000)),
                };
                (scope.up_to(most), Statement::Never(Failure::Damage))
            }
            _ => return None,
        };
        let repeats = (self.figure.group() == FigureGroup::Risk).then_some(LeftOut::RepeatedWrites);
        Some(Claim {
            left_out: self
                .assumes
                .map(|key| LeftOut::Assumed(key.to_owned()))
                .into_iter()
                .chain(repeats)
                .collect(),
            witness: self.run.clone().map(|run| Witness::Document(Box::new(run))),
            ..Claim::new(scope, statement, Basis::of(self.proven, runs))
        })
    }
}
