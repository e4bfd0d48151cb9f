//! The table of remedies in words and as JSON.

use document::Document;
use document::limits::DELAY_MAX;
use document::product::Evidence;
use document::text::{capitalised, join_words, length, rounded_length};
use serde_json::{Map, Value, json};

use super::faults::{assumed_copies, not_tried, retry_effect};
use super::locks::link;
use super::marks::{CellText, OWN_RETRY, unknown};
use super::report::set;
use crate::kit::catalogue::{KINDS, Lengths};
use crate::kit::cell::FixCell;
use crate::kit::covered::Covered;
use crate::kit::deviation::Deviation;
use crate::kit::mark::Mark;
use crate::kit::outcome::Failure;
use crate::questions::fixes::{FixTable, FixTableRow, Fixes, Purpose};
use crate::questions::locks::LockFault;
use crate::questions::system::FixColumn;

impl FixColumn {
    /// Returns the name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::ThisRun => "this-run",
            Self::OwnFault => "own-fault",
            Self::Fault(fault) => fault.name(),
            Self::OwnRetry => "own-retry",
            Self::Drift => "clock-drift",
            Self::OtherStarts => "other-starts",
        }
    }

    pub(super) const fn title(self) -> &'static str {
        match self {
            Self::ThisRun => "This run",
            Self::OwnFault => "Other values",
            Self::Fault(fault) => fault.title(),
            Self::OwnRetry => "Own retry",
            Self::Drift => "Clock drift",
            Self::OtherStarts => "Other starts",
        }
    }

    pub(super) const fn noun(self) -> &'static str {
        match self {
            Self::ThisRun | Self::OwnFault => "the scenario's own fault",
            Self::Fault(fault) => fault.noun(),
            Self::OwnRetry => "the holder's own retry",
            Self::Drift => "a clock drift",
            Self::OtherStarts => "another start of the scenario's own faults",
        }
    }
}

impl FixTable {
    /// Returns the heading of a column, in at most two words.
    pub fn title(&self, column: FixColumn) -> String {
        match self.own_plural() {
            Some(plural) if column == FixColumn::OwnFault && self.own_faults == 1 => {
                format!("Other {}", plural.rsplit(' ').next().unwrap_or(plural))
            }
            Some(_) if column == FixColumn::OwnFault => "Other sizes".to_owned(),
            Some(_) | None => column.title().to_owned(),
        }
    }

    fn own_plural(&self) -> Option<&'static str> {
        self.own_kind.map(|kind| if self.is_outage { "outages" } else { kind.text().plural })
    }

    /// Returns the sentences above the table, for a reader who sees the run as written. They do not change during the search.
    pub fn lead(&self, fixes: &Fixes) -> String {
        let mut sentences = Vec::new();
        if let Some(run) = fixes.failures.first().filter(|run| !run.is_as_written() && self.rows.len() > 1) {
            sentences.push(format!("The remedies are for the run in which {}.", run.deviation));
            if run.judged.is_only_own_retry {
                sentences.push(format!(
                    "The holder's own retry then {}.",
                    retry_effect(run.judged.verdict.duplicates > 0)
                ));
            }
        }
        if fixes.written.is_some_and(|run| run.assessment.is_unsafe) {
            sentences.extend(fixes.flaw());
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
        let mut label = fix.action();
        if let Some((reach, faults)) = row.reach.zip(self.own_plural()) {
            label += &format!(": {faults} up to {}", length(reach));
        }
        let is_newly_stuck =
            |cell: &FixCell| cell.mark() == Mark::StuckLock && (cell.is_new || cell.has_new_mark);
        if row.cells.iter().flatten().any(is_newly_stuck) || fixes.new_failure(fix) == Some(Failure::Stuck) {
            label += " (new: the lock can get stuck)";
        }
        let is_undone = |cell: &FixCell| cell.mark() == Mark::NotDone && !cell.is_never_done;
        // The search of a cell ends at its damage, before it has tried the unusual faults.
        let is_worse = |cell: &FixCell, as_it_is: &FixCell| {
            is_undone(cell) && !is_undone(as_it_is) && (!cell.is_unusual || as_it_is.mark() != Mark::Damage)
        };
        let with_as_it_is = row.cells.iter().zip(self.rows.iter().flat_map(|first| &first.cells));
        let mut finished = with_as_it_is.filter_map(|(cell, as_it_is)| cell.as_ref().zip(as_it_is.as_ref()));
        if finished.any(|(cell, as_it_is)| is_worse(cell, as_it_is)) {
            label += " (but the job can stay undone)";
        }
        label
    }

    /// Returns the [shown cell](FixTable::shown_cell) of a column in words; `None` until it is finished.
    pub fn cell_text(&self, row: &FixTableRow, column: usize, fixes: &Fixes) -> Option<CellText> {
        let cell = self.shown_cell(row, column)?;
        let mut text = CellText::new(cell.mark(), cell.text(fixes), cell.covered.as_ref());
        text.is_new = cell.is_new || cell.has_new_mark;
        if let Some(work) = self.shown_work(row, column) {
            text.work = Some(work.mark());
            text.result = format!("{} {}", text.result, work.work_text());
        }
        if self.columns[column] == FixColumn::OwnRetry {
            text.basis = format!("{OWN_RETRY} {}", text.basis).trim_end().to_owned();
        } else if row.fix.is_some_and(|index| fixes.fixes[index].needs_operator()) && cell.changes.is_none() {
            text.basis = "The operator acts at a fixed time, which fits only this run.".to_owned();
        }
        Some(text)
    }

    /// Explains the marks that the shown columns have: "✓ none found".
    pub fn legend(&self) -> Vec<String> {
        let mut texts = Vec::new();
        for column in self.shown_columns() {
            for row in &self.rows {
                let Some(cell) = self.shown_cell(row, column) else { continue };
                let is_new = cell.is_new || cell.has_new_mark;
                let work = self.shown_work(row, column).map(FixCell::mark);
                texts.push(CellText { is_new, work, ..CellText::new(cell.mark(), String::new(), None) });
            }
        }
        CellText::legend(&texts)
    }

    /// Returns sentences about what the model of the scenario as it is leaves out, if that could change a result. They
    /// belong above the table.
    pub fn conditions(&self, fixes: &Fixes) -> Vec<String> {
        let Some(scenario) = self.scenarios.first() else { return Vec::new() };
        let left_out = Evidence::of_table(scenario, &KINDS).condition();
        fixes
            .assumed()
            .into_iter()
            .chain(left_out)
            .chain(assumed_copies(scenario))
            .chain(not_tried(scenario))
            .collect()
    }

    /// Returns the [remarks](FixTable::remarks) and the [conditions](FixTable::conditions).
    pub fn notes(&self, fixes: &Fixes) -> Vec<String> {
        [self.remarks(fixes), self.conditions(fixes)].concat()
    }

    /// Returns the sentences below the table: the columns that it does not show, its coverage, and the assumptions that
    /// its remedies add.
    pub fn remarks(&self, fixes: &Fixes) -> Vec<String> {
        let mut notes = Vec::new();
        let folded = (0..self.columns.len()).filter(|column| self.is_folded(*column));
        let nouns: Vec<&str> = folded.map(|column| self.columns[column].noun()).collect();
        if !nouns.is_empty() && self.is_filled() {
            let rows = if self.rows.len() > 1 { " in any row" } else { "" };
            notes.push(format!("None found{rows} with {}.", join_words(&nouns, "or")));
        }
        let covered = self
            .rows
            .iter()
            .flat_map(|row| row.cells.iter().flatten())
            .filter_map(|cell| cell.covered.as_ref());
        notes.extend(Covered::together(covered).map(|covered| covered.text()));
        if self.spares_unchecked_store(fixes) {
            notes.push("The workers start as in the scenario; a store that checks nothing would still accept a stale write.".to_owned());
        }
        if self.scenarios.iter().any(|scenario| Lengths::of(scenario).long > DELAY_MAX) {
            notes.push(format!("No write is delayed by more than {}.", rounded_length(DELAY_MAX)));
        }
        if self.has_added_rival {
            notes.push("The other faults meet an added second worker.".to_owned());
        }
        notes.extend(fixes.limits_of_list());
        let mut omissions =
            self.scenarios.iter().map(|scenario| Evidence::of_table(scenario, &KINDS).could_do_damage);
        let (as_it_is, mut of_remedies) = (omissions.next().unwrap_or_default(), Evidence::default());
        for clause in omissions.flatten() {
            if !as_it_is.contains(&clause) && !of_remedies.could_do_damage.contains(&clause) {
                of_remedies.could_do_damage.push(clause);
            }
        }
        notes.extend(of_remedies.condition());
        notes
    }

    /// Returns true if a remedy holds against a pause, although a store checks nothing.
    fn spares_unchecked_store(&self, fixes: &Fixes) -> bool {
        let pause = self.columns.iter().position(|column| *column == FixColumn::Fault(LockFault::Pause));
        self.rows.iter().any(|row| {
            let is_unchecked = row.fix.is_some_and(|index| fixes.fixes[index].has_unchecked_store);
            is_unchecked && pause.and_then(|column| row.cells[column].as_ref()).is_some_and(FixCell::holds)
        })
    }

    /// Returns the field `table` of the report of `fencepost fix --json`. `document` is the examined one.
    pub fn json(&self, fixes: &Fixes, document: &Document) -> Value {
        let link_of = |cell: &FixCell| Some(link(&FixCell::run(document, cell.changes.as_ref()?)?));
        let work = |work: &FixCell| {
            json!({
                "mark": work.mark().name(),
                "text": work.work_text(),
                "set": work.changes.as_deref().map(set),
                "link": link_of(work),
            })
        };
        let cell = |(column, cell): (&FixColumn, &Option<FixCell>)| {
            let cell = cell.as_ref()?;
            let value = json!({
                "data": cell.data.name(),
                "unsafe": cell.fails() && cell.failure == Failure::Damage,
                "at_risk": cell.is_at_risk(),
                "result": cell.result_name(),
                "mark": cell.mark().name(),
                "failure": cell.failure.name(),
                "new": cell.is_new,
                "text": cell.text(fixes),
                "coverage": cell.covered.as_ref().map(Covered::json),
                "set": cell.changes.as_deref().map(set),
                "link": link_of(cell),
                "work": cell.work.as_deref().map(work),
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
        let (mut columns, mut rows, mut notes) = (Vec::new(), Vec::new(), Vec::new());
        if self.failure.is_some() {
            columns = self.shown_columns().into_iter().map(|column| self.columns[column].name()).collect();
            (rows, notes) = (self.rows.iter().map(row).collect(), self.notes(fixes));
        }
        json!({ "columns": columns, "rows": rows, "notes": notes, "as_it_is": self.rows.first().map(row) })
    }
}

impl FixCell {
    /// Returns the name of the result in reports.
    const fn result_name(&self) -> &'static str {
        match self.result {
            Mark::NoneFound => "holds",
            Mark::Unknown => "unknown",
            Mark::GrantedTwice => "at-risk",
            _ if self.is_reduced => "reduced",
            Mark::LostLock | Mark::StuckLock | Mark::NotDone | Mark::Damage => "fails",
        }
    }

    fn when(&self) -> String {
        if self.deviation == Deviation::AsWritten {
            "in this run".to_owned()
        } else {
            format!("if {}", self.deviation)
        }
    }

    /// Returns the sentence of a result for the work that follows one for the data.
    fn work_text(&self) -> String {
        let result = if self.mark() == Mark::NotDone { "The job is not done" } else { "The lock is stuck" };
        format!("{result} {}.", self.when())
    }

    /// Returns the result in a sentence: "Damage if the holder is paused."
    pub fn text(&self, fixes: &Fixes) -> String {
        let (mark, damage, when) = (self.mark(), fixes.noun(Failure::Damage), self.when());
        let mut text = match mark {
            Mark::Unknown if self.changes.is_none() => return "Unknown: no run was made.".to_owned(),
            Mark::Unknown => return unknown(self.covered.as_ref(), self.left_out.as_deref()),
            Mark::NoneFound => format!("{}: no {} {when}", mark.text(), fixes.noun(self.failure)),
            Mark::NotDone if self.is_never_done => format!("{}, even without a fault", mark.text()),
            Mark::Damage if self.replaces_own_value() => {
                format!("damage: a worker's late write replaces its newer one {when}")
            }
            Mark::Damage if !fixes.has_store() => format!("damage: {damage} {when}"),
            Mark::GrantedTwice if self.loses_grant() => {
                format!("no damage, but the service loses a grant {when}")
            }
            Mark::GrantedTwice if self.is_at_risk() => {
                format!("{} {when}, and the store checks nothing", mark.text())
            }
            _ => format!("{} {when}", mark.text()),
        };
        if self.is_reduced {
            text += ", though less than before";
        }
        if self.is_new || self.has_new_mark {
            format!("New: {text}.")
        } else {
            format!("{}.", capitalised(&text))
        }
    }
}
