//! Decides if the sentence about a finding of one run could be said of another run too.

use judge::assessment::{Assessor, Finding, Tally, lost_updates};
use judge::facts::WriteKind;
use judge::verdict::Activity;
use judge::world::topology::Group;
use kernel::{SimTime, Span};

use super::comparison::RunResult;

/// The values that a summary can name, besides the size of its finding.
pub(super) struct Figures {
    /// Times of all losses of a lock, from the start of the run.
    losses: Vec<Span>,
    /// Time at which the holder of the only loss stopped, if that was in time.
    timely_stop: Option<Span>,
    lost_updates: usize,
    tally: Tally,
    /// Number of applied effects for which the document has a noun.
    effects: u64,
    /// For each worker, true if it wrote an item.
    writers: Vec<bool>,
    pub(super) has_stale_write: bool,
}

impl Figures {
    /// Returns the number of effects that were applied more than once, and the least and most times.
    pub(super) const fn repeats(&self) -> [u64; 3] {
        [self.tally.repeated, self.tally.times_min, self.tally.times_max]
    }

    pub(super) fn of(assessor: &Assessor<'_>) -> Self {
        let Activity { facts, topology, .. } = assessor.activity;
        let scenario = assessor.scenario;
        let items = || {
            facts.writes.iter().filter_map(|write| match write.kind {
                WriteKind::Item { effects, .. } if write.accepted => Some((write, u64::from(effects))),
                _ => None,
            })
        };
        let has_noun = |store| {
            scenario.store.iter().any(|known| known.effect.is_some() && known.name == topology.name(store))
        };
        let losses = assessor.losses().filter_map(|hold| assessor.earliest_loss(hold));
        Self {
            losses: losses.map(|(at, _)| at.since(SimTime::ZERO)).collect(),
            timely_stop: assessor.timely_stop().map(|(_, at)| at.since(SimTime::ZERO)),
            lost_updates: topology
                .stores
                .iter()
                .map(|(store, _)| lost_updates(scenario, topology, facts, *store).len())
                .sum(),
            tally: Tally::of(&items().map(|(write, _)| write).collect::<Vec<_>>()),
            effects: items().filter(|(write, _)| has_noun(write.store)).map(|(_, effects)| effects).sum(),
            writers: topology
                .group(Group::Workers)
                .map(|worker| items().any(|(write, _)| write.worker == worker.process))
                .collect(),
            has_stale_write: assessor.stale_writes().next().is_some() || assessor.stale_replay().is_some(),
        }
    }
}

/// Returns true if two times can be the same after a sentence has rounded them.
pub(super) fn are_alike(one: Span, other: Span) -> bool {
    /// Longer times are rounded to seconds or minutes, which is at most one of this many parts.
    const PARTS: u64 = 60;
    const HUNDREDTH: Span = Span::from_millis(10);
    let longer = one.max(other);
    let unit = if longer < document::text::LONG_TIME { HUNDREDTH } else { longer.scaled(1, PARTS) };
    longer.saturating_sub(one.min(other)) < unit
}

impl RunResult {
    /// Returns false only if the summary of the `other` run is not true of this one.
    pub(super) fn shares_summary(&self, other: &Self) -> bool {
        if other.has_open_summary { self.is_open() } else { self.shares(other, other.finding()) }
    }

    /// Returns false only if the sentence about a finding of the `other` run is not true of this one.
    pub(super) fn shares(&self, other: &Self, finding: Finding) -> bool {
        let [own, theirs] = [self, other].map(|run| &run.figures);
        let [size, their_size] = [self, other].map(|run| run.findings.size(finding));
        match finding {
            Finding::Duplicates if theirs.lost_updates > 0 => own.lost_updates == theirs.lost_updates,
            Finding::Duplicates => {
                size == their_size || (theirs.tally.repeated > 0 && own.repeats() == theirs.repeats())
            }
            Finding::UnlockedWrite
            | Finding::LostWrite
            | Finding::ValidRejected
            | Finding::TokenRegression
            | Finding::LostGrant
            | Finding::StaleRead => size == their_size,
            Finding::Corruption
            | Finding::OwnOverwrite
            | Finding::NoProgress
            | Finding::StaleReplayed
            | Finding::LateWrite => size > 0,
            // The sentence adds that the write did no harm, unless it is about the overlap of a schedule's runs.
            Finding::StaleAccepted => {
                size > 0 && (!self.finding().is_unsafe() || other.has_overlapping_runs())
            }
            Finding::UnlockedInOrder => size > 0 && !self.finding().is_unsafe(),
            Finding::StaleRejected => size >= their_size,
            Finding::ConcurrentWork | Finding::Overlap => {
                size > 0 && are_alike(Span::from_micros(size), Span::from_micros(their_size))
            }
            Finding::Stuck | Finding::Takeover => are_alike(self.longest_idle, other.longest_idle),
            Finding::Lost => {
                let first = theirs.losses.iter().min();
                let stops = own.timely_stop.zip(theirs.timely_stop);
                stops.is_some_and(|(stop, their_stop)| are_alike(stop, their_stop))
                    || first.is_some_and(|first| own.losses.iter().any(|loss| are_alike(*loss, *first)))
            }
            Finding::Nothing => self.shares_calm(other),
        }
    }

    fn shares_calm(&self, other: &Self) -> bool {
        let [own, theirs] = [self, other].map(|run| &run.figures);
        if !other.has_store {
            self.verdict.concurrent_work == Span::ZERO
        } else if theirs.effects > 0 {
            own.effects == theirs.effects && self.verdict.duplicates == 0
        } else {
            own.writers == theirs.writers && !own.has_stale_write
        }
    }
}
