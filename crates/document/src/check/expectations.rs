//! Checks that expectations are not empty and refer to existing processes.

use super::Checker;
use crate::model::{Availability, Data, Expect, ExpectAssessment};
use format::base::{Location, hint};
use format::values::anchor::ProcessKind;

impl Checker<'_> {
    pub(super) fn expectations(&mut self) {
        let raw = self.raw;
        for (index, expect) in raw.expect.iter().enumerate() {
            let location = Location::root().key("expect").item(index, None);
            self.any_expectation(&location, expect);
            if expect.tolerances.as_ref().is_some_and(|tolerances| tolerances.required().is_empty()) {
                self.report(
                    location.key("tolerances"),
                    "expected a tolerance such as `outage` or `takeover_crash`",
                );
            }
        }
    }

    fn assessment(&mut self, location: &Location, expect: &ExpectAssessment) {
        if expect.data.is_none() && expect.availability.is_none() {
            self.report(location.clone(), "expected `data` or `availability`");
        }
        for (key, names, known) in [
            ("data", &expect.data, Data::ALL.map(Data::name)),
            ("availability", &expect.availability, Availability::ALL.map(Availability::name)),
        ] {
            let Some(names) = names else { continue };
            if names.iter().next().is_none() {
                self.report(location.key(key), "the list is empty");
            }
            for name in names.iter().filter(|name| !known.contains(name)) {
                self.report_with_hint(
                    location.key(key),
                    format!("unknown value `{name}`"),
                    hint(name, known),
                );
            }
        }
    }

    /// Checks an expectation of a lesson.
    pub(super) fn expectation(&mut self, location: &Location, expect: &Expect) {
        if expect.tolerances.is_some() {
            self.report(location.key("tolerances"), "a lesson is about a single run");
        }
        self.any_expectation(location, expect);
    }

    fn any_expectation(&mut self, location: &Location, expect: &Expect) {
        let Expect { for_every, assessment, verdict, grant, write, event, tolerances } = expect;
        let is_of_one_run = grant.is_some() || write.is_some() || event.is_some();
        if assessment.is_none() && verdict.is_none() && !is_of_one_run && tolerances.is_none() {
            self.report(
                location.clone(),
                "expected an `assessment`, `verdict`, `grant`, `write`, `event` or `tolerances`",
            );
        } else if for_every.is_some() && (is_of_one_run || tolerances.is_some()) {
            let message = "only an `assessment` or a `verdict` can hold for a range of values";
            self.report(location.key("for_every"), message);
        }
        if let Some(assessment) = assessment {
            self.assessment(&location.key("assessment"), assessment);
        }
        if for_every.is_some() && verdict.as_ref().is_some_and(|verdict| verdict.orphans.is_some()) {
            let message = "`orphans` is not available for a range of values: use `unfinished`";
            self.report(location.key("verdict").key("orphans"), message);
        }
        if let Some(ranges) = for_every.as_ref().filter(|ranges| ranges.len() != 1) {
            let message = format!("expected one duration, found {}", ranges.len());
            let hint = (ranges.len() > 1).then(|| "write an expectation for each of them".to_owned());
            self.report_with_hint(location.key("for_every"), message, hint);
        }
        if let Some(lock) = grant.as_ref().and_then(|grant| grant.lock.as_deref()) {
            self.acquired_lock(location.key("grant").key("lock"), lock);
        }
        if let Some(name) = grant.as_ref().and_then(|grant| grant.worker.as_deref()) {
            self.expect_process(location.key("grant").key("worker"), name, ProcessKind::Worker);
        }
        if let Some(write) = write {
            let location = location.key("write");
            if let Some(name) = &write.store {
                self.expect_process(location.key("store"), name, ProcessKind::Store);
            }
            if let Some(name) = &write.worker {
                self.expect_process(location.key("worker"), name, ProcessKind::Worker);
            }
        }
        if let Some(name) = event.as_ref().and_then(|event| event.process.as_deref())
            && self.processes.get(name).is_none()
        {
            let hint = hint(name, self.processes.names());
            self.report_with_hint(
                location.key("event").key("process"),
                format!("unknown process `{name}`"),
                hint,
            );
        }
    }
}
