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
use super::lab::{IsSought, Lab, Shared};
use super::search::Work;
use super::sweep::lengths_between_moments;
use super::timed_fault::{TimedFault, span, steps, with_step};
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
pub(crate) async fn first_starts(lab: &Lab, fault: &TimedFault) -> Vec<Span> {
    if !fault.is_before_send() {
        return Vec::new();
    }
    let starts = lab
        .ask(|| {
            let own = OwnFault::of(&fault.document, &fault.id)?;
            let mut starts = own.before_writes();
            starts.drain(..starts.len().saturating_sub(FIRST_WRITES));
            Some((starts, Work::of_run(own.steps())))
        })
        .await;
    starts.unwrap_or_default()
}

#[derive(Clone, Copy)]
pub(crate) struct LengthSearch<'a> {
    pub(crate) fault: &'a TimedFault,
    pub(crate) fails: IsSought,
    /// Starts to try before the others.
    pub(crate) first: &'a [Span],
}

impl LengthSearch<'_> {
    /// Searches below the failing fault that `found` has, or else up to `longest`.
    pub(crate) async fn run(&self, lab: &Lab, mut longest: u64, found: &Shared<Lengths>) {
        let (mut next, mut failures) = (found.get().failing, 0);
        loop {
            while let Some((start, length)) = next {
                failures += 1;
                found.set(Lengths { failing: next, ..Lengths::default() });
                let length = lab
                    .shortest(
                        skip_invalid(self.fault.with_start(start)).as_ref(),
                        &self.fault.span(),
                        length,
                        self.fails,
                    )
                    .await;
                found.lock().failing = Some((start, length));
                // Many starts can fail, each with a slightly shorter fault.
                let doublings = u32::saturating_sub(failures, SMALL_DECREASES);
                longest = length - (1 << doublings.min(32)).min(length.div_ceil(2));
                next = if failures <= SMALL_DECREASES {
                    self.neighbor(lab, (start, longest)).await
                } else {
                    None
                };
            }
            next = self.examine(lab, longest, found).await;
            if next.is_none() {
                break;
            }
        }
        // A larger decrease can have passed a limit that is just below the known one.
        if let Some((start, length)) = found.get().failing.filter(|(_, length)| *length > longest + 1) {
            let shorter = self.neighbor(lab, (start, length - 1)).await;
            found.lock().failing = shorter.or(Some((start, length)));
        }
    }

    /// Tries the next start and the previous one, because the shortest failing length often changes with the start. Of
    /// all starts with the same decisions, returns the farthest.
    async fn neighbor(&self, lab: &Lab, (start, length): Placed) -> Option<Placed> {
        let (fault, later) = (self.fault, steps(start) + 1);
        let earlier = steps(start.saturating_sub(Span::from_micros(1)));
        for (next, limits) in [(later, (later, fault.duration)), (earlier, (0, earlier))] {
            if length > 0
                && span(next) != start
                && next <= fault.duration
                && let Some(runs) = lab
                    .sample(skip_invalid(fault.with_length(length)).as_ref(), &fault.at(), next, limits)
                    .await
                && (self.fails)(&runs)
            {
                return Some((if next == later { runs.to() } else { runs.from() }, length));
            }
        }
        None
    }

    /// Examines all starts with one length, until one fails.
    pub(crate) async fn starts(&self, lab: &Lab, length: u64, most: Work) -> Option<Arc<Strip>> {
        let search = || {
            let search = StripSearch::of_own_path(
                &skip_invalid(self.fault.with_length(length))?,
                &self.fault.starts(),
            )?;
            Some(search.beginning_with(self.first.to_vec()))
        };
        lab.strip(search(), most, self.fails).await
    }

    /// Returns the last value of the first failing range.
    pub(crate) fn failing(&self, strip: &Strip) -> Option<Span> {
        strip.intervals().iter().find(|runs| (self.fails)(runs)).map(Interval::to)
    }

    /// Returns a failing length at one start. Some stores fail only if the stale write arrives during the takeover, so the
    /// first faults end between the moments of the longest one.
    async fn failing_length(&self, lab: &Lab, start: Span, longest: u64) -> Option<Placed> {
        let document = || skip_invalid(self.fault.with_start(start));
        let first = lab
            .ask(|| {
                let scenario =
                    skip_invalid(with_step(&document()?, &self.fault.span(), longest))?.scenario().ok()?;
                let (lengths, work) = lengths_between_moments(Trial::new(&scenario), start, span(longest));
                Some((
                    lengths.into_iter().rev().map(|length| span(steps(length).max(1))).collect::<Vec<_>>(),
                    work,
                ))
            })
            .await;
        let lengths = Vary { path: self.fault.span(), from: span(1), to: span(longest) };
        let search = || {
            let search = StripSearch::of_own_path(&document()?, &lengths)?;
            Some(search.beginning_with(first.clone()?).seeking_rejections())
        };
        let strip = lab.strip(search(), SAMPLE, self.fails).await;
        strip.and_then(|strip| Some((start, steps(self.failing(&strip)?))))
    }

    /// Examines lengths up to `longest`. Returns the first failing fault.
    async fn examine(&self, lab: &Lab, longest: u64, found: &Shared<Lengths>) -> Option<Placed> {
        let (own, all) = (self.fault.length.min(longest), Work::runs(u64::MAX));
        let mut plan = match found.get().failing {
            // A search that ends early must not call the document's own fault safe without a look at it.
            None => vec![(own, all), (longest, all)],
            Some(_) => vec![(longest, all), (own, all)],
        };
        let parts = (1..=SHORTER_LENGTHS).rev();
        plan.extend(parts.map(|part| (longest * part / (SHORTER_LENGTHS + 1), SAMPLE)));
        for (length, most) in plan {
            if length == 0 || found.lock().passing.iter().any(|(known, _)| *known == length) {
                continue;
            }
            let Some(strip) = self.starts(lab, length, most).await else { break };
            if let Some(start) = self.failing(&strip) {
                return Some((start, length));
            }
            found.lock().unsettled = strip.unsettled();
            if strip.unsettled().is_some() {
                // A length that is unknown makes a claim about longer ones false.
                found.lock().passing.retain(|(known, _)| *known < length);
                break;
            }
            // A length that passes stands for all shorter ones, so the sweeps of those come first.
            let is_longest_so_far = found.lock().longest().is_none_or(|(known, _)| known < length);
            if is_longest_so_far {
                for start in strip.with_stale_writes(SWEEPS).into_iter().rev() {
                    if let Some(failing) = self.failing_length(lab, start, length).await {
                        return Some(failing);
                    }
                }
            }
            if lab.is_spent() {
                break;
            }
            found.lock().passing.push((length, strip.proven()));
        }
        None
    }
}
