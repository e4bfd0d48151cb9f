//! The longest length of a fault for which no start does harm.
//!
//! ```
//! use document::Document;
//! use explore::LongestSafe;
//!
//! let document = Document::parse(scenario::story("redis").ok_or("no such story")?.text)?;
//! let pauses = LongestSafe::of(&document, "a-pause")?;
//! assert!(pauses.to_string().starts_with("Safe for pauses up to 7.55 s, whenever they start"));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

use document::limits::DURATION_MAX;
use document::model::FaultKind;
use document::{Document, FaultKey, Owner, Path, Problems, ScenarioKey, ValueChange};
use kernel::{STEP_MICROS, Span};
use scenario::{Data, Unsettled};
use serde_json::json;

use crate::kit::added_fault::{HarmfulFault, without_repeats};
use crate::kit::claim::{Basis, Claim, Extent, LeftOut, Scope, Statement, Varied};
use crate::kit::lab::{Lab, Shared, Task};
use crate::kit::least_length::{LengthSearch, Lengths, first_starts};
use crate::kit::outcome::{Failure, Outcome, violates_safety};
use crate::kit::search::{STEPS_MAX, Search, Work};
use crate::kit::strip::Interval;
use crate::kit::timed_fault::{TimedFault, span, steps, with_step};
use crate::kit::trial::{change, changed};

/// Longest length of a fault for which no start does harm.
#[derive(Clone, PartialEq, Debug)]
pub struct LongestSafe {
    /// Kind of the fault.
    pub kind: FaultKind,
    /// Lengths for which no start does harm, in ascending order. All are below `harmful`.
    pub examined: Vec<ExaminedLength>,
    /// Shortest harmful length that is known, with a start for which it does harm. `None` if no
    /// examined length does harm.
    pub harmful: Option<HarmfulFault>,
    /// Number of simulations.
    pub runs: u64,
    /// Reason for which runs with the next length did not settle, so that it is not known to be safe.
    pub unsettled: Option<Unsettled>,
    /// False if the scenario has no store. Two workers that work at once then count as harm.
    pub has_store: bool,
    /// Last start that was examined. It is after the scenario's duration if the work goes on.
    pub(crate) last_start: Span,
    /// Result for the point of a pause that the document does not have. `None` if it was not examined.
    pub other_point: Option<OtherPoint>,
}

/// Result for pauses that begin before a message leaves, if the document's pause begins before an input, or the reverse.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct OtherPoint {
    pub is_before_send: bool,
    /// True if the shortest harmful pause has this point.
    pub sets_limit: bool,
    /// True if a shorter pause may let the holder repeat its own write. The limit leaves that out.
    pub repeats_write: bool,
}

impl OtherPoint {
    fn change(self, id: &str) -> ValueChange {
        let value = if self.is_before_send { "before-send" } else { "before-input" };
        ValueChange::new(Path::fault(id, FaultKey::POINT), value)
    }
}

/// Length of a fault for which no start does harm.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ExaminedLength {
    pub length: Span,
    /// Share of starts for which this is proven, from 0 to 1. For lengths below the longest safe
    /// one, the search stops early.
    pub proven: f64,
}

impl LongestSafe {
    /// Searches until the answer is complete.
    ///
    /// # Errors
    /// See [`LongestSafeSearch::new`].
    pub fn of(document: &Document, fault: &str) -> Result<Self, Problems> {
        let mut search = LongestSafeSearch::new(document, fault)?;
        while !search.advance(u64::MAX) {}
        Ok(search.result())
    }

    /// Returns the longest safe length. `None` if there is none, or if it is not known yet.
    pub fn length(&self) -> Option<Span> {
        self.examined.last().map(|examined| examined.length)
    }

    /// Returns the claims about the fault with this id: that it is safe up to a length, and that a longer one is not.
    pub fn claims(&self, id: &str) -> Vec<Claim> {
        let varied = Varied::OwnFault { id: id.to_owned(), any_point: self.other_point.is_some() };
        let scope = Scope { starts: Some((Span::ZERO, self.last_start)), ..Scope::of(varied) };
        let repeats = self.other_point.filter(|other| other.repeats_write).map(|_| LeftOut::RepeatedWrites);
        let safe = self.length().map(|length| Claim {
            left_out: repeats.into_iter().collect(),
            ..Claim::new(
                scope.up_to(Extent::Time(length)),
                Statement::Never(Failure::Damage),
                Basis::Sampled(self.runs),
            )
        });
        let point = self.other_point.filter(|other| other.sets_limit).map(|other| other.change(id));
        let harmful = self.harmful.map(|harmful| {
            // The start can be after the document's duration.
            let changes = [
                &[change(&Path::scenario(ScenarioKey::DURATION), self.last_start)],
                point.as_slice(),
                &harmful.changes(id),
            ]
            .concat();
            Claim::new(Scope::of(Varied::Nothing), Statement::Always(Outcome::Harm), Basis::Example)
                .about(&changes)
                .shown_by(Vec::new())
        });
        safe.into_iter().chain(harmful).collect()
    }
}

/// Search for a [`LongestSafe`], which can be interrupted at any time.
#[derive(Debug)]
pub struct LongestSafeSearch {
    /// The result before any search.
    empty: LongestSafe,
    task: Task,
    found: Shared<Lengths>,
    point: Shared<Option<OtherPoint>>,
}

impl LongestSafeSearch {
    /// Starts a search for a fault of the document. Other faults stay as they are.
    ///
    /// # Errors
    /// If the document is invalid, if the fault has no length or starts after an event, or if the
    /// scenario does harm without the fault.
    pub fn new(document: &Document, fault: &str) -> Result<Self, Problems> {
        let mut fault = TimedFault::new(document, fault)?;
        let without = fault.run_without()?;
        if violates_safety(&without) {
            let path = Path::table(Owner::Fault, &fault.id);
            let problem = document.problem_at(&path, "the scenario violates safety without this fault", None);
            return Err(problem.into());
        }
        let longest = fault.length.max(fault.duration / 2);
        // The worst start can be at a write that comes after the scenario's duration.
        let last_write = without.last_write.map_or(0, |at| at.as_micros().div_ceil(1_000_000) * 1_000);
        if last_write > fault.duration {
            fault.duration = last_write.min(2 * fault.duration);
            fault.document =
                with_step(&fault.document, &Path::scenario(ScenarioKey::DURATION), fault.duration)?;
        }
        let empty = LongestSafe {
            kind: fault.kind,
            examined: Vec::new(),
            harmful: None,
            runs: 1,
            unsettled: None,
            has_store: without.assessment.data != Data::NotModelled,
            last_start: span(fault.duration),
            other_point: None,
        };
        let other = at_other_point(&fault);
        let shared: (Shared<Lengths>, Shared<Option<OtherPoint>>) = Default::default();
        let (found, point) = shared.clone();
        let task = Task::new(Work::steps(STEPS_MAX), |lab| async move {
            let first = first_starts(&lab, &fault).await;
            search(&fault, &first).run(&lab, longest, &found).await;
            if let Some(other) = other {
                other.examine(&lab, &found, &point).await;
            }
        });
        Ok(Self { empty, task, found: shared.0, point: shared.1 })
    }

    /// Ends the search when its runs have taken this number of simulation steps.
    #[must_use]
    pub fn with_budget(self, budget: u64) -> Self {
        self.task.lab.set_budget(Work::steps(budget));
        self
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.task.advance(runs)
    }

    /// Returns the intermediate or final result.
    pub fn result(&self) -> LongestSafe {
        let (Lengths { mut passing, failing, unsettled }, other_point) = (self.found.get(), self.point.get());
        kernel::order::by_key(&mut passing, |(length, _)| *length);
        let examined =
            passing.iter().map(|&(length, proven)| ExaminedLength { length: span(length), proven }).collect();
        let (harmful, runs) = (failing.map(HarmfulFault::of), 1 + self.task.spent().runs);
        LongestSafe { examined, harmful, runs, unsettled, other_point, ..self.empty.clone() }
    }

    /// Returns the result as JSON.
    pub(crate) fn save(&self) -> serde_json::Value {
        let (Lengths { passing, failing, unsettled }, point) = (self.found.get(), self.point.get());
        // The bits keep the share exact.
        let passing: Vec<_> = passing.iter().map(|(length, proven)| (*length, proven.to_bits())).collect();
        let point = point.map(|point| [point.is_before_send, point.sets_limit, point.repeats_write]);
        // A start between two steps has its further microseconds as a third number.
        let failing = failing.map(|(start, length)| [steps(start), length, start.as_micros() % STEP_MICROS]);
        json!((self.task.spent().runs, failing, passing, unsettled.map(|why| why as usize), point))
    }

    /// Ends the search with the result that [`LongestSafeSearch::save`] returned for the same search.
    /// Returns `None` if the result is invalid.
    pub(crate) fn restore(&mut self, result: &serde_json::Value) -> Option<()> {
        type Saved = (u32, Option<Vec<u64>>, Vec<(u64, u64)>, Option<usize>, Option<[bool; 3]>);
        let (runs, failing, passing, unsettled, point): Saved =
            serde_json::from_value(result.clone()).ok()?;
        let passing: Vec<_> =
            passing.into_iter().map(|(length, proven)| (length, f64::from_bits(proven))).collect();
        let most = steps(DURATION_MAX);
        let failing = match failing.as_deref() {
            None => None,
            Some(numbers @ [start, length, offset @ ..]) if numbers.iter().all(|number| *number <= most) => {
                Some((span(*start) + Span::from_micros(offset.first().copied().unwrap_or(0)), *length))
            }
            Some(_) => return None,
        };
        let fits = passing.iter().all(|(length, proven)| *length <= most && (0.0..=1.0).contains(proven));
        let unsettled = unsettled.map_or(Some(None), |why| Unsettled::ALL.get(why).copied().map(Some))?;
        let point = point.map(|[is_before_send, sets_limit, repeats_write]| OtherPoint {
            is_before_send,
            sets_limit,
            repeats_write,
        });
        fits.then(|| {
            self.found.set(Lengths { passing, failing, unsettled });
            self.point.set(point);
            self.task = Task::finished(Work { runs: runs.into(), steps: 0 });
        })
    }
}

fn search<'a>(fault: &'a TimedFault, first: &'a [Span]) -> LengthSearch<'a> {
    LengthSearch { fault, fails: Interval::violates_safety, first }
}

/// Number of simulations where no proof is sought.
const SAMPLE: Work = Work::runs(300);

/// A pause with the point that the document does not give it.
struct MovedPause {
    point: OtherPoint,
    fault: TimedFault,
    /// The same if no worker repeats a write.
    patient: TimedFault,
}

fn at_other_point(fault: &TimedFault) -> Option<MovedPause> {
    let scenario = fault.document.scenario().ok().filter(|_| fault.kind == FaultKind::Pause)?;
    let is_before_send = !fault.is_before_send();
    let point = OtherPoint { is_before_send, sets_limit: false, repeats_write: true };
    let moved =
        TimedFault { document: changed(&fault.document, &[point.change(&fault.id)])?, ..fault.clone() };
    let patient =
        TimedFault { document: changed(&moved.document, &without_repeats(&scenario))?, ..fault.clone() };
    Some(MovedPause { point, fault: moved, patient })
}

impl MovedPause {
    /// Lowers the limit if this point has a lower one. Sets `point` as soon as `found` holds for it.
    async fn examine(&self, lab: &Lab, found: &Shared<Lengths>, point: &Shared<Option<OtherPoint>>) {
        let first = &first_starts(lab, &self.patient).await;
        let (Some((longest, proven)), patient) = (found.get().longest(), search(&self.patient, first)) else {
            return;
        };
        let most = if proven < 1.0 { SAMPLE } else { Work::runs(u64::MAX) };
        let Some(strip) = patient.starts(lab, longest, most).await else { return };
        let failing = patient.failing(&strip).map(|start| (start, longest));
        if failing.is_none() && (strip.unsettled().is_some() || lab.is_spent()) {
            return;
        }
        let examined = OtherPoint { sets_limit: failing.is_some(), ..self.point };
        point.set(Some(examined));
        if failing.is_some() {
            found.lock().failing = failing;
            patient.run(lab, longest, found).await;
        } else {
            found.lock().passing.iter_mut().for_each(|(_, proven)| *proven = proven.min(strip.proven()));
        }
        if let Some((longest, _)) = found.get().longest() {
            let strip = search(&self.fault, first).starts(lab, longest, SAMPLE).await;
            let repeats_write = strip.is_none_or(|strip| patient.failing(&strip).is_some());
            point.set(Some(OtherPoint { repeats_write, ..examined }));
        }
    }
}
