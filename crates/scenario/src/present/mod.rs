//! Assembles a [`Run`](run::Run), and presents it: its focus, reports, listings and the state at an instant.

pub(crate) mod band;
pub(crate) mod banner;
pub(crate) mod explanation;
pub mod focus;
pub mod listing;
mod outlook;
pub(crate) mod preview;
pub mod report;
pub(crate) mod run;
pub mod series;
pub mod system;
pub(crate) mod view;
pub mod why;
