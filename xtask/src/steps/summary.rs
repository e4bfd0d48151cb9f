//! Summary of the steps.

use std::time::Duration;

use super::list::STEPS;
use crate::{log, test_report};

pub(super) enum Outcome {
    Passed,
    Failed(String),
    Skipped,
}

pub(super) struct Row {
    pub(super) step: &'static str,
    pub(super) outcome: Outcome,
    pub(super) took: Duration,
}

/// Returns true if the step failed or was skipped.
pub(super) fn failed(rows: &[Row], name: &str) -> bool {
    rows.iter().any(|row| row.step == name && !matches!(row.outcome, Outcome::Passed))
}

pub(super) fn print(rows: &[Row], skip: &[String], whole: Duration) {
    let print = |name: &str, word: &str, took: Duration, note: &str| {
        log::line(format!("{name:<12} {word:<8} {:>12}  {note}", log::duration(took)).trim_end());
    };
    log::line("");
    for row in rows {
        let (word, note) = match &row.outcome {
            Outcome::Passed => ("passed", ""),
            Outcome::Failed(why) => ("FAILED", why.lines().next().unwrap_or_default()),
            Outcome::Skipped => ("skipped", ""),
        };
        print(row.step, word, row.took, note);
    }
    print("", "", whole, "");
    if !skip.is_empty() {
        log::line(format!("Incomplete test: --skip {}", skip.join(" --skip ")));
    }
    log::line(format!("Steps: {}", closing(rows)));
    let has_failed = rows.iter().any(|row| matches!(row.outcome, Outcome::Failed(_)));
    if !has_failed && test_report::total() > 0 {
        log::line(format!("{} Rust tests passed", test_report::total()));
    }
    if rows.len() < STEPS.len() {
        log::line(
            "CI runs the tiers `quick` and `standard`, and `deep` has the rest: `cargo xtask test TIER`.",
        );
    }
}

fn closing(rows: &[Row]) -> String {
    let count = |is: fn(&Outcome) -> bool| rows.iter().filter(|row| is(&row.outcome)).count();
    format!(
        "{} passed, {} failed, {} skipped",
        count(|outcome| matches!(outcome, Outcome::Passed)),
        count(|outcome| matches!(outcome, Outcome::Failed(_))),
        count(|outcome| matches!(outcome, Outcome::Skipped)),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(step: &'static str, outcome: Outcome) -> Row {
        Row { step, outcome, took: Duration::ZERO }
    }

    #[test]
    fn every_step_is_counted_once() {
        let rows = [
            row("a", Outcome::Passed),
            row("b", Outcome::Failed("why".into())),
            row("c", Outcome::Skipped),
            row("d", Outcome::Passed),
        ];
        assert_eq!(closing(&rows), "2 passed, 1 failed, 1 skipped");
        assert!(failed(&rows, "b") && failed(&rows, "c") && !failed(&rows, "a"));
    }
}
