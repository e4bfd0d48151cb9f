//! Stores once what the frames of a figure share.
//!
//! A text is cut into pieces: its lines, and the strokes of a path. Each distinct piece is stored once, as the index
//! of its pattern and its numbers. The pattern is the piece with `0` in place of each number. `expand` in
//! `assets/fencepost-figure.js` reverses this.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use serde_json::{Value, json};

/// Texts with their indices, in the order of their first use.
#[derive(Default)]
struct List {
    texts: Vec<String>,
    indices: BTreeMap<String, usize>,
    bytes: usize,
}

impl List {
    fn index(&mut self, text: String) -> usize {
        *self.indices.entry(text).or_insert_with_key(|text| {
            self.bytes += text.len();
            self.texts.push(text.clone());
            self.texts.len() - 1
        })
    }
}

#[derive(Default)]
pub(crate) struct Table {
    patterns: List,
    pieces: List,
}

impl Table {
    /// Adds a text. Returns it as runs of consecutive pieces: the first index and the length of each.
    pub(crate) fn add(&mut self, text: &str) -> Vec<usize> {
        let mut runs: Vec<usize> = Vec::new();
        for piece in text.split_inclusive(['\n', 'M']) {
            let (pattern, numbers) = split_numbers(piece);
            let piece = format!("{}{numbers}", self.patterns.index(pattern));
            let index = self.pieces.index(piece);
            match &mut runs[..] {
                [.., first, length] if *first + *length == index => *length += 1,
                _ => runs.extend([index, 1]),
            }
        }
        runs
    }

    /// Returns the size of the table so far, without the syntax around its texts.
    pub(crate) fn bytes(&self) -> usize {
        self.patterns.bytes + self.pieces.bytes
    }

    /// Returns the patterns and the pieces.
    pub(crate) fn json(&self) -> (Value, Value) {
        (json!(self.patterns.texts), json!(self.pieces.texts.join(",")))
    }
}

/// Returns the pattern of a piece, and its numbers with a space before each.
fn split_numbers(mut piece: &str) -> (String, String) {
    let (mut pattern, mut numbers) = (String::new(), String::new());
    while let Some(from) = piece.find(|c: char| c.is_ascii_digit()) {
        let rest = &piece[from..];
        let number = rest[..rest.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(rest.len())]
            .trim_end_matches('.');
        let _ = write!(pattern, "{}0", &piece[..from]);
        let _ = write!(numbers, " {number}");
        piece = &rest[number.len()..];
    }
    (pattern + piece, numbers)
}
