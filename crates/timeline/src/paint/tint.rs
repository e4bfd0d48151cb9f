//! Colours by purpose. Their values for light and dark themes are the tokens in
//! `assets/tokens.css`.

use crate::model::Hue;

/// Number of colours for workers. Further workers reuse them from the first.
pub const HUES: usize = 6;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Tint {
    /// Background of the page.
    Paper,
    /// Background of a lane.
    Lane,
    /// Grid lines and borders.
    Line,
    /// Text.
    Ink,
    /// Secondary text.
    InkSoft,
    /// Checks of a store, and selected items.
    Accent,
    /// Pale variant of `Accent`.
    AccentWash,
    /// Prevented problem.
    Good,
    /// Damage, or the danger of it.
    Bad,
    /// Pale variant of `Bad`.
    BadWash,
    /// Pause, or an act of an operator.
    Fault,
    /// Pale variant of `Fault`.
    FaultWash,
    /// Text and symbols on a strong colour.
    OnHue,
    /// Colour of a worker, below [`HUES`].
    Worker(usize),
    /// Pale variant of `Worker`.
    WorkerWash(usize),
}

impl Tint {
    /// Colour of a lock server that leads. No worker has it.
    pub(crate) const SERVER: Self = Self::InkSoft;

    /// Returns the strong colour of an owner.
    pub const fn of(hue: Hue) -> Self {
        match hue {
            Hue::Worker(nth) => Self::Worker(nth as usize % HUES),
            Hue::Service => Self::Accent,
            Hue::Plain => Self::InkSoft,
        }
    }

    /// Returns the pale colour of an owner.
    pub fn wash(hue: Hue) -> Self {
        match hue {
            Hue::Worker(nth) => Self::WorkerWash(usize::from(nth) % HUES),
            Hue::Service => Self::AccentWash,
            Hue::Plain => Self::Line,
        }
    }
}
