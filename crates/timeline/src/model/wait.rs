//! The row with the parts of a time without work.

use crate::model::{Label, Layout, Rect};

/// A part of the wait that the summary is about.
#[derive(Clone, PartialEq, Debug)]
pub struct WaitBar {
    pub rect: Rect,
    /// Its length and its reason, for a tooltip.
    pub text: String,
}

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct WaitRow {
    pub(crate) bars: Vec<WaitBar>,
    /// The names of the bars and of the row.
    pub(crate) labels: Vec<Label>,
}

impl Layout {
    /// Returns the parts of [`Focus::wait`](scenario::Focus::wait) that are in view.
    pub fn wait_bars(&self) -> impl Iterator<Item = &WaitBar> {
        self.wait.bars.iter()
    }

    /// Returns the labels in the row of these parts.
    pub fn wait_labels(&self) -> impl Iterator<Item = &Label> {
        self.wait.labels.iter()
    }
}
