//! Plays a [`Schedule`] with CSS, which also runs inside an `<img>`. The picture without the animation shows the result.

use std::fmt::Write as _;

use kernel::Span;
use scenario::Run;

use super::image::{draw_lanes, names};
use super::pen::SvgPen;
use super::text::number;
use crate::model::{FlightPath, Layout, Point, Rect, Scene, flight};
use crate::paint::{self, Accent, Curtain, Inscription, Pen as _, Tint};
use crate::schedule::{Leg, Schedule, shown_until};

/// Time for which the result stays before an animation begins again.
const RESULT: Span = Span::from_secs(6);

/// Keyframes and style rules of the animated parts. In them, `#id` stands for the picture, and `id-` begins a name of its own.
pub(super) struct Animation {
    /// Duration of one pass.
    period: Span,
    /// Value of `animation-iteration-count`.
    passes: &'static str,
    rules: String,
    parts: usize,
}

impl Animation {
    /// Returns an animation that plays schedules of at most this length again and again.
    pub(super) fn endless(length: Span) -> Self {
        Self { period: length + RESULT, passes: "infinite", rules: String::new(), parts: 0 }
    }

    pub(super) fn once(length: Span) -> Self {
        Self { passes: "1", ..Self::endless(length) }
    }

    /// Returns the class of a part that is hidden until this time.
    pub(super) fn shown_from(&mut self, from: Span) -> String {
        self.part("step-end", &format!("0% {{ opacity: 0 }} {}, 100% {{ opacity: 1 }}", self.percent(from)))
    }

    /// Returns the class of a part that is shown only from one time to another. Without the animation it must be transparent.
    pub(super) fn shown_between(&mut self, from: Span, until: Span) -> String {
        let (from, until) = (self.percent(from), self.percent(until));
        self.part("step-end", &format!("{from} {{ opacity: 1 }} {until} {{ opacity: 0 }}"))
    }

    /// Draws the timeline as the page shows it during a playback. `layout` is that of the whole scene.
    pub(super) fn play(
        &mut self,
        pen: &mut SvgPen,
        run: &Run,
        schedule: &Schedule,
        scene: &Scene<'_>,
        layout: &Layout,
    ) {
        let (mut since, mut before_steps) = (Span::ZERO, Vec::new());
        for leg in &schedule.legs {
            let scene = Scene { until: shown_until(&run.focus.steps, leg.step), ..*scene };
            let (class, layout) = (
                self.shown_between(since, leg.arrives),
                crate::build::layout_of_run(run, &scene, &layout.options),
            );
            passing_group(pen, &class, |pen| {
                paint::picture(pen, &layout, &Accent::default());
                paint::marks_without_words(pen, &layout, &Accent::default());
            });
            before_steps.push((leg, class, layout));
            since = leg.arrives;
        }
        group(pen, &self.shown_from(since), |pen| draw_lanes(pen, layout));
        let class = self.shown_between(Span::ZERO, since);
        passing_group(pen, &class, |pen| self.playhead(pen, schedule, layout));
        for (leg, class, layout) in &before_steps {
            passing_group(pen, class, |pen| self.reveal(pen, leg, layout));
        }
        names(pen, scene, layout);
        for leg in &schedule.legs {
            self.fly(pen, run, leg, layout);
        }
    }

    /// Draws the texts of a leg. Each appears when the curtain has passed it.
    fn reveal(&mut self, pen: &mut SvgPen, leg: &Leg, layout: &Layout) {
        let [start, end] = [leg.from, leg.to].map(|at| Curtain::after(layout, at).x);
        for text in Inscription::all(layout) {
            let right = text.revealed_at(layout);
            if right <= start {
                text.draw(pen, layout);
            } else if right <= end {
                let moving = leg.stops.saturating_sub(leg.leaves).as_micros() as f64;
                let passed =
                    leg.leaves + Span::from_micros((moving * (right - start) / (end - start)) as u64);
                group(pen, &self.shown_from(passed), |pen| text.draw(pen, layout));
            }
        }
    }

    /// Draws the playhead, and the curtain that follows it.
    fn playhead(&mut self, pen: &mut SvgPen, schedule: &Schedule, layout: &Layout) {
        let plot = layout.plot;
        let (mut shrinking, mut moving) = (String::new(), String::new());
        let places = schedule.legs.iter().flat_map(|leg| [(leg.leaves, leg.from), (leg.stops, leg.to)]);
        let rest = schedule.legs.last().map(|last| (self.period, last.to));
        for (time, at) in places.chain(rest) {
            let (percent, left) = (self.percent(time), Curtain::after(layout, at).x.min(plot.right()));
            // The curtain shrinks towards the plot's right edge.
            let share = (plot.right() - left) / plot.w;
            let (shift, share) = (number(left - plot.x * share), number(100.0 * share));
            let _ = write!(
                shrinking,
                "{percent} {{ transform: translateX({shift}px) scaleX(calc({share} / 100)) }} "
            );
            let _ = write!(
                moving,
                "{percent} {{ transform: translateX({}px) }} ",
                number(layout.scale.x_within(at))
            );
        }
        group(pen, &self.part("linear", &shrinking), |pen| {
            paint::curtain(pen, layout, Curtain { x: plot.x, opacity: 1.0 })
        });
        pen.fill(&Rect::span(plot.right(), plot.y, layout.options.width - 2.0, plot.bottom()), Tint::Paper);
        let line = [plot.y, plot.bottom()].map(|y| Point { x: 0.0, y });
        group(pen, &self.part("linear", &moving), |pen| pen.line(&line, 1.5, Tint::Accent));
    }

    /// Draws the write that travels at the end of a leg.
    fn fly(&mut self, pen: &mut SvgPen, run: &Run, leg: &Leg, layout: &Layout) {
        let Some(write) = leg.write else { return };
        let Some(path) = FlightPath::of(run, layout, write.index) else { return };
        passing_group(pen, &self.shown_between(leg.stops, leg.arrives), |pen| paint::flight_line(pen, &path));
        let mut keyframes = String::new();
        for (time, pose) in flight::poses(write) {
            let (percent, Point { x, y }) = (self.percent(leg.stops + time), path.place(pose));
            let (x, y, opacity) = (number(x), number(y), number(pose.opacity));
            let _ =
                write!(keyframes, "{percent} {{ transform: translate({x}px, {y}px); opacity: {opacity} }} ");
        }
        let moving = self.part("linear", &keyframes);
        passing_group(pen, &self.shown_between(leg.stops, leg.arrives + flight::LANDING), |pen| {
            group(pen, &moving, |pen| paint::flying_write(pen, &path, Point { x: 0.0, y: 0.0 }));
        });
    }

    fn percent(&self, time: Span) -> String {
        format!("{}%", number(100.0 * time.as_micros() as f64 / self.period.as_micros() as f64))
    }

    /// Adds the rules of a part, and returns its class.
    fn part(&mut self, timing: &str, keyframes: &str) -> String {
        self.parts += 1;
        let (part, millis, passes) =
            (format!("part-{}", self.parts), self.period.as_micros() / 1_000, self.passes);
        let keyframes = keyframes.trim_end();
        let _ = writeln!(
            self.rules,
            "@keyframes id-{part} {{ {keyframes} }} #id .{part} {{ animation: id-{part} {millis}ms {timing} {passes} }}"
        );
        part
    }

    pub(super) fn rules(&self) -> String {
        format!("@media (prefers-reduced-motion: no-preference) {{\n{}}}\n", self.rules)
    }
}

fn group(pen: &mut SvgPen, class: &str, draw: impl FnOnce(&mut SvgPen)) {
    let _ = writeln!(pen.elements, "<g class=\"{class}\">");
    draw(pen);
    pen.elements.push_str("</g>\n");
}

/// Draws a group that only the animation shows, on one line of the file.
fn passing_group(pen: &mut SvgPen, class: &str, draw: impl FnOnce(&mut SvgPen)) {
    let start = pen.elements.len();
    draw(pen);
    let elements = pen.elements.split_off(start).replace('\n', "");
    let _ = writeln!(pen.elements, "<g class=\"{class}\" opacity=\"0\">{elements}</g>");
}
