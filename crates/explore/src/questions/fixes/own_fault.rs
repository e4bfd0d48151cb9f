//! Sweeps the scenario's own faults against a fix, and finds how far a longer duration reaches.

use std::sync::Arc;

use document::limits::DELAY_MAX;
use document::model::{At, Fault, Scenario};
use document::remedies::Aim;
use document::{Document, FaultKey, Path, SignedDur, ValueChange};
use kernel::Span;
use scenario::{Judged, Trial};

use super::goal::Goal;
use super::variations::with_length;
use super::{FailedRun, Failure, Fix, Origin};
use crate::kit::catalogue::{Lengths, outlasting};
use crate::kit::cell::{FixCell, Reach};
use crate::kit::claim::{Basis, Claim, Extent, Scope, Statement, Varied};
use crate::kit::covered::Covered;
use crate::kit::deviation::Deviation;
use crate::kit::lab::Lab;
use crate::kit::mark::Mark;
use crate::kit::new_fault::Form;
use crate::kit::remedy_set::has_searched_duration;
use crate::kit::sweep::{Budget, Hit, Query, Record, SHORTEST, Sizes, Survey, lengths_between_moments};
use crate::kit::timed_fault::{span, steps};
use crate::kit::trial::{change, changed, scenario_with};
use crate::kit::violation::Sought;
use crate::questions::locks::OwnLock;
use crate::questions::system::at_other_starts;

impl Fix {
    /// Returns true if the fix only outlasts faults up to some length.
    fn needs_reach(&self) -> bool {
        self.remedies
            .iter()
            .any(|remedy| has_searched_duration(remedy.kind) || remedy.kind.aim() == Aim::KeepOnly)
    }
}

/// Returns true if a run still has its failure when the decisive fault, or the only one, has another start.
pub(super) async fn fails_at_another_start(lab: &Lab, goal: &Goal, fixed: Option<Document>) -> bool {
    let own = lab
        .survey(|| {
            let document = fixed?;
            let mut faults = document.scenario().ok()?.fault;
            faults.retain(|fault| {
                fault.enabled() && goal.fault.as_ref().is_none_or(|decisive| decisive.id() == fault.id())
            });
            let [only] = &faults[..] else { return None };
            Survey::of_own_fault(&document, only)
        })
        .await;
    let Some(survey) = own else { return false };
    let query = at_other_starts(&survey, Sought::Failure(goal.run.failure), Budget::LIMIT);
    lab.sweep(&survey, query).await.found.is_some()
}

/// A fix in the run that it has repaired.
pub(super) struct Repaired<'a> {
    goal: &'a Goal,
    fix: &'a Fix,
    document: Document,
    scenario: Scenario,
}

/// One of the scenario's faults, with one of its sweeps.
struct Swept<'a> {
    fault: &'a Fault,
    survey: &'a Survey,
    record: &'a Record,
    /// True if the sweep has searched the least length that fails.
    is_least: bool,
}

impl<'a> Repaired<'a> {
    pub(super) fn new(goal: &'a Goal, fix: &'a Fix) -> Option<Self> {
        let document = changed(&goal.document, &fix.changes)?;
        Some(Self { goal, fix, scenario: document.scenario().ok()?, document })
    }

    /// Returns the cell for the scenario's own faults: each at all starts and sizes, while the others stay. Without a failure,
    /// its run has the larger faults.
    pub(super) async fn cell(&self, lab: &Lab, this_run: &FixCell, lock: Option<&OwnLock>) -> FixCell {
        let is_decisive = |fault: &Fault| self.goal.fault.as_ref().is_some_and(|own| own.id() == fault.id());
        let mut faults: Vec<&Fault> = self.scenario.fault.iter().filter(|fault| fault.enabled()).collect();
        kernel::order::by_key(&mut faults, |fault| !is_decisive(fault));
        let (mut covered, mut is_known) =
            (Vec::new(), self.fix.shares.is_none_or(|shares| shares.unknown == 0.0));
        for fault in faults.iter().copied() {
            let Some(survey) = lab.survey(|| Survey::of_own_fault(&self.document, fault)).await else {
                is_known = false;
                continue;
            };
            for (nth, entry) in survey.entries.iter().enumerate() {
                let is_least = nth == 0 && is_decisive(fault) && self.fix.needs_reach();
                let (sizes, budget) =
                    if is_least { (Sizes::Least, Budget::LIMIT) } else { (Sizes::All, Budget::FIRST_ROUND) };
                let sought = Sought::Failure(self.goal.run.failure);
                let record: Arc<Record> = lab
                    .sweep(&survey, Query { sizes, ..Query::new(vec![entry.clone()], sought, budget) })
                    .await;
                covered.push(Record::covered_by(&[&record], &survey.scenario));
                if let Some(cell) =
                    self.failed(lab, &Swept { fault, survey: &survey, record: &record, is_least }, lock).await
                {
                    return FixCell { covered: Covered::together(&covered), ..cell };
                }
                is_known &= record.has_found_none();
            }
        }
        let is_varied = |run: &&FailedRun| {
            let has_failure = [Failure::Damage, self.goal.run.failure].contains(&run.failure);
            has_failure && run.origin == Origin::Remains && run.claim.scope.varied == Varied::Nothing
        };
        let mut cell = match self.fix.still_breaks.iter().find(is_varied) {
            Some(other_start) => FixCell::of_failed(other_start.clone()),
            None => self.with_larger_faults(lab, &faults).await.unwrap_or_else(|| this_run.clone()),
        };
        if !is_known && cell.holds() {
            cell.result = Mark::Unknown;
        }
        FixCell { covered: Covered::together(&covered), ..cell }
    }

    /// Returns the cell of the run in which all faults outlast the durations of the scenario; `None` if none has a size. If that
    /// holds, they also end together.
    async fn with_larger_faults(&self, lab: &Lab, faults: &[&Fault]) -> Option<FixCell> {
        let lengths = Lengths::of(&self.scenario);
        let larger = |fault: &Fault| Some(with_size(fault, outlasting(size_of(fault)?, &lengths)));
        let (faults, changes): (Vec<&Fault>, Vec<_>) =
            faults.iter().filter_map(|fault| Some((*fault, larger(fault)?))).unzip();
        if faults.is_empty() {
            return None;
        }
        lab.lift_budget();
        let judged = lab.settle(scenario_with(&self.document, &changes)).await;
        let larger = judged.map(|judged| self.cell_of(resized(&faults, true), &changes, judged));
        if larger.as_ref().is_some_and(|cell| !cell.fails()) {
            return self.ending_together(lab, &faults, &changes).await.or(larger);
        }
        larger
    }

    /// Ends several faults between the moments of the run in which they are `larger`: at one instant, and as far apart as they
    /// are written. Returns a cell that fails.
    async fn ending_together(&self, lab: &Lab, faults: &[&Fault], larger: &[ValueChange]) -> Option<FixCell> {
        let start_of = |fault: &Fault| {
            if let (At::Instant(at), Some(_)) = (fault.at(), fault.span()) { Some(at.0) } else { None }
        };
        let timed: Vec<(&Fault, Span)> =
            faults.iter().filter_map(|fault| Some((*fault, start_of(fault)?))).collect();
        if timed.len() < 2 {
            return None;
        }
        let last_start = timed.iter().map(|(_, at)| *at).max().unwrap_or_default();
        let lengths = lab
            .ask(|| {
                let scenario = scenario_with(&self.document, larger)?;
                let longest = scenario.fault.iter().filter_map(Fault::span).max()?.0;
                Some(lengths_between_moments(Trial::new(&scenario), last_start, longest))
            })
            .await;
        let written_end = |(fault, at): &(&Fault, Span)| *at + fault.span().map_or(Span::ZERO, Span::from);
        let first_end = timed.iter().map(written_end).min().unwrap_or_default();
        let have_one_end = timed.iter().all(|fault| written_end(fault) == first_end);
        for end in lengths.unwrap_or_default().into_iter().map(|length| last_start + length) {
            let together = timed.iter().map(|(fault, at)| with_length(fault, end.saturating_sub(*at)));
            let mut cases: Vec<(Deviation, Vec<ValueChange>)> = vec![(
                Deviation::CommonEnd(timed.iter().map(|(fault, _)| (*fault).clone()).collect(), end),
                together.collect(),
            )];
            if first_end < end && !have_one_end {
                let further = end.saturating_sub(first_end);
                let longer =
                    timed.iter().filter_map(|(fault, _)| Some(with_length(fault, fault.span()?.0 + further)));
                let faults: Vec<&Fault> = timed.iter().map(|(fault, _)| *fault).collect();
                cases.push((resized(&faults, true), longer.collect()));
            }
            for (deviation, changes) in cases {
                let judged = lab.settle(scenario_with(&self.document, &changes)).await;
                let cell = judged.map(|judged| self.cell_of(deviation, &changes, judged));
                if cell.as_ref().is_some_and(FixCell::fails) {
                    return cell;
                }
            }
        }
        None
    }

    fn cell_of(&self, deviation: Deviation, changes: &[ValueChange], judged: Judged) -> FixCell {
        FixCell::of_run(self.goal.run.failure, deviation, [&self.goal.run.changes, changes].concat(), judged)
    }

    /// Returns the cell for the run that a sweep has found, if the document with its fault confirms it.
    async fn failed(&self, lab: &Lab, swept: &Swept<'_>, lock: Option<&OwnLock>) -> Option<FixCell> {
        let Swept { fault, survey, record, .. } = *swept;
        let hit = record.found.as_ref()?;
        let own = [survey.lengthening.clone(), changes_of(fault, hit)].concat();
        // A fault that was found is not dropped for lack of the run that confirms it.
        lab.lift_budget();
        let judged = lab.settle(scenario_with(&self.document, &own)).await?;
        let mut cell = self.cell_of(Deviation::AsWritten, &own, judged);
        let run = cell.failed.as_mut()?;
        let varies_length = matches!(hit.fault.form, Form::Other(_) | Form::PauseBeforeSend);
        let length = if varies_length { hit.fault.length } else { None };
        let reach =
            if run.failure == self.goal.run.failure { self.reach(lab, swept, lock).await } else { None };
        run.deviation = match (length, hit.fault.size().zip(size_of(fault))) {
            (Some(length), _) => {
                Deviation::Length { fault: Box::new(fault.clone()), length, is_least: reach.is_some() }
            }
            (None, Some((size, own))) if size != own => resized(&[fault], size > own),
            (None, _) => Deviation::Start(Box::new(fault.clone()), hit.at),
        };
        if length.is_some() {
            let scope = Scope::of(Varied::OwnFault { id: fault.id().to_owned(), any_point: false });
            let claim = match reach {
                Some(reach) => {
                    let scope = Scope { starts: Some((Span::ZERO, self.scenario.duration.0)), ..scope };
                    Claim::new(
                        scope.up_to(Extent::Time(reach.round)),
                        Statement::Never(run.failure),
                        Basis::Sampled(record.runs()),
                    )
                }
                None => Claim::of_size(scope, run.failure, length),
            };
            run.claim = claim.about(&self.goal.run.changes).shown_by(run.changes.clone());
        }
        Some(FixCell { reach, deviation: run.deviation.clone(), ..cell })
    }

    /// Returns the longest length with which no start fails, if a round one near it also holds for such a fault of any worker.
    async fn reach(&self, lab: &Lab, swept: &Swept<'_>, lock: Option<&OwnLock>) -> Option<Reach> {
        let has_all_starts =
            swept.is_least && swept.record.rounds >= Budget::LIMIT.rounds && swept.record.is_complete();
        let failing = swept.record.found.as_ref().and_then(|hit| hit.fault.length);
        let failing = failing.filter(|failing| has_all_starts && *failing > SHORTEST)?;
        let longest = span(steps(failing.saturating_sub(SHORTEST)));
        // The same kind of fault can fail a little sooner at another point, and much sooner in another process.
        for round in [longest, longest.scaled(97, 100)].map(rounded_down) {
            let holds = match lock {
                Some(lock) if self.goal.run.failure == Failure::Damage => {
                    lock.survives(lab, swept.fault.kind(), round).await
                }
                _ => true,
            };
            if holds {
                return Some(Reach { length: longest, round });
            }
        }
        None
    }
}

fn resized(faults: &[&Fault], is_larger: bool) -> Deviation {
    Deviation::Resized { faults: faults.iter().copied().cloned().collect(), is_larger }
}

/// Returns the jump of a clock, the delay of a message, or else the length.
fn size_of(fault: &Fault) -> Option<Span> {
    match fault {
        Fault::ClockJump(jump) => Some(Span::from_micros(jump.by.0.unsigned_abs())),
        Fault::Delay(delay) => Some(delay.extra.0),
        _ => fault.span().map(Span::from),
    }
}

fn with_size(fault: &Fault, size: Span) -> ValueChange {
    match fault {
        Fault::ClockJump(jump) => {
            let by = SignedDur(size.display_micros() * jump.by.0.signum());
            ValueChange::new(Path::fault(fault.id(), FaultKey::BY), &by.to_string())
        }
        Fault::Delay(_) => change(&Path::fault(fault.id(), FaultKey::EXTRA), size.min(DELAY_MAX)),
        _ => with_length(fault, size),
    }
}

/// Returns the changes that give a fault the start and the size of a run.
fn changes_of(fault: &Fault, hit: &Hit) -> Vec<ValueChange> {
    let size = match hit.fault.form {
        Form::Jump(_) | Form::LateMessage(..) => hit.fault.size().map(|size| with_size(fault, size)),
        _ => hit.fault.length.map(|length| with_length(fault, length)),
    };
    [change(&Path::fault(fault.id(), FaultKey::AT), hit.at)].into_iter().chain(size).collect()
}

/// Rounds down by less than a twentieth.
fn rounded_down(length: Span) -> Span {
    let unit = 10_u64.pow((steps(length) / 20).max(1).ilog10());
    span(steps(length) / unit * unit)
}
