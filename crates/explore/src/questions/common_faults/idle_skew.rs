//! Finds out if a skew changes nothing, and a change after which it does.

use document::model::Fault;
use document::text::{drift, instant, offset, possessive};
use document::{Document, Dur};
use kernel::{FaultId, SimTime, Span};
use scenario::facts::FaultTarget;
use scenario::why::{ClockOwner, DecidingClock, skew_reason, stops_by_wall};
use scenario::{Group, Member, Run, simulate};

use super::candidate::{Candidate, Site, at_sites};
use super::difference::Difference;
use super::{CommonFault, INPUTS_MAX, RUNS_MAX, sizes};
use crate::kit::new_fault::Form;

/// A jump or a drift without which a run has the same grants, ends of leases, holds and decisions of writes.
#[derive(Clone, PartialEq, Debug)]
pub struct IdleSkew {
    /// Why the skew changes nothing.
    pub reason: String,
    pub offer: Option<SkewOffer>,
}

/// A change after which a fault matters.
#[derive(Clone, PartialEq, Debug)]
pub struct SkewOffer {
    /// Text of a button.
    pub label: String,
    pub document: Document,
    /// Id of the fault in `document`.
    pub fault: String,
}

/// Explains the fault with this id, if it is an enabled jump or drift that changes nothing. `run` is the run
/// of the document. A long run gets no offer.
pub fn idle_skew(document: &Document, run: &Run, fault: &str) -> Option<IdleSkew> {
    let form = match run.scenario.fault.iter().find(|known| known.id() == fault && known.enabled())? {
        Fault::ClockJump(jump) => Form::Jump(jump.by.0),
        Fault::ClockDrift(drift) => Form::Drift(drift.ppm),
        _ => return None,
    };
    if run.is_recorded() || run.stopped_at.is_some() {
        return None;
    }
    let without = run_without(document, fault)?;
    if Difference::of(&without, run) != Difference::None {
        return None;
    }
    let id = FaultId(run.topology.faults.iter().position(|known| *known.id == *fault)? as u16);
    let offer = || {
        let block = run.facts.blocks.iter().find(|block| block.fault == id)?;
        let is_hit = |of: &&Member| {
            block.target == FaultTarget::Host(of.host) && run.topology.lock_owner(of.process) == of.process
        };
        let member = run.topology.members.iter().find(is_hit)?;
        let skew = Skew { run, form, from: block.from, until: block.until.unwrap_or(run.end()) };
        OfferSearch { document, fault, skew, member, without }.first()
    };
    let offer = if run.inputs_taken <= INPUTS_MAX { offer() } else { None };
    Some(IdleSkew { reason: skew_reason(run, id)?, offer })
}

/// A clock fault that has begun in a run.
struct Skew<'a> {
    run: &'a Run,
    form: Form,
    from: SimTime,
    /// End of a drift. For a jump, its instant.
    until: SimTime,
}

impl Skew<'_> {
    const fn is_jump(&self) -> bool {
        matches!(self.form, Form::Jump(_))
    }
}

pub(super) fn run_of(document: &Document) -> Option<Run> {
    Some(simulate(&document.scenario().ok()?))
}

pub(super) fn run_without(document: &Document, fault: &str) -> Option<Run> {
    let mut document = document.clone();
    document.set(&format!("fault.{fault}.enabled"), "false").ok()?;
    run_of(&document)
}

struct OfferSearch<'a> {
    document: &'a Document,
    fault: &'a str,
    skew: Skew<'a>,
    /// First process on the host of the skew.
    member: &'a Member,
    without: Run,
}

impl OfferSearch<'_> {
    /// Number of simulations for [`OfferSearch::with_wall_clock`].
    const WALL_RUNS: usize = 3;

    fn first(&self) -> Option<SkewOffer> {
        let run = self.skew.run;
        let measures_lease = run.facts.beliefs.iter().any(|hold| {
            let is_hit = hold.from <= self.skew.until && hold.ended.is_none_or(|(at, _)| at > self.skew.from);
            hold.worker == self.member.process && is_hit && !hold.stops.is_empty()
        });
        let tries_wall = self.skew.is_jump() && measures_lease && !stops_by_wall(run, self.member.process);
        let runs = RUNS_MAX - 1 - if tries_wall { Self::WALL_RUNS } else { 0 };
        tries_wall.then(|| self.with_wall_clock()).flatten().or_else(|| {
            let mut offers =
                self.candidates().into_iter().take(runs).filter_map(|other| self.replaced_by(&other));
            offers.find(|offer| matters(offer, &self.without))
        })
    }

    /// Lets the worker measure its lease on the wall clock, with the same jump or with one of a whole lease.
    fn with_wall_clock(&self) -> Option<SkewOffer> {
        let name = &self.member.name;
        let mut document = self.document.clone();
        document.set(&format!("worker.{name}.renew.clock"), "wall").ok()?;
        let without = run_without(&document, self.fault)?;
        let label = format!("Let {name} use its wall clock");
        let same = SkewOffer { label, document, fault: self.fault.to_owned() };
        if matters(&same, &without) {
            return Some(same);
        }
        let lease = sizes::rounded_up(sizes::lease(&without.scenario)).display_micros();
        let mut larger = SkewOffer { label: format!("{}, jump {}", same.label, offset(lease)), ..same };
        Form::Jump(lease).set(&mut larger.document, self.fault).ok()?;
        matters(&larger, &without).then_some(larger)
    }

    fn start(&self) -> Span {
        Site::on(self.member.process, self.skew.from).at
    }

    /// Returns other skews: on the same host, on other hosts, and early in the first hold.
    fn candidates(&self) -> Vec<Candidate> {
        const PER_SITE: usize = 3;
        let (run, process) = (&self.without, self.member.process);
        let clock = DecidingClock::of(run);
        let holder = Site::of_holder(run, self.start());
        let counts = holder.is_some_and(|holder| {
            holder.process == process
                || clock.process(run, holder.process, self.skew.from) == Some(process)
                || (clock.owner == ClockOwner::Waiter && self.member.group == Group::Workers)
        });
        let mut candidates: Vec<Candidate> = Vec::new();
        for site in [counts.then(|| Site::on(process, self.skew.from)), holder, Site::early(run)]
            .into_iter()
            .flatten()
        {
            let is_new = |other: &Candidate| !other.is_modest() && !candidates.contains(other);
            let new = at_sites(run, CommonFault::ClockSkew, &[site]).into_iter().filter(is_new);
            let new: Vec<Candidate> = new.take(PER_SITE).collect();
            candidates.extend(new);
        }
        candidates
    }

    fn replaced_by(&self, other: &Candidate) -> Option<SkewOffer> {
        let (mut document, mut fault) = (self.document.clone(), self.fault.to_owned());
        let is_on_host = self.skew.run.topology.host(&other.on) == Some(self.member.host);
        let (is_same_kind, has_moved) =
            (other.form.kind() == self.skew.form.kind(), other.at != self.start());
        if is_on_host && is_same_kind {
            other.form.set(&mut document, &fault).ok()?;
            let mut set =
                |key, value| document.set(&format!("fault.{fault}.{key}"), &Dur(value).to_string()).ok();
            if has_moved {
                set("at", other.at)?;
            }
            if !self.skew.is_jump() && self.skew.until.since(self.skew.from) < other.length {
                set("for", other.length)?;
            }
        } else {
            document.remove_fault(&fault).ok()?;
            fault = other.add_to(&mut document).ok()?;
        }
        let its = possessive(&other.on);
        let (change, when) = match other.form {
            Form::Drift(ppm) if is_on_host && !is_same_kind && !has_moved => {
                (format!("Use a drift instead: {}", drift(ppm)), "from")
            }
            Form::Drift(ppm) => (format!("Run {its} clock {}", drift(ppm)), "from"),
            Form::Jump(by) => {
                let way = if by < 0 { "back" } else { "ahead" };
                (format!("Set {its} clock {} {way}", offset(by.abs())), "at")
            }
            _ => return None,
        };
        let label =
            if has_moved { format!("{change} {when} {}", instant(SimTime::ZERO + other.at)) } else { change };
        Some(SkewOffer { label, document, fault })
    }
}

/// Returns true if the skew of an offer visibly changes a run.
fn matters(offer: &SkewOffer, without: &Run) -> bool {
    run_of(&offer.document).is_some_and(|run| Difference::of(without, &run) >= Difference::Times)
}
