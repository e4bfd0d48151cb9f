//! The faults that searches add to a document, as typed values.

use document::model::FaultKind;
use document::{
    Document, Dur, EditError, FaultKey, Path, Problem, SignedDur, Table, Value, ValueChange, skip_invalid,
};
use kernel::Span;

/// A kind of fault, with the values that only it has.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Form {
    Pause,
    /// A pause between the last check of the lease and the write.
    PauseBeforeSend,
    /// A suspension of a host that a worker shares with its supervisor, or with a server of the lock service.
    SharedHostSuspension,
    /// A silent partition between [`NewFault::on`] and [`NewFault::other_side`], which both have servers.
    Split,
    /// A silent partition, with the other end of the links.
    Partition(&'static str),
    /// A partition from the lock service in which connections are refused.
    Refusal,
    /// With the other end of the links, and the time that each message loses.
    Delay(&'static str, Span),
    /// The same for the message that leaves at the start. Later ones overtake it.
    LateMessage(&'static str, Span),
    Crash,
    /// A crash that closes no connection.
    HostFailure,
    Failover,
    /// With the size in microseconds.
    Jump(i64),
    /// With the rate in parts per million.
    Drift(i32),
    /// Any other kind, with the values that the document gives a new fault.
    Other(FaultKind),
}

impl Form {
    /// Partition between a worker and the lock service.
    pub(crate) const CUT_OFF: Self = Self::Partition("lock");
    pub(crate) const SIGTERM: Self = Self::Other(FaultKind::Terminate);

    pub(crate) const fn kind(self) -> FaultKind {
        match self {
            Self::Pause | Self::PauseBeforeSend => FaultKind::Pause,
            Self::SharedHostSuspension => FaultKind::Suspend,
            Self::Partition(_) | Self::Split | Self::Refusal => FaultKind::Partition,
            Self::Delay(..) | Self::LateMessage(..) => FaultKind::Delay,
            Self::Crash | Self::HostFailure => FaultKind::Crash,
            Self::Failover => FaultKind::Failover,
            Self::Jump(_) => FaultKind::ClockJump,
            Self::Drift(_) => FaultKind::ClockDrift,
            Self::Other(kind) => kind,
        }
    }

    /// Returns true if a search for faults of this kind includes the form. One for pauses also stops a holder's server with it.
    pub(crate) fn counts_as(self, kind: FaultKind) -> bool {
        self.kind() == kind || (self, kind) == (Self::SharedHostSuspension, FaultKind::Pause)
    }

    pub(crate) fn is_among(self, kinds: &[FaultKind]) -> bool {
        kinds.iter().any(|kind| self.counts_as(*kind))
    }

    /// Returns true if the fault hits a worker together with its supervisor or a server.
    pub(crate) const fn is_joint(self) -> bool {
        matches!(self, Self::Split | Self::SharedHostSuspension)
    }

    /// Writes the keys that only this form has to the fault with this id.
    pub(crate) fn set(self, document: &mut Document, id: &str) -> Result<(), EditError> {
        let mut set = |key, value: &str| document.edit(&Path::fault(id, key), value);
        match self {
            Self::Pause
            | Self::SharedHostSuspension
            | Self::Split
            | Self::Crash
            | Self::Failover
            | Self::Other(_) => Ok(()),
            Self::PauseBeforeSend => set(FaultKey::POINT, "before-send"),
            Self::Partition(to) => set(FaultKey::TO, to),
            Self::Refusal => set(FaultKey::TO, "lock").and_then(|()| set(FaultKey::MODE, "refused")),
            Self::Delay(to, extra) => {
                set(FaultKey::TO, to).and_then(|()| set(FaultKey::EXTRA, &Dur(extra).to_string()))
            }
            Self::LateMessage(to, extra) => {
                set(FaultKey::BOTH_WAYS, "false").and_then(|()| Self::Delay(to, extra).set(document, id))
            }
            Self::HostFailure => set(FaultKey::MODE, "silent"),
            Self::Jump(by) => set(FaultKey::BY, &SignedDur(by).to_string()),
            Self::Drift(ppm) => set(FaultKey::PPM, &ppm.to_string()),
        }
    }
}

/// A fault without its id and its start.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct NewFault {
    pub(crate) form: Form,
    /// Names or roles, as in a document. Each gets a fault of its own, except in a split.
    pub(crate) on: Vec<String>,
    /// Empty unless the form is [`Form::Split`].
    pub(crate) other_side: Vec<String>,
    /// `None` for a fault that never ends, or that happens at an instant.
    pub(crate) length: Option<Span>,
}

impl NewFault {
    pub(crate) fn new(form: Form, on: &str, length: Option<Span>) -> Self {
        let length = if form.kind().is_instant() { None } else { length };
        Self { form, on: vec![on.to_owned()], other_side: Vec::new(), length }
    }

    /// Returns the jump of a clock, the delay of a message, or else the length.
    pub(crate) const fn size(&self) -> Option<Span> {
        match self.form {
            Form::Jump(by) => Some(Span::from_micros(by.unsigned_abs())),
            Form::Delay(_, extra) | Form::LateMessage(_, extra) => Some(extra),
            _ => self.length,
        }
    }

    /// Returns true if the size decides when the fault, or its effect on a message, ends. A drift takes effect slowly.
    pub(crate) const fn has_ends(&self) -> bool {
        self.size().is_some() && !matches!(self.form, Form::Jump(_) | Form::Drift(_))
    }

    /// Returns the fault with another [size](NewFault::size). A delay of all messages lasts as long as each is delayed.
    pub(crate) fn resized(&self, size: Span) -> Self {
        let (form, length) = match self.form {
            Form::Delay(to, _) => (Form::Delay(to, size), Some(size)),
            Form::LateMessage(to, _) => (Form::LateMessage(to, size), self.length),
            Form::Jump(by) => (Form::Jump(size.display_micros() * by.signum()), None),
            form => (form, self.length.and(Some(size))),
        };
        Self { form, length, ..self.clone() }
    }

    /// Adds the fault to a document. Returns the id for the last target.
    pub(crate) fn add_to(&self, document: &mut Document, at: Span) -> Result<String, Problem> {
        Ok(self.add_each_to(document, at)?.pop().unwrap_or_default())
    }

    /// Does the same, and returns the ids for all targets.
    pub(crate) fn add_each_to(&self, document: &mut Document, at: Span) -> Result<Vec<String>, Problem> {
        let (kind, mut ids) = (self.form.kind(), Vec::new());
        if let (Form::Split, Some(first)) = (self.form, self.on.first()) {
            let id = document.add_fault(kind, first, Dur(at), Dur(self.length.unwrap_or_default()))?;
            for (key, side) in [(FaultKey::FROM, &self.on), (FaultKey::TO, &self.other_side)] {
                document.set_value(&Path::fault(&id, key), Value::Array(side.iter().map(text).collect()))?;
            }
            return Ok(vec![id]);
        }
        for on in &self.on {
            let id = document.add_fault(kind, on, Dur(at), Dur(self.length.unwrap_or_default()))?;
            self.form.set(document, &id).map_err(EditError::into_problem)?;
            if self.length.is_none() && !kind.is_instant() {
                document.remove(&Path::fault(&id, FaultKey::FOR))?;
            }
            ids.push(id);
        }
        Ok(ids)
    }

    /// Returns the document with this fault, in which all others are disabled, and the id of this one.
    pub(crate) fn alone_in(&self, document: &Document, at: Span) -> Option<(Document, String)> {
        let mut document = document.clone();
        for nth in 0..document.at("fault").and_then(Value::as_array).map_or(0, <[Value]>::len) {
            skip_invalid(document.edit(&Path::fault(&nth.to_string(), FaultKey::ENABLED), "false"))?;
        }
        let id = self.add_to(&mut document, at).ok()?;
        Some((document, id))
    }

    /// Returns the change that gives [`NewFault::alone_in`].
    pub(crate) fn changes(&self, document: &Document, at: Span) -> Vec<ValueChange> {
        self.alone_in(document, at).map_or_else(Vec::new, |(document, _)| faults_of(&document))
    }
}

/// Returns the change that gives another document the faults of this one.
pub(crate) fn faults_of(document: &Document) -> Vec<ValueChange> {
    Vec::from_iter(document.get("fault").map(|value| ValueChange { path: "fault".to_owned(), value }))
}

pub(crate) fn text(value: impl ToString) -> Value {
    Value::String(value.to_string())
}

pub(crate) fn table(keys: Vec<(&str, Value)>) -> Value {
    Value::Table(keys.into_iter().map(|(key, value)| (key.to_owned(), value)).collect::<Table>())
}
