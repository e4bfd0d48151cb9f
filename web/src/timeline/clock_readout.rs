//! Shows the state of a process at the pointer, true time, and the host's clocks, if these are wrong.

use leptos::prelude::*;

use super::TimelineContext;
use crate::ui::format::px;

/// The text below the lane under the pointer.
#[component]
pub(super) fn ClockReadout() -> impl IntoView {
    let ctx = TimelineContext::from_context();
    let readout = Memo::new(move |_| {
        let (lane, at) = ctx.hover.with(|hover| hover.at)?;
        ctx.layout.with(|layout| {
            let lane = layout.lanes.get(lane)?;
            // Correct clocks are not worth covering a label.
            layout.clocks.iter().find(|clock| clock.host == lane.host)?;
            let said = format!("True time {}", timeline::clock_readings(&ctx.run.read(), lane.host, at));
            let x = layout.scale.x(at);
            let shift = if x > layout.options.width * 0.6 { "-100%" } else { "0" };
            let style =
                format!("left:{};top:{};transform:translateX({shift})", px(x), px(lane.rect.bottom() + 1.0));
            Some((said, style))
        })
    });
    let said = move || readout.get().map(|(said, _)| said).unwrap_or_default();
    let style = move || readout.get().map(|(_, style)| style).unwrap_or_default();
    view! {
        <div class="pointed" aria-hidden="true" hidden=move || readout.with(Option::is_none) prop:style=style>{said}</div>
    }
}
