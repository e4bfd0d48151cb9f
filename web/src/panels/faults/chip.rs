//! The button of a fault. A drag or a key picks the fault up, and a click adds it at the playhead.

use editor::{Grip, Input};
use explore::PickedFault;
use kernel::SimTime;
use leptos::ev::{self, KeyboardEvent, MouseEvent, PointerEvent};
use leptos::prelude::*;
use timeline::{FaultFamily, Hue};

use crate::state::playback::Playback;
use crate::state::session::{Session, WithFault};
use crate::timeline::TimelineContext;

/// Distance in pixels from which on a press is a drag and not a click.
const DRAG_MIN: i32 = 8;

#[component]
pub(super) fn Chip(
    family: FaultFamily,
    fault: PickedFault,
    about: &'static str,
    /// Returns the document after a click.
    #[prop(into)]
    add: Callback<SimTime, WithFault>,
) -> impl IntoView {
    let (session, ctx, playback) =
        (Session::from_context(), TimelineContext::from_context(), Playback::from_context());
    let is_picked = move || session.new_fault().is_some_and(|picked| picked.fault == fault);
    let pick_up = move |grip: Grip| {
        if playback.is_running.get_untracked() {
            playback.show_result();
        }
        ctx.pick_up(fault, grip);
    };
    let pressed_at = StoredValue::new(None);
    // Browsers send a click after some drags as well.
    let was_dragged = StoredValue::new(false);
    let down = move |event: PointerEvent| {
        was_dragged.set_value(false);
        if event.button() == 0 && event.is_primary() {
            pressed_at.set_value(Some((event.client_x(), event.client_y())));
        }
    };
    let moved = move |event: PointerEvent| {
        let Some((x, y)) = pressed_at.get_value() else { return };
        let distance = (event.client_x() - x).abs().max((event.client_y() - y).abs());
        if !was_dragged.get_value() && distance >= DRAG_MIN {
            was_dragged.set_value(true);
            pick_up(Grip::Pointer);
        }
        if was_dragged.get_value() {
            ctx.aim_by_pointer(&event);
        }
    };
    let up = move |event: PointerEvent| {
        let was_pressed = pressed_at.write_value().take().is_some();
        if was_pressed && was_dragged.get_value() {
            ctx.drop_by_pointer(&event);
        }
    };
    let cancel = move || {
        if untrack(is_picked) {
            session.send(Input::Cancel);
        }
    };
    let listeners = [window_event_listener(ev::pointermove, moved), window_event_listener(ev::pointerup, up)];
    on_cleanup(move || listeners.into_iter().for_each(WindowListenerHandle::remove));
    let click = move |event: MouseEvent| {
        let is_by_key = event.detail() == 0;
        if is_by_key && untrack(is_picked) {
            ctx.drop_fault().inspect(|id| ctx.focus_fault(id));
        } else if is_by_key {
            // A menu would close, and take the focus.
            event.stop_propagation();
            pick_up(Grip::Keys);
            ctx.aim_like(&add.run(session.playhead.get_untracked()));
        } else if !was_dragged.get_value() {
            let added = add.run(session.playhead.get_untracked());
            if let Ok((_, id)) = &added {
                ctx.uncover_fault(id.clone());
                playback.replay_write();
            }
            session.add_fault(added);
        }
    };
    let key = move |event: KeyboardEvent| {
        if event.key() == "Escape" && untrack(is_picked) {
            session.send(Input::Cancel);
        } else if ctx.aim_by_key(&event).is_none() {
            return;
        }
        event.prevent_default();
        event.stop_propagation();
    };
    let colour = match family.hue() {
        Hue::Worker(nth) => format!("--family:var(--hue-{nth})"),
        Hue::Service | Hue::Plain => String::new(),
    };
    let title = fault.title();
    view! {
        <button type="button" class="chip fault-chip" prop:style=colour class:dragged=is_picked title=about aria-label=format!("Add {title}: {about}")
            aria-description="Enter picks it up, arrow keys aim, N goes to the next change of the result, and Enter adds it."
            on:pointerdown=down on:pointercancel=move |_| { pressed_at.set_value(None); cancel() } on:blur=move |_| cancel()
            on:click=click on:keydown=key>{title}</button>
    }
}
