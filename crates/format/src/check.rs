//! Checks the values of one table.

use crate::base::limits::{COUNTER_MAX, DELAY_MAX, INTERVAL_MIN};
use crate::base::{Finding, Location};
use crate::values::duration::Dur;

/// Collects the problems with the keys of one table.
pub struct Check<'a> {
    table: &'a Location,
    findings: &'a mut Vec<Finding>,
}

impl<'a> Check<'a> {
    pub fn new(table: &'a Location, findings: &'a mut Vec<Finding>) -> Self {
        Self { table, findings }
    }

    /// Reports a problem. A dot in the key leads into a nested table.
    pub fn report(&mut self, key: &str, message: impl Into<String>) {
        self.report_with_hint(key, message.into(), None);
    }

    pub fn report_with_hint(&mut self, key: &str, message: String, hint: Option<String>) {
        let location = key.split('.').fold(self.table.clone(), |table, key| table.key(key));
        self.findings.push(location.finding(message).hint(hint));
    }

    /// Checks the interval of a repeated action.
    pub fn interval(&mut self, key: &str, every: impl Into<Option<Dur>>) {
        if let Some(message) = every.into().and_then(too_short) {
            self.report(key, message);
        }
    }

    /// Checks a delay.
    pub fn delay(&mut self, key: &str, delay: impl Into<Option<Dur>>) {
        if let Some(message) = delay.into().and_then(too_long) {
            self.report(key, message);
        }
    }

    /// Checks the first value of a counter, such as a term or a token.
    pub fn counter(&mut self, key: &str, number: u64, least: u64) {
        if !(least..COUNTER_MAX).contains(&number) {
            self.report(
                key,
                format!("{number} is out of range: expected at least {least} and less than {COUNTER_MAX}"),
            );
        }
    }

    /// Checks that a number is 1 to `most`.
    pub fn up_to(&mut self, key: &str, number: u64, most: u64) {
        if !(1..=most).contains(&number) {
            self.report(key, format!("{number} is out of range: expected 1 to {most}"));
        }
    }
}

/// Returns the problem with the interval of a repeated action.
pub fn too_short(every: Dur) -> Option<String> {
    (every.0 < INTERVAL_MIN).then(|| format!("{every} is too short: the minimum is {}", Dur(INTERVAL_MIN)))
}

/// Returns the problem with a delay. A very long one is probably a typing error.
pub fn too_long(delay: Dur) -> Option<String> {
    (delay.0 > DELAY_MAX).then(|| format!("{delay} is too long: the maximum is {}", Dur(DELAY_MAX)))
}
