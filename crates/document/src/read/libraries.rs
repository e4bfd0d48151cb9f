//! Settings of workers that behave like a well-known client library.

use kernel::Span;

use crate::model::{
    Anchor, ClockKind, FailureAction, GiveUp, Library, Lock, LossAction, Renew, Wait, Worker,
};
use crate::values::duration::Dur;

/// Attempts after which Redisson before 3.44 stops renewing.
pub(crate) const REDISSON_ATTEMPTS: u32 = 4;

/// Settings that a library determines.
#[derive(Default)]
struct Settings {
    margin: Option<Dur>,
    wait: Option<Wait>,
    on_lock_loss: Option<FailureAction>,
    release_on_terminate: Option<bool>,
    renew: Renew,
}

impl Library {
    /// Returns the lock services that the library uses.
    pub const fn services(self) -> &'static [&'static str] {
        match self {
            Self::EtcdMutex | Self::Patroni => &["etcd"],
            Self::Redisson | Self::Redisson4 => &["redis", "redis-replicated"],
            Self::NodeRedlock => &["redlock", "redis", "redis-replicated"],
            Self::Curator | Self::CuratorLatch => &["zookeeper"],
            Self::ConsulLock => &["consul"],
            Self::Shedlock => &["postgres-row", "dynamodb-item", "redis"],
            Self::HazelcastLock => &["hazelcast"],
            Self::AmazonLockClient => &["dynamodb-lock-client"],
            Self::ControllerRuntime | Self::KubeScheduler | Self::KubeControllerManager => &["kubernetes"],
        }
    }

    /// Returns the source of the behavior.
    pub const fn source(self) -> &'static str {
        match self {
            Self::EtcdMutex => "etcd, client/v3/concurrency and client/v3/lease.go",
            Self::Patroni => "Patroni, patroni/ha.py and patroni/dcs/etcd3.py",
            Self::Redisson => "Redisson, RedissonBaseLock.renewExpiration",
            Self::NodeRedlock => "node-redlock 5, src/index.ts",
            Self::Curator => "Curator, LockInternals and InterProcessMutex; apache/curator#727",
            Self::CuratorLatch => "Curator, LeaderLatch and StandardConnectionStateErrorPolicy",
            Self::ConsulLock => "Consul, api/lock.go; hashicorp/consul#9788",
            Self::Shedlock => "ShedLock, README and StorageBasedLockProvider",
            Self::Redisson4 => "Redisson, RenewalTask",
            Self::HazelcastLock => "Hazelcast, FencedLock",
            Self::AmazonLockClient => "Amazon, AmazonDynamoDBLockClient",
            Self::ControllerRuntime => "controller-runtime, pkg/leaderelection/leader_election.go",
            Self::KubeScheduler => "Kubernetes, cmd/kube-scheduler/app/server.go",
            Self::KubeControllerManager => "Kubernetes, cmd/kube-controller-manager/app/controllermanager.go",
        }
    }

    fn settings(self, ttl: Span) -> Settings {
        let secs = |secs| Some(Dur::secs(secs));
        match self {
            Self::EtcdMutex => Settings {
                renew: Renew {
                    anchor: Some(Anchor::Received),
                    give_up: Some(GiveUp::Deadline),
                    check_every: secs(1),
                    ..Renew::default()
                },
                ..Settings::default()
            },
            // `loop_wait` and `retry_timeout` are 10 s each. The first request has a third of `retry_timeout`.
            Self::Patroni => Settings {
                wait: Some(Wait::Watch),
                on_lock_loss: Some(FailureAction::Restart),
                renew: Renew {
                    every: secs(10),
                    timeout: Some(Dur(Span::from_millis(3_333))),
                    reuse_lease: Some(true),
                    retransmit: Some(true),
                    retry: secs(1),
                    anchor: Some(Anchor::Attempt),
                    give_up: Some(GiveUp::After(Dur::secs(20))),
                    ..Renew::default()
                },
                ..Settings::default()
            },
            // A command has a timeout of 3 s and three retries. The exception of the last one removes the
            // lock from the list of locks to renew.
            Self::Redisson => Settings {
                renew: Renew {
                    timeout: secs(3),
                    retry: Some(Dur(Span::from_millis(1_500))),
                    give_up: Some(GiveUp::Never),
                    max_failures: Some(REDISSON_ATTEMPTS),
                    on_loss: Some(LossAction::Retry),
                    ..Renew::default()
                },
                ..Settings::default()
            },
            Self::Redisson4 => {
                let old = Self::Redisson.settings(ttl);
                Settings { renew: Renew { max_failures: None, ..old.renew }, ..old }
            }
            // `automaticExtensionThreshold` is 500 ms. The drift is 1 % of the lease plus 2 ms. There is no
            // timer for the expiry, and a request without an answer does not fail.
            Self::NodeRedlock => Settings {
                renew: Renew {
                    every: Some(Dur(ttl.scaled(99, 100).saturating_sub(Span::from_millis(502)))),
                    clock: Some(ClockKind::Wall),
                    give_up: Some(GiveUp::Never),
                    exposes_stop_time: Some(false),
                    ..Renew::default()
                },
                ..Settings::default()
            },
            Self::Curator | Self::HazelcastLock | Self::AmazonLockClient => Settings {
                renew: Renew {
                    give_up: Some(GiveUp::Never),
                    on_loss: Some(LossAction::Retry),
                    ..Renew::default()
                },
                ..Settings::default()
            },
            // The client notices a silent connection after two thirds of the session timeout.
            Self::CuratorLatch => Settings {
                margin: Some(Dur(ttl.scaled(1, 3))),
                renew: Renew { anchor: Some(Anchor::Sent), ..Renew::default() },
                ..Settings::default()
            },
            Self::ConsulLock => Settings {
                renew: Renew { give_up: Some(GiveUp::After(Dur::secs(120))), ..Renew::default() },
                ..Settings::default()
            },
            Self::ControllerRuntime | Self::KubeControllerManager => {
                Settings { release_on_terminate: Some(false), ..Settings::default() }
            }
            // `ReleaseOnCancel`.
            Self::KubeScheduler => Settings {
                renew: Renew { release_on_give_up: Some(true), ..Renew::default() },
                ..Settings::default()
            },
            Self::Shedlock => Settings {
                wait: Some(Wait::Skip),
                renew: Renew { give_up: Some(GiveUp::Never), automatic: Some(false), ..Renew::default() },
                ..Settings::default()
            },
        }
    }
}

/// Fills in the settings that a worker leaves to its client library.
pub(crate) fn fill(worker: &mut Worker, lock: &Lock) {
    let Some(library) = worker.client else { return };
    let ttl = lock.for_worker(worker).granted_ttl();
    let Settings { margin, wait, on_lock_loss, release_on_terminate, renew } = library.settings(ttl.0);
    worker.margin = worker.margin.or(margin);
    worker.wait = worker.wait.or(wait);
    worker.on_lock_loss = worker.on_lock_loss.or(on_lock_loss);
    worker.release_on_terminate = worker.release_on_terminate.or(release_on_terminate);
    worker.renew = Some(worker.renew.take().unwrap_or_default().or(&renew));
}
