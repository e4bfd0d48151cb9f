//! Values that a search for fixes varies, and their outcomes.

use std::sync::Arc;

use document::model::{At, Fault, Scenario};
use document::remedies::Sort;
use document::{Document, FaultKey, Path, ValueChange};
use kernel::Span;

use super::goal::Subject;
use super::{FailedRun, Failure, Fix, Origin, Shares};
use crate::kit::claim::{Basis, Claim, Extent, Scope, Statement, Varied};
use crate::kit::deviation::Deviation;
use crate::kit::lab::Lab;
use crate::kit::new_fault::{NewFault, faults_of};
use crate::kit::outcome::violates_safety;
use crate::kit::search::Work;
use crate::kit::shown_run::lasting_for_start;
use crate::kit::strip::{Interval, Strip, StripSearch};
use crate::kit::timed_fault::{TimedFault, span};
use crate::kit::trial::{change, changed, remedied, scenario_with};
use crate::kit::vary::Vary;
use crate::kit::violation::{Sought, Violation};

/// Number of faults whose starts vary if the user has chosen none.
const FAULTS_MAX: usize = 4;

/// Values to examine, with one length of the fault.
#[derive(Clone, Debug)]
pub(super) struct Range {
    pub(super) vary: Vary,
    /// Fault whose start varies.
    pub(super) fault: Option<Fault>,
    /// Length of the fault; `None` for that of the document.
    pub(super) length: Option<Span>,
    /// Outcomes without a fix.
    pub(super) before: Option<Arc<Strip>>,
    added: Option<Added>,
}

/// A fault that the document lacks.
#[derive(Clone, Debug)]
struct Added {
    fault: NewFault,
    /// A start with which it does damage.
    start: Span,
    /// Changes that replace the document's faults by it.
    changes: Vec<ValueChange>,
}

pub(super) fn with_length(fault: &Fault, length: Span) -> ValueChange {
    change(&Path::fault(fault.id(), FaultKey::FOR), length)
}

/// Returns the path of a fault's start, or of its delay after the event that it waits for.
fn start_of(fault: &Fault) -> Path {
    let key = if matches!(fault.at(), At::After(_)) { FaultKey::AT_PLUS } else { FaultKey::AT };
    Path::fault(fault.id(), key)
}

impl Range {
    /// Returns all starts of the first faults.
    pub(super) fn of_faults(scenario: &Scenario) -> Vec<Self> {
        let faults = scenario.fault.iter().filter(|fault| fault.enabled());
        let range = |fault: &Fault| {
            let vary = Vary { path: start_of(fault), from: Span::ZERO, to: scenario.duration.0 };
            Self { vary, fault: Some(fault.clone()), length: None, before: None, added: None }
        };
        faults.take(FAULTS_MAX).map(range).collect()
    }

    /// Returns several lengths if the start of a fault varies, and all starts if its length varies.
    pub(super) fn of_choice(document: &Document, scenario: &Scenario, vary: &Vary) -> Vec<Self> {
        let is_varied =
            |fault: &&Fault| [start_of(fault), Path::fault(fault.id(), FaultKey::FOR)].contains(&vary.path);
        let fault = scenario.fault.iter().find(is_varied);
        let is_start = fault.is_some_and(|fault| start_of(fault) == vary.path);
        let Some(timed) = fault.and_then(|fault| TimedFault::new(document, fault.id()).ok()) else {
            return vec![Self {
                vary: vary.clone(),
                fault: fault.filter(|_| is_start).cloned(),
                length: None,
                before: None,
                added: None,
            }];
        };
        let (vary, mut lengths) = if is_start {
            let long = (timed.length * 2).min(timed.length.max(timed.duration / 2));
            (vary.clone(), [timed.length, long, timed.length.div_ceil(2)].map(span).to_vec())
        } else {
            (
                timed.starts(),
                vary.samples(4).into_iter().rev().filter(|length| *length > Span::ZERO).collect(),
            )
        };
        lengths.dedup();
        let range = |length| {
            let length = (length != span(timed.length)).then_some(length);
            Self { vary: vary.clone(), fault: fault.cloned(), length, before: None, added: None }
        };
        lengths.into_iter().map(range).collect()
    }

    /// Returns all starts of a fault that replaces those of the document.
    pub(super) fn of_added(subject: &Subject, fault: &NewFault, at: Span) -> Option<Self> {
        let lasting = lasting_for_start(&subject.scenario, at);
        let (document, _) = fault.alone_in(&changed(&subject.document, &lasting)?, at)?;
        let range = Self::of_faults(&document.scenario().ok()?).pop()?;
        let added =
            Added { fault: fault.clone(), start: at, changes: [lasting, faults_of(&document)].concat() };
        Some(Self { added: Some(added), ..range })
    }

    /// Returns the start with which an added fault is known to do damage.
    pub(super) fn added_start(&self) -> Option<Span> {
        self.added.as_ref().map(|added| added.start)
    }

    /// Returns the changes that all values share.
    fn setup(&self) -> Vec<ValueChange> {
        let length = self.fault.as_ref().zip(self.length).map(|(fault, length)| with_length(fault, length));
        self.added.iter().flat_map(|added| &added.changes).cloned().chain(length).collect()
    }

    /// Returns the search, which begins with these values.
    pub(super) fn search(&self, document: &Document, first: Vec<Span>) -> Option<StripSearch> {
        Some(StripSearch::of_own_path(&changed(document, &self.setup())?, &self.vary)?.beginning_with(first))
    }

    /// Returns the changes of the document for one value.
    pub(super) fn changes(&self, value: Span) -> Vec<ValueChange> {
        [self.setup(), vec![change(&self.vary.path, value)]].concat()
    }

    /// Returns the claim that no value of a strip has a failure.
    pub(super) fn claim(&self, strip: &Strip, failure: Failure) -> Claim {
        let sizes = Some((Extent::Time(self.vary.from), Extent::Time(self.vary.to)));
        let scope = Scope { sizes, ..Scope::of(Varied::Duration(self.vary.path.clone())) };
        Claim::new(scope, Statement::Never(failure), Basis::of(strip.proven() == 1.0, strip.runs))
            .about(&self.setup())
    }

    pub(super) fn deviation(&self, value: Span) -> Deviation {
        match (&self.added, &self.fault) {
            (Some(added), _) => Deviation::AddedAt(added.fault.clone(), value),
            (None, Some(fault)) => {
                Deviation::VariedStart { fault: Box::new(fault.clone()), start: value, length: self.length }
            }
            (None, None) => Deviation::Value(self.vary.path.clone(), value),
        }
    }

    /// Returns the value with which workers wait longest for a takeover.
    pub(super) fn slowest(&self) -> Option<Span> {
        let intervals = self.before.as_ref()?.intervals().iter().filter(|interval| interval.proven);
        // The earlier a fault begins, the longer the wait until the end of the run.
        intervals.max_by_key(|interval| interval.most.longest_takeover).map(Interval::from)
    }

    /// Returns at most `count` values with a failure, from all parts of the range.
    pub(super) fn failing(&self, failure: Failure, count: usize) -> Vec<Span> {
        let intervals = self.before.iter().flat_map(|strip| strip.intervals());
        let failing = intervals.filter(|interval| interval.proven && has(interval, failure));
        let values: Vec<Span> = failing.map(Interval::middle).collect();
        let known = if failure == Failure::Damage { self.added_start() } else { None };
        let spread = values.iter().copied().step_by(values.len().div_ceil(count).max(1));
        known.into_iter().chain(spread).take(count).collect()
    }
}

/// Values that were examined.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Examined {
    pub(crate) vary: Vary,
    /// Fault whose start varies.
    pub(crate) fault: Option<Fault>,
    /// Its lengths, in ascending order.
    pub(crate) lengths: Vec<Span>,
}

pub(super) fn examined(ranges: &[Range]) -> Vec<Examined> {
    let ranges: Vec<&Range> = ranges.iter().filter(|range| range.before.is_some()).collect();
    let together = |same: &[&Range]| {
        let Range { vary, fault, .. } = same[0];
        let mut lengths: Vec<Span> =
            same.iter().filter_map(|range| range.length.or(Some(fault.as_ref()?.span()?.0))).collect();
        kernel::order::by_key(&mut lengths, |length| *length);
        Examined { vary: vary.clone(), fault: fault.clone(), lengths }
    };
    ranges.chunk_by(|one, next| one.vary == next.vary).map(together).collect()
}

fn has(interval: &Interval, failure: Failure) -> bool {
    interval.assessment.is_some_and(|assessment| failure.is_in(assessment))
}

/// Returns the average shares among the examined values, or `None` without such values.
pub(super) fn shares(strips: &[Option<Arc<Strip>>]) -> Option<Shares> {
    let examined = |strip: &Strip| strip.share_of(|interval| interval.assessment.is_some());
    let known: Vec<_> = strips.iter().flatten().filter(|strip| examined(strip) > 0.0).collect();
    let share = |counts: &dyn Fn(&Interval) -> bool| {
        known.iter().map(|strip| strip.share_of(counts) / examined(strip)).sum::<f64>() / known.len() as f64
    };
    (!known.is_empty()).then(|| Shares {
        harm: share(&Interval::violates_safety),
        failures: Failure::ALL.map(|failure| share(&|interval| has(interval, failure))),
        unknown: share(&|interval| interval.unsettled().is_some() && !interval.violates_safety()),
        proven: strips.iter().all(|strip| strip.as_ref().is_some_and(|strip| strip.proven() == 1.0)),
    })
}

/// Returns the share of harmful values, or 1 if only the run as written does harm.
pub(super) fn harm(shares: Option<Shares>, written: &scenario::Judged) -> f64 {
    let is_harmful = violates_safety(written);
    shares.map(|shares| shares.harm).filter(|harm| *harm > 0.0).unwrap_or(f64::from(u8::from(is_harmful)))
}

/// Returns a fix with its outcome for the varied values. If it removes the failure `removed` from the first run, a varied
/// one that has it or damage is among its limits.
pub(super) async fn varied(
    lab: &Lab,
    subject: &Subject,
    failure: Failure,
    removed: Option<Failure>,
    fix: &Fix,
) -> Fix {
    let mut strips = Vec::new();
    for (index, range) in subject.ranges.iter().enumerate() {
        let is_replaced =
            fix.sort() == Sort::Operation || fix.changes.iter().any(|change| change.path == *range.vary.path);
        let fixed = if is_replaced { None } else { remedied(&subject.document, &fix.changes) };
        let search = fixed.and_then(|fixed| range.search(&fixed, range.failing(failure, 12)));
        let most = Work {
            steps: lab.share((subject.ranges.len() - index) as u64).steps,
            ..subject.runs_per_range(true)
        };
        strips.push(lab.strip(search, most, |_| false).await);
    }
    let Some(shares) = shares(&strips) else { return fix.clone() };
    let examined = subject.ranges.iter().zip(&strips).filter(|_| shares.is_free_of(failure));
    let claims = examined.filter_map(|(range, strip)| Some(range.claim(strip.as_ref()?, failure))).collect();
    let harm = if shares.harm > 0.0 { shares.harm } else { fix.harm };
    let mut fix = Fix { shares: Some(shares), proven: shares.proven, harm, claims, ..fix.clone() };
    if let Some(removed) = removed {
        let mut limit = failing_start(lab, subject, &fix, removed, &strips).await;
        if limit.is_none() && removed != Failure::Damage {
            limit = failing_start(lab, subject, &fix, Failure::Damage, &strips).await;
        }
        fix.still_breaks.extend(limit);
    }
    fix
}

/// Returns a varied run that still fails with a fix, other than by a holder's repeated write.
async fn failing_start(
    lab: &Lab,
    subject: &Subject,
    fix: &Fix,
    failure: Failure,
    strips: &[Option<Arc<Strip>>],
) -> Option<FailedRun> {
    // A start that was found is not dropped for lack of the run that confirms it.
    lab.lift_budget();
    for (range, strip) in subject.ranges.iter().zip(strips) {
        let mut intervals = strip.iter().flat_map(|strip| strip.intervals());
        let Some(harmful) = intervals.find(|runs| runs.proven && has(runs, failure)) else {
            continue;
        };
        let (deviation, changes) = (range.deviation(harmful.middle()), range.changes(harmful.middle()));
        let run = lab
            .ask(|| {
                let run = Sought::Damage
                    .settle(&scenario_with(&remedied(&subject.document, &fix.changes)?, &changes)?);
                Some((run, Work::of_run(run.0.steps)))
            })
            .await;
        if let Some((judged, violation)) = run
            && failure.occurs_in(&judged)
            && (failure != Failure::Damage || violation == Some(Violation::Unsafe))
        {
            return Some(FailedRun::example(failure, deviation, changes, judged, Origin::Remains));
        }
    }
    None
}
