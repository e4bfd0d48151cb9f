//! The difference between a run and the scenario as written, as a clause.

use std::fmt;

use document::model::{At, Fault};
use document::text::{exact_time, join_words, length};
use kernel::Span;

use super::faults::{clause, noun};
use crate::kit::catalogue::Role;
use crate::kit::cell::FixCell;
use crate::kit::deviation::Deviation;
use crate::kit::failed_run::FailedRun;

impl FailedRun {
    /// Returns a clause such as "A's pause starts at 4 s"; empty for the scenario as written.
    pub fn condition(&self) -> String {
        self.deviation.to_string()
    }
}

impl FixCell {
    /// Returns the fault of the cell's run as a clause; empty for the scenario as written.
    pub fn condition(&self) -> String {
        self.deviation.to_string()
    }
}

impl fmt::Display for Deviation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&match self {
            Self::AsWritten => String::new(),
            Self::NoFault => "no fault occurs".to_owned(),
            Self::Added(fault, role) => clause(fault, *role),
            Self::AddedAfterCheck(fault, role) => clause(fault, *role) + " between the check and the write",
            // The holder can be another worker at this start, so the clause has the target's name.
            Self::AddedAt(fault, at) => format!("{} at {}", clause(fault, Role::Other), exact_time(*at)),
            Self::ServerDown(server) => format!("{server} is down"),
            Self::Value(path, value) => format!("{path} is {}", exact_time(*value)),
            Self::Start(fault, at) => format!("{} starts at {}", noun(fault), exact_time(*at)),
            Self::VariedStart { fault, start, length } => starts(fault, *start, *length),
            Self::Length { fault, length, is_least } => lasts(fault, *length, *is_least),
            Self::Resized { faults, is_larger } => resized(faults, *is_larger),
            Self::CommonEnd(faults, end) => format!("{} end at {}", nouns(faults), exact_time(*end)),
        })
    }
}

fn starts(fault: &Fault, start: Span, other_length: Option<Span>) -> String {
    let start = match fault.at() {
        At::Instant(_) => format!("at {}", exact_time(start)),
        At::After(event) => format!("{} after {}", exact_time(start), event.after),
    };
    let lasting = other_length.map(|span| format!(" and lasts {}", length(span))).unwrap_or_default();
    format!("{} starts {start}{lasting}", noun(fault))
}

/// Returns a clause about a fault of another length. It has that length only if the failure begins there.
fn lasts(fault: &Fault, failing: Span, is_least: bool) -> String {
    let is_longer = fault.span().is_some_and(|own| failing > own.0);
    match (is_least, is_longer) {
        (true, true) => format!("{} lasts {}", noun(fault), length(failing)),
        (true, false) => format!("{} lasts {} from another start", noun(fault), length(failing)),
        (false, true) => format!("{} lasts longer", noun(fault)),
        (false, false) => format!("{} has another length", noun(fault)),
    }
}

/// Returns a clause about faults that are larger than in the scenario, or else smaller.
fn resized(faults: &[Fault], is_larger: bool) -> String {
    let are_lengths = faults.iter().all(|fault| !matches!(fault, Fault::ClockJump(_) | Fault::Delay(_)));
    let word = match (are_lengths, is_larger) {
        (true, true) => "longer",
        (true, false) => "shorter",
        (false, true) => "larger",
        (false, false) => "smaller",
    };
    format!("{} {} {word}", nouns(faults), if faults.len() == 1 { "is" } else { "are" })
}

fn nouns(faults: &[Fault]) -> String {
    join_words(&faults.iter().map(noun).collect::<Vec<_>>(), "and")
}
