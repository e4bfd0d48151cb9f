//! Checks the restarts and the schedule of a worker.

use kernel::Span;

use super::Checker;
use crate::model::{Feature, Step, Worker, any_step};
use format::base::Location;
use format::values::duration::Dur;

/// Shortest interval of a schedule.
const EVERY_MIN: Dur = Dur::secs(1);

impl Checker<'_> {
    /// `raw` is the worker as written, `resolved` has the inherited keys too.
    pub(super) fn starts(&mut self, location: &Location, raw: &Worker, resolved: &Worker) {
        if let Some(restart) = raw.restart {
            let location = location.key("restart");
            self.delay(location.key("delay"), restart.delay);
            self.delay(location.key("backoff"), restart.backoff);
            self.delay(location.key("max_backoff"), restart.max_backoff);
        }
        if let Some(every) = raw.every.filter(|every| *every < EVERY_MIN) {
            self.report(location.key("every"), format!("{every} is too short: the minimum is {EVERY_MIN}"));
        }
        if resolved.every.is_some() && (raw.every.is_some() || raw.program.is_some()) {
            let ends_job = |step: &Step| step.finishes() || step.polled_store().is_some();
            if any_step(resolved.program.as_deref().unwrap_or_default(), &ends_job) {
                let message = "a job on a schedule has no end, so its program cannot have `finish` or `take`";
                self.report_with_hint(location.key("every"), message, Some("remove these steps".to_owned()));
            }
        }
        if let Some(least) = raw.hold_at_least.filter(|least| least.0 > Span::ZERO)
            && self.needs_kind(
                location.key("hold_at_least"),
                Feature::Plain,
                "cannot keep a lock after its release",
            )
        {
            if self.raw.lock.never_expires() {
                self.report(location.key("hold_at_least"), "a lock without expiry cannot end by itself");
            } else if least > self.ttl {
                let message = format!("{least} is too long for {}", self.lease_text());
                self.report(location.key("hold_at_least"), message);
            }
        }
    }
}
