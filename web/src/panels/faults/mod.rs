//! Adds, edits and removes faults.

mod break_it;
mod list;
mod palette;
mod selected;

pub(super) use break_it::{BreakIt, BreakItButton};
pub(super) use list::FaultList;
pub(crate) use palette::Palette;
pub(crate) use selected::SelectedFault;
