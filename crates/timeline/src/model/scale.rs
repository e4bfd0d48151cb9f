//! Mapping between true time and pixels, and the ticks of the axis.

use kernel::{SimTime, Span};

use crate::model::View;
use crate::model::geometry::between;

/// A mapping from an interval of true time to an interval of pixels. It is linear, except that one short interval
/// can be magnified.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Scale {
    from: SimTime,
    span: Span,
    left: f64,
    width: f64,
    magnified: Option<Magnified>,
}

/// An interval that gets more pixels than its share.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Magnified {
    interval: View,
    extra: f64,
}

/// Width of a magnified interval in pixels, unless that is more than a quarter of the scale.
const MAGNIFIED: f64 = 130.0;

/// Distance in pixels below which two deciding events cannot be told apart.
const APART_MIN: f64 = 8.0;

#[derive(Clone, PartialEq, Debug)]
pub struct Tick {
    pub at: SimTime,
    pub x: f64,
}

/// Round intervals between ticks, in microseconds.
#[rustfmt::skip]
const STEPS: [u64; 35] = [
    1, 2, 5, 10, 20, 50, 100, 200, 500,
    1_000, 2_000, 5_000, 10_000, 20_000, 50_000, 100_000, 200_000, 500_000,
    1_000_000, 2_000_000, 5_000_000, 10_000_000, 15_000_000, 30_000_000,
    60_000_000, 120_000_000, 300_000_000, 600_000_000, 900_000_000, 1_800_000_000, 3_600_000_000,
    7_200_000_000, 10_800_000_000, 21_600_000_000, 43_200_000_000,
];

/// Returns the shortest round interval that is not below `least`, in microseconds.
pub fn round_step(least: f64) -> u64 {
    STEPS.iter().copied().find(|step| *step as f64 >= least).unwrap_or_else(|| {
        let days = (least / 86.4e9).ceil() as u64;
        days * 86_400_000_000
    })
}

impl Scale {
    /// Maps `from`..`to` to `left`..`left + width`. An empty interval counts as a microsecond, an
    /// empty width as a pixel.
    pub fn new(from: SimTime, to: SimTime, left: f64, width: f64) -> Self {
        let span = Span::from_micros(to.since(from).as_micros().max(1));
        Self { from, span, left, width: width.max(1.0), magnified: None }
    }
    /// Magnifies an interval with a margin, if it is in view and less than 8 pixels wide.
    #[must_use]
    pub fn magnifying(self, View { from, to }: View) -> Self {
        let margin = to.since(from).scaled(1, 5);
        let interval =
            View { from: from.saturating_sub(margin).max(self.from), to: (to + margin).min(self.to()) };
        let (wanted, natural) =
            (MAGNIFIED.min(self.width / 4.0), self.x(interval.to) - self.x(interval.from));
        let is_needed = self.from <= from
            && from < to
            && to <= self.to()
            && self.x(to) - self.x(from) < APART_MIN
            && natural < wanted;
        Self { magnified: is_needed.then_some(Magnified { interval, extra: wanted - natural }), ..self }
    }
    /// Returns the scale at a share of the way to another. One magnified interval closes before the other opens.
    pub(crate) fn towards(&self, end: &Self, share: f64) -> Self {
        let micros = |from: u64, to: u64| between(from as f64, to as f64, share).round() as u64;
        let magnified = if self.magnified == end.magnified {
            end.magnified
        } else {
            let nearer = if share < 0.5 { self } else { end };
            nearer
                .magnified
                .map(|whole| Magnified { extra: whole.extra * (2.0 * share - 1.0).abs(), ..whole })
        };
        Self {
            from: SimTime::from_micros(micros(self.from.as_micros(), end.from.as_micros())),
            span: Span::from_micros(micros(self.span.as_micros(), end.span.as_micros())),
            magnified,
            ..*end
        }
    }
    /// Returns the interval that is magnified.
    pub fn magnified(&self) -> Option<View> {
        self.magnified.map(|magnified| magnified.interval)
    }
    /// Returns the pixels per microsecond outside the magnified interval.
    fn density(&self) -> f64 {
        (self.width - self.magnified.map_or(0.0, |magnified| magnified.extra)) / self.span.as_micros() as f64
    }
    /// Returns the first instant in view.
    pub fn from(&self) -> SimTime {
        self.from
    }
    /// Returns the last instant in view.
    pub fn to(&self) -> SimTime {
        self.from + self.span
    }
    /// Returns the left edge of the view.
    pub fn left(&self) -> f64 {
        self.left
    }
    /// Returns the right edge of the view.
    pub fn right(&self) -> f64 {
        self.left + self.width
    }
    /// Returns the x coordinate of an instant, which can be outside the view.
    pub fn x(&self, at: SimTime) -> f64 {
        let since = |from: SimTime| at.as_micros() as f64 - from.as_micros() as f64;
        let extra = self.magnified.map_or(0.0, |Magnified { interval: View { from, to }, extra }| {
            extra * (since(from) / to.since(from).as_micros() as f64).clamp(0.0, 1.0)
        });
        self.left + since(self.from) * self.density() + extra
    }
    /// Returns the x coordinate of an instant, clamped to the view.
    pub fn x_within(&self, at: SimTime) -> f64 {
        self.x(at).clamp(self.left, self.right())
    }
    /// Returns the instant at an x coordinate, clamped to the view.
    pub fn at(&self, x: f64) -> SimTime {
        let x = x.clamp(self.left, self.right());
        let extra = self.magnified.map_or(0.0, |Magnified { interval, extra }| {
            let (left, right) = (self.x(interval.from), self.x(interval.to));
            extra * ((x - left) / (right - left)).clamp(0.0, 1.0)
        });
        (self.from + Span::from_micros(((x - self.left - extra) / self.density()).round() as u64))
            .min(self.to())
    }
    /// Converts a distance in pixels, outside a magnified interval, to microseconds of true time; negative to
    /// the left.
    pub fn micros_of(&self, dx: f64) -> i64 {
        (dx / self.density()).round() as i64
    }
    /// Returns the instant at an x coordinate in microseconds, also outside the view and before the run.
    pub fn micros_at(&self, x: f64) -> i64 {
        self.at(x).as_micros() as i64 + self.micros_of(x - x.clamp(self.left, self.right()))
    }
    /// Returns the step to which instants chosen with the pointer are rounded: at least the width
    /// of a pixel, between 1 ms and 100 ms.
    pub fn drag_step(&self) -> Span {
        let pixel = self.span.as_micros() as f64 / self.width;
        let step = STEPS.iter().copied().find(|step| *step as f64 >= pixel).unwrap_or(100_000);
        Span::from_micros(step.clamp(1_000, 100_000))
    }
    /// Rounds an instant to a multiple of `drag_step`.
    pub fn rounded(at: SimTime, drag_step: Span) -> SimTime {
        let drag_step = drag_step.as_micros().max(1);
        SimTime::from_micros((at.as_micros() + drag_step / 2) / drag_step * drag_step)
    }
    /// Returns the instant at an x coordinate, rounded to a multiple of [`Self::drag_step`].
    pub fn rounded_at(&self, x: f64) -> SimTime {
        Self::rounded(self.at(x), self.drag_step())
    }
    /// Returns ticks at round instants, at least `apart` pixels and a millisecond from one another.
    pub fn ticks(&self, apart: f64) -> Vec<Tick> {
        let step = round_step((apart.max(1.0) / self.density()).max(1_000.0));
        // A step of two hours does not fit into the `usize` of WebAssembly, which `step_by` takes.
        (self.from.as_micros().div_ceil(step)..=self.to().as_micros() / step)
            .map(|nth| SimTime::from_micros(nth * step))
            .map(|at| Tick { at, x: self.x(at) })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn minute() -> Scale {
        Scale::new(SimTime::ZERO, SimTime::from_secs(60), 100.0, 600.0)
    }

    #[test]
    fn pixels_and_instants_are_each_other_s_inverse() {
        let scale = minute();
        for millis in (0..=60_000).step_by(37) {
            let at = SimTime::from_millis(millis);
            assert_eq!(scale.at(scale.x(at)), at);
        }
        assert_eq!(scale.at(-5.0), SimTime::ZERO, "clamped to the view");
        assert_eq!(scale.at(5_000.0), SimTime::from_secs(60));
        assert_eq!(scale.micros_of(-10.0), -1_000_000);
    }

    #[test]
    fn a_short_interval_is_magnified_and_can_still_be_inverted() {
        let ms = SimTime::from_millis;
        let scale = minute().magnifying(View { from: ms(13_000), to: ms(13_500) });
        assert!(scale.x(ms(13_500)) - scale.x(ms(13_000)) > 80.0);
        assert_eq!([0, 60_000].map(|at| scale.x(ms(at)).round()), [100.0, 700.0]);
        for millis in (0..=60_000).step_by(37) {
            assert_eq!(scale.at(scale.x(ms(millis))), ms(millis));
        }
        assert_eq!(minute().magnifying(View { from: ms(13_000), to: ms(20_000) }), minute());
        assert_eq!(minute().magnifying(View { from: ms(61_000), to: ms(61_001) }), minute());
    }

    #[test]
    fn ticks_are_round_and_far_enough_apart() {
        let at: Vec<u64> = minute().ticks(45.0).iter().map(|tick| tick.at.as_micros() / 1_000_000).collect();
        assert_eq!(at, [0, 5, 10, 15, 20, 25, 30, 35, 40, 45, 50, 55, 60]);
        let narrow = Scale::new(SimTime::ZERO, SimTime::from_secs(60), 0.0, 340.0);
        assert_eq!(narrow.ticks(45.0).len(), 7);
        let close = Scale::new(SimTime::from_millis(18_900), SimTime::from_millis(19_100), 0.0, 600.0);
        assert_eq!(close.ticks(45.0)[1].at, SimTime::from_millis(18_920));
        let days = Scale::new(SimTime::ZERO, SimTime::from_secs(864_000), 0.0, 300.0);
        assert!(days.ticks(45.0).len() <= 7);
    }

    #[test]
    fn a_hand_cannot_choose_finer_than_it_sees() {
        assert_eq!(minute().drag_step(), Span::from_millis(100), "600 px for a minute");
        let wide = Scale::new(SimTime::ZERO, SimTime::from_secs(60), 0.0, 1_300.0);
        assert_eq!(wide.drag_step(), Span::from_millis(50));
        assert_eq!(
            Scale::rounded(SimTime::from_millis(4_149), wide.drag_step()),
            SimTime::from_millis(4_150)
        );
    }

    #[test]
    fn an_empty_view_divides_by_nothing() {
        let scale = Scale::new(SimTime::ZERO, SimTime::ZERO, 0.0, 0.0);
        assert!(scale.x(SimTime::from_secs(1)).is_finite());
        assert_eq!(scale.at(0.0), SimTime::ZERO);
    }
}
