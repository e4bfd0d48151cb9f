//! The text of a document and its tree of values: parsing, positions and writing.

pub mod comments;
pub mod parse;
pub mod patch;
pub mod recognize;
pub mod source;
pub mod value;
pub mod write;
