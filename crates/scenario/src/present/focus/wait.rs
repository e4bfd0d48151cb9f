//! The parts of the wait that a summary is about.

use document::text::rounded_length;
use explain::account::Account;
use explain::wait::{MOMENT, Part, totals};
use explain::words::wait::WaitWords;
use kernel::{SimTime, Span};

use super::Focus;

/// The rounded lengths of a list hide anything shorter.
const ROUNDING: Span = Span::from_millis(5);

/// An interval in which one thing kept the next worker out.
#[derive(Clone, Debug, PartialEq)]
pub struct WaitPart {
    pub from: SimTime,
    pub until: SimTime,
    /// One sentence: "A was paused, but its lease still ran."
    pub text: String,
    /// Label for a picture: "A's lease still runs".
    pub label: String,
    /// The same in one or two words: "lease".
    pub short_label: String,
}

impl WaitPart {
    pub(crate) fn all(account: &Account<'_>) -> Vec<Self> {
        let Some(wait) = account.wait_of_headline() else { return Vec::new() };
        let words = WaitWords { run: account.run.assessor, idle: wait.idle };
        let told = |&Part { from, until, reason }: &Part<'_>| {
            let [label, short_label] = words.labels(reason);
            Self { from, until, text: words.text(reason).sentence(), label, short_label }
        };
        wait.parts.iter().map(told).collect()
    }

    pub fn length(&self) -> Span {
        self.until.since(self.from)
    }
}

impl Focus {
    /// Returns the heading of [`Focus::wait_totals`]; `None` if the summary is not about a wait.
    pub fn wait_title(&self) -> Option<String> {
        let length = self.wait.last()?.until.since(self.wait.first()?.from);
        Some(format!("Why nobody worked for {}", rounded_length(length)))
    }

    /// Returns each sentence of [`Focus::wait`] once, after the sum of its parts. Reasons that last only for a moment share
    /// the last entry.
    pub fn wait_totals(&self) -> Vec<(Span, &str)> {
        let mut totals = totals(self.wait.iter().map(|part| (part.length(), &*part.text)));
        let brief = totals.extract_if(.., |(length, _)| *length < MOMENT);
        let rest = brief.fold(Span::ZERO, |sum, (length, _)| sum + length);
        if rest >= ROUNDING || (totals.is_empty() && rest > Span::ZERO) {
            totals.push((rest, "Messages and other brief delays."));
        }
        totals
    }
}
