//! The row with the parts of a time without work.

use crate::model::Rect;

/// A part of the wait that the summary is about.
#[derive(Clone, PartialEq, Debug)]
pub struct WaitBar {
    pub rect: Rect,
    /// Its length and its reason, for a tooltip.
    pub text: String,
}
