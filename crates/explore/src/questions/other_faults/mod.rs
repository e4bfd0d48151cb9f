//! Searches for another fault that breaks a scenario whose own run does no damage.
//!
//! [`OtherFaultSearch`] runs other searches one after the other, and ends at the first violation of safety.

mod breaking_run;

use document::model::{At, Fault, FaultKind, Scenario};
use document::{Document, FaultKey, Path, Problems};
use kernel::Span;
use serde_json::{Value, json};

pub use self::breaking_run::BreakingRun;
pub(crate) use self::breaking_run::Difference;
use crate::kit::added_fault::HolderFault;
use crate::kit::catalogue::{Entry, KINDS};
use crate::kit::labels::coverage::Covered;
use crate::kit::snapshots;
use crate::kit::strip::StripSearch;
use crate::kit::vary::Vary;
use crate::kit::violation::{Sought, Violation};
use crate::questions::counterexample::{CounterexampleSearch, SearchAnswer};
use crate::questions::safety::{Safety, SafetySearch};

/// Simulation steps of the search for the shortest pause, and of that for other starts of the document's faults.
const STAGE_STEPS: u64 = 50_000_000;

/// Returns the kinds of the single faults: those of the tables, and drifts.
pub(crate) fn single_kinds() -> Vec<FaultKind> {
    [KINDS.as_slice(), &[FaultKind::ClockDrift]].concat()
}

/// The stages in their order.
#[derive(Clone, Debug)]
enum Stage {
    Start,
    /// Pauses and partitions of a worker.
    Holders(Box<SafetySearch>),
    /// The document's own run, continued until it has settled.
    LongerRun,
    /// All other single faults.
    Singles(Box<CounterexampleSearch>),
    /// Other starts of the document's faults, the next one last.
    Starts(Vec<(Fault, StripSearch)>),
    Over,
}

/// Coverage of a search for single faults that has found no violation.
#[derive(Clone, Debug, Default)]
pub(crate) struct Singles {
    pub(crate) judged: u64,
    pub(crate) unsettled: u64,
    /// Number of faults for which the budget did not suffice.
    pub(crate) untried: u64,
    /// True if a fault makes a holder apply its own write twice, which is no flaw of the lock.
    pub(crate) repeats_write: bool,
    /// `None` in a state that an earlier release has saved.
    pub(crate) covered: Option<Covered>,
}

/// Search for a [`BreakingRun`], which can be interrupted at any time.
#[derive(Clone, Debug)]
pub struct OtherFaultSearch {
    document: Document,
    pub(crate) scenario: Scenario,
    stage: Stage,
    safety: Option<Safety>,
    pub(crate) singles: Option<Singles>,
    found: Option<BreakingRun>,
    /// True if that run shows no flaw of the lock, but only a holder that repeats its own write.
    pub(crate) is_repeated_write: bool,
}

impl OtherFaultSearch {
    /// Starts a search.
    ///
    /// # Errors
    /// If the document is invalid.
    pub fn new(document: &Document) -> Result<Self, Problems> {
        let scenario = document.scenario()?;
        Ok(Self {
            document: document.clone(),
            scenario,
            stage: Stage::Start,
            safety: None,
            singles: None,
            found: None,
            is_repeated_write: false,
        })
    }

    /// Returns the results that do not depend on the document's faults, as JSON.
    pub fn save(&self) -> Value {
        let singles = self.singles.as_ref().map(|singles| {
            [singles.judged, singles.unsettled, singles.untried, u64::from(singles.repeats_write)]
        });
        let covered = self.singles.as_ref().and_then(|singles| singles.covered.as_ref());
        json!([self.safety.as_ref().map(Safety::save), singles, covered.map(Covered::json)])
    }

    /// Skips the work that a search for a document with the same [subject](SafetySearch::subject) has [saved](Self::save).
    #[must_use]
    pub fn resuming(self, saved: &Value) -> Self {
        let singles = || {
            let number = |index: usize| saved[1][index].as_u64();
            Some(Singles {
                judged: number(0)?,
                unsettled: number(1)?,
                untried: number(2)?,
                repeats_write: number(3) == Some(1),
                covered: Covered::from_json(&saved[2]),
            })
        };
        Self { safety: Safety::restore(&saved[0]), singles: singles(), ..self }
    }

    /// Runs about `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        for _ in 0..runs {
            if self.is_over() {
                break;
            }
            if let Some(next) = self.step() {
                self.stage = next;
            }
            self.is_repeated_write =
                self.found.as_ref().is_some_and(|found| only_repeats_write(&found.document));
        }
        if self.is_over() {
            snapshots::forget();
        }
        self.is_over()
    }

    pub fn is_over(&self) -> bool {
        self.found.is_some() || matches!(self.stage, Stage::Over)
    }

    pub fn found(&self) -> Option<&BreakingRun> {
        self.found.as_ref()
    }

    /// Returns the result for pauses and partitions of a worker, which is the first that the search has.
    pub fn safety(&self) -> &Safety {
        self.safety.as_ref().unwrap_or(&Safety::Unknown)
    }

    /// Returns true if the search has tried each of its faults, and has judged runs without finding a violation.
    pub fn has_found_none(&self) -> bool {
        let is_warned = matches!(self.safety(), Safety::Exposed { .. } | Safety::Damaged);
        let has_tried_all = self.singles.as_ref().is_some_and(|singles| {
            let is_complete = singles.covered.as_ref().is_none_or(|covered| covered.is_complete);
            is_complete && singles.judged > 0 && singles.unsettled == 0 && singles.untried == 0
        });
        self.is_over() && self.found.is_none() && has_tried_all && !is_warned
    }

    /// Returns the document's faults whose start can vary.
    pub(crate) fn movable_faults(&self) -> impl DoubleEndedIterator<Item = &Fault> {
        self.scenario.fault.iter().filter(|fault| fault.enabled() && matches!(fault.at(), At::Instant(_)))
    }

    /// Advances the current stage. Returns the next one if it is over.
    fn step(&mut self) -> Option<Stage> {
        match &mut self.stage {
            Stage::Start if self.safety.is_some() => Some(self.after_holders()),
            Stage::Start => {
                let search = SafetySearch::new(&self.document, STAGE_STEPS);
                Some(search.map_or(Stage::LongerRun, |search| Stage::Holders(Box::new(search))))
            }
            Stage::Holders(search) => {
                if !search.advance(1) {
                    return None;
                }
                self.safety = Some(search.result().clone());
                Some(self.after_holders())
            }
            Stage::LongerRun => {
                self.found = BreakingRun::longer(&self.document);
                Some(self.singles_stage().unwrap_or_else(|| self.starts_stage()))
            }
            Stage::Singles(search) => {
                if !search.advance(1) {
                    return None;
                }
                let SearchAnswer { result, has_flaw, repeats_write, covered, .. } = search.answer();
                if let Some(found) = result.found.filter(|_| has_flaw) {
                    self.found = BreakingRun::of_counterexample(found);
                } else {
                    let unsettled = result.unjudged.iter().map(|(_, runs)| runs).sum();
                    self.singles = Some(Singles {
                        judged: result.judged,
                        unsettled,
                        untried: result.covered.untried_faults as u64,
                        repeats_write,
                        covered: Some(covered),
                    });
                }
                Some(self.starts_stage())
            }
            Stage::Starts(left) => {
                let Some((fault, search)) = left.last_mut() else { return Some(Stage::Over) };
                match search.examine_next() {
                    Some(starts) if starts.is_unsafe() => {
                        self.found = BreakingRun::moved(&self.document, fault, &starts)
                    }
                    Some(_) => {}
                    None => _ = left.pop(),
                }
                None
            }
            Stage::Over => None,
        }
    }

    fn after_holders(&mut self) -> Stage {
        self.found = BreakingRun::of_safety(&self.document, self.safety());
        Stage::LongerRun
    }

    /// Returns `None` if the result is known, or if the document allows none of the faults.
    fn singles_stage(&self) -> Option<Stage> {
        if self.singles.is_some() {
            return None;
        }
        let is_protected = matches!(self.safety(), Safety::Protected(_));
        let is_answered = |entry: &Entry| {
            is_protected && entry.role.is_worker() && HolderFault::of(entry.fault.form).is_some()
        };
        let (kinds, is_wanted) = (single_kinds(), |entry: &Entry| !is_answered(entry));
        let search = CounterexampleSearch::for_one_fault(
            &self.document,
            (&kinds, u64::MAX),
            Sought::AnyViolation,
            &is_wanted,
        );
        Some(Stage::Singles(Box::new(search.ok()?)))
    }

    fn starts_stage(&self) -> Stage {
        let budget = STAGE_STEPS / self.movable_faults().count().max(1) as u64;
        let with_search = |fault: &Fault| {
            let vary = Vary {
                path: Path::fault(fault.id(), FaultKey::AT).into(),
                from: Span::ZERO,
                to: self.scenario.duration.0,
            };
            Some((fault.clone(), StripSearch::of_own_path(&self.document, &vary)?.with_budget(budget)))
        };
        Stage::Starts(self.movable_faults().rev().filter_map(with_search).collect())
    }
}

/// Returns true if all damage comes from a holder that sends its own write again. Takes one simulation.
fn only_repeats_write(run: &Document) -> bool {
    run.scenario()
        .is_ok_and(|scenario| Sought::AnyViolation.settle(&scenario).1 == Some(Violation::RepeatedWrite))
}
