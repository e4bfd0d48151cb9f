//! A new fault in place of a chapter's only one. The replaced fault stays in the document, switched off, so that undo and
//! links need no other state.

use document::model::Fault;
use document::{Document, FaultKey, Path, Problem};
use kernel::ProcessId;
use scenario::facts::{Write, WriteKind};
use scenario::{Group, Run};

use crate::valid_document::ValidDocument;

/// Returns the only fault that is switched on.
fn only_fault(open: &ValidDocument) -> Option<&Fault> {
    let enabled: Vec<&Fault> = open.scenario.fault.iter().filter(|fault| fault.enabled()).collect();
    let [only] = enabled[..] else { return None };
    Some(only)
}

/// Returns true if a fault is one of the `written` ones of a chapter. The user may have dragged it.
fn is_written(fault: &Fault, written: &[Fault]) -> bool {
    written.iter().any(|own| own.id() == fault.id() && own.kind() == fault.kind())
}

/// Returns true if the revision's only fault is one of the `written` ones. A new fault never replaces one of the user.
pub fn has_only_written_fault(open: &ValidDocument, written: &[Fault]) -> bool {
    only_fault(open).is_some_and(|only| is_written(only, written))
}

/// Returns the revision that gets a new fault in place of its only one, which is switched off. `None` if the revision has
/// several faults, to which a new one is added.
pub fn without_only_fault(open: &ValidDocument) -> Option<ValidDocument> {
    let enabled = Path::fault(only_fault(open)?.id(), FaultKey::ENABLED);
    open.revised(&|document| document.set(&enabled, "false")).ok()
}

/// Returns false for a worker that writes no item in a run, so that a fault of it would have nothing to hit.
pub fn has_work(run: &Run, process: ProcessId) -> bool {
    let is_worker = run.topology.group(Group::Workers).any(|worker| worker.process == process);
    let is_own_item = |write: &Write| write.worker == process && matches!(write.kind, WriteKind::Item { .. });
    !is_worker || run.facts.writes.iter().any(is_own_item)
}

/// Returns the `written` fault that those of the user have replaced.
pub fn replaced_fault<'a>(open: &'a ValidDocument, written: &[Fault]) -> Option<&'a Fault> {
    let faults = &open.scenario.fault;
    if !faults.iter().any(Fault::enabled) {
        return None;
    }
    faults.iter().find(|fault| !fault.enabled() && is_written(fault, written))
}

/// Switches a replaced fault on again.
///
/// # Errors
/// If it is not switched off.
pub fn bring_back(document: &mut Document, replaced: &Fault) -> Result<(), Problem> {
    document.remove(&Path::fault(replaced.id(), FaultKey::ENABLED))?;
    explore::Continued::make_room(document)
}
