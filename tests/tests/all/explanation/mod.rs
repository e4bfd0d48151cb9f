//! The tested explanation of a run, and the role of each fault.

mod agreement;
mod attribution;
mod banners;
mod early_ends;
mod effects;
mod endings;
mod examples;
mod mechanisms;
mod pictured;
mod sentences;
mod sequence;
mod truth;
mod waits;
