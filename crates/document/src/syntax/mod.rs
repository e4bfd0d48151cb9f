//! The text of a document and its tree of values: parsing, positions and writing.

pub(crate) mod comments;
pub(crate) mod decode;
pub(crate) mod parse;
pub(crate) mod patch;
pub(crate) mod recognize;
pub(crate) mod source;
pub(crate) mod value;
pub(crate) mod write;
