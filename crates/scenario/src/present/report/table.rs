//! Reports a run as plain text for a terminal.

use std::fmt::Write as _;

use document::text::length;
use judge::verdict::verdict_number::numbers;
use unicode_width::UnicodeWidthStr as _;

use super::{column, writes};
use crate::present::run::Run;

/// Returns the verdict, the grants, the writes and the events as aligned columns. Times are in
/// seconds, with three decimals.
pub fn table(run: &Run) -> String {
    let mut out = title(run) + "\n\n";
    for line in super::verdict_lines(run) {
        let _ = writeln!(out, "{line}");
    }
    let mut verdict = Columns::new("Verdict", &[]);
    for (number, amount) in numbers(&run.verdict) {
        verdict.row([number.name().to_owned(), amount.text()]);
    }
    verdict.write(&mut out);
    let mut load = Columns::new("Load", &[]);
    for (name, value) in super::load(run).rows() {
        load.row([name.to_owned(), value]);
    }
    load.write(&mut out);
    grants(run).write(&mut out);
    written(run).write(&mut out);
    let mut events = Columns::new("Events", &["#", "at", "process", "event"]);
    for event in &run.events {
        let who = run.name(event.process).to_owned();
        events.row([event.n.to_string(), column(event.at), who, event.text.clone()]);
    }
    events.write(&mut out);
    out
}

pub(super) fn title(Run { scenario, .. }: &Run) -> String {
    format!("{} (seed {}, {})", scenario.title, scenario.seed, length(scenario.duration.0))
}

fn grants(run: &Run) -> Columns {
    let mut grants = Columns::new("Grants", &["at", "until", "token", "worker", "lock"]);
    for lease in &run.facts.leases {
        let until = lease.deadlines.first().map_or_else(String::new, |deadline| column(deadline.until));
        let worker = run.name(lease.worker).to_owned();
        grants.row([
            column(lease.granted),
            until,
            lease.token.map_or_else(|| "none".to_owned(), |token| token.to_string()),
            worker,
            lease.lock.to_string(),
        ]);
    }
    grants
}

fn written(run: &Run) -> Columns {
    let mut columns = Columns::new("Writes", &["at", "token", "worker", "store", "", "reason"]);
    for write in writes(run) {
        let verdict = match (write.accepted, write.stale) {
            (true, false) => "accepted",
            (true, true) => "ACCEPTED, stale",
            (false, true) => "rejected, stale",
            (false, false) => "REJECTED",
        };
        columns.row([
            column(write.at),
            write.token.map_or_else(|| "none".to_owned(), |token| token.to_string()),
            run.name(write.worker).to_owned(),
            run.name(write.store).to_owned(),
            verdict.to_owned(),
            write.reason.clone(),
        ]);
    }
    columns
}

/// Aligned columns: numbers to the right, words to the left.
#[derive(Clone, Debug)]
pub struct Columns {
    title: &'static str,
    head: Vec<String>,
    rows: Vec<Vec<String>>,
}

impl Columns {
    /// Creates a table without rows.
    pub fn new(title: &'static str, head: &[&str]) -> Self {
        Self { title, head: head.iter().map(|&word| word.to_owned()).collect(), rows: Vec::new() }
    }

    /// Adds a row.
    pub fn row<const N: usize>(&mut self, cells: [String; N]) {
        self.rows.push(cells.into());
    }

    /// Writes the title and the rows.
    pub fn write(&self, out: &mut String) {
        let _ = writeln!(out, "\n{}", self.title);
        if self.rows.is_empty() {
            out.push_str("  none\n");
            return;
        }
        let count = self.rows.iter().map(Vec::len).max().unwrap_or(0);
        let all = || std::iter::once(&self.head).filter(|head| !head.is_empty()).chain(&self.rows);
        let cell = |row: &Vec<String>, column: usize| row.get(column).cloned().unwrap_or_default();
        let widths: Vec<usize> =
            (0..count).map(|column| all().map(|row| cell(row, column).width()).max().unwrap_or(0)).collect();
        let are_numbers: Vec<bool> = (0..count)
            .map(|column| self.rows.iter().all(|row| starts_with_digit(&cell(row, column))))
            .collect();
        for row in all() {
            let mut line = String::new();
            for (column, (width, is_number)) in widths.iter().zip(&are_numbers).enumerate() {
                let text = cell(row, column);
                let padding = " ".repeat(width - text.width());
                let _ = if *is_number {
                    write!(line, "  {padding}{text}")
                } else {
                    write!(line, "  {text}{padding}")
                };
            }
            let _ = writeln!(out, "{}", line.trim_end());
        }
    }
}

fn starts_with_digit(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_digit()) || matches!(text, "" | "none" | "never")
}
