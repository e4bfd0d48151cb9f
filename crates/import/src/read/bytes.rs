//! Decodes the bytes of an input. WebAssembly programs leave that to their host, which keeps them small.

use encoding_rs::UTF_8;

use super::Reader;
use crate::Error;

impl Reader {
    /// Reads the next bytes of the current input, in UTF-8 or in UTF-16 with a byte order mark. Invalid bytes become
    /// U+FFFD. In WebAssembly, use [`Reader::feed_text`].
    ///
    /// # Errors
    /// As [`Reader::feed_text`].
    pub fn feed(&mut self, chunk: &[u8]) -> Result<(), Error> {
        self.begin_if_first();
        for part in chunk.chunks(1 << 16) {
            let decoder = self.decoder.get_or_insert_with(|| UTF_8.new_decoder());
            let length_max = decoder.max_utf8_buffer_length(part.len()).ok_or(Error::TooLarge)?;
            let mut text = String::with_capacity(length_max);
            // With this capacity, the decoder takes the whole part.
            let _ = decoder.decode_to_string(part, &mut text, false);
            self.feed_text(&text)?;
        }
        Ok(())
    }
}
