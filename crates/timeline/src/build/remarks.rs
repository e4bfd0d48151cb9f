//! Remarks on an incomplete picture: a crowded view, or a run that reached its limit of events.

use crate::build::builder::LayoutBuilder;
use crate::model::{Hue, LabelStyle, Point, Rect};
use crate::placement::{REQUIRED, level};

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    let (scene, plot) = (builder.scene, builder.layout.plot);
    let y = plot.y + 10.0;
    if scene.end < scene.horizon && scene.end < builder.layout.scale.to() {
        let from = builder.layout.scale.x_within(scene.end);
        let rect = Rect::span(from, plot.y, plot.right(), plot.bottom());
        builder.layout.stopped = Some(rect);
        builder.label(Hue::Plain, REQUIRED).texts(
            LabelStyle::MarkHarmful,
            &["Not simulated: too many events"],
            &|width| [level(rect.centre().x, y, width), level(rect.right(), y, width)].concat(),
        );
    }
    if builder.layout.is_crowded {
        builder.label(Hue::Plain, REQUIRED).texts(
            LabelStyle::ByBar,
            &["Too many events to draw each: zoom in to see all", "Zoom in to see all events"],
            &|width| vec![Point { x: plot.x + 4.0, y }, Point { x: plot.right() - width, y }],
        );
    }
}
