//! Searches the starts of one fault for the worst run of one lock.
//!
//! The first starts lie next to the holder's grant, renewals and writes, where the worst runs are. The others fill
//! the largest gaps between the [regions](kernel::observe) of earlier runs, until the budget is spent.

use document::model::{At, Scenario, Store};
use document::{Document, Dur};
use kernel::{FaultId, Region, SimTime, Span, observe};
use scenario::{Availability, Data, Judged, Trial, simulate};
use serde_json::{Value, json};

use super::{Form, LockFault, LockRow};
use crate::kit::cover::{Cover, Steps, within};
use crate::kit::new_fault::add_faults;
use crate::kit::runner::Work;
use crate::kit::timed_fault::{span, steps};
use crate::kit::trial::{change, changed};
use crate::{AddedFault, Basis, Claim, Extent, Failure, Scope, Statement, Varied, Witness};

/// Simulation steps after which the search of a cell ends, if it has made `RUNS_MIN` runs.
const COST: u64 = 600_000;
const RUNS_MIN: u64 = 48;
/// Number of consecutive starts that are examined while the lock passes to the second worker.
const HANDOVER: usize = 10;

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
    /// Number of simulations.
    pub runs: u64,
    pub(crate) form: Form,
    /// Time in which nobody works in `run`, rounded as `idle`.
    pub(crate) shown_idle: Span,
    /// True if the store rejects all writes, because the lock has no token.
    pub(crate) lacks_token: bool,
    size: Span,
    range: Steps,
}

/// Result of one run. Of two samples, the greater one is the worse one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Debug)]
struct Badness {
    /// Indices in [`Data::ALL`] and [`Availability::ALL`], and between them 1 for a risk.
    data: u64,
    risk: u64,
    availability: u64,
    is_endless: u64,
    /// Microseconds, [rounded up](rounded_up).
    idle: u64,
}

/// A run: the index of its form, its start and its end in steps, and its result.
#[derive(Clone, Copy, Default, Debug)]
struct Sample {
    form: usize,
    at: u64,
    end: u64,
    badness: Badness,
}

/// The starts of one form.
#[derive(Clone, Debug)]
struct Starts {
    scenario: Scenario,
    /// Starts to examine first, the last one before the others.
    first: Vec<u64>,
    cover: Cover,
}

/// Search for a [`Cell`], which can be interrupted after any run.
#[derive(Clone, Debug)]
pub struct CellSearch {
    row: LockRow,
    fault: LockFault,
    forms: Vec<Form>,
    /// First and last start: the time in which A holds the lock without a fault, for a failover also B.
    range: Steps,
    /// One item for each form, after the run without faults.
    starts: Vec<Starts>,
    /// Ends of a region, at one of which the idle time is longer than in any run so far.
    edges: Vec<(usize, u64)>,
    /// The worst run, and the one with the longest idle time.
    found: Option<[Sample; 2]>,
    /// Worst availability of all runs, as an index.
    availability: u64,
    needs_no_fault: bool,
    spent: Work,
    is_over: bool,
}

impl CellSearch {
    pub(super) fn new(row: &LockRow, fault: LockFault) -> Self {
        Self {
            row: row.clone(),
            fault,
            forms: fault.forms(&row.preset.lock),
            range: (0, 0),
            starts: Vec::new(),
            edges: Vec::new(),
            found: None,
            availability: 0,
            needs_no_fault: false,
            spent: Work::default(),
            is_over: row.problem.is_some(),
        }
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        let until = self.spent.runs.saturating_add(runs);
        while !self.is_over && self.spent.runs < until {
            self.is_over = if self.starts.is_empty() { self.begin() } else { self.examine_next() }.is_none();
        }
        self.is_over
    }

    /// Returns the row's document with a fault.
    fn document(&self, Sample { form, at, end, .. }: Sample) -> Option<Document> {
        let LockRow { document, fault: size, .. } = &self.row;
        let scenario = document.scenario().ok()?;
        let faults = self.forms.get(form)?.faults(&scenario.lock, *size);
        let mut changes = add_faults(document, &faults, &At::Instant(Dur(span(at))), false);
        changes.push(change("duration", span(end).max(scenario.duration.0)));
        let mut document = changed(document, &changes)?;
        document.set("title", &format!("{}: {}", self.row.title(), self.forms[form].text())).ok()?;
        Some(document)
    }

    /// Makes the run without faults, and takes the starts from it.
    fn begin(&mut self) -> Option<()> {
        let run = simulate(&self.row.document.scenario().ok()?);
        self.spent.runs += 1;
        self.needs_no_fault = run.assessment.is_unsafe;
        let holder = run.topology.process("A")?;
        let hold = run.facts.beliefs.iter().find(|hold| hold.worker == holder)?;
        let writes =
            run.facts.sent_writes.iter().filter(|write| write.worker == holder).map(|write| write.at);
        let instants = writes.chain(hold.stops.iter().map(|stop| stop.sent));
        let around = |at: SimTime| [at.as_micros().saturating_sub(1) / 1_000, at.as_micros() / 1_000 + 1];
        let mut first: Vec<u64> = instants.flat_map(around).collect();
        kernel::order::by_key(&mut first, |at| u64::MAX - at);
        let (from, until) = (around(hold.from)[1], around(hold.ended.map_or(run.end(), |(at, _)| at))[0]);
        // A holder can go on writing after the end of its lease.
        let mut last = until.max(from).max(*first.first()?);
        if self.fault == LockFault::Failover {
            // The service can also fail while it passes the lock on.
            let ends = run.facts.beliefs.iter().filter_map(|hold| Some(around(hold.ended?.0)[1]));
            last = ends.fold(last, u64::max);
            first.extend((until + 1..=last).take(HANDOVER));
            // A successor that polls misses its turn.
            let grants = run.facts.beliefs.iter().skip(1).map(|next| around(next.from)[0]);
            first.extend(grants.take(1).map(|at| at.saturating_sub(steps(super::RESTART) / 2)));
        }
        // Of equally bad runs, the first one is shown. A fault in the midst of the work is the easiest to read.
        first.extend([from, until, from + (last - from) / 4]);
        self.range = (from, last);
        let cover = Cover::new(self.range);
        let starts = |form| {
            let scenario = self.document(Sample { form, at: 1, ..Sample::default() })?.scenario().ok()?;
            Some(Starts { scenario, first: first.clone(), cover: cover.clone() })
        };
        self.starts = (0..self.forms.len()).map(starts).collect::<Option<_>>()?;
        Some(())
    }

    /// Returns the next form in turn that has a start left, that start, and the gap around it.
    fn next_start(&mut self) -> Option<(usize, u64, Steps)> {
        let count = self.starts.len();
        if self.spent.steps >= COST && self.spent.runs > RUNS_MIN {
            return None;
        }
        (0..count).map(|nth| (nth + self.spent.runs as usize - 1) % count).find_map(|form| {
            let Starts { first, cover, .. } = &mut self.starts[form];
            let aimed = std::iter::from_fn(|| first.pop()).find_map(|at| Some((form, at, cover.gap_at(at)?)));
            aimed.or_else(|| cover.next(&|_| true).map(|gap| (form, gap.0.midpoint(gap.1), gap)))
        })
    }

    fn examine_next(&mut self) -> Option<()> {
        if let Some((form, at)) = self.edges.pop() {
            self.examine(form, at);
            return Some(());
        }
        let (form, at, gap) = self.next_start()?;
        let (judged, region) = self.examine(form, at);
        let region = within(region, at, gap);
        let (first, last) = (at - region.before, at + region.after);
        self.starts[form].cover.remove((first, last));
        if region.extremes(judged.longest_idle).1.as_micros() > self.found?[1].badness.idle
            && !judged.ends_idle
        {
            self.edges = vec![(form, first), (form, last)];
        }
        Some(())
    }

    fn examine(&mut self, form: usize, at: u64) -> (Judged, Region) {
        let scenario = &self.starts[form].scenario;
        let mut trial = Trial::new(scenario);
        let (judged, region) = observe(|| {
            for fault in 0..scenario.fault.len() {
                trial.move_fault(FaultId(fault as u16), SimTime::ZERO + span(at).varied());
            }
            trial.settle()
        });
        self.spent = self.spent.plus(Work::of_run(judged.steps));
        let Judged { assessment, verdict, .. } = judged;
        let overlaps = verdict.concurrent_work > Span::ZERO || verdict.stale_accepted > 0;
        let is_unchecked = scenario.store.iter().any(Store::checks_nothing);
        let badness = Badness {
            data: assessment.data as u64,
            risk: (assessment.data == Data::Intact && overlaps && is_unchecked).into(),
            availability: assessment.availability as u64,
            is_endless: judged.ends_idle.into(),
            idle: rounded_up(judged.longest_idle.as_micros()),
        };
        let sample = Sample { form, at, end: steps(judged.end.since(SimTime::ZERO)), badness };
        let [worst, idlest] = self.found.get_or_insert([sample; 2]);
        if badness > worst.badness {
            *worst = sample;
        }
        if (badness.is_endless, badness.idle) > (idlest.badness.is_endless, idlest.badness.idle) {
            *idlest = sample;
        }
        self.availability = self.availability.max(badness.availability);
        (judged, region)
    }

    /// Returns the cell. `None` until the search is over, and if the lock has a [problem](LockRow::problem) or is
    /// not granted even without a fault.
    pub fn result(&self) -> Option<Cell> {
        let [worst, idlest] = self.found.filter(|_| self.is_over)?;
        let (idle, shown_idle) =
            (Span::from_micros(idlest.badness.idle), Span::from_micros(worst.badness.idle));
        Some(Cell {
            fault: self.fault,
            data: *Data::ALL.get(worst.badness.data as usize)?,
            is_at_risk: worst.badness.risk > 0,
            availability: *Availability::ALL.get(self.availability as usize)?,
            idle,
            is_endless: idlest.badness.is_endless > 0,
            needs_no_fault: self.needs_no_fault,
            run: self.document(worst)?,
            idle_run: if shown_idle < idle { self.document(idlest) } else { None },
            runs: self.spent.runs,
            form: self.forms[worst.form],
            shown_idle,
            lacks_token: self.row.token == super::Token::Missing,
            size: self.row.fault,
            range: self.range,
        })
    }

    /// Returns the result of a search that is over as JSON, for [`CellSearch::restore`].
    pub fn save(&self) -> Value {
        let mut numbers =
            vec![self.spent.runs, self.availability, self.needs_no_fault.into(), self.range.0, self.range.1];
        for Sample { form, at, end, badness } in self.found.into_iter().flatten() {
            let Badness { data, risk, availability, is_endless, idle } = badness;
            numbers.extend([form as u64, at, end, data, risk, availability, is_endless, idle]);
        }
        json!(numbers)
    }

    /// Ends the search with the result that a search of the same cell has saved. Returns `None` if that is invalid.
    pub fn restore(&mut self, state: &Value) -> Option<()> {
        let number = |place: usize| state.get(place)?.as_u64().filter(|number| *number < 1 << 40);
        let sample = |first: usize| {
            let [form, at, end, data, risk, availability, is_endless, idle] =
                std::array::from_fn(|nth| number(first + nth).unwrap_or_default());
            let badness = Badness { data, risk, availability, is_endless, idle };
            number(first + 7).map(|_| Sample { form: form as usize, at, end, badness })
        };
        (self.spent.runs, self.availability, self.needs_no_fault) = (number(0)?, number(1)?, number(2)? > 0);
        self.range = (number(3)?, number(4)?);
        (self.found, self.is_over) = (sample(5).zip(sample(13)).map(Into::into), true);
        Some(())
    }
}

/// Rounds microseconds up to two digits, and to whole milliseconds.
fn rounded_up(micros: u64) -> u64 {
    let unit = 10_u64.pow(micros.max(10_000).ilog10() - 1);
    micros.next_multiple_of(unit)
}

impl Cell {
    /// Returns the claims about the [document of the row](LockRow::document).
    pub fn claims(&self) -> Vec<Claim> {
        let claim = |fault, statement, basis, run: Option<&Document>| {
            let size = Extent::Time(if fault == AddedFault::Restart { super::RESTART } else { self.size });
            let sizes = (fault != AddedFault::Crash).then_some((size, size));
            let starts = Some((span(self.range.0), span(self.range.1)));
            let scope = Scope { sizes, starts, keeps_workers: true, ..Scope::of(Varied::Added(fault)) };
            let witness = run.map(|run| Witness::Document(Box::new(run.clone())));
            Claim { witness, ..Claim::new(scope, statement, basis) }
        };
        let (added, sampled) = (self.fault.added(), Basis::Sampled(self.runs));
        let shown = if self.form == Form::Restart { AddedFault::Restart } else { added };
        let example = |failure| claim(shown, Statement::Shows(failure), Basis::Example, Some(&self.run));
        let mut claims = Vec::new();
        claims.extend((self.data == Data::Damaged).then(|| example(Failure::Damage)));
        claims.extend(self.lacks_token.then(|| example(Failure::NoProgress)));
        let restart = (self.fault == LockFault::Failover).then_some(AddedFault::Restart);
        for fault in [added].into_iter().chain(restart).filter(|_| self.form != Form::Nothing) {
            if self.data == Data::Intact && !self.is_at_risk {
                claims.push(claim(fault, Statement::Never(Failure::Damage), sampled, None));
            }
            if self.bounds_idle() {
                let run = (fault == added).then(|| self.idle_run.as_ref().unwrap_or(&self.run));
                claims.push(claim(fault, Statement::IdleWithin(self.idle), sampled, run));
            }
        }
        claims
    }

    /// Returns true if the work goes on after `idle` in every run.
    pub(crate) fn bounds_idle(&self) -> bool {
        !self.is_endless && self.availability != Availability::NoProgress
    }
}
