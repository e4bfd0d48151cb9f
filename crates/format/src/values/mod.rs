//! Values with a notation of their own, such as durations, clock times and chances.

pub mod anchor;
pub mod chance;
pub mod clock_time;
pub mod drift;
pub mod duration;
pub mod expected;
pub mod range;
pub mod timestamp;
