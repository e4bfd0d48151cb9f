//! The faults of the catalogue in words.

use document::fault_text::FaultDetails;
use document::model::{ASSUMED_LAG, DOWN_AFTER, Deployment, Fault, Scenario};
use document::product::Evidence;

use document::text::{join_words, possessive, rounded_length};

use crate::kit::catalogue::{Lifetime, Role, Stated, untried};
use crate::kit::new_fault::{Form, NewFault};
use crate::kit::own_retry::OwnRetry;
use crate::questions::locks::LockFault;

const VERSIONED: &str =
    "This assumes a retry after `store_timeout`. No lock or fence prevents it; a version check does.";
const IDEMPOTENT: &str = "This assumes a retry after `store_timeout`. No lock prevents it; a key that is committed with the write does.";

/// Returns what a holder's own retry does in a run, as a predicate.
pub(super) const fn retry_effect(has_duplicates: bool) -> &'static str {
    if has_duplicates { "applies a write twice" } else { "lets a late write replace its newer value" }
}

/// Returns the sentence about what prevents the damage of a holder's own retry in a run.
pub(super) const fn retry_advice(has_duplicates: bool) -> &'static str {
    if has_duplicates { IDEMPOTENT } else { VERSIONED }
}

impl OwnRetry {
    pub(super) fn sentence(&self) -> String {
        let (clause, size) = (clause(&self.fault, Role::Other), size(&self.fault));
        format!(
            "The holder's own retry {}, for example if {clause}{size}.",
            retry_effect(self.has_duplicates)
        )
    }
}

/// Returns the name of a fault: "A's pause".
pub(super) fn noun(fault: &Fault) -> String {
    FaultDetails::of(fault).fill(fault.kind().text().noun)
}

/// Returns a fault as a clause, without its size: "the holder is paused".
pub(super) fn clause(fault: &NewFault, role: Role) -> String {
    let Some(name) = fault.on.first() else { return "there is no lock service to fail".to_owned() };
    let name = if role == Role::Holder { "the holder" } else { name };
    let its = possessive(name);
    match (fault.form, role) {
        (Form::Jump(by), _) => {
            let clock =
                if role == Role::Servers { "the clock of every server" } else { &format!("{its} clock") };
            format!("{clock} jumps {}", if by < 0 { "back" } else { "forward" })
        }
        (_, Role::Servers) => "all servers restart".to_owned(),
        (Form::Failover, _) => "one server fails".to_owned(),
        (Form::Pause | Form::PauseBeforeSend, _) => format!("{name} is paused"),
        (Form::SharedHostSuspension, _) => format!("{its} host is suspended"),
        (Form::Split, _) => {
            format!(
                "{} are cut off from {}",
                join_words(&fault.on, "and"),
                join_words(&fault.other_side, "and")
            )
        }
        (Form::CUT_OFF | Form::Refusal, _) => format!("{name} is cut off from the lock service"),
        (Form::Partition(_), _) => format!("{name} is cut off from all other hosts"),
        (Form::LateMessage("stores", _), _) => format!("{its} write is delayed"),
        (Form::LateMessage(..), _) => format!("{its} request to the lock service is delayed"),
        (Form::Delay(..), _) => format!("{its} messages are delayed"),
        (Form::Crash, _) if fault.length.is_some() => format!("{name} is down"),
        (Form::Crash, _) => format!("{name} crashes"),
        (Form::HostFailure, _) => format!("{its} host fails"),
        (Form::Drift(ppm), _) => format!("{its} clock runs {}", if ppm < 0 { "slow" } else { "fast" }),
        (Form::SIGTERM, _) => format!("{name} gets SIGTERM"),
        (Form::Other(_), _) => format!("{name} has a fault"),
    }
}

/// Returns the words for the size of a fault, with their leading space: " for 25 s".
pub(super) fn size(fault: &NewFault) -> String {
    let word = if matches!(fault.form, Form::Jump(_) | Form::Delay(..) | Form::LateMessage(..)) {
        "by"
    } else {
        "for"
    };
    fault.size().map_or_else(String::new, |size| format!(" {word} {}", rounded_length(size)))
}

/// Returns the limits of a safe result of a search: what it has not tried, and what the model
/// leaves out.
pub(super) fn limits(scenario: &Scenario, evidence: &Evidence) -> Option<String> {
    let sentences = [not_tried(scenario), evidence.condition()];
    let sentences: Vec<String> = sentences.into_iter().flatten().collect();
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

/// Returns sentences about the copies that a table has although the user's document does not state them, or about their lag.
pub(super) fn assumed_copies(scenario: &Scenario) -> Option<String> {
    if let Some(standby) = added_standby(scenario) {
        return Some(format!("{standby} If you have none, write `{}`.", Deployment::NoStandby.line()));
    }
    let lag = rounded_length(scenario.assumed_lag()?);
    Some(format!("This assumes a replication lag of {lag}."))
}

/// Returns a sentence about the standby that a table adds to a scenario.
pub(super) fn added_standby(scenario: &Scenario) -> Option<String> {
    let (column, lag, delay) =
        (LockFault::ServerFailure.title(), rounded_length(ASSUMED_LAG), rounded_length(DOWN_AFTER));
    scenario
        .leaves_standby_open()
        .then(|| format!("\"{column}\" includes a failover after {delay} to a standby that lags by {lag}."))
}

/// Returns sentences about the damage that no fault of a search can show in this scenario.
pub(super) fn not_tried(scenario: &Scenario) -> Option<String> {
    not_outlasted(scenario)
        .into_iter()
        .chain(not_repeated(scenario))
        .reduce(|one, other| format!("{one} {other}"))
}

/// Returns a sentence about the workers that never repeat a write.
pub(super) fn not_repeated(scenario: &Scenario) -> Option<String> {
    let workers = scenario.worker.iter().filter(|worker| !worker.repeats_writes());
    let names: Vec<String> = workers.map(|worker| worker.name.clone()).collect();
    let clause = match names.as_slice() {
        [] => return None,
        all if all.len() == scenario.worker.len() => "no client sends".to_owned(),
        [one] => format!("{one} never sends"),
        some => format!("{} never send", join_words(some, "and")),
    };
    Some(format!("This assumes that {clause} a write again (`store_timeout`)."))
}

/// Returns a sentence about the durations of a scenario that no fault outlasts.
pub(super) fn not_outlasted(scenario: &Scenario) -> Option<String> {
    let text = |Stated { of, length }: Stated<'_>| {
        let what = match of {
            Lifetime::Fence(store) => format!("the fence of {store}"),
            Lifetime::Keys(store) => format!("the idempotency keys of {store}"),
            Lifetime::Connection => "a silent connection".to_owned(),
            Lifetime::ClockOffset => "the offset between the workers' clocks".to_owned(),
            Lifetime::Period => "a period of the schedule".to_owned(),
        };
        format!("{what} ({})", rounded_length(length))
    };
    let all: Vec<String> = untried(scenario).into_iter().map(text).collect();
    (!all.is_empty()).then(|| format!("Not tried: faults that outlast {}.", join_words(&all, "or")))
}
