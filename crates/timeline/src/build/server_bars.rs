//! The bars in the lanes of servers, and their labels. In a lane with chips, a bar is thin and has its label above it.

use crate::build::builder::LayoutBuilder;
use crate::model::protocol::CHIP_HEIGHT;
use crate::model::{Detail, Hue, LabelStyle, Lane, Point, Rect, StepBadge};
use crate::placement::{HALF_LINE, INSET};

/// Height of a bar on which chips lie.
const THIN: f64 = 6.0;
/// Distance from an event to a label that leaves room for the number of its step.
const PAST_BADGE: f64 = StepBadge::RADIUS + INSET;

/// A label of a bar, apart from its texts.
#[derive(Clone, Copy)]
pub(super) struct BarLabel {
    pub(super) hue: Hue,
    pub(super) priority: u8,
    /// The style within the bar.
    pub(super) style: LabelStyle,
    pub(super) positions: fn(Rect, f64) -> Vec<Point>,
}

impl LayoutBuilder<'_> {
    /// Returns true if the lanes of the servers have their log entries.
    pub(super) fn has_logs(&self) -> bool {
        self.lanes.message_room.between_servers
    }

    /// Returns true if the picture has all entries and messages, and not only those of its steps: with every detail, or
    /// in a view that is at most half as long as the focus.
    pub(super) fn shows_whole_protocol(&self) -> bool {
        let view = self.layout.scale.to().since(self.layout.scale.from());
        let is_zoomed_in = self.scene.focus.is_some_and(|focus| view.times(2) <= focus.to.since(focus.from));
        self.scene.detail == Detail::All || is_zoomed_in
    }

    /// Returns the area of a bar in a server's lane.
    pub(super) fn server_bar(&self, lane: &Lane, x0: f64, x1: f64) -> Rect {
        if self.has_logs() {
            let middle = (lane.body.centre().y + HALF_LINE).round();
            return Rect::span(x0, middle - THIN / 2.0, x1, middle + THIN / 2.0);
        }
        // Of the height that a label does not need, the arrows between the bars get most.
        let margin = ((lane.body.h - HALF_LINE * 2.0) * 0.35).round().max(3.0);
        Rect::span(x0, lane.body.y + margin, x1, lane.body.bottom() - margin)
    }

    pub(super) fn label_bar(&mut self, bar: Rect, label: BarLabel, texts: &[&str]) {
        let (area, style) = match (self.has_logs(), label.hue) {
            (false, _) => (bar, label.style),
            (true, Hue::Plain) => (row_above(bar).grown(INSET, 0.0), LabelStyle::Mark),
            (true, _) => (row_above(bar).grown(INSET, 0.0), LabelStyle::ByBar),
        };
        self.label(label.hue, label.priority).texts(style, texts, &|width| (label.positions)(area, width));
    }

    /// Labels an event on a thin bar, above or below it. The event is in the middle of its `area`.
    pub(super) fn label_event(&mut self, area: Rect, hue: Hue, priority: u8, texts: &[&str]) {
        let (x, above) = (area.centre().x, row_above(area).centre().y);
        let below = 2.0 * area.centre().y - above;
        self.label(hue, priority).texts(LabelStyle::ByBar, texts, &|width| {
            let rows =
                |near: f64, far: f64| [above, below].map(|y| [near, far].map(|x| Point { x, y })).concat();
            [rows(x + INSET, x + PAST_BADGE), rows(x - INSET - width, x - PAST_BADGE - width)].concat()
        });
    }
}

/// Returns the row for labels above a thin bar or a chip.
pub(super) fn row_above(bar: Rect) -> Rect {
    let bottom = bar.centre().y - CHIP_HEIGHT / 2.0;
    Rect::span(bar.x, bottom - 2.0 * HALF_LINE, bar.right(), bottom)
}
