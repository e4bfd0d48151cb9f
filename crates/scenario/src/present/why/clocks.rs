//! The clocks that decide a run's leases.

use explain::circumstance::Circumstance;
use explain::deciding_clock::{self, ClockOwner, DecidingClock};
use explain::words::answer::{NO_CHANGE, circumstance_text};
use judge::world::topology::Group;
use kernel::{FaultId, ProcessId, SimTime};

use crate::present::run::Run;

/// Returns the clock that ends the run's leases.
pub fn deciding_clock(run: &Run) -> DecidingClock {
    DecidingClock::of(&run.scenario.lock)
}

/// Returns the process whose clock would end the lease of `holder` at an instant.
pub fn deciding_process(run: &Run, holder: ProcessId, at: SimTime) -> Option<ProcessId> {
    let members = |group| run.topology.group(group).map(|member| member.process);
    match deciding_clock(run).owner {
        ClockOwner::Server => deciding_clock::server_at(&run.facts, &run.topology, at),
        ClockOwner::Waiter => {
            let waits = run.facts.lock_waits.iter().filter(|wait| wait.until.is_none_or(|end| end > at));
            waits.map(|wait| wait.worker).chain(members(Group::Workers)).find(|next| *next != holder)
        }
        ClockOwner::Nobody => None,
    }
}

/// Returns true if a worker measures its own lease on the wall clock.
pub fn stops_by_wall(run: &Run, worker: ProcessId) -> bool {
    deciding_clock::stops_by_wall(&run.scenario, &run.topology, &run.facts, worker)
}

/// Returns the reason for which a jump or a drift moves no lease, given that it does not. If the run shows no reason, says
/// only that. Returns `None` for a fault of another kind.
pub fn skew_reason(run: &Run, fault: FaultId) -> Option<String> {
    if !run.topology.faults.get(usize::from(fault.0))?.is_skew() {
        return None;
    }
    let assessor = run.assessor();
    let reason =
        Circumstance::of(&assessor, fault).map(|circumstance| circumstance_text(&assessor, circumstance));
    Some(reason.unwrap_or_else(|| NO_CHANGE.to_owned()))
}
