//! Says why a skew changes no lease, hold or decision.

use document::model::{Fault, Lock, StoreKind};
use document::text::possessive;
use kernel::{FaultId, ProcessId, SimTime};

use crate::judge::facts::{Belief, Ending, FaultTarget, Lease, Loss};
use crate::present::run::Run;
use crate::present::why::{ClockOwner, DecidingClock, stops_by_wall};
use crate::words::phrases::instant;
use crate::world::topology::{Group, Member};

/// Returns the reason for which a jump or a drift moves no lease, given that it does not. Returns `None` for a fault of
/// another kind.
pub fn skew_reason(run: &Run, fault: FaultId) -> Option<String> {
    let id = &*run.topology.faults.get(usize::from(fault.0))?.id;
    let (is_jump, is_ahead) = match run.scenario.fault.iter().find(|known| known.id() == id)? {
        Fault::ClockJump(jump) => (true, jump.by.0 > 0),
        Fault::ClockDrift(drift) => (false, drift.ppm > 0),
        _ => return None,
    };
    let Some(block) = run.facts.blocks.iter().find(|block| block.fault == fault) else {
        return Some("The skew does not begin in this run.".to_owned());
    };
    let FaultTarget::Host(host) = block.target else {
        return Some("No process has that role then.".to_owned());
    };
    let skew = Skew { run, is_jump, is_ahead, from: block.from, until: block.until.unwrap_or(run.end()) };
    // A worker speaks for its sidecar.
    let is_on_host = |of: &&Member| of.host == host && run.topology.lock_owner(of.process) == of.process;
    let mut reasons: Vec<String> =
        run.topology.members.iter().filter(is_on_host).map(|member| skew.reason(member)).collect();
    reasons.dedup();
    if reasons.is_empty() {
        return Some("No worker, server or store runs on that host.".to_owned());
    }
    Some(reasons.join(" "))
}

/// A clock fault that has begun in a run.
struct Skew<'a> {
    run: &'a Run,
    is_jump: bool,
    is_ahead: bool,
    from: SimTime,
    /// End of a drift. For a jump, its instant.
    until: SimTime,
}

impl Skew<'_> {
    /// Returns the reason for one process on the host.
    fn reason(&self, member: &Member) -> String {
        let (clock, its) = (DecidingClock::of(self.run), possessive(&member.name));
        let specific = match (member.group, clock.owner) {
            (Group::Stores, _) => Some(self.of_store(member)),
            (_, ClockOwner::Nobody) => Some("There is no lease that a clock could end.".to_owned()),
            (Group::LockService, _) => self.of_server(member, clock),
            (Group::Workers, _) => self.of_worker(member, clock),
            (Group::Sweepers | Group::Others, _) => Some(format!("{its} clock decides no lease.")),
        };
        specific.unwrap_or_else(|| self.same_end(member, clock))
    }

    /// Says that the lease during the skew ends as it would without it.
    fn same_end(&self, member: &Member, clock: DecidingClock) -> String {
        let lapsed =
            self.leases().find_map(|lease| Some((lease, lease.lapse().filter(|at| *at <= self.run.end())?)));
        let Some((lease, at)) = lapsed else {
            return "No lease runs out then, with or without it.".to_owned();
        };
        let (owner, at) = (possessive(self.run.name(lease.worker)), instant(at));
        let has_expired = matches!(lease.ended, Some((_, Ending::Expired)));
        if has_expired && lease.worker == member.process && clock.owner == ClockOwner::Server {
            format!("{owner} lease expires at {at} by the lock service's clock anyway.")
        } else {
            format!("{owner} lease ends at {at} anyway.")
        }
    }

    fn overlaps(&self, from: SimTime, until: Option<SimTime>) -> bool {
        from <= self.until && until.is_none_or(|until| until > self.from)
    }

    fn leases(&self) -> impl Iterator<Item = &Lease> {
        self.run.facts.leases.iter().filter(|lease| {
            self.overlaps(lease.granted, lease.ended.map(|(at, _)| at))
                && lease.lapse().is_none_or(|at| at >= self.from)
        })
    }

    /// Says that a lease was lost before the skew.
    fn already_lost(&self, lease: &Lease) -> Option<String> {
        let at = instant(lease.lapse().filter(|at| *at < self.from)?);
        let how = match lease.ended {
            None | Some((_, Ending::Expired)) => "expired",
            Some((_, Ending::Forgotten)) => "was forgotten",
            Some(_) => "ended",
        };
        Some(format!("{} lease {how} at {at}, before the skew.", possessive(self.run.name(lease.worker))))
    }

    /// Says that the service has no lease during the skew. A worker can still believe in one.
    fn no_lease(&self) -> String {
        let facts = &self.run.facts;
        let believed =
            facts.beliefs.iter().filter(|hold| self.overlaps(hold.from, hold.ended.map(|(at, _)| at)));
        let last = facts.leases.iter().rfind(|lease| lease.granted <= self.from);
        let mut leases = believed.filter_map(|hold| facts.lease_of(hold)).chain(last);
        match leases.find_map(|lease| self.already_lost(lease)) {
            Some(lost) => format!("{lost} No other lease is held then."),
            None => "No lease is held then.".to_owned(),
        }
    }

    fn holds(&self, worker: ProcessId) -> impl Iterator<Item = &Belief> {
        let holds = self.run.facts.beliefs.iter().filter(move |hold| hold.worker == worker);
        holds.filter(|hold| self.overlaps(hold.from, hold.ended.map(|(at, _)| at)))
    }

    fn of_store(&self, member: &Member) -> String {
        let store = self.run.scenario.store.iter().find(|store| *store.name == *member.name);
        let has_timeouts = store.is_some_and(|store| {
            store.fence_ttl.is_some()
                || store.idempotency.is_some()
                || store.idle_timeout.is_some()
                || store.kind == StoreKind::Reservation
        });
        if has_timeouts {
            "The store uses its clock only for its own timeouts, and this skew changes no decision."
        } else {
            "The store reads no clock to decide a write."
        }
        .to_owned()
    }

    fn of_server(&self, server: &Member, clock: DecidingClock) -> Option<String> {
        let (lock, facts) = (&self.run.scenario.lock, &self.run.facts);
        let (name, its) = (&server.name, possessive(&server.name));
        if clock.owner == ClockOwner::Waiter {
            let deletes = matches!(lock, Lock::DynamodbItem(table) if table.deleted_after.is_some());
            return (!deletes)
                .then(|| format!("The waiting worker's clock decides when a lease is over, not {its}."));
        }
        let is_leader = |process| process == server.process;
        let leads = facts
            .leader_terms
            .iter()
            .any(|term| is_leader(term.process) && self.overlaps(term.from, term.until));
        let has_deadline = self
            .leases()
            .flat_map(|lease| &lease.deadlines)
            .any(|set| is_leader(set.server) && set.set <= self.until);
        Some(if facts.leases.is_empty() {
            self.no_lease()
        } else if self.is_jump && !clock.is_wall {
            format!(
                "{} measures leases on the monotonic clock, which a jump does not move.",
                self.run.terms.service_as_subject()
            )
        } else if self.leases().next().is_none() {
            self.no_lease()
        } else if lock.grant_quorum() > 1 {
            format!(
                "A lock is held as long as a majority of the servers has it, and {name} is only one of them."
            )
        } else if lock.nodes().len() > 1 && !leads && !has_deadline {
            format!("{name} does not lead then, so its clock decides no lease.")
        } else if !self.leases().all(is_in_time) {
            let is_renewed = |lease: &Lease| lease.deadlines.last().is_some_and(|last| last.set > self.until);
            let reason = "The lease is renewed in time after the skew, and each renewal sets a new deadline.";
            return self
                .leases()
                .all(|lease| is_in_time(lease) || is_renewed(lease))
                .then(|| reason.to_owned());
        } else if self.is_ahead {
            self.ends_no_lease(server)
        } else {
            format!("With {its} clock behind, leases last longer, and none of them would have expired.")
        })
    }

    /// Says why a server whose clock is ahead ends none of the leases that it has during the skew.
    fn ends_no_lease(&self, server: &Member) -> String {
        let (name, its) = (&server.name, possessive(&server.name));
        for lease in self.leases() {
            let mut successive = lease.deadlines.iter().zip(lease.deadlines.iter().skip(1));
            let passed = successive.find(|(deadline, next)| {
                deadline.server == server.process && (self.from..next.set).contains(&deadline.until)
            });
            if let Some((deadline, next)) = passed {
                let (owner, over, extended) =
                    (possessive(self.run.name(lease.worker)), instant(deadline.until), instant(next.set));
                return format!(
                    "{owner} lease is over by {its} clock at {over}, but it gets a new deadline at {extended}, before {name} has ended it."
                );
            }
        }
        let in_time = format!("expires by {its} clock before it is renewed or released.");
        match self.run.facts.leases.iter().rev().find_map(|lease| self.already_lost(lease)) {
            Some(lost) => format!("{lost} No later lease {in_time}"),
            None => format!("The skew is too small: no lease {in_time}"),
        }
    }

    fn of_worker(&self, worker: &Member, clock: DecidingClock) -> Option<String> {
        let (process, name, its) = (worker.process, &worker.name, possessive(&worker.name));
        let holds = self.holds(process).next().is_some();
        let is_waiter = clock.owner == ClockOwner::Waiter;
        let mut waits = self.run.facts.lock_waits.iter().filter(|wait| wait.worker == process);
        let waits = waits.any(|wait| self.overlaps(wait.from, wait.until));
        let has_stop_time = self.holds(process).any(|hold| !hold.stops.is_empty());
        let last_lease = self
            .run
            .facts
            .leases
            .iter()
            .rfind(|lease| lease.worker == process && lease.granted <= self.until);
        let is_kept = |hold: &Belief| hold.ended.is_none_or(|(_, loss)| loss == Loss::Released);
        Some(if is_waiter && clock.is_wall {
            "The workers' wall clocks decide, but with this skew nobody takes over earlier or later."
                .to_owned()
        } else if !holds && waits && is_waiter && self.is_jump {
            format!("{name} times the holder's lease on the monotonic clock, which a jump does not move.")
        } else if !holds && waits && is_waiter {
            format!("{name} times the holder's lease, but with this drift it takes over no earlier or later.")
        } else if let Some(lost) = last_lease.and_then(|lease| self.already_lost(lease)) {
            lost
        } else if !holds {
            match self.leases().next() {
                Some(_) if self.leases().any(|lease| lease.worker == process) => return None,
                Some(_) => format!("{name} holds no lease then."),
                None => self.no_lease(),
            }
        } else if self.is_jump && has_stop_time && !stops_by_wall(self.run, process) {
            format!("{name} measures its lease on the monotonic clock, which a jump does not move.")
        } else if !self.holds(process).all(is_kept) || !self.leases().all(is_in_time) {
            return None;
        } else if self.is_jump == self.is_ahead {
            format!("The skew is too small: {its} lease does not end before it is renewed or released.")
        } else {
            format!("With this skew, too, {its} lease does not end before it is renewed or released.")
        })
    }
}

/// Returns true if a lease is released, or lasts until the end of the run.
fn is_in_time(lease: &Lease) -> bool {
    lease.ended.is_none_or(|(_, ending)| ending == Ending::Released)
}
