//! The outcome for every value of one duration, or of one duration against another.

use document::{Document, FaultKey, Path, Problems, skip_invalid};
use kernel::{STEP_MICROS, Span};
use serde_json::Value;

use crate::kit::claim::Claim;
use crate::kit::outcome::Outcome;
use crate::kit::search::{STEPS_MAX, Search};
use crate::kit::strip::{Interval, Strip, StripSearch};
use crate::kit::timed_fault::{span, with_step};
use crate::kit::trial::change;
use crate::kit::vary::Vary;
use crate::questions::longest_safe::{LongestSafe, LongestSafeSearch};

/// Number of searches into which a single range is divided. It does not depend on the machine, so
/// that the result does not either.
const PIECES: u64 = 8;
/// Number of values of the second duration, about.
const ROWS: u64 = 20;
/// The same if nothing else varies.
const POINTS: u64 = 60;

/// Outcomes for every value of a duration.
#[derive(Clone, PartialEq, Debug)]
pub struct Odds {
    /// Second duration, if there is one. It is sampled: each row has one of its values.
    pub second: Option<Vary>,
    /// Values of the second duration, each with its outcomes; without one, a single row.
    pub rows: Vec<(Option<Span>, Strip)>,
    /// Longest safe length of the fault, if only the start or the length of a fault varies. `None`
    /// also if the scenario does harm without the fault.
    pub longest_safe: Option<LongestSafe>,
}

impl Odds {
    /// Returns the number of simulations.
    pub fn runs(&self) -> u64 {
        let longest_safe = self.longest_safe.as_ref().map_or(0, |longest_safe| longest_safe.runs);
        self.strips().map(|strip| strip.runs).sum::<u64>() + longest_safe
    }

    /// Returns the share of values with this outcome, from 0 to 1.
    pub fn share(&self, outcome: Outcome) -> f64 {
        self.mean(|strip| strip.share(outcome))
    }

    /// Returns the share of values whose outcome is proven, from 0 to 1.
    pub fn proven(&self) -> f64 {
        self.mean(Strip::proven)
    }

    /// Returns false if the search has ended before it had examined each value.
    pub fn is_complete(&self) -> bool {
        self.strips().all(|strip| !strip.intervals().iter().any(Interval::is_unexamined))
    }

    /// Returns the claims of all rows, and those about the longest safe length.
    pub fn claims(&self) -> Vec<Claim> {
        let mut claims = Vec::new();
        for (value, strip) in &self.rows {
            let row = self.second.as_ref().zip(*value).map(|(second, value)| change(&second.path, value));
            claims.extend(strip.claims().into_iter().map(|claim| claim.about(row.as_slice())));
            if let Some((safe, id)) = self.longest_safe.as_ref().zip(varied_fault(&strip.vary)) {
                let last = change(&strip.vary.path, span(strip.vary.steps().1));
                claims.extend(
                    safe.claims(id).into_iter().map(|claim| claim.about(std::slice::from_ref(&last))),
                );
            }
        }
        claims
    }

    fn strips(&self) -> impl Iterator<Item = &Strip> {
        self.rows.iter().map(|(_, strip)| strip)
    }

    fn mean(&self, share: impl Fn(&Strip) -> f64) -> f64 {
        self.strips().map(share).sum::<f64>() / self.rows.len() as f64
    }
}

/// Search for [`Odds`]. It consists of independent searches, which can run on several threads.
#[derive(Debug)]
pub struct OddsSearch {
    second: Option<Vary>,
    /// Values of the second duration, each with the searches for its row.
    rows: Vec<(Option<Span>, Vec<StripSearch>)>,
    longest_safe: Option<LongestSafeSearch>,
}

impl OddsSearch {
    /// Starts a search.
    ///
    /// # Errors
    /// If a path is not that of a duration with an effect.
    pub fn new(document: &Document, first: &Vary, second: Option<&Vary>) -> Result<Self, Problems> {
        let first = &Vary { path: Path::parse(&document.upgraded_path(&first.path)), ..*first };
        let Some(second) = second else {
            let pieces = first.split(PIECES);
            let searches = pieces.iter().map(|piece| {
                StripSearch::new(document, piece).map(|search| search.with_budget(STEPS_MAX / 2 / PIECES))
            });
            let rows = vec![(None, searches.collect::<Result<_, _>>()?)];
            return Ok(Self { second: None, rows, longest_safe: longest_safe(document, first) });
        };
        document.check_varied(&second.path)?;
        if first.path == second.path {
            let hint = "vary two different durations, or only this one".to_owned();
            return Err(document.problem_at(&first.path, "this duration varies twice", Some(hint)).into());
        }
        let row = |value: Span| {
            let document = with_step(document, &second.path, value.as_micros() / STEP_MICROS)?;
            Ok((Some(value), vec![StripSearch::new(&document, first)?.with_budget(STEPS_MAX / (ROWS + 2))]))
        };
        let rows = second.round_samples(ROWS).into_iter().map(row).collect::<Result<_, Problems>>()?;
        Ok(Self { second: Some(second.clone()), rows, longest_safe: None })
    }

    /// Starts a search that simulates some values of the second duration, and nothing else varies.
    /// Each row has the verdict of one run.
    ///
    /// # Errors
    /// If the path is not that of a duration with an effect.
    pub fn of_points(document: &Document, second: &Vary) -> Result<Self, Problems> {
        let row = |value: Span| {
            let only = Vary { path: second.path.clone(), from: value, to: value };
            Ok((Some(value), vec![StripSearch::new(document, &only)?]))
        };
        let rows = second.round_samples(POINTS).into_iter().map(row).collect::<Result<_, Problems>>()?;
        Ok(Self { second: Some(second.clone()), rows, longest_safe: None })
    }

    /// Returns the independent searches, the longest one first. The result is complete when each of
    /// them is over.
    pub fn searches(&mut self) -> impl Iterator<Item = &mut dyn Search> {
        let longest_safe = self.longest_safe.iter_mut().map(|search| search as &mut dyn Search);
        let strips = self.rows.iter_mut().flat_map(|(_, searches)| searches);
        longest_safe.chain(strips.map(|search| search as &mut dyn Search))
    }

    /// Returns the searches for strips: all [searches](OddsSearch::searches) but that for the longest safe
    /// length.
    pub fn strips(&mut self) -> Vec<&mut StripSearch> {
        self.rows.iter_mut().flat_map(|(_, searches)| searches).collect()
    }

    /// Returns the state of each of the [searches](OddsSearch::searches) as JSON, so that another
    /// process can [restore](OddsSearch::restore) it.
    pub fn save(&self) -> Vec<Value> {
        let longest_safe = self.longest_safe.iter().map(LongestSafeSearch::save);
        let strips = self.rows.iter().flat_map(|(_, searches)| searches);
        longest_safe.chain(strips.map(StripSearch::save)).collect()
    }

    /// Sets the state of one of the searches. Returns `None` if it is not that of the same search.
    pub fn restore(&mut self, index: usize, state: &Value) -> Option<()> {
        let index = match &mut self.longest_safe {
            Some(longest_safe) if index == 0 => return longest_safe.restore(state),
            Some(_) => index - 1,
            None => index,
        };
        self.strips().get_mut(index)?.restore(state)
    }

    /// Runs the search to its end.
    pub fn finish(&mut self) {
        self.searches().for_each(|search| while !search.advance(u64::MAX) {});
    }

    /// Returns the intermediate or final result.
    ///
    /// # Errors
    /// If the document is invalid with every value that was examined.
    pub fn odds(&self) -> Result<Odds, Problems> {
        let row = |(value, searches): &(Option<Span>, Vec<StripSearch>)| {
            Some((*value, Strip::merge(searches.iter().map(StripSearch::strip))?))
        };
        let odds = Odds {
            second: self.second.clone(),
            rows: self.rows.iter().filter_map(row).collect(),
            longest_safe: self.longest_safe.as_ref().map(LongestSafeSearch::result),
        };
        if odds.rows.iter().all(|(_, strip)| strip.worst() == Outcome::Invalid) {
            let mut searches = self.rows.iter().flat_map(|(_, searches)| searches);
            searches.try_for_each(StripSearch::check_first)?;
        }
        Ok(odds)
    }
}

/// Returns the id of the fault whose start or length varies.
fn varied_fault(vary: &Vary) -> Option<&str> {
    vary.fault_with(FaultKey::AT).or_else(|| vary.fault_with(FaultKey::FOR))
}

fn longest_safe(document: &Document, vary: &Vary) -> Option<LongestSafeSearch> {
    // With a value of the range, a fault that starts after an event gets a start, and a fault that
    // lasts until the end gets a length.
    let document = skip_invalid(with_step(document, &vary.path, vary.steps().1))?;
    Some(LongestSafeSearch::new(&document, varied_fault(vary)?).ok()?.with_budget(STEPS_MAX / 2))
}
