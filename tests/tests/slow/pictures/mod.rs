//! Pictures of runs with random faults, and figures, which search for their frames.

mod calm;
mod figures;
mod gestures;
