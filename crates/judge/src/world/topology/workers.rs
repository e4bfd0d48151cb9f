//! Workers with their programs, sidecars and sweepers.

use std::rc::Rc;

use kernel::{Plan, ProcessId, Span};
use locks::claim::Namesakes;
use locks::{ClockKind, Feature, HolderQuery, LostClaim, Policy, RenewalsEnd};

use super::service::Service;
use super::{Group, Member, Topology, named, stores};
use actors::{
    Actor, FailureAction, Restart, Schedule, Sidecar, SidecarConfig, Sweeper, SweeperConfig, TimeoutAction,
    WatchedWorkers, Worker, WorkerConfig,
};
use document::model::{self, Client, Compiler, Scenario};
use document::product::FixedBehavior;

fn policy(scenario: &Scenario, worker: &model::Worker) -> Policy {
    let client = Client::of(scenario, worker);
    let renew = &client.renew;
    Policy {
        ttl: client.lock.ttl().0,
        margin: client.margin,
        renew_every: client.every,
        timeout: client.timeout,
        retry: client.retry,
        renew_first: renew.first.map(Span::from),
        backoff: renew.backoff,
        anchor: client.anchor,
        clock: renew.clock.unwrap_or(ClockKind::Monotonic),
        give_up: client.give_up,
        check_every: renew.check_every.unwrap_or_default().0,
        wait: client.wait.of_client(),
        renews: client.renews,
        schedule: renew.schedule.unwrap_or(ClockKind::Monotonic),
        tries_once: client.wait == model::Wait::Skip,
        is_blocking: renew.blocking.unwrap_or(false),
        failures_max: renew.max_failures,
        ignores_loss: client.on_loss == model::LossAction::Retry,
        exposes_stop_time: renew.exposes_stop_time.unwrap_or(true),
        releases_on_give_up: renew.release_on_give_up.unwrap_or(false),
        reuses_lease: renew.reuse_lease.unwrap_or(false),
        renews_for: renew.max_duration.map(Span::from),
        ends_lease: renew.end_at_max_duration.unwrap_or(false),
        holds_at_least: worker.hold_at_least.unwrap_or_default().0,
        gives_up_on_disconnect: renew.on_disconnect == Some(model::DisconnectAction::GiveUp),
        reconnects: renew.reconnects.unwrap_or(0),
        attempts_max: renew.attempts,
        renewal_checks_owner: renew.checks_owner.unwrap_or(!client.has(FixedBehavior::RenewsAsItReleases)),
        renews_in_shutdown: renew.during_shutdown.unwrap_or(true),
        release_checks_owner: worker.release_checks_owner.unwrap_or(!scenario.lock.has(Feature::NamedNodes)),
        has_new_identity: worker.has_new_identity(),
        on_lost_claim: worker.on_lost_claim.unwrap_or(LostClaim::Release),
        identity: None,
        renewals_end: if client.has(FixedBehavior::NeverRetriesExpiredLease) {
            RenewalsEnd::WithLeaseAfterFailure
        } else if client.has(FixedBehavior::NeverRenewsLeaseExpiredByWallClock) {
            RenewalsEnd::WithLease(ClockKind::Wall)
        } else if client.has(FixedBehavior::NeverRenewsExpiredLease) {
            RenewalsEnd::WithLease(ClockKind::Monotonic)
        } else {
            RenewalsEnd::Never
        },
        stays_with_silent_server: client.has(FixedBehavior::StaysWithSilentServer),
        skips_after_failure: worker.every.is_some() && client.wait == model::Wait::Skip,
        compares_before_delete: client.has(FixedBehavior::ComparesBeforeDelete),
        retry_percent: renew.retry_percent.unwrap_or(100),
        rejections_max: if client.has(FixedBehavior::RepeatsRejectedRenewal) { 11 } else { 0 },
        renews_by_revision: client.has(FixedBehavior::RenewsByRevision),
        renewal_overwrites: client.has(FixedBehavior::RenewsWithPut),
        counts_from_last_renewal: client.has(FixedBehavior::RenewsBetweenGrants),
        namesakes: Namesakes::NONE,
        notices_close: client.has(FixedBehavior::NoticesClosedConnection),
        deletes_free_key: client.has(FixedBehavior::DeletesFreeKey),
    }
}

fn restart(worker: &model::Worker) -> Restart {
    let restart = worker.restart.unwrap_or_default();
    Restart {
        delay: restart.delay.unwrap_or_default().0,
        backoff: restart.backoff.unwrap_or_default().0,
        backoff_max: restart.max_backoff.map_or(Span::from_secs(300), Span::from),
        has_new_identity: worker.has_new_identity(),
    }
}

fn schedule(topology: &Topology, worker: &model::Worker) -> Option<Schedule> {
    let program = worker.program.as_deref().unwrap_or_default();
    let items = |(store, _): &(ProcessId, _)| (*store, model::items_in(program, topology.name(*store)));
    Some(Schedule { every: worker.every?.0, items: topology.stores.iter().map(items).collect() })
}

/// Makes the links between workers and lock servers retransmit, for as long as a client waits for an answer.
pub(super) fn retransmissions(scenario: &Scenario, topology: &Topology, plan: &mut Plan<Actor>) {
    for member in topology.group(Group::Workers) {
        let worker = named(&scenario.worker, |worker| &worker.name, &member.name);
        let client = Client::of(scenario, worker);
        if client.has(FixedBehavior::NoticesClosedConnection) {
            plan.reset_on_refusal(locks::CLIENT_CONNECTION);
        }
        if let Client { retransmit: true, timeout, .. } = client {
            for server in topology.group(Group::LockService) {
                plan.retransmit(member.host, server.host, timeout);
                plan.retransmit(server.host, member.host, timeout);
            }
        }
    }
}

/// Returns the first worker with the identity of this one, if the document gives it an identity. Its
/// process stands for the name.
fn identity(scenario: &Scenario, topology: &Topology, worker: &model::Worker) -> Option<ProcessId> {
    let name_of = |worker: &model::Worker| worker.identity.clone().unwrap_or_else(|| worker.name.clone());
    let identity = worker.identity.as_ref()?;
    let first = scenario.worker.iter().find(|other| name_of(other) == *identity)?;
    topology.process(&first.name)
}

fn on_failure(word: Option<model::FailureAction>) -> FailureAction {
    match word {
        Some(model::FailureAction::Restart) => FailureAction::Restart,
        Some(model::FailureAction::Ignore) => FailureAction::Ignore,
        Some(model::FailureAction::ShutDown) => FailureAction::ShutDown,
        Some(model::FailureAction::Stop) | None => FailureAction::Stop,
    }
}

pub(super) fn worker(
    scenario: &Scenario,
    topology: &Topology,
    member: &Member,
    service: &Service<'_>,
) -> Actor {
    let worker = named(&scenario.worker, |worker| &worker.name, &member.name);
    let program = worker.program.as_deref().unwrap_or_default();
    let mut locks: Vec<String> = worker.locks().into_iter().map(String::from).collect();
    let is_bounded = worker.every.is_some() || scenario.lock.is_queue();
    let bounded = is_bounded.then_some(program);
    let process = |name: &str| topology.process(name);
    let mut compiler = Compiler::new(&process, &mut locks, bounded);
    let program = compiler.compile(program).into();
    let shutdown = compiler.compile(worker.shutdown.as_deref().unwrap_or_default()).into();
    let sidecar = topology.sidecar_of(member.process);
    let clients = clients(scenario, topology, worker, sidecar.unwrap_or(member.process), &locks);
    let protected_by = topology
        .protects
        .iter()
        .filter_map(|(store, lock)| Some((*store, locks.iter().position(|name| **name == **lock)?)))
        .collect();
    let config = WorkerConfig {
        start: worker.start.map_or(Span::ZERO, |start| start.0),
        schedule: schedule(topology, worker),
        restart: restart(worker),
        address: address(scenario, worker),
        send_token: worker.send_token.unwrap_or(true),
        store_timeout: worker.store_timeout(),
        on_store_timeout: match worker.on_store_timeout {
            Some(model::TimeoutAction::ReadFirst) => TimeoutAction::Look,
            Some(model::TimeoutAction::Resend) | None => TimeoutAction::Resend,
        },
        on_rejected_write: on_failure(worker.on_rejected_write),
        on_lock_loss: on_failure(worker.on_lock_loss),
        stop_delay: worker.stop_delay.unwrap_or_default().0,
        release_on_terminate: worker.release_on_terminate.unwrap_or(true),
        clients,
        finishes_task_after_sigterm: Client::of(scenario, worker)
            .has(FixedBehavior::FinishesTaskAfterSigterm),
        second_acquire: Client::of(scenario, worker).second_acquire(),
        sidecar,
        is_supervised: worker.has_supervisor(),
        watchdog: Client::of(scenario, worker).watchdog_timeout(),
        protected_by,
        stores: topology.stores.clone(),
        database_stores: stores::in_database(scenario, topology),
        table: topology.table.map(|table| (table, service.members())),
        journals: topology.journals.clone(),
        program,
        shutdown,
        heartbeats: heartbeats(scenario, topology, worker),
        reports_jobs_to: match scenario.lock.reaper() {
            Some(_) => service.members().to_vec(),
            None => Vec::new(),
        },
    };
    Actor::Worker(Worker::new(Rc::new(config)))
}

/// Returns the number of a worker's address: the position of the first worker with this address.
fn address(scenario: &Scenario, worker: &model::Worker) -> u32 {
    let own = address_of(worker);
    let first = scenario.worker.iter().position(|other| address_of(other) == own);
    first.map_or(0, |first| first as u32 + 1)
}

fn address_of(worker: &model::Worker) -> &str {
    worker.address.as_deref().or(worker.host.as_deref()).unwrap_or(&worker.name)
}

/// Returns the sweepers to which a worker sends heartbeats, with the intervals.
fn heartbeats(scenario: &Scenario, topology: &Topology, worker: &model::Worker) -> Vec<(ProcessId, Span)> {
    let sweepers = scenario.sweeper.iter().filter_map(|sweeper| {
        let heartbeat =
            sweeper.heartbeat.filter(|_| worker.locks().contains(&swept_lock(scenario, sweeper)))?;
        Some((topology.process(&sweeper.name)?, heartbeat.every.0))
    });
    sweepers.collect()
}

/// Returns the lock whose holder a sweeper looks up.
fn swept_lock<'a>(scenario: &'a Scenario, sweeper: &'a model::Sweeper) -> &'a str {
    let store = sweeper.store.iter().next();
    let store = scenario.store.iter().find(|known| Some(known.name.as_str()) == store);
    let named = sweeper.lock.as_deref().or_else(|| store?.lock.as_deref());
    named.or_else(|| scenario.locks().first().copied()).unwrap_or_default()
}

/// Configures a worker's lock clients, which run in `process`: the worker or its sidecar.
fn clients(
    scenario: &Scenario,
    topology: &Topology,
    worker: &model::Worker,
    process: ProcessId,
    locks: &[String],
) -> Vec<Rc<locks::ClientConfig>> {
    let client = Client::of(scenario, worker);
    let mut namesakes = Namesakes::NONE;
    if client.has(FixedBehavior::OwnsByHostName) {
        namesakes = client
            .on_same_host()
            .filter_map(|other| topology.process(&other.name))
            .fold(namesakes, Namesakes::with);
    }
    let policy =
        Policy { identity: identity(scenario, topology, worker), namesakes, ..policy(scenario, worker) };
    let requested = scenario.lock_of(worker);
    let service = Service::new(&requested, topology).seen_from(process, &scenario.network, topology);
    locks.iter().map(|lock| service.client(process, lock.as_str().into(), policy)).collect()
}

pub(super) fn sidecar(scenario: &Scenario, topology: &Topology, me: ProcessId) -> Actor {
    let process = topology.lock_owner(me);
    let worker = named(&scenario.worker, |worker| &worker.name, topology.name(process));
    let locks: Vec<String> = worker.locks().into_iter().map(String::from).collect();
    let clients = clients(scenario, topology, worker, me, &locks);
    let config = SidecarConfig {
        worker: process,
        clients,
        feeds_watchdog: worker.watchdog == Some(true),
        is_supervisor: worker.has_supervisor(),
    };
    Actor::Sidecar(Sidecar::new(Rc::new(config)))
}

/// Returns a query for the holder of a lock, for processes that do not want the lock.
pub(super) fn holder_query(scenario: &Scenario, lock: &str) -> HolderQuery {
    let queues = scenario
        .worker
        .iter()
        .any(|worker| scenario.waits_in_queue(worker) && worker.locks().contains(&lock));
    scenario.lock.client().holder_query(&lock.into(), queues)
}

pub(super) fn sweeper(
    scenario: &Scenario,
    topology: &Topology,
    member: &Member,
    service: &Service<'_>,
) -> Actor {
    let sweeper = named(&scenario.sweeper, |sweeper| &sweeper.name, &member.name);
    let client_of = |worker| (worker, topology.sidecar_of(worker).unwrap_or(worker));
    let stores = sweeper.store.iter().map(|store| {
        let store = topology.process(store).expect("a valid document names existing stores");
        let lock = sweeper.lock.as_deref().or_else(|| topology.lock_of(store).map(|lock| &**lock));
        (store, holder_query(scenario, lock.unwrap_or_default()))
    });
    Actor::Sweeper(Sweeper::new(Rc::new(SweeperConfig {
        members: service.members(),
        stores: stores.collect(),
        table: topology.table,
        every: sweeper.every.0,
        recheck_after: sweeper.recheck_after.0,
        grace: sweeper.grace.0,
        max_requeues: sweeper.max_requeues,
        brake: sweeper.max_orphan_share.map(|share| share.0),
        watched_workers: sweeper.heartbeat.map(|heartbeat| WatchedWorkers {
            workers: topology.group(Group::Workers).map(|worker| client_of(worker.process)).collect(),
            lock: swept_lock(scenario, sweeper).into(),
            dead_after: heartbeat.dead_after.0,
        }),
    })))
}
