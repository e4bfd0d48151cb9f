//! The result of an import, and its errors.

use std::fmt;

use serde_json::{Value, json};

use crate::formats::Family;
use crate::{BYTES_MAX, Difference, FORMATS};

/// A scenario, with what the inputs show and what was assumed.
#[derive(Clone, Debug, PartialEq)]
pub struct Import {
    /// The answer, in sentences.
    pub sentences: Vec<String>,
    /// Events of the lock, in the order of time. Of a long series of equal events, only the first and the
    /// last ones are listed.
    pub observed: Vec<Observed>,
    /// Values of the document that no input states.
    pub assumed: Vec<Assumed>,
    /// The scenario, as TOML. It is valid.
    pub document: String,
    /// True if there are no `differences`. `None` if there are none, and the log shows no incident.
    pub reproduced: Option<bool>,
    /// The event of the first of the `differences`.
    pub contradiction: Option<Observed>,
    /// Facts of the log that the simulation contradicts, and then those that it lacks.
    pub differences: Vec<Difference>,
    /// The inputs, in their order.
    pub inputs: Vec<Input>,
}

/// An input, and the use that was made of it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Input {
    pub name: String,
    /// True if it gave events or settings.
    pub is_used: bool,
    /// Number of lines that were not understood: warnings and errors of the product, and others about a lock.
    pub unread: u64,
    /// Number of those that `lines` has neither as an entry nor as a repetition of one.
    pub unlisted: u64,
    /// Number of the first such line, from 1.
    pub first_unread: Option<u64>,
    /// Preset of the product that an unused input seems to be about.
    pub preset: Option<&'static str>,
    /// Lines on which the answer rests, and those that were not understood, in their order.
    pub lines: Vec<Line>,
    /// Library of which it has settings.
    pub(crate) configured: Option<Family>,
}

/// A line, with what was taken from it.
#[derive(Clone, Debug, PartialEq)]
pub struct Line {
    /// Number in its input, from 1.
    pub number: u64,
    /// The line of a log, shortened, and without what looks like an address or a secret. `None` for a setting, and
    /// unless the reader [quotes](crate::Reader::quoting).
    pub text: Option<String>,
    /// Its meaning: "at 05:49:24.120, A gives up". For a line that was not understood, the number of similar ones, if any.
    pub reading: String,
    pub used: LineUse,
}

/// Use that was made of a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineUse {
    Used,
    /// The simulation lacks its event, or contradicts it.
    Missing,
    NotUnderstood,
}

impl LineUse {
    /// Returns the name in JSON.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Used => "used",
            Self::Missing => "missing",
            Self::NotUnderstood => "not-understood",
        }
    }
}

/// Writes the number and the reading, without the text.
impl fmt::Display for Line {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { number, reading, used, .. } = self;
        match used {
            LineUse::Used => write!(f, "line {number}: {reading}"),
            LineUse::Missing => write!(f, "line {number}, not in the scenario: {reading}"),
            LineUse::NotUnderstood if reading.is_empty() => write!(f, "line {number}, not understood"),
            LineUse::NotUnderstood => write!(f, "line {number}, not understood, and {reading}"),
        }
    }
}

/// An event that a line shows.
#[derive(Clone, Debug, PartialEq)]
pub struct Observed {
    /// Time of day in the zone of the document: "05:49:24.120".
    pub at: String,
    /// Date: "2026-03-02". It is "03-02" if no line has a year, and empty if none has a date.
    pub date: String,
    /// Name of the process that wrote the line.
    pub party: String,
    pub kind: Kind,
    /// Reason for a failed request, if the line gives one.
    pub cause: Option<Cause>,
    /// Name of the input.
    pub input: String,
    /// Number of the line in its input, from 1.
    pub line: u64,
}

/// A value that no input states.
#[derive(Clone, Debug, PartialEq)]
pub struct Assumed {
    /// Path in the document, as `Document::set` and `--set` take it.
    pub key: String,
    /// Value in the document.
    pub value: String,
    /// Least value that fits the lines, if they limit it.
    pub from: Option<String>,
    /// Greatest value that fits the lines, if they limit it.
    pub to: Option<String>,
    /// Reason for the value, in sentences.
    pub why: String,
}

/// Kind of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// The party began to wait for the lock.
    Waiting,
    Acquired,
    /// The party read that it holds the lock.
    Leads,
    Renewed,
    /// The party read that it does not hold the lock.
    Follows,
    /// The party opened a session, or connected to it again.
    Connected,
    RequestFailed,
    /// Curator reported that the connection is lost.
    Suspended,
    /// Patroni stayed leader without the lock service.
    Failsafe,
    /// The party gave up the lock or its session against its will.
    GaveUp,
    /// The party ended after it gave up.
    Stopped,
    /// The party began an orderly stop or a switchover.
    ShutDown,
    /// A monitor reported the end of a pause of the party's process.
    Paused,
    /// Patroni completes a demotion whose start is not in the log.
    Demoted,
}

impl Kind {
    /// Returns the name in JSON.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Waiting => "waiting",
            Self::Acquired => "acquired",
            Self::Leads => "leads",
            Self::Renewed => "renewed",
            Self::Follows => "follows",
            Self::Connected => "connected",
            Self::RequestFailed => "request-failed",
            Self::Suspended => "suspended",
            Self::Failsafe => "failsafe",
            Self::GaveUp => "gave-up",
            Self::Stopped => "stopped",
            Self::ShutDown => "shut-down",
            Self::Paused => "paused",
            Self::Demoted => "demoted",
        }
    }

    /// Returns whether the event shows that the party holds the lock.
    pub(crate) fn holds(self) -> bool {
        matches!(self, Self::Acquired | Self::Leads | Self::Renewed)
    }

    /// Returns whether the event shows that the lock service answered.
    pub(crate) fn is_answer(self) -> bool {
        matches!(self, Self::Acquired | Self::Renewed | Self::Follows | Self::Connected)
    }
}

/// Reason for which a request failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cause {
    /// The connection was refused, or there was no route.
    Refused,
    /// An open connection ended.
    Closed,
    /// No answer came in time.
    Timeout,
    /// The server answered with an error.
    Error,
    /// Another party had changed the record.
    Conflict,
    /// The client did not send the request, because of its rate limiter, its deadline or a stop.
    NotSent,
    /// The lock service answered that the lock or its session no longer exists.
    Gone,
}

impl Cause {
    /// Returns the name in JSON.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Refused => "refused",
            Self::Closed => "closed",
            Self::Timeout => "timeout",
            Self::Error => "error",
            Self::Conflict => "conflict",
            Self::NotSent => "not-sent",
            Self::Gone => "gone",
        }
    }
}

impl Import {
    /// Returns the result as `fencepost import --json` prints it. It never has the text of a line.
    pub fn to_json(&self) -> Value {
        let observed = |event: &Observed| {
            json!({
                "at": event.at, "party": event.party, "kind": event.kind.name(), "line": event.line,
                "input": event.input, "date": event.date, "cause": event.cause.map(Cause::name),
            })
        };
        let line =
            |line: &Line| json!({ "line": line.number, "use": line.used.name(), "reading": line.reading });
        let differences = self.differences.iter().map(|Difference { event, fact, logged, simulated }| {
            json!({
                "event": observed(event), "fact": fact.name(), "logged": logged.to_json(), "simulated": simulated.to_json(),
            })
        });
        let inputs = self.inputs.iter().map(|Input { name, is_used, unread, unlisted, first_unread, preset, lines, .. }| {
            json!({
                "name": name, "used": is_used, "unread": unread, "unlisted": unlisted, "first_unread": first_unread,
                "preset": preset, "lines": lines.iter().map(line).collect::<Value>(),
            })
        });
        let assumed = self.assumed.iter().map(|Assumed { key, value, from, to, why }| {
            json!({ "key": key, "value": value, "from": from, "to": to, "why": why })
        });
        json!({
            "observed": self.observed.iter().map(observed).collect::<Value>(),
            "assumed": assumed.collect::<Value>(),
            "document": self.document,
            "sentences": self.sentences,
            "reproduced": self.reproduced,
            "contradiction": self.contradiction.as_ref().map(observed),
            "differences": differences.collect::<Value>(),
            "inputs": inputs.collect::<Value>(),
        })
    }
}

impl fmt::Display for Assumed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let range = match (&self.from, &self.to) {
            (Some(from), Some(to)) => format!(" ({from} to {to})"),
            (Some(from), None) => format!(" (at least {from})"),
            (None, Some(to)) => format!(" (at most {to})"),
            (None, None) => String::new(),
        };
        write!(f, "{} = {}{range}: {}", self.key, self.value, self.why)
    }
}

/// Reason for which there is no scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Error {
    /// The inputs are larger than [`BYTES_MAX`].
    TooLarge,
    /// The input with this name is compressed, an archive, or in an encoding that is not read.
    NotText(String),
    /// No input has one of the [`FORMATS`].
    Unknown,
    /// The inputs are about a product whose text is not read, but which has this preset.
    OtherProduct(&'static str),
    /// The lines about the lock have no times.
    NoTimes,
    /// The settings are invalid, for this reason.
    Settings(String),
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::TooLarge => write!(
                f,
                "the input is larger than {} GiB: cut the logs to the time of the incident",
                BYTES_MAX >> 30
            ),
            Self::NotText(name) => write!(f, "cannot read {name}, which is not text in UTF-8: unpack or convert it"),
            Self::Unknown => {
                write!(f, "found no lock events and no settings. Known formats:\n- {}", FORMATS.join("\n- "))
            }
            Self::OtherProduct(preset) => write!(
                f,
                "cannot read the logs and settings of this product, but it has a preset: start with `fencepost tolerances --preset {preset}`"
            ),
            Self::NoTimes => f.write_str(
                "the lines about the lock have no times: export the log with them, for example with `kubectl logs --timestamps`",
            ),
            Self::Settings(why) => write!(f, "invalid settings: {why}"),
        }
    }
}

impl std::error::Error for Error {}
