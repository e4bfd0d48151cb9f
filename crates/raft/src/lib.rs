//! Raft consensus as an embeddable part of a [`kernel`] machine: randomized elections with pre-vote
//! and check-quorum, log replication with a durable term, vote and log, snapshots, transfer of
//! leadership, and linearizable reads by a round of heartbeats or by a leader lease. Membership is
//! fixed, and every peer is a voter.
//!
//! A server embeds a [`Raft`], passes its inputs to it together with an outbox ([`kernel::MapOutbox`]),
//! and receives the committed entries. `Raft` has no I/O and no clock of its own. Its timers use
//! the host's monotonic clock. A message is sent only when the state that it depends on is on disk:
//! [`Raft`] requests the `Persist` effect first, and that effect holds back later sends.
//!
//! The implementation follows Ongaro's thesis, *Consensus: Bridging Theory and Practice* (2014),
//! and etcd-io/raft where the thesis leaves a choice. Each item names its source.
//!
//! ```
//! use kernel::{Effect, Effects, Input, Mono, ProcessId, Rng, Span, Stream};
//! use raft::{App, Config, Disk, ElectionTimeout, Payload, Raft, RaftTypes, Timer};
//!
//! #[derive(Clone, Debug)]
//! struct Words;
//! impl App for Words {
//!     type Command = &'static str;
//!     type Snapshot = ();
//! }
//!
//! // A cluster of one server elects itself when its election timer fires.
//! let me = ProcessId(0);
//! let timeout = ElectionTimeout::uniform(Span::from_millis(100), Span::from_millis(200));
//! let config = Config::new(me, [me], Span::from_millis(50), timeout);
//! let mut raft = Raft::<Words>::start(config, &Disk::default(), Rng::new(Stream::new(1, 1, 1)));
//!
//! let mut out = Effects::<RaftTypes<Words>>::default();
//! raft.on(Input::Boot, Mono::default(), &mut out);
//! let Some(Effect::Arm { timer: Timer::Election, due }) = out.0.pop() else { panic!("no election timer") };
//! raft.on(Input::Timer(Timer::Election), due, &mut out);
//! assert!(raft.is_leader());
//!
//! raft.propose("hello", due, &mut out).expect("the server leads");
//! assert!(matches!(raft.next_committed().unwrap().payload, Payload::Empty), "a term's first entry is empty");
//! assert!(matches!(raft.next_committed().unwrap().payload, Payload::Command("hello")));
//! assert!(raft.next_committed().is_none());
//! ```
#![warn(missing_docs, clippy::wildcard_enum_match_arm)]

mod config;
mod disk;
mod election;
mod heartbeat;
mod leader;
mod log;
mod message;
mod node;
mod note;
mod progress;
mod quiet;
mod quorum;
mod read;
mod replication;
mod snapshot;
mod transfer;
mod types;

pub use config::{Config, ElectionTimeout, Reads};
pub use disk::{Disk, Write};
pub use log::{Entry, Log, LogId, Payload};
pub use message::{Append, Message, Rejection};
pub use node::{Raft, Role, Timer};
pub use note::{Halt, Note, StepDown};
pub use progress::{Flow, Progress};
pub use quorum::{VOTERS_MAX, majority, reached_by_majority};
pub use read::ReadState;
pub use replication::Dropped;
pub use snapshot::Snapshot;
pub use types::{App, RaftTypes};
