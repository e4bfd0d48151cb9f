//! One table of locks against faults. The rows of presets have the same job, stores, lease and faults. The user's own
//! row is the document as it is.

mod cell;
mod column;
mod damage;
mod fault;
mod found;
mod job;
mod own;
mod report;
mod row;
mod search;
mod setup;

use document::model::Client;
use document::{Document, Problem, Problems};
use kernel::Span;

pub use self::cell::Cell;
pub(crate) use self::damage::OwnLock;
pub use self::fault::LockFault;
pub(crate) use self::job::Adjustment;
pub use self::report::LockReport;
pub(crate) use self::report::Standing;
pub(crate) use self::row::{DOWN_AFTER, Token};
pub use self::row::{LockRow, Obstacle};
pub use self::search::CellSearch;
pub use self::setup::LockSetup;
use crate::kit::catalogue::Lengths;

/// The rows of a table and their common setup. Each cell has a search of its own.
///
/// ```
/// use document::Document;
/// use explore::{LockFault, LockTable};
///
/// let document = Document::parse(scenario::story("billing").ok_or("no such story")?.text)?;
/// let table = LockTable::new(&document, &["etcd", "redlock"], Some(false))?;
/// let mut search = table.rows[0].search(LockFault::Pause);
/// while !search.advance(10) {}
/// assert_eq!(search.result().ok_or("no result")?.data, scenario::Data::Damaged);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, PartialEq, Debug)]
pub struct LockTable {
    pub setup: LockSetup,
    pub rows: Vec<LockRow>,
}

impl LockTable {
    /// The presets among [`LockTable::ROWS`].
    pub const LOCKS: [&str; 7] =
        ["redis-replicated", "redlock", "etcd", "zookeeper", "postgres-row", "kubernetes", "none"];

    /// Name of the row with the document's own lock and client.
    pub const OWN: &str = "own";

    /// The rows unless the user names others.
    pub const ROWS: &[&str] = &[
        "redis-replicated",
        "redlock",
        "etcd",
        "zookeeper",
        "postgres-row",
        "kubernetes",
        "none",
        Self::OWN,
    ];

    /// Sets up a row for each of `locks`, which are [presets](crate::presets) or [`LockTable::OWN`]. `fence` turns the
    /// fence of the stores on or off; with `None`, they stay as in the document. Runs no simulation.
    ///
    /// # Errors
    /// If the document is invalid or has no job, or if a name is unknown or occurs twice.
    pub fn new(document: &Document, locks: &[&str], fence: Option<bool>) -> Result<Self, Problems> {
        if locks.is_empty() {
            return Err(refusal("expected at least one lock".to_owned(), None));
        }
        let mut presets = Vec::new();
        for (nth, name) in locks.iter().enumerate() {
            if locks[..nth].contains(name) {
                return Err(refusal(format!("`{name}` occurs twice"), None));
            }
            if *name != Self::OWN {
                let hint = || {
                    document::hint(name, crate::questions::presets::presets().into_iter().chain([Self::OWN]))
                };
                let preset = crate::questions::presets::preset(name)
                    .map_err(|_| refusal(format!("unknown lock `{name}`"), hint()))?;
                presets.push((*name, preset.scenario()?, preset));
            }
        }
        let mut setup = LockSetup::of(document, fence)?;
        setup.fit_lease(setup::common_leases(presets.iter().map(|(_, scenario, _)| scenario)));
        let (mut takeover, mut renewals) = (setup.lease, Span::ZERO);
        for (_, scenario, preset) in &mut presets {
            row::configure(preset, scenario, setup.lease)?;
            if let Ok(scenario) = preset.scenario() {
                let client = Client::of(&scenario, &scenario.worker[0]);
                if client.ttl > Span::ZERO {
                    takeover = takeover.max(Lengths::of(&scenario).takeover);
                }
                renewals = renewals.max(client.renew.max_duration.unwrap_or_default().0);
            }
        }
        setup.fit_times(takeover, renewals);
        let mut rows = Vec::new();
        for (name, scenario, preset) in presets {
            rows.push(LockRow::of_preset(name, &scenario, preset, &setup)?);
        }
        // No lock changes what a retry does, so one row stands for all.
        let does_job =
            |row: &&mut LockRow| row.problem.is_none() && row.token != Token::Missing && !row.has_no_lock();
        if let Some(row) = rows.iter_mut().find(does_job) {
            row.with_retries = row.retrying_like(document);
        }
        if let Some(place) = locks.iter().position(|name| *name == Self::OWN) {
            let row = own::row(document, &setup, fence)?;
            if rows.is_empty() {
                setup.describe_only(&row);
            }
            rows.insert(place, row);
        }
        Ok(Self { setup, rows })
    }

    /// Returns the searches for [`LockFault::COLUMNS`], row by row.
    pub fn column_searches(&self) -> Vec<CellSearch> {
        self.rows.iter().flat_map(|row| LockFault::COLUMNS.iter().map(|fault| row.search(*fault))).collect()
    }

    /// Finishes [`LockTable::column_searches`] one after the other, and returns their results.
    pub fn column_cells(&self) -> Vec<Option<Cell>> {
        finish(self.column_searches())
    }

    /// Returns the table with the results of [`LockTable::column_searches`].
    pub fn report<'a>(&'a self, cells: &'a [Option<Cell>]) -> LockReport<'a> {
        LockReport { table: self, cells }
    }
}

fn finish(searches: Vec<CellSearch>) -> Vec<Option<Cell>> {
    let result = |mut search: CellSearch| {
        search.advance(u64::MAX);
        search.result()
    };
    searches.into_iter().map(result).collect()
}

fn refusal(message: String, hint: Option<String>) -> Problems {
    Problem { path: "locks".to_owned(), line: None, message, hint }.into()
}
