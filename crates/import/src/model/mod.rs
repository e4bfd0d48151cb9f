//! Builds the scenario for a history, and compares its simulation with the log.

mod check;
mod draft;
pub(crate) mod incident;
mod missing;
mod plans;
pub(crate) mod timing;

use document::Document;
use document::model::Scenario;
use document::text::count;

use self::check::{NEVER, Outcome, TOLERANCE};
use self::draft::Draft;
use self::incident::{Ending, Incident};
use self::plans::Planner;
use self::timing::Timing;
use crate::formats::Family;
use crate::history::{Event, History, places};
use crate::settings::Settings;
use crate::time::{self, MINUTE, SECOND, clock, length, rounded};
use crate::{Error, Import, Kind, listing, sentences};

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
    let mut draft = Draft { history, timing: &timing, incident: None, blocked, seed: 1, missing: None };
    checked(&draft.write(&[]).0)?;
    let mut about = sentences::answer(history, incident, &timing, settings);
    let plans = incident.map(|incident| Planner { history, incident, timing: &timing }.plans());
    let mut best: Option<Outcome> = None;
    // Events that contradict the run.
    let mut against: Vec<&Event> = Vec::new();
    if let Some((incident, plans)) = incident.zip(plans.as_ref()) {
        let seeds = if history.family == Family::ClientGo && incident.next.is_some() { SEEDS } else { 1 };
        'search: for plan in plans {
            // The seeds of a long run would take seconds.
            for seed in 1..=if plan.until - plan.begins < 15 * MINUTE { seeds } else { 1 } {
                let tried = Draft { incident: Some((incident, plan)), seed, ..draft };
                let Ok(scenario) = checked(&tried.write(&[]).0) else { break };
                let Some(outcome) = Outcome::of(&tried, &scenario::simulate(&scenario)) else { break };
                let is_same_plan = draft.incident.is_some_and(|(_, chosen)| std::ptr::eq(chosen, plan));
                let rank = |outcome: &Outcome, more| {
                    let lacks_successor = outcome.miss == NEVER;
                    (!outcome.has_same_end, lacks_successor, outcome.against.len(), outcome.miss + more)
                };
                // The plans come in the order of their likelihood, so a later one has to be clearly better.
                let is_better =
                    |best: &Outcome| rank(&outcome, if is_same_plan { 0 } else { TOLERANCE }) < rank(best, 0);
                let (is_exact, is_hopeless) =
                    (outcome.against.is_empty() && outcome.miss <= TOLERANCE, !outcome.has_same_end);
                if best.as_ref().is_none_or(is_better) {
                    (draft, best) = (tried, Some(outcome));
                }
                if is_exact {
                    break 'search;
                } else if is_hopeless && incident.ending != Ending::Replaced {
                    break;
                }
            }
        }
        against = best.as_ref().map_or(vec![incident.event], |best| best.against.clone());
        about.extend(comparison(&draft, best.as_ref()));
    }
    let mut absent = missing::missing(&draft, best.as_ref());
    let contradicting = places(&against);
    absent.retain(|event| !contradicting.contains_key(&event.entry.place()));
    // The answer already asks for the lines of a demotion.
    let importable: Vec<&Event> =
        absent.iter().copied().filter(|event| event.kind != Kind::Demoted).collect();
    about.extend(importable.first().map(|first| {
        format!(
            "The scenario lacks a part of the log ({}): {}. To simulate that part, import its lines on their own.",
            lines(&importable),
            sentences::event_at(history, first)
        )
    }));
    let missing = [against, absent].concat();
    draft.missing = missing.first().copied();
    let (document, assumed) = draft.write(&about);
    checked(&document)?;
    about.extend(sentences::inputs(history));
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
        reproduced: (incident.is_some() || !missing.is_empty()).then_some(missing.is_empty()),
        contradiction: draft.missing.map(|event| history.observed(event)),
        inputs: listing::inputs(history, incident, &timing, &missing),
    })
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
    match places(events).len().saturating_sub(1) {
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

/// Says what happens in the simulation, and where it differs from the log.
fn comparison(draft: &Draft, outcome: Option<&Outcome>) -> Vec<String> {
    let (Some((incident, plan)), Some(outcome)) = (draft.incident, outcome) else {
        return vec![
            "No fault that fits these lines could be simulated, so the scenario has none.".to_owned(),
        ];
    };
    let holder = &draft.history.parties[incident.holder];
    let own = match (outcome.lost, incident.ending) {
        (Some(lost), _) => Some(format!("{holder} stops working at {}", clock(lost))),
        (None, Ending::Lost | Ending::Kept) if outcome.next.is_none() => {
            Some(format!("{holder} keeps the lock"))
        }
        (None, _) => None,
    };
    let next = outcome.next.as_ref().map(|(name, at)| {
        let again = if name == holder { " again" } else { "" };
        format!("{name} acquires the lock{again} at {}", clock(*at))
    });
    let parts: Vec<String> = own.into_iter().chain(next).collect();
    let mut sentences = Vec::new();
    if !parts.is_empty() {
        sentences.push(format!("In the scenario as imported, {}.", parts.join(", and ")));
    }
    if let Some(first) = outcome.against.first() {
        sentences.push(format!(
            "This differs from the log ({}): {}. Add the real settings, or check the assumed values.",
            lines(&outcome.against),
            sentences::event_at(draft.history, first)
        ));
    } else if outcome.miss > TOLERANCE && outcome.miss < NEVER {
        sentences.push(format!(
            "The takeover is {} from that in the log, within the candidates' waits.",
            length(outcome.miss)
        ));
    }
    let length_of_fault = plan.fault.iter().find(|key| key.name == "for" && key.range[1].is_none());
    if let Some(key) = length_of_fault
        && let Some(least) = key.range[0].as_deref().and_then(time::parse_duration)
        && incident.advice.is_none()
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
