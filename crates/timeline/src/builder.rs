//! Construction of a layout. Bars, grips, stores, marks and blocks each add their parts to a draft.

use std::collections::BTreeSet;

use document::ClockTime;
use kernel::{ProcessId, SimTime};
use scenario::facts::Facts;
use scenario::{Run, Topology};

use crate::labels::{self, LabelRequest, LabelStyle, Obstacle};
use crate::lanes::{Lanes, lanes};
use crate::layout::{Hue, Lane, Layout, Mark, MarkKind};
use crate::options::{Captions, Options, Sizes};
use crate::{Point, Rect, Scale, View, bars, blocks, marks, stores, timing_handles};

/// First instant whose label on the axis needs as much room as a time of day.
const SIX_DIGITS: SimTime = SimTime::from_secs(100_000);

/// Input of a layout.
#[derive(Clone, Copy, Debug)]
pub struct Scene<'a> {
    /// Processes, hosts and planned faults.
    pub topology: &'a Topology,
    /// Facts of the run.
    pub facts: &'a Facts,
    /// Planned end of the run.
    pub horizon: SimTime,
    /// Actual end of the run: earlier than `horizon` if the run reached its limit of events.
    pub end: SimTime,
    /// Clock time at which the simulation starts, in the zone of the document, if the scenario has one.
    pub starts: Option<ClockTime>,
    /// Processes that have a lane; `None` for all.
    pub shown: Option<&'a [ProcessId]>,
}

impl<'a> Scene<'a> {
    pub fn of(run: &'a Run) -> Self {
        Self {
            topology: &run.topology,
            facts: &run.facts,
            horizon: run.horizon(),
            end: run.end(),
            starts: run.scenario.local_start(),
            shown: None,
        }
    }
}

/// Computes the layout of a scene.
pub fn layout(scene: &Scene<'_>, options: &Options) -> Layout {
    let mut builder = LayoutBuilder::new(scene, options);
    bars::add(&mut builder);
    timing_handles::add(&mut builder);
    stores::add(&mut builder);
    marks::add(&mut builder);
    blocks::add(&mut builder);
    builder.finish()
}

pub(crate) struct LayoutBuilder<'a> {
    pub(crate) scene: &'a Scene<'a>,
    pub(crate) sizes: Sizes,
    pub(crate) lanes: Lanes,
    pub(crate) layout: Layout,
    pub(crate) requests: Vec<LabelRequest>,
    pub(crate) obstacles: Vec<Obstacle>,
    covered: BTreeSet<((usize, u8, Hue), i32, i32)>,
}

/// Maximum number of marks and renewals in view that are all drawn one by one.
const CROWDED: usize = 2_000;

/// Returns true if a view contains too many events to draw one by one.
fn is_crowded(facts: &Facts, View { from, to }: View) -> bool {
    let within = |at: SimTime| at >= from && at <= to;
    let writes = facts.writes.iter().filter(|write| within(write.at)).count();
    let incidents = facts.incidents.iter().filter(|incident| within(incident.at)).count();
    let deadlines = facts.leases.iter().flat_map(|lease| &lease.deadlines);
    writes + incidents + deadlines.filter(|deadline| within(deadline.set)).count() > CROWDED
}

impl<'a> LayoutBuilder<'a> {
    fn new(scene: &'a Scene<'a>, options: &Options) -> Self {
        let sizes = Sizes::of(scene.topology.members.len(), options.captions);
        let left = match options.captions {
            Captions::Beside(width) => width,
            Captions::Above => sizes.side_pad,
        };
        let View { from, to } = options.view.unwrap_or(View { from: SimTime::ZERO, to: scene.horizon });
        let scale = Scale::new(from, to, left, options.width - left - sizes.right_pad);
        let lanes = lanes(scene, options, &sizes, &scale);
        let axis = Rect::span(scale.left(), 0.0, scale.right(), sizes.axis);
        let layout = Layout {
            options: *options,
            scale,
            height: lanes.height,
            axis,
            plot: Rect::span(scale.left(), sizes.axis, scale.right(), lanes.height),
            ticks: scale.ticks(if scene.starts.is_some() || scale.to() >= SIX_DIGITS { 80.0 } else { 52.0 }),
            starts: scene.starts,
            headings: Vec::new(),
            lanes: Vec::new(),
            hosts: Vec::new(),
            leader_terms: Vec::with_capacity(scene.facts.leader_terms.len()),
            leases: Vec::with_capacity(scene.facts.leases.len()),
            beliefs: Vec::with_capacity(scene.facts.beliefs.len() * 3),
            waits: Vec::with_capacity(scene.facts.lock_waits.len()),
            lease_ticks: Vec::with_capacity(64),
            timing_handles: Vec::with_capacity(32),
            fences: Vec::new(),
            blocks: Vec::with_capacity(scene.facts.blocks.len()),
            pieces: Vec::with_capacity(scene.facts.blocks.len() * 2),
            marks: Vec::with_capacity(scene.facts.writes.len() + scene.facts.sweeps.len()),
            labels: Vec::new(),
            is_crowded: is_crowded(scene.facts, View { from, to }),
            stopped: None,
        };
        Self {
            scene,
            sizes,
            lanes,
            layout,
            requests: Vec::with_capacity(64),
            obstacles: Vec::with_capacity(64),
            covered: BTreeSet::new(),
        }
    }

    /// Returns the lane of a process with its index.
    pub(crate) fn lane(&self, process: ProcessId) -> Option<(usize, Lane)> {
        self.lanes.of(process).map(|(index, lane)| (index, *lane))
    }

    pub(crate) fn hue(&self, process: ProcessId) -> Hue {
        self.lanes.of(process).map_or(Hue::Plain, |(_, lane)| lane.hue)
    }

    /// Returns the x coordinates of an interval, clamped to the view; `None` if the interval is
    /// outside.
    pub(crate) fn x_range(&self, from: SimTime, until: SimTime) -> Option<(f64, f64)> {
        let scale = &self.layout.scale;
        if until < scale.from() || from > scale.to() {
            return None;
        }
        Some((scale.x_within(from), scale.x_within(until)))
    }

    /// Returns the x coordinate of an instant; `None` if the instant is outside the view.
    pub(crate) fn x(&self, at: SimTime) -> Option<f64> {
        let scale = &self.layout.scale;
        (at >= scale.from() && at <= scale.to()).then(|| scale.x(at))
    }

    /// Estimates the width of a text, with `Options::type_scale` applied.
    pub(crate) fn text_width(&self, text: &str, style: LabelStyle) -> f64 {
        labels::text_width(text, style) * self.layout.options.type_scale
    }

    pub(crate) fn request_label(
        &mut self,
        lane: usize,
        text: String,
        style: LabelStyle,
        hue: Hue,
        positions: [Option<Point>; 3],
        priority: u8,
    ) {
        debug_assert!(priority <= labels::LOWEST_PRIORITY, "rank {priority} is out of range");
        let required = priority == 0;
        self.requests.push(LabelRequest { lane, text, style, hue, positions, priority, required });
    }

    /// In a crowded view, returns true if an item of the same appearance is drawn within `pixels`
    /// of `at` already; otherwise remembers the item. One item then stands for all that overlap,
    /// and zooming in shows each of them.
    pub(crate) fn is_already_drawn(&mut self, appearance: (usize, u8, Hue), at: Point, pixels: f64) -> bool {
        let cell = |index: f64| (index / pixels).round() as i32;
        self.layout.is_crowded && !self.covered.insert((appearance, cell(at.x), cell(at.y)))
    }

    /// Returns true if a bar is narrower than a pixel and covered by a bar of the same appearance.
    pub(crate) fn is_hidden(&mut self, appearance: (usize, u8, Hue), (x0, x1): (f64, f64), top: f64) -> bool {
        x1 - x0 < 1.0 && self.is_already_drawn(appearance, Point { x: x0, y: top }, 1.0)
    }

    pub(crate) fn mark(&mut self, mark: Mark) {
        let appearance = (mark.lane, mark.kind as u8 * 3 + mark.tone as u8, mark.hue);
        if self.is_already_drawn(appearance, mark.centre, mark.radius * 2.0) {
            return;
        }
        let Point { x, y } = mark.centre;
        let r = mark.radius;
        let rect = Rect { x: x - r, y: y - r, w: 2.0 * r, h: 2.0 * r };
        if mark.kind != MarkKind::CheckPassed {
            self.obstacles.push(Obstacle { lane: mark.lane, rect });
        }
        self.layout.marks.push(mark);
    }

    fn finish(self) -> Layout {
        let Self { scene, mut layout, lanes, requests, obstacles, .. } = self;
        let bounds = Rect::span(layout.scale.left(), 0.0, layout.options.width, layout.height);
        layout.labels =
            labels::index(&requests, &obstacles, lanes.lanes.len(), bounds, layout.options.type_scale);
        layout.stopped = (scene.end < scene.horizon && scene.end < layout.scale.to()).then(|| {
            let from = layout.scale.x_within(scene.end);
            Rect::span(from, layout.plot.y, layout.plot.right(), layout.plot.bottom())
        });
        layout.lanes = lanes.lanes;
        layout.headings = lanes.headings;
        layout.hosts = lanes.hosts;
        layout
    }
}

/// Inserts an item into a sorted list unless the list contains it. Meant for short lists; avoids
/// the code size of a sort for each type.
pub(crate) fn insert<T: Ord>(list: &mut Vec<T>, item: T) {
    if let Err(index) = list.binary_search(&item) {
        list.insert(index, item);
    }
}
