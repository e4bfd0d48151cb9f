//! Edits of the remedies that change a duration, and the range in which it is searched.

use kernel::Span;

use super::RemedyKind as Kind;
use super::edits::{Edits, rounded_down, text};
use crate::model::{Client, Fault, GiveUp, Scenario, Store, Sweeper, Wait};
use format::base::{LockKey, StoreKey, SweeperKey, WorkerKey};
use format::values::duration::Dur;

const SECOND: Span = Span::from_secs(1);
const MINUTE: Span = Span::from_secs(60);

/// Returns a duration above which a longer one changes nothing in this scenario.
fn longest(edits: &Edits<'_>) -> Span {
    let Scenario { fault, host, duration, lock, .. } = edits.scenario;
    let faults = fault.iter().filter(|fault| fault.enabled()).map(|fault| match fault {
        Fault::ClockJump(jump) => Span::from_micros(jump.by.0.unsigned_abs()),
        Fault::Delay(delay) => delay.extra.0.max(delay.span.unwrap_or_default().0),
        _ => fault.span().unwrap_or_default().0,
    });
    let offsets = host.iter().map(|host| Span::from_micros(host.wall_offset.0.unsigned_abs()));
    let is_limited = |client: &Client<'_>| !client.renews || client.renew.max_duration.is_some();
    let work = edits.extremes(&|client| is_limited(client).then(|| client.work_under_lock()));
    let times = faults.chain(offsets).chain([lock.ttl().0, work.unwrap_or_default().1]);
    times.fold(duration.0.scaled(1, 2), Span::max).times(4)
}

/// Returns the time for which a leader tries to renew and the interval of its attempts, if the lock has them as settings.
fn renew_deadline(edits: &Edits<'_>) -> Option<(Span, Span)> {
    let timer = |key| edits.scenario.lock.timer(key);
    timer(LockKey::RENEW_DEADLINE)
        .zip(timer(LockKey::RETRY))
        .filter(|_| edits.can_set(LockKey::RENEW_DEADLINE))
}

/// Edits the lease and the time for which a client tries to renew it.
pub(super) fn lease(kind: Kind, edits: &mut Edits<'_>) -> Option<()> {
    let (lock, most) = (&edits.scenario.lock, longest(edits));
    let (low, high) = edits.extremes(&|client| Some(client.ttl)).unwrap_or((lock.ttl().0, lock.ttl().0));
    // A lease that nobody renews must outlast the work, also if this run has no rival for it.
    let work = edits.extremes(&|client| (!client.renews).then(|| client.work_under_lock()));
    let work = work.unwrap_or_default().1;
    let deadline = renew_deadline(edits);
    let accepted = edits.extremes(&|client| Some(client.ttl_min())).unwrap_or_default().1;
    match (kind, deadline) {
        _ if high == Span::ZERO => return None,
        (Kind::LongerLease, _) => {
            let ttl = edits.longer(low.max(work).max(accepted.saturating_sub(Span::from_millis(1))), most)?;
            set_lease(edits, ttl, &|now| now < ttl);
            if let Some((deadline, _)) = deadline
                && lock.follows_lease(LockKey::RENEW_DEADLINE)
            {
                // Its default would grow with the lease, which client-go's does not.
                edits.lock(LockKey::RENEW_DEADLINE, &text(deadline));
            }
        }
        (Kind::ShorterLease, _) => {
            let least = high.scaled(1, 5).min(Span::from_secs(5)).max(lock.kind().ttl_min.0);
            let ttl = edits.shorter(high, least.max(work.scaled(11, 10)).max(accepted))?;
            set_lease(edits, ttl, &|now| now > ttl);
            fit_into_lease(edits, ttl);
        }
        (Kind::GrantedLease, _) if lock.granted_ttl() != lock.ttl() => {
            edits.duration = Some(lock.granted_ttl().0);
            edits.lock(LockKey::TTL, &text(lock.granted_ttl().0));
        }
        (Kind::LongerDeadline, Some((deadline, retry))) => {
            let deadline = edits.longer(deadline, most)?;
            edits.lock(LockKey::RENEW_DEADLINE, &text(deadline));
            let ttl = (deadline + deadline.scaled(1, 3).max(retry)).rounded_up_to(Span::from_secs(5));
            set_lease(edits, ttl, &|now| now < ttl);
        }
        (Kind::LongerDeadline, _) => {
            let tries_for = |client: &Client<'_>| match client.give_up {
                GiveUp::After(after) if after.0 <= client.expires_after => {
                    Some(after.0.saturating_sub(client.every))
                }
                _ => None,
            };
            let deadline = edits.longer(edits.extremes(&tries_for)?.0, most)?;
            edits.each_worker(WorkerKey::RENEW_GIVE_UP, &|client| {
                tries_for(client).map(|_| format!("{{ after = \"{}\" }}", text(client.every + deadline)))
            });
            let every = edits.extremes(&|client| Some(client.every))?.1;
            let ttl = (every + deadline.times(2)).rounded_up_to(SECOND);
            set_lease(edits, ttl, &|now| now < ttl);
        }
        (Kind::ShorterDeadline, Some((deadline, retry))) => {
            let deadline = edits.shorter(deadline, retry)?;
            edits.lock(LockKey::RENEW_DEADLINE, &text(deadline));
        }
        _ => return None,
    }
    Some(())
}

/// Replaces the leases of the service and of single workers for which `applies` holds.
fn set_lease(edits: &mut Edits<'_>, ttl: Span, applies: &dyn Fn(Span) -> bool) {
    let Scenario { lock, worker, .. } = edits.scenario;
    if applies(lock.ttl().0) && worker.iter().any(|worker| worker.ttl.is_none()) {
        edits.lock(LockKey::TTL, &text(ttl));
    }
    edits.workers(WorkerKey::TTL, &text(ttl), &|client| client.worker.ttl.is_some_and(|own| applies(own.0)));
    for (key, tick) in lock.timers_for(ttl) {
        if key == LockKey::TICK && Some(tick) != lock.timer(key) {
            edits.lock(key, &text(tick));
        }
    }
}

/// Shortens the intervals that are too long for a shorter lease.
fn fit_into_lease(edits: &mut Edits<'_>, ttl: Span) {
    let (half, third, fifth) =
        (ttl.scaled(1, 2), rounded_down(ttl.scaled(1, 3)), rounded_down(ttl.scaled(1, 5)));
    // The defaults of a preset follow the lease by themselves, unless they are settings.
    let document = edits.document;
    let states = |client: &Client<'_>, key| document.states(client.worker, key);
    edits.workers(WorkerKey::RENEW_EVERY, &text(third), &|client| {
        let is_fixed = client.renew.every.is_some()
            && client
                .settings()
                .iter()
                .any(|known| known.setting.key == "worker.renew.every" && !known.setting.is_derived());
        (is_fixed || states(client, "renew.every")) && client.every > half
    });
    edits.workers(WorkerKey::RENEW_FIRST, &text(rounded_down(half)), &|client| {
        states(client, "renew.first") && client.renew.first.is_some_and(|first| first.0 > half)
    });
    edits.workers(WorkerKey::MARGIN, &text(fifth), &|client| {
        states(client, "margin") && client.margin > third
    });
    if let Some((deadline, retry)) = renew_deadline(edits) {
        edits.lock(LockKey::RENEW_DEADLINE, &text(rounded_down(ttl.scaled(2, 3)).min(deadline)));
        if retry > fifth {
            edits.lock(LockKey::RETRY, &text(fifth));
        }
    }
    if edits.scenario.lock.timer(LockKey::SESSION_HEARTBEAT).is_some_and(|every| every > half) {
        edits.lock(LockKey::SESSION_HEARTBEAT, &text(third));
    }
}

/// Edits a limit that the work must not reach.
pub(super) fn limits(kind: Kind, edits: &mut Edits<'_>) -> Option<()> {
    let (lock, most) = (&edits.scenario.lock, longest(edits));
    let work = edits.extremes(&|client| Some(client.work_under_lock()))?.1;
    match kind {
        Kind::RenewLonger => {
            let now =
                edits.extremes(&|client| Some(client.renew.max_duration.filter(|_| client.renews)?.0))?.0;
            let new = edits.longer(now.max(work), most)?;
            edits.workers(WorkerKey::RENEW_MAX_DURATION, &text(new), &|client| {
                client.renew.max_duration.is_some_and(|now| now.0 < new)
            });
        }
        Kind::LimitRenewals if work < most => {
            let is_endless = |client: &Client<'_>| {
                // A limit of the service, such as the 12 h of SQS, leaves room for one of the user's.
                let is_distant = |limit: Dur| limit.0 > most && !client.can_set("worker.renew.max_duration");
                client.renews && client.ttl > Span::ZERO && client.renew.max_duration.is_none_or(is_distant)
            };
            let (_, every) = edits.extremes(&|client| is_endless(client).then_some(client.every))?;
            // A limit far above the work would only free the lock later.
            let least = work.scaled(11, 10).max(every);
            let new = edits.longer(least, least.times(2))?;
            edits.workers(WorkerKey::RENEW_MAX_DURATION, &text(new), &is_endless);
        }
        Kind::LongerIdleTimeout => {
            let new = edits.longer(lock.timer(LockKey::IDLE_TIMEOUT)?.max(work), most)?;
            edits.lock(LockKey::IDLE_TIMEOUT, &text(new));
        }
        Kind::Expiry if lock.never_expires() => {
            let new = edits.longer(work.scaled(11, 10).max(SECOND), most)?;
            edits.lock(LockKey::TTL, &text(new));
        }
        _ => return None,
    }
    Some(())
}

/// Edits a duration of the workers.
pub(super) fn client(kind: Kind, edits: &mut Edits<'_>) -> Option<()> {
    let (scenario, most) = (edits.scenario, longest(edits));
    let ttl = edits.extremes(&|client| Some(client.ttl))?.0;
    let now = |client: &Client<'_>| match (kind, client.wait) {
        (Kind::LongerTimeout | Kind::ShorterTimeout, _) => Some(client.timeout),
        (Kind::RenewSooner | Kind::RetrySooner, _) if scenario.lock.never_expires() => None,
        (Kind::RenewSooner, _) => client.renews.then_some(client.every),
        (Kind::RetrySooner, _) => client.renews.then_some(client.retry),
        (Kind::Margin, _) => (ttl > Span::ZERO).then_some(client.margin),
        (Kind::SmallerMargin, _) => Some(client.worker.margin?.0),
        (Kind::CheckSooner, _) => Some(client.renew.check_every?.0),
        (Kind::LongerStoreTimeout, _) => client.worker.jobs().first().map(|_| client.worker.store_timeout()),
        (Kind::PollSooner, Wait::Poll(every)) => Some(every.0),
        _ => None,
    };
    let (low, high) = edits.extremes(&now)?;
    let tenth = high.scaled(1, 10).min(Span::from_secs(5)).max(Span::from_millis(10));
    let (key, is_longer, bound) = match kind {
        Kind::LongerTimeout => (WorkerKey::RENEW_TIMEOUT, true, if ttl > Span::ZERO { ttl } else { MINUTE }),
        Kind::LongerStoreTimeout => (WorkerKey::STORE_TIMEOUT, true, most.min(MINUTE.times(10))),
        Kind::Margin => (WorkerKey::MARGIN, true, ttl.scaled(2, 3)),
        Kind::SmallerMargin => (WorkerKey::MARGIN, false, high.scaled(1, 4)),
        Kind::ShorterTimeout => (WorkerKey::RENEW_TIMEOUT, false, tenth.max(SECOND.scaled(1, 2))),
        Kind::RenewSooner => (WorkerKey::RENEW_EVERY, false, tenth),
        Kind::RetrySooner => (WorkerKey::RENEW_RETRY, false, tenth.max(SECOND.scaled(1, 2))),
        Kind::CheckSooner => (WorkerKey::RENEW_CHECK_EVERY, false, tenth),
        _ => (WorkerKey::WAIT, false, SECOND),
    };
    let new = if is_longer { edits.longer(low, bound) } else { edits.shorter(high, bound) }?;
    let defaults = scenario.lock.client_defaults();
    edits.is_toward_default = match kind {
        Kind::LongerTimeout => low < defaults.timeout,
        Kind::ShorterTimeout => high > defaults.timeout,
        Kind::RenewSooner => high > defaults.renew_every,
        Kind::RetrySooner => high > defaults.retry,
        Kind::SmallerMargin | Kind::CheckSooner => true,
        _ => false,
    };
    let is_default =
        |of: fn(&Client<'_>) -> bool| scenario.worker.iter().all(|worker| of(&Client::of(scenario, worker)));
    // Some services have the interval of all their clients as a setting.
    let keys: &[LockKey] = match kind {
        Kind::RenewSooner if is_default(|client| client.renew.every.is_none()) => {
            &[LockKey::RETRY, LockKey::SESSION_HEARTBEAT]
        }
        Kind::PollSooner if is_default(|client| client.worker.wait.is_none()) => &[LockKey::RETRY],
        _ => &[],
    };
    match keys.iter().find(|key| scenario.lock.timer(**key).is_some()) {
        Some(key) => edits.lock(*key, &text(new)),
        None => {
            let value =
                if kind == Kind::PollSooner { format!("{{ poll = \"{}\" }}", text(new)) } else { text(new) };
            edits.workers(key, &value, &|client| {
                now(client).is_some_and(|now| now != new && (now < new) == is_longer)
            });
        }
    }
    Some(())
}

/// Edits a duration of the lock service.
pub(super) fn lock(kind: Kind, edits: &mut Edits<'_>) -> Option<()> {
    let (lock, most) = (&edits.scenario.lock, longest(edits));
    let ttl = lock.ttl().0;
    let keys: &[LockKey] = match kind {
        Kind::Keepalives => &[LockKey::KEEPALIVES_IDLE],
        Kind::LongerHandover => &[LockKey::WAIT],
        Kind::ClockMargin if lock.expiry().clock_margin().is_some() => &[LockKey::CLOCK_MARGIN],
        Kind::DriftAllowance => &[LockKey::DRIFT],
        Kind::LongerLockDelay | Kind::ShorterLockDelay => &[LockKey::LOCK_DELAY],
        Kind::ReapSooner => &[LockKey::REAPER_INTERVAL],
        Kind::LongerGrace => &[LockKey::GRACE],
        Kind::LaterFailover | Kind::SoonerFailover => &[LockKey::DOWN_AFTER, LockKey::ELECTION_TIMEOUT],
        _ => return None,
    };
    let (key, now) = keys.iter().find_map(|key| Some((*key, lock.timer(*key)?)))?;
    let new = match kind {
        Kind::Keepalives => edits.shorter(now.min(MINUTE + SECOND), Span::from_secs(3)),
        Kind::LongerHandover => edits.longer(now.max(ttl), most),
        Kind::DriftAllowance => {
            edits.longer(if lock.follows_lease(key) { ttl.scaled(1, 50) } else { now }, ttl.scaled(1, 2))
        }
        Kind::LongerLockDelay => {
            edits.is_toward_default = now < Span::from_secs(15);
            edits.longer(now, MINUTE)
        }
        Kind::LaterFailover => edits.longer(now, now.times(5)),
        Kind::ShorterLockDelay | Kind::SoonerFailover | Kind::ReapSooner => edits.shorter(now, SECOND),
        _ => edits.longer(now, most),
    }?;
    edits.lock(key, &text(new));
    if let Some(interval) = lock.timer(LockKey::KEEPALIVES_INTERVAL) {
        edits.lock(LockKey::KEEPALIVES_INTERVAL, &text(rounded_down(new.scaled(1, 3)).min(interval)));
    }

    Some(())
}

/// Edits a duration of the stores or of their sweepers.
pub(super) fn store(kind: Kind, edits: &mut Edits<'_>) -> Option<()> {
    let (scenario, most) = (edits.scenario, longest(edits));
    let of_store = |store: &Store| match (kind, store.durations().idempotency) {
        (Kind::IdleTimeout, _) if store.is_bound_to_connection() => {
            Some(store.durations().idle_timeout.map_or(scenario.duration.0, |now| now.0))
        }
        (Kind::LongerRetention, Some(keys)) => Some(keys.retention.0),
        (Kind::LongerInProgress, Some(keys)) => Some(keys.in_progress()),
        _ => None,
    };
    let of_sweeper = |sweeper: &Sweeper| match kind {
        Kind::LongerHeartbeatWait => Some(sweeper.heartbeat?.dead_after.0),
        Kind::HeartbeatSooner => Some(sweeper.heartbeat?.every.0),
        Kind::SweeperGrace => Some(sweeper.grace.0),
        Kind::SweeperRecheck => Some(sweeper.recheck_after.0),
        Kind::SweepSooner => Some(sweeper.every.0),
        _ => None,
    };
    let is_longer = !matches!(kind, Kind::IdleTimeout | Kind::HeartbeatSooner | Kind::SweepSooner);
    let all =
        scenario.store.iter().filter_map(of_store).chain(scenario.sweeper.iter().filter_map(of_sweeper));
    let new = if is_longer { edits.longer(all.min()?, most) } else { edits.shorter(all.max()?, SECOND) }?;
    let applies = |now: Span| now != new && (now < new) == is_longer;
    let (new, store) = (&text(new), &|store: &Store| of_store(store).is_some_and(applies));
    let sweeper = &|sweeper: &Sweeper| of_sweeper(sweeper).is_some_and(applies);
    match kind {
        Kind::IdleTimeout => edits.stores(StoreKey::IDLE_TIMEOUT, new, store),
        Kind::LongerRetention => edits.stores(StoreKey::IDEMPOTENCY_RETENTION, new, store),
        Kind::LongerInProgress => edits.stores(StoreKey::IDEMPOTENCY_IN_PROGRESS_TIMEOUT, new, store),
        Kind::LongerHeartbeatWait => edits.sweepers(SweeperKey::HEARTBEAT_DEAD_AFTER, new, sweeper),
        Kind::HeartbeatSooner => edits.sweepers(SweeperKey::HEARTBEAT_EVERY, new, sweeper),
        Kind::SweeperGrace => edits.sweepers(SweeperKey::GRACE, new, sweeper),
        Kind::SweeperRecheck => edits.sweepers(SweeperKey::RECHECK_AFTER, new, sweeper),
        _ => edits.sweepers(SweeperKey::EVERY, new, sweeper),
    }
    Some(())
}
