//! Builds the world of a scenario, and judges its trace: the facts, the numbers of the verdict, and the assessment. All of
//! them are typed values.
//!
//! The other modules use [`world`], which uses none of them. Programs use this crate through `scenario`.

pub mod assessment;
pub mod cancel;
pub mod facts;
pub mod logs;
pub mod peers;
pub mod reruns;
pub mod trial;
pub mod verdict;
pub mod world;
