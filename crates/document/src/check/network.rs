//! Checks links and clocks.

use super::Checker;
use super::processes::{GROUPS, ROLES};
use crate::model::Names;
use format::base::limits::{PPM_MAX, PPM_MIN};
use format::base::{Location, hint};

impl Names {
    /// Returns the place of the name with this index, if the names are at `location`.
    pub(super) fn location(&self, location: &Location, index: usize) -> Location {
        if matches!(self, Self::Several(_)) { location.item(index, None) } else { location.clone() }
    }
}

impl Checker<'_> {
    pub(super) fn network(&mut self) {
        let network = &self.raw.network;
        let location = Location::root().key("network");
        self.delay(location.key("delay"), network.delay);
        self.delay(location.key("jitter"), Some(network.jitter));
        for (index, link) in network.link.iter().enumerate() {
            let location = location.key("link").item(index, None);
            self.delay(location.key("delay"), link.delay);
            self.delay(location.key("jitter"), link.jitter);
            self.endpoints(&location, &link.from, &link.to, &[]);
        }
    }

    /// Checks both ends of links. Only faults can use roles.
    pub(super) fn endpoints(&mut self, location: &Location, from: &Names, to: &Names, roles: &[&str]) {
        for (key, names) in [("from", from), ("to", to)] {
            self.endpoint(&location.key(key), names, roles);
        }
        let all_others = |names: &Names| names.iter().any(|name| name == "others");
        if all_others(from) && all_others(to) {
            self.report(location.key("to"), "\"others\" cannot be at both ends");
        }
    }

    fn endpoint(&mut self, location: &Location, names: &Names, roles: &[&str]) {
        if names.iter().next().is_none() {
            self.report(location.clone(), "expected at least one name");
        }
        if names.iter().count() > 1 && names.iter().any(|name| name == "others") {
            self.report(location.clone(), "\"others\" cannot be combined with other names");
        }
        for (index, name) in names.iter().enumerate() {
            let is_known = self.processes.get(name).is_some()
                || self.processes.is_host(name)
                || GROUPS.contains(&name)
                || roles.contains(&name);
            if is_known {
                continue;
            }
            let location = names.location(location, index);
            if ROLES.contains(&name) {
                self.report(
                    location,
                    format!("`{name}` is a role, which only faults can use: name a process or a host"),
                );
                continue;
            }
            let known = self
                .processes
                .names()
                .chain(self.processes.hosts_without_process())
                .chain(GROUPS)
                .chain(roles.iter().copied());
            let hint = hint(name, known);
            self.report_with_hint(location, format!("unknown process or host `{name}`"), hint);
        }
    }

    /// Checks a clock drift.
    pub(super) fn rate(&mut self, location: Location, ppm: i32) {
        if !(PPM_MIN..=PPM_MAX).contains(&ppm) {
            self.report(
                location,
                format!("{ppm} is out of range: expected {PPM_MIN} to {PPM_MAX} parts per million"),
            );
        }
    }
}
