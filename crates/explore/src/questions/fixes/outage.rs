//! Finds out if a fix needs every server of the lock service.

use document::remedies::Role;
use kernel::Span;
use scenario::Judged;

use super::goal::Subject;
use super::{FailedRun, Failure, Fix, Origin};
use crate::kit::deviation::Deviation;
use crate::kit::new_fault::{Form, NewFault};
use crate::kit::runner::{Runner, Step};
use crate::kit::trial::{remedied, scenario_with};

/// Returns a run in which nobody works while one server is down, although the work goes on without the fix.
pub(super) fn blocked_run(runner: &mut Runner, subject: &Subject, fix: &Fix) -> Step<Option<FailedRun>> {
    let [first, .., last] = subject.scenario.lock.nodes() else { return Ok(None) };
    let Some(fixed) = remedied(&subject.document, &fix.changes) else { return Ok(None) };
    let changes_service = fixed.scenario().is_ok_and(|fixed| fixed.lock != subject.scenario.lock);
    if !changes_service || fix.remedies.iter().all(|remedy| remedy.kind.role() == Role::Duration) {
        return Ok(None);
    }
    let is_blocked = |run: &Judged| Failure::Stuck.occurs_in(run);
    for server in [last, first] {
        let crash = NewFault::new(Form::Crash, server, None);
        let changes = crash.changes(&fixed, Span::ZERO);
        let Some(judged) = runner.settle(&|| scenario_with(&fixed, &changes))?.filter(is_blocked) else {
            continue;
        };
        let unchanged =
            runner.settle(&|| crash.alone_in(&subject.document, Span::ZERO)?.0.scenario().ok())?;
        if unchanged.is_some_and(|run| !is_blocked(&run)) {
            let failure =
                if Failure::Stuck.is_in(judged.assessment) { Failure::Stuck } else { Failure::NoProgress };
            return Ok(Some(FailedRun::example(
                failure,
                Deviation::ServerDown(server.clone()),
                changes,
                judged,
                Origin::New,
            )));
        }
    }
    Ok(None)
}
