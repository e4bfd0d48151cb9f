//! etcd as a kind of lock. The defaults are from `server/embed/config.go` and `server/lease/lessor.go`.

use std::rc::Rc;

use super::{Checkpoints, InitialState, LeaseTimes, Protocol};
use crate::kinds::prelude::*;

/// The members of an etcd cluster.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Names of the members, 1 to 9, usually an odd number. Clients try them in this order.
    /// Default: ["n1", "n2", "n3"].
    #[serde(default = "nodes::<3>")]
    pub nodes: Vec<String>,
    /// TTL of a lease. At least "1ms", and longer than the `margin` of each worker. Default: "60s",
    /// as in a session of etcd's client.
    #[serde(default = "seconds::<60>")]
    pub ttl: Dur,
    /// Name of the leader when the simulation starts, or "none": then the members elect one, which
    /// takes about one election timeout. Default: the first member.
    #[serde(default)]
    pub leader: Option<String>,
    /// Term of the leader when the simulation starts. Default: 1.
    #[serde(default = "number::<1>")]
    pub term: u64,
    /// Revision of the store when the simulation starts. The next key is created at the next
    /// revision. Default: 1, an empty store.
    #[serde(default = "number::<1>")]
    pub revision: u64,
    /// The setting heartbeat-interval: interval between heartbeats of the leader. At least "1ms". Default: "100ms", as in etcd.
    #[serde(default)]
    pub heartbeat: Option<Dur>,
    /// The setting election-timeout: time without a heartbeat until an election. A member waits for one to almost two election timeouts, drawn in steps of
    /// the heartbeat interval. At least two heartbeats. Default: "1s", as in etcd.
    #[serde(default)]
    pub election_timeout: Option<Dur>,
    /// Makes members run a pre-vote before they campaign. Default: true, as in etcd since 3.5.
    #[serde(default = "yes")]
    pub pre_vote: bool,
    /// Makes a leader step down when it has not heard from a majority for one election timeout.
    /// Default: true, as in etcd.
    #[serde(default = "yes")]
    pub check_quorum: bool,
    /// Method by which the leader answers linearizable reads. Default: "read-index", as in etcd.
    #[serde(default)]
    pub reads: Reads,
    /// Clock by which leases expire. Default: "monotonic", as in etcd since 3.1.
    #[serde(default = "monotonic")]
    pub clock: ClockKind,
    /// Interval at which the leader looks for expired leases. "0s" revokes a lease at the instant
    /// of its expiry. Default: "500ms", as in etcd.
    #[serde(default)]
    pub expiry_check: Option<Dur>,
    /// Time that a new leader adds to the full TTL of every lease. Default: one election timeout,
    /// as in etcd.
    #[serde(default)]
    pub promote_extend: Option<Dur>,
    /// Minimum TTL. Shorter leases are extended to it. Default: 1.5 election timeouts in whole
    /// heartbeats, rounded up to whole seconds, as in etcd.
    #[serde(default)]
    pub min_ttl: Option<Dur>,
    /// Lease checkpoints. Default: none, as in etcd.
    #[serde(default)]
    pub checkpoint: Option<Checkpoint>,
    /// Number that a restore from a backup adds to the revision, as `etcdutl snapshot restore
    /// --bump-revision --mark-compacted`. It must exceed the number of revisions since the backup;
    /// otherwise the cluster issues tokens a second time. Default: 0.
    #[serde(default)]
    pub restore_bump: u64,
    /// Makes a client that has waited in the queue verify that its own key still exists. Default:
    /// true, as in `Mutex` since 3.5. `Election.Campaign` and older versions of `Mutex` do not
    /// verify it: they assume that they hold the lock even if their lease has expired in the queue.
    #[serde(default = "yes")]
    pub recheck_own_key: bool,
    /// Time that a member's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
    /// The setting snapshot-count: number of log entries between two snapshots of a member. Default:
    /// 10000, as in etcd.
    #[serde(default = "number::<10_000>")]
    pub snapshot_every: u64,
    /// Instants at which other clients of the cluster write a key. Each write uses one revision. At
    /// most 1,000.
    #[serde(default)]
    pub background_writes: Vec<Dur>,
}

/// Lease checkpoints: the leader writes the remaining TTL of each lease to the log.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Checkpoint {
    /// Interval between checkpoints. etcd uses "5m".
    pub every: Dur,
    /// Unit to which the remaining TTL is rounded up. Default: "1s", as in etcd.
    #[serde(default)]
    pub unit: Option<Dur>,
}

/// Request timeout of etcd without its two election timeouts. After the request timeout, the end of a lease is proposed again.
const REQUEST_TIMEOUT: Span = Span::from_secs(5);
/// Revisions that a restore skips, so that no token is issued again. etcd's guide has this number, for a week of
/// 1,500 writes per second.
const RESTORE_BUMP: u64 = 1_000_000_000;

impl Settings {
    fn log(&self) -> Log<'_> {
        Log {
            leader: self.leader.as_deref(),
            term: self.term,
            heartbeat: self.heartbeat.unwrap_or(millis::<100>()),
            election_timeout: self.election_timeout.unwrap_or(Dur::secs(1)),
            reads: self.reads,
            lag: None,
        }
    }

    /// Returns the minimum TTL: 1.5 election timeouts in whole heartbeats, rounded up to whole
    /// seconds, unless the document sets `min_ttl`.
    pub(crate) fn effective_min_ttl(&self) -> Dur {
        self.min_ttl.unwrap_or_else(|| {
            let Log { heartbeat, election_timeout, .. } = self.log();
            let ticks = election_timeout.0.div_floor(heartbeat.0) * 3 / 2;
            Dur(heartbeat.0.times(ticks).rounded_up_to(Span::from_secs(1)))
        })
    }

    fn expiry_every(&self) -> Span {
        self.expiry_check.map_or(Span::from_millis(500), Span::from)
    }

    fn extension(&self) -> Span {
        self.promote_extend.unwrap_or(self.log().election_timeout).0
    }
}

const KIND: Kind = Kind {
    name: "etcd",
    about: "Leases and keys in a replicated log. Leases expire by the leader's monotonic clock. The token is the key's create revision.",
    shape: Shape::ReplicatedLog { stands_in_for: None },
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: millis::<1>(),
    ttl_max: None,
    wait_support: WaitSupport::Queue,
    revision_name: "revision",
    features: &[
        Feature::ChosenTtl,
        Feature::GrantQueries,
        Feature::PlainKeys,
        Feature::SeparateQueue,
        Feature::ReusedLeases,
        Feature::ExpiresOnTime,
        Feature::RenewsWithoutDisk,
        Feature::WholeSeconds,
    ],
    known_defaults: &[],
    remedies: &[RemedyKind::Checkpoints],
    phrases: Phrases { service: "etcd", ..Phrases::KEY },
};

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] = &[
        LockSample::of(sample!("etcd.sh", Run, Etcd)),
        LockSample { waits: true, ..LockSample::of(sample!("etcd-mutex.go", Read, Etcd)) },
    ];

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Lease,
            expiry: Expiry::Server(self.clock),
            replication: Replication::Log(self.log()),
            tokens: Tokens::Numbers,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        match key {
            LockKey::ELECTION_TIMEOUT => Some(self.log().election_timeout.0),
            LockKey::PROMOTE_EXTEND => Some(self.extension()),
            _ => None,
        }
    }

    fn check(&self, check: &mut Check<'_>) {
        self.log().check_leader(&self.nodes, check);
        self.log().check_elections(
            if self.election_timeout.is_some() { "election_timeout" } else { "heartbeat" },
            check,
        );
        check.interval("expiry_check", self.expiry_check.filter(|every| every.0 > Span::ZERO));
        if let Some(checkpoint) = &self.checkpoint {
            check.interval("checkpoint.every", checkpoint.every);
            check.interval("checkpoint.unit", checkpoint.unit);
        }
        check.delay("promote_extend", self.promote_extend);
        check.delay("min_ttl", self.min_ttl);
        check.counter("term", self.term, 1);
        check.counter("revision", self.revision, 1);
        check.counter("snapshot_every", self.snapshot_every, 1);
        check.counter("restore_bump", self.restore_bump, 0);
    }

    fn risks(&self, usage: Usage, all: &mut Risks) {
        risk!(all, self.clock == ClockKind::Wall => clock = ClockKind::Monotonic;
            remedy(RemedyKind::MonotonicServer, "monotonic")
            .warning(Rule::WallClockExpiry, "etcd measures leases with its wall clock. If the clock is set ahead, all locks are free at once."));
        risk!(all, usage.is_restored && self.restore_bump == 0 => restore_bump = RESTORE_BUMP;
            remedy(RemedyKind::RestoreBump, &RESTORE_BUMP.to_string())
            .warning(Rule::TokenRestarts, "After the restore from a backup, etcd issues the revisions since the backup again, as new tokens."));
        risk!(all, usage.is_restored && (1..RESTORE_BUMP).contains(&self.restore_bump) => restore_bump = RESTORE_BUMP;
            remedy(RemedyKind::RestoreBump, &RESTORE_BUMP.to_string()));
        risk!(all, !self.check_quorum => check_quorum = true;
            remedy(RemedyKind::Majority, "true")
            .cause(Sign::LateWork, "leaders without a quorum do not step down")
            .warning(Rule::NoQuorum, "A leader that the other members have replaced still renews leases, while they expire at the new leader."));
        risk!(all, !self.recheck_own_key => recheck_own_key = true;
            remedy(RemedyKind::RecheckKey, "true")
            .cause(Sign::NoGrant, "waiting workers do not recheck their key")
            .warning(Rule::QueueNotRechecked, "A client whose lease expires in the queue still gets the lock, together with the next client."));
        risk!(all, !self.pre_vote => pre_vote = true; remedy(RemedyKind::PreVote, "true"));
        self.reads.risks(reset!(reads = Reads::ReadIndex), all);
    }

    fn server(&self, place: Place<'_>) -> ServerConfig {
        let log = self.log();
        let mut raft = log.raft(place);
        raft.pre_vote = self.pre_vote;
        raft.check_quorum = self.check_quorum;
        let leases = LeaseTimes {
            clock: self.clock,
            expiry_every: self.expiry_every(),
            promote_extend: self.extension(),
            min_ttl: self.effective_min_ttl().0,
            checkpoints: self.checkpoint.as_ref().map(|checkpoint| Checkpoints {
                every: checkpoint.every.0,
                unit: checkpoint.unit.map_or(Span::from_secs(1), Span::from),
            }),
            revoke_retry: REQUEST_TIMEOUT + log.election_timeout.0.times(2),
        };
        ServerConfig::Etcd(Rc::new(super::ServerConfig {
            raft,
            leases,
            initial: InitialState {
                revision: self.revision,
                leader: log.first_leader(place.nodes, place.servers),
            },
            restore_bump: self.restore_bump,
            snapshot_every: self.snapshot_every,
        }))
    }

    fn client(&self) -> ClientKind {
        ClientKind::Etcd(Protocol::new(self.recheck_own_key))
    }

    fn granted_ttl(&self) -> Dur {
        self.ttl.max(self.effective_min_ttl())
    }

    fn background_writes(&self) -> &[Dur] {
        &self.background_writes
    }

    fn is_on(&self, key: LockKey) -> bool {
        key == LockKey::CHECKPOINT && self.checkpoint.is_some()
            || key == LockKey::RESTORE_BUMP && self.restore_bump > 0
    }

    fn longest_takeover(&self, wait: Wait, lease: Option<Span>, trip: Span) -> Option<Span> {
        let lease = lease.filter(|_| matches!(wait, Wait::Queue | Wait::Watch))?;
        Some(lease + self.expiry_every() + trip.times(12))
    }
}
