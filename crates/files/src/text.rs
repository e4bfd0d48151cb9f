//! Converts between the bytes of a file and its text.

use anyhow::{Result, bail};
use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};

/// Decodes UTF-8, or UTF-16 with a byte order mark, which Windows PowerShell writes when it redirects output.
///
/// # Errors
/// If the bytes have another encoding, or are damaged.
pub fn decode(bytes: &[u8]) -> Result<String> {
    let (text, encoding, is_damaged) = UTF_8.decode(bytes);
    if is_damaged {
        let valid = text.split(char::REPLACEMENT_CHARACTER).next().unwrap_or_default();
        bail!("line {}: invalid {}; save the file as UTF-8", valid.split('\n').count(), encoding.name());
    }
    Ok(text.into_owned())
}

/// Encodes a text with the encoding and the byte order mark of `old`.
pub fn encode_like(old: &[u8], text: &str) -> Vec<u8> {
    let (encoding, mark_length) = Encoding::for_bom(old).unwrap_or((UTF_8, 0));
    let mut bytes = old[..mark_length].to_vec();
    // `encoding_rs` has no encoder for UTF-16.
    if encoding == UTF_16LE {
        bytes.extend(text.encode_utf16().flat_map(u16::to_le_bytes));
    } else if encoding == UTF_16BE {
        bytes.extend(text.encode_utf16().flat_map(u16::to_be_bytes));
    } else {
        bytes.extend(text.bytes());
    }
    bytes
}
