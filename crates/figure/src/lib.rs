//! Figures with one control: a compact timeline, one slider, switch or row of buttons, and the summary
//! of the run that is shown.
//!
//! A [`Figure`] has one time axis and one height for all values of its control, and draws the [`Picture`] of any
//! value. The element `<fence-post>` calls it at each move of the slider. A [`Drawing`] calls it in advance for all
//! positions, and writes them into HTML, whose script only shows them.
#![doc = include_str!("../README.md")]
#![warn(missing_docs)]

mod block;
mod control;
mod drawing;
mod drawn;
mod figure;
mod html;
mod inputs;
mod listing;
mod options;
mod positions;
mod range;
mod sentence;
mod suggestions;
mod table;

pub use crate::block::Block;
pub use crate::control::Value;
pub use crate::drawing::Drawing;
pub use crate::drawn::Drawn;
pub use crate::figure::{Figure, Picture, WIDTHS};
pub use crate::html::{FILES, Files};
pub use crate::options::Options;
pub use crate::suggestions::Suggestion;
pub use crate::suggestions::{control_for, controls};
