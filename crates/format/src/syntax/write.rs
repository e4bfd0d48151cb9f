//! Writes a document as TOML: one header per section, one line per key, and long lists with one
//! item per line.

use std::fmt::Write as _;

use crate::syntax::comments::comments;
use crate::syntax::value::{Table, Value, key};

/// Maximum width of a list on one line. Longer lists have one item per line.
const LINE_MAX: usize = 100;

/// Returns a whole document as TOML, after the comments of `old_text`.
pub fn whole(root: &Table, old_text: &str) -> String {
    let mut out = String::new();
    for place in comments(old_text) {
        let _ = writeln!(out, "{}", &old_text[place]);
    }
    entries(&mut out, root.iter().filter(|(_, value)| !is_section(value)));
    for (name, value) in root.iter().filter(|(_, value)| is_section(value)) {
        section(&mut out, &key(name), value);
    }
    out
}

/// Returns whether a top-level value gets headers of its own: a table, or a list of tables.
pub(crate) fn is_section(value: &Value) -> bool {
    value.as_table().is_some()
        || value
            .as_array()
            .is_some_and(|items| !items.is_empty() && items.iter().all(|item| item.as_table().is_some()))
}

pub fn section(out: &mut String, path: &str, value: &Value) {
    if let Some(table) = value.as_table() {
        if path == "variant" && !table.is_empty() && table.iter().all(|(_, value)| value.as_table().is_some())
        {
            for (name, variant) in table.iter() {
                section(out, &format!("{path}.{}", key(name)), variant);
            }
        } else {
            let _ = writeln!(out, "\n[{path}]");
            entries(out, table.iter());
        }
    }
    for item in value.as_array().into_iter().flatten().filter_map(Value::as_table) {
        let _ = writeln!(out, "\n[[{path}]]");
        entries(out, item.iter());
    }
}

fn entries<'v>(out: &mut String, entries: impl Iterator<Item = (&'v str, &'v Value)>) {
    for (name, value) in entries {
        let _ = write!(out, "{} = ", key(name));
        inline(out, value, 0);
        out.push('\n');
    }
}

/// Writes a value without headers. Lists that are too long for a line have one item per line.
pub fn inline(out: &mut String, value: &Value, depth: usize) {
    let line = value.to_string();
    if line.chars().count() + depth * 2 <= LINE_MAX {
        return out.push_str(&line);
    }
    if let Some(items) = value.as_array() {
        out.push_str("[\n");
        for item in items {
            out.push_str(&"  ".repeat(depth + 1));
            inline(out, item, depth + 1);
            out.push_str(",\n");
        }
        let _ = write!(out, "{}]", "  ".repeat(depth));
    } else if let Some(table) = value.as_table() {
        out.push_str("{ ");
        for (i, (name, value)) in table.iter().enumerate() {
            let comma = if i == 0 { "" } else { ", " };
            let _ = write!(out, "{comma}{} = ", key(name));
            inline(out, value, depth);
        }
        out.push_str(" }");
    } else {
        out.push_str(&line);
    }
}
