//! Finds the values of a control between which the outcome changes.

use document::{Dur, DurRange};
use explore::{Interval, Strip, StripSearch, Vary};
use kernel::Span;
use scenario::Assessment;

use crate::control::{Value, Values};
use crate::figure::{Figure, simulate};
use crate::range::{Range, Unit};

/// Simulation steps of the search over a duration: some seconds.
const STEPS_MAX: u64 = 30_000_000;
/// Least number of values of a clock's jump or drift that are tried.
const SAMPLES: usize = 200;

/// A search for the changes of the outcome.
pub(crate) struct Changes {
    stage: Stage,
    /// True if the search has ended at its budget, before it had examined the whole range.
    pub(crate) has_gaps: bool,
}

enum Stage {
    /// Every millisecond of a duration.
    Strip(Box<StripSearch>),
    /// A clock's jump or drift, or the gaps that a strip has left.
    Bisection(Bisection),
    /// A choice has no values between its positions.
    None,
}

/// Tries some values, and bisects between two neighbours with different outcomes.
struct Bisection {
    unit: Unit,
    /// Values to try, in descending order.
    open: Vec<i64>,
    /// The highest value so far, with its outcome.
    last: Option<(i64, Outcome)>,
    found: Vec<i64>,
}

/// The values of a run whose change gets a position on each side.
#[derive(Clone, Copy, PartialEq)]
struct Outcome {
    assessment: Assessment,
    has_stale_accepted: bool,
    has_stale_rejected: bool,
    has_concurrent_work: bool,
}

impl Changes {
    pub(crate) fn new(figure: &Figure) -> Result<Self, String> {
        let stage = match figure.control.values {
            Values::Range(Range { unit: Unit::Duration, from, to }) => {
                let [from, to] = [from, to].map(|millis| Dur(Span::from_millis(millis as u64)));
                let vary = Vary::new(figure.control.path.clone(), DurRange { from, to })?;
                let search =
                    StripSearch::new(&figure.document, &vary).map_err(|problems| problems.to_string())?;
                Stage::Strip(Box::new(search.with_budget(STEPS_MAX)))
            }
            Values::Range(range) => {
                let open = range.round_numbers(SAMPLES).into_iter().rev().collect();
                Stage::Bisection(Bisection { unit: range.unit, open, last: None, found: Vec::new() })
            }
            Values::Choice(_) => Stage::None,
        };
        Ok(Self { stage, has_gaps: false })
    }

    /// Runs one simulation. At the end, returns the values on both sides of each change.
    pub(crate) fn advance(&mut self, figure: &Figure) -> Result<Option<Vec<Value>>, String> {
        let (unit, found) = match &mut self.stage {
            Stage::Strip(search) => {
                if !search.advance(1) {
                    return Ok(None);
                }
                let strip = search.strip();
                let found = sides(&strip);
                self.has_gaps = strip.intervals().iter().any(Interval::is_unexamined);
                if self.has_gaps {
                    let open = found.iter().rev().copied().collect();
                    self.stage =
                        Stage::Bisection(Bisection { unit: Unit::Duration, open, last: None, found });
                    return Ok(None);
                }
                (Unit::Duration, found)
            }
            Stage::Bisection(bisection) => {
                if !bisection.advance(figure)? {
                    return Ok(None);
                }
                (bisection.unit, std::mem::take(&mut bisection.found))
            }
            Stage::None => return Ok(Some(Vec::new())),
        };
        let values = found.into_iter().map(|number| unit.value(number));
        Ok(Some(values.filter(|value| figure.allows(value)).collect()))
    }
}

/// Returns the milliseconds on both sides of each change of the outcome. Values that are invalid or were not examined
/// are no change.
fn sides(strip: &Strip) -> Vec<i64> {
    let mut parts = strip.tones();
    parts.retain(|part| !part.is_unexamined() && part.outcome != explore::Outcome::Invalid);
    let millis = |span: Span| span.as_micros() as i64 / 1_000;
    let mut sides = Vec::new();
    for (before, after) in parts.iter().zip(parts.iter().skip(1)) {
        let are_adjacent = millis(before.to()) + 1 == millis(after.from());
        let are_alike = before.outcome == after.outcome && before.tone() == after.tone();
        if are_adjacent || !are_alike {
            sides.extend([millis(before.to()), millis(after.from())]);
        }
    }
    sides
}

impl Bisection {
    fn advance(&mut self, figure: &Figure) -> Result<bool, String> {
        let Some(&number) = self.open.last() else { return Ok(true) };
        let value = self.unit.value(number);
        if !figure.allows(&value) {
            // Without its last value, the search does not try the same middle again.
            self.open.pop();
            self.last = None;
            return Ok(false);
        }
        let (_, run) = simulate(&figure.control, &figure.document, &value)?;
        let outcome = Outcome {
            assessment: run.assessment,
            has_stale_accepted: run.verdict.stale_accepted > 0,
            has_stale_rejected: run.verdict.stale_rejected > 0,
            has_concurrent_work: run.verdict.concurrent_work > Span::ZERO,
        };
        // Readers see a drift in steps of 10 parts per million at best.
        let least = if self.unit == Unit::Drift { 10 } else { 1 };
        if let Some((before, _)) = self.last.filter(|(_, before)| *before != outcome) {
            let middle = (before + number).div_euclid(2 * least) * least;
            if middle > before {
                self.open.push(middle);
                return Ok(false);
            }
            self.found.extend([before, number]);
        }
        self.open.pop();
        self.last = Some((number, outcome));
        Ok(false)
    }
}
