//! The result for one lock and one fault, and its claims.

use document::model::At;
use document::{Document, Dur};
use kernel::Span;
use scenario::{Availability, Data};

use super::found::{Found, Harm, Placement, Sample};
use super::{Form, LockFault, LockRow, Token};
use crate::kit::new_fault::add_faults;
use crate::kit::timed_fault::span;
use crate::kit::trial::{change, changed};
use crate::{AddedFault, Basis, Claim, Extent, Failure, Scope, Statement, Varied, Witness};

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
    /// The run in which nobody works for `idle`, if `run` has a shorter time.
    pub idle_run: Option<Document>,
    /// Number of simulations with a fault.
    pub runs: u64,
    /// True if the store rejects all writes, because the lock has no token.
    pub(crate) lacks_token: bool,
    /// True if the only server of the lock is down, so that the idle time follows from the size of the fault.
    pub(crate) waits_for_server: bool,
    found: Found,
    /// One form for each kind of fault in the cell, at its full size.
    tried: Vec<(Form, Span)>,
}

/// Returns the document of a row with a fault. It lasts at least until the step `end`.
pub(super) fn with_fault(row: &LockRow, fault: Placement, end: u64) -> Option<Document> {
    let scenario = row.document.scenario().ok()?;
    let faults = fault.form.faults(&scenario.lock, fault.size);
    let mut changes = add_faults(&row.document, &faults, &At::Instant(Dur(span(fault.at))), false);
    changes.push(change("duration", span(end).max(scenario.duration.0)));
    let mut document = changed(&row.document, &changes)?;
    document.set("title", &format!("{}: {}", row.title(), fault.form.text())).ok()?;
    Some(document)
}

impl Cell {
    pub(super) fn new(row: &LockRow, fault: LockFault, found: Found) -> Option<Self> {
        let Found { worst, idlest, .. } = found;
        let document = |sample: Sample| with_fault(row, sample.fault, sample.end);
        let idle = idlest.badness.idle;
        let mut forms = fault.forms(&row.preset.lock);
        forms.dedup_by_key(|form| form.added());
        Some(Self {
            fault,
            data: worst.badness.data,
            is_at_risk: worst.badness.is_at_risk,
            availability: found.availability,
            idle: idle.length,
            is_endless: idle.is_endless,
            needs_no_fault: found.needs_no_fault,
            run: document(worst)?,
            idle_run: if worst.badness.idle.length < idle.length { document(idlest) } else { None },
            runs: found.runs,
            lacks_token: row.token == Token::Missing,
            waits_for_server: fault == LockFault::ServerFailure && row.has_one_server(),
            found,
            tried: forms.into_iter().map(|form| (form, form.size(row.fault))).collect(),
        })
    }

    /// Returns the cell of [`LockFault::Failover`], from those of its two columns.
    pub(crate) fn of_failover(row: &LockRow, one: &Self, all: &Self) -> Option<Self> {
        Self::new(row, LockFault::Failover, one.found.join(all.found))
    }

    /// Returns true if a run [is unsafe](scenario::Assessment::is_unsafe) or loses a grant, and for a row without a
    /// lock. `data` tells separately whether the data is damaged.
    pub fn is_unsafe(&self) -> bool {
        self.harm() != Harm::None
    }

    /// Returns true if all runs have settled without damage, a lost grant or a risk.
    pub(crate) fn is_intact(&self) -> bool {
        !self.is_unsafe() && self.data == Data::Intact && !self.is_at_risk
    }

    pub(crate) const fn harm(&self) -> Harm {
        self.found.worst.badness.harm
    }

    /// Returns the form of the fault in [`Cell::run`].
    pub(crate) const fn form(&self) -> Form {
        self.found.worst.fault.form
    }

    /// Returns the size of that fault, if it is less than in the other runs.
    pub(crate) fn shorter_size(&self) -> Option<Span> {
        let size = self.found.worst.fault.size;
        self.tried.iter().all(|(_, full)| size < *full).then_some(size)
    }

    /// Returns the time in which nobody works in [`Cell::run`], rounded as `idle`.
    pub(crate) const fn shown_idle(&self) -> Span {
        self.found.worst.badness.idle.length
    }

    /// Returns the claims about the [document of the row](LockRow::document).
    pub fn claims(&self) -> Vec<Claim> {
        let mut claims = Vec::new();
        let shown = self.found.worst.fault;
        let failures =
            [(Failure::Damage, self.harm() >= Harm::Unjudged), (Failure::NoProgress, self.lacks_token)];
        for (failure, occurs) in failures {
            if occurs {
                let scope = self.scope(shown.form, shown.size, shown.size);
                let example = Claim::new(scope, Statement::Shows(failure), Basis::Example);
                claims.push(Claim { witness: Some(witness(&self.run)), ..example });
            }
        }
        let sampled = Basis::Sampled(self.runs);
        for (form, size) in self.tried.iter().copied().filter(|(form, _)| *form != Form::Nothing) {
            if self.is_intact() {
                let least = if form.holds_writes_back() { span(1) } else { size };
                claims.push(Claim::new(
                    self.scope(form, least, size),
                    Statement::Never(Failure::Damage),
                    sampled,
                ));
            }
            if self.bounds_idle() {
                let is_idlest = form.added() == self.found.idlest.fault.form.added();
                let witness = is_idlest.then(|| witness(self.idle_run.as_ref().unwrap_or(&self.run)));
                let bound =
                    Claim::new(self.scope(form, size, size), Statement::IdleWithin(self.idle), sampled);
                claims.push(Claim { witness, ..bound });
            }
        }
        claims
    }

    fn scope(&self, form: Form, least: Span, most: Span) -> Scope {
        let Some(fault) = form.added() else { return Scope::of(Varied::Nothing) };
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
