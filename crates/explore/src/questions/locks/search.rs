//! Searches the starts and the sizes of one fault for the worst run of one lock.
//!
//! The first starts lie next to the holder's [actions](crate::kit::actions), where the worst runs are. The others fill
//! the largest gaps between the [regions](kernel::observe) of earlier runs, until the budget is spent. Where a pause or
//! a delay makes a write stale, shorter ones let that write arrive between the actions of the successor.

use std::mem::{Discriminant, discriminant};
use std::sync::Arc;

use document::model::Scenario;
use kernel::{FaultId, ProcessId, Region, SimTime, Span, observe};
use scenario::facts::{Facts, WriteKind};
use scenario::{Judged, Run, Trial, simulate};
use serde_json::Value;

use super::cell::with_fault;
use super::found::{Badness, Found, Harm, Placement, Sample};
use super::{Cell, Form, LockFault, LockRow};
use crate::Search;
use crate::kit::actions::{ends_between_actions, starts_near_actions};
use crate::kit::cover::{Cover, Steps, within};
use crate::kit::new_fault::RESTART;
use crate::kit::runner::{Runner, Step, Task, Work};
use crate::kit::timed_fault::{span, steps};

/// Simulation steps after which the search of a column ends, if it has made the least number of runs.
const COST: u64 = 600_000;
/// That least number, for each form and its limits for all forms together.
const RUNS_PER_FORM: u64 = 16;
const RUNS_MIN: (u64, u64) = (24, 48);
/// Number of consecutive starts that are examined while the lock passes to the second worker.
const HANDOVER: usize = 10;
/// Number of the holder's first renewals next to which a fault starts.
const RENEWALS: usize = 3;
/// Number of starts at which shorter faults are tried, for each form and each kind of write to each store.
const SWEEPS: usize = 2;

/// Search for a [`Cell`], which can be interrupted after any run.
#[derive(Clone, Debug)]
pub struct CellSearch {
    row: Arc<LockRow>,
    fault: LockFault,
    task: Task<Option<Found>>,
}

impl CellSearch {
    pub(super) fn new(row: &LockRow, fault: LockFault) -> Self {
        let row = Arc::new(row.clone());
        let searched = Arc::clone(&row);
        let body = move |runner: &mut Runner, found: &mut Option<Found>| {
            *found = if fault == LockFault::Failover {
                let [one, all] = LockFault::OF_SERVERS;
                let (one, all) = (search(runner, &searched, one)?, search(runner, &searched, all)?);
                one.zip(all).map(|(one, all)| one.join(all))
            } else {
                search(runner, &searched, fault)?
            };
            Ok(())
        };
        let mut task = Task::new(Work::steps(u64::MAX), None, Arc::new(body));
        task.is_over = row.problem.is_some();
        Self { row, fault, task }
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.task.advance(runs)
    }

    /// Returns the cell. `None` until the search is over, and if the lock has a [problem](LockRow::problem) or is
    /// not granted even without a fault.
    pub fn result(&self) -> Option<Cell> {
        Cell::new(&self.row, self.fault, self.task.found?)
    }

    /// Returns the result of a search that is over as JSON, for [`CellSearch::restore`].
    pub fn save(&self) -> Value {
        self.task.found.map_or(Value::Null, |found| found.save(&self.forms()))
    }

    /// Ends the search with the result that a search of the same cell has saved. Returns `None` if that is invalid.
    pub fn restore(&mut self, state: &Value) -> Option<()> {
        self.task.found = if state.is_null() { None } else { Some(Found::restore(state, &self.forms())?) };
        self.task.is_over = true;
        Some(())
    }

    fn forms(&self) -> Vec<Form> {
        self.fault.forms(&self.row.preset.lock)
    }
}

/// The runs that the run without faults suggests for a column.
struct Plan {
    /// Each form at its full size, with a scenario in which its start can be moved.
    forms: Vec<(Placement, Scenario)>,
    /// First and last start: the time in which A holds the lock, for a fault of the servers also B.
    starts: Steps,
    /// Starts to examine first, the last one before the others.
    first: Vec<u64>,
    /// The last start at which A has not yet learned of its grant.
    before_hold: u64,
    needs_no_fault: bool,
}

impl Plan {
    fn of(row: &LockRow, fault: LockFault, calm: &Run) -> Option<Self> {
        let before = |at: SimTime| at.as_micros().saturating_sub(1) / kernel::STEP_MICROS;
        let after = |at: SimTime| at.as_micros() / kernel::STEP_MICROS + 1;
        let (holder, beliefs) = (calm.topology.process("A")?, &calm.facts.beliefs);
        let hold = beliefs.iter().find(|hold| hold.worker == holder)?;
        let from = after(hold.from);
        let until = before(hold.ended.map_or(calm.end(), |(at, _)| at));
        // A holder can go on writing after the end of its lease.
        let last_write = calm.facts.sent_writes.iter().rfind(|write| write.worker == holder);
        // One that stops without a release keeps the lock until it expires.
        let freed = calm.facts.lease_of(hold).and_then(|lease| lease.ended).map_or(0, |(at, _)| before(at));
        let mut last = until.max(from).max(freed).max(last_write.map_or(0, |write| after(write.at)));

        let mut first = starts_near_actions(calm, holder);
        if LockFault::OF_SERVERS.contains(&fault) {
            // The service can also fail while it passes the lock on.
            last = beliefs.iter().filter_map(|hold| Some(after(hold.ended?.0))).fold(last, u64::max);
            first.extend((until + 1..=last).take(HANDOVER));
            // A successor that polls misses its turn.
            let next = beliefs.iter().find(|next| next.worker != holder);
            first.extend(next.map(|next| before(next.from).saturating_sub(steps(RESTART) / 2)));
        }
        first.extend(hold.stops.iter().take(RENEWALS).map(|stop| after(stop.sent)));
        // A holder that loses the lock after its last renewal writes without having noticed.
        if let Some(write) = last_write
            && let Some(renewal) = hold.stops.iter().rfind(|stop| stop.sent < write.at)
        {
            first.push(after(renewal.sent).midpoint(before(write.at)));
        }
        // The start that holds back the release is tried early, before a long job has spent the budget.
        first.push(until + 1);
        // Of equally bad runs, the first one is shown. A fault in the midst of the work is the easiest to read.
        first.extend([from, until, from + until.saturating_sub(from) / 4]);

        let movable = |form: Form| {
            let fault = Placement { form, at: 1, size: form.size(row.fault) };
            Some((fault, with_fault(row, fault, 0)?.scenario().ok()?))
        };
        let forms = fault.forms(&row.preset.lock).into_iter().map(movable).collect::<Option<_>>()?;
        Some(Self {
            forms,
            starts: (from, last),
            first,
            before_hold: after(hold.from) - 1,
            needs_no_fault: calm.assessment.is_unsafe,
        })
    }
}

/// The starts of one form that no run has covered.
struct Starts {
    first: Vec<u64>,
    cover: Cover,
}

impl Starts {
    /// Returns the next start, and the gap around it.
    fn next(&mut self) -> Option<(u64, Steps)> {
        while let Some(at) = self.first.pop() {
            if let Some(gap) = self.cover.gap_at(at) {
                return Some((at, gap));
            }
        }
        self.cover.next(&|_| true).map(|gap| (gap.0.midpoint(gap.1), gap))
    }
}

/// A run, and what it suggests for further ones.
#[derive(Clone)]
struct Examined {
    sample: Sample,
    /// Starts with the same decisions.
    region: Region,
    /// Longest time in which nobody works, as a function of the start.
    idle: Span,
    stale: Option<StaleWrite>,
}

/// The first stale write of a run.
#[derive(Clone)]
struct StaleWrite {
    target: Target,
    /// Sizes of the fault with which the write arrives between two actions of the successor.
    sizes: Arc<[Span]>,
}

/// A store, and a kind of write to it.
type Target = (ProcessId, Discriminant<WriteKind>);

impl StaleWrite {
    fn of(facts: &Facts, fault: Placement) -> Option<Self> {
        let write = facts.writes.iter().find(|write| write.stale)?;
        let ends = ends_between_actions(facts, SimTime::ZERO + span(fault.at), write.at);
        // The sizes are those of other runs, so they do not vary with the start of this one.
        let size = |end: &SimTime| fault.size.as_micros().checked_sub(write.at.since(*end).as_micros());
        let sizes = ends.iter().filter_map(size).map(Span::from_micros).collect();
        Some(Self { target: (write.store, discriminant(&write.kind)), sizes })
    }
}

/// Runs a scenario whose faults are moved to the start of `fault`.
fn examine(scenario: &Scenario, fault: Placement) -> (Examined, Work) {
    let mut trial = Trial::new(scenario);
    let ((judged, facts), region): ((Judged, Option<Facts>), _) = observe(|| {
        for id in 0..scenario.fault.len() {
            trial.move_fault(FaultId(id as u16), SimTime::ZERO + span(fault.at).varied());
        }
        if !fault.form.holds_writes_back() {
            return (trial.settle(), None);
        }
        let (judged, facts) = trial.settle_with_facts();
        (judged, Some(facts))
    });
    let end = steps(judged.end.since(SimTime::ZERO));
    let sample = Sample { fault, end, badness: Badness::of(&judged, scenario) };
    let stale = facts.and_then(|facts| StaleWrite::of(&facts, fault));
    (Examined { sample, region, idle: judged.longest_idle, stale }, Work::of_run(judged.steps))
}

/// The search of one column.
struct Column<'a> {
    runner: &'a mut Runner,
    row: &'a LockRow,
    plan: &'a Plan,
    found: Option<Found>,
    /// One item for each start at which shorter faults were tried.
    swept: Vec<(Form, Target)>,
}

fn search(runner: &mut Runner, row: &LockRow, fault: LockFault) -> Step<Option<Found>> {
    let begun = runner.spent;
    let plan = runner.ask(&|| {
        let calm = simulate(&row.document.scenario().ok()?);
        Some((Arc::new(Plan::of(row, fault, &calm)?), Work::of_run(calm.inputs_taken)))
    })?;
    let Some(plan) = plan else { return Ok(None) };
    let uncovered = |_| Starts { first: plan.first.clone(), cover: Cover::new(plan.starts) };
    let mut starts: Vec<Starts> = plan.forms.iter().map(uncovered).collect();
    let runs = (RUNS_PER_FORM * starts.len() as u64).clamp(RUNS_MIN.0, RUNS_MIN.1);
    let least = begun.plus(Work { runs, steps: COST });
    let mut column = Column { runner, row, plan: &plan, found: None, swept: Vec::new() };
    let mut has_starts = true;
    while has_starts && (column.runner.spent.runs < least.runs || column.runner.spent.steps < least.steps) {
        has_starts = false;
        for ((fault, scenario), starts) in plan.forms.iter().zip(&mut starts) {
            if let Some((at, gap)) = starts.next() {
                has_starts = true;
                starts.cover.remove(column.try_start(scenario, Placement { at, ..*fault }, gap)?);
            }
        }
    }
    // A request that follows the grant at once is held back only by a fault that has begun before.
    for (fault, _) in plan.forms.iter().filter(|(fault, _)| fault.form.holds_writes_back()) {
        let early = Placement { at: plan.before_hold, ..*fault };
        if let Some(stale) = column.try_for_harm(early)? {
            column.try_shorter(early, &stale)?;
        }
    }
    Ok(column.found)
}

impl Column<'_> {
    /// Examines a start, and returns the starts within `gap` that have the same decisions.
    fn try_start(&mut self, scenario: &Scenario, fault: Placement, gap: Steps) -> Step<Steps> {
        let Some(run) = self.run(&|| Some(examine(scenario, fault)))? else { return Ok(gap) };
        let region = within(run.region, fault.at, gap);
        let (first, last) = (fault.at - region.before, fault.at + region.after);
        let longest = self.found.map_or(Span::ZERO, |found| found.idlest.badness.idle.length);
        let is_idler_at_an_end = region.extremes(run.idle).1.as_micros() > longest.as_micros();
        if is_idler_at_an_end && !run.sample.badness.idle.is_endless {
            for at in [last, first] {
                self.run(&|| Some(examine(scenario, Placement { at, ..fault })))?;
            }
        }
        if let Some(stale) = &run.stale {
            self.try_shorter(fault, stale)?;
        }
        Ok((first, last))
    }

    fn try_shorter(&mut self, fault: Placement, stale: &StaleWrite) -> Step<()> {
        let case = (fault.form, stale.target);
        if self.swept.iter().filter(|swept| **swept == case).count() >= SWEEPS {
            return Ok(());
        }
        self.swept.push(case);
        for size in stale.sizes.iter().copied() {
            self.try_for_harm(Placement { size, ..fault })?;
        }
        Ok(())
    }

    /// Examines a fault of a size or a start for which idle times are not searched. It counts only if it does more harm.
    fn try_for_harm(&mut self, fault: Placement) -> Step<Option<StaleWrite>> {
        let (row, Some(found)) = (self.row, &mut self.found) else { return Ok(None) };
        let harm = found.worst.badness.harm;
        if harm == Harm::Effects {
            return Ok(None);
        }
        let run = self.runner.ask(&|| Some(examine(&with_fault(row, fault, 0)?.scenario().ok()?, fault)))?;
        let Some(Examined { sample, stale, .. }) = run else { return Ok(None) };
        if sample.badness.harm > harm {
            self.add(sample);
        } else {
            found.runs += 1;
        }
        Ok(stale)
    }

    fn run(&mut self, simulate: &dyn Fn() -> Option<(Examined, Work)>) -> Step<Option<Examined>> {
        let examined = self.runner.ask(simulate)?;
        if let Some(Examined { sample, .. }) = examined {
            self.add(sample);
        }
        Ok(examined)
    }

    fn add(&mut self, sample: Sample) {
        let one = Found {
            worst: sample,
            idlest: sample,
            availability: sample.badness.availability,
            needs_no_fault: self.plan.needs_no_fault,
            starts: self.plan.starts,
            runs: 1,
        };
        self.found = Some(self.found.map_or(one, |found| found.join(one)));
    }
}
