//! Takes the durations that keep a lock from the search of `tune`, which examines every phase of a fault.

use document::model::{FailureMode, Fault, Scenario};
use document::remedies::RemedyKind;
use document::{LockKey, Path, WorkerKey};
use kernel::Span;

use super::candidate::Candidate;
use super::goal::Goal;
use crate::kit::lab::Lab;
use crate::kit::outcome::Failure;
use crate::kit::search::Work;
use crate::kit::trial::changed;
use crate::questions::tolerances::Figure;
use crate::questions::tune::{Goals, Settings, settings_with_runs};

/// Returns the durations to try for a candidate. If it is meant to survive a fault, they begin with the
/// shortest one that does so in every phase.
pub(super) async fn durations(
    lab: &Lab,
    goal: &Goal,
    candidate: &Candidate,
    round: &[Option<Span>],
) -> Vec<Option<Span>> {
    let is_deadline = match candidate.kinds[..] {
        _ if candidate.of_lint.is_some()
            || goal.run.failure == Failure::Damage
            || goal.run.judged.losses == 0 =>
        {
            None
        }
        [RemedyKind::LongerDeadline] => Some(true),
        [RemedyKind::LongerLease] => Some(false),
        _ => None,
    };
    let (Some(is_deadline), Some(fault)) = (is_deadline, &goal.fault) else { return round.to_vec() };
    let tuned = lab
        .ask(|| {
            let now = survival_setting(&Settings::of(&goal.document).ok()?)
                .filter(|(kind, _)| *kind == is_deadline)?
                .1;
            let goals =
                Goals { survive: vec![survival(&goal.document.scenario().ok()?, fault)?], takeover: None };
            let (changes, runs) = settings_with_runs(&goal.document, &goals);
            let tuned = changes.and_then(|changes| Settings::of(&changed(&goal.document, &changes)?).ok());
            let tuned = tuned.as_ref().and_then(survival_setting).map(|(_, tuned)| tuned);
            // The runs of `tune` are counted, but have their own budget.
            Some((tuned.filter(|tuned| *tuned > now), Work { runs, steps: 0 }))
        })
        .await
        .flatten();
    let longer = round.iter().copied().filter(|duration| tuned.is_none() || *duration > tuned);
    tuned.map(Some).into_iter().chain(longer).collect()
}

/// Returns the setting that decides how long a holder survives: true with the renew deadline, or false with the
/// lease.
fn survival_setting(settings: &Settings) -> Option<(bool, Span)> {
    let value = |of_lock: LockKey, of_worker: WorkerKey| {
        let is_it = |path: &Path| path.is(of_lock) || path.is(of_worker);
        settings.list().iter().find(|setting| is_it(&setting.key)).map(|setting| setting.value)
    };
    value(LockKey::RENEW_DEADLINE, WorkerKey::RENEW_GIVE_UP)
        .map(|deadline| (true, deadline))
        .or_else(|| Some((false, value(LockKey::TTL, WorkerKey::TTL)?)))
}

/// Returns true if a fault keeps workers from the lock service.
pub(super) fn is_outage(scenario: &Scenario, fault: &Fault) -> bool {
    survival(scenario, fault).is_some_and(|(figure, _)| figure != Figure::Pause)
}

/// Returns the tolerance that a fault needs.
fn survival(scenario: &Scenario, fault: &Fault) -> Option<(Figure, Span)> {
    let outage = |mode| match mode {
        FailureMode::Refused => Figure::OutageRefused,
        FailureMode::Silent => Figure::OutageSilent,
    };
    let is_only_server = |name: &str| matches!(scenario.lock.nodes(), [only] if only == name);
    let figure = match fault {
        Fault::Partition(cut)
            if cut.from.iter().chain(cut.to.iter()).any(|end| end == "lock" || is_only_server(end)) =>
        {
            outage(cut.mode)
        }
        Fault::Crash(crash) if is_only_server(&crash.on) => outage(crash.mode),
        Fault::Failover(restart) if scenario.lock.nodes().len() == 1 => outage(restart.mode),
        Fault::Pause(pause) if scenario.worker.iter().any(|worker| worker.name == pause.on) => Figure::Pause,
        _ => return None,
    };
    Some((figure, fault.span()?.0))
}
