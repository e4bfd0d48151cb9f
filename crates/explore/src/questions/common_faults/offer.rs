//! Finds another size, target or start with which a fault matters more.

use document::model::{Fault, FaultKind};
use document::{Document, Dur, FaultKey, Path, skip_invalid};
use kernel::Span;
use scenario::Run;

use super::candidate::{Candidate, Site, at_sites};
use super::difference::Difference;
use super::idle_skew::{run_of, run_without, skew_offer};
use super::{CommonFault, INPUTS_MAX, RUNS_MAX};
use crate::kit::catalogue::RESTART;
use crate::kit::new_fault::Form;

/// A change after which a fault matters more.
#[derive(Clone, PartialEq, Debug)]
pub struct FaultOffer {
    pub document: Document,
    /// Id of the fault in `document`.
    pub fault: String,
    pub(crate) change: Offered,
    /// The start of the fault, if that changes too.
    pub(crate) start: Option<Span>,
}

/// The change of a [`FaultOffer`]. `on` is the name of a process.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Offered {
    Pause {
        on: String,
        length: Span,
    },
    Partition {
        on: String,
        length: Span,
    },
    Failover {
        length: Span,
    },
    /// With the size in microseconds.
    Jump {
        on: String,
        by: i64,
    },
    Drift {
        on: String,
        ppm: i32,
    },
    /// A drift replaces a jump of the same clock, with the same start.
    DriftInstead {
        ppm: i32,
    },
    /// A worker measures its lease on the wall clock. The jump can get another size.
    WallClock {
        on: String,
        jump: Option<i64>,
    },
}

/// Effect of a fault, compared with the run without it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Impact {
    Little,
    /// See [`Difference::Decisions`].
    Decisions,
    /// Two workers work at once.
    Overlap,
    StaleWrite,
    Unsafe,
}

impl Impact {
    pub(super) fn of(without: &Run, with: &Run) -> Self {
        let stale_writes = |run: &Run| run.verdict.stale_accepted + run.verdict.stale_rejected;
        if with.assessment.is_unsafe && !without.assessment.is_unsafe {
            Self::Unsafe
        } else if stale_writes(with) > stale_writes(without) {
            Self::StaleWrite
        } else if with.verdict.concurrent_work > without.verdict.concurrent_work {
            Self::Overlap
        } else if Difference::of(without, with) == Difference::Decisions {
            Self::Decisions
        } else {
            Self::Little
        }
    }
}

/// Returns a change of the skew, pause, partition or failover with this id after which it matters more: it changes who
/// holds the lock, lets two workers work at once, makes a write stale, or does damage. `run` is the run of the document. A fault that makes a write
/// stale already gets no offer, and neither does a long run.
pub fn fault_offer(document: &Document, run: &Run, id: &str) -> Option<FaultOffer> {
    let fault = run.scenario.fault.iter().find(|fault| fault.id() == id && fault.enabled())?;
    let (common, target) = match fault.kind() {
        FaultKind::ClockJump | FaultKind::ClockDrift => return skew_offer(document, run, id),
        FaultKind::Pause => (CommonFault::Pause, document.get(&Path::fault(id, FaultKey::ON))),
        FaultKind::Partition => (CommonFault::Partition, document.get(&Path::fault(id, FaultKey::FROM))),
        FaultKind::Failover => (CommonFault::Failover, None),
        _ => return None,
    };
    if run.is_recorded() || run.stopped_at.is_some() || run.inputs_taken > INPUTS_MAX {
        return None;
    }
    let without = run_without(document, id)?;
    let mut impact = Impact::of(&without, run);
    if impact >= Impact::StaleWrite {
        return None;
    }
    let nth = run.topology.faults.iter().position(|known| *known.id == *id)?;
    let from = run.facts.blocks.iter().find(|block| usize::from(block.fault.0) == nth)?.from;
    let early = Site::early(&without)?;
    let own = Site::on(
        target.as_deref().and_then(|name| run.topology.process(name)).unwrap_or(early.process),
        from,
    );
    let sites: Vec<Site> =
        [Some(own), Site::of_holder(&without, own.at), Some(early)].into_iter().flatten().collect();

    let mut candidates = at_sites(&without, common, &sites);
    if common == CommonFault::Failover {
        // A server that is back before the lease ends can have forgotten it.
        candidates.insert(0, Candidate { length: RESTART, ..candidates.first()?.clone() });
    }

    let mut best = None;
    for other in candidates.iter().take(RUNS_MAX - 1) {
        let has_same_target = common == CommonFault::Failover || target.as_ref() == Some(&other.on);
        let Some(offer) = changed_to(document, fault, other, has_same_target, other.at != own.at) else {
            continue;
        };
        let offered =
            run_of(&offer.document).map_or(Impact::Little, |changed| Impact::of(&without, &changed));
        if offered > impact {
            (impact, best) = (offered, Some(offer));
        }
        if impact == Impact::Unsafe {
            break;
        }
    }
    best
}

fn changed_to(
    document: &Document,
    fault: &Fault,
    other: &Candidate,
    has_same_target: bool,
    has_moved: bool,
) -> Option<FaultOffer> {
    let (mut document, mut id) = (document.clone(), fault.id().to_owned());
    if has_same_target {
        skip_invalid(other.form.set(&mut document, &id))?;
        skip_invalid(document.edit(&Path::fault(&id, FaultKey::FOR), &Dur(other.length).to_string()))?;
        if has_moved {
            skip_invalid(document.edit(&Path::fault(&id, FaultKey::AT), &Dur(other.at).to_string()))?;
        }
    } else {
        document.remove_fault(&id).ok()?;
        id = other.add_to(&mut document).ok()?;
    }
    let (on, length) = (other.on.clone(), other.length);
    let change = match other.form {
        Form::Pause => Offered::Pause { on, length },
        Form::Partition(_) => Offered::Partition { on, length },
        Form::Failover => Offered::Failover { length },
        _ => return None,
    };
    Some(FaultOffer { document, fault: id, change, start: has_moved.then_some(other.at) })
}
