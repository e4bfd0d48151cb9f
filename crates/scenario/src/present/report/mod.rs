//! Reports of a run: JSON, Markdown, a sequence diagram, and plain text for a terminal.

pub mod code;
pub mod compare;
mod json;
mod load;
mod markdown;
mod mermaid;
mod summary;
mod table;

use document::model::Reads;
use document::text::seconds;
use judge::facts::{Write, WriteKind};
use kernel::SimTime;

pub use self::json::{assessment_json, json, json_text};
pub use self::load::{Load, load};
pub use self::markdown::markdown;
pub use self::mermaid::mermaid;
pub use self::summary::{summary, summary_for_terminal};
pub use self::table::{Columns, table};
use crate::present::listing::Assumption;
use crate::present::run::Run;

/// Returns the lines of the headline, and the likely mistake in the document.
fn verdict_lines(run: &Run) -> impl Iterator<Item = String> {
    run.headline.lines().map(str::to_owned).chain(doubts(run))
}

/// Returns the assumptions of a good result, or the likely mistake and the model's own choice behind a bad one.
fn doubts(run: &Run) -> impl Iterator<Item = String> {
    let assumptions = run.assumptions.iter().map(Assumption::text).chain(run.conditions());
    assumptions.chain(crate::present::why::flaw(run)).chain(choice_of_replica(run)).chain(read_index(run))
}

/// Offers ReadIndex if a deposed leader has read without it.
fn read_index(run: &Run) -> Option<String> {
    let asks_nobody = run.scenario.lock.confirmation().is_some_and(|reads| reads != Reads::ReadIndex);
    let text = "To let the leader ask a majority whether it still leads, add --set lock.reads=read-index";
    (asks_nobody && run.assessor().read_of_deposed_leader().is_some()).then(|| text.to_owned())
}

/// Names the difference from a real failover if a grant that had reached a replica was lost in a promotion.
fn choice_of_replica(run: &Run) -> Option<String> {
    let replicas = run.scenario.lock.replicas()?;
    let has_choice = run.scenario.lock.nodes().len() > 2 && run.facts.leader_terms.len() > 1;
    let promoter = run.scenario.lock.kind().phrases.promoter;
    let text = format!(
        "The model promotes the first replica in the list, but {promoter} prefers the one with the most data."
    );
    (has_choice && replicas.wait > 0 && run.verdict.lost_acks > 0).then_some(text)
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
