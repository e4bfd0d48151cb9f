//! Prints the table of remedies against faults within 80 columns.

use explore::{CellText, FixTable, Fixes, Mark};

use crate::marks::{legend, tone};
use crate::output::Styled;
use crate::wrap::{USUAL_COLUMNS, Wrap};

/// If the cells leave less room for the labels, those have lines of their own.
const LABEL_MIN: usize = 22;

/// Adds the table with its legend, and with those of its notes that the `lead` above it does not have.
pub(super) fn push(out: &mut Styled, table: &FixTable, fixes: &Fixes, lead: &str) {
    let shown = table.shown_columns();
    let titles: Vec<String> = shown.iter().map(|column| table.title(table.columns[*column])).collect();
    let titles: Vec<(&str, &str)> =
        titles.iter().map(|title| title.split_once(' ').unwrap_or(("", title))).collect();
    let widths_with = |text: fn(&CellText) -> String| -> Vec<usize> {
        let width_of = |(column, (above, below)): (&usize, &(&str, &str))| {
            let cells = table.rows.iter().filter_map(|row| table.cell_text(row, *column, fixes));
            let both = cells.flat_map(|cell| [Some(text(&cell)), of_work(&cell).map(|work| text(&work))]);
            let widest = both.flatten().map(|label| label.chars().count()).max().unwrap_or(0);
            above.len().max(below.len()).max(widest) + 1
        };
        shown.iter().zip(&titles).map(width_of).collect()
    };
    let has_room = widths_with(CellText::label).iter().sum::<usize>() <= USUAL_COLUMNS + 1;
    let text: fn(&CellText) -> String = if has_room { CellText::label } else { short_label };
    let widths = widths_with(text);
    let indent = (USUAL_COLUMNS + 1).saturating_sub(widths.iter().sum());
    let wrap = Wrap::to(if indent >= LABEL_MIN { indent - 2 } else { USUAL_COLUMNS });

    let notes = |mut sentences: Vec<String>| {
        sentences.retain(|sentence| !lead.contains(sentence));
        if sentences.is_empty() {
            String::new()
        } else {
            Wrap::for_output(USUAL_COLUMNS).item("", &sentences.join(" "))
        }
    };
    out.push(&notes(table.conditions(fixes)));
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
        let is_beside = indent >= LABEL_MIN || label.chars().count() < indent;
        let (first, mut rest) = if is_beside { label.split_once('\n').unwrap_or_default() } else { ("", "") };
        if !is_beside {
            out.push(&label);
        }
        let cells: Vec<_> = shown.iter().map(|column| table.cell_text(row, *column, fixes)).collect();
        let marks = cells.iter().map(|cell| match cell {
            Some(cell) => (cell.mark, text(cell)),
            None => (Mark::Unknown, Mark::Unknown.sign().to_owned()),
        });
        push_line(out, &format!("{first:indent$}"), &marks.map(Some).collect::<Vec<_>>(), &widths);
        let work = cells.iter().map(|cell| of_work(cell.as_ref()?).map(|work| (work.mark, text(&work))));
        let work: Vec<_> = work.collect();
        if work.iter().any(Option::is_some) {
            let (second, further) = rest.split_once('\n').unwrap_or_default();
            push_line(out, &format!("{second:indent$}"), &work, &widths);
            rest = further;
        }
        out.push(rest);
    }
    out.push(&format!("\n{}", legend(&table.legend())));
    out.push(&notes(table.remarks(fixes)));
}

/// Adds a line of cells, each with the mark that gives its colour.
fn push_line(out: &mut Styled, label: &str, cells: &[Option<(Mark, String)>], widths: &[usize]) {
    out.push(label);
    let mut gap = 0;
    for (cell, width) in cells.iter().zip(widths) {
        if let Some((mark, text)) = cell {
            out.push(&" ".repeat(gap));
            out.paint(tone(*mark), text);
            gap = width - text.chars().count();
        } else {
            gap += width;
        }
    }
    out.push("\n");
}

/// Returns the second line of a cell.
fn of_work(cell: &CellText) -> Option<CellText> {
    Some(CellText { mark: cell.work?, work: None, ..cell.clone() })
}

/// Returns the word of a mark without its sign, if it has one.
fn short_label(cell: &CellText) -> String {
    if cell.mark.word().is_empty() { cell.label() } else { cell.mark.word().to_owned() }
}
