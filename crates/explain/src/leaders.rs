//! Changes of the leader, and their meaning for the subject's lock.

use document::model::{FaultKind, Feature, Reads, Shape};
use judge::assessment::Assessor;
use judge::facts::{
    Block, Campaign, Deadline, DeadlineBy, Ending, FaultTarget, LeaderTerm, LeaseFate, failovers,
};
use judge::world::topology::Group;
use kernel::{ProcessId, SimTime, Span};

use super::clocks::has_exact_clock;
use super::course::restarted_by;
use super::explainer::Explainer;

/// An election or a promotion.
#[derive(Clone, Copy)]
pub struct NewLeader<'a> {
    pub(crate) term: &'a LeaderTerm,
    /// True if the server won a vote among several.
    pub(crate) is_elected: bool,
    /// Another server that still thought that it led.
    pub(crate) deposed: Option<ProcessId>,
    /// Fate of the subject's lease, if the new leader could have inherited it.
    pub(crate) fate: Option<LeaseFate>,
    /// Time without a leader, if the subject's lease ran out during it.
    pub(crate) vacancy: Option<Span>,
    /// True if the subject's lease expired at once, because the server's copy of it lacked a renewal.
    pub(crate) lacks_renewals: bool,
}

/// Returns true if the service answers a request for a lock only after a majority has stored the grant.
pub(crate) fn commits_by_majority(run: &Assessor<'_>) -> bool {
    let can_answer_alone = run.scenario.lock.has(Feature::AnswersAlone);
    matches!(run.activity.topology.shape, Shape::ReplicatedLog { .. }) && !can_answer_alone
}

impl<'a> Explainer<'a> {
    /// Returns the change of the leader that ended the subject's lease, or else the first one after a fault.
    pub(super) fn new_leader(&self, fault: &Block) -> Option<NewLeader<'a>> {
        let Self { facts, subject, .. } = *self;
        let mut terms = facts.leader_terms.iter().filter(|term| fault.from < term.from);
        let is_decisive = |term: &&LeaderTerm| self.forgets_lease(term) || self.is_next_grant(term);
        let term = terms.clone().find(is_decisive).or_else(|| terms.find(|term| term.from <= subject.at))?;
        Some(self.leader_of(term, fault))
    }

    /// Describes a term that began after a fault.
    pub(super) fn leader_of(&self, term: &'a LeaderTerm, fault: &Block) -> NewLeader<'a> {
        let Self { facts, subject, .. } = *self;
        let leader_at = |at: SimTime| {
            let mut earlier = facts.leader_terms.iter().filter(|old| old.from < term.from);
            earlier.rfind(|old| old.until.is_none_or(|until| until > at)).map(|old| old.process)
        };
        let has_expired = subject
            .ended()
            .is_some_and(|(at, how)| how == Ending::Expired && (fault.from..=term.from).contains(&at));
        let has_campaigned =
            facts.campaigns.iter().any(|won| won.process == term.process && won.until == Some(term.from));
        NewLeader {
            term,
            is_elected: has_campaigned && self.topology.only_server().is_none(),
            deposed: leader_at(term.from),
            fate: self.fate_under(term),
            lacks_renewals: self.lacks_renewals(term),
            vacancy: (has_expired && leader_at(fault.from).is_none()).then(|| term.from.since(fault.from)),
        }
    }

    fn lacks_renewals(&self, term: &LeaderTerm) -> bool {
        let Some(lease) = self.subject.lease else { return false };
        // With a wrong clock, the two servers disagree even about the same deadline.
        let is_exact = |server| has_exact_clock(self.facts, self.topology, server, term.from);
        let is_valid_renewal = |deadline: &Deadline| {
            deadline.by == DeadlineBy::Renewal
                && deadline.server != term.process
                && deadline.until > term.from
                && is_exact(deadline.server)
                && is_exact(term.process)
        };
        (lease.ended, lease.ended_by) == (Some((term.from, Ending::Expired)), term.process)
            && lease.deadlines.iter().any(is_valid_renewal)
    }

    /// Returns the first campaign during a partition that leaves the candidate and a waiting worker without a majority,
    /// with the number of servers that can vote for it.
    pub(super) fn campaign_without_majority(&self, block: &Block) -> Option<(&'a Campaign, usize)> {
        let (FaultKind::Partition, FaultTarget::Links(links)) = (self.kind(block), &block.target) else {
            return None;
        };
        let Self { facts, topology, .. } = *self;
        let servers = || topology.group(Group::LockService);
        let reaches = |one: ProcessId, other: ProcessId| {
            let (one, other) = (topology.host_of(one), topology.host_of(other));
            !links.contains(&(one, other)) && !links.contains(&(other, one))
        };
        let reached_by = |process| servers().filter(|server| reaches(process, server.process)).count();
        let lacks_majority = |process| 2 * reached_by(process) <= servers().count();
        let keeps_worker_waiting = |campaign: &&Campaign| {
            facts.lock_waits.iter().any(|wait| {
                let waits_then = (wait.from..wait.until.unwrap_or(SimTime::NEVER)).contains(&campaign.from);
                waits_then && reaches(wait.worker, campaign.process) && lacks_majority(wait.worker)
            })
        };
        let lasting = block.from..block.until.unwrap_or(SimTime::NEVER);
        let during = facts.campaigns.iter().filter(|campaign| lasting.contains(&campaign.from));
        let campaign =
            during.filter(|campaign| lacks_majority(campaign.process)).find(keeps_worker_waiting)?;
        let voters = servers().filter(|server| self.can_vote(server.process, campaign));
        Some((campaign, voters.count()))
    }

    /// Returns true if a server runs when a campaign begins, and no partition separates it from the candidate.
    fn can_vote(&self, server: ProcessId, campaign: &Campaign) -> bool {
        let (host, candidate) = (self.topology.host_of(server), self.topology.host_of(campaign.process));
        let separates = |block: &Block| match (self.kind(block), &block.target) {
            (FaultKind::Partition, FaultTarget::Links(links)) => {
                links.contains(&(host, candidate)) || links.contains(&(candidate, host))
            }
            _ => false,
        };
        let mut blocks =
            self.facts.blocks.iter().filter(|block| block.overlaps(campaign.from, campaign.from));
        let is_stopped = self.facts.in_force(server, campaign.from, self.topology).any(|fault| {
            fault.kind.is_crash() || matches!(fault.kind, FaultKind::Pause | FaultKind::Suspend)
        });
        !is_stopped && !blocks.any(separates)
    }

    fn forgets_lease(&self, term: &LeaderTerm) -> bool {
        self.subject.ended() == Some((term.from, Ending::Forgotten))
    }

    /// Returns true if leadership is the lock, and the subject's successor holds it in this term.
    pub(crate) fn is_next_grant(&self, term: &LeaderTerm) -> bool {
        self.topology.tokens_are_terms && self.next_lease().is_some_and(|next| next.token == Some(term.term))
    }

    fn fate_under(&self, term: &LeaderTerm) -> Option<LeaseFate> {
        let lease = self.subject.lease?;
        if self.forgets_lease(term) {
            return Some(LeaseFate::Lost);
        }
        if restarted_by(term, self.facts) == Some(lease.worker) {
            return Some(LeaseFate::Restarted);
        }
        let is_kept = |(index, fate): &(usize, LeaseFate)| {
            *fate == LeaseFate::Kept && self.facts.leases[*index].record == lease.record
        };
        let mut all = failovers(self.facts, self.topology).into_iter();
        let failover = all.find(|failover| failover.successor == Some((term.process, term.from)))?;
        failover.leases.iter().any(is_kept).then_some(LeaseFate::Kept)
    }

    /// Returns the subject's node and its way to confirm that it leads, if leadership is the lock.
    pub(crate) fn own_node(&self) -> Option<(ProcessId, Reads)> {
        let reads = self.scenario.lock.confirmation()?;
        let token = self.subject.lease?.token?;
        Some((self.facts.leader_terms.iter().find(|term| term.term == token)?.process, reads))
    }

    /// Returns the last instant before the outcome at which the subject's node confirmed its leadership from a leader lease,
    /// if another `term` had begun by then.
    pub(crate) fn leased_during(&self, term: &LeaderTerm) -> Option<SimTime> {
        let (_, Reads::Lease) = self.own_node()? else { return None };
        let until = self.subject.write.map_or(self.subject.at, |write| write.sent);
        let mut stops = self.subject.hold?.belief.stops.iter();
        let last = stops.rfind(|stop| stop.put_off.is_none() && stop.set <= until)?;
        (self.is_next_grant(term) && last.sent >= term.from).then_some(last.sent)
    }

    /// Returns true for a partition that leaves a server without a majority, but within the subject's reach.
    pub(crate) fn cuts_off_majority(&self, block: &Block, server: ProcessId) -> bool {
        let (FaultKind::Partition, FaultTarget::Links(links)) = (self.kind(block), &block.target) else {
            return false;
        };
        let own = self.topology.host_of(server);
        let reaches = |host| !links.contains(&(own, host)) && !links.contains(&(host, own));
        let servers = || self.topology.group(Group::LockService);
        let has_majority = 2 * servers().filter(|other| reaches(other.host)).count() > servers().count();
        !has_majority && self.subject.worker.is_some_and(|worker| reaches(self.topology.host_of(worker)))
    }
}
