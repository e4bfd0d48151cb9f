//! Finds the parts of a scenario that cannot run on real servers.

use document::limits::EFFECTS_MAX;
use document::model::{
    Crash, Delay, Failover, FailureMode, Fault, FenceSwitch, Lock, Names, PacketLoss, Partition, PausePoint,
    Scenario, Step, StoreKind,
};
use locks::postgres_advisory::{AdvisoryScope, Pooler};
use locks::postgres_row::Timestamps;

/// Maximum number of rows that one write inserts.
const ROWS_MAX: u32 = 1_000_000;
const _: () = assert!(ROWS_MAX < EFFECTS_MAX);

/// Returns the reasons for which a scenario cannot run on real servers, each with the path of the value.
pub(crate) fn obstacles(scenario: &Scenario) -> Vec<String> {
    let mut found = Vec::new();
    lock(&scenario.lock, &mut found);
    for store in &scenario.store {
        let path = format!("store.{}", store.name);
        if !matches!(store.kind(), StoreKind::Unfenced | StoreKind::FencedRow | StoreKind::VersionedRow) {
            found.push(format!(
                "{path}.kind: \"{}\" is not supported; use --set {path}.kind=fenced-row, versioned-row or unfenced",
                store.kind().name()
            ));
        }
        let mut fenced = store.clone();
        if store.has_fence_switch(FenceSwitch::Off) {
            fenced.settings.turn_fence_on();
        }
        let checks = [
            ("fence_ttl", store.durations().fence_ttl.is_some()),
            ("check_gap", store.durations().check_gap.is_some()),
            ("equal_token", fenced.risks().iter().any(|risk| risk.key == "equal_token")),
        ];
        for (key, _) in checks.into_iter().filter(|(_, is_set)| *is_set) {
            found.push(format!(
                "{path}.{key}: the table in PostgreSQL does not have this error; remove the setting"
            ));
        }
    }
    for worker in &scenario.worker {
        let path = format!("worker.{}", worker.name);
        if worker.sidecar.is_some() {
            found.push(format!("{path}.sidecar: sidecars are not supported"));
        }
        if worker.has_supervisor() {
            found.push(format!(
                "{path}.work_outlives_client: a real worker is one process, so set this to false"
            ));
        }
        if worker.identity.is_some() {
            found.push(format!("{path}.identity: real workers hold their locks under their own names"));
        }
        if worker.every.is_some() {
            found.push(format!("{path}.every: schedules are not supported"));
        }
        let steps = worker.program.iter().chain(&worker.shutdown).flatten();
        if most_effects(steps) > ROWS_MAX {
            found.push(format!("{path}.program: a write inserts at most {ROWS_MAX} rows"));
        }
    }
    if let Some(sweeper) = scenario.sweeper.iter().find(|sweeper| sweeper.heartbeat.is_some()) {
        found.push(format!("sweeper.{}.heartbeat: heartbeats are not supported", sweeper.name));
    }
    if let Some(host) = scenario.host.iter().find(|host| host.wall_offset.0 != 0 || host.drift_ppm != 0) {
        found.push(format!("host.{}: wall_offset and drift_ppm are not supported; remove them", host.name));
    }
    let enabled = scenario.fault.iter().filter(|fault| fault.enabled());
    found.extend(enabled.filter_map(|fault| {
        Some(format!(
            "fault.{}: {}; use --set fault.{0}.enabled=false",
            fault.id(),
            fault_obstacle(fault, scenario)?
        ))
    }));
    found
}

fn lock(lock: &Lock, found: &mut Vec<String>) {
    if lock.never_expires() {
        found.push("lock.ttl: locks without expiry are not supported".to_owned());
    }
    if lock.reaper().is_some() {
        found.push("lock.reaper: the reaper is not supported; use --set lock.reaper=false".to_owned());
    }
    if lock.is_database() && lock.replicas().is_some() {
        found.push("lock.nodes: standbys are not supported; leave one server".to_owned());
    }
    match lock {
        Lock::Etcd(_) | Lock::Redis(_) | Lock::Zookeeper(_) => {}
        Lock::PostgresRow(row) => {
            if row.sync_every != document::Dur::default() {
                found.push("lock.sync_every: PostgreSQL syncs each commit; use --set lock.sync_every=0s".to_owned());
            }
            if row.in_memory {
                found.push("lock.in_memory: PostgreSQL keeps its rows on disk; use --set lock.in_memory=false".to_owned());
            }
            if row.timestamps == Timestamps::Client {
                found.push("lock.timestamps: only the server's clock is supported; use --set lock.timestamps=server".to_owned());
            }
        }
        Lock::PostgresAdvisory(advisory) => {
            if advisory.pooler != Pooler::None {
                found.push("lock.pooler: connection poolers are not supported; use --set lock.pooler=none".to_owned());
            }
            if advisory.idle_timeout.is_some() {
                found.push("lock.idle_timeout: not supported; remove it".to_owned());
            }
            if advisory.scope != AdvisoryScope::Session {
                found.push("lock.scope: only session locks are supported; use --set lock.scope=session".to_owned());
            }
        }
        lock => found.push(format!(
            "lock.kind: \"{}\" is not supported; use --on etcd, redis, zookeeper, postgres-row or postgres-advisory",
            lock.kind().name
        )),
    }
}

fn most_effects<'s>(steps: impl IntoIterator<Item = &'s Step>) -> u32 {
    let effects =
        steps.into_iter().filter_map(|step| step.item_effects().or(step.nested().map(most_effects)));
    effects.max().unwrap_or(0)
}

/// Returns true for the name of a process that uses the servers, and for "workers" and "holder".
fn is_client(name: &str, scenario: &Scenario) -> bool {
    ["workers", "holder"].contains(&name)
        || scenario.worker.iter().any(|worker| worker.name == name)
        || scenario.sweeper.iter().any(|sweeper| sweeper.name == name)
}

/// Returns why a fault cannot be applied to real processes.
fn fault_obstacle(fault: &Fault, scenario: &Scenario) -> Option<&'static str> {
    const SHARED_POSTGRES: &str = "one PostgreSQL server is used for more than one part of the scenario";
    let uses_postgres = scenario.lock.is_database();
    let is_postgres = |name: &str| {
        scenario.store.iter().any(|store| store.name == name) || (uses_postgres && !is_client(name, scenario))
    };
    match fault {
        Fault::Pause(fault) if fault.point != PausePoint::BeforeInput => {
            Some("SIGSTOP cannot pause a process exactly before it sends a request")
        }
        Fault::Pause(fault) if is_postgres(&fault.on) => {
            Some("PostgreSQL consists of several processes, which cannot be paused together")
        }
        Fault::Crash(Crash { mode: FailureMode::Silent, .. })
        | Fault::Failover(Failover { mode: FailureMode::Silent, .. }) => {
            Some("the operating system closes the connections of a killed process, so they cannot stay open")
        }
        Fault::Crash(fault) if is_postgres(&fault.on) && (uses_postgres || scenario.store.len() > 1) => {
            Some(SHARED_POSTGRES)
        }
        Fault::Failover(_) if uses_postgres => Some(SHARED_POSTGRES),
        Fault::ClockJump(fault) if !is_client(&fault.on, scenario) => {
            Some("only workers can have a clock of their own")
        }
        Fault::Pause(_)
        | Fault::Crash(_)
        | Fault::Failover(_)
        | Fault::Terminate(_)
        | Fault::ClockJump(_) => None,
        Fault::Partition(Partition { messages: Some(_), .. })
        | Fault::PacketLoss(PacketLoss { messages: Some(_), .. })
        | Fault::Delay(Delay { messages: Some(_), .. }) => {
            Some("a fault cannot be limited to some types of request (`messages`)")
        }
        Fault::Partition(fault) => between(&fault.from, &fault.to, scenario),
        Fault::PacketLoss(fault) => between(&fault.from, &fault.to, scenario),
        Fault::Delay(fault) => between(&fault.from, &fault.to, scenario),
        Fault::Disconnect(fault) => between(&fault.from, &fault.to, scenario),
        _ => Some("this kind of fault cannot be applied to real processes"),
    }
}

/// Requires that a client is at one end of each link.
fn between(from: &Names, to: &Names, scenario: &Scenario) -> Option<&'static str> {
    let are_clients = |names: &Names| names.iter().all(|name| is_client(name, scenario));
    (!are_clients(from) && !are_clients(to))
        .then_some("only connections between workers and servers can be disturbed")
}

/// Returns the faults that affect a server, by name.
pub(crate) fn faults_of_servers(scenario: &Scenario) -> Vec<&str> {
    let affects_server = |fault: &&Fault| match fault {
        Fault::Pause(fault) => !is_client(&fault.on, scenario),
        Fault::Crash(fault) => !is_client(&fault.on, scenario),
        Fault::Failover(_) => true,
        _ => false,
    };
    scenario.fault.iter().filter(|fault| fault.enabled()).filter(affects_server).map(Fault::id).collect()
}
