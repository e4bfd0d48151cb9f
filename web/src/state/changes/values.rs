//! Phrases for the changed values of the lock service, a process or a fault.

use document::text::{drift, offset};
use document::{Document, Dur, FaultKey, HostKey, Key as _, Owner, Path, SignedDur, Value, WorkerKey};

use super::{Version, steps};
use crate::state::labels::{choice_label, client_at, has_parts, label, plain_label, setting_at};
use crate::ui::format::slider_length;

/// Keys of the root that only describe the scenario. Other edits change them in passing.
const ANNOTATIONS: [&str; 9] =
    ["about", "takeaway", "expect", "step", "variant", "assumed", "focus", "spelling", "recording"];

/// Keys that decide what the other keys of their table mean.
const LEADING: [&str; 2] = ["kind", "client"];

/// Returns the changes within an owner's table, without the name of that owner.
pub(super) fn changes(old: &Version<'_>, new: &Version<'_>, table: &Path) -> Vec<String> {
    let kind = table.join("kind");
    let has_new_kind = old.value(&kind) != new.value(&kind);
    let mut phrases = Vec::new();
    let mut described: Vec<Path> = Vec::new();
    for key in LEADING.iter().chain(table.owner().keys()) {
        let path = table.join(key);
        let (before, after) = (old.value(&path), new.value(&path));
        let is_left_out = (table.owner() == Owner::Scenario && ANNOTATIONS.contains(key))
            || path.is(HostKey::NAME)
            || path.is(WorkerKey::PROGRAM)
            || path.is(WorkerKey::SHUTDOWN);
        let went_with_kind = has_new_kind && after.is_none();
        if before == after
            || is_left_out
            || went_with_kind
            || described.iter().any(|outer| outer.includes(&path))
        {
            continue;
        }
        let are_tables = matches!((before, after), (Some(Value::Table(_)), Some(Value::Table(_))));
        let is_group =
            path.is(WorkerKey::RENEW) || path.is(WorkerKey::RESTART) || (are_tables && has_parts(&path));
        match of_setting(old, new, &path).or_else(|| of_behaviour(old, new, &path)) {
            Some(phrase) => phrases.push(phrase),
            None if is_group => continue,
            None if states_default(old, new, &path) => {}
            None => phrases.push(of_value(old, new, &path)),
        }
        described.push(path);
    }
    if let (Some(old), Some(new)) = (old.program(table), new.program(table)) {
        phrases.extend(steps::changes(&old.lines, &new.lines));
    }
    phrases
}

/// Describes a difference that has no other phrase.
pub(super) fn other_change(before: &Document, after: &Document) -> String {
    match ANNOTATIONS.iter().find(|key| before.at(key) != after.at(key)) {
        Some(key) => format!("Changed the {}", plain_label(&Path::parse(key))),
        None => "Edited the document".to_owned(),
    }
}

/// Returns true if a key that can have a duration has a word such as "never".
fn has_word(version: &Version<'_>, path: &Path) -> bool {
    version.value(path).and_then(Value::as_str).is_some_and(|text| text.parse::<Dur>().is_err())
}

/// Returns true if a new key has the duration that applied before. A slider of Tune writes all settings in this way.
fn states_default(old: &Version<'_>, new: &Version<'_>, path: &Path) -> bool {
    let key = Path::new(path.owner(), "", path.key());
    let duration = |version: &Version<'_>| client_at(&version.scenario, path)?.duration(&key);
    let is_same = duration(new).is_some_and(|now| duration(old) == Some(now));
    is_same && old.value(path).is_none() && !has_word(new, path)
}

/// Uses the product's setting, whose value is also known where the document leaves it to a default.
fn of_setting(old: &Version<'_>, new: &Version<'_>, path: &Path) -> Option<String> {
    let known = |version: &Version<'_>| {
        if has_word(version, path) { None } else { setting_at(&version.scenario, path) }
    };
    let (before, after) = (known(old)?, known(new)?);
    let is_factor = after.setting.is_derived() && after.setting.role.is_none();
    if is_factor || before.value == after.value {
        return None;
    }
    Some(format!("{} {} → {}", after.setting.name, slider_length(before.value), slider_length(after.value)))
}

/// Uses the sentence that the listing has for a key of a worker, if that sentence shows the change.
fn of_behaviour(old: &Version<'_>, new: &Version<'_>, path: &Path) -> Option<String> {
    // The listing has one switch for both keys.
    let key = if path.is(WorkerKey::RENEW_ON_LOSS) { WorkerKey::RENEW_GIVE_UP.name() } else { path.key() };
    let sentence = |version: &Version<'_>| {
        let mut all = version.program(path)?.behaviour.iter();
        let own = all.find(|each| each.key == key && each.workers.iter().any(|name| name == path.name()))?;
        (own.choices.len() > 1).then(|| own.text())
    };
    sentence(new).filter(|now| sentence(old).as_ref() != Some(now))
}

fn of_value(old: &Version<'_>, new: &Version<'_>, path: &Path) -> String {
    let label = label(&new.scenario, path);
    let text = |value| value_text(new.document, path, value);
    match (old.value(path), new.value(path)) {
        (_, Some(Value::Boolean(false))) if path.is(FaultKey::ENABLED) => "switched off".to_owned(),
        _ if path.is(FaultKey::ENABLED) => "switched on".to_owned(),
        (_, None) if path.is(FaultKey::FOR) => "lasts until the end".to_owned(),
        (_, None) => format!("{label} back to the default"),
        (_, Some(Value::Array(items))) if items.iter().any(|item| item.as_table().is_some()) => {
            format!("other {label}")
        }
        (_, Some(now @ Value::Boolean(_))) | (None, Some(now @ Value::Table(_))) => {
            format!("{label} {}", text(now))
        }
        (None, Some(now)) => format!("{label} set to {}", text(now)),
        (Some(before), Some(now)) => format!("{label} {} → {}", text(before), text(now)),
    }
}

fn value_text(document: &Document, path: &Path, value: &Value) -> String {
    let mut parts = Vec::new();
    match value {
        Value::Boolean(is_on) => if *is_on { "on" } else { "off" }.to_owned(),
        Value::Integer(ppm) if path.is(FaultKey::PPM) || path.is(HostKey::DRIFT_PPM) => drift(*ppm as i32),
        Value::String(text) => string_text(document, path, text),
        Value::Array(items) => {
            for item in items {
                parts.push(value_text(document, path, item));
            }
            parts.join(", ")
        }
        Value::Table(table) if table.is_empty() => "on".to_owned(),
        Value::Table(table) => {
            for (key, value) in table.iter() {
                parts.push(format!(
                    "{} {}",
                    key.replace('_', " "),
                    value_text(document, &path.join(key), value)
                ));
            }
            format!("({})", parts.join(", "))
        }
        number => number.to_string(),
    }
}

fn string_text(document: &Document, path: &Path, text: &str) -> String {
    // Without a unit, it is a clock time or a name.
    let has_unit = text.ends_with(|letter: char| letter.is_ascii_alphabetic());
    if has_unit && let Ok(Dur(span)) = text.parse() {
        slider_length(span)
    } else if has_unit && let Ok(SignedDur(micros)) = text.parse() {
        offset(micros)
    } else if path.key() == "kind" || document.choices(path).contains(&text) {
        choice_label(text)
    } else {
        text.to_owned()
    }
}
