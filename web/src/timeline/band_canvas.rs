//! A canvas for bands. They have their own, so that the moves of a drag do not paint them again.

use leptos::html;
use leptos::prelude::*;
use timeline::{BandLayout, paint};

use crate::state::bands::Bands;
use crate::ui::canvas::{cleared_context, paint_on_change};
use crate::ui::canvas_pen::CanvasPen;
use crate::ui::palette::Palette;

/// Bands, and the size of their canvas.
#[derive(Default, PartialEq)]
pub(crate) struct BandPicture {
    pub(crate) size: (f64, f64),
    pub(crate) bands: Vec<BandLayout>,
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
        if let Some(context) =
            root.get_untracked().and_then(|root| cleared_context(&root, "canvas", picture.size))
        {
            for band in &picture.bands {
                paint::band(&mut CanvasPen::new(&context, &palette), band);
            }
        }
    };
    let track = move || {
        picture.track();
        palette.track();
        root.track();
    };
    let repaint = paint_on_change(track, paint_now);
    view! {
        <div class=class node_ref=root aria-hidden="true" data-state=move || found.read().state()>
            <canvas on:contextrestored=repaint></canvas>
        </div>
    }
    .into_any()
}
