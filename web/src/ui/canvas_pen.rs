//! Implements the painter's [`Pen`] for a canvas.

use timeline::paint::{Align, Pen, Text, Tint};
use timeline::{Point, Rect};
use web_sys::CanvasRenderingContext2d;

use crate::ui::palette::Palette;

/// A pen that draws on a canvas with the colours of a palette.
pub(crate) struct CanvasPen<'a> {
    context: &'a CanvasRenderingContext2d,
    palette: &'a Palette,
    /// Current font: size and bold.
    font: Option<(f64, bool)>,
    /// The context's fill colour and alignment, if this pen has set them. Each string that goes to the browser takes time.
    fill: Option<Tint>,
    align: Option<Align>,
    is_dashed: bool,
}

impl<'a> CanvasPen<'a> {
    pub(crate) fn new(context: &'a CanvasRenderingContext2d, palette: &'a Palette) -> Self {
        context.set_text_baseline("middle");
        Self { context, palette, font: None, fill: None, align: None, is_dashed: false }
    }

    fn set_fill(&mut self, tint: Tint) {
        if self.fill.replace(tint) != Some(tint) {
            self.context.set_fill_style_str(self.palette.of_tint(tint));
        }
    }

    fn fill_path(&mut self, tint: Tint) {
        self.set_fill(tint);
        self.context.fill();
    }

    fn stroke_path(&self, width: f64, tint: Tint) {
        self.context.set_line_width(width);
        self.context.set_stroke_style_str(self.palette.of_tint(tint));
        self.context.stroke();
    }

    /// Sets the current path to a rectangle with rounded corners.
    fn round(&self, rect: &Rect, radius: f64) {
        let c = self.context;
        let r = radius.min(rect.w / 2.0).min(rect.h / 2.0).max(0.0);
        let (x0, y0, x1, y1) = (rect.x, rect.y, rect.right(), rect.bottom());
        c.begin_path();
        c.move_to(x0 + r, y0);
        // `arc_to` fails only for a negative radius.
        let _ = c.arc_to(x1, y0, x1, y1, r);
        let _ = c.arc_to(x1, y1, x0, y1, r);
        let _ = c.arc_to(x0, y1, x0, y0, r);
        let _ = c.arc_to(x0, y0, x1, y0, r);
        c.close_path();
    }

    fn circle(&self, at: Point, radius: f64) {
        self.context.begin_path();
        let _ = self.context.arc(at.x, at.y, radius, 0.0, std::f64::consts::TAU);
    }

    /// Sets the current path to a line through these points.
    fn through(&self, points: &[Point]) {
        self.context.begin_path();
        for (nth, point) in points.iter().enumerate() {
            if nth == 0 {
                self.context.move_to(point.x, point.y);
            } else {
                self.context.line_to(point.x, point.y);
            }
        }
    }
}

impl Pen for CanvasPen<'_> {
    fn set_alpha(&mut self, alpha: f64) {
        self.context.set_global_alpha(alpha);
    }

    fn set_dashes(&mut self, pattern: Option<(f64, f64)>) {
        self.is_dashed = pattern.is_some();
        let pattern = match pattern {
            Some((on, off)) => js_sys::Array::of2(&on.into(), &off.into()),
            None => js_sys::Array::new(),
        };
        let _ = self.context.set_line_dash(&pattern);
    }

    fn fill(&mut self, rect: &Rect, tint: Tint) {
        self.set_fill(tint);
        self.context.fill_rect(rect.x, rect.y, rect.w, rect.h);
    }

    fn fill_round(&mut self, rect: &Rect, radius: f64, tint: Tint) {
        self.round(rect, radius);
        self.fill_path(tint);
    }

    fn stroke_round(&mut self, rect: &Rect, radius: f64, width: f64, tint: Tint) {
        self.round(&rect.grown(-width / 2.0, -width / 2.0), radius);
        self.stroke_path(width, tint);
    }

    fn disc(&mut self, at: Point, radius: f64, tint: Tint) {
        self.circle(at, radius);
        self.fill_path(tint);
    }

    fn ring(&mut self, at: Point, radius: f64, width: f64, tint: Tint) {
        self.circle(at, radius);
        self.stroke_path(width, tint);
    }

    fn line(&mut self, points: &[Point], width: f64, tint: Tint) {
        // A browser fills a rectangle many times faster than it strokes a path.
        if let ([from, to], false) = (points, self.is_dashed)
            && let Some(area) = area_of_upright(*from, *to, width)
        {
            return self.fill(&area, tint);
        }
        self.through(points);
        self.stroke_path(width, tint);
    }

    fn lines(&mut self, lines: &[(Point, Point)], width: f64, tint: Tint) {
        let c = self.context;
        c.begin_path();
        for (from, to) in lines {
            c.move_to(from.x, from.y);
            c.line_to(to.x, to.y);
        }
        self.stroke_path(width, tint);
    }

    fn shape(&mut self, corners: &[Point], tint: Tint) {
        self.through(corners);
        self.context.close_path();
        self.fill_path(tint);
    }

    fn hatch(&mut self, rect: &Rect, apart: f64, width: f64, tint: Tint) {
        let c = self.context;
        c.save();
        self.round(rect, 3.0);
        c.clip();
        c.begin_path();
        // Align the lines to a grid of the whole canvas, so that they do not move while an edge is
        // dragged.
        let mut x = ((rect.x - rect.h) / apart).floor() * apart;
        while x < rect.right() {
            c.move_to(x, rect.bottom());
            c.line_to(x + rect.h, rect.y);
            x += apart;
        }
        self.stroke_path(width, tint);
        c.restore();
    }

    fn text(&mut self, text: &Text<'_>) {
        let c = self.context;
        if self.font != Some((text.size, text.bold)) {
            let tenths = (text.size * 10.0) as u32;
            let weight = if text.bold { "600" } else { "400" };
            c.set_font(&format!("{weight} {}.{}px {}", tenths / 10, tenths % 10, self.palette.font));
            self.font = Some((text.size, text.bold));
        }
        if self.align.replace(text.align) != Some(text.align) {
            c.set_text_align(match text.align {
                Align::Left => "left",
                Align::Middle => "center",
                Align::Right => "right",
            });
        }
        if let Some(halo) = text.halo {
            c.set_line_width(3.5);
            c.set_line_join("round");
            c.set_stroke_style_str(self.palette.of_tint(halo));
            let _ = c.stroke_text(text.text, text.at.x, text.at.y);
        }
        self.set_fill(text.tint);
        let _ = c.fill_text(text.text, text.at.x, text.at.y);
    }
}

/// Returns the area that a line covers, if it is vertical.
fn area_of_upright(from: Point, to: Point, width: f64) -> Option<Rect> {
    let area = Rect::span(from.x, from.y.min(to.y), from.x, from.y.max(to.y));
    (from.x == to.x).then(|| area.grown(width / 2.0, 0.0))
}
