//! Whether the data is protected against pauses and partitions of a holder.
//!
//! [`SafetySearch`] leaves out the faults of the document, runs the [probes](crate::kit::probe), and shortens the
//! fault that does damage.

use std::sync::Arc;

use document::limits::DURATION_MAX;
use document::model::Store;
use document::{Document, Problems};
use kernel::{SimTime, Span};
use scenario::{Data, Trial};
use serde_json::{Value, json};

use crate::kit::added_fault::{HarmfulFault, HolderFault};
use crate::kit::claim::{Basis, Claim, Extent, LeftOut, Scope, Statement, Varied};
use crate::kit::least_length::{Lengths, Placed};
use crate::kit::outcome::{Failure, gets_work_done};
use crate::kit::probe::{Depth, Probe, first_damage};
use crate::kit::runner::{Runner, Step, Task, Work};
use crate::kit::search::Search;
use crate::kit::survey::Survey;
use crate::kit::timed_fault::{span, steps};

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
    /// something, it searches only after a few aimed runs have shown damage. So `None` does not mean protected.
    pub fn warning(document: &Document) -> Option<Self> {
        let is_unchecked = document.scenario().ok()?.store.iter().any(Store::checks_nothing);
        let search = |looks_first| {
            let mut search = SafetySearch::start(document, WARNING, looks_first).ok()?;
            while !search.advance(u64::MAX) {}
            Some(search.result().clone())
        };
        let mut found = search(!is_unchecked)?;
        if is_unchecked && found == Self::Unknown {
            // With long runs, the first probe has spent the whole budget.
            found = search(true)?;
        }
        matches!(found, Self::Exposed { .. } | Self::Damaged).then_some(found)
    }

    /// Returns the claims about the document that was examined. A fault that does damage is an example, unless it
    /// `is_least`: shorter ones were sampled, too.
    pub(crate) fn claims(&self, document: &Document, is_least: bool) -> Vec<Claim> {
        match self {
            Self::Protected(longest) => {
                [HolderFault::Pause, HolderFault::Partition].map(|kind| safe_up_to(kind, *longest)).into()
            }
            Self::Exposed { kind, worker, fault } => {
                let claim = if is_least {
                    safe_up_to(*kind, fault.length.saturating_sub(span(1)))
                } else {
                    Claim::of_size(scope(*kind), Failure::Damage, Some(fault.length))
                };
                let witness = match self.example(document) {
                    Some(example) if example.needs_patient_workers => example.changes,
                    Some(_) | None => kind.as_only_fault(document, worker, *fault),
                };
                vec![claim.shown_by(witness)]
            }
            Self::Damaged | Self::Unknown => Vec::new(),
        }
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

pub(crate) fn safe_up_to(kind: HolderFault, most: Span) -> Claim {
    let scope = scope(kind).up_to(Extent::Time(most));
    let claim = Claim::new(scope, Statement::Never(Failure::Damage), Basis::Sampled(Depth::FULL.starts));
    Claim { left_out: vec![LeftOut::RepeatedWrites], ..claim }
}

/// Search for the [`Safety`] of a document, which can be interrupted at any time.
#[derive(Clone, Debug)]
pub struct SafetySearch(Task<(Safety, bool)>);

impl SafetySearch {
    /// Returns the part of a document on which the result depends.
    pub fn subject(document: &Document) -> Document {
        crate::kit::survey::calm(document)
    }

    /// Starts a search whose runs may take `budget` simulation steps together.
    ///
    /// # Errors
    /// If the document is invalid.
    pub fn new(document: &Document, budget: u64) -> Result<Self, Problems> {
        Self::start(document, Work::steps(budget), false)
    }

    /// With `looks_first`, the search ends if a few aimed runs show no damage.
    fn start(document: &Document, budget: Work, looks_first: bool) -> Result<Self, Problems> {
        let document = Self::subject(document);
        let scenario = document.scenario()?;
        let (calm, facts) = Trial::new(&scenario).settle_with_facts();
        let (first, probes) = match calm.assessment.data {
            Data::Damaged => (Safety::Damaged, Vec::new()),
            Data::Intact => (Safety::Unknown, probes_of(&document)),
            Data::Open | Data::NotModelled => (Safety::Unknown, Vec::new()),
        };
        let works = gets_work_done(&scenario, &calm, &facts);
        // Long runs leave budget for few probes, and no check stops a pause before a send.
        let (mut aimed, others): (Vec<Probe>, Vec<Probe>) =
            probes.iter().cloned().partition(|probe| probe.kind() == HolderFault::PauseBeforeSend);
        aimed.extend(others);
        let body = move |runner: &mut Runner, (found, is_least): &mut (Safety, bool)| {
            let mut seen = None;
            if looks_first {
                seen = runner.within(LOOK, |runner| first_damage(runner, &aimed, Depth::QUICK))?;
                if seen.is_none() {
                    return Ok(());
                }
            }
            *is_least = examine(runner, &probes, found)?;
            if let (Some((probe, failing)), Safety::Unknown) = (seen, &found) {
                *found = exposed(probe, failing);
            }
            if !works && matches!(found, Safety::Protected(_)) {
                *found = Safety::Unknown;
            }
            Ok(())
        };
        Ok(Self(Task::new(budget, (first, false), Arc::new(body))))
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.0.advance(runs)
    }

    /// Returns the intermediate or final result.
    pub fn result(&self) -> &Safety {
        &self.0.found.0
    }

    /// Returns the claims of the result, for the document with which the search was started.
    pub fn claims(&self, document: &Document) -> Vec<Claim> {
        self.result().claims(document, self.0.found.1)
    }
}

fn probes_of(document: &Document) -> Vec<Probe> {
    Survey::of(document, None).map_or_else(Vec::new, |(survey, _)| survey.probes(&HolderFault::ALL))
}

/// Searches the shortest fault that does damage, of the first kind that does. Returns true if the budget sufficed to sample
/// a shorter one than that.
pub(crate) fn examine(runner: &mut Runner, probes: &[Probe], found: &mut Safety) -> Step<bool> {
    let (mut all_settled, mut is_least) = (true, false);
    for probe in probes {
        let (length, depth) = match found {
            Safety::Exposed { kind: known, .. } if known.added() != probe.kind().added() => break,
            // A fault that is shorter by less is no news.
            Safety::Exposed { fault, .. } => ((steps(fault.length) * 9 / 10).max(1), Depth::SHORTER),
            _ => (probe.fault.length, Depth::FULL),
        };
        // A probe without budget could have a shorter fault.
        let Some(probed) = probe.run(runner, length, depth)? else { return Ok(false) };
        all_settled &= probed.all_settled;
        if let Some(failing) = probed.failing {
            is_least = shorten(runner, probe, failing, found)?;
        }
    }
    if *found != Safety::Unknown {
        return Ok(is_least);
    }
    // Other searches make only these runs, so no result may contradict them.
    if let Some((probe, failing)) = first_damage(runner, probes, Depth::QUICK)? {
        return shorten(runner, probe, failing, found);
    }
    if let Some(probe) = probes.first()
        && all_settled
        && !runner.is_spent()
    {
        *found = Safety::Protected(span(probe.fault.length));
    }
    Ok(false)
}

pub(crate) fn exposed(probe: &Probe, failing: Placed) -> Safety {
    Safety::Exposed {
        kind: probe.kind(),
        worker: probe.worker().to_owned(),
        fault: HarmfulFault::of(failing),
    }
}

/// Sets `found` to the shortest fault like a failing one. Returns true if a shorter one was sampled.
fn shorten(runner: &mut Runner, probe: &Probe, failing: Placed, found: &mut Safety) -> Step<bool> {
    let mut lengths = Lengths { failing: Some(failing), ..Lengths::default() };
    let shortened = probe.search().run(runner, failing.1, &mut lengths);
    *found = exposed(probe, lengths.failing.unwrap_or(failing));
    shortened?;
    Ok(lengths.longest().is_some())
}
