//! Layout of the numbers on the ruler of a wrong clock. A jump skips numbers, and a drift stretches them.

use document::ClockTime;
use document::text::rounded_micros;
use kernel::{ClockSegment, Rate, SimTime, Wall};
use scenario::focus::MarkSubject;

use crate::build::builder::LayoutBuilder;
use crate::model::axis::time_text;
use crate::model::labels::width;
use crate::model::{ClockLine, Reading, Rect, round_step};
use crate::placement::Obstacle;

/// Distance from a number to its neighbours, and to the ends of its segment.
const CLEARANCE: f64 = 7.0;
/// Factor by which a slow clock stretches the distance between the numbers before it gets finer ones.
const STRETCH_MAX: f64 = 2.5;
/// Shortest interval between two numbers, in microseconds.
const STEP_MIN: f64 = 1_000.0;

/// The part of a clock's segment that is in view.
pub(super) struct VisibleSegment<'a> {
    pub(super) clock: &'a ClockSegment,
    pub(super) from: SimTime,
    pub(super) until: SimTime,
}

pub(super) fn fill(builder: &mut LayoutBuilder<'_>, line: &mut ClockLine, segments: &[VisibleSegment<'_>]) {
    let (ruler, scale) = (line.ruler(), builder.layout.scale);
    builder.space.occupy(Obstacle::Solid, ruler);
    // An earlier number keeps later ones from its place.
    deciding_readings(builder, line);
    let mut previous: Option<&ClockSegment> = None;
    for segment @ &VisibleSegment { clock, from, until } in segments {
        let part = Rect::span(scale.x(from), ruler.y, scale.x(until), ruler.bottom());
        let first = clock.wall_at(from);
        if first.as_micros() != from.display_micros() || clock.rate != Some(Rate::NOMINAL) {
            line.wrong.push(part);
        }
        let has_jumped = previous.replace(clock).is_some_and(|previous| previous.wall_at(from) != first);
        let mut readings = round_readings(builder, segment);
        if has_jumped || readings.is_empty() {
            readings.insert(0, first);
        }
        for wall in readings {
            let (micros, x) = (wall.as_micros(), scale.x(clock.when_wall(wall).max(from)));
            add(
                builder,
                line,
                Reading { micros, x, text: text(builder, micros), area: part, is_deciding: false },
            );
        }
    }
}

/// Returns the round readings of a segment. If they have room, they are as far apart as the numbers on the axis.
fn round_readings(builder: &LayoutBuilder<'_>, segment: &VisibleSegment<'_>) -> Vec<Wall> {
    let (layout, Some(rate)) = (&builder.layout, segment.clock.rate) else { return Vec::new() };
    let on_axis = layout.ticks.windows(2).map(|pair| pair[1].at.since(pair[0].at)).min();
    let on_axis = on_axis.unwrap_or(layout.scale.to().since(layout.scale.from()));
    let speed = rate.millionths() as f64 / Rate::NOMINAL.millionths() as f64;
    let factor = if speed < 1.0 { (speed * STRETCH_MAX).min(1.0) } else { speed.round() };
    let step = round_step((on_axis.as_micros() as f64 * factor).max(STEP_MIN)) as i64;
    let [first, last] = [segment.from, segment.until].map(|at| segment.clock.wall_at(at).as_micros());
    let multiples = (first + step - 1).div_euclid(step)..=last.div_euclid(step);
    multiples.map(|nth| Wall::from_micros(nth * step)).collect()
}

fn deciding_readings(builder: &LayoutBuilder<'_>, line: &mut ClockLine) {
    let (scene, host) = (builder.scene, line.host);
    for mark in scene.marks() {
        if let MarkSubject::ClockReading { is_wall } = mark.subject
            && scene.topology.host_of(mark.process) == host
            && let Some(x) = builder.x(mark.at)
            && let Some(micros) = scene.reading(host, mark.at, is_wall)
        {
            let is_on_ruler = scene.reading(host, mark.at, true) == Some(micros);
            let clock = if is_on_ruler { "" } else { "monotonic: " };
            let (text, area) = (format!("{clock}{}", text(builder, rounded_micros(micros))), line.ruler());
            add(builder, line, Reading { micros, x, text, area, is_deciding: true });
        }
    }
}

fn text(builder: &LayoutBuilder<'_>, micros: i64) -> String {
    match builder.scene.starts {
        Some(ClockTime(starts)) => ClockTime(starts + micros).time_of_day(SimTime::ZERO),
        None => time_text(micros, builder.layout.scale.to()),
    }
}

/// Adds a number if it has room in its `area`, and narrows that area to its text.
fn add(builder: &LayoutBuilder<'_>, line: &mut ClockLine, reading: Reading) {
    let part = reading.area;
    let w = width(&reading.text, Reading::FONT_SIZE, reading.is_deciding) * builder.layout.options.type_scale;
    let (leftmost, rightmost) = (part.x + CLEARANCE, part.right() - CLEARANCE - w);
    let area = Rect { x: (reading.x - w / 2.0).min(rightmost).max(leftmost), w, ..part };
    let is_free = line.readings.iter().all(|other| {
        let is_repeated = (other.micros, other.x) == (reading.micros, reading.x);
        !is_repeated && !other.area.grown(CLEARANCE, 0.0).overlaps(&area)
    });
    if leftmost <= rightmost && is_free {
        line.readings.push(Reading { area, ..reading });
    }
}
