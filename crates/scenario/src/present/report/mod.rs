//! Reports of a run: JSON, Markdown, a sequence diagram, and plain text for a terminal.

pub mod code;
pub mod compare;
mod deprecated;
mod json;
mod load;
mod markdown;
mod mermaid;
mod summary;
mod table;

use kernel::SimTime;

use crate::judge::facts::{Write, WriteKind};
use crate::present::listing::Assumption;
use crate::present::run::Run;
use document::text::seconds;

pub use self::json::{assessment_json, json, json_text};
pub use self::load::{Load, load};
pub use self::markdown::markdown;
pub use self::mermaid::mermaid;
pub use self::summary::{summary, summary_for_terminal};
pub use self::table::{Columns, table};

/// Returns the lines of the headline, and the likely mistake in the document.
fn verdict_lines(run: &Run) -> impl Iterator<Item = String> {
    run.headline.lines().map(str::to_owned).chain(doubts(run))
}

/// Returns the assumptions of a good result, or the likely mistake behind a bad one.
fn doubts(run: &Run) -> impl Iterator<Item = String> {
    run.assumptions.iter().map(Assumption::text).chain(crate::present::why::flaw(run))
}

/// Formats an instant for a table column, always with three decimals: "19.050".
fn column(at: SimTime) -> String {
    if at == SimTime::NEVER { "never".to_owned() } else { seconds(at.as_micros() as i64, 3) }
}

/// Returns the writes of workers. Re-queues by sweepers are events and do not appear here.
pub fn writes(run: &Run) -> impl Iterator<Item = &Write> {
    run.facts.writes.iter().filter(|write| match write.kind {
        WriteKind::Raise | WriteKind::Item { .. } | WriteKind::Finish => true,
        WriteKind::Requeue => false,
    })
}
