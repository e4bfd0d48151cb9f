//! Writes the tables of client libraries from the products' files.

use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use document::product::Preset;
use document::{Table, Value};

pub(crate) const QUESTIONS: [&str; 5] =
    ["renews", "reports_loss", "checks_owner", "releases_on_sigterm", "passes_token"];

/// Returns the file of a preset, with the settings of the one that it extends.
pub(crate) fn file(library: Preset) -> Value {
    let path = format!("../crates/document/products/{}.toml", library.name());
    let mut file: Table =
        fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap().parse().unwrap();
    let extended =
        file.get("extends").and_then(Value::as_str).map(|name| self::file(Preset::named(name).unwrap()));
    if let Some(settings) =
        extended.as_ref().and_then(|other| other.get("setting")).filter(|_| file.get("setting").is_none())
    {
        file.insert("setting", settings.clone());
    }
    Value::Table(file)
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

/// Returns a table with a row for each preset for which `cells` returns one.
fn table(headings: &str, cells: impl Fn(Preset, &Value) -> Vec<String>) -> String {
    let mut out = format!("| `client` | {headings} |\n|---|{}\n", "---|".repeat(headings.split('|').count()));
    for library in Preset::all() {
        let cells = cells(library, &file(library));
        if cells.iter().any(|cell| !cell.is_empty()) {
            let _ = writeln!(out, "| `{}` | {} |", library.name(), cells.join(" | "));
        }
    }
    out
}

pub(crate) fn presets() -> String {
    table("lock services | behavior | defaults of `lock`", |library, file| {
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

pub(crate) fn evidence() -> String {
    table("versions | measured | not modelled", |library, file| {
        let measured = file.get("measured").map_or_else(
            || "no".to_owned(),
            |runs| {
                format!("{}{}, in `{}`", text(runs, "version"), services_of(runs), text(runs, "recording"))
            },
        );
        let omissions = list(file, "not_modelled").iter().map(|entry| {
            let bold = if entry.get("can_do_damage").is_some() { "**" } else { "" };
            format!("{bold}{}{bold}{}", text(entry, "text"), services_of(entry))
        });
        vec![library.product().version.to_owned(), measured, omissions.collect::<Vec<_>>().join("; ")]
    })
}

pub(crate) fn settings() -> String {
    table("key in a document, and the setting in the product", |_, file| {
        let mut lines: Vec<String> = Vec::new();
        for setting in list(file, "setting") {
            let template = entries(setting.get("write")).next().and_then(|(_, template)| template.as_str());
            let line = template.map(|template| format!("`{}`: `{}`", text(setting, "key"), template.trim()));
            lines.extend(line.filter(|line| !lines.contains(line)));
        }
        vec![lines.join("<br>")]
    })
}
