//! Snapshots before the start of a fault. Runs that differ only in this start continue from them.

use std::cell::RefCell;
use std::sync::Arc;

use document::{Document, FaultKey, skip_invalid};
use kernel::{FaultId, SimTime, observe};
use scenario::Trial;

use super::Interval;
use super::sample::{observed, sample};
use crate::kit::timed_fault::{span, with_step};
use crate::kit::vary::Vary;

thread_local! {
    /// Snapshots of the latest search. They are not a part of it, because a search can continue on
    /// another thread, and a simulation cannot.
    static LATEST: RefCell<Option<Snapshots>> = const { RefCell::new(None) };
}

/// Trials in which the fault has not begun.
#[derive(Debug)]
struct Snapshots {
    document: Arc<Document>,
    vary: Vary,
    /// First and last start, in steps, with which the document is valid and the simulation begins
    /// in the same way.
    starts: (u64, u64),
    fault: FaultId,
    /// In order of time. The first has not started.
    trials: Vec<Trial>,
}

/// Does the same as [`sample`]. If the start of a fault varies, keeps snapshots for the next call.
pub(super) fn sample_from_snapshot(
    document: &Arc<Document>,
    vary: &Vary,
    step: u64,
    limits: (u64, u64),
) -> (Interval, u64) {
    LATEST.with_borrow_mut(|latest| {
        let is_latest = |latest: &Snapshots| Arc::ptr_eq(&latest.document, document) && latest.vary == *vary;
        if !latest.as_ref().is_some_and(is_latest) {
            *latest = Snapshots::new(document, vary, step);
        }
        match latest {
            Some(snapshots) if (snapshots.starts.0..=snapshots.starts.1).contains(&step) => {
                snapshots.sample(step, limits)
            }
            Some(_) | None => sample(document, &vary.path, step, limits),
        }
    })
}

/// Drops the snapshots, which can occupy megabytes.
pub(crate) fn forget_snapshots() {
    LATEST.set(None);
}

impl Snapshots {
    const COUNT: u64 = 24;

    /// Returns `None` if something else than the start of a fault varies, or if the document is
    /// invalid with `step`.
    fn new(document: &Arc<Document>, vary: &Vary, step: u64) -> Option<Self> {
        let id = &vary.fault_with(FaultKey::AT)?;
        let (trial, region) = observe(|| {
            let scenario =
                skip_invalid(with_step(document, &vary.path, step))?.scenario_varying(&vary.path).ok()?;
            Some(Trial::new(&scenario))
        });
        let mut trial = trial?;
        let fault = trial.fault(id)?;
        let (from, to) = vary.steps();
        let starts =
            (from.max(step.saturating_sub(region.before)), to.min(step.saturating_add(region.after)));
        let mut trials = vec![trial.clone()];
        trial.move_fault(fault, instant(starts.1));
        for nth in 1..Self::COUNT {
            trial.run_until(instant(starts.1 * nth / Self::COUNT));
            trials.push(trial.clone());
        }
        Some(Self { document: document.clone(), vary: vary.clone(), starts, fault, trials })
    }

    /// Continues the last trial before the start.
    fn sample(&self, step: u64, limits: (u64, u64)) -> (Interval, u64) {
        let later = self.trials[1..].partition_point(|trial| trial.now() < instant(step));
        let mut trial = self.trials[later].clone();
        let limits = (limits.0.max(self.starts.0), limits.1.min(self.starts.1));
        observed(step, limits, || {
            trial.move_fault(self.fault, SimTime::ZERO + span(step).varied());
            Some(trial.settle())
        })
    }
}

fn instant(step: u64) -> SimTime {
    SimTime::ZERO + span(step)
}
