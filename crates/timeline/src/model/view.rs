//! The interval of a run that is in view, with zooming and panning.

use kernel::{SimTime, Span};

use crate::model::Scale;

/// An interval of true time. Never empty.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct View {
    /// First instant in view.
    pub from: SimTime,
    /// Last instant in view.
    pub to: SimTime,
}

/// Minimum length of a view in microseconds. Nothing that happens in less can be told apart by eye.
pub(crate) const LEAST: u64 = 1_000;

impl View {
    /// Returns a view of the whole run.
    pub fn whole(horizon: SimTime) -> Self {
        Self::of(0, horizon.as_micros(), horizon)
    }

    /// Returns a view of `span` microseconds from `from`, moved and shortened to fit the run.
    fn of(from: u64, span: u64, horizon: SimTime) -> Self {
        let all = horizon.as_micros().max(1);
        let span = span.clamp(LEAST.min(all), all);
        let from = from.min(all - span);
        Self { from: SimTime::from_micros(from), to: SimTime::from_micros(from + span) }
    }

    /// Returns the length in microseconds.
    pub fn span(self) -> u64 {
        self.to.since(self.from).as_micros()
    }

    /// Returns true if the view shows the whole run.
    pub fn is_whole(self, horizon: SimTime) -> bool {
        self == Self::whole(horizon)
    }

    /// Fits the view to a run of another length.
    pub fn within(self, horizon: SimTime) -> Self {
        Self::of(self.from.as_micros(), self.span(), horizon)
    }

    /// Widens the view to some instants. An edge that moves leaves room for their labels.
    pub(crate) fn including(self, horizon: SimTime, instants: &[SimTime]) -> Self {
        let (Some(&first), Some(&last)) = (instants.iter().min(), instants.iter().max()) else { return self };
        let span = last.max(self.to).since(first.min(self.from));
        let (margin, least_margin) = (span.scaled(1, 6), span.scaled(1, 40));
        Self {
            from: if first < self.from { first.saturating_sub(margin) } else { self.from },
            to: if last + least_margin > self.to { (last + margin).min(horizon) } else { self.to },
        }
    }

    /// Multiplies the length of the view by `factor`, and keeps `around` at its position. A factor
    /// below 1 zooms in.
    pub fn zoomed(self, horizon: SimTime, around: SimTime, factor: f64) -> Self {
        let around = around.clamp(self.from, self.to);
        let share = around.since(self.from).as_micros() as f64 / self.span() as f64;
        let span = (self.span() as f64 * factor).round().clamp(1.0, 1e18) as u64;
        let span = span.clamp(LEAST, horizon.as_micros().max(1));
        let before = (share * span as f64).round() as u64;
        Self::of(around.as_micros().saturating_sub(before), span, horizon)
    }

    /// Moves the view by `micros`; positive values move it to later times.
    pub fn panned(self, horizon: SimTime, micros: i64) -> Self {
        Self::of(self.from.as_micros().saturating_add_signed(micros), self.span(), horizon)
    }

    /// Moves the view by the minimum that brings `at` into it, with a tenth of the view on either
    /// side.
    pub fn scrolled_to(self, horizon: SimTime, at: SimTime) -> Self {
        let edge = Span::from_micros(self.span() / 10);
        let at = at.as_micros();
        let first = self.from.as_micros() + edge.as_micros();
        let last = self.to.as_micros() - edge.as_micros();
        let from = self.from.as_micros();
        let moved = if at < first { from.saturating_sub(first - at) } else { from + at.saturating_sub(last) };
        Self::of(moved, self.span(), horizon)
    }

    /// Returns the view after a pinch: the instants `held` are now at the x coordinates `now`.
    pub fn pinched(self, horizon: SimTime, held: (SimTime, SimTime), scale: &Scale, now: (f64, f64)) -> Self {
        let apart = held.1.as_micros() as f64 - held.0.as_micros() as f64;
        let pixels = now.1 - now.0;
        if apart.abs() < 1.0 || pixels.abs() < 1.0 || apart.signum() != pixels.signum() {
            return self;
        }
        let micros_per_pixel = apart / pixels;
        let from = held.0.as_micros() as f64 - (now.0 - scale.left()) * micros_per_pixel;
        let span = (scale.right() - scale.left()) * micros_per_pixel;
        Self::of(from.round().max(0.0) as u64, span.round() as u64, horizon)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HORIZON: SimTime = SimTime::from_secs(60);

    const fn ms(millis: u64) -> SimTime {
        SimTime::from_millis(millis)
    }
    fn view(from: u64, to: u64) -> View {
        View { from: ms(from), to: ms(to) }
    }

    #[test]
    fn what_is_pointed_at_stays_where_it_is() {
        let whole = View::whole(HORIZON);
        assert_eq!(whole.zoomed(HORIZON, ms(15_000), 0.5), view(7_500, 37_500));
        assert_eq!(view(7_500, 37_500).zoomed(HORIZON, ms(15_000), 2.0), whole);
        assert_eq!(whole.zoomed(HORIZON, ms(0), 0.1), view(0, 6_000));
        assert_eq!(whole.zoomed(HORIZON, ms(60_000), 0.1), view(54_000, 60_000));
    }

    #[test]
    fn a_view_stays_within_the_play_and_is_never_empty() {
        assert_eq!(view(10_000, 20_000).zoomed(HORIZON, ms(10_000), 1e9), View::whole(HORIZON));
        assert_eq!(view(10_000, 20_000).zoomed(HORIZON, ms(10_000), 0.0), view(10_000, 10_001));
        assert_eq!(view(10_000, 20_000).panned(HORIZON, -90_000_000), view(0, 10_000));
        assert_eq!(view(10_000, 20_000).panned(HORIZON, i64::MAX), view(50_000, 60_000));
        assert_eq!(view(10_000, 20_000).within(SimTime::from_secs(5)), View::whole(SimTime::from_secs(5)));
        assert_eq!(view(50_000, 60_000).within(SimTime::from_secs(30)), view(20_000, 30_000));
    }

    #[test]
    fn it_follows_no_farther_than_it_must() {
        let now = view(10_000, 20_000);
        assert_eq!(now.scrolled_to(HORIZON, ms(12_000)), now);
        assert_eq!(now.scrolled_to(HORIZON, ms(19_500)), view(10_500, 20_500));
        assert_eq!(now.scrolled_to(HORIZON, ms(5_000)), view(4_000, 14_000));
        assert_eq!(now.scrolled_to(HORIZON, HORIZON), view(50_000, 60_000));
        assert_eq!(now.scrolled_to(HORIZON, ms(0)), view(0, 10_000));
    }

    #[test]
    fn fingers_keep_what_they_hold() {
        let whole = View::whole(HORIZON);
        let scale = Scale::new(whole.from, whole.to, 100.0, 600.0);
        // The fingers are at 20 s and 40 s, 200 pixels apart, and move to a distance of 400 pixels.
        let held = (ms(20_000), ms(40_000));
        assert_eq!(whole.pinched(HORIZON, held, &scale, (200.0, 600.0)), view(15_000, 45_000));
        assert_eq!(whole.pinched(HORIZON, held, &scale, (400.0, 400.0)), whole, "both at one place");
        assert_eq!(whole.pinched(HORIZON, held, &scale, (600.0, 200.0)), whole, "crossed");
    }
}
