//! Makes a document show a run that a search has continued past the scenario's duration, with the result that the search saw.

use document::model::Scenario;
use document::{Path, ScenarioKey, ValueChange};
use kernel::Span;

use super::trial::change;

/// Returns the changes with which a scenario runs at least until `end`. The default of `takeover_goal` grows with the duration,
/// so a run that must show a stuck lock states the goal that it has missed.
pub(crate) fn lasting_until(scenario: &Scenario, end: Span, shows_stuck_lock: bool) -> Vec<ValueChange> {
    if end <= scenario.duration.0 {
        return Vec::new();
    }
    let mut changes = vec![change(&Path::scenario(ScenarioKey::DURATION), end)];
    if shows_stuck_lock && scenario.takeover_goal.is_none() {
        changes.push(change(&Path::scenario(ScenarioKey::TAKEOVER_GOAL), scenario.takeover_goal()));
    }
    changes
}

/// Returns the changes with which a fault can start at this time. A job can outlast its scenario.
pub(crate) fn lasting_for_start(scenario: &Scenario, at: Span) -> Vec<ValueChange> {
    if at <= scenario.duration.0 {
        return Vec::new();
    }
    lasting_until(scenario, at.rounded_up_to(Span::from_secs(1)), true)
}
