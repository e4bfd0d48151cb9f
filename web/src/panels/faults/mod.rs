//! Adds, edits and removes faults.

mod chip;
mod list;
mod offer;
mod palette;
mod remove;
mod selected;

pub(super) use list::FaultList;
pub(crate) use palette::{FigurePalette, Palette};
pub(crate) use remove::RemoveInToolbar;
pub(crate) use selected::{FaultAnswer, SelectedFault};
