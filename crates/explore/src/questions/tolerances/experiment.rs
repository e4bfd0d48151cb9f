//! The small scenario behind each figure: one holder, one candidate, one fault.

use std::fmt::Write as _;

use document::model::{GiveUp, Lock};
use document::{Document, Dur, Table, Value, limits};
use kernel::{Region, Span, observe};
use scenario::{Judged, Trial, Unsettled};

use super::configuration::{Configuration, Party};
use super::program::{step, string};
use super::steady::{Steady, millis};
use super::{Extent, Figure, FigureGroup};
use crate::kit::timed_fault::span;

/// Time for which the server of a failover is down.
pub(super) const FAILOVER: Span = Span::from_secs(10);
/// Clock faults hit the holder, the candidate or a server, in either direction.
const CLOCK_TARGETS: u64 = 6;
/// Unit of the size of a drift.
const DRIFT_PPM: u64 = 1_000;
/// Cost of reading a document and judging its run, in simulation steps.
pub(super) const OVERHEAD: u64 = 500;

/// Everything that differs between the runs of an experiment. Times are milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Probe {
    pub(super) seed: u64,
    /// Start of the holder. `candidate` and `at` count from it.
    pub(super) holder: u64,
    pub(super) candidate: u64,
    pub(super) at: u64,
    /// Size of the fault, or the time between the crash and the failover.
    pub(super) size: u64,
    /// Host and direction of a clock fault.
    pub(super) target: u64,
}

impl Probe {
    pub(super) const FIRST: Self = Self { seed: 1, holder: 0, candidate: 0, at: 0, size: 0, target: 0 };
}

/// Simulations and their steps so far.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Spent {
    pub(super) runs: u64,
    pub(super) cost: u64,
}

/// The scenario of a figure.
#[derive(Clone, Copy)]
pub(super) struct Experiment<'a> {
    pub(super) configuration: &'a Configuration,
    pub(super) steady: &'a Steady,
    pub(super) figure: Figure,
}

impl Experiment<'_> {
    pub(super) fn applies(&self) -> bool {
        let (configuration, Steady { is_exclusive, is_kept, overlaps, .. }) =
            (self.configuration, *self.steady);
        let has_turns = is_exclusive && (is_kept || !configuration.renews());
        match self.figure {
            Figure::Job => is_exclusive && (!configuration.renews() || configuration.hold_limit().is_some()),
            Figure::TakeoverFailover => {
                has_turns && configuration.scenario.lock.has_failover() && !configuration.is_leadership()
            }
            Figure::Overlap => (has_turns || overlaps) && configuration.renews(),
            figure => match figure.group() {
                FigureGroup::Survival => is_exclusive && configuration.renews(),
                FigureGroup::Takeover | FigureGroup::Overlap => has_turns,
                FigureGroup::Risk => true,
            },
        }
    }

    pub(super) fn targets(&self) -> u64 {
        if matches!(self.figure, Figure::RiskClockJump | Figure::RiskDrift) { CLOCK_TARGETS } else { 1 }
    }

    /// Returns the largest size that is examined.
    pub(super) fn size_max(&self) -> u64 {
        let free = millis(self.configuration.free_after());
        let round = |size: u64| size.next_multiple_of(10_000);
        match self.figure {
            Figure::RiskDrift => 10_000_000 / DRIFT_PPM,
            Figure::Latency => round(2 * free).min(2 * millis(limits::DELAY_MAX)),
            Figure::TakeoverFailover => millis(
                self.configuration.aftermath()
                    + self.schedule().map_or(Span::ZERO, |schedule| schedule.every),
            ),
            Figure::TakeoverCrash | Figure::TakeoverStop | Figure::Overlap => 0,
            Figure::Job => {
                let most =
                    self.configuration.hold_limit().unwrap_or_default().min(limits::HORIZON_MAX.scaled(1, 2));
                round(free + millis(most + self.configuration.aftermath()))
            }
            // The host of a paused holder keeps its connection open.
            Figure::Pause | Figure::RiskPause => {
                let idle = self
                    .configuration
                    .idle_timeout()
                    .unwrap_or_default()
                    .min(limits::HORIZON_MAX.scaled(1, 2));
                round(free.max(millis(idle)) + millis(self.configuration.aftermath()))
            }
            _ => round(free + millis(self.configuration.aftermath())),
        }
    }

    /// Returns the key whose default in the model decides a limit of this size.
    pub(super) fn deciding_default(&self, limit: Span) -> Option<&'static str> {
        let client = self.configuration.client();
        // A slower answer than the timeout counts as none. A request can wait for a second one.
        let is_reached = limit <= client.timeout
            && limit + self.configuration.round_trip().times(8) >= client.timeout.scaled(1, 2);
        (self.figure == Figure::Latency && client.has_assumed_timeout() && is_reached)
            .then_some("renew.timeout")
    }

    pub(super) fn extent(&self, size: u64) -> Extent {
        match self.figure {
            Figure::RiskDrift => Extent::Ppm((size * DRIFT_PPM) as u32),
            _ => Extent::Time(span(size)),
        }
    }

    /// Returns the time for which a run continues after its fault has begun. A longer one is `is_extended`.
    pub(super) fn observed_for(&self, probe: &Probe, is_extended: bool) -> Span {
        let aftermath = self.configuration.aftermath();
        let usual = match (self.figure, self.configuration.give_up()) {
            (Figure::RiskDrift | Figure::RiskClockJump, _) => aftermath + span(self.steady.period),
            (Figure::Latency, _) => aftermath.times(2) + span(probe.size),
            (Figure::TakeoverFailover, _) => aftermath + span(probe.size) + FAILOVER,
            (Figure::Overlap, GiveUp::After(after)) => {
                aftermath.max(after.0) + self.configuration.timeout().times(2)
            }
            (Figure::RiskPause, _) => span(probe.size + self.steady.period) + Span::from_secs(2),
            _ => aftermath + span(probe.size),
        };
        let runs = self.schedule().map_or(Span::ZERO, |schedule| schedule.every.times(2));
        (usual + runs).times(if is_extended { 3 } else { 1 })
    }

    pub(super) fn document(&self, probe: &Probe, is_extended: bool) -> Option<Document> {
        let Self { configuration, figure, .. } = *self;
        let begins = span(probe.holder + probe.at);
        let duration = (begins + self.observed_for(probe, is_extended)).min(limits::HORIZON_MAX);
        let release = format!("  {},\n", step("release", &configuration.lock_name));
        let steps = match figure.group() {
            FigureGroup::Risk if configuration.renews() => {
                let work = (self.steady.period / 8).max(millis(duration) / 800 + 1);
                configuration.writes.steps(limits::REPEAT_MAX.into(), span(work))
            }
            FigureGroup::Risk => {
                configuration.writes.steps(8, span(millis(configuration.job()) / 8)) + &release
            }
            _ if figure == Figure::Job => work(span(probe.size)) + &release,
            _ => work(duration.times(2)),
        };
        let subject = match figure.group() {
            FigureGroup::Survival => "The limit for",
            FigureGroup::Takeover => "The takeover",
            FigureGroup::Overlap => "The overlap",
            FigureGroup::Risk => "The risk from",
        };
        let title = format!("{subject} {}", figure.label());
        let candidate = self.schedule().map_or(probe.candidate, |schedule| self.first_run(schedule, probe));
        let mut text =
            scenario(configuration, &Probe { candidate, ..*probe }, (&title, duration), &steps, Some(figure));
        if probe.size > 0 || figure.is_waiting_time() {
            text.push_str(&self.faults(probe));
        }
        let mut document = Document::parse(&text).ok()?;
        if let Some((key, time)) = self.worst_check(probe) {
            document.set(key, &Dur(time).to_string()).ok()?;
        }
        Some(document)
    }

    /// Returns the key and the value that give the periodic check of a queue its worst phase.
    fn worst_check(&self, probe: &Probe) -> Option<(&'static str, Span)> {
        let Lock::MessageQueue(queue) = &self.configuration.scenario.lock else { return None };
        let (every, lease) = (queue.check_interval()?, self.configuration.lease()?);
        // A check can come at the instant of the expiry. A few takeovers have this phase, too, and give the shortest.
        if self.figure.group() != FigureGroup::Takeover || probe.seed % 8 == 2 {
            return Some(("lock.check_every", Span::ZERO));
        }
        // The last pass comes as late as it can. Checks before the first pass would change nothing.
        let last = span(probe.holder + self.steady.renewal) + lease + queue.longest_check_delay(lease);
        let passes = u64::from(queue.check_passes.unwrap_or(1));
        Some(("lock.first_check", last.saturating_sub(every.times(passes - 1))))
    }

    fn faults(&self, probe: &Probe) -> String {
        let Configuration { holder, candidate, scenario, writes, .. } = self.configuration;
        let fault = |id: &str, kind: &str, after: u64, keys: &str| {
            let at = Dur(span(probe.holder + probe.at + after));
            format!("\n[[fault]]\nid = \"{id}\"\nkind = \"{kind}\"\nat = \"{at}\"\n{keys}\n")
        };
        let only = |kind: &str, keys: &str| fault("fault", kind, 0, keys);
        let (size, on_holder) = (Dur(span(probe.size)), format!("on = {}", string(&holder.name)));
        let is_leadership = self.configuration.is_leadership();
        let links = format!("from = \"{}\"\nto = \"lock\"", if is_leadership { "lock" } else { "workers" });
        let with_server = |text: String| match is_leadership {
            true => text + &fault("server", "crash", 0, "on = \"leader\""),
            false => text,
        };
        let server = match scenario.lock.nodes().first() {
            Some(_) if scenario.lock.kind().shape.has_leader() => "leader",
            first => first.unwrap_or(&holder.name),
        };
        let clock = string([server, &holder.name, &candidate.name][(probe.target / 2 % 3) as usize]);
        let is_back = probe.target % 2 == 1;
        match self.figure {
            Figure::OutageRefused => {
                only("partition", &format!("{links}\nmode = \"refused\"\nfor = \"{size}\""))
            }
            Figure::OutageSilent => only("partition", &format!("{links}\nfor = \"{size}\"")),
            Figure::Latency => only("delay", &format!("{links}\nextra = \"{}\"", Dur(size.0.scaled(1, 2)))),
            // The pause has to come between the check and the write.
            Figure::RiskPause if writes.checks() => {
                only("pause", &format!("{on_holder}\npoint = \"before-send\"\nfor = \"{size}\""))
            }
            Figure::Pause | Figure::RiskPause => only("pause", &format!("{on_holder}\nfor = \"{size}\"")),
            Figure::Job => String::new(),
            Figure::TakeoverCrash => with_server(only("crash", &on_holder)),
            Figure::TakeoverStop => with_server(only("terminate", &on_holder)),
            Figure::TakeoverFailover => {
                only("crash", &on_holder)
                    + &fault("failover", "failover", probe.size, &format!("for = \"{}\"", Dur(FAILOVER)))
            }
            Figure::Overlap => only("partition", &format!("from = {}\nto = \"lock\"", string(&holder.name))),
            Figure::RiskClockJump => only(
                "clock-jump",
                &format!("on = {clock}\nby = \"{}{size}\"", if is_back { "-" } else { "" }),
            ),
            Figure::RiskDrift => {
                let ppm = (probe.size * DRIFT_PPM) as i32;
                let ppm = if is_back { (-ppm).max(limits::PPM_MIN) } else { ppm };
                only("clock-drift", &format!("on = {clock}\nppm = {ppm}"))
            }
        }
    }

    /// Returns `None` if the run has too many events.
    fn judge(&self, probe: &Probe, is_extended: bool, varies: bool, spent: &mut Spent) -> Option<Judged> {
        let document = self.document(probe, is_extended)?;
        let scenario = if varies { document.scenario_varying("fault.fault.at") } else { document.scenario() };
        let judged = Trial::new(&scenario.ok()?).judge();
        spent.runs += 1;
        spent.cost += judged.steps + OVERHEAD;
        (judged.assessment.unsettled != Some(Unsettled::TooManyEvents)).then_some(judged)
    }

    fn is_failure(&self, judged: &Judged) -> bool {
        if self.figure.group() == FigureGroup::Risk { judged.assessment.is_unsafe } else { judged.losses > 0 }
    }

    /// Returns true if the holder loses the lock, or for a risk if data is damaged.
    pub(super) fn fails(&self, probe: &Probe, spent: &mut Spent) -> Option<bool> {
        Some(self.is_failure(&self.judge(probe, false, false, spent)?))
    }

    /// Does the same as [`Experiment::fails`], and returns the starts of the fault with the same result.
    pub(super) fn fails_around(&self, probe: &Probe, spent: &mut Spent) -> Option<(bool, Region)> {
        let (fails, region) = observe(|| Some(self.is_failure(&self.judge(probe, false, true, spent)?)));
        Some((fails?, region))
    }

    /// Returns the takeover or the overlap of a run.
    pub(super) fn time(&self, probe: &Probe, spent: &mut Spent) -> Option<Measured> {
        if self.schedule().is_some() {
            return self.until_next_run(probe, spent);
        }
        let usual = self.judge(probe, false, false, spent)?;
        let time = |judged: &Judged| match self.figure {
            Figure::Overlap => judged.verdict.concurrent_work,
            _ => judged.longest_idle,
        };
        let may_grow =
            if self.figure == Figure::Overlap { time(&usual) > Span::ZERO } else { usual.ends_idle };
        let longer = if may_grow { self.judge(probe, true, false, spent)? } else { usual };
        let is_extended = time(&longer) > time(&usual);
        let is_endless = match self.figure {
            Figure::Overlap => is_extended && time(&longer) >= time(&usual) + longer.end.since(usual.end),
            _ => longer.ends_idle,
        };
        Some(Measured { time: time(&longer), is_extended, is_endless })
    }
}

/// A takeover or an overlap.
#[derive(Clone, Copy, Debug)]
pub(super) struct Measured {
    pub(super) time: Span,
    /// True if only the extended run shows all of it.
    pub(super) is_extended: bool,
    /// True if it lasts until the end of that run.
    pub(super) is_endless: bool,
}

/// Returns the text of the scenario in which the holder works and nothing fails.
pub(super) fn without_fault(configuration: &Configuration, probe: &Probe, duration: Span) -> String {
    let duration = duration.min(limits::HORIZON_MAX);
    scenario(configuration, probe, ("No fault", duration), &work(duration.times(2)), None)
}

fn work(length: Span) -> String {
    format!("  {{ work = \"{}\" }},\n", Dur(length))
}

fn scenario(
    configuration: &Configuration,
    probe: &Probe,
    (title, duration): (&str, Span),
    steps: &str,
    figure: Option<Figure>,
) -> String {
    let with_stores = figure.is_some_and(|figure| figure.group() == FigureGroup::Risk);
    let schedule = figure.and_then(|figure| configuration.schedule_for(figure));
    let Configuration { holder, candidate, others, lock, lock_name, writes, .. } = configuration;
    let (title, duration, seed) = (string(title), Dur(duration), probe.seed);
    let mut text = format!("version = 1\ntitle = {title}\nduration = \"{duration}\"\nseed = {seed}\n");
    section(&mut text, "[network]", &configuration.network(with_stores));
    for host in configuration.hosts(with_stores) {
        section(&mut text, "[[host]]", &host);
    }
    section(&mut text, "[lock]", lock);
    for store in writes.stores.iter().filter(|_| with_stores) {
        section(&mut text, "[[store]]", store);
    }
    let waiting = std::iter::once(candidate).chain(others).map(|party| (party, probe.candidate));
    for (party, start) in std::iter::once((holder, 0)).chain(waiting) {
        let start = string(&Dur(configuration.on_clock_of(party, span(probe.holder + start))).to_string());
        let (name, mut keys) = (&party.name, keys(party, figure));
        if let Some(schedule) = schedule.filter(|_| *name == candidate.name) {
            keys.insert("every", string(&Dur(schedule.every).to_string()));
            keys.insert("wait", string("skip"));
        }
        section(&mut text, &format!("[[worker]]\nname = {}\nstart = {start}", string(name)), &keys);
        let _ = writeln!(text, "program = [\n  {},\n{steps}]", step("acquire", lock_name));
    }
    text
}

/// Returns the keys of a worker, without the behavior that would hide the figure.
fn keys(party: &Party, figure: Option<Figure>) -> Table {
    let (mut keys, longest) = (party.keys.clone(), Value::String(Dur(limits::HORIZON_MAX).to_string()));
    if figure != Some(Figure::Job)
        && party.resolved.renew.as_ref().is_some_and(|renew| renew.max_duration.is_some())
    {
        let mut renew = keys.get("renew").and_then(Value::as_table).cloned().unwrap_or_default();
        renew.insert("max_duration", longest.clone());
        keys.insert("renew", Value::Table(renew));
    }
    match figure {
        // A failover after the takeover would otherwise cause a second one.
        Some(Figure::TakeoverFailover) => keys.insert("on_lock_loss", string("stop")),
        // A paused worker would repeat its own write when it resumes, which no lock prevents.
        Some(figure) if figure.group() == FigureGroup::Risk => keys.insert("store_timeout", longest),
        Some(_) | None => {}
    }
    keys
}

fn section(text: &mut String, heading: &str, keys: &Table) {
    let _ = writeln!(text, "\n{heading}");
    for (key, value) in keys.iter() {
        let _ = writeln!(text, "{key} = {value}");
    }
}
