//! The role of each lock server over time.

use kernel::{ProcessId, SimTime};

use super::Facts;
use crate::world::topology::Topology;
use document::model::Shape;

/// Time during which a server asked for pre-votes or votes, in one or several rounds.
#[derive(Clone, Debug, PartialEq)]
pub struct Campaign {
    pub process: ProcessId,
    /// Term for which the server campaigned last.
    pub term: u64,
    pub from: SimTime,
    /// Time at which the server won, became a follower or crashed; `None` if the campaign lasts
    /// until the end of the simulation.
    pub until: Option<SimTime>,
}

/// Role of a lock server, as far as the server itself knows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ServerRole {
    Leader {
        term: u64,
    },
    /// Asks for pre-votes or votes.
    Candidate,
    Follower,
    Primary,
    Replica,
}

impl ServerRole {
    /// Returns the name of the role, such as "leader".
    pub const fn word(self) -> &'static str {
        match self {
            Self::Leader { .. } => "leader",
            Self::Candidate => "candidate",
            Self::Follower => "follower",
            Self::Primary => "primary",
            Self::Replica => "replica",
        }
    }

    /// Returns true for a leader and a primary.
    pub const fn leads(self) -> bool {
        matches!(self, Self::Leader { .. } | Self::Primary)
    }
}

impl Facts {
    /// Returns the role of a lock server at an instant; `None` if the service has no roles. A server
    /// that is down counts as a follower or a replica.
    pub fn role_at(&self, topology: &Topology, server: ProcessId, at: SimTime) -> Option<ServerRole> {
        let is_open = |until: Option<SimTime>| until.is_none_or(|until| at < until);
        let terms = &self.leader_terms[..self.leader_terms.partition_point(|term| term.from <= at)];
        let leads = terms.iter().rfind(|term| term.process == server).filter(|term| is_open(term.until));
        let campaigns = &self.campaigns[..self.campaigns.partition_point(|campaign| campaign.from <= at)];
        let campaign = campaigns.iter().rfind(|campaign| campaign.process == server);
        Some(match (topology.shape, leads) {
            (Shape::PrimaryWithReplicas, Some(_)) => ServerRole::Primary,
            (Shape::PrimaryWithReplicas, None) => ServerRole::Replica,
            (Shape::ReplicatedLog { .. }, Some(leads)) => ServerRole::Leader { term: leads.term },
            (Shape::ReplicatedLog { .. }, None) if campaign.is_some_and(|last| is_open(last.until)) => {
                ServerRole::Candidate
            }
            (Shape::ReplicatedLog { .. }, None) => ServerRole::Follower,
            (Shape::IndependentMajority | Shape::SingleRecord | Shape::NoService, _) => return None,
        })
    }
}
