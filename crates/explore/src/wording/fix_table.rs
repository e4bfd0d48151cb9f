//! The table of remedies in words and as JSON.

use document::Document;
use document::limits::DELAY_MAX;
use document::product::Evidence;
use document::text::{capitalised, join_words, length, rounded_length};
use serde_json::{Map, Value, json};

use super::locks::link;
use super::report::set;
use crate::kit::catalogue::{KINDS, Lengths};
use crate::kit::labels::coverage::Covered;
use crate::kit::labels::faults::not_tried;
use crate::kit::outcome::Failure;
use crate::questions::fixes::{CellResult, FixCell, FixColumn, FixTable, FixTableRow, Fixes, Purpose};
use crate::questions::locks::LockFault;

impl FixColumn {
    /// Returns the name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::ThisRun => "this-run",
            Self::OwnFault => "own-fault",
            Self::Fault(fault) => fault.name(),
            Self::OwnRetry => "own-retry",
        }
    }
}

impl CellResult {
    /// Returns the name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Holds => "holds",
            Self::Unknown => "unknown",
            Self::AtRisk => "at-risk",
            Self::Reduced => "reduced",
            Self::Fails => "fails",
        }
    }

    pub const fn mark(self) -> &'static str {
        match self {
            Self::Holds => "✓",
            Self::Unknown => "?",
            Self::AtRisk => "!",
            Self::Reduced => "↓",
            Self::Fails => "✗",
        }
    }

    const fn word(self) -> &'static str {
        match self {
            Self::Holds => "holds",
            Self::Unknown => "not known",
            Self::AtRisk => "at risk",
            Self::Reduced => "fails less",
            Self::Fails => "fails",
        }
    }
}

impl FixTable {
    /// Returns the heading of a column, in at most two words.
    pub fn title(&self, column: FixColumn) -> String {
        match column {
            FixColumn::ThisRun => "This run".to_owned(),
            FixColumn::OwnFault => match self.own_plural() {
                Some(plural) if self.own_faults == 1 => {
                    format!("Other {}", plural.rsplit(' ').next().unwrap_or(plural))
                }
                Some(_) => "Other sizes".to_owned(),
                None => "Other values".to_owned(),
            },
            FixColumn::Fault(LockFault::ServerFailure) => "Server fails".to_owned(),
            FixColumn::Fault(fault) => fault.title().to_owned(),
            FixColumn::OwnRetry => "Own retry".to_owned(),
        }
    }

    fn own_plural(&self) -> Option<&'static str> {
        self.own_kind.map(|kind| if self.is_outage { "outages" } else { kind.text().plural })
    }

    /// Returns the sentences above the table, for a reader who sees the run as written. They do not change during the search.
    pub fn lead(&self, fixes: &Fixes) -> String {
        let mut sentences = Vec::new();
        if let Some(run) = fixes.failures.first().filter(|run| !run.condition.is_empty()) {
            sentences.push(format!("The first column has the run in which {}.", run.condition));
        }
        if fixes.written.is_some_and(|run| run.assessment.is_unsafe) {
            sentences.extend(fixes.flaw.clone());
        }
        sentences.join(" ")
    }

    /// Returns the heading above the rows with a purpose.
    pub const fn heading(&self, purpose: Purpose) -> &'static str {
        match purpose {
            Purpose::Prevent if self.protects_first => "Make it less likely",
            _ => purpose.heading(),
        }
    }

    /// Returns the name of a row, with its reach: "Raise the lease to 10 s: pauses up to 9 s".
    pub fn label(&self, row: &FixTableRow, fixes: &Fixes) -> String {
        let Some(fix) = row.fix.and_then(|index| fixes.fixes.get(index)) else {
            return "As it is".to_owned();
        };
        let Some((reach, faults)) = row.reach.zip(self.own_plural()) else { return fix.action() };
        format!("{}: {faults} up to {}", fix.action(), length(reach))
    }

    /// Explains the marks that the shown columns have: "✓ holds".
    pub fn legend(&self) -> Vec<String> {
        let shown = self.shown_columns();
        let cells =
            || self.rows.iter().flat_map(|row| shown.iter().filter_map(|column| row.cells[*column].as_ref()));
        let all = [
            CellResult::Holds,
            CellResult::AtRisk,
            CellResult::Reduced,
            CellResult::Fails,
            CellResult::Unknown,
        ];
        let used = all.into_iter().filter(|result| cells().any(|cell| cell.result == *result));
        let mut legend: Vec<String> =
            used.map(|result| format!("{} {}", result.mark(), result.word())).collect();
        if cells().any(|cell| cell.is_new) {
            legend.push("new: worse than without a change".to_owned());
        }
        legend
    }

    /// Returns the sentences below the table: the columns that it does not show, and the assumptions of the cells that hold.
    pub fn notes(&self, fixes: &Fixes) -> Vec<String> {
        let mut notes = Vec::new();
        for result in [CellResult::Fails, CellResult::AtRisk, CellResult::Unknown, CellResult::Holds] {
            let folded = (0..self.columns.len()).filter(|column| self.common_result(*column) == Some(result));
            let nouns: Vec<&str> = folded.map(|column| noun(self.columns[column])).collect();
            if nouns.is_empty() {
                continue;
            }
            let (faults, damage) = (join_words(&nouns, "or"), fixes.noun(Failure::Damage));
            notes.push(match result {
                CellResult::Fails => format!("In every row, {faults} causes {damage}."),
                CellResult::AtRisk => format!("In every row, {faults} puts the data at risk."),
                CellResult::Holds => format!("No row has {damage} with {faults}."),
                CellResult::Unknown | CellResult::Reduced => format!("No row has a result for {faults}."),
            });
        }
        let covered = self
            .rows
            .iter()
            .flat_map(|row| row.cells.iter().flatten())
            .filter_map(|cell| cell.covered.as_ref());
        notes.extend(Covered::together(covered).map(|covered| covered.text()));
        let is_about_data =
            |column: &usize| matches!(self.columns[*column], FixColumn::Fault(_) | FixColumn::OwnRetry);
        if self.failure != Some(Failure::Damage) && self.shown_columns().iter().any(is_about_data) {
            notes.push("The columns of other faults show only their effect on the data.".to_owned());
        }
        if self.spares_unchecked_store(fixes) {
            notes.push("The workers start as in the scenario; a store that checks nothing would still accept a stale write.".to_owned());
        }
        if self.scenarios.iter().any(|scenario| Lengths::of(scenario).long > DELAY_MAX) {
            notes.push(format!("No write is delayed by more than {}.", rounded_length(DELAY_MAX)));
        }
        if self.has_added_rival {
            notes.push("The other faults meet an added second worker.".to_owned());
        }
        let mut evidence = Evidence::default();
        for scenario in &self.scenarios {
            for clause in Evidence::with_faults(scenario, &KINDS).could_do_damage {
                if !evidence.could_do_damage.contains(&clause) {
                    evidence.could_do_damage.push(clause);
                }
            }
        }
        notes.extend(self.scenarios.first().and_then(not_tried));
        notes.extend(fixes.limits_of_list());
        notes.extend(evidence.condition());
        notes
    }

    /// Returns true if a remedy holds against a pause, although a store checks nothing.
    fn spares_unchecked_store(&self, fixes: &Fixes) -> bool {
        let pause = self.columns.iter().position(|column| *column == FixColumn::Fault(LockFault::Pause));
        self.rows.iter().any(|row| {
            let is_unchecked = row.fix.is_some_and(|index| fixes.fixes[index].has_unchecked_store);
            is_unchecked
                && pause
                    .and_then(|column| row.cells[column].as_ref())
                    .is_some_and(|cell| cell.result == CellResult::Holds)
        })
    }

    /// Returns the field `table` of the report of `fencepost fix --json`. `document` is the examined one.
    pub fn json(&self, fixes: &Fixes, document: &Document) -> Value {
        let cell = |(column, cell): (&FixColumn, &Option<FixCell>)| {
            let cell = cell.as_ref()?;
            let value = json!({
                "data": cell.data.name(),
                "unsafe": cell.result == CellResult::Fails && cell.failure == Failure::Damage && !cell.replaces_own_value(),
                "at_risk": cell.result == CellResult::AtRisk,
                "result": cell.result.name(),
                "failure": cell.failure.name(),
                "new": cell.is_new,
                "text": cell.text(fixes),
                "coverage": cell.covered.as_ref().map(Covered::json),
                "set": cell.changes.as_deref().map(set),
                "link": cell.changes.as_ref().and_then(|changes| FixCell::run(document, changes)).as_ref().map(link),
            });
            Some((column.name().to_owned(), value))
        };
        let row = |row: &FixTableRow| {
            json!({
                "fix": row.fix,
                "title": self.label(row, fixes),
                "reach_us": row.reach.map(kernel::Span::as_micros),
                "cells": self.columns.iter().zip(&row.cells).filter_map(cell).collect::<Map<_, _>>(),
            })
        };
        json!({
            "columns": self.shown_columns().into_iter().map(|column| self.columns[column].name()).collect::<Value>(),
            "rows": self.rows.iter().map(row).collect::<Value>(),
            "notes": if self.rows.is_empty() { Vec::new() } else { self.notes(fixes) },
        })
    }
}

const fn noun(column: FixColumn) -> &'static str {
    match column {
        FixColumn::Fault(fault) => fault.noun(),
        FixColumn::OwnRetry => "the holder's own retry",
        FixColumn::ThisRun | FixColumn::OwnFault => "the scenario's own fault",
    }
}

impl FixCell {
    /// Returns the result in a sentence: "Damage if the holder is paused."
    pub fn text(&self, fixes: &Fixes) -> String {
        let noun = fixes.noun(self.failure);
        let when = if self.condition.is_empty() {
            "in this run".to_owned()
        } else {
            format!("if {}", self.condition)
        };
        let text = match self.result {
            CellResult::Holds => format!("no {noun} {when}"),
            CellResult::Unknown if self.changes.is_none() => "not tried".to_owned(),
            CellResult::Unknown => "not known: the runs are too long, or one has not settled".to_owned(),
            CellResult::AtRisk => {
                format!("no {noun}, but two workers have the lock {when}, and the store checks nothing")
            }
            CellResult::Reduced => format!("the {noun} remains in part {when}"),
            CellResult::Fails if self.replaces_own_value() => {
                format!("a worker's late write replaces its newer one {when}")
            }
            CellResult::Fails => format!("{noun} {when}"),
        };
        format!(
            "{}{}.",
            if self.is_new { "New: " } else { "" },
            if self.is_new { text } else { capitalised(&text) }
        )
    }
}
