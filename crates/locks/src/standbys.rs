//! The optional standbys of a server: that of both kinds of lock in PostgreSQL, and the one under a queue.
//!
//! A standby of PostgreSQL replays the primary's write-ahead log, so it has the rows and lacks the advisory locks.
//!
//! Source: PostgreSQL's documentation, "High Availability, Load Balancing, and Replication".

use std::rc::Rc;

use kernel::{Machine, Plan, ProcessId};

use crate::copies::{self, Copies, Restart};
use crate::kinds::prelude::*;

/// The keys of a lock that concern its standbys.
#[derive(Clone, Copy)]
pub(crate) struct Standbys {
    pub(crate) count: usize,
    pub(crate) lag: Option<Dur>,
    pub(crate) down_after: Option<Dur>,
    pub(crate) synchronous: u32,
}

impl Standbys {
    fn replicas(self) -> Option<Replicas> {
        (self.count > 0).then(|| Replicas {
            lag: self.lag.map_or(copies::ASSUMED_LAG, Span::from),
            down_after: self.down_after.map_or(copies::DOWN_AFTER, Span::from),
            wait: self.synchronous,
            wait_timeout: Span::ZERO,
        })
    }

    pub(crate) fn replication(self) -> Replication<'static> {
        self.replicas().map_or(Replication::None, Replication::Primary)
    }

    pub(crate) fn timer(self, key: LockKey) -> Option<Span> {
        self.replicas().filter(|_| key == LockKey::DOWN_AFTER).map(|replicas| replicas.down_after)
    }

    pub(crate) fn assumed_lag(self) -> Option<Span> {
        (self.count > 0 && self.lag.is_none()).then_some(copies::ASSUMED_LAG)
    }

    pub(crate) fn check(self, check: &mut Check<'_>) {
        check.delay("lag", self.lag);
        check.interval("down_after", self.down_after);
        let stated = [
            ("lag", self.lag.is_some()),
            ("down_after", self.down_after.is_some()),
            ("synchronous_standbys", self.synchronous > 0),
        ];
        for (key, _) in stated.into_iter().filter(|(_, is_stated)| *is_stated && self.count == 0) {
            let hint = r#"add one, as in `nodes = ["n1", "n2"]`"#.to_owned();
            check.report_with_hint(key, "the server has no standby".to_owned(), Some(hint));
        }
        if (1..self.synchronous as usize).contains(&self.count) {
            let message =
                format!("{} standbys are required, but there are only {}", self.synchronous, self.count);
            check.report("synchronous_standbys", message);
        }
    }

    /// Configures a server that keeps `data`. `restart` applies to a primary with standbys.
    pub(crate) fn server(
        self,
        place: Place<'_>,
        data: AnyService,
        durability: Durability,
        restart: Restart,
    ) -> ServerConfig {
        let Some(replicas) = self.replicas() else { return single(data, durability) };
        let config = copies::Config::new(place, replicas, restart);
        single(AnyService::Copies(Copies::new(Rc::new(config), data)), durability)
    }

    pub(crate) fn connect<M: Machine>(self, servers: &[ProcessId], plan: &mut Plan<M>) {
        if let Some(replicas) = self.replicas() {
            copies::connect(servers, replicas.down_after, plan);
        }
    }
}

/// Returns the properties of a kind whose server has standbys.
pub(crate) const fn with_standbys(kind: &Kind) -> Kind {
    let phrases = Phrases { leader: "primary", term: "timeline", ..kind.phrases };
    Kind { shape: Shape::PrimaryWithReplicas, phrases, ..*kind }
}
