//! Store configuration, with defaults.

use std::rc::Rc;

use ::stores::{
    ClaimMethod, Dynamodb, ExternalApi, FencedRow, IdGenerator, Idempotency, Kafka, Kind, Reservation,
    S3Manifest, SessionChecked, Sql, Stream, Unfenced, VersionedRow, journal::Journal,
};
use kernel::{ProcessId, Span};

use document::Dur;
use document::model::{self, Equal, PutCondition, Scenario, Store, StoreKind};

use super::Topology;
use super::service::Service;
use super::workers::holder_query;
use actors::{GrantChecker, GrantCheckerConfig};

/// Default duration of a transaction.
const TRANSACTION_TIME: Span = Span::from_millis(5);
/// Default number of partitions of a topic.
const PARTITIONS: u32 = 3;
/// Default time after which the marker of an unfinished API call expires.
const MARKER_TTL: Span = Span::from_secs(60);

fn span(length: Option<Dur>) -> Span {
    length.map_or(Span::ZERO, |length| length.0)
}

pub(super) fn machine(store: &Store) -> ::stores::Store {
    ::stores::Store::new(kind(store), span(store.check_gap))
}

/// Returns the stores in the lock's own database, each with the time between a check and its write.
pub(super) fn in_database(scenario: &Scenario, topology: &Topology) -> Vec<(ProcessId, Span)> {
    let mut found = Vec::new();
    for (store, (process, _)) in scenario.store.iter().zip(&topology.stores) {
        if store.is_in_database_of(&scenario.lock) {
            found.push((*process, span(store.check_gap)));
        }
    }
    found
}

/// Configures the check of grants with the lock service, for session-checked stores.
pub(super) fn grant_checker(
    scenario: &Scenario,
    topology: &Topology,
    me: ProcessId,
    service: &Service<'_>,
) -> Option<GrantChecker> {
    let (Kind::SessionChecked(_), lock) = (topology.kind_of(me)?, topology.lock_of(me)?) else { return None };
    if let Some((_, gap)) = in_database(scenario, topology).into_iter().find(|(store, _)| *store == me) {
        return Some(GrantChecker::in_database(topology.only_server()?, lock.clone(), gap == Span::ZERO));
    }
    let question = holder_query(scenario, lock, service);
    Some(GrantChecker::new(Rc::new(GrantCheckerConfig { members: service.members(), question })))
}

pub(super) fn kind(store: &Store) -> Kind {
    let transaction = store.transaction_time.map_or(TRANSACTION_TIME, |transaction| transaction.0);
    match store.kind {
        StoreKind::Unfenced => Kind::Unfenced(Unfenced),
        StoreKind::FencedRow => Kind::FencedRow(fence(store)),
        StoreKind::VersionedRow => Kind::VersionedRow(VersionedRow),
        StoreKind::S3Manifest => Kind::S3Manifest(S3Manifest {
            nonce: store.nonce.unwrap_or(true),
            upload: span(store.upload_time),
        }),
        StoreKind::ExternalApi => Kind::ExternalApi(ExternalApi {
            idempotency: store.idempotency.as_ref().map(|keys| Idempotency {
                keep: keys.retention.0,
                marker: keys.in_progress_timeout.map_or(MARKER_TTL, |marker| marker.0),
            }),
            call: span(store.response_delay),
        }),
        StoreKind::Dynamodb => Kind::Dynamodb(Dynamodb {
            fence: fence(store),
            if_absent: store.put_condition == Some(PutCondition::IfAbsent),
            transaction,
        }),
        StoreKind::Stream => Kind::Stream(Stream),
        StoreKind::IdGenerator => {
            Kind::IdGenerator(IdGenerator { persists_timestamp: store.keep_last_timestamp.unwrap_or(true) })
        }
        StoreKind::Kafka => Kind::Kafka(Kafka {
            partitions: store.partitions.unwrap_or(PARTITIONS),
            verifies_epoch: store.verify_transactions.unwrap_or(false),
            transaction: span(store.transaction_time),
        }),
        StoreKind::SessionChecked => Kind::SessionChecked(SessionChecked),
        StoreKind::Reservation => Kind::Reservation(Reservation { ttl: store.fence_ttl.map(|ttl| ttl.0) }),
        StoreKind::Journal => Kind::Journal(Journal { nodes: store.journal_nodes().len() + 1 }),
        StoreKind::Sql => {
            Kind::Sql(Sql { claim_method: claim_method(store), fence: fence(store), transaction })
        }
    }
}

fn claim_method(store: &Store) -> ClaimMethod {
    match store.claim {
        Some(model::ClaimMethod::RowLock) => {
            ClaimMethod::RowLock { idle: store.idle_timeout.map(|timeout| timeout.0) }
        }
        Some(model::ClaimMethod::ConditionalUpdate) => ClaimMethod::ConditionalUpdate,
        Some(model::ClaimMethod::UniqueKey) => ClaimMethod::UniqueKey,
        Some(model::ClaimMethod::Fence) | None => ClaimMethod::Fence,
    }
}

fn fence(store: &Store) -> FencedRow {
    FencedRow {
        equal: match store.equal_token {
            Some(Equal::Rejected) => ::stores::Equal::Rejected,
            Some(Equal::Accepted) | None => ::stores::Equal::Accepted,
        },
        ttl: store.fence_ttl.map(|ttl| ttl.0),
    }
}
