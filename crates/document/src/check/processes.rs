//! The processes of a scenario, and the names by which documents refer to them.

use crate::model::Scenario;
use format::base::Location;
use format::values::anchor::ProcessKind;

/// Roles, which are resolved when a fault begins.
pub(super) const ROLES: [&str; 3] = ["leader", "follower", "holder"];
/// Groups of hosts, for the ends of links.
pub(super) const GROUPS: [&str; 4] = ["workers", "stores", "lock", "others"];
/// Words with a meaning of their own, which cannot be names.
pub(super) const RESERVED: [&str; 12] = [
    "leader", "follower", "holder", "workers", "stores", "sweepers", "lock", "others", "anyone", "nobody",
    "none", "all",
];

/// A process of the scenario.
pub(super) struct Process<'a> {
    pub(super) name: &'a str,
    pub(super) process_kind: ProcessKind,
    /// Value of the key `host`.
    pub(super) host: Option<&'a str>,
    /// Place at which the process is defined.
    pub(super) location: Location,
}

impl<'a> Process<'a> {
    /// Returns the host on which the process runs.
    pub(super) fn host(&self) -> &'a str {
        self.host.unwrap_or(self.name)
    }
}

/// All processes of the scenario.
pub(super) struct Processes<'a>(pub(super) Vec<Process<'a>>);

impl<'a> Processes<'a> {
    pub(super) fn of(scenario: &'a Scenario) -> Self {
        let nodes = Location::root().key("lock").key("nodes");
        let item = |list: &str, index, name: &str| Location::root().key(list).item(index, Some(name));
        let mut processes = Vec::new();
        for (index, name) in scenario.lock.nodes().iter().enumerate() {
            processes.push(Process {
                name,
                process_kind: ProcessKind::Server,
                host: None,
                location: nodes.item(index, None),
            });
        }
        for (index, store) in scenario.store.iter().enumerate() {
            let location = item("store", index, &store.name);
            let nodes = location.key("nodes");
            processes.push(Process {
                name: &store.name,
                process_kind: ProcessKind::Store,
                host: store.host.as_deref(),
                location,
            });
            for (index, name) in store.settings.nodes().iter().enumerate() {
                processes.push(Process {
                    name,
                    process_kind: ProcessKind::Node,
                    host: None,
                    location: nodes.item(index, None),
                });
            }
        }
        for (index, worker) in scenario.worker.iter().enumerate() {
            let location = item("worker", index, &worker.name);
            processes.push(Process {
                name: &worker.name,
                process_kind: ProcessKind::Worker,
                host: worker.host.as_deref(),
                location,
            });
        }
        for (index, worker) in scenario.worker.iter().enumerate() {
            if let Some(name) = &worker.sidecar {
                let location = item("worker", index, &worker.name).key("sidecar");
                let host = Some(worker.host.as_deref().unwrap_or(&worker.name));
                processes.push(Process { name, process_kind: ProcessKind::Sidecar, host, location });
            }
        }
        for (index, sweeper) in scenario.sweeper.iter().enumerate() {
            let location = item("sweeper", index, &sweeper.name);
            processes.push(Process {
                name: &sweeper.name,
                process_kind: ProcessKind::Sweeper,
                host: sweeper.host.as_deref(),
                location,
            });
        }
        Self(processes)
    }

    /// Returns the process with this name.
    pub(super) fn get(&self, name: &str) -> Option<&Process<'a>> {
        self.0.iter().find(|process| process.name == name)
    }

    /// Returns the names of all processes of this kind.
    pub(super) fn names_of(&self, process_kind: ProcessKind) -> impl Iterator<Item = &'a str> {
        self.0.iter().filter(move |process| process.process_kind == process_kind).map(|process| process.name)
    }

    /// Returns the names of all processes.
    pub(super) fn names(&self) -> impl Iterator<Item = &'a str> {
        self.0.iter().map(|process| process.name)
    }

    /// Returns the names of hosts that are not names of processes.
    pub(super) fn hosts_without_process(&self) -> impl Iterator<Item = &'a str> {
        self.0.iter().filter_map(|process| process.host).filter(|host| self.get(host).is_none())
    }

    /// Returns whether a process runs on a host with this name.
    pub(super) fn is_host(&self, name: &str) -> bool {
        self.0.iter().any(|process| process.host() == name)
    }
}
