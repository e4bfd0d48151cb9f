//! The error of an edit by path.

use std::fmt;

use crate::base::{Problem, Problems};

/// The reason why `Document::edit` fails.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EditError {
    /// The document has no such owner, or the format has no such key.
    UnknownPath(Problem),
    /// The document does not allow the value, or its other values leave no place for it.
    InvalidValue(Problem),
}

/// Returns the result of an edit that a search has chosen; `None` if its value is invalid.
///
/// # Panics
/// If the path is unknown. That is a defect of the search, which must not pass for "nothing found". So a search checks
/// a path of its user before it starts.
pub fn skip_invalid<T>(edited: Result<T, EditError>) -> Option<T> {
    edited.map_err(EditError::skip).ok()
}

impl EditError {
    pub fn into_problem(self) -> Problem {
        let (Self::UnknownPath(problem) | Self::InvalidValue(problem)) = self;
        problem
    }

    fn skip(self) {
        assert!(matches!(self, Self::InvalidValue(_)), "a search edits an unknown path: {self}");
    }
}

impl fmt::Display for EditError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self::UnknownPath(problem) | Self::InvalidValue(problem)) = self;
        problem.fmt(f)
    }
}

impl From<EditError> for Problems {
    fn from(error: EditError) -> Self {
        error.into_problem().into()
    }
}

impl std::error::Error for EditError {}
