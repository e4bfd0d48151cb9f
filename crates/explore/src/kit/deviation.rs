//! The way in which a run differs from the scenario as written.

use document::Path;
use document::model::Fault;
use kernel::Span;

use crate::kit::catalogue::Role;
use crate::kit::new_fault::NewFault;

/// The difference that matters for the result of a run. A [`Fault`] is one of the scenario, with its values as written.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) enum Deviation {
    #[default]
    AsWritten,
    NoFault,
    /// Another fault, with the role of its target.
    Added(NewFault, Role),
    /// The same for a pause between the check of the lease and the write.
    AddedAfterCheck(NewFault, Role),
    /// Another fault, with its start.
    AddedAt(NewFault, Span),
    /// The server with this name stays down.
    ServerDown(String),
    /// The duration at this path has another value.
    Value(Path, Span),
    /// A fault starts at an instant.
    Start(Box<Fault>, Span),
    /// A fault has another start, or another delay after the event that it waits for. It can also have another length.
    VariedStart {
        fault: Box<Fault>,
        start: Span,
        length: Option<Span>,
    },
    /// With `is_least`, the failure begins at this length.
    Length {
        fault: Box<Fault>,
        length: Span,
        is_least: bool,
    },
    /// Faults are larger, or else smaller.
    Resized {
        faults: Vec<Fault>,
        is_larger: bool,
    },
    /// Faults end at one instant.
    CommonEnd(Vec<Fault>, Span),
}
