//! Builds the scenario for a history, and compares its simulation with the log.

pub(crate) mod compare;
mod draft;
pub(crate) mod incident;
mod missing;
mod outcome;
mod plans;
mod simulated;
pub(crate) mod timing;

use document::Document;
use document::model::Scenario;
use document::text::count;

use self::compare::{Comparison, Mismatch, TOLERANCE};
use self::draft::{Draft, Plan};
use self::incident::{Ending, Incident};
use self::outcome::Outcome;
use self::plans::Planner;
use self::simulated::{NEVER, Simulated};
use self::timing::Timing;
use crate::formats::Family;
use crate::history::{Event, History, places};
use crate::settings::Settings;
use crate::time::{self, MINUTE, SECOND, clock, length, rounded};
use crate::{Difference, Error, Fact, Import, Kind, listing, sentences};

/// Seeds that are tried to match a takeover, which depends on random waits with client-go.
const SEEDS: u64 = 12;

pub(crate) fn import(history: &History, settings: &Settings) -> Result<Import, Error> {
    let mut incident = Incident::find(history);
    let mut timing = Timing::new(history, incident.as_ref(), settings);
    if incident.take_if(|incident| is_of_candidate(history, incident, &timing)).is_some() {
        timing = Timing::new(history, None, settings);
    }
    let incident = incident.as_ref();
    let blocked = if incident.is_none() { history.blocked() } else { None };
    let plain = Draft { history, timing: &timing, incident: None, blocked, seed: 1, missing: None };
    checked(&plain.write(&[]).0)?;
    let mut about = sentences::answer(history, incident, &timing, settings);
    let plans = incident.map(|incident| Planner { history, incident, timing: &timing }.plans());
    let best = incident.zip(plans.as_ref()).and_then(|(incident, plans)| best(plain, incident, plans));
    let (mut draft, mut outcome) = match best {
        Some(best) => best,
        None => (plain, Outcome::without_incident(&plain, simulate(&plain)?)),
    };
    if let Some(incident) = incident
        && draft.incident.is_none()
    {
        about.push("No fault that fits these lines could be simulated, so the scenario has none.".to_owned());
        outcome.against.insert(0, Mismatch::of_truth(incident.event, Fact::Outage, true));
    }
    about.extend(course(&draft, &outcome));
    about.extend(contradictions(history, &outcome.against));
    about.extend(margins(&draft, &outcome));
    let mut absent = missing::missing(&Comparison { draft: &draft, run: &outcome.run });
    let contradicting = places(outcome.against.iter().map(|mismatch| mismatch.event));
    absent.retain(|mismatch| !contradicting.contains_key(&mismatch.event.entry.place()));
    // The answer already asks for the lines of a demotion.
    let importable: Vec<&Event> =
        absent.iter().map(|mismatch| mismatch.event).filter(|event| event.kind != Kind::Demoted).collect();
    about.extend(importable.first().map(|first| {
        let advice =
            if incident.is_some() { " To simulate that part, import its lines on their own." } else { "" };
        format!(
            "The scenario lacks a part of the log ({}): {}.{advice}",
            lines(&importable),
            sentences::event_at(history, first)
        )
    }));
    let contradicted = outcome.against.len();
    let mismatches = [outcome.against, absent].concat();
    draft.missing = mismatches.first().map(|mismatch| mismatch.event);
    let (document, assumed) = draft.write(&about);
    checked(&document)?;
    let inputs = listing::inputs(history, incident, &timing, &mismatches, contradicted);
    about.extend(sentences::inputs(history, &inputs));
    let difference = |Mismatch { event, fact, logged, simulated }| Difference {
        event: history.observed(event),
        fact,
        logged,
        simulated,
    };
    let observed = history
        .events
        .iter()
        .filter(|event| !event.is_inferred)
        .map(|event| history.observed(event))
        .collect();
    Ok(Import {
        sentences: about,
        observed,
        assumed,
        document,
        reproduced: (incident.is_some() || !mismatches.is_empty()).then_some(mismatches.is_empty()),
        contradiction: draft.missing.map(|event| history.observed(event)),
        differences: mismatches.into_iter().map(difference).collect(),
        inputs,
    })
}

fn simulate(draft: &Draft) -> Result<Simulated, Error> {
    Ok(Simulated::new(draft, &scenario::simulate(&checked(&draft.write(&[]).0)?)))
}

/// Returns the plan and the seed whose run comes nearest to the log.
fn best<'a>(
    plain: Draft<'a>,
    incident: &'a Incident<'a>,
    plans: &'a [Plan],
) -> Option<(Draft<'a>, Outcome<'a>)> {
    let seeds = if plain.history.family == Family::ClientGo && incident.next.is_some() { SEEDS } else { 1 };
    let mut best: Option<(Draft, Outcome)> = None;
    for plan in plans {
        // The plans come in the order of their likelihood, so a later one has to be clearly better.
        let mut handicap = TOLERANCE;
        // The seeds of a long run would take seconds.
        for seed in 1..=if plan.until - plan.begins < 15 * MINUTE { seeds } else { 1 } {
            let tried = Draft { incident: Some((incident, plan)), seed, ..plain };
            let Some(outcome) = simulate(&tried).ok().and_then(|run| Outcome::of(&tried, run)) else { break };
            let (is_exact, is_hopeless) =
                (outcome.against.is_empty() && outcome.miss <= TOLERANCE, !outcome.has_same_end);
            if best.as_ref().is_none_or(|(_, best)| outcome.rank(handicap) < best.rank(0)) {
                (best, handicap) = (Some((tried, outcome)), 0);
            }
            if is_exact {
                return best;
            } else if is_hopeless && incident.ending != Ending::Replaced {
                break;
            }
        }
    }
    best
}

/// Returns whether the lines speak against a holder that is only presumed.
fn is_of_candidate(history: &History, incident: &Incident, timing: &Timing) -> bool {
    if !incident.is_presumed {
        return false;
    }
    let has_other_term = history.events.iter().any(Event::shows_holder);
    let has_waited = history.of(incident.holder).any(Event::shows_candidate);
    // No holder keeps its lock through a cause that lasts, such as a missing permission.
    let is_lasting = |failure: &Event| failure.entry.reason.is_some_and(|reason| !reason.advice.is_empty());
    let outlasts_holder = incident
        .outage()
        .next()
        .is_some_and(|first| rounded(incident.at - timing.sent(first), SECOND) > timing.deadline);
    has_other_term || has_waited || outlasts_holder || incident.outage().any(is_lasting)
}

/// Names the first line of some events, and counts the others.
fn lines(events: &[&Event]) -> String {
    let first = events.first().map_or(0, |event| event.entry.line.number);
    match places(events.iter().copied()).len().saturating_sub(1) {
        0 => format!("line {first}"),
        more => format!("line {first}, and {} more", count(more as u64)),
    }
}

fn checked(toml: &str) -> Result<Scenario, Error> {
    Document::parse(toml).and_then(|document| document.scenario()).map_err(|problems| {
        let reasons: Vec<&str> = problems.0.iter().map(|problem| &*problem.message).collect();
        Error::Settings(reasons.join("; "))
    })
}

/// Says what happens in the simulation.
fn course(draft: &Draft, outcome: &Outcome) -> Option<String> {
    let (incident, _) = draft.incident?;
    let (holder, next) = (&draft.history.parties[incident.holder], outcome.run.holds.get(1));
    let own = match (outcome.lost, incident.ending) {
        (Some(lost), _) => Some(format!("{holder} stops working at {}", clock(lost))),
        (None, Ending::Lost | Ending::Kept) if next.is_none() => Some(format!("{holder} keeps the lock")),
        (None, _) => None,
    };
    let next = next.map(|next| {
        let again = if next.worker == *holder { " again" } else { "" };
        format!("{} acquires the lock{again} at {}", next.worker, clock(next.from))
    });
    let parts: Vec<String> = own.into_iter().chain(next).collect();
    (!parts.is_empty()).then(|| format!("In the scenario as imported, {}.", parts.join(", and ")))
}

/// Says where the run contradicts the log, with one sentence for each kind of fact.
fn contradictions(history: &History, against: &[Mismatch]) -> Vec<String> {
    let (mut sentences, mut said) = (Vec::new(), Vec::new());
    for first in against {
        if said.contains(&first.fact) {
            continue;
        }
        said.push(first.fact);
        let alike: Vec<&Event> =
            against.iter().filter(|other| other.fact == first.fact).map(|other| other.event).collect();
        sentences.push(format!(
            "The run differs from the log ({}): {}; {}.",
            lines(&alike),
            sentences::event_at(history, first.event),
            sentences::in_run(history, first)
        ));
    }
    if !against.is_empty() {
        sentences.push("Add the real settings, or check the assumed values.".to_owned());
    }
    sentences
}

/// Says what the log leaves open about the takeover and the length of the fault.
fn margins(draft: &Draft, outcome: &Outcome) -> Vec<String> {
    let Some((incident, plan)) = draft.incident else { return Vec::new() };
    let mut sentences = Vec::new();
    if outcome.against.is_empty() && outcome.miss > TOLERANCE && outcome.miss < NEVER {
        sentences.push(format!(
            "The takeover is {} from that in the log, within the candidates' waits.",
            length(outcome.miss)
        ));
    }
    // A bound is false if the lines show more of the fault than the run has.
    let length_of_fault = plan.fault.iter().find(|key| key.name == "for" && key.range[1].is_none());
    if let Some(key) = length_of_fault
        && let Some(least) = key.range[0].as_deref().and_then(time::parse_duration)
        && incident.advice.is_none()
        && !outcome.against.iter().any(|mismatch| matches!(mismatch.fact, Fact::Silence | Fact::Outage))
    {
        let known = if least < SECOND {
            format!("The log does not show how long the {} lasted", plan.fault_id)
        } else {
            format!(
                "The log gives only a lower bound for the {}, {} with these settings",
                plan.fault_id,
                length(least)
            )
        };
        sentences.push(format!("{known}: choose what to survive with `fencepost tune --survive`."));
    }
    sentences
}
