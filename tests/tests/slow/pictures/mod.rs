//! Pictures of runs with random faults, and figures, which search for their frames.

mod calm;
mod chapter_faults;
mod editing;
mod figures;
mod gestures;
mod laws_of_messages;
