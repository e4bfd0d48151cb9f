//! The longest length of a fault for which no start does harm.
//!
//! [`LongestSafeSearch`] looks for a harmful start, shortens the fault until it does no harm, and
//! examines the next shorter length with a strip over all starts. It repeats this until a strip has
//! no harm. Harm need not grow with the length of a fault, so it also examines all starts with the
//! document's own length, all lengths at some starts that cause a stale write, and a few runs with other
//! lengths. If each start has a slightly different limit, the answer can be a little below the
//! lowest one.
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

use std::fmt;

use document::limits::DURATION_MAX;
use document::model::FaultKind;
use document::text::{instant, length as text_of};
use document::{Document, Problems};
use kernel::{SimTime, Span};
use scenario::{Data, Trial, Unsettled};
use serde_json::json;

use crate::kit::shortest::ShortestHarm;
use crate::kit::snapshots;
use crate::kit::timed_fault::{TimedFault, span};
use crate::kit::trial::change;
use crate::kit::trial::{is_unsafe, sample, with_step};
use crate::{Basis, Claim, Extent, Failure, Outcome, STEPS_MAX, Scope, Statement, StripSearch, Varied, Vary};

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
    pub last_start: Span,
}

/// Length of a fault for which no start does harm.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ExaminedLength {
    pub length: Span,
    /// Share of starts for which this is proven, from 0 to 1. For lengths below the longest safe
    /// one, the search stops early.
    pub proven: f64,
}

/// Start and length of a fault that does harm.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct HarmfulFault {
    pub at: SimTime,
    pub length: Span,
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
        let scope = Scope {
            starts: Some((Span::ZERO, self.last_start)),
            ..Scope::of(Varied::OwnFault { id: id.to_owned(), any_point: true })
        };
        let safe = self.length().map(|length| {
            Claim::new(
                scope.up_to(Extent::Time(length)),
                Statement::Never(Failure::Damage),
                Basis::Sampled(self.runs),
            )
        });
        let harmful = self.harmful.map(|HarmfulFault { at, length }| {
            let keys = [("at", at.since(SimTime::ZERO)), ("for", length)];
            Claim::example(
                Failure::Damage,
                keys.map(|(key, time)| change(&format!("fault.{id}.{key}"), time)).into(),
            )
        });
        safe.into_iter().chain(harmful).collect()
    }
}

/// Answers in a sentence.
impl fmt::Display for LongestSafe {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let faults = self.kind.text().plural;
        match (self.examined.last(), self.harmful, self.unsettled) {
            (Some(safe), harmful, _) => {
                let claim = if self.has_store { "Safe for" } else { "No two workers work at once with" };
                let starts = if safe.proven < 1.0 { "at sampled start times" } else { "whenever they start" };
                write!(
                    f,
                    "{claim} {faults} up to {}, {starts} in the first {}. ",
                    text_of(safe.length),
                    text_of(self.last_start)
                )?;
                f.write_str("Shorter ones were sampled. ")?;
                f.write_str(match harmful {
                    Some(_) => "The limit depends on when the other workers start and poll.",
                    None => "Longer ones were not examined.",
                })
            }
            (None, Some(HarmfulFault { at, length }), _) => {
                let harm = if self.has_store { "violates safety" } else { "lets two workers work at once" };
                write!(f, "Not safe for {faults} of {}: one at {} {harm}.", text_of(length), instant(at))
            }
            (None, None, Some(why)) => {
                write!(f, "No length of {faults} is known to be safe: {}.", why.text())
            }
            (None, None, None) => write!(f, "No length of {faults} was examined completely."),
        }
    }
}

/// Search for a [`LongestSafe`], which can be interrupted at any time.
#[derive(Clone, Debug)]
pub struct LongestSafeSearch {
    fault: TimedFault,
    stage: Stage,
    /// Examined lengths without harm, in steps, with the proven share of starts.
    harmless: Vec<(u64, f64)>,
    /// Starts at which the longest safe length causes a stale write, and whose shorter lengths are unknown.
    stale_starts: Vec<u64>,
    /// Start and length of the shortest harmful fault so far, in steps.
    harmful: Option<(u64, u64)>,
    /// Number of examined lengths with harm.
    harmful_lengths: u32,
    runs: u64,
    unsettled: Option<Unsettled>,
    has_store: bool,
    /// First length to examine, in steps.
    longest: u64,
    /// Simulation steps of all runs so far, and their maximum.
    cost: u64,
    budget: u64,
}

#[derive(Clone, Debug)]
enum Stage {
    /// Examines all starts with one length.
    Starts {
        length: u64,
        search: Box<StripSearch>,
        /// Number of further runs. A length below another one without harm gets few.
        runs_left: u64,
    },
    /// Examines the lengths below the longest safe one, at one start.
    Sweep {
        start: u64,
        search: Box<StripSearch>,
    },
    /// Looks for the shortest harmful length at one start.
    Lengths {
        start: u64,
        search: ShortestHarm,
    },
    /// Tries the next start, or the previous one, with a fault that is shorter by one step: the
    /// shortest harmful length often changes with the start.
    Neighbor {
        later: bool,
    },
    Over,
}

impl LongestSafeSearch {
    /// Number of lengths with harm after which the next one is shorter by more than one step.
    const SMALL_DECREASES: u32 = 30;
    /// Number of lengths to examine besides the longest safe one.
    const SHORTER_LENGTHS: u64 = 5;
    /// Number of simulations for each of them.
    const SHORTER_RUNS: u64 = 60;
    /// Number of starts at which the length varies, and of simulations for each.
    const SWEEPS: usize = 4;
    const SWEEP_RUNS: u64 = 60;

    /// Starts a search for a fault of the document. Other faults stay as they are.
    ///
    /// # Errors
    /// If the document is invalid, if the fault has no length or starts after an event, or if the
    /// scenario does harm without the fault.
    pub fn new(document: &Document, fault: &str) -> Result<Self, Problems> {
        let mut fault = TimedFault::new(document, fault)?;
        let without = Trial::new(&fault.without()?.scenario()?).settle();
        if is_unsafe(Outcome::of_settled(&without), Some(without.assessment)) {
            let path = format!("fault.{}", fault.id);
            let problem = document.problem_at(&path, "the scenario violates safety without this fault", None);
            return Err(problem.into());
        }
        let longest = fault.length.max(fault.duration / 2);
        // The worst start can be at a write that comes after the scenario's duration.
        let last_write = without.last_write.map_or(0, |at| at.as_micros().div_ceil(1_000_000) * 1_000);
        if last_write > fault.duration {
            fault.duration = last_write.min(2 * fault.duration);
            fault.document = with_step(&fault.document, "duration", fault.duration)?;
        }
        let mut search = Self {
            fault,
            longest,
            stage: Stage::Over,
            harmless: Vec::new(),
            stale_starts: Vec::new(),
            harmful: None,
            harmful_lengths: 0,
            runs: 1,
            unsettled: None,
            has_store: without.assessment.data != Data::NotModelled,
            cost: without.steps,
            budget: STEPS_MAX,
        };
        search.examine_next_length();
        Ok(search)
    }

    /// Ends the search when its runs have taken this number of simulation steps.
    #[must_use]
    pub fn with_budget(self, budget: u64) -> Self {
        Self { budget, ..self }
    }

    /// Continues below a start and a length, in steps, that are known to do harm.
    pub(crate) fn below(mut self, start: u64, length: u64) -> Self {
        self.shorten(start, length);
        self
    }

    /// Returns the number of simulation steps of all runs so far.
    pub const fn cost(&self) -> u64 {
        self.cost
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        for _ in 0..runs {
            if matches!(self.stage, Stage::Over) {
                break;
            }
            self.examine();
            self.runs += 1;
            if self.cost >= self.budget {
                self.stage = Stage::Over;
            }
        }
        let is_over = matches!(self.stage, Stage::Over);
        if is_over {
            snapshots::forget();
        }
        is_over
    }

    /// Returns the intermediate or final result.
    pub fn result(&self) -> LongestSafe {
        let limit = self.harmful.map_or(u64::MAX, |(_, length)| length);
        let mut harmless: Vec<_> = self.harmless.iter().filter(|(length, _)| *length < limit).collect();
        kernel::order::by_key(&mut harmless, |(length, _)| *length);
        let examined = |&(length, proven)| ExaminedLength { length: span(length), proven };
        let harmful =
            |(start, length)| HarmfulFault { at: SimTime::ZERO + span(start), length: span(length) };
        LongestSafe {
            kind: self.fault.kind,
            examined: harmless.into_iter().map(examined).collect(),
            harmful: self.harmful.map(harmful),
            runs: self.runs,
            unsettled: self.unsettled,
            has_store: self.has_store,
            last_start: span(self.fault.duration),
        }
    }

    /// Returns the result as JSON.
    pub(crate) fn save(&self) -> serde_json::Value {
        // The bits keep the share exact.
        let harmless = self.harmless.iter().map(|(length, proven)| (*length, proven.to_bits()));
        json!((self.runs, self.harmful, harmless.collect::<Vec<_>>(), self.unsettled.map(|why| why as usize)))
    }

    /// Ends the search with the result that [`LongestSafeSearch::save`] returned for the same search.
    /// Returns `None` if the result is invalid.
    pub(crate) fn restore(&mut self, result: &serde_json::Value) -> Option<()> {
        type Result = (u64, Option<(u64, u64)>, Vec<(u64, u64)>, Option<usize>);
        let (runs, harmful, harmless, unsettled): Result = serde_json::from_value(result.clone()).ok()?;
        let harmless = harmless.into_iter().map(|(length, proven)| (length, f64::from_bits(proven)));
        let is_time = |steps: u64| steps <= DURATION_MAX.as_micros() / kernel::STEP_MICROS;
        if u32::try_from(runs).is_err()
            || harmful.is_some_and(|(start, length)| !is_time(start) || !is_time(length))
            || harmless.clone().any(|(length, proven)| !is_time(length) || !(0.0..=1.0).contains(&proven))
        {
            return None;
        }
        if let Some(why) = unsettled {
            self.unsettled = Some(*Unsettled::ALL.get(why)?);
        }
        *self = Self { stage: Stage::Over, harmless: harmless.collect(), harmful, runs, ..self.clone() };
        Some(())
    }

    /// Runs one simulation.
    fn examine(&mut self) {
        match &mut self.stage {
            Stage::Starts { length, search, runs_left } => {
                *runs_left -= 1;
                let cost = search.cost();
                let over = search.advance(1) || *runs_left == 0;
                self.cost += search.cost() - cost;
                if let Some((_, last)) = search.harm() {
                    let length = *length;
                    self.shorten(last, length);
                } else if over {
                    let strip = search.strip();
                    self.unsettled = strip.unsettled();
                    if self.unsettled.is_some() {
                        // A length that is unknown makes a claim about longer ones false.
                        self.harmless.retain(|(known, _)| known < length);
                        self.stage = Stage::Over;
                    } else {
                        let length = *length;
                        if length == self.longest_candidate() {
                            self.stale_starts = strip.with_stale_writes(Self::SWEEPS);
                        }
                        self.harmless.push((length, strip.proven()));
                        self.examine_next_length();
                    }
                }
            }
            Stage::Sweep { start, search } => {
                let (start, cost) = (*start, search.cost());
                let is_over = search.advance(1) || search.runs() >= Self::SWEEP_RUNS;
                self.cost += search.cost() - cost;
                match search.harm() {
                    Some((length, _)) => self.shorten(start, length),
                    None if is_over => self.examine_next_length(),
                    None => {}
                }
            }
            Stage::Lengths { start, search } => {
                let is_over = search.examine();
                self.cost += std::mem::take(&mut search.cost);
                self.harmful = Some((*start, search.harmful));
                if is_over {
                    self.stage = Stage::Neighbor { later: true };
                }
            }
            Stage::Neighbor { later } => {
                let later = *later;
                match self.neighbor(later) {
                    Some((start, length)) => self.shorten(start, length),
                    None if later => self.stage = Stage::Neighbor { later: false },
                    None => self.examine_next_length(),
                }
            }
            Stage::Over => {}
        }
    }

    /// Looks for the shortest length that does harm at `start`, where `length` does.
    fn shorten(&mut self, start: u64, length: u64) {
        self.harmful_lengths += 1;
        self.harmful = Some((start, length));
        // These lengths were only sampled, or are no longer below the shortest harmful one.
        self.harmless.clear();
        self.stale_starts.clear();
        let document = self.fault.with_start(start);
        let search = document.map(|document| ShortestHarm::new(document, self.fault.span(), length));
        // The start comes from a simulation, so the document is valid with it.
        self.stage = search.map_or(Stage::Over, |search| Stage::Lengths { start, search });
    }

    /// Returns a start next to that of the shortest harmful fault, and a shorter length, if they do
    /// harm. Of all starts with the same decisions, returns the farthest.
    fn neighbor(&mut self, later: bool) -> Option<(u64, u64)> {
        let (start, length) = self.harmful.filter(|_| self.harmful_lengths <= Self::SMALL_DECREASES)?;
        let shorter = length.checked_sub(1).filter(|length| *length > 0)?;
        let next = if later { start + 1 } else { start.checked_sub(1)? };
        let limits = if later { (next, self.fault.duration) } else { (0, next) };
        let document = self.fault.with_length(shorter).ok().filter(|_| next <= self.fault.duration)?;
        let sample = sample(&document, &self.fault.at(), next, limits);
        let farthest = if later { sample.steps.1 } else { sample.steps.0 };
        self.cost += sample.cost;
        sample.is_unsafe().then_some((farthest, shorter))
    }

    /// Returns how much shorter than the shortest harmful length the next one is: one step at first,
    /// and more if many starts do harm, each with a slightly shorter fault.
    fn decrease(&self, harmful: u64) -> u64 {
        let doublings = self.harmful_lengths.saturating_sub(Self::SMALL_DECREASES).min(32);
        (1 << doublings).min(harmful.div_ceil(2))
    }

    /// Returns the longest length that can be safe.
    fn longest_candidate(&self) -> u64 {
        self.harmful.map_or(self.longest, |(_, harmful)| harmful - self.decrease(harmful))
    }

    fn examine_next_length(&mut self) {
        self.stage = self.next_stage().unwrap_or(Stage::Over);
    }

    /// Returns the examination of the longest length that can be safe and of the document's own one, then
    /// the sweeps, and then the examination of shorter lengths.
    fn next_stage(&mut self) -> Result<Stage, Problems> {
        let is_new = |length: &u64| *length > 0 && !self.harmless.iter().any(|(known, _)| known == length);
        let longest = self.longest_candidate();
        let own = self.fault.length.min(longest);
        // A search that ends early must not call the document's own fault safe without a look at it.
        let complete = if self.harmful.is_none() { [own, longest] } else { [longest, own] };
        let parts = (1..=Self::SHORTER_LENGTHS).rev();
        let mut shorter = parts.map(|part| longest * part / (Self::SHORTER_LENGTHS + 1));
        let (length, runs_left) = if let Some(length) = complete.into_iter().find(is_new) {
            (length, u64::MAX)
        } else if let Some(start) = self.stale_starts.pop() {
            let lengths = Vary { path: self.fault.span(), from: span(1), to: span(longest) };
            let search =
                Box::new(StripSearch::new(&self.fault.with_start(start)?, &lengths)?.seeking_rejections());
            return Ok(Stage::Sweep { start, search });
        } else if let Some(length) = shorter.find(is_new) {
            (length, Self::SHORTER_RUNS)
        } else {
            return Ok(Stage::Over);
        };
        let search = Box::new(StripSearch::new(&self.fault.with_length(length)?, &self.fault.starts())?);
        Ok(Stage::Starts { length, search, runs_left })
    }
}
