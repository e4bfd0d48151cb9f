//! Lengths with which a fault ends next to an event. The events are those of a plain run with the longest fault, which is
//! the same run as that with a shorter one until the shorter one ends.

use kernel::{ProcessId, Rng, SimTime};
use scenario::Run;
use scenario::facts::{IncidentKind, Lease};

use super::draft::{MILLISECOND, Micros, micros};
use super::draw::{between, one_in, pick, round_trip};

/// Bounds of the distances between an end and its event, for races that are not about the network.
const DISTANCES: [(Micros, Micros); 4] =
    [(1, 1), (2, MILLISECOND), (MILLISECOND, 10 * MILLISECOND), (10 * MILLISECOND, 100 * MILLISECOND)];

/// The lengths with which one fault would end exactly at an event.
pub(super) struct Ends {
    /// A sorted list for each kind of event that has one, so that many writes do not hide one election.
    by_kind: Vec<Vec<Micros>>,
    /// Shortest and longest length.
    lengths: (Micros, Micros),
    /// Time that a message and its answer need over the slowest link.
    slowest_trip: Micros,
}

impl Ends {
    /// Returns the ends of a fault that starts at `at`. In `longest`, it has the longest of the `lengths`.
    pub(super) fn of(longest: &Run, at: Micros, lengths: (Micros, Micros)) -> Self {
        let in_scope = |times: Vec<SimTime>| {
            let all = times.into_iter().filter_map(|time| micros(time).checked_sub(at));
            let mut all: Vec<_> = all.filter(|length| (lengths.0..=lengths.1).contains(length)).collect();
            all.sort_unstable();
            all.dedup();
            all
        };
        let by_kind = events(longest).into_iter().map(in_scope).filter(|all| !all.is_empty()).collect();
        let links = longest.scenario.network.link.iter().filter_map(|link| link.delay);
        let slowest_trip = round_trip(longest) + 2 * links.map(|delay| delay.as_micros()).max().unwrap_or(0);
        Self { by_kind, lengths, slowest_trip }
    }

    /// Returns the same for a delay of a worker's messages. It ends for the next write when that write arrives.
    pub(super) fn of_delay(longest: &Run, worker: ProcessId, at: Micros, lengths: (Micros, Micros)) -> Self {
        let own = longest.facts.sent_writes.iter().filter(|write| write.worker == worker);
        let sent = own.map(|write| micros(write.at)).find(|sent| (at..at + lengths.1).contains(sent));
        Self::of(longest, sent.unwrap_or(at), lengths)
    }

    /// Returns a length with which the fault ends just before or after an event, often the first of its kind. Half of
    /// the ends are within a round trip of it, where messages race with it. `None` if nothing happens during the fault.
    pub(super) fn draw(&self, rng: &mut Rng) -> Option<Micros> {
        let of_kind = pick(rng, &self.by_kind)?;
        let exact = *if one_in(rng, 2) { of_kind.first() } else { pick(rng, of_kind) }?;
        let (nearest, farthest) =
            if one_in(rng, 2) { (1, self.slowest_trip) } else { *pick(rng, &DISTANCES)? };
        let distance = between(rng, nearest, farthest);
        let length = if one_in(rng, 2) { exact.saturating_sub(distance) } else { exact + distance };
        Some(length.clamp(self.lengths.0.max(1), self.lengths.1))
    }
}

/// Returns the times of the grants, the deadlines, the ends of leases and holds, the elections, the reads and the writes.
fn events(run: &Run) -> [Vec<SimTime>; 6] {
    let facts = &run.facts;
    let (leases, beliefs) = (facts.leases.iter(), facts.beliefs.iter());
    let grants = leases.clone().map(|lease| lease.granted).chain(beliefs.clone().map(|belief| belief.from));
    let deadlines = leases.clone().flat_map(due_deadlines);
    let endings = leases.filter_map(|lease| Some(lease.ended?.0));
    let endings = endings.chain(beliefs.filter_map(|belief| Some(belief.ended?.0)));
    let elections = facts.campaigns.iter().map(|campaign| campaign.from);
    let elections = elections.chain(facts.leader_terms.iter().map(|term| term.from));
    let reads = facts
        .incidents
        .iter()
        .filter(|incident| matches!(incident.what, IncidentKind::Read { .. } | IncidentKind::Checked { .. }));
    let writes = facts.writes.iter().flat_map(|write| [write.sent, write.at]);
    [
        grants.collect(),
        deadlines.collect(),
        endings.collect(),
        elections.collect(),
        reads.map(|read| read.at).collect(),
        writes.collect(),
    ]
}

/// Returns the deadlines of a lease that no renewal has moved in time. They count even if no server acts on them.
fn due_deadlines(lease: &Lease) -> impl Iterator<Item = SimTime> {
    let missed = lease.deadlines.windows(2).filter(|pair| pair[0].until <= pair[1].set).map(|pair| &pair[0]);
    missed.chain(lease.deadlines.last()).map(|deadline| deadline.until)
}
