//! The outcome for every value of one duration.

mod between_steps;
mod sample;
mod search;
mod snapshots;
mod state;

use document::{Document, Problems};
use kernel::{STEP_MICROS, Span};
use scenario::{Amount, Assessment, Availability, Data, Tone, Unsettled, Verdict, VerdictNumber};

pub(crate) use self::sample::{observed, sample};
pub use self::search::StripSearch;
pub(crate) use self::snapshots::forget_snapshots;
use crate::kit::claim::{Basis, Claim, Extent, Scope, Statement, Varied};
use crate::kit::outcome::Outcome;
use crate::kit::timed_fault::span;
use crate::kit::vary::Vary;

/// Range of values with the same outcome, the same assessment and the same counts in the verdict.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Interval {
    /// First and last value, in milliseconds.
    pub(crate) steps: (u64, u64),
    /// Microseconds by which these two values lie after their milliseconds. See [`between_steps`].
    pub(crate) offsets: (u64, u64),
    pub outcome: Outcome,
    /// True if every value in whole milliseconds has this outcome. False if only some were
    /// simulated.
    pub proven: bool,
    /// Lowest value of each number of the verdict.
    pub least: Verdict,
    /// Highest value of each number of the verdict.
    pub most: Verdict,
    /// Judgement of the settled runs; the worst one after [`Strip::tones`]. `None` for values that
    /// are invalid or not examined.
    pub assessment: Option<Assessment>,
}

impl Interval {
    pub(super) fn unknown(steps: (u64, u64)) -> Self {
        let (least, most) = Default::default();
        Self {
            steps,
            offsets: (0, 0),
            outcome: Outcome::Unknown,
            proven: false,
            least,
            most,
            assessment: None,
        }
    }

    /// Returns true if no value was simulated. An unknown outcome can also be that of a run that did
    /// not settle.
    pub fn is_unexamined(&self) -> bool {
        self.outcome == Outcome::Unknown && self.assessment.is_none()
    }

    /// Returns the assessment, unless the values are invalid or their outcome is unknown.
    fn known(&self) -> Option<Assessment> {
        self.assessment.filter(|assessment| assessment.is_unsafe || assessment.unsettled.is_none())
    }

    /// Returns the tone of the assessment; `None` if the values are invalid or their outcome is unknown.
    pub fn tone(&self) -> Option<Tone> {
        self.known().map(Assessment::tone)
    }

    /// Returns true if the runs have this availability, and their outcome is known.
    pub fn has(&self, availability: Availability) -> bool {
        self.known().is_some_and(|assessment| assessment.availability == availability)
    }

    /// Returns true for damage, and for two workers that work at once in a scenario without a store.
    pub fn is_unsafe(&self) -> bool {
        self.assessment.is_some_and(|assessment| assessment.is_unsafe)
    }

    /// Returns true if the outcome is [`Outcome::Harm`].
    pub fn violates_safety(&self) -> bool {
        self.outcome == Outcome::Harm
    }

    /// Returns true if two workers work at once, and no common store judges that.
    pub fn has_concurrent_work(&self) -> bool {
        self.assessment.is_some_and(|runs| runs.is_unsafe && runs.data == Data::NotModelled)
    }

    /// Returns true if every run has a stale write, the stores reject all of them, and there is no damage.
    fn rejects_stale_writes(&self) -> bool {
        let is_harmless = self.known().is_some_and(|assessment| !assessment.is_unsafe);
        is_harmless && self.least.stale_rejected > 0 && self.most.stale_accepted == 0
    }

    const fn has_stale_writes(&self) -> bool {
        self.most.stale_rejected + self.most.stale_accepted > 0
    }

    /// Returns the reason for which examined values have an unknown outcome.
    pub fn unsettled(&self) -> Option<Unsettled> {
        self.assessment.filter(|_| self.outcome == Outcome::Unknown)?.unsettled
    }

    /// Returns the first value. It is a whole millisecond, except for the start of a fault that has a worse result than the
    /// whole milliseconds on both sides.
    pub const fn from(&self) -> Span {
        Span::from_micros(self.steps.0 * STEP_MICROS + self.offsets.0)
    }

    /// Returns the last value.
    pub const fn to(&self) -> Span {
        Span::from_micros(self.steps.1 * STEP_MICROS + self.offsets.1)
    }

    /// Returns the value in the middle.
    pub(crate) const fn middle(&self) -> Span {
        if self.is_between_steps() { self.from() } else { span(self.steps.0.midpoint(self.steps.1)) }
    }

    /// Returns the number of values in whole milliseconds.
    pub const fn count(&self) -> u64 {
        self.steps.1 - self.steps.0 + 1
    }

    /// Reports if the intervals can be shown as one: with the same outcome, both or neither with rejections, and,
    /// if they are proven, the same counts.
    fn is_like(&self, other: &Self) -> bool {
        let same = |number: &VerdictNumber| match (number.of(&self.least), number.of(&other.least)) {
            (Amount::Count(one), Amount::Count(another)) => one == another,
            (Amount::Time(_), _) | (_, Amount::Time(_)) => true,
        };
        (self.outcome, self.proven, self.assessment) == (other.outcome, other.proven, other.assessment)
            && !self.is_between_steps()
            && !other.is_between_steps()
            && self.rejects_stale_writes() == other.rejects_stale_writes()
            && (!self.proven || VerdictNumber::ALL.iter().all(same))
    }

    /// Extends the interval by the next one.
    fn append(&mut self, next: &Self) {
        self.steps.1 = next.steps.1;
        self.offsets.1 = next.offsets.1;
        self.proven &= next.proven;
        self.least = self.least.min(next.least);
        self.most = self.most.max(next.most);
        self.assessment = self.assessment.into_iter().chain(next.assessment).reduce(Assessment::worst);
    }
}

/// Joins neighbors that are alike.
fn joined(intervals: &[Interval], are_alike: impl Fn(&Interval, &Interval) -> bool) -> Vec<Interval> {
    let mut joined: Vec<Interval> = Vec::new();
    for interval in intervals {
        match joined.last_mut() {
            Some(last) if are_alike(last, interval) => last.append(interval),
            Some(_) | None => joined.push(*interval),
        }
    }
    joined
}

/// Outcome for every value of one duration.
#[derive(Clone, PartialEq, Debug)]
pub struct Strip {
    pub vary: Vary,
    /// Intervals in order, without gaps.
    intervals: Vec<Interval>,
    /// Number of simulations.
    pub runs: u64,
}

impl Strip {
    /// Examines the complete range.
    ///
    /// # Errors
    /// As in [`StripSearch::new`].
    pub fn of(document: &Document, vary: &Vary) -> Result<Self, Problems> {
        let mut search = StripSearch::new(document, vary)?;
        while !search.advance(u64::MAX) {}
        Ok(search.strip())
    }

    /// Joins the strips of consecutive ranges. Returns `None` without strips.
    pub fn merge(strips: impl IntoIterator<Item = Self>) -> Option<Self> {
        let mut strips = strips.into_iter();
        let mut merged = strips.next()?;
        for next in strips {
            merged.vary.to = next.vary.to;
            merged.intervals.extend(next.intervals);
            merged.runs += next.runs;
        }
        merged.intervals = joined(&merged.intervals, Interval::is_like);
        Some(merged)
    }

    /// Returns a claim for each range of values with one known outcome.
    pub fn claims(&self) -> Vec<Claim> {
        let ranges = joined(&self.intervals, |one, next| {
            let are_whole = !one.is_between_steps() && !next.is_between_steps();
            are_whole && (one.outcome, one.proven) == (next.outcome, next.proven)
        });
        let claim = |range: Interval| {
            let sizes = Some((Extent::Time(range.from()), Extent::Time(range.to())));
            let scope = Scope { sizes, ..Scope::of(Varied::Duration(self.vary.path.clone())) };
            Claim::new(scope, Statement::Always(range.outcome), Basis::of(range.proven, self.runs))
        };
        ranges.into_iter().filter(|range| range.outcome != Outcome::Unknown).map(claim).collect()
    }

    /// Returns the intervals with different outcomes or [tones](Interval::tone), or with different reasons
    /// for a warning.
    pub fn tones(&self) -> Vec<Interval> {
        let key = |of: &Interval| {
            let warning = of.assessment.filter(|_| of.tone() == Some(Tone::Fault));
            (of.outcome, of.tone(), warning.map(|assessment| assessment.availability))
        };
        joined(&self.intervals, |one, next| key(one) == key(next))
    }

    /// Returns the intervals in order. Together they cover the range.
    pub fn intervals(&self) -> &[Interval] {
        &self.intervals
    }

    /// Returns the share of values with this outcome, from 0 to 1.
    pub fn share(&self, outcome: Outcome) -> f64 {
        self.share_of(|interval| interval.outcome == outcome)
    }

    /// Returns the share of values whose outcome is proven, from 0 to 1.
    pub fn proven(&self) -> f64 {
        self.share_of(|interval| interval.proven)
    }

    /// Returns the share of values that were examined, from 0 to 1.
    pub fn examined(&self) -> f64 {
        self.share_of(|interval| !interval.is_unexamined())
    }

    /// Returns a reason for which runs have not settled.
    pub fn unsettled(&self) -> Option<Unsettled> {
        self.intervals.iter().find_map(Interval::unsettled)
    }

    /// Returns the longest ranges of values that have a property.
    pub fn ranges(&self, has: impl Fn(&Interval) -> bool) -> Vec<Interval> {
        let those: Vec<Interval> = self.intervals.iter().copied().filter(has).collect();
        joined(&those, |one, next| one.steps.1 + 1 == next.steps.0)
    }

    /// Returns starts with which a store decides a stale write: the last one of at most `count` ranges from all parts
    /// of the strip, and then the very first one. That start holds back the holder's first message, such as its claim.
    pub(crate) fn with_stale_writes(&self, count: usize) -> Vec<Span> {
        let stale = self.ranges(Interval::has_stale_writes);
        let spread = stale.iter().rev().step_by(stale.len().div_ceil(count).max(1));
        let mut starts: Vec<Span> = spread.map(Interval::to).collect();
        starts.extend(stale.first().map(Interval::from));
        starts.dedup();
        starts
    }

    /// Returns the share of values that have a property, from 0 to 1.
    pub fn share_of(&self, counts: impl Fn(&Interval) -> bool) -> f64 {
        let all: u64 = self.intervals.iter().map(Interval::count).sum();
        let these: u64 = self.intervals.iter().filter(|interval| counts(interval)).map(Interval::count).sum();
        these as f64 / all as f64
    }

    /// Returns true if no store judges the data: there is none, or two workers that work at once use different ones.
    /// False if the data is damaged for some value.
    pub fn lacks_store(&self) -> bool {
        let has = |data| self.intervals.iter().any(|of| of.assessment.is_some_and(|runs| runs.data == data));
        has(Data::NotModelled) && !has(Data::Damaged)
    }

    /// Returns the worst outcome among the known ones.
    pub fn worst(&self) -> Outcome {
        let known = [Outcome::Harm, Outcome::Stalled, Outcome::Safe, Outcome::Invalid];
        let occurs = |outcome: &Outcome| self.intervals.iter().any(|interval| interval.outcome == *outcome);
        known.into_iter().find(occurs).unwrap_or(Outcome::Unknown)
    }
}
