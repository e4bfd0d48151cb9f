//! The items in the lanes of replicated servers: their roles, their timers, and their protocol.

use crate::model::{Arrow, Chip, CommitMark, Hue, Layout, MessageArrow, Point, Rect};

/// Role of a running server that is no candidate.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Role {
    /// The leader of the newest term, or the newest primary.
    Leader,
    /// A leader or a primary that has a successor, and has not stepped down.
    Deposed,
    /// A follower or a replica.
    Follower,
}

/// Interval in which a server had a role.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct RoleBar {
    pub lane: usize,
    pub rect: Rect,
    pub role: Role,
}

/// Arrow from a server to the reader of its old data.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct StaleAnswer {
    /// Index in the incidents of the facts.
    pub(crate) incident: usize,
    pub(crate) path: [Point; 4],
}

/// The items in the lanes of servers. A picture has all of them or none.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct ServerItems {
    pub(crate) stale_answers: Vec<StaleAnswer>,
    pub roles: Vec<RoleBar>,
    /// From the faintest to the strongest.
    pub arrows: Vec<Arrow>,
    pub chips: Vec<Chip>,
    pub commits: Vec<CommitMark>,
    /// Lines from the chip of an entry to the place at which its server replaces it.
    pub(crate) replacements: Vec<(Point, Point, Hue)>,
    /// Parts of followers' bars in which they wait in vain for their leader.
    pub(crate) timeouts: Vec<Rect>,
    /// Parts of leaders' bars from the last heartbeat that a majority acknowledges to the end of the leader lease.
    pub(crate) leader_leases: Vec<Rect>,
}

impl Layout {
    /// Returns the ends of the arrows of stale reads.
    pub fn stale_reads(&self) -> impl Iterator<Item = MessageArrow> {
        let answers = self.servers.stale_answers.iter();
        answers.map(|&StaleAnswer { path: [from, .., to], .. }| MessageArrow { from, to, arrives: true })
    }
}
