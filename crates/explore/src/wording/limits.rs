//! The limits for pauses and partitions in words.

use std::fmt;

use document::model::FaultKind;
use document::text::{instant, length, rounded_length};

use crate::kit::added_fault::{HarmfulFault, HolderFault};
use crate::questions::longest_safe::LongestSafe;
use crate::questions::safety::Safety;

/// Answers in a sentence.
impl fmt::Display for LongestSafe {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let faults = self.kind.text().plural;
        match (self.examined.last(), self.harmful, self.unsettled) {
            (Some(safe), harmful, _) => {
                let claim = if self.has_store { "Safe for" } else { "No two workers work at once with" };
                let starts = if safe.proven < 1.0 { "at sampled start times" } else { "whenever they start" };
                let (most, last) = (length(safe.length), length(self.last_start));
                write!(f, "{claim} {faults} up to {most}, {starts} in the first {last}. ")?;
                f.write_str(match self.other_point {
                    Some(other) if other.repeats_write => "A holder that repeats its own write is left out. ",
                    None if self.kind == FaultKind::Pause => "Only this pause's `point` was examined. ",
                    _ => "",
                })?;
                f.write_str("Shorter ones were sampled. ")?;
                f.write_str(match self.other_point {
                    _ if harmful.is_none() => "Longer ones were not examined.",
                    Some(other) if other.sets_limit && other.is_before_send => {
                        "The limit is that of a pause just before a message leaves."
                    }
                    _ => "The limit depends on when the other workers start and poll.",
                })
            }
            (None, Some(HarmfulFault { at, length: span }), _) => {
                write!(
                    f,
                    "Not safe for {faults} of {}: one at {} violates safety.",
                    length(span),
                    instant(at)
                )
            }
            (None, None, Some(why)) => {
                write!(f, "No length of {faults} is known to be safe: {}.", why.text())
            }
            (None, None, None) => write!(f, "No length of {faults} was examined completely."),
        }
    }
}

impl Safety {
    /// Returns the result in a sentence; nothing if it is unknown.
    pub fn text(&self) -> String {
        match self {
            Self::Protected(longest) => format!(
                "No stale write did damage in sampled pauses and partitions of a worker, up to {}. Other faults were not tried.",
                rounded_length(*longest)
            ),
            Self::Exposed { kind, worker, fault } => {
                let [length, at] =
                    [fault.length.display_micros(), fault.at.display_micros()].map(document::text::time);
                let fault = match kind {
                    HolderFault::Pause => format!("A pause of {length}"),
                    HolderFault::PauseBeforeSend => {
                        format!("A pause of {length} just before a message leaves")
                    }
                    HolderFault::Partition => format!("A partition of {length} from the lock service"),
                };
                format!("{fault} would do damage ({worker}, at {at}, as the only fault).")
            }
            Self::Damaged => "The scenario does damage even without faults.".to_owned(),
            Self::Unknown => String::new(),
        }
    }

    /// Returns the result in a few words, for the line below a verdict.
    pub fn summary(&self) -> String {
        match self {
            Self::Protected(longest) => {
                format!(
                    "No stale write did damage in the other pauses and partitions tried, up to {}.",
                    rounded_length(*longest)
                )
            }
            Self::Exposed { kind, worker, fault } => {
                let noun = if *kind == HolderFault::Partition { "partition" } else { "pause" };
                let length = document::text::time(fault.length.display_micros());
                format!("A {noun} of {length} would do damage if it hit {worker} at the wrong moment.")
            }
            Self::Damaged | Self::Unknown => self.text(),
        }
    }
}
