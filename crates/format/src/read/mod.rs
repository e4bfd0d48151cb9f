//! Reads the tree of values into the types of the model.
//!
//! Reading does not stop at the first problem. Each problem goes to the `Diagnostics`, and a
//! placeholder takes the place of the invalid value. At the end, a document with any problem is
//! rejected. So one pass finds all problems, and the code for a field is one call without error
//! handling.

mod choice;
mod fields;
mod values;

use std::cell::{Cell, RefCell};

pub use self::fields::{Fields, Flatten};
pub use self::values::{text, text_with};
use crate::base::{Defect, Finding, Location, Segment};
use crate::syntax::value::Value;
use crate::values::clock_time::Start;
use crate::values::duration::{Dur, SignedDur};
use crate::values::timestamp::is_timestamp;

/// Maximum nesting depth of a document.
const DEPTH_MAX: usize = 64;
/// Maximum number of problems to report at once.
const PROBLEMS_MAX: usize = 100;

/// Keys whose values are instants, which can be clock times.
const INSTANTS: [&str; 5] = ["at", "start", "until", "backup_at", "background_writes"];

/// A type that can be read from a document. Derived for the types of the model.
pub trait Read {
    /// Reads the value. If it is invalid, reports the problem and returns a meaningless
    /// placeholder.
    fn read(from: &Reader<'_>) -> Self;
}

/// The keys of a table.
pub trait Keys {
    /// The names alone, with which a program need not contain the comments.
    const NAMES: &'static [&'static str];
    /// Each key with its comment on one line.
    const KEYS: &'static [(&'static str, &'static str)];
}

/// Reads the values of one document, and collects their problems.
pub struct Reading(Diagnostics);

impl Reading {
    /// Prepares to read a tree. Marks the duration at `varied` as varied.
    pub fn new(root: &Value, varied: Option<Location>) -> Self {
        let start = root.get("starts").map(|starts| match starts {
            Value::String(text) | Value::Datetime(text) => text.parse::<Start>().ok(),
            _ => None,
        });
        let (start, start_is_invalid) = (start.flatten(), matches!(start, Some(None)));
        Self(Diagnostics { start, start_is_invalid, varied, ..Diagnostics::default() })
    }

    /// Reads the root, or the value of one of its keys.
    pub fn read<T: Read>(&self, value: &Value, key: Option<&str>) -> T {
        let path = key.map_or(PathRef::Root, |key| PathRef::Key(&PathRef::Root, key));
        T::read(&Reader::new(Some(value), path, &self.0))
    }

    /// Returns all problems so far, in document order.
    pub fn check(&self, root: &Value) -> Result<(), Vec<Finding>> {
        let mut findings = self.0.findings.take();
        kernel::order::by_key(&mut findings, |finding| order(root, &finding.location));
        if findings.is_empty() { Ok(()) } else { Err(findings) }
    }

    pub fn utc_offset(&self) -> SignedDur {
        SignedDur(self.0.start.map_or(0, |start| start.zone))
    }
}

/// Reads a value that is known to be valid: it has been read before, or a test checks it.
pub fn read_constant<T: Read>(value: &Value) -> T {
    T::read(&Reader::new(Some(value), PathRef::Root, &Diagnostics::default()))
}

/// Returns whether the reader of a `T` reads a duration at a place of this tree.
pub fn reads_duration<T: Read>(root: &Value, location: Location) -> bool {
    let diagnostics = Diagnostics { varied: Some(location), ..Diagnostics::default() };
    T::read(&Reader::new(Some(root), PathRef::Root, &diagnostics));
    diagnostics.varied_is_read.get()
}

/// Returns the keys and words that the reader of a `T` accepts at a place of this tree.
pub fn completions<T: Read>(root: &Value, location: Location) -> Completions {
    let diagnostics =
        Diagnostics { completing: Some((location, RefCell::default())), ..Diagnostics::default() };
    T::read(&Reader::new(Some(root), PathRef::Root, &diagnostics));
    diagnostics.completing.map(|(_, completions)| completions.into_inner()).unwrap_or_default()
}

/// Keys and words that are valid at a place.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Completions {
    /// Keys of the table at this place.
    pub keys: Vec<&'static str>,
    /// Words of which one is valid at this place.
    pub words: Vec<&'static str>,
}

/// Returns a sort key for the position of a place in the document. Missing keys come after the
/// existing keys of their table.
fn order(root: &Value, location: &Location) -> Vec<usize> {
    let mut here = Some(root);
    let index = |step: &Segment| match step {
        Segment::Key(key) => {
            let table = here.and_then(Value::as_table);
            here = table.and_then(|table| table.get(key));
            table.and_then(|table| table.keys().position(|other| other == key.as_str())).unwrap_or(usize::MAX)
        }
        Segment::Item { index, .. } => {
            here = here.and_then(|list| list.item(*index));
            *index
        }
    };
    location.0.iter().map(index).chain([usize::MAX]).collect()
}

/// Problems found so far, the place of the varied duration and, for completions, the requested place
/// with the values that are valid there.
#[derive(Default)]
struct Diagnostics {
    findings: RefCell<Vec<Finding>>,
    /// Clock time at which the simulation starts.
    start: Option<Start>,
    /// Set if the document has `starts` with an invalid value.
    start_is_invalid: bool,
    /// Place of the varied duration.
    varied: Option<Location>,
    /// Set after a duration was read at that place.
    varied_is_read: Cell<bool>,
    completing: Option<(Location, RefCell<Completions>)>,
}

impl Diagnostics {
    fn push(&self, finding: Finding) {
        let mut findings = self.findings.borrow_mut();
        if findings.len() < PROBLEMS_MAX {
            findings.push(finding);
        }
    }
    fn at(&self, path: &PathRef<'_>, note: impl FnOnce(&mut Completions)) {
        if let Some((location, completions)) = &self.completing
            && *location == path.location()
        {
            note(&mut completions.borrow_mut());
        }
    }
}

/// Path to a value, kept on the stack: a [`Location`] is only allocated for the few values with a
/// problem.
#[derive(Clone, Copy)]
enum PathRef<'t> {
    Root,
    Key(&'t PathRef<'t>, &'t str),
    Item(&'t PathRef<'t>, usize, Option<&'t str>),
}

impl PathRef<'_> {
    fn location(&self) -> Location {
        match self {
            Self::Root => Location::root(),
            Self::Key(up, key) => up.location().key(key),
            Self::Item(up, index, name) => up.location().item(*index, *name),
        }
    }
    fn depth(&self) -> usize {
        match self {
            Self::Root => 0,
            Self::Key(up, _) | Self::Item(up, ..) => up.depth() + 1,
        }
    }
}

/// The keys of a table that a type reads, if it shares the table with others.
#[derive(Clone, Copy)]
enum Part {
    OwnKeys,
    Only(&'static str),
}

/// Reader of one value.
pub struct Reader<'r> {
    /// `None` inside an invalid value, whose problem has been reported: all nested values are
    /// placeholders, and no further problems are reported.
    value: Option<&'r Value>,
    path: PathRef<'r>,
    /// Key of the table that has been read already.
    tag_key: Option<&'static str>,
    /// Set if another reader has checked the keys of the table, and only some of them are to be read.
    part: Option<Part>,
    /// Set if the value is invalid, so that its key counts as missing.
    invalid: Cell<bool>,
    diagnostics: &'r Diagnostics,
}

impl<'r> Reader<'r> {
    fn new(value: Option<&'r Value>, path: PathRef<'r>, diagnostics: &'r Diagnostics) -> Self {
        Self { value, path, tag_key: None, part: None, invalid: Cell::new(false), diagnostics }
    }
    /// Marks the value as invalid and reports the problem.
    fn report(&self, message: impl Into<String>, hint: Option<String>) {
        self.report_at(self.path.location(), message.into(), hint);
    }
    fn report_at(&self, location: Location, message: String, hint: Option<String>) {
        self.invalid.set(true);
        if self.value.is_some() {
            self.diagnostics.push(location.finding(message).hint(hint));
        }
    }
    /// Reports that the value has the wrong type and returns a placeholder.
    fn mismatch<T: Default>(&self, what: &str) -> T {
        self.report_mismatch(what);
        T::default()
    }
    fn report_mismatch(&self, what: &str) {
        if what == values::TRUE_OR_FALSE {
            self.diagnostics.at(&self.path, |completions| completions.words = vec!["true", "false"]);
        }
        let Some(value) = self.value else { return };
        if is_compound(value) && self.is_too_deep() {
            return;
        }
        let message = format!("expected {what}, found {}", values::words(value));
        self.invalid.set(true);
        self.diagnostics.push(Finding {
            location: self.path.location(),
            message,
            hint: None,
            defect: Defect::WrongType,
        });
    }
    /// Returns whether this is an instant, which can be a clock time.
    fn is_instant(&self) -> bool {
        let path = if let PathRef::Item(list, ..) = self.path { *list } else { self.path };
        matches!(path, PathRef::Key(_, key) if INSTANTS.contains(&key))
    }
    /// Parses a duration. If this value is an instant, the text can also be a clock time.
    pub fn duration(&self, text: &str) -> Result<Dur, String> {
        let text = text.trim();
        if text == "never" && matches!(self.path, PathRef::Key(PathRef::Key(PathRef::Root, "lock"), "ttl")) {
            return Ok(Dur::NEVER);
        }
        if !self.is_instant() || !is_timestamp(text) {
            return text.parse();
        }
        match self.diagnostics.start {
            Some(start) => start.until(text).map_err(|why| format!("{text:?} {why}")),
            // The problem is reported once, at `starts`.
            None if self.diagnostics.start_is_invalid => Ok(Dur::default()),
            None => Err(format!(
                "{text:?} is a clock time: set `starts` to the time at which the simulation starts"
            )),
        }
    }
    /// Reports if this value is the varied duration.
    pub fn is_varied(&self) -> bool {
        let is_varied =
            self.diagnostics.varied.as_ref().is_some_and(|varied| *varied == self.path.location());
        if is_varied {
            self.diagnostics.varied_is_read.set(true);
        }
        is_varied
    }
    fn is_too_deep(&self) -> bool {
        let too_deep = self.path.depth() > DEPTH_MAX;
        if too_deep {
            self.report("the value is nested too deeply", None);
        }
        too_deep
    }
    /// Returns the fields of this table, which may only have these keys.
    pub fn fields(&self, keys: &[&'static str]) -> Fields<'_> {
        Fields::new(self, keys)
    }
}

fn is_compound(value: &Value) -> bool {
    matches!(value, Value::Table(_) | Value::Array(_))
}
