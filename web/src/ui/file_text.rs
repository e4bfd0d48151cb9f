//! Reads the text of a file with the browser's own reader.

use js_sys::{Array, Promise};
use wasm_bindgen::JsValue;
use web_sys::{Blob, FileReader};

/// The text of a file in UTF-8, or in UTF-16 with a byte order mark. Invalid bytes have become U+FFFD.
pub(crate) struct FileText {
    pub(crate) text: String,
    /// Line of the first invalid byte, from 1.
    pub(crate) damaged_line: Option<u32>,
}

impl FileText {
    /// Returns `None` if the browser cannot read the file.
    pub(crate) async fn of(file: &Blob) -> Option<Self> {
        let text = read(file).await?.as_string()?;
        // The reader reports no invalid bytes, but their replacements are longer. A valid file can contain U+FFFD, too.
        let has_grown = text.len() as f64 > file.size();
        let damaged_line = match text.split_once("\u{fffd}") {
            Some((valid, _)) if has_grown => Some(valid.split('\n').count() as u32),
            _ => None,
        };
        Some(Self { text, damaged_line })
    }
}

/// Returns the same text in UTF-8. It does not pass through the program's memory.
pub(crate) async fn in_utf8(file: &Blob) -> Option<Blob> {
    Blob::new_with_str_sequence(&Array::of1(&read(file).await?)).ok()
}

async fn read(file: &Blob) -> Option<JsValue> {
    let reader = FileReader::new().ok()?;
    let ended = Promise::new(&mut |resolve, _| reader.set_onloadend(Some(&resolve)));
    reader.read_as_text(file).ok()?;
    ended.await.ok()?;
    reader.result().ok().filter(JsValue::is_string)
}
