//! Says which part of a result rests on assumptions.

use document::model::{FaultKind, Scenario};
use document::text::rounded_length;
use document::{Dur, LockKey, Path, WorkerKey};

/// Returns true for the durations that decide when a holder loses its lock.
fn decides_loss(path: &Path) -> bool {
    [LockKey::TTL, LockKey::RENEW_DEADLINE, LockKey::RETRY].iter().any(|key| path.is(*key))
        || [WorkerKey::RENEW_EVERY, WorkerKey::RENEW_GIVE_UP_AFTER].iter().any(|key| path.is(*key))
}

/// Returns one line about what an import has not reproduced, an assumed fault and assumed settings; empty without them.
/// If the log gives only a lower bound for the fault, the line points to `tuner`.
pub fn assumed_text(scenario: &Scenario, tuner: &str) -> String {
    let warning = scenario.warning_of_import().unwrap_or_default();
    format!("{warning} {}", assumed_values(scenario, tuner)).trim().to_owned()
}

fn assumed_values(scenario: &Scenario, tuner: &str) -> String {
    let mut faults = scenario.fault.iter().filter(|fault| fault.enabled() && !scenario.assumed.is_empty());
    let has_settings = faults.clone().next().is_some()
        && scenario.assumed.iter().any(|assumed| decides_loss(&Path::parse(&assumed.key)));
    let Some((fault, assumed)) = faults.find_map(|fault| Some((fault, scenario.assumed_fault(fault.id())?)))
    else {
        return if has_settings { "The times rest on assumed settings." } else { "" }.to_owned();
    };
    let noun = if fault.kind() == FaultKind::Partition { "outage" } else { fault.kind().text().title };
    let length = scenario.assumed_length(fault.id()).filter(|length| length.is_lower_bound());
    let (least, advice) = match length.and_then(|length| length.from.as_ref()?.parse::<Dur>().ok()) {
        Some(least) => {
            (format!(" (at least {})", rounded_length(least.0)), format!(" Choose what to survive {tuner}."))
        }
        None => Default::default(),
    };
    let advice = assumed.advice.as_ref().map_or(advice, |advice| format!(" {advice}"));
    let logged = assumed
        .logged
        .as_ref()
        .map_or_else(|| "The import found no cause".to_owned(), |logged| format!("The log shows {logged}"));
    let rest = if has_settings { "and the settings are" } else { "is" };
    format!("{logged}; the {}{least} {rest} assumed.{advice}", noun.to_ascii_lowercase())
}
