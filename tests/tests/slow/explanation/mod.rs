//! Laws of the explanation.

mod answers;
mod clocks;
mod drops;
mod intervals;
mod laws;
mod reasons;
mod reruns;
mod standstill;
mod statements;
mod steps;
mod waits;
mod warnings;
