//! Checks the targets and instants of faults.

use kernel::{SimTime, Span};

use super::Checker;
use super::processes::ROLES;
use crate::model::{After, At, Fault, Feature, Names, Store, requires_tokens};
use format::base::limits::NTH_MAX;
use format::base::{Location, hint};
use format::values::anchor::{self, EventPattern, ProcessKind};

/// Kind of target.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TargetKind {
    /// A process.
    Process,
    /// A process's disk.
    Disk,
    /// A host.
    Host,
}

impl Checker<'_> {
    pub(super) fn faults(&mut self) {
        let raw = self.raw;
        for (index, fault) in raw.fault.iter().enumerate() {
            let location = Location::root().key("fault").item(index, Some(fault.id()));
            self.timing(&location, fault);
            self.targets(&location, fault);
        }
    }

    fn timing(&mut self, location: &Location, fault: &Fault) {
        let horizon = self.raw.duration;
        match fault.at() {
            At::Instant(at) if *at > horizon && fault.enabled() => {
                let hint = self.raw.local_start().map(|start| {
                    let (from, to) =
                        (start.time_of_day(SimTime::ZERO), start.time_of_day(SimTime::ZERO + horizon.0));
                    format!("it runs from {from} to {to} in the zone of `starts`")
                });
                self.report_with_hint(
                    location.key("at"),
                    format!("{at} is after the end of the simulation at {horizon}"),
                    hint,
                );
            }
            At::Instant(_) => {}
            At::After(after) => self.anchor(&location.key("at"), after),
        }
        match (fault, fault.span()) {
            (Fault::Promote(_), Some(_)) => {
                self.report(location.key("for"), "a promotion has no duration: remove `for`");
            }
            (Fault::ForceUnlock(_), Some(_)) => {
                self.report(location.key("for"), "a forced unlock has no duration: remove `for`");
            }
            (Fault::ClockJump(_), Some(_)) => {
                self.report(location.key("for"), "a clock jump has no duration: remove `for`")
            }
            (_, Some(span)) if span.0 == Span::ZERO => {
                self.report_with_hint(
                    location.key("for"),
                    "the duration must be more than 0s",
                    Some("remove `for` if the fault does not end".to_owned()),
                );
            }
            _ => {}
        }
    }

    pub(super) fn anchor(&mut self, location: &Location, after: &After) {
        if after.nth == 0 || after.nth > NTH_MAX {
            self.report(
                location.key("nth"),
                format!("{} is out of range: expected 1 to {NTH_MAX}", after.nth),
            );
        }
        let location = location.key("after");
        match anchor::parse(&after.after) {
            Err((message, hint)) => self.report_with_hint(location, message, hint),
            Ok(pattern) if pattern.subject == "anyone" => {}
            Ok(EventPattern { subject, verb }) => {
                let (who, is) = match self.processes.get(subject) {
                    _ if subject == "holder" => (format!("the {subject}"), ProcessKind::Worker),
                    _ if ROLES.contains(&subject) => (format!("the {subject}"), ProcessKind::Server),
                    Some(process) => (format!("`{subject}`"), process.process_kind),
                    None => {
                        let names =
                            self.processes.names_of(verb.process_kind()).chain(ROLES).chain(["anyone"]);
                        let hint = hint(subject, names);
                        return self.report_with_hint(location, format!("unknown process `{subject}`"), hint);
                    }
                };
                if is != verb.process_kind() {
                    let (is, verb, wanted) = (is.words(), verb.name(), verb.process_kind().words());
                    self.report(location, format!("{who} is {is}, but \"{verb}\" is an event of {wanted}"));
                }
            }
        }
    }

    fn targets(&mut self, location: &Location, fault: &Fault) {
        let on = location.key("on");
        match fault {
            Fault::Pause(fault) => self.target(on, &fault.on, TargetKind::Process),
            Fault::Crash(fault) => self.target(on, &fault.on, TargetKind::Process),
            Fault::Terminate(fault) if fault.on == "holder" => {}
            Fault::Terminate(fault) => self.expect_process(on, &fault.on, ProcessKind::Worker),
            Fault::Suspend(fault) => self.target(on, &fault.on, TargetKind::Host),
            Fault::PowerOff(fault) => self.target(on, &fault.on, TargetKind::Host),
            Fault::Promote(fault) => self.promoted(on, &fault.on),
            Fault::FenceOff(fault) => self.fence_off(on, &fault.on),
            Fault::ClockJump(fault) => self.target(on, &fault.on, TargetKind::Host),
            Fault::ClockDrift(fault) => {
                self.target(on, &fault.on, TargetKind::Host);
                self.rate(location.key("ppm"), fault.ppm);
            }
            Fault::DiskStall(fault) => self.target(on, &fault.on, TargetKind::Disk),
            Fault::LostWrites(fault) => self.target(on, &fault.on, TargetKind::Disk),
            Fault::Partition(fault) => self.endpoints(location, &fault.from, &fault.to, &ROLES),
            Fault::PacketLoss(fault) => self.endpoints(location, &fault.from, &fault.to, &ROLES),
            Fault::Duplicate(fault) => self.endpoints(location, &fault.from, &fault.to, &ROLES),
            Fault::Disconnect(fault) => {
                self.endpoints(location, &fault.from, &fault.to, &ROLES);
                self.connections(location);
            }
            Fault::Delay(fault) => {
                self.endpoints(location, &fault.from, &fault.to, &ROLES);
                self.delay(location.key("extra"), Some(fault.extra));
            }
            Fault::ForceUnlock(fault) => {
                self.needs_kind(
                    location.key("kind"),
                    Feature::Plain,
                    "has no lock that an operator can delete",
                );
                if let Some(worker) = &fault.on {
                    self.expect_process(on, worker, ProcessKind::Worker);
                }
                if let Some(lock) = &fault.lock {
                    self.acquired_lock(location.key("lock"), lock);
                }
            }
            Fault::Failover(_) => self.failover(location.key("kind")),
            Fault::Restore(fault) => {
                if fault.on.iter().next().is_none() {
                    self.report(on.clone(), "expected at least one process");
                }
                for (index, name) in fault.on.iter().enumerate() {
                    self.target(fault.on.location(&on, index), name, TargetKind::Disk);
                }
                if let Some(name) = &fault.backup_of {
                    self.target(location.key("backup_of"), name, TargetKind::Disk);
                    self.backup_fits(location.key("backup_of"), name, &fault.on);
                }
                if let At::Instant(at) = &fault.at
                    && fault.backup_at >= *at
                {
                    let message = format!("a backup taken at {} does not exist yet at {at}", fault.backup_at);
                    self.report(location.key("backup_at"), message);
                }
            }
        }
    }

    /// Checks that a backup comes from the same kind of process. Others could not read it.
    fn backup_fits(&mut self, location: Location, source: &str, on: &Names) {
        if self.raw.has_store_in_database() {
            return self.report(location, "a database with the lock and a store has only its own backup");
        }
        let Some(content) = self.disk_content(source) else { return };
        let other =
            on.iter().find_map(|name| Some((name, self.disk_content(name).filter(|of| *of != content)?)));
        if let Some((name, other)) = other {
            let message = format!("`{name}` is {other} and cannot use the backup of {content}");
            let hint = format!("name {other}, or remove `backup_of` to restore `{name}` from its own backup");
            self.report_with_hint(location, message, Some(hint));
        }
    }

    /// Returns the kind of process whose data is on the disk, in words. `None` for a process
    /// without a disk.
    fn disk_content(&self, name: &str) -> Option<&'static str> {
        if matches!(name, "leader" | "follower") {
            return Some(ProcessKind::Server.words());
        }
        match self.processes.get(name)?.process_kind {
            ProcessKind::Store if self.is_journal(name) => Some(ProcessKind::Node.words()),
            process_kind @ (ProcessKind::Server | ProcessKind::Store | ProcessKind::Node) => {
                Some(process_kind.words())
            }
            ProcessKind::Worker | ProcessKind::Sweeper | ProcessKind::Sidecar => None,
        }
    }

    /// Checks that the scenario has connections that a fault can close.
    fn connections(&mut self, location: &Location) {
        let mut stores = self.raw.store.iter();
        let mut renewals = self.resolved.worker.iter().filter_map(|worker| worker.renew.as_ref());
        if self.raw.lock.connection().is_none()
            && !renewals.any(|renew| renew.on_disconnect.is_some() || renew.backoff.is_some())
            && !stores.any(Store::is_bound_to_connection)
        {
            let message = "no lock and no claim in this scenario depends on a connection";
            let hint = "use the kind `partition`".to_owned();
            self.report_with_hint(location.clone(), message, Some(hint));
        }
    }

    fn failover(&mut self, location: Location) {
        let lock = &self.raw.lock;
        if lock.has_failover() {
            return;
        }
        let crash = |node: &str| format!("use the kind `crash` with `on = \"{node}\"`");
        let (message, hint) = match lock.nodes().first() {
            Some(node) => (
                format!(
                    "`{}` has no failover: its servers are independent, and none leads",
                    lock.kind().name
                ),
                if lock.has(Feature::ReplicasInOtherKind) {
                    format!(
                        "for a primary with replicas, give the lock `kind = \"redis-replicated\"`; to stop one server, {}",
                        crash(node)
                    )
                } else {
                    crash(node)
                },
            ),
            None => {
                ("there is no lock service that could fail over".to_owned(), "remove the fault".to_owned())
            }
        };
        self.report_with_hint(location, message, Some(hint));
    }

    fn promoted(&mut self, location: Location, name: &str) {
        if self.raw.lock.replicas().is_none() {
            let message = format!("`{}` has no replica to promote", self.raw.lock.kind().name);
            self.report_with_hint(
                location,
                message,
                Some(
                    if self.raw.lock.is_database() {
                        "add a standby to `lock.nodes`"
                    } else {
                        "use `lock.kind = \"redis-replicated\"`"
                    }
                    .to_owned(),
                ),
            );
        } else if name != "follower" {
            self.expect_process(location, name, ProcessKind::Server);
        }
    }

    fn fence_off(&mut self, location: Location, name: &str) {
        let store = self.raw.store.iter().find(|store| store.name == name);
        match store {
            Some(store) if !requires_tokens(store) => {
                self.report(location, format!("`{name}` has no fence to turn off"))
            }
            Some(_) | None => self.expect_process(location, name, ProcessKind::Store),
        }
    }

    fn target(&mut self, location: Location, name: &str, target_kind: TargetKind) {
        if ROLES.contains(&name) {
            if target_kind == TargetKind::Disk && name == "holder" {
                self.report(location, "the holder is a worker, and workers have no disk");
            }
            return;
        }
        match (self.processes.get(name), target_kind) {
            (Some(process), TargetKind::Disk)
                if matches!(
                    process.process_kind,
                    ProcessKind::Worker | ProcessKind::Sweeper | ProcessKind::Sidecar
                ) =>
            {
                self.report(
                    location,
                    format!("`{name}` is {}, which has no disk", process.process_kind.words()),
                );
            }
            (Some(_), _) => {}
            (None, TargetKind::Host) if self.processes.is_host(name) => {}
            (None, _) if self.processes.is_host(name) => {
                let hint = Some(format!("use the kind `suspend` for all processes on `{name}`"));
                self.report_with_hint(location, format!("expected a process, but `{name}` is a host"), hint);
            }
            (None, _) => {
                let hosts =
                    self.processes.hosts_without_process().filter(|_| target_kind == TargetKind::Host);
                let hint = hint(name, self.processes.names().chain(hosts).chain(ROLES));
                self.report_with_hint(location, format!("unknown process or host `{name}`"), hint);
            }
        }
    }
}
