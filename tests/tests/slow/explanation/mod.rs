//! Laws of the explanation.

mod answers;
mod clocks;
mod drops;
mod intervals;
mod laws;
mod reasons;
mod standstill;
mod statements;
mod steps;
mod waits;
mod warnings;
