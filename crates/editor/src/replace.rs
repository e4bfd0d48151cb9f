//! A new fault in place of a chapter's only one. The replaced fault stays in the document, switched off, so that undo and
//! links need no other state.

use document::model::Fault;
use document::{Document, FaultKey, Path, Problem};
use kernel::ProcessId;
use scenario::facts::{Write, WriteKind};
use scenario::{Group, Run};

use crate::valid_document::ValidDocument;

/// Returns the revision that gets a new fault in place of its only one: that is switched off, and any that it has replaced is
/// gone. `None` if the revision has several faults, to which a new one is added.
pub fn without_only_fault(open: &ValidDocument) -> Option<ValidDocument> {
    let (enabled, replaced): (Vec<&Fault>, Vec<&Fault>) =
        open.scenario.fault.iter().partition(|fault| fault.enabled());
    let [only] = enabled[..] else { return None };
    let switch_off = |document: &mut Document| {
        replaced.iter().try_for_each(|fault| document.remove_fault(fault.id()))?;
        document.set(&Path::fault(only.id(), FaultKey::ENABLED), "false")
    };
    open.revised(&switch_off).ok()
}

/// Returns false for a worker that writes no item in a run, so that a fault of it would have nothing to hit.
pub fn has_work(run: &Run, process: ProcessId) -> bool {
    let is_worker = run.topology.group(Group::Workers).any(|worker| worker.process == process);
    let is_own_item = |write: &Write| write.worker == process && matches!(write.kind, WriteKind::Item { .. });
    !is_worker || run.facts.writes.iter().any(is_own_item)
}

/// Returns the fault that the document's only one has replaced.
pub fn replaced_fault(open: &ValidDocument) -> Option<&Fault> {
    match &open.scenario.fault[..] {
        [replaced, new] if !replaced.enabled() && new.enabled() => Some(replaced),
        _ => None,
    }
}

/// Switches a replaced fault on again.
///
/// # Errors
/// If it is not switched off.
pub fn bring_back(document: &mut Document, replaced: &Fault) -> Result<(), Problem> {
    document.remove(&Path::fault(replaced.id(), FaultKey::ENABLED))?;
    explore::Continued::make_room(document)
}
