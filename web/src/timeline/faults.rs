//! A slider over each fault's block, for keyboards and assistive technology. A touch on the slider
//! drags the fault instead of scrolling the page.

use document::model::Fault;
use editor::{Lane, LaneChange, Move};
use kernel::{SimTime, Span};
use leptos::ev::KeyboardEvent;
use leptos::prelude::*;
use timeline::{BlockPart, FaultDrag, SkewDrag};

use super::TimelineContext;
use super::outcomes::DESCRIPTION;
use crate::state::fault_info::FaultInfo;
use crate::state::outcomes::{Outcomes, start_of};
use crate::state::session::Session;
use crate::ui::format::{millis, rect_style};

/// Minimum size of a slider in pixels. The style sheet adds to it on touch screens.
const MIN_SIZE: f64 = 24.0;

#[component]
pub(super) fn Faults(main: bool) -> impl IntoView {
    let ctx = TimelineContext::from_context();
    let ids = Memo::new(move |_| {
        ctx.run.with(|run| run.topology.faults.iter().map(|fault| fault.id.to_string()).collect::<Vec<_>>())
    });
    view! {
        <div class="faults" role="group"
            aria-label="Faults: arrow keys move a fault, up and down change the size of a clock skew, Alt + left and right change the duration, Alt + up and down the lane, N moves it to the next change of the outcome">
            <For each=move || ids.get() key=String::clone let:name><FaultSlider name main /></For>
        </div>
    }
}

#[component]
fn FaultSlider(name: String, main: bool) -> impl IntoView {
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
        (main && is_shown).then_some(DESCRIPTION)
    };
    let is_replaced = move || {
        let Some((new, aim)) = session.new_fault().zip(session.aim()) else { return false };
        let is_off = |fault: &Fault| fault.id() == *name.read_value() && !fault.enabled();
        main && new.target_on(aim.lane).scenario.fault.iter().any(is_off)
    };
    let fault_drag = move |part: BlockPart| FaultDrag::of(&ctx.run.read(), id()?, part);
    let skew_drag = move || SkewDrag::of(&ctx.run.read(), id()?);
    let edits = move |event: &KeyboardEvent, is_plain: bool| match (event.key().as_str(), skew_drag()) {
        ("n" | "N", _) if is_plain => {
            let (fault_drag, band) = (fault_drag(BlockPart::Body)?, outcomes.band_of(&name.read_value())?);
            let next = band.next_change(fault_drag.from.since(SimTime::ZERO), !event.shift_key())?;
            Some(fault_drag.moved_to(SimTime::ZERO + next))
        }
        (key @ ("ArrowUp" | "ArrowDown"), Some(skew)) if is_plain => {
            let steps = if event.shift_key() { 10 } else { 1 };
            Some(skew.stepped(if key == "ArrowUp" { steps } else { -steps }))
        }
        _ => {
            let part = if event.alt_key() { BlockPart::End } else { BlockPart::Body };
            Some(fault_drag(part)?.moved(arrow(event)?, Span::from_millis(100)))
        }
    };
    let lane_change = move |is_upwards: bool| {
        let layout = ctx.layout.get();
        let from = Lane::at(&layout, layout.block(id()?)?.main.centre())?;
        Some(LaneChange::to_neighbour(&layout, &name.read_value(), from, is_upwards))
    };
    let key = move |event: KeyboardEvent| {
        let is_plain = !(event.ctrl_key() || event.meta_key() || event.alt_key());
        match event.key().as_str() {
            "Delete" | "Backspace" if is_plain => {
                session.remove_fault(&name.get_value());
                ctx.focus_playhead();
            }
            "d" | "D" if is_plain => session.duplicate_fault(&name.get_value()),
            key @ ("ArrowUp" | "ArrowDown") if event.alt_key() => {
                let lane = untrack(|| lane_change(key == "ArrowUp"));
                session.move_by_key(Move::Set { edits: Vec::new(), lane });
            }
            _ => match untrack(|| edits(&event, is_plain)) {
                Some(edits) => session.move_by_key(Move::set(outcomes.with_point(&name.get_value(), edits))),
                None => return,
            },
        }
        event.prevent_default();
        event.stop_propagation();
    };
    view! {
        <div class="fault" class:skew=move || skew_drag().is_some() class:replaced=is_replaced role="slider" tabindex="0"
            data-fault=name.get_value()
            aria-label=of(|info| info.text.clone())
            aria-valuemin="0"
            aria-valuemax=of(|info| millis(info.horizon).to_string())
            aria-valuenow=of(|info| millis(info.times.map_or(SimTime::ZERO, |times| times.0)).to_string())
            aria-valuetext=of(FaultInfo::sentence)
            aria-describedby=described_by
            prop:style=place
            on:keydown=key
            on:focus=move |_| session.select_fault(Some(name.get_value()))
        ></div>
    }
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
