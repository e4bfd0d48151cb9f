//! The part of a run that a picture shows.

use derive::Read;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use format::values::duration::Dur;

/// The part of the run that the timeline shows. It does not change the run.
#[derive(Clone, Debug, Default, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Focus {
    /// First instant in view. Default: shortly before the first step of the explanation.
    #[serde(default)]
    pub from: Option<Dur>,
    /// Last instant in view. Default: shortly after the last step of the explanation.
    #[serde(default)]
    pub to: Option<Dur>,
    /// Processes that have a lane even if they take no part. A step of a lesson highlights the first one.
    #[serde(default)]
    pub on: Vec<String>,
    /// Processes whose faults, last grant and its loss are steps of the explanation, even if the verdict does not
    /// depend on them. Not in a step of a lesson.
    #[serde(default)]
    pub follow: Vec<String>,
}
