//! Small picture of a run, without text.

use scenario::Run;
use timeline::{Captions, Frame, Layout, Options, Scene, paint};
use web_sys::HtmlCanvasElement;

use crate::ui::canvas::context_2d;
use crate::ui::canvas_pen::CanvasPen;
use crate::ui::palette::Palette;
use leptos::prelude::window;

/// Width divided by height.
const RATIO: f64 = 2.25;
/// Minimum width of the layout, in pixels. It limits the scale of runs with few lanes.
const WIDTH_MIN: f64 = 620.0;

/// Layout of the picture, independent of the theme.
pub(crate) struct Thumbnail(Layout);

impl Thumbnail {
    pub(crate) fn of(run: &Run) -> Self {
        let frame = Frame::of(&run.focus);
        let scene = Scene { focus: None, ..Scene::framed(run, &frame) };
        let layout = |width: f64| {
            let options = Options {
                captions: Captions::Beside(0.0),
                view: Some(frame.view),
                ..Options::for_width(width)
            };
            timeline::layout(&scene, &options)
        };
        // The height does not depend on the width. The second layout has the canvas's proportions.
        let height = height(&layout(WIDTH_MIN));
        Self(layout((height * RATIO).max(WIDTH_MIN)))
    }

    /// Paints the picture on a canvas that is part of the page, and fills it.
    pub(crate) fn paint(&self, canvas: &HtmlCanvasElement) {
        let ratio = window().device_pixel_ratio().max(1.0);
        let width = f64::from(canvas.client_width()) * ratio;
        canvas.set_width(width.round() as u32);
        canvas.set_height((width / RATIO).round() as u32);
        let Some(context) = context_2d(canvas) else { return };
        let scale = width / self.0.options.width;
        let above = (width / RATIO - scale * height(&self.0)) / 2.0;
        let axis = scale * self.0.axis.bottom();
        let _ = context.set_transform(scale, 0.0, 0.0, scale, 0.0, above - axis);
        context.clear_rect(0.0, 0.0, self.0.options.width, self.0.height);
        paint::thumbnail(&mut CanvasPen::new(&context, &Palette::read()), &self.0);
    }
}

/// Returns the height below the axis. The small picture has no axis.
fn height(layout: &Layout) -> f64 {
    layout.height - layout.axis.bottom()
}
