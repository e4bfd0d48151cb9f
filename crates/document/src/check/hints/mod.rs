//! Hints that need the whole document, or the names that products use.

mod findings;
mod guesses;
mod kinds;
mod products;
mod settings;
mod stand_in;
mod tables;

pub(crate) use self::findings::{path_hint, with_better_hints};
pub use self::stand_in::StandIn;

/// Appends a note to a hint, unless the note is empty.
fn with_note(hint: String, note: &str) -> String {
    if note.is_empty() { hint } else { format!("{hint}: {note}") }
}
