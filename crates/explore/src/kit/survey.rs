//! The catalogue of one document, and the ways to try it that several questions share.

use std::sync::Arc;

use document::limits::DELAY_MAX;
use document::{Document, FaultKey, Path};
use kernel::Span;
use scenario::facts::Ending;
use scenario::{Judged, simulate};

use super::added_fault::without_repeats;
use super::catalogue::{Entry, Lengths, Role, catalogue, late_write};
use super::new_fault::{Form, NewFault};
use super::probe::Probe;
use super::runner::{Runner, Step, Work};
use super::timed_fault::{TimedFault, span, steps};
use super::tour::{During, Tour};
use super::trial::changed;
use super::violation::{Sought, Violation};
use crate::kit::added_fault::HolderFault;

/// A document without faults, and its catalogue.
#[derive(Clone, Debug)]
pub(crate) struct Survey {
    pub(crate) calm: Document,
    pub(crate) lengths: Lengths,
    pub(crate) entries: Vec<Entry>,
    late_write: Option<Entry>,
    pub(crate) is_unsafe: bool,
    /// True if a worker gets a lock, or if none asks for one.
    pub(crate) is_granted: bool,
    /// Steps of a run with a long fault, roughly.
    pub(crate) steps: u64,
    loses_lock: bool,
}

/// A fault with its start, and its settled run.
#[derive(Clone, Debug)]
pub(crate) struct Hit {
    pub(crate) fault: NewFault,
    pub(crate) role: Role,
    pub(crate) at: Span,
    pub(crate) judged: Judged,
}

impl Hit {
    pub(crate) fn of(entry: &Entry, at: Span, judged: Judged) -> Self {
        Self { fault: entry.fault.clone(), role: entry.role, at, judged }
    }
}

/// The first unsafe runs with some faults.
#[derive(Default)]
pub(crate) struct Damage {
    /// With damage that another lock or store could prevent.
    pub(crate) flaw: Option<Hit>,
    /// With a worker that repeats its own write.
    pub(crate) repeat: Option<Hit>,
}

impl Survey {
    /// Takes one simulation. Without `lengths`, the faults have those of the scenario.
    pub(crate) fn of(document: &Document, lengths: Option<Lengths>) -> Option<(Self, Work)> {
        let calm = calm(document);
        let run = simulate(&calm.scenario().ok()?);
        let lengths = lengths.unwrap_or_else(|| Lengths::of(&run.scenario));
        let loses_lock = run.facts.beliefs.iter().any(|belief| {
            let ended = run.facts.lease_of(belief).and_then(|lease| lease.ended);
            ended.is_some_and(|(_, how)| how != Ending::Released)
        });
        let is_granted = !run.facts.beliefs.is_empty() || run.scenario.locks().is_empty();
        let (entries, is_unsafe) = (catalogue(&run, &lengths), run.assessment.is_unsafe);
        let (late_write, work) = (late_write(&run, &lengths), Work::of_run(run.inputs_taken));
        Some((
            Self {
                calm,
                lengths,
                entries,
                late_write,
                is_unsafe,
                is_granted,
                steps: 2 * work.steps,
                loses_lock,
            },
            work,
        ))
    }

    pub(crate) fn chosen(&self, is_chosen: &dyn Fn(&Entry) -> bool) -> Vec<Entry> {
        self.entries.iter().filter(|entry| is_chosen(entry)).cloned().collect()
    }

    /// Returns the run in which a fault has this start and size, if it is unsafe.
    pub(crate) fn hit(&self, runner: &mut Runner, entry: &Entry, at: Span, size: Span) -> Step<Option<Hit>> {
        let fault = entry.fault.resized(size);
        let judged = runner.settle(&|| fault.alone_in(&self.calm, at)?.0.scenario().ok())?;
        Ok(judged.filter(|run| run.assessment.is_unsafe).map(|judged| Hit {
            fault,
            role: entry.role,
            at,
            judged,
        }))
    }

    fn is_slow_store(&self, entry: &Entry) -> bool {
        (entry.role, entry.fault.form, entry.fault.length)
            == (Role::Store, Form::Pause, Some(self.lengths.slow_store))
    }

    /// Pauses each store during its first write. Returns the pause after which a worker has applied its own write twice.
    pub(crate) fn repeated_write(&self, runner: &mut Runner) -> Step<Option<Hit>> {
        Ok(self.damage(runner, &|entry| self.is_slow_store(entry), 1)?.repeat)
    }

    /// Returns the faults with which a holder gets no answer from a store in time, while its renewals go on.
    pub(crate) fn late_answers(&self) -> Vec<Entry> {
        let mut all = self.chosen(&|entry| self.is_slow_store(entry));
        all.extend(self.late_write.clone());
        all
    }

    /// Tries each chosen fault at about this number of starts, until one does other damage than a repeated write.
    pub(crate) fn damage(
        &self,
        runner: &mut Runner,
        is_chosen: &dyn Fn(&Entry) -> bool,
        starts: u64,
    ) -> Step<Damage> {
        let mut tour = Tour::new(runner, &self.calm, &|| self.chosen(is_chosen), During::Scenario)?;
        let (mut damage, mut shortened) = (Damage::default(), Vec::new());
        for _ in 0..starts * tour.count() {
            let Some(visit) = tour.next(runner)? else { break };
            let entry = tour.entry(&visit);
            let mut hit = Hit::of(entry, visit.at, visit.judged);
            let loses_only_grant = hit.judged.verdict.lost_acks > 0 && !hit.judged.assessment.is_unsafe;
            if loses_only_grant && entry.is_long && !shortened.contains(&entry.fault) {
                shortened.push(entry.fault.clone());
                hit = self.shortest_loss(runner, entry, visit.at)?.unwrap_or(hit);
            }
            if !hit.judged.assessment.is_unsafe {
                continue;
            }
            if self.is_repeated_write(runner, &hit)? {
                damage.repeat = damage.repeat.or(Some(hit));
            } else {
                // Without budget, the cause of the damage is unknown.
                damage.flaw = (!runner.is_spent()).then_some(hit);
                break;
            }
        }
        Ok(damage)
    }

    /// Returns the run with the shortest length at which a fault loses a grant, if it is unsafe. A longer fault can keep
    /// the next worker away until the holder has finished.
    fn shortest_loss(&self, runner: &mut Runner, entry: &Entry, at: Span) -> Step<Option<Hit>> {
        let (Form::Pause | Form::Partition(_) | Form::Split, Some(length)) =
            (entry.fault.form, entry.fault.length)
        else {
            return Ok(None);
        };
        let Some((document, id)) = entry.fault.alone_in(&self.calm, at) else { return Ok(None) };
        let path = Path::fault(&id, FaultKey::FOR);
        let least = runner
            .shortest(&|| Some(document.clone()), &path, steps(length), |runs| runs.most.lost_acks > 0)?;
        self.hit(runner, entry, at, span(least))
    }

    /// Returns true if the damage of a run comes only from a worker that has sent its own write again.
    pub(crate) fn is_repeated_write(&self, runner: &mut Runner, hit: &Hit) -> Step<bool> {
        if hit.judged.verdict.duplicates == 0 {
            return Ok(false);
        }
        let scenario = || hit.fault.alone_in(&self.calm, hit.at)?.0.scenario().ok();
        Ok(Sought::AnyViolation
            .ask(runner, &scenario)?
            .is_some_and(|violation| violation < Violation::Unsafe))
    }

    /// Returns the probes for these faults of each worker that has a rival, fault by fault.
    pub(crate) fn probes(&self, faults: &[HolderFault]) -> Vec<Probe> {
        if self.entries.iter().all(|entry| entry.role != Role::Worker) {
            return Vec::new();
        }
        let of_fault = |fault: &HolderFault| {
            self.chosen(&|entry| entry.role.is_worker() && entry.is_long && entry.fault.form == fault.form())
        };
        faults.iter().flat_map(of_fault).filter_map(|entry| self.probe(entry)).collect()
    }

    /// Does the same as [`Survey::probes`], once for a task. Returns none without budget.
    pub(crate) fn ask_probes(&self, runner: &mut Runner, faults: &[HolderFault]) -> Step<Arc<Vec<Probe>>> {
        Ok(runner.ask(&|| Some((Arc::new(self.probes(faults)), Work::default())))?.unwrap_or_default())
    }

    /// Returns `None` for a worker that never acts.
    pub(crate) fn probe(&self, entry: Entry) -> Option<Probe> {
        let (last, longest) = (steps(*entry.starts.actions.iter().max()?), self.lengths.longest);
        let is_delay = matches!(entry.fault.form, Form::Delay(..));
        let length = if is_delay { longest.min(DELAY_MAX) } else { longest };
        let (mut added, id) = entry.fault.resized(length).alone_in(&self.calm, Span::ZERO)?;
        let scenario = added.scenario().ok()?;
        let cuts_off_store = entry.fault.form == Form::CUT_OFF
            && scenario.store.iter().any(|store| store.is_in_database_of(&scenario.lock));
        if is_delay || cuts_off_store || entry.fault.form == Form::PauseBeforeSend {
            // The worker would repeat its own write for lack of an answer, which no lock prevents.
            added = changed(&added, &without_repeats(&scenario))?;
        }
        let timed = TimedFault::new(&added, &id).ok()?;
        let key = if is_delay { FaultKey::EXTRA } else { timed.key };
        let fault = TimedFault { duration: timed.duration.min(last), key, length: steps(length), ..timed };
        Some(Probe { fault, entry, varies_delay: self.loses_lock })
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
