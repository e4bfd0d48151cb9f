//! Layout of the steps of the focus, as numbered badges beside the marks that they are about, and of
//! its settings.

use kernel::{ProcessId, SimTime};
use scenario::{FocusStep, Group, StepSubject};

use crate::builder::LayoutBuilder;
use crate::labels::LabelStyle;
use crate::layout::{Layout, MarkSource};
use crate::placement::{HALF_LINE, Obstacle, inside};
use crate::{Detail, Hue, Point, Rect};

/// The number of a step in the picture.
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct StepBadge {
    /// Index in [`Focus::steps`](scenario::Focus::steps).
    pub step: usize,
    pub centre: Point,
    /// Place of the step's event. The badge is elsewhere if something is in the way.
    pub anchor: Point,
}

impl StepBadge {
    pub const RADIUS: f64 = 9.0;

    pub fn area(&self) -> Rect {
        Rect::around(self.centre, Self::RADIUS)
    }
}

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    let numbered = if builder.scene.detail == Detail::Compact { &[] } else { builder.scene.steps() };
    for (index, step) in numbered.iter().enumerate() {
        let Some((anchor, wanted)) = builder.x(step.at).and_then(|x| place(builder, step, x)) else {
            continue;
        };
        let Some(centre) = builder.space.nearest_clear(wanted, StepBadge::RADIUS) else { continue };
        let badge = StepBadge { step: index, centre, anchor };
        builder.space.occupy(Obstacle::Solid, badge.area().grown(2.0, 0.0));
        builder.layout.steps.push(badge);
    }
    // In a lesson, they could give away an answer.
    if let Some(focus) = builder.scene.focus.filter(|_| builder.scene.until.is_none()) {
        focus.settings.iter().for_each(|(group, text)| setting(builder, *group, text));
    }
}

/// Writes a setting beside the heading of its group. Nothing else in the picture shows it.
fn setting(builder: &mut LayoutBuilder<'_>, group: Group, text: &str) {
    let Some(heading) = builder.lanes.headings.iter().find(|heading| heading.group == group) else { return };
    let row = Rect { y: heading.rect.bottom() - 2.0 * HALF_LINE, h: 2.0 * HALF_LINE, ..builder.layout.plot };
    builder.label(Hue::Plain, 2).texts(LabelStyle::MarkHarmful, &[text], &|width| inside(row, width));
}

/// Returns the place of a step's event, and the best place for its badge.
fn place(builder: &LayoutBuilder<'_>, step: &FocusStep, x: f64) -> Option<(Point, Point)> {
    let (layout, lanes, clear) = (&builder.layout, &builder.lanes, StepBadge::RADIUS + 1.0);
    let above = |y: f64| (Point { x, y }, Point { x, y: y - clear });
    match step.subject {
        StepSubject::Fault(fault) if let Some(block) = layout.block(fault) => {
            let anchor = block
                .handle
                .filter(|_| block.kind.is_instant())
                .unwrap_or(Point { x, y: block.main.centre().y });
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
            // On the arrow, which can be slanted.
            let on_arrow = mark
                .origin
                .filter(|origin| origin.y < y)
                .map(|origin| origin.x + (x - origin.x) * (y - origin.y) / (mark.centre.y - origin.y));
            let at = Point { x: on_arrow.unwrap_or(x), y };
            Some((at, at))
        }
        // A clock that is wrong from the start.
        StepSubject::Process
            if step.at == SimTime::ZERO
                && let host = builder.scene.topology.members[step.process.index()].host
                && let Some(line) = layout.clocks.iter().find(|line| line.host == host) =>
        {
            let anchor = *line.corners.first()?;
            Some((anchor, Point { x: x + clear, ..anchor }))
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
