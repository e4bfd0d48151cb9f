//! The settings of a DynamoDB global table, which both of its kinds of lock can use.
//!
//! Source: Amazon DynamoDB Developer Guide, "How DynamoDB global tables work".

use crate::kinds::prelude::*;
use crate::regions::Region;
use crate::replicated::Logged;

/// Lag of a region whose document states none. The guide gives a second as the usual limit.
const ASSUMED_LAG: Span = Span::from_secs(1);

/// The regions of a strongly consistent table, one of which can be a witness.
const STRONG_REGIONS: usize = 3;

/// The log that stands in for the replication of a strongly consistent table.
const LOG: Log<'static> = Log {
    leader: None,
    term: 1,
    heartbeat: millis::<100>(),
    election_timeout: seconds::<1>(),
    reads: Reads::ReadIndex,
    lag: None,
};

/// Consistency mode of a global table.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum TableConsistency {
    /// Each region checks conditions against its own copy, and the last writer wins (MREC).
    #[default]
    Eventual,
    /// Each condition is checked against the latest version, and the answer waits for a second region (MRSC). Needs
    /// exactly three regions.
    Strong,
}

/// The keys of a lock that concern its regions.
#[derive(Clone, Copy)]
pub(crate) struct GlobalTable {
    pub(crate) regions: usize,
    pub(crate) consistency: TableConsistency,
    pub(crate) lag: Option<Dur>,
    pub(crate) switches: bool,
}

impl GlobalTable {
    pub(crate) fn is_strong(self) -> bool {
        self.consistency == TableConsistency::Strong
    }

    fn has_copies(self) -> bool {
        self.regions > 1 && !self.is_strong()
    }

    pub(crate) fn replication(self) -> Replication<'static> {
        if self.is_strong() { Replication::Log(LOG) } else { Replication::None }
    }

    pub(crate) fn assumed_lag(self) -> Option<Span> {
        (self.has_copies() && self.lag.is_none()).then_some(ASSUMED_LAG)
    }

    pub(crate) fn check(self, check: &mut Check<'_>) {
        check.delay("lag", self.lag);
        if self.is_strong() && self.regions != STRONG_REGIONS {
            let message = format!("a strongly consistent table has three regions, not {}", self.regions);
            check.report("consistency", message);
        } else if self.is_strong() && self.lag.is_some() {
            check.report("lag", "a strongly consistent table has no lag: remove this key");
        }
        let stated = [("lag", self.lag.is_some()), ("switch_region", self.switches)];
        for (key, _) in stated.into_iter().filter(|(_, is_stated)| *is_stated && self.regions < 2) {
            let hint = r#"add one, as in `nodes = ["east", "west"]`"#.to_owned();
            check.report_with_hint(key, "the table has no second region".to_owned(), Some(hint));
        }
    }

    /// Adds the risk of regions that decide by themselves. `reset` keeps only the first one.
    pub(crate) fn risks(self, usage: Usage, reset: Reset, all: &mut Risks) {
        if self.has_copies() {
            let risk = all.push_mut(Risk::new("nodes", reset)).warning(
                Rule::NoQuorum,
                "Each region grants the lock by itself. Two workers can hold it at once, unless all use the same region.",
            );
            if !usage.needs_all_servers {
                risk.cause(Sign::Always, "each region grants the lock by itself");
            }
        }
    }

    /// Configures a region. `table` returns its items.
    pub(crate) fn server(
        self,
        place: Place<'_>,
        table: &dyn Fn(Option<Region>) -> AnyService,
    ) -> ServerConfig {
        if self.is_strong() {
            return LOG.member(place, AnyReplica::Logged(Logged::new(table(None))));
        }
        let lag = self.lag.map_or(ASSUMED_LAG, Span::from);
        single(table(Region::among(place.servers, place.me, lag)), Durability::BeforeAnswer)
    }
}

/// Returns the properties of a kind whose table is strongly consistent.
pub(crate) const fn strongly_consistent(kind: &Kind) -> Kind {
    let shape = Shape::ReplicatedLog { stands_in_for: Some("DynamoDB's replication between regions") };
    Kind { shape, revision_name: "index", ..*kind }
}
