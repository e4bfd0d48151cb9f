//! Rules about the durations of leases, and the clocks that measure them.

use kernel::Span;

use super::{Linter, RemedyKind, Rule};
use crate::model::{Client, ClockKind, Expiry, Fault, Feature, GiveUp, Store, Worker};
use crate::text::length;
use format::base::{LockKey, Owner, Path, WorkerKey};

impl Linter<'_> {
    pub(super) fn timing(&mut self) {
        let scenario = self.scenario;
        let (ttl, requested) = (scenario.lock.granted_ttl().0, scenario.lock.ttl().0);
        if ttl == Span::ZERO {
            return;
        }
        if ttl != requested {
            let text = format!(
                "{} grants a lease of {} instead of {}.",
                scenario.lock.kind().name,
                length(ttl),
                length(requested)
            );
            self.find(Rule::AdjustedLease, &Path::lock(LockKey::TTL), text, &[RemedyKind::GrantedLease]);
        }
        for worker in scenario.worker.iter().filter(|worker| !worker.locks().is_empty()) {
            let ttl = Client::of(scenario, worker).ttl;
            self.loss(worker);
            self.slow_clock(worker, ttl);
            self.renewal(worker, ttl);
        }
        if let Expiry::Timestamp { margin, keeps_latest, key } = scenario.lock.expiry() {
            self.clock_margin(margin, keeps_latest, key);
        }
    }

    /// Finds workers that continue without a valid lease. Stores that compare versions do not need it.
    fn loss(&mut self, worker: &Worker) {
        // The libraries of queues cannot stop a handler. Other rules ask for a store that tolerates this.
        if worker.client.is_some() && self.scenario.lock.is_queue() {
            return;
        }
        let has_versions = |store: &Store| store.properties().check.is_read_first();
        let mut stores =
            self.scenario.store.iter().filter(|store| self.writers(store).any(|of| of == worker)).peekable();
        if stores.peek().is_some() && stores.all(has_versions) {
            return;
        }
        // A worker that stops at the end of such a lease would never finish.
        let client = Client::of(self.scenario, worker);
        let stop: &[_] = match (client.outlasts_lease(), client.outlasted_renewals()) {
            (true, _) => &[self.lasting_lease(&client), RemedyKind::StopOnLoss],
            (false, Some(_)) => &[RemedyKind::RenewLonger, RemedyKind::StopOnLoss],
            (false, None) => &[RemedyKind::StopOnLoss],
        };
        for risk in self.scenario.worker_risks(worker) {
            if let Some((Rule::LossIgnored, text)) = risk.warning {
                self.find(Rule::LossIgnored, &Path::new(Owner::Worker, &worker.name, risk.key), text, stop);
            }
        }
    }

    /// Finds workers whose clock is so slow that they outlive their leases. The service measures a lease, or
    /// the candidate that waits for it.
    fn slow_clock(&mut self, worker: &Worker, ttl: Span) {
        let (name, margin) = (&worker.name, Client::of(self.scenario, worker).margin);
        let speed = |worker: &Worker| {
            let host = worker.host.as_deref().unwrap_or(&worker.name);
            let drift =
                self.scenario.host.iter().find(|known| known.name == host).map_or(0, |host| host.drift_ppm);
            (1_000_000 + i64::from(drift)).unsigned_abs().max(1)
        };
        let candidate = match self.scenario.lock.expiry() {
            Expiry::Observed(ClockKind::Monotonic) => {
                let others = self.scenario.worker.iter().filter(|other| other.name != *name);
                others.filter(|other| !other.locks().is_empty()).max_by_key(|other| speed(other))
            }
            _ => None,
        };
        let (slow, fast) = (speed(worker), candidate.map_or(1_000_000, speed));
        let needed = ttl.scaled(fast.saturating_sub(slow), fast).rounded_up_to(Span::from_millis(1));
        if needed > margin {
            let path = Path::worker(name, WorkerKey::MARGIN);
            let (than, event) = match candidate {
                Some(other) => (
                    format!("slower than that of {}", other.name),
                    format!("{} takes over its lease", other.name),
                ),
                None => ("slow".to_owned(), "its lease has expired".to_owned()),
            };
            let text = format!(
                "The clock of {name} is {than}. {name} may still work when {event}, because its margin is {} and must be at least {}.",
                length(margin),
                length(needed)
            );
            self.find_with(Rule::SlowClock, &path, text, &[RemedyKind::Margin], Some(needed));
        }
    }

    /// Checks that a second attempt to renew ends before the stop time.
    fn renewal(&mut self, worker: &Worker, ttl: Span) {
        if self.scenario.lock.has(Feature::OwnRenewalRules) {
            return;
        }
        let name = &worker.name;
        let Client { margin, every, timeout, retry, give_up, retransmit, renews: true, .. } =
            Client::of(self.scenario, worker)
        else {
            return;
        };
        let (stop, ends) = match give_up {
            GiveUp::StopTime => (ttl.saturating_sub(margin), "stops"),
            GiveUp::After(after) if after.0 < ttl => (after.0, "stops"),
            _ => (ttl, "its lease ends"),
        };
        // TCP repeats a lost request in time, but a refused one still waits for its retry.
        let (timeout, how) =
            if retransmit && timeout >= stop { (Span::ZERO, "refused") } else { (timeout, "lost") };
        let second = Span::from_micros([every, timeout, retry].map(Span::as_micros).iter().sum());
        if second >= stop {
            let path = Path::worker(name, WorkerKey::RENEW_EVERY);
            let text = format!(
                "One {how} renewal is enough to lose the lock: {name} sends the next one {} after its last success, and {ends} after {}.",
                length(second),
                length(stop)
            );
            let left = stop.saturating_sub(timeout).saturating_sub(retry);
            let shorter = Span::from_micros(left.as_micros() / 2_000 * 1_000);
            let fix: &[_] = if left > Span::from_millis(2) { &[RemedyKind::RenewSooner] } else { &[] };
            self.find_with(Rule::RareRenewals, &path, text, fix, Some(shorter));
        }
    }

    /// Compares the allowance for clock offsets with the offsets in the document. Clocks that are behind do
    /// no harm if expiry times never move back. `path` is the key to change.
    fn clock_margin(&mut self, margin: Span, keeps_latest: bool, key: LockKey) {
        let host = |worker: &Worker| worker.host.clone().unwrap_or_else(|| worker.name.clone());
        let hosts: Vec<String> = self.scenario.worker.iter().map(host).collect();
        let is_worker = |name: &str| hosts.iter().any(|host| host == name);
        let offsets =
            self.scenario.host.iter().filter(|host| is_worker(&host.name)).map(|host| host.wall_offset.0);
        let jumps =
            self.scenario.fault.iter().filter(|fault| fault.enabled()).filter_map(|fault| match fault {
                Fault::ClockJump(jump) if is_worker(&jump.on) => Some(jump.by.0),
                _ => None,
            });
        let (low, high) =
            offsets.chain(jumps).fold((0, 0), |(low, high): (i64, i64), by| (low.min(by), high.max(by)));
        let low = if keeps_latest { 0 } else { low };
        let most = Span::from_micros(high.abs_diff(low));
        // No queue has a margin, so only a known difference is news.
        let is_harmless = most == Span::ZERO && self.scenario.lock.is_queue();
        if is_harmless || most < margin || (most == margin && margin > Span::ZERO) {
            return;
        }
        let text = if most == Span::ZERO {
            "Workers compare the expiry time of a lease with their own wall clocks. Without a margin, leases overlap as soon as the clocks differ.".to_owned()
        } else {
            format!(
                "The wall clocks of the workers differ by up to {}, but the margin is {}. A worker can take over while the previous lease is valid.",
                length(most),
                length(margin)
            )
        };
        let enough = most.times(2).max(Span::from_secs(1));
        let remedy =
            if key == LockKey::CLOCK_MARGIN { RemedyKind::ClockMargin } else { RemedyKind::OneClock };
        self.find_with(Rule::ClockMargin, &Path::lock(key), text, &[remedy], Some(enough));
    }
}
