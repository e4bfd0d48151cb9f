//! Faults that a document does not have, and the points at which they are tried against a fix.

use document::Dur;
use document::model::{After, At, Scenario, Step, Worker, visit};
use kernel::Span;

use crate::kit::new_fault::NewFault;
use crate::{AddedFault, HolderFault};

/// Time for which the servers are down in a restart.
const RESTART: Span = Span::from_millis(200);
/// Time after a grant or a worker's start by which the work is under way.
const UNDER_WAY: Span = Span::from_millis(700);
/// Time after the start of the document's first fault at which another one joins it.
const JOINS: Span = Span::from_millis(500);

/// A fault that the document does not have.
pub(super) struct OtherFault {
    pub(super) kind: AddedFault,
    pub(super) size: Option<Span>,
    /// Faults that begin together, such as a crash of each server.
    pub(super) parts: Vec<NewFault>,
}

/// A start of the other faults.
pub(super) struct Start {
    pub(super) at: At,
    /// True if the faults of the document stay enabled.
    pub(super) is_combined: bool,
}

/// Returns a round time by which a lock that lasts for `lease` has been taken over.
pub(super) fn beyond(scenario: &Scenario, lease: Span) -> Span {
    let unit = Span::from_secs(if lease > Span::from_secs(60) { 60 } else { 10 });
    (lease.times(2) + scenario.lock.delay().0 + unit).rounded_up_to(unit)
}

pub(super) fn other_faults(scenario: &Scenario) -> Vec<OtherFault> {
    let (long, servers) = (beyond(scenario, scenario.longest_lease()), scenario.lock.nodes());
    let of_holder = |fault: HolderFault, size| OtherFault {
        kind: fault.added(),
        size: Some(size),
        parts: vec![fault.of("holder", size)],
    };
    let of_servers = |kind, size, fault: &dyn Fn(&str) -> NewFault| OtherFault {
        kind,
        size,
        parts: servers.iter().map(|server| fault(server)).collect(),
    };
    // Without a store, the danger is a holder that resumes and starts a late renewal.
    let pause = if scenario.store.is_empty() { HolderFault::Pause } else { HolderFault::PauseBeforeSend };
    let mut all = vec![of_holder(pause, long)];
    if !servers.is_empty() {
        all.extend([
            of_holder(HolderFault::Partition, beyond(scenario, scenario.longest_silence())),
            of_servers(AddedFault::Restart, None, &|on| NewFault::crash(on, Some(RESTART))),
            of_servers(AddedFault::ClockJump, Some(long), &|on| NewFault::clock_jump(on, long, false)),
        ]);
    }
    if let Some(pause) = NewFault::slow_stores(scenario).into_iter().next() {
        all.push(OtherFault { kind: AddedFault::StorePause, size: pause.length(), parts: vec![pause] });
    }
    all
}

/// Returns points of the work at which a fault is dangerous, one just after the last worker's start, and one
/// just after the document's first fault.
pub(super) fn starts(scenario: &Scenario) -> Vec<Start> {
    let has = |is_it: fn(&Step) -> bool| scenario.worker.iter().any(|worker| has_step(worker, is_it));
    let after = |event: &str, nth, plus| At::After(After { after: event.to_owned(), nth, plus: Dur(plus) });
    let mut alone = Vec::new();
    if has(|step| matches!(step, Step::Acquire(_))) {
        alone.push(after("anyone acquires", 1, UNDER_WAY));
    }
    if has(|step| matches!(step, Step::Check(_))) {
        alone.push(after("anyone checks", 1, Span::ZERO));
    }
    if has(|step| matches!(step, Step::Write(_))) {
        alone.extend([1, 3].map(|nth| after("anyone writes", nth, Span::ZERO)));
    }
    // Until then, a holder may have no rival.
    let last = scenario.worker.iter().filter_map(|worker| worker.start).max().unwrap_or_default().0;
    if last > UNDER_WAY {
        alone.push(At::Instant(Dur(last + UNDER_WAY)));
    }
    let combined = scenario.fault.iter().filter(|fault| fault.enabled()).find_map(|fault| match fault.at() {
        At::Instant(at) => Some(Start { at: At::Instant(Dur(at.0 + JOINS)), is_combined: true }),
        At::After(_) => None,
    });
    alone.into_iter().map(|at| Start { at, is_combined: false }).chain(combined).collect()
}

fn has_step(worker: &Worker, is_it: fn(&Step) -> bool) -> bool {
    let mut found = false;
    for steps in [&worker.program, &worker.shutdown].into_iter().flatten() {
        visit(steps, &mut |step| found |= is_it(step));
    }
    found
}
