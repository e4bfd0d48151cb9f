//! Ranks what happened in a run. Every summary, cause and comparison of runs begins with the first finding.

use document::model::{Availability, Data};
use kernel::Span;

use super::{Assessment, Assessor};

/// Something that happened in a run, the worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Finding {
    Duplicates,
    /// A stale write changed data that a newer holder had used.
    Corruption,
    UnlockedWrite,
    LostWrite,
    /// Two workers worked at once, and no common store judges that.
    ConcurrentWork,
    /// A delayed write replaced a newer value of the same worker. No lock prevents that.
    OwnOverwrite,
    NoProgress,
    Stuck,
    StaleAccepted,
    /// A version check has put all writes without the lock in order.
    UnlockedInOrder,
    ValidRejected,
    TokenRegression,
    LostGrant,
    StaleRead,
    StaleRejected,
    /// A store answered a stale write with its stored result.
    StaleReplayed,
    /// A holder lost its lock. With a store, only a running holder counts: a paused one should lose it.
    Lost,
    /// A worker wrote after the end of its lease, before anybody took over.
    LateWrite,
    /// Two workers believed that they held the lock, and there is no store.
    Overlap,
    /// Nobody worked between two holders, and there is no store.
    Takeover,
    Nothing,
}

impl Finding {
    pub fn is_unsafe(self) -> bool {
        self <= Self::OwnOverwrite
    }

    /// Returns true if the data or the work has suffered.
    pub fn is_failure(self) -> bool {
        self <= Self::Stuck
    }

    /// No kind of damage is worse than another.
    pub fn is_worse_than(self, other: Self) -> bool {
        self < other && !other.is_unsafe()
    }

    pub const fn is_of_availability(self) -> bool {
        matches!(self, Self::NoProgress | Self::Stuck | Self::Lost)
    }

    /// Returns true if the size of the finding is a time, and not a count.
    pub const fn is_time(self) -> bool {
        matches!(self, Self::ConcurrentWork | Self::Stuck | Self::Overlap | Self::Takeover)
    }

    /// Returns true if the finding is worth reporting even if the run has not settled.
    pub fn is_final(self) -> bool {
        self.is_unsafe() || self.is_of_availability()
    }

    /// Returns true if a run with this first finding is reported as ending too early.
    pub fn gives_way_to_open_end(self, assessment: Assessment) -> bool {
        let is_only_news = !self.is_anomaly() && assessment.availability == Availability::Ok;
        !self.is_final()
            && assessment.unsettled.is_some_and(|why| !why.is_lasting())
            && (assessment.data == Data::Open || is_only_news)
    }

    /// Returns true if the summary of a run with this first finding says what is open, instead of the finding.
    pub fn has_open_summary(self, assessment: Assessment) -> bool {
        let stays_open = !self.is_final() && assessment.unsettled.is_some_and(|why| why.is_lasting());
        stays_open || self.gives_way_to_open_end(assessment)
    }

    /// Returns true for something that a correct system does not do, even if the data survived.
    pub fn is_anomaly(self) -> bool {
        self <= Self::LostWrite
            || self == Self::OwnOverwrite
            || (Self::StaleAccepted..=Self::StaleRead).contains(&self)
    }
}

/// The findings of a run in order, each with its size: a count, or a time in microseconds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Findings(Vec<(Finding, u64)>);

impl Findings {
    pub fn first(&self) -> Finding {
        self.iter().next().unwrap_or(Finding::Nothing)
    }

    pub fn iter(&self) -> impl Iterator<Item = Finding> {
        self.0.iter().map(|(finding, _)| *finding)
    }

    /// Returns a failure of availability that is not the first finding.
    pub fn outage(&self) -> Option<Finding> {
        self.iter().skip(1).find(|other| other.is_failure() && other.is_of_availability())
    }

    pub fn size(&self, finding: Finding) -> u64 {
        self.0.iter().find(|(known, _)| *known == finding).map_or(0, |(_, size)| *size)
    }

    /// Returns true if another run has at least half of this finding.
    pub fn remains_in(&self, other: &Self, finding: Finding) -> bool {
        other.size(finding) >= self.size(finding).div_ceil(2)
    }
}

/// Messages and polls take time, so shorter waits say nothing.
pub const NOTABLE_IDLE: Span = Span::from_secs(1);

impl<'a> Assessor<'a> {
    pub fn findings(&self, assessment: Assessment) -> Findings {
        let (verdict, facts) = (self.verdict, self.activity.facts);
        let Assessment { data, availability, is_unsafe, .. } = assessment;
        let is_unjudged = data == Data::NotModelled;
        let size_if = |applies: bool, size: u64| if applies { size } else { 0 };
        let idle = self.longest_idle().as_micros();
        let is_loss_news = is_unjudged || (data == Data::Intact && self.was_first_loser_running());
        let has_unlocked_damage = self.unlocked_damage().is_some();
        let all = [
            (Finding::Duplicates, verdict.duplicates),
            (Finding::Corruption, self.corruptions().count() as u64),
            (Finding::UnlockedWrite, size_if(has_unlocked_damage, verdict.unlocked_accepted)),
            (Finding::LostWrite, facts.lost_writes),
            (
                Finding::ConcurrentWork,
                size_if(is_unjudged && is_unsafe, verdict.concurrent_work.as_micros().max(1)),
            ),
            (Finding::OwnOverwrite, facts.own_overwrites(self.activity.topology).count() as u64),
            (Finding::NoProgress, u64::from(availability == Availability::NoProgress)),
            (Finding::Stuck, size_if(availability == Availability::Stuck, idle)),
            (Finding::StaleAccepted, verdict.stale_accepted),
            (Finding::UnlockedInOrder, size_if(!has_unlocked_damage, verdict.unlocked_accepted)),
            (Finding::ValidRejected, verdict.valid_rejected),
            (Finding::TokenRegression, verdict.token_regressions),
            (Finding::LostGrant, verdict.lost_acks.saturating_sub(facts.lost_writes)),
            (Finding::StaleRead, verdict.stale_reads),
            (Finding::StaleRejected, verdict.stale_rejected),
            (Finding::StaleReplayed, u64::from(self.stale_replay().is_some())),
            (Finding::Lost, u64::from(availability == Availability::Lost && is_loss_news)),
            (Finding::LateWrite, u64::from(self.late_writes().next().is_some())),
            (Finding::Overlap, size_if(is_unjudged, verdict.overlap.as_micros())),
            (Finding::Takeover, size_if(is_unjudged && self.has_notable_takeover(), idle)),
        ];
        Findings(all.into_iter().filter(|(_, size)| *size > 0).collect())
    }

    fn was_first_loser_running(&self) -> bool {
        let losses = self.losses().filter_map(|hold| Some((hold.lost?.0, hold.belief.worker)));
        let Some((at, worker)) = losses.min() else { return false };
        let absent = self.activity.absences.get(&worker);
        absent.is_none_or(|absent| !absent.inactive.iter().any(|(from, until)| *from < at && at <= *until))
    }

    pub fn has_notable_takeover(&self) -> bool {
        let (Some(idle), Some(first)) = (self.longest(), self.activity.holds.first()) else { return false };
        idle.length() > NOTABLE_IDLE && first.belief.from <= idle.from
    }
}
