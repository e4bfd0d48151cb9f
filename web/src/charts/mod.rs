//! Charts of the run: clocks and remaining lease times. `scenario::series` computes the lines, a
//! [`Picture`] holds the shapes, and plotters draws them. The curves compare many runs.

mod axis;
mod clocks;
mod curves;
mod frame;
mod labels;
mod leases;
mod picture;
mod plot;
mod trade_off;

use leptos::prelude::*;
use scenario::series::{self, HostClocks};
use timeline::Hue;

use crate::state::session::Session;
use crate::ui::colours::hue_colour;
use crate::ui::flow::Only;
pub(crate) use curves::Curves;
use picture::Picture;
pub(crate) use trade_off::TradeOffChart;

/// Content of the Charts tab.
#[component]
pub(crate) fn Charts() -> impl IntoView {
    let session = Session::from_context();
    let has_wrong_clock = move || !series::clocks(&session.run.read()).iter().all(HostClocks::are_exact);
    view! {
        <leases::Leases />
        <Only when=has_wrong_clock><clocks::Clocks /></Only>
    }
}

/// A line of a chart in words: its colour, its name and its description.
type Description = (Hue, String, String);

/// The list below a chart, which describes it in text.
#[component]
fn Descriptions(id: &'static str, items: Memo<Vec<Description>>) -> impl IntoView {
    let item = |(hue, name, text): Description| {
        view! { <li><i style:background=hue_colour(hue)></i><b>{name}</b>" "{text}</li> }
    };
    view! { <ul id=id class="said">{move || items.get().into_iter().map(item).collect_view()}</ul> }
}
