//! Checks that names are valid and unique.

use unicode_ident::{is_xid_continue, is_xid_start};

use super::Checker;
use super::processes::RESERVED;
use format::base::limits::NAME_CHARS_MAX;
use format::base::{Location, Segment, hint};

/// Returns the problem with a name; `None` if the name is valid.
pub(super) fn name_error(name: &str) -> Option<String> {
    if RESERVED.contains(&name) {
        return Some(format!("`{name}` is a reserved word: choose another name"));
    }
    invalid_characters(name, &['-', '_', '.'], "`-`, `_` and `.`")
}

/// Returns the problem with the name of a lock. Such names are often paths or words like "leader".
pub(super) fn lock_name_error(name: &str) -> Option<String> {
    invalid_characters(name, &['-', '_', '.', ':', '/'], "`-`, `_`, `.`, `:` and `/`")
}

fn invalid_characters(name: &str, signs: &[char], listed: &str) -> Option<String> {
    // A combining mark at the start would join the text before the name.
    let can_begin = |c: char| is_xid_start(c) || c.is_numeric() || signs.contains(&c);
    match name {
        "" => Some("the name is empty".to_owned()),
        _ if name.chars().count() > NAME_CHARS_MAX => {
            Some(format!("the name is too long: the maximum is {NAME_CHARS_MAX} characters"))
        }
        _ if !name.starts_with(can_begin)
            || !name.chars().all(|c| is_xid_continue(c) || signs.contains(&c)) =>
        {
            Some(format!("invalid name {name:?}: use letters, digits, {listed}"))
        }
        _ => None,
    }
}

impl Checker<'_> {
    pub(super) fn names(&mut self) {
        self.processes();
        self.hosts();
        for (index, fault) in self.raw.fault.iter().enumerate() {
            let is_second = self.raw.fault.iter().take(index).any(|other| other.id() == fault.id());
            let location = Location::root().key("fault").item(index, Some(fault.id())).key("id");
            if let Some(why) = name_error(fault.id()) {
                self.report(location, why);
            } else if is_second {
                self.report(location, format!("duplicate fault name `{}`", fault.id()));
            }
        }
    }

    fn processes(&mut self) {
        let mut findings = Vec::new();
        let processes = &self.processes.0;
        for (index, process) in processes.iter().enumerate() {
            // Lock servers, journal nodes and sidecars are strings, not tables with a `name`.
            let is_table = matches!(process.location.0.last(), Some(Segment::Item { .. }))
                && process.location.0.len() == 2;
            let location = if is_table { process.location.key("name") } else { process.location.clone() };
            let earlier = processes.iter().take(index).find(|other| other.name == process.name);
            if let Some(why) = name_error(process.name) {
                findings.push(location.finding(why));
            } else if let Some(earlier) = earlier {
                let both = match (earlier.process_kind == process.process_kind, process.process_kind.words())
                {
                    (true, process_kind) => {
                        format!("`{}` is already the name of {process_kind}", process.name)
                    }
                    (false, process_kind) => {
                        format!(
                            "`{}` is already the name of {}, so {process_kind} cannot have it",
                            process.name,
                            earlier.process_kind.words()
                        )
                    }
                };
                findings.push(location.finding(both).hint(Some("process names must be unique".to_owned())));
            }
            if let Some(host) = process.host
                && let Some(why) = name_error(host)
            {
                findings.push(process.location.key("host").finding(why));
            }
        }
        self.findings.extend(findings);
    }

    fn hosts(&mut self) {
        for (index, host) in self.raw.host.iter().enumerate() {
            let location = Location::root().key("host").item(index, Some(&host.name));
            let is_second = self.raw.host.iter().take(index).any(|other| other.name == host.name);
            if is_second {
                self.report(location.key("name"), format!("duplicate entry for the host `{}`", host.name));
            } else if !self.processes.is_host(&host.name) {
                let (message, hint) = self.no_host(&host.name);
                self.report_with_hint(location.key("name"), message, hint);
            }
            let ppm = host.drift_ppm;
            self.rate(location.key("drift_ppm"), ppm);
        }
    }

    fn no_host(&self, name: &str) -> (String, Option<String>) {
        match self.processes.get(name) {
            Some(process) => {
                let host = process.host();
                (
                    format!("`{name}` is not a host, but runs on the host `{host}`"),
                    Some(format!("use `{host}`")),
                )
            }
            None => {
                let hosts = self.processes.0.iter().map(super::processes::Process::host);
                (format!("no process runs on the host `{name}`"), hint(name, hosts))
            }
        }
    }
}
