//! The trace as text: one line per record, identical on every platform. Golden digests are computed
//! from this text. It does not use `Debug`, so types and fields can be renamed without changing the
//! digests.

use std::fmt::Write as _;
use std::rc::Rc;

/// Derives [`TraceText`]. A struct is written as its fields in parentheses, or as the field itself
/// if there is a single unnamed one. A variant is written as its name in kebab-case, followed by
/// its fields. `#[text("word")]` keeps the old word after a variant is renamed, and `#[text(skip)]`
/// omits a field.
pub use derive::TraceText;

use crate::{
    Delivery, FaultEvent, FaultId, HostId, InputKind, MachineTypes, Map, Mono, Phase, ProcessId, Record,
    RecordKind, SimTime, Span, Wall,
};

/// Text form of a value within a line of the trace.
pub trait TraceText {
    /// Appends the value to the line.
    fn write_text(&self, line: &mut String);
    /// Returns the word with which the text of an enum's variant begins, such as "keep-alive".
    /// Empty for other types.
    fn word(&self) -> &'static str
    where
        Self: Sized,
    {
        ""
    }
}

/// Appends the values to the line, in parentheses. Parentheses are not doubled.
pub fn write_fields(line: &mut String, fields: &[&dyn TraceText]) {
    let start = line.len();
    for (nth, field) in fields.iter().enumerate() {
        if nth > 0 {
            line.push(' ');
        }
        field.write_text(line);
    }
    if fields.len() > 1 || (fields.len() == 1 && !line[start..].starts_with('(')) {
        line.insert(start, '(');
        line.push(')');
    }
}

macro_rules! numbers {
    ($($number:ty),*) => {$(
        impl TraceText for $number {
            fn write_text(&self, line: &mut String) {
                write!(line, "{self}").expect("writing to a string cannot fail");
            }
        }
    )*};
}
numbers!(u8, u16, u32, u64, i32, i64, usize, bool);

macro_rules! wrapped_numbers {
    ($($type:ty: $number:expr),* $(,)?) => {$(
        impl TraceText for $type {
            fn write_text(&self, line: &mut String) {
                let number: fn(&Self) -> _ = $number;
                number(self).write_text(line);
            }
        }
    )*};
}
wrapped_numbers! {
    SimTime: |time| time.as_micros(),
    Mono: |time| time.as_micros(),
    Wall: |time| time.as_micros(),
    Span: |span| span.as_micros(),
    ProcessId: |id| id.0,
    HostId: |id| id.0,
    FaultId: |id| id.0,
}

impl TraceText for () {
    fn write_text(&self, line: &mut String) {
        line.push('-');
    }
}

impl TraceText for str {
    fn write_text(&self, line: &mut String) {
        write!(line, "{self:?}").expect("writing to a string cannot fail");
    }
}

impl TraceText for String {
    fn write_text(&self, line: &mut String) {
        self.as_str().write_text(line);
    }
}

impl<T: TraceText + ?Sized> TraceText for &T {
    fn write_text(&self, line: &mut String) {
        (**self).write_text(line);
    }
}

impl<T: TraceText + ?Sized> TraceText for Rc<T> {
    fn write_text(&self, line: &mut String) {
        (**self).write_text(line);
    }
}

impl<T: TraceText + ?Sized> TraceText for Box<T> {
    fn write_text(&self, line: &mut String) {
        (**self).write_text(line);
    }
}

impl<T: TraceText> TraceText for Option<T> {
    fn write_text(&self, line: &mut String) {
        match self {
            Some(value) => value.write_text(line),
            None => line.push('-'),
        }
    }
}

impl<T: TraceText> TraceText for [T] {
    fn write_text(&self, line: &mut String) {
        line.push('[');
        for (nth, value) in self.iter().enumerate() {
            if nth > 0 {
                line.push(' ');
            }
            value.write_text(line);
        }
        line.push(']');
    }
}

impl<T: TraceText, const N: usize> TraceText for [T; N] {
    fn write_text(&self, line: &mut String) {
        self.as_slice().write_text(line);
    }
}

impl<T: TraceText> TraceText for Vec<T> {
    fn write_text(&self, line: &mut String) {
        self.as_slice().write_text(line);
    }
}

impl<T: TraceText, U: TraceText> TraceText for (T, U) {
    fn write_text(&self, line: &mut String) {
        write_fields(line, &[&self.0, &self.1]);
    }
}

impl<T: TraceText, U: TraceText, V: TraceText> TraceText for (T, U, V) {
    fn write_text(&self, line: &mut String) {
        write_fields(line, &[&self.0, &self.1, &self.2]);
    }
}

impl<K: Ord + TraceText, V: TraceText> TraceText for Map<K, V> {
    fn write_text(&self, line: &mut String) {
        self.iter().collect::<Vec<_>>().write_text(line);
    }
}

impl<D: MachineTypes> Record<D>
where
    D::Msg: TraceText,
    D::Timer: TraceText,
    D::Write: TraceText,
    D::Note: TraceText,
{
    /// Appends the record as a line without a line break: the time in microseconds, `name` for the
    /// process, the indices of the cause and of the previous record, and the event.
    pub fn write_line(&self, name: &str, line: &mut String) {
        self.at.write_text(line);
        line.push(' ');
        line.push_str(name);
        for link in [self.cause, self.previous] {
            line.push(' ');
            link.index().write_text(line);
        }
        line.push(' ');
        match &self.what {
            RecordKind::Input(InputKind::Boot) => line.push_str("boots"),
            RecordKind::Input(InputKind::Message) => line.push_str("receives"),
            RecordKind::Input(InputKind::Refused) => line.push_str("connection-refused"),
            RecordKind::Input(InputKind::Closed) => line.push_str("connection-closed"),
            RecordKind::Input(InputKind::Timer(timer)) => words(line, "timer", &[timer]),
            RecordKind::Sent { to, msg, delivery } => words(line, "sends", &[to, msg, delivery]),
            RecordKind::Dropped => line.push_str("drops"),
            RecordKind::Persisted(write) => words(line, "persists", &[write]),
            RecordKind::Noted(note) => words(line, "notes", &[note]),
            RecordKind::Fault(FaultEvent { fault, phase, processes, host, links }) => {
                words(line, "fault", &[fault, phase, processes, host, links]);
            }
        }
    }
}

fn words(line: &mut String, verb: &str, values: &[&dyn TraceText]) {
    line.push_str(verb);
    for value in values {
        line.push(' ');
        value.write_text(line);
    }
}

impl TraceText for Delivery {
    fn write_text(&self, line: &mut String) {
        match self {
            Self::Arrives(at) => words(line, "arrives", &[at]),
            Self::ArrivesTwice(first, second) => words(line, "arrives", &[first, second]),
            Self::Lost => line.push_str("lost"),
            Self::Cut => line.push_str("cut"),
            Self::Refused(at) => words(line, "refused", &[at]),
        }
    }
}

impl TraceText for Phase {
    fn write_text(&self, line: &mut String) {
        line.push_str(match self {
            Self::Begins => "begins",
            Self::Ends => "ends",
            Self::Skipped => "skipped",
        });
    }
}
