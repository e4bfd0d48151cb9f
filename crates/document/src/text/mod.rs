//! Texts for people: numbers and times in sentences, the words for faults, and the help for keys.

pub mod fault_text;
mod hash;
pub mod help;

pub use self::hash::TextHash;
pub use format::base::text::*;
