//! A journal replicated to a majority of nodes, with epochs. A model of HDFS's Quorum Journal
//! Manager that works with single entries.
//!
//! Before it writes, a writer asks a majority of the nodes for their promised epochs, makes a
//! majority promise the next epoch, and brings a majority to the same journal. An entry that an
//! earlier writer left on some nodes may have been accepted, so the new writer completes it.
//!
//! A node rejects requests with a lower epoch than it has promised. An entry is accepted when a
//! majority has it, and a writer that a majority rejects is fenced. A node that missed the new
//! epoch still accepts entries from the old writer, but a single node is no majority.
//!
//! The journal manages its own epochs. The writer with the newest epoch can write, whatever the
//! lock service says.
//!
//! Left out: segments (a node that has missed entries catches up when the next writer starts, not
//! at the end of a segment), formatting, and the rule that readers see only entries known to be
//! accepted.
//!
//! Sources: HDFS-3077's design document; `Journal.java` (`newEpoch`, `checkRequest`, `journal`,
//! `acceptRecovery`) and `QuorumJournalManager.java` (`createNewUniqueEpoch`,
//! `recoverUnclosedSegment`) in Apache Hadoop.

mod client;
mod node;

use std::rc::Rc;

use format::base::limits::JOURNAL_NODES_MAX;
use format::check::Check;
use kernel::ProcessId;

pub use client::{Client, Outgoing};
pub use node::{Node, NodeState, NodeTypes};

use crate::settings::KindSettings;
use crate::{
    Admission, CheckWords, Guard, Kind, Op, Properties, Rejection, Row, SampleLock, StoreCheck, StoreSample,
    StoreState, Token, Version,
};

/// A replicated journal. Each node checks the writer's epoch, and an entry is accepted when a
/// majority has it.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct Settings {
    /// Names of the further journal nodes. The store itself is the first node. At most 8. Default:
    /// ["NAME-b", "NAME-c"], where NAME is the name of the store.
    #[serde(default)]
    nodes: Option<Vec<String>>,
}

impl KindSettings for Settings {
    const ABOUT: &'static str =
        "A replicated journal. An entry counts when a majority of the nodes has accepted it.";

    fn build(&self) -> Kind {
        Kind::Journal(Journal { nodes: self.nodes().len() + 1 })
    }
    fn sample(&self, _lock: SampleLock) -> Option<StoreSample> {
        None
    }
    fn check(&self, check: &mut Check<'_>) {
        let count = self.nodes().len();
        if count > JOURNAL_NODES_MAX {
            let message = format!("{count} items are too many: the maximum is {JOURNAL_NODES_MAX}");
            check.report("nodes", message);
        }
    }
    fn nodes(&self) -> &[String] {
        self.nodes.as_deref().unwrap_or_default()
    }
    fn resolve(&mut self, name: &str) {
        self.nodes.get_or_insert_with(|| vec![format!("{name}-b"), format!("{name}-c")]);
    }
}

const PROPERTIES: Properties = Properties {
    check: StoreCheck::Epoch,
    can_reject: true,
    claim_excludes: true,
    only_appends: false,
    makes_ids: false,
    is_replicated: true,
    fence_switch: None,
    words: CheckWords::EPOCH,
    claimed: "raised the epoch",
    replays: None,
};

/// Describes the writes to a journal. The nodes decide about them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Journal {
    /// Number of nodes.
    pub nodes: usize,
}

/// Returns the size of a majority.
pub const fn majority(nodes: usize) -> usize {
    nodes / 2 + 1
}

/// An entry of the journal.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub struct Entry {
    pub writer: ProcessId,
    /// ID of the writer's request.
    pub request_id: u32,
    pub op: Op,
}

/// End of a node's journal.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, kernel::TraceText)]
pub struct Tail {
    /// Transaction ID of the last entry; 0 if the journal is empty.
    pub txid: u32,
    /// Epoch of the writer that wrote the entry to this node, or copied it in a recovery.
    pub epoch: u32,
    /// Epoch in which the entry was first written.
    pub written: u32,
    pub last: Option<Entry>,
    /// Row after all entries.
    pub row: Row,
}

/// Request of a writer to a node.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum Request {
    /// Return the promised epoch and the end of the journal.
    State,
    /// Promise this epoch, and reject requests with a lower epoch from then on.
    NewEpoch(u32),
    /// Replace the end of the journal.
    Recover {
        /// Epoch of the writer.
        epoch: u32,
        tail: Tail,
    },
    /// Append an entry.
    Append {
        /// Epoch of the writer.
        epoch: u32,
        /// Transaction ID of the entry.
        txid: u32,
        op: Op,
    },
}

/// Reply of a node.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum Reply {
    /// Answers a request for the node's state.
    State {
        /// Promised epoch.
        promised: u32,
        tail: Tail,
    },
    /// The node has promised the epoch. Contains the end of its journal.
    Promised(Tail),
    /// The node has persisted the entry or the recovered end.
    Done,
    /// The node rejected the request.
    Rejected(Rejection),
}

/// Request to a node, or its reply. A writer sends each request to all nodes, in a numbered round.
#[derive(Clone, PartialEq, Debug, kernel::TraceText)]
pub enum Msg {
    Request {
        /// Number of the round.
        round_id: u32,
        /// ID of the worker's request that the round is for.
        request_id: u32,
        request: Request,
    },
    Reply {
        /// Number of the round.
        round_id: u32,
        reply: Reply,
    },
}

impl From<Msg> for crate::Msg {
    fn from(msg: Msg) -> Self {
        Self::Journal(Rc::new(msg))
    }
}

/// Events that a node records in the trace.
#[derive(Clone, Copy, PartialEq, Debug, kernel::TraceText)]
pub enum Note {
    /// The node promised an epoch.
    Promised(u32),
    /// The node appended an entry.
    Appended {
        /// Epoch of the writer.
        epoch: u32,
        /// Transaction ID of the entry.
        txid: u32,
        entry: Entry,
        /// Row after the entry.
        row: Row,
    },
    /// The node replaced the end of its journal in a recovery.
    Recovered {
        /// Writer that started the recovery.
        by: ProcessId,
        /// ID of the writer's request.
        request_id: u32,
        /// Epoch of the writer.
        epoch: u32,
        /// New end of the journal.
        tail: Tail,
    },
    /// The node rejected an entry.
    Rejected { entry: Entry, why: Rejection },
}

impl From<Note> for crate::Note {
    fn from(note: Note) -> Self {
        Self::Journal(Box::new(note))
    }
}

impl Guard for Journal {
    fn properties(&self) -> &'static Properties {
        &PROPERTIES
    }
    /// Never called for a write: the nodes decide.
    fn admit(&self, _shelf: &StoreState, _op: Op) -> Admission {
        Admission::ACCEPT
    }
    fn describe_precondition(&self, op: Op) -> Option<String> {
        match op.precondition()?.version() {
            Version::NONE => None,
            Version(epoch) => Some(format!("epoch {epoch}")),
        }
    }
    fn reason(&self, _op: Op, _fence: Option<Token>) -> String {
        format!("{} of {} nodes have the entry", majority(self.nodes), self.nodes)
    }
}
