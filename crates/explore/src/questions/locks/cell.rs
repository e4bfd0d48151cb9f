//! The result for one lock and one fault, and its claims.

use document::Document;
use document::limits::DELAY_MAX;
use kernel::Span;
use scenario::{Availability, Data};

use super::found::{Found, Harm, Sample};
use super::{LockFault, LockRow, Token};
use crate::kit::catalogue::{Lengths, RESTART};
use crate::kit::claim::{AddedFault, Basis, Claim, Extent, LeftOut, Scope, Statement, Varied, Witness};
use crate::kit::labels::faults;
use crate::kit::outcome::Failure;
use crate::kit::shown_run::lasting_until;
use crate::kit::timed_fault::span;
use crate::kit::trial::changed;

/// The worst results of one lock over the starts of one fault.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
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
    found: Found,
    /// The faults that every row has in this column, at their full size.
    tried: Vec<(AddedFault, Span)>,
    /// Length of the partitions that divide the servers, if the cell has such.
    split: Option<Span>,
}

/// Returns the document of a run. It lasts until the end of the sample.
pub(super) fn document_of(row: &LockRow, sample: &Sample) -> Option<Document> {
    let calm = if sample.repeats_writes { row.document.clone() } else { row.without_repeats()? };
    let is_stuck = sample.badness.availability == Availability::Stuck;
    let lasting = lasting_until(&calm.scenario().ok()?, span(sample.end), is_stuck);
    let mut document = changed(&sample.fault.alone_in(&calm, sample.at)?.0, &lasting)?;
    document
        .set("title", &format!("{}: {}", row.title(), faults::clause(&sample.fault, sample.role)))
        .ok()?;
    Some(document)
}

fn split_length(row: &LockRow) -> Option<Span> {
    let lock = row.document.scenario().ok()?.lock;
    (lock.nodes().len() > 1).then(|| Lengths::with_failover(row.fault, &lock))
}

impl Cell {
    pub(super) fn new(row: &LockRow, fault: LockFault, found: Found) -> Option<Self> {
        let Found { worst, idlest, .. } = &found;
        let idle = idlest.badness.idle;
        let size = |fault: AddedFault| match fault {
            AddedFault::Restart => RESTART,
            AddedFault::DelayedWrite => row.fault.min(DELAY_MAX),
            _ => row.fault,
        };
        let tried = if idlest.fault.on.is_empty() { &[] } else { fault.added() };
        Some(Self {
            fault,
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
            waits_for_server: fault == LockFault::ServerFailure && row.has_one_server(),
            tried: tried.iter().map(|fault| (*fault, size(*fault))).collect(),
            split: if fault == LockFault::Partition { split_length(row) } else { None },
            found,
        })
    }

    /// Returns the cell of [`LockFault::Failover`], from those of its two columns.
    pub(crate) fn of_failover(row: &LockRow, one: &Self, all: &Self) -> Option<Self> {
        Self::new(row, LockFault::Failover, one.found.clone().join(all.found.clone()))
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

    /// Returns a sentence about a fault that makes a holder apply its own write twice, which no cell counts.
    pub(crate) fn repeated_write(&self) -> Option<&str> {
        self.found.repeated_write.as_deref()
    }

    pub(crate) const fn harm(&self) -> Harm {
        self.found.worst.badness.harm
    }

    /// Returns the fault of [`Cell::run`] as a clause. It has its size if that is not the column's.
    pub(crate) fn fault_text(&self) -> String {
        let Sample { fault, role, .. } = &self.found.worst;
        let is_usual = self.tried.iter().any(|(_, size)| fault.size() == Some(*size));
        faults::clause(fault, *role) + &if is_usual { String::new() } else { faults::size(fault) }
    }

    /// If the lock breaks by another fault than the one that every row has in this column, returns that fault as a
    /// clause: "the holder is cut off from all other hosts for 15 s".
    pub fn other_fault(&self) -> Option<String> {
        let Sample { fault, role, is_other_fault, .. } = &self.found.worst;
        is_other_fault.then(|| faults::clause(fault, *role) + &faults::size(fault))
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
        let sampled = |scope, statement| Claim {
            left_out: vec![LeftOut::RepeatedWrites],
            ..Claim::new(scope, statement, Basis::Sampled(self.runs))
        };
        for (fault, size) in self.tried.iter().copied() {
            if self.is_intact() {
                let is_any_size = matches!(fault, AddedFault::Pause | AddedFault::DelayedWrite);
                let least = if is_any_size { span(1) } else { size };
                claims.push(sampled(self.scope(fault, least, size), Statement::Never(Failure::Damage)));
            }
            if self.bounds_idle() {
                let is_restart = self.found.idlest.fault.length == Some(RESTART);
                let is_idlest = is_restart == (fault == AddedFault::Restart);
                let witness = is_idlest.then(|| witness(self.idle_run.as_ref().unwrap_or(&self.run)));
                claims.push(Claim {
                    witness,
                    ..sampled(self.scope(fault, size, size), Statement::IdleWithin(self.idle))
                });
            }
        }
        if let Some(length) = self.split.filter(|_| self.is_intact()) {
            let (_, last) = self.found.starts;
            let scope = Scope {
                starts: Some((Span::ZERO, span(last))),
                ..self.scope(AddedFault::Split, length, length)
            };
            claims.push(sampled(scope, Statement::Never(Failure::Damage)));
        }
        claims
    }

    fn scope(&self, fault: AddedFault, least: Span, most: Span) -> Scope {
        let sizes = (fault != AddedFault::Crash).then_some((Extent::Time(least), Extent::Time(most)));
        let (first, last) = self.found.starts;
        let starts = Some((span(first), span(last)));
        Scope { sizes, starts, keeps_workers: true, ..Scope::of(Varied::Added(fault)) }
    }

    /// Returns true if the work goes on after `idle` in every run.
    pub(crate) fn bounds_idle(&self) -> bool {
        !self.is_endless && self.availability != Availability::NoProgress
    }
}

fn witness(run: &Document) -> Witness {
    Witness::Document(Box::new(run.clone()))
}
