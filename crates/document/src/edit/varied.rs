//! Checks the path of a duration that varies.

use crate::document::Document;
use crate::edit::put;
use crate::model::Scenario;
use format::base::{FaultKey, Location, Owner, Path, Problem, Problems, Segment, hint, nearest};
use format::read::reads_duration;
use format::syntax::value::Value;

impl Document {
    /// Checks that `path` is that of a duration, which can vary, and that the duration has an
    /// effect. The value need not exist yet.
    pub fn check_varied(&self, path: &str) -> Result<(), Problem> {
        let location = self.resolve(path)?;
        if !self.is_duration(&location) {
            return Err(self.not_a_duration(path, &location));
        }
        if let Some(id) = Path::parse(&location.to_string()).name_of(Owner::Fault) {
            let enabled = Path::fault(id, FaultKey::ENABLED);
            if self.at(&enabled) == Some(&Value::Boolean(false)) {
                let hint = format!("set `{enabled}` to true");
                return Err(self.problem_at(path, "the fault is disabled", Some(hint)));
            }
        }
        Ok(())
    }

    /// Checks the paths in the `for_every` of all expectations. [`Document::scenario`] does not check
    /// them: a scenario can run without the fault that they name.
    pub fn check_ranges(&self, scenario: &Scenario) -> Result<(), Problems> {
        let mut problems = Vec::new();
        for (index, expect) in scenario.expect.iter().enumerate() {
            for (path, _) in expect.for_every.iter().flatten() {
                let Err(problem) = self.check_varied(path) else { continue };
                let place = Location::root().key("expect").item(index, None).key("for_every");
                let message = format!("`{path}`: {}", problem.message);
                problems.push(Problem {
                    path: place.to_string(),
                    line: self.line(&place),
                    message,
                    ..problem
                });
            }
        }
        if problems.is_empty() { Ok(()) } else { Err(Problems(problems)) }
    }

    /// Returns whether the model has a duration at this place.
    fn is_duration(&self, location: &Location) -> bool {
        let mut root = self.root.clone();
        put(&mut root, &location.0, Value::String("1s".to_owned())).is_ok()
            && reads_duration::<Scenario>(&root, location.clone())
    }

    fn not_a_duration(&self, path: &str, location: &Location) -> Problem {
        if location.0.len() == 1 && self.keys(path).is_empty() {
            let faults = self.at("fault").and_then(Value::as_array).unwrap_or_default();
            let ids = || faults.iter().filter_map(|fault| fault.get("id")?.as_str());
            let meant = nearest(path, ids()).or_else(|| ids().next());
            let hint = meant.map(|id| format!("write a path such as `fault.{id}.at`"));
            let message = if self.at(path).is_some() { "not a duration" } else { "unknown duration" };
            return self.problem_at(path, message, hint);
        }
        // For a table, suggests its own durations, otherwise those beside the value.
        let is_table = matches!(self.at(path), Some(Value::Table(_)));
        let mut table = location.clone();
        let last = if is_table { None } else { table.0.pop() };
        let keys = self.keys(&table.to_string());
        let message = match &last {
            Some(Segment::Key(key)) if !keys.contains(&key.as_str()) => "unknown key",
            _ => "only durations of 0 or more can vary",
        };
        let durations = keys.into_iter().map(|key| table.key(key)).filter(|place| self.is_duration(place));
        let durations: Vec<String> = durations.map(|place| place.to_string()).collect();
        self.problem_at(path, message, hint(path, durations.iter().map(String::as_str)))
    }
}
