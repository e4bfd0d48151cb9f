//! Risky settings of workers and their clients.

use kernel::Span;

use super::{Risk, Sign};
use crate::advice::lint::Rule;
use crate::advice::remedies::RemedyKind as Remedy;
use crate::model::{
    Anchor, Client, ClockKind, DisconnectAction, FailureAction, FaultKind, Feature, GiveUp, LostClaim, Renew,
    Scenario, Worker,
};
use crate::text::{length, rounded_length};
use format::base::{Key as _, LockKey, WorkerKey};

/// Number of failed renewals in a row that no run reaches.
const ENDLESS: u32 = 1_000;
/// Number of attempts to reconnect that outlasts the restart of a server.
const RECONNECTS: u32 = 60;

type Risks = Vec<Risk<Worker>>;

fn add(all: &mut Risks, key: WorkerKey, reset: fn(&mut Worker)) -> &mut Risk<Worker> {
    all.push_mut(Risk::new(key.name(), reset))
}

fn renew(worker: &mut Worker) -> &mut Renew {
    worker.renew.get_or_insert_default()
}

pub(super) fn risks(scenario: &Scenario, worker: &Worker) -> Risks {
    let (client, mut all) = (Client::of(scenario, worker), Vec::new());
    if !scenario.lock.is_none() {
        renewals(&client, &mut all);
        giving_up(&client, &mut all);
        stopping(&client, &mut all);
    }
    requests(&client, &mut all);
    all
}

/// Adds the settings because of which a holder loses its lock.
fn renewals(client: &Client<'_>, all: &mut Risks) {
    let (name, set) = (&client.worker.name, &client.renew);
    let gives_up = set.on_disconnect == Some(DisconnectAction::GiveUp);
    if gives_up && let Some(reconnects @ 1..) = set.reconnects {
        let risk = add(all, WorkerKey::RENEW_RECONNECTS, |worker| renew(worker).on_disconnect = None)
            .cause(Sign::GaveUpConnection, &format!("gives up after {reconnects} attempts to reconnect"));
        if reconnects < RECONNECTS {
            risk.remedy(Remedy::ReconnectLonger, &RECONNECTS.to_string());
        }
    } else if gives_up {
        add(all, WorkerKey::RENEW_ON_DISCONNECT, |worker| renew(worker).on_disconnect = None)
            .remedy(Remedy::TolerateDisconnects, "reconnect")
            .cause(Sign::GaveUpConnection, "gives up when its connection is closed");
        // Curator's `SessionConnectionStateErrorPolicy` changes these as well.
        add(all, WorkerKey::RENEW_ANCHOR, |worker| renew(worker).anchor = Some(Anchor::Failure))
            .remedy(Remedy::TolerateDisconnects, "failure");
        add(all, WorkerKey::MARGIN, |worker| worker.margin = None).remedy(Remedy::TolerateDisconnects, "0s");
    }
    if client.renews
        && let Some(most) = set.max_failures.filter(|most| *most < ENDLESS)
    {
        let plural = if most == 1 { "" } else { "s" };
        // A renewal that no replica confirms has only one attempt.
        let limit = if client.lock.is_on(LockKey::WAIT_ON_RENEWAL) {
            "a failed renewal".to_owned()
        } else {
            format!("{most} failure{plural}")
        };
        add(all, WorkerKey::RENEW_MAX_FAILURES, |worker| renew(worker).max_failures = None)
            .remedy(Remedy::KeepRenewing, &ENDLESS.to_string())
            .cause(Sign::LostWhileRunning, &format!("stops renewing after {limit}"));
    }
    if client.renews
        && set.attempts.is_some_and(|attempts| client.retry.times(attempts.into()) < client.every)
    {
        add(all, WorkerKey::RENEW_ATTEMPTS, |worker| renew(worker).attempts = None)
            .remedy(Remedy::RepeatRenewal, &ENDLESS.to_string());
    }
    if set.during_shutdown == Some(false) && client.renews {
        add(all, WorkerKey::RENEW_DURING_SHUTDOWN, |worker| renew(worker).during_shutdown = None)
            .remedy(Remedy::RenewInShutdown, "true")
            .cause(Sign::LostWhileRunning, "stops renewing when it is asked to stop");
    }
    if set.checks_owner == Some(false) && client.renews {
        add(all, WorkerKey::RENEW_CHECKS_OWNER, |worker| renew(worker).checks_owner = None)
            .remedy(Remedy::RenewOwnLease, "true")
            .cause(Sign::Unaware, "renews without checking the owner");
    }
    if set.schedule == Some(ClockKind::Wall) {
        add(all, WorkerKey::RENEW_SCHEDULE, |worker| renew(worker).schedule = None)
            .remedy(Remedy::MonotonicSchedule, "monotonic")
            .cause(Sign::LostWithWrongClock, "schedules renewals by its wall clock")
            .warning(Rule::WallClockLease, &format!(
                "{name} calculates the time of its next renewal with its wall clock. If the clock is set back, the renewal comes too late."
            ));
    }
    let is_suspended =
        client.scenario.fault.iter().any(|fault| fault.enabled() && fault.kind() == FaultKind::Suspend);
    if set.clock == Some(ClockKind::Wall) {
        let by = if client.margin > Span::ZERO {
            format!(" by more than {}", length(client.margin))
        } else {
            String::new()
        };
        let text = format!(
            "{name} measures its lease with its wall clock. If the clock is set back{by}, {name} outlives its lease."
        );
        let risk = add(all, WorkerKey::RENEW_CLOCK, |worker| renew(worker).clock = None)
            .cause(Sign::LostWithWrongClock, "measures its lease with its wall clock");
        match is_suspended {
            true => risk.warning(Rule::WallClockLease, &format!(
                "{text} The monotonic clock stops while a host is suspended, as in this scenario, so check both clocks."
            )),
            false => risk.warning(Rule::WallClockLease, &text).remedy(Remedy::MonotonicLease, "monotonic"),
        };
    } else if is_suspended {
        add(all, WorkerKey::RENEW_CLOCK, |worker| renew(worker).clock = Some(ClockKind::Wall))
            .remedy(Remedy::CountSuspension, "wall");
    }
}

/// Adds the condition under which a holder gives up, and the instant from which it counts.
fn giving_up(client: &Client<'_>, all: &mut Risks) {
    let &Client { worker: Worker { name, .. }, ttl, margin, give_up, .. } = client;
    let usual = client.lock.client_defaults();
    let in_time = if ttl == Span::ZERO { "first-error" } else { "stop-time" };
    if give_up != GiveUp::StopTime {
        let risk = add(all, WorkerKey::RENEW_GIVE_UP, |worker| renew(worker).give_up = None);
        let clause = match give_up {
            GiveUp::Never => {
                risk.remedy(Remedy::StopOnLoss, in_time).warning(
                    Rule::LossIgnored,
                    &format!("{name} continues to work when it cannot renew its lease."),
                );
                "does not stop by itself when it loses the lock".to_owned()
            }
            GiveUp::Deadline => {
                risk.remedy(Remedy::StopOnLoss, in_time);
                if margin > Span::ZERO {
                    let text = format!(
                        "{name} works until its lease expires, and ignores its margin of {}.",
                        length(margin)
                    );
                    risk.warning(Rule::LossIgnored, &text);
                }
                "works until the end of its lease".to_owned()
            }
            GiveUp::After(after) => {
                if after.0 > client.expires_after.saturating_sub(margin) {
                    risk.remedy(Remedy::StopOnLoss, in_time);
                }
                format!("gives up after {} without a renewal", rounded_length(after.0))
            }
            GiveUp::FirstError | GiveUp::StopTime => {
                risk.remedy(Remedy::TolerateErrors, "stop-time");
                "gives up at the first error".to_owned()
            }
        };
        if give_up != usual.give_up {
            risk.cause(Sign::UnawareOrEarly, &clause);
        }
    }
    let from = match client.anchor {
        Anchor::Received => "the answer",
        Anchor::Attempt => "a late attempt to renew",
        Anchor::Failure => "the first failure",
        Anchor::FirstAttempt => "its first attempt to acquire the lock",
        Anchor::Sent => return,
    };
    let risk = add(all, WorkerKey::RENEW_ANCHOR, |worker| renew(worker).anchor = Some(Anchor::Sent))
        .remedy(Remedy::CountFromRequest, "sent");
    // The first attempt ends the lease early, so it is no cause of a late stop.
    if client.anchor != Anchor::FirstAttempt
        && (client.anchor != usual.anchor || client.anchor == Anchor::Failure)
    {
        let sign = if give_up == GiveUp::Never { Sign::Never } else { Sign::Unaware };
        risk.cause(sign, &format!("counts its lease from {from}"));
    }
    let late = client.timeout.saturating_sub(margin);
    if client.anchor == Anchor::Received && late > Span::ZERO {
        risk.warning(Rule::LateAnchor, &format!(
            "{name} counts its lease from the answer, which can be slow. {name} may work for up to {} after its lease has expired.",
            length(late)
        ));
    }
}

/// Adds the settings that delay or prevent the stop of a holder that has lost its lock.
fn stopping(client: &Client<'_>, all: &mut Risks) {
    let (worker, set) = (client.worker, &client.renew);
    if set.blocking == Some(true) {
        add(all, WorkerKey::RENEW_BLOCKING, |worker| renew(worker).blocking = None)
            .remedy(Remedy::NonBlocking, "false")
            .cause(Sign::Unaware, "cannot give up while a renewal hangs");
    }
    if worker.on_lock_loss == Some(FailureAction::ShutDown) {
        add(all, WorkerKey::ON_LOCK_LOSS, |worker| worker.on_lock_loss = None)
            .remedy(Remedy::StopAtOnce, "stop");
    }
    if let Some(delay) = worker.stop_delay.filter(|delay| delay.0 > Span::ZERO) {
        add(all, WorkerKey::STOP_DELAY, |worker| worker.stop_delay = None)
            .remedy(Remedy::StopAtOnce, "0s")
            .cause(Sign::WentOn, &format!("takes {} to stop", rounded_length(delay.0)));
    }
    if set.release_on_give_up == Some(true) {
        add(all, WorkerKey::RENEW_RELEASE_ON_GIVE_UP, |worker| renew(worker).release_on_give_up = None)
            .remedy(Remedy::StopAtOnce, "false")
            .cause(Sign::Unaware, "works until its attempt to release the lock has ended");
    }
    if worker.watchdog != Some(true) && client.named_remedy(Remedy::Watchdog).is_some() {
        add(all, WorkerKey::WATCHDOG, |worker| worker.watchdog = Some(true)).remedy(Remedy::Watchdog, "true");
    }
    if client.hides_loss() {
        add(all, WorkerKey::RENEW_ON_LOSS, |worker| renew(worker).on_loss = None)
            .remedy(Remedy::StopOnLoss, "report")
            .cause(Sign::Never, "ignores the answer that its lease is gone");
    }
    if set.exposes_stop_time == Some(false) {
        add(all, WorkerKey::RENEW_EXPOSES_STOP_TIME, |worker| renew(worker).exposes_stop_time = None)
            .remedy(Remedy::StopOnLoss, "true");
    }
    if worker.on_lock_loss == Some(FailureAction::Ignore) {
        add(all, WorkerKey::ON_LOCK_LOSS, |worker| worker.on_lock_loss = None)
            .remedy(Remedy::StopOnLoss, "stop")
            .cause(Sign::WentOn, "ignores the loss of its lock")
            .warning(
                Rule::LossIgnored,
                &format!(
                    "{} continues to work after its client library has reported the loss of the lock.",
                    worker.name
                ),
            );
    }
}

/// Adds the settings for claims, releases and writes.
fn requests(client: &Client<'_>, all: &mut Risks) {
    let (worker, name) = (client.worker, &client.worker.name);
    if let Some(then) = worker.on_lost_claim.filter(|then| *then != LostClaim::Release) {
        let time = match then {
            LostClaim::Retry if client.lock.has(Feature::NamedNodes) => {
                Some("as long as its session lives".to_owned())
            }
            LostClaim::Leave if client.lock.connection().is_some() => {
                Some("as long as the connection is open".to_owned())
            }
            _ => (client.ttl > Span::ZERO).then(|| format!("for {}", rounded_length(client.free_after))),
        };
        let clause =
            format!("does not release a claim whose answer was lost (on_lost_claim = \"{}\")", then.name());
        let risk = add(all, WorkerKey::ON_LOST_CLAIM, |worker| worker.on_lost_claim = None)
            .remedy(Remedy::ReleaseLostClaim, "release")
            .cause(Sign::NoHolder, &clause);
        if let Some(time) = time {
            risk.warning(Rule::SlowDetection, &format!(
                "If {name} does not get the answer to its request, the lock can stay locked {time} while nobody works."
            ));
        }
    }
    // Names of nodes repeat only after the parent was deleted.
    let has_nodes = client.lock.has(Feature::NamedNodes);
    let has_plain_name = has_nodes && client.preset().is_none();
    if worker.release_checks_owner.map_or(has_plain_name, |checks| !checks) {
        let risk =
            add(all, WorkerKey::RELEASE_CHECKS_OWNER, |worker| worker.release_checks_owner = Some(true))
                .remedy(Remedy::AtomicRelease, "true")
                .cause(
                    Sign::Deleted,
                    if has_nodes {
                        "gives its node a name that can repeat"
                    } else {
                        "releases the lock without checking its owner"
                    },
                );
        if client.ttl > Span::ZERO && client.lock.is_plain() {
            let text =
                format!("If the lease of {name} has expired, its release frees the lock of the next holder.");
            risk.warning(Rule::UncheckedRelease, &text);
        }
    }
    if worker.has_new_identity() {
        add(all, WorkerKey::RESTART_NEW_IDENTITY, |worker| {
            worker.restart.get_or_insert_default().new_identity = None
        })
        .remedy(Remedy::StableIdentity, "false")
        .cause(Sign::Never, "restarts with a new identity, and waits for its own old lease");
    }
    if worker.send_token == Some(false) {
        let risk = add(all, WorkerKey::SEND_TOKEN, |worker| worker.send_token = None);
        match worker.lacks_token() {
            true => risk.cause(Sign::Fenced, "gets no token from its library"),
            false => risk.cause(Sign::Fenced, "writes without its token").remedy(Remedy::SendToken, "true"),
        };
    }
    let reset: fn(&mut Worker) = |worker| worker.on_rejected_write = None;
    if worker.on_rejected_write == Some(FailureAction::Ignore) {
        add(all, WorkerKey::ON_REJECTED_WRITE, reset)
            .remedy(Remedy::StopOnRejection, "stop")
            .cause(Sign::WasRejected, "continues after a rejected write");
    } else if worker.on_rejected_write == Some(FailureAction::Restart) {
        add(all, WorkerKey::ON_REJECTED_WRITE, reset)
            .cause(Sign::WasRejected, "restarts after a rejected write");
    }
}
