//! Runs a case from a snapshot: of the run without the fault, or of the run with its longest size.

use std::cell::RefCell;
use std::sync::Arc;

use document::model::{At, Fault};
use kernel::{FaultId, SimTime, Span};
use scenario::Trial;

use super::Survey;

thread_local! {
    /// They are not a part of a sweep, because a search can continue on another thread, and a simulation cannot.
    static LATEST: RefCell<Option<Snapshots>> = const { RefCell::new(None) };
}

/// Number of snapshots of a short run, and the steps that all snapshots of a long one may have together.
const COUNT: u64 = 16;
const STEPS_MAX: u64 = 600_000;

struct Snapshots {
    survey: Arc<Survey>,
    /// Of the run without the faults, in order of time. The first has not started.
    calm: Vec<Trial>,
    /// Faults with their longest size, and their run up to the latest end that was forked from it.
    longest: Option<(Vec<Fault>, Trial)>,
}

/// Returns a trial of the survey's scenario with these faults, which have one fixed start and one length. `longest` are
/// the same faults with a greater length.
pub(super) fn fork(survey: &Arc<Survey>, faults: &[Fault], longest: Option<&[Fault]>) -> Trial {
    LATEST.with_borrow_mut(|latest| {
        latest.take_if(|latest| !Arc::ptr_eq(&latest.survey, survey));
        let snapshots = latest.get_or_insert_with(|| Snapshots::new(survey));
        let ended_early = longest.and_then(|longest| snapshots.before_end(longest, faults.first()?));
        ended_early.unwrap_or_else(|| snapshots.before_start(faults))
    })
}

/// Drops the snapshots, which can occupy megabytes.
pub(super) fn forget() {
    LATEST.set(None);
}

/// Returns the ids of the last faults of a trial.
pub(super) fn added(trial: &Trial, count: usize) -> impl Iterator<Item = FaultId> + use<> {
    let all = trial.topology().faults.len();
    (all - count..all).map(|id| FaultId(id as u16))
}

fn start_of(fault: &Fault) -> SimTime {
    match fault.at() {
        At::Instant(at) => SimTime::ZERO + at.0,
        At::After(_) => SimTime::ZERO,
    }
}

impl Snapshots {
    fn new(survey: &Arc<Survey>) -> Self {
        Self { survey: Arc::clone(survey), calm: vec![Trial::new(&survey.scenario)], longest: None }
    }

    fn before_start(&mut self, faults: &[Fault]) -> Trial {
        let start = match faults.first() {
            // A restore takes its backup earlier.
            None | Some(Fault::Restore(_)) => SimTime::ZERO,
            Some(first) => start_of(first),
        };
        let count = (STEPS_MAX / self.survey.judged.steps.max(1)).clamp(1, COUNT);
        while let nth = self.calm.len() as u64
            && let at = SimTime::ZERO + self.survey.scenario.duration.0.scaled(nth, count)
            && nth < count
            && at < start
        {
            let mut next = self.calm[self.calm.len() - 1].clone();
            next.run_until(at);
            self.calm.push(next);
        }
        let mut trial = self.calm[self.calm[1..].partition_point(|trial| trial.now() < start)].clone();
        for fault in faults {
            trial.add_fault(fault);
        }
        trial
    }

    /// Returns `None` if these faults cannot end early.
    fn before_end(&mut self, longest: &[Fault], shorter: &Fault) -> Option<Trial> {
        let length = shorter.span().filter(|length| Some(*length) < longest.first().and_then(Fault::span))?.0;
        let last_instant = start_of(shorter) + length.saturating_sub(Span::from_micros(1));
        let known =
            self.longest.take().filter(|(faults, trial)| faults == longest && trial.now() <= last_instant);
        let (faults, mut trial) = known.unwrap_or_else(|| (longest.to_vec(), self.before_start(longest)));
        trial.run_until(last_instant);
        let mut fork = trial.clone();
        self.longest = Some((faults, trial));
        added(&fork, longest.len()).all(|id| fork.end_fault_after(id, length)).then_some(fork)
    }
}
