//! Prints the table of remedies against faults within 80 columns.

use explore::{CellResult, FixCell, FixTable, Fixes};
use scenario::Tone;

use crate::output::Styled;
use crate::wrap::{USUAL_COLUMNS, Wrap, paragraph};

/// If the cells leave less room for the labels, those have lines of their own.
const LABEL_MIN: usize = 22;
/// Width of the longest cell, "✗ new".
const CELL_MIN: usize = 5;

/// Adds the table with its legend and its notes.
pub(super) fn push(out: &mut Styled, table: &FixTable, fixes: &Fixes) {
    let shown = table.shown_columns();
    let titles: Vec<String> = shown.iter().map(|column| table.title(table.columns[*column])).collect();
    let titles: Vec<(&str, &str)> =
        titles.iter().map(|title| title.split_once(' ').unwrap_or(("", title))).collect();
    let widths: Vec<usize> =
        titles.iter().map(|(above, below)| above.len().max(below.len()).max(CELL_MIN) + 1).collect();
    let indent = (USUAL_COLUMNS + 1).saturating_sub(widths.iter().sum());
    let is_beside = indent >= LABEL_MIN;
    let wrap = Wrap::to(if is_beside { indent - 2 } else { USUAL_COLUMNS });

    out.push("\n");
    let (above, below): (Vec<&str>, Vec<&str>) = titles.into_iter().unzip();
    for words in [above, below] {
        let line: String = words.iter().zip(&widths).map(|(word, width)| format!("{word:width$}")).collect();
        out.push(&format!("{}\n", format!("{:indent$}{line}", "").trim_end()));
    }
    let mut purpose = None;
    for (number, row) in table.rows.iter().enumerate() {
        if let Some(new) = row.purpose.filter(|new| purpose != Some(*new)) {
            out.push(&format!("{}\n", table.heading(new)));
            purpose = Some(new);
        }
        let number = if row.fix.is_some() { format!("{number}. ") } else { String::new() };
        let label = wrap.item(&number, &table.label(row, fixes));
        let (first, rest) = if is_beside { label.split_once('\n').unwrap_or_default() } else { ("", "") };
        if !is_beside {
            out.push(&label);
        }
        out.push(&format!("{first:indent$}"));
        for (place, (column, width)) in shown.iter().zip(&widths).enumerate() {
            let width = if place + 1 == shown.len() { 0 } else { *width };
            match &row.cells[*column] {
                Some(cell) => out.paint(tone(cell), &format!("{:width$}", text(cell))),
                None => out.push(&format!("{:width$}", CellResult::Unknown.mark())),
            }
        }
        out.push(&format!("\n{rest}"));
    }
    out.push(&format!("\n{}", paragraph(&table.legend().join("   "))));
    out.push(&Wrap::for_output(USUAL_COLUMNS).item("", &table.notes(fixes).join(" ")));
}

fn text(cell: &FixCell) -> String {
    format!("{}{}", cell.result.mark(), if cell.is_new { " new" } else { "" })
}

const fn tone(cell: &FixCell) -> Tone {
    match cell.result {
        CellResult::Holds => Tone::Good,
        CellResult::Fails => Tone::Bad,
        _ => Tone::Fault,
    }
}
