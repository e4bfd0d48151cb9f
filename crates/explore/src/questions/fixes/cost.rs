//! Simulates the cost of a configuration. One crash estimates the takeover, which is enough to rank remedies.

use document::Dur;
use document::model::{
    Acquire, After, At, Crash, FailureMode, Fault, PowerOff, Release, Scenario, Step as ProgramStep, Wait,
    Work, Worker,
};
use kernel::Span;
use scenario::facts::Belief;
use scenario::{Run, report};

use super::Cost;
use super::price::loses_host;
use crate::kit::lab::Lab;

/// Maximum steps of a run with a complete trace, which needs much memory.
pub(super) const RECORDED_MAX: u64 = 100_000;

pub(super) fn without_faults(scenario: Scenario) -> Scenario {
    Scenario { fault: Vec::new(), ..scenario }
}

/// Returns `None` if the budget is spent.
pub(super) async fn cost(lab: &Lab, scenario: Option<Scenario>) -> Option<Cost> {
    let crash = lab.settle(scenario.clone().and_then(with_crash)).await;
    let renewals = lab.record(scenario.map(without_faults), RECORDED_MAX, renewal_rates).await;
    renewals.map(|[average, while_held]| Cost {
        takeover: crash.map_or(Span::ZERO, |crash| crash.longest_idle),
        takes_over: crash.is_some_and(|crash| !crash.ends_idle && crash.programs_finished > 0),
        renewals_per_second: average as f64 / 1e6,
        renewals_per_held_second: while_held as f64 / 1e6,
    })
}

/// Returns the renewals in a million seconds: of the run, and of the holder that renews most often.
fn renewal_rates(run: &Run) -> [u64; 2] {
    let rate = |renewals: usize, time: u64| renewals as u64 * 1_000_000_000_000 / time.max(1);
    let held = |belief: &Belief| belief.ended.map_or(run.end(), |(at, _)| at).since(belief.from);
    // The first renewal can come at once after the grant, so it says nothing about the interval.
    let first_and_more = |belief: &Belief| {
        let mut renewals = belief.stops.iter().filter(|stop| stop.put_off.is_none()).skip(1);
        Some((renewals.next()?.set, renewals.count()))
    };
    let measured = |belief: &Belief| {
        let (first, more) = first_and_more(belief).filter(|(_, more)| *more > 0)?;
        Some(rate(more, belief.last_renewal()?.set.since(first).as_micros()))
    };
    let estimated = |belief: &Belief| {
        let (first, _) = first_and_more(belief)?;
        Some(rate(1, first.since(belief.from).max(held(belief).scaled(1, 2)).as_micros()))
    };
    let beliefs = || run.facts.beliefs.iter();
    let most = beliefs().filter_map(measured).max().or_else(|| beliefs().filter_map(estimated).max());
    [rate(report::load(run).renewals, run.end().as_micros()), most.unwrap_or(0)]
}

/// Returns a scenario in which the first holder of the first lock crashes while the other workers wait.
fn with_crash(mut scenario: Scenario) -> Option<Scenario> {
    let milli = Dur(Span::from_millis(1));
    let lock = (*scenario.locks().first()?).to_owned();
    let holds = |worker: &Worker| worker.locks().contains(&lock.as_str());
    let holders = || scenario.worker.iter().filter(|worker| holds(worker));
    let first = holders().min_by_key(|worker| worker.start.unwrap_or_default())?.clone();
    // With Raft, a further worker would need a node of its own.
    if holders().count() == 1 && !scenario.lock.is_leadership() {
        let name = format!("second {}", first.name);
        scenario.worker.push(Worker { name, host: None, sidecar: None, identity: None, ..first.clone() });
    }
    let lease = scenario.lock_of(&first).granted_ttl().0;
    let rarely = lease.scaled(1, 1_000);
    for index in 0..scenario.worker.len() {
        let wait = match scenario.wait(&scenario.worker[index]) {
            Wait::Skip => Wait::Poll(Dur(rarely.max(Span::from_millis(100)))),
            Wait::Poll(every) => Wait::Poll(Dur(rarely.max(every.0))),
            wait => wait,
        };
        let worker = &mut scenario.worker[index];
        let turn = vec![
            ProgramStep::Acquire(Acquire { acquire: lock.clone() }),
            ProgramStep::Work(Work { work: Dur(Span::from_millis(10)) }),
            ProgramStep::Release(Release { release: lock.clone() }),
        ];
        let rest = vec![ProgramStep::Work(Work { work: Dur(document::limits::HORIZON_MAX) })];
        worker.program = Some(if holds(worker) { turn } else { rest });
        worker.start = (worker.name != first.name).then_some(milli);
        (worker.shutdown, worker.wait) = (None, Some(wait));
    }
    let at = At::After(After { after: "anyone acquires".to_owned(), nth: 1, plus: milli });
    let (id, on, span, enabled) = ("crash".to_owned(), "holder".to_owned(), None, true);
    let is_silent = loses_host(&scenario);
    let mode = if is_silent { FailureMode::Silent } else { FailureMode::Refused };
    // Of a worker with two processes, one would outlive a crash.
    scenario.fault = vec![if first.sidecar.is_some() || first.has_supervisor() {
        Fault::PowerOff(PowerOff { id, at, span, enabled, on })
    } else {
        Fault::Crash(Crash { id, at, span, enabled, on, mode })
    }];
    let wait = if is_silent { scenario.longest_silence() } else { lease };
    scenario.duration = Dur(wait.clamp(Span::from_secs(10), document::limits::HORIZON_MAX));
    Some(scenario)
}
