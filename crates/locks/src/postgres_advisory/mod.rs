//! PostgreSQL's advisory locks: bound to a connection, without a lease, a TTL or a token.
//!
//! A session lock (`pg_try_advisory_lock`, `pg_advisory_lock`) belongs to the backend. It is
//! counted, survives a rollback, and is freed by an equal number of unlocks or by the end of the
//! backend. A lock of scope `transaction` (`pg_advisory_xact_lock`) is freed by commit or rollback.
//! Locks exist only in the server's memory: a restart or a failover frees them all, whatever their
//! holders believe.
//!
//! No clock is involved. The server learns that a client is gone when the connection closes: at
//! once if the process dies and its host lives, or through TCP keepalive (`tcp_keepalives_idle`,
//! two hours) if the host is down or partitioned. A paused process keeps its connection, and with
//! it the lock, for as long as the pause lasts.
//!
//! Behind a pooler in transaction mode (PgBouncer's `pool_mode = transaction`) the backend belongs
//! to the pooler, and a session lock belongs to the connection on which the statement happened to
//! run. The unlock may run on another connection: it returns false, and the lock stays. The next
//! client on the same connection is granted the lock as well, and the death of a client frees
//! nothing. With `pool_mode = session` each client has a backend of its own, and the final `DISCARD
//! ALL` frees its locks.
//!
//! Not modelled: deadlocks and their timeout, shared locks, lock and statement timeouts, the
//! two-integer key space, `client_connection_check_interval` (here a disconnected waiter leaves the
//! queue at once; in PostgreSQL it is granted the lock, which is freed when the answer cannot be
//! sent), and a pooler process that can die on its own.
//!
//! Sources: `src/backend/utils/adt/lockfuncs.c`, `src/backend/storage/lmgr/lock.c`,
//! `src/backend/libpq/pqcomm.c`, the documentation's "Advisory Locks" and "Connections and
//! Authentication"; PgBouncer's `objects.c`, `janitor.c` and its documentation of `server_lifetime`
//! and `server_round_robin`.

mod client;
mod kind;
mod pool;
mod server;

pub use client::Protocol;
pub use kind::{AdvisoryScope, Pooler, Settings};
pub use pool::Pool;
pub use server::LockHold;
pub use server::{Config, Postgres};

use crate::kinds::{HolderReply, HolderRequest, HolderState, RequestPurpose};
use crate::{GrantId, Key};

/// A statement of a client. `session` is the client's connection number; `nonce` is the client's id
/// for one lock or attempt.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum Request {
    /// Acquires the lock.
    Lock {
        lock: Key,
        session: u64,
        nonce: u64,
        /// True waits in the queue (`pg_advisory_lock`); false returns at once
        /// (`pg_try_advisory_lock`).
        blocking: bool,
    },
    /// Ends the lock or the wait: `pg_advisory_unlock`, or the end of the transaction.
    Unlock { lock: Key, session: u64, nonce: u64 },
    /// Any statement, sent to check the connection.
    Ping {
        /// Lock held on the connection.
        lock: Key,
        session: u64,
        nonce: u64,
    },
    /// Reads whether the lock is held (`pg_locks`).
    Query { lock: Key },
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum Reply {
    Granted(GrantId),
    /// Another backend holds the lock.
    Taken,
    /// Result of `pg_advisory_unlock`: false if the backend did not hold the lock.
    Unlocked(bool),
    /// True if the connection and the lock held on it still exist, as far as a statement can show.
    Connected(bool),
    /// True if the lock is held.
    IsHeld(bool),
}

impl HolderRequest for Request {
    fn query(lock: crate::Key, _grant: Option<crate::Token>, _now: kernel::Now) -> Self {
        Self::Query { lock }
    }
    fn purpose(&self) -> RequestPurpose {
        match self {
            Self::Lock { .. } => RequestPurpose::Claim,
            Self::Ping { .. } => RequestPurpose::Renewal,
            Self::Unlock { .. } => RequestPurpose::Release,
            Self::Query { .. } => RequestPurpose::Query,
        }
    }
}

impl HolderReply for Reply {
    fn holder_state(&self) -> Option<HolderState> {
        match self {
            Self::IsHeld(held) => Some(HolderState::held(*held)),
            _ => None,
        }
    }
    fn is_taken(&self) -> bool {
        *self == Self::Taken
    }
    fn other_name(&self) -> Option<&'static str> {
        match *self {
            Self::Unlocked(false) => Some("not-unlocked"),
            Self::Connected(false) => Some("not-connected"),
            Self::IsHeld(is_held) => Some(HolderState::name(is_held)),
            _ => None,
        }
    }
}
