//! Lock services that run on independent servers, without a replicated log.

use std::rc::Rc;

use kernel::{Keepalive, ProcessId, Span};
use locks::claim::{ClaimRule, ReleaseRule};
use locks::dynamodb_item::DynamodbItem;
use locks::lab::Lab;
use locks::message_queue::MessageQueue;
use locks::postgres_advisory::{Config, Pool, Postgres, Scope};
use locks::postgres_row::{PostgresRow, Release};
use locks::record::{ExpiryRule, RecordRules};
use locks::redis::Redis;
use locks::redis_replicated::{self, RedisReplicated};
use locks::regions::Region;
use locks::service::{Durability, ServerConfig};
use locks::{
    AnyService, ClientKind, Token, claim, dynamodb_lock_client, handover, kubernetes, record, redlock,
};

use super::super::workers::clock;
use super::{ServiceSetup, server};
use actors::Actor;
use document::model::{
    self, AdvisoryScope, DurationOf, Persistence, Pooler, RedisClaim, RedisRelease, RedisToken, RowClaim,
    RowRelease, Takeover, Timestamps,
};

fn single_server(service: AnyService, durability: Durability) -> Actor {
    server(locks::ServerConfig::Single(Rc::new(ServerConfig { service, durability })))
}

fn durability(persistence: Persistence) -> Durability {
    match persistence {
        Persistence::None => Durability::Never,
        Persistence::Everysec => Durability::Every(Span::from_secs(1)),
        Persistence::Always => Durability::BeforeAnswer,
    }
}

fn redis_client(claim: RedisClaim, release: RedisRelease) -> ClientKind {
    let claim = match claim {
        RedisClaim::Atomic => ClaimRule::Atomic,
        RedisClaim::SetThenExpire => ClaimRule::SetThenExpire,
        RedisClaim::CheckThenSet => ClaimRule::CheckThenSet,
    };
    let release = match release {
        RedisRelease::Atomic => ReleaseRule::Atomic,
        RedisRelease::CheckThenDelete => ReleaseRule::CheckThenDelete,
        RedisRelease::Delete => ReleaseRule::Delete,
    };
    ClientKind::Claim(claim::Protocol::in_steps(claim, release))
}

fn row_client(claim: RowClaim) -> ClientKind {
    let claim = match claim {
        RowClaim::Atomic => ClaimRule::Atomic,
        RowClaim::CheckThenWrite => ClaimRule::CheckThenSet,
    };
    ClientKind::Claim(claim::Protocol::in_steps(claim, ReleaseRule::Atomic))
}

/// Returns the rule by which a candidate judges a record. `unchanged` is the library's own.
fn expiry(takeover: Takeover, margin: Span, unchanged: ExpiryRule) -> ExpiryRule {
    match takeover {
        Takeover::Unchanged => unchanged,
        Takeover::UnchangedOnWall => ExpiryRule::ElapsedOnWall,
        Takeover::Timestamp => ExpiryRule::Timestamp { margin },
    }
}

impl ServiceSetup for model::Redis {
    fn server(&self, _members: &Rc<[ProcessId]>, _me: ProcessId) -> Actor {
        let counts = self.token == RedisToken::Counter;
        let service = Redis::new(counts, Token(self.initial_counter)).with_clock(clock(self.clock));
        single_server(AnyService::Redis(service), durability(self.persistence))
    }
    fn client(&self, _servers: usize) -> ClientKind {
        redis_client(self.claim, self.release)
    }
}

impl ServiceSetup for model::RedisReplicated {
    fn server(&self, members: &Rc<[ProcessId]>, me: ProcessId) -> Actor {
        let config = redis_replicated::Config {
            me,
            servers: members.clone(),
            lag: self.lag.0,
            down_after: self.down_after.0,
            min_replicas: self.min_replicas as usize,
            max_lag: self.max_lag.0,
            wait: self.wait as usize,
            wait_for: self.wait_timeout.0,
            demoted_after: self.demoted_after.0,
        };
        let counts = self.token == RedisToken::Counter;
        let keys = Redis::new(counts, Token(self.initial_counter)).with_clock(clock(self.clock));
        let service = RedisReplicated::new(Rc::new(config), keys);
        single_server(AnyService::RedisReplicated(service), durability(self.persistence))
    }
    fn client(&self, _servers: usize) -> ClientKind {
        redis_client(self.claim, self.release)
    }
}

impl ServiceSetup for model::Redlock {
    fn server(&self, _members: &Rc<[ProcessId]>, _me: ProcessId) -> Actor {
        let service = Redis::new(false, Token(0)).with_clock(clock(self.clock));
        single_server(AnyService::Redis(service), durability(self.persistence))
    }
    fn client(&self, servers: usize) -> ClientKind {
        let drift = self.drift.map_or_else(|| redlock::default_drift(self.ttl.0), |drift| drift.0);
        ClientKind::Redlock(redlock::Protocol::new(
            servers,
            self.quorum.map_or(locks::majority(servers), |quorum| quorum as usize),
            drift,
        ))
    }
}

impl ServiceSetup for model::PostgresAdvisory {
    fn server(&self, _members: &Rc<[ProcessId]>, _me: ProcessId) -> Actor {
        let config = Config {
            scope: match self.scope {
                AdvisoryScope::Session => Scope::Session,
                AdvisoryScope::Transaction => Scope::Transaction,
            },
            keepalive: Keepalive {
                idle: self.keepalives_idle.0,
                interval: self.keepalives_interval.0,
                count: self.keepalives_count as u32,
            },
        };
        let pool = match self.pooler {
            // With session pooling, each client has its own backend, as without a pooler.
            Pooler::None | Pooler::Session => None,
            Pooler::Transaction => {
                let idle_timeout = self.server_idle_timeout.0;
                Some(Pool::new(self.pool_size, self.server_lifetime.0, idle_timeout, self.round_robin))
            }
        };
        let service = Postgres::new(config, pool).close_idle_after(self.effective_idle_timeout());
        single_server(AnyService::PostgresAdvisory(service), Durability::Never)
    }
    fn client(&self, _servers: usize) -> ClientKind {
        ClientKind::Advisory(locks::postgres_advisory::Protocol::default())
    }
}

impl ServiceSetup for model::PostgresRow {
    fn server(&self, _members: &Rc<[ProcessId]>, _me: ProcessId) -> Actor {
        let release = match self.release {
            RowRelease::Keep => Release::KeepsRow,
            RowRelease::Delete => Release::DeletesRow,
        };
        let service = match self.timestamps {
            Timestamps::Server => AnyService::PostgresRow(PostgresRow::new(Token(self.token), release)),
            // The row then works like an item in DynamoDB, which has no clock of its own.
            Timestamps::Client => {
                AnyService::DynamodbItem(DynamodbItem::new(Token(self.token), Span::ZERO, None))
            }
        };
        single_server(service, Durability::BeforeAnswer)
    }
    fn client(&self, _servers: usize) -> ClientKind {
        row_client(self.claim)
    }
}

impl ServiceSetup for model::DynamodbItem {
    fn server(&self, members: &Rc<[ProcessId]>, me: ProcessId) -> Actor {
        let deleted_after = self.deleted_after.map(|after| after.0);
        let service = DynamodbItem::new(Token(self.epoch), self.clock_margin.0, deleted_after)
            .keep_latest_expiry(self.keep_latest_expiry)
            .in_region(Region::among(members, me));
        single_server(AnyService::DynamodbItem(service), Durability::BeforeAnswer)
    }
    fn client(&self, _servers: usize) -> ClientKind {
        row_client(self.claim)
    }
}

impl ServiceSetup for model::DynamodbLockClient {
    fn server(&self, members: &Rc<[ProcessId]>, me: ProcessId) -> Actor {
        let records = dynamodb_lock_client::server().in_region(Region::among(members, me));
        single_server(AnyService::Records(records), Durability::BeforeAnswer)
    }
    fn client(&self, _servers: usize) -> ClientKind {
        ClientKind::Record(record::Protocol::new(RecordRules {
            expiry: expiry(self.takeover, self.clock_margin.0, dynamodb_lock_client::RULES.expiry),
            remembers: self.remember,
            ..dynamodb_lock_client::RULES
        }))
    }
}

impl ServiceSetup for model::Kubernetes {
    fn server(&self, _members: &Rc<[ProcessId]>, _me: ProcessId) -> Actor {
        single_server(AnyService::Records(kubernetes::server(self.transitions)), Durability::BeforeAnswer)
    }
    fn client(&self, _servers: usize) -> ClientKind {
        ClientKind::Record(record::Protocol::new(RecordRules {
            jitter: self.jitter,
            expiry: expiry(self.takeover, self.clock_margin.0, kubernetes::RULES.expiry),
            uses_holders_duration: self.duration_of == DurationOf::Holder,
            ..kubernetes::RULES
        }))
    }
}

impl ServiceSetup for model::Handover {
    fn server(&self, _members: &Rc<[ProcessId]>, _me: ProcessId) -> Actor {
        let copy = handover::FlagServer::new(Token(self.epoch));
        single_server(AnyService::Handover(copy), Durability::BeforeAnswer)
    }
    fn client(&self, servers: usize) -> ClientKind {
        let wait = self.wait.map_or(self.ttl.0 + Span::from_secs(5), |wait| wait.0);
        ClientKind::Handover(handover::Protocol::new(servers, wait))
    }
}

impl ServiceSetup for model::Lab {
    fn server(&self, _members: &Rc<[ProcessId]>, _me: ProcessId) -> Actor {
        single_server(AnyService::Lab(Lab::new(Token(self.token))), Durability::Never)
    }
}

impl ServiceSetup for model::MessageQueue {
    fn server(&self, _members: &Rc<[ProcessId]>, _me: ProcessId) -> Actor {
        let mut queue =
            MessageQueue::new(self.late_ack == model::LateAck::UntilRedelivery, self.max_deliveries);
        if self.late_ack == model::LateAck::Always {
            queue = queue.accepting_all();
        }
        if let Some(every) = self.check_interval() {
            let first = kernel::Mono::default() + self.first_check.0;
            queue = queue.checking(first, every, self.check_passes.unwrap_or(1));
        }
        single_server(AnyService::MessageQueue(queue), Durability::BeforeAnswer)
    }
    fn client(&self, _servers: usize) -> ClientKind {
        let protocol = claim::Protocol::in_steps(ClaimRule::Atomic, ReleaseRule::Acknowledge);
        ClientKind::Claim(protocol.prefetching(self.prefetch))
    }
}

pub(super) fn felix_in_memory() -> Actor {
    single_server(AnyService::Felix(locks::felix::MemoryCache::default()), Durability::Never)
}

impl ServiceSetup for model::NoLock {
    fn server(&self, _members: &Rc<[ProcessId]>, _me: ProcessId) -> Actor {
        unreachable!("lock kind `none` has no servers")
    }
    fn client(&self, _servers: usize) -> ClientKind {
        ClientKind::NoLock(locks::no_lock::Protocol)
    }
}
