//! The coverage of a sweep, in one line and as JSON.

use std::fmt;

use document::text::{count, join_words, possessive, rounded_length};
use serde_json::{Value, json};

use crate::kit::covered::{Action, Covered, Unreached};

/// Most targets that the line names. JSON has them all.
const NAMED_MAX: usize = 8;

impl Covered {
    /// Returns a line such as "Covered: 412 runs with one fault of A, B or n1, from 1 ms to 26 s."
    pub(super) fn text(&self) -> String {
        let mut text =
            format!("Covered: {} {}", count(self.runs), if self.runs == 1 { "run" } else { "runs" });
        if self.targets.len() > NAMED_MAX {
            text += &format!(" with one fault of any of {} processes", self.targets.len());
        } else if !self.targets.is_empty() {
            text += &format!(" with one fault of {}", join_words(&self.targets, "or"));
        }
        match self.lengths.map(|(least, most)| (rounded_length(least), rounded_length(most))) {
            Some((least, most)) if least == most => text += &format!(", of {most}"),
            Some((least, most)) => text += &format!(", from {least} to {most}"),
            None => {}
        }
        if self.unsettled > 0 {
            text += &format!("; {} did not settle", count(self.unsettled));
        }
        let none = if self.is_reached_elsewhere { "Some searches did not reach" } else { "No run reached" };
        match self.unreached.as_slice() {
            [] => text + ".",
            [only] => format!("{text}. {none} {only}."),
            [first, others @ ..] => format!("{text}. {none} {first}, or {} more.", others.len()),
        }
    }

    pub(super) fn json(&self) -> Value {
        json!({
            "targets": self.targets,
            "shortest_us": self.lengths.map(|(least, _)| least.as_micros()),
            "longest_us": self.lengths.map(|(_, most)| most.as_micros()),
            "runs": self.runs,
            "unsettled": self.unsettled,
            "unreached": self.unreached.iter().map(Unreached::to_string).collect::<Value>(),
            "complete": self.is_complete,
            "whole_job": !self.lacks_end_of_job,
            "text": self.text(),
        })
    }
}

/// Names the step: "step 2 of A's shutdown (write to checkpoint)".
impl fmt::Display for Unreached {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let verb = match self.action {
            Action::Acquire => "acquire ",
            Action::Release => "release ",
            Action::Claim => "claim ",
            Action::Read => "read ",
            Action::Take => "take from ",
            Action::Write => "write to ",
            Action::Finish => "finish ",
            Action::Put => "put ",
            Action::Check => "check",
            Action::Work => "work",
        };
        let list = if self.is_shutdown { "shutdown" } else { "program" };
        write!(f, "step {} of {} {list} ({verb}{})", self.index + 1, possessive(&self.worker), self.target)
    }
}
