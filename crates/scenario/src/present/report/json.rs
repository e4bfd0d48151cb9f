//! Reports a run as one JSON object. Other programs read it: the names and the order of its fields
//! are stable, and `npm/core.d.ts` declares their types.

use judge::verdict::verdict_number::{Amount, VerdictNumber, numbers};
use serde_json::{Map, Value, json};

use super::writes;
use crate::present::focus::{FaultEffect, Focus, FocusStep, WaitPart};
use crate::present::listing::{Assumption, Behaviour, Program};
use crate::present::run::Run;
use crate::present::why::{Counterfactual, Link, Why, why};

/// Returns the report with the fields `scenario`, `seed`, `headline`, `verdict`, `grants`, `writes`, `events`,
/// `load`, `why`, `counterfactuals`, `assessment`, `focus` and `own_overwrites`; after [`Run::describe`], also `programs`
/// and `assumptions`. With the trace, also `digest` and `trace`, an array of lines.
/// Times are true time in microseconds. If the simulation stopped early, `stopped_at_us` has the
/// time.
pub fn json(run: &Run, otherwise: &[Counterfactual], with_trace: bool) -> Value {
    let mut out = Map::new();
    let mut add = |key: &str, value: Value| {
        out.insert(key.to_owned(), value);
    };
    add("scenario", run.scenario.title.as_str().into());
    add("seed", run.scenario.seed.into());
    if let Some(at) = run.stopped_at {
        add("stopped_at_us", at.as_micros().into());
    }
    let mut headline = json!({ "sentence": run.headline.sentence, "because": run.headline.because });
    if !run.headline.assumed.is_empty() {
        headline["assumed"] = run.headline.assumed.as_str().into();
    }
    if let Some(flaw) = crate::present::why::flaw(run) {
        headline["flaw"] = flaw.into();
    }
    add("headline", headline);
    add("verdict", verdict(run));
    add("grants", grants(run));
    add("writes", writes(run).map(|write| self::write(run, write)).collect());
    add("events", events(run));
    add("load", load(run));
    add("why", why(run).iter().map(|why| why_json(run, why)).collect());
    add("counterfactuals", otherwise.iter().map(counterfactual_json).collect());
    add("assessment", assessment_json(run));
    add("focus", focus(run));
    add("own_overwrites", run.own_overwrites().into());
    if !run.programs.is_empty() {
        add("programs", run.programs.iter().map(program).collect());
        add("assumptions", run.assumptions.iter().map(Assumption::json).collect());
    }
    if with_trace {
        add("digest", run.digest().into());
        add("trace", run.trace_lines().map(Value::from).collect());
    }
    Value::Object(out)
}

/// Returns the report as indented text.
pub fn json_text(run: &Run, otherwise: &[Counterfactual], with_trace: bool) -> String {
    format!("{:#}\n", json(run, otherwise, with_trace))
}

/// Returns an object with the fields `data`, `availability`, `data_text` and `availability_text`.
pub fn assessment_json(run: &Run) -> Value {
    json!({
        "data": run.assessment.data.name(),
        "availability": run.assessment.availability.name(),
        "data_text": run.headline.data_with_outlook(),
        "availability_text": run.headline.availability,
    })
}

fn focus(run: &Run) -> Value {
    let Focus { summary, cause, from, to, steps, wait, faults, is_tested, .. } = &run.focus;
    let step = |step: &FocusStep| json!({ "at_us": step.at.as_micros(), "process": run.name(step.process), "text": step.text });
    let steps: Value = steps.iter().map(step).collect();
    let fault = |effect: &FaultEffect| {
        let id = &*run.topology.fault(effect.fault).id;
        json!({ "id": id, "role": effect.role.word(), "text": effect.text })
    };
    let faults: Value = faults.iter().map(fault).collect();
    let part = |part: &WaitPart| json!({ "from_us": part.from.as_micros(), "until_us": part.until.as_micros(), "text": part.text });
    let wait: Value = wait.iter().map(part).collect();
    json!({
        "summary": summary,
        "cause": cause,
        "from_us": from.as_micros(),
        "to_us": to.as_micros(),
        "steps": steps,
        "faults": faults,
        "tested": is_tested,
        "wait": wait,
    })
}

fn program(program: &Program) -> Value {
    let lines: Value =
        program.lines.iter().map(|line| json!({ "text": line.text, "depth": line.depth })).collect();
    let behaviour = |one: &Behaviour| json!({ "text": program.text_of(one), "key": one.path(), "source": one.source.name() });
    let behaviour: Value = program.behaviour.iter().map(behaviour).collect();
    json!({ "workers": program.workers, "lines": lines, "behaviour": behaviour })
}

fn verdict(run: &Run) -> Value {
    Value::Object(numbers(&run.verdict).map(|(name, value)| number(name, value)).collect())
}

/// Returns the name and value of a number.
fn number(number: VerdictNumber, amount: Amount) -> (String, Value) {
    let value = match amount {
        Amount::Count(count) => count,
        Amount::Time(span) => span.as_micros(),
    };
    (number.json_name().to_owned(), value.into())
}

fn why_json(run: &Run, why: &Why) -> Value {
    let link = |link: &Link| {
        let event = link.event_in(run)?;
        Some(json!({
            "n": event.n,
            "at_us": event.at.as_micros(),
            "process": run.name(event.process),
            "text": event.text,
            "observable": link.observable,
        }))
    };
    let numbers: Vec<&str> = why.numbers.iter().map(|number| number.name()).collect();
    let chain: Value = why.chain.iter().filter_map(link).collect();
    json!({ "numbers": numbers, "more_cases": why.more_cases, "chain": chain })
}

fn counterfactual_json(otherwise: &Counterfactual) -> Value {
    let set: Map<String, Value> =
        otherwise.edits.iter().map(|edit| (edit.path.clone(), edit.value.as_str().into())).collect();
    let verdict: Map<String, Value> =
        otherwise.differs.iter().flatten().map(|differs| number(differs.number, differs.then)).collect();
    json!({ "what": otherwise.what, "set": set, "sentence": otherwise.headline.sentence, "verdict": verdict })
}

fn load(run: &Run) -> Value {
    let load = super::load(run);
    json!({
        "max_woken": load.max_woken,
        "renewals": load.renewals,
        "renewals_per_second": load.renewals_per_ks as f64 / 1_000.0,
    })
}

fn grants(run: &Run) -> Value {
    let grant = |lease: &judge::facts::Lease| {
        let beliefs = lease.beliefs.iter().filter_map(|belief| run.facts.beliefs.get(*belief));
        let stops = beliefs.flat_map(|belief| belief.stops.iter().map(|stop| stop.at.as_micros()));
        json!({
            "at_us": lease.granted.as_micros(),
            "lock": &*lease.lock,
            "worker": run.name(lease.worker),
            "token": lease.token,
            "until_us": lease.deadlines.first().map(|deadline| deadline.until.as_micros()),
            "stops_us": stops.collect::<Vec<_>>(),
        })
    };
    run.facts.leases.iter().map(grant).collect()
}

fn write(run: &Run, write: &judge::facts::Write) -> Value {
    json!({
        "at_us": write.at.as_micros(),
        "store": run.name(write.store),
        "worker": run.name(write.worker),
        "token": write.token,
        "accepted": write.accepted,
        "stale": write.stale,
        "reason": write.reason,
    })
}

fn events(run: &Run) -> Value {
    let event = |event: &explain::words::events::Event| {
        json!({
            "n": event.n,
            "at_us": event.at.as_micros(),
            "process": run.name(event.process),
            "kind": event.kind.name(),
            "text": event.text,
        })
    };
    run.events.iter().map(event).collect()
}
