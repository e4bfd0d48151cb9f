//! Checks each write's grant with the lock service before passing the write to the store.

pub(crate) mod database;
mod query;

use std::rc::Rc;

use kernel::{Input, Now, Outbox, ProcessId, Rng};
use locks::{HolderQuery, Key};
use stores::Store;

use self::database::DatabaseCheck;
use self::query::QueryCheck;
use crate::types::SimTypes;

/// Configuration of a [`GrantChecker`].
#[derive(Clone, Debug)]
pub struct GrantCheckerConfig {
    /// Members of the lock service.
    pub members: Rc<[ProcessId]>,
    /// Query for the holder of the lock that protects the store.
    pub question: HolderQuery,
}

/// Checks writes with the lock service, in front of a store.
#[derive(Clone, Debug)]
pub struct GrantChecker(Method);

#[derive(Clone, Debug)]
enum Method {
    Query(QueryCheck),
    Database(DatabaseCheck),
}

impl GrantChecker {
    /// Creates a checker that asks the lock service over the network, and writes when the answer arrives.
    pub fn new(config: Rc<GrantCheckerConfig>) -> Self {
        Self(Method::Query(QueryCheck::new(config)))
    }

    /// Creates the checker of a store in the database of `server`. Both must run on one host, and share their faults.
    /// With `is_atomic`, check and write are one transaction. Otherwise, the worker sends a statement for each.
    pub fn in_database(server: ProcessId, lock: Key, is_atomic: bool) -> Self {
        Self(Method::Database(DatabaseCheck::new(server, lock, is_atomic)))
    }

    pub(crate) fn start(&self, rng: Rng) -> Self {
        Self(match &self.0 {
            Method::Query(check) => Method::Query(check.start(rng)),
            Method::Database(check) => Method::Database(check.start(rng)),
        })
    }

    /// Returns the number of writes that wait for an answer of the lock service.
    pub fn waiting(&self) -> usize {
        match &self.0 {
            Method::Query(check) => check.waiting(),
            Method::Database(check) => check.waiting(),
        }
    }

    /// Handles writes and the answers of the lock service. Returns all other inputs, which the store handles.
    pub(crate) fn on<'a>(
        &mut self,
        store: &mut Store,
        input: Input<'a, SimTypes>,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) -> Option<Input<'a, SimTypes>> {
        match &mut self.0 {
            Method::Query(check) => check.on(store, input, now, out),
            Method::Database(check) => check.on(store, input, now, out),
        }
    }
}
