//! Builds the world of a scenario, and reads the trace of a recording.

pub mod recording;
pub mod topology;
