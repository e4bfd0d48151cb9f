//! A frequency with its factors and assumptions, in words.

use std::fmt;

use document::text::{capitalised, count, join_words, length};

use crate::questions::incidents::{Certainty, Exposure, HarmfulTime, Incidents, UnknownStarts};

impl HarmfulTime {
    /// Returns sentences that say how the [frequency](HarmfulTime::incidents) was calculated.
    pub fn notes(&self, exposure: &Exposure) -> Vec<String> {
        if self.is_harmful_anyway {
            return Vec::new();
        }
        let (mut notes, lengths) = (Vec::new(), &exposure.lengths);
        let by_length = self.concurrent.as_ref().unwrap_or(&self.by_length);
        let per_year = exposure.per_year(by_length);
        let mut starts = "unsafe starts";
        if self.concurrent.is_some() {
            starts = "such starts";
            notes.push(if per_year > 0.0 {
                format!(
                    "The fault starts so that two workers work at once {} per worker.",
                    frequency(per_year)
                )
            } else {
                "No start was found after which two workers work at once.".to_owned()
            });
        }
        if let Some(why) = self.unknown {
            let why = match why {
                UnknownStarts::Unsettled(why) => &scenario::unsettled_reason(why),
                UnknownStarts::Unexamined => "the search ended before it had examined them",
                UnknownStarts::Invalid => "the document does not allow them",
            };
            notes.push(format!("The outcome of some starts is unknown: {why}."));
        }
        if !self.covers(lengths) {
            notes.push(format!(
                "Only lengths from {} to {} were examined.",
                length(self.lengths.0),
                length(self.lengths.1)
            ));
        }
        if per_year > 0.0 {
            notes.push(format!(
                "Factors: {} s of {starts} per run × {} (runs a day) × {} (faults a day) / 86,400 s × 365.25 days = {} a year per worker.",
                decimal(lengths.mean_seconds(by_length)),
                decimal(exposure.runs_per_day),
                decimal(exposure.faults_per_day),
                decimal(per_year)
            ));
        }
        let each: Vec<String> =
            by_length.iter().map(|(of, time)| format!("{} ({})", length(*of), length(*time))).collect();
        if !each.is_empty() {
            notes.push(format!(
                "Lengths, with the time of {starts} that was found: {}.",
                join_words(&each, "and")
            ));
        }
        if lengths.vary() {
            let within = if lengths.ranges.len() > 1 { "between two percentiles" } else { "in the range" };
            notes.push(format!(
                "Other lengths are interpolated. All lengths {within} count as equally likely."
            ));
        }
        if lengths.above_last > 0.0 {
            notes.push(format!(
                "The {} % of faults above the last percentile count as {} long. Longer ones can violate safety more often: add `max` to simulate them.",
                decimal(lengths.above_last * 100.0),
                length(lengths.longest())
            ));
        }
        notes.push(format!(
            "Only faults that start from {} to {} of a run count.{}",
            length(self.starts.0),
            length(self.starts.1),
            if self.is_sampled { " These starts are sampled." } else { "" }
        ));
        notes
    }
}

impl fmt::Display for Incidents {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let bound = match (self.certainty, self.per_year > 0.0) {
            (Certainty::HarmfulAnyway, _) => {
                return f.write_str("The scenario violates safety even without this fault.");
            }
            (Certainty::Exact, false) => return f.write_str("Never."),
            (Certainty::Estimated, false) => return f.write_str("No simulated length violates safety."),
            (Certainty::Incomplete, false) => return f.write_str("Unknown."),
            (Certainty::NotModelled, false) => return f.write_str("Unknown: the scenario has no store."),
            (Certainty::Exact | Certainty::Estimated, true) => "",
            (Certainty::Incomplete | Certainty::NotModelled, true) => "at least ",
        };
        f.write_str(&capitalised(&format!("{bound}{} per worker", frequency(self.per_year))))?;
        if self.workers > 1 {
            write!(f, ", {} for all {}", frequency(self.per_year_in_all()), count(self.workers))?;
        }
        f.write_str(".")
    }
}

/// Describes a frequency: "once in 390 years", "5 times a day".
fn frequency(per_year: f64) -> String {
    const DAYS: f64 = 365.25;
    let rounded = |number: f64| count(two_digits(number));
    match per_year {
        ..0.67 => format!("once in {} years", rounded(1.0 / per_year)),
        ..1.5 => "once a year".to_owned(),
        ..DAYS => format!("{} times a year", rounded(per_year)),
        _ if per_year < 1.5 * DAYS => "once a day".to_owned(),
        _ => format!("{} times a day", rounded(per_year / DAYS)),
    }
}

/// Rounds to two significant digits.
fn two_digits(number: f64) -> u64 {
    let whole = number.round() as u64;
    let unit = 10_u64.pow(whole.checked_ilog10().unwrap_or(0).saturating_sub(1));
    whole.saturating_add(unit / 2) / unit * unit
}

/// Formats a number with at least three significant digits. Float formatting would add to the size of
/// the page.
fn decimal(mut number: f64) -> String {
    let mut decimals = 0;
    while number < 100.0 && decimals < 18 {
        number *= 10.0;
        decimals += 1;
    }
    let (digits, unit) = (number.round() as u64, 10_u64.pow(decimals));
    let fraction = (unit + digits % unit).to_string();
    match fraction[1..].trim_end_matches('0') {
        "" => count(digits / unit),
        fraction => format!("{}.{fraction}", digits / unit),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn factors_keep_three_digits() {
        let texts = [0.0, 0.000_123_4, 0.099_999, 0.55, 24.0, 1_440.4].map(super::decimal);
        assert_eq!(texts, ["0", "0.000123", "0.1", "0.55", "24", "1,440"]);
    }
}
