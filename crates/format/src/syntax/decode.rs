//! Decodes the bytes of a file into text.

use crate::base::Problem;
use crate::syntax::source::line_at;

/// Decodes UTF-8 or UTF-16, with or without a byte order mark. Windows PowerShell writes UTF-16 when it
/// redirects output to a file.
///
/// ```
/// assert_eq!(document::decode(b"\xff\xfeo\0k\0")?, "ok");
/// # Ok::<(), document::Problem>(())
/// ```
///
/// # Errors
/// If the bytes have another encoding, or are damaged.
pub fn decode(bytes: &[u8]) -> Result<String, Problem> {
    // TOML and JSON begin with an ASCII character, so its zero bytes tell the encoding.
    match bytes {
        [0xff, 0xfe, 0, 0, ..] | [0, 0, 0xfe, 0xff, ..] => Err(problem("", "UTF-32 is not supported")),
        [0xff, 0xfe, rest @ ..] | rest @ [1..=0x7f, 0, ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] | rest @ [0, 1..=0x7f, ..] => utf16(rest, u16::from_be_bytes),
        [0xef, 0xbb, 0xbf, rest @ ..] | rest => match rest.utf8_chunks().next() {
            Some(chunk) if chunk.invalid().is_empty() => Ok(chunk.valid().to_owned()),
            Some(chunk) => Err(problem(chunk.valid(), "invalid UTF-8")),
            None => Ok(String::new()),
        },
    }
}

fn utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Result<String, Problem> {
    let (pairs, rest) = bytes.as_chunks();
    let mut text = String::new();
    for decoded in char::decode_utf16(pairs.iter().copied().map(unit)) {
        text.push(decoded.map_err(|_| problem(&text, "invalid UTF-16"))?);
    }
    if rest.is_empty() { Ok(text) } else { Err(problem(&text, "invalid UTF-16")) }
}

/// Creates a problem at the end of the text that was valid.
fn problem(valid: &str, message: &str) -> Problem {
    let hint = Some("save the file as UTF-8".to_owned());
    Problem { hint, ..Problem::of_line(line_at(valid, valid.len()), message) }
}
