//! A slider over each fault's block, for keyboards and assistive technology. A touch on the slider
//! drags the fault instead of scrolling the page.

use document::model::Fault;
use editor::{Lane, LaneChange, Move, moved_end};
use kernel::{SimTime, Span};
use leptos::ev::KeyboardEvent;
use leptos::html;
use leptos::prelude::*;
use timeline::{BlockPart, Edit, FaultDrag, SkewDrag};

use super::TimelineContext;
use super::outcomes::DESCRIPTION;
use crate::state::fault_info::FaultInfo;
use crate::state::outcomes::{Outcomes, start_of};
use crate::state::session::Session;
use crate::ui::focus::has_focus;
use crate::ui::format::{millis, rect_style};
use crate::ui::signal::effect;

/// Minimum size of a slider in pixels. The style sheet adds to it on touch screens.
const MIN_SIZE: f64 = 24.0;

#[component]
pub(super) fn Faults() -> impl IntoView {
    let ctx = TimelineContext::from_context();
    let ids = Memo::new(move |_| {
        ctx.run.with(|run| run.topology.faults.iter().map(|fault| fault.id.to_string()).collect::<Vec<_>>())
    });
    view! {
        <div class="faults" role="group"
            aria-label="Faults: arrow keys move a fault, up and down change the size of a clock skew, Alt + left and right change the duration, Alt + up and down the lane, N moves it to the next change of the outcome">
            <For each=move || ids.get() key=String::clone let:name><FaultSlider name /></For>
        </div>
    }
}

#[component]
fn FaultSlider(name: String) -> impl IntoView {
    let session = Session::from_context();
    let ctx = TimelineContext::from_context();
    let outcomes = Outcomes::from_context();
    let name = StoredValue::new(name);
    let info = Memo::new(move |_| FaultInfo::find(&ctx.run.read(), &name.read_value()));
    let of = move |read: fn(&FaultInfo) -> String| move || info.read().as_ref().map(read);
    let id = move || info.read().as_ref().map(|info| info.id);
    let place = Memo::new(move |last: Option<&String>| {
        match (id().and_then(|id| Some(ctx.layout.read().block(id)?.main)), last) {
            (Some(block), _) => rect_style(block.at_least(MIN_SIZE)),
            // Keys can move the fault past the end of the axis. A hidden slider would lose the focus.
            (None, Some(last)) if session.is_held() || ctx.layouts.is_gliding.get() => last.clone(),
            (None, _) => "display:none".to_owned(),
        }
    });
    let described_by = move || {
        let is_shown = outcomes.found.read().named(&start_of(&name.read_value())).is_some();
        (ctx.is_main && is_shown).then_some(DESCRIPTION)
    };
    let is_replaced = move || {
        let Some((new, aim)) = session.new_fault().zip(session.aim()) else { return false };
        let is_off = |fault: &Fault| fault.id() == *name.read_value() && !fault.enabled();
        ctx.is_main && new.target_on(aim.lane).scenario.fault.iter().any(is_off)
    };
    let is_skew = move || id().is_some_and(|id| SkewDrag::of(&ctx.run.read(), id).is_some());
    let slider = NodeRef::<html::Div>::new();
    // The focus follows the selection, for example to a copy.
    effect(move || {
        let (selected, _) = (session.selected_fault.get(), session.is_dragging());
        if let Some(other) = selected.filter(|selected| *selected != *name.read_value())
            && slider.get_untracked().is_some_and(|slider| has_focus(&slider))
        {
            ctx.focus_fault(&other);
        }
    });
    // Of two faults that overlap, a pointer can hold one and give the focus to the other.
    let select = move |_| {
        if !untrack(|| session.is_dragging()) {
            session.select_fault(Some(name.get_value()));
        }
    };
    let key = move |event: KeyboardEvent| {
        // Keys act on the fault that the row below the timeline shows, even before its slider has the focus.
        let selected = untrack(|| session.removable_fault()).unwrap_or_else(|| name.get_value());
        if untrack(|| pressed(ctx, outcomes, &selected, &event)).is_some() {
            event.prevent_default();
            event.stop_propagation();
        } else if let Some(slider) = slider.get_untracked() {
            // An undo can remove the fault, and the focus with it.
            request_animation_frame(move || {
                if !slider.is_connected() {
                    ctx.focus_playhead();
                }
            });
        }
    };
    view! {
        <div class="fault" node_ref=slider class:skew=is_skew class:replaced=is_replaced role="slider" tabindex="0"
            data-fault=name.get_value()
            aria-label=of(|info| info.text.clone())
            aria-valuemin="0"
            aria-valuemax=of(|info| millis(info.horizon).to_string())
            aria-valuenow=of(|info| millis(info.times.map_or(SimTime::ZERO, |times| times.0)).to_string())
            aria-valuetext=of(FaultInfo::sentence)
            aria-describedby=described_by
            prop:style=place
            on:keydown=key
            on:focus=select
        ></div>
    }
}

/// Applies a key to a fault. Returns `None` if the key is not one of a fault.
fn pressed(ctx: TimelineContext, outcomes: Outcomes, name: &str, event: &KeyboardEvent) -> Option<()> {
    let session = ctx.session;
    let is_plain = !(event.ctrl_key() || event.meta_key() || event.alt_key());
    match event.key().as_str() {
        "Delete" | "Backspace" | "d" | "D" if is_plain && event.repeat() => {}
        "Delete" | "Backspace" if is_plain => {
            session.remove_fault(name);
            ctx.focus_playhead();
        }
        "d" | "D" if is_plain => session.duplicate_fault(name),
        "n" | "N" if is_plain => {
            let edits = to_next_outcome(ctx, outcomes, name, !event.shift_key())?;
            session.move_by_key(Move::set(outcomes.with_point(name, edits)));
        }
        key @ ("ArrowUp" | "ArrowDown") if event.alt_key() => {
            let lane = lane_change(ctx, name, key == "ArrowUp");
            session.move_by_key(Move::Set { edits: Vec::new(), lane });
        }
        _ if event.alt_key() => match moved_end(&ctx.run.get(), name, arrow(event)?) {
            Ok(edits) => session.move_by_key(Move::set(edits)),
            Err(why) => session.notice.set(Some(why.to_owned())),
        },
        key => {
            let (micros, run) = (arrow(event)?, ctx.run.get());
            let id = FaultInfo::find(&run, name)?.id;
            let edits = match SkewDrag::of(&run, id) {
                Some(skew) if is_plain && matches!(key, "ArrowUp" | "ArrowDown") => {
                    skew.stepped(micros.signum() as i32 * if event.shift_key() { 10 } else { 1 })
                }
                _ => FaultDrag::of(&run, id, BlockPart::Body)?.moved(micros, Span::from_millis(100)),
            };
            session.move_by_key(Move::set(outcomes.with_point(name, edits)));
        }
    }
    Some(())
}

/// Returns the edits that move a fault's start to the next or the previous change of the outcome.
fn to_next_outcome(
    ctx: TimelineContext,
    outcomes: Outcomes,
    name: &str,
    is_forward: bool,
) -> Option<Vec<Edit>> {
    let run = ctx.run.get();
    let drag = FaultDrag::of(&run, FaultInfo::find(&run, name)?.id, BlockPart::Body)?;
    let next = outcomes.band_of(name)?.next_change(drag.from.since(SimTime::ZERO), is_forward)?;
    Some(drag.moved_to(SimTime::ZERO + next))
}

fn lane_change(ctx: TimelineContext, name: &str, is_upwards: bool) -> Option<LaneChange> {
    let (layout, id) = (ctx.layout.get(), FaultInfo::find(&ctx.run.read(), name)?.id);
    let from = Lane::at(&layout, layout.block(id)?.main.centre())?;
    Some(LaneChange::to_neighbour(&layout, name, from, is_upwards))
}

/// Returns the movement of an arrow key in microseconds.
pub(super) fn arrow(event: &KeyboardEvent) -> Option<i64> {
    let step = if event.shift_key() { 1_000_000 } else { 100_000 };
    match event.key().as_str() {
        "ArrowRight" | "ArrowUp" => Some(step),
        "ArrowLeft" | "ArrowDown" => Some(-step),
        _ => None,
    }
}
