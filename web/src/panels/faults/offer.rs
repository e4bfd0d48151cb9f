//! The button for a change after which the selected fault matters more.

use explore::{FaultOffer, fault_offer};
use leptos::prelude::*;

use crate::state::search::INPUTS_MAX;
use crate::state::session::Session;
use crate::timeline::TimelineContext;
use crate::ui::signal::{SetIfChanged as _, effect};
use crate::ui::timer::Debounce;

/// Time without a change after which the page examines whether another fault would matter more.
const IDLE_MS: u32 = 250;

#[component]
pub(super) fn Offer() -> impl IntoView {
    let session = Session::from_context();
    let offer: RwSignal<Option<FaultOffer>> = RwSignal::new(None);
    let waiting = Debounce::new(IDLE_MS);
    effect(move || {
        let (checked, run, id) = (session.document.get(), session.run.get(), session.selected_fault.get());
        offer.set_if_changed(None);
        let is_at_rest = !session.is_dragging() && session.progress.get().is_none();
        let is_wanted = is_at_rest && run.inputs_taken <= INPUTS_MAX;
        if is_wanted && let Some(id) = id {
            waiting.call(move || offer.set_if_changed(fault_offer(&checked.document, &run, &id)));
        } else {
            waiting.cancel();
        }
    });
    let ctx = TimelineContext::from_context();
    let button = move |offer: FaultOffer| {
        let (label, FaultOffer { document, fault, .. }) = (offer.label(), offer);
        let apply = move |_| {
            session.add_fault(Ok((document.clone(), fault.clone())));
            ctx.focus_fault(&fault);
        };
        view! { <button id="skew-offer" type="button" class="link" on:click=apply>{label}</button> }
    };
    move || offer.get().map(button)
}
