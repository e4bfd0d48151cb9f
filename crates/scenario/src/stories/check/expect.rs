//! Compares a run with the expectations of its document. `explore` checks those that must hold for
//! every value of a duration, and tolerances.

use document::model::{
    Expect, ExpectAssessment, ExpectEvent, ExpectGrant, ExpectVerdict, ExpectWrite, Names,
};
use document::text::{self, instant, length};
use document::{Dur, Expected, ValueChange};
use explain::words::events::Event;
use judge::assessment::Assessment;
use judge::facts::{Lease, Write};
use judge::verdict::Verdict;
use judge::verdict::verdict_number::{Amount, numbers};
use kernel::{SimTime, Span};

use crate::present::report::writes;
use crate::present::run::Run;
use crate::stories::check::damage;

/// Result of one expectation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Outcome {
    /// Expectation in words: "stale_accepted = 1", "a write by A, with token 7, rejected".
    pub what: String,
    pub ok: bool,
    /// Actual value; empty if the expectation holds.
    pub got: String,
    /// Value with which a run contradicts the expectation: one of its range, or a longer `duration`.
    pub counterexample: Option<ValueChange>,
    /// True if a tolerance or an expectation for a range of values holds in all runs that were tried, but
    /// is not proven for the others.
    pub is_sampled: bool,
    /// True if the expectation is not met, because the run can neither show nor rule out damage.
    pub is_unknown: bool,
    /// Link to a run that contradicts a required tolerance: the part of the page's address from `#` on.
    pub link: Option<String>,
}

/// Maximum number of near matches in a failure message.
const CANDIDATES_MAX: usize = 3;

/// Checks all expectations of a run's scenario. Each number of an expected verdict gives its own
/// result. Times are compared to the millisecond. A run that stopped early always has a failed
/// result, and so has a required tolerance, which one run cannot show.
///
/// Damage that the run does after its duration counts too, so this can continue the simulation. A scenario without
/// expectations is expected to do no damage.
pub fn check_expectations(run: &Run) -> Vec<Outcome> {
    let mut outcomes = Vec::new();
    if let Some(at) = run.stopped_at {
        let what = "the simulation reaches its end".to_owned();
        let got = format!("it stopped at {}: too many events", instant(at));
        outcomes.push(Outcome { what, got, ..Outcome::default() });
    }
    let of_this_run = run.scenario.expect.iter().filter(|expect| expect.for_every.is_none());
    outcomes.extend(of_this_run.flat_map(|expect| check_one(run, expect)));
    if run.stopped_at.is_none() {
        damage::fail_for_later_damage(run, &mut outcomes);
        outcomes.extend(damage::check_default(run));
    }
    outcomes
}

pub(crate) fn check_one(run: &Run, expect: &Expect) -> Vec<Outcome> {
    let Expect { for_every: _, assessment, verdict, grant, write, event, tolerances } = expect;
    let tolerances = tolerances.iter().flat_map(|tolerances| tolerances.required()).map(|(name, _)| {
        outcome(format!("tolerance {name}"), false, || "no value: one run cannot show a tolerance".to_owned())
    });
    let orphans = verdict.as_ref().and_then(|verdict| verdict.orphans);
    let orphans = orphans
        .map(|wanted| number_outcome("orphans", wanted.map(Amount::Count), Amount::Count(run.orphans())));
    let verdict = verdict.iter().flat_map(|verdict| check_verdict(&run.verdict, verdict));
    assessment
        .iter()
        .flat_map(|expect| check_assessment(run.assessment, expect))
        .chain(verdict)
        .chain(orphans)
        .chain(grant.iter().map(|grant| grant_outcome(run, grant)))
        .chain(write.iter().map(|write| write_outcome(run, write)))
        .chain(event.iter().map(|event| event_outcome(run, event)))
        .chain(tolerances)
        .collect()
}

/// Compares an assessment with the expected one. Each of its two parts gives its own result.
pub fn check_assessment(assessment: Assessment, expect: &ExpectAssessment) -> Vec<Outcome> {
    let parts = [
        ("data", &expect.data, assessment.data.name()),
        ("availability", &expect.availability, assessment.availability.name()),
    ];
    let check = |(key, wanted, got): (&str, &Option<Names>, &str)| {
        let wanted: Vec<&str> = wanted.as_ref()?.iter().collect();
        let what = format!("{key} = {}", text::join_words(&wanted, "or"));
        Some(outcome(what, wanted.contains(&got), || format!("{key} = {got}")))
    };
    parts.into_iter().filter_map(check).collect()
}

/// Compares a verdict with the expected numbers. Each number gives its own result. The deprecated
/// `orphans` is not part of a verdict; [`check_expectations`] checks it.
pub fn check_verdict(verdict: &Verdict, expect: &ExpectVerdict) -> Vec<Outcome> {
    let expected = numbers(verdict).filter_map(|(number, got)| Some((number, number.expected(expect)?, got)));
    expected.map(|(number, wanted, got)| number_outcome(number.name(), wanted, got)).collect()
}

fn number_outcome(name: &str, wanted: Expected<Amount>, got: Amount) -> Outcome {
    let compared = |amount: Amount| match amount {
        Amount::Time(time) => millis(time),
        Amount::Count(count) => count,
    };
    let what = format!("{name} = {}", wanted.map(Amount::text).describe("more", "less"));
    let is_met = wanted.map(compared).accepts(compared(got));
    outcome(what, is_met, || format!("{name} = {}", got.text()))
}

fn grant_outcome(run: &Run, expect: &ExpectGrant) -> Outcome {
    let ExpectGrant { lock, worker, token, at, until, times } = expect;
    let what = sentence(
        "a grant",
        [
            lock.as_ref().map(|lock| format!("of {lock}")),
            worker.as_ref().map(|worker| format!("to {worker}")),
            token.map(|token| format!("with token {token}")),
            at.map(|at| format!("at {}", instants(at))),
            until.map(|until| format!("until {}", instants(until))),
            times.map(occurrences),
        ],
    );
    let first_until = |lease: &Lease| lease.deadlines.first().map(|deadline| deadline.until);
    let mismatches = |lease: &Lease| {
        vec![
            matches_field(lock.as_deref(), |lock| lock == &*lease.lock),
            matches_field(worker.as_deref(), |name| name == run.name(lease.worker)),
            matches_field(*token, |token| Some(token) == lease.token),
            matches_field(*at, |at| is_at(at, lease.granted)),
            matches_field(*until, |until| first_until(lease).is_some_and(|instant| is_at(until, instant))),
        ]
    };
    let describe = |lease: &Lease| {
        let until = first_until(lease).map_or_else(String::new, |until| format!(" until {}", instant(until)));
        format!(
            "to {} with {} at {}{until}",
            run.name(lease.worker),
            text::token(lease.token),
            instant(lease.granted)
        )
    };
    best_match((what, *times), "no grants", run.facts.leases.iter(), mismatches, describe)
}

fn write_outcome(run: &Run, expect: &ExpectWrite) -> Outcome {
    let ExpectWrite { store, worker, token, at, accepted, stale, times } = expect;
    let what = sentence(
        "a write",
        [
            worker.as_ref().map(|worker| format!("by {worker}")),
            store.as_ref().map(|store| format!("to {store}")),
            token.map(|token| format!("with token {token}")),
            at.map(|at| format!("at {}", instants(at))),
            accepted.map(|accepted| accepted_word(accepted).to_owned()),
            stale.map(|stale| stale_word(stale).to_owned()),
            times.map(occurrences),
        ],
    );
    let mismatches = |write: &&Write| {
        vec![
            matches_field(store.as_deref(), |name| name == run.name(write.store)),
            matches_field(worker.as_deref(), |name| name == run.name(write.worker)),
            matches_field(*token, |token| Some(token) == write.token),
            matches_field(*at, |at| is_at(at, write.at)),
            matches_field(*accepted, |accepted| accepted == write.accepted),
            matches_field(*stale, |stale| stale == write.stale),
        ]
    };
    let describe = |write: &&Write| {
        let (worker, store) = (run.name(write.worker), run.name(write.store));
        let token = write.token.map_or_else(|| "no token".to_owned(), |token| format!("token {token}"));
        let (accepted, stale) = (accepted_word(write.accepted), stale_word(write.stale));
        format!("by {worker} to {store} with {token} at {}, {accepted}, {stale}", instant(write.at))
    };
    let all: Vec<&Write> = writes(run).collect();
    best_match((what, *times), "no writes", all.iter(), mismatches, describe)
}

fn event_outcome(run: &Run, expect: &ExpectEvent) -> Outcome {
    let ExpectEvent { at, process, kind, contains, times } = expect;
    let what = sentence(
        "an event",
        [
            process.as_ref().map(|process| format!("of {process}")),
            kind.map(|kind| format!("of kind {}", kind.name())),
            at.map(|at| format!("at {}", instants(at))),
            contains.as_ref().map(|text| format!("containing {text:?}")),
            times.map(occurrences),
        ],
    );
    let mismatches = |event: &Event| {
        vec![
            matches_field(process.as_deref(), |name| name == run.name(event.process)),
            matches_field(*kind, |kind| kind == event.kind),
            matches_field(*at, |at| is_at(at, event.at)),
            matches_field(contains.as_deref(), |text| event.text.contains(text)),
        ]
    };
    let describe = |event: &Event| {
        format!(
            "of {} ({}) at {}: {:?}",
            run.name(event.process),
            event.kind.name(),
            instant(event.at),
            event.text
        )
    };
    // Among equally near events, those that share the most words with the expected text come first. So
    // the result shows the current wording of an event whose text has changed.
    let words = || contains.as_deref().unwrap_or_default().split_whitespace();
    let missing = |event: &Event| words().filter(|word| !event.text.contains(word)).count();
    let mut events: Vec<_> = run.events.iter().map(|event| (missing(event), event)).collect();
    kernel::order::by_key(&mut events, |(distance, _)| *distance);
    best_match((what, *times), "no events", events.into_iter().map(|(_, event)| event), mismatches, describe)
}

/// Looks for entries that match all fields: at least one, or the expected number. If the number is wrong,
/// the result lists the entries with the fewest mismatches.
fn best_match<'a, T: 'a>(
    (what, times): (String, Option<Expected<u64>>),
    none: &str,
    entries: impl Iterator<Item = &'a T>,
    mismatches: impl Fn(&T) -> Vec<Option<bool>>,
    describe: impl Fn(&T) -> String,
) -> Outcome {
    let mut candidates: Vec<(usize, &T)> = entries
        .map(|entry| (mismatches(entry).into_iter().filter(|matches| *matches == Some(false)).count(), entry))
        .collect();
    // The sort is stable: of entries with equally many mismatches, the earliest comes first.
    kernel::order::by_key(&mut candidates, |(misses, _)| *misses);
    let matching = candidates.iter().take_while(|(misses, _)| *misses == 0).count();
    let is_met = times.unwrap_or(Expected::AtLeast(1)).accepts(matching as u64);
    outcome(what, is_met, || {
        let nearest: Vec<String> =
            candidates.iter().take(CANDIDATES_MAX).map(|(_, entry)| describe(entry)).collect();
        let nearest = if nearest.is_empty() { none.to_owned() } else { nearest.join("; or ") };
        if times.is_some() {
            format!("{}: {nearest}", occurrences(Expected::Exactly(matching as u64)))
        } else {
            nearest
        }
    })
}

fn outcome(what: String, ok: bool, got: impl FnOnce() -> String) -> Outcome {
    let got = if ok { String::new() } else { got() };
    Outcome { what, ok, got, ..Outcome::default() }
}

/// Checks one field of an entry. Returns `None` if the expectation does not set the field.
fn matches_field<T>(wish: Option<T>, is_met: impl FnOnce(T) -> bool) -> Option<bool> {
    wish.map(is_met)
}

fn sentence<const N: usize>(noun: &str, parts: [Option<String>; N]) -> String {
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    if parts.is_empty() { noun.to_owned() } else { format!("{noun} {}", parts.join(", ")) }
}

const fn accepted_word(accepted: bool) -> &'static str {
    if accepted { "accepted" } else { "rejected" }
}

const fn stale_word(stale: bool) -> &'static str {
    if stale { "stale" } else { "not stale" }
}

fn millis(span: Span) -> u64 {
    span.as_micros().saturating_add(500) / 1_000
}

fn is_at(wanted: Expected<Dur>, at: SimTime) -> bool {
    wanted.map(|wanted| millis(wanted.0)).accepts(millis(at.since(SimTime::ZERO)))
}

/// Describes how often something occurs: "once", "2 or more times".
fn occurrences(times: Expected<u64>) -> String {
    if times == Expected::Exactly(1) {
        return "once".to_owned();
    }
    format!("{} times", times.map(|times| times.to_string()).describe("more", "less"))
}

fn instants(wanted: Expected<Dur>) -> String {
    wanted.map(|at| length(at.0)).describe("later", "earlier")
}
