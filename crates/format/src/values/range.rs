//! A range of durations.

use std::fmt;
use std::str::FromStr;

use crate::read::{Read, Reader, text};
use crate::values::duration::{Dur, split_range};

/// Durations from the first to the last one: "0s..60s".
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DurRange {
    pub from: Dur,
    pub to: Dur,
}

impl FromStr for DurRange {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let parts = split_range(text);
        let (from, to) =
            parts.ok_or_else(|| format!("{text:?} is not a range of durations such as \"0s..60s\""))?;
        let range = Self { from: from.parse()?, to: to.parse()? };
        if range.from > range.to {
            return Err(format!("{text:?} is empty: write \"{}..{}\"", range.to, range.from));
        }
        Ok(range)
    }
}

impl fmt::Display for DurRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}..{}", self.from, self.to)
    }
}

impl Read for DurRange {
    fn read(from: &Reader<'_>) -> Self {
        let without_unit = |number| Err(format!("{number} is not a range of durations such as \"0s..60s\""));
        text(from, "a range of durations such as \"0s..60s\"", without_unit)
    }
}
