//! The repairs as cards, and the tab "Repair".

use document::Path;
use explore::RepairCard;
use leptos::prelude::*;

use crate::panels::field::SettingFields;
use crate::panels::program::Programs;
use crate::state::lesson::Playground;
use crate::state::session::Session;
use crate::ui::flow::Only;
use crate::ui::screen::Screen;
use crate::ui::unbroken::unbroken;

/// The cards, the program that they change, and the ways to make other changes.
#[component]
pub(crate) fn RepairTab() -> impl IntoView {
    let (playground, screen) = (Playground::from_context(), Screen::from_context());
    let settings = move || {
        let paths = playground.goal().settings.iter().copied().map(Path::parse).collect();
        view! { <SettingFields paths /> }
    };
    let limits = move || {
        let report = playground.repair.report().filter(|report| report.is_repaired)?;
        let items = report
            .tried
            .iter()
            .chain(&report.remaining)
            .map(|sentence| view! { <li>{unbroken(sentence)}</li> });
        Some(view! {
            <details id="playground-tried" class="more"><summary>"What the search tried"</summary><ul class="hint">{items.collect_view()}</ul></details>
        })
    };
    view! {
        <Only when=move || screen.is_wide.get()><Cards /></Only>
        <Programs />
        <details id="playground-settings" class="more"><summary>"Other locks and stores"</summary>{settings}</details>
        {limits}
    }
}

/// The cards of a narrow screen, where the tab would be out of sight.
#[component]
pub(crate) fn CardsBelowVerdict() -> impl IntoView {
    let (playground, screen) = (Playground::from_context(), Screen::from_context());
    view! { <Only when=move || playground.is_at_repair.get() && !screen.is_wide.get()><Cards /></Only> }
}

#[component]
fn Cards() -> impl IntoView {
    let (session, playground) = (Session::from_context(), Playground::from_context());
    let tapped = RwSignal::new(None::<RepairCard>);
    let card = move |card: RepairCard, is_allowed: bool| {
        let is_on = move || card.is_on(&session.document.read().scenario);
        let note = if is_allowed { card.note() } else { "The provider cannot check tokens." };
        let switch = move |_| {
            tapped.set(Some(card));
            playground.switch(card, !untrack(is_on));
        };
        view! {
            <button type="button" class="repair-card" role="checkbox" data-card=format!("{card:?}") disabled=!is_allowed
                aria-checked=move || is_on().to_string() on:click=switch>
                <span class="short">{card.short_title()}" "</span><b>{card.title()}</b>" "<small>{unbroken(note)}</small>
            </button>
        }
    };
    let cards = move || {
        let goal = playground.goal();
        goal.cards.iter().map(|each| card(*each, goal.allows(*each))).collect_view()
    };
    // The cards of a phone have no room for their sentences.
    let sentence = move || unbroken(tapped.get().map_or("Tap a repair to switch it on.", RepairCard::note));
    view! {
        <div id="repair-cards" role="group" aria-label="Repairs">{cards}<p id="repair-note" class="hint" aria-hidden="true">{sentence}</p></div>
    }
}
