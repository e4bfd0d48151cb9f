//! One interface to every kind of lock service, for the documents that configure them, the scenarios that run them and the
//! workers that embed their clients.

mod kind;
mod lock;
mod log;
mod mechanism;
mod message;
pub(crate) mod prelude;
mod query;
mod registry;
mod server;
mod types;
mod view;

pub use kind::{Feature, Kind, LockSample, Phrases, Shape, WaitSupport};
pub use lock::Usage;
pub use log::{Log, Reads};
pub use mechanism::Mechanism;
pub use mechanism::{Connection, Expiry, Hold, Queue, Replicas, Replication, Tokens};
pub(crate) use message::ClientMessage;
pub use message::{Msg, Peer};
pub use query::{HolderQuery, HolderState, RequestPurpose};
pub(crate) use query::{HolderReply, HolderRequest};
pub use registry::{AnyReplica, AnyService, ClientKind, KEYS, KINDS, Lock, Reply, Request};
pub use server::{Server, ServerConfig};
pub use types::{Disk, ServerTimer, ServerTypes, Write};
pub(crate) use view::Describe;
pub use view::StateView;
