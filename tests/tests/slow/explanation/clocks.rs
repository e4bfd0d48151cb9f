//! Laws of skewed servers: times follow the clock that decides.

use kernel::{SimTime, Span};
use scenario::facts::DeadlineBy;
use scenario::focus::{LeaseEvent, MarkSubject};
use scenario::why::{ClockOwner, deciding_clock};
use scenario::{Run, simulate};

use super::drops::{Dropped, server_skews};
use super::laws::without;
use super::statements::{expiries, statements};
use crate::sampling::sample;

/// Checks a law, which returns its violations in a run. It also gets the run without the skew.
fn check(law: fn(&Run, &Run) -> Vec<String>) {
    let mut found = Vec::new();
    let mut runs = 0;
    for Dropped { name, run, .. } in server_skews(sample(160, 3_000)) {
        let skew = run.scenario.fault.last().unwrap().id();
        let plain = simulate(&without(&run.scenario, &[skew]));
        found.extend(law(&run, &plain).into_iter().map(|defect| format!("{name}: {defect}")));
        runs += 1;
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
    assert!(runs >= 100, "only {runs} runs were checked");
}

#[test]
fn a_clock_that_decides_nothing_moves_no_expiry() {
    check(|run, plain| {
        let is_moved = deciding_clock(run).owner == ClockOwner::Waiter && expiries(run) != expiries(plain);
        Vec::from_iter(is_moved.then(|| format!("{:?} instead of {:?}", expiries(run), expiries(plain))))
    });
}

#[test]
fn a_skew_that_moves_the_first_expiry_is_named_with_it() {
    check(|run, plain| {
        let (Some(&(_, at)), Some(&(_, otherwise))) = (expiries(run).first(), expiries(plain).first()) else {
            return Vec::new();
        };
        let steps: Vec<&str> = run.focus.steps.iter().map(|step| &*step.text).collect();
        let steps = steps.join(" ");
        let is_told =
            statements(&steps).iter().any(|one| one.clause.contains("lease expired") && one.at.is(at));
        let is_moved = at.max(otherwise).since(at.min(otherwise)) > Span::from_secs(1);
        let is_unexplained = run.focus.is_tested && is_told && is_moved && !steps.contains(" clock");
        Vec::from_iter(is_unexplained.then_some(steps))
    });
}

#[test]
fn the_marks_of_a_lease_agree_with_its_server() {
    check(|run, _| {
        let refuted = run.focus.marks.iter().filter(|mark| {
            let MarkSubject::Lease(index, event) = mark.subject else { return false };
            let lease = &run.facts.leases[index];
            match event {
                LeaseEvent::LastRenewal { .. } => {
                    let is_held_again =
                        lease.beliefs.iter().any(|hold| run.facts.beliefs[*hold].from > mark.at);
                    !is_held_again
                        && lease
                            .deadlines
                            .iter()
                            .any(|one| one.by == DeadlineBy::Renewal && one.set > mark.at)
                }
                LeaseEvent::LockDelay { until }
                    if run.facts.leader_terms.iter().all(|term| term.from <= mark.at) =>
                {
                    let host = run.topology.host_of(lease.ended_by);
                    let reading = |at: SimTime| run.trace.clock(host, at).unwrap().mono_at(at).as_micros();
                    let measured = reading(until) - reading(mark.at);
                    measured.abs_diff(run.scenario.lock.delay().as_micros()) > 1_000
                }
                _ => false,
            }
        });
        refuted.map(|mark| format!("{mark:?}")).collect()
    });
}
