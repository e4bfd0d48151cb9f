//! The coverage of a sweep, in one line and as JSON.

use document::model::Step;
use document::text::{count, join_words, possessive, rounded_length};
use kernel::Span;
use serde_json::{Value, json};

use crate::kit::sweep::widened;

/// Most targets that the line names. JSON has them all.
const NAMED_MAX: usize = 8;

/// The faults that were tried for an answer.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Covered {
    /// Names of the processes that they hit.
    pub(crate) targets: Vec<String>,
    /// The least and the greatest size; `None` if no fault has one.
    pub(crate) lengths: Option<(Span, Span)>,
    pub(crate) runs: u64,
    /// Number of runs without a result.
    pub(crate) unsettled: u64,
    /// Steps of the programs that no run has come to, in words.
    pub(crate) unreached: Vec<String>,
    /// True if this sums up several answers, and some of them have come to those steps.
    pub(crate) is_reached_elsewhere: bool,
    /// False if the search has ended before each fault had its first round.
    pub(crate) is_complete: bool,
    /// True if the job is too long for a run, so that no budget makes the search complete.
    pub(crate) lacks_end_of_job: bool,
}

/// Names a step: "step 2 of A's shutdown (write to checkpoint)". Loops do not count as steps.
pub(crate) fn unreached_step(worker: &str, list: &str, index: usize, step: &Step) -> String {
    let action = match step {
        Step::Acquire(step) => format!("acquire {}", step.acquire),
        Step::Release(step) => format!("release {}", step.release),
        Step::Claim(step) => format!("claim {}", step.claim),
        Step::Read(step) => format!("read {}", step.read),
        Step::Take(step) => format!("take from {}", step.take),
        Step::Write(step) => format!("write to {}", step.write),
        Step::Finish(step) => format!("finish {}", step.finish),
        Step::Put(step) => format!("put {}", step.put),
        Step::Check(_) => "check".to_owned(),
        Step::Work(_) | Step::Until(_) | Step::Repeat(_) | Step::Items(_) => "work".to_owned(),
    };
    format!("step {} of {} {list} ({action})", index + 1, possessive(worker))
}

impl Covered {
    /// Keeps the order of both lists, as far as they agree.
    pub(crate) fn add_targets(&mut self, targets: &[String]) {
        let mut place = self.targets.len();
        for target in targets {
            match self.targets.iter().position(|known| known == target) {
                Some(known) => place = known,
                None => self.targets.insert(place, target.clone()),
            }
            place += 1;
        }
    }

    /// Adds the runs of another sweep. The steps that are not reached stay as they are.
    pub(crate) fn add(&mut self, other: &Self) {
        self.add_targets(&other.targets);
        self.lengths = widened(self.lengths, other.lengths);
        self.runs += other.runs;
        self.unsettled += other.unsettled;
        self.is_complete &= other.is_complete;
        self.lacks_end_of_job |= other.lacks_end_of_job;
    }

    /// Returns what several answers have covered together, with each step that one of them has not reached.
    pub(crate) fn together<'a>(all: impl IntoIterator<Item = &'a Self>) -> Option<Self> {
        let mut all = all.into_iter();
        let mut sum = all.next()?.clone();
        for other in all {
            sum.add(other);
            sum.is_reached_elsewhere |= other.is_reached_elsewhere || other.unreached != sum.unreached;
            for step in &other.unreached {
                if !sum.unreached.contains(step) {
                    sum.unreached.push(step.clone());
                }
            }
        }
        Some(sum)
    }

    /// Returns a line such as "Covered: 412 runs with one fault of A, B or n1, from 1 ms to 26 s."
    pub(crate) fn text(&self) -> String {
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

    pub(crate) fn json(&self) -> Value {
        json!({
            "targets": self.targets,
            "shortest_us": self.lengths.map(|(least, _)| least.as_micros()),
            "longest_us": self.lengths.map(|(_, most)| most.as_micros()),
            "runs": self.runs,
            "unsettled": self.unsettled,
            "unreached": self.unreached,
            "complete": self.is_complete,
            "whole_job": !self.lacks_end_of_job,
            "text": self.text(),
        })
    }

    /// Reads what [`Covered::json`] has returned.
    pub(crate) fn from_json(saved: &Value) -> Option<Self> {
        let texts = |key: &str| -> Option<Vec<String>> {
            saved[key].as_array()?.iter().map(|text| text.as_str().map(str::to_owned)).collect()
        };
        let time = |key: &str| saved[key].as_u64().map(Span::from_micros);
        Some(Self {
            targets: texts("targets")?,
            lengths: time("shortest_us").zip(time("longest_us")),
            runs: saved["runs"].as_u64()?,
            unsettled: saved["unsettled"].as_u64()?,
            unreached: texts("unreached")?,
            is_complete: saved["complete"].as_bool()?,
            is_reached_elsewhere: false,
            lacks_end_of_job: saved["whole_job"] == false,
        })
    }
}
