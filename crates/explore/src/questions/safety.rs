//! Whether the data is protected against pauses and partitions of a holder.
//!
//! [`SafetySearch`] leaves out the faults of the document. It pauses each holder, and cuts it off from
//! the lock service, for longer than any takeover takes. It tries the starts around the holder's
//! actions first. Where the fault causes a stale write, it also tries the shorter lengths, because some
//! stores fail only if that write arrives during the takeover.

use std::collections::VecDeque;

use document::limits::{DURATION_MAX, HORIZON_MAX};
use document::model::FaultKind;
use document::text::{instant, length, rounded_length};
use document::{Document, Dur, Problems};
use kernel::{ProcessId, STEP_MICROS, SimTime, Span};
use scenario::{Data, Run, Trial, simulate};
use serde_json::{Value, json};

use crate::kit::snapshots;
use crate::kit::timed_fault::span;
use crate::kit::trial::with_step;
use crate::{
    AddedFault, Basis, Claim, Extent, Failure, HarmfulFault, Interval, LeftOut, LongestSafeSearch, Scope,
    Statement, StripSearch, Varied, Vary,
};

/// Fault that a [`SafetySearch`] tries.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum HolderFault {
    Pause,
    /// A pause between the last check of the lease and the write.
    PauseBeforeSend,
    /// A partition between the worker and the lock service.
    Partition,
}

impl HolderFault {
    const ALL: [Self; 3] = [Self::Pause, Self::PauseBeforeSend, Self::Partition];

    /// Returns the kind of the fault in a document, and a further key with its value.
    pub(crate) const fn keys(self) -> (FaultKind, &'static str, &'static str) {
        match self {
            Self::Pause => (FaultKind::Pause, "point", "before-input"),
            Self::PauseBeforeSend => (FaultKind::Pause, "point", "before-send"),
            Self::Partition => (FaultKind::Partition, "to", "lock"),
        }
    }
}

/// Result of a [`SafetySearch`].
#[derive(Clone, PartialEq, Debug)]
pub enum Safety {
    /// The search has finished and found no damage, with faults up to this length.
    Protected(Span),
    /// This fault of a worker does damage. It is the shortest one that the search found.
    Exposed { kind: HolderFault, worker: String, fault: HarmfulFault },
    /// The scenario does damage without any fault.
    Damaged,
    /// The search has not finished, a run did not settle, or no two workers compete for a lock.
    Unknown,
}

impl Safety {
    /// Returns the claims for pauses and partitions: none of the sampled ones up to a length does damage.
    pub fn claims(&self) -> Vec<Claim> {
        let (faults, most) = match self {
            Self::Protected(longest) => (vec![AddedFault::Pause, AddedFault::Partition], *longest),
            Self::Exposed { kind, fault, .. } => {
                let added =
                    if *kind == HolderFault::Partition { AddedFault::Partition } else { AddedFault::Pause };
                (vec![added], fault.length.saturating_sub(span(1)))
            }
            Self::Damaged | Self::Unknown => return Vec::new(),
        };
        let claim = |fault| {
            let scope = Scope::of(Varied::Added(fault)).up_to(Extent::Time(most));
            let claim =
                Claim::new(scope, Statement::Never(Failure::Damage), Basis::Sampled(SafetySearch::RUNS));
            Claim { left_out: vec![LeftOut::RepeatedWrites], ..claim }
        };
        faults.into_iter().map(claim).collect()
    }

    /// Returns the result in a sentence; nothing if it is unknown.
    pub fn text(&self) -> String {
        match self {
            Self::Protected(longest) => format!(
                "No stale write did damage in sampled pauses and partitions of a worker, up to {}. Other faults were not tried.",
                rounded_length(*longest)
            ),
            Self::Exposed { kind, worker, fault } => {
                let (length, at) = (length(fault.length), instant(fault.at));
                let fault = match kind {
                    HolderFault::Pause => format!("A pause of {length}"),
                    HolderFault::PauseBeforeSend => {
                        format!("A pause of {length} just before a message leaves")
                    }
                    HolderFault::Partition => format!("A partition of {length} from the lock service"),
                };
                format!("{fault} would do damage ({worker}, at {at}).")
            }
            Self::Damaged => "Without its faults, the scenario does damage.".to_owned(),
            Self::Unknown => String::new(),
        }
    }

    /// Returns the result in a few words, for the line below a verdict.
    pub fn summary(&self) -> String {
        match self {
            Self::Protected(longest) => {
                format!(
                    "No damage by stale writes in sampled worker pauses and partitions up to {}.",
                    rounded_length(*longest)
                )
            }
            _ => self.text(),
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

/// One fault of a holder, of which the start or the length varies.
#[derive(Clone, Debug)]
struct Probe {
    document: Document,
    id: String,
    kind: HolderFault,
    worker: String,
    /// Start in steps, if the length varies.
    start: Option<u64>,
    /// Values to try first, in steps.
    first: Vec<u64>,
    search: StripSearch,
}

/// Search for the [`Safety`] of a document, which can be interrupted at any time.
#[derive(Clone, Debug)]
pub struct SafetySearch {
    probes: VecDeque<Probe>,
    /// Length of the faults whose start varies.
    longest: Span,
    /// Search for a shorter fault, once one does damage.
    shorter: Option<LongestSafeSearch>,
    result: Safety,
    all_settled: bool,
    /// Simulation steps of all runs so far, and their maximum.
    cost: u64,
    budget: u64,
}

impl SafetySearch {
    /// Number of simulations of each probe.
    const RUNS: u64 = 120;
    /// Number of starts of each fault at which its length varies.
    const STARTS: usize = 2;

    /// Returns the part of a document on which the result depends.
    pub fn subject(document: &Document) -> Document {
        let mut subject = document.clone();
        for key in ["fault", "expect", "step", "variant", "recording"] {
            // The document need not have the key.
            let _ = subject.remove(key);
        }
        subject
    }

    /// Starts a search whose runs may take `budget` simulation steps together.
    ///
    /// # Errors
    /// If the document is invalid.
    pub fn new(document: &Document, budget: u64) -> Result<Self, Problems> {
        let document = Self::subject(document);
        let run = simulate(&document.scenario()?);
        let scenario = &run.scenario;
        // Consul expires a session after twice its TTL, and the successor needs time to write.
        let longest = (scenario.longest_lease() + scenario.lock.delay().0).times(3).max(scenario.duration.0);
        let longest = longest.min(HORIZON_MAX.scaled(1, 2));
        let (probes, shorter, result) = (VecDeque::new(), None, Safety::Unknown);
        let mut search = Self { probes, longest, shorter, result, all_settled: true, cost: 0, budget };
        match Trial::new(scenario).settle().assessment.data {
            Data::Damaged => search.result = Safety::Damaged,
            Data::Intact if scenario.worker.len() > 1 => search.add_probes(&document, &run)?,
            Data::Intact | Data::Open | Data::NotModelled => {}
        }
        Ok(search)
    }

    fn add_probes(&mut self, document: &Document, run: &Run) -> Result<(), Problems> {
        let has_servers = !run.scenario.lock.nodes().is_empty();
        for kind in HolderFault::ALL.into_iter().filter(|kind| has_servers || *kind != HolderFault::Partition)
        {
            let (fault, key, value) = kind.keys();
            for member in run.topology.group(scenario::Group::Workers) {
                let first = starts_near_actions(run, member.process);
                let Some(last) = first.first().copied() else { continue };
                let mut document = document.clone();
                let id = document.add_fault(fault, &member.name, Dur(Span::ZERO), Dur(self.longest))?;
                document.set(&format!("fault.{id}.{key}"), value)?;
                if kind == HolderFault::PauseBeforeSend {
                    // The worker would repeat its own write when it resumes, which no lock prevents.
                    let timeout = Dur(self.longest.times(2)).to_string();
                    document.set(&format!("worker.{}.store_timeout", member.name), &timeout)?;
                }
                let vary = Vary {
                    path: format!("fault.{id}.at"),
                    from: Span::ZERO,
                    to: span(last).min(run.scenario.duration.0),
                };
                let search = StripSearch::new(&document, &vary)?;
                self.probes.push_back(Probe {
                    document,
                    id,
                    kind,
                    worker: member.name.to_string(),
                    start: None,
                    first,
                    search,
                });
            }
        }
        Ok(())
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        for _ in 0..runs {
            if let Some(shorter) = self.shorter.take() {
                self.shorten(shorter);
            } else if let Some(probe) = self.probes.pop_front().filter(|_| self.cost < self.budget) {
                self.examine(probe);
            } else {
                snapshots::forget();
                return true;
            }
        }
        false
    }

    /// Returns the intermediate or final result.
    pub fn result(&self) -> &Safety {
        &self.result
    }

    /// Returns the number of simulation steps of all runs so far.
    pub(crate) const fn cost(&self) -> u64 {
        self.cost
    }

    fn examine(&mut self, mut probe: Probe) {
        let cost = probe.search.cost();
        let first = std::iter::from_fn(|| probe.first.pop()).find_map(|step| probe.search.examine_at(step));
        let interval = first.or_else(|| probe.search.examine_next());
        self.cost += probe.search.cost() - cost;
        match interval.map(|interval| (interval, interval.assessment.map(|assessment| assessment.data))) {
            Some((interval, Some(Data::Damaged))) => return self.expose(probe, &interval),
            Some((_, data)) => self.all_settled &= data == Some(Data::Intact),
            None => {}
        }
        if interval.is_some() && probe.search.runs() < Self::RUNS {
            return self.probes.push_front(probe);
        }
        if probe.start.is_none() {
            let starts = probe.search.strip().with_stale_writes(Self::STARTS).into_iter();
            self.probes.extend(starts.filter_map(|start| probe.of_lengths(start, self.longest).ok()));
        }
        if self.probes.is_empty() && self.all_settled {
            self.result = Safety::Protected(self.longest);
        }
    }

    fn expose(&mut self, probe: Probe, interval: &Interval) {
        let (start, length) = match probe.start {
            Some(start) => (start, interval.steps.0),
            None => (interval.steps.1, self.longest.as_micros() / STEP_MICROS),
        };
        let shorter = LongestSafeSearch::new(&probe.document, &probe.id).ok();
        let left = self.budget.saturating_sub(self.cost);
        self.shorter = shorter.map(|search| search.with_budget(left).below(start, length));
        let fault = HarmfulFault { at: SimTime::ZERO + span(start), length: span(length) };
        self.result = Safety::Exposed { kind: probe.kind, worker: probe.worker, fault };
        self.probes.clear();
    }

    fn shorten(&mut self, mut search: LongestSafeSearch) {
        let cost = search.cost();
        let is_over = search.advance(1);
        self.cost += search.cost() - cost;
        let found = search.result();
        if let (Safety::Exposed { fault, .. }, Some(harmful)) = (&mut self.result, found.harmful) {
            *fault = harmful;
        }
        self.shorter = (!is_over && found.length().is_none()).then_some(search);
    }
}

impl Probe {
    /// Returns the probe of the same fault with a fixed start.
    fn of_lengths(&self, start: u64, longest: Span) -> Result<Self, Problems> {
        let document = with_step(&self.document, &format!("fault.{}.at", self.id), start)?;
        let vary = Vary { path: format!("fault.{}.for", self.id), from: span(1), to: longest };
        let search = StripSearch::new(&document, &vary)?.seeking_rejections();
        Ok(Self { document, start: Some(start), first: Vec::new(), search, ..self.clone() })
    }
}

/// Returns the steps just before and after a worker's grants and writes, the latest first. Of many
/// writes, returns the first and the last ones.
fn starts_near_actions(run: &Run, worker: ProcessId) -> Vec<u64> {
    const AT_EACH_END: usize = 20;
    let beliefs = run.facts.beliefs.iter().filter(|belief| belief.worker == worker);
    let holds = beliefs.flat_map(|belief| [belief.from, belief.ended.map_or(run.end(), |(at, _)| at)]);
    let writes = run.facts.sent_writes.iter().filter(|write| write.worker == worker).map(|write| write.at);
    let steps = holds.chain(writes).map(|at| at.as_micros() / STEP_MICROS);
    let mut steps: Vec<u64> = steps.flat_map(|step| [step.saturating_sub(1), step, step + 1]).collect();
    kernel::order::by_key(&mut steps, |step| u64::MAX - step);
    steps.dedup();
    if steps.len() > 2 * AT_EACH_END {
        steps.drain(AT_EACH_END..steps.len() - AT_EACH_END);
    }
    steps
}
