//! The result for one lock and one fault, and its claims.

use document::Document;
use document::limits::DELAY_MAX;
use kernel::Span;
use scenario::{Availability, Data};

use super::found::{Found, Sample};
use super::{LockFault, LockRow, Token};
use crate::kit::catalogue::{RESTART, Role};
use crate::kit::claim::{AddedFault, Basis, Claim, Extent, LeftOut, Scope, Statement, Varied, Witness};
use crate::kit::cover::Steps;
use crate::kit::covered::Covered;
use crate::kit::deviation::Deviation;
use crate::kit::mark::Mark;
use crate::kit::new_fault::NewFault;
use crate::kit::outcome::Failure;
use crate::kit::own_retry::OwnRetry;
use crate::kit::shown_run::lasting_until;
use crate::kit::timed_fault::span;
use crate::kit::trial::changed;
use crate::kit::violation::Harm;

/// The worst results of one lock over the starts of one fault.
#[derive(Clone, PartialEq, Debug)]
pub struct Cell {
    pub fault: LockFault,
    pub data: Data,
    /// True if no run has damage, but two workers work at once and the store would not stop either.
    pub is_at_risk: bool,
    pub availability: Availability,
    /// Longest time in which nobody works, rounded up to two digits.
    pub idle: Span,
    /// True if nobody works at the end of that run, so that `idle` is no bound.
    pub is_endless: bool,
    /// True if the data is damaged without any fault.
    pub needs_no_fault: bool,
    /// The run that is worst for the data. Of several, the one with the worst availability.
    pub run: Document,
    /// The run in which nobody works for `idle`, if `run` has another time.
    pub idle_run: Option<Document>,
    /// Number of simulations with a fault.
    pub runs: u64,
    /// True if the store rejects all writes, because the lock has no token.
    pub(crate) lacks_token: bool,
    /// True if the only server of the lock is down, so that the idle time follows from the size of the fault.
    pub(crate) waits_for_server: bool,
    /// The mark that the cell has unless its data has a worse one.
    pub(crate) of_work: Mark,
    /// The reason for which the cell is unknown although its runs have no damage.
    pub(crate) left_out: Option<String>,
    found: Found,
    /// The faults that every row has in this column, at their full size.
    tried: Vec<(AddedFault, Span)>,
    /// The claims that hold if no run has damage.
    never_damaged: Vec<Claim>,
}

/// Returns the document of a run. It lasts until the end of the sample.
pub(super) fn document_of(row: &LockRow, sample: &Sample) -> Option<Document> {
    let with_standby = if sample.has_standby { row.with_standby() } else { None };
    let row = with_standby.as_ref().unwrap_or(row);
    let is_stuck = sample.badness.availability == Availability::Stuck;
    let lasting = lasting_until(&row.document.scenario().ok()?, span(sample.end), is_stuck);
    let mut document = changed(&sample.fault.alone_in(&row.document, sample.at)?.0, &lasting)?;
    document
        .set("title", &format!("{}: {}", row.title(), Deviation::Added(sample.fault.clone(), sample.role)))
        .ok()?;
    Some(document)
}

/// Returns the size of a column's fault for which a cell has the idle time.
pub(super) fn usual_size(row: &LockRow, fault: LockFault) -> Span {
    fault.added().first().map_or(row.fault, |added| size_of(row, *added))
}

fn size_of(row: &LockRow, fault: AddedFault) -> Span {
    match fault {
        AddedFault::Restart => RESTART,
        AddedFault::DelayedWrite => row.fault.min(DELAY_MAX),
        _ => row.fault,
    }
}

/// Returns the claims of a cell without damage about the document of its row.
pub(super) fn never_damaged(row: &LockRow, fault: LockFault, starts: Steps, runs: u64) -> Vec<Claim> {
    let servers = row.document.scenario().map_or(0, |scenario| scenario.lock.nodes().len());
    let claim = |added: &AddedFault| {
        let most = if *added == AddedFault::Restart { row.fault } else { size_of(row, *added) };
        let least = if *added == AddedFault::ClockJump { most } else { span(1) };
        let starts = if *added == AddedFault::Split { (0, starts.1) } else { starts };
        let claim = Claim::new(
            scope(*added, (least, most), starts),
            Statement::Never(Failure::Damage),
            Basis::Sampled(runs),
        );
        Claim { left_out: vec![LeftOut::RepeatedWrites], ..claim }
    };
    let hits_servers = |added: &&AddedFault| {
        matches!(added, AddedFault::Partition | AddedFault::Failover | AddedFault::Restart)
    };
    let split = (fault == LockFault::Partition && servers > 1).then_some(&AddedFault::Split);
    fault.added().iter().filter(|added| servers > 0 || !hits_servers(added)).chain(split).map(claim).collect()
}

fn scope(fault: AddedFault, (least, most): (Span, Span), (first, last): Steps) -> Scope {
    let has_size = !matches!(fault, AddedFault::Crash | AddedFault::Stop);
    let sizes = has_size.then_some((Extent::Time(least), Extent::Time(most)));
    Scope {
        sizes,
        starts: Some((span(first), span(last))),
        keeps_workers: true,
        ..Scope::of(Varied::Added(fault))
    }
}

impl Cell {
    pub(super) fn new(row: &LockRow, fault: LockFault, found: Found) -> Option<Self> {
        let Found { worst, idlest, .. } = &found;
        let idle = idlest.badness.idle;
        let tried = if idlest.fault.on.is_empty() { &[] } else { fault.added() };
        let is_endless = idle.is_endless || worst.badness.idle.is_endless;
        let mut of_work = Mark::of_work(found.availability, is_endless, row.has_takeover_goal(fault));
        if !found.gets_work_done || row.token == Token::Missing {
            of_work = Mark::NotDone;
        }
        let is_undamaged = Mark::of_data(worst.badness.harm, worst.badness.is_at_risk, worst.badness.data)
            == Mark::NoneFound;
        Some(Self {
            fault,
            left_out: if is_undamaged {
                fault.evidence(&row.document.scenario().ok()?).why_open()
            } else {
                None
            },
            data: worst.badness.data,
            is_at_risk: worst.badness.is_at_risk,
            availability: found.availability,
            idle: idle.length,
            is_endless: idle.is_endless,
            needs_no_fault: found.needs_no_fault,
            run: document_of(row, worst)?,
            idle_run: if worst.badness.idle.length != idle.length { document_of(row, idlest) } else { None },
            runs: found.runs,
            lacks_token: row.token == Token::Missing,
            waits_for_server: row.waits_for_server(fault),
            of_work,
            tried: tried.iter().map(|fault| (*fault, size_of(row, *fault))).collect(),
            never_damaged: never_damaged(row, fault, found.starts, found.runs),
            found,
        })
    }

    /// Returns the cell of [`LockFault::Failover`], from those of its two columns.
    pub(crate) fn of_failover(row: &LockRow, one: &Self, all: &Self) -> Option<Self> {
        Self::new(row, LockFault::Failover, one.found.clone().join(all.found.clone()))
    }

    /// Returns the result in one word.
    pub fn mark(&self) -> Mark {
        match Mark::of_data(self.harm(), self.is_at_risk, self.data).max(self.of_work) {
            Mark::NoneFound if self.is_left_open() => Mark::Unknown,
            mark => mark,
        }
    }

    /// Returns true if no run has damage, but the model leaves out something that could do some with these faults.
    pub const fn is_left_open(&self) -> bool {
        self.left_out.is_some()
    }

    /// Returns the mark of a place in a table. One without a cell is unknown.
    pub fn mark_of(place: Option<&Self>) -> Mark {
        place.map_or(Mark::Unknown, Self::mark)
    }

    /// Returns false if the job is not done even without a fault.
    pub(crate) const fn gets_work_done(&self) -> bool {
        self.found.gets_work_done && !self.lacks_token
    }

    /// Returns true if a run [is unsafe](scenario::Assessment::is_unsafe) or loses a grant, and for a row without a
    /// lock. `data` tells separately whether the data is damaged.
    pub fn is_unsafe(&self) -> bool {
        self.harm() != Harm::None
    }

    /// Returns true if all runs have settled without damage, a lost grant or a risk.
    pub(crate) fn is_intact(&self) -> bool {
        !self.is_unsafe() && self.data <= Data::NotModelled && !self.is_at_risk
    }

    /// Returns true if a holder's own retry damages the data. No lock prevents that, so the other results of the cell leave it out.
    pub const fn has_own_retry(&self) -> bool {
        self.own_retry().is_some()
    }

    pub(crate) const fn own_retry(&self) -> Option<&OwnRetry> {
        self.found.own_retry.as_ref()
    }

    pub(crate) const fn harm(&self) -> Harm {
        self.found.worst.badness.harm
    }

    /// Returns the fault of [`Cell::run`], and the role of its target.
    pub(crate) const fn shown_fault(&self) -> (&NewFault, Role) {
        (&self.found.worst.fault, self.found.worst.role)
    }

    /// Returns true if that fault has the size of the column.
    pub(crate) fn has_usual_size(&self) -> bool {
        self.tried.iter().any(|(_, size)| self.found.worst.fault.size() == Some(*size))
    }

    /// Returns true if that fault is not the one that every row has in this column.
    pub(crate) const fn has_other_fault(&self) -> bool {
        self.found.worst.is_other_fault
    }

    /// Returns the time in which nobody works in [`Cell::run`], rounded as `idle`.
    pub(crate) const fn shown_idle(&self) -> Span {
        self.found.worst.badness.idle.length
    }

    /// Returns the claims about the [document of the row](LockRow::document).
    pub fn claims(&self) -> Vec<Claim> {
        let mut claims = Vec::new();
        let failures =
            [(Failure::Damage, self.harm() >= Harm::Unjudged), (Failure::NoProgress, self.lacks_token)];
        for (failure, occurs) in failures {
            if occurs {
                let example = Claim::example(failure, Vec::new());
                claims.push(Claim { witness: Some(witness(&self.run)), ..example });
            }
        }
        if self.is_intact() {
            claims.extend(self.never_damaged.iter().cloned());
        }
        for (fault, size) in self.tried.iter().copied().filter(|_| self.bounds_idle()) {
            let is_restart = self.found.idlest.fault.length == Some(RESTART);
            let is_idlest = is_restart == (fault == AddedFault::Restart) && !self.found.idlest.has_standby;
            let witness = is_idlest.then(|| witness(self.idle_run.as_ref().unwrap_or(&self.run)));
            let scope = scope(fault, (size, size), self.found.starts);
            claims.push(Claim {
                witness,
                left_out: vec![LeftOut::RepeatedWrites],
                ..Claim::new(scope, Statement::IdleWithin(self.idle), Basis::Sampled(self.runs))
            });
        }
        claims
    }

    pub(crate) const fn covered(&self) -> &Covered {
        &self.found.covered
    }

    /// Returns true if the work goes on after `idle` in every run.
    pub(crate) fn bounds_idle(&self) -> bool {
        !self.is_endless && self.availability != Availability::NoProgress
    }
}

fn witness(run: &Document) -> Witness {
    Witness::Document(Box::new(run.clone()))
}
