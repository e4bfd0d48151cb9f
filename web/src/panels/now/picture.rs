//! A canvas for a picture of one instant: the whole system, or only its logs.

use leptos::html;
use leptos::prelude::*;
use timeline::now::{self, NowLayout, NowOptions};

use crate::ui::canvas::{cleared_context, paint_on_change, width_of};
use crate::ui::canvas_pen::CanvasPen;
use crate::ui::format::px;
use crate::ui::measure::measure;
use crate::ui::palette::{self, Palette};

/// `text_id` is the id of the element that has the content as text.
#[component]
pub(super) fn Picture(
    #[prop(into)] layout: Callback<NowOptions, NowLayout>,
    label: &'static str,
    text_id: &'static str,
) -> impl IntoView {
    let root = NodeRef::<html::Div>::new();
    let (width, type_scale, palette) = (width_of(root), palette::type_scale(), Palette::current());
    let layout = Memo::new(move |_| layout.run(NowOptions { width: width.get(), type_scale }));
    let track = move || {
        layout.track();
        palette.track();
        root.track();
    };
    let repaint = paint_on_change(track, move || {
        let layout = layout.read_untracked();
        let context = root
            .get_untracked()
            .and_then(|root| cleared_context(&root, "canvas", (layout.width, layout.height)));
        if let Some(context) = context {
            measure("paint now", || {
                now::paint(&mut CanvasPen::new(&context, &palette.read_untracked()), &layout)
            });
        }
    });
    view! {
        <div class="now-picture" node_ref=root style:height=move || px(layout.read().height)>
            <canvas role="img" aria-label=label aria-describedby=text_id on:contextrestored=repaint></canvas>
        </div>
    }
}
