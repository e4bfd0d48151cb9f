//! Finds out if a skew changes nothing, and a change after which it does.

use document::model::Fault;
use document::{Document, Dur, FaultKey, Owner, Path, WorkerKey, skip_invalid};
use kernel::{FaultId, ProcessId, SimTime, Span};
use scenario::facts::FaultTarget;
use scenario::why::{deciding_process, skew_reason, stops_by_wall};
use scenario::{Member, Run, simulate};

use super::candidate::{Candidate, Site, at_sites};
use super::difference::Difference;
use super::offer::{FaultOffer, Impact, Offered};
use super::{CommonFault, INPUTS_MAX, RUNS_MAX, sizes};
use crate::kit::new_fault::Form;

/// A jump or a drift without which a run has the same grants, ends of leases, holds and decisions of writes.
#[derive(Clone, PartialEq, Debug)]
pub struct IdleSkew {
    /// Why the skew changes nothing.
    pub reason: String,
    pub offer: Option<FaultOffer>,
}

/// Explains the fault with this id, if it is an enabled jump or drift that changes nothing. `run` is the run
/// of the document. A long run gets no offer.
pub fn idle_skew(document: &Document, run: &Run, fault: &str) -> Option<IdleSkew> {
    let skew = Skew::of(document, run, fault)?;
    if Difference::of(&skew.without, run) != Difference::None {
        return None;
    }
    let reason = skew_reason(run, skew.id)?;
    Some(IdleSkew { reason, offer: OfferSearch::of(document, fault, skew).and_then(|search| search.first()) })
}

/// Returns a change for a skew that changes nothing, or that is on a clock that ends no lease and makes no write stale.
pub(super) fn skew_offer(document: &Document, run: &Run, fault: &str) -> Option<FaultOffer> {
    let search = OfferSearch::of(document, fault, Skew::of(document, run, fault)?)?;
    let without = &search.skew.without;
    let moves_stop_time = search.skew.is_jump() && stops_by_wall(run, search.member.process);
    let is_misplaced =
        !search.is_on_deciding_clock() && !moves_stop_time && Impact::of(without, run) < Impact::Overlap;
    if is_misplaced || Difference::of(without, run) == Difference::None { search.first() } else { None }
}

/// An enabled clock fault.
struct Skew<'a> {
    run: &'a Run,
    without: Run,
    id: FaultId,
    form: Form,
}

impl<'a> Skew<'a> {
    fn of(document: &Document, run: &'a Run, fault: &str) -> Option<Self> {
        let form = match run.scenario.fault.iter().find(|known| known.id() == fault && known.enabled())? {
            Fault::ClockJump(jump) => Form::Jump(jump.by.0),
            Fault::ClockDrift(drift) => Form::Drift(drift.ppm),
            _ => return None,
        };
        if run.is_recorded() || run.stopped_at.is_some() {
            return None;
        }
        let id = FaultId(run.topology.faults.iter().position(|known| *known.id == *fault)? as u16);
        Some(Self { run, without: run_without(document, fault)?, id, form })
    }

    const fn is_jump(&self) -> bool {
        matches!(self.form, Form::Jump(_))
    }
}

pub(super) fn run_of(document: &Document) -> Option<Run> {
    Some(simulate(&document.scenario().ok()?))
}

pub(super) fn run_without(document: &Document, fault: &str) -> Option<Run> {
    document.at(&Path::table(Owner::Fault, fault))?;
    let mut document = document.clone();
    skip_invalid(document.edit(&Path::fault(fault, FaultKey::ENABLED), "false"))?;
    run_of(&document)
}

struct OfferSearch<'a> {
    document: &'a Document,
    fault: &'a str,
    skew: Skew<'a>,
    /// First process on the host of the skew.
    member: &'a Member,
    from: SimTime,
    /// End of a drift. For a jump, its instant.
    until: SimTime,
}

impl<'a> OfferSearch<'a> {
    /// Number of simulations for [`OfferSearch::with_wall_clock`].
    const WALL_RUNS: usize = 3;

    /// Returns `None` if the skew has not begun, or if the run is long.
    fn of(document: &'a Document, fault: &'a str, skew: Skew<'a>) -> Option<Self> {
        let run = skew.run;
        let block = run.facts.blocks.iter().find(|block| block.fault == skew.id)?;
        let is_hit = |of: &&Member| {
            block.target == FaultTarget::Host(of.host) && run.topology.lock_owner(of.process) == of.process
        };
        let member = run.topology.members.iter().find(is_hit)?;
        let until = block.until.unwrap_or(run.end());
        (run.inputs_taken <= INPUTS_MAX).then_some(Self {
            document,
            fault,
            skew,
            member,
            from: block.from,
            until,
        })
    }

    fn first(&self) -> Option<FaultOffer> {
        let run = self.skew.run;
        let measures_lease = run.facts.beliefs.iter().any(|hold| {
            let is_hit = hold.from <= self.until && hold.ended.is_none_or(|(at, _)| at > self.from);
            hold.worker == self.member.process && is_hit && !hold.stops.is_empty()
        });
        let tries_wall = self.skew.is_jump() && measures_lease && !stops_by_wall(run, self.member.process);
        let runs = RUNS_MAX - 1 - if tries_wall { Self::WALL_RUNS } else { 0 };
        tries_wall.then(|| self.with_wall_clock()).flatten().or_else(|| {
            let mut offers =
                self.candidates().into_iter().take(runs).filter_map(|other| self.replaced_by(&other));
            offers.find(|offer| offer.document != *self.document && matters(offer, &self.skew.without))
        })
    }

    /// Lets the worker measure its lease on the wall clock, with the same jump or with one of a whole lease.
    fn with_wall_clock(&self) -> Option<FaultOffer> {
        let name = &self.member.name;
        // The document may have been edited since the run.
        self.document.at(&Path::table(Owner::Worker, name))?;
        let mut document = self.document.clone();
        skip_invalid(document.edit(&Path::worker(name, WorkerKey::RENEW_CLOCK), "wall"))?;
        let without = run_without(&document, self.fault)?;
        let wall_clock = |jump| Offered::WallClock { on: name.to_string(), jump };
        let same =
            FaultOffer { document, fault: self.fault.to_owned(), change: wall_clock(None), start: None };
        if matters(&same, &without) {
            return Some(same);
        }
        let lease = sizes::rounded_up(sizes::lease(&without.scenario)).display_micros();
        let mut larger = FaultOffer { change: wall_clock(Some(lease)), ..same };
        skip_invalid(Form::Jump(lease).set(&mut larger.document, self.fault))?;
        matters(&larger, &without).then_some(larger)
    }

    fn start(&self) -> Span {
        Site::on(self.member.process, self.from).at
    }

    /// Returns true if the skew is on the clock that would end the lease at its start.
    fn is_on_deciding_clock(&self) -> bool {
        let run = &self.skew.without;
        let holder = Site::of_holder(run, self.start()).map_or(ProcessId::NONE, |holder| holder.process);
        let deciding = deciding_process(run, holder, self.from);
        deciding.is_some_and(|process| run.topology.host_of(process) == self.member.host)
    }

    /// Returns other skews, first on the clock that ends the lease: at the same start, and early in the first hold.
    fn candidates(&self) -> Vec<Candidate> {
        let run = &self.skew.without;
        let sites: Vec<Site> =
            [Site::of_holder(run, self.start()), Site::early(run)].into_iter().flatten().collect();
        at_sites(run, CommonFault::ClockSkew, &sites)
    }

    fn replaced_by(&self, other: &Candidate) -> Option<FaultOffer> {
        let (mut document, mut fault) = (self.document.clone(), self.fault.to_owned());
        let is_on_host = self.skew.run.topology.host(&other.on) == Some(self.member.host);
        let (is_same_kind, has_moved) =
            (other.form.kind() == self.skew.form.kind(), other.at != self.start());
        if is_on_host && is_same_kind {
            skip_invalid(other.form.set(&mut document, &fault))?;
            let mut set =
                |key, value| skip_invalid(document.edit(&Path::fault(&fault, key), &Dur(value).to_string()));
            if has_moved {
                set(FaultKey::AT, other.at)?;
            }
            if !self.skew.is_jump() && self.until.since(self.from) < other.length {
                set(FaultKey::FOR, other.length)?;
            }
        } else {
            document.remove_fault(&fault).ok()?;
            fault = other.add_to(&mut document).ok()?;
        }
        let on = other.on.clone();
        let change = match other.form {
            Form::Drift(ppm) if is_on_host && !is_same_kind && !has_moved => Offered::DriftInstead { ppm },
            Form::Drift(ppm) => Offered::Drift { on, ppm },
            Form::Jump(by) => Offered::Jump { on, by },
            _ => return None,
        };
        Some(FaultOffer { document, fault, change, start: has_moved.then_some(other.at) })
    }
}

/// Returns true if the skew of an offer visibly changes a run.
fn matters(offer: &FaultOffer, without: &Run) -> bool {
    run_of(&offer.document).is_some_and(|run| Difference::of(without, &run) >= Difference::Times)
}
