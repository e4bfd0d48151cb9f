//! The faults to try, in order.

use document::model::{Client, Reads};
use document::{Document, Problem};
use kernel::{ProcessId, STEP_MICROS, SimTime, Span};
use scenario::why::{ClockOwner, DecidingClock, deciding_clock, deciding_process, stops_by_wall};
use scenario::{Group, Run};

use super::{CommonFault, sizes};
use crate::kit::catalogue::SERVER_PAUSE_MAX;
use crate::kit::new_fault::{Form, NewFault};

/// Drifts in parts per million with which a clock runs 4 and 10 times too fast or too slow. A dropped skew has the first.
const FAST: [i32; 2] = [3_000_000, 9_000_000];
const SLOW: [i32; 2] = [-750_000, -900_000];
/// Drift for a leader lease. A slower clock would also delay the next write of the worker on that host.
const HALF_SPEED: i32 = -500_000;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Candidate {
    pub(super) form: Form,
    /// Name of the target process.
    pub(super) on: String,
    pub(super) at: Span,
    pub(super) length: Span,
}

impl Candidate {
    /// Adds the fault to a document. Returns its id.
    pub(super) fn add_to(&self, document: &mut Document) -> Result<String, Problem> {
        NewFault::new(self.form, &self.on, Some(self.length)).add_to(document, self.at)
    }
}

/// Target and start of a fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Site {
    pub(super) process: ProcessId,
    pub(super) at: Span,
    /// False if the process is a holder, and a skew may as well be on the clock that ends its lease.
    is_fixed: bool,
}

impl Site {
    pub(super) fn on(process: ProcessId, at: SimTime) -> Self {
        let at = at.since(SimTime::ZERO).rounded_up_to(Span::from_micros(STEP_MICROS));
        Self { process, at, is_fixed: true }
    }

    /// Returns the holder at an instant.
    pub(super) fn of_holder(run: &Run, at: Span) -> Option<Self> {
        let now = SimTime::ZERO + at;
        let mut leases = run.facts.leases.iter();
        let lease =
            leases.rfind(|lease| lease.granted <= now && lease.ended.is_none_or(|(end, _)| end > now))?;
        (now < run.end()).then_some(Self {
            process: run.topology.lock_owner(lease.worker),
            at,
            is_fixed: false,
        })
    }

    /// Returns the first holder early in its hold, or else the first worker early in the run.
    pub(super) fn early(run: &Run) -> Option<Self> {
        let (process, from, until) = match run.facts.beliefs.first() {
            Some(hold) => (hold.worker, hold.from, hold.ended.map_or(run.end(), |(at, _)| at)),
            None => (run.topology.group(Group::Workers).next()?.process, SimTime::ZERO, run.end()),
        };
        Some(Self::early_in(run, process, from, until))
    }

    /// Returns the second worker that gets a lock, early in its wait.
    fn of_next_holder(run: &Run) -> Option<Self> {
        let first = run.facts.leases.first()?;
        let next = run.facts.leases.iter().find(|lease| lease.worker != first.worker)?;
        let wait = run
            .facts
            .lock_waits
            .iter()
            .rfind(|wait| wait.worker == next.worker && wait.from <= next.granted)?;
        Some(Self::early_in(run, next.worker, wait.from, next.granted))
    }

    /// Returns a worker at a round instant early in a period.
    fn early_in(run: &Run, worker: ProcessId, from: SimTime, until: SimTime) -> Self {
        let step =
            sizes::round_step(sizes::lease(&run.scenario).scaled(1, 20).min(until.since(from).scaled(1, 2)));
        let at = step.times(from.since(SimTime::ZERO).div_floor(step) + 1).min(run.scenario.duration.0);
        Self { process: run.topology.lock_owner(worker), at, is_fixed: false }
    }
}

/// Returns the candidates near an instant, then those early in the first hold, then further ones.
pub(super) fn near(run: &Run, fault: CommonFault, playhead: SimTime) -> Vec<Candidate> {
    let step = sizes::round_step(run.scenario.duration.0.scaled(1, 40));
    let at = step.times((playhead.since(SimTime::ZERO) + step.scaled(1, 2)).div_floor(step));
    let here = Site::of_holder(run, at);
    let writes_later = |site: &Site| {
        run.facts
            .sent_writes
            .iter()
            .any(|write| write.worker == site.process && write.at > SimTime::ZERO + at + step)
    };
    // After the holder's last write, no size of a skew makes a write stale.
    let is_late = fault == CommonFault::ClockSkew
        && !run.facts.sent_writes.is_empty()
        && !here.as_ref().is_some_and(writes_later);
    let sites = if is_late { [Site::early(run), here] } else { [here, Site::early(run)] };
    let mut sites: Vec<Site> = sites.into_iter().flatten().collect();
    sites.dedup();
    // Another fault can have stopped the first holder or the leader already.
    match fault {
        CommonFault::Pause | CommonFault::Partition => sites.extend(Site::of_next_holder(run)),
        CommonFault::Failover => {
            // The last leader is there to be hit, also if nobody leads at the other instants.
            let last = run.facts.leader_terms.last();
            let led = last.map(|term| term.from.since(SimTime::ZERO).rounded_up_to(step) + step);
            let starts = [Some(at), led].into_iter().flatten().filter(|at| SimTime::ZERO + *at < run.end());
            sites.extend(starts.filter_map(|at| Some(Site { at, ..Site::early(run)? })));
        }
        CommonFault::ClockSkew => {}
    }
    at_sites(run, fault, &sites)
}

/// Returns the candidates that end within the run, site by site, and then those that do not.
pub(super) fn at_sites(run: &Run, fault: CommonFault, sites: &[Site]) -> Vec<Candidate> {
    let scenario = &run.scenario;
    let (mut candidates, mut longer) = (Vec::new(), Vec::new());
    for site in sites {
        for (form, process, length) in forms(run, fault, site) {
            let candidate = |length: Span| Candidate {
                form,
                on: run.name(process).to_owned(),
                at: site.at,
                length: length.max(least_length(run, form)),
            };
            let fitted = candidate(sizes::fitted(scenario, site.at, length));
            if fitted.length < length && !form.kind().is_instant() {
                longer.push(candidate(length.min(sizes::rounded_up(scenario.duration.0))));
            }
            if !candidates.contains(&fitted) {
                candidates.push(fitted);
            }
        }
    }
    candidates.append(&mut longer);
    candidates
}

/// A failover lasts until another server can lead.
pub(super) fn least_length(run: &Run, form: Form) -> Span {
    if form == Form::Failover { sizes::succession(&run.scenario.lock) } else { Span::ZERO }
}

/// Returns forms with their targets and lengths.
pub(super) fn forms(run: &Run, fault: CommonFault, site: &Site) -> Vec<(Form, ProcessId, Span)> {
    let (scenario, target) = (&run.scenario, site.process);
    let mut long = sizes::takeover(scenario);
    // Leadership changes hands only by an election, however short the lease is.
    if run.topology.tokens_are_terms && fault != CommonFault::Failover {
        long = long.max(sizes::succession(&scenario.lock));
    }
    let is_worker = group(run, target) == Group::Workers;
    let lengths = |form, lengths: &[Span]| lengths.iter().map(|length| (form, target, *length)).collect();
    match fault {
        CommonFault::Pause if is_worker => lengths(Form::Pause, &[long, long.times(2)]),
        CommonFault::Pause => lengths(Form::Pause, &[long.min(SERVER_PAUSE_MAX)]),
        CommonFault::Partition => {
            let to = if is_worker && !scenario.lock.nodes().is_empty() { "lock" } else { "others" };
            lengths(Form::Partition(to), &[long, long.times(2)])
        }
        // A global table has no leader. A region fails, and its workers may switch to another.
        CommonFault::Failover if scenario.lock.has_regions() => {
            let first = run.topology.group(Group::LockService).next().map_or(target, |region| region.process);
            vec![(Form::Crash, if group(run, target) == Group::LockService { target } else { first }, long)]
        }
        CommonFault::Failover => {
            // An election takes seconds, however short the lease is.
            let short = sizes::rounded_up(sizes::lease(scenario).scaled(1, 2)).max(Span::from_secs(5));
            lengths(Form::Failover, &[short, long.max(short.times(2)), long.max(short).times(4)])
        }
        CommonFault::ClockSkew => {
            skews(run, site).into_iter().map(|(form, on)| (form, on, length_of_skew(form, long))).collect()
        }
    }
}

/// Returns the length in which a skew outlasts a `takeover`. A slow clock needs longer to fall behind by that much.
fn length_of_skew(form: Form, takeover: Span) -> Span {
    const MILLION: u64 = 1_000_000;
    match form {
        Form::Drift(ppm) if SLOW.contains(&ppm) => {
            sizes::rounded_up(takeover.scaled(MILLION, ppm.unsigned_abs().into()))
        }
        _ => takeover,
    }
}

/// Returns the skews for a site, first the one that is most likely to hurt. A clock that ends the leases of others goes
/// ahead: by a jump of one lease if the wall clock decides something, and otherwise by a drift. A holder's clock falls behind.
fn skews(run: &Run, site: &Site) -> Vec<(Form, ProcessId)> {
    let (clock, target) = (deciding_clock(run), site.process);
    let lease = sizes::rounded_up(sizes::lease(&run.scenario)).display_micros();
    let is_wall = |process| match group(run, process) {
        Group::LockService => clock.is_wall && clock.owner == ClockOwner::Server,
        Group::Workers => (clock.is_wall && clock.owner == ClockOwner::Waiter) || stops_by_wall(run, process),
        Group::Stores => true,
        Group::Sweepers | Group::Others => false,
    };
    let deciding = deciding_process(run, target, SimTime::ZERO + site.at);
    let ahead = if site.is_fixed { target } else { deciding.unwrap_or(target) };
    let host = run.topology.host_of(ahead);
    let mut skews = Vec::new();
    if times_leader_lease(run, target) {
        skews.push((Form::Drift(HALF_SPEED), target));
    }
    if site.is_fixed && acts_as_holder(run, &clock, target) {
        let reads_wall = stops_by_wall(run, target) || (clock.is_wall && clock.owner == ClockOwner::Waiter);
        skews.push((if reads_wall { Form::Jump(-lease) } else { Form::Drift(SLOW[0]) }, target));
    }
    if run.topology.members.iter().any(|member| member.host == host && is_wall(member.process)) {
        skews.push((Form::Jump(lease), ahead));
    } else {
        skews.extend(FAST.map(|ppm| (Form::Drift(ppm), ahead)));
    }
    if stops_by_wall(run, target) {
        skews.push((Form::Jump(-lease), target));
    }
    // Without renewals, a slow clock would lose the lease only by stretching the work, which says nothing about clocks.
    let mut workers = run.scenario.worker.iter().filter(|worker| worker.name == run.name(target));
    if workers.any(|worker| Client::of(&run.scenario, worker).renews) {
        skews.extend(SLOW.map(|ppm| (Form::Drift(ppm), target)));
    }
    skews
}

/// Returns true for a worker whose clock matters most while it holds the lock. If waiters count the lease, that is only the first
/// holder.
fn acts_as_holder(run: &Run, clock: &DecidingClock, process: ProcessId) -> bool {
    let is_first_holder = run.facts.beliefs.first().is_some_and(|hold| hold.worker == process);
    group(run, process) == Group::Workers && (clock.owner != ClockOwner::Waiter || is_first_holder)
}

/// Returns true if leadership is the lock, and the host of a process measures a leader lease while it leads. A slow
/// clock then lets the old leader outlast an election.
fn times_leader_lease(run: &Run, process: ProcessId) -> bool {
    let host = run.topology.host_of(process);
    run.scenario.lock.confirmation() == Some(Reads::Lease)
        && run.topology.group(Group::LockService).any(|server| server.host == host)
}

fn group(run: &Run, process: ProcessId) -> Group {
    run.topology.members[process.index()].group
}
