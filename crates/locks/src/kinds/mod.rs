//! One interface to every kind of lock service, for the scenarios that run them and the workers
//! that embed their clients.
//!
//! To add a service on a replicated log, write a module beside `consul` and add a line to
//! `registry`. A service of another shape also needs a variant in [`AnyService`].

mod message;
mod query;
mod registry;
mod server;
mod single;
mod types;

pub(crate) use message::ClientMessage;
pub use message::Msg;
pub use message::Peer;
pub use query::{HolderQuery, HolderState, RequestPurpose};
pub(crate) use query::{HolderReply, HolderRequest};
pub use registry::{AnyReplica, ClientKind, Reply, Request};
pub use server::{Server, ServerConfig};
pub use single::AnyService;
pub use types::{Disk, ServerTimer, ServerTypes, Write};
