//! Puts judgements and explanations into words. No code reads these sentences.
//!
//! A sentence states an event of its run, an event of one other run that it names, or the result of such a run. It gives a
//! reason only if a plain run could refute it.

pub mod answer;
pub(crate) mod effects;
pub mod events;
pub mod explanation;
pub mod failover;
pub mod phrases;
pub mod reasons;
mod sentence;
pub mod terms;
pub mod verdict;
pub mod wait;
