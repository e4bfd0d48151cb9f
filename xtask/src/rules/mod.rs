//! Project rules that the compiler does not check: dependencies between crates and between their
//! layers, import cycles, banned words and types, and the length of files.

mod banned;
mod cycles;
mod dependencies;
mod kinds;
mod layers;
mod length;
mod paths;
mod sources;
mod vocabulary;

use std::fmt;
use std::path::Path;

use anyhow::Result;

use crate::log;

/// Violation of a rule.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Violation {
    file: String,
    /// Line number, from 1; `None` for the whole file.
    line: Option<usize>,
    what: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => write!(f, "{}:{line}: {}", self.file, self.what),
            None => write!(f, "{}: {}", self.file, self.what),
        }
    }
}

/// Checks all rules and prints the violations. Returns true if there are none.
pub(crate) fn check(root: &Path) -> Result<bool> {
    let mut violations = Vec::new();
    violations.extend(dependencies::check(root)?);
    violations.extend(layers::check(root)?);
    violations.extend(cycles::check(root)?);
    violations.extend(kinds::check(root)?);
    violations.extend(vocabulary::check(root)?);
    violations.extend(banned::check(root)?);
    violations.extend(paths::check(root)?);
    violations.extend(length::check(root)?);
    let outdated = crate::mutants::outdated(root)?;
    violations.extend(outdated.into_iter().map(|(file, what)| Violation { file, line: None, what }));
    for violation in &violations {
        log::line(violation.to_string());
    }
    log::line(match violations.len() {
        0 => "No violations of project rules.".to_owned(),
        n => format!("{n} violations of project rules."),
    });
    Ok(violations.is_empty())
}
