//! Finds the wait that a lengthened scenario has only because its programs end.

use document::model::Scenario;
use kernel::{SimTime, Span};
use scenario::Judged;

use super::lab::Lab;
use super::timed_fault::{span, steps};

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
pub(crate) async fn wait_after_work(
    lab: &Lab,
    ending_at: &(dyn Fn(Option<Span>) -> Option<Scenario> + Sync),
    longest_idle: Span,
) -> Option<WaitAfterWork> {
    let whole = lab.judge(ending_at(None)).await;
    let whole = whole.filter(|run| run.ends_idle && run.longest_idle > longest_idle)?;
    let from = span(steps(whole.end.since(SimTime::ZERO + whole.longest_idle)));
    let harm_of = |run: Judged| (run.assessment.is_unsafe, run.assessment.data, run.verdict.lost_acks);
    let mut has_harm = false;
    if whole.assessment.is_unsafe || whole.verdict.lost_acks > 0 {
        let part = lab.judge(ending_at(Some(from))).await;
        has_harm = part.map(harm_of) != Some(harm_of(whole));
    }
    Some(WaitAfterWork { from, length: whole.longest_idle, has_harm })
}

#[cfg(test)]
mod tests {
    use document::{Document, Path, ScenarioKey};

    use super::*;
    use crate::kit::lab::{Shared, Task};
    use crate::kit::search::{Search, Work};
    use crate::kit::trial::{change, changed};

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
        let wait = Shared::default();
        let found = wait.clone();
        let mut task = Task::new(Work::ANY, |lab| async move {
            let ending_at = |end: Option<Span>| {
                let duration =
                    change(&Path::scenario(ScenarioKey::DURATION), end.unwrap_or(Span::from_secs(60)));
                changed(&Document::parse(&text).unwrap(), &[duration])?.scenario().ok()
            };
            found.set(wait_after_work(&lab, &ending_at, longest_idle).await);
        });
        assert!(task.advance(u64::MAX));
        wait.get()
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
