//! Compares two runs: their results, and the first deciding events that differ.

use std::rc::Rc;

use document::model::Scenario;
use judge::assessment::{Assessor, Finding, Findings, Rating, Unsettled};
use judge::facts::WriteKind;
use judge::verdict::{Activity, Verdict};
use judge::world::topology::{Group, Topology};
use kernel::{ProcessId, SimTime, Span};

use super::course::{Change, Course, Decision, Entry, HoldEnd, What};
use super::outcome;
use super::quotation::{Figures, are_alike};

/// The values of a run by which it is compared with another.
pub struct RunResult {
    pub(crate) findings: Findings,
    pub(crate) verdict: Verdict,
    pub(crate) course: Course,
    gist: Gist,
    rating: Rating,
    /// True if nobody works under a wanted lock at the end.
    pub(super) ends_idle: bool,
    pub(super) longest_idle: Span,
    /// True if the longest time without work lasts until the end.
    pub(super) stays_idle: bool,
    /// Start and end of that time.
    pub(super) idle_period: Option<(SimTime, SimTime)>,
    pub(super) has_loss: bool,
    /// True if the summary is about an open end. An anomaly is named even if the run ends too early.
    pub(super) has_open_summary: bool,
    pub(super) has_store: bool,
    pub(super) figures: Figures,
}

/// The first finding of a run, with the values that its summary is about.
#[derive(PartialEq)]
struct Gist {
    finding: Finding,
    size: u64,
    /// Set if the run ends too early for its finding to be final.
    unsettled: Option<Unsettled>,
    /// The worker of the finding. Without a finding and without `effects`, all workers that wrote items.
    workers: Vec<Rc<str>>,
    /// Time of the first loss, if that is the finding.
    lost_at: Option<SimTime>,
    /// Number of effects that the stores have applied, if there is no finding.
    effects: u64,
    /// True if there is no finding, and work is left.
    is_unfinished: bool,
    /// Worker, kind and duplicates of each stale or harmful write.
    unusual_writes: Vec<(Rc<str>, WriteKind, u64)>,
    /// True if the write of the finding has replaced the data of another worker.
    overwrites: bool,
    /// Worker that had taken over when the stale write of the finding was accepted.
    successor: Option<Rc<str>>,
    /// True if a compare-and-set has rejected a valid write in its place, and if that update was never made.
    rejects_instead: bool,
    drops_update: bool,
    /// Time for which the runs of a schedule overlap.
    overlap: Span,
}

impl Gist {
    fn of(assessor: &Assessor<'_>, findings: &Findings, unsettled: Option<Unsettled>) -> Self {
        let (Activity { facts, topology, .. }, finding) = (&assessor.activity, findings.first());
        let (_, subject) = outcome::of(assessor, finding);
        let name = |process: ProcessId| topology.members[process.index()].name.clone();
        let items = facts.writes.iter().filter_map(|write| match write.kind {
            WriteKind::Item { effects, .. } if write.accepted => Some((write.worker, u64::from(effects))),
            _ => None,
        });
        // The summary of a calm run counts effects if the document has a noun for them, and else names the writers.
        let has_nouns = assessor.scenario.store.iter().any(|store| store.effect.is_some());
        let is_calm = finding == Finding::Nothing;
        let effects = if is_calm && has_nouns { items.clone().map(|(_, effects)| effects).sum() } else { 0 };
        let is_named = |worker: &ProcessId| {
            if is_calm {
                effects == 0 && items.clone().any(|(writer, _)| writer == *worker)
            } else {
                subject.worker == Some(*worker)
            }
        };
        let unusual = facts.writes.iter().filter(|write| write.stale || write.does_damage());
        let corrupting = if finding == Finding::Corruption { subject.write } else { None };
        Self {
            finding,
            size: if finding.is_time() { rounded(findings.size(finding)) } else { findings.size(finding) },
            unsettled: if finding.is_final() { None } else { unsettled },
            workers: topology
                .group(Group::Workers)
                .map(|worker| worker.process)
                .filter(is_named)
                .map(name)
                .collect(),
            lost_at: (finding == Finding::Lost).then_some(subject.at),
            effects,
            is_unfinished: is_calm && !assessor.work_left().is_empty(),
            unusual_writes: unusual.map(|write| (name(write.worker), write.kind, write.duplicates)).collect(),
            overwrites: corrupting.is_some_and(|write| facts.overwritten_by(write).is_some()),
            successor: corrupting
                .and_then(|write| assessor.newest_lease_at(write))
                .map(|lease| name(lease.worker)),
            rejects_instead: facts.writes.iter().any(|write| assessor.rejected_instead(write).is_some()),
            drops_update: assessor.dropped_update().is_some(),
            overlap: if topology.scheduled.is_empty() {
                Span::ZERO
            } else {
                assessor.verdict.concurrent_work
            },
        }
    }
}

/// Rounds microseconds to hundredths of a second from one second on, as a summary does.
fn rounded(micros: u64) -> u64 {
    const UNIT: u64 = 10_000;
    if micros < 100 * UNIT { micros } else { (micros + UNIT / 2) / UNIT * UNIT }
}

/// Returns the process with the same name, or else the renamed one in the same place.
fn counterpart(process: ProcessId, from: &Topology, to: &Topology) -> Option<ProcessId> {
    let member = &from.members[process.index()];
    to.process(&member.name).or_else(|| {
        let in_place = to.members.get(process.index())?;
        (in_place.group == member.group && from.process(&in_place.name).is_none()).then_some(process)
    })
}

impl RunResult {
    pub fn of(assessor: &Assessor<'_>) -> Self {
        let assessment = assessor.assessment();
        let findings = assessor.findings(assessment);
        Self {
            gist: Gist::of(assessor, &findings, assessment.unsettled),
            rating: Rating::of(assessor, assessment, &findings),
            has_open_summary: findings.first().has_open_summary(assessment),
            findings,
            verdict: assessor.verdict,
            course: Course::of(assessor),
            figures: Figures::of(assessor),
            ends_idle: assessor.ends_idle(),
            longest_idle: assessor.longest_idle(),
            stays_idle: assessor
                .longest_idle_period()
                .is_some_and(|(_, _, until)| until == assessor.activity.end),
            idle_period: assessor.longest_idle_period().map(|(_, from, until)| (from, until)),
            has_store: !assessor.scenario.store.is_empty(),
            has_loss: assessor.losses().next().is_some(),
        }
    }

    /// Gives the processes the IDs and names that they have after an edit.
    pub fn translate(&mut self, from: &Topology, to: &Topology) {
        self.course.translate(|process| counterpart(process, from, to));
        let writers = self.gist.unusual_writes.iter_mut().map(|(worker, ..)| worker);
        for name in self.gist.workers.iter_mut().chain(writers) {
            if let Some(process) = from.process(name).and_then(|process| counterpart(process, from, to)) {
                *name = to.name(process).into();
            }
        }
    }

    pub(crate) fn finding(&self) -> Finding {
        self.findings.first()
    }

    /// Returns true if the run ends too early for its finding to be final.
    pub(super) fn is_open(&self) -> bool {
        self.gist.unsettled.is_some()
    }

    pub(super) fn is_worse_than(&self, other: &Self) -> bool {
        // The other run's loss is no finding if its holder was paused, but it is a loss all the same.
        let is_shared_loss = self.finding() == Finding::Lost && other.has_loss;
        self.finding().is_worse_than(other.finding()) && !is_shared_loss
    }

    pub(super) fn has_overlapping_runs(&self) -> bool {
        self.gist.overlap > Span::ZERO
    }

    pub(super) fn has_same_finding(&self, other: &Self) -> bool {
        self.gist == other.gist
    }

    /// `has_changes` is true if a grant, a hold or a store's decision differs.
    fn difference_from(&self, other: &Self, has_changes: bool) -> ResultDifference {
        // A summary about availability has further details, so it is not certain to be the same.
        let is_of_availability = self.finding().is_of_availability() || self.finding() == Finding::Takeover;
        let has_other_repeats =
            self.finding() == Finding::Duplicates && self.figures.repeats() != other.figures.repeats();
        let has_other_details = has_other_repeats || (is_of_availability && has_changes);
        let is_same = self.has_same_finding(other) && !has_other_details;
        if !is_same && !self.shares_summary(other) {
            return ResultDifference::Summary;
        }
        if let Some(absence) = self.absence_in(other) {
            return absence;
        }
        let [is_headline, is_their_headline] = [self, other].map(|run| run.rating == Rating::ConcurrentWork);
        let has_other_overlap = is_headline != is_their_headline
            || (is_headline && !are_alike(self.verdict.concurrent_work, other.verdict.concurrent_work));
        let has_similar_overlap =
            is_headline && self.verdict.concurrent_work != other.verdict.concurrent_work;
        if other.findings.outage().is_some_and(|outage| !self.shares(other, outage)) {
            ResultDifference::Outage
        } else if !is_same {
            ResultDifference::Shared
        } else if has_other_overlap {
            ResultDifference::ConcurrentWork
        } else if has_similar_overlap {
            ResultDifference::Shared
        } else {
            ResultDifference::None
        }
    }

    /// Names the first finding of this run as something that the `other` run lacks.
    fn absence_in(&self, other: &Self) -> Option<ResultDifference> {
        if self.finding() == other.finding() {
            return None;
        }
        let is_idle = matches!(self.finding(), Finding::Stuck | Finding::Takeover);
        if self.figures.has_stale_write && !other.figures.has_stale_write {
            Some(ResultDifference::StaleWrite)
        } else if self.has_loss && !other.has_loss && !other.finding().is_failure() {
            Some(ResultDifference::Loss)
        } else if is_idle && !are_alike(self.longest_idle, other.longest_idle) {
            Some(ResultDifference::Wait)
        } else {
            None
        }
    }
}

/// Part of the result in which two runs differ.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ResultDifference {
    /// The summary of the other run is not true of this one.
    Summary,
    /// No holder loses its lock in the other run, but one does in this run.
    Loss,
    /// Only this run has a stale write.
    StaleWrite,
    /// The longest time without work.
    Wait,
    /// A failure of availability that is not the first finding, and that only the other run has.
    Outage,
    ConcurrentWork,
    /// The results may differ, but the summary of the other run can be true of this one too. There is nothing to quote.
    Shared,
    /// The summaries are the same.
    None,
}

/// A fact of a run that is not true of the other one.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Contrast {
    Happens(Entry),
    /// This ordinary write is stale or late in the other run.
    InTime(Entry),
    /// The other run has this event at the time `otherwise`.
    Moves {
        entry: Entry,
        otherwise: SimTime,
    },
    /// The worker has nothing like this entry of the other run from its time on. Its `last` such event is earlier.
    Lacks {
        entry: Entry,
        last: Option<SimTime>,
    },
}

impl Contrast {
    pub(crate) const fn entry(self) -> Entry {
        match self {
            Self::Happens(entry)
            | Self::InTime(entry)
            | Self::Moves { entry, .. }
            | Self::Lacks { entry, .. } => entry,
        }
    }

    /// Turns a stale or late write into a moved one if the other run has the same decision for another item of its worker.
    fn or_moved(self, changes: impl Iterator<Item = Change>) -> Self {
        let Self::Happens(entry) = self else { return self };
        let likeness = |entry: Entry| match entry.what {
            What::Wrote { store, kind: WriteKind::Item { .. }, decision } => {
                Some((entry.process, store, decision))
            }
            _ => None,
        };
        if !is_too_late(entry) || likeness(entry).is_none() {
            return self;
        }
        let twin = changes.filter_map(Change::without).find(|other| likeness(*other) == likeness(entry));
        twin.map_or(self, |twin| Self::Moves { entry, otherwise: twin.at })
    }

    /// Returns `None` for the crash of a holder, which is a fault and not its effect, and for an absence that would tell little.
    fn of(change: Change, course: &Course) -> Option<Self> {
        match change {
            Change::Replaced { with, without }
                if is_too_late(without) && !with.is_upset() && course.has_lease(with.process, with.at) =>
            {
                Some(Self::InTime(with))
            }
            Change::Replaced { with, .. } if is_same_election(change) && !with.is_upset() => None,
            Change::Added(with) | Change::Replaced { with, .. } => Some(Self::Happens(with)),
            Change::Moved { with, without } => Some(Self::Moves { entry: with, otherwise: without.at }),
            Change::Removed(entry) if entry.at <= course.end && (is_grant(entry) || entry.is_write()) => {
                let worker = entry.process;
                let last =
                    if is_grant(entry) { course.last_grant(worker) } else { course.last_write(worker) };
                // A worker that still has its lease needs no new grant.
                let is_needless = is_grant(entry) && course.has_lease(worker, entry.at);
                let is_lacking = last.is_none_or(|last| last < entry.at) && !is_needless;
                is_lacking.then_some(Self::Lacks { entry, last })
            }
            Change::Removed(_) => None,
        }
        .filter(|contrast| !is_crash(contrast.entry()))
    }
}

fn is_crash(entry: Entry) -> bool {
    entry.what == What::HoldEnded(HoldEnd::Crashed)
}

fn is_grant(entry: Entry) -> bool {
    entry.what == What::Granted
}

fn is_too_late(entry: Entry) -> bool {
    matches!(
        entry.what,
        What::Wrote { decision: Decision::StaleAccepted | Decision::StaleRejected | Decision::Late, .. }
    )
}

fn is_election(entry: Entry) -> bool {
    matches!(entry.what, What::Led { .. })
}

/// Returns true if the same server becomes the leader at the same time in both runs.
fn is_same_election(change: Change) -> bool {
    matches!(change, Change::Replaced { with, without }
        if is_election(with) && (with.at, with.process) == (without.at, without.process))
}

/// The first event that only one of two runs has at its time.
#[derive(Clone, Copy)]
pub struct Parting {
    pub entry: Entry,
    /// True if it is an event of the run that is explained.
    pub(crate) is_own: bool,
}

/// How a run differs from another.
pub struct Comparison {
    pub(crate) result: ResultDifference,
    /// At most two differences, the more telling one first.
    pub(crate) deciding: Vec<Contrast>,
    /// The earliest difference, if a sentence can state it.
    pub(crate) first: Option<Contrast>,
    pub parting: Option<Parting>,
    /// All differences, in order of time.
    pub(super) changes: Vec<Change>,
    /// True if a grant, a hold or a store's decision differs.
    pub(crate) has_changes: bool,
    /// True if the pictures of both runs show the same.
    pub(crate) is_same_picture: bool,
}

impl Comparison {
    /// Returns true if an election of this run differs, if only in the lease that the new leader restarts.
    pub(super) fn changes_election(&self) -> bool {
        self.changes.iter().any(|change| change.with().is_some_and(is_election))
    }

    /// Returns true if a server becomes the leader only in this run, or at another time.
    pub(super) fn changes_leader(&self) -> bool {
        self.changes.iter().any(|change| change.with().is_some_and(is_election) && !is_same_election(*change))
    }

    /// Compares two runs that are the same before the instant `from`.
    pub fn of(run: &RunResult, other: &RunResult, from: SimTime, scenario: &Scenario) -> Self {
        let changes = run.course.changes_from(&other.course, scenario);
        // A lease that is past its deadline can be saved until the service acts on that. The fault has not moved the
        // deadline, so only its later effects are told.
        let told = || changes.iter().copied().filter(|change| change.earlier().at >= from);
        let parting = told()
            .find(|change| !is_crash(change.earlier()) && !is_election(change.earlier()))
            .map(|change| {
                let entry = change.earlier();
                Parting { entry, is_own: change.with() == Some(entry) }
            });
        let has_changes =
            other.course.has_removed_process || changes.iter().any(|change| !is_election(change.earlier()));
        Self {
            result: run.difference_from(other, has_changes),
            has_changes,
            deciding: deciding(told(), &run.course)
                .into_iter()
                .map(|contrast| contrast.or_moved(told()))
                .collect(),
            first: changes.first().and_then(|change| Contrast::of(*change, &run.course)),
            parting,
            is_same_picture: run.course == other.course && run.verdict == other.verdict,
            changes,
        }
    }
}

/// Selects the difference that decides, and one that goes with it.
fn deciding(changes: impl Iterator<Item = Change>, course: &Course) -> Vec<Contrast> {
    let ranked = changes.filter_map(|change| {
        let contrast = Contrast::of(change, course)?;
        Some((Kind::of(change, contrast), contrast))
    });
    // Of each kind only the first counts. Later ones follow from it.
    let mut firsts: Vec<(Kind, Contrast)> = Vec::new();
    for (kind, contrast) in ranked {
        match firsts.iter_mut().find(|(known, _)| *known == kind) {
            None => firsts.push((kind, contrast)),
            // That a worker gets the lock says more than that another one does not.
            Some((Kind::Grant, first @ Contrast::Lacks { .. }))
                if matches!(contrast, Contrast::Happens(_)) =>
            {
                *first = contrast
            }
            Some(_) => {}
        }
    }
    kernel::order::by_key(&mut firsts, |(kind, _)| *kind);
    let Some(&(first_kind, first)) = firsts.first() else { return Vec::new() };
    // After something unusual, an event that only moves would distract.
    let least = if first_kind <= Kind::StoreUpset { Kind::Grant } else { Kind::Election };
    let is_absence = |contrast: Contrast| matches!(contrast, Contrast::Lacks { .. });
    let adds_something = |(kind, second): &&(Kind, Contrast)| {
        let are_alike = (first.entry().is_write() && second.entry().is_write())
            || (is_absence(first) && is_absence(*second));
        *kind <= least && !are_alike
    };
    let second = firsts[1..].iter().find(adds_something).map(|(_, second)| *second);
    std::iter::once(first).chain(second).collect()
}

/// Kind of a difference, the most telling first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    /// Something unusual happens to a lease or a holder only in this run.
    LockUpset,
    /// A store decides something unusual only in this run.
    StoreUpset,
    /// A write is late only in this run.
    LateWrite,
    /// An unusual write of the other run is missing in this one.
    UpsetMissing,
    Grant,
    /// A new leader restarts a lease.
    Restart,
    /// Something unusual happens at another time, or only in the other run.
    UpsetMoved,
    Write,
    Election,
    Other,
}

impl Kind {
    fn of(change: Change, contrast: Contrast) -> Self {
        let entry = contrast.entry();
        let is_new_upset = matches!(contrast, Contrast::Happens(_)) && entry.is_upset();
        let was_upset = change.without().is_some_and(Entry::is_upset);
        if is_new_upset {
            match entry.what {
                What::Wrote { decision: Decision::Late, .. } => Self::LateWrite,
                What::Wrote { .. } | What::Replayed { .. } => Self::StoreUpset,
                What::Led { .. } => Self::Restart,
                _ => Self::LockUpset,
            }
        } else if was_upset && matches!(contrast, Contrast::Lacks { .. }) {
            Self::UpsetMissing
        } else if is_grant(entry) || entry.what == What::RowLocked {
            Self::Grant
        } else if was_upset {
            Self::UpsetMoved
        } else if entry.is_write() {
            Self::Write
        } else if is_election(entry) {
            Self::Election
        } else {
            Self::Other
        }
    }
}
