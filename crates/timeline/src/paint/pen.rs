//! The drawing operations that a canvas and an SVG file have in common.

use super::Tint;
use crate::model::{Point, Rect};

/// A target of drawing operations.
pub trait Pen {
    /// Sets the opacity of the following operations: 1 is opaque.
    fn set_alpha(&mut self, alpha: f64);
    /// Sets the dash pattern of the following lines, as lengths of dash and gap in pixels; `None`
    /// for solid lines.
    fn set_dashes(&mut self, pattern: Option<(f64, f64)>);
    /// Fills a rectangle.
    fn fill(&mut self, rect: &Rect, tint: Tint);
    /// Fills a rectangle with round corners.
    fn fill_round(&mut self, rect: &Rect, radius: f64, tint: Tint);
    /// Strokes the outline of a rectangle with round corners. The line lies within the rectangle.
    fn stroke_round(&mut self, rect: &Rect, radius: f64, width: f64, tint: Tint);
    /// Fills a circle.
    fn disc(&mut self, at: Point, radius: f64, tint: Tint);
    /// Strokes a circle.
    fn ring(&mut self, at: Point, radius: f64, width: f64, tint: Tint);
    /// Draws a line through these points.
    fn line(&mut self, points: &[Point], width: f64, tint: Tint);
    /// Draws many lines in one operation.
    fn lines(&mut self, lines: &[(Point, Point)], width: f64, tint: Tint);
    /// Fills a polygon.
    fn shape(&mut self, corners: &[Point], tint: Tint);
    /// Fills a rectangle with diagonal lines at a distance of `apart` pixels, so that it is
    /// recognizable without its colour.
    fn hatch(&mut self, rect: &Rect, apart: f64, width: f64, tint: Tint);
    /// Draws a line of text.
    fn text(&mut self, text: &Text<'_>);
}

/// A line of text with its font and position.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Text<'a> {
    pub text: &'a str,
    /// Point on the text's centre line: its left end, middle or right end, depending on `align`.
    pub at: Point,
    pub align: Align,
    /// Font size in pixels.
    pub size: f64,
    pub bold: bool,
    pub tint: Tint,
    /// Colour of the halo, which keeps the text readable over lines.
    pub halo: Option<Tint>,
}

/// Horizontal alignment of a text.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Align {
    Left,
    Middle,
    Right,
}

/// Returns the ends of a vertical line.
pub(super) fn upright(x: f64, top: f64, bottom: f64) -> [Point; 2] {
    [Point { x, y: top }, Point { x, y: bottom }]
}

/// Returns the corners of a triangle that points down.
pub(super) fn wedge(x: f64, top: f64, half: f64, height: f64) -> [Point; 3] {
    [Point { x: x - half, y: top }, Point { x: x + half, y: top }, Point { x, y: top + height }]
}

impl dyn Pen + '_ {
    /// Draws an arrow whose tip is `short_by` pixels before `to`.
    pub(super) fn arrow(&mut self, from: Point, to: Point, short_by: f64, width: f64, tint: Tint) {
        let (dx, dy) = (to.x - from.x, to.y - from.y);
        let length = dx.hypot(dy).max(1.0);
        let (ux, uy) = (dx / length, dy / length);
        let at = |back: f64, aside: f64| Point {
            x: to.x - back * ux + aside * uy,
            y: to.y - back * uy - aside * ux,
        };
        let head = 3.0 + 3.5 * width;
        let base = short_by + head;
        self.line(&[from, at(base - 1.0, 0.0)], width, tint);
        self.shape(&[at(short_by, 0.0), at(base, -0.45 * head), at(base, 0.45 * head)], tint);
    }

    /// Calls `draw` with this opacity.
    pub(super) fn with_alpha(&mut self, alpha: f64, draw: impl FnOnce(&mut Self)) {
        self.set_alpha(alpha);
        draw(self);
        self.set_alpha(1.0);
    }

    /// Calls `draw` with this dash pattern.
    pub(super) fn with_dashes(&mut self, on: f64, off: f64, draw: impl FnOnce(&mut Self)) {
        self.set_dashes(Some((on, off)));
        draw(self);
        self.set_dashes(None);
    }
}
