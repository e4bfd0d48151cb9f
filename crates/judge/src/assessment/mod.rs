//! The judgement of a run: the state of its data, and the availability of its locks. Every report,
//! search and colour derives from it.

mod availability;
mod blocked;
mod cases;
mod colour;
mod compare_and_set;
mod demands;
mod finding;
mod messages;
mod recovered;
mod settled;
mod starved;
mod tally;
mod unjudged;
mod updates;
mod work_left;

use document::model::Scenario;
pub use document::model::{Availability, Data};
use kernel::{ProcessId, Span};

pub use self::availability::Idle;
pub use self::availability::has_only_leaders;
pub use self::availability::unblocked;
pub use self::colour::Colour;
pub use self::colour::Rating;
pub use self::demands::DemandKind;
pub use self::demands::demands;
pub use self::finding::Finding;
pub use self::finding::Findings;
pub use self::finding::NOTABLE_IDLE;
pub(crate) use self::recovered::{Routine, can_repeat, leader_loop, time_to_prove};
pub use self::settled::Subject as UnsettledSubject;
pub use self::settled::Unsettled;
pub use self::tally::Tally;
pub use self::updates::LostUpdate;
pub use self::updates::first_lost_update;
pub use self::updates::lost_updates;
pub use self::updates::overwrites_update;
use crate::facts::Write;
use crate::verdict::{Activity, Verdict, verdict_of};

/// Rating of an event or a verdict.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Tone {
    /// Neutral.
    #[default]
    Plain,
    /// A protection worked.
    Good,
    /// Harm that nothing prevented.
    Bad,
    /// A fault or its direct consequence.
    Fault,
}

/// Judgement of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Assessment {
    pub data: Data,
    pub availability: Availability,
    /// True if the data is damaged, or if two workers worked at once and no common store judges that.
    pub is_unsafe: bool,
    /// Reason for which the run has not settled; `None` if it has.
    pub unsettled: Option<Unsettled>,
}

impl Assessment {
    /// Returns the worse value of each part.
    #[must_use]
    pub fn worst(self, other: Self) -> Self {
        Self {
            data: self.data.max(other.data),
            availability: self.availability.max(other.availability),
            is_unsafe: self.is_unsafe || other.is_unsafe,
            unsettled: self.unsettled.or(other.unsettled),
        }
    }

    /// Returns true if the run with this verdict is unsafe, or if its lock service has lost an acknowledged grant.
    pub const fn violates_safety(self, verdict: &Verdict) -> bool {
        self.is_unsafe || verdict.lost_acks > 0
    }

    /// Returns the tone that this judgement alone gives. It is never [`Tone::Good`]: only a search
    /// over other faults can show that the data is protected.
    pub fn tone(self) -> Tone {
        // A paused holder should lose its lock. Without a store, the loss is all there is to report.
        let least = if self.data == Data::NotModelled { Availability::Lost } else { Availability::Stuck };
        match self.availability >= least {
            _ if self.is_unsafe => Tone::Bad,
            true => Tone::Fault,
            false => Tone::Plain,
        }
    }

    /// Returns true if the run ends before its result, and a longer one may have that.
    pub fn ends_early(&self) -> bool {
        !self.is_unsafe && self.unsettled.is_some_and(|why| !why.is_lasting())
    }

    /// Returns false if the run ends early, or while a worker without the lock can add to its duplicates.
    pub fn is_complete(&self, verdict: &Verdict) -> bool {
        let can_repeat_more = verdict.duplicates > 0 && self.unsettled == Some(Unsettled::StaleHolder);
        !self.ends_early() && !can_repeat_more
    }
}

/// Judges a run.
pub struct Assessor<'a> {
    pub activity: Activity<'a>,
    pub scenario: &'a Scenario,
    pub verdict: Verdict,
    /// Periods in which nobody worked under a wanted lock.
    idle: Vec<Idle<'a>>,
    /// True if the simulation spent its budget before the scenario's duration.
    is_cut_short: bool,
}

impl<'a> Assessor<'a> {
    pub fn new(activity: Activity<'a>, scenario: &'a Scenario, is_cut_short: bool) -> Self {
        let activity = activity.with_programs_of(scenario);
        let (verdict, idle) = (verdict_of(&activity), availability::idle(&activity, scenario));
        Self { activity, scenario, verdict, idle, is_cut_short }
    }

    pub fn assessment(&self) -> Assessment {
        self.assessment_with(self.unsettled().map(|(why, _)| why))
    }

    /// Returns the assessment of a run that a search has continued to its limit. The event of a fault
    /// that has not occurred by then is taken never to occur.
    pub(crate) fn assessment_at_limit(&self) -> Assessment {
        self.assessment_with(self.unsettled().map(|(why, _)| why).filter(|why| *why != Unsettled::FaultWaits))
    }

    fn assessment_with(&self, unsettled: Option<Unsettled>) -> Assessment {
        let Verdict { duplicates, concurrent_work, .. } = self.verdict;
        let availability = self.availability();
        let is_damaged = duplicates > 0
            || self.activity.facts.lost_writes > 0
            || self.corruptions().next().is_some()
            || self.unlocked_damage().is_some()
            || self.activity.facts.own_overwrites(self.activity.topology).next().is_some();
        let data = if self.scenario.store.is_empty() {
            Data::NotModelled
        } else if is_damaged {
            Data::Damaged
        } else if self.has_unjudged_work() {
            Data::NotModelled
        } else if unsettled.is_some() {
            Data::Open
        } else {
            Data::Intact
        };
        let is_unsafe = match data {
            Data::NotModelled => concurrent_work > Span::ZERO || !self.scenario.store.is_empty(),
            data => data == Data::Damaged,
        };
        Assessment { data, availability, is_unsafe, unsettled }
    }

    /// Returns true if the run has damage, and all of it comes from writes that their workers have sent again.
    pub(crate) fn is_only_own_retry(&self) -> bool {
        let Activity { facts, topology, .. } = self.activity;
        let is_damaging = |write: &&Write| write.does_damage() || facts.overwrites_own_value(write, topology);
        let mut damaging = facts.writes.iter().filter(is_damaging).peekable();
        damaging.peek().is_some()
            && damaging.all(|write| !write.corrupting && !write.unlocked && facts.is_own_retry(write))
            && facts.lost_writes == 0
    }

    /// Returns the name of a store that checks nothing, and to which a worker writes.
    pub fn unchecked_store(&self) -> Option<&str> {
        let is_used = |name: &str| self.activity.topology.jobs.iter().any(|job| self.name(job.store) == name);
        let store =
            self.scenario.store.iter().find(|store| store.checks_nothing() && is_used(&store.name))?;
        Some(&store.name)
    }

    pub fn name(&self, process: ProcessId) -> &str {
        self.activity.topology.name(process)
    }
}
