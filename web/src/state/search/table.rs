//! A table of remedies or of locks against faults, in the words of the page.

use document::Document;
use explore::CellText;
use serde::{Deserialize, Serialize};

use super::remedies::Remedy;
use crate::state::sentences::in_page_words;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Table {
    /// The result of the first row in a few words; empty until it is known.
    pub(crate) answer: String,
    /// Sentences above the table, with what the model leaves out.
    pub(crate) lead: String,
    /// The columns to show. Rows can have further cells.
    pub(crate) columns: Vec<Column>,
    pub(crate) rows: Vec<Row>,
    pub(crate) legend: Vec<String>,
    pub(crate) notes: String,
    pub(crate) is_finished: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct Column {
    /// The name in reports.
    pub(crate) name: String,
    pub(crate) title: String,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Row {
    /// Heading of the group that begins with this row; may be empty.
    pub(crate) heading: String,
    pub(crate) label: String,
    /// Sentences below the label; may be empty.
    pub(crate) caveat: String,
    /// Those that are finished.
    pub(crate) cells: Vec<Cell>,
    pub(crate) remedy: Option<Remedy>,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Cell {
    /// The name of its column.
    pub(crate) column: String,
    /// The name, the sign and the word of its [`Mark`](explore::Mark). The word of a mark for the work follows.
    pub(crate) mark: String,
    pub(crate) sign: String,
    pub(crate) word: String,
    /// The time in which nobody works; may be empty.
    pub(crate) idle: String,
    /// See [`CellText`].
    pub(crate) result: String,
    pub(crate) basis: String,
    pub(crate) can_search_longer: bool,
    /// The document of its run, and that of the run with the `idle` time if it is another one.
    pub(crate) run: Option<String>,
    pub(crate) idle_run: Option<String>,
    /// True if it belongs to an earlier revision of the document.
    pub(crate) is_old: bool,
}

impl Cell {
    pub(crate) fn new(column: &str, text: &CellText, run: Option<&Document>) -> Self {
        let words = [Some(text.word()), text.work.map(explore::Mark::word)];
        Self {
            column: column.to_owned(),
            mark: text.mark.name().to_owned(),
            sign: text.mark.sign().to_owned(),
            word: words.into_iter().flatten().filter(|word| !word.is_empty()).collect::<Vec<_>>().join(", "),
            result: in_page_words(&text.result),
            basis: in_page_words(&text.basis),
            can_search_longer: text.can_search_longer,
            run: run.map(Document::to_toml),
            ..Self::default()
        }
    }
}

impl Row {
    pub(crate) fn cell(&self, column: &str) -> Option<&Cell> {
        self.cells.iter().find(|cell| cell.column == column)
    }
}

impl Table {
    /// Returns the table for a later revision: its cells are old, and its remedies no longer apply.
    pub(crate) fn aged(&self) -> Self {
        let mut old =
            Self { answer: String::new(), notes: String::new(), is_finished: false, ..self.clone() };
        for row in &mut old.rows {
            row.remedy = None;
            row.cells.iter_mut().for_each(|cell| cell.is_old = true);
        }
        old
    }

    pub(crate) fn has_old_cells(&self) -> bool {
        self.rows.iter().flat_map(|row| &row.cells).any(|cell| cell.is_old)
    }

    /// Fills the gaps of an unfinished table with the old cells of another one. Its remedies stay until there are new ones.
    pub(crate) fn filled_from(&self, before: &Self) -> Self {
        if self.is_finished || !before.has_old_cells() {
            return self.clone();
        }
        if self.rows.is_empty() {
            return before.clone();
        }
        let mut table = self.clone();
        for row in &mut table.rows {
            let same = before.rows.iter().filter(|old| old.label == row.label).flat_map(|old| &old.cells);
            let missing: Vec<Cell> =
                same.filter(|old| old.is_old && row.cell(&old.column).is_none()).cloned().collect();
            row.cells.extend(missing);
        }
        if table.rows.len() == 1 {
            table.rows.extend(before.rows.iter().skip(1).cloned());
        }
        table
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn table(rows: &[(&str, &[&str])]) -> Table {
        let cell = |column: &&str| Cell { column: (*column).to_owned(), ..Cell::default() };
        let row = |(label, columns): &(&str, &[&str])| Row {
            label: (*label).to_owned(),
            cells: columns.iter().map(cell).collect(),
            ..Row::default()
        };
        Table { rows: rows.iter().map(row).collect(), ..Table::default() }
    }

    fn ages(table: &Table) -> Vec<Vec<bool>> {
        table.rows.iter().map(|row| row.cells.iter().map(|cell| cell.is_old).collect()).collect()
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn old_cells_fill_only_the_gaps_of_an_unfinished_table() {
        let old = table(&[("as it is", &["pause", "crash"]), ("fence", &["pause"])]).aged();
        let begun = table(&[("as it is", &["crash"])]);
        assert_eq!(ages(&begun.filled_from(&old)), [vec![false, true], vec![true]]);
        let with_remedy = table(&[("as it is", &["crash"]), ("versions", &[])]);
        assert_eq!(ages(&with_remedy.filled_from(&old)), [vec![false, true], vec![]]);
        assert_eq!(ages(&Table { is_finished: true, ..begun }.filled_from(&old)), [vec![false]]);
    }
}
