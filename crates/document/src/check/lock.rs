//! Checks the lock service.

use format::check::Check;
use kernel::Span;

use super::Checker;
use crate::model::{Feature, kinds_with};
use format::base::limits::INTERVAL_MIN;
use format::base::{Location, list};
use format::values::duration::Dur;

impl Checker<'_> {
    pub(super) fn lock(&mut self) {
        let raw = self.raw;
        let location = Location::root().key("lock");
        self.servers(&location);
        if !raw.lock.never_expires() {
            self.lease_range(location.key("ttl"), raw.lock.ttl());
        } else if !self.needs_kind(location.key("ttl"), Feature::NoExpiry, "has no locks without expiry") {
            return;
        }
        self.delay(location.key("disk_latency"), Some(raw.lock.disk_latency()));
        raw.lock.check(&mut Check::new(&location, &mut self.findings));
    }

    /// Reports a key that needs a feature which the lock service lacks. Returns true if it has it.
    pub(super) fn needs_kind(&mut self, location: Location, feature: Feature, lacks: &str) -> bool {
        let kind = self.raw.lock.kind().name;
        if self.raw.lock.has(feature) {
            return true;
        }
        let hint = format!("this works with {}", list(&kinds_with(feature), "and"));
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
            let wants_replicas = count > most && most == 1 && kind.has(Feature::ReplicasInOtherKind);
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
}
