//! Faults that a document does not have, and the points at which they are tried against a fix.

use document::model::{At, FaultKind, Scenario};
use document::text::{length, rounded_length};
use document::{Document, Dur};
use kernel::Span;

use crate::HolderFault;

/// A fault that the document does not have.
pub(super) struct OtherFault {
    /// Clause such as "n1 restarts".
    pub(super) condition: String,
    /// Keys of its parts, as TOML, without `id`, `kind` and `at`.
    pub(super) parts: Vec<String>,
    pub(super) kind: FaultKind,
    pub(super) is_on_holder: bool,
    /// Start as TOML; `None` to try the usual ones.
    pub(super) start: Option<String>,
}

/// Returns a round time after which another worker has taken over from a silent holder.
pub(super) fn beyond_takeover(scenario: &Scenario) -> Span {
    beyond(scenario, scenario.longest_lease())
}

/// Returns a round time by which a lock that lasts for `lease` has been taken over.
fn beyond(scenario: &Scenario, lease: Span) -> Span {
    let unit = Span::from_secs(if lease > Span::from_secs(60) { 60 } else { 10 });
    (lease.times(2) + scenario.lock.delay().0 + unit).rounded_up_to(unit)
}

/// Returns a fault of `worker`, which holds the lock. `text` formats its length.
pub(super) fn of_holder(
    fault: HolderFault,
    worker: &str,
    span: Span,
    text: fn(Span) -> String,
) -> OtherFault {
    let (kind, key, value) = fault.keys();
    let (target, what) = match fault {
        HolderFault::Pause | HolderFault::PauseBeforeSend => ("on", "is paused"),
        HolderFault::Partition => ("from", "cannot reach the lock service"),
    };
    OtherFault {
        condition: format!("the holder {what} for {}", text(span)),
        parts: vec![format!("{target} = \"{worker}\", {key} = \"{value}\", for = \"{}\"", Dur(span))],
        kind,
        is_on_holder: true,
        start: None,
    }
}

pub(super) fn other_faults(scenario: &Scenario) -> Vec<OtherFault> {
    let (long, servers) = (beyond_takeover(scenario), scenario.lock.nodes());
    // Without a store, the danger is a holder that resumes and starts a late renewal.
    let pause = if scenario.store.is_empty() { HolderFault::Pause } else { HolderFault::PauseBeforeSend };
    let mut all = vec![of_holder(pause, "holder", long, rounded_length)];
    if !servers.is_empty() {
        let unheard = beyond(scenario, scenario.longest_silence());
        all.push(of_holder(HolderFault::Partition, "holder", unheard, rounded_length));
    }
    let (text, long) = (rounded_length(long), Dur(long));
    let mut add = |kind, condition, parts| {
        all.push(OtherFault { condition, parts, kind, is_on_holder: false, start: None })
    };
    if !servers.is_empty() {
        let on_all = |keys: &str| servers.iter().map(|server| format!("on = \"{server}\", {keys}")).collect();
        add(FaultKind::Crash, "the lock service restarts".to_owned(), on_all("for = \"200ms\""));
        add(
            FaultKind::ClockJump,
            format!("the lock service's time jumps {text} ahead"),
            on_all(&format!("by = \"{long}\"")),
        );
    }
    if let (Some(store), Some(worker)) = (scenario.store.first(), scenario.worker.first()) {
        let (name, slow) = (&store.name, worker.store_timeout().times(3));
        let pause = format!("on = \"{name}\", for = \"{}\"", Dur(slow));
        add(FaultKind::Pause, format!("{name} is paused for {}", length(slow)), vec![pause]);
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
