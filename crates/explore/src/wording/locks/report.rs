//! A whole table: its notes, its Markdown and its JSON.

use std::fmt::Write as _;

use serde_json::{Map, Value, json};

use super::cell::link;
use crate::kit::covered::Covered;
use crate::kit::mark::Mark;
use crate::kit::own_retry::OwnRetry;
use crate::questions::locks::{Cell, LockFault, LockReport, LockRow, LockTable};
use crate::wording::marks::CellText;

const NO_RESULT: &str = "The lock is not granted even without a fault, or the search was interrupted.";

impl LockTable {
    /// Explains the words in the cells.
    pub const LEGEND: &str = "A cell has its worst sampled run and its longest idle time.";
}

impl LockReport<'_> {
    /// Returns a line for each cell with [another fault](Cell::other_fault), for each column, for each row that has needs or
    /// settings, and for each row with cells that fails without any fault. The last line says what the cells have covered.
    pub fn notes(self) -> Vec<String> {
        let covered = Covered::together(self.cells.iter().flatten().map(Cell::covered));
        let covered = Vec::from_iter(covered.map(|covered| covered.text()));
        [self.other_fault_notes(), self.setup_notes(), self.faultless_notes(), covered].concat()
    }

    /// Explains the marks that the cells have: "✓ none found".
    pub fn legend(self) -> Vec<String> {
        CellText::legend(&self.cells.iter().flatten().map(Cell::cell_text).collect::<Vec<_>>())
    }

    fn other_fault_notes(self) -> Vec<String> {
        let mut notes = Vec::new();
        for (row, cells) in self.rows() {
            for cell in cells.iter().flatten() {
                let Some(fault) = cell.other_fault() else { continue };
                let (title, column, result) = (row.title(), cell.fault.title(), cell.mark().text());
                notes.push(format!(
                    "{title}, {column}: {result} if {fault}, which is not the column's usual fault."
                ));
            }
        }
        notes
    }

    fn setup_notes(self) -> Vec<String> {
        let setup = &self.table.setup;
        let mut notes: Vec<_> = LockFault::COLUMNS
            .iter()
            .map(|fault| format!("{}: {}.", fault.title(), fault.text(setup)))
            .collect();
        for row in &self.table.rows {
            let mut sentences = Vec::from_iter(row.needs());
            if row.problem.is_none() {
                sentences.extend(row.settings_text());
                sentences.extend(row.times_text(setup));
                // The conclusion has the condition of the user's own lock.
                if !row.is_own() {
                    sentences.extend(row.condition());
                }
            }
            if !sentences.is_empty() {
                notes.push(format!("{}: {}", row.title(), sentences.join(" ")));
            }
        }
        notes
    }

    fn faultless_notes(self) -> Vec<String> {
        let note = |(row, cells): (&LockRow, &[Option<Cell>])| match cells.iter().flatten().next() {
            Some(cell) if cell.needs_no_fault => {
                Some(format!("{}: Data is damaged even without a fault.", row.title()))
            }
            None if row.problem.is_none() => Some(format!("{}: {NO_RESULT}", row.title())),
            _ => None,
        };
        self.rows().filter_map(note).collect()
    }

    /// Returns the report of `fencepost compare --json`.
    pub fn json(self) -> Value {
        let row = |(row, cells): (&LockRow, &[Option<Cell>])| {
            json!({
                "lock": row.lock,
                "title": row.title(),
                "needs": row.needs(),
                "settings": row.settings_text(),
                "lease_us": row.lease.as_micros(),
                "job_us": row.job.as_micros(),
                "fault_us": row.fault.as_micros(),
                "link": row.problem.is_none().then(|| link(&row.document)),
                "cells": self.cells_json(row, cells),
            })
        };
        let setup = &self.table.setup;
        json!({
            "conclusion": self.conclusion(),
            "own_retry": self.own_retry().map(OwnRetry::sentence),
            "setup": {
                "lease_us": setup.lease.as_micros(),
                "job_us": setup.job.as_micros(),
                "fault_us": setup.fault.as_micros(),
                "fence": setup.is_fenced,
                "text": setup.text(),
                "changes": setup.changes(),
                "notes": self.setup_notes(),
            },
            "rows": self.rows().map(row).collect::<Value>(),
        })
    }

    fn cells_json(self, row: &LockRow, cells: &[Option<Cell>]) -> Map<String, Value> {
        let reason = if row.problem.is_some() { row.needs() } else { Some(NO_RESULT.to_owned()) };
        let entry = |fault: LockFault, cell: Option<&Cell>| {
            let empty = || json!({ "mark": Cell::mark_of(cell).name(), "data": null, "availability": null, "text": reason, "link": null, "coverage": null, "claims": [] });
            (fault.name().to_owned(), cell.map_or_else(empty, Cell::json))
        };
        let mut entries: Vec<_> =
            LockFault::COLUMNS.iter().zip(cells).map(|(fault, cell)| entry(*fault, cell.as_ref())).collect();
        let [one, all] =
            LockFault::OF_SERVERS.map(|fault| cells.iter().flatten().find(|cell| cell.fault == fault));
        let worse = one.zip(all).and_then(|(one, all)| Cell::of_failover(row, one, all));
        entries.push(entry(LockFault::Failover, worse.as_ref()));
        entries.into_iter().collect()
    }

    /// Returns the conclusion, the table and its setup as Markdown. With the address of a `page`, each cell links to
    /// its run.
    pub fn markdown(self, page: Option<&str>) -> String {
        let titles: Vec<_> = LockFault::COLUMNS.iter().map(|fault| fault.title()).collect();
        let mut out = format!("{}\n\n", self.conclusion());
        let _ = write!(out, "| Lock | {} |\n|---|{}\n", titles.join(" | "), "---|".repeat(titles.len()));
        let mut links = String::new();
        for (row, cells) in self.shown_rows() {
            let _ = write!(out, "| {} |", row.title());
            for cell in cells {
                let Some(cell) = cell else {
                    out += " no result |";
                    continue;
                };
                let stress = if cell.mark() == Mark::Damage { "**" } else { "" };
                let when =
                    cell.other_fault().map(|fault| format!(" if {}", escaped(&fault))).unwrap_or_default();
                let mut text =
                    format!("{stress}{}{stress}{when}, {}", cell.cell_text().label(), cell.idle_text());
                if let Some(page) = page {
                    let label = format!("{}-{}", row.lock, cell.fault.name());
                    let _ = write!(links, "\n[{label}]: <{page}{}>", cell.link());
                    text = format!("[{text}][{label}]");
                }
                let _ = write!(out, " {text} |");
            }
            out.push('\n');
        }
        let _ = write!(
            out,
            "\n{}\n\n{} {}\n\n",
            self.legend().join("; "),
            LockTable::LEGEND,
            escaped(&self.table.setup.text())
        );
        for note in self.notes() {
            let _ = writeln!(out, "- {}", escaped(&note));
        }
        if page.is_some() { out + &links + "\n" } else { out }
    }
}

/// Keeps the user's names in a sentence from being read as Markdown.
fn escaped(text: &str) -> String {
    let mut out = String::new();
    for character in text.chars() {
        if "\\`*_[]<>|&~$".contains(character) {
            out.push('\\');
        }
        out.push(character);
    }
    out
}
