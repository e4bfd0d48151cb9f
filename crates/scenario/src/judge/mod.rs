//! Judges a trace: its facts, the numbers of the verdict, and the assessment.

pub(crate) mod assessment;
pub mod cancel;
pub mod facts;
pub(crate) mod trial;
pub mod verdict;
