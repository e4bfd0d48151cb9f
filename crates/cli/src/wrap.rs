//! Breaks sentences into lines for a terminal. Tables, links and commands to copy do not pass through here.

use std::io::{self, IsTerminal as _};

use terminal_size::{Width, terminal_size};
use textwrap::core::{Fragment, display_width};
use textwrap::wrap_algorithms::wrap_first_fit;

/// Width of a terminal that does not report its size.
pub(crate) const USUAL_COLUMNS: usize = 80;

/// Returns the width of the terminal; `None` if standard output is not a terminal.
pub(crate) fn terminal_columns() -> Option<usize> {
    io::stdout().is_terminal().then(columns)
}

fn columns() -> usize {
    terminal_size().map_or(USUAL_COLUMNS, |(Width(columns), _)| usize::from(columns))
}

/// Returns a text with a final newline. It fits the terminal, and is unchanged in a pipe.
pub(crate) fn paragraph(text: &str) -> String {
    item("", text)
}

/// Returns a [`paragraph`] after a label, such as `"1. "`. Further lines are indented as far as the label.
pub(crate) fn item(label: &str, text: &str) -> String {
    Wrap::for_output(usize::MAX).item(label, text)
}

/// A limit for the length of lines.
#[derive(Clone, Copy)]
pub(crate) struct Wrap {
    limit: usize,
    length: fn(&str) -> usize,
}

impl Wrap {
    /// Returns the width of the terminal, or a limit in bytes if the output goes to a pipe.
    pub(crate) fn for_output(bytes_in_pipe: usize) -> Self {
        match terminal_columns() {
            Some(limit) => Self { limit, length: display_width },
            None => Self { limit: bytes_in_pipe, length: str::len },
        }
    }

    /// Returns a limit in columns, whatever the output.
    pub(crate) fn to(limit: usize) -> Self {
        Self { limit, length: display_width }
    }

    /// Returns the width of the terminal, or no limit if standard error goes to a pipe.
    pub(crate) fn for_standard_error() -> Self {
        let limit = if io::stderr().is_terminal() { columns() } else { usize::MAX };
        Self { limit, length: display_width }
    }

    /// Does the same as [`item`], with this limit.
    pub(crate) fn item(self, label: &str, text: &str) -> String {
        let indent = (self.length)(label);
        let room = self.limit.saturating_sub(indent) as f64;
        let line_break = format!("\n{:indent$}", "");
        let mut out = label.to_owned();
        for line in text.split('\n') {
            let words = self.words(line);
            let joined = |words: &[Word]| words.iter().map(|word| &*word.text).collect::<Vec<_>>().join(" ");
            let lines: Vec<String> = wrap_first_fit(&words, &[room]).into_iter().map(joined).collect();
            out += &lines.join(&line_break);
            out.push('\n');
        }
        out
    }

    /// Splits a line at spaces, but not between a number and its unit.
    fn words(self, line: &str) -> Vec<Word> {
        let (mut words, mut parts) = (Vec::new(), line.split(' '));
        while let Some(part) = parts.next() {
            let mut text = part.to_owned();
            let is_number = part.ends_with(|last: char| last.is_ascii_digit());
            if is_number && let Some(unit) = parts.next() {
                text.extend([" ", unit]);
            }
            words.push(Word { length: (self.length)(&text), text });
        }
        words
    }
}

/// Text that stays on one line.
#[derive(Debug)]
struct Word {
    text: String,
    length: usize,
}

impl Fragment for Word {
    fn width(&self) -> f64 {
        self.length as f64
    }

    fn whitespace_width(&self) -> f64 {
        1.0
    }

    fn penalty_width(&self) -> f64 {
        0.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_break_between_words_and_keep_a_number_with_its_unit() {
        let item = |limit, text| Wrap { limit, length: display_width }.item("1. ", text);
        assert_eq!(item(14, "a pause of 250 µs ends"), "1. a pause of\n   250 µs ends\n");
        assert_eq!(item(1, "long words"), "1. long\n   words\n");
        assert_eq!(item(usize::MAX, " a  1 \nb"), "1.  a  1 \nb\n");
    }
}
