//! A chart's canvas with a marker, such as the playhead. A click chooses another point.

use std::rc::Rc;

use kernel::SimTime;
use leptos::html;
use leptos::prelude::*;

use super::Picture;
use super::plot::{self, ChartCanvas};
use crate::state::session::Session;
use crate::ui::canvas::{context_2d, fit_canvas, paint_on_change, width_of};
use crate::ui::format::px;
use crate::ui::measure::measure;
use crate::ui::palette::Palette;
use crate::ui::pointer::position;

/// Horizontal axis of a chart.
#[derive(Clone)]
pub(super) struct HorizontalAxis {
    pub(super) ends: Memo<(SimTime, SimTime)>,
    /// Position of the marker.
    pub(super) marked: Memo<SimTime>,
    /// Called with the position and the value of the point that was clicked.
    pub(super) choose: Rc<dyn Fn(SimTime, i64)>,
}

impl HorizontalAxis {
    /// Returns the time of the run. The marker is the playhead.
    pub(super) fn of_run(session: Session) -> Self {
        Self {
            ends: Memo::new(move |_| (SimTime::ZERO, session.run.with(|run| run.horizon()))),
            marked: Memo::new(move |_| session.at()),
            choose: Rc::new(move |at, _| session.seek(at)),
        }
    }
}

/// A chart. The list with the id `said` describes it in text. Without a picture nothing is drawn.
#[component]
pub(super) fn Frame(
    id: &'static str,
    label: &'static str,
    said: &'static str,
    picture: Memo<Option<Picture>>,
    axis: HorizontalAxis,
) -> impl IntoView {
    let HorizontalAxis { ends, marked, choose } = axis;
    let root = NodeRef::<html::Div>::new();
    let width = width_of(root);
    let scale = Memo::new(move |_| plot::scale(width.get(), ends.get()));
    let palette = Palette::current();
    let track = move || {
        picture.track();
        scale.track();
        palette.track();
    };
    let paint = move || {
        let Some(root) = root.get_untracked() else { return };
        picture.with_untracked(|picture| {
            let (Some(picture), palette) = (picture, palette.get_untracked()) else { return };
            let size = (width.get_untracked(), plot::HEIGHT);
            let Some((canvas, ratio)) = fit_canvas(&root, "canvas", size) else { return };
            let Some(context) = context_2d(&canvas) else { return };
            let scale = scale.get_untracked();
            let chart_canvas = ChartCanvas { canvas, context, ratio, scale, palette: &palette };
            // On an error the canvas stays empty. The list below has the same data.
            let _ = measure("chart", || plot::draw(&chart_canvas, picture));
        });
    };
    let repaint = paint_on_change(track, paint);
    let click = move |event: leptos::ev::MouseEvent| {
        let range = picture.with_untracked(|picture| picture.as_ref().map(Picture::range));
        if let (Some(root), Some(range)) = (root.get_untracked(), range) {
            let point = position(&event, &root);
            choose(scale.with_untracked(|scale| scale.rounded_at(point.x)), plot::value_at(point.y, range));
        }
    };
    let at = move || {
        let x = scale.with(|scale| scale.x_within(marked.get()));
        format!("translateX({})", px(x))
    };
    view! {
        <div class="chart" id=id node_ref=root on:click=click style:height=px(plot::HEIGHT)>
            <canvas role="img" aria-label=label aria-describedby=said on:contextrestored=repaint></canvas>
            <div class="chart-playhead" style:transform=at></div>
        </div>
    }
}
