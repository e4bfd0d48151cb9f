//! Shortens a line for an answer, and hides what looks like an address or a secret.

use std::rc::Rc;

use crate::formats::has_any;

/// Bytes of a line that are kept until the answer is built.
const KEPT_BYTES: usize = 600;
/// Longest text before a message that is kept.
const PREFIX_BYTES_MAX: usize = 160;
/// Characters that are shown of the start and of the end of a long line. Errors end with their cause.
const SHOWN_CHARS: (usize, usize) = (140, 80);
/// Parts of a word after which a secret can follow.
const BEFORE_SECRET: [&str; 15] = [
    "passw",
    "pwd",
    "secret",
    "token",
    "bearer",
    "apikey",
    "api_key",
    "api-key",
    "accesskey",
    "access_key",
    "private_key",
    "authorization",
    "basic",
    "cookie",
    "digest",
];
/// Start of every JSON Web Token, such as that of a service account.
const JWT_START: &str = "eyJ";
const HIDDEN: &str = "…";

/// A line of an input.
#[derive(Clone, Debug)]
pub(crate) struct Quote {
    pub(crate) number: u64,
    /// `None` unless the reader [quotes](crate::Reader::quoting).
    kept: Option<Rc<str>>,
}

impl Quote {
    /// Takes a line whose message begins at a position.
    pub(super) fn new(number: u64, line: Option<&str>, message: usize) -> Self {
        let kept = line.map(|line| {
            let text = if message > PREFIX_BYTES_MAX { &line[message..] } else { line };
            Rc::from(&text[..text.floor_char_boundary(KEPT_BYTES)])
        });
        Self { number, kept }
    }

    pub(crate) fn text(&self) -> Option<String> {
        let chars: Vec<char> = without_secrets(self.kept.as_deref()?.trim()).chars().collect();
        let (head, tail) = SHOWN_CHARS;
        if chars.len() <= head + tail {
            return Some(chars.into_iter().collect());
        }
        let (head, tail): (String, String) =
            (chars[..head].iter().collect(), chars[chars.len() - tail..].iter().collect());
        Some(format!("{head} {HIDDEN} {tail}"))
    }
}

fn without_secrets(text: &str) -> String {
    let is_delimiter = |c: char| c.is_whitespace() || "\"',\\".contains(c);
    let (mut shown, mut follows_key) = (String::new(), false);
    for part in text.split_inclusive(is_delimiter) {
        let word = part.trim_end_matches(is_delimiter);
        let only_connects = word == "is" || word.chars().all(|c| ":=".contains(c));
        if only_connects {
            shown.push_str(part);
            continue;
        }
        let is_key = has_any(&word.to_ascii_lowercase(), &BEFORE_SECRET);
        let has_value = word.trim_end_matches([':', '=']).contains([':', '=']);
        let is_hidden = follows_key || (is_key && has_value) || has_any(word, &["://", "@", JWT_START]);
        shown.push_str(if is_hidden { HIDDEN } else { word });
        shown.push_str(&part[word.len()..]);
        follows_key = is_key && !has_value;
    }
    shown
}
