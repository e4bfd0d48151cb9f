//! Construction of a layout. Bars, grips, stores, marks and blocks each add their parts to a draft.

use std::collections::BTreeSet;

use kernel::{ProcessId, SimTime};
use scenario::facts::{Block, Facts};

use crate::build::named_holds::NamedHolds;
use crate::lanes::{Geometry, Lanes};
use crate::model::axis::LABEL_OVERHANG;
use crate::model::options::Sizes;
use crate::model::servers::ServerItems;
use crate::model::{
    Captions, Detail, Hue, LabelStyle, Lane, Layout, LockLane, Mark, MarkKind, Point, Rect, Scene, View,
    axis, text_width,
};
use crate::placement::{LabelRequest, Obstacle, Space};

/// Distance by which bars extend beyond [`Scene::until`], so that one that begins then is visible.
const BEYOND_UNTIL: f64 = 8.0;

/// Distance from a heading within which a label would read as its continuation.
const AFTER_HEADING: f64 = 36.0;

pub(crate) struct LayoutBuilder<'a> {
    pub(crate) scene: &'a Scene<'a>,
    pub(crate) sizes: Sizes,
    pub(crate) lanes: Lanes,
    pub(crate) layout: Layout,
    pub(crate) named_holds: NamedHolds,
    /// Space for labels.
    pub(crate) space: Space,
    /// X coordinate at which bars end at the latest.
    pub(crate) last_x: f64,
    requests: Vec<LabelRequest>,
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
    pub(super) fn new(scene: &'a Scene<'a>, Geometry { options, scale, sizes, mut lanes }: Geometry) -> Self {
        let axis = Rect::span(scale.left(), 0.0, scale.right(), sizes.axis);
        let mut layout = Layout {
            options,
            scale,
            height: lanes.height,
            axis,
            plot: Rect::span(scale.left(), sizes.axis, scale.right(), lanes.footer.y),
            ticks: Vec::new(),
            starts: scene.starts,
            headings: Vec::new(),
            lanes: Vec::new(),
            hues: Vec::new(),
            lock_lanes: Vec::new(),
            data: Vec::new(),
            duplicates: Vec::new(),
            steps: Vec::new(),
            lease_ends: Vec::new(),
            folds: Vec::new(),
            shared: std::mem::take(&mut lanes.shared),
            servers: ServerItems::default(),
            wait_bars: Vec::new(),
            wait_labels: Vec::new(),
            receipts: Vec::new(),
            empty_receipts: Vec::new(),
            arrows_to_receipts: Vec::new(),
            replays: Vec::new(),
            fence_parts: Vec::new(),
            work_after_loss: Vec::new(),
            markers: Vec::new(),
            outcomes: None,
            hosts: Vec::new(),
            leader_terms: Vec::with_capacity(scene.facts.leader_terms.len()),
            leases: Vec::with_capacity(scene.facts.leases.len()),
            beliefs: Vec::with_capacity(scene.facts.beliefs.len() * 3),
            waits: Vec::with_capacity(scene.facts.lock_waits.len()),
            lease_ticks: Vec::with_capacity(64),
            timing_handles: Vec::with_capacity(32),
            failovers: Vec::new(),
            candidates: Vec::new(),
            clocks: Vec::new(),
            skew_gaps: Vec::new(),
            fences: Vec::new(),
            blocks: Vec::with_capacity(scene.facts.blocks.len()),
            pieces: Vec::with_capacity(scene.facts.blocks.len() * 2),
            marks: Vec::with_capacity(scene.facts.writes.len() + scene.facts.sweeps.len()),
            labels: Vec::new(),
            is_crowded: is_crowded(scene.facts, View { from: scale.from(), to: scale.to() }),
            stopped: None,
        };
        layout.ticks = axis::ticks(&layout);
        let hidden_from = scene.until.map_or(f64::INFINITY, |until| scale.x(until) + BEYOND_UNTIL);
        let right = options.width.min(scale.right() + LABEL_OVERHANG).min(hidden_from + 2.0);
        let mut space = Space::new(Rect::span(scale.left(), sizes.axis - 1.0, right, lanes.footer.y));
        space.limits_labels = scene.detail != Detail::All;
        if scene.detail == Detail::All {
            layout.headings.clone_from(&lanes.headings);
        }
        for heading in &layout.headings {
            let x = if options.captions == Captions::Above { scale.left() } else { 0.0 };
            let w = text_width(heading.title(), LabelStyle::ByBar) * options.type_scale + 8.0;
            space.occupy(Obstacle::Solid, Rect { x, w, ..heading.rect });
            space.occupy(Obstacle::Line, Rect { x, w: w + AFTER_HEADING, ..heading.rect });
        }
        for caption in
            lanes.lanes.iter().map(|lane| lane.caption).chain(lanes.locks.iter().map(|lane| lane.caption))
        {
            space.occupy(Obstacle::Solid, caption);
        }
        Self {
            scene,
            sizes,
            lanes,
            layout,
            named_holds: NamedHolds::of(scene),
            requests: Vec::with_capacity(64),
            space,
            last_x: hidden_from.min(scale.right()).max(scale.left()),
            covered: BTreeSet::new(),
        }
    }

    /// Returns the lane of a process with its index.
    pub(crate) fn lane(&self, process: ProcessId) -> Option<(usize, Lane)> {
        self.lanes.of(process).map(|(index, lane)| (index, *lane))
    }

    /// Returns the lane of a lock.
    pub(crate) fn lock_lane(&self, lock: &str) -> Option<&LockLane> {
        self.lanes.locks.iter().find(|lane| *self.scene.terms.locks[lane.lock].0 == *lock)
    }

    pub(crate) fn hue(&self, process: ProcessId) -> Hue {
        self.lanes.hues.get(process.index()).copied().unwrap_or(Hue::Plain)
    }

    /// Returns the x coordinates of an interval, clamped to the view and to [`Scene::until`]; `None`
    /// if the interval is outside.
    pub(crate) fn x_range(&self, from: SimTime, until: SimTime) -> Option<(f64, f64)> {
        let scale = &self.layout.scale;
        if until < scale.from() || from > scale.to() || self.is_after_until(from) {
            return None;
        }
        Some((scale.x_within(from), scale.x_within(until).min(self.last_x)))
    }

    /// Returns the x coordinates of a fault, clamped to the view; `None` if it is outside.
    pub(crate) fn fault_range(&self, block: &Block) -> Option<(f64, f64)> {
        let (scale, planned) = (&self.layout.scale, self.scene.topology.fault(block.fault));
        let until =
            if planned.kind.is_instant() { block.from } else { block.until.unwrap_or(self.scene.end) };
        let is_in_view = scale.from() <= until && block.from <= scale.to();
        is_in_view.then(|| (scale.x_within(block.from), scale.x_within(until)))
    }

    /// Returns the x coordinate of an instant; `None` if the instant is outside the view or after
    /// [`Scene::until`].
    pub(crate) fn x(&self, at: SimTime) -> Option<f64> {
        let scale = &self.layout.scale;
        (at >= scale.from() && at <= scale.to() && !self.is_after_until(at)).then(|| scale.x(at))
    }

    /// Returns true if a lesson hides an instant.
    pub(crate) fn is_after_until(&self, at: SimTime) -> bool {
        self.scene.until.is_some_and(|until| at > until)
    }

    /// Adds a label, to which the caller adds texts. Labels with a lower `priority` are placed first.
    pub(crate) fn label(&mut self, hue: Hue, priority: u8) -> &mut LabelRequest {
        let nth = self.requests.len();
        self.requests.push(LabelRequest::new(hue, priority, self.layout.options.type_scale));
        &mut self.requests[nth]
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

    /// Adds a mark. Returns false if another one stands for it in a crowded view.
    pub(crate) fn mark(&mut self, mark: Mark) -> bool {
        let appearance = (mark.lane, mark.kind as u8 * 3 + mark.tone as u8, mark.hue);
        if self.is_already_drawn(appearance, mark.centre, mark.radius * 2.0) {
            return false;
        }
        self.push_mark(mark);
        true
    }

    /// Adds a mark even in a crowded view.
    pub(crate) fn push_mark(&mut self, mark: Mark) {
        let obstacle = if mark.kind == MarkKind::CheckPassed { Obstacle::Line } else { Obstacle::Solid };
        self.space.occupy(obstacle, mark.area().grown(2.0, 0.0));
        self.layout.marks.push(mark);
    }

    /// Places a label at once, before the requests that wait. Returns false if it has no room.
    pub(crate) fn place_now(&mut self, request: LabelRequest) -> bool {
        let Some(label) = self.space.place(&[request]).pop() else { return false };
        self.layout.labels.push(label);
        true
    }

    /// Places the label that was added last at once.
    pub(super) fn place_latest_label(&mut self) {
        if let Some(request) = self.requests.pop() {
            self.place_now(request);
        }
    }

    pub(super) fn place_first_labels(&mut self) {
        let first: Vec<_> = self.requests.extract_if(.., |request| request.comes_first()).collect();
        self.layout.labels.extend(self.space.place(&first));
    }

    pub(super) fn occupy_bars(&mut self) {
        let Self { layout, space, .. } = self;
        let leases = layout
            .leases
            .iter()
            .map(|bar| bar.rect)
            .chain(layout.data.iter().filter(|bar| bar.is_painted).map(|bar| bar.rect));
        for bar in leases.chain(layout.beliefs.iter().map(|piece| piece.rect)) {
            space.occupy(Obstacle::Bar, bar);
        }
    }

    pub(super) fn finish(self) -> Layout {
        let Self { mut layout, lanes, requests, mut space, scene, .. } = self;
        layout.labels.extend(space.place(&requests));
        layout.lanes = lanes.lanes;
        layout.lock_lanes = lanes.locks;
        layout.hues = lanes.hues;
        layout.hosts = lanes.hosts;
        if layout.options.has_handles && scene.focus.is_some() {
            layout.outcomes = layout.band_area(None);
        }
        layout
    }
}
