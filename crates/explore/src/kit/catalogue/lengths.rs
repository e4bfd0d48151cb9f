//! Takes the lengths of faults from the durations that a scenario states.

use document::limits::HORIZON_MAX;
use document::model::{Client, Lock, Scenario, Wait, Worker};
use kernel::Span;

/// Time for which a process is down in a quick restart. One that outlasts the lease would hide a lost lock.
pub(crate) const RESTART: Span = Span::from_millis(100);
/// Longest pause of a server. It collects all requests meanwhile, which makes a simulation slow.
pub(crate) const SERVER_PAUSE_MAX: Span = Span::from_secs(3_600);
/// Longest [`Stated`] duration that a fault outlasts. The runs for a longer one would have too many heartbeats.
const STATED_MAX: Span = Span::from_secs(3_600);
/// Time for an election or a slow poll, however short the lease is.
const RESERVE: Span = Span::from_secs(5);

/// Lengths of faults, and sizes of clock jumps.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Lengths {
    /// The longest lease; without leases, a quarter of the scenario's duration.
    pub(crate) lease: Span,
    /// Time after which the lock of a silent holder is free.
    pub(crate) takeover: Span,
    /// Outlasts a takeover and the first work of the successor.
    pub(crate) long: Span,
    /// Also outlasts the scenario, the wait for the next worker, and the lifetimes of fences, keys and connections.
    pub(crate) longest: Span,
    duration: Span,
    /// True if `longest` outlasts a [`Stated`] duration.
    pub(crate) has_stated: bool,
}

impl Lengths {
    pub(crate) fn of(scenario: &Scenario) -> Self {
        let (duration, mut lease) = (scenario.duration.0, scenario.longest_lease());
        let clients = || scenario.worker.iter().map(|worker| Client::of(scenario, worker));
        let mut takeover = clients().map(|client| client.free_after).max().unwrap_or_default();
        if lease == Span::ZERO || lease >= HORIZON_MAX {
            lease = duration.scaled(1, 4);
            takeover = lease;
        } else {
            takeover += scenario.lock.longest_check_delay(takeover)
                + scenario.lock.expiry().clock_margin().unwrap_or_default();
        }
        let wait_of = |client: Client<'_>| {
            let poll = if let Wait::Poll(every) = client.wait { every.0 } else { Span::ZERO };
            (client.worker.start.unwrap_or_default().0 + poll).min(STATED_MAX)
        };
        let wait = clients().map(wait_of).max().unwrap_or_default();
        let stated = stated(scenario).into_iter().map(|stated| stated.length);
        let stated = stated.filter(|length| *length <= STATED_MAX).max();
        let long = Self::outlasting(takeover, lease);
        let longest = (long + wait).max(duration) + stated.unwrap_or_default();
        Self {
            lease,
            takeover,
            long,
            longest: longest.min(HORIZON_MAX.scaled(1, 2)),
            duration,
            has_stated: stated.is_some(),
        }
    }

    /// Returns [`Lengths::long`] for a takeover and a lease.
    pub(crate) fn outlasting(takeover: Span, lease: Span) -> Span {
        (takeover + lease + RESERVE).rounded_up_to(Span::from_secs(1)).min(HORIZON_MAX.scaled(1, 2))
    }

    /// Returns a length in which the servers also replace their leader before the takeover.
    pub(crate) fn with_failover(long: Span, lock: &Lock) -> Span {
        (long + succession(lock)).rounded_up_to(Span::from_secs(1)).min(HORIZON_MAX.scaled(1, 2))
    }

    /// Returns the lengths of the faults that a search combines, `long` first. One of them ends within the lease and the scenario.
    pub(crate) fn all(&self) -> Vec<Span> {
        let short = self.lease.scaled(1, 4);
        let mut all = vec![self.long, short];
        if short >= self.duration {
            all.push(self.duration.scaled(3, 4));
        }
        if self.has_stated {
            all.push(self.longest);
        }
        all
    }
}

/// Returns a time within which another server replaces a crashed leader; zero for a single server.
pub(crate) fn succession(lock: &Lock) -> Span {
    /// Sentinel's last ping and its vote, also if the first replica is down.
    const PROMOTION: Span = Span::from_secs(4);
    /// A follower waits for up to two timeouts, and again after a split vote.
    const TIMEOUTS: u64 = 5;
    if lock.nodes().len() < 2 {
        return Span::ZERO;
    }
    let election = || lock.log().map_or(Span::ZERO, |log| log.election_timeout.0.times(TIMEOUTS));
    lock.replicas().map_or_else(election, |replicas| replicas.down_after + PROMOTION)
}

/// Returns the error of a worker's wall clock at the start, in microseconds.
pub(super) fn wall_offset(scenario: &Scenario, worker: &Worker) -> i64 {
    let name = worker.host.as_ref().unwrap_or(&worker.name);
    scenario.host.iter().find(|host| host.name == *name).map_or(0, |host| host.wall_offset.0)
}

/// A duration besides the lease after which a system behaves differently.
pub(crate) struct Stated<'a> {
    pub(crate) of: Lifetime<'a>,
    pub(crate) length: Span,
}

/// Owner of a [`Stated`] duration. Stores have their names.
pub(crate) enum Lifetime<'a> {
    Fence(&'a str),
    Keys(&'a str),
    /// The connection of a silent holder.
    Connection,
    /// One period of a schedule.
    Period,
    /// The largest difference between the wall clocks of two workers, by which a takeover can be later.
    ClockOffset,
}

fn stated(scenario: &Scenario) -> Vec<Stated<'_>> {
    let mut all = Vec::new();
    for store in scenario.store.iter().filter(|store| !store.checks_nothing()) {
        all.extend(
            store.durations().fence_ttl.map(|ttl| Stated { of: Lifetime::Fence(&store.name), length: ttl.0 }),
        );
        let keys = store.durations().idempotency.filter(|keys| !keys.never_expires());
        all.extend(keys.map(|keys| Stated { of: Lifetime::Keys(&store.name), length: keys.retention.0 }));
    }
    if scenario.lock.connection().is_some() {
        all.push(Stated { of: Lifetime::Connection, length: scenario.longest_silence() });
    }
    let period = scenario.worker.iter().filter_map(|worker| worker.every).max();
    all.extend(period.map(|every| Stated { of: Lifetime::Period, length: every.0 }));
    let offsets = || scenario.worker.iter().map(|worker| wall_offset(scenario, worker));
    let spread = offsets().max().unwrap_or(0).abs_diff(offsets().min().unwrap_or(0));
    if spread > 0 && scenario.lock.expiry().clock_margin().is_some() {
        all.push(Stated { of: Lifetime::ClockOffset, length: Span::from_micros(spread) });
    }
    all
}

/// Returns the stated durations that no fault is certain to outlast.
pub(crate) fn untried(scenario: &Scenario) -> Vec<Stated<'_>> {
    let mut all = stated(scenario);
    all.retain(|stated| stated.length > STATED_MAX);
    all
}
