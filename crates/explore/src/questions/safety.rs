//! Whether the data is protected against pauses and partitions of a holder.
//!
//! [`SafetySearch`] leaves out the faults of the document, and [sweeps](crate::kit::sweep) these for the shortest one
//! that does damage.

use std::sync::Arc;

use document::limits::DURATION_MAX;
use document::model::Store;
use document::{Document, Problems};
use kernel::{SimTime, Span};
use scenario::Data;
use serde_json::{Value, json};

use crate::kit::added_fault::{HarmfulFault, HolderFault};
use crate::kit::claim::{Basis, Claim, Extent, LeftOut, Scope, Statement, Varied};
use crate::kit::lab::{Lab, Shared, Task};
use crate::kit::new_fault::Form;
use crate::kit::outcome::Failure;
use crate::kit::search::{Search, Work};
use crate::kit::sweep::{Budget, Hit, Query, Sizes, Survey};
use crate::kit::timed_fault::span;
use crate::kit::violation::Sought;

/// Result of a [`SafetySearch`].
#[derive(Clone, PartialEq, Debug)]
pub enum Safety {
    /// The search has finished and found no damage, with faults up to this length.
    Protected(Span),
    /// This fault of a worker makes the run unsafe. It is the shortest one that the search found.
    Exposed { kind: HolderFault, worker: String, fault: HarmfulFault },
    /// The scenario does damage without any fault.
    Damaged,
    /// The search has not finished, a run did not settle, no two workers compete for a lock, or no work gets done.
    Unknown,
}

/// Most work of the search for a [warning](Safety::warning), and of the quick look that decides if it is needed.
const WARNING: Work = Work::steps(5_000_000);
const LOOK: Work = Work { runs: 150, ..WARNING };

impl Safety {
    /// Returns a fault that would do damage, or [`Safety::Damaged`], within the time of a report. If all stores check
    /// something, it searches only after its first runs have shown damage. So `None` does not mean protected.
    pub fn warning(document: &Document) -> Option<Self> {
        let is_unchecked = document.scenario().ok()?.store.iter().any(Store::checks_nothing);
        let mut search = SafetySearch::start(document, WARNING, !is_unchecked).ok()?;
        while !search.advance(u64::MAX) {}
        let found = search.result();
        matches!(found, Self::Exposed { .. } | Self::Damaged).then_some(found)
    }

    /// Returns the result as JSON, so that another process can [restore](Safety::restore) it.
    pub fn save(&self) -> Value {
        match self {
            Self::Protected(longest) => json!(["protected", longest.as_micros()]),
            Self::Exposed { kind, worker, fault } => {
                json!(["exposed", *kind as usize, worker, fault.at.as_micros(), fault.length.as_micros()])
            }
            Self::Damaged => json!(["damaged"]),
            Self::Unknown => json!(["unknown"]),
        }
    }

    /// Reads what [`Safety::save`] returned. Returns `None` for anything else.
    pub fn restore(saved: &Value) -> Option<Self> {
        let time = |micros: &Value| {
            micros.as_u64().filter(|micros| *micros <= DURATION_MAX.as_micros()).map(Span::from_micros)
        };
        let (name, values) = saved.as_array()?.split_first()?;
        match (name.as_str()?, values) {
            ("protected", [longest]) => time(longest).map(Self::Protected),
            ("exposed", [kind, worker, at, length]) => Some(Self::Exposed {
                kind: *HolderFault::ALL.get(usize::try_from(kind.as_u64()?).ok()?)?,
                worker: worker.as_str()?.to_owned(),
                fault: HarmfulFault { at: SimTime::ZERO + time(at)?, length: time(length)? },
            }),
            ("damaged", []) => Some(Self::Damaged),
            ("unknown", []) => Some(Self::Unknown),
            _ => None,
        }
    }
}

fn scope(kind: HolderFault) -> Scope {
    Scope { keeps_workers: true, ..Scope::of(Varied::Added(kind.added())) }
}

/// Search for the [`Safety`] of a document, which can be interrupted at any time.
#[derive(Debug)]
pub struct SafetySearch {
    task: Task,
    found: Shared<Findings>,
}

#[derive(Clone, Debug)]
struct Findings {
    safety: Safety,
    /// True if the budget has sufficed for the faults that are shorter than the one that does damage.
    is_least: bool,
}

impl SafetySearch {
    /// Returns the part of a document on which the result depends.
    pub fn subject(document: &Document) -> Document {
        crate::kit::sweep::calm(document)
    }

    /// Starts a search whose runs may take `budget` simulation steps together.
    ///
    /// # Errors
    /// If the document is invalid.
    pub fn new(document: &Document, budget: u64) -> Result<Self, Problems> {
        Self::start(document, Work::steps(budget), false)
    }

    /// With `looks_first`, the search ends if its first runs show no damage.
    fn start(document: &Document, budget: Work, looks_first: bool) -> Result<Self, Problems> {
        let document = Self::subject(document);
        document.scenario()?;
        let survey = Survey::of(&document).map(|(survey, _)| Arc::new(survey));
        let data = survey.as_ref().map_or(Data::Open, |survey| survey.judged.assessment.data);
        let safety = if data == Data::Damaged { Safety::Damaged } else { Safety::Unknown };
        let survey = survey.filter(|survey| data == Data::Intact && survey.has_rival());
        let found = Shared::new(Findings { safety, is_least: false });
        let shared = found.clone();
        let task = Task::new(budget, |lab| async move {
            let Some(survey) = &survey else { return };
            if looks_first {
                let look = query(survey, &HolderFault::ALL, Budget { most: LOOK, ..Budget::FIRST_ROUND });
                let Some(seen) = lab.sweep(survey, look).await.found.as_ref().map(exposed) else { return };
                shared.lock().safety = seen;
            }
            examine(&lab, survey, &shared).await;
        });
        Ok(Self { task, found })
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.task.advance(runs)
    }

    /// Returns the intermediate or final result.
    pub fn result(&self) -> Safety {
        self.found.get().safety
    }

    /// Returns the claims of the result, for the document with which the search was started.
    pub fn claims(&self, document: &Document) -> Vec<Claim> {
        let safe_up_to = |kind: HolderFault, most: Span| {
            let (scope, runs) = (scope(kind).up_to(Extent::Time(most)), self.task.spent().runs);
            let claim = Claim::new(scope, Statement::Never(Failure::Damage), Basis::Sampled(runs));
            Claim { left_out: vec![LeftOut::RepeatedWrites], ..claim }
        };
        match &self.result() {
            Safety::Protected(longest) => {
                [HolderFault::Pause, HolderFault::Partition].map(|kind| safe_up_to(kind, *longest)).into()
            }
            Safety::Exposed { kind, worker, fault } => {
                let claim = if self.found.lock().is_least {
                    safe_up_to(*kind, fault.length.saturating_sub(span(1)))
                } else {
                    Claim::of_size(scope(*kind), Failure::Damage, Some(fault.length))
                };
                vec![claim.shown_by(kind.as_only_fault(document, worker, *fault))]
            }
            Safety::Damaged | Safety::Unknown => Vec::new(),
        }
    }
}

fn query(survey: &Survey, kinds: &[HolderFault], budget: Budget) -> Query {
    let is_among = |kind: HolderFault| kinds.contains(&kind);
    let faults = survey
        .chosen(&|entry| entry.role.is_worker() && HolderFault::of(entry.fault.form).is_some_and(is_among));
    Query::new(faults, Sought::Damage, budget)
}

/// Searches the shortest pause that does damage, or else the shortest partition.
async fn examine(lab: &Lab, survey: &Arc<Survey>, found: &Shared<Findings>) {
    let mut is_protected = survey.gets_work_done;
    for kinds in [&[HolderFault::Pause, HolderFault::PauseBeforeSend][..], &[HolderFault::Partition]] {
        let record =
            lab.sweep(survey, Query { sizes: Sizes::Least, ..query(survey, kinds, Budget::LIMIT) }).await;
        if let Some(hit) = &record.found {
            found.set(Findings { safety: exposed(hit), is_least: record.rounds >= Budget::LIMIT.rounds });
            if let Some(plain) = as_plain_pause(lab, survey, hit).await {
                found.lock().safety = exposed(&plain);
            }
            return;
        }
        is_protected &= record.has_found_none();
    }
    if is_protected {
        found.lock().safety = Safety::Protected(survey.lengths.longest);
    }
}

/// For a pause just before a message leaves, returns a plain one of the same length that does damage. It is easier to follow.
async fn as_plain_pause(lab: &Lab, survey: &Arc<Survey>, hit: &Hit) -> Option<Hit> {
    let length = hit.fault.size().filter(|_| hit.fault.form == Form::PauseBeforeSend)?;
    let mut plain = query(survey, &[HolderFault::Pause], Budget::FIRST_ROUND);
    plain.faults = plain.faults.into_iter().map(|entry| entry.at_most(length)).collect();
    let record = lab.sweep(survey, Query { sizes: Sizes::Longest, ..plain }).await;
    record.found.clone()
}

fn exposed(hit: &Hit) -> Safety {
    Safety::Exposed {
        kind: HolderFault::of(hit.fault.form).unwrap_or(HolderFault::Pause),
        worker: hit.fault.on[0].clone(),
        fault: HarmfulFault { at: SimTime::ZERO + hit.at, length: hit.fault.size().unwrap_or_default() },
    }
}
