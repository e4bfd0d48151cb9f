//! Rules about the settings of lock services.

use kernel::Span;

use super::{Linter, RemedyKind, Rule};
use crate::model::{Client, Connection, Feature};
use crate::text::{length, rounded_length};
use format::base::{LockKey, Owner, Path, WorkerKey};

/// Time after which a lost host counts as noticed late.
const SLOW: Span = Span::from_secs(300);

/// Lease after which the lock of a crashed worker counts as forgotten.
const FORGOTTEN: Span = Span::from_secs(3_600);

impl Linter<'_> {
    pub(super) fn services(&mut self) {
        let ttl = self.scenario.lock.granted_ttl().0;
        if ttl > FORGOTTEN {
            let text = format!("If a worker crashes, its lock stays locked for up to {}.", length(ttl));
            self.find(Rule::SlowDetection, &Path::lock(LockKey::TTL), text, &[]);
        }
        if self.scenario.lock.never_expires() {
            let deleter = if self.scenario.lock.reaper().is_some() { "the reaper" } else { "an operator" };
            let text = format!("If a worker crashes, nobody gets its lock until {deleter} deletes it.");
            self.find(Rule::SlowDetection, &Path::lock(LockKey::TTL), text, &[]);
        }
        let lock = &self.scenario.lock;
        if lock.has(Feature::OnlyWallClock) && lock.expiry().is_by_wall_clock() {
            self.service_clock();
        }
        if let Some(connection) = lock.connection() {
            self.connection(connection);
        }
        if let Some(wait) = lock.timer(LockKey::WAIT).filter(|wait| *wait <= ttl) {
            let text = format!(
                "The next writer starts after {}, but the previous one may continue for {}.",
                length(wait),
                length(ttl)
            );
            let (path, remedies) = (Path::lock(LockKey::WAIT), [RemedyKind::LongerHandover]);
            self.find_with(Rule::EarlyHandover, &path, text, &remedies, Some(ttl.times(2)));
        }
        self.find_risks(&Path::table(Owner::Lock, ""), self.scenario.lock_risks());
    }

    /// Finds leases that end when a wall clock is set. Redis has no other clock, so the finding is of use only if the
    /// store does not stop the previous holder.
    fn service_clock(&mut self) {
        let kind = self.scenario.lock.kind().name;
        if self.findings.iter().any(|finding| finding.rule == Rule::UncheckedWrites) {
            let text = format!(
                "{kind} measures leases with its wall clock. If the clock is set ahead, all locks are free at once."
            );
            self.find(Rule::WallClockExpiry, &Path::lock(LockKey::CLOCK), text, &[]);
        }
    }

    fn connection(&mut self, connection: Connection) {
        for worker in &self.scenario.worker {
            let name = &worker.name;
            if !Client::of(self.scenario, worker).renews {
                let path = Path::worker(name, WorkerKey::RENEW_AUTOMATIC);
                let text = format!(
                    "The lock ends with the connection. {name} does not use the connection while it works, so it does not notice."
                );
                self.find(Rule::LossIgnored, &path, text, &[RemedyKind::Renew]);
            }
        }
        let unused_for = |client: Client<'_>| {
            if client.renews { client.every.min(client.work_under_lock()) } else { client.work_under_lock() }
        };
        let longest = self
            .scenario
            .worker
            .iter()
            .map(|worker| (unused_for(Client::of(self.scenario, worker)), worker))
            .rev()
            .max_by_key(|(unused, _)| *unused);
        if let (Some(idle), Some((unused, worker))) = (connection.idle_timeout, longest)
            && unused >= idle
        {
            let text = format!(
                "{} leaves its connection unused for {}. The server closes it after {}, which frees the lock.",
                worker.name,
                rounded_length(unused),
                rounded_length(idle)
            );
            let path = Path::lock(LockKey::IDLE_TIMEOUT);
            self.find(Rule::WorkOutlastsLease, &path, text, &[RemedyKind::LongerIdleTimeout]);
        }
        let noticed = connection.longest_silence();
        if noticed > SLOW {
            let path = &Path::lock(LockKey::KEEPALIVES_IDLE);
            let text = format!("If a worker's host is lost, its lock stays locked for {}.", length(noticed));
            self.find_with(
                Rule::SlowDetection,
                path,
                text,
                &[RemedyKind::Keepalives],
                Some(Span::from_secs(30)),
            );
        }
    }
}
