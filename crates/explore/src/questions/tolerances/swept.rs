//! [Sweeps](crate::kit::sweep) the user's own job for the risk from a pause and from a clock jump.

use std::sync::Arc;

use kernel::SimTime;

use super::Figure;
use super::experiment::{Experiment, Own, Probe};
use super::steady::millis;
use crate::kit::added_fault::without_repeats;
use crate::kit::catalogue::{Entry, Role};
use crate::kit::new_fault::Form;
use crate::kit::sweep::{Budget, Hit, Query, Sizes, Survey, Sweep};
use crate::kit::timed_fault::span;
use crate::kit::trial::changed;
use crate::kit::violation::Sought;

/// The [targets](Probe::target) of a pause. A worker that embeds a server stops together with it.
pub(super) const PAUSES: [Form; 3] = [Form::Pause, Form::PauseBeforeSend, Form::SharedHostSuspension];
/// [`Probe::target`] with which the clock of a server, or of the probe's worker, jumps forward. The next one sets it back.
const SERVER_CLOCK_FORWARD: u64 = 0;
const OWN_CLOCK_FORWARD: u64 = 2;

impl Experiment {
    /// Returns the sweep of the scenario as it is written, without repeated writes and without a limit on renewals. It has only sizes below `known`, and is
    /// `None` for a figure without one.
    pub(super) fn sweep(&self, known: Option<u64>) -> Option<Sweep> {
        if !matches!(self.figure, Figure::RiskPause | Figure::RiskClockJump) {
            return None;
        }
        let written = &self.variants.as_ref()?.all.first()?.document;
        let mut patient = changed(written, &without_repeats(&written.scenario().ok()?))?;
        self.configuration.renew_for_ever(&mut patient).ok()?;
        if self.figure == Figure::RiskPause {
            patient = self.with_worst_check(patient, &Probe::FIRST).ok()?;
        }
        let examined = span(self.size_max());
        let (survey, _) = Survey::with_lengths(&patient, &|mut lengths| {
            lengths.longest = lengths.longest.max(examined);
            lengths
        })?;
        let most = span(known.map_or(u64::from(u32::MAX), |known| known.saturating_sub(1).max(1)));
        let faults =
            survey.chosen(&|entry| self.target(entry).is_some()).into_iter().map(|entry| entry.at_most(most));
        let query = match self.figure {
            Figure::RiskPause => {
                Query { sizes: Sizes::Least, ..Query::new(faults.collect(), Sought::Damage, Budget::LIMIT) }
            }
            _ => Query::new(faults.collect(), Sought::Damage, Budget::FIRST_ROUND),
        };
        Some(Sweep::new(&Arc::new(survey), query))
    }

    /// Returns the index of the worker and the [target](Probe::target) of a fault, if it is one of this figure.
    fn target(&self, entry: &Entry) -> Option<(usize, u64)> {
        self.target_of(entry.fault.form, entry.role, entry.fault.on.first()?)
    }

    fn target_of(&self, form: Form, role: Role, on: &str) -> Option<(usize, u64)> {
        let scenario = &self.configuration.scenario;
        let worker = scenario.worker.iter().position(|worker| worker.name == on);
        match (self.figure, form) {
            (Figure::RiskPause, _) => Some((worker?, PAUSES.iter().position(|pause| *pause == form)? as u64)),
            (_, Form::Jump(by)) if role == Role::Server && scenario.lock.nodes().first()? == on => {
                Some((0, SERVER_CLOCK_FORWARD + u64::from(by < 0)))
            }
            (_, Form::Jump(by)) => Some((worker?, OWN_CLOCK_FORWARD + u64::from(by < 0))),
            _ => None,
        }
    }

    pub(super) fn probe_of(&self, Hit { fault, role, at, judged, .. }: &Hit) -> Option<Probe> {
        let (worker, target) = self.target_of(fault.form, *role, fault.on.first()?)?;
        let own = Own {
            variant: 0,
            worker,
            at: at.as_micros(),
            until: judged.end.since(SimTime::ZERO).as_micros(),
        };
        Some(Probe {
            size: millis(fault.size()?.rounded_up_to(span(1))),
            target,
            own: Some(own),
            ..Probe::FIRST
        })
    }
}
