//! Judges a trace: its facts, the numbers of the verdict, and the assessment. All of them are typed values.

pub(crate) mod assessment;
pub mod cancel;
pub mod facts;
pub mod logs;
pub(crate) mod peers;
pub(crate) mod reruns;
pub(crate) mod trial;
pub mod verdict;
