//! Reads the messages between lock servers from the trace, in one form for all services.

use std::rc::Rc;

use actors::types::{Msg, SimTypes};
use kernel::{InputKind, Record, RecordId, RecordKind, Trace};
use locks::replicated::{MemberMsg, PackedMsg};
use locks::{GrantId, Peer, copies, etcd, regions};
use raft::{LogId, Message};

/// The entries of an append.
#[derive(Clone, Copy)]
pub enum Appended<'a> {
    Etcd(&'a Rc<[raft::Entry<etcd::App>]>),
    Member(&'a Rc<[raft::Entry<locks::replicated::App>]>),
}

impl Appended<'_> {
    pub fn is_empty(self) -> bool {
        match self {
            Self::Etcd(entries) => entries.is_empty(),
            Self::Member(entries) => entries.is_empty(),
        }
    }

    pub fn ids(self) -> Vec<LogId> {
        match self {
            Self::Etcd(entries) => entries.iter().map(|entry| entry.id).collect(),
            Self::Member(entries) => entries.iter().map(|entry| entry.id).collect(),
        }
    }
}

/// A message that replicates a log or elects a leader.
#[derive(Clone, Copy)]
pub enum PeerMessage<'a> {
    /// `commit` is the leader's commit index.
    Append {
        entries: Appended<'a>,
        commit: u64,
    },
    /// A follower has the leader's entries, a replica the primary's state, or a region a copy.
    Confirmation,
    /// A follower lacks the entry before the appended ones.
    Rejection,
    /// `last` is the last entry of the candidate's log.
    VoteRequest {
        last: LogId,
        is_pre_vote: bool,
    },
    Vote {
        is_granted: bool,
        is_pre_vote: bool,
    },
    /// The complete state of a primary.
    State(&'a copies::State),
    /// A replica finds its primary silent.
    Suspicion,
    /// A version of an item for another region, with the grant that it has.
    ItemCopy(Option<GrantId>),
}

impl<'a> PeerMessage<'a> {
    /// Returns the message that a record sends. Heartbeats of Raft and forwarded requests give `None`.
    pub fn of(record: &'a Record<SimTypes>) -> Option<Self> {
        let RecordKind::Sent { msg: Msg::Lock(msg), .. } = &record.what else { return None };
        match msg {
            locks::Msg::Etcd(etcd::Msg::Peer(message)) => Self::of_raft(message, Appended::Etcd),
            locks::Msg::Member(PackedMsg::Other(msg)) if let MemberMsg::Raft(message) = &**msg => {
                Self::of_raft(message, Appended::Member)
            }
            locks::Msg::Peer(peer) => match &**peer {
                Peer::Copies(copies::Peer::Vote { .. }) => Some(Self::Suspicion),
                Peer::Copies(copies::Peer::State(state)) => Some(Self::State(state)),
                Peer::Copies(copies::Peer::Ack { .. }) | Peer::Region(regions::Peer::Ack { .. }) => {
                    Some(Self::Confirmation)
                }
                Peer::Region(regions::Peer::Copy(copy)) => Some(Self::ItemCopy(copy.grant())),
                Peer::Copies(copies::Peer::Promote) => None,
            },
            _ => None,
        }
    }

    fn of_raft<A: raft::App>(
        message: &'a Message<A>,
        appended: fn(&'a Rc<[raft::Entry<A>]>) -> Appended<'a>,
    ) -> Option<Self> {
        Some(match *message {
            Message::Append { ref append, .. } => {
                Self::Append { entries: appended(&append.entries), commit: append.commit }
            }
            Message::Accepted { .. } => Self::Confirmation,
            Message::Rejected { .. } => Self::Rejection,
            Message::PreVote { last, .. } => Self::VoteRequest { last, is_pre_vote: true },
            Message::Vote { last, .. } => Self::VoteRequest { last, is_pre_vote: false },
            Message::PreVoteAnswer { granted, .. } => Self::Vote { is_granted: granted, is_pre_vote: true },
            Message::VoteAnswer { granted, .. } => Self::Vote { is_granted: granted, is_pre_vote: false },
            _ => return None,
        })
    }

    pub fn is_granted_vote(record: &Record<SimTypes>) -> bool {
        matches!(PeerMessage::of(record), Some(PeerMessage::Vote { is_granted: true, is_pre_vote: false }))
    }
}

/// Returns the record that sent the message to which a record is the reaction.
pub fn message_behind(trace: &Trace<SimTypes>, effect: RecordId) -> Option<RecordId> {
    let input = trace.get(trace.get(effect)?.cause)?;
    let is_message = matches!(input.what, RecordKind::Input(InputKind::Message));
    (is_message && input.cause != RecordId::NONE).then_some(input.cause)
}
