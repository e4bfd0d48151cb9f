//! Gives each fault its role, by comparing the run with the same run without that fault.

use std::rc::Rc;

use judge::assessment::Finding;
use judge::facts::{Block, Ending, IncidentKind};
use judge::verdict::LostBy;
use judge::world::topology::Group;
use kernel::FaultId;

use super::candidates::Candidate;
use super::comparison::{Comparison, RunResult};
use super::course::{Change, Entry, What};
use super::explainer::{Attribution, Explainer};
use super::trials::Trials;
pub(crate) use super::trials::Tried;

/// Role of a fault: the first of these that fits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultRole {
    /// The fault is among the tested causes.
    Causes,
    /// The result is worse without the fault.
    Prevents,
    /// Grants, holds or decisions of a store differ, by more than the network's delays.
    Changes,
    /// The fault plays no part.
    None,
    /// The run without the fault was not simulated.
    Untested,
}

impl FaultRole {
    /// Returns the name of the role in JSON, such as "causes".
    pub const fn word(self) -> &'static str {
        match self {
            Self::Causes => "causes",
            Self::Prevents => "prevents",
            Self::Changes => "changes",
            Self::None => "none",
            Self::Untested => "untested",
        }
    }
}

/// Result of running a scenario without one fault.
pub struct FaultTest {
    pub fault: FaultId,
    pub role: FaultRole,
    /// Comparison of both runs at the scenario's duration.
    pub comparison: Comparison,
    pub(crate) evidence: Evidence,
}

/// The run whose result shows best what a fault did.
pub(crate) enum Evidence {
    Without(Rc<Tried>),
    /// The run without the fault, continued until it has settled.
    LongerWithout(Rc<Tried>),
    /// The run with the fault, continued until it has settled.
    LongerWith(Rc<Tried>),
}

/// Gives each fault its role, after the causes among the candidates have been decided.
pub(super) fn assign(trials: &mut Trials<'_>, candidates: &[Candidate], attribution: &mut Attribution) {
    let (explainer, own) = (trials.explainer, trials.own.clone());
    let mut continued = None;
    attribution.behind_loss.clear();
    for (index, candidate) in candidates.iter().enumerate().filter(|(_, candidate)| candidate.is_fault()) {
        let Some(without) = trials.without(&[index]) else { continue };
        let comparison = Comparison::of(&own, &without.result, candidate.at, explainer.scenario);
        // The steps say that the holder got no renewal, whatever else would have ended its work.
        let keeps_from_renewing = comparison.has_changes
            && explainer.block_of(candidate).is_some_and(|block| explainer.keeps_from_renewing(block));
        // If another fault would take its place, the run without a cause shows nothing of what the cause did.
        let is_behind_loss = explainer.brings_loss(&comparison.changes)
            || keeps_from_renewing
            || (candidate.is_cause && trials.remains(&without.result));
        if candidate.is_cause && without.result.findings.size(own.finding()) == 0 {
            attribution.needed.push(candidate.clone());
        }
        let is_skew = explainer
            .block_of(candidate)
            .is_some_and(|block| explainer.topology.fault(block.fault).is_skew());
        // A wrong clock has no role. It is a step if it hastened the loss.
        let mut is_step = is_behind_loss;
        if let Some(block) = explainer.block_of(candidate) {
            let needs_longer = !own.finding().is_unsafe();
            let needs_longer_without = !without.result.finding().is_unsafe();
            let (mut longer, mut longer_without) = (None, None);
            if needs_longer {
                longer = continued.get_or_insert_with(|| trials.settled_without(&[])).clone();
            }
            if needs_longer_without {
                longer_without = trials.settled_without(&[index]);
            }
            // A longer run says nothing about the fault unless the budget suffices to continue both.
            if longer.is_some() != needs_longer || longer_without.is_some() != needs_longer_without {
                (longer, longer_without) = (None, None);
            }
            let explains_expiry =
                (is_skew || comparison.changes_election()) && explainer.moves_expiry(&comparison.changes);
            let explains_takeover = explainer.affects_group(block, Group::LockService)
                && (explainer.moves_takeover(&comparison.changes)
                    || explainer.changes_wait(block, &comparison.changes));
            let runs = Runs {
                explainer,
                block,
                is_cause: candidate.is_cause,
                own: &own,
                without,
                longer,
                longer_without,
                comparison,
            };
            let fails_health_check =
                is_behind_loss && matches!(explainer.subject.ended(), Some((_, Ending::HostFailed)));
            let contributes = !candidate.is_cause && runs.contributes();
            if contributes {
                attribution.contributors.push(candidate.clone());
            }
            is_step = runs.is_step()
                || keeps_from_renewing
                || contributes
                || explains_expiry
                || explains_takeover
                || fails_health_check;
            attribution.faults.push(runs.test());
        }
        // Only a fault makes a service forget a grant. So that fault is a step, even if the damage does not need it.
        let explains_loss =
            is_behind_loss && matches!(explainer.subject.ended(), Some((_, Ending::Forgotten)));
        if (is_step || explains_loss) && !candidate.is_cause {
            attribution.influences.push(candidate.clone());
        }
        // A skew that is no cause has at most moved the loss.
        if is_behind_loss && (candidate.is_cause || (is_step && !is_skew)) {
            attribution.behind_loss.push(candidate.clone());
        }
    }
}

/// The runs with and without a fault.
struct Runs<'a> {
    explainer: &'a Explainer<'a>,
    block: &'a Block,
    is_cause: bool,
    own: &'a RunResult,
    without: Rc<Tried>,
    /// Both runs after they have settled. A run with damage is not continued.
    longer: Option<Rc<Tried>>,
    longer_without: Option<Rc<Tried>>,
    comparison: Comparison,
}

/// Returns the `longer` run if it shows something new.
fn news<'a>(plain: &RunResult, longer: &'a Option<Rc<Tried>>) -> Option<&'a Rc<Tried>> {
    longer
        .as_ref()
        .filter(|longer| longer.result.is_worse_than(plain) || (plain.is_open() && !longer.result.is_open()))
}

impl Runs<'_> {
    fn settled(&self) -> &RunResult {
        news(self.own, &self.longer).map_or(self.own, |longer| &longer.result)
    }

    fn settled_without(&self) -> &RunResult {
        &news(&self.without.result, &self.longer_without).unwrap_or(&self.without).result
    }

    fn role(&self) -> FaultRole {
        // The test of the causes leaves out faults without a target, but such a fault can find one in the other run.
        let is_cause = self.is_cause || self.own.is_worse_than(&self.without.result);
        if is_cause && self.own.finding() != Finding::Nothing {
            FaultRole::Causes
        } else if self.prevents() {
            FaultRole::Prevents
        } else if self.is_cause || self.comparison.has_changes || self.changes_result() {
            FaultRole::Changes
        } else {
            FaultRole::None
        }
    }

    /// After the duration, only damage counts. Many programs end there without a release, which would look like a stuck
    /// lock that every crash prevents.
    fn prevents(&self) -> bool {
        if self.settled_without().finding().is_unsafe() {
            return !self.settled().finding().is_unsafe();
        }
        self.without.result.is_worse_than(self.own) && !self.harms_later() && !self.postpones()
    }

    fn harms_later(&self) -> bool {
        let settled = self.settled();
        // Without the fault, that program would end in the same way, only after the duration.
        if settled.finding() == Finding::Stuck && self.ends_without_release() {
            return false;
        }
        settled.is_worse_than(self.own) && settled.is_worse_than(self.settled_without())
    }

    /// Returns true if the last holder has finished its program, and keeps its lock.
    fn ends_without_release(&self) -> bool {
        let facts = self.explainer.facts;
        let Some(hold) = facts.beliefs.last().filter(|hold| hold.ended.is_none()) else { return false };
        facts
            .stop_of(hold, hold.from)
            .is_some_and(|stop| facts.incidents[stop].what == IncidentKind::Finished)
    }

    /// Returns true if the worse finding of the run without the fault comes after the end of the run with it.
    fn postpones(&self) -> bool {
        let without = &self.without.result;
        without.is_worse_than(self.own) && self.settled().findings.size(without.finding()) > 0
    }

    fn changes_result(&self) -> bool {
        let without = &self.without.result;
        let has_other_summary = !self.own.has_same_finding(without);
        // The network alone moves the times in a summary a little.
        (has_other_summary && self.comparison.has_changes)
            || self.own.finding() != without.finding()
            || self.own.is_open() != without.is_open()
            || self.own.findings.outage() != without.findings.outage()
            || self.harms_later()
    }

    /// Returns true if the steps need the fault, even if it is no cause.
    fn is_step(&self) -> bool {
        let without = &self.without.result;
        match self.own.finding() {
            Finding::Nothing => {
                // A later fault that leaves the result as it is would only widen the picture.
                let is_of_subject = self.block.from <= self.explainer.subject.at;
                let has_effect = self.role() != FaultRole::None || self.comparison.changes_leader();
                self.prevents() || self.changes_result() || (is_of_subject && has_effect)
            }
            // Another time of the loss is another loss.
            Finding::Lost => self.prevents() || self.changes_result(),
            finding => {
                let adds_outage =
                    self.own.findings.outage().is_some_and(|outage| without.findings.size(outage) == 0);
                self.prevents() || finding != without.finding() || adds_outage
            }
        }
    }

    /// Returns true if the finding came about through the fault in this run, whatever would take its place.
    fn contributes(&self) -> bool {
        let Self { explainer, block, .. } = *self;
        match explainer.finding {
            Finding::Stuck | Finding::Takeover => self.comparison.has_changes && explainer.begins_wait(block),
            Finding::Lost => self.comparison.has_changes && explainer.prevents_renewal(block),
            finding @ (Finding::TokenRegression | Finding::LostGrant) => {
                self.without.result.findings.size(finding) == 0
            }
            _ => false,
        }
    }

    fn evidence(&self) -> Evidence {
        let without = &self.without.result;
        let is_later_worse = !self.is_cause && (self.harms_later() || self.postpones());
        // The later damage of the run without the fault would seem to be prevented.
        let is_later_damage_shared =
            self.settled().finding().is_unsafe() && self.settled_without().finding().is_unsafe();
        if let Some(longer) = &self.longer
            && (is_later_worse || is_later_damage_shared)
        {
            return Evidence::LongerWith(longer.clone());
        }
        let leaves_question = without.is_open() && !without.is_worse_than(self.own);
        match news(without, &self.longer_without) {
            Some(longer)
                if self.role() != FaultRole::None
                    && !self.own.shares_summary(&longer.result)
                    && (leaves_question || longer.result.finding().is_unsafe()) =>
            {
                Evidence::LongerWithout(longer.clone())
            }
            _ => Evidence::Without(self.without.clone()),
        }
    }

    fn test(self) -> FaultTest {
        FaultTest {
            fault: self.block.fault,
            role: self.role(),
            evidence: self.evidence(),
            comparison: self.comparison,
        }
    }
}

impl Explainer<'_> {
    /// Returns true if the subject's lease expires or is taken over only with these changes, or at another time.
    fn moves_expiry(&self, changes: &[Change]) -> bool {
        let Some(lease) = self.subject.lease else { return false };
        let Some((at, ending @ (Ending::Expired | Ending::Replaced))) = lease.end(self.activity.end) else {
            return false;
        };
        let expiry = Entry { at, process: lease.worker, what: What::end_of(lease, ending) };
        changes.iter().any(|change| change.with() == Some(expiry))
    }

    /// Returns true if the steps end with the grant after the subject's loss, and these changes move it.
    fn moves_takeover(&self, changes: &[Change]) -> bool {
        let (Some(next), Finding::Lost) = (self.next_lease(), self.finding) else { return false };
        let grant = Entry { at: next.granted, process: next.worker, what: What::Granted };
        changes.iter().any(|change| change.with() == Some(grant))
    }

    /// Returns true if the outcome is a wait, at whose start a fault has stopped the holder.
    fn begins_wait(&self, block: &Block) -> bool {
        let (Some(idle), Some(holder)) = (self.assessor.wait_of(self.finding), self.subject.worker) else {
            return false;
        };
        self.kind(block).stops_processes()
            && self.affects(block, holder)
            && block.overlaps(idle.from, idle.from)
    }

    /// Returns true if the outcome is a wait, and a fault during it changes when a lease ends or begins.
    fn changes_wait(&self, block: &Block, changes: &[Change]) -> bool {
        let Some(idle) = self.assessor.wait_of(self.finding) else { return false };
        let is_in_wait = |change: &Change| {
            let Entry { at, what, .. } = change.earlier();
            matches!(what, What::Granted | What::LeaseEnded(_) | What::MinimumOver)
                && (idle.from..=idle.until).contains(&at)
        };
        block.overlaps(idle.from, idle.until) && changes.iter().any(is_in_wait)
    }

    /// Returns true if the changes bring about the event in which the subject lost its lock, or hasten it.
    pub(super) fn brings_loss(&self, changes: &[Change]) -> bool {
        let Some((mut at, by)) = self.loss() else { return false };
        if let (LostBy::Holder(_), Some((end, _))) =
            (by, self.subject.hold.and_then(|hold| hold.belief.ended))
        {
            at = end;
        }
        let is_loss =
            |with: Entry| with.at == at && !matches!(with.what, What::Wrote { .. } | What::Led { .. });
        let is_delay =
            |change: &Change| matches!(change, Change::Moved { with, without } if with.at > without.at);
        let is_lease_end =
            |change: &&Change| matches!(change.earlier().what, What::LeaseEnded(_) | What::MinimumOver);
        let losses = || changes.iter().filter(|change| change.with().is_some_and(is_loss));
        // A later end of the lease can bring another successor.
        !losses().filter(is_lease_end).any(is_delay) && !losses().all(is_delay)
    }
}
