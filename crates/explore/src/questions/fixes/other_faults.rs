//! Faults that a document does not have, and the points at which they are tried against a fix.

use document::model::{At, Scenario};
use document::{Document, Dur};
use kernel::Span;

use crate::{AddedFault, HolderFault};

/// A fault that the document does not have.
pub(super) struct OtherFault {
    pub(super) kind: AddedFault,
    pub(super) size: Option<Span>,
    /// Keys of its parts, as TOML, without `id` and `at`.
    pub(super) parts: Vec<String>,
}

/// Returns a round time by which a lock that lasts for `lease` has been taken over.
pub(super) fn beyond(scenario: &Scenario, lease: Span) -> Span {
    let unit = Span::from_secs(if lease > Span::from_secs(60) { 60 } else { 10 });
    (lease.times(2) + scenario.lock.delay().0 + unit).rounded_up_to(unit)
}

pub(super) fn other_faults(scenario: &Scenario) -> Vec<OtherFault> {
    let (long, servers) = (beyond(scenario, scenario.longest_lease()), scenario.lock.nodes());
    let of_holder = |fault: HolderFault, size| OtherFault {
        kind: fault.added(),
        size: Some(size),
        parts: vec![fault.keys("holder", size)],
    };
    let of_servers = |kind, size, keys: &str| OtherFault {
        kind,
        size,
        parts: servers.iter().map(|server| format!("on = \"{server}\", {keys}")).collect(),
    };
    // Without a store, the danger is a holder that resumes and starts a late renewal.
    let pause = if scenario.store.is_empty() { HolderFault::Pause } else { HolderFault::PauseBeforeSend };
    let mut all = vec![of_holder(pause, long)];
    if !servers.is_empty() {
        all.extend([
            of_holder(HolderFault::Partition, beyond(scenario, scenario.longest_silence())),
            of_servers(AddedFault::Restart, None, "kind = \"crash\", for = \"200ms\""),
            of_servers(
                AddedFault::ClockJump,
                Some(long),
                &format!("kind = \"clock-jump\", by = \"{}\"", Dur(long)),
            ),
        ]);
    }
    if let (Some(store), Some(worker)) = (scenario.store.first(), scenario.worker.first()) {
        let slow = worker.store_timeout().times(3);
        let pause = format!("kind = \"pause\", on = \"{}\", for = \"{}\"", store.name, Dur(slow));
        all.push(OtherFault { kind: AddedFault::StorePause, size: Some(slow), parts: vec![pause] });
    }
    all
}

/// Returns points of the work at which a fault is dangerous, one just after the last worker's start, and one
/// just after the document's first fault.
pub(super) fn starts(document: &Document, scenario: &Scenario) -> Vec<(String, bool)> {
    let programs = document.get("worker").unwrap_or_default();
    let mut all = Vec::new();
    for (verb, nth, plus) in
        [("acquire", 1, "700ms"), ("check", 1, "0s"), ("write", 1, "0s"), ("write", 3, "0s")]
    {
        if programs.contains(&format!(" {verb} = ")) {
            all.push((format!("{{ after = \"anyone {verb}s\", nth = {nth}, plus = \"{plus}\" }}"), false));
        }
    }
    // Until then, a holder may have no rival.
    let last = scenario.worker.iter().filter_map(|worker| worker.start).max().unwrap_or_default().0;
    if last > Span::from_millis(700) {
        all.push((format!("\"{}\"", Dur(last + Span::from_millis(700))), false));
    }
    all.extend(scenario.fault.iter().filter(|fault| fault.enabled()).find_map(|fault| match fault.at() {
        At::Instant(at) => Some((format!("\"{}\"", Dur(at.0 + Span::from_millis(500))), true)),
        At::After(_) => None,
    }));
    all
}
