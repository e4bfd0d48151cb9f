//! Finds the reasons for which a recording does not show whether its workers are safe.

use std::collections::BTreeSet;

use document::model::{FaultKind, FenceSwitch};
use document::text::{join_words, seconds};
use kernel::{ProcessId, SimTime};
use scenario::facts::{Block, Ending, FaultTarget, IncidentKind, Lease, Write, WriteKind};
use scenario::{Group, PlannedFault, Run};

use super::events::{Context, Entry, Event, LATE_MAX, Report};

/// Number of reasons that are given at most.
const REASONS_MAX: usize = 5;

/// All that is known about a run.
pub(crate) struct Evidence<'a> {
    /// Events with their holders.
    pub(crate) entries: &'a [Entry],
    pub(crate) context: &'a Context,
    pub(crate) recorded: &'a Run,
    pub(crate) simulated: &'a Run,
    /// True if the scenario had faults before `--until` and `--endpoint` removed some.
    pub(crate) had_faults: bool,
    pub(crate) is_interrupted: bool,
}

impl Evidence<'_> {
    /// Returns why the run is inconclusive; nothing if it has passed or has done harm.
    pub(crate) fn reasons(&self) -> Vec<String> {
        // With a wrong record of the locks, even harm means nothing.
        let mut reasons = self.first_of_each_worker(|entry| self.unseen_lock(entry));
        if reasons.is_empty() && self.recorded.assessment.violates_safety(&self.recorded.verdict) {
            return reasons;
        }
        reasons.extend(self.first_of_each_worker(|entry| self.defect(entry)));
        if self.is_interrupted {
            reasons.push(format!("The run was interrupted at {}.", time(self.end())));
        }
        if reasons.is_empty() {
            reasons.extend(self.no_grant());
        }
        if reasons.is_empty() && !self.context.works.is_empty() {
            reasons.extend(self.missed_faults());
            reasons.extend(self.unfinished_fault());
            reasons.extend(self.no_writes());
            reasons.extend(self.context.works.keys().filter_map(|command| self.only_rejected(command)));
            reasons.extend(self.recorded.facts.writes.iter().find_map(|write| self.late_write(write)));
            if reasons.is_empty() {
                reasons.extend(self.no_loss());
            }
        }
        reasons.truncate(REASONS_MAX);
        reasons
    }

    /// Returns the commands that no fault hit while they held a lock.
    pub(crate) fn untested(&self) -> Vec<&str> {
        let run = self.recorded;
        let hit: Vec<ProcessId> = run.facts.blocks.iter().flat_map(|block| holders_hit(run, block)).collect();
        let commands = self.context.works.keys().map(String::as_str);
        commands.filter(|command| hit.iter().all(|worker| run.name(*worker) != *command)).collect()
    }

    fn end(&self) -> u64 {
        self.recorded.end().as_micros()
    }

    fn is_command(&self, process: ProcessId) -> bool {
        self.context.works.contains_key(self.recorded.name(process))
    }

    fn first_of_each_worker<'e>(
        &'e self,
        reason: impl Fn(&'e Entry) -> Option<(&'e str, String)>,
    ) -> Vec<String> {
        let mut named = BTreeSet::new();
        let reasons = self.entries.iter().filter_map(reason);
        reasons.filter(|(worker, _)| named.insert(*worker)).map(|(_, reason)| reason).collect()
    }

    fn unseen_lock<'e>(&self, entry: &'e Entry) -> Option<(&'e str, String)> {
        let Event::Reported { worker, report: Report::Acquired { .. }, grant: None } = &entry.what else {
            return None;
        };
        // The record may show such a grant only after the end.
        if entry.at + LATE_MAX > self.end() && !self.recorded.facts.leases.is_empty() {
            return None;
        }
        let other_key = self.entries.iter().find_map(|other| match &other.what {
            Event::OtherKey { worker: user, key, usual } if user == worker => Some((key, usual)),
            _ => None,
        });
        let lock = &self.context.works.get(worker)?.lock;
        let holder = self.recorded.facts.leases.iter().rfind(|lease| {
            let until = lease.ended.map_or(u64::MAX, |(at, _)| at.as_micros());
            *lease.lock == **lock && (lease.granted.as_micros()..until).contains(&entry.at)
        });
        let reported = format!("{worker} reported `acquired` at {}", time(entry.at));
        let reason = match (other_key, holder) {
            (Some((key, usual)), _) => {
                let prefix = key.strip_suffix(usual.as_str());
                let advice =
                    prefix.map_or_else(String::new, |prefix| format!("add `--key-prefix {prefix}`, or "));
                format!(
                    "{worker} uses the key `{key}` and other workers use `{usual}`, so they do not exclude each other; \
                     {advice}give all workers the same command."
                )
            }
            (None, Some(lease)) => format!(
                "{reported}, but the lock service showed {} as the holder. Either the lock excludes nobody, or its key \
                 has the same value for each grant.",
                self.recorded.name(lease.worker)
            ),
            (None, None) => format!(
                "{reported}, but the lock service showed no such lock. The worker must use FENCEPOST_SERVERS and \
                 FENCEPOST_LOCK, and hold the lock for more than 20 ms; --key-prefix names a prefix that was not found."
            ),
        };
        Some((worker, reason))
    }

    fn defect<'e>(&self, entry: &'e Entry) -> Option<(&'e str, String)> {
        let at = time(entry.at);
        match &entry.what {
            Event::Failed { worker, status } if !self.had_fault(worker, entry.at) => {
                Some((worker, format!("{worker} failed at {at} ({status}), although no fault had hit it.")))
            }
            Event::Reported { worker, .. } | Event::Decided { worker, .. }
                if self.is_paused(worker, entry.at) =>
            {
                let advice = "Signals reach only its process group, which `timeout` in a script and `docker run` leave";
                Some((worker, format!("{worker} was active at {at}, during its pause. {advice}.")))
            }
            Event::Line(line) => {
                let worker = line
                    .strip_suffix(" finishes")
                    .filter(|worker| self.context.works.contains_key(*worker))?;
                let is_silent = self.entries.iter().all(|entry| entry.report_of(worker).is_none());
                let is_asked = self.had_fault(worker, entry.at);
                (is_silent && !is_asked)
                    .then(|| (worker, format!("{worker} ended at {at} without an event.")))
            }
            Event::Unreadable { worker, why } => {
                Some((worker, format!("{worker} printed an event at {at} that cannot be read: {why}.")))
            }
            Event::Granted { lock, held, .. }
                if held.holder.is_empty() && entry.at + LATE_MAX < self.end() =>
            {
                let advice = "Print {\"event\": \"acquired\"} for each grant, and keep the key's value until the release";
                Some((
                    "",
                    format!("The lock `{lock}` was granted at {at}, but no worker reported it. {advice}."),
                ))
            }
            _ => None,
        }
    }

    /// Returns true if a command has been paused for so long that nothing of it can still be on its way.
    fn is_paused(&self, command: &str, at: u64) -> bool {
        let run = self.recorded;
        let Some(process) = run.topology.process(command).filter(|process| self.is_command(*process)) else {
            return false;
        };
        let during = || {
            run.facts.blocks.iter().filter(|block| {
                (block.from.as_micros() + LATE_MAX..block.until.map_or(u64::MAX, |until| until.as_micros()))
                    .contains(&at)
            })
        };
        // A fault of the network can hold its requests back.
        during().all(|block| !matches!(block.target, FaultTarget::Links(_)))
            && during().any(|block| is_fault_of(run, block, FaultKind::Pause, process))
    }

    /// Returns true if a worker reports its writes, and so does not use the scenario's stores.
    fn has_own_store(&self, worker: ProcessId) -> bool {
        let name = self.recorded.name(worker);
        self.entries.iter().any(|entry| matches!(entry.report_of(name), Some(Report::Wrote { .. })))
    }

    /// Returns true if a fault has hit a worker or a server by this time.
    fn had_fault(&self, worker: &str, at: u64) -> bool {
        let run = self.recorded;
        let begun = || run.facts.blocks.iter().filter(|block| block.from.as_micros() <= at);
        run.topology.process(worker).is_some_and(|worker| begun().any(|block| reaches(run, block, worker)))
    }

    /// Requires that some worker gets a lock, if one does in the simulation.
    fn no_grant(&self) -> Option<String> {
        if !self.recorded.facts.leases.is_empty() {
            return None;
        }
        let expected = self.simulated.facts.leases.first()?;
        let failure = self.entries.iter().find_map(|entry| match &entry.what {
            Event::RequestFailed { worker, why } => {
                Some(format!("A request of {worker} failed: {}", why.trim_end_matches('.')))
            }
            _ => None,
        });
        Some(format!(
            "The lock service showed no grant, although {} gets the lock at {} in the simulation. {}.",
            self.simulated.name(expected.worker),
            time(expected.granted.as_micros()),
            failure.as_deref().unwrap_or("Check that the workers reach the service and request the lock")
        ))
    }

    /// Requires that some fault hits a holder, and so does each one that hits a command in the simulation.
    fn missed_faults(&self) -> Option<String> {
        let hitting = |run: &Run, counts: &dyn Fn(&Block, ProcessId) -> bool| -> BTreeSet<String> {
            let hits = |block: &&Block| holders_hit(run, block).any(|worker| counts(block, worker));
            run.facts.blocks.iter().filter(hits).map(|block| fault_of(run, block).id.to_string()).collect()
        };
        let hit = hitting(self.recorded, &|block, worker| {
            !(is_of_stores(self.recorded, block) && self.has_own_store(worker))
        });
        let mut missed = &hitting(self.simulated, &|_, worker| self.is_command(worker)) - &hit;
        if hit.is_empty() {
            missed.extend(self.recorded.topology.faults.iter().map(|fault| fault.id.to_string()));
        }
        let missed: Vec<String> = missed.iter().map(|fault| format!("`{fault}`")).collect();
        if missed.is_empty() {
            return (self.had_faults && hit.is_empty())
                .then(|| "All faults of the scenario were skipped.".to_owned());
        }
        Some(format!(
            "The fault{} {} hit no worker that held the lock. Choose another time or target, such as `on = \"holder\"`.",
            if missed.len() == 1 { "" } else { "s" },
            join_words(&missed, "and")
        ))
    }

    /// A worker that a fault holds up makes its stale write afterwards.
    fn unfinished_fault(&self) -> Option<String> {
        let run = self.recorded;
        run.facts.blocks.iter().filter(|block| block.until.is_none()).find_map(|block| {
            let fault = fault_of(run, block);
            let process = holders_hit(run, block).find(|worker| self.is_command(*worker))?;
            let worker = run.name(process);
            let is_dead = is_fault_of(run, block, FaultKind::Crash, process);
            (fault.span.is_some() && !is_dead).then(|| {
                format!(
                    "The fault `{}`, which hit {worker}, was not over at the end of the run. Run for longer.",
                    fault.id
                )
            })
        })
    }

    /// Requires that a command loses or hands over its lock, if it loses it to another worker in the simulation.
    fn no_loss(&self) -> Option<String> {
        let (recorded, simulated) = (self.recorded, self.simulated);
        let lost = |run: &Run, lease: &Lease| {
            self.is_command(lease.worker) && lost_at(lease).is_some_and(|at| at < run.end())
        };
        let lease = simulated
            .facts
            .leases
            .iter()
            .find(|lease| lost(simulated, lease) && successor(simulated, lease).is_some())?;
        let has_changed = |own: &Lease| {
            lost(recorded, own) || (self.is_command(own.worker) && successor(recorded, own).is_some())
        };
        (!recorded.facts.leases.iter().any(has_changed)).then(|| {
            format!(
                "{} never lost the lock, as it does in the simulation. Use FENCEPOST_TTL as the length of the lease, or \
                 make the fault longer.",
                recorded.name(lease.worker)
            )
        })
    }

    fn no_writes(&self) -> Option<String> {
        let writes =
            |run: &Run| run.facts.writes.iter().any(|write| self.is_command(write.worker) && is_item(write));
        (writes(self.simulated) && !writes(self.recorded)).then(|| {
            "The recording has no write of your workers. Print {\"event\": \"wrote\"} after each write, or call \
             `write_item`."
                .to_owned()
        })
    }

    /// Returns why a late write of a command has done no harm, if that was not the merit of the command.
    fn late_write(&self, write: &Write) -> Option<String> {
        let run = self.recorded;
        let is_unfenced = run
            .scenario
            .store
            .iter()
            .any(|store| store.name == run.name(write.store) && store.has_fence_switch(FenceSwitch::Off));
        if !self.is_command(write.worker)
            || !write.accepted
            || !is_item(write)
            || !(is_unfenced || self.has_own_store(write.worker))
        {
            return None;
        }
        let (name, at) = (run.name(write.worker), time(write.at.as_micros()));
        if write.stale {
            return Some(format!(
                "{name} made a stale write at {at}. It did no damage only if the new holder had not read the store yet, \
                 which the recording does not show."
            ));
        }
        let own = || run.facts.leases.iter().filter(|lease| lease.worker == write.worker);
        // The record can show a grant only after the first write under it.
        let lease = own().rfind(|lease| lease.granted <= write.at || Some(lease.grant) == write.under)?;
        let (ended, how) = lease.ended?;
        // The report of a write can be read after the release that followed it.
        let delay = if how == Ending::Released { LATE_MAX } else { 0 };
        if write.at.as_micros() <= ended.as_micros() + delay {
            return None;
        }
        let expected = successor(self.simulated, lease)
            .filter(|expected| expected.granted <= write.at || successor(run, lease).is_none());
        let luck = expected.map_or_else(
            || "no other worker had taken the lock".to_owned(),
            |expected| {
                let (next, granted) = (run.name(expected.worker), time(expected.granted.as_micros()));
                format!("{next} had not taken the lock, as it does at {granted} in the simulation")
            },
        );
        Some(format!(
            "{name} wrote at {at}, after its lease had ended at {}. The write is not stale only because {luck}.",
            time(ended.as_micros())
        ))
    }

    /// Requires that a command can write at all. A store that rejects each of its writes also rejects the late ones.
    fn only_rejected(&self, command: &str) -> Option<String> {
        let run = self.recorded;
        let writes = || run.facts.writes.iter().filter(|write| run.name(write.worker) == command);
        let rejected = writes().find(|write| !write.accepted)?;
        // An accepted claim shows that the token works, unless a write of the same holder was rejected.
        let can_write = writes().any(|write| {
            write.accepted && (is_item(write) || writes().all(|other| other.accepted || other.stale))
        });
        (!can_write).then(|| {
            let advice = match rejected.token {
                None => "Send the lock's token with each write",
                Some(_) => "Check its token, and let it write once before the fault",
            };
            format!("The store rejected every write of {command}. {advice}.")
        })
    }
}

/// Returns the end of a lease that its holder has not released.
fn lost_at(lease: &Lease) -> Option<SimTime> {
    lease.ended.filter(|(_, how)| *how != Ending::Released).map(|(at, _)| at)
}

/// Returns the first grant of the same lock to another worker, after the holder of `lease` has had it in this run.
fn successor<'r>(run: &'r Run, lease: &Lease) -> Option<&'r Lease> {
    let of_lock = run.facts.leases.iter().filter(|other| other.lock == lease.lock);
    of_lock.skip_while(|other| other.worker != lease.worker).find(|other| other.worker != lease.worker)
}

fn time(micros: u64) -> String {
    format!("{} s", seconds((micros / 1_000 * 1_000) as i64, 0))
}

fn is_item(write: &Write) -> bool {
    matches!(write.kind, WriteKind::Item { .. })
}

fn fault_of<'r>(run: &'r Run, block: &Block) -> &'r PlannedFault {
    &run.topology.faults[usize::from(block.fault.0)]
}

/// Returns true if a fault is of this kind and hits this process.
fn is_fault_of(run: &Run, block: &Block, kind: FaultKind, process: ProcessId) -> bool {
    fault_of(run, block).kind == kind && block.affects(process, run.topology.host_of(process))
}

/// Returns true if a fault hits nothing but stores and the connections to them.
fn is_of_stores(run: &Run, block: &Block) -> bool {
    let stores = || run.topology.group(Group::Stores);
    match &block.target {
        FaultTarget::Processes(all) => {
            all.iter().all(|process| stores().any(|store| store.process == *process))
        }
        FaultTarget::Links(all) => {
            all.iter().all(|(from, to)| stores().any(|store| [*from, *to].contains(&store.host)))
        }
        FaultTarget::Host(_) | FaultTarget::NotFound => false,
    }
}

/// Returns true if a fault hits a worker, its connections, or a server.
fn reaches(run: &Run, block: &Block, worker: ProcessId) -> bool {
    let is_server = |process: &ProcessId| {
        matches!(run.topology.members[process.index()].group, Group::LockService | Group::Stores)
    };
    block.affects(worker, run.topology.host_of(worker))
        || matches!(&block.target, FaultTarget::Processes(processes) if processes.iter().any(is_server))
}

/// Returns the workers that a fault reaches while they run and hold a lock.
fn holders_hit<'r>(run: &'r Run, block: &'r Block) -> impl Iterator<Item = ProcessId> + 'r {
    let has_finished = move |worker| {
        let mut earlier = run.facts.incidents.iter().filter(|incident| incident.at < block.from);
        earlier.any(|incident| incident.process == worker && incident.what == IncidentKind::Finished)
    };
    let held = run.facts.leases.iter().filter(move |lease| {
        // A paused worker cannot release its lock, so it has done that just before.
        let is_released = |(ended, how): (SimTime, Ending)| {
            how == Ending::Released && ended.as_micros() < block.from.as_micros() + LATE_MAX
        };
        if is_fault_of(run, block, FaultKind::Pause, lease.worker) && lease.ended.is_some_and(is_released) {
            return false;
        }
        block.until.is_none_or(|until| lease.granted <= until)
            && lease.ended.is_none_or(|(ended, _)| ended >= block.from)
    });
    held.map(|lease| lease.worker)
        .filter(move |worker| reaches(run, block, *worker) && !has_finished(*worker))
}
