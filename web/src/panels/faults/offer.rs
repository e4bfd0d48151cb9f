//! The button for a change after which the selected fault matters more.

use document::model::Fault;
use explore::{FaultOffer, fault_offer};
use leptos::prelude::*;

use crate::state::search::INPUTS_MAX;
use crate::state::session::Session;
use crate::timeline::TimelineContext;
use crate::ui::signal::SetIfChanged as _;
use crate::ui::timer::Debounce;

/// Time without a change after which the page examines whether another fault would matter more.
const IDLE_MS: u32 = 250;

/// The offer for an added skew is in the banner, which says whose clock counts. Any other offer is beside the
/// fault's numbers, so that a chapter keeps its next move when its own skew is dragged away.
#[component]
pub(crate) fn Offer(is_in_banner: bool) -> impl IntoView {
    let session = Session::from_context();
    let offer: RwSignal<Option<FaultOffer>> = RwSignal::new(None);
    let waiting = Debounce::new(IDLE_MS);
    Effect::new(move || {
        let (checked, run, id) = (session.document.get(), session.run.get(), session.selected_fault.get());
        offer.set_if_changed(None);
        let is_at_rest = !session.is_dragging.get() && session.progress.get().is_none();
        let fault = run.scenario.fault.iter().find(|fault| id.as_deref() == Some(fault.id()));
        let is_skew = matches!(fault, Some(Fault::ClockJump(_) | Fault::ClockDrift(_)));
        let belongs_in_banner = is_skew && id.as_deref().is_some_and(|id| session.is_added_fault(id));
        let is_wanted = is_at_rest && belongs_in_banner == is_in_banner && run.inputs_taken <= INPUTS_MAX;
        if is_wanted && let Some(id) = id {
            waiting.call(move || offer.set_if_changed(fault_offer(&checked.document, &run, &id)));
        } else {
            waiting.cancel();
        }
    });
    let ctx = TimelineContext::from_context();
    let class = if is_in_banner { "chip" } else { "link" };
    let button = move |FaultOffer { label, document, fault }| {
        let apply = move |_| {
            session.replace(&document, Some(fault.clone()));
            ctx.focus_fault(&fault);
        };
        view! { <button id="skew-offer" type="button" class=class on:click=apply>{label}</button> }
    };
    move || offer.get().map(button)
}
