//! Values with a notation of their own, such as durations, clock times and chances.

pub mod anchor;
pub(crate) mod chance;
pub(crate) mod clock_time;
pub(crate) mod drift;
pub(crate) mod duration;
pub(crate) mod expected;
pub(crate) mod range;
pub(crate) mod timestamp;
