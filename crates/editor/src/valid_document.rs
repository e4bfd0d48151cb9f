//! A revision of the edited document. An edit continues the run as far as its result needs. The next edit starts from the
//! duration as it was written, and so gives that time back.

use document::model::Scenario;
use document::{Document, Problem, Problems};
use explore::Continued;

const DURATION: &str = "duration";

/// A valid document and its scenario.
#[derive(Clone, Debug)]
pub struct ValidDocument {
    pub document: Document,
    pub scenario: Scenario,
    /// The duration that the author or the user has given it. That of the document can be longer.
    written_duration: String,
}

impl ValidDocument {
    /// Checks a document, whose duration counts as written.
    ///
    /// # Errors
    /// If it is invalid.
    pub fn new(document: Document) -> Result<Self, Problems> {
        let scenario = document.scenario()?;
        let written_duration = document.get(DURATION).unwrap_or_else(|| scenario.duration.to_string());
        Ok(Self { document, scenario, written_duration })
    }

    pub fn written_duration(&self) -> &str {
        &self.written_duration
    }

    /// Returns the revision as one that was continued from this duration, unless it would be invalid with it.
    #[must_use]
    pub fn continued_from(self, written_duration: &str) -> Self {
        if self.written_duration == written_duration {
            return self;
        }
        let continued = Self { written_duration: written_duration.to_owned(), ..self.clone() };
        if continued.rewound().is_ok() { continued } else { self }
    }

    /// Checks a changed copy of the document. A change of its duration counts as written.
    ///
    /// # Errors
    /// If the copy is invalid.
    pub fn followed_by(&self, changed: Document) -> Result<Self, Problems> {
        let next = Self::new(changed)?;
        let has_same_duration = next.scenario.duration == self.scenario.duration;
        Ok(if has_same_duration { next.continued_from(&self.written_duration) } else { next })
    }

    /// Returns the revision with its written duration, or with as much more as the starts of its faults need.
    ///
    /// # Errors
    /// If another part of the document needs a longer duration.
    pub fn rewound(&self) -> Result<Self, Problems> {
        self.revised(&|_| Ok(()))
    }

    /// Returns the [rewound](Self::rewound) revision after a change. A fault can start at any time.
    pub(crate) fn revised(
        &self,
        change: &dyn Fn(&mut Document) -> Result<(), Problem>,
    ) -> Result<Self, Problems> {
        let mut document = self.document.clone();
        change(&mut document)?;
        document.set(DURATION, &self.written_duration)?;
        Continued::make_room(&mut document)?;
        let scenario = document.scenario()?;
        Ok(self.with(document, scenario))
    }

    /// Returns a later revision with the same written duration.
    pub(crate) fn with(&self, document: Document, scenario: Scenario) -> Self {
        Self { document, scenario, written_duration: self.written_duration.clone() }
    }

    /// Returns the revision with the duration that its result needs.
    #[must_use]
    pub fn with_result(&self) -> Self {
        let rewound = self.rewound().unwrap_or_else(|_| self.clone());
        rewound.lengthened(&Continued::to_result(&rewound.scenario)).unwrap_or(rewound)
    }

    /// Returns the revision with the duration of a continued run, or `None` if that changes nothing.
    pub(crate) fn lengthened(&self, to: &Continued) -> Option<Self> {
        if to.duration == self.scenario.duration.0 {
            return None;
        }
        let mut document = self.document.clone();
        to.apply_to(&mut document).ok()?;
        let scenario = document.scenario().ok()?;
        Some(self.with(document, scenario))
    }

    /// Returns the ids of all faults, disabled ones included.
    pub fn fault_ids(&self) -> Vec<String> {
        self.scenario.fault.iter().map(|fault| fault.id().to_string()).collect()
    }
}
