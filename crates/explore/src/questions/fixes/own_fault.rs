//! Tries the scenario's own faults at other sizes against a fix, and finds how far a longer duration reaches.

use document::model::{At, Fault, Scenario};
use document::remedies::Aim;
use document::{Document, FaultKey, Path, SignedDur, ValueChange};
use kernel::Span;

use super::goal::Goal;
use super::labels::{lasts, resized};
use super::table::{CellResult, FixCell};
use super::variations::with_length;
use super::{FailedRun, Failure, Fix, Origin};
use crate::kit::added_fault::HarmfulFault;
use crate::kit::catalogue;
use crate::kit::claim::{Basis, Claim, Extent, Scope, Statement, Varied};
use crate::kit::least_length::{LengthSearch, Lengths, first_starts};
use crate::kit::remedy_set::has_searched_duration;
use crate::kit::runner::{Runner, Step, Work};
use crate::kit::timed_fault::{TimedFault, span, steps};
use crate::kit::trial::{change, changed, scenario_with};
use crate::questions::locks::OwnLock;

/// Most work for each search for the shortest fault.
const EFFORT: Work = Work::runs(1_000);
/// Work for the lengths with which a stale write arrives between the first actions of the successor.
const SWEEP: Work = Work::runs(8);

/// A size of the faults, compared with that in the scenario.
#[derive(Clone, Copy)]
pub(super) enum Size {
    /// The durations of the repaired scenario do not outlast it.
    Outlasting,
    Percent(u64),
}

/// Damage can need a fault that ends while the successor works, so the largest one does not stand for the others.
const SIZES: [Size; 6] = [
    Size::Outlasting,
    Size::Percent(300),
    Size::Percent(200),
    Size::Percent(150),
    Size::Percent(50),
    Size::Percent(25),
];

impl Fix {
    /// Returns true if the fix only outlasts faults up to some length.
    pub(super) fn needs_reach(&self) -> bool {
        self.remedies
            .iter()
            .any(|remedy| has_searched_duration(remedy.kind) || remedy.kind.aim() == Aim::KeepOnly)
    }
}

/// A fix in the run that it has repaired.
pub(super) struct Repaired<'a> {
    goal: &'a Goal,
    fix: &'a Fix,
    document: Document,
    scenario: Scenario,
}

impl<'a> Repaired<'a> {
    pub(super) fn new(goal: &'a Goal, fix: &'a Fix) -> Option<Self> {
        let document = changed(&goal.document, &fix.changes)?;
        Some(Self { goal, fix, scenario: document.scenario().ok()?, document })
    }

    /// Returns the cell for the scenario's own faults. Without a failure, its run has the larger faults.
    pub(super) fn cell(
        &self,
        runner: &mut Runner,
        this_run: &FixCell,
        lock: Option<&OwnLock>,
    ) -> Step<FixCell> {
        if let Some(fault) = self.decisive_fault()
            && let Some(cell) = self.try_longer_fault(runner, fault, lock)?
        {
            return Ok(cell);
        }
        let is_varied =
            |run: &&FailedRun| run.origin == Origin::Remains && run.claim.scope.varied == Varied::Nothing;
        if let Some(other_start) = self.fix.still_breaks.iter().find(is_varied) {
            return Ok(FixCell::of_failed(other_start.clone()));
        }
        let mut cell = this_run.clone();
        if runner.is_spent() || self.fix.shares.is_none_or(|shares| shares.unknown > 0.0) {
            cell.result = CellResult::Unknown;
        }
        // Each of these takes only one run.
        runner.lift_limit();
        for size in SIZES {
            let faults = self.scenario.fault.iter().filter(|fault| fault.enabled());
            let (faults, changes): (Vec<_>, Vec<_>) =
                faults.filter_map(|fault| Some((fault, self.resize(fault, size)?))).unzip();
            if faults.is_empty() || cell.result == CellResult::Fails {
                break;
            }
            let Some(judged) = runner.settle(&|| scenario_with(&self.document, &changes))? else { continue };
            let changes = [self.goal.run.changes.clone(), changes].concat();
            let tried = FixCell::of_run(self.goal.run.failure, resized(&faults, size), changes, judged);
            if tried.result > cell.result || (tried.result == cell.result && matches!(size, Size::Outlasting))
            {
                cell = tried;
            }
        }
        Ok(cell)
    }

    /// Returns the fault whose length decides about the failure, unless the fix has removed it.
    fn decisive_fault(&self) -> Option<&Fault> {
        let id = self.goal.fault.as_ref()?.id();
        self.scenario.fault.iter().find(|fault| fault.enabled() && fault.id() == id)
    }

    fn resized(&self, own: Span, size: Size) -> Span {
        match size {
            Size::Outlasting => own.times(3).max(own + catalogue::Lengths::of(&self.scenario).long),
            Size::Percent(percent) => span((steps(own) * percent).div_ceil(100)),
        }
    }

    /// Returns `None` for a fault without a size.
    fn resize(&self, fault: &Fault, size: Size) -> Option<ValueChange> {
        match fault {
            Fault::ClockJump(jump) => {
                let by = self.resized(Span::from_micros(jump.by.0.unsigned_abs()), size);
                let by = SignedDur(by.display_micros() * jump.by.0.signum());
                Some(ValueChange::new(Path::fault(fault.id(), FaultKey::BY), &by.to_string()))
            }
            Fault::Delay(delay) => {
                let extra = self.resized(delay.extra.0, size).min(document::limits::DELAY_MAX);
                Some(change(&Path::fault(fault.id(), FaultKey::EXTRA), extra))
            }
            _ => Some(with_length(fault, self.resized(fault.span()?.0, size))),
        }
    }

    /// Returns the cell with a length of one fault at which the failure is back. If the fix is a duration, that is the shortest one.
    fn try_longer_fault(
        &self,
        runner: &mut Runner,
        fault: &Fault,
        lock: Option<&OwnLock>,
    ) -> Step<Option<FixCell>> {
        let failure = self.goal.run.failure;
        let (At::Instant(start), Ok(timed)) = (fault.at(), TimedFault::new(&self.document, fault.id()))
        else {
            return Ok(None);
        };
        let long = self.resized(span(timed.length), Size::Outlasting);
        let longer = runner.settled(&|| scenario_with(&self.document, &[with_length(fault, long)]))?;
        let Some(judged) = longer else { return Ok(None) };
        let first = first_starts(runner, &timed)?;
        let search =
            LengthSearch { fault: &timed, fails: failure.sought(), is_thorough: false, first: &first };
        let needs_reach = self.fix.needs_reach();
        let mut found = Lengths::default();
        if failure.occurs_in(&judged) {
            found.failing = Some((start.0, steps(long)));
        } else if failure == Failure::Damage && judged.verdict.stale_rejected > 0 {
            let longest = (start.0, steps(long));
            found.failing = if needs_reach {
                search.sweep(runner, longest.0, longest.1)?
            } else {
                search.sweep_within(runner, longest, SWEEP)?
            };
        }
        if found.failing.is_some() && needs_reach {
            found = narrowed(runner, search, failure, found)?;
        }
        let Some(least) = found.failing.map(HarmfulFault::of) else { return Ok(None) };
        // A fault that was found is not dropped for lack of the run that confirms it.
        runner.lift_limit();
        let judged = runner.settled(&|| scenario_with(&self.document, &least.changes(fault.id())))?;
        let Some(judged) = judged.filter(|run| failure.occurs_in(run)) else {
            return Ok(Some(FixCell::untried(failure)));
        };

        let changes = [self.goal.run.changes.clone(), least.changes(fault.id())].concat();
        let scope = Scope::of(Varied::OwnFault { id: fault.id().to_owned(), any_point: false });
        let mut claim = Claim::of_size(scope.clone(), failure, Some(least.length));
        let runs = runner.spent.runs;
        let reach = self.confirmed_reach(runner, fault, lock, &found)?;
        if let Some(reach) = reach {
            let scope = Scope { starts: Some((Span::ZERO, span(timed.duration))), ..scope };
            let shorter = scope.up_to(Extent::Time(reach.length));
            claim = Claim::new(shorter, Statement::Never(failure), Basis::Sampled(runs));
        }
        let condition = lasts(fault, least.length, reach.is_some());
        let claim = claim.about(&self.goal.run.changes).shown_by(changes.clone());
        let run =
            FailedRun { claim, ..FailedRun::example(failure, condition, changes, judged, Origin::Remains) };
        Ok(Some(FixCell { reach, ..FixCell::of_failed(run) }))
    }

    /// Returns the reach if a length within a tenth of the failing one passes, also with such a fault of any worker.
    fn confirmed_reach(
        &self,
        runner: &mut Runner,
        fault: &Fault,
        lock: Option<&OwnLock>,
        found: &Lengths,
    ) -> Step<Option<Reach>> {
        let Some(((passing, proven), (_, failing))) = found.longest().zip(found.failing) else {
            return Ok(None);
        };
        let length = span(passing);
        // The same kind of fault can fail a little sooner at another point, and much sooner in another process.
        for round in [length, length.scaled(97, 100)].map(rounded_down) {
            if round < span(failing).scaled(9, 10) {
                continue;
            }
            let holds = match lock {
                Some(lock) if self.goal.run.failure == Failure::Damage => {
                    lock.survives(runner, fault.kind(), round)?
                }
                _ => true,
            };
            if holds {
                return Ok(Some(Reach { length, is_proven: proven == 1.0, round }));
            }
        }
        Ok(None)
    }
}

/// Shortens a failing fault until a sample of its starts passes. Damage need not grow with the length, so it then gets all starts
/// and some shorter lengths, as far as the budget allows.
fn narrowed(
    runner: &mut Runner,
    search: LengthSearch<'_>,
    failure: Failure,
    mut found: Lengths,
) -> Step<Lengths> {
    let most = |runner: &Runner| Work { steps: runner.share(4).steps * 3, ..EFFORT };
    runner.within(most(runner), |runner| search.run(runner, 0, &mut found))?;
    if failure != Failure::Damage || found.longest().is_none() {
        return Ok(found);
    }
    let (thorough, mut examined) = (LengthSearch { is_thorough: true, ..search }, found.clone());
    runner.within(most(runner), |runner| thorough.run(runner, 0, &mut examined))?;
    // If its budget ends first, the sample stands for the lengths below the shortest failing one, unless it has missed that by far.
    if examined.passing.is_empty()
        && let Some(((sampled, _), (_, least))) = found.longest().zip(examined.failing)
        && least * 100 >= sampled * 97
    {
        examined.passing.push((sampled.min(least - 1), 0.0));
    }
    Ok(examined)
}

/// The longest fault with which no examined start fails. The failure begins within a tenth of it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Reach {
    pub(super) length: Span,
    /// True if every start was examined.
    pub(super) is_proven: bool,
    /// A round length that also holds for such a fault of any worker.
    pub(super) round: Span,
}

/// Rounds down by less than a twentieth.
fn rounded_down(length: Span) -> Span {
    let unit = 10_u64.pow((steps(length) / 20).max(1).ilog10());
    span(steps(length) / unit * unit)
}
