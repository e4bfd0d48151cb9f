//! Layout of the place at which the run without the selected fault first differs.

use kernel::FaultId;
use scenario::Group;

use crate::build::builder::LayoutBuilder;
use crate::build::lease_events::tick;
use crate::model::{Captions, Hue, LabelStyle, LeaseTickKind, Point, Rect};
use crate::placement::{HALF_LINE, LabelRequest, REQUIRED, beside};

/// Adds a dashed line from the row above the workers through the lane of the one that differs.
pub(crate) fn add(builder: &mut LayoutBuilder<'_>, fault: FaultId) {
    let Some(difference) = builder.scene.effect_of(fault).and_then(|effect| effect.difference.as_ref())
    else {
        return;
    };
    let Some(x) = builder.x(difference.at) else { return };
    let lanes = &builder.lanes.lanes;
    let Some(first) = lanes.iter().position(|lane| lane.group == Group::Workers) else { return };
    let first_body = lanes[first].body;
    let above_workers = lanes[first].rect.y - HALF_LINE;
    // A worker that acts only without the fault can be folded.
    let (index, lane) = builder.lane(difference.process).unwrap_or((first, lanes[first]));
    let line = Rect::span(x, above_workers - HALF_LINE, x, lane.body.bottom());
    tick(builder, index, LeaseTickKind::Deadline, Hue::Plain, line);
    let above_bar = |body: Rect| body.y + builder.sizes.belief.0 - HALF_LINE;
    let plot = builder.layout.plot;
    let rows = [above_workers, above_bar(lane.body), above_bar(first_body)];
    let texts = [&*difference.text, &difference.short_text];
    let texts = if builder.layout.options.captions == Captions::Above { &texts[..] } else { &texts[..1] };
    // It is the longest label, so it comes before those of the faults.
    let mut label = LabelRequest::new(Hue::Plain, REQUIRED, builder.layout.options.type_scale);
    label.texts(LabelStyle::Mark, texts, &|width| {
        let mut positions = rows.map(|y| beside(Rect::around(Point { x, y }, 0.0), width)).concat();
        positions.extend(rows.map(|y| Point { x: x.min(plot.right() - width).max(plot.x), y }));
        positions
    });
    builder.place_now(label);
}
