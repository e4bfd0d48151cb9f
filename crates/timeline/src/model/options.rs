//! Options of a layout, and the sizes that follow from them.

use crate::model::geometry::between;
use crate::model::{Detail, View};

/// Options of a layout.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Options {
    /// Total width in CSS pixels.
    pub width: f64,
    /// Available height. Lanes grow or shrink to fill it, within limits that keep them readable.
    /// `None` for their usual height.
    pub height: Option<f64>,
    /// Position of the lanes' captions.
    pub captions: Captions,
    /// Interval of true time in view; `None` for the whole run.
    pub view: Option<View>,
    /// Width of the font that the painter uses, relative to the estimate of
    /// [`text_width`](crate::text_width): 1 for Helvetica and similar fonts.
    pub type_scale: f64,
    /// False for a picture in which nothing can be dragged.
    pub has_handles: bool,
}

/// Position of the lanes' captions.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Captions {
    /// Left of the lanes, in a column of this width.
    Beside(f64),
    /// Above each lane, for narrow screens.
    Above,
}

impl Options {
    /// Returns the options for a width. Below 640 pixels, captions are above the lanes.
    pub fn for_width(width: f64) -> Self {
        let captions = match width {
            w if w >= 900.0 => Captions::Beside(148.0),
            w if w >= 640.0 => Captions::Beside(120.0),
            _ => Captions::Above,
        };
        Self { width, height: None, captions, view: None, type_scale: 1.0, has_handles: true }
    }
}

/// Sizes in CSS pixels.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Sizes {
    pub(crate) axis: f64,
    pub(crate) heading: f64,
    pub(crate) heading_gap: f64,
    pub(crate) gap: f64,
    pub(crate) caption: f64,
    pub(crate) right_pad: f64,
    pub(crate) side_pad: f64,
    pub(crate) server: f64,
    /// Lane of a server with its log: a row for labels, and one for chips.
    pub(crate) log: f64,
    pub(crate) worker: f64,
    pub(crate) store: f64,
    pub(crate) small: f64,
    /// Row of a fault.
    pub(crate) fault: f64,
    /// Row of a wrong clock.
    pub(crate) clock: f64,
    /// Lane of a lock.
    pub(crate) lock: f64,
    /// Bar of a belief: distance from the top of the lane's body, and height. Small marks are above it.
    pub(crate) belief: (f64, f64),
    /// Bar of a store's data, in the same way. Arrows and the wall are above it, and the damage below.
    pub(crate) data: (f64, f64),
    pub(crate) mark: f64,
}

/// Maximum number of lanes that are drawn at full height.
const MANY: usize = 16;

impl Sizes {
    /// Smallest and largest factor by which lanes are stretched to fill a height.
    pub(crate) const STRETCH: (f64, f64) = (0.7, 2.2);

    /// Moves the sizes of the bars a share of the way to those of `end`, and takes its others.
    pub(crate) fn towards(&self, end: &Self, share: f64) -> Self {
        let bar = |(top, height), (end_top, end_height)| {
            (between(top, end_top, share), between(height, end_height, share))
        };
        Self {
            fault: between(self.fault, end.fault, share),
            belief: bar(self.belief, end.belief),
            data: bar(self.data, end.data),
            ..*end
        }
    }

    /// Returns the sizes with heights multiplied by `stretch`, but not below what their texts need.
    pub(crate) fn of(lanes: usize, captions: Captions, detail: Detail, stretch: f64) -> Self {
        let above = captions == Captions::Above;
        let stretch = if lanes > MANY { stretch * Self::STRETCH.0 } else { stretch };
        let size = |usual: f64, least: f64| (usual * stretch).round().max(least);
        let belief = (size(18.0, 17.0).min(22.0), size(23.0, 17.0));
        let data = (size(52.0, 40.0), size(23.0, 17.0));
        let sizes = Self {
            axis: if above { 28.0 } else { 34.0 },
            heading: size(21.0, 19.0).min(26.0),
            heading_gap: size(2.0, 0.0),
            gap: size(3.4, 2.0),
            caption: if above { 17.0 } else { 0.0 },
            right_pad: if above { 14.0 } else { 22.0 },
            side_pad: if above { 14.0 } else { 0.0 },
            server: size(30.0, 21.0),
            log: if above { size(48.0, 36.0) } else { size(62.0, 42.0) },
            worker: belief.0 + belief.1 + size(5.0, 4.0),
            store: data.0 + data.1 + size(20.0, 18.0),
            small: size(26.0, 18.0),
            fault: size(21.0, 17.0),
            clock: size(42.0, 36.0).min(48.0),
            lock: size(29.0, 23.0),
            belief,
            data,
            mark: (5.5 * stretch).clamp(4.5, 6.5),
        };
        match detail {
            Detail::Compact => {
                Self { axis: 24.0, heading: 16.0, heading_gap: 0.0, right_pad: 12.0, lock: belief.1, ..sizes }
            }
            Detail::Steps | Detail::All => sizes,
        }
    }
}
