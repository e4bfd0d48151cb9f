//! Remedies for damage, a lost lock, a stuck lock and a job without progress.
//!
//! [`FixSearch`] runs the scenario as written, and then with other starts of its faults. If no data is damaged, it searches
//! the first row of its table for one fault that does damage. It simulates the
//! entries of the [catalogue](document::remedies) on the runs that went wrong, alone and combined.
//! Those that help get the cells of a [`FixTable`]: other starts and sizes of the faults, and other faults. The results decide
//! their order. The catalogue states their [`Purpose`].
//!
//! ```
//! use document::Document;
//! use explore::{FixSearch, Purpose};
//!
//! let mut document = Document::parse(scenario::story("kleppmann-gc-pause").ok_or("no such story")?.text)?;
//! let mut search = FixSearch::of(&document)?;
//! while !search.advance(100) {}
//! let fixes = search.result();
//! let fix = fixes.with_purpose(Purpose::Protect).next().ok_or("no protection")?;
//! assert_eq!(fix.remedies[0].phrase, "a fence at storage");
//! fix.apply(&mut document)?;
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod candidate;
mod cells;
mod choice;
mod cost;
mod exposure;
pub(crate) mod goal;
pub(crate) mod order;
mod outage;
mod own_fault;
mod price;
mod purpose;
mod remark;
mod rows;
mod search;
mod table;
mod tuned;
mod variations;

use document::lint::Rule;
use document::model::Scenario;
use document::product::{Evidence, Snippet};
use document::remedies::{Remedy, RemedyKind, Sort};
use document::{Document, Problem, ValueChange};
use kernel::Span;
use scenario::Judged;

pub use self::purpose::Purpose;
pub(crate) use self::remark::{Harmless, Remark};
pub use self::search::FixSearch;
pub use self::table::{FixTable, FixTableRow};
pub(crate) use self::variations::Examined;
use crate::kit::claim::{Basis, Claim, Scope, Statement, Varied};
use crate::kit::failed_run::{FailedRun, Origin};
use crate::kit::outcome::Failure;
use crate::questions::safety::Safety;
use crate::questions::system::FixColumn;

/// Failures of a scenario, and the changes that repair them.
#[derive(Clone, PartialEq, Debug)]
pub struct Fixes {
    /// Share of harmful values without a fix, from 0 to 1, over all examined lengths of the fault. That of
    /// the scenario as written if no value varies, or if only that run does harm.
    pub before: f64,
    /// Cost without a fix.
    pub cost: Cost,
    /// The purposes take turns. Each has its best fix first: by the results of the runs, and then by the size of the change.
    pub fixes: Vec<Fix>,
    /// Number of simulations.
    pub runs: u64,
    /// Settled run of the scenario as written. `None` until it was simulated.
    pub written: Option<Judged>,
    /// Failure of the scenario at its duration. A longer run can recover from a lack of progress.
    pub(crate) at_duration: Option<Failure>,
    /// Runs that went wrong, and on which the remedies were tried.
    pub failures: Vec<FailedRun>,
    pub(crate) varied: Vec<Examined>,
    /// Outcome of these values without a fix.
    pub shares: Option<Shares>,
    /// Indices of the failures that no remedy removes.
    pub unrepaired: Vec<usize>,
    /// Single remedies that were simulated to the end and did not help.
    pub tried: Vec<Vec<Remedy>>,
    /// False while the search runs.
    pub is_over: bool,
    /// Name of a store that checks nothing.
    pub unchecked: Option<String>,
    /// True if the budget did not suffice for all remedies, or for all faults of a scenario without a failure.
    pub is_cut_short: bool,
    /// True if a cell of the scenario as it is has no result, because of something that the model leaves out.
    pub is_left_open: bool,
    /// Number of simulation steps.
    pub steps: u64,
    /// Basis of the model of the workers' product.
    pub evidence: Evidence,
    /// True if a log gives only a lower bound for the length of a fault, or a cause that no duration repairs. Only
    /// remedies for damage that have no duration are then tried. Also true if no run fails, but the scenario lacks an
    /// event of its log.
    pub is_open_ended: bool,
    /// The examined scenario. The runs of the search continue past its duration, until they have settled.
    pub(crate) scenario: Scenario,
    pub(crate) remark: Option<Remark>,
}

/// Change of a document that repairs a failure.
#[derive(Clone, PartialEq, Debug)]
pub struct Fix {
    /// Changes for [`Document::set`], in order.
    pub changes: Vec<ValueChange>,
    /// Share of values that still do harm, from 0 to 1, over all examined lengths of the fault.
    pub harm: f64,
    /// True if every value was examined. False if some were sampled.
    pub proven: bool,
    /// Longest length of the fault for which the change prevents harm at every examined start. `None`
    /// if no such limit was found.
    pub limit: Option<Span>,
    /// Cost with this fix.
    pub cost: Cost,
    /// Entries of the catalogue of which it consists.
    pub remedies: Vec<Remedy>,
    /// Index of the run in [`Fixes::failures`] that it repairs.
    pub repairs: usize,
    /// True if it removes the failure from that run, false if it only reduces it.
    pub removes: bool,
    /// True if that run is repaired only by luck: two workers still work at once and no store checks anything, or most other
    /// starts of the fault fail as before.
    pub is_luck: bool,
    /// True if a store still checks nothing.
    pub has_unchecked_store: bool,
    /// That run with the fix.
    pub after: Judged,
    /// Outcome of the varied values. `None` if none was examined.
    pub shares: Option<Shares>,
    /// Faults that defeat the fix.
    pub still_breaks: Vec<FailedRun>,
    /// Number of runs in which other faults were tried. 0 if none did damage, and a cell of the [`FixTable`]
    /// is unknown.
    pub other_faults: u64,
    /// Claims about the varied values.
    pub claims: Vec<Claim>,
    /// Error that `lint` reports with the fix, and not without it.
    pub lint_error: Option<Rule>,
}

impl Fixes {
    /// If the document's own faults cause no failure, returns the verdict's [warning](Safety::warning) of another one.
    pub fn warning(&self, document: &Document) -> Option<Safety> {
        if (self.found_no_failure() && !self.is_open_ended) || self.has_added_fault() {
            Safety::warning(document)
        } else {
            None
        }
    }

    /// Returns true if one of the failures needs other faults than those of the document.
    pub(crate) fn has_added_fault(&self) -> bool {
        self.failures.iter().flat_map(|run| &run.changes).any(|change| change.path == "fault")
    }

    /// Returns the claims about the failures and about each fix.
    pub fn claims(&self) -> Vec<Claim> {
        let mut claims: Vec<Claim> = self.failures.iter().map(|run| run.claim.clone()).collect();
        for (fix, run) in self.fixes.iter().filter_map(|fix| Some((fix, self.failures.get(fix.repairs)?))) {
            let removes =
                Claim::new(Scope::of(Varied::Nothing), Statement::Never(run.failure), Basis::Example);
            claims.extend(fix.removes.then(|| removes.about(&fix.changes).about(&run.changes)));
            let limits = fix.still_breaks.iter().map(|run| &run.claim);
            claims.extend(fix.claims.iter().chain(limits).map(|claim| claim.clone().about(&fix.changes)));
        }
        claims
    }

    /// Returns true if the search is over, has covered each fault without a failure, and the scenario does not stand for
    /// an incident that can be worse.
    pub fn needs_no_fix(&self) -> bool {
        self.found_no_failure() && !self.is_open_ended && !self.is_cut_short && !self.is_left_open
    }

    pub(crate) fn found_no_failure(&self) -> bool {
        self.is_over
            && self.before == 0.0
            && self.at_duration.is_none()
            && self.failures.is_empty()
            && self.written.is_some_and(|run| {
                run.assessment.unsettled.is_none() && Failure::of(run.assessment).is_none()
            })
            && self.shares.is_none_or(|shares| shares.unknown == 0.0 && shares.failures == [0.0; 4])
    }

    /// Returns true if a fix removes its failure from all varied runs, also with a longer fault, and none of
    /// them has damage or a new failure. A fix for damage must also leave no store that checks nothing.
    pub fn is_complete(&self, fix: &Fix) -> bool {
        let Some(run) = self.failures.get(fix.repairs) else { return false };
        let is_gap = |run: &FailedRun| run.origin == Origin::New || run.varies_own_fault();
        self.is_over
            && fix.removes
            && !(fix.has_unchecked_store && run.failure == Failure::Damage)
            && fix.harm == 0.0
            && !fix.still_breaks.iter().any(is_gap)
            && self.new_failure(fix).is_none()
            && fix.shares.map_or(self.shares.is_none(), |shares| shares.is_free_of(run.failure))
    }

    pub(crate) fn new_failure(&self, fix: &Fix) -> Option<Failure> {
        fix.new_failure(&self.failures.get(fix.repairs)?.judged, self.shares)
    }
}

impl Fix {
    /// Applies the changes to a document.
    ///
    /// # Errors
    /// If the document differs from the examined one, so that a path is unknown.
    pub fn apply(&self, document: &mut Document) -> Result<(), Problem> {
        self.changes.iter().try_for_each(|change| document.set(&change.path, &change.value))
    }

    /// Returns every setting that the fix changes, as the product takes it. Returns none if the settings are only a part of
    /// the fix, because they could do harm without the rest.
    pub fn snippets(&self) -> Vec<Snippet> {
        if self.remedies.iter().any(|remedy| remedy.texts.is_empty()) {
            return Vec::new();
        }
        Snippet::join(&self.remedies.iter().flat_map(|remedy| remedy.texts.clone()).collect::<Vec<_>>())
    }

    /// Returns the highest effort among the remedies.
    pub fn sort(&self) -> Sort {
        self.remedies.iter().map(|remedy| remedy.sort).max().unwrap_or(Sort::CodeChange)
    }

    /// Returns true if an operator acts after the crash. The fault that stands for this has a fixed time, so it
    /// does not fit runs with other faults.
    pub(crate) fn needs_operator(&self) -> bool {
        self.remedies.iter().any(|remedy| remedy.kind == RemedyKind::ForceUnlock)
    }

    /// Returns true if the fix repairs the first run with a fence, and keeps the user's lock service.
    fn is_own_fence(&self) -> bool {
        let has_fence = self.remedies.iter().any(|remedy| remedy.kind == RemedyKind::Fence);
        has_fence && self.repairs == 0 && self.removes && !self.changes_service()
    }

    fn changes_service(&self) -> bool {
        self.remedies.iter().any(|remedy| remedy.sort == Sort::OtherLock)
    }

    fn kinds(&self) -> Vec<RemedyKind> {
        self.remedies.iter().map(|remedy| remedy.kind).collect()
    }

    /// Returns true if a fault defeats the fix other than by a holder's repeated write.
    pub(crate) fn is_defeated(&self) -> bool {
        self.still_breaks.iter().any(|run| run.origin != Origin::RepeatedWrite)
    }

    /// Returns true if the tokens come from a counter, and the runs were too few to show whether it can go back.
    pub(crate) fn has_untried_counter(&self) -> bool {
        let has_counter = self.remedies.iter().any(|remedy| remedy.kind == RemedyKind::Counter);
        has_counter && !self.is_defeated() && self.other_faults == 0
    }

    /// Returns the worst failure that the fix adds to the run `before` it, or makes clearly more frequent in the varied
    /// ones. A lost lock does not count, because it can be the price of a safe takeover.
    fn new_failure(&self, before: &Judged, varied: Option<Shares>) -> Option<Failure> {
        let grows = |failure| {
            varied.zip(self.shares).is_some_and(|(was, now)| now.of(failure) > was.of(failure) + NOISE)
        };
        let is_new = |failure: &Failure| {
            grows(*failure) || (failure.occurs_in(&self.after) && !failure.occurs_in(before))
        };
        Failure::ALL[..3].iter().copied().find(is_new)
    }
}

/// Simulated cost of a configuration.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Cost {
    /// Longest time that was found until a waiting worker takes over from a holder that crashes: the data sheet's
    /// [figure](crate::Figure::TakeoverCrash). Until the search [is over](Fixes::is_over), and if the sheet
    /// has no such figure, it is the time after one crash just after the grant.
    pub takeover: Span,
    /// False if nobody took over in the simulated time. `takeover` is then a lower bound.
    pub takes_over: bool,
    /// Average number of renewals per second without faults.
    pub renewals_per_second: f64,
    /// Number of renewals per second while a worker holds the lock. 0 if the work ends before the first one.
    pub renewals_per_held_second: f64,
}

/// Difference between two shares that can be an error of the sampling.
const NOISE: f64 = 0.05;
/// The same for damage, as a part of its share. Damage is often much rarer than [`NOISE`].
const DAMAGE_NOISE: f64 = 0.1;

/// Outcomes of the examined values, as shares from 0 to 1.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Shares {
    pub harm: f64,
    /// In the order of [`Failure::ALL`].
    pub failures: [f64; 4],
    /// Share of the runs that did not settle.
    pub unknown: f64,
    /// True if every value was examined.
    pub proven: bool,
}

impl Shares {
    pub const fn of(&self, failure: Failure) -> f64 {
        self.failures[failure as usize]
    }

    /// Returns true if all runs have settled, and none has a failure or one that hides it.
    pub(crate) fn is_free_of(&self, failure: Failure) -> bool {
        let counts = |other: &Failure| *other == failure || failure.is_hidden_by(*other);
        self.unknown == 0.0 && Failure::ALL.into_iter().filter(counts).all(|other| self.of(other) == 0.0)
    }

    /// Returns true if a failure is about as frequent as before.
    fn is_like(&self, before: &Self, failure: Failure) -> bool {
        before.of(failure) > 0.0 && self.of(failure) >= before.of(failure) * (1.0 - DAMAGE_NOISE)
    }

    /// Returns true if damage has become more frequent, or else the worst failure whose share clearly differs. A wait for
    /// the lock does not outweigh damage that is repaired.
    fn is_worse_than(&self, before: &Self, repaired: Failure) -> bool {
        let (damage, damage_before) = (self.of(Failure::Damage), before.of(Failure::Damage));
        if damage > damage_before * (1.0 + DAMAGE_NOISE) {
            return true;
        }
        let counted = &Failure::ALL[..if repaired == Failure::Damage { 2 } else { 4 }];
        let mut growth = counted.iter().map(|failure| self.of(*failure) - before.of(*failure));
        growth.find(|growth| growth.abs() > NOISE).is_some_and(|growth| growth > 0.0)
    }
}
