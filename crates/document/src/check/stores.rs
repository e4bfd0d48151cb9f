//! Checks stores.

use kernel::Span;

use super::Checker;
use crate::model::{ClaimMethod, Store, StoreKind};
use StoreKind::{
    Dynamodb, ExternalApi, FencedRow, IdGenerator, Journal, Kafka, Reservation, S3Manifest, SessionChecked,
    Sql, Unfenced, VersionedRow,
};
use format::base::limits::{JOURNAL_NODES_MAX, PARTITIONS_MAX};
use format::base::{Location, list};

impl Checker<'_> {
    pub(super) fn stores(&mut self) {
        for (index, store) in self.raw.store.iter().enumerate() {
            let location = Location::root().key("store").item(index, Some(&store.name));
            self.keys_of_kind(&location, store);
            self.delay(location.key("disk_latency"), Some(store.disk_latency));
            self.delay(location.key("check_gap"), store.check_gap);
            self.delay(location.key("transaction_time"), store.transaction_time);
            self.delay(location.key("upload_time"), store.upload_time);
            self.delay(location.key("response_delay"), store.response_delay);
            self.interval(location.key("idle_timeout"), store.idle_timeout);
            self.delay(location.key("idle_timeout"), store.idle_timeout);
            self.claim(&location, store);
            let nodes = store.nodes.as_ref().map_or(0, Vec::len);
            self.count(location.key("nodes"), nodes, JOURNAL_NODES_MAX);
            self.lifetimes(&location, store);
            if let Some(partitions) = store.partitions.filter(|n| *n == 0 || *n > PARTITIONS_MAX) {
                let message = format!("{partitions} is out of range: expected 1 to {PARTITIONS_MAX}");
                self.report(location.key("partitions"), message);
            }
            self.grant_query(&location, store);
            self.protecting_lock(location, store);
        }
    }

    /// Rejects keys that the kind of the store does not use: their author expects an effect.
    fn keys_of_kind(&mut self, location: &Location, store: &Store) {
        // An unfenced store may keep the keys of a fenced row, so that users can switch the fence.
        let keys: [(&str, bool, &[StoreKind]); 11] = [
            ("equal_token", store.equal_token.is_some(), &[FencedRow, Sql, Dynamodb, Unfenced]),
            ("fence_ttl", store.fence_ttl.is_some(), &[FencedRow, Reservation, Unfenced]),
            ("check_gap", store.check_gap.is_some(), &[FencedRow, VersionedRow, SessionChecked, Unfenced]),
            ("transaction_time", store.transaction_time.is_some(), &[Sql, Dynamodb, Kafka]),
            ("upload_time", store.upload_time.is_some(), &[S3Manifest]),
            ("nonce", store.nonce.is_some(), &[S3Manifest]),
            ("idempotency", store.idempotency.is_some(), &[ExternalApi]),
            ("response_delay", store.response_delay.is_some(), &[ExternalApi]),
            ("put_condition", store.put_condition.is_some(), &[Dynamodb]),
            ("keep_last_timestamp", store.keep_last_timestamp.is_some(), &[IdGenerator]),
            ("partitions", store.partitions.is_some(), &[Kafka]),
        ];
        let verify = ("verify_transactions", store.verify_transactions.is_some(), [Kafka].as_slice());
        let claim = ("claim", store.claim.is_some(), [Sql].as_slice());
        let nodes = ("nodes", store.nodes.is_some(), [Journal].as_slice());
        let idle = ("idle_timeout", store.idle_timeout.is_some(), [Sql].as_slice());
        for (key, is_said, kinds) in keys.into_iter().chain([verify, claim, idle, nodes]) {
            if is_said && !kinds.contains(&store.kind) {
                let names: Vec<&str> = kinds.iter().map(|kind| kind.name()).collect();
                let message = format!("a store of kind `{}` does not support `{key}`", store.kind.name());
                let hint = match names.as_slice() {
                    [name] => format!("only `{name}` does"),
                    _ => format!("{} do", list(&names, "and")),
                };
                self.report_with_hint(location.key(key), message, Some(hint));
            }
        }
    }

    /// Checks the keys that depend on `claim`.
    fn claim(&mut self, location: &Location, store: &Store) {
        let holds_lock = store.claim == Some(ClaimMethod::RowLock);
        if store.kind != Sql {
            return; // `keys_of_kind` has reported the key.
        }
        if store.idle_timeout.is_some() && !holds_lock {
            let hint = Some("use `claim = \"row-lock\"`".to_owned());
            self.report_with_hint(
                location.key("idle_timeout"),
                "no transaction stays open while the worker works",
                hint,
            );
        }
        if store.transaction_time.is_some() && holds_lock {
            let message =
                "a transaction that holds the row lock lasts until the worker finishes: remove this key";
            self.report(location.key("transaction_time"), message);
        }
        if store.equal_token.is_some() && store.is_claimed_without_token() {
            self.report(location.key("equal_token"), "this store compares no tokens: remove this key");
        }
    }

    fn lifetimes(&mut self, location: &Location, store: &Store) {
        let keys = store.idempotency.as_ref();
        let idempotency = location.key("idempotency");
        for (location, lifetime) in [
            (location.key("fence_ttl"), store.fence_ttl),
            (idempotency.key("retention"), keys.map(|keys| keys.retention)),
            (idempotency.key("in_progress_timeout"), keys.and_then(|keys| keys.in_progress_timeout)),
        ] {
            if lifetime.is_some_and(|lifetime| lifetime.0 == Span::ZERO) {
                self.report(location, "the duration must be more than 0s");
            }
        }
    }

    /// Checks that the lock service can answer whether a grant still exists. Only some services
    /// can.
    fn grant_query(&mut self, location: &Location, store: &Store) {
        if store.is_in_database_of(&self.raw.lock) {
            self.shared_database(location, store);
        } else if store.kind == SessionChecked && !self.raw.lock.can_query_grants() {
            let kind = self.raw.lock.kind().name;
            let message = format!("`{kind}` cannot tell whether a grant still exists");
            let hint = Some("use `etcd`, `zookeeper`, `consul`, `chubby` or a lock in PostgreSQL".to_owned());
            self.report_with_hint(location.key("kind"), message, hint);
        }
    }

    /// Checks that the lock's database can tell which grant a write belongs to.
    fn shared_database(&mut self, location: &Location, store: &Store) {
        let lock = &self.raw.lock;
        if store.host.as_ref().is_some_and(|host| !lock.nodes().contains(host)) {
            self.report(location.key("host"), "the store runs on the host of its database: remove this key");
        }
        let (message, hint) = match lock.connection() {
            None if lock.is_database() && lock.expiry().is_by_workers() => (
                "the database cannot judge a lease by a worker's clock",
                "use `lock.timestamps = \"server\"`",
            ),
            Some(connection) if connection.shares_sessions() => {
                ("the pooler sends writes on any connection", "use `lock.scope = \"transaction\"`")
            }
            Some(_) if self.raw.worker.iter().any(|worker| worker.sidecar.is_some()) => {
                ("a worker cannot write on the connection of its sidecar", "remove `sidecar`")
            }
            _ => return,
        };
        self.report_with_hint(location.key("kind"), message, Some(hint.to_owned()));
    }

    fn protecting_lock(&mut self, location: Location, store: &Store) {
        match store.lock.as_deref() {
            Some(lock) => self.acquired_lock(location.key("lock"), lock),
            None if self.locks.len() > 1 => {
                let locks = list(&self.locks, "and");
                let hint = Some("set `lock` to the one that protects this store".to_owned());
                let message = format!("workers acquire several locks: {locks}");
                self.report_with_hint(location, message, hint);
            }
            None => {}
        }
    }
}
