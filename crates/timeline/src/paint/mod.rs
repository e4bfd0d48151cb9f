//! Draws a layout with a [`Pen`], from back to front. The page implements the pen with a canvas,
//! and [`svg`](crate::svg) with elements of a file. Shapes and texts are defined only here, so that
//! all pictures look alike.

mod background;
mod band;
mod bars;
mod blocks;
mod cone;
mod flight;
mod marks;
mod pen;
mod protocol;
mod receipts;
mod servers;
mod skews;
mod steps;
mod stores;
mod tint;
mod wait;
mod words;

use kernel::{FaultId, SimTime};

use crate::model::{CausalCone, Layout, MessageArrow, Rect};

pub(crate) use background::curtain;
pub use band::band;
pub use flight::flight;
pub(crate) use flight::{flight_line, flying_write};
pub use pen::{Align, Pen, Text};
pub(crate) use protocol::EntryStyle;
pub use steps::highlight;
pub use tint::{HUES, Tint};
pub(crate) use words::Inscription;

/// Items to highlight.
#[derive(Clone, Copy, Default, Debug)]
pub struct Accent<'a> {
    /// Selected fault.
    pub fault: Option<FaultId>,
    /// Index of the selected mark.
    pub mark: Option<usize>,
    /// Indices of the marks that a compared run does not have.
    pub differs: &'a [usize],
    /// Causal past and future of the selected event.
    pub cone: Option<&'a CausalCone>,
    /// Messages to draw.
    pub messages: &'a [MessageArrow],
    /// Part of the run to cover.
    pub curtain: Option<Curtain>,
    /// Indices of the ticks whose labels are left out: see [`Layout::ticks_under`].
    pub covered_ticks: &'a [usize],
}

/// Covers the run after an instant.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Curtain {
    /// X coordinate of the instant.
    pub x: f64,
    /// 1 hides the run, less makes it pale.
    pub opacity: f64,
}

impl Curtain {
    /// Distance from the playhead to the curtain. The marks of the playhead's instant stay whole.
    const BEHIND_PLAYHEAD: f64 = 10.0;

    /// Returns the curtain that hides the run after an instant.
    pub fn after(layout: &Layout, at: SimTime) -> Self {
        Self { x: layout.scale.x_within(at) + Self::BEHIND_PLAYHEAD, opacity: 1.0 }
    }
}

/// Draws everything below the page's playhead: all except arrows, marks and labels.
pub fn picture(pen: &mut dyn Pen, layout: &Layout, accent: &Accent<'_>) {
    picture_with_moved_label(pen, layout, accent, None);
}

/// Draws the [`picture`] with the label of the magnified interval in the area from [`Layout::magnified_label_beside`].
pub fn picture_with_moved_label(pen: &mut dyn Pen, layout: &Layout, accent: &Accent<'_>, area: Option<Rect>) {
    background::lanes(pen, layout);
    background::axis(pen, layout, accent.covered_ticks, area);
    history(pen, layout, accent);
    skews::readings(pen, layout);
    cone::messages(pen, accent.messages);
    if let Some(cone) = accent.cone {
        cone::paint(pen, layout, cone);
    }
}

/// Draws everything above the page's playhead: arrows, marks and labels.
pub fn words(pen: &mut dyn Pen, layout: &Layout, accent: &Accent<'_>) {
    marks_without_words(pen, layout, accent);
    let visible_until = accent.curtain.map_or(f64::INFINITY, |curtain| curtain.x);
    let is_revealed = |text: &Inscription<'_>| text.revealed_at(layout) <= visible_until;
    if let Some(curtain) = accent.curtain {
        for text in Inscription::all(layout).filter(|text| curtain.opacity < 1.0 && !is_revealed(text)) {
            text.draw(pen, layout);
        }
        background::curtain(pen, layout, curtain);
    }
    Inscription::all(layout).filter(is_revealed).for_each(|text| text.draw(pen, layout));
}

pub(crate) fn marks_without_words(pen: &mut dyn Pen, layout: &Layout, accent: &Accent<'_>) {
    marks::arrows(pen, layout, accent);
    marks::marks(pen, layout, accent);
    background::stopped(pen, layout);
    steps::pointers(pen, layout);
}

/// Draws a thumbnail: everything except the axis and the labels.
pub fn thumbnail(pen: &mut dyn Pen, layout: &Layout) {
    let nothing = Accent::default();
    background::lanes(pen, layout);
    history(pen, layout, &nothing);
    marks::arrows(pen, layout, &nothing);
    marks::marks(pen, layout, &nothing);
    layout.receipts.iter().for_each(|receipt| receipts::paper(pen, receipt));
}

fn history(pen: &mut dyn Pen, layout: &Layout, accent: &Accent<'_>) {
    blocks::shades(pen, layout);
    bars::lease_ends(pen, layout);
    servers::paint(pen, layout);
    bars::leases(pen, layout);
    bars::beliefs(pen, layout);
    bars::waits(pen, layout);
    wait::paint(pen, layout);
    stores::data(pen, layout);
    receipts::lines(pen, layout);
    receipts::ranges(pen, layout);
    stores::walls(pen, layout);
    skews::rulers(pen, layout);
    blocks::paint(pen, layout, accent.fault);
    protocol::arrows(pen, layout);
    servers::stale_answers(pen, layout);
    bars::stops(pen, layout);
    skews::gaps(pen, layout);
    bars::grips(pen, layout);
}
