//! Claims as JSON, and their conditions in words.

use kernel::Span;
use scenario::link::Link;
use serde_json::{Value, json};

use super::report::set;
use crate::kit::claim::{
    AddedFault, Basis, Claim, Condition, Extent, LeftOut, Scope, Statement, Varied, Witness,
};

impl AddedFault {
    /// Returns the name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Pause => "pause",
            Self::Partition => "partition",
            Self::OutageRefused => "outage-refused",
            Self::OutageSilent => "outage-silent",
            Self::Latency => "latency",
            Self::Job => "job",
            Self::Crash => "crash",
            Self::Stop => "stop",
            Self::CrashAndFailover => "crash-and-failover",
            Self::ClockJump => "clock-jump",
            Self::ClockDrift => "clock-drift",
            Self::Restart => "restart",
            Self::StorePause => "store-pause",
            Self::Failover => "failover",
            Self::DelayedWrite => "delayed-write",
            Self::Split => "split",
        }
    }
}

impl Condition {
    /// Returns the name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::ServerCrashes => "server-crashes",
            Self::BetweenServers => "between-servers",
            Self::GrantIsKnown => "grant-is-known",
        }
    }

    /// Returns a few words that follow a value: "if its server crashes too".
    pub const fn text(self) -> &'static str {
        match self {
            Self::ServerCrashes => "if its server crashes too",
            Self::BetweenServers => "between the servers",
            Self::GrantIsKnown => "if the holder knows of its grant",
        }
    }
}

impl Claim {
    /// Returns an item of the field `claims` of a report.
    pub fn json(&self) -> Value {
        let Scope { varied, sizes, starts, duration, keeps_workers } = &self.scope;
        let (varied, name) = match varied {
            Varied::Nothing => ("nothing", None),
            Varied::Duration(path) => ("duration", Some(&**path)),
            Varied::OwnFault { id, any_point: false } => ("fault", Some(id.as_str())),
            Varied::OwnFault { id, any_point: true } => ("fault-at-any-point", Some(id.as_str())),
            Varied::Added(fault) => ("added-fault", Some(fault.name())),
        };
        let (statement, of) = match self.statement {
            Statement::Never(failure) => ("never", json!(failure.name())),
            Statement::Shows(failure) => ("shows", json!(failure.name())),
            Statement::Always(outcome) => ("always", json!(outcome.name())),
            Statement::TakeoverWithin(time) => ("takeover_within_us", json!(time.as_micros())),
            Statement::OverlapWithin(time) => ("overlap_within_us", json!(time.as_micros())),
            Statement::IdleWithin(time) => ("idle_within_us", json!(time.as_micros())),
        };
        let (basis, runs) = match self.basis {
            Basis::Proven => ("proven", None),
            Basis::Sampled(runs) => ("sampled", Some(runs)),
            Basis::Example => ("example", None),
        };
        let left_out = self.left_out.iter().map(|part| match part {
            LeftOut::Part(path) => path.to_string(),
            LeftOut::Assumed(key) => format!("assumed:{key}"),
            LeftOut::RepeatedWrites => "repeated-writes".to_owned(),
            LeftOut::PacketLoss => "packet-loss".to_owned(),
            LeftOut::Restart { loses_lock: false } => "restart".to_owned(),
            LeftOut::Restart { loses_lock: true } => "restart-loses-lock".to_owned(),
            LeftOut::TcpBackoff => "tcp-backoff".to_owned(),
            LeftOut::LostHost(_) => "lost-host".to_owned(),
        });
        let witness = self.witness.as_ref().map(|witness| match witness {
            Witness::Changes(changes) => json!({ "set": set(changes) }),
            Witness::Document(run) => json!({ "link": format!("#{}", Link::to_whole(run).fragment()) }),
        });
        let unit = if let Some((Extent::Ppm(_), _)) = sizes { "sizes_ppm" } else { "sizes_us" };
        json!({
            "subject": set(&self.subject),
            "scope": {
                "varied": varied,
                "name": name,
                unit: sizes.map(|(least, most)| vec![least.number(), most.number()]),
                "starts_us": starts.map(|(first, last)| vec![first.as_micros(), last.as_micros()]),
                "duration_us": duration.map(Span::as_micros),
                "keeps_workers": keeps_workers,
            },
            "statement": { statement: of },
            "basis": basis,
            "runs": runs,
            "conditions": self.conditions.iter().map(|condition| condition.name()).collect::<Value>(),
            "left_out": left_out.collect::<Value>(),
            "witness": witness,
        })
    }
}

/// Returns the field `claims` of a report.
pub(crate) fn json(claims: &[Claim]) -> Value {
    claims.iter().map(Claim::json).collect()
}

impl Extent {
    /// Returns microseconds, or parts per million.
    pub(crate) fn number(self) -> u64 {
        match self {
            Self::Time(time) => time.as_micros(),
            Self::Ppm(ppm) => ppm.into(),
        }
    }
}
