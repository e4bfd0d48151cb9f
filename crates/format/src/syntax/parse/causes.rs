//! Finds the cause of a syntax error, where the parser would only describe its effect.

use crate::base::text::SMART_QUOTES;
use crate::base::{Problem, Problems};

/// Replaces the errors of a parser with the cause of the first one, if that is a known mistake.
pub(super) fn explained(text: &str, problems: Problems) -> Problems {
    let Some(number) = problems.0.iter().filter_map(|problem| problem.line).min() else { return problems };
    let line = text.lines().nth(number as usize - 1).unwrap_or_default();
    let Some((message, hint)) = cause(text, line) else { return problems };
    Problem { hint: Some(hint.to_owned()), ..Problem::of_line(number, message) }.into()
}

/// Returns a message and a hint.
fn cause(text: &str, line: &str) -> Option<(&'static str, &'static str)> {
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    let first = lines.find(|line| !line.starts_with(['#', '/', '*'])).unwrap_or_default();
    let is_json = first.starts_with('{');
    let unquoted = outside_strings(line);
    let code = unquoted.split('#').next().unwrap_or_default();
    let is_invisible =
        |c: char| (c.is_whitespace() && !c.is_ascii()) || matches!(c, '\u{200b}'..='\u{200f}' | '\u{feff}');
    Some(if line.contains('\0') {
        ("this is not text in UTF-8: the line has a zero byte", "save the file as UTF-8")
    } else if line.trim_start().starts_with("```") {
        ("this line is the fence of a Markdown code block", "remove it")
    } else if first == "---" || first.starts_with("%YAML") || is_yaml_entry(first) {
        ("this looks like YAML, which is not supported", "write TOML (`key = \"value\"`) or JSON")
    } else if code.contains(SMART_QUOTES) {
        ("smart quotes do not begin or end a string", "use straight quotes (\")")
    } else if code.contains(is_invisible) {
        ("this line has a non-breaking space or another invisible character", "use ordinary spaces")
    } else if is_json && (!text.trim_start().starts_with('{') || has_comment(&unquoted)) {
        ("JSON cannot contain comments", "remove them, or write TOML")
    } else if is_json {
        return None;
    } else if line.trim_end().contains('\r') {
        ("lines end with a carriage return only", "save the file with LF or CRLF line endings")
    } else if is_yaml_entry(line.trim()) {
        ("a colon follows the key, as in YAML", "write `=` between key and value")
    } else if has_comment(code) {
        ("TOML has no comments with slashes", "begin a comment with `#`")
    } else if code.trim_start().starts_with("$schema") {
        ("TOML needs quotes around this key", "write `\"$schema\"`")
    } else if code.contains(|c: char| c.is_alphabetic() && !c.is_ascii()) && !code.contains(['"', '\'']) {
        ("TOML needs quotes around keys and values with letters other than A to Z", "add the quotes")
    } else {
        return None;
    })
}

fn has_comment(code: &str) -> bool {
    code.split([' ', '\t', ',']).any(|word| ["#", "//", "/*"].iter().any(|start| word.starts_with(start)))
}

/// Returns true for a line such as `title: Billing`.
fn is_yaml_entry(line: &str) -> bool {
    let rest = line.trim_start_matches(|c: char| c.is_ascii_alphabetic() || matches!(c, '_' | '$'));
    rest.len() < line.len() && (rest == ":" || rest.starts_with(": "))
}

/// Returns a line without its complete strings.
fn outside_strings(line: &str) -> String {
    let (mut outside, mut open, mut is_escaped) = (String::new(), None, false);
    for c in line.chars() {
        outside.push(c);
        match open {
            Some((quote, start)) if c == quote && !is_escaped => {
                outside.truncate(start);
                open = None;
            }
            None if matches!(c, '"' | '\'') => open = Some((c, outside.len() - 1)),
            Some(_) | None => {}
        }
        is_escaped = c == '\\' && !is_escaped;
    }
    outside
}
