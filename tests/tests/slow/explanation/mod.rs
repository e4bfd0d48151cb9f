//! Laws of the explanation.

mod answers;
mod drops;
mod laws;
mod statements;
mod steps;
