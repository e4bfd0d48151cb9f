//! The run without a fault: when the holder renews, and how many requests the workers send.

use document::limits::HORIZON_MAX;
use document::model::Wait;
use document::{Document, Problem, Problems};
use kernel::{RecordKind, STEP_MICROS, SimTime, Span};
use scenario::{Group, Run, Simulation, Trial};

use super::Requests;
use super::configuration::Configuration;
use super::experiment::Probe;
use crate::kit::new_fault::{Form, NewFault};
use crate::kit::timed_fault::span;

/// Steps of the run without a fault above which a sheet would take minutes.
const STEPS_MAX: u64 = 600_000;

/// Instants of the run without a fault, in milliseconds after the holder's start.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Steady {
    /// First start with which the candidate finds the lock taken.
    pub(super) first_start: u64,
    /// Last whole millisecond before the holder learns of its grant.
    pub(super) before_grant: u64,
    /// First whole millisecond after that.
    acquired: u64,
    /// Instant at which the holder sends a renewal, or gets a lease that it does not renew.
    pub(super) renewal: u64,
    /// Time until the next renewal. Faults begin within it.
    pub(super) period: u64,
    /// True if all renewals are exactly one period apart.
    pub(super) is_periodic: bool,
    /// True if the candidate does not get the lock while the holder has it.
    pub(crate) is_exclusive: bool,
    /// True if the holder keeps the lock.
    pub(crate) is_kept: bool,
    /// True if two workers act at once.
    pub(crate) overlaps: bool,
    pub(super) requests: Option<Requests>,
}

pub(super) fn millis(span: Span) -> u64 {
    span.as_micros() / STEP_MICROS
}

impl Steady {
    /// Makes the run.
    pub(super) fn of(configuration: &Configuration, document: &Document) -> Result<Self, Problems> {
        let (lease, every) = (configuration.lease(), renewal_interval(configuration));
        let scenario = without_fault(configuration)?.scenario()?;
        let mut simulation = Simulation::with_budget(&scenario, STEPS_MAX);
        simulation.advance(u64::MAX);
        let run = simulation.finish();
        let refuse = |message: &str| Problems::from(document.problem_at("lock", message, None));
        if run.stopped_at.is_some() {
            return Err(refuse("four leases take too many events: the lease is too long for the heartbeats"));
        }
        let holder = run.topology.process(&configuration.holder.name);
        let Some(belief) = run.facts.beliefs.first().filter(|belief| Some(belief.worker) == holder) else {
            return Err(refuse("the first worker does not get the lock, even without a fault"));
        };
        let since_start = |at: SimTime| millis(at.since(SimTime::ZERO));
        let acquired = since_start(belief.from) + 1;
        let sent: Vec<SimTime> =
            belief.stops.iter().filter(|stop| stop.put_off.is_none()).map(|stop| stop.sent).collect();
        let skipped = early_renewals(configuration, &sent, span(2 * acquired));
        let (renewal, period) = match sent[skipped..] {
            _ if !configuration.renews() => {
                (acquired, millis(configuration.job().min(configuration.free_after())))
            }
            // Some clients count their lease from the answer, and not from the request before it.
            [_, _, one, next, ..] => {
                let request = sent_by(&run, &configuration.holder.name).take_while(|at| *at <= one).last();
                (since_start(request.unwrap_or(one)), millis(next.since(one) + Span::from_micros(999)))
            }
            _ => (acquired + millis(every), millis(every)),
        };
        let gaps: Vec<Span> = sent.windows(2).skip(1).map(|pair| pair[1].since(pair[0])).collect();
        let second = run.facts.beliefs.iter().find(|other| other.worker != belief.worker);
        let is_exclusive =
            second.is_none_or(|second| lease.is_some_and(|ttl| second.from >= SimTime::ZERO + ttl));
        let is_kept = belief.ended.is_none() && second.is_none();
        let (renewal, period) = (renewal.max(acquired), period.max(2));
        let requests =
            (is_kept && configuration.renews()).then(|| requests(&run, configuration, renewal, period));
        // A late first renewal leaves the least time for a fault.
        let first = configuration.client().renew.first.map(|first| millis(first.0));
        let late = first.filter(|first| configuration.renews() && *first > period);
        let (renewal, period) =
            late.map_or((renewal, period), |first| (acquired, first.saturating_sub(acquired).max(2)));
        Ok(Self {
            before_grant: millis(belief.from.since(SimTime::ZERO).saturating_sub(Span::from_micros(1))),
            acquired,
            first_start: (2 * acquired).min(renewal),
            renewal,
            period,
            is_periodic: late.is_none() && gaps.len() > 1 && gaps.iter().all(|gap| *gap == gaps[0]),
            is_exclusive,
            is_kept,
            overlaps: run.verdict.concurrent_work > Span::ZERO,
            requests,
        })
    }

    /// Returns true if the holder loses its lock when all servers restart right after the grant. Makes that run.
    pub(super) fn restart_loses_lock(&self, configuration: &Configuration) -> bool {
        let on = configuration.scenario.lock.nodes().to_vec();
        let restart = NewFault { form: Form::Crash, on, other_side: Vec::new(), length: Some(span(1)) };
        let scenario = without_fault(configuration).ok().filter(|_| self.is_kept).and_then(|mut small| {
            restart.add_to(&mut small, span(self.acquired)).ok()?;
            small.scenario().ok()
        });
        scenario.is_some_and(|scenario| Trial::new(&scenario).judge().losses > 0)
    }
}

/// Returns the time between two renewals, or one that stands for it.
fn renewal_interval(configuration: &Configuration) -> Span {
    let every = Some(configuration.client().every).filter(|every| *every > Span::ZERO);
    every.unwrap_or(Span::from_secs(10)).min(configuration.free_after())
}

/// Returns the small scenario that lasts for four leases and eight renewals.
fn without_fault(configuration: &Configuration) -> Result<Document, Problem> {
    let start = configuration.round_trip().times(10) + Span::from_millis(1);
    let leases = configuration.lease().unwrap_or_default().times(4);
    let duration = start + leases.max(renewal_interval(configuration).times(8));
    let probe = Probe { candidate: millis(start), ..Probe::FIRST };
    let mut small = configuration.small(&probe, duration.min(HORIZON_MAX), None)?;
    configuration.renew_for_ever(&mut small)?;
    Ok(small)
}

/// Returns the number of further renewals that must pass before a fault, so that a candidate that starts at `first_start`
/// can poll again just before the lease expires.
fn early_renewals(configuration: &Configuration, sent: &[SimTime], first_start: Span) -> usize {
    let wait = configuration.scenario.wait(&configuration.candidate);
    let (Wait::Poll(every), Some(lease)) = (wait, configuration.lease()) else { return 0 };
    let second_poll = SimTime::ZERO + first_start + every.0 + configuration.round_trip();
    sent.windows(2).skip(2).position(|pair| pair[0] + lease > second_poll).unwrap_or(0)
}

/// Returns the instants at which a worker, or its sidecar, sends requests to the lock service.
fn sent_by<'r>(run: &'r Run, name: &str) -> impl Iterator<Item = SimTime> + use<'r> {
    let worker = run.topology.process(name);
    let senders = [worker, worker.and_then(|worker| run.topology.sidecar_of(worker))];
    run.trace.records().iter().filter_map(move |record| {
        let RecordKind::Sent { to, .. } = &record.what else { return None };
        let is_request = senders.contains(&Some(record.process))
            && run.topology.group(Group::LockService).any(|server| server.process == *to);
        is_request.then_some(record.at)
    })
}

/// Counts the requests of whole periods.
fn requests(run: &Run, configuration: &Configuration, renewal: u64, period: u64) -> Requests {
    let length = (millis(run.scenario.duration.0).saturating_sub(renewal) / period).max(1) * period;
    let counted = SimTime::from_millis(renewal)..SimTime::from_millis(renewal + length);
    let of = |name: &str| {
        let sent = sent_by(run, name).filter(|at| counted.contains(at));
        (sent.count() as u64 * 1_000_000 + length / 2) / length
    };
    // A candidate that skips its run asks once in each run, and not at the interval of the experiment.
    let (asked, runs) = (of(&configuration.candidate.name), configuration.schedule());
    let per_run = |poll| runs.map_or(0, |runs| asked * millis(poll) / millis(runs.every).max(1));
    let candidate = configuration.poll_of_skip().map_or(asked, per_run);
    Requests { holder: of(&configuration.holder.name), candidate }
}
