//! Runs the [probes](crate::kit::probe) of the verdict, so that a search finds what the verdict warns of.

use std::sync::Arc;

use document::model::FaultKind;
use document::{Document, FaultKey, Path, skip_invalid};

use super::part::Space;
use crate::kit::added_fault::HolderFault;
use crate::kit::new_fault::NewFault;
use crate::kit::probe::Depth;
use crate::kit::runner::{Runner, Task, Work};
use crate::kit::timed_fault::span;
use crate::kit::violation::Violation;

/// Findings of the probes.
#[derive(Clone, Default, Debug)]
pub(super) struct Probing {
    pub(super) flaw: Option<Flaw>,
    /// A pause of a store that makes a holder apply its own write twice.
    pub(super) repeat: Option<NewFault>,
}

/// A fault that shows a flaw, and the document that has it under this id.
#[derive(Clone, Debug)]
pub(super) struct Flaw {
    pub(super) fault: NewFault,
    pub(super) document: Document,
    pub(super) id: String,
    pub(super) violation: Violation,
}

impl Probing {
    pub(super) fn task(space: Arc<Space>, depth: Depth) -> Task<Self> {
        let body = move |runner: &mut Runner, found: &mut Self| {
            let Space { document, survey, choices, sought } = &*space;
            let forms = || choices.iter().map(|choice| choice.fault.form);
            let allows = |kind: FaultKind| forms().any(|form| form.kind() == kind && !form.is_joint());
            if depth == Depth::QUICK && allows(FaultKind::Pause) {
                found.repeat = survey.repeated_write(runner)?.map(|hit| hit.fault);
            }
            let mut faults = HolderFault::ALL.to_vec();
            faults.retain(|fault| allows(fault.form().kind()));
            for probe in survey.ask_probes(runner, &faults)?.iter() {
                let Some(probed) = probe.run(runner, probe.fault.length, depth)? else { break };
                let added =
                    |(start, length)| probe.entry.fault.resized(span(length)).alone_in(document, start);
                let Some((mut document, id)) = probed.failing.and_then(added) else { continue };
                if probe.entry.fault.form == HolderFault::Pause.form() {
                    // Programs read the point from the JSON, also where it is the default. A worker's pause allows it.
                    skip_invalid(document.edit(&Path::fault(&id, FaultKey::POINT), "before-input"));
                }
                let violation = sought.ask(runner, &|| document.scenario().ok())?;
                if let Some(violation) = violation.filter(|violation| violation.is_flaw()) {
                    found.flaw = Some(Flaw { fault: probe.entry.fault.clone(), document, id, violation });
                    break;
                }
            }
            Ok(())
        };
        Task::new(Work::steps(u64::MAX), Self::default(), Arc::new(body))
    }
}
