//! The part of a document that a data sheet describes: the lock, two clients and their stores.

use document::model::{Client, Host, Scenario, Wait, Worker, time_in};
use document::product::SettingValue;
use document::text::rounded_length;
use document::{Chance, Document, LockKey, NetworkKey, Owner, Path, Problems, SignedDur, limits};
use kernel::Span;

use super::edits::without_faults;
use super::steady::millis;
use crate::questions::presets::has_any_job;

/// Longest time until a lock is free for which the runs fit into a simulation.
const FREE_AFTER_MAX: Span = Span::from_secs(30 * 3_600);
/// Time that stands for the lease of a lock that does not expire.
const WITHOUT_EXPIRY: Span = Span::from_secs(60);

/// The lock, the clients and the stores of a document.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Configuration {
    pub(crate) scenario: Scenario,
    pub(super) without_faults: Document,
    pub(crate) lock_name: String,
    /// The first worker that acquires a lock.
    pub(crate) holder: Worker,
    /// The next worker that acquires the same lock, or a copy of the holder.
    pub(crate) candidate: Worker,
    /// Further candidates, if each server has a worker of its own.
    pub(super) others: Vec<Worker>,
    /// True if the programs are those of a preset, and stand for any job.
    pub(crate) has_any_job: bool,
}

impl Configuration {
    pub(crate) fn of(document: &Document) -> Result<Self, Problems> {
        let scenario = document.scenario()?;
        let Some(first) = scenario.worker.iter().find(|worker| !worker.locks().is_empty()) else {
            let message = "no worker acquires a lock, so there are no tolerances";
            return Err(document.problem_at("worker", message, None).into());
        };
        let lock_name = first.locks()[0].to_owned();
        let mut hosts =
            if scenario.lock.is_leadership() { scenario.lock.nodes().to_vec() } else { Vec::new() };
        let leader = document.get(&Path::lock(LockKey::LEADER));
        kernel::order::by_key(&mut hosts, |node| leader.as_ref() != Some(node));
        let users = scenario.worker.iter().filter(|worker| worker.locks().contains(&lock_name.as_str()));
        let names = ('B'..='Z').map(String::from).chain((1..).map(|nth| format!("W{nth}")));
        let names = names.filter(|name| !document.is_name_taken(name));
        let copies = names.map(|name| Worker { name, host: None, sidecar: None, ..first.clone() });
        let mut others: Vec<Worker> = users.cloned().chain(copies).take(hosts.len().max(2)).collect();
        others.iter_mut().zip(hosts).for_each(|(worker, host)| worker.host = Some(host));
        let (holder, candidate) = (others.remove(0), others.remove(0));
        let (without_faults, has_any_job) = (without_faults(document), has_any_job(document, &scenario));
        let configuration =
            Self { scenario, without_faults, lock_name, holder, candidate, others, has_any_job };
        if configuration.free_after() > FREE_AFTER_MAX {
            let message = format!(
                "the lock of a silent holder is free after {}, but tolerances are computed only up to {}",
                rounded_length(configuration.free_after()),
                rounded_length(FREE_AFTER_MAX)
            );
            return Err(document.problem_at("lock", message, None).into());
        }
        Ok(configuration)
    }

    /// Returns true if the document does not have this worker.
    pub(super) fn is_copy(&self, party: &Worker) -> bool {
        self.scenario.worker.iter().all(|worker| worker.name != party.name)
    }

    pub(super) fn parties(&self) -> impl Iterator<Item = &Worker> {
        [&self.holder, &self.candidate].into_iter().chain(&self.others)
    }

    /// Returns the hosts whose clocks are wrong from the start.
    pub(crate) fn wrong_clocks(&self) -> impl Iterator<Item = &Host> {
        let hosts = self.scenario.host.iter();
        hosts.filter(|host| host.wall_offset != SignedDur::default() || host.drift_ppm != 0)
    }

    pub(crate) fn loses_packets(&self) -> bool {
        let network = &self.scenario.network;
        let mut losses = network.link.iter().filter_map(|link| link.loss).chain([network.loss]);
        losses.any(|loss| loss != Chance::default())
    }

    /// Returns the keys that let the network deliver a message twice.
    pub(super) fn duplicates(&self) -> Vec<Path> {
        let network = &self.scenario.network;
        let links = network.link.iter().enumerate().filter(|(_, link)| link.duplicate.is_some());
        let all = (network.duplicate != Chance::default()).then(|| Path::network(NetworkKey::DUPLICATE));
        let links = links.map(|(nth, _)| Path::network(NetworkKey::LINK).join(&nth.to_string()));
        links.map(|link| link.join("duplicate")).chain(all).collect()
    }

    /// Returns true if the holder releases the lock at an orderly stop.
    pub(super) fn releases_at_stop(&self) -> bool {
        self.holder.release_on_terminate != Some(false)
    }

    /// Returns the time of the holder's `shutdown` steps.
    pub(super) fn shutdown_time(&self) -> Span {
        self.holder.shutdown.as_deref().map_or(Span::ZERO, time_in)
    }

    /// Returns true if the holder is the worker beside the leader of the servers.
    pub(crate) fn is_leadership(&self) -> bool {
        self.scenario.lock.is_leadership()
    }

    /// Returns true if a worker shares its host with a server, so that faults hit both.
    pub(crate) fn is_on_server(&self, worker: &Worker) -> bool {
        self.is_leadership()
            && worker.host.as_ref().is_some_and(|host| self.scenario.lock.nodes().contains(host))
    }

    /// Returns the effective settings of the holder.
    pub(crate) fn client(&self) -> Client<'_> {
        Client::of(&self.scenario, &self.holder)
    }

    /// Returns the settings that a sheet lists; none for a lock without durations.
    pub(crate) fn settings(&self) -> Vec<SettingValue> {
        let is_advisory = self.scenario.lock.connection().is_some();
        let mut settings = self.client().settings();
        settings.retain(|known| {
            known.setting.role.is_some()
                && if is_advisory {
                    Path::parse(known.setting.key).owner() == Owner::Lock
                } else {
                    self.lease().is_some()
                }
        });
        settings
    }

    /// Returns the holder's lease as granted; `None` if it does not expire.
    pub(crate) fn lease(&self) -> Option<Span> {
        Some(self.client().ttl).filter(|ttl| *ttl > Span::ZERO && *ttl < limits::HORIZON_MAX)
    }

    pub(crate) fn renews(&self) -> bool {
        self.client().renews
    }

    /// Returns the time for which the holder works under one grant, up to two leases.
    pub(crate) fn job(&self) -> Span {
        let work = self.client().work_under_lock();
        work.clamp(Span::from_millis(8), self.free_after().times(2).max(Span::from_millis(8)))
    }

    /// Returns the time for which the holder's program works under one grant, if nobody renews its lease.
    pub(crate) fn unrenewed_job(&self) -> Option<Span> {
        Some(self.client()).filter(|client| !client.renews).map(|client| client.work_under_lock())
    }

    /// Returns the time after which the server closes an idle connection, and with it frees the lock.
    fn idle_timeout(&self) -> Option<Span> {
        self.scenario.lock.connection()?.idle_timeout
    }

    /// Returns the time after the grant at which a holder loses the lock without any fault, if the lease does not
    /// decide it: the client stops renewing, or the server closes an idle connection.
    pub(crate) fn hold_limit(&self) -> Option<Span> {
        match self.scenario.lock.connection() {
            Some(_) if !self.renews() => self.idle_timeout(),
            _ => self.client().renew.max_duration.map(|most| most.0),
        }
    }

    /// Returns the longest round trip to the lock service, with the time of its disk.
    pub(super) fn round_trip(&self) -> Span {
        self.round_trips().max().unwrap_or_default()
    }

    /// Returns the same for the network's usual delay, and for each link.
    pub(super) fn round_trips(&self) -> impl Iterator<Item = Span> {
        let network = &self.scenario.network;
        let delay = network.delay.map_or(Span::from_millis(1), |delay| delay.0);
        let links = network.link.iter().map(move |link| {
            link.delay.map_or(delay, |delay| delay.0) + link.jitter.unwrap_or(network.jitter).0
        });
        links.chain([delay + network.jitter.0]).map(|way| way.times(2) + self.scenario.lock.disk_latency().0)
    }

    /// Estimates the time after the last renewal at which the lock is free. Runs are sized by it. A lock
    /// that neither expires nor has a reaper gets a minute.
    pub(super) fn free_after(&self) -> Span {
        let Client { lock, free_after, .. } = self.client();
        if lock.connection().is_some() {
            return self.scenario.longest_silence();
        } else if self.lease().is_none() {
            return lock.longest_reaping().unwrap_or(WITHOUT_EXPIRY);
        }
        // A candidate that compares timestamps also waits for the allowance for clock offsets.
        let allowances = [lock.timer(LockKey::GRACE), lock.expiry().clock_margin()].into_iter().flatten();
        allowances.fold(free_after + lock.longest_check_delay(free_after), |sum, time| sum + time)
    }

    /// Returns the interval at which the candidate asks in experiments, if it would skip its run.
    pub(super) fn poll_of_skip(&self) -> Option<Span> {
        let every = (self.scenario.longest_lease().as_micros() / 200_000).clamp(1, 60_000);
        (self.scenario.wait(&self.candidate) == Wait::Skip).then_some(Span::from_millis(every))
    }

    /// Returns the longest outage or clock jump that a sheet examines, in milliseconds.
    pub(super) fn outage_max(&self) -> u64 {
        self.outlasting(self.free_after())
    }

    /// Returns the same for a pause. The host of a paused holder keeps its connection open.
    pub(super) fn pause_max(&self) -> u64 {
        self.outlasting(self.free_after().max(simulated(self.idle_timeout())))
    }

    /// Returns the same for a job.
    pub(super) fn job_max(&self) -> u64 {
        // A reaper never ends a running job, however long that is.
        let is_only_reaped = self.lease().is_none() && self.scenario.lock.reaper().is_some();
        let free_after = if is_only_reaped { WITHOUT_EXPIRY } else { self.free_after() };
        self.outlasting(free_after + simulated(self.hold_limit()))
    }

    fn outlasting(&self, time: Span) -> u64 {
        millis(time + self.aftermath()).next_multiple_of(10_000)
    }

    /// Estimates the time after a fault in which a run shows all its consequences.
    pub(super) fn aftermath(&self) -> Span {
        let polls = match self.scenario.wait(&self.candidate) {
            Wait::Poll(every) => every.0.times(5),
            _ => Span::ZERO,
        };
        let elections = match self.scenario.lock.log() {
            Some(log) if self.is_leadership() => log.election_timeout.0.times(4),
            _ => Span::ZERO,
        };
        self.free_after().scaled(11, 10)
            + elections
            + polls
            + self.shutdown_time()
            + self.round_trip().times(20)
            + Span::from_secs(2)
    }
}

/// Returns the part of a time that fits into a simulation.
fn simulated(time: Option<Span>) -> Span {
    time.unwrap_or_default().min(limits::HORIZON_MAX.scaled(1, 2))
}
