//! Checks scenarios that have the right structure: unknown names, numbers out of range,
//! contradictory settings, and programs that would never end.

mod expectations;
mod faults;
pub(crate) mod hints;
mod lesson;
mod lock;
mod names;
mod network;
mod processes;
mod programs;

mod starts;
mod stores;
mod texts;
mod workers;

use kernel::Span;

use self::processes::Processes;
use crate::model::Scenario;
use format::base::limits::*;
use format::base::{Finding, Location};
use format::check::{too_long, too_short};
use format::values::duration::Dur;

/// Returns all problems of a scenario. `raw` is the scenario as written; `resolved` includes
/// inherited settings.
pub(super) fn check(raw: &Scenario, resolved: &Scenario) -> Vec<Finding> {
    let mut check = Checker::new(raw, resolved);
    check.header();
    check.texts();
    check.counts();
    check.names();
    check.network();
    check.lock();
    check.stores();
    check.workers();
    check.check_waits();
    check.sweepers();
    check.programs();
    check.faults();
    check.expectations();
    check.lesson();
    check.findings
}

/// Returns the problems with the scenario's names only.
pub(super) fn names(raw: &Scenario) -> Vec<Finding> {
    let mut check = Checker::new(raw, raw);
    check.names();
    check.findings
}

/// State of a check.
struct Checker<'a> {
    /// The scenario as written. A problem in a worker is reported once, not again for the workers
    /// that inherit from it.
    raw: &'a Scenario,
    /// The scenario with inherited settings.
    resolved: &'a Scenario,
    processes: Processes<'a>,
    /// The locks that workers acquire, in the order in which the document first names them.
    locks: Vec<&'a str>,
    /// Lease of the worker that is being checked.
    ttl: Dur,
    findings: Vec<Finding>,
}

impl<'a> Checker<'a> {
    fn new(raw: &'a Scenario, resolved: &'a Scenario) -> Self {
        let locks = resolved.locks();
        let ttl = raw.lock.granted_ttl();
        Self { raw, resolved, processes: Processes::of(resolved), locks, ttl, findings: Vec::new() }
    }
}

impl Checker<'_> {
    fn report(&mut self, location: Location, message: impl Into<String>) {
        self.findings.push(location.finding(message));
    }

    fn report_with_hint(&mut self, location: Location, message: impl Into<String>, hint: Option<String>) {
        self.findings.push(location.finding(message).hint(hint));
    }

    fn is_journal(&self, name: &str) -> bool {
        self.raw.store.iter().any(|store| store.name == name && store.properties().is_replicated)
    }

    /// Checks the interval of a repeated action.
    fn interval(&mut self, location: Location, every: Option<Dur>) {
        self.findings.extend(every.and_then(too_short).map(|message| location.finding(message)));
    }

    /// Checks a delay.
    fn delay(&mut self, location: Location, delay: Option<Dur>) {
        self.findings.extend(delay.and_then(too_long).map(|message| location.finding(message)));
    }

    fn header(&mut self) {
        let Scenario { version, title, duration, seed, .. } = self.raw;
        let root = Location::root();
        if *version != VERSION {
            self.report(root.key("version"), format!("unsupported version {version}: expected {VERSION}"));
        }
        if title.trim().is_empty() {
            self.report(root.key("title"), "the title is empty");
        } else if title.chars().count() > TITLE_CHARS_MAX {
            self.report(
                root.key("title"),
                format!("the title is too long: the maximum is {TITLE_CHARS_MAX} characters"),
            );
        }
        if duration.0 == Span::ZERO {
            self.report(root.key("duration"), "the duration must be more than 0s");
        } else if duration.0 > HORIZON_MAX {
            self.report(
                root.key("duration"),
                format!("{duration} is too long: the maximum is {}", Dur(HORIZON_MAX)),
            );
        }
        if *seed >= EXACT_MAX {
            self.report(root.key("seed"), format!("{seed} is too large: it must be less than {EXACT_MAX}"));
        }
    }

    fn counts(&mut self) {
        let raw = self.raw;
        for (list, count, most) in [
            ("worker", raw.worker.len(), WORKERS_MAX),
            ("store", raw.store.len(), STORES_MAX),
            ("sweeper", raw.sweeper.len(), SWEEPERS_MAX),
            ("fault", raw.fault.len(), FAULTS_MAX),
            ("host", raw.host.len(), LIST_MAX),
            ("assumed", raw.assumed.len(), LIST_MAX),
            ("expect", raw.expect.len(), LIST_MAX),
            ("variant", raw.variant.len(), LIST_MAX),
            ("step", raw.step.len(), LIST_MAX),
        ] {
            self.count(Location::root().key(list), count, most);
        }
        self.count(Location::root().key("network").key("link"), raw.network.link.len(), LIST_MAX);
        let others = raw.lock.background_writes().len();
        self.count(Location::root().key("lock").key("background_writes"), others, BACKGROUND_WRITES_MAX);
    }

    fn count(&mut self, location: Location, count: usize, most: usize) {
        if count > most {
            self.report(location, format!("{count} items are too many: the maximum is {most}"));
        }
    }
}
