//! Checks for damage in a run that is continued until it has settled, because a scenario can end before its damage.

use document::model::{Expect, ExpectAssessment, ExpectVerdict, Scenario};
use document::{Dur, Expected, Path, ScenarioKey, ValueChange};
use explain::words::reasons::unsettled_reason;
use judge::assessment::{Data, Tone};
use judge::trial::Judged;
use kernel::SimTime;

use crate::present::run::{Run, simulate};
use crate::stories::check::expect::{Outcome, check_one};

/// Fails the results of the expectations that hold at the end of a run, but rule out damage that follows.
pub(super) fn fail_for_later_damage(run: &Run, outcomes: &mut [Outcome]) {
    let of_this_run = run.scenario.expect.iter().filter(|expect| expect.for_every.is_none());
    let mut limits: Vec<Expect> = of_this_run.map(|expect| limits_on_damage(expect, run)).collect();
    limits.retain(|limits| *limits != Expect::default());
    if limits.is_empty() || run.is_recorded() {
        return;
    }
    let settled = run.settled();
    if settled.end <= run.end() || !settled.assessment.violates_safety(&settled.verdict) {
        return;
    }
    let duration = duration_of(&settled);
    let longer = with_later_damage(run, duration);
    for failure in limits.iter().flat_map(|limits| check_one(&longer, limits)).filter(|later| !later.ok) {
        if let Some(outcome) = outcomes.iter_mut().find(|outcome| outcome.ok && outcome.what == failure.what)
        {
            *outcome = after_the_end(failure, duration);
        }
    }
}

/// Returns the result for a scenario without expectations, which is expected to do no damage.
pub(super) fn check_default(run: &Run) -> Option<Outcome> {
    let mut questions = run.scenario.step.iter().filter_map(|step| step.ask.as_ref());
    if !run.scenario.expect.is_empty() || questions.any(|ask| !ask.expect.is_empty()) {
        return None;
    }
    let is_final = run.assessment.data == Data::Damaged || run.is_recorded();
    let settled = (!is_final).then(|| run.settled());
    let assessment = settled.map_or(run.assessment, |settled| settled.assessment);
    let outcome =
        Outcome { what: "no damage, as the scenario has no expectations".to_owned(), ..Outcome::default() };
    let unknown = |why: &str| Outcome {
        got: format!("an unknown outcome ({why})"),
        is_unknown: true,
        ..outcome.clone()
    };
    Some(match assessment.data {
        Data::Intact if run.is_left_open() => {
            unknown("the model leaves out something that could do damage with its faults")
        }
        Data::Intact => Outcome { ok: true, ..outcome },
        Data::NotModelled => unknown("the workers have no common store, so damage is not modelled"),
        Data::Open => unknown(&assessment.unsettled.map(unsettled_reason).unwrap_or_default()),
        Data::Damaged => {
            let failure = Outcome { got: "data = damaged".to_owned(), ..outcome };
            match settled {
                Some(settled) => after_the_end(failure, duration_of(&settled)),
                None => failure,
            }
        }
    })
}

/// Returns the parts of an expectation that can rule out further damage. The others describe the run up to its duration.
fn limits_on_damage(expect: &Expect, run: &Run) -> Expect {
    // A number that demands the violation of the run says nothing about further ones.
    let has_violation = run.assessment.violates_safety(&run.verdict);
    let is_limit = |count: &Expected<u64>| !has_violation || count.accepts(0);
    // "Open" alone says that the outcome is still to come.
    let data = expect.assessment.as_ref().and_then(|assessment| assessment.data.clone());
    let data = data.filter(|names| names.iter().any(|name| name != Data::Open.name()));
    let verdict = expect.verdict.as_ref().map(|all| ExpectVerdict {
        stale_accepted: all.stale_accepted.filter(is_limit),
        corrupting: all.corrupting.filter(is_limit),
        unlocked_accepted: all.unlocked_accepted.filter(is_limit),
        duplicates: all.duplicates.filter(is_limit),
        lost_acks: all.lost_acks.filter(is_limit),
        concurrent_work: all.concurrent_work.filter(|time| is_limit(&time.map(|time| time.0.as_micros()))),
        ..ExpectVerdict::default()
    });
    Expect {
        assessment: data.map(|data| ExpectAssessment { data: Some(data), availability: None }),
        verdict: verdict.filter(|verdict| *verdict != ExpectVerdict::default()),
        write: expect.write.clone().filter(|write| write.times.as_ref().is_some_and(is_limit)),
        event: expect.event.clone().filter(|event| event.times.as_ref().is_some_and(is_limit)),
        ..Expect::default()
    }
}

/// Continues a run. Of the further writes and events, keeps only those that do harm.
fn with_later_damage(run: &Run, duration: Dur) -> Run {
    let mut longer = simulate(&Scenario { duration, ..run.scenario.clone() });
    let (facts, topology) = (&longer.facts, &longer.topology);
    let kept = facts.writes.iter().filter(|write| {
        write.at <= run.end() || write.does_damage() || facts.overwrites_own_value(write, topology)
    });
    longer.facts.writes = kept.cloned().collect();
    longer.events.retain(|event| event.at <= run.end() || event.tone == Tone::Bad);
    // A lost grant can leave the data intact, which contradicts no expectation.
    if !longer.assessment.is_unsafe {
        longer.assessment.data = run.assessment.data;
    }
    longer
}

/// Returns a duration in whole seconds that includes all of a settled run.
fn duration_of(settled: &Judged) -> Dur {
    Dur::secs(settled.end.since(SimTime::ZERO).as_micros().div_ceil(1_000_000))
}

fn after_the_end(failure: Outcome, duration: Dur) -> Outcome {
    Outcome {
        got: format!("{} after the scenario's end, with duration = {duration}", failure.got),
        counterexample: Some(ValueChange::new(Path::scenario(ScenarioKey::DURATION), &duration.to_string())),
        ..failure
    }
}
