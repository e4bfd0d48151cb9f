//! The answer to the user's latest move.

use leptos::prelude::*;

use crate::state::fault_info::FaultInfo;
use crate::state::session::{Session, awaits_test};
use crate::ui::unbroken::unbroken;

#[derive(Clone, PartialEq)]
struct Said {
    /// Role of the selected fault, "off" if that is turned off, or "edit".
    role: &'static str,
    text: String,
}

impl Said {
    /// Compares the run with that before the latest edit, or else with that without the selected fault.
    fn of(session: Session) -> Option<Self> {
        if session.hides_result() || session.progress.get().is_some() {
            return None;
        }
        session.run.track();
        let run = session.current_run()?;
        if let Some(before) = session.before_edit.get() {
            return Some(Self { role: "edit", text: run.answer_since(&before)? });
        }
        let id = session.selected_fault.get()?;
        let Some(FaultInfo { id: fault, .. }) = FaultInfo::find(&run, &id) else {
            let exists = run.scenario.fault.iter().any(|fault| fault.id() == id);
            return exists.then(|| Self { role: "off", text: "This fault is turned off.".to_owned() });
        };
        let effect = run.focus.faults.get(usize::from(fault.0))?;
        let text = if awaits_test(&run) { "Testing what this fault does…" } else { &effect.text };
        Some(Self { role: effect.role.word(), text: text.to_owned() })
    }
}

#[component]
pub(crate) fn Answer() -> impl IntoView {
    let session = Session::from_context();
    let said = Memo::new(move |_| Said::of(session));
    let role = move || said.get().map(|said| said.role);
    let text = move || said.get().map(|said| unbroken(&(said.text + " ")));
    view! {
        <span id="fault-effect" role="status" data-role=role aria-busy=move || session.is_dragging.get().to_string()>{text}</span>
    }
}
