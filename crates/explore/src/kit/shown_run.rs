//! Makes a document show a run that a search has continued past the scenario's duration, with the result that the search saw.

use document::model::Scenario;
use document::{Path, ScenarioKey, ValueChange};
use kernel::{SimTime, Span};
use scenario::Judged;

use super::runner::{Runner, Step};
use super::timed_fault::{span, steps};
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

/// The time after the holder's work in a lengthened scenario.
///
/// A program can stand for work that outlasts the scenario, and have no release after it. A search does not take the time
/// after that work for a stuck lock, but a run of a longer document would. So the document should end with that work.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct WaitAfterWork {
    pub(crate) from: Span,
    pub(crate) length: Span,
    /// True if the run comes to its harm only during this wait, so that a shorter document would not show it.
    pub(crate) has_harm: bool,
}

/// Returns the wait at the end of a lengthened scenario, if it is longer than the `longest_idle` that the search has seen.
/// `ending_at` returns that scenario with another end, or for `None` as it is.
pub(crate) fn wait_after_work(
    runner: &mut Runner,
    ending_at: &dyn Fn(Option<Span>) -> Option<Scenario>,
    longest_idle: Span,
) -> Step<Option<WaitAfterWork>> {
    let whole = runner.judge(&|| ending_at(None))?;
    let Some(whole) = whole.filter(|run| run.ends_idle && run.longest_idle > longest_idle) else {
        return Ok(None);
    };
    let from = span(steps(whole.end.since(SimTime::ZERO + whole.longest_idle)));
    let harm_of = |run: Judged| (run.assessment.is_unsafe, run.assessment.data, run.verdict.lost_acks);
    let mut has_harm = false;
    if whole.assessment.is_unsafe || whole.verdict.lost_acks > 0 {
        let part = runner.judge(&|| ending_at(Some(from)))?;
        has_harm = part.map(harm_of) != Some(harm_of(whole));
    }
    Ok(Some(WaitAfterWork { from, length: whole.longest_idle, has_harm }))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use document::Document;

    use super::*;
    use crate::kit::runner::{Task, Work};
    use crate::kit::search::Search;
    use crate::kit::trial::changed;

    /// B writes at 8.8 s and keeps the lock, for which C waits from 20 s on.
    fn wait_with_write_delayed_by(delay: &str, longest_idle: Span) -> Option<WaitAfterWork> {
        let text = format!(
            r#"
            version = 1
            duration = "10s"
            lock = {{ kind = "redis", ttl = "5s" }}
            store = [{{ name = "db", kind = "unfenced" }}]
            fault = [
              {{ id = "late", kind = "delay", from = "A", to = "db", at = "1s", for = "2s", extra = "{delay}" }},
              {{ id = "gone", kind = "crash", on = "A", at = "3s" }},
            ]
            worker = [
              {{ name = "A", program = [{{ acquire = "m" }}, {{ work = "2s" }}, {{ write = "db" }}] }},
              {{ name = "B", extends = "A", start = "1s" }},
              {{ name = "C", extends = "A", start = "20s" }},
            ]
            "#
        );
        let body = move |runner: &mut Runner, wait: &mut Option<WaitAfterWork>| {
            let ending_at = |end: Option<Span>| {
                let duration =
                    change(&Path::scenario(ScenarioKey::DURATION), end.unwrap_or(Span::from_secs(60)));
                changed(&Document::parse(&text).unwrap(), &[duration])?.scenario().ok()
            };
            *wait = wait_after_work(runner, &ending_at, longest_idle)?;
            Ok(())
        };
        let mut task = Task::new(Work::steps(u64::MAX), None, Arc::new(body));
        assert!(task.advance(u64::MAX));
        task.found
    }

    #[test]
    fn a_wait_has_the_harm_only_if_the_late_write_arrives_during_it() {
        let (from, length) = (Span::from_secs(20), Span::from_secs(40));
        for (delay, has_harm) in [("10s", false), ("30s", true)] {
            let wait = wait_with_write_delayed_by(delay, Span::from_secs(5));
            assert_eq!(wait, Some(WaitAfterWork { from, length, has_harm }), "{delay}");
        }
    }

    #[test]
    fn a_wait_that_the_search_has_seen_too_stays() {
        assert_eq!(wait_with_write_delayed_by("10s", Span::from_secs(40)), None);
    }
}
