//! Phrases for processes and faults that were added, removed or renamed.

use document::fault_text::FaultDetails;
use document::model::{FaultKind, Scenario};
use document::{Document, Owner, Path, Value};

use crate::state::labels::fault_at;
use crate::ui::format::slider_length;

/// Returns the names of all owners of a kind. The only one of its kind has an empty name.
pub(super) fn names(document: &Document, owner: Owner) -> Vec<&str> {
    if !owner.is_named() {
        return vec![""];
    }
    let key = if owner == Owner::Fault { "id" } else { "name" };
    let items = document.at(owner.section()).and_then(Value::as_array).unwrap_or_default();
    items.iter().filter_map(|item| item.get(key)?.as_str()).collect()
}

/// Makes the renames of `after` in `before`, so that the references to a name do not count as changes. Returns their phrases.
pub(super) fn follow_renames(before: &mut Document, after: &Document) -> Vec<String> {
    let original = before.clone();
    let mut phrases = Vec::new();
    for owner in [Owner::Store, Owner::Worker, Owner::Sweeper, Owner::Fault] {
        let (old_names, new_names) = (names(&original, owner), names(after, owner));
        for (old, new) in old_names.iter().zip(&new_names) {
            if new_names.contains(old) || old_names.contains(new) {
                continue;
            }
            let rename =
                if owner == Owner::Fault { Document::rename_fault } else { Document::rename_process };
            let (mut renamed, table) = (before.clone(), Path::table(owner, new));
            if rename(&mut renamed, old, new).is_ok() && renamed.at(&table) == after.at(&table) {
                *before = renamed;
                phrases.push(format!("Renamed {} {old} to {new}", owner.section()));
            }
        }
    }
    phrases
}

pub(super) fn added(scenario: &Scenario, table: &Path) -> String {
    let Some(fault) = fault_at(scenario, table) else {
        return format!("Added {} {}", table.owner().section(), table.name());
    };
    let words = fault.kind().text();
    let article = if fault.kind() == FaultKind::LostWrites { "" } else { "a " };
    let noun = match words.noun.strip_prefix("{on's} ") {
        Some(noun) => format!("{noun} of {{on}}"),
        None => words.noun.trim_start_matches("the ").to_owned(),
    };
    let size = if words.label.contains("{detail}") { " ({detail})" } else { "" };
    let length = fault.span().map(|span| format!(", {}", slider_length(span.0))).unwrap_or_default();
    FaultDetails::of(fault).fill(&format!("Added {article}{noun}{size}{length}"))
}

pub(super) fn removed(scenario: &Scenario, table: &Path) -> String {
    match fault_at(scenario, table) {
        Some(fault) => format!("Removed {}", FaultDetails::of(fault).fill(fault.kind().text().noun)),
        None => format!("Removed {} {}", table.owner().section(), table.name()),
    }
}
