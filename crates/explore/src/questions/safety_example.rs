//! The run that shows the damage which a [`SafetySearch`](crate::SafetySearch) has found.

use document::{Document, Dur, ValueChange};
use kernel::{SimTime, Span};
use scenario::{Data, Trial};

use crate::kit::trial::changed;
use crate::questions::safety::Safety;

/// Changes of a document after which its plain run is unsafe.
#[derive(Clone, PartialEq, Debug)]
pub struct SafetyExample {
    /// They turn off the document's faults, add another one, and set `duration` if necessary.
    pub changes: Vec<ValueChange>,
    /// Duration of that run, if the document's own ends before the damage.
    pub duration: Option<Span>,
    /// False if the run is unsafe only because two workers work at once.
    pub(crate) does_damage: bool,
}

impl Safety {
    /// Returns the run with the fault of [`Safety::Exposed`]. Takes a few simulations.
    pub fn example(&self, document: &Document) -> Option<SafetyExample> {
        let Self::Exposed { kind, worker, fault } = self else { return None };
        SafetyExample::of(document, kind.as_only_fault(document, worker, *fault))
    }
}

impl SafetyExample {
    /// Returns `None` if the document does no damage with these changes, even in a longer run.
    pub(crate) fn of(document: &Document, mut changes: Vec<ValueChange>) -> Option<Self> {
        let scenario = changed(document, &changes)?.scenario().ok()?;
        let (mut judged, mut duration) = (Trial::new(&scenario).judge(), None);
        if !judged.assessment.is_unsafe {
            judged = Trial::new(&scenario).settle();
            let longer = judged.end.since(SimTime::ZERO).rounded_up_to(Span::from_secs(1));
            changes.push(ValueChange { path: "duration".to_owned(), value: Dur(longer).to_string() });
            duration = Some(longer);
        }
        let does_damage = judged.assessment.data == Data::Damaged;
        judged.assessment.is_unsafe.then_some(Self { changes, duration, does_damage })
    }
}
