//! The tested explanation of a run, and the role of each fault.

mod answers;
mod drops;
mod effects;
mod examples;
mod laws;
mod statements;
mod steps;
