//! The numbers of the selected fault, what it did, and links to what else it could do or show.

use document::model::{At, Fault, PausePoint};
use document::text::drift;
use document::{FaultKey, Key as _, Path};
use leptos::prelude::*;
use scenario::FaultRole;
use scenario::facts::{Succession, failovers};
use scenario::system::deciding_instant;

use super::list::{fault_of, title_of};
use super::offer::Offer;
use super::remove::RemoveButton;
use crate::panels::field::ValueInput;
use crate::state::fault_info::{FaultInfo, fault_named};
use crate::state::playback::Playback;
use crate::state::session::Session;
use crate::state::tab::{OpenTab, Tab};
use crate::ui::flow::Only;
use crate::ui::format::normalize_duration;
use crate::ui::screen::Screen;
use crate::ui::unbroken::unbroken;

/// The row below the timeline. Without a selected fault, it has a hint.
#[component]
pub(crate) fn SelectedFault() -> impl IntoView {
    let session = Session::from_context();
    let id = Memo::new(move |_| session.selected_fault.get().unwrap_or_default());
    let fault = fault_of(session, id);
    let is_selected = Memo::new(move |_| fault.read().is_some());
    view! {
        <div id="selected">
            <Only when=move || is_selected.get() fallback=|| view! { <Hint /> }><Numbers id fault /></Only>
            <p class="selected-links"><FaultAnswer />" "<span id="skew-note" role="status"><Offer /></span><FailoverLink /></p>
        </div>
    }
}

/// Says that the selected fault changed nothing or prevented damage. The banner and the steps tell what other faults did.
#[component]
pub(crate) fn FaultAnswer() -> impl IntoView {
    let session = Session::from_context();
    let is_playing = Playback::from_context().is_running;
    let text = Memo::new(move |_| {
        if session.hides_result() || is_playing.get() {
            return None;
        }
        let (id, run) = (session.selected_fault.get()?, session.live_run.get());
        let effect =
            fault_named(&run.topology, &id).and_then(|fault| run.focus.faults.get(usize::from(fault.0)));
        if effect.is_some_and(|effect| matches!(effect.role, FaultRole::Causes | FaultRole::Changes)) {
            return None;
        }
        run.answer_about(&id).map(str::to_owned)
    });
    view! { <span id="fault-answer" role="status">{move || text.get().map(|text| unbroken(&text))}</span> }
}

#[component]
fn Hint() -> impl IntoView {
    let session = Session::from_context();
    view! {
        <p class="hint">
            {move || if session.run.read().topology.faults.is_empty() { "Drag a fault onto a lane." } else { "Drag a fault along the timeline, or drag in another one." }}
        </p>
    }
}

/// Returns the key and the label of each number of a fault.
fn numbers(fault: &Fault) -> Vec<(FaultKey, String)> {
    // Such a pause is drawn from the later instant at which its process stops.
    let waits_for_input = matches!(fault, Fault::Pause(pause) if pause.point == PausePoint::BeforeSend);
    let start = match fault.at() {
        At::Instant(_) if waits_for_input => (FaultKey::AT, "planned at".to_owned()),
        At::Instant(_) => (FaultKey::AT, "at".to_owned()),
        At::After(after) => (FaultKey::AT_PLUS, format!("{}, plus", after.after)),
    };
    let length = (!fault.kind().is_instant()).then_some((FaultKey::FOR, "for"));
    let size = match fault {
        Fault::ClockJump(_) => Some((FaultKey::BY, "by")),
        Fault::ClockDrift(_) => Some((FaultKey::PPM, "rate")),
        Fault::Delay(_) => Some((FaultKey::EXTRA, "by")),
        Fault::PacketLoss(_) | Fault::Duplicate(_) => Some((FaultKey::CHANCE, "chance")),
        _ => None,
    };
    std::iter::once(start)
        .chain(length.into_iter().chain(size).map(|(key, label)| (key, label.to_owned())))
        .collect()
}

#[component]
fn Numbers(id: Memo<String>, fault: Memo<Option<Fault>>) -> impl IntoView {
    let all = Memo::new(move |_| fault.read().as_ref().map_or_else(Vec::new, numbers));
    let (noun, is_phone) = (title_of(fault), Screen::from_context().is_phone);
    let title =
        move || noun.get().map(|noun| noun.replacen("the ", "The ", usize::from(noun.starts_with("the "))));
    view! {
        <div class="selected-numbers" role="group" aria-label="Selected fault">
            <b title=title>{title}</b>
            <For each=move || all.get() key=Clone::clone let((key, label))><Number id fault key label /></For>
            <Only when=move || !is_phone.get()><RemoveButton /></Only>
        </div>
    }
}

#[component]
fn Number(id: Memo<String>, fault: Memo<Option<Fault>>, key: FaultKey, label: String) -> impl IntoView {
    let session = Session::from_context();
    let path = Memo::new(move |_| Path::fault(&id.read(), key));
    let shown = Memo::new(move |_| match fault.read().as_ref() {
        Some(Fault::ClockDrift(fault)) if key == FaultKey::PPM => drift(fault.ppm),
        _ => session.document.read().document.get(&path.read()).unwrap_or_default(),
    });
    let (normalize, placeholder): (fn(&str) -> String, _) = match key {
        FaultKey::PPM => (percent_by_default, ""),
        FaultKey::CHANCE => (|text| text.trim().to_owned(), ""),
        FaultKey::FOR => (normalize_duration, "to end"),
        _ => (normalize_duration, "0s"),
    };
    view! {
        <label class="field">
            <span>{label}</span>
            <ValueInput path shown normalize attr:data-field=move || format!("{}.{}", id.read(), key.name()) attr:placeholder=placeholder />
        </label>
    }
}

/// The field shows percent, so a number without a unit is in percent.
fn percent_by_default(text: &str) -> String {
    let text = text.trim();
    if text.ends_with(|c: char| c.is_ascii_digit()) { format!("{text} %") } else { text.to_owned() }
}

/// Leads to the instant that decided the selected failover.
#[component]
fn FailoverLink() -> impl IntoView {
    let session = Session::from_context();
    let tabs = OpenTab::from_context();
    let note = Memo::new(move |_| {
        let run = session.run.read();
        let fault = FaultInfo::find(&run, &session.selected_fault.get()?)?.id;
        let failover =
            failovers(&run.facts, &run.topology).into_iter().find(|failover| failover.fault == fault)?;
        let label = match failover.how {
            Succession::Election => "Show the deciding vote",
            Succession::Promotion => "Show the promotion",
            Succession::Restart => "Show the restart",
        };
        Some(deciding_instant(&run, &failover).map(|at| (at, label)))
    });
    let button = move |(at, label)| {
        let show = move |_| {
            session.seek(at);
            tabs.show(Tab::Now);
        };
        view! { <button id="show-vote" type="button" class="link" on:click=show>{label}</button> }
    };
    move || note.get().map(|decided| view! { <span id="failover-note">{decided.map(button)}</span> })
}

#[cfg(test)]
mod tests {
    use document::Document;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::numbers;

    #[wasm_bindgen_test]
    fn only_a_pause_before_a_send_has_a_planned_start() {
        let mut document = Document::parse(scenario::story("lease-row").unwrap().text).unwrap();
        for (point, label) in [("before-send", "planned at"), ("before-input", "at")] {
            document.set("fault.pause.point", point).unwrap();
            assert_eq!(numbers(&document.scenario().unwrap().fault[0])[0].1, label);
        }
    }
}
