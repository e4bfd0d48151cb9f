//! The parts of the page around the timeline.

mod code;
pub(crate) mod compare;
mod course;
mod editor;
pub(crate) mod events;
mod export;
pub(crate) mod faults;
pub(crate) mod fence;
mod field;
mod fixes;
mod gallery;
pub(crate) mod header;
mod history;
mod how_often;
mod import;
pub(crate) mod legend;
pub(crate) mod lesson;
mod new_scenario;
pub(crate) mod now;
pub(crate) mod rejection;
mod setup;
pub(crate) mod side_panel;
pub(crate) mod steps;
pub(crate) mod transport;
pub(crate) mod tune;
pub(crate) mod verdict;
mod why;
