//! The scenario document, which users write, edit and share.
//!
//! A [`Document`] contains a tree of values and the text from which the tree was parsed. All edits
//! (`--set`, a drag on the page, a variant) change the tree by [path](Document::set).
//! [`Document::scenario`] reads the tree into the [`model`] and checks it. It reports all problems
//! at once, each with its path, its line and a suggested correction.
//!
//! ```
//! # use document::Document;
//! let mut document = Document::parse(r#"
//!     version = 1
//!     title = "One worker"
//!     duration = "10s"
//!     lock = { kind = "etcd", nodes = ["n1"], ttl = "5s" }
//!     worker = [{ name = "A", program = [{ acquire = "lock" }, { release = "lock" }] }]
//! "#)?;
//! document.set("worker.A.margin", "2s")?;
//! assert_eq!(document.scenario()?.worker[0].margin.unwrap().to_string(), "2s");
//!
//! document.set("worker.A.marjin", "2s")?;
//! let problems = document.scenario().unwrap_err();
//! assert_eq!(problems.to_string(), "worker.A.marjin: unknown key; did you mean `margin`?");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod advice;
pub(crate) mod check;
mod edit;
pub mod model;
pub mod product;
mod read;
#[cfg(feature = "schema")]
mod schema;
mod syntax;
pub mod text;
mod upgrade;
mod values;

pub use self::advice::lint;
pub use self::advice::new_document;
pub use self::advice::offers::ValueChange;
pub use self::advice::protections::{Protection, ProtectionEffect};
pub use self::advice::remedies;
pub use self::advice::risks;
pub use self::check::limits;
pub use self::check::nearest::{hint, nearest};
pub use self::check::problem::{Problem, Problems};
pub use self::edit::changes::Change;
use self::model::{Assumption, Scenario};
#[cfg(feature = "schema")]
pub use self::schema::schema;
pub use self::syntax::decode::decode;
use self::syntax::location::{Finding, Location};
use self::syntax::source::Source;
pub use self::syntax::value::{Table, Value};
pub use self::text::fault_text;
pub use self::text::help;
pub use self::values::anchor;
pub use self::values::chance::Chance;
pub use self::values::clock_time::ClockTime;
pub use self::values::duration::{Dur, SignedDur};
pub use self::values::expected::Expected;
pub use self::values::varied::DurRange;

/// A scenario document: its values, and the text from which they were read. Equality compares the
/// values only.
#[derive(Clone, Debug)]
pub struct Document {
    /// The root, always a table.
    root: Value,
    source: Source,
    /// The text as it was written, if it has old names. `source` then has the current ones.
    old_text: Option<std::sync::Arc<str>>,
    /// Changes since the text was parsed.
    edits: Vec<Edit>,
    /// Set after an item was removed from a list, which can change the indices of others.
    items_removed: bool,
}

/// A value that differs from the text.
#[derive(Clone, Debug)]
struct Edit {
    /// Place of the value.
    location: Location,
    /// Place in the text that contains the new value, for example in a variant.
    origin: Option<Location>,
}

impl PartialEq for Document {
    fn eq(&self, other: &Self) -> bool {
        self.root == other.root
    }
}

impl Document {
    /// Parses TOML, or JSON if the first non-blank character is `{`. Checks only the syntax;
    /// [`Document::scenario`] checks everything else. Translates the names of earlier releases.
    pub fn parse(text: &str) -> Result<Self, Problems> {
        syntax::parse::parse(text)?.upgraded()
    }

    /// Parses the TOML of a built-in scenario. A program that uses only this function and
    /// [`Self::built_in_scenario`] contains neither the JSON reader nor the checks.
    pub fn parse_built_in(text: &str) -> Option<Self> {
        let root = Value::Table(text.parse().ok()?);
        let source = Source { text: text.into(), is_json: false };
        Some(Self { root, source, old_text: None, edits: Vec::new(), items_removed: false })
    }

    /// Reads the scenario without checks, for a built-in scenario whose faults were moved.
    pub fn built_in_scenario(&self) -> Option<Scenario> {
        read::inherit::resolve(read::read(&self.root, None).ok()?).ok()
    }

    /// Reads and checks the scenario, and resolves the settings that workers inherit. Returns all
    /// problems at once.
    pub fn scenario(&self) -> Result<Scenario, Problems> {
        self.read(None)
    }

    /// Reads the scenario like [`Document::scenario`], and marks the duration at `path` as varied:
    /// see [`kernel::observe`].
    pub fn scenario_varying(&self, path: &str) -> Result<Scenario, Problems> {
        self.read(Some(self.resolve(path).map_err(|problem| Problems(vec![problem]))?))
    }

    /// Checks only what the JSON Schema describes: the keys, and the types and syntax of their values.
    pub fn check_structure(&self) -> Result<(), Problems> {
        self.read_structure(None).map(drop)
    }

    fn read_structure(&self, varied: Option<Location>) -> Result<Scenario, Problems> {
        read::read(&self.root, varied)
            .map_err(|findings| self.problems(check::nearest::with_better_hints(&self.root, findings)))
    }

    fn read(&self, varied: Option<Location>) -> Result<Scenario, Problems> {
        let raw = self.read_structure(varied)?;
        let mut scenario = read::inherit::resolve(raw.clone()).map_err(|findings| {
            // Problems with names come first: they can be the cause of the others.
            let unclear = check::names(&raw);
            self.problems(if unclear.is_empty() { findings } else { unclear })
        })?;
        let mut findings = check::check(&raw, &scenario);
        self.waive_later_limits(&mut findings);
        if !findings.is_empty() {
            return Err(self.problems(findings));
        }
        scenario.assumed.retain(|assumption| self.has_assumed_value(assumption));
        Ok(scenario)
    }

    fn has_assumed_value(&self, Assumption { key, value, .. }: &Assumption) -> bool {
        let Some(text) = self.get(key) else { return value.is_empty() && self.resolve(key).is_ok() };
        text == *value || text.parse::<Dur>().is_ok_and(|duration| value.parse() == Ok(duration))
    }

    /// Returns the text from which the document was parsed.
    pub fn text(&self) -> &str {
        self.old_text.as_ref().unwrap_or(&self.source.text)
    }

    /// Creates a problem at a path, with its line in the text.
    pub fn problem_at(&self, path: &str, message: impl Into<String>, hint: Option<String>) -> Problem {
        let line = self.resolve(path).ok().and_then(|location| self.line(&location));
        Problem { path: path.to_owned(), line, message: message.into(), hint }
    }

    /// Returns whether the document has changed since it was parsed.
    pub fn is_edited(&self) -> bool {
        self.items_removed || !self.edits.is_empty()
    }

    /// Returns the keys at the top level.
    pub fn top_level_keys(&self) -> impl Iterator<Item = &str> {
        self.table().keys()
    }

    fn table(&self) -> &Table {
        static EMPTY: Table = Table::new();
        self.root.as_table().unwrap_or(&EMPTY)
    }

    /// Returns the line of a place; `None` if the value does not come from the text.
    fn line(&self, location: &Location) -> Option<u32> {
        let edit = self.edits.iter().rev().find(|edit| location.is_within(&edit.location));
        match edit {
            Some(Edit { location: edited, origin }) => {
                let origin = origin.as_ref()?;
                let rest = location.0.get(edited.0.len()..).unwrap_or_default();
                Some(self.source.line(&Location([&origin.0, rest].concat())))
            }
            None if self.items_removed && location.is_numbered() => None,
            None if self.is_in_new_section(location) => None,
            None => Some(self.source.line(location)),
        }
    }

    /// Returns whether a place is in a section that does not exist in the text and was created by
    /// an edit.
    fn is_in_new_section(&self, location: &Location) -> bool {
        let path = location.to_string();
        let section = path.split('.').next().unwrap_or_default();
        self.edits.iter().any(|edit| edit.location.is_within(location))
            && !Self::parse(&self.source.text).is_ok_and(|original| original.root.get(section).is_some())
    }

    fn problem(&self, finding: Finding) -> Problem {
        let Finding { location, message, hint } = finding;
        let (path, line) = (location.to_string(), self.line(&location));
        // A missing top-level key in a document without text has neither path nor line.
        let path = if path.is_empty() && line.is_none() { "the document".to_owned() } else { path };
        Problem { path, line, message, hint }
    }

    fn problems(&self, findings: Vec<Finding>) -> Problems {
        let mut problems: Vec<Problem> = findings.into_iter().map(|finding| self.problem(finding)).collect();
        if problems.is_empty() {
            problems.push(Problem::of_line(1, "the document cannot be read"));
        }
        kernel::order::by_key(&mut problems, |problem| problem.line);
        Problems(problems)
    }
}
