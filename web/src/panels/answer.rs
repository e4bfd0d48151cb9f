//! The answer to the user's latest move.

use leptos::prelude::*;

use crate::state::fault_info::FaultInfo;
use crate::state::session::{Session, awaits_test};

#[derive(Clone, PartialEq)]
pub(super) struct Answer {
    /// Role of the selected fault, "off" if that is turned off, "edit", or "goal" in the playground.
    pub(super) role: &'static str,
    pub(super) text: String,
}

impl Answer {
    /// Compares the run with that before the latest edit, or else with that without the selected fault.
    pub(super) fn of(session: Session) -> Option<Self> {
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
