//! Expected results.

use derive::Read;
use kernel::Map;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use super::{EventKind, Names};
use format::values::duration::Dur;
use format::values::expected::Expected;
use format::values::range::DurRange;

/// An expected result: a table with at least one of `assessment`, `verdict`, `grant`, `write`,
/// `event` and `tolerances`. Instants and durations are compared to the millisecond.
#[derive(Clone, Debug, Default, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Expect {
    /// Path of a duration and a range of its values, for example `{ "fault.a-pause.at" = "0s..60s"
    /// }`. The simulation must have the expected `assessment` and `verdict` with every value in whole
    /// milliseconds. Each of these runs continues until it has settled.
    #[cfg_attr(feature = "schema", schemars(with = "Option<std::collections::BTreeMap<String, DurRange>>"))]
    pub for_every: Option<Map<String, DurRange>>,
    /// Expected judgement of data and availability.
    pub assessment: Option<ExpectAssessment>,
    /// Expected numbers of the verdict.
    pub verdict: Option<ExpectVerdict>,
    /// Expected lock grants.
    pub grant: Option<ExpectGrant>,
    /// Expected writes.
    pub write: Option<ExpectWrite>,
    /// Expected events.
    pub event: Option<ExpectEvent>,
    /// Required tolerances of the lock, its client and its stores, as `fencepost tolerances` prints them.
    /// They do not depend on the faults of the scenario.
    pub tolerances: Option<ExpectTolerances>,
}

/// Required tolerances. Each one must be as good as its value, or better.
#[derive(Clone, Debug, Default, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct ExpectTolerances {
    /// Outage of the lock service that the holder must survive, whether refused or silent.
    pub outage: Option<Dur>,
    /// Outage with refused connections that the holder must survive.
    pub outage_refused: Option<Dur>,
    /// Outage without answers that the holder must survive.
    pub outage_silent: Option<Dur>,
    /// Time added to every round trip to the lock service that the holder must survive.
    pub latency: Option<Dur>,
    /// Pause that the holder must survive.
    pub pause: Option<Dur>,
    /// Length of a job for which a client that does not renew its lease must keep the lock.
    pub job: Option<Dur>,
    /// Longest acceptable takeover after a crash of the holder.
    pub takeover_crash: Option<Dur>,
    /// Longest acceptable takeover after an orderly stop of the holder.
    pub takeover_stop: Option<Dur>,
    /// Longest acceptable takeover after a crash of the holder and a failover of the lock service.
    pub takeover_failover: Option<Dur>,
    /// Longest acceptable time in which two workers act, if the holder is cut off from the lock service.
    pub overlap: Option<Dur>,
    /// Pause of the holder that must not damage data.
    pub risk_pause: Option<Dur>,
    /// Jump of a wall clock that must not damage data.
    pub risk_clock_jump: Option<Dur>,
}

impl ExpectTolerances {
    /// Returns the names of the required figures with their values. `outage` gives two.
    pub fn required(&self) -> Vec<(&'static str, Dur)> {
        let all = [
            ("outage_refused", self.outage_refused.max(self.outage)),
            ("outage_silent", self.outage_silent.max(self.outage)),
            ("latency", self.latency),
            ("pause", self.pause),
            ("job", self.job),
            ("takeover_crash", self.takeover_crash),
            ("takeover_stop", self.takeover_stop),
            ("takeover_failover", self.takeover_failover),
            ("overlap", self.overlap),
            ("risk_pause", self.risk_pause),
            ("risk_clock_jump", self.risk_clock_jump),
        ];
        all.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
    }
}

/// Expected judgement of a run. Each key has one value, or a list of the values that are accepted.
#[derive(Clone, Debug, Default, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct ExpectAssessment {
    /// State of the data: "intact", "damaged", "open" or "not-modelled".
    pub data: Option<Names>,
    /// Availability of the lock: "ok", "lost", "stuck" or "no-progress".
    pub availability: Option<Names>,
}

/// State of the data at the end of a run, from the best to the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Read)]
pub enum Data {
    /// The run has settled without damage.
    Intact,
    /// The scenario has no store, or two workers worked at once and have no store in common.
    NotModelled,
    /// No damage so far, but the run ended before it had settled.
    Open,
    /// An effect was applied twice, a stale or unlocked write changed data that the holder uses, or
    /// an acknowledged write was lost.
    Damaged,
}

/// Availability of the locks in a run, from the best to the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Read)]
pub enum Availability {
    /// None of the others.
    Ok,
    /// A holder that had not crashed, stopped or finished lost its lock or gave it up.
    Lost,
    /// Nobody worked under a wanted lock for longer than `takeover_goal`.
    Stuck,
    /// Work is abandoned, or the lock is granted again and again and nothing is completed.
    NoProgress,
}

/// Expected numbers of the verdict. Numbers that are left out are not compared.
#[derive(Clone, Debug, Default, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct ExpectVerdict {
    /// Total time during which two workers both believed that they held the same lock and still had
    /// a use for it.
    pub overlap: Option<Expected<Dur>>,
    /// Part of `overlap` in which both workers ran, so that both could act under the lock.
    pub concurrent_holders: Option<Expected<Dur>>,
    /// Number of accepted stale writes: writes accepted after the service had issued a newer grant
    /// of the lock.
    pub stale_accepted: Option<Expected<u64>>,
    /// Number of stale writes that were accepted after the newer holder had first accessed the
    /// store.
    pub corrupting: Option<Expected<u64>>,
    /// Number of writes accepted from a worker without a grant of the store's lock, while another
    /// worker had one.
    pub unlocked_accepted: Option<Expected<u64>>,
    /// Number of rejected stale writes.
    pub stale_rejected: Option<Expected<u64>>,
    /// Number of rejected writes of the current holder.
    pub valid_rejected: Option<Expected<u64>>,
    /// Number of effects that were applied twice.
    pub duplicates: Option<Expected<u64>>,
    /// Number of grants with a token that is not higher than all earlier tokens of the lock. A
    /// worker that acquires the lock again from the same leader may get the same term again.
    pub token_regressions: Option<Expected<u64>>,
    /// Number of acknowledged grants or writes that were lost later.
    pub lost_acks: Option<Expected<u64>>,
    /// Number of reads that returned an older value than one already acknowledged.
    pub stale_reads: Option<Expected<u64>>,
    /// Total time during which a worker waited for a lock and no worker could act under it. A
    /// crashed, paused or finished holder cannot act.
    pub gap: Option<Expected<Dur>>,
    /// Longest uninterrupted part of `gap`.
    pub longest_takeover: Option<Expected<Dur>>,
    /// Number of leases lost by holders that were running and connected.
    pub spurious_losses: Option<Expected<u64>>,
    /// Number of items that no worker has written or will write. A job without a number of items
    /// counts as one.
    pub unfinished: Option<Expected<u64>>,
    /// Total time during which two running workers both worked under the same lock, whatever they
    /// believed.
    pub concurrent_work: Option<Expected<Dur>>,
    /// Deprecated: use `unfinished`, which counts items. Number of claims that are left on a store
    /// with no worker to finish them. Not available with `for_every`.
    #[cfg_attr(feature = "schema", schemars(extend("deprecated" = true)))]
    pub orphans: Option<Expected<u64>>,
}

/// Expected lock grants. Keys that are left out match any value.
#[derive(Clone, Debug, Default, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct ExpectGrant {
    /// Lock that is granted.
    pub lock: Option<String>,
    /// Worker that acquires the lock.
    pub worker: Option<String>,
    /// Fencing token of the grant.
    pub token: Option<u64>,
    /// Instant of the grant.
    pub at: Option<Expected<Dur>>,
    /// Instant at which the lease would expire without a renewal.
    pub until: Option<Expected<Dur>>,
    /// Number of such grants. Default: at least 1.
    pub times: Option<Expected<u64>>,
}

/// Expected writes. Keys that are left out match any value.
#[derive(Clone, Debug, Default, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct ExpectWrite {
    /// Store that receives the write.
    pub store: Option<String>,
    /// Worker that sent the write.
    pub worker: Option<String>,
    /// Fencing token of the write.
    pub token: Option<u64>,
    /// Instant at which the store decides about the write.
    pub at: Option<Expected<Dur>>,
    /// Decision of the store: true if it accepted the write.
    pub accepted: Option<bool>,
    /// Staleness of the write: true if a newer grant of the lock existed.
    pub stale: Option<bool>,
    /// Number of such writes. Default: at least 1.
    pub times: Option<Expected<u64>>,
}

/// Expected events. Keys that are left out match any value.
#[derive(Clone, Debug, Default, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct ExpectEvent {
    /// Instant of the event.
    pub at: Option<Expected<Dur>>,
    /// Process of the event.
    pub process: Option<String>,
    /// Kind of the event.
    pub kind: Option<EventKind>,
    /// Text that the description of the event must contain.
    pub contains: Option<String>,
    /// Number of such events. Default: at least 1.
    pub times: Option<Expected<u64>>,
}
