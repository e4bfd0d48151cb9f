//! Faults to add: by dragging one onto a lane, or by a click.

use document::model::FaultKind;
use explore::{CommonFault, Placement};
use leptos::ev::{self, MouseEvent, PointerEvent};
use leptos::prelude::*;
use timeline::{FaultFamily, Hue};

use super::selected::RemoveButton;
use crate::state::session::{Session, WithFault};
use crate::timeline::{DropPoint, DropPreview, TimelineContext};
use crate::ui::menu::Menu;
use crate::ui::options::{Options, chosen_or_first};
use crate::ui::signal::Depend as _;
use crate::ui::timer::Debounce;

/// Distance in pixels from which on a press is a drag and not a click.
const DRAG_MIN: i32 = 8;
/// Time for which the pointer rests before the fault is sized again. That takes several simulations.
const REST_MS: u32 = 80;

/// The four common faults, and a menu with all kinds.
#[component]
pub(crate) fn Palette() -> impl IntoView {
    view! {
        <div class="palette" role="group" aria-label="Add a fault">
            <span class="hint">"Drag in"</span>
            {CommonFault::ALL.map(|fault| view! { <CommonChip fault /> }).into_iter().collect_view()}
            <Menu id="all-faults" label="More"><AllKinds /></Menu>
        </div>
    }
}

/// The faults that the reader of an embedded figure can add, and the button that removes one.
#[component]
pub(crate) fn FigurePalette() -> impl IntoView {
    let faults = [CommonFault::Pause, CommonFault::ClockSkew, CommonFault::Failover];
    view! {
        <div class="palette" role="group" aria-label="Add or remove a fault">
            <span class="hint">"Drag in"</span>
            {faults.map(|fault| view! { <CommonChip fault /> }).into_iter().collect_view()}
            <RemoveButton />
        </div>
    }
}

#[component]
fn CommonChip(fault: CommonFault) -> impl IntoView {
    let session = Session::from_context();
    let add = move |placement: Placement| session.with_common_fault(fault, &placement);
    let family = match fault {
        CommonFault::ClockSkew => FaultFamily::Clock,
        CommonFault::Failover => FaultFamily::Crash,
        CommonFault::Partition => FaultFamily::Network,
        _ => FaultFamily::Pause,
    };
    view! { <Chip family title=fault.title() about=fault.about() accepts=|_| true add attr:data-add=fault.name() attr:data-icon=fault.name() /> }
}

/// A chip for every kind of fault, and the process to which a click adds it.
#[component]
fn AllKinds() -> impl IntoView {
    let session = Session::from_context();
    let accepts = move |kind: FaultKind, name: &str| {
        session.document.read_untracked().document.accepts_fault(kind, name)
    };
    let names = Memo::new(move |_| {
        session.kinds.depend();
        let run = session.run.read_untracked();
        let names = run.topology.members.iter().map(|member| member.name.to_string());
        names.filter(|name| accepts(FaultKind::Pause, name)).map(|name| (name.clone(), name)).collect()
    });
    let wished = RwSignal::new(None);
    let target = chosen_or_first(names, wished);
    let chip = move |kind: FaultKind| {
        let add = move |placement: Placement| match placement {
            Placement::On(name, at) => session.with_fault(kind, &name, at),
            Placement::Near(at) => session.with_fault(kind, &target.get_untracked(), at),
        };
        // Such a chip can still be dragged to another process.
        let is_refused = move || (!accepts(kind, &target.read())).then_some("true");
        view! {
            <Chip family=FaultFamily::of(kind) title=kind.text().title about=kind.text().about accepts=move |name: String| accepts(kind, &name) add
                attr:data-kind=kind.name() attr:aria-disabled=is_refused />
        }
    };
    let group = move |family: &FaultFamily| {
        let kinds = FaultKind::ALL.into_iter().filter(|kind| FaultFamily::of(*kind) == *family);
        view! { <div role="group" aria-label=family.title()><b aria-hidden="true">{family.title()}</b>{kinds.map(chip).collect_view()}</div> }
    };
    view! {
        <p class="hint">
            "Drag a fault onto a lane, or click one to add it to "
            <label>
                <span class="visually-hidden">"Process"</span>
                <Options id="add-whom" options=names chosen=target on_choose=move |name| wished.set(Some(name)) />
            </label>
            " at the playhead."
        </p>
        <div class="families">{FaultFamily::ALL.iter().map(group).collect_view()}</div>
    }
}

/// Returns a function that shows the block of a drop at a point, or none.
fn previewer(add: Callback<Placement, WithFault>) -> Callback<Option<DropPoint>> {
    let (session, ctx) = (Session::from_context(), TimelineContext::from_context());
    let resting = StoredValue::new_local(Debounce::new(REST_MS));
    // The lane for which the fault was sized last, and the result.
    let sized = StoredValue::new(None::<(String, DropPreview)>);
    let size = move |lane: String, at| {
        let added = add.run(Placement::On(lane.clone(), at)).ok();
        let preview = DropPreview::new(&session.run.get_untracked(), (lane.clone(), at), added);
        ctx.drop_target(Some(preview.clone()));
        sized.set_value(Some((lane, preview)));
    };
    Callback::new(move |point: Option<DropPoint>| {
        resting.read_value().cancel();
        let Some((lane, at)) = point else {
            sized.set_value(None);
            return ctx.drop_target(None);
        };
        match sized.get_value().filter(|(sized_for, _)| *sized_for == lane) {
            Some((_, preview)) => {
                ctx.drop_target(Some(preview.moved_to(at)));
                resting.read_value().call(move || size(lane, at));
            }
            None => size(lane, at),
        }
    })
}

/// A button that can be dragged onto the lane of a process that it `accepts`.
#[component]
fn Chip(
    family: FaultFamily,
    title: &'static str,
    about: &'static str,
    #[prop(into)] accepts: Callback<String, bool>,
    #[prop(into)] add: Callback<Placement, WithFault>,
) -> impl IntoView {
    let session = Session::from_context();
    let ctx = TimelineContext::from_context();
    let preview = previewer(add);
    let add = move |placement| {
        let added = add.run(placement);
        if let Ok((_, id)) = &added {
            ctx.uncover_fault(id.clone());
        }
        session.add_fault(added);
    };
    let pressed_at = StoredValue::new(None);
    let is_dragged = RwSignal::new(false);
    // Browsers send a click after some drags as well.
    let was_dragged = StoredValue::new(false);
    let drop_point =
        move |event: &PointerEvent| ctx.drop_point(event).filter(|(name, _)| accepts.run(name.clone()));
    let down = move |event: PointerEvent| {
        was_dragged.set_value(false);
        if event.button() == 0 && event.is_primary() {
            pressed_at.set_value(Some((event.client_x(), event.client_y())));
        }
    };
    let moved = move |event: PointerEvent| {
        let Some((x, y)) = pressed_at.get_value() else { return };
        if was_dragged.get_value()
            || (event.client_x() - x).abs().max((event.client_y() - y).abs()) >= DRAG_MIN
        {
            was_dragged.set_value(true);
            is_dragged.set(true);
            preview.run(drop_point(&event));
        }
    };
    let end = move || {
        pressed_at.set_value(None);
        is_dragged.set(false);
        preview.run(None);
    };
    let up = move |event: PointerEvent| {
        if pressed_at.get_value().is_none() {
            return;
        }
        let is_dropped = is_dragged.get_untracked();
        end();
        let why = match ctx.drop_point(&event) {
            _ if !is_dropped => return,
            Some((name, at)) if accepts.run(name.clone()) => {
                return add(Placement::On(name, at));
            }
            Some((name, _)) => format!("{name} cannot have this fault."),
            None => "Drop the fault on a lane of the timeline.".to_owned(),
        };
        session.notice.set(Some(format!("Nothing was added. {why}")));
    };
    let listeners = [window_event_listener(ev::pointermove, moved), window_event_listener(ev::pointerup, up)];
    on_cleanup(move || listeners.into_iter().for_each(WindowListenerHandle::remove));
    let click = move |event: MouseEvent| {
        let is_by_key = event.detail() == 0;
        if was_dragged.get_value() && !is_by_key {
            return;
        }
        add(Placement::Near(session.playhead.get_untracked()));
        if let Some(id) = session.selected_fault.get_untracked().filter(|_| is_by_key) {
            ctx.focus_fault(&id);
        }
    };
    let colour = match family.hue() {
        Hue::Worker(nth) => format!("--family:var(--hue-{nth})"),
        Hue::Service | Hue::Plain => String::new(),
    };
    view! {
        <button type="button" class="chip fault-chip" prop:style=colour class:dragged=is_dragged title=about aria-label=format!("Add {title}: {about}")
            on:pointerdown=down on:pointercancel=move |_| end() on:click=click>{title}</button>
    }
}
