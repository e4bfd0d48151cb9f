//! Splits a stream of text into lines.

/// Bytes of a line that are read. The rest is skipped.
const LINE_BYTES_MAX: usize = 64 * 1024;

/// State between two chunks.
#[derive(Default)]
pub(super) struct Lines {
    /// The incomplete line.
    line: String,
    after_return: bool,
}

impl Lines {
    /// Calls `each` for the lines that the chunk completes.
    pub(super) fn feed(&mut self, chunk: &str, each: &mut dyn FnMut(&str)) {
        for part in chunk.split_inclusive(['\n', '\r']) {
            let after_return = std::mem::replace(&mut self.after_return, part.ends_with('\r'));
            match part.strip_suffix(['\n', '\r']) {
                Some(_) if part == "\n" && after_return => {}
                Some(text) => {
                    self.append(text);
                    self.emit(each);
                }
                None => self.append(part),
            }
        }
    }

    /// Calls `each` for a last line without a line break.
    pub(super) fn end(mut self, each: &mut dyn FnMut(&str)) {
        if !self.line.is_empty() {
            self.emit(each);
        }
    }

    fn append(&mut self, text: &str) {
        self.line.push_str(&text[..text.floor_char_boundary(LINE_BYTES_MAX - self.line.len())]);
    }

    fn emit(&mut self, each: &mut dyn FnMut(&str)) {
        // Files that were joined keep their byte order marks.
        let text = self.line.trim_start_matches('\u{feff}');
        if text.is_ascii() && !text.as_bytes().contains(&0x1b) {
            each(text)
        } else {
            each(&plain(text))
        }
        self.line.clear();
    }
}

/// Removes the colours of a terminal, and replaces the spaces and quotes of word processors.
fn plain(text: &str) -> String {
    let mut parts = text.split("\u{1b}[");
    let first = parts.next();
    let rest =
        parts.map(|part| part.split_once(|c: char| c.is_ascii_alphabetic()).map_or("", |(_, rest)| rest));
    let chars = first.into_iter().chain(rest).flat_map(str::chars);
    chars
        .map(|char| match char {
            '\u{a0}' | '\u{202f}' => ' ',
            '“' | '”' => '"',
            other => other,
        })
        .collect()
}
