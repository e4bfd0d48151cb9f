//! Layout of the steps of the focus, as numbered badges beside the marks that they are about, and of
//! its settings.

use kernel::{ProcessId, SimTime};
use scenario::{FocusStep, Group, StepSubject};

use crate::build::builder::LayoutBuilder;
use crate::build::stores::WALL_ABOVE;
use crate::build::write_labels::heights;
use crate::model::protocol::CHIP_HEIGHT;
use crate::model::{Detail, Hue, LabelStyle, Layout, Mark, MarkSource, Point, Rect, StepBadge};
use crate::placement::{HALF_LINE, Obstacle, inside, nearest};

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    let numbered = if builder.scene.detail == Detail::Compact { &[] } else { builder.scene.steps() };
    for (index, step) in numbered.iter().enumerate() {
        let Some((anchor, wanted)) = builder.x(step.at).and_then(|x| place(builder, step, x)) else {
            continue;
        };
        let badge = match on_arrow(builder, step) {
            Some(centre) => StepBadge { step: index, centre, anchor: centre },
            None => StepBadge { step: index, centre: near(builder, wanted), anchor },
        };
        builder.space.occupy(Obstacle::Solid, badge.area().grown(2.0, 0.0));
        builder.layout.steps.push(badge);
    }
    // In a lesson, the settings could give away an answer.
    let shows_settings = builder.scene.until.is_none();
    if let Some(focus) = builder.scene.focus
        && shows_settings
        && !focus.is_caused_by_fault
    {
        focus.settings.iter().for_each(|(group, text)| setting(builder, *group, text));
    }
}

/// Returns true if a badge here would read after those nearby, which have lower numbers.
fn is_in_order(layout: &Layout, at: Point) -> bool {
    let mut nearby =
        layout.steps.iter().filter(|earlier| (earlier.centre.y - at.y).abs() < 5.0 * StepBadge::RADIUS);
    nearby
        .all(|earlier| earlier.centre.x + 2.0 < at.x || (earlier.centre.x <= at.x && earlier.centre.y < at.y))
}

/// Returns the free place for a badge that is nearest to `wanted`.
fn near(builder: &LayoutBuilder<'_>, wanted: Point) -> Point {
    let is_clear = |at: &Point| {
        builder
            .space
            .is_clear(&Rect::around(*at, StepBadge::RADIUS), &[Obstacle::Solid, Obstacle::NamedArrow])
    };
    let in_order = nearest(wanted, 4.0, &|at| is_in_order(&builder.layout, *at) && is_clear(at));
    in_order.or_else(|| nearest(wanted, 4.0, &is_clear)).unwrap_or(wanted)
}

/// Returns a free place on the arrow of a step's write.
fn on_arrow(builder: &LayoutBuilder<'_>, step: &FocusStep) -> Option<Point> {
    let (layout, StepSubject::Write(write)) = (&builder.layout, step.subject) else { return None };
    let mark = layout.marks.iter().find(|mark| mark.source == MarkSource::Write(write))?;
    heights(builder, mark).into_iter().map(|y| Point { x: mark.arrow_x(y), y }).find(|at| {
        let area = Rect::around(*at, StepBadge::RADIUS);
        let is_other =
            |other: &Mark| other.is_prominent && other.hue != mark.hue && other.arrow_crosses(&area);
        is_in_order(layout, *at)
            && builder.space.is_clear(&area, &[Obstacle::Solid, Obstacle::Bar])
            && !layout.marks.iter().any(is_other)
    })
}

/// Writes a setting in the row above its group, or else in the first row. Nothing else in the picture shows it.
fn setting(builder: &mut LayoutBuilder<'_>, group: Group, text: &str) {
    let headings = &builder.lanes.headings;
    let Some(heading) = headings.iter().find(|heading| heading.group == group).or(headings.first()) else {
        return;
    };
    let row = Rect { y: heading.rect.bottom() - 2.0 * HALF_LINE, h: 2.0 * HALF_LINE, ..builder.layout.plot };
    let texts = [&*format!("Setting: {text}"), &format!("({text})")];
    builder
        .label(Hue::Plain, 2)
        .texts(LabelStyle::MarkHarmful, &texts, &|width| inside(row, width).into_iter().rev().collect());
}

/// Returns true if the picture has a place for the number of a step.
pub(crate) fn is_in_view(builder: &LayoutBuilder<'_>, step: &FocusStep) -> bool {
    builder.x(step.at).is_some_and(|x| place(builder, step, x).is_some())
}

/// Returns the place of a step's event, and the best place for its badge.
fn place(builder: &LayoutBuilder<'_>, step: &FocusStep, x: f64) -> Option<(Point, Point)> {
    let (layout, lanes, clear) = (&builder.layout, &builder.lanes, StepBadge::RADIUS + 1.0);
    let above = |y: f64| (Point { x, y }, Point { x, y: y - clear });
    match step.subject {
        StepSubject::Fault(fault) if let Some(block) = layout.block(fault) => {
            let anchor = block.handle.unwrap_or(Point { x, y: block.main.centre().y });
            let has_room = block.handle.is_none() && block.main.w > 110.0;
            Some((anchor, Point { x: x + if has_room { clear + 6.0 } else { -clear - 8.0 }, ..anchor }))
        }
        StepSubject::Lease(lease) => {
            let lane = builder.lock_lane(&builder.scene.facts.leases[lease].lock)?;
            Some((Point { x, y: lane.rect.y + 3.0 }, Point { x, y: lane.caption.y.min(lane.rect.y) - clear }))
        }
        StepSubject::Write(write)
            if let Some(mark) = layout.marks.iter().find(|mark| mark.source == MarkSource::Write(write)) =>
        {
            let lane = &lanes.lanes[mark.lane];
            let y = lane.caption.y.min(lane.rect.y) - clear;
            if mark.origin.is_none_or(|origin| origin.y > y) {
                return Some((mark.centre, Point { x, y: mark.centre.y - WALL_ABOVE - clear - 2.0 }));
            }
            let at = Point { x: mark.arrow_x(y), y };
            Some((at, at))
        }
        // A clock that is wrong from the start.
        StepSubject::Process
            if step.at == SimTime::ZERO
                && let host = builder.scene.topology.members[step.process.index()].host
                && let Some(line) = layout.clocks.iter().find(|line| line.host == host) =>
        {
            let anchor = line.above_ruler(x);
            Some((anchor, Point { x: x + clear, ..anchor }))
        }
        _ if builder.has_logs()
            && let Some((_, lane)) = lanes.of(step.process)
            && lane.group == Group::LockService =>
        {
            Some(above(builder.server_bar(lane, x, x).centre().y - CHIP_HEIGHT / 2.0))
        }
        _ if builder.scene.topology.members[step.process.index()].group == Group::LockService => {
            // The first lane of a lock stands for the folded servers.
            let own = lanes.of(step.process).map(|(_, lane)| lane.body);
            let anchor = Point { x, y: own.or(lanes.locks.first().map(|lane| lane.rect))?.centre().y };
            Some((anchor, Point { x: x + clear + 4.0, ..anchor }))
        }
        _ => {
            let (_, lane) = lanes.of(step.process)?;
            Some(above(lane.body.y + if lane.group == Group::Workers { builder.sizes.belief.0 } else { 3.0 }))
        }
    }
}

impl Layout {
    /// Returns the index of the step whose badge is at a point.
    pub fn step_at(&self, p: Point) -> Option<usize> {
        self.steps.iter().find(|badge| badge.area().grown(2.0, 2.0).contains(p)).map(|badge| badge.step)
    }

    /// Returns the area of a process's lane around an instant, to highlight it; `None` if it is not in view.
    pub fn spot(&self, topology: &scenario::Topology, process: ProcessId, at: SimTime) -> Option<Rect> {
        let lane = self.area_of(topology.members.get(process.index())?)?;
        let is_in_view = (self.scale.from()..=self.scale.to()).contains(&at);
        is_in_view.then(|| Rect { x: self.scale.x(at), w: 0.0, ..lane }.grown(14.0, 1.0))
    }
}
