//! Gives a move its run, and the duration that this run needs.

use std::rc::Rc;

use explore::Continued;
use scenario::Run;

use crate::valid_document::ValidDocument;

/// Returns the run of a document, or `None` if that would keep the hand waiting.
pub(crate) type Simulate<'a> = &'a dyn Fn(&Rc<ValidDocument>) -> Option<Run>;

/// A revision and its run.
#[derive(Clone, Debug)]
pub struct Evaluated {
    pub document: Rc<ValidDocument>,
    /// `None` if the run is too long to follow the hand.
    pub run: Option<Rc<Run>>,
}

impl Evaluated {
    /// Simulates a [rewound](ValidDocument::rewound) revision. Most have their result as soon as their faults have ended, so
    /// they take one simulation.
    pub(crate) fn of(rewound: ValidDocument, simulate: Simulate<'_>) -> Self {
        let rewound = Rc::new(rewound);
        let lengthened = |to: &Continued| rewound.lengthened(to).map_or_else(|| Rc::clone(&rewound), Rc::new);
        let mut document = lengthened(&Continued::past_faults(&rewound.scenario));
        let mut run = simulate(&document);
        if run.as_ref().is_some_and(|run| Continued::is_needed(&rewound.scenario, run)) {
            let needed = Continued::to_result(&rewound.scenario);
            if needed.duration != document.scenario.duration.0 {
                document = lengthened(&needed);
                run = simulate(&document);
            }
        }
        Self { document, run: run.map(Rc::new) }
    }

    /// Continues a run that was too long to follow the hand.
    pub(crate) fn with_result(self) -> Self {
        if self.run.is_some() {
            return self;
        }
        let continued = self.document.with_result();
        if continued.scenario.duration == self.document.scenario.duration {
            return self;
        }
        Self { document: Rc::new(continued), run: None }
    }

    /// Tests the causes of the run.
    pub(crate) fn explain(&mut self) {
        if let Some(run) = &mut self.run
            && run.can_explain()
        {
            Rc::make_mut(run).explain();
        }
    }
}
