//! Puts judgements and explanations into words.

pub(crate) mod effects;
pub mod events;
pub(crate) mod phrases;
pub(crate) mod sentence;
pub mod terms;
