//! The questions that other code can ask about the lock service of a scenario.

use std::any::Any;
use std::rc::Rc;

use kernel::{Machine, Plan, ProcessId};

use super::prelude::*;
use super::registry::{SAMPLES, each};
use crate::redis::RedisRelease;

/// Code for libraries that work with several kinds.
const SHARED_SAMPLES: &[LockSample] = &[
    LockSample {
        waits: true,
        has_token: false,
        ends_at_sigterm: true,
        ..LockSample::of(sample!("patroni.yml", RunOnEtcd))
    },
    LockSample { stops: false, has_token: false, ..LockSample::of(sample!("shedlock.java", Read)) },
];

impl LockSample {
    /// Returns the sample with this name of a file.
    pub fn named(file: &str) -> Option<&'static Self> {
        SAMPLES.iter().copied().flatten().chain(SHARED_SAMPLES).find(|known| known.sample.file == file)
    }
}

/// What a scenario does with its lock service, as far as the risks of the settings depend on it.
#[derive(Clone, Copy, Debug)]
pub struct Usage {
    /// The service is restored from a backup.
    pub is_restored: bool,
    /// A client deletes the key of a free lock.
    pub deletes_free_key: bool,
    /// A store is a table in the service's database.
    pub has_store: bool,
    /// A worker gives its nodes no unique names.
    pub has_plain_names: bool,
    /// A fault may refer to another server than the first, so the scenario cannot run without the others.
    pub needs_all_servers: bool,
}

impl Lock {
    /// Returns the fixed properties of this kind of service.
    pub fn kind(&self) -> &'static Kind {
        each!(self, settings => settings.kind())
    }
    /// Returns the keys of this kind of service with their comments.
    pub fn keys(&self) -> &'static [(&'static str, &'static str)] {
        fn of<T: LockKind>(_: &T) -> &'static [(&'static str, &'static str)] {
            T::KEYS
        }
        each!(self, settings => of(settings))
    }
    pub fn mechanism(&self) -> Mechanism<'_> {
        each!(self, settings => settings.mechanism())
    }
    /// Returns the names of the servers.
    pub fn nodes(&self) -> &[String] {
        each!(self, settings => settings.nodes())
    }
    /// Returns the key `ttl` as the document has it.
    pub fn stated_ttl(&self) -> Dur {
        each!(self, settings => settings.stated_ttl())
    }
    pub fn set_ttl(&mut self, ttl: Dur) {
        each!(self, settings => settings.set_ttl(ttl));
    }
    /// Returns the duration of a lease as granted: some services adjust the requested duration.
    pub fn granted_ttl(&self) -> Dur {
        each!(self, settings => settings.granted_ttl())
    }
    /// Returns the time after the last renewal at which the service ends a lease.
    pub fn expires_after(&self) -> Span {
        each!(self, settings => settings.expires_after())
    }
    /// Returns the time that a server's disk needs to persist a write.
    pub fn disk_latency(&self) -> Dur {
        each!(self, settings => settings.disk_latency())
    }
    /// Returns the lag of the copies, if the service has any and the document does not state it.
    pub fn assumed_lag(&self) -> Option<Span> {
        each!(self, settings => settings.assumed_lag())
    }
    /// Returns the instants at which other clients of the service write a key.
    pub fn background_writes(&self) -> &[Dur] {
        each!(self, settings => settings.background_writes())
    }
    /// Returns the effective value of a duration that advice may name or change. `None` if the kind has no such key, or
    /// if it is off.
    pub fn timer(&self, key: LockKey) -> Option<Span> {
        each!(self, settings => settings.timer(key))
    }
    /// Returns the values that timers need with another lease.
    pub fn timers_for(&self, lease: Span) -> Vec<(LockKey, Span)> {
        each!(self, settings => settings.timers_for(lease))
    }
    /// Returns true if the kind has this switch, and it is on.
    pub fn is_on(&self, key: LockKey) -> bool {
        each!(self, settings => settings.is_on(key))
    }
    /// Returns the way to release the lock, if a setting chooses it.
    pub fn release(&self) -> Option<RedisRelease> {
        each!(self, settings => settings.release())
    }
    /// Returns the defaults of the service's client library. Most renew after a third of the lease.
    pub fn client_defaults(&self) -> ClientDefaults {
        let usual = ClientDefaults {
            margin: Span::ZERO,
            renews: true,
            renew_every: Span::from_micros(self.granted_ttl().as_micros() / 3),
            timeout: Span::from_secs(1),
            retry: Span::from_millis(500),
            anchor: Anchor::Sent,
            give_up: GiveUp::StopTime,
            on_loss: LossAction::Report,
            retransmit: false,
        };
        each!(self, settings => settings.client_defaults(usual))
    }
    /// Changes the settings to those that Patroni derives from its own.
    pub fn adapt_to_patroni(&mut self) {
        each!(self, settings => settings.adapt_to_patroni());
    }
    /// Checks the keys that only this kind has.
    pub fn check(&self, check: &mut Check<'_>) {
        each!(self, settings => settings.check(check));
    }
    /// Returns the risky settings.
    pub fn risks(&self, usage: Usage) -> Vec<Risk<Self>> {
        let mut all = Vec::new();
        each!(self, settings => settings.risks(usage, &mut all));
        all
    }
    /// Configures one of the `servers`, which are the processes of the nodes.
    pub fn server(&self, servers: &Rc<[ProcessId]>, me: ProcessId) -> ServerConfig {
        let place = Place { me, servers, nodes: self.nodes() };
        each!(self, settings => settings.server(place))
    }
    /// Returns the protocol of a client.
    pub fn client(&self) -> ClientKind {
        each!(self, settings => settings.client())
    }
    /// Adds what the servers need of the network, such as probes of hosts.
    pub fn connect<M: Machine>(&self, servers: &[ProcessId], plan: &mut Plan<M>) {
        each!(self, settings => settings.connect(servers, plan));
    }
    /// Returns a time that no takeover after the holder's stop exceeds, if one is known. `lease` is `None` if the holder
    /// releases the lock, and `trip` the longest round trip.
    pub fn longest_takeover(&self, wait: Wait, lease: Option<Span>, trip: Span) -> Option<Span> {
        each!(self, settings => settings.longest_takeover(wait, lease, trip))
    }
    /// Returns real code for these settings. A service that cannot be installed has none.
    pub fn sample(&self) -> Option<&'static LockSample> {
        each!(self, settings => settings.sample())
    }
    /// Returns keys, each with whether the sample with this name of a file lacks its value.
    pub fn keys_beyond(&self, sample: &str) -> Vec<(bool, &'static str)> {
        each!(self, settings => settings.keys_beyond(sample))
    }
    /// Changes the settings, if they are those of `K`.
    pub(crate) fn change<K: LockKind>(&mut self, change: fn(&mut K)) {
        let settings: &mut dyn Any = each!(self, settings => settings);
        settings.downcast_mut().into_iter().for_each(change);
    }
}

/// Answers that follow from those of the kind.
impl Lock {
    pub fn has(&self, feature: Feature) -> bool {
        self.kind().has(feature)
    }
    /// Returns true if documents can set this key.
    pub fn has_key(&self, key: LockKey) -> bool {
        fn of<T: LockKind>(_: &T) -> &'static [&'static str] {
            T::NAMES
        }
        each!(self, settings => of(settings)).contains(&key.0)
    }
    /// Returns true if this is one of the [remedies of the kind](Kind::remedies).
    pub fn offers(&self, remedy: RemedyKind) -> bool {
        self.kind().remedies.contains(&remedy)
    }
    /// Returns the configured duration of a lease; zero if the service has no leases.
    pub fn ttl(&self) -> Dur {
        if self.never_expires() { Dur::default() } else { self.stated_ttl() }
    }
    /// Returns true for `ttl = "never"`. Such a lock has no lease, so its `ttl` is zero.
    pub fn never_expires(&self) -> bool {
        self.stated_ttl() == Dur::NEVER
    }
    /// Returns true if a timer has no value of its own, but one that follows from the lease.
    pub fn follows_lease(&self, key: LockKey) -> bool {
        let mut longer = self.clone();
        longer.set_ttl(Dur(self.ttl().0 + Span::from_secs(1)));
        longer.timer(key) != self.timer(key)
    }
    /// Returns the lock-delay: how long a lock cannot be acquired after its lease has expired.
    pub fn delay(&self) -> Dur {
        Dur(self.timer(LockKey::LOCK_DELAY).unwrap_or_default())
    }
    /// Returns the longest time for which a reaper leaves the lock of a dead holder, if there is one.
    pub fn longest_reaping(&self) -> Option<Span> {
        self.reaper().map(|every| crate::redis::reaper::HEARTBEAT_TTL + every)
    }
    /// Returns the interval between the runs of a reaper, if there is one.
    pub fn reaper(&self) -> Option<Span> {
        self.timer(LockKey::REAPER_INTERVAL)
    }
    pub fn expiry(&self) -> Expiry {
        self.mechanism().expiry
    }
    /// Returns true if there is no lock service.
    pub fn is_none(&self) -> bool {
        self.mechanism().hold == Hold::Nothing
    }
    /// Returns true if the holder is the worker beside the leader of the servers.
    pub fn is_leadership(&self) -> bool {
        self.mechanism().hold == Hold::Leadership
    }
    /// Returns the connection, if the lock lasts as long as one.
    pub fn connection(&self) -> Option<Connection> {
        if let Hold::Connection(connection) = self.mechanism().hold { Some(connection) } else { None }
    }
    /// Returns the queue, if the lock is the lease of a message.
    pub fn queue(&self) -> Option<Queue> {
        if let Hold::Message(queue) = self.mechanism().hold { Some(queue) } else { None }
    }
    pub fn is_queue(&self) -> bool {
        self.queue().is_some()
    }
    /// Returns the longest time between the expiry of a lease and the periodic check that frees the lock.
    pub fn longest_check_delay(&self, lease: Span) -> Span {
        self.queue().map_or(Span::ZERO, |queue| queue.longest_check_delay(lease))
    }
    pub fn log(&self) -> Option<Log<'_>> {
        if let Replication::Log(log) = self.mechanism().replication { Some(log) } else { None }
    }
    pub fn replicas(&self) -> Option<Replicas> {
        if let Replication::Primary(replicas) = self.mechanism().replication { Some(replicas) } else { None }
    }
    /// Returns how the leader answers reads, if a setting chooses that.
    pub fn reads(&self) -> Option<Reads> {
        Some(self.log().filter(|_| self.has_key(LockKey::READS))?.reads)
    }
    /// Returns how a worker's own server confirms that it leads, if leadership is the lock.
    pub fn confirmation(&self) -> Option<Reads> {
        self.reads().filter(|_| self.is_leadership())
    }
    /// Returns the number of servers that must have a grant for it to be valid.
    pub fn grant_quorum(&self) -> usize {
        if let Replication::Independent { quorum } = self.mechanism().replication { quorum } else { 1 }
    }
    /// Returns true if each grant has a fencing token.
    pub fn issues_tokens(&self) -> bool {
        self.mechanism().tokens != Tokens::None
    }
    /// Returns true if the lock is a plain key or row, which an operator can delete.
    pub fn is_plain(&self) -> bool {
        self.has(Feature::Plain)
    }
    /// Returns true if a store can ask the service whether the grant of a token still exists.
    pub fn can_query_grants(&self) -> bool {
        self.has(Feature::GrantQueries)
    }
    /// Returns true if the service is a database that can also hold a store's data.
    pub fn is_database(&self) -> bool {
        self.has(Feature::Database)
    }
    /// Returns true if a `failover` has a target: a leader, a primary, or the only server.
    pub fn has_failover(&self) -> bool {
        self.kind().shape.has_leader() || self.nodes().len() == 1
    }
    /// Returns true if the nodes are the regions of a global table, each of which grants the lock by itself.
    pub fn has_regions(&self) -> bool {
        self.kind().shape == Shape::SingleRecord && self.nodes().len() > 1
    }
    /// Returns true if grants do not wait for the replicas, and these get each one at once. Real replicas can lag.
    pub fn has_replicas_without_lag(&self) -> bool {
        let lag = match self.mechanism().replication {
            Replication::Primary(replicas) => (replicas.wait == 0).then_some(replicas.lag),
            Replication::Log(log) => log.lag,
            Replication::None | Replication::Independent { .. } => None,
        };
        lag == Some(Span::ZERO) && self.nodes().len() > 1
    }
}
