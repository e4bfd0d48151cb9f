//! Protections against stale writes, as changes of a document.

use kernel::Span;

use crate::Document;
use crate::advice::offers::ValueChange;
use crate::model::{ClaimMethod, Etcd, Fault, Lock, RedisToken, Scenario, Step, Store, StoreKind, Worker};
use crate::syntax::value::Value;
use crate::text::{length, possessive};
use crate::values::duration::Dur;

/// Protection that a document can turn on or off.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Protection {
    /// Noun phrase: "a fence at billing", or "billing's fence off".
    pub phrase: String,
    pub effect: ProtectionEffect,
    /// Changes for [`Document::set`], in order.
    pub changes: Vec<ValueChange>,
}

/// Effect of changing a protection.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProtectionEffect {
    /// Prevents damage, alone or with another protection.
    Prevents,
    /// Prevents damage by faults up to a certain length.
    RaisesLimit,
    /// Removes a protection.
    Removes,
}

impl Protection {
    fn new(phrase: impl Into<String>, effect: ProtectionEffect, path: String, value: &str) -> Self {
        let changes = vec![ValueChange { path, value: value.to_owned() }];
        Self { phrase: phrase.into(), effect, changes }
    }
}

use ProtectionEffect::{Prevents, RaisesLimit, Removes};

impl Document {
    /// Returns the protections that can be turned on or off, with the smallest change first.
    /// `scenario` is that of the document. Some changes can make the document invalid.
    pub fn protections(&self, scenario: &Scenario) -> Vec<Protection> {
        let mut all = self.worker_protections(scenario);
        all.extend(scenario.store.iter().filter_map(of_store));
        all.extend(margin(scenario));
        all.extend(of_lock(scenario));
        all
    }

    /// Returns the change to a lock service that issues fencing tokens, if the current one does not.
    pub fn tokens_from_lock_service(&self, scenario: &Scenario) -> Option<Protection> {
        use Lock::{DynamodbLockClient, None, PostgresAdvisory, Redis, RedisReplicated, Redlock};
        let has_no_token = match &scenario.lock {
            Redis(redis) => redis.token == RedisToken::None,
            RedisReplicated(redis) => redis.token == RedisToken::None,
            Redlock(_) | PostgresAdvisory(_) | DynamodbLockClient(_) | None(_) => true,
            _ => false,
        };
        let phrase = "etcd as the lock service, which issues tokens";
        let mut etcd = Protection::new(phrase, Prevents, "lock.kind".to_owned(), "etcd");
        // Faults can refer to servers that the other service has by default.
        let nodes = scenario.lock.nodes().iter().cloned().map(Value::String).collect();
        if self.at("lock.nodes").is_none() && !scenario.lock.nodes().is_empty() {
            let value = Value::Array(nodes).to_string();
            etcd.changes.push(ValueChange { path: "lock.nodes".to_owned(), value });
        }
        has_no_token.then_some(etcd)
    }

    /// Returns the changes to workers whose settings are less safe than the defaults.
    fn worker_protections(&self, scenario: &Scenario) -> Vec<Protection> {
        type Setting = (&'static str, &'static [&'static str], &'static str);
        let settings: [(&str, &[Setting]); 4] = [
            ("leases counted from the request", &[("renew.anchor", &["received"], "sent")]),
            ("leases measured with the monotonic clock", &[("renew.clock", &["wall"], "monotonic")]),
            (
                "workers that stop when they lose the lock",
                &[
                    ("renew.give_up", &["never", "deadline"], "stop-time"),
                    ("on_lock_loss", &["ignore"], "stop"),
                ],
            ),
            ("writes that carry the token", &[("send_token", &["false"], "true")]),
        ];
        let mut all = Vec::new();
        let mut add = |phrase: &str, changes: Vec<ValueChange>| {
            if !changes.is_empty() {
                all.push(Protection { phrase: phrase.to_owned(), effect: Prevents, changes });
            }
        };
        for (phrase, settings) in settings {
            // Only workers that state the value themselves: the others inherit it.
            let change = |worker: &Worker, (key, unsafe_values, value): &Setting| {
                let path = format!("worker.{}.{key}", worker.name);
                let now = self.get(&path)?;
                unsafe_values.contains(&&*now).then(|| ValueChange { path, value: (*value).to_owned() })
            };
            let of_worker = |worker| settings.iter().filter_map(move |setting| change(worker, setting));
            add(phrase, scenario.worker.iter().flat_map(of_worker).collect());
        }
        let claims = scenario.worker.iter().flat_map(|worker| self.claims_instead_of_reads(worker));
        add("workers that raise the fence before they read", claims.collect());
        all
    }

    /// Returns the changes that make a worker claim each row that it only reads.
    fn claims_instead_of_reads(&self, worker: &Worker) -> Vec<ValueChange> {
        let program = format!("worker.{}.program", worker.name);
        if self.at(&program).and_then(Value::as_array).is_none() {
            return Vec::new(); // The program is inherited.
        }
        let steps = worker.program.iter().flatten().enumerate();
        let claim = |(index, step): (usize, &Step)| match step {
            Step::Read(step) => {
                let value = format!("{{ claim = {} }}", Value::String(step.read.clone()));
                Some(ValueChange { path: format!("{program}.{index}"), value })
            }
            _ => None,
        };
        steps.filter_map(claim).collect()
    }
}

/// Turns a store's check off if it is on, and on if it is off.
fn of_store(store: &Store) -> Option<Protection> {
    let name = &store.name;
    let kind = format!("store.{name}.kind");
    let fence = format!("a fence at {name}");
    match store.kind {
        StoreKind::Unfenced | StoreKind::SessionChecked => {
            Some(Protection::new(fence, Prevents, kind, StoreKind::FencedRow.name()))
        }
        StoreKind::FencedRow => {
            let phrase = format!("{} fence off", possessive(name));
            Some(Protection::new(phrase, Removes, kind, StoreKind::Unfenced.name()))
        }
        StoreKind::Sql if store.is_claimed_without_token() => {
            Some(Protection::new(fence, Prevents, format!("store.{name}.claim"), ClaimMethod::Fence.name()))
        }
        StoreKind::ExternalApi if store.idempotency.is_none() => Some(Protection::new(
            format!("idempotency keys at {name}"),
            Prevents,
            format!("store.{name}.idempotency"),
            "{ retention = \"24h\" }",
        )),
        _ => None,
    }
}

/// Removes the workers' safety margin, or adds one of a fifth of the lease.
fn margin(scenario: &Scenario) -> Option<Protection> {
    let ttl = scenario.lock.granted_ttl().0;
    let with =
        scenario.worker.iter().any(|worker| worker.margin.is_some_and(|margin| margin.0.as_micros() > 0));
    let margin = if with { Span::ZERO } else { Span::from_micros(ttl.as_micros() / 5) };
    let own = scenario.worker.iter().filter(|worker| worker.margin.is_some() || !with);
    let changes: Vec<_> = own
        .map(|worker| ValueChange {
            path: format!("worker.{}.margin", worker.name),
            value: Dur(margin).to_string(),
        })
        .collect();
    let (phrase, effect) = if with {
        ("no safety margin".to_owned(), Removes)
    } else {
        (format!("a safety margin of {}", length(margin)), RaisesLimit)
    };
    (!changes.is_empty() && ttl.as_micros() >= 5).then_some(Protection { phrase, effect, changes })
}

/// Returns the protections that the lock service has as settings.
fn of_lock(scenario: &Scenario) -> Vec<Protection> {
    let counter = || {
        let phrase = "a counter that serves as the token";
        vec![Protection::new(phrase, Prevents, "lock.token".to_owned(), "counter")]
    };
    match &scenario.lock {
        Lock::Etcd(etcd) => restore_bump(scenario, etcd).into_iter().chain(recheck(etcd)).collect(),
        Lock::Redis(redis) if redis.token == RedisToken::None => counter(),
        Lock::RedisReplicated(redis) if redis.token == RedisToken::None => counter(),
        _ => Vec::new(),
    }
}

/// Turns on the check in which a waiter looks for its own key before it takes the lock.
fn recheck(etcd: &Etcd) -> Option<Protection> {
    let phrase = "waiters that check their own key before they start";
    (!etcd.recheck_own_key)
        .then(|| Protection::new(phrase, Prevents, "lock.recheck_own_key".to_owned(), "true"))
}

/// Changes whether a restore from a backup bumps the revision, from which the tokens come.
fn restore_bump(scenario: &Scenario, etcd: &Etcd) -> Option<Protection> {
    let is_restored =
        scenario.fault.iter().any(|fault| fault.enabled() && matches!(fault, Fault::Restore(_)));
    let (phrase, effect, bump) = if etcd.restore_bump == 0 {
        ("a restore that bumps the revision", Prevents, "1000000")
    } else {
        ("a restore that does not bump the revision", Removes, "0")
    };
    is_restored.then(|| Protection::new(phrase, effect, "lock.restore_bump".to_owned(), bump))
}
