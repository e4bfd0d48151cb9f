//! The assumptions of an import on which remedies rest, in words.

use document::Dur;
use document::model::{Assumption, Client, Fault, FaultKind, Scenario};
use document::text::{join_words, rounded_length};

use super::faults::noun;
use crate::questions::fixes::Fixes;

fn assumed_lengths(scenario: &Scenario) -> impl Iterator<Item = (&Fault, &Assumption)> {
    let faults = scenario.fault.iter().filter(|fault| fault.enabled());
    faults.filter_map(|fault| Some((fault, scenario.assumed_length(fault.id())?)))
}

impl Fixes {
    /// Says on which assumptions of an import the remedies rest.
    pub fn assumed(&self) -> Vec<String> {
        sentences(&self.scenario)
    }

    pub(super) fn has_assumptions(&self) -> bool {
        !self.assumed().is_empty()
    }
}

fn sentences(scenario: &Scenario) -> Vec<String> {
    let mut sentences = Vec::from_iter(scenario.warning_of_import());
    for fault in scenario.fault.iter().filter(|fault| fault.enabled()) {
        if let Some(logged) = scenario.assumed_fault(fault.id()).and_then(|assumed| assumed.logged.as_ref()) {
            sentences.push(format!("The log shows {logged}, for which the scenario has {}.", noun(fault)));
        }
    }
    let advice = scenario.advice_of_log();
    sentences.extend(advice.map(str::to_owned));
    for (fault, length) in assumed_lengths(scenario).filter(|_| advice.is_none()) {
        let goal = if fault.kind() == FaultKind::Pause { "pause" } else { "outage" };
        let words =
            |text: &str| text.parse().map_or_else(|_| text.to_owned(), |Dur(time)| rounded_length(time));
        sentences.push(match &length.from {
            Some(least) if length.is_lower_bound() => format!(
                "The log shows only that the {goal} lasted at least {}, so no remedy is fitted to its length. Decide what \
                 to survive, and ask Tune: `fencepost tune --survive {goal}=DURATION`.",
                words(least)
            ),
            _ => format!("The length of the {goal}, {}, is an assumption.", words(&length.value)),
        });
    }
    if let Some(client) = scenario.worker.first().map(|worker| Client::of(scenario, worker)) {
        let assumed = client.settings().into_iter().filter(|known| client.is_assumed(known.setting));
        let values: Vec<String> =
            assumed.map(|known| format!("{} {}", known.setting.name, known.text())).collect();
        if !values.is_empty() {
            sentences
                .push(format!("The import assumed {}: check the real values.", join_words(&values, "and")));
        }
    }
    sentences
}
