//! Says how a change of the leader cost the subject its lock, or why it did no harm.

use document::model::{FaultKind, Reads};
use document::text::{possessive, rounded_length};
use judge::assessment::Finding;
use judge::facts::{Block, DeadlineBy, Ending, Lease, LeaseFate, Loss, Write};
use judge::verdict::{LostBy, regressions, valid_rejections};
use kernel::{ProcessId, SimTime, Span};

use super::Line;
use crate::explainer::Explainer;
use crate::leaders::commits_by_majority;
use crate::outcome::Outcome;
use crate::roles::FaultRole;
use crate::steps::{Event, new_leader_in};
use crate::words::phrases::leader_role;
use crate::words::sentence::Phrase;

impl Line<'_> {
    /// Describes a loss to a new leader that lacked the lock or its renewals, or of which the old one did not know.
    pub(super) fn loss_by_leader(&self, at: SimTime, by: LostBy<'_>, faults: &[&Block]) -> Option<Phrase> {
        let (run, leader) = (self.run, new_leader_in(self.steps)?);
        let name = run.name(leader.term.process);
        if matches!(by, LostBy::Service(Ending::Forgotten)) && leader.fate == Some(LeaseFate::Lost) {
            let holder = possessive(run.name(run.subject.worker?));
            if run.subject.lease?.deadlines.first()?.server == leader.term.process {
                return Some(Phrase::by(name, format!("came back without {holder} lock")));
            }
            // The new leader implies a failover.
            let mut others = faults.to_vec();
            others.retain(|block| run.kind(block) != FaultKind::Failover);
            let promotion = self.promotion_without(run.subject.lease?, leader.term.process, "lock");
            return Some(promotion.then(&self.during(&others, at, Some(name))));
        }
        if matches!(by, LostBy::Service(Ending::Expired))
            && let Some(lease) = run.subject.lease
            && lease.expiring_server() == Some(leader.term.process)
            && lease.deadlines.last().is_some_and(|last| Some(last.server) == leader.deposed)
        {
            let text = format!("renewals did not reach the new {}", leader_role(run.topology));
            return Some(Phrase::of(run.name(lease.worker), text).then(&self.during(faults, at, None)));
        }
        let (node, _) = run.own_node()?;
        let is_replaced = matches!(by, LostBy::Service(Ending::Replaced) | LostBy::SecondGrant(_));
        if !is_replaced || leader.deposed != Some(node) || !run.is_next_grant(leader.term) {
            return None;
        }
        let mut faults = faults.to_vec();
        let belief = self.belief_of_deposed(node, run.leased_during(leader.term), &mut faults);
        Some(
            belief.then(&format!(" when {name} was elected{}", self.during(&faults, leader.term.from, None))),
        )
    }

    /// Says why a deposed leader went on. `leased` is the instant at which it relied on a leader lease, if it did.
    /// Removes the fault that the phrase names from the `faults`.
    pub(super) fn belief_of_deposed(
        &self,
        server: ProcessId,
        leased: Option<SimTime>,
        faults: &mut Vec<&Block>,
    ) -> Phrase {
        let (run, name) = (self.run, self.run.name(server));
        let Some(at) = leased else { return Phrase::by(name, "still thought that it led") };
        let holds_clock_back = |block: &Block| match run.kind(block) {
            FaultKind::Suspend => true,
            FaultKind::ClockDrift => run.ran_slow(server, block.from, at),
            _ => false,
        };
        let Some(place) =
            faults.iter().position(|block| run.affects(block, server) && holds_clock_back(block))
        else {
            return Phrase::by(name, "still trusted its leader lease");
        };
        let clock = if run.kind(faults.remove(place)) == FaultKind::Suspend { "stopped" } else { "slow" };
        Phrase::of(name, format!("{clock} clock kept its leader lease valid"))
    }

    pub(super) fn is_lost_by_new_leader(&self) -> bool {
        new_leader_in(self.steps).is_some_and(|leader| leader.fate == Some(LeaseFate::Lost))
    }

    /// Says that a server took over without a lease, for which the sentence has this `noun`.
    fn promotion_without(&self, lease: &Lease, server: ProcessId, noun: &str) -> Phrase {
        let (run, holder) = (self.run, possessive(self.run.name(lease.worker)));
        let lag = self.deciding_lag(lease).map(|lag| format!("lagged by {} and ", rounded_length(lag)));
        let (lag, role) = (lag.unwrap_or_default(), leader_role(run.topology));
        Phrase::by(run.name(server), format!("{lag}became {role} with no copy of {holder} {noun}"))
    }

    /// Says why the counter of a promoted `replica` has not counted a grant, unless the subject's loss is that promotion.
    pub(super) fn lost_count(&self, grant: &Lease, replica: ProcessId) -> Option<Phrase> {
        let lock = &self.run.scenario.lock;
        let is_told = self.is_lost_by_new_leader()
            && self.run.subject.ended().is_some_and(|(_, how)| how == Ending::Forgotten);
        let is_of_other_server = grant.deadlines.first()?.server != replica;
        (lock.replicas().is_some() && lock.issues_tokens() && is_of_other_server && !is_told)
            .then(|| self.promotion_without(grant, replica, "grant"))
    }

    /// Says that a promoted replica has issued a token below the fence, if a store has rejected a write for that.
    pub(super) fn rejected_token(&mut self) -> Option<Phrase> {
        let Explainer { facts, topology, .. } = *self.run;
        if !self.run.has_regression() || self.run.subject.write.is_some_and(|write| write.accepted) {
            return None;
        }
        let (higher, lower) = regressions(facts, topology).find(|(_, lower)| {
            valid_rejections(facts, topology).any(|write| {
                (write.worker, write.under) == (lower.worker, Some(lower.grant)) && write.token < write.fence
            })
        })?;
        self.lost_count(higher, lower.deadlines.first()?.server)?;
        Some(self.no_higher_token(higher.granted, Some(higher), lower, lower.token == higher.token))
    }

    /// Returns the lag of the replicas, if the primary went down before it was due to send them a grant.
    fn deciding_lag(&self, lease: &Lease) -> Option<Span> {
        let lag = self.run.scenario.lock.replicas()?.lag;
        let server = lease.deadlines.first()?.server;
        let mut terms = self.run.facts.leader_terms.iter();
        let term = terms.rfind(|term| term.process == server && term.from <= lease.granted)?;
        (term.until? < lease.granted + lag).then_some(lag)
    }

    /// Says that the server that a `loss` is about gave the token of an accepted stale write to the next holder, too.
    pub(super) fn reissued(&self, loss: &Phrase, write: &Write) -> Option<Phrase> {
        let (next, token) = (self.run.successor()?, write.token?);
        let issuer = self.run.name(next.deadlines.first()?.server);
        let is_reissued = write.accepted && next.token == Some(token) && loss.is_by(issuer);
        let defeats_fence = write.fence == Some(token) && self.run.has_written_before(next, write);
        (is_reissued && defeats_fence).then(|| {
            loss.clone().then(&format!(", so it issued token {token} again, which defeats the fence"))
        })
    }

    /// Says why a request did not lead to a grant in a calm run.
    pub(super) fn uncommitted_request(&self) -> Option<Phrase> {
        let run = self.run;
        let Event::NeverCommitted { worker, .. } =
            self.fact(|event| matches!(event, Event::NeverCommitted { .. }))?.event
        else {
            return None;
        };
        let is_calm = run.finding == Finding::Nothing && run.loss().is_none();
        let owner = possessive(run.name(worker));
        is_calm.then(|| {
            Phrase::words(format!(
                "the new leader lacked {owner} request, which was never committed and so was no grant"
            ))
        })
    }

    /// Says why the subject of a calm run kept its lock under a new leader.
    pub(super) fn inherited_lock(&self) -> Option<Phrase> {
        let (run, leader) = (self.run, new_leader_in(self.steps)?);
        let lease = run.subject.lease?;
        let is_calm = run.finding == Finding::Nothing && run.loss().is_none();
        let is_kept = matches!(leader.fate, Some(LeaseFate::Kept | LeaseFate::Restarted));
        // If the run is worse without a fault, the copy of the lock is not what has saved it.
        let has_helped = self.attribution.faults.iter().any(|test| test.role == FaultRole::Prevents);
        if !is_calm || !is_kept || has_helped || lease.deadlines.first()?.server == leader.term.process {
            return None;
        }
        let (name, holder) = (run.name(leader.term.process), possessive(run.name(lease.worker)));
        Some(if commits_by_majority(run.assessor) {
            Phrase::words(format!("a majority had stored {holder} lock, so the new leader {name} kept it"))
        } else {
            Phrase::by(
                name,
                format!("had a copy of {holder} lock when it became {}", leader_role(run.topology)),
            )
        })
    }

    /// Says that the subject's last write was in time only because a new leader had restarted its lease.
    pub(super) fn saved_by_restart(&self) -> Option<Phrase> {
        let (run, lease) = (self.run, self.run.subject.lease?);
        let mut writes = run.facts.writes.iter();
        let write = writes.rfind(|write| (write.worker, write.under) == (lease.worker, Some(lease.grant)))?;
        let place =
            lease.deadlines.iter().rposition(|one| one.by == DeadlineBy::NewLeader && one.set <= write.at)?;
        let [.., before, restart] = &lease.deadlines[..=place] else { return None };
        let is_in_time = write.accepted && lease.end(write.at).is_none();
        let is_renewed_anyway = lease.deadlines[place..]
            .iter()
            .any(|one| one.by == DeadlineBy::Renewal && one.set < before.until);
        let is_saved = is_in_time
            && !is_renewed_anyway
            && run.finding == Finding::Nothing
            && (before.until..restart.until).contains(&write.at);
        let (leader, holder) = (run.name(restart.server), run.name(lease.worker));
        is_saved.then(|| {
            Phrase::words(format!(
                "the new leader {leader} restarted {} lease, so {holder} still had the lock when it wrote",
                possessive(holder)
            ))
        })
    }

    /// Says why a leader without a majority stopped its worker before another one was elected.
    pub(super) fn unconfirmed_leader(&mut self) -> Option<Phrase> {
        let run = self.run;
        let (node, reads) = run.own_node()?;
        let (at, by @ LostBy::Holder(Loss::StopTime | Loss::RenewalFailed)) = run.loss()? else {
            return None;
        };
        let [cut] = self.faults_behind(&self.attribution.behind_loss, at, by)[..] else { return None };
        let next = new_leader_in(self.steps)?.term;
        let is_cut_off = run.cuts_off_majority(cut, node) && self.lasts_at(cut, at);
        // A server that is stopped asks nobody and reads no clock.
        let mut own_faults = run.facts.blocks_at(node, run.topology.host_of(node), cut.from, at);
        let was_stopped = own_faults.any(|block| run.kind(block).stops_processes());
        if run.outcome != Outcome::Lost || !is_cut_off || was_stopped || next.from <= at {
            return None;
        }
        let (name, when) = (run.name(node), self.during(&[cut], at, None));
        let text = match reads {
            Reads::ReadIndex => Phrase::words(format!(
                "ReadIndex asks a majority instead of a clock, and {name} reached none{when}"
            )),
            Reads::Lease if run.ran_slow(node, cut.from, next.from) => return None,
            Reads::Lease => Phrase::of(
                name,
                format!(
                    "leader lease ran out by its own clock{when}, before {} was elected",
                    run.name(next.process)
                ),
            ),
            Reads::CheckQuorum => return None,
        };
        self.faults.push(cut);
        Some(text)
    }
}
