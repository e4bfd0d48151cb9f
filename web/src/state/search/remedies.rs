//! The search for remedies, and its table in the words of the page.

use document::{Document, Problems};
use explore::{Fix, FixCell, FixSearch, FixTable, FixTableRow, Fixes, RemedyLines};
use scenario::code::code_of_remedies;
use scenario::listing::changed_lines;
use serde::{Deserialize, Serialize};

use super::running::{Moment, Search};
use super::task::Report;
use crate::state::sentences::in_page_words;

/// A [`FixTable`] in words.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Remedies {
    /// The failure in words, unless the banner names it.
    pub(crate) summary: String,
    /// Headings of all columns, and the indices of those that tell something.
    pub(crate) titles: Vec<String>,
    pub(crate) shown: Vec<usize>,
    pub(crate) rows: Vec<RemedyRow>,
    pub(crate) legend: Vec<String>,
    pub(crate) notes: String,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct RemedyRow {
    pub(crate) label: String,
    /// Heading of its purpose, if it is the first row with that.
    pub(crate) heading: Option<String>,
    /// `None` until a cell is finished.
    pub(crate) cells: Vec<Option<RemedyCell>>,
    /// `None` for the scenario as it is.
    pub(crate) remedy: Option<Remedy>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct RemedyCell {
    /// The name and the mark of its [`CellResult`](explore::CellResult).
    pub(crate) result: String,
    pub(crate) mark: String,
    pub(crate) is_new: bool,
    pub(crate) text: String,
    /// Edits of the open document that give its run, if it has one.
    pub(crate) edits: Option<Vec<(String, String)>>,
}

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
    pub(super) fn new(document: Document) -> Result<Self, Problems> {
        let search = FixSearch::of(&document)?;
        Ok(Self { search, document, reported: FixTable::default() })
    }
}

impl Search for RemedySearch {
    fn step(&mut self, _: f64) -> bool {
        self.search.advance(1)
    }

    fn share_done(&self) -> f64 {
        self.search.progress()
    }

    fn report(&mut self, moment: Moment) -> Option<Report> {
        let table = self.search.table();
        let has_new_row = table.rows.len() > self.reported.rows.len();
        if !(has_new_row || moment == Moment::End || (moment == Moment::Due && table != self.reported)) {
            return None;
        }
        let remedies = Remedies::of(&self.document, &table, &self.search.result());
        self.reported = table;
        Some(Report::Remedies(Box::new(remedies)))
    }
}

impl Remedies {
    fn of(document: &Document, table: &FixTable, fixes: &Fixes) -> Self {
        let mut purpose = None;
        let row = |row: &FixTableRow| {
            let is_first = std::mem::replace(&mut purpose, row.purpose) != row.purpose;
            RemedyRow {
                label: in_page_words(&table.label(row, fixes)),
                heading: if is_first {
                    row.purpose.map(|purpose| table.heading(purpose).to_owned())
                } else {
                    None
                },
                cells: row.cells.iter().map(|cell| Some(RemedyCell::of(cell.as_ref()?, fixes))).collect(),
                remedy: row.fix.and_then(|index| Remedy::of(document, fixes, &fixes.fixes[index])),
            }
        };
        let rows = table.rows.iter().map(row).collect();
        let (summary, notes) = if table.rows.is_empty() {
            (fixes.findings(), fixes.caveats())
        } else {
            (table.lead(fixes), if table.is_filled() { table.notes(fixes) } else { Vec::new() })
        };
        Self {
            summary: in_page_words(&summary),
            titles: table.columns.iter().map(|column| table.title(*column)).collect(),
            shown: if table.is_filled() { table.shown_columns() } else { (0..table.columns.len()).collect() },
            rows,
            legend: table.legend(),
            notes: in_page_words(&notes.join(" ")),
        }
    }
}

impl RemedyCell {
    fn of(cell: &FixCell, fixes: &Fixes) -> Self {
        let edit = |change: &document::ValueChange| (change.path.clone(), change.value.clone());
        Self {
            result: cell.result.name().to_owned(),
            mark: cell.result.mark().to_owned(),
            is_new: cell.is_new,
            text: in_page_words(&cell.text(fixes)),
            edits: cell.changes.as_ref().map(|changes| changes.iter().map(edit).collect()),
        }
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
            name: fix.name.clone(),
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
