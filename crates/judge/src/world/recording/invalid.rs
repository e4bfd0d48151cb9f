//! Finds and describes the invalid line of a recording.

use std::fmt;

use document::model::Scenario;
use document::{Document, Problem};

use super::Reader;
use crate::world::topology::plan;

/// Reason for which a line is invalid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Defect {
    /// A word, which is empty at the end of the line, and a description of what belongs there.
    Unexpected(String, &'static str),
    /// A name that the scenario does not have, and its kind.
    UnknownName(String, &'static str),
}

impl fmt::Display for Defect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unexpected(word, expected) if word.is_empty() => {
                write!(f, "expected {expected}, but the line ends")
            }
            Self::Unexpected(word, expected) => write!(f, "expected {expected}, found {word:?}"),
            Self::UnknownName(name, kind) => write!(f, "the scenario has no {kind} {name:?}"),
        }
    }
}

/// The first invalid line of a recording.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvalidLine {
    pub(super) index: usize,
    pub(super) line: String,
    pub(super) defect: Defect,
}

impl InvalidLine {
    /// Returns true if the line names a process, a host, a lock or a fault that the scenario does not have.
    pub fn is_unknown_name(&self) -> bool {
        matches!(self.defect, Defect::UnknownName(..))
    }

    /// Returns the problem, with its place in the document.
    pub fn problem(&self, document: &Document) -> Problem {
        let message = format!("invalid event {:?}: {}", self.line, self.defect);
        let hint = "record the scenario again, or remove `recording`".to_owned();
        document.problem_at(&format!("recording.events.{}", self.index), message, Some(hint))
    }
}

impl fmt::Display for InvalidLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "recording.events[{}] is invalid: {} ({})", self.index, self.line, self.defect)
    }
}

/// Checks the recording of a scenario, if it has one.
///
/// # Errors
/// If a line is damaged, or does not belong to this scenario.
pub fn check(scenario: &Scenario) -> Result<(), InvalidLine> {
    let Some(recording) = &scenario.recording else { return Ok(()) };
    let (topology, _) = plan(scenario);
    Reader { locks: scenario.locks(), ..Reader::new(&topology) }.lines(&recording.events)
}
