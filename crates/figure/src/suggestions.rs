//! Controls that suit a document, for authors who choose from a list.

use document::model::{At, Fault, Scenario};
use document::{Document, FaultKey, HostKey, LockKey, Path};
use kernel::Span;

use crate::control::{Control, Values};
use crate::range::Unit;

/// A control that suits a document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Suggestion {
    /// Name for a list, such as "Lease". No other suggestion for the document has it.
    pub label: String,
    /// Value of [`Options::control`](crate::Options::control).
    pub control: String,
    /// Id of the fault that the control changes.
    pub fault: Option<String>,
}

/// Returns the controls that suit a document: size and start of each fault, the lease, the fence, and wrong clocks.
/// Each starts at the document's own value. The list is empty for an invalid document. Simulates nothing.
pub fn controls(document: &Document) -> Vec<Suggestion> {
    let Ok(scenario) = document.scenario() else { return Vec::new() };
    let mut suggestions: Vec<Suggestion> = Vec::new();
    for text in candidates(&scenario) {
        let Ok(control) = Control::parse(&text, document, &scenario) else { continue };
        let starts_at_own = match control.values {
            Values::Range(range) => control.own.is_some_and(|own| (range.from..=range.to).contains(&own)),
            Values::Choice(_) => !control.path.is_empty(),
        };
        if starts_at_own && suggestions.iter().all(|known| known.control != text) {
            let fault = control.fault().map(str::to_owned);
            suggestions.push(Suggestion { label: control.label, control: text, fault });
        }
    }
    let labels: Vec<String> = suggestions.iter().map(|suggestion| suggestion.label.clone()).collect();
    for Suggestion { label, fault, .. } in &mut suggestions {
        let is_shared = labels.iter().filter(|other| *other == label).count() > 1;
        if let (true, Some(fault)) = (is_shared, fault) {
            *label = format!("{label} ({fault})");
        }
    }
    suggestions
}

fn candidates(scenario: &Scenario) -> Vec<String> {
    let mut texts = Vec::new();
    for fault in scenario.fault.iter().filter(|fault| fault.enabled()) {
        texts.push(control_for(scenario, fault.id()));
        texts.push(start_of(scenario, fault));
    }
    let ttl = scenario.lock.ttl().0;
    if ttl > Span::ZERO {
        let millis = ttl.as_micros() as i64 / 1_000;
        let unit = if millis < 3_000 { 1 } else { 1_000 };
        texts.push(range(&Path::lock(LockKey::TTL), Unit::Duration, millis / 3 / unit * unit, millis * 3));
    }
    texts.push("fence".to_owned());
    for host in &scenario.host {
        if host.wall_offset.0 != 0 {
            texts.push(shift(&Path::host(&host.name, HostKey::WALL_OFFSET), host.wall_offset.0));
        }
        if host.drift_ppm != 0 {
            texts.push(drift(&Path::host(&host.name, HostKey::DRIFT_PPM), host.drift_ppm));
        }
    }
    texts
}

/// Returns a control for a fault: its size around the present one, or else its start. `none` if it has neither.
pub fn control_for(scenario: &Scenario, fault: &str) -> String {
    let Some(found) = scenario.fault.iter().find(|other| other.id() == fault) else {
        return "none".to_owned();
    };
    match (found, found.span()) {
        (Fault::ClockJump(jump), _) if jump.by.0 != 0 => shift(&Path::fault(fault, FaultKey::BY), jump.by.0),
        (Fault::ClockDrift(clock), _) => drift(&Path::fault(fault, FaultKey::PPM), clock.ppm),
        (_, Some(length)) => {
            let micros = length.as_micros() as i64;
            let (from, to) = ((micros / 15_000).max(1), (micros / 5 * 6 / 1_000).max(2));
            range(&Path::fault(fault, FaultKey::FOR), Unit::Duration, from, to)
        }
        (_, None) => start_of(scenario, found),
    }
}

fn start_of(scenario: &Scenario, fault: &Fault) -> String {
    match fault.at() {
        At::Instant(_) => format!("{}=0s..{}", Path::fault(fault.id(), FaultKey::AT), scenario.duration),
        At::After(_) => "none".to_owned(),
    }
}

/// Returns the control from no jump or offset to twice this one.
fn shift(path: &Path, micros: i64) -> String {
    range(path, Unit::Jump, micros.min(0) * 2 / 1_000, micros.max(0) * 2 / 1_000)
}

fn drift(path: &Path, ppm: i32) -> String {
    format!("{path}=-90%..{}", ppm.max(1_000_000))
}

fn range(path: &Path, unit: Unit, from: i64, to: i64) -> String {
    format!("{path}={}..{}", unit.value(from).written, unit.value(to).written)
}
