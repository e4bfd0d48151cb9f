//! A short hash of texts, for names and for checks against accidents.

use std::fmt;

/// A 32-bit FNV-1a hash, displayed as eight hexadecimal digits. It needs no tables, which a CRC would add to the
/// page. Links contain it, so it must not change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TextHash(u32);

impl TextHash {
    /// Returns the hash of these texts, one after the other.
    pub fn of(texts: &[&str]) -> Self {
        Self(0x811c_9dc5).followed_by(texts)
    }

    /// Returns the hash of the texts so far and these.
    pub fn followed_by(self, texts: &[&str]) -> Self {
        let bytes = texts.iter().flat_map(|text| text.bytes());
        Self(bytes.fold(self.0, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193)))
    }
}

impl fmt::Display for TextHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:08x}", self.0)
    }
}
