//! A canvas for bands. They have their own, so that the moves of a drag do not paint them again.

use leptos::html;
use leptos::prelude::*;
use timeline::paint::Pen as _;
use timeline::{BandLayout, Rect, paint};

use crate::state::bands::Bands;
use crate::ui::canvas::{cleared_context, paint_on_change};
use crate::ui::canvas_pen::CanvasPen;
use crate::ui::format::px;
use crate::ui::palette::Palette;

const PALE: f64 = 0.3;

/// Bands, and the area of their canvas. A browser copies a canvas in every frame, so that is no higher than they need.
#[derive(Default, PartialEq)]
pub(crate) struct BandPicture {
    pub(crate) area: Rect,
    pub(crate) bands: Vec<BandLayout>,
    /// Further bands, which stay in the background.
    pub(crate) pale: Vec<BandLayout>,
}

impl BandPicture {
    /// Returns the area of a canvas for the bands in these rows of a timeline.
    pub(super) fn area_for(rows: impl Iterator<Item = Rect>, width: f64) -> Rect {
        const MARGIN: f64 = 8.0;
        let all = rows.reduce(|all, row| all.with(&row)).unwrap_or_default();
        Rect::span(0.0, (all.y - MARGIN).floor().max(0.0), width, (all.bottom() + MARGIN).ceil())
    }
}

/// Returns the knob that marks the current value on a track. `place` has the band's area, and the x of the value.
/// While that is out of view, the knob waits at the edge.
pub(super) fn knob(place: Memo<Option<(Rect, f64)>>) -> AnyView {
    let style = move || match place.get() {
        Some((area, x)) => {
            let x = x.clamp(area.x, area.right());
            format!("translate:{} {}", px(x), px(BandLayout::track_in(area).centre().y))
        }
        None => "display:none".to_owned(),
    };
    view! { <div class="knob" prop:style=style></div> }.into_any()
}

/// Returns the canvas for a picture of the `found` bands.
pub(crate) fn band_canvas(
    class: &'static str,
    found: RwSignal<Bands>,
    picture: Memo<BandPicture>,
) -> AnyView {
    let (root, palette) = (NodeRef::<html::Div>::new(), Palette::current());
    let paint_now = move || {
        let (picture, palette) = (picture.read_untracked(), palette.get_untracked());
        let Rect { y, w, h, .. } = picture.area;
        if let Some(context) = root.get_untracked().and_then(|root| cleared_context(&root, "canvas", (w, h)))
        {
            let _ = context.translate(0.0, -y);
            let mut pen = CanvasPen::new(&context, &palette);
            for (bands, alpha) in [(&picture.pale, PALE), (&picture.bands, 1.0)] {
                pen.set_alpha(alpha);
                bands.iter().for_each(|band| paint::band(&mut pen, band));
            }
        }
    };
    let track = move || {
        picture.track();
        palette.track();
        root.track();
    };
    let repaint = paint_on_change(track, paint_now);
    let top = Memo::new(move |_| px(picture.read().area.y));
    view! {
        <div class=class node_ref=root style:top=top aria-hidden="true" data-state=move || found.read().state()>
            <canvas on:contextrestored=repaint></canvas>
        </div>
    }
    .into_any()
}
