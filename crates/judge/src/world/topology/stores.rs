//! Store configuration, with defaults.

use std::rc::Rc;

use ::stores::StoreCheck;
use kernel::{ProcessId, Span};

use document::model::{Scenario, Store};

use super::Topology;
use super::service::Service;
use super::workers::holder_query;
use actors::{GrantChecker, GrantCheckerConfig, Table};

fn check_gap(store: &Store) -> Span {
    store.durations().check_gap.unwrap_or_default().0
}

pub(super) fn machine(store: &Store) -> ::stores::Store {
    ::stores::Store::new(store.settings.build(), check_gap(store))
}

/// Returns the stores in the lock's own database, each with the time between a check and its write.
pub(super) fn in_database(scenario: &Scenario, topology: &Topology) -> Vec<(ProcessId, Span)> {
    let mut found = Vec::new();
    for (store, (process, _)) in scenario.store.iter().zip(&topology.stores) {
        if store.is_in_database_of(&scenario.lock) {
            found.push((*process, check_gap(store)));
        }
    }
    found
}

/// Returns the table that each server of a database with standbys has.
pub(super) fn table(scenario: &Scenario, topology: &Topology) -> Option<Table> {
    let process = topology.table?;
    let store = super::named(&scenario.store, |store| &store.name, topology.name(process));
    Some(Table::new(machine(store), topology.lock_of(process)?.clone(), check_gap(store) == Span::ZERO))
}

/// Configures the check of grants with the lock service, for session-checked stores.
pub(super) fn grant_checker(
    scenario: &Scenario,
    topology: &Topology,
    me: ProcessId,
    service: &Service<'_>,
) -> Option<GrantChecker> {
    if topology.check_of(me) != StoreCheck::Grant {
        return None;
    }
    let lock = topology.lock_of(me)?;
    if let Some((_, gap)) = in_database(scenario, topology).into_iter().find(|(store, _)| *store == me) {
        return Some(GrantChecker::in_database(topology.only_server()?, lock.clone(), gap == Span::ZERO));
    }
    let question = holder_query(scenario, lock);
    Some(GrantChecker::new(Rc::new(GrantCheckerConfig { members: service.members(), question })))
}
