//! Checks the lock service.

use kernel::Span;

use super::Checker;
use crate::model::{Etcd, KINDS_WITHOUT_EXPIRY, Lock};
use format::base::limits::{COUNTER_MAX, INTERVAL_MIN, LOCK_DELAY_MAX};
use format::base::{Location, hint, list};
use format::values::anchor::ProcessKind;
use format::values::duration::Dur;

/// etcd's defaults (`server/embed/config.go`).
const HEARTBEAT: Dur = Dur(Span::from_millis(100));
const ELECTION_TIMEOUT: Dur = Dur(Span::from_secs(1));

impl Checker<'_> {
    pub(super) fn lock(&mut self) {
        let raw = self.raw;
        let location = Location::root().key("lock");
        self.servers(&location);
        if !raw.lock.never_expires() {
            self.lease_range(location.key("ttl"), raw.lock.ttl());
        } else if !self.needs_kind(location.key("ttl"), &KINDS_WITHOUT_EXPIRY, "has no locks without expiry")
        {
            return;
        }
        self.delay(location.key("disk_latency"), Some(raw.lock.disk_latency()));
        self.service(&location);
    }

    /// Reports a key that works only with these kinds of lock service. Returns true if the lock is one of them.
    pub(super) fn needs_kind(&mut self, location: Location, kinds: &[&str], lacks: &str) -> bool {
        let kind = self.raw.lock.kind().name;
        if kinds.contains(&kind) {
            return true;
        }
        let hint = format!("this works with {}", list(kinds, "and"));
        self.report_with_hint(location, format!("{kind} {lacks}"), Some(hint));
        false
    }

    pub(super) fn servers(&mut self, location: &Location) {
        let (kind, count) = (self.raw.lock.kind(), self.raw.lock.nodes().len());
        let (least, most) = (kind.nodes_min, kind.nodes_max);
        if count < least || count > most {
            let wanted = match (least, most) {
                (1, 1) => "one node".to_owned(),
                _ => format!("{least} to {most} nodes"),
            };
            let message = format!("{} needs {wanted}, not {count}", kind.name);
            let wants_replicas = count > most && matches!(self.raw.lock, Lock::Redis(_));
            let hint = wants_replicas
                .then(|| r#"write `kind = "redis-replicated"` or `kind = "redlock"`"#.to_owned());
            self.report_with_hint(location.key("nodes"), message, hint);
        }
    }

    /// Checks that the lock service grants leases of this duration.
    pub(super) fn lease_range(&mut self, location: Location, ttl: Dur) {
        let kind = self.raw.lock.kind();
        let least = kind.ttl_min;
        match kind.ttl_max {
            Some(most) if ttl < least || ttl > most => {
                let message = format!("{} needs a lease of {least} to {most}, not {ttl}", kind.name);
                self.report(location, message);
            }
            None if ttl < least && least.0 > INTERVAL_MIN => {
                self.report(location, format!("{} needs a lease of at least {least}, not {ttl}", kind.name));
            }
            Some(_) | None if least.0 > Span::ZERO => self.interval(location, Some(ttl)),
            Some(_) | None => {}
        }
    }

    pub(super) fn counter(&mut self, location: Location, number: u64, least: u64) {
        if number < least || number >= COUNTER_MAX {
            let message =
                format!("{number} is out of range: expected at least {least} and less than {COUNTER_MAX}");
            self.report(location, message);
        }
    }

    pub(super) fn lock_delay(&mut self, location: &Location, delay: Dur) {
        let (kind, most) = (self.raw.lock.kind().name, Dur(LOCK_DELAY_MAX));
        if delay > most {
            self.report(location.key("lock_delay"), format!("{kind} allows at most {most}, not {delay}"));
        }
    }

    pub(super) fn leader(&mut self, location: &Location, leader: Option<&str>) {
        let Some(leader) = leader else { return };
        if leader != "none" && !self.raw.lock.nodes().iter().any(|node| node == leader) {
            let hint = hint(leader, self.processes.names_of(ProcessKind::Server).chain(["none"]));
            self.report_with_hint(location.key("leader"), format!("unknown node `{leader}`"), hint);
        }
    }

    pub(super) fn elections(&mut self, location: &Location, heartbeats: Option<Dur>, timeout: Option<Dur>) {
        self.interval(location.key("heartbeat"), heartbeats);
        let heartbeat = heartbeats.unwrap_or(HEARTBEAT);
        let election = timeout.unwrap_or(ELECTION_TIMEOUT);
        if election.0 < heartbeat.0.times(2) {
            let key = if timeout.is_some() { "election_timeout" } else { "heartbeat" };
            let message =
                format!("an election timeout of {election} is shorter than two heartbeats of {heartbeat}");
            self.report(location.key(key), message);
        }
        self.delay(location.key("election_timeout"), timeout);
    }

    pub(super) fn leases(&mut self, location: &Location, etcd: &Etcd) {
        if let Some(every) = etcd.expiry_check.filter(|every| every.0 > Span::ZERO) {
            self.interval(location.key("expiry_check"), Some(every));
        }
        if let Some(checkpoint) = &etcd.checkpoint {
            let location = location.key("checkpoint");
            self.interval(location.key("every"), Some(checkpoint.every));
            if checkpoint.unit.is_some_and(|unit| unit.0 < INTERVAL_MIN) {
                self.interval(location.key("unit"), checkpoint.unit);
            }
        }
        self.delay(location.key("promote_extend"), etcd.promote_extend);
        self.delay(location.key("min_ttl"), etcd.min_ttl);
    }
}
