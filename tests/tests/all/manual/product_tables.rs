//! Writes the tables of client libraries from the products' files.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use document::model::{Client, KINDS};
use document::product::{Preset, SecondAcquire};
use document::{Table, Value};
use fencepost_tests::documents::untitled;
use fencepost_tests::golden::joined_rows;

pub(crate) const QUESTIONS: [&str; 5] =
    ["renews", "reports_loss", "checks_owner", "releases_on_sigterm", "passes_token"];

fn read(name: &str) -> Value {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("../crates/document/products/{name}.toml"));
    Value::Table(fs::read_to_string(path).unwrap().parse().unwrap())
}

pub(crate) fn file(library: Preset) -> Value {
    read(library.name())
}

fn text<'v>(value: &'v Value, key: &str) -> &'v str {
    value.get(key).and_then(Value::as_str).unwrap_or_default()
}

fn list<'v>(value: &'v Value, key: &str) -> &'v [Value] {
    value.get(key).and_then(Value::as_array).unwrap_or_default()
}

fn entries(table: Option<&Value>) -> impl Iterator<Item = (&str, &Value)> {
    table.and_then(Value::as_table).into_iter().flat_map(Table::iter)
}

/// Returns " on `etcd`" for an entry that concerns only some services.
fn services_of(entry: &Value) -> String {
    let names: Vec<String> =
        list(entry, "on").iter().filter_map(Value::as_str).map(|name| format!("`{name}`")).collect();
    if names.is_empty() { String::new() } else { format!(" on {}", names.join(" and ")) }
}

/// Returns a table with a row for each preset. Presets with equal cells share one.
fn table(headings: &str, cells: impl Fn(Preset, &Value) -> Vec<String>) -> String {
    let mut out = format!("| `client` | {headings} |\n|---|{}\n", "---|".repeat(headings.split('|').count()));
    let rows = Preset::all().map(|library| (library.name(), cells(library, &file(library)).join(" | ")));
    for (names, cells) in joined_rows(rows) {
        let _ = writeln!(out, "| {names} | {cells} |");
    }
    out
}

pub(crate) fn presets() -> String {
    table("`lock.kind` | product | defaults of `lock`", |library, file| {
        let keys =
            |table| entries(table).map(|(key, value)| format!("`{key} = {value}`")).collect::<Vec<_>>();
        let mut defaults = keys(file.get("lock"));
        for (kind, special) in entries(file.get("on")) {
            defaults.extend(keys(special.get("lock")).iter().map(|key| format!("{key} on `{kind}`")));
        }
        vec![
            format!("`{}`", library.services().join("`, `")),
            text(file, "about").to_owned(),
            defaults.join(", "),
        ]
    })
}

/// Returns the rows that follow those of [`presets`]: for each kind of lock, the products that it stands in for.
pub(crate) fn stand_ins() -> String {
    let file = read("names");
    let mut names_by_kinds: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for product in list(&file, "product") {
        names_by_kinds.entry(text(product, "kinds")).or_default().extend(text(product, "names").split(' '));
    }
    let row = |(kinds, names): (&str, Vec<&str>)| {
        format!("| none | `{}` | {} | |\n", kinds.replace(' ', "`, `"), names.join(", "))
    };
    names_by_kinds.into_iter().map(row).collect()
}

/// Returns an answer of the table `behavior`, and its source.
pub(crate) fn answer<'v>(file: &'v Value, question: &str) -> Option<(&'v str, &'v str)> {
    let value = file.get("behavior")?.get(question)?;
    let Some((word, source)) = entries(Some(value)).next() else { return Some((value.as_str()?, "")) };
    Some((word, source.as_str()?))
}

pub(crate) fn behavior() -> String {
    table(
        "renews | reports a loss | checks the owner on release | releases on SIGTERM | passes a token",
        |_, file| {
            let cell = |question| {
                let mut text = answer(file, question).unwrap().0.replace('_', " ");
                for (kind, special) in entries(file.get("on")) {
                    text.extend(answer(special, question).map(|(word, _)| format!("; {word} on `{kind}`")));
                }
                text
            };
            QUESTIONS.map(cell).into()
        },
    )
}

/// Returns each kind of lock without a preset, and then each preset on each of its kinds.
pub(crate) fn kinds_and_presets() -> impl Iterator<Item = (&'static str, Option<Preset>)> {
    let presets =
        Preset::all().flat_map(|preset| preset.services().iter().map(move |kind| (*kind, Some(preset))));
    KINDS.iter().map(|kind| (kind.name, None)).chain(presets)
}

pub(crate) fn second_acquire() -> String {
    const WORKER: &str = "duration = '1m'\nworker = [{ name = 'A', program = [{ acquire = 'job' }] }]";
    let mut rows = [
        (SecondAcquire::Counts, "**counts**: each acquisition needs its own release"),
        (SecondAcquire::Returns, "**returns**: the first release frees the lock"),
        (SecondAcquire::Waits, "**waits** until the worker's own grant has ended"),
        (SecondAcquire::Fails, "**fails**: the worker stops, and releases the lock"),
    ]
    .map(|(answer, text)| (answer, text, [Vec::new(), Vec::new()]));
    for (kind, preset) in kinds_and_presets() {
        let client = Vec::from_iter(preset.map(|preset| ("worker.A.client", preset.name())));
        let scenario =
            untitled(&format!("lock = {{ kind = '{kind}' }}\n{WORKER}"), &client).scenario().unwrap();
        let answer = Client::of(&scenario, &scenario.worker[0]).second_acquire();
        let (.., columns) = rows.iter_mut().find(|row| row.0 == answer).unwrap();
        let names = &mut columns[usize::from(preset.is_some())];
        names.push(format!("`{}`", preset.map_or(kind, Preset::name)));
        names.dedup();
    }
    let rows = rows.map(|(_, text, [kinds, presets])| {
        format!("| {text} | {} | {} |\n", kinds.join(", "), presets.join(", "))
    });
    "| the second `acquire` | `lock.kind` without a preset | `client` |\n|---|---|---|\n".to_owned()
        + &rows.concat()
}

pub(crate) fn evidence() -> String {
    table("versions | not modelled", |library, file| {
        let mut versions = library.product().version.to_owned();
        if let Some(runs) = file.get("measured") {
            let _ = write!(
                versions,
                "; measured with {}{}, in `{}`",
                text(runs, "version"),
                services_of(runs),
                text(runs, "recording")
            );
        }
        let omissions = list(file, "not_modelled").iter().map(|entry| {
            let bold = if entry.get("can_do_damage").is_some() { "**" } else { "" };
            format!("{bold}{}{bold}{}", text(entry, "text"), services_of(entry))
        });
        vec![versions, omissions.collect::<Vec<_>>().join("; ")]
    })
}
