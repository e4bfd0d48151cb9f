//! States the event of a step together with the reading of a clock.

use document::model::FaultKind;
use document::text::{possessive, rounded_length};

use super::Narrator;
use crate::readings::Reading;
use crate::steps::{Event, Fact};
use crate::words::phrases::{self, instant};
use crate::words::sentence::Phrase;

impl Narrator<'_> {
    pub(super) fn fact_with_clock(self, fact: &Fact<'_>, reading: Option<Reading>) -> Phrase {
        let Some(reading) = reading.or_else(|| self.after_jump(fact)) else { return self.fact(fact) };
        let name = self.run.name(reading.process);
        let read = phrases::reading(reading.micros);
        let more = match fact.event {
            Event::Checked { .. } => {
                let left = rounded_length(self.run.time_left(fact.at).unwrap_or_default());
                let at = instant(fact.at);
                return Phrase::of(
                    name,
                    format!("check at {at} passed: its own clock read {read}, with {left} left"),
                );
            }
            Event::Faults(_) => format!(", so it read {read}"),
            Event::LeaseEnded(_) | Event::MinimumOver { .. } => {
                format!(", when {} clock read {read}", possessive(name))
            }
            Event::LeaderLeaseValid => format!(", when its clock read {read}"),
            _ => format!("; {} clock read {read}", possessive(name)),
        };
        self.fact(fact).then(&more)
    }

    /// States a check that passed, and the write that it let out at once.
    pub(super) fn checked_write(
        self,
        check: &Fact<'_>,
        write: &Fact<'_>,
        reading: Option<Reading>,
    ) -> Phrase {
        let name = self.run.name(check.process);
        let passed = match reading {
            Some(own) => format!("own clock read {}, so its check passed", phrases::reading(own.micros)),
            None => "check still passed".to_owned(),
        };
        Phrase::of(name, passed).join(", and ", &self.fact(write).with_pronoun(name))
    }

    /// Returns the reading to which a single wall clock jumped.
    fn after_jump(self, fact: &Fact<'_>) -> Option<Reading> {
        let Event::Faults(equal) = &fact.event else { return None };
        let is_jump = matches!(equal[..], [block] if self.run.kind(block) == FaultKind::ClockJump);
        if is_jump { self.run.reading(fact.process, fact.at, true) } else { None }
    }
}
