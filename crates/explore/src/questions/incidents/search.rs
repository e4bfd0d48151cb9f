//! Finds the harmful starts of a fault for several of its lengths.

use document::{Document, Dur, Problems};
use kernel::{STEP_MICROS, Span};

use super::{HarmfulTime, UnknownStarts};
use crate::kit::outcome::{Outcome, violates_safety};
use crate::kit::search::{STEPS_MAX, Search};
use crate::kit::strip::{Interval, StripSearch};
use crate::kit::timed_fault::{TimedFault, span};
use crate::kit::vary::Vary;
use crate::questions::incidents::FaultLengths;

/// Search for the [`HarmfulTime`] of a fault, which can be interrupted at any time.
#[derive(Debug)]
pub struct HarmfulTimeSearch {
    fault: TimedFault,
    starts: Vary,
    given: FaultLengths,
    /// Lengths in ascending order, each with the searches for consecutive ranges of starts.
    lengths: Vec<(Span, Vec<StripSearch>)>,
    /// Number of lengths that can still be added.
    left: u64,
    /// Simulation steps for each length.
    budget: u64,
    has_store: bool,
    is_harmful_anyway: bool,
}

impl HarmfulTimeSearch {
    /// Maximum number of lengths to examine between the given ones.
    const BETWEEN: u64 = 10;
    /// Number of independent searches for each length.
    const PARTS: u64 = 8;
    /// Share of the result that the interpolation between two lengths may leave in doubt.
    const TOLERANCE: f64 = 0.05;

    /// Starts a search that simulates each given length, and further ones between them where the harmful
    /// time changes. Covers the first to the last of `starts`, or else the scenario's duration.
    ///
    /// # Errors
    /// If the document is invalid, if the fault has no length or starts after an event, or if it cannot have one of the lengths.
    pub fn for_lengths(
        document: &Document,
        fault: &str,
        starts: Option<&Vary>,
        lengths: &FaultLengths,
    ) -> Result<Self, Problems> {
        let mut given: Vec<Span> = lengths.ranges.iter().flat_map(|range| [range.from, range.to]).collect();
        given.dedup();
        let count = given.len() as u64 + if lengths.vary() { Self::BETWEEN } else { 0 };
        let fault = TimedFault::new(document, fault)?;
        let (has_store, without) = (!document.scenario()?.store.is_empty(), fault.run_without()?);
        let mut search = Self {
            starts: starts.map_or(fault.starts(), |starts| Vary {
                from: starts.from,
                to: starts.to,
                ..fault.starts()
            }),
            fault,
            given: lengths.clone(),
            lengths: Vec::new(),
            left: count,
            budget: STEPS_MAX / count,
            has_store,
            is_harmful_anyway: if has_store {
                violates_safety(&without)
            } else {
                without.verdict.lost_acks > 0
            },
        };
        // Harm need not grow with the length, so harmless ends do not speak for a whole range.
        let last = lengths.ranges.iter().rfind(|range| range.from < range.to);
        given.extend(last.and_then(|range| middle(range.from, range.to)));
        let own = span(search.fault.length);
        given.extend(lengths.ranges.iter().any(|range| range.from < own && own < range.to).then_some(own));
        given.into_iter().try_for_each(|length| search.add(length))?;
        Ok(search)
    }

    /// Adds the searches for a length. A fault without length needs none.
    fn add(&mut self, length: Span) -> Result<(), Problems> {
        let Err(place) = self.lengths.binary_search_by_key(&length, |(known, _)| *known) else {
            return Ok(());
        };
        self.left = self.left.saturating_sub(1);
        let mut searches = Vec::new();
        if length > Span::ZERO {
            let mut document = self.fault.document.clone();
            document.set(&self.fault.span(), &Dur(length).to_string())?;
            document.scenario()?;
            for starts in self.starts.split(Self::PARTS) {
                searches.push(StripSearch::new(&document, &starts)?.with_budget(self.budget / Self::PARTS));
            }
        }
        self.lengths.insert(place, (length, searches));
        Ok(())
    }

    fn searches(&self) -> impl Iterator<Item = &StripSearch> {
        self.lengths.iter().flat_map(|(_, searches)| searches)
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.round().first_mut().map(|part| part.advance(runs)).is_none()
    }

    /// Returns independent parts, which can run on different threads. When they are over, the next call
    /// returns further ones. The search is over when there are none.
    pub fn round(&mut self) -> Vec<&mut dyn Search> {
        self.strip_round().into_iter().map(|search| search as &mut dyn Search).collect()
    }

    /// Returns the same parts as [`HarmfulTimeSearch::round`], so that another process can run them.
    pub fn strip_round(&mut self) -> Vec<&mut StripSearch> {
        if self.left > 0
            && self.searches().all(StripSearch::is_over)
            && self.most_doubtful().is_none_or(|length| self.add(length).is_err())
        {
            self.left = 0;
        }
        let searches = self.lengths.iter_mut().flat_map(|(_, searches)| searches);
        searches.filter(|search| !search.is_over()).collect()
    }

    /// Returns a length between the two whose interpolation can be wrong by the most, if that matters.
    fn most_doubtful(&self) -> Option<Span> {
        let (lengths, times) = (&self.given, self.times(Interval::violates_safety));
        let mut most = (lengths.mean_seconds(&times) * Self::TOLERANCE, None);
        for (&(from, first), &(to, second)) in times.iter().zip(times.iter().skip(1)) {
            let seconds = first.as_micros().abs_diff(second.as_micros()) as f64 / 1e6;
            let doubt = lengths.between(from, to).0 * seconds / 2.0;
            if doubt > most.0
                && let Some(middle) = middle(from, to)
            {
                most = (doubt, Some(middle));
            }
        }
        most.1
    }

    /// Returns the finished part of the search, from 0 to 1.
    pub fn progress(&self) -> f64 {
        let done: f64 = self
            .searches()
            .map(|search| if search.is_over() { 1.0 } else { search.strip().examined() })
            .sum();
        let all = self.searches().count() as u64 + self.left * Self::PARTS;
        if all == 0 { 1.0 } else { done / all as f64 }
    }

    /// Returns each length with the time of the starts that have a property.
    fn times(&self, has: fn(&Interval) -> bool) -> Vec<(Span, Span)> {
        let starts = |search: &StripSearch| -> u64 {
            search.strip().intervals().iter().filter(|interval| has(interval)).map(Interval::count).sum()
        };
        self.lengths
            .iter()
            .map(|(length, searches)| (*length, span(searches.iter().map(starts).sum())))
            .collect()
    }

    /// Returns the intermediate or final result.
    pub fn result(&self) -> HarmfulTime {
        let occurs = |has: fn(&Interval) -> bool| self.times(has).iter().any(|(_, time)| *time > Span::ZERO);
        let unknown = if let Some(why) = self.searches().find_map(|search| search.strip().unsettled()) {
            Some(UnknownStarts::Unsettled(why))
        } else if occurs(Interval::is_unexamined) {
            Some(UnknownStarts::Unexamined)
        } else {
            occurs(|interval| interval.outcome == Outcome::Invalid).then_some(UnknownStarts::Invalid)
        };
        // Without any store, two workers that work at once have their own number.
        let is_harm = if self.has_store { Interval::violates_safety } else { has_lost_grant };
        let by_length = self.times(is_harm);
        let [shortest, longest] =
            [by_length.first(), by_length.last()].map(|end| end.map_or(Span::ZERO, |(length, _)| *length));
        HarmfulTime {
            by_length,
            runs: 1 + self.searches().map(StripSearch::runs).sum::<u64>(),
            starts: (self.starts.from, self.starts.to),
            lengths: (shortest, longest),
            unknown,
            is_sampled: occurs(|interval| !interval.proven && interval.outcome != Outcome::Unknown),
            is_harmful_anyway: self.is_harmful_anyway,
            concurrent: (!self.has_store).then(|| self.times(Interval::is_unsafe)),
        }
    }
}

fn has_lost_grant(interval: &Interval) -> bool {
    interval.most.lost_acks > 0
}

/// Returns a whole number of steps between two lengths. If they are far apart, it is near the shorter
/// one, because the harmful time hardly changes among faults that outlast all leases.
fn middle(from: Span, to: Span) -> Option<Span> {
    let [first, last] = [from, to].map(|length| length.as_micros() / STEP_MICROS);
    let far = if first > 0 && last / first > 16 {
        first.saturating_mul(last).isqrt()
    } else {
        first.midpoint(last)
    };
    Some(span(far)).filter(|middle| from < *middle && *middle < to)
}
