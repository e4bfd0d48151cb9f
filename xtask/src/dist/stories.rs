//! The built-in scenarios as a JavaScript module.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};
use toml::{Table, Value};

/// Returns a module that exports `stories`: the name, title, about, takeaway and document of each
/// scenario in the folder, sorted by name.
pub(super) fn module(folder: &Path) -> Result<String> {
    let files =
        crate::folder::entries(folder).with_context(|| format!("cannot read {}", folder.display()))?;
    let mut out = "// The built-in scenarios.\nexport const stories = [\n".to_owned();
    for file in files {
        let name = file.file_stem().unwrap_or_default().to_string_lossy();
        let text = fs::read_to_string(&file)?;
        out += &entry(&name, &text).with_context(|| format!("in {}", file.display()))?;
    }
    Ok(out + "];\n")
}

fn entry(name: &str, text: &str) -> Result<String> {
    let document: Table = text.parse()?;
    let of = |key: &str| document.get(key).and_then(Value::as_str).unwrap_or_default();
    let [title, about, takeaway] = ["title", "about", "takeaway"].map(|key| js_string(of(key)));
    let (name, text) = (js_string(name), js_string(text));
    Ok(format!(
        "  {{ name: {name}, title: {title}, about: {about}, takeaway: {takeaway}, document: {text} }},\n"
    ))
}

/// Returns a text as a JavaScript string literal.
pub(super) fn js_string(text: &str) -> String {
    let mut out = String::from("'");
    for c in text.chars() {
        match c {
            '\'' | '\\' => out.extend(['\\', c]),
            '\n' => out += "\\n",
            '\r' => out += "\\r",
            _ => out.push(c),
        }
    }
    out.push('\'');
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_story_is_an_object_with_its_text() {
        let text = "title = \"It's\"\ntakeaway = \"a \\\\ b\"\n";
        let wanted = r#"  { name: 'a-b', title: 'It\'s', about: '', takeaway: 'a \\ b', document: 'title = "It\'s"\ntakeaway = "a \\\\ b"\n' },"#;
        assert_eq!(entry("a-b", text).unwrap(), format!("{wanted}\n"));
    }
}
