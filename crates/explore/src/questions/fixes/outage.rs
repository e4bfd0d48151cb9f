//! Finds out if a fix needs every server of the lock service.

use document::remedies::Role;
use kernel::Span;
use scenario::Judged;

use super::goal::Subject;
use super::{FailedRun, Failure, Fix, Origin};
use crate::kit::deviation::Deviation;
use crate::kit::lab::Lab;
use crate::kit::new_fault::{Form, NewFault};
use crate::kit::trial::{remedied, scenario_of, scenario_with};

/// Returns a run in which nobody works while one server is down, although the work goes on without the fix.
pub(super) async fn blocked_run(lab: &Lab, subject: &Subject, fix: &Fix) -> Option<FailedRun> {
    let [first, .., last] = subject.scenario.lock.nodes() else { return None };
    let fixed = remedied(&subject.document, &fix.changes)?;
    let changes_service = fixed.scenario().is_ok_and(|fixed| fixed.lock != subject.scenario.lock);
    if !changes_service || fix.remedies.iter().all(|remedy| remedy.kind.role() == Role::Duration) {
        return None;
    }
    let is_blocked = |run: &Judged| Failure::Stuck.occurs_in(run);
    for server in [last, first] {
        let crash = NewFault::new(Form::Crash, server, None);
        let changes = crash.changes(&fixed, Span::ZERO);
        let Some(judged) = lab.settle(scenario_with(&fixed, &changes)).await.filter(is_blocked) else {
            continue;
        };
        let unchanged = lab
            .settle(scenario_of(crash.alone_in(&subject.document, Span::ZERO).map(|(alone, _)| alone)))
            .await;
        if unchanged.is_some_and(|run| !is_blocked(&run)) {
            let failure =
                if Failure::Stuck.is_in(judged.assessment) { Failure::Stuck } else { Failure::NoProgress };
            return Some(FailedRun::example(
                failure,
                Deviation::ServerDown(server.clone()),
                changes,
                judged,
                Origin::New,
            ));
        }
    }
    None
}
