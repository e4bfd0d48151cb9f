//! Laws of the explanation.

mod answers;
mod clocks;
mod drops;
mod intervals;
mod laws;
mod statements;
mod steps;
