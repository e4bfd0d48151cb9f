//! Faults to add: by dragging one onto a lane, or by a click.

use document::model::FaultKind;
use explore::{CommonFault, PickedFault};
use leptos::prelude::*;
use timeline::FaultFamily;

use super::chip::Chip;
use super::remove::RemoveButton;
use crate::state::session::Session;
use crate::ui::menu::Menu;
use crate::ui::options::{Options, chosen_or_first};
use crate::ui::signal::Depend as _;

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
    let add = move |near| session.with_common_fault(fault, near);
    let family = match fault {
        CommonFault::ClockSkew => FaultFamily::Clock,
        CommonFault::Failover => FaultFamily::Crash,
        CommonFault::Partition => FaultFamily::Network,
        CommonFault::Pause => FaultFamily::Pause,
    };
    view! { <Chip family fault=PickedFault::Common(fault) about=fault.about() add attr:data-add=fault.name() attr:data-icon=fault.name() /> }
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
    let wished = session.scope.signal();
    let target = chosen_or_first(names, wished);
    let chip = move |kind: FaultKind| {
        let add = move |at| session.with_fault(kind, &target.get_untracked(), at);
        // Such a chip can still be dragged to another process.
        let is_refused = move || (!accepts(kind, &target.read())).then_some("true");
        view! {
            <Chip family=FaultFamily::of(kind) fault=PickedFault::Kind(kind) about=kind.text().about add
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
