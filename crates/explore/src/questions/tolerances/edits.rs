//! The scenarios of experiments, as edits of the user's document.

use document::model::{Client, FaultKind, Worker};
use document::{Document, Dur, FaultKey, LockKey, NetworkKey, Path, Problem, Value, WorkerKey, limits};
use kernel::Span;

use super::configuration::Configuration;
use super::experiment::{Experiment, FAILOVER, Probe};
use super::jobs::{step, work_step};
use super::steady::millis;
use super::{Figure, FigureGroup};
use crate::kit::new_fault::{Form, NewFault};
use crate::kit::timed_fault::span;
use crate::kit::trial::add;

/// A time that no run reaches.
const NEVER: Span = limits::HORIZON_MAX;

type Edited<T = ()> = Result<T, Problem>;

/// Returns the document without its faults, without what describes their run, and without packet loss, with which any
/// figure can be exceeded.
pub(super) fn without_faults(document: &Document) -> Document {
    let list = Path::network(NetworkKey::LINK);
    let links = document.at(&list).and_then(Value::as_array).map_or(0, <[_]>::len);
    let losses = (0..links).map(|nth| list.join(&nth.to_string()).join("loss"));
    let keys = "about takeaway fault assumed focus expect variant recording step network.loss".split(' ');
    let mut document = document.clone();
    losses.chain(keys.map(Path::parse)).for_each(|path| remove(&mut document, &path));
    document
}

pub(super) fn remove(document: &mut Document, path: &Path) {
    // A key that the document does not have is as good as removed.
    let _ = document.remove(path);
}

pub(super) fn set(document: &mut Document, worker: &Worker, key: WorkerKey, value: &str) -> Edited {
    document.set(&Path::worker(&worker.name, key), value)
}

/// Lets a worker renew its lease for ever.
pub(super) fn lift_limit(document: &mut Document, worker: &Worker) -> Edited {
    set(document, worker, WorkerKey::RENEW_MAX_DURATION, &text(NEVER))
}

pub(super) fn text(time: Span) -> String {
    Dur(time).to_string()
}

impl Configuration {
    /// Returns the scenario in which the holder and the candidates acquire the lock and run some steps, by default
    /// until the end. Other workers do not start.
    pub(super) fn small(&self, probe: &Probe, duration: Span, steps: Option<String>) -> Edited<Document> {
        let mut document = self.without_faults.clone();
        document.set("duration", &text(duration))?;
        if document.get(&Path::lock(LockKey::LEADER)).is_some_and(|leader| leader == "none") {
            remove(&mut document, &Path::lock(LockKey::LEADER));
        }
        for worker in &self.scenario.worker {
            remove(&mut document, &Path::worker(&worker.name, WorkerKey::EVERY));
            set(&mut document, worker, WorkerKey::START, &text(NEVER))?;
        }
        let steps = steps.unwrap_or_else(|| work_step(duration.times(2)));
        let mut program = format!("[{}, {steps}", step("acquire", &self.lock_name));
        // Stores and `shutdown` steps can name the other locks.
        for lock in self.scenario.locks().into_iter().filter(|lock| *lock != self.lock_name) {
            program += &format!(", {}, {}", step("until", &text(NEVER)), step("acquire", lock));
        }
        for (nth, party) in self.parties().enumerate() {
            let start = span(probe.holder + if nth == 0 { 0 } else { probe.candidate });
            self.start(&mut document, party, start)?;
            set(&mut document, party, WorkerKey::PROGRAM, &format!("{program}]"))?;
        }
        if let Some(every) = self.poll_of_skip() {
            set(&mut document, &self.candidate, WorkerKey::WAIT, &step("poll", &text(every)))?;
        }
        Ok(document)
    }

    /// Lets a worker start at an instant of true time. A copy of the holder is added first.
    pub(super) fn start(&self, document: &mut Document, party: &Worker, at: Span) -> Edited {
        if self.is_copy(party) {
            add(document, "worker", &[("name", &party.name), ("extends", &self.holder.name)])?;
        }
        party.host.iter().try_for_each(|host| set(document, party, WorkerKey::HOST, host))?;
        let clock = self.wrong_clocks().find(|host| host.name == *party.host.as_ref().unwrap_or(&party.name));
        let rate = 1_000_000 + clock.map_or(0, |clock| clock.drift_ppm);
        set(document, party, WorkerKey::START, &text(at.scaled(rate.unsigned_abs().into(), 1_000_000)))
    }

    /// Lets no limit on renewals end a hold.
    pub(super) fn renew_for_ever(&self, document: &mut Document) -> Edited {
        let is_limited = |party: &&Worker| Client::of(&self.scenario, party).renew.max_duration.is_some();
        let mut limited = self.parties().filter(is_limited);
        limited.try_for_each(|party| lift_limit(document, party))
    }
}

impl Experiment {
    pub(super) fn document(&self, probe: &Probe, is_extended: bool) -> Edited<Document> {
        let (configuration, figure) = (&self.configuration, self.figure);
        let duration = self.duration(probe, is_extended);
        let mut document = match self.variant(probe) {
            Some(_) if probe.size == 0 && !figure.is_waiting_time() => {
                return Ok(configuration.without_faults.clone());
            }
            Some(variant) => variant.document.clone(),
            None => self.small(probe, duration)?,
        };
        self.unbounded_keys().iter().for_each(|key| remove(&mut document, key));
        let subject = match figure.group() {
            FigureGroup::Survival | FigureGroup::Risk => "The limit for",
            FigureGroup::Takeover => "The takeover",
            FigureGroup::Overlap => "The overlap",
        };
        document.set("title", &format!("{subject} {}", figure.label()))?;
        document.set("duration", &text(duration))?;
        if probe.own.is_none() || probe.seed != Probe::FIRST.seed {
            document.set("seed", &probe.seed.to_string())?;
        }
        // A paused worker would repeat its own write when it resumes, which no lock prevents.
        if figure == Figure::Pause {
            for worker in &configuration.scenario.worker {
                set(&mut document, worker, WorkerKey::STORE_TIMEOUT, &text(NEVER))?;
            }
        }
        if probe.size > 0 || figure.is_waiting_time() {
            self.add_faults(&mut document, probe)?;
        }
        Ok(document)
    }

    /// Returns the keys with which the figure has no worst case. Each repeated request can leave a lock of which nobody
    /// knows, and so delay a takeover by a lease.
    pub(super) fn unbounded_keys(&self) -> Vec<Path> {
        if self.figure.group() == FigureGroup::Takeover {
            self.configuration.duplicates()
        } else {
            Vec::new()
        }
    }

    /// Returns the small scenario, without the behavior that would hide the figure.
    fn small(&self, probe: &Probe, duration: Span) -> Edited<Document> {
        let configuration @ Configuration { candidate, .. } = &*self.configuration;
        let start = self.schedule().map_or(probe.candidate, |schedule| self.first_run(schedule, probe));
        let mut document = configuration.small(
            &Probe { candidate: start, ..*probe },
            duration,
            self.steps(probe, duration),
        )?;
        if self.figure != Figure::Job {
            configuration.renew_for_ever(&mut document)?;
        }
        if let Some(schedule) = self.schedule() {
            set(&mut document, candidate, WorkerKey::EVERY, &text(schedule.every))?;
            set(&mut document, candidate, WorkerKey::WAIT, "skip")?;
        }
        // A failover after the takeover would otherwise cause a second one.
        for party in configuration.parties().filter(|_| self.figure == Figure::TakeoverFailover) {
            set(&mut document, party, WorkerKey::ON_LOCK_LOSS, "stop")?;
        }
        if let Some((key, time)) = self.worst_check(probe) {
            document.set(&key, &text(time))?;
        }
        Ok(document)
    }

    /// Returns the steps after the acquisition, unless the worker only works.
    fn steps(&self, probe: &Probe, duration: Span) -> Option<String> {
        let configuration = &self.configuration;
        if self.figure.is_waiting_time() {
            return None;
        }
        if self.figure == Figure::Job {
            let work = configuration.work_steps(1, span(probe.size), None);
            return Some(format!("{work}, {}", step("release", &configuration.lock_name)));
        }
        // Several steps fall between two renewals, and between a renewal and the end of the lease.
        let rest = millis(configuration.free_after()).saturating_sub(self.steady.period);
        let work = span((self.steady.period.min(rest) / 8).max(millis(duration) / 800 + 1));
        Some(configuration.work_steps(1_600, work, None))
    }

    /// Returns the key and the value that give the periodic check of a queue or a reaper its worst phase.
    fn worst_check(&self, probe: &Probe) -> Option<(Path, Span)> {
        if let Some(longest) = self.configuration.scenario.lock.longest_reaping() {
            let is_takeover = self.figure.group() == FigureGroup::Takeover;
            return is_takeover.then(|| (Path::lock(LockKey::FIRST_CHECK), probe.begins() + longest));
        }
        let queue = self.configuration.scenario.lock.queue()?;
        let (every, lease) = (queue.check_every?, self.configuration.lease()?);
        // A check can come at the instant of the expiry. A few takeovers have this phase, too, and give the shortest.
        if self.figure.group() != FigureGroup::Takeover || probe.seed % 8 == 2 {
            return Some((Path::lock(LockKey::CHECK_EVERY), Span::ZERO));
        }
        // The last pass comes as late as it can. Checks before the first pass would change nothing.
        let last = span(probe.holder + self.steady.renewal) + lease + queue.longest_check_delay(lease);
        let passes = u64::from(queue.check_passes);
        Some((Path::lock(LockKey::FIRST_CHECK), last.saturating_sub(every.times(passes - 1))))
    }

    fn add_faults(&self, document: &mut Document, probe: &Probe) -> Edited {
        let configuration = &self.configuration;
        let victim = self.victim(probe);
        let holder = victim.name.as_str();
        let size = span(probe.size);
        let is_on_server = configuration.is_on_server(victim);
        let clients = if is_on_server { "lock" } else { "workers" };
        let (form, on, length) = match self.figure {
            Figure::OutageRefused => (Form::Refusal, clients, Some(size)),
            Figure::OutageSilent => (Form::CUT_OFF, clients, Some(size)),
            Figure::Latency => (Form::Delay("lock", size.scaled(1, 2)), clients, None),
            Figure::Pause if probe.target == 0 => (Form::Pause, holder, Some(size)),
            Figure::Pause => (Form::PauseBeforeSend, holder, Some(size)),
            Figure::Job | Figure::RiskPause | Figure::RiskClockJump | Figure::RiskDrift => return Ok(()),
            Figure::TakeoverCrash | Figure::TakeoverFailover => (Form::Crash, holder, None),
            Figure::TakeoverStop => (Form::Other(FaultKind::Terminate), holder, None),
            Figure::Overlap => (Form::CUT_OFF, holder, None),
        };
        // A takeover follows a holder that is gone, and not one whose work goes on.
        if form == Form::Crash && victim.has_supervisor() {
            document.set(&Path::worker(holder, WorkerKey::WORK_OUTLIVES_CLIENT), "false")?;
        }
        let mut add_fault = |id: &str, after: Span, fault: NewFault| {
            let usual = fault.add_to(document, probe.begins() + after)?;
            document.set(&Path::fault(&usual, FaultKey::ID), id)
        };
        add_fault("fault", Span::ZERO, NewFault::new(form, on, length))?;
        if self.figure == Figure::TakeoverFailover {
            add_fault("failover", size, NewFault::new(Form::Failover, "leader", Some(FAILOVER)))?;
        } else if self.figure.group() == FigureGroup::Takeover && is_on_server {
            add_fault("server", Span::ZERO, NewFault::new(Form::Crash, "leader", None))?;
        }
        Ok(())
    }
}
