//! All that the description of a kind needs: [`LockKind`], its terms, and the parts that kinds share.

use std::any::Any;
use std::rc::Rc;

use format::base::limits::LOCK_DELAY_MAX;
use format::read::Keys;
use kernel::{Machine, Plan, ProcessId};

pub(crate) use format::advice::{RemedyKind, Risk, Rule, Sign};
pub(crate) use format::base::limits::NODES_MAX;
pub(crate) use format::base::text::length;
pub(crate) use format::check::Check;
pub(crate) use format::{Dur, LockKey, Read, WorkerKey, sample};
pub(crate) use kernel::Span;

pub(crate) use super::kind::*;
pub(crate) use super::mechanism::*;
pub(crate) use super::{AnyReplica, AnyService, ClientKind, Lock, Log, Reads, ServerConfig, Usage};
pub(crate) use crate::service::Durability;
pub(crate) use crate::{Anchor, ClientDefaults, ClockKind, GiveUp, LossAction, Token, Wait};

/// The settings of one kind of lock service, which answer all questions about it. [`Lock`] documents the methods that it
/// passes on.
pub(crate) trait LockKind: Any + Keys {
    const KIND: &Kind;
    /// Real code for this kind and for its client libraries, with the usual one first.
    const SAMPLES: &[LockSample];

    fn nodes(&self) -> &[String];
    fn mechanism(&self) -> Mechanism<'_>;
    fn timer(&self, key: LockKey) -> Option<Span>;
    /// Checks the keys other than `nodes`, `ttl` and `disk_latency`.
    fn check(&self, check: &mut Check<'_>);
    fn risks(&self, usage: Usage, all: &mut Risks);
    fn server(&self, place: Place<'_>) -> ServerConfig;
    fn client(&self) -> ClientKind;

    /// Returns the key `ttl`. [`common_keys`] implements it.
    fn stated_ttl(&self) -> Dur {
        Dur::default()
    }
    fn set_ttl(&mut self, _ttl: Dur) {}
    fn disk_latency(&self) -> Dur {
        Dur::default()
    }
    /// Returns other properties than [`KIND`](Self::KIND) if a setting changes them.
    fn kind(&self) -> &'static Kind {
        Self::KIND
    }
    fn granted_ttl(&self) -> Dur {
        Some(self.stated_ttl()).filter(|ttl| *ttl != Dur::NEVER).unwrap_or_default()
    }
    fn expires_after(&self) -> Span {
        self.granted_ttl().0
    }
    fn assumed_lag(&self) -> Option<Span> {
        None
    }
    fn background_writes(&self) -> &[Dur] {
        &[]
    }
    fn is_on(&self, _key: LockKey) -> bool {
        false
    }
    fn timers_for(&self, _lease: Span) -> Vec<(LockKey, Span)> {
        Vec::new()
    }
    /// Returns the defaults of the client, given those of most libraries.
    fn client_defaults(&self, usual: ClientDefaults) -> ClientDefaults {
        usual
    }
    fn release(&self) -> Option<crate::redis::RedisRelease> {
        None
    }
    fn adapt_to_patroni(&mut self) {}
    fn connect<M: Machine>(&self, _servers: &[ProcessId], _plan: &mut Plan<M>) {}
    fn longest_takeover(&self, _wait: Wait, _lease: Option<Span>, _trip: Span) -> Option<Span> {
        None
    }
    fn sample(&self) -> Option<&'static LockSample> {
        Self::SAMPLES.first()
    }
    fn keys_beyond(&self, _sample: &str) -> Vec<(bool, &'static str)> {
        Vec::new()
    }
}

/// One of the servers of a service.
#[derive(Clone, Copy)]
pub(crate) struct Place<'a> {
    pub(crate) me: ProcessId,
    pub(crate) servers: &'a Rc<[ProcessId]>,
    /// Names of the `servers`.
    pub(crate) nodes: &'a [String],
}

/// Implements the methods of [`LockKind`] for the keys of the same names.
macro_rules! common_keys {
    (nodes) => {
        fn nodes(&self) -> &[String] {
            &self.nodes
        }
    };
    (nodes, ttl $(, $key:ident)?) => {
        common_keys!(nodes);
        fn stated_ttl(&self) -> Dur {
            self.ttl
        }
        fn set_ttl(&mut self, ttl: Dur) {
            self.ttl = ttl;
        }
        $(fn $key(&self) -> Dur {
            self.$key
        })?
    };
}

pub(crate) type Risks = Vec<Risk<Lock>>;
/// Gives a setting its safe value.
pub(crate) type Reset = fn(&mut Lock);

/// Creates the [`Reset`] of a key of `Self`.
macro_rules! reset {
    ($key:ident = $safe:expr) => {
        |lock: &mut Lock| lock.change(|settings: &mut Self| settings.$key = $safe)
    };
}

/// Adds a risk if its condition holds: `risk!(all, condition => key = safe value; remedy(..).cause(..).warning(..))`.
macro_rules! risk {
    ($all:ident, $is_set:expr => $key:ident = $safe:expr; $($part:tt)+) => {
        if $is_set {
            $all.push_mut(Risk::new(stringify!($key), reset!($key = $safe))).$($part)+;
        }
    };
}

pub(crate) use {common_keys, reset, risk};

pub(crate) const IS_ASYNCHRONOUS: &str = "replication is asynchronous";

/// Returns the warning that a server takes over without the latest grants.
pub(crate) fn lost_on_failover(server: &str, lag: Span) -> String {
    let latest = if lag == Span::ZERO {
        "the latest locks"
    } else {
        &format!("the locks of the last {}", length(lag))
    };
    format!("{server} does not have {latest}, and grants them again.")
}

pub(crate) fn check_lock_delay(kind: &str, delay: Dur, check: &mut Check<'_>) {
    if delay.0 > LOCK_DELAY_MAX {
        check.report("lock_delay", format!("{kind} allows at most {}, not {delay}", Dur(LOCK_DELAY_MAX)));
    }
}

/// Checks an interval that must be shorter than the lease.
pub(crate) fn check_within_lease(key: &str, interval: Dur, ttl: Dur, check: &mut Check<'_>) {
    check.interval(key, interval);
    if interval >= ttl {
        check.report(key, format!("{interval} is too long: it must be less than `lock.ttl`, {ttl}"));
    }
}

/// Configures a server without a replicated log.
pub(crate) fn single(service: AnyService, durability: Durability) -> ServerConfig {
    ServerConfig::Single(Rc::new(crate::service::ServerConfig { service, durability }))
}

// The defaults of keys.
pub(crate) fn nodes<const COUNT: usize>() -> Vec<String> {
    (1..=COUNT).map(|number| format!("n{number}")).collect()
}
pub(crate) const fn seconds<const COUNT: u64>() -> Dur {
    Dur::secs(COUNT)
}
pub(crate) const fn millis<const COUNT: u64>() -> Dur {
    Dur(Span::from_millis(COUNT))
}
pub(crate) const fn number<const NUMBER: u64>() -> u64 {
    NUMBER
}
pub(crate) const fn yes() -> bool {
    true
}
pub(crate) const fn wall() -> ClockKind {
    ClockKind::Wall
}
pub(crate) const fn monotonic() -> ClockKind {
    ClockKind::Monotonic
}
