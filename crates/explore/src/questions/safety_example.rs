//! The run that shows the damage which a [`SafetySearch`](crate::SafetySearch) has found.

use document::text::time;
use document::{Document, Dur, ValueChange};
use kernel::{SimTime, Span};
use scenario::{Headline, Trial};

use crate::kit::trial::changed;
use crate::questions::safety::Safety;

/// Changes of a document after which its plain run does damage.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct SafetyExample {
    /// They turn off the document's faults, add another one, and set `duration` if necessary.
    pub changes: Vec<ValueChange>,
    /// Duration of that run, if the document's own ends before the damage.
    pub duration: Option<Span>,
}

impl Safety {
    /// Returns the run with the fault of [`Safety::Exposed`]. Takes two simulations at most.
    pub fn example(&self, document: &Document) -> Option<SafetyExample> {
        let Self::Exposed { kind, worker, fault } = self else { return None };
        SafetyExample::of(document, kind.as_only_fault(document, worker, *fault))
    }
}

impl SafetyExample {
    /// Returns `None` if the document does no damage with these changes, even in a longer run.
    pub(crate) fn of(document: &Document, mut changes: Vec<ValueChange>) -> Option<Self> {
        let scenario = changed(document, &changes)?.scenario().ok()?;
        if Trial::new(&scenario).judge().assessment.is_unsafe {
            return Some(Self { changes, duration: None });
        }
        let settled = Trial::new(&scenario).settle();
        let duration = settled.end.since(SimTime::ZERO).rounded_up_to(Span::from_secs(1));
        changes.push(ValueChange { path: "duration".to_owned(), value: Dur(duration).to_string() });
        settled.assessment.is_unsafe.then_some(Self { changes, duration: Some(duration) })
    }

    /// Adds the duration that the example needs to a headline that [names its fault](crate::with_safety).
    pub fn add_duration_to(&self, headline: &mut Headline) {
        if let Some(duration) = self.duration {
            headline.outlook += &format!(" A run of {} shows it.", time(duration.display_micros()));
        }
    }
}
