//! The runs among which a search chooses.

use std::sync::Arc;

use document::model::Scenario;
use document::{Document, Problems};
use kernel::Span;

use crate::kit::catalogue::Entry;
use crate::kit::new_fault::NewFault;
use crate::kit::sweep::Survey;
use crate::kit::violation::Sought;

/// A fault, and its start.
pub(super) type Placed = (NewFault, Span);

/// A document with its own faults disabled, and the faults that can be added.
#[derive(Debug)]
pub(super) struct Space {
    pub(super) document: Document,
    pub(super) duration: Span,
    pub(super) survey: Arc<Survey>,
    /// The faults that combinations are made of.
    pub(super) choices: Vec<Entry>,
    pub(super) sought: Sought,
}

impl Space {
    /// Returns the document with these faults, and their ids.
    pub(super) fn with_faults(&self, faults: &[Placed]) -> Result<(Document, Vec<String>), Problems> {
        let mut document = self.document.clone();
        if faults.iter().any(|(_, start)| *start > self.duration) {
            document.set("duration", &self.survey.scenario.duration.to_string())?;
        }
        let mut ids = Vec::new();
        for (fault, start) in faults {
            ids.extend(fault.add_each_to(&mut document, *start)?);
        }
        Ok((document, ids))
    }

    /// Returns `None` if a fault is impossible together with the others.
    pub(super) fn scenario(&self, faults: &[Placed]) -> Option<Scenario> {
        self.with_faults(faults).ok()?.0.scenario().ok()
    }
}
