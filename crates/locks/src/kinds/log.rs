//! The settings of a replicated log, which several kinds have.

use std::rc::Rc;

use format::base::hint;
use kernel::ProcessId;

use super::prelude::*;
use crate::replicated::MemberConfig;

/// Only extremely long simulations reach this number of entries.
const SNAPSHOT_EVERY: u64 = 10_000;

/// A log that an elected leader replicates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Log<'a> {
    /// Name of the first leader, or "none". `None`: the first server.
    pub leader: Option<&'a str>,
    /// Term of the first leader.
    pub term: u64,
    pub heartbeat: Dur,
    pub election_timeout: Dur,
    pub reads: Reads,
    /// Time until the leader sends an entry that it has already acknowledged. `None`: it waits for a majority.
    pub lag: Option<Span>,
}

/// Method by which a leader answers linearizable reads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Reads {
    /// After a round of heartbeats that confirms its leadership.
    #[default]
    ReadIndex,
    /// Under a leader lease, one heartbeat shorter than an election timeout. Faster, but only as
    /// reliable as the members' clocks.
    Lease,
    /// Immediately. Relies on check-quorum to depose an old leader in time (`ReadOnlyLeaseBased` in
    /// etcd-io/raft).
    CheckQuorum,
}

impl Reads {
    pub(crate) fn risks(self, reset: Reset, all: &mut Risks) {
        let warning = match self {
            Self::ReadIndex => return,
            Self::CheckQuorum => {
                "A deposed leader answers reads with old data until it notices that it has lost its quorum."
            }
            Self::Lease => {
                "A deposed leader can answer reads with old data if the clocks of the members differ or it was paused."
            }
        };
        all.push_mut(Risk::new("reads", reset))
            .remedy(RemedyKind::ConfirmedReads, "read-index")
            .cause(Sign::LateWork, "the leader answers without asking a majority")
            .warning(Rule::ClockedReads, warning);
    }
}

impl Log<'_> {
    /// Returns the leader at the start, with its term. `servers` are the processes of the `nodes`.
    pub fn first_leader(&self, nodes: &[String], servers: &[ProcessId]) -> Option<(ProcessId, u64)> {
        let index = match self.leader {
            Some("none") => return None,
            Some(name) => nodes.iter().position(|node| node == name)?,
            None => 0,
        };
        Some((*servers.get(index)?, self.term))
    }

    pub(crate) fn raft(&self, place: Place<'_>) -> raft::Config {
        let (heartbeat, timeout) = (self.heartbeat.0, self.election_timeout.0);
        // The random timeout is between one and almost two election timeouts, in ticks of one heartbeat interval.
        let election = raft::ElectionTimeout::ticks(heartbeat, timeout.div_floor(heartbeat).max(1));
        let mut config = raft::Config::new(place.me, place.servers.clone(), heartbeat, election);
        config.reads = match self.reads {
            Reads::ReadIndex => raft::Reads::ReadIndex,
            Reads::Lease => raft::Reads::Lease { span: timeout.saturating_sub(heartbeat) },
            Reads::CheckQuorum => raft::Reads::CheckQuorum,
        };
        config
    }

    pub(crate) fn member_config(&self, place: Place<'_>, service: AnyReplica) -> MemberConfig {
        let (raft, leader) = (self.raft(place), self.first_leader(place.nodes, place.servers));
        MemberConfig {
            raft,
            service,
            leader,
            snapshot_every: SNAPSHOT_EVERY,
            connects_to_leader: false,
            keeps_log: true,
        }
    }

    pub(crate) fn member(&self, place: Place<'_>, service: AnyReplica) -> ServerConfig {
        ServerConfig::Member(Rc::new(self.member_config(place, service)))
    }

    /// Checks all settings. `term` is the key of the first term.
    pub(crate) fn check(&self, term: &str, nodes: &[String], check: &mut Check<'_>) {
        check.counter(term, self.term, 1);
        self.check_elections("election_timeout", check);
        self.check_leader(nodes, check);
    }

    /// Reports an election timeout that is too short for the heartbeats at `key`.
    pub(crate) fn check_elections(&self, key: &str, check: &mut Check<'_>) {
        let (heartbeat, timeout) = (self.heartbeat, self.election_timeout);
        check.interval("heartbeat", heartbeat);
        if timeout.0 < heartbeat.0.times(2) {
            check.report(
                key,
                format!("an election timeout of {timeout} is shorter than two heartbeats of {heartbeat}"),
            );
        }
        check.delay("election_timeout", timeout);
    }

    pub(crate) fn check_leader(&self, nodes: &[String], check: &mut Check<'_>) {
        let known = || nodes.iter().map(String::as_str).chain(["none"]);
        if let Some(leader) = self.leader.filter(|leader| known().all(|name| name != *leader)) {
            check.report_with_hint("leader", format!("unknown node `{leader}`"), hint(leader, known()));
        }
    }
}
