//! Draws a chart with plotters at the canvas's resolution.

use document::text::reading;
use kernel::SimTime;
use plotters::backend::DrawingBackend;
use plotters::chart::{ChartBuilder, ChartContext};
use plotters::coord::Shift;
use plotters::coord::cartesian::Cartesian2d;
use plotters::drawing::{DrawingArea, DrawingAreaErrorKind, IntoDrawingArea as _};
use plotters::element::{Circle, PathElement, Rectangle};
use plotters::style::{Color as _, IntoFont as _, RGBAColor, RGBColor, ShapeStyle, TextStyle};
use plotters_canvas::CanvasBackend;
use timeline::Scale;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};

use super::axis::Axis;
use super::labels::Labels;
use super::picture::{Ink, LineStyle, Picture};
use crate::ui::palette::Palette;

/// Height of a chart. This and the constants below are in CSS pixels.
pub(super) const HEIGHT: f64 = 220.0;
const MARGIN_TOP: f64 = 8.0;
const MARGIN_RIGHT: f64 = 14.0;
pub(super) const MARGIN_BOTTOM: f64 = 24.0;
const MARGIN_LEFT: f64 = 64.0;
pub(super) const FONT_SIZE: f64 = 11.0;
const DOT: f64 = 4.0;
/// Minimum distance between ticks: horizontal (as on the timeline) and vertical.
const TICKS: (f64, f64) = (52.0, 26.0);

/// Returns the horizontal scale of a chart with this width.
pub(super) fn scale(width: f64, (from, to): (SimTime, SimTime)) -> Scale {
    Scale::new(from, to, MARGIN_LEFT, width - MARGIN_LEFT - MARGIN_RIGHT)
}

/// Returns the value at a vertical position in CSS pixels.
pub(super) fn value_at(y: f64, (low, high): (i64, i64)) -> i64 {
    let share = (y - MARGIN_TOP) / (HEIGHT - MARGIN_TOP - MARGIN_BOTTOM);
    high - ((high - low) as f64 * share.clamp(0.0, 1.0)) as i64
}

/// The canvas to draw on.
pub(super) struct ChartCanvas<'a> {
    pub(super) canvas: HtmlCanvasElement,
    pub(super) context: CanvasRenderingContext2d,
    /// Canvas pixels per CSS pixel.
    pub(super) ratio: f64,
    pub(super) scale: Scale,
    pub(super) palette: &'a Palette,
}

type DrawError = DrawingAreaErrorKind<<CanvasBackend as DrawingBackend>::ErrorType>;
type Root = DrawingArea<CanvasBackend, Shift>;
type Chart<'a> = ChartContext<'a, CanvasBackend, Cartesian2d<Axis, Axis>>;
type Plot = DrawingArea<CanvasBackend, Cartesian2d<Axis, Axis>>;

/// Draws the picture.
pub(super) fn draw(chart_canvas: &ChartCanvas<'_>, picture: &Picture) -> Result<(), DrawError> {
    let Some(backend) = CanvasBackend::with_canvas_object(chart_canvas.canvas.clone()) else { return Ok(()) };
    let (width, height) = (f64::from(chart_canvas.canvas.width()), f64::from(chart_canvas.canvas.height()));
    chart_canvas.context.clear_rect(0.0, 0.0, width, height);
    let root = backend.into_drawing_area();
    let mut chart = chart_canvas.axes(&root, picture)?;
    let plot = chart_canvas.mesh(&mut chart)?;
    chart_canvas.cells(plot, picture)?;
    chart_canvas.shades(plot, picture)?;
    let labels = chart_canvas.vertical_lines(plot, picture)?;
    chart_canvas.lines(plot, picture)?;
    chart_canvas.dots(plot, picture)?;
    labels.write();
    Ok(())
}

impl ChartCanvas<'_> {
    fn px(&self, css: f64) -> u32 {
        (css * self.ratio).round() as u32
    }

    fn axes<'a>(&self, root: &'a Root, picture: &Picture) -> Result<Chart<'a>, DrawError> {
        let micros = |at: SimTime| at.as_micros() as i64;
        let span = (micros(self.scale.from()), micros(self.scale.to()));
        let x = Axis::new(span, self.scale.right() - self.scale.left(), TICKS.0, reading);
        let y =
            Axis::new(picture.range(), HEIGHT - MARGIN_TOP - MARGIN_BOTTOM, TICKS.1, picture.unit.format());
        ChartBuilder::on(root)
            .margin_top(self.px(MARGIN_TOP))
            .margin_right(self.px(MARGIN_RIGHT))
            .x_label_area_size(self.px(MARGIN_BOTTOM))
            .y_label_area_size(self.px(MARGIN_LEFT))
            .build_cartesian_2d(x, y)
    }

    fn mesh<'c>(&self, chart: &'c mut Chart<'_>) -> Result<&'c Plot, DrawError> {
        let line = self.stroke(colour(&self.palette.line).into(), 1.0);
        chart
            .configure_mesh()
            .bold_line_style(line)
            .axis_style(line)
            .label_style(self.type_of(&self.palette.ink_soft))
            .set_all_tick_mark_size(self.px(4.0))
            .draw()?;
        Ok(chart.plotting_area())
    }

    /// Draws the cells. Low ones are as high as a line is wide, so that they stay visible.
    fn cells(&self, plot: &Plot, picture: &Picture) -> Result<(), DrawError> {
        let (low, high) = picture.range();
        let pixel = (high - low) as f64 / (HEIGHT - MARGIN_TOP - MARGIN_BOTTOM);
        for cell in &picture.cells {
            let top = cell.values.1.max(cell.values.0 + (1.5 * pixel) as i64).min(high);
            let strength = match (cell.ink, cell.is_proven) {
                (Ink::Bad, true) => 1.0,
                (Ink::Bad, false) => 0.6,
                (_, true) => 0.45,
                (_, false) => 0.2,
            };
            let style = colour(self.ink(cell.ink)).mix(strength).filled();
            plot.draw(&Rectangle::new([at(cell.from, top), at(cell.until, cell.values.0)], style))?;
        }
        Ok(())
    }

    fn shades(&self, plot: &Plot, picture: &Picture) -> Result<(), DrawError> {
        let (low, high) = picture.range();
        for shade in &picture.shades {
            let style = colour(self.ink(shade.ink)).mix(0.18).filled();
            plot.draw(&Rectangle::new([at(shade.from, high), at(shade.until, low)], style))?;
        }
        Ok(())
    }

    fn lines(&self, plot: &Plot, picture: &Picture) -> Result<(), DrawError> {
        plot.draw(&PathElement::new(
            vec![at(self.scale.from(), 0), at(self.scale.to(), 0)],
            self.stroke(colour(&self.palette.ink_soft).into(), 1.0),
        ))?;
        for line in &picture.lines {
            let points: Vec<(i64, i64)> =
                line.corners.iter().map(|corner| at(corner.at, corner.micros)).collect();
            let (width, dashes) = match line.line_style {
                LineStyle::Solid => (2.0, None),
                LineStyle::Dashed => (2.0, Some((6.0, 4.0))),
                LineStyle::Thin => (1.0, None),
                LineStyle::ThinDashed => (1.0, Some((2.0, 3.0))),
            };
            let path = PathElement::new(points, self.stroke(colour(self.ink(line.ink)).into(), width));
            self.dashed(dashes, || plot.draw(&path))?;
        }
        Ok(())
    }

    /// Draws the vertical lines, and places the labels of these lines and of the dots.
    fn vertical_lines<'a>(&'a self, plot: &Plot, picture: &'a Picture) -> Result<Labels<'a>, DrawError> {
        let (low, high) = picture.range();
        let place = |point: (i64, i64)| {
            let (x, y) = plot.map_coordinate(&point);
            (f64::from(x), f64::from(y))
        };
        let mut labels = Labels::new(self);
        let mut vertical_lines = Vec::new();
        for vertical_line in &picture.vertical_lines {
            let ink = self.stroke(colour(self.ink(vertical_line.ink)).into(), 1.0);
            let path = PathElement::new(vec![at(vertical_line.at, low), at(vertical_line.at, high)], ink);
            self.dashed(Some((2.0, 3.0)), || plot.draw(&path))?;
            let top = place(at(vertical_line.at, high));
            vertical_lines.push(top.0);
            labels.add(&vertical_line.label, top);
        }
        let mut taken = Vec::new();
        for dot in &picture.dots {
            let (x, y) = place(at(dot.at.at, dot.at.micros));
            let radius = DOT * self.ratio;
            taken.push([x - radius, y - radius, x + radius, y + radius]);
            labels.add(&dot.label, (x, y));
        }
        labels.place(taken, &vertical_lines);
        Ok(labels)
    }

    fn dots(&self, plot: &Plot, picture: &Picture) -> Result<(), DrawError> {
        for dot in &picture.dots {
            let ink = colour(self.ink(dot.ink)).filled();
            plot.draw(&Circle::new(at(dot.at.at, dot.at.micros), self.px(DOT), ink))?;
        }
        Ok(())
    }

    fn stroke(&self, color: RGBAColor, width: f64) -> ShapeStyle {
        ShapeStyle { color, filled: false, stroke_width: self.px(width) }
    }

    fn type_of(&self, ink: &str) -> TextStyle<'_> {
        let font = (self.palette.font.as_str(), FONT_SIZE * self.ratio).into_font();
        TextStyle { color: colour(ink).to_backend_color(), ..TextStyle::from(font) }
    }

    fn ink(&self, ink: Ink) -> &str {
        match ink {
            Ink::Lane(hue) => self.palette.hue(hue),
            Ink::Bad => &self.palette.bad,
            Ink::Warn => &self.palette.warn,
            Ink::Good => &self.palette.good,
            Ink::Soft => &self.palette.ink_soft,
        }
    }

    /// Draws with a dash pattern. The canvas dashes a line itself; plotters would draw every dash
    /// as a line of its own.
    fn dashed(
        &self,
        dashes: Option<(f64, f64)>,
        draw: impl FnOnce() -> Result<(), DrawError>,
    ) -> Result<(), DrawError> {
        let pattern = js_sys::Array::new();
        if let Some((on, off)) = dashes {
            pattern.push(&(on * self.ratio).into());
            pattern.push(&(off * self.ratio).into());
        }
        let _ = self.context.set_line_dash(&pattern);
        let drawn = draw();
        let _ = self.context.set_line_dash(&js_sys::Array::new());
        drawn
    }
}

fn at(instant: SimTime, micros: i64) -> (i64, i64) {
    (instant.as_micros() as i64, micros)
}

/// Parses a colour like "#2d6cc9". Returns grey for other notations: it is visible in both themes.
fn colour(token: &str) -> RGBColor {
    let number = token.strip_prefix('#').filter(|digits| digits.len() == 6);
    match number.and_then(|digits| u32::from_str_radix(digits, 16).ok()).map(u32::to_be_bytes) {
        Some([_, red, green, blue]) => RGBColor(red, green, blue),
        None => GREY,
    }
}

const GREY: RGBColor = RGBColor(128, 128, 128);

#[cfg(test)]
mod tests {
    use super::*;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn every_colour_of_the_tokens_is_understood() {
        let tokens = include_str!("../../../assets/tokens.css");
        let colours = tokens.lines().filter_map(|line| line.trim().strip_suffix(';')?.split_once(": #"));
        let mut known = 0;
        for (name, digits) in colours {
            assert_ne!(colour(&format!("#{digits}")), GREY, "{name}");
            known += 1;
        }
        assert!(known > 50, "{known}");
        assert_eq!(colour("#2d6cc9"), RGBColor(0x2d, 0x6c, 0xc9));
        assert_eq!(colour("tomato"), GREY);
    }
}
