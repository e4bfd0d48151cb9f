//! Replaces the hints of unknown keys and kinds where the whole document tells what was meant.

use super::products::Catalogue;
use super::settings::Place;
use super::{guesses, kinds, tables};
use crate::model::Scenario;
use format::base::{Defect, Finding, Location, Segment, nearest, plain};
use format::read::completions;
use format::syntax::value::Value;

/// Maximum number of findings to improve, and of nested keys to compare for each of them.
const COMPARED_MAX: usize = 12;
/// Maximum length of a path that is compared.
const PATH_MAX: usize = 200;

/// Improves the hints of the problems that the reader found in `root`.
pub(crate) fn with_better_hints(root: &Value, mut findings: Vec<Finding>) -> Vec<Finding> {
    let catalogue = Catalogue::read();
    for finding in findings.iter_mut().take(COMPARED_MAX) {
        if let Some(hint) = better_hint(&catalogue, root, finding) {
            finding.hint = Some(hint);
        }
    }
    findings
}

/// Returns the hint for a path of `--set` that leads nowhere, if it ends with a product's name for a setting.
pub(crate) fn path_hint(root: &Value, path: &str) -> Option<String> {
    if path.len() > PATH_MAX || path.contains("..") {
        return None;
    }
    Place { root, location: &Location::root() }.product_hint(&Catalogue::read(), &[path.to_owned()])
}

fn better_hint(catalogue: &Catalogue, root: &Value, finding: &Finding) -> Option<String> {
    let location = &finding.location;
    let place = Place { root, location };
    let value = root.at(location)?;
    let keys: Vec<&str> = location
        .0
        .iter()
        .filter_map(|step| if let Segment::Key(key) = step { Some(key.as_str()) } else { None })
        .collect();
    if let Some(hint) = guesses::line_to_write(&place, &keys, value, finding.defect) {
        return Some(hint);
    }
    if finding.defect == Defect::UnknownKey {
        return key_hint(catalogue, &place, &keys, value);
    }
    let of_products = match (keys.as_slice(), value) {
        (["lock", "kind"], Value::String(word)) => kinds::lock_kind(catalogue, word),
        (["worker", "client"], Value::String(word)) => kinds::client(catalogue, word, place.lock_kind()),
        ([section, "kind"], Value::String(word)) => kinds::other_kind(catalogue, section, word),
        // A dotted name can begin with a valid key, as `heartbeat.interval.ms` does.
        (["lock", _] | ["worker", _], Value::Table(_)) if finding.defect == Defect::WrongType => {
            place.product_hint(catalogue, &dotted_names(&keys, value))
        }
        _ => None,
    };
    of_products.or_else(|| tables::example(&keys, finding.defect))
}

fn key_hint(catalogue: &Catalogue, place: &Place<'_>, keys: &[&str], value: &Value) -> Option<String> {
    let key = keys.last()?;
    let table = Location(place.location.0.split_last()?.1.to_vec());
    let known = completions::<Scenario>(place.root, table).keys;
    let is_about_locks = place.is_about_locks();
    let is_respelled = known.iter().any(|known| plain(known) == plain(key));
    let is_near = nearest(key, known.iter().copied()).is_some();
    if value.as_table().is_none() && (is_respelled || is_near && !is_about_locks) {
        return None;
    }
    let is_typo = known.iter().any(|known| strsim::osa_distance(&plain(known), &plain(key)) <= 1);
    place
        .product_hint(catalogue, &dotted_names(keys, value))
        // The setting itself can have a table as its value.
        .or_else(|| place.product_hint(catalogue, &[(*key).to_owned()]))
        .or_else(|| place.table_hint(key).filter(|_| is_about_locks && !is_typo))
}

/// Returns the dotted paths of the values in `value`, which is at `keys`.
fn dotted_names(keys: &[&str], value: &Value) -> Vec<String> {
    fn collect(path: String, value: &Value, names: &mut Vec<String>) {
        if names.len() == COMPARED_MAX || path.len() > PATH_MAX {
            return;
        }
        match value.as_table().filter(|table| !table.is_empty()) {
            Some(table) => {
                table.iter().for_each(|(key, value)| collect(format!("{path}.{key}"), value, names))
            }
            None => names.push(path),
        }
    }
    let mut names = Vec::new();
    collect(keys.join("."), value, &mut names);
    names
}
