//! The limits for pauses and partitions in words.

use std::fmt;

use document::model::FaultKind;
use document::text::{exact_instant, length, rounded_length};
use kernel::SimTime;

use kernel::Span;

use crate::kit::added_fault::{HarmfulFault, HolderFault};
use crate::kit::timed_fault::is_whole;
use crate::questions::longest_safe::LongestSafe;
use crate::questions::safety::Safety;
use crate::questions::safety_example::SafetyExample;

/// Answers in a sentence.
impl fmt::Display for LongestSafe {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.write(f, self.kind.text().plural)
    }
}

impl LongestSafe {
    /// Returns the answer with the name of the process that the fault hits. It says nothing about any other.
    pub fn text_about(&self, target: &str) -> String {
        let mut text = String::new();
        // Writing to a string cannot fail.
        let _ = self.write(&mut text, &format!("{} of {target}", self.kind.text().plural));
        text
    }

    fn write(&self, f: &mut dyn fmt::Write, faults: &str) -> fmt::Result {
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
                    "Not safe for {faults} that last {}: one at {} violates safety.",
                    length(span),
                    exact_instant(at)
                )
            }
            (None, None, Some(why)) => {
                write!(f, "No length of {faults} is known to be safe: {}.", scenario::unsettled_reason(why))
            }
            (None, None, None) => write!(f, "No length of {faults} was examined completely."),
        }
    }
}

impl Safety {
    /// Returns the result in a sentence; nothing if it is unknown. Only an [example](Self::example) can tell if an unsafe
    /// run does damage.
    pub fn text(&self) -> String {
        self.text_with(None)
    }

    pub(super) fn text_with(&self, example: Option<&SafetyExample>) -> String {
        match self {
            Self::Protected(longest) => format!(
                "No stale write did damage in sampled pauses and partitions of a worker, up to {}. Other faults were not tried.",
                rounded_length(*longest)
            ),
            Self::Exposed { kind, worker, fault } => {
                let length = document::text::time(fault.length.display_micros());
                let at = if is_whole(fault.at.since(SimTime::ZERO)) {
                    document::text::time(fault.at.display_micros())
                } else {
                    exact_instant(fault.at)
                };
                let fault = match kind {
                    HolderFault::Pause => format!("A pause of {length}"),
                    HolderFault::PauseBeforeSend => {
                        format!("A pause of {length} just before a message leaves")
                    }
                    HolderFault::Partition => format!("A partition of {length} from the lock service"),
                };
                let result =
                    if example.is_some_and(|run| run.does_damage) { "do damage" } else { "be unsafe" };
                let conditions = example.map(SafetyExample::conditions).unwrap_or_default();
                format!("{fault} would {result} ({worker}, at {at}, as the only fault).{conditions}")
            }
            Self::Damaged => "A run of this scenario without any fault does damage.".to_owned(),
            Self::Unknown => String::new(),
        }
    }
}

impl SafetyExample {
    /// Returns a sentence about the longer duration after a space, if the example needs one.
    fn conditions(&self) -> String {
        let sentence = |duration: Span| {
            format!(" A run of {} shows it.", document::text::time(duration.display_micros()))
        };
        self.duration.map(sentence).unwrap_or_default()
    }
}
