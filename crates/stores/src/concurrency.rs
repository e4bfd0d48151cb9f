//! Duration of requests to a store, and the treatment of overlapping requests.

use kernel::Span;

/// Determines how long requests take and what happens when they overlap.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Concurrency {
    /// The store checks a request and applies it after this time, without a second check. With
    /// zero, both are one step.
    CheckThenWrite(Span),
    /// A request holds the row lock for this time. Other requests wait for the lock.
    RowLock(Span),
    /// A claim opens a transaction on the worker's connection and locks the row. The transaction
    /// lasts until a finish commits it or the connection is closed. Other claims wait for the lock.
    Session {
        /// Maximum time that the transaction may wait for its next statement; `None` means no
        /// limit.
        idle: Option<Span>,
    },
    /// A request uses the fence item for some time. Requests that arrive meanwhile are cancelled.
    Exclusive {
        takes: Span,
        /// True if the sender repeats a cancelled request.
        is_retried: bool,
    },
    /// A request takes this time. If another request changes the row meanwhile, this one must be
    /// retried.
    Upload(Span),
    /// A request takes effect at once and is answered after this time.
    Call(Span),
    /// A write is produced at once and committed after this time, unless a raise aborts the
    /// transaction.
    Transaction(Span),
}
