//! Problems in a document, with their location and a suggested correction.

use std::fmt;

/// A problem in a document. It always has a path or a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// Path of the invalid value, as for `--set`: "worker.A.margin". Empty if only the line is
    /// known.
    pub path: String,
    /// Line in the document's text, starting at 1. `None` if the value is not in the text.
    pub line: Option<u32>,
    /// Description of the problem.
    pub message: String,
    /// Suggested correction.
    pub hint: Option<String>,
}

impl Problem {
    /// Creates a problem at a path without a line.
    pub fn of_path(path: &str, message: impl Into<String>, hint: Option<String>) -> Self {
        Self { path: path.to_owned(), line: None, message: message.into(), hint }
    }
    /// Creates a problem at a line without a path.
    pub fn of_line(line: u32, message: impl Into<String>) -> Self {
        Self { path: String::new(), line: Some(line), message: message.into(), hint: None }
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.line, self.path.as_str()) {
            (Some(line), "") => write!(f, "line {line}: ")?,
            (Some(line), path) => write!(f, "line {line}, {path}: ")?,
            (None, "") => {}
            (None, path) => write!(f, "{path}: ")?,
        }
        f.write_str(&self.message)?;
        match &self.hint {
            Some(hint) => write!(f, "; {hint}"),
            None => Ok(()),
        }
    }
}

impl std::error::Error for Problem {}

/// All problems in a document, in line order. Never empty. Displayed with one problem per line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problems(pub Vec<Problem>);

impl fmt::Display for Problems {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (i, problem) in self.0.iter().enumerate() {
            if i > 0 {
                writeln!(f)?;
            }
            problem.fmt(f)?;
        }
        Ok(())
    }
}

impl std::error::Error for Problems {}

impl From<Problem> for Problems {
    fn from(problem: Problem) -> Self {
        Self(vec![problem])
    }
}
