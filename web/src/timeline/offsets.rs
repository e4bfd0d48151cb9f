//! A slider over the handle of each clock offset, for keyboards and assistive technology. A touch on the slider drags
//! the offset instead of scrolling the page.

use document::limits::DURATION_MAX;
use document::text::time;
use editor::Move;
use kernel::HostId;
use leptos::ev::KeyboardEvent;
use leptos::prelude::*;
use timeline::{Rect, SkewDrag};

use super::TimelineContext;
use crate::state::session::Session;
use crate::ui::format::rect_style;

/// Half the size of a slider in pixels.
const RADIUS: f64 = 12.0;

#[component]
pub(super) fn Offsets() -> impl IntoView {
    let ctx = TimelineContext::from_context();
    let hosts = Memo::new(move |_| {
        let layout = ctx.layout.read();
        layout.clocks.iter().filter(|line| line.handle.is_some()).map(|line| line.host).collect::<Vec<_>>()
    });
    move || hosts.get().into_iter().map(|host| view! { <OffsetSlider host /> }).collect_view()
}

#[component]
fn OffsetSlider(host: HostId) -> impl IntoView {
    let (session, ctx) = (Session::from_context(), TimelineContext::from_context());
    let place = move || {
        let handle =
            ctx.layout.read().clocks.iter().find(|line| line.host == host).and_then(|line| line.handle);
        handle.map(|handle| rect_style(Rect::around(handle, RADIUS))).unwrap_or_default()
    };
    let micros = move || {
        let run = ctx.run.read();
        run.facts.wrong_clocks.iter().find(|clock| clock.host == host).map_or(0, |clock| clock.offset)
    };
    let label = move || {
        let run = ctx.run.read();
        run.topology.hosts.get(usize::from(host.0)).map(|name| format!("Offset of the clock of {name}"))
    };
    let millis_max = DURATION_MAX.as_micros() / 1_000;
    let key = move |event: KeyboardEvent| {
        let steps = if event.shift_key() { 10 } else { 1 };
        let steps = match event.key().as_str() {
            "ArrowUp" | "ArrowRight" => steps,
            "ArrowDown" | "ArrowLeft" => -steps,
            _ => return,
        };
        let drag = SkewDrag::of_offset(&ctx.run.read_untracked(), host);
        session.move_by_key(Move::set(drag.map(|drag| drag.stepped(steps)).unwrap_or_default()));
        event.prevent_default();
        event.stop_propagation();
    };
    view! {
        <div class="offset" role="slider" tabindex="0" aria-orientation="vertical" aria-label=label
            aria-valuemin=format!("-{millis_max}") aria-valuemax=millis_max.to_string()
            aria-valuenow=move || (micros() / 1_000).to_string() aria-valuetext=move || time(micros())
            prop:style=place on:keydown=key></div>
    }
}
