//! ZooKeeper as a kind of lock.

use std::rc::Rc;

use format::base::limits::{EPOCH_MAX, SYNC_LIMIT_MAX};
use raft::ElectionTimeout;

use super::{Protocol, ZooKeeper};
use crate::kinds::prelude::*;

/// The servers of a ZooKeeper ensemble.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Names of the servers, 1 to 9. Default: ["n1", "n2", "n3"].
    #[serde(default = "nodes::<3>")]
    pub nodes: Vec<String>,
    /// Session timeout that clients request. The servers grant 2 to 20 ticks. Default: "10s".
    #[serde(default = "seconds::<10>")]
    pub ttl: Dur,
    /// The setting tickTime: unit of the session timeouts. At least "1ms". Default: "2s", as in the sample configuration.
    #[serde(default = "seconds::<2>")]
    pub tick: Dur,
    /// Number that serves as the fencing token. Default: "czxid".
    #[serde(default)]
    pub token: ZookeeperToken,
    /// Deletes the parent node of a lock together with its last child, as some clients do. The next
    /// sequence number is 0 again. Default: false.
    #[serde(default)]
    pub delete_parent: bool,
    /// The setting znode.container.checkIntervalMs: interval at which the leader deletes the parent nodes
    /// of free locks. Curator creates them as container nodes. The next sequence number is 0 again.
    /// "0s": they are no container nodes. Default: "1m".
    #[serde(default = "seconds::<60>")]
    pub(crate) container_check: Dur,
    /// Name of the leader when the simulation starts, or "none": then the servers elect one.
    /// Default: the first server.
    #[serde(default)]
    pub leader: Option<String>,
    /// Epoch of the leader when the simulation starts. Default: 1.
    #[serde(default = "number::<1>")]
    pub epoch: u64,
    /// Interval between heartbeats of the leader. Default: "100ms". At least "1ms".
    #[serde(default = "millis::<100>")]
    pub heartbeat: Dur,
    /// The setting syncLimit: number of ticks after which servers give up a silent leader, and a leader
    /// gives up without a majority. Default: 5, as in the sample configuration.
    #[serde(default = "number::<5>")]
    pub sync_limit: u64,
    /// Time that servers without a leader need to elect one. Default: "300ms". At least two heartbeats.
    #[serde(default = "millis::<300>")]
    pub election_timeout: Dur,
    /// Time that a server's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

/// Number that serves as the fencing token in ZooKeeper.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum ZookeeperToken {
    /// The id of the transaction that created the node: epoch and counter.
    #[default]
    Czxid,
    /// The node's sequence number, which starts at 0.
    Sequence,
}

impl Settings {
    fn log(&self) -> Log<'_> {
        Log {
            leader: self.leader.as_deref(),
            term: self.epoch,
            heartbeat: self.heartbeat,
            election_timeout: self.election_timeout,
            reads: Reads::ReadIndex,
            lag: None,
        }
    }
}

const KIND: Kind = Kind {
    name: "zookeeper",
    about: "Sessions and ephemeral sequential nodes in a replicated log. The leader expires sessions once per tick. The token is the node's czxid.",
    shape: Shape::ReplicatedLog { stands_in_for: Some("Zab") },
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: millis::<1>(),
    ttl_max: None,
    wait_support: WaitSupport::Queue,
    revision_name: "zxid",
    features: &[
        Feature::ChosenTtl,
        Feature::GrantQueries,
        Feature::NamedNodes,
        Feature::ReusedLeases,
        Feature::Disconnects,
        Feature::DerivedInterval,
    ],
    known_defaults: &[WorkerKey::RENEW_TIMEOUT],
    remedies: &[],
    phrases: Phrases {
        service: "ZooKeeper",
        term: "epoch",
        on_expiry: "the service closes its session and deletes its node",
        on_release: "its node is deleted",
        told: "the node ahead of it was deleted",
        ..Phrases::KEY
    },
};

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] = &[
        LockSample { waits: true, ..LockSample::of(sample!("curator.java", Run, LastingToken)) },
        LockSample { waits: true, ..LockSample::of(sample!("curator-latch.java", Run, LastingToken)) },
    ];

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Lease,
            expiry: Expiry::Server(ClockKind::Monotonic),
            replication: Replication::Log(self.log()),
            tokens: Tokens::Numbers,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        (key == LockKey::TICK).then_some(self.tick.0)
    }

    fn check(&self, check: &mut Check<'_>) {
        check.interval("tick", self.tick);
        check.delay("container_check", self.container_check);
        check.up_to("sync_limit", self.sync_limit, SYNC_LIMIT_MAX);
        self.log().check("epoch", &self.nodes, check);
        // The epoch must fit into the upper half of a czxid.
        if self.epoch >= EPOCH_MAX {
            check
                .report("epoch", format!("{} is out of range: it must be less than {EPOCH_MAX}", self.epoch));
        }
    }

    fn risks(&self, usage: Usage, all: &mut Risks) {
        let (granted, requested) = (self.granted_ttl().0, self.ttl.0);
        if granted < requested {
            let reset = |lock: &mut Lock| {
                lock.change(|servers: &mut Self| servers.tick = Dur(servers.ttl.0.scaled(1, 20)))
            };
            let clause =
                format!("the servers shorten the session from {} to {}", length(requested), length(granted));
            all.push_mut(Risk::new("tick", reset)).cause(Sign::Always, &clause);
        }
        risk!(all, self.delete_parent => delete_parent = false;
            remedy(RemedyKind::KeepParent, "false").cause(Sign::TokenRegression, "the empty parent node is deleted"));
        risk!(all, self.delete_parent && usage.has_plain_names => delete_parent = false;
            remedy(RemedyKind::KeepParent, "false")
            .warning(Rule::UncheckedRelease, "Nodes get the names of deleted ones again. A worker whose session has expired can delete the node of the next holder."));
        risk!(all, self.token == ZookeeperToken::Sequence => token = ZookeeperToken::Czxid;
            remedy(RemedyKind::LastingToken, "czxid")
            .warning(Rule::TokenRestarts, "Sequence numbers start at 0 again when the parent node was deleted."));
    }

    fn server(&self, place: Place<'_>) -> ServerConfig {
        let service = ZooKeeper::new(self.tick.0, self.token, (self.epoch, 0))
            .delete_empty_parents(self.delete_parent)
            .check_containers(self.container_check.0);
        let mut config = self.log().member_config(place, AnyReplica::Zookeeper(service));
        // A leader that is killed closes its connections. A silent one is given up after `syncLimit`.
        config.connects_to_leader = true;
        let (silence, election) = (self.tick.0.times(self.sync_limit), self.election_timeout.0);
        config.raft.leaderless = ElectionTimeout::uniform(election, election.scaled(5, 3));
        config.raft.election = ElectionTimeout::uniform(silence + election, silence + election.times(2));
        // The leader counts its followers once per tick (`Leader.lead`). The latest count is the worst for a holder.
        config.raft.gives_up_after = Some(silence + self.tick.0);
        ServerConfig::Member(Rc::new(config))
    }

    fn client(&self) -> ClientKind {
        ClientKind::ZooKeeper(Protocol::new(self.token))
    }

    // The servers grant 2 to 20 ticks.
    fn granted_ttl(&self) -> Dur {
        Dur(self.ttl.0.clamp(self.tick.0.times(2), self.tick.0.times(20)))
    }

    fn timers_for(&self, lease: Span) -> Vec<(LockKey, Span)> {
        vec![(LockKey::TICK, self.tick.0.clamp(lease.scaled(1, 20), lease.scaled(1, 2)))]
    }

    // The client pings after a third of the granted timeout, and at least every 10 s
    // (`MAX_SEND_PING_INTERVAL`). It notices a silent connection after two thirds of the timeout.
    // Curator then waits for another whole timeout before it reports `LOST`.
    fn client_defaults(&self, usual: ClientDefaults) -> ClientDefaults {
        ClientDefaults {
            renew_every: usual.renew_every.min(Span::from_secs(10)),
            timeout: usual.renew_every,
            anchor: Anchor::Failure,
            ..usual
        }
    }
}
