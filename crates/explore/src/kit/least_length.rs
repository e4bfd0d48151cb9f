//! The shortest length of a fault with which some start fails.
//!
//! The search looks for a failing start, shortens the fault until it passes, and examines the next shorter length with a
//! strip over all starts. It repeats this until a strip has no failure. A failure need not grow with the length, so the
//! search also examines all starts with the document's own length, all lengths at some starts that cause a
//! stale write, and a few runs with other lengths. If each start has a slightly different limit, the longest length that
//! passes can be a little below the lowest one.

use std::sync::Arc;

use document::skip_invalid;
use kernel::Span;
use scenario::{Trial, Unsettled};

use super::catalogue::OwnFault;
use super::runner::{Runner, Sought, Step, Work};
use super::sweep::lengths_between_moments;
use super::timed_fault::{TimedFault, span, steps};
use super::trial::with_step;
use crate::kit::strip::{Interval, Strip, StripSearch};
use crate::kit::vary::Vary;

/// Start of a fault, and its length in steps.
pub(crate) type Placed = (Span, u64);

/// Number of failing lengths after which the next one is shorter by more than one step.
const SMALL_DECREASES: u32 = 30;
/// Number of lengths to examine besides the longest one that passes.
const SHORTER_LENGTHS: u64 = 5;
/// Number of starts at which the length varies, besides the first one with a stale write.
const SWEEPS: usize = 4;
/// Number of simulations for each of these lengths and starts.
const SAMPLE: Work = Work::runs(60);
/// Number of writes at which a pause before a send starts first.
const FIRST_WRITES: usize = 10;

/// Findings of a [`LengthSearch`].
#[derive(Clone, Default, Debug)]
pub(crate) struct Lengths {
    /// Lengths for which no start fails, with the proven share of starts. All are below the failing one.
    pub(crate) passing: Vec<(u64, f64)>,
    /// Shortest failing fault that is known.
    pub(crate) failing: Option<Placed>,
    /// Reason for which runs with a further length did not settle.
    pub(crate) unsettled: Option<Unsettled>,
}

impl Lengths {
    pub(crate) fn longest(&self) -> Option<(u64, f64)> {
        self.passing.iter().copied().max_by_key(|(length, _)| *length)
    }
}

/// Returns [`LengthSearch::first`] for a fault of the document. A sample of starts would miss the pause that holds back a write.
pub(crate) fn first_starts(runner: &mut Runner, fault: &TimedFault) -> Step<Vec<Span>> {
    if !fault.is_before_send() {
        return Ok(Vec::new());
    }
    let starts = runner.ask(&|| {
        let own = OwnFault::of(&fault.document, &fault.id)?;
        let mut starts = own.before_writes();
        starts.drain(..starts.len().saturating_sub(FIRST_WRITES));
        Some((starts, Work::of_run(own.steps())))
    })?;
    Ok(starts.unwrap_or_default())
}

#[derive(Clone, Copy)]
pub(crate) struct LengthSearch<'a> {
    pub(crate) fault: &'a TimedFault,
    pub(crate) fails: Sought,
    /// Starts to try before the others.
    pub(crate) first: &'a [Span],
}

impl LengthSearch<'_> {
    /// Searches below the failing fault that `found` has, or else up to `longest`.
    pub(crate) fn run(&self, runner: &mut Runner, mut longest: u64, found: &mut Lengths) -> Step<()> {
        let (mut next, mut failures) = (found.failing, 0);
        loop {
            while let Some((start, length)) = next {
                failures += 1;
                *found = Lengths { failing: next, ..Lengths::default() };
                let length = runner.shortest(
                    &|| skip_invalid(self.fault.with_start(start)),
                    &self.fault.span(),
                    length,
                    self.fails,
                )?;
                found.failing = Some((start, length));
                // Many starts can fail, each with a slightly shorter fault.
                let doublings = u32::saturating_sub(failures, SMALL_DECREASES);
                longest = length - (1 << doublings.min(32)).min(length.div_ceil(2));
                next =
                    if failures <= SMALL_DECREASES { self.neighbor(runner, (start, longest))? } else { None };
            }
            next = self.examine(runner, longest, found)?;
            if next.is_none() {
                break;
            }
        }
        // A larger decrease can have passed a limit that is just below the known one.
        if let Some((start, length)) = found.failing.filter(|(_, length)| *length > longest + 1) {
            found.failing = self.neighbor(runner, (start, length - 1))?.or(found.failing);
        }
        Ok(())
    }

    /// Tries the next start and the previous one, because the shortest failing length often changes with the start. Of
    /// all starts with the same decisions, returns the farthest.
    fn neighbor(&self, runner: &mut Runner, (start, length): Placed) -> Step<Option<Placed>> {
        let (fault, later) = (self.fault, steps(start) + 1);
        let earlier = steps(start.saturating_sub(Span::from_micros(1)));
        for (next, limits) in [(later, (later, fault.duration)), (earlier, (0, earlier))] {
            if length > 0
                && span(next) != start
                && next <= fault.duration
                && let Some(runs) =
                    runner.sample(&|| skip_invalid(fault.with_length(length)), &fault.at(), next, limits)?
                && (self.fails)(&runs)
            {
                return Ok(Some((if next == later { runs.to() } else { runs.from() }, length)));
            }
        }
        Ok(None)
    }

    /// Examines all starts with one length, until one fails.
    pub(crate) fn starts(&self, runner: &mut Runner, length: u64, most: Work) -> Step<Option<Arc<Strip>>> {
        let search = || {
            let search = StripSearch::of_own_path(
                &skip_invalid(self.fault.with_length(length))?,
                &self.fault.starts(),
            )?;
            Some(search.beginning_with(self.first.to_vec()))
        };
        runner.within(most, |runner| runner.strip(&search, self.fails))
    }

    /// Returns the last value of the first failing range.
    pub(crate) fn failing(&self, strip: &Strip) -> Option<Span> {
        strip.intervals().iter().find(|runs| (self.fails)(runs)).map(Interval::to)
    }

    /// Returns a failing length at one start. Some stores fail only if the stale write arrives during the takeover, so the
    /// first faults end between the moments of the longest one.
    fn failing_length(&self, runner: &mut Runner, start: Span, longest: u64) -> Step<Option<Placed>> {
        let document = || skip_invalid(self.fault.with_start(start));
        let first = runner.ask(&|| {
            let scenario =
                skip_invalid(with_step(&document()?, &self.fault.span(), longest))?.scenario().ok()?;
            let (lengths, work) = lengths_between_moments(Trial::new(&scenario), start, span(longest));
            Some((
                lengths.into_iter().rev().map(|length| span(steps(length).max(1))).collect::<Vec<_>>(),
                work,
            ))
        })?;
        let lengths = Vary { path: self.fault.span(), from: span(1), to: span(longest) };
        let search = || {
            let search = StripSearch::of_own_path(&document()?, &lengths)?;
            Some(search.beginning_with(first.clone()?).seeking_rejections())
        };
        let strip = runner.within(SAMPLE, |runner| runner.strip(&search, self.fails))?;
        Ok(strip.and_then(|strip| Some((start, steps(self.failing(&strip)?)))))
    }

    /// Examines lengths up to `longest`. Returns the first failing fault.
    fn examine(&self, runner: &mut Runner, longest: u64, found: &mut Lengths) -> Step<Option<Placed>> {
        let (own, all) = (self.fault.length.min(longest), Work::runs(u64::MAX));
        let mut plan = match found.failing {
            // A search that ends early must not call the document's own fault safe without a look at it.
            None => vec![(own, all), (longest, all)],
            Some(_) => vec![(longest, all), (own, all)],
        };
        let parts = (1..=SHORTER_LENGTHS).rev();
        plan.extend(parts.map(|part| (longest * part / (SHORTER_LENGTHS + 1), SAMPLE)));
        for (length, most) in plan {
            if length == 0 || found.passing.iter().any(|(known, _)| *known == length) {
                continue;
            }
            let Some(strip) = self.starts(runner, length, most)? else { break };
            if let Some(start) = self.failing(&strip) {
                return Ok(Some((start, length)));
            }
            found.unsettled = strip.unsettled();
            if found.unsettled.is_some() {
                // A length that is unknown makes a claim about longer ones false.
                found.passing.retain(|(known, _)| *known < length);
                break;
            }
            // A length that passes stands for all shorter ones, so the sweeps of those come first.
            let is_longest_so_far = found.longest().is_none_or(|(known, _)| known < length);
            if is_longest_so_far {
                for start in strip.with_stale_writes(SWEEPS).into_iter().rev() {
                    if let Some(failing) = self.failing_length(runner, start, length)? {
                        return Ok(Some(failing));
                    }
                }
            }
            if runner.is_spent() {
                break;
            }
            found.passing.push((length, strip.proven()));
        }
        Ok(None)
    }
}
