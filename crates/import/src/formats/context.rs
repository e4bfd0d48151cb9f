//! Tells a program's own message from a phrase that it quotes, or that is part of another sentence.

use super::has_any;

/// Fields in which loggers and collectors put the message.
const MESSAGE_KEYS: [&str; 3] = ["msg", "message", "log"];
const ERROR_KEYS: [&str; 2] = ["error", "err"];
const LEVELS: [&str; 9] =
    ["trace", "debug", "info", "warn", "warning", "error", "fatal", "critical", "panic"];

/// Returns the keys of the quoted values that are open at the end of a text, in JSON or as `key="value"`.
fn open_fields(head: &str) -> Vec<&str> {
    // A string within a string has more backslashes before its quotes.
    let mut open: Vec<(usize, &str)> = Vec::new();
    for (at, _) in head.match_indices('"') {
        let before = head[..at].trim_end_matches('\\');
        let escapes = at - before.len();
        if let Some(depth) = open.iter().position(|(other, _)| *other == escapes) {
            open.truncate(depth);
            continue;
        }
        let of_json = || Some(before.trim_end().strip_suffix("\":")?.trim_end_matches('\\'));
        let key = before.strip_suffix('=').or_else(of_json).unwrap_or_default();
        let start = key.trim_end_matches(|c: char| c.is_ascii_alphanumeric() || "_-".contains(c)).len();
        open.push((escapes, &key[start..]));
    }
    open.into_iter().map(|(_, key)| key).filter(|key| !key.is_empty()).collect()
}

/// Returns whether a position is in a field beside the message and its error, such as the last words of another pod.
pub(super) fn is_quoted(lower: &str, start: usize) -> bool {
    let fields = open_fields(&lower[..start]);
    // A collector can have any name for the field with the line, and can print each field in a line of its own.
    let is_wrapped =
        lower.trim_start().starts_with(['{', '"']) && !has_any(lower, &["\"msg\":", "\"message\":"]);
    let is_own = |key: &&str| MESSAGE_KEYS.contains(key) || ERROR_KEYS.contains(key);
    !fields.iter().skip(usize::from(is_wrapped)).all(is_own)
}

/// Returns whether a message can begin after this text: it ends with a delimiter, a time or a level.
pub(super) fn ends_header(head: &str) -> bool {
    let head = head.trim_end_matches(' ');
    let last = head.rsplit([' ', '\t', '"']).next().unwrap_or_default().trim_end_matches(':');
    let is_time = last.contains(':') && last.ends_with(|c: char| c.is_ascii_digit() || c == 'z');
    last.is_empty()
        || is_time
        || LEVELS.contains(&last)
        || last.ends_with([']', '|'])
        || last.ends_with("\\t")
}

/// Returns whether the message or the error ends where this text begins.
pub(super) fn ends_message(tail: &str) -> bool {
    let tail = tail.trim_start_matches(['.', '!', ',', ':', ' ']);
    let is_field = tail.split(' ').next().is_some_and(|word| word.contains('='));
    tail.is_empty() || is_field || tail.starts_with(['"', '\\', '\t', '\r', '{'])
}
