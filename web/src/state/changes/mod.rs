//! Describes the difference between two documents in short phrases, with the [labels](super::labels) of Setup.

mod members;
mod steps;
#[cfg(test)]
mod tests;
mod values;

use document::model::Scenario;
use document::text::join_words;
use document::{Document, Owner, Path, Value};
use scenario::listing::{Program, programs};

use crate::state::labels::owner_label;

/// An edit comes before those that can follow from it: a worker takes its faults along, and a fault continues the run.
const OWNERS: [Owner; 8] = [
    Owner::Lock,
    Owner::Store,
    Owner::Worker,
    Owner::Sweeper,
    Owner::Fault,
    Owner::Host,
    Owner::Network,
    Owner::Scenario,
];

/// Returns a phrase for each difference, such as "Added a pause of A, 8 s" or "Lock service: lease 10 s → 30 s".
/// The same change to several workers is one phrase. Invalid documents have none.
pub(crate) fn change_phrases(before: &Document, after: &Document) -> Vec<String> {
    let mut before = before.clone();
    let mut phrases = members::follow_renames(&mut before, after);
    let (Some(old), Some(new)) = (Version::of(&before), Version::of(after)) else { return Vec::new() };
    for owner in OWNERS {
        if owner == Owner::Scenario || before.at(owner.section()) != after.at(owner.section()) {
            phrases.extend(phrases_of(owner, &old, &new));
        }
    }
    if phrases.is_empty() && before != *after {
        phrases.push(values::other_change(&before, after));
    }
    phrases
}

/// Returns the first phrases as one line, with the number of the others.
pub(crate) fn change_summary(before: &Document, after: &Document) -> String {
    match change_phrases(before, after).as_slice() {
        [] if before == after => "No value changed".to_owned(),
        [] => "Edited the document".to_owned(),
        [first, _, others @ ..] if !others.is_empty() => {
            format!("{first}, and {} more changes", others.len() + 1)
        }
        few => few.join(". "),
    }
}

/// One of the two documents.
struct Version<'a> {
    document: &'a Document,
    scenario: Scenario,
    programs: Vec<Program>,
}

impl<'a> Version<'a> {
    fn of(document: &'a Document) -> Option<Self> {
        let scenario = document.scenario().ok()?;
        Some(Self { document, programs: programs(document, &scenario), scenario })
    }

    /// Returns the value that the document states, or that a worker inherits.
    fn value(&self, path: &Path) -> Option<&'a Value> {
        if path.owner() == Owner::Worker {
            self.document.at(&self.document.stated_at(path.name(), path.key())?)
        } else {
            self.document.at(path)
        }
    }

    /// Returns the listing of the worker to which a path belongs.
    fn program(&self, path: &Path) -> Option<&Program> {
        let worker = path.name_of(Owner::Worker)?;
        self.programs.iter().find(|program| program.workers.iter().any(|name| name == worker))
    }
}

/// A change, and the names of all that have it.
struct SharedChange<'a> {
    text: String,
    names: Vec<&'a str>,
}

fn phrases_of(owner: Owner, old: &Version<'_>, new: &Version<'_>) -> Vec<String> {
    let (old_names, new_names) = (members::names(old.document, owner), members::names(new.document, owner));
    let mut phrases = Vec::new();
    let mut kept = Vec::new();
    // A host exists without an entry, which only sets its clocks.
    let always_exists = owner == Owner::Host;
    for name in &new_names {
        if always_exists || old_names.contains(name) {
            kept.push(*name);
        } else {
            phrases.push(members::added(&new.scenario, &Path::table(owner, name)));
        }
    }
    for name in old_names.iter().filter(|name| !new_names.contains(name)) {
        if always_exists {
            kept.push(*name);
        } else {
            phrases.push(members::removed(&old.scenario, &Path::table(owner, name)));
        }
    }
    let mut changes: Vec<SharedChange<'_>> = Vec::new();
    for name in kept {
        for text in values::changes(old, new, &Path::table(owner, name)) {
            match changes.iter_mut().find(|known| owner == Owner::Worker && known.text == text) {
                Some(known) if known.names.contains(&name) => {}
                Some(known) => known.names.push(name),
                None => changes.push(SharedChange { text, names: vec![name] }),
            }
        }
    }
    for SharedChange { text, names } in changes {
        let subject = match names[..] {
            [name] => owner_label(&old.scenario, &Path::table(owner, name)),
            _ if names == new_names => "Each worker".to_owned(),
            _ => format!("Each of {}", join_words(&names, "and")),
        };
        phrases.push(format!("{subject}: {text}"));
    }
    phrases
}
