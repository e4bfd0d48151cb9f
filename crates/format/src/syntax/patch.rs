//! Writes changes into the original text of a document, so that its comments and layout remain.

use std::ops::Range;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

use crate::base::{Path, WorkerKey};
use crate::syntax::comments::{Rewritten, comments, rewritten};
use crate::syntax::value::{Table, Value, key, name_of};
use crate::syntax::write::{inline, is_section, section};

/// Replacements for ranges of a text.
struct Patch<'t> {
    text: &'t str,
    changes: Vec<(Range<usize>, String)>,
}

/// Returns the text with the values of `new`; `None` if it cannot be patched. An unusual layout can lead to other
/// values, so the caller must parse the result again.
pub fn patched(text: &str, new: &Table) -> Option<String> {
    let (root, errors) = DeTable::parse_recoverable(text);
    if !errors.is_empty() {
        return None;
    }
    let mut patch = Patch { text, changes: Vec::new() };
    patch.table(root.get_ref(), new, 0..0, "")?;
    Some(replaced(text, patch.changes))
}

impl Patch<'_> {
    /// Collects the replacements for a table with a header of its own, or for the root.
    fn table(&mut self, old: &DeTable<'_>, new: &Table, header: Range<usize>, path: &str) -> Option<()> {
        for (name, value) in old {
            match new.get(name.get_ref()) {
                Some(now) => self.value(value, now, &join(path, name.get_ref()))?,
                None => self.remove_entry(name.span(), value, &join(path, name.get_ref())),
            }
        }
        let own = old.iter().map(|(_, value)| value.span()).filter(|span| self.is_inline(span));
        let last = own.map(|span| span.end).max().unwrap_or(header.end);
        for (name, value) in new.iter().filter(|(name, _)| old.get(*name).is_none()) {
            if path.is_empty() && is_section(value) {
                let mut added = String::new();
                section(&mut added, &key(name), value);
                self.append(added);
            } else {
                let mut line = format!("{}{} = ", self.dotted_prefix(&header), key(name));
                inline(&mut line, value, 0);
                self.insert_line(last, &line);
            }
        }
        Some(())
    }

    fn value(&mut self, old: &Spanned<DeValue<'_>>, new: &Value, path: &str) -> Option<()> {
        if Value::of(old.clone()).ok().as_ref() == Some(new) {
            return Some(());
        }
        if self.is_inline(&old.span()) {
            let Rewritten { text, other_comments } = rewritten(self.text, old, new);
            let line = self.line_start(old.span().start);
            self.changes.extend(other_comments.iter().map(|comment| (line..line, format!("{comment}\n"))));
            self.changes.push((old.span(), text));
            return Some(());
        }
        match (old.get_ref(), new) {
            (DeValue::Table(old_table), Value::Table(new)) => self.table(old_table, new, old.span(), path),
            (DeValue::Array(old), Value::Array(new)) => self.items(old, new, path),
            _ => None,
        }
    }

    /// Collects the replacements for a list of tables with headers: removed, changed and appended
    /// items.
    fn items(&mut self, old: &[Spanned<DeValue<'_>>], new: &[Value], path: &str) -> Option<()> {
        let mut rest = new.iter().peekable();
        let is_new = |name: Option<&str>| !old.iter().any(|item| old_name(item) == name);
        for (index, item) in old.iter().enumerate() {
            let name = old_name(item);
            let is_gone = !new.iter().any(|now| name_of(now) == name);
            // Items without names: if fewer items remain, one that differs has been removed.
            let may_go = name.is_none() && old.len() - index > rest.len();
            let is_it = |now: &&Value| {
                let is_renamed = is_gone && old.len() == new.len() && is_new(name_of(now));
                (is_renamed || name_of(now) == name)
                    && !(may_go && Value::of(item.clone()).ok().as_ref() != Some(*now))
            };
            match rest.next_if(is_it) {
                Some(now) => self.value(item, now, path)?,
                None => self.remove_section(item.span().start, path),
            }
        }
        for item in rest {
            let mut added = String::new();
            section(&mut added, path, &Value::Array(vec![item.clone()]));
            self.append(added);
        }
        Some(())
    }

    /// Returns whether a value is written inline, not under headers.
    fn is_inline(&self, span: &Range<usize>) -> bool {
        let Some(text) = self.text.get(span.clone()) else { return false };
        text.starts_with(['{', '"', '\'']) || format!("v = {text}").parse::<Table>().is_ok()
    }

    /// Removes a key with its value.
    fn remove_entry(&mut self, name: Range<usize>, value: &Spanned<DeValue<'_>>, path: &str) {
        if self.is_inline(&value.span()) {
            self.remove_lines(self.line_start(name.start)..self.line_end(value.span().end), path);
            return;
        }
        match value.get_ref() {
            DeValue::Array(items) => {
                items.iter().for_each(|item| self.remove_section(item.span().start, path))
            }
            DeValue::Table(_) => self.remove_section(value.span().start, path),
            _ => {}
        }
    }

    /// Removes a header, the lines under it, its subsections and the blank line before it. Comments
    /// above the header remain.
    fn remove_section(&mut self, header: usize, path: &str) {
        let within = format!("{path}.");
        let leads_down = |line: &str| line.trim_start().trim_start_matches('[').starts_with(&within);
        let from = self.line_start(header);
        let body = self.line_end(header);
        let lines = self.text.get(body..).unwrap_or_default().split_inclusive('\n');
        let mut until = body;
        let mut at = body;
        for line in lines {
            at += line.len();
            match line.trim_start().chars().next() {
                Some('[') if !leads_down(line) => break,
                // Comments above the next header belong to that header.
                Some('#') | None => {}
                Some(_) => until = at,
            }
        }
        self.remove_lines(from..until, path);
    }

    /// Removes lines with their comments. Those of steps under headers stay, as they do in a list.
    fn remove_lines(&mut self, range: Range<usize>, path: &str) {
        let lines = &self.text[range.clone()];
        let header = Path::of_setting(path, "");
        let is_of_step = header.is_within(WorkerKey::PROGRAM) || header.is_within(WorkerKey::SHUTDOWN);
        let kept = if is_of_step { comments(lines) } else { Vec::new() };
        self.changes.push((range, kept.into_iter().flat_map(|place| [&lines[place], "\n"]).collect()));
    }

    fn insert_line(&mut self, after: usize, line: &str) {
        let at = self.line_end(after);
        let break_before =
            if self.text.get(..at).is_some_and(|before| before.is_empty() || before.ends_with('\n')) {
                ""
            } else {
                "\n"
            };
        self.changes.push((at..at, format!("{break_before}{line}\n")));
    }

    fn append(&mut self, section: String) {
        let end = self.text.len();
        let begin = if self.text.ends_with('\n') { "" } else { "\n" };
        self.changes.push((end..end, format!("{begin}{section}")));
    }

    /// Returns "renew." for the table of `renew.every = "3s"`, and nothing for a table with a header.
    fn dotted_prefix(&self, header: &Range<usize>) -> String {
        let start = self.text[self.line_start(header.start)..header.end].trim_start();
        if start.is_empty() || start.starts_with('[') { String::new() } else { format!("{start}.") }
    }

    fn line_start(&self, at: usize) -> usize {
        self.text.get(..at).and_then(|before| before.rfind('\n')).map_or(0, |end| end + 1)
    }

    /// Returns the offset after the end of the line that contains `at`.
    fn line_end(&self, at: usize) -> usize {
        let rest = self.text.get(at..).and_then(|rest| rest.find('\n'));
        rest.map_or(self.text.len(), |length| at + length + 1)
    }
}

/// Returns a text in which these ranges are replaced.
pub fn replaced(text: &str, mut changes: Vec<(Range<usize>, String)>) -> String {
    kernel::order::by_key(&mut changes, |(range, _)| range.start);
    let mut out = String::with_capacity(text.len());
    let mut at = 0;
    for (range, new) in changes {
        out.push_str(text.get(at..range.start).unwrap_or_default());
        out.push_str(&new);
        at = at.max(range.end);
    }
    out.push_str(text.get(at..).unwrap_or_default());
    out
}

/// Returns the name of an item in the original text.
fn old_name<'t>(item: &'t Spanned<DeValue<'_>>) -> Option<&'t str> {
    let table = item.get_ref().as_table()?;
    table.get("name").or_else(|| table.get("id"))?.get_ref().as_str()
}

fn join(path: &str, name: &str) -> String {
    if path.is_empty() { key(name) } else { format!("{path}.{}", key(name)) }
}
