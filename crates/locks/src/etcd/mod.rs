//! etcd: leases and keys in one replicated log.
//!
//! Grants, transactions, revocations and expiries go through the log. Keep-alives do not: the
//! leader only moves the deadline in its memory. So a new leader restarts every lease, at its full
//! length (plus one election timeout in real etcd) or at the remaining time of the last checkpoint.
//! The fencing token is the revision at which the lock's key was created.
//!
//! Not modeled:
//! - limits that matter only with hundreds of leases: at most 1,000 expire in a second, and a new
//!   leader spreads the rest;
//! - `TimeToLive` and compaction;
//! - the check by which a stalled leader notices before it renews (`ensureLeadership`, since 3.4.31
//!   and 3.5.13).
//!
//! Sources: `server/lease/lessor.go`, `server/etcdserver/v3_server.go`,
//! `server/storage/mvcc/kvstore_txn.go`, `client/v3/concurrency/{key,mutex,session}.go` of etcd.

mod api;
mod client;
mod kind;
mod kv;
mod lessor;
mod server;

pub use api::{
    Command, Compare, EtcdError, Field, Found, KvOp, Msg, Relation, Reply, Request, Txn, TxnReply,
};
pub use client::Protocol;
pub use kind::{Checkpoint, Settings};
pub use kv::LeaseRecord;
pub use kv::{Action, Change, Effect, KeyValue, State};
pub use lessor::{Checkpoints, LeaseTimes};
pub use server::ServerDisk;
pub use server::{App, InitialState, Server, ServerConfig, ServerTimer, ServerTypes, ServerWrite};
