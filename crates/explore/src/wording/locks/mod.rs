//! A table of locks against faults as words, as Markdown and as JSON.

mod cell;
mod conclusion;
mod conditions;
mod faults;
mod report;
mod setup;

pub(super) use cell::link;
