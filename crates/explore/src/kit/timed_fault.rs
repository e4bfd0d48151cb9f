//! A fault whose start and length can vary.

use document::model::{At, Fault, FaultKind};
use document::{Document, EditError, FaultKey, Owner, Path, Problems, Value};
use kernel::{STEP_MICROS, Span};
use scenario::{Judged, Trial};

use crate::kit::trial::with_time;
use crate::kit::vary::Vary;

/// A fault with a start and a length, and the document in which it is enabled.
#[derive(Clone, Debug)]
pub(crate) struct TimedFault {
    pub(crate) document: Document,
    pub(crate) id: String,
    pub(crate) kind: FaultKind,
    /// Key of the length.
    pub(crate) key: FaultKey,
    /// Length in the document, in steps.
    pub(crate) length: u64,
    /// Simulated duration of the scenario, in steps.
    pub(crate) duration: u64,
}

impl TimedFault {
    /// Finds a fault, and enables it if necessary.
    ///
    /// # Errors
    /// If the document is invalid, or if the fault has no length or starts after an event.
    pub(crate) fn new(document: &Document, id: &str) -> Result<Self, Problems> {
        let mut document = document.clone();
        let path = Path::table(Owner::Fault, id);
        let scenario = document.scenario()?;
        let fault = scenario.fault.iter().find(|fault| fault.id() == id);
        let problem = |key: &str, message: &str, hint: Option<&str>| {
            Problems(vec![document.problem_at(&path.join(key), message, hint.map(str::to_owned))])
        };
        let fault = fault.ok_or_else(|| {
            let known = scenario.fault.iter().map(Fault::id);
            Problems(vec![document.problem_at(&path, "unknown fault", document::hint(id, known))])
        })?;
        if fault.kind().is_instant() {
            return Err(problem("", "a fault of this kind happens at an instant and has no length", None));
        }
        if let At::After(_) = fault.at() {
            let hint = Some("set an instant, such as \"4s\"");
            return Err(problem("at", "the fault starts after an event, so its start cannot vary", hint));
        }
        let Some(length) = fault.span() else {
            let hint = Some("set a length, such as \"15s\"");
            return Err(problem("for", "the fault lasts until the end of the simulation", hint));
        };
        let kind = fault.kind();
        document.set_value(&Path::fault(id, FaultKey::ENABLED), Value::Boolean(true))?;
        let (length, duration) = (steps(length.0).max(1), steps(scenario.duration.0).max(1));
        Ok(Self { document, id: id.to_owned(), kind, key: FaultKey::FOR, length, duration })
    }

    /// Returns the path of the start.
    pub(crate) fn at(&self) -> Path {
        Path::fault(&self.id, FaultKey::AT)
    }

    /// Returns the path of the length.
    pub(crate) fn span(&self) -> Path {
        Path::fault(&self.id, self.key)
    }

    pub(crate) fn is_before_send(&self) -> bool {
        self.document.get(&Path::fault(&self.id, FaultKey::POINT)).is_some_and(|point| point == "before-send")
    }

    /// Returns all starts.
    pub(crate) fn starts(&self) -> Vary {
        Vary { path: self.at(), from: Span::ZERO, to: span(self.duration) }
    }

    /// Returns the document with another length.
    pub(crate) fn with_length(&self, steps: u64) -> Result<Document, EditError> {
        with_step(&self.document, &self.span(), steps)
    }

    /// Returns the document with another start.
    pub(crate) fn with_start(&self, start: Span) -> Result<Document, EditError> {
        with_time(&self.document, &self.at(), start)
    }

    /// Returns the settled run without the fault.
    pub(crate) fn run_without(&self) -> Result<Judged, Problems> {
        let mut document = self.document.clone();
        document.set_value(&Path::fault(&self.id, FaultKey::ENABLED), Value::Boolean(false))?;
        Ok(Trial::new(&document.scenario()?).settle())
    }
}

/// Returns the duration of a number of steps.
pub(crate) const fn span(steps: u64) -> Span {
    Span::from_micros(steps * STEP_MICROS)
}

/// Returns the number of whole steps in a duration.
pub(crate) fn steps(span: Span) -> u64 {
    span.as_micros() / STEP_MICROS
}

/// Returns false for a time between two steps.
pub(crate) fn is_whole(time: Span) -> bool {
    time.as_micros().is_multiple_of(STEP_MICROS)
}

/// Returns a document with a duration set to a number of steps.
pub(crate) fn with_step(document: &Document, path: &Path, step: u64) -> Result<Document, EditError> {
    with_time(document, path, span(step))
}
