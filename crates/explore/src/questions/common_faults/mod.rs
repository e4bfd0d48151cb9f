//! Adds a pause, a clock skew, a failover or a partition with a size at which something happens.

mod at_line;
mod candidate;
mod continued;
mod difference;
mod drop;
mod drop_lane;
mod idle_skew;
mod offer;
mod sizes;

use document::limits::HORIZON_MAX;
use document::model::{FaultKind, Scenario};
use document::{Document, Dur, Problem, Problems};
use kernel::SimTime;
use scenario::facts::FaultTarget;
use scenario::{Run, simulate};

pub use self::at_line::pause_at_line;
use self::candidate::{Candidate, Site};
pub use self::continued::Continued;
use self::difference::Difference;
pub use self::drop::{Dropped, FaultDrop, PickedFault};
pub use self::drop_lane::DropLane;
pub use self::idle_skew::{IdleSkew, idle_skew};
pub(crate) use self::offer::Offered;
pub use self::offer::{FaultOffer, fault_offer};
use crate::kit::new_fault::Form;

/// Maximum number of simulations for one answer.
const RUNS_MAX: usize = 12;
/// Number of inputs above which a run is too slow to repeat while someone waits.
const INPUTS_MAX: u64 = 20_000;

/// A fault that [`add_common_fault`] can size.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CommonFault {
    Pause,
    /// A jump or a drift of a clock.
    ClockSkew,
    Failover,
    Partition,
}

impl CommonFault {
    pub const ALL: [Self; 4] = [Self::Pause, Self::ClockSkew, Self::Failover, Self::Partition];

    /// Returns the name in attributes and ids.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Pause => "pause",
            Self::ClockSkew => "clock-skew",
            Self::Failover => "failover",
            Self::Partition => "partition",
        }
    }
}

/// Reason for which a scenario cannot have a fault.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Refusal {
    NoWorker,
    NoLockService,
    /// No process has this name.
    NoProcess(String),
    /// A failover needs a lock service.
    NothingToFailOver,
    /// A failover needs a leader, which the service with this name never has.
    IndependentServers {
        service: String,
    },
    /// No server leads at the start of a failover.
    NoLeader,
    /// No worker spends any time at the line of a pause.
    LineNotVisited,
    /// Another event comes before a pause would hold a worker at its line.
    LineMissed,
    /// The document does not allow the fault.
    NotAllowed(Problems),
    /// An edit that goes with the fault has failed.
    Edit(Problem),
    /// The document is invalid after the edits.
    Invalid(Problems),
}

/// Place at which someone asks for a fault.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Placement {
    /// Near this instant if something happens there, or else early in the first hold.
    Near(SimTime),
    /// On the process with this name, at this instant. A failover hits the leader in any case.
    On(String, SimTime),
}

/// Returns the document with a further fault, and the id of that fault. `run` is the run of the document.
///
/// Simulates a few candidates, and prefers one that changes who holds a lock, who leads or how a write is
/// decided to one that changes only times. Simulates none if the run is long. A failover lasts until another server
/// can lead, and extends a run that would end before that.
///
/// A skew [on a process](Placement::On) always has one size: a jump ahead by one lease if that host's wall clock decides
/// something, and otherwise a drift of 300 %. Where a leader lease is the lock, a server's clock runs at half speed instead.
///
/// # Errors
/// If the scenario cannot have such a fault.
pub fn add_common_fault(
    document: &Document,
    run: &Run,
    fault: CommonFault,
    placement: &Placement,
) -> Result<(Document, String), Refusal> {
    // Candidates are simulated, so they cannot be compared with a recording.
    let simulated = run.is_recorded().then(|| simulate(&run.scenario));
    let run = simulated.as_ref().unwrap_or(run);
    if fault == CommonFault::Failover {
        check_failover(run)?;
    }
    let candidates = match placement {
        Placement::Near(playhead) => candidate::near(run, fault, *playhead),
        Placement::On(name, at) => {
            let process = run.topology.process(name).ok_or_else(|| Refusal::NoProcess(name.clone()))?;
            let mut candidates = candidate::at_sites(run, fault, &[Site::on(process, *at)]);
            if fault == CommonFault::ClockSkew {
                candidates.truncate(1);
            }
            candidates
        }
    };
    let mut refusal = Refusal::NoWorker;
    let mut best = None;
    for candidate in candidates.iter().take(RUNS_MAX) {
        let (added, scenario) = match checked(document, candidate) {
            Ok(valid) => valid,
            Err(problems) => {
                refusal = Refusal::NotAllowed(problems);
                continue;
            }
        };
        let changed = (run.inputs_taken <= INPUTS_MAX).then(|| simulate(&scenario));
        if changed.as_ref().is_some_and(|changed| !hits(changed, &added.1)) {
            refusal = Refusal::NoLeader;
            continue;
        }
        let difference = changed.map_or(Difference::None, |changed| Difference::of(run, &changed));
        if difference == Difference::Decisions {
            return Ok(added);
        }
        let moves_times = difference == Difference::Times;
        if best.as_ref().is_none_or(|(has_moved_times, _): &(bool, _)| moves_times && !has_moved_times) {
            best = Some((moves_times, added));
        }
    }
    best.map(|(_, added)| added).ok_or(refusal)
}

/// Returns the document with a candidate, its id and the scenario.
fn checked(document: &Document, candidate: &Candidate) -> Result<((Document, String), Scenario), Problems> {
    let mut document = document.clone();
    let id = candidate.add_to(&mut document)?;
    let mut scenario = document.scenario()?;
    if candidate.form == Form::Failover {
        let is_restart = scenario.lock.nodes().len() == 1;
        let outage = if is_restart { candidate.length } else { sizes::succession(&scenario.lock) };
        if candidate.at + outage >= scenario.duration.0 {
            scenario.duration = Dur(sizes::rounded_up(candidate.at + outage.scaled(3, 2)).min(HORIZON_MAX));
            document.set("duration", &scenario.duration.to_string())?;
        }
    }
    Ok(((document, id), scenario))
}

/// Returns false if the fault with this id is a failover that finds no leader.
fn hits(run: &Run, id: &str) -> bool {
    let Some(nth) =
        run.topology.faults.iter().position(|fault| &*fault.id == id && fault.kind == FaultKind::Failover)
    else {
        return true;
    };
    run.facts
        .blocks
        .iter()
        .any(|block| usize::from(block.fault.0) == nth && block.target != FaultTarget::NotFound)
}

fn check_failover(run: &Run) -> Result<(), Refusal> {
    let lock = &run.scenario.lock;
    if lock.has_failover() || lock.has_regions() {
        Ok(())
    } else if lock.nodes().is_empty() {
        Err(Refusal::NothingToFailOver)
    } else {
        Err(Refusal::IndependentServers { service: run.terms.service_as_subject().to_owned() })
    }
}
