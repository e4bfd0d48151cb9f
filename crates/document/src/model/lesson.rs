//! Lessons: texts and questions for certain instants of the simulation.

use derive::Read;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use kernel::Map;

use super::{At, Expect, Focus};

/// A step of the lesson: an instant at which the page stops and shows a text.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct LessonStep {
    /// Instant at which the page stops: an instant such as "4s", or an instant after an event of a
    /// named process or of "anyone". Everything that happens within the same millisecond has
    /// already happened.
    pub at: At,
    /// Text to show, at most 4,000 characters.
    pub text: String,
    /// Variant to show. Default: the original scenario.
    #[serde(default)]
    pub variant: Option<String>,
    /// Name of the fault that the text is about.
    #[serde(default)]
    pub fault: Option<String>,
    /// Part of the run that the text is about. Default: that of the scenario, widened to `at`.
    #[serde(default)]
    pub focus: Option<Focus>,
    /// Opens "Now", the picture of the system at this instant. Default: false.
    #[serde(default)]
    pub now: bool,
    /// Question to ask. The page hides all later events until the user answers.
    #[serde(default)]
    pub ask: Option<Ask>,
    /// Task to do on the page. A step has either a question or a task.
    #[serde(default)]
    pub task: Option<Task>,
}

/// A question about what happens next.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Ask {
    /// Text of the question, at most 4,000 characters.
    pub question: String,
    /// Possible answers, two to six.
    pub options: Vec<String>,
    /// The correct answer, exactly as in `options`.
    pub answer: String,
    /// Explanation of the correct answer in one or two sentences.
    pub explanation: String,
    /// Expected results that make the answer correct, at least one. `fencepost check` verifies
    /// them.
    pub expect: Vec<Expect>,
}

/// A task: results to reach by changing the scenario.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Task {
    /// Instruction to the reader, at most 4,000 characters.
    pub goal: String,
    /// Results that complete the task, at least one. Not all of them hold without a change.
    pub expect: Vec<Expect>,
    /// Changes that complete the task: new values by path. `fencepost check` verifies them, and the page
    /// makes them on request.
    #[cfg_attr(feature = "schema", schemars(with = "std::collections::BTreeMap<String, serde_json::Value>"))]
    pub solution: Map<String, format::syntax::value::Value>,
    /// Explanation to show when the task is complete, in one or two sentences.
    pub explanation: String,
}
