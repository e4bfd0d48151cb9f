//! One table of locks against faults. All rows have the same job, stores, lease and faults.

mod cell;
mod fault;
mod row;
mod setup;

use document::model::Client;
use document::{Document, Problem, Problems};
use kernel::Span;

pub use self::cell::{Cell, CellSearch};
pub use self::fault::LockFault;
pub(crate) use self::fault::{Form, RESTART};
pub use self::row::LockRow;
pub(crate) use self::row::{DOWN_AFTER, LAG, Token};
pub use self::setup::LockSetup;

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
#[non_exhaustive]
pub struct LockTable {
    pub setup: LockSetup,
    pub rows: Vec<LockRow>,
}

impl LockTable {
    /// The rows unless the user names others.
    pub const LOCKS: [&str; 7] =
        ["redis-replicated", "redlock", "etcd", "zookeeper", "postgres-row", "kubernetes", "none"];

    /// Sets up a row for each of `locks`, which are [presets](crate::presets). `fence` turns the fence of the stores
    /// on or off; with `None`, they stay as in the document. Runs no simulation.
    ///
    /// # Errors
    /// If the document is invalid or has no job, or if a name is unknown or occurs twice.
    pub fn new(document: &Document, locks: &[&str], fence: Option<bool>) -> Result<Self, Problems> {
        let mut presets = Vec::new();
        for (nth, name) in locks.iter().enumerate() {
            let preset = crate::preset(name).map_err(|_| {
                refusal(format!("unknown lock `{name}`"), document::hint(name, crate::presets()))
            })?;
            if locks[..nth].contains(name) {
                return Err(refusal(format!("`{name}` occurs twice"), None));
            }
            presets.push((preset.scenario()?, preset));
        }
        if presets.is_empty() {
            return Err(refusal("expected at least one lock".to_owned(), None));
        }
        let mut setup = LockSetup::of(document, fence)?;
        setup.fit_lease(presets.iter().map(|(scenario, _)| scenario));
        let (mut silence, mut renewals) = (setup.lease, Span::ZERO);
        for (scenario, preset) in &mut presets {
            row::configure(preset, scenario, setup.lease)?;
            if let Ok(scenario) = preset.scenario() {
                let client = Client::of(&scenario, &scenario.worker[0]);
                silence = silence.max(row::longest_takeover(&client));
                renewals = renewals.max(client.renew.max_duration.unwrap_or_default().0);
            }
        }
        setup.fit_times(silence, renewals);
        let rows = locks
            .iter()
            .zip(presets)
            .map(|(name, (first, preset))| LockRow::new(name, &first, preset, &setup));
        Ok(Self { rows: rows.collect::<Result<_, _>>()?, setup })
    }

    /// Returns the searches of all cells, row by row.
    pub fn searches(&self) -> Vec<CellSearch> {
        self.rows.iter().flat_map(|row| LockFault::ALL.map(|fault| row.search(fault))).collect()
    }

    /// Finishes these searches one after the other, and returns their results.
    pub fn cells(&self) -> Vec<Option<Cell>> {
        let finish = |mut search: CellSearch| {
            search.advance(u64::MAX);
            search.result()
        };
        self.searches().into_iter().map(finish).collect()
    }
}

fn refusal(message: String, hint: Option<String>) -> Problems {
    Problem { path: "locks".to_owned(), line: None, message, hint }.into()
}
