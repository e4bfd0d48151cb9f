//! Answers a move in one or two sentences: what differs from one other run, and the result of that run.

mod contrast;
mod mechanism;

use document::text::{possessive, rounded_length};
use judge::assessment::Assessor;
use judge::world::topology::Group;
use kernel::{FaultId, Span};

use self::contrast::Contrasts;
use super::phrases::fault_name;
use super::sentence::Phrase;
use super::terms::by_service;
use super::verdict::Summary;
use crate::circumstance::Circumstance;
use crate::clock_use::LeaseClock;
use crate::comparison::{Comparison, Contrast, Parting, ResultDifference};
use crate::course::{Entry, What};
use crate::roles::{Evidence, FaultRole, FaultTest, Tried};

/// Maximum number of words of an answer. A number and its unit count as two.
const WORDS_MAX: usize = 30;

pub const NO_CHANGE: &str = "No grant and no write changes.";

/// Says what an edit has changed. `before` is the run before it.
pub fn of_edit(run: &Assessor<'_>, before: &Assessor<'_>, comparison: &Comparison) -> String {
    let result = match other_result(comparison.result, before) {
        Some(result) => format!("Before{result}"),
        None if comparison.result == ResultDifference::Shared && comparison.has_changes => {
            return with_events(run, "Now ", &comparison.deciding, ".")
                .unwrap_or_else(|| "The run takes another course.".to_owned());
        }
        None if comparison.has_changes => "The main result is the same.".to_owned(),
        None => NO_CHANGE.to_owned(),
    };
    with_events(run, "Now ", &comparison.deciding, &format!(". {result}")).unwrap_or(result)
}

/// Says what a fault does.
pub fn of_fault(run: &Assessor<'_>, test: &FaultTest) -> String {
    let FaultTest { fault, role, comparison, .. } = test;
    let name = fault_name(run.activity.topology, run.activity.facts, *fault);
    let is_idle = *role == FaultRole::None;
    let is_shared =
        comparison.result == ResultDifference::Shared && matches!(test.evidence, Evidence::Without(_));
    let ending = |name: &str| {
        if is_idle {
            format!(". {NO_CHANGE}")
        } else if is_shared {
            ".".to_owned()
        } else {
            format!(". {}", evidence(test, name))
        }
    };
    // A mechanism does not name its fault, so the result has to.
    let named = ending(&name.to_string());
    let by_mechanism =
        mechanism::of_failover(run, test, &named).or_else(|| mechanism::of_skew(run, test, &named));
    match by_mechanism
        .or_else(|| with_events(run, &format!("With {name}, "), &comparison.deciding, &ending("it")))
    {
        Some(answer) => answer,
        None if is_idle => of_idle_fault(run, *fault, comparison.is_same_picture),
        None if is_shared && !comparison.has_changes => of_idle_fault(run, *fault, false),
        None => evidence(test, &name.to_string()),
    }
}

/// States the result of the run that shows best what the fault with this `name` does.
fn evidence(FaultTest { role, comparison, evidence, .. }: &FaultTest, name: &str) -> String {
    let summary = |tried: &Tried| Summary::of(&tried.run.assessor()).lead;
    match evidence {
        Evidence::LongerWithout(longer) => format!("Without {name}, in a longer run: {}", summary(longer)),
        Evidence::LongerWith(longer) => format!("With {name}, in a longer run: {}", summary(longer)),
        Evidence::Without(_) if comparison.result == ResultDifference::Shared => {
            format!("Without {name}, the run takes another course.")
        }
        Evidence::Without(without) => {
            let result = other_result(comparison.result, &without.run.assessor()).unwrap_or_else(|| {
                let reason = if *role == FaultRole::Causes { " for another reason" } else { "" };
                format!(", the main result is the same{reason}.")
            });
            let is_further = comparison.result == ResultDifference::Outage;
            format!("Without {name}{}{result}", if is_further { ", in addition" } else { "" })
        }
    }
}

pub fn of_idle_fault(run: &Assessor<'_>, fault: FaultId, is_same_picture: bool) -> String {
    idle_phrase(run, fault, is_same_picture).sentence()
}

/// Says that a fault plays no part, and why. For a skew, names the clock that counts.
pub(super) fn idle_phrase(run: &Assessor<'_>, fault: FaultId, is_same_picture: bool) -> Phrase {
    use Circumstance::{DoesNotLead, IsDown, Monotonic, NoTarget, WaiterDecides};
    let lead = idleness(run, fault, is_same_picture);
    let reason = match (Circumstance::of(run, fault), LeaseClock::of(run, fault)) {
        (Some(own @ (NoTarget | IsDown(_) | Monotonic(_) | WaiterDecides(_) | DoesNotLead(_))), _)
        | (Some(own), None) => circumstance_phrase(run, own),
        (_, Some(clock)) => mechanism::lease_clock(run, clock),
        (None, None) => return lead,
    };
    let whole = lead.clone().join(": ", &reason);
    if word_count(&whole.to_string()) <= WORDS_MAX { whole } else { lead }
}

fn idleness(run: &Assessor<'_>, fault: FaultId, is_same_picture: bool) -> Phrase {
    let name = fault_name(run.activity.topology, run.activity.facts, fault);
    let what = if is_same_picture { " changes nothing" } else { " changes no grant and no write" };
    let has_end = run.activity.topology.fault(fault).span.is_some();
    let outlasts_run = has_end && run.activity.facts.block(fault).is_some_and(|block| block.until.is_none());
    name.then(what).then(if outlasts_run { " before the run ends" } else { "" })
}

/// Labels the place at which the runs with and without a fault part: with the fault's name, and with a pronoun.
pub fn parting_labels(run: &Assessor<'_>, fault: FaultId, Parting { entry, is_own }: Parting) -> [String; 2] {
    let name = fault_name(run.activity.topology, run.activity.facts, fault);
    let (run_word, event) = (if is_own { "with" } else { "without" }, Contrasts::of(run).event(entry));
    [format!("{run_word} {name}: {event}"), format!("{run_word} it: {event}")]
}

pub fn circumstance_text(run: &Assessor<'_>, circumstance: Circumstance) -> String {
    circumstance_phrase(run, circumstance).sentence()
}

fn circumstance_phrase(run: &Assessor<'_>, circumstance: Circumstance) -> Phrase {
    let topology = run.activity.topology;
    let about = |process, rest: &str| Phrase::by(topology.name(process), rest);
    match circumstance {
        Circumstance::NotBegun => Phrase::words("it does not begin in this run"),
        Circumstance::NoTarget => Phrase::words("it finds no target"),
        Circumstance::Monotonic(process) => {
            let is_server = topology.members[process.index()].group == Group::LockService;
            if is_server && run.scenario.lock.is_queue() && run.scenario.has_preset() {
                return Phrase::words(
                    "the simulated queue has no wall clock, although the real one may use it",
                );
            }
            let rest = "measures leases on the monotonic clock, which a jump does not move";
            if is_server { by_service(run.scenario, rest) } else { about(process, rest) }
        }
        Circumstance::WaiterDecides(server) => Phrase::words(format!(
            "the waiting worker's clock decides when a lease is over, not {}",
            possessive(topology.name(server))
        )),
        Circumstance::StoreReadsNoClock(store) => about(store, "reads no clock to decide a write"),
        Circumstance::DoesNotLead(server) => about(server, "does not lead then"),
        Circumstance::DoesNotHold(worker) => about(worker, "does not hold the lock then"),
        Circumstance::KeepsLock(worker) => about(worker, "does not lose the lock meanwhile"),
        Circumstance::IsDown(process) => about(process, "is already down"),
        Circumstance::IsPaused(process) => about(process, "is already paused"),
        Circumstance::IsCutOff(process) => about(process, "is already cut off"),
        Circumstance::SendsNoWrite(worker) => about(worker, "sends no write meanwhile"),
        Circumstance::GetsNoWrite(store) => {
            Phrase::words(format!("no write reaches {} then", topology.name(store)))
        }
    }
}

/// Returns the rest of a sentence about the result of the other run; `None` if that run has nothing else to tell.
fn other_result(difference: ResultDifference, other: &Assessor<'_>) -> Option<String> {
    let quoted = match difference {
        ResultDifference::Summary => Summary::of(other).lead,
        ResultDifference::Outage => Summary::of(other).outage?,
        ResultDifference::ConcurrentWork if other.verdict.concurrent_work == Span::ZERO => {
            return Some(", no two workers worked at once.".to_owned());
        }
        ResultDifference::ConcurrentWork => Summary::of(other).at_once?,
        ResultDifference::Loss => return Some(", no holder lost its lock.".to_owned()),
        ResultDifference::StaleWrite if other.late_writes().next().is_some() => {
            return Some(", a write was late, but none was stale.".to_owned());
        }
        ResultDifference::StaleWrite => return Some(", no write was stale.".to_owned()),
        ResultDifference::Wait => {
            return Some(format!(
                ", the longest time without work was {}.",
                rounded_length(other.longest_idle())
            ));
        }
        ResultDifference::Shared | ResultDifference::None => return None,
    };
    Some(format!(": {quoted}"))
}

/// Puts as many of the `deciding` events before the `ending` as the limit of words allows. Returns `None` if that is none.
fn with_events(run: &Assessor<'_>, lead: &str, deciding: &[Contrast], ending: &str) -> Option<String> {
    let contrasts = Contrasts::of(run);
    let mut answers = (1..=deciding.len())
        .rev()
        .flat_map(|count| [(count, true), (count, false)])
        .filter_map(|(count, with_reason)| {
            let mut told = deciding[..count].to_vec();
            kernel::order::by_key(&mut told, |contrast| {
                let Entry { at, what, .. } = contrast.entry();
                // A lease ends before the grant at the same instant.
                (matches!(contrast, Contrast::Lacks { .. }), at, what == What::Granted)
            });
            let events =
                Phrase::list(&told.iter().map(|contrast| contrasts.clause(*contrast)).collect::<Vec<_>>())?;
            let reason = told.last().and_then(|last| contrasts.reason(*last));
            let reason = if with_reason { format!(": {}", reason?) } else { String::new() };
            Some(format!("{lead}{events}{reason}{ending}"))
        });
    answers.find(|answer| word_count(answer) <= WORDS_MAX)
}

fn word_count(text: &str) -> usize {
    text.split_whitespace().count()
}
