//! `fencepost stories`: lists the built-in scenarios.

use std::fmt::Write as _;

use anyhow::Result;
use document::Document;
use serde_json::{Value, json};

use crate::CommandOutcome;
use crate::args::{ListFormat, StoriesArgs};
use crate::output::{print, write_output};
use crate::scenarios::problems_error;
use crate::wrap::{USUAL_COLUMNS, item, paragraph, terminal_columns};

pub(crate) fn stories(args: StoriesArgs) -> Result<CommandOutcome> {
    let mut stories = Vec::new();
    for story in scenario::stories() {
        let document =
            Document::parse(story.text).map_err(|problems| problems_error(story.name, &problems))?;
        stories.push((story.name, document));
    }
    match ListFormat::chosen(args.format, args.all) {
        ListFormat::Summary => print(&names(&stories, terminal_columns().unwrap_or(USUAL_COLUMNS)))?,
        ListFormat::Table => print(&table(&stories))?,
        ListFormat::Json => {
            let list: Value = stories.iter().map(|(name, document)| entry(name, document)).collect();
            write_output(format!("{list:#}\n").as_bytes(), None)?;
        }
    }
    Ok(CommandOutcome::Done)
}

/// Returns the names in as many columns as fit, or as running text if those would not fit on a screen.
fn names(stories: &[(&str, Document)], room: usize) -> String {
    const GAP: usize = 2;
    const ROWS_MAX: usize = 20;
    let width = stories.iter().map(|(name, _)| name.len()).max().unwrap_or(0) + GAP;
    let rows = stories.len().div_ceil(((room + GAP) / width).max(1));
    let usage = paragraph("Use `fencepost run NAME`. --all shows titles and variants.");
    if rows > ROWS_MAX {
        let names: Vec<&str> = stories.iter().map(|(name, _)| *name).collect();
        return paragraph(&names.join(" ")) + &usage;
    }
    let mut out = String::new();
    for row in 0..rows {
        let names = stories.iter().skip(row).step_by(rows).map(|(name, _)| format!("{name:width$}"));
        let _ = writeln!(out, "{}", names.collect::<String>().trim_end());
    }
    out + &usage
}

fn table(stories: &[(&str, Document)]) -> String {
    let width = |names: &mut dyn Iterator<Item = usize>| names.max().unwrap_or(0);
    let name_width = width(&mut stories.iter().map(|(name, _)| name.chars().count()));
    let mut out = String::new();
    for (name, document) in stories {
        let title = document.get("title").unwrap_or_default();
        out += &item(&format!("{name:name_width$}  "), &title);
        let variants = document.variants();
        let variant_width = width(&mut variants.iter().map(|(variant, _)| variant.chars().count()));
        for (variant, about) in variants {
            let lines = item(&format!("  --variant {variant:variant_width$}  "), &about);
            let _ = writeln!(out, "{}", lines.trim_end());
        }
    }
    out
}

fn entry(name: &str, document: &Document) -> Value {
    let text = |key: &str| document.get(key).unwrap_or_default();
    let variants: Value = document
        .variants()
        .into_iter()
        .map(|(name, about)| json!({ "name": name, "about": about }))
        .collect();
    json!({
        "name": name,
        "title": text("title"),
        "about": text("about"),
        "takeaway": text("takeaway"),
        "variants": variants,
    })
}
