//! Chart of the remaining time of each lease, as seen by its holder and by the lock service.

use kernel::ProcessId;
use leptos::prelude::*;
use scenario::Run;
use scenario::series::{describe_lease, leases};
use timeline::Hue;

use super::frame::{Frame, HorizontalAxis};
use super::picture::{Ink, LineStyle, Picture, Shade};
use super::{Description, Descriptions};
use crate::state::session::Session;
use crate::timeline::TimelineContext;

#[component]
pub(super) fn Leases() -> impl IntoView {
    let session = Session::from_context();
    let ctx = TimelineContext::from_context();
    let picture = Memo::new(move |_| Some(picture(&session.run.read(), &|worker| ctx.hue(worker))));
    let items = Memo::new(move |_| descriptions(&session.run.read(), &|worker| ctx.hue(worker)));
    view! {
        <h2>"Remaining lease time"</h2>
        <p class="hint">
            "A solid line is the holder's view: time until its stop time, by its own clock. A dashed line is the lock service's view:
            time until the deadline, by its own clock. Shaded areas mark where the two disagree, in red where only the holder believes
            that the lease is valid."
        </p>
        <Frame id="chart-leases" label="Remaining lease time" said="leases-said" picture axis=HorizontalAxis::of_run(session) />
        <Descriptions id="leases-said" items />
    }
}

fn picture(run: &Run, hue: &dyn Fn(ProcessId) -> Hue) -> Picture {
    let mut picture = Picture::default();
    for lines in leases(run) {
        let ink = Ink::Lane(hue(lines.worker));
        if let Some(side) = lines.record {
            picture.line(side.left, ink, LineStyle::Dashed);
        }
        for side in lines.beliefs {
            picture.line(side.left, ink, LineStyle::Solid);
        }
        picture.shades.extend(lines.disagreements.iter().map(|disagreements| Shade {
            from: disagreements.from,
            until: disagreements.until,
            ink: if disagreements.believed { Ink::Bad } else { Ink::Soft },
        }));
    }
    picture
}

fn descriptions(run: &Run, hue: &dyn Fn(ProcessId) -> Hue) -> Vec<Description> {
    let all = leases(run);
    if all.is_empty() {
        return vec![(Hue::Plain, String::new(), "No lease was granted.".to_owned())];
    }
    all.iter()
        .map(|lines| {
            (hue(lines.worker), run.name(lines.worker).to_owned(), describe_lease(lines, &run.topology))
        })
        .collect()
}
