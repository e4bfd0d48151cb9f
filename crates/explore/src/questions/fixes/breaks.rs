//! Looks for the limits of a fix: other starts, a longer fault, and other faults.

use document::model::{At, Fault, FaultKind, Scenario};
use document::remedies::Role;
use document::text::length;
use document::{Document, Dur, Value, ValueChange};
use kernel::{STEP_MICROS, SimTime, Span};
use scenario::Judged;

use super::goal::{Goal, Subject, threshold};
use super::other_faults::{OtherFault, beyond_takeover, of_holder, other_faults, starts};
use super::runner::{Runner, Step};
use super::variations::{noun, shares, with_length};
use super::{FailedRun, Failure, Fix, changed};
use crate::kit::timed_fault::span;
use crate::{Interval, LongestSafeSearch, Safety, StripSearch, Vary};

/// Number of faults that are reported for one fix.
const BREAKS_MAX: usize = 3;

/// A fix with the documents that its examination needs.
pub(super) struct Fixed {
    fix: Fix,
    /// The scenario as written, with the fix.
    written: Document,
    /// The repaired run.
    repaired: Document,
    scenario: Scenario,
    others: Vec<OtherFault>,
    /// Starts of the other faults as TOML, and whether the faults of the document stay enabled.
    starts: Vec<(String, bool)>,
}

impl Fixed {
    pub(super) fn new(subject: &Subject, goal: &Goal, fix: &Fix) -> Option<Self> {
        let (written, repaired) =
            (changed(&subject.document, &fix.changes)?, changed(&goal.document, &fix.changes)?);
        let scenario = repaired.scenario().ok()?;
        let starts = starts(&repaired, &scenario);
        Some(Self { fix: fix.clone(), written, repaired, starts, others: other_faults(&scenario), scenario })
    }

    /// Returns the fix with its limits.
    pub(super) fn examine(&self, runner: &mut Runner, subject: &Subject, goal: &Goal) -> Step<Fix> {
        let mut fix = self.fix.clone();
        if fix.unlocks_by_force() {
            return Ok(fix);
        }
        let longer = self.longer_fault(runner, goal)?;
        fix.still_breaks.extend(longer.iter().map(|(_, run)| run.clone()));
        if !fix.after.assessment.is_unsafe {
            let harmful = longer.as_ref().filter(|(_, run)| run.failure == Failure::Damage);
            let exposing = self.exposing_fault(runner, harmful.map(|(length, _)| *length))?;
            self.try_other_faults(runner, goal, exposing.as_ref(), &mut fix)?;
        }
        let has_duration = fix.remedies.iter().any(|remedy| remedy.kind.role() == Role::Duration);
        let limited =
            goal.fault.as_ref().zip(longer).filter(|_| has_duration && goal.run.failure == Failure::Damage);
        let mut strips = Vec::new();
        for (index, range) in subject.ranges.iter().enumerate() {
            let is_replaced = fix.changes.iter().any(|change| change.path == range.vary.path);
            let search = || {
                Some((
                    range.search(&self.written).filter(|_| !is_replaced)?,
                    range.failing(goal.run.failure, 12),
                ))
            };
            let left = subject.ranges.len() - index + if limited.is_some() { 2 } else { 0 };
            strips.push(runner.strip(&search, subject.runs_per_range(true), left as u64)?);
        }
        fix.shares = shares(&strips);
        if let Some(shares) = fix.shares {
            fix.proven = shares.proven;
            fix.harm = if shares.harm > 0.0 { shares.harm } else { fix.harm };
        }
        if let Some((fault, (harmful, _))) = limited
            && let At::Instant(start) = fault.at()
        {
            let [start, harmful] = [start.0, harmful].map(|span| span.as_micros() / STEP_MICROS);
            let search =
                || Some(LongestSafeSearch::new(&self.repaired, fault.id()).ok()?.below(start, harmful));
            let safe = runner.limit(&search)?.and_then(|limit| limit.examined.last().copied());
            fix.limit = safe.filter(|safe| safe.proven == 1.0).map(|safe| safe.length);
        }
        Ok(fix)
    }

    /// Returns a length of the run's own fault with which the failure is back.
    fn longer_fault(&self, runner: &mut Runner, goal: &Goal) -> Step<Option<(Span, FailedRun)>> {
        let Some(fault) = goal.fault.as_ref().filter(|_| self.fix.removes) else { return Ok(None) };
        let (failure, now) = (goal.run.failure, fault.span().unwrap_or_default().0);
        let long = now.times(3).max(beyond_takeover(&self.scenario));
        let run =
            runner.settled(&|| changed(&self.repaired, &[with_length(fault, long)])?.scenario().ok())?;
        let (long, run) = match run {
            Some(run) if failure.occurs_in(&run) => (long, run),
            // Some stores fail only if the stale write arrives during the takeover.
            Some(run) if failure == Failure::Damage && run.verdict.stale_rejected > 0 => {
                let Some(found) = self.harmful_length(runner, fault, (now, long))? else { return Ok(None) };
                found
            }
            Some(_) | None => return Ok(None),
        };
        let (span, judged) =
            threshold(runner, &self.repaired, fault, failure, (now, long))?.1.unwrap_or((long, run));
        let changes = [goal.run.changes.as_slice(), &[with_length(fault, span)]].concat();
        let condition = format!("{} lasts {}", noun(fault), length(span));
        Ok(Some((span, FailedRun { failure, condition, changes, judged, tolerated: None })))
    }

    /// Returns a length in a range with which the fault does damage.
    fn harmful_length(
        &self,
        runner: &mut Runner,
        fault: &Fault,
        (from, to): (Span, Span),
    ) -> Step<Option<(Span, Judged)>> {
        const RUNS_MAX: u64 = 30;
        let lengths = Vary { path: with_length(fault, to).path, from, to };
        let search =
            || Some((StripSearch::new(&self.repaired, &lengths).ok()?.seeking_rejections(), Vec::new()));
        let strip = runner.strip(&search, RUNS_MAX, 3)?;
        let harmful = strip.and_then(|strip| Some(strip.ranges(Interval::is_unsafe).first()?.middle()));
        let Some(length) = harmful.map(span) else { return Ok(None) };
        let run =
            runner.settled(&|| changed(&self.repaired, &[with_length(fault, length)])?.scenario().ok())?;
        Ok(run.filter(|run| run.assessment.is_unsafe).map(|run| (length, run)))
    }

    /// Returns the shortest pause or partition of a holder that the verdict would name for a store that
    /// checks nothing, unless it is nearly as long as the `known` harmful length of the run's own fault.
    fn exposing_fault(&self, runner: &mut Runner, known: Option<Span>) -> Step<Option<OtherFault>> {
        if !self.fix.has_unchecked_store {
            return Ok(None);
        }
        let Some(Safety::Exposed { kind, worker, fault }) = runner.safety(&self.written)? else {
            return Ok(None);
        };
        if known.is_some_and(|known| fault.length.times(2) > known) {
            return Ok(None);
        }
        let start = format!("\"{}\"", Dur(fault.at.since(SimTime::ZERO)));
        Ok(Some(OtherFault { start: Some(start), ..of_holder(kind, &worker, fault.length, length) }))
    }

    /// Adds the other faults that do damage, each tried at a few points of the work.
    fn try_other_faults(
        &self,
        runner: &mut Runner,
        goal: &Goal,
        exposing: Option<&OtherFault>,
        fix: &mut Fix,
    ) -> Step<()> {
        let is_too_long = goal.run.failure == Failure::Damage && !fix.still_breaks.is_empty();
        let mut reported: Vec<_> = goal.fault.iter().filter(|_| is_too_long).map(Fault::kind).collect();
        for other in exposing.into_iter().chain(&self.others) {
            let is_reported = other.is_on_holder && reported.contains(&other.kind);
            // The shortest fault can be far shorter than the run's own one, at another start.
            if (is_reported && other.start.is_none()) || fix.still_breaks.len() >= BREAKS_MAX {
                continue;
            }
            // A restart can reset the tokens on which the protection against the other faults relies.
            let usual =
                self.starts.iter().filter(|(_, is_combined)| !is_combined || other.kind == FaultKind::Crash);
            let starts = other.start.clone().map_or_else(|| usual.cloned().collect(), |at| vec![(at, false)]);
            for (at, is_combined) in &starts {
                let changes = || self.with_fault(other, at, *is_combined);
                let Some(judged) = runner.settled(&|| changed(&self.written, &changes())?.scenario().ok())?
                else {
                    continue;
                };
                fix.other_faults += 1;
                if judged.assessment.is_unsafe {
                    let condition =
                        format!("{}{}", other.condition, if *is_combined { " as well" } else { "" });
                    fix.still_breaks.push(FailedRun {
                        failure: Failure::Damage,
                        condition,
                        changes: changes(),
                        judged,
                        tolerated: None,
                    });
                    reported.extend(other.is_on_holder.then_some(other.kind));
                    break;
                }
            }
        }
        // A sample that the budget has cut short must not read as one in which nothing broke.
        if runner.is_cut_short && fix.still_breaks.is_empty() {
            fix.other_faults = 0;
        }
        Ok(())
    }

    /// Returns the changes that add a fault, and that disable the others unless they are kept.
    fn with_fault(&self, other: &OtherFault, at: &str, keeps_others: bool) -> Vec<ValueChange> {
        let own = self.repaired.at("fault").and_then(Value::as_array).unwrap_or_default();
        let kind = other.kind.name();
        let part = |(nth, keys): (usize, &String)| {
            format!("{{ id = \"other-{}\", kind = \"{kind}\", at = {at}, {keys} }}", own.len() + nth)
        };
        let all: Vec<String> =
            own.iter().map(Value::to_string).chain(other.parts.iter().enumerate().map(part)).collect();
        let mut changes =
            vec![ValueChange { path: "fault".to_owned(), value: format!("[{}]", all.join(", ")) }];
        for fault in self.scenario.fault.iter().filter(|fault| fault.enabled() && !keeps_others) {
            changes.push(ValueChange {
                path: format!("fault.{}.enabled", fault.id()),
                value: "false".to_owned(),
            });
        }
        changes
    }
}
