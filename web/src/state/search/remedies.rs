//! The search for remedies, and its table in the words of the page.

use document::text::capitalised;
use document::{Document, Problems};
use explore::{Fix, FixCell, FixColumn, FixSearch, FixTable, FixTableRow, Fixes, Mark, RemedyLines};
use scenario::code::code_of_remedies;
use scenario::listing::changed_lines;
use serde::{Deserialize, Serialize};

use super::running::{Moment, Search};
use super::table::{Cell, Column, Row, Table};
use super::task::Report;
use crate::state::sentences::in_page_words;

/// The details of a row.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Remedy {
    /// Noun phrase.
    pub(crate) name: String,
    /// Empty until the search is over, because it begins with an estimate.
    pub(crate) cost: String,
    /// The preconditions of the change in a real system, and the risks that no cell shows.
    pub(crate) condition: String,
    /// The faults that still break it.
    pub(crate) limit: String,
    /// Lines that it removes from the programs and adds to them.
    pub(crate) program: Vec<String>,
    /// Settings in the product's syntax, each after its place.
    pub(crate) snippets: Vec<(String, String)>,
    pub(crate) samples: Vec<CodeSample>,
    /// The document with the change.
    pub(crate) document: String,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct CodeSample {
    pub(crate) title: String,
    pub(crate) file: String,
    pub(crate) text: String,
}

pub(super) struct RemedySearch {
    search: FixSearch,
    document: Document,
    /// The table of the last report.
    reported: FixTable,
}

impl RemedySearch {
    pub(super) fn new(document: Document, extensions: u32) -> Result<Self, Problems> {
        let search = FixSearch::of(&document)?.for_every_cell().extended(extensions);
        Ok(Self { search, document, reported: FixTable::default() })
    }
}

impl Search for RemedySearch {
    fn step(&mut self) -> bool {
        self.search.advance(1)
    }

    fn share_done(&self) -> f64 {
        self.search.progress()
    }

    fn report(&mut self, moment: Moment) -> Option<Report> {
        let table = self.search.whole_table();
        let has_new_row = table.rows.len() > self.reported.rows.len();
        if !(has_new_row || moment == Moment::End || (moment == Moment::Due && table != self.reported)) {
            return None;
        }
        let words = in_words(&self.document, &table, &self.search.result());
        self.reported = table;
        Some(Report::Table(Box::new(words)))
    }
}

fn in_words(document: &Document, table: &FixTable, fixes: &Fixes) -> Table {
    let shown = table.shown_columns();
    // A column of faults keeps its cells when it is folded, because the page may still show it.
    let has_cells = |column: &usize| {
        shown.contains(column) || !matches!(table.columns[*column], FixColumn::ThisRun | FixColumn::OwnFault)
    };
    let cell = |row: &FixTableRow, column: usize| {
        let changes = table.shown_cell(row, column)?.changes.as_ref();
        let run = changes.and_then(|changes| FixCell::run(document, changes));
        Some(Cell::new(table.columns[column].name(), &table.cell_text(row, column, fixes)?, run.as_ref()))
    };
    let mut purpose = None;
    let row = |row: &FixTableRow| {
        let is_first = std::mem::replace(&mut purpose, row.purpose) != row.purpose;
        let heading = match row.purpose {
            Some(purpose) if is_first => table.heading(purpose),
            Some(_) | None => "",
        };
        Row {
            heading: heading.to_owned(),
            label: in_page_words(&table.label(row, fixes)),
            caveat: String::new(),
            cells: (0..table.columns.len())
                .filter(has_cells)
                .filter_map(|column| cell(row, column))
                .collect(),
            remedy: row.fix.and_then(|index| Remedy::of(document, fixes, &fixes.fixes[index])),
        }
    };
    let column = |column: &usize| {
        let column = table.columns[*column];
        Column { name: column.name().to_owned(), title: table.title(column) }
    };
    let mut notes = if fixes.is_over { table.remarks(fixes) } else { Vec::new() };
    if fixes.is_over && table.rows.len() == 1 && !fixes.failures.is_empty() {
        notes.insert(0, fixes.findings());
    }
    Table {
        answer: answer(table),
        lead: in_page_words([vec![table.lead(fixes)], table.conditions(fixes)].concat().join(" ").trim()),
        columns: shown.iter().map(column).collect(),
        rows: table.rows.iter().map(row).collect(),
        legend: table.legend(),
        notes: in_page_words(&notes.join(" ")),
        is_finished: fixes.is_over,
    }
}

/// Returns the greatest mark of the first row in words, once that is finished.
fn answer(table: &FixTable) -> String {
    let cells =
        table.rows.first().and_then(|row| row.cells.iter().map(Option::as_ref).collect::<Option<Vec<_>>>());
    match cells.into_iter().flatten().map(FixCell::mark).max() {
        Some(Mark::Damage) => "Damage found".to_owned(),
        Some(Mark::NoneFound) => "None found with one fault".to_owned(),
        Some(mark) => capitalised(mark.text()),
        None => String::new(),
    }
}

impl Remedy {
    fn of(original: &Document, fixes: &Fixes, fix: &Fix) -> Option<Self> {
        let mut document = original.clone();
        fix.apply(&mut document).ok()?;
        let RemedyLines { price, limit, precondition, risks, .. } = fixes.lines_of(fix);
        let samples = code_of_remedies(original, &fix.remedies).into_iter().map(|sample| CodeSample {
            title: sample.title().to_owned(),
            file: sample.file.to_owned(),
            text: sample.text,
        });
        Some(Self {
            name: fix.name(),
            cost: if fixes.is_over { in_page_words(&price) } else { String::new() },
            condition: in_page_words(format!("{precondition} {risks}").trim()),
            limit: in_page_words(&limit),
            program: changed_lines(original, &document),
            snippets: fix
                .snippets()
                .into_iter()
                .map(|snippet| (snippet.place.to_owned(), snippet.text))
                .collect(),
            samples: samples.collect(),
            document: document.to_toml(),
        })
    }
}
