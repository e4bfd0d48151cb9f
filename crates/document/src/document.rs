//! A document: its tree of values, its text, and the lines of its problems.

use crate::check;
use crate::model::{Assumption, Scenario};
use crate::product::{defaults, inherit};
use format::base::{Finding, Location, Problem, Problems, Segment};
use format::syntax::source::Source;
use format::syntax::value::{Table, Value};
use format::syntax::{parse, patch, write};
use format::values::duration::Dur;

/// A scenario document: its values, and the text from which they were read. Equality compares the
/// values only.
#[derive(Clone, Debug)]
pub struct Document {
    /// The root, always a table.
    pub(crate) root: Value,
    pub(crate) source: Source,
    /// The text as it was written, if it has old names. `source` then has the current ones.
    pub(crate) old_text: Option<std::sync::Arc<str>>,
    /// True if the limits on texts and counters do not apply, as in the first release.
    pub(crate) has_old_limits: bool,
    /// Changes since the text was parsed.
    pub(crate) edits: Vec<Edit>,
    /// Set after an item was removed from a list, which can change the indices of others.
    pub(crate) items_removed: bool,
}

/// A value that differs from the text.
#[derive(Clone, Debug)]
pub(crate) struct Edit {
    /// Place of the value.
    pub(crate) location: Location,
    /// Place in the text that contains the new value, for example in a variant.
    pub(crate) origin: Option<Location>,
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
        let (root, source) = parse::parse(text)?;
        Self::unedited(root, source).upgraded()
    }

    fn unedited(root: Table, source: Source) -> Self {
        Self {
            root: Value::Table(root),
            source,
            old_text: None,
            has_old_limits: false,
            edits: Vec::new(),
            items_removed: false,
        }
    }

    /// Parses the TOML of a built-in scenario. A program that uses only this function does not contain the JSON reader.
    pub fn parse_built_in(text: &str) -> Option<Self> {
        Some(Self::unedited(text.parse().ok()?, Source { text: text.into(), is_json: false }))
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
        defaults::read_scenario(&self.root, varied)
            .map_err(|findings| self.problems(check::hints::with_better_hints(&self.root, findings)))
    }

    fn read(&self, varied: Option<Location>) -> Result<Scenario, Problems> {
        let raw = self.read_structure(varied)?;
        let mut scenario = inherit::resolve(raw.clone()).map_err(|findings| {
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

    /// Returns the document as TOML. Unchanged parts keep their original text and comments. If the layout does
    /// not allow that, the comments come first.
    pub fn to_toml(&self) -> String {
        if self.source.is_json {
            return write::whole(&self.marked_table(), "");
        }
        if !self.is_edited() {
            return self.text().to_owned();
        }
        let table = self.marked_table();
        patch::patched(&self.source.text, &table)
            .filter(|text| Self::parse(text).is_ok_and(|again| again == *self))
            .unwrap_or_else(|| write::whole(&table, self.text()))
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

    pub(crate) fn table(&self) -> &Table {
        static EMPTY: Table = Table::new();
        self.root.as_table().unwrap_or(&EMPTY)
    }

    /// Returns the line of a place; `None` if the value does not come from the text.
    pub(crate) fn line(&self, location: &Location) -> Option<u32> {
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
        let Some(Segment::Key(section)) = location.0.first() else { return !self.edits.is_empty() };
        self.edits.iter().any(|edit| edit.location.is_within(location))
            && !Self::parse(&self.source.text).is_ok_and(|original| original.root.get(section).is_some())
    }

    pub(crate) fn problem(&self, finding: Finding) -> Problem {
        let Finding { location, message, hint, .. } = finding;
        let (path, line) = (location.to_string(), self.line(&location));
        // A missing top-level key in a document without text has neither path nor line.
        let path = if path.is_empty() && line.is_none() { "the document".to_owned() } else { path };
        Problem { path, line, message, hint }
    }

    pub(crate) fn problems(&self, findings: Vec<Finding>) -> Problems {
        let mut problems: Vec<Problem> = findings.into_iter().map(|finding| self.problem(finding)).collect();
        if problems.is_empty() {
            problems.push(Problem::of_line(1, "the document cannot be read"));
        }
        kernel::order::by_key(&mut problems, |problem| problem.line);
        Problems(problems)
    }
}
