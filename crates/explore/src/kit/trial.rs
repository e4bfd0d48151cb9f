//! Changes the document of a search.

use document::model::Scenario;
use document::{Document, Dur, EditError, Owner, Path, Problem, Value, ValueChange, skip_invalid};
use kernel::Span;

pub(crate) fn change(path: &Path, value: Span) -> ValueChange {
    ValueChange::new(path.clone(), &Dur(value).to_string())
}

/// Appends a table of texts to a list.
pub(crate) fn add(document: &mut Document, list: &str, keys: &[(&str, &str)]) -> Result<(), Problem> {
    let keys = keys.iter().map(|(key, text)| ((*key).to_owned(), Value::String((*text).to_owned())));
    document.add(list, Value::Table(keys.collect()))
}

pub(crate) fn changed(document: &Document, changes: &[ValueChange]) -> Option<Document> {
    skip_invalid(document.edited(changes))
}

/// Returns a document with remedies that were made for another run; `None` if they edit a fault that only that run has.
pub(crate) fn remedied(document: &Document, changes: &[ValueChange]) -> Option<Document> {
    let is_missing = |path: Path| path.owner() == Owner::Fault && !document.has_owner(&path);
    if changes.iter().map(ValueChange::target).any(is_missing) { None } else { changed(document, changes) }
}

pub(crate) fn scenario_of(document: Option<Document>) -> Option<Scenario> {
    document?.scenario().ok()
}

/// Returns the scenario of a changed document.
pub(crate) fn scenario_with(document: &Document, changes: &[ValueChange]) -> Option<Scenario> {
    skip_invalid(document.scenario_with(changes))
}

pub(crate) fn with_time(document: &Document, path: &Path, time: Span) -> Result<Document, EditError> {
    document.edited(&[change(path, time)])
}
