//! Finds the comments of a text. Removes them, or keeps those inside a value that is written again, such as those between
//! the steps of a program.

use std::ops::Range;

use toml::Spanned;
use toml::de::DeValue;
use toml_parser::Source;
use toml_parser::lexer::TokenKind;

use crate::syntax::value::{Value, key};
use crate::syntax::write::inline;

/// Returns the places of the comments in a TOML text.
pub fn comments(text: &str) -> Vec<Range<usize>> {
    let tokens = Source::new(text).lex().filter(|token| token.kind() == TokenKind::Comment);
    tokens.map(|token| token.span().start()..token.span().end()).collect()
}

/// Returns the text of a document without its comments, and without the lines that have nothing else. The text need not be
/// valid.
pub fn without_comments(text: &str) -> String {
    let (mut out, mut from) = (String::with_capacity(text.len()), 0);
    for comment in comments(text) {
        out.push_str(text[from..comment.start].trim_end_matches([' ', '\t']));
        from = comment.end;
        if out.is_empty() || out.ends_with('\n') {
            // Below an empty line, the empty lines after the comment would widen the gap.
            let is_in_gap = out.is_empty() || out.ends_with("\n\n") || out.ends_with("\n\r\n");
            let rest = &text[from..];
            let next = if is_in_gap {
                rest.trim_start_matches(['\r', '\n'])
            } else {
                rest.strip_prefix("\r\n").or(rest.strip_prefix('\n')).unwrap_or(rest)
            };
            from = text.len() - next.len();
        }
    }
    out + &text[from..]
}

/// An item of a list in the old text, at any depth.
struct OldItem<'t> {
    span: Range<usize>,
    value: Value,
    above: Vec<&'t str>,
    behind: Option<&'t str>,
}

/// A new text for a value.
pub(crate) struct Rewritten<'t> {
    pub text: String,
    /// Comments that belong to none of its items.
    pub(crate) other_comments: Vec<&'t str>,
}

/// Writes the value that replaces `old`. A comment moves with its item, also if the item's values have changed.
pub(crate) fn rewritten<'t>(text: &'t str, old: &Spanned<DeValue<'_>>, new: &Value) -> Rewritten<'t> {
    let mut result = Rewritten { text: String::new(), other_comments: Vec::new() };
    let inside = comments(&text[old.span()]);
    if inside.is_empty() {
        inline(&mut result.text, new, 0);
        return result;
    }
    let mut items = Vec::new();
    collect(old, &mut items);
    for place in inside {
        let start = old.span().start + place.start;
        let comment = &text[start..start + place.len()];
        let line = text[..start].rfind('\n').map_or(0, |end| end + 1)..=start;
        let ending = items.iter_mut().filter(|item| line.contains(&item.span.end));
        if let Some(item) = ending.max_by_key(|item| item.span.end) {
            item.behind = Some(comment);
        } else if let Some(item) = items.iter_mut().find(|item| item.span.start >= *line.start()) {
            item.above.push(comment);
        } else {
            result.other_comments.push(comment);
        }
    }
    let mut new_items = Vec::new();
    flatten(new, &mut new_items);
    let (origins, removed) = origins(items, &new_items);
    Writer { out: &mut result.text, origins: origins.into_iter() }.value(new, 0);
    for item in removed {
        result.other_comments.extend(item.above.into_iter().chain(item.behind));
    }
    result
}

/// Returns the old item that each new one stems from, and the other old items.
fn origins<'t>(mut old: Vec<OldItem<'t>>, new: &[&Value]) -> (Vec<Option<OldItem<'t>>>, Vec<OldItem<'t>>) {
    // The unchanged ends come first, because several items can be equal.
    let is_same = |(old, new): &(&OldItem<'_>, &&Value)| own_keys(&old.value) == own_keys(new);
    let head = old.iter().zip(new).take_while(is_same).count();
    let tail = old[head..].iter().rev().zip(new[head..].iter().rev()).take_while(is_same).count();
    let mut origins: Vec<_> = old.drain(..head).map(Some).collect();
    origins.resize_with(new.len() - tail, || None);
    origins.extend(old.drain(old.len() - tail..).map(Some));
    let is_moved: fn(&Value, &Value) -> bool = |old, new| old == new;
    let is_changed: fn(&Value, &Value) -> bool = |old, new| first_key(old) == first_key(new);
    for fits in [is_moved, is_changed] {
        for (origin, item) in origins.iter_mut().zip(new).filter(|(origin, _)| origin.is_none()) {
            *origin = old.iter().position(|old| fits(&old.value, item)).map(|index| old.remove(index));
        }
    }
    (origins, old)
}

fn collect(old: &Spanned<DeValue<'_>>, items: &mut Vec<OldItem<'_>>) {
    match old.get_ref() {
        DeValue::Array(list) => {
            for item in list.iter() {
                if let Ok(value) = Value::of(item.clone()) {
                    items.push(OldItem { span: item.span(), value, above: Vec::new(), behind: None });
                }
                collect(item, items);
            }
        }
        DeValue::Table(table) => table.values().for_each(|value| collect(value, items)),
        _ => {}
    }
}

/// Writes each item of a list on a line of its own.
struct Writer<'a, 't> {
    out: &'a mut String,
    /// The origin of each item that is still to be written.
    origins: std::vec::IntoIter<Option<OldItem<'t>>>,
}

impl Writer<'_, '_> {
    fn value(&mut self, value: &Value, depth: usize) {
        match value {
            Value::Array(list) => {
                self.out.push_str("[\n");
                list.iter().for_each(|item| self.item(item, depth + 1));
                self.out.extend([&"  ".repeat(depth), "]"]);
            }
            Value::Table(table) => {
                self.out.push('{');
                for (index, (name, value)) in table.iter().enumerate() {
                    self.out.extend([if index == 0 { " " } else { ", " }, &key(name), " = "]);
                    self.value(value, depth);
                }
                self.out.push_str(" }");
            }
            _ => self.out.push_str(&value.to_string()),
        }
    }

    fn item(&mut self, item: &Value, depth: usize) {
        let (old, indent) = (self.origins.next().flatten(), "  ".repeat(depth));
        for comment in old.iter().flat_map(|old| &old.above) {
            self.out.extend([indent.as_str(), comment, "\n"]);
        }
        self.out.push_str(&indent);
        self.value(item, depth);
        self.out.push(',');
        if let Some(comment) = old.and_then(|old| old.behind) {
            self.out.extend([" ", comment]);
        }
        self.out.push('\n');
    }
}

fn first_key(value: &Value) -> Option<&str> {
    value.as_table()?.keys().next()
}

/// Returns an item without the lists in it.
fn own_keys(item: &Value) -> Value {
    let Some(table) = item.as_table() else { return item.clone() };
    let own = table.iter().filter(|(_, value)| value.as_array().is_none());
    Value::Table(own.map(|(key, value)| (key.to_owned(), value.clone())).collect())
}

fn flatten<'v>(value: &'v Value, items: &mut Vec<&'v Value>) {
    for item in value.as_array().unwrap_or_default() {
        items.push(item);
        flatten(item, items);
    }
    if let Some(table) = value.as_table() {
        table.iter().for_each(|(_, value)| flatten(value, items));
    }
}

#[cfg(test)]
mod tests {
    use super::without_comments;

    #[test]
    fn only_comments_and_their_lines_are_removed() {
        for (text, expected) in [
            ("# a\n# b\n\nx = 1 # c\n  # d\ny = 2\n\n# e\n\n[z] #", "x = 1\ny = 2\n\n[z]"),
            ("x = [\r\n  # a\r\n  1, # b\r\n]\r\n", "x = [\r\n  1,\r\n]\r\n"),
            ("'#a' = \"\\\"#b\" # it's\nx = '''\n# c\n''' # \"d", "'#a' = \"\\\"#b\"\nx = '''\n# c\n'''"),
            ("x = ? # invalid\n", "x = ?\n"),
            (r##"{ "a": "\"#b\\", "c": "#" }"##, r##"{ "a": "\"#b\\", "c": "#" }"##),
        ] {
            assert_eq!(without_comments(text), expected);
        }
    }
}
