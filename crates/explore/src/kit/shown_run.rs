//! Makes a document show a run that a search has continued past the scenario's duration, with the result that the search saw.

use document::ValueChange;
use document::model::Scenario;
use kernel::{SimTime, Span};

use super::runner::{Runner, Step};
use super::timed_fault::{span, steps};
use super::trial::change;

/// Returns the changes with which a scenario runs at least until `end`. The default of `takeover_goal` grows with the duration,
/// so a run that must show a stuck lock states the goal that it has missed.
pub(crate) fn lasting_until(scenario: &Scenario, end: Span, shows_stuck_lock: bool) -> Vec<ValueChange> {
    if end <= scenario.duration.0 {
        return Vec::new();
    }
    let mut changes = vec![change("duration", end)];
    if shows_stuck_lock && scenario.takeover_goal.is_none() {
        changes.push(change("takeover_goal", scenario.takeover_goal()));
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

/// Returns the end of the holder's work, if nobody works after it in the lengthened scenario for longer than `longest_idle`.
///
/// A program can stand for work that outlasts the scenario, and have no release after it. A search does not take the time
/// after that work for a stuck lock, but a run of a longer document would.
pub(crate) fn end_of_work(
    runner: &mut Runner,
    lengthened: &dyn Fn() -> Option<Scenario>,
    longest_idle: Span,
) -> Step<Option<Span>> {
    let shown = runner.judge(lengthened)?.filter(|run| run.ends_idle && run.longest_idle > longest_idle);
    Ok(shown.map(|run| span(steps(run.end.since(SimTime::ZERO + run.longest_idle)))))
}
