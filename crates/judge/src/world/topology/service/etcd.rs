//! etcd members.

use std::rc::Rc;

use kernel::ProcessId;
use locks::{ClientKind, etcd};

use super::{ServiceSetup, leader, reads, server};
use actors::Actor;
use document::model::Etcd;

/// Defaults of etcd, from `server/embed/config.go` and `server/lease/lessor.go`.
mod defaults {
    use kernel::Span;

    pub(super) const HEARTBEAT: Span = Span::from_millis(100);
    pub(super) const ELECTION_TIMEOUT: Span = Span::from_secs(1);
    pub(super) const EXPIRY_CHECK: Span = Span::from_millis(500);
    /// Request timeout of etcd without its two election timeouts. After the request timeout, the
    /// end of a lease is proposed again.
    pub(super) const REQUEST_TIMEOUT: Span = Span::from_secs(5);
    pub(super) const SECOND: Span = Span::from_secs(1);
}

/// Returns the time that a new leader adds to each lease.
pub fn promote_extend(etcd: &Etcd) -> kernel::Span {
    etcd.promote_extend.or(etcd.election_timeout).map_or(defaults::ELECTION_TIMEOUT, |span| span.0)
}

impl ServiceSetup for Etcd {
    fn server(&self, members: &Rc<[ProcessId]>, me: ProcessId) -> Actor {
        let election_timeout = self.election_timeout.map_or(defaults::ELECTION_TIMEOUT, |span| span.0);
        let heartbeat = self.heartbeat.map_or(defaults::HEARTBEAT, |span| span.0);
        // The random timeout is between one and almost two election timeouts, in ticks of one heartbeat
        // interval.
        let ticks = (election_timeout.div_floor(heartbeat)).max(1);
        let election = raft::ElectionTimeout::ticks(heartbeat, ticks);
        let mut raft = raft::Config::new(me, members.clone(), heartbeat, election);
        raft.pre_vote = self.pre_vote;
        raft.check_quorum = self.check_quorum;
        raft.reads = reads(self.reads, heartbeat, election_timeout);
        let leases = etcd::LeaseTimes {
            clock: super::super::workers::clock(self.clock),
            expiry_every: self.expiry_check.map_or(defaults::EXPIRY_CHECK, |span| span.0),
            promote_extend: promote_extend(self),
            min_ttl: self.effective_min_ttl().0,
            checkpoints: self.checkpoint.as_ref().map(|checkpoint| etcd::Checkpoints {
                every: checkpoint.every.0,
                unit: checkpoint.unit.map_or(defaults::SECOND, |span| span.0),
            }),
            revoke_retry: defaults::REQUEST_TIMEOUT + election_timeout.times(2),
        };
        let initial = etcd::InitialState {
            revision: self.revision,
            leader: leader(self.leader.as_deref(), &self.nodes, members).map(|leader| (leader, self.term)),
        };
        let config = Rc::new(etcd::ServerConfig {
            raft,
            leases,
            initial,
            restore_bump: self.restore_bump,
            snapshot_every: self.snapshot_every,
        });
        server(locks::ServerConfig::Etcd(config))
    }
    fn client(&self, _servers: usize) -> ClientKind {
        ClientKind::Etcd(etcd::Protocol::new(self.recheck_own_key))
    }
}
