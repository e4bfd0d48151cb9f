//! The run of a document without the fault that is swept, and the faults that it allows.

use std::ops::Range;

use document::model::{Fault, Scenario, Worker};
use document::{Document, FaultKey, Path, ValueChange, skip_invalid};
use kernel::{ProcessId, SimTime, Span};
use scenario::facts::{Ending, LockWait};
use scenario::{Group, Judged, Trial, simulate};

use super::after_loss::Timetable;
use super::ends::SHORTEST;
use super::job::whole_job;
use super::moments::{Kind, Moment, kinds, moments, of_reaper};
use crate::kit::catalogue::{Entry, Inputs, Lengths, Role, catalogue, own_entries};
use crate::kit::new_fault::NewFault;
use crate::kit::outcome::gets_work_done;
use crate::kit::search::Work;
use crate::kit::shown_run::lasting_until;
use crate::kit::trial::changed;

/// The data that all sweeps of one document share.
#[derive(Debug)]
pub(crate) struct Survey {
    /// The document without the faults that are swept, and with the [lengthening](Self::lengthening).
    pub(crate) calm: Document,
    pub(crate) scenario: Scenario,
    /// The changes with which the run has the whole job.
    pub(crate) lengthening: Vec<ValueChange>,
    pub(crate) lengths: Lengths,
    pub(crate) entries: Vec<Entry>,
    /// The settled run.
    pub(crate) judged: Judged,
    /// True if a worker gets a lock, or if none asks for one.
    pub(crate) is_granted: bool,
    pub(crate) gets_work_done: bool,
    /// The first hold, and those of other workers that begin during it.
    pub(crate) first_holds: Vec<Hold>,
    /// False if the job is too long for a run, so that no fault starts in its last part.
    pub(super) has_whole_job: bool,
    /// Those within the duration.
    pub(super) moments: Vec<Moment>,
    /// The kinds of moment that the settled run has.
    pub(super) usual_kinds: Vec<Kind>,
    /// For each process.
    pub(super) inputs: Vec<Inputs>,
    /// For each process.
    pub(super) timetables: Vec<Timetable>,
    /// The times in which a worker waits for a lock and neither asks for it nor gets an answer.
    pub(super) between_attempts: Vec<Range<Span>>,
    /// For each process, the one that stands for it: of several equal workers that wait, the first.
    stand_ins: Vec<ProcessId>,
    /// The first holder, and the first worker with each other program.
    pub(super) doing_the_job: Vec<ProcessId>,
    /// Half of the least time between two moments, and at most a step.
    pub(super) resolution: Span,
}

/// The time after a worker has learned of its grant, up to its release or the end of its lease.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Hold {
    pub(crate) worker: ProcessId,
    pub(crate) from: Span,
    pub(crate) until: Span,
}

impl Survey {
    /// Surveys a document without its faults, for those of the catalogue. Takes three simulations.
    pub(crate) fn of(document: &Document) -> Option<(Self, Work)> {
        Self::with_lengths(document, &|lengths| lengths)
    }

    /// Does the same with other lengths than the scenario's.
    pub(crate) fn with_lengths(
        document: &Document,
        adjusted: &dyn Fn(Lengths) -> Lengths,
    ) -> Option<(Self, Work)> {
        Self::new(calm(document), adjusted, None)
    }

    /// Surveys a document for one of its own faults. The others stay.
    pub(crate) fn of_own_fault(document: &Document, fault: &Fault) -> Option<(Self, Work)> {
        let mut without = document.clone();
        skip_invalid(without.edit(&Path::fault(fault.id(), FaultKey::ENABLED), "false"))?;
        Self::new(without, &|lengths| lengths, Some(fault))
    }

    fn new(
        document: Document,
        adjusted: &dyn Fn(Lengths) -> Lengths,
        own: Option<&Fault>,
    ) -> Option<(Self, Work)> {
        let stated = document.scenario().ok()?;
        let job = whole_job(&stated);
        let lengthening = lasting_until(&stated, job.duration, true);
        let calm = changed(&document, &lengthening)?;
        let run = simulate(&calm.scenario().ok()?);
        let (judged, settled) = Trial::new(&run.scenario).settle_with_facts();
        let lengths = adjusted(Lengths::of(&run.scenario));
        let workers: Vec<ProcessId> =
            run.topology.group(Group::Workers).map(|member| member.process).collect();
        let holder = run.facts.beliefs.first().map(|hold| hold.worker).or(workers.first().copied());
        let stand_ins = stand_ins(&run, &workers, holder);
        let entries = match own {
            Some(fault) => own_entries(&run, holder, &document, fault, &lengths),
            None => catalogue(&run, holder, &stand_ins, &lengths),
        };
        let inputs: Vec<Inputs> =
            run.topology.members.iter().map(|member| Inputs::of(&run, member.process)).collect();
        let silences = |wait: &LockWait| {
            inputs[wait.worker.index()].silences(wait.from..wait.until.unwrap_or(run.end()))
        };
        let between_attempts = run.facts.lock_waits.iter().flat_map(silences).collect();
        let mut survey = Self {
            is_granted: !settled.beliefs.is_empty() || run.scenario.locks().is_empty(),
            gets_work_done: gets_work_done(&run.scenario, &judged, &settled),
            first_holds: first_holds(&run),
            has_whole_job: !job.is_cut_short && run.stopped_at.is_none(),
            moments: Vec::new(),
            usual_kinds: Vec::new(),
            inputs,
            timetables: Vec::new(),
            between_attempts,
            doing_the_job: doing_the_job(&run.scenario, &workers, holder),
            resolution: SHORTEST,
            scenario: run.scenario.clone(),
            calm,
            lengthening,
            lengths,
            entries,
            judged,
            stand_ins,
        };
        survey.usual_kinds = kinds(&survey.alike(moments(&settled, &run.topology, judged.end)));
        survey.moments = moments(&run.facts, &run.topology, run.end());
        survey.moments.extend(of_reaper(&run));
        kernel::order::by_key(&mut survey.moments, |moment| (moment.at, moment.kind));
        survey
            .moments
            .retain(|moment| survey.stand_ins.get(moment.kind.who.index()) == Some(&moment.kind.who));
        survey.timetables = run
            .topology
            .members
            .iter()
            .map(|member| Timetable::of(member.process, &survey.moments))
            .collect();
        let distances = survey.moments.windows(2).map(|pair| pair[1].at.saturating_sub(pair[0].at));
        let least = distances.filter(|distance| *distance > Span::ZERO).min().unwrap_or(Span::FOREVER);
        survey.resolution = Span::from_micros(least.as_micros().div_ceil(2)).min(SHORTEST);
        Some((survey, Work { runs: 1, steps: job.steps + 2 * Work::of_run(judged.steps).steps }))
    }

    /// Lets the first of several equal workers stand for them in these moments.
    pub(super) fn alike(&self, mut moments: Vec<Moment>) -> Vec<Moment> {
        for Moment { kind, .. } in &mut moments {
            kind.who = self.stand_ins.get(kind.who.index()).copied().unwrap_or(kind.who);
        }
        moments
    }

    /// Returns the chosen faults, without those of a process for which an equal one stands.
    pub(crate) fn chosen(&self, is_chosen: &dyn Fn(&Entry) -> bool) -> Vec<Entry> {
        self.entries.iter().filter(|entry| !entry.has_stand_in && is_chosen(entry)).cloned().collect()
    }

    /// Returns true if another worker could take the first holder's place.
    pub(crate) fn has_rival(&self) -> bool {
        self.entries.iter().any(|entry| entry.role == Role::Worker)
    }

    /// Returns the changes that give the surveyed document a fault of the catalogue in place of its own.
    pub(crate) fn changes(&self, document: &Document, fault: &NewFault, at: Span) -> Vec<ValueChange> {
        [self.lengthening.clone(), fault.changes(document, at)].concat()
    }
}

/// Returns a document without its faults, and without the parts that refer to them.
pub(crate) fn calm(document: &Document) -> Document {
    let mut subject = document.clone();
    for key in ["fault", "expect", "step", "variant", "recording"] {
        // The document need not have the key.
        let _ = subject.remove(key);
    }
    subject
}

fn first_holds(run: &scenario::Run) -> Vec<Hold> {
    let mut all: Vec<Hold> = Vec::new();
    for belief in &run.facts.beliefs {
        // A holder that stops without a release keeps the lock until its lease ends.
        let end = match (belief.ended, run.facts.lease_of(belief).and_then(|lease| lease.ended)) {
            (Some((released, _)), Some((_, Ending::Released)) | None) => released,
            (_, Some((freed, _))) => freed,
            (None, None) => run.end(),
        };
        let (from, until) = (belief.from.since(SimTime::ZERO), end.since(SimTime::ZERO));
        let is_new = all.iter().all(|known| known.worker != belief.worker);
        if is_new && all.first().is_none_or(|first| from < first.until) {
            all.push(Hold { worker: belief.worker, from, until });
        }
    }
    all
}

/// Workers are equal if they differ only in their names and starts, and no host or link has settings of its own.
fn stand_ins(run: &scenario::Run, workers: &[ProcessId], holder: Option<ProcessId>) -> Vec<ProcessId> {
    let scenario = &run.scenario;
    let mut all: Vec<ProcessId> = run.topology.members.iter().map(|member| member.process).collect();
    if !scenario.host.is_empty() || !scenario.network.link.is_empty() {
        return all;
    }
    let settings =
        |worker: &Worker| Worker { name: String::new(), extends: None, start: None, ..worker.clone() };
    let mut waiting: Vec<(ProcessId, &Worker)> = workers.iter().copied().zip(&scenario.worker).collect();
    waiting.retain(|(process, _)| Some(*process) != holder);
    kernel::order::by_key(&mut waiting, |(_, worker)| worker.start);
    for (process, worker) in &waiting {
        let first = waiting.iter().find(|(_, other)| settings(other) == settings(worker));
        all[process.index()] = first.map_or(*process, |(first, _)| *first);
    }
    all
}

fn doing_the_job(scenario: &Scenario, workers: &[ProcessId], holder: Option<ProcessId>) -> Vec<ProcessId> {
    let mut all: Vec<(ProcessId, &Worker)> = workers.iter().copied().zip(&scenario.worker).collect();
    kernel::order::by_key(&mut all, |(process, _)| Some(*process) != holder);
    let is_first =
        |nth: &usize| all[..*nth].iter().all(|(_, earlier)| earlier.program != all[*nth].1.program);
    (0..all.len()).filter(is_first).map(|nth| all[nth].0).collect()
}
