//! A figure that is drawn at once, for a command or a build.

use crate::{Drawing, Figure, Files};

/// The HTML of a figure, with the warnings for its author.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Drawn {
    /// The result of [`Drawing::finish`].
    pub html: String,
    /// Reasons why the figure may not show what its author wants.
    pub warnings: Vec<String>,
}

impl Drawn {
    /// Draws a figure with at least `frames` round values of a range.
    ///
    /// # Errors
    /// As in [`Drawing::advance`].
    pub fn new(figure: Figure, frames: usize, files: &Files) -> Result<Self, String> {
        let mut drawing = Drawing::new(figure, frames)?;
        let html = drawing.finish(files)?;
        Ok(Self { html, warnings: drawing.warnings() })
    }
}
