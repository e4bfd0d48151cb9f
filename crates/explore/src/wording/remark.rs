//! The remark on the scenario as written, in words.

use document::model::{Fault, Scenario, Worker};
use kernel::Span;
use scenario::Judged;

use super::faults::{clause, not_tried, retry_advice, size};
use super::fixes::{NOT_ALL_TRIED, idle};
use crate::kit::catalogue::Role;
use crate::questions::fixes::{Fixes, Harmless, Remark};

impl Fixes {
    /// Returns a sentence about a [likely mistake](scenario::why::flaw) in the document itself. If the scenario as written has no
    /// failure, returns sentences about what that result leaves out.
    pub fn flaw(&self) -> Option<String> {
        match self.remark.as_ref()? {
            Remark::Flaw(flaw) => Some(flaw.clone()),
            Remark::Harmless(harmless) => left_out(harmless, &self.scenario, self.written.as_ref()?),
        }
    }
}

fn left_out(harmless: &Harmless, scenario: &Scenario, run: &Judged) -> Option<String> {
    let mut out = Vec::new();
    if harmless.is_by_design {
        out.push("After the scenario's own crash, the takeover works as designed.".to_owned());
    }
    if let Some(retry) = &harmless.own_retry {
        out.push(format!("{} {}", retry.sentence(), retry_advice(retry.has_duplicates)));
    }
    if let Some(fault) = &harmless.lost_grant {
        out.push(format!(
            "If {}{}, the lock service loses a grant.",
            clause(fault, Role::Other),
            size(fault)
        ));
    }
    if let Some(covered) = &harmless.covered {
        out.push(covered.text());
        out.extend((!covered.is_complete).then(|| NOT_ALL_TRIED.to_owned()));
        out.extend(not_tried(scenario));
    }
    if run.longest_idle > Span::from_secs(1) && scenario.fault.iter().any(Fault::enabled) {
        out.push(format!(
            "As written, nobody works for {}. For remedies against that, set `takeover_goal` below it.",
            idle(run)
        ));
    }
    let is_job = |worker: &Worker| {
        let steps = worker.program.as_deref().unwrap_or_default();
        worker.every.is_none() && steps.iter().any(|step| step.released_lock().is_some())
    };
    if run.programs_finished == 0 && scenario.worker.len() > 1 && scenario.worker.iter().all(is_job) {
        out.push(
            "The job outlasts the run, so the other workers wait. If it hangs, `renew.max_duration` ends its renewals.".to_owned(),
        );
    }
    (!out.is_empty()).then(|| out.join(" "))
}
