//! The faults that searches add to a document, as typed values.

use document::model::{At, FailureMode, FaultKind, PausePoint, Scenario, Store};
use document::{Document, Dur, SignedDur, Table, Value, ValueChange};
use kernel::Span;

/// Time for which a process is down in a quick restart. One that outlasts the lease would hide a lost lock.
pub(crate) const RESTART: Span = Span::from_millis(100);

/// A fault without its id and its start. Targets are names or roles, as in a document. Without a length, a fault never ends.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum NewFault {
    Pause { on: String, point: PausePoint, length: Span },
    Partition { from: String, to: String, mode: Option<FailureMode>, length: Option<Span> },
    Delay { from: String, to: String, extra: Span, length: Option<Span> },
    Crash { on: String, mode: Option<FailureMode>, length: Option<Span> },
    Terminate { on: String },
    Failover { length: Span },
    ClockJump { on: String, by: SignedDur },
    ClockDrift { on: String, ppm: i32 },
}

impl NewFault {
    /// Returns a silent partition between a target and the lock service.
    pub(crate) fn cut_off(from: &str, length: Option<Span>) -> Self {
        Self::Partition { from: from.to_owned(), to: "lock".to_owned(), mode: None, length }
    }

    pub(crate) fn crash(on: &str, length: Option<Span>) -> Self {
        Self::Crash { on: on.to_owned(), mode: None, length }
    }

    pub(crate) fn clock_jump(on: &str, size: Span, is_back: bool) -> Self {
        let micros = size.display_micros();
        Self::ClockJump { on: on.to_owned(), by: SignedDur(if is_back { -micros } else { micros }) }
    }

    /// Returns a pause of each store, during which the first worker sends its request again.
    pub(crate) fn slow_stores(scenario: &Scenario) -> Vec<Self> {
        let Some(worker) = scenario.worker.first() else { return Vec::new() };
        let length = worker.store_timeout().times(3);
        let pause =
            |store: &Store| Self::Pause { on: store.name.clone(), point: PausePoint::BeforeInput, length };
        scenario.store.iter().map(pause).collect()
    }

    pub(crate) const fn length(&self) -> Option<Span> {
        match self {
            Self::Pause { length, .. } | Self::Failover { length } => Some(*length),
            Self::Partition { length, .. } | Self::Delay { length, .. } | Self::Crash { length, .. } => {
                *length
            }
            Self::Terminate { .. } | Self::ClockJump { .. } | Self::ClockDrift { .. } => None,
        }
    }

    pub(crate) const fn kind(&self) -> FaultKind {
        match self {
            Self::Pause { .. } => FaultKind::Pause,
            Self::Partition { .. } => FaultKind::Partition,
            Self::Delay { .. } => FaultKind::Delay,
            Self::Crash { .. } => FaultKind::Crash,
            Self::Terminate { .. } => FaultKind::Terminate,
            Self::Failover { .. } => FaultKind::Failover,
            Self::ClockJump { .. } => FaultKind::ClockJump,
            Self::ClockDrift { .. } => FaultKind::ClockDrift,
        }
    }

    /// Returns the fault as an item of the list `fault`.
    pub(crate) fn item(&self, id: &str, at: &At) -> Value {
        let mut keys = vec![("id", text(id)), ("kind", text(self.kind().name())), ("at", start(at))];
        match self {
            Self::Pause { on, point, .. } => {
                let point = match point {
                    PausePoint::BeforeInput => "before-input",
                    PausePoint::BeforeSend => "before-send",
                };
                keys.extend([("on", text(on)), ("point", text(point))]);
            }
            Self::Partition { from, to, .. } => keys.extend([("from", text(from)), ("to", text(to))]),
            Self::Delay { from, to, extra, .. } => {
                keys.extend([("from", text(from)), ("to", text(to)), ("extra", text(Dur(*extra)))]);
            }
            Self::Crash { on, .. } | Self::Terminate { on } => keys.push(("on", text(on))),
            Self::Failover { .. } => {}
            Self::ClockJump { on, by } => keys.extend([("on", text(on)), ("by", text(by))]),
            Self::ClockDrift { on, ppm } => {
                keys.extend([("on", text(on)), ("ppm", text(format!("{ppm} ppm")))])
            }
        }
        if let Self::Partition { mode: Some(mode), .. } | Self::Crash { mode: Some(mode), .. } = self {
            let mode = match mode {
                FailureMode::Silent => "silent",
                FailureMode::Refused => "refused",
            };
            keys.push(("mode", text(mode)));
        }
        keys.extend(self.length().map(|length| ("for", text(Dur(length)))));
        table(keys)
    }
}

/// Returns the changes that add faults with a common start, and that disable the document's own unless they are kept.
pub(crate) fn add_faults(
    document: &Document,
    faults: &[NewFault],
    at: &At,
    keeps_others: bool,
) -> Vec<ValueChange> {
    let mut all = document.at("fault").and_then(Value::as_array).unwrap_or_default().to_vec();
    for own in &mut all {
        if !keeps_others && let Value::Table(keys) = own {
            keys.insert("enabled", Value::Boolean(false));
        }
    }
    for fault in faults {
        all.push(fault.item(&added_id(all.len()), at));
    }
    let items: Vec<String> = all.iter().map(Value::to_string).collect();
    vec![ValueChange { path: "fault".to_owned(), value: format!("[{}]", items.join(", ")) }]
}

/// Returns the id that [`add_faults`] gives to the fault with this index in the document.
pub(crate) fn added_id(index: usize) -> String {
    format!("other-{index}")
}

fn start(at: &At) -> Value {
    match at {
        At::Instant(at) => text(at),
        At::After(event) => table(vec![
            ("after", text(&event.after)),
            ("nth", Value::Integer(event.nth.into())),
            ("plus", text(event.plus)),
        ]),
    }
}

pub(crate) fn text(value: impl ToString) -> Value {
    Value::String(value.to_string())
}

pub(crate) fn table(keys: Vec<(&str, Value)>) -> Value {
    Value::Table(keys.into_iter().map(|(key, value)| (key.to_owned(), value)).collect::<Table>())
}
