//! The list of the document's faults, disabled ones included, with all their settings.

use document::fault_text::FaultDetails;
use document::model::Fault;
use document::{FaultKey, Owner, Path};
use leptos::prelude::*;

use crate::panels::field::{Fields, deserves_field};
use crate::state::fault_info::FaultInfo;
use crate::state::session::Session;
use crate::ui::flow::Rows;

/// Returns a fault of the document.
pub(super) fn fault_of(session: Session, id: Memo<String>) -> Memo<Option<Fault>> {
    Memo::new(move |_| {
        session.document.read().scenario.fault.iter().find(|fault| fault.id() == *id.read()).cloned()
    })
}

/// Returns a text like "A's pause". Disabled faults are not part of the run, so it comes from the document.
pub(super) fn title_of(fault: Memo<Option<Fault>>) -> Memo<Option<String>> {
    Memo::new(move |_| {
        fault.read().as_ref().map(|fault| FaultDetails::of(fault).fill(fault.kind().text().noun))
    })
}

/// Returns true if an enabled fault does not occur in the run.
fn misses(session: Session, id: Memo<String>) -> bool {
    FaultInfo::find(&session.run.read(), &id.read()).is_some_and(|info| info.times.is_none())
}

#[component]
pub(crate) fn FaultList() -> impl IntoView {
    let session = Session::from_context();
    let ids = Memo::new(move |_| session.document.read().fault_ids());
    view! {
        <section id="faults" hidden=move || ids.read().is_empty()>
            <h2>"Faults"</h2>
            // By position, so that a field keeps the focus when it renames its fault.
            <Rows count=move || ids.read().len() let:nth>
                <Row id=Memo::new(move |_| ids.read().get(nth).cloned().unwrap_or_default()) />
            </Rows>
        </section>
    }
}

#[component]
fn Row(id: Memo<String>) -> impl IntoView {
    let session = Session::from_context();
    let fault = fault_of(session, id);
    let title = title_of(fault);
    let table = Memo::new(move |_| Path::table(Owner::Fault, &id.read()));
    let is_on = move || fault.read().as_ref().is_some_and(Fault::enabled);
    let is_selected = Memo::new(move |_| session.selected_fault.get() == Some(id.get()));
    let kind = Memo::new(move |_| fault.read().as_ref().map(Fault::kind));
    let keys = Memo::new(move |_| {
        let (checked, table) = (session.document.read_untracked(), table.read());
        let is_instant = kind.get().is_some_and(|kind| kind.is_instant());
        let mut keys = checked.document.keys(&table);
        keys.retain(|key| {
            !(["kind", "enabled"].contains(key) || (is_instant && *key == "for"))
                && deserves_field(&checked, &table, key)
        });
        keys
    });
    let switch = move |event| {
        session.commit(&[(
            Path::fault(&id.get_untracked(), FaultKey::ENABLED),
            event_target_checked(&event).to_string(),
        )]);
        // The edit can be rejected.
        event_target::<web_sys::HtmlInputElement>(&event).set_checked(untrack(is_on));
    };
    // The next field of the same fault keeps the answer to the edit of the previous one.
    let select = move |_| {
        if !is_selected.get_untracked() {
            session.select_fault(Some(id.get_untracked()));
        }
    };
    view! {
        <div class="fault-row form" class:off=move || !is_on() role="group" aria-label=title
            aria-current=move || is_selected.get().then_some("true")
            on:focusin=select>
            <label class="check">
                <input type="checkbox" data-field=move || format!("{}.enabled", id.read()) prop:checked=is_on on:change=switch />
                <span>{title}</span>
            </label>
            <p class="hint" hidden=move || !misses(session, id)>"does not occur in this run"</p>
            <details class="more">
                <summary>"Settings"</summary>
                <Fields table keys />
                <div class="chips">
                    <button type="button" class="chip" aria-label=move || format!("Duplicate {}", id.read())
                        on:click=move |_| session.duplicate_fault(&id.get_untracked())>"Duplicate"</button>
                    <button type="button" class="chip" aria-label=move || format!("Remove {}", id.read())
                        on:click=move |_| session.remove_fault(&id.get_untracked())>"Remove"</button>
                </div>
            </details>
        </div>
    }
}
