//! Problems as JSON.

use document::{Problem, Problems};
use serde_json::{Value, json};

/// Problems, each with its variant.
#[derive(Debug, Default)]
pub(crate) struct VariantProblems(pub(crate) Vec<(Option<String>, Problem)>);

impl From<Problems> for VariantProblems {
    fn from(problems: Problems) -> Self {
        Self(problems.0.into_iter().map(|problem| (None, problem)).collect())
    }
}

impl From<Problem> for VariantProblems {
    fn from(problem: Problem) -> Self {
        Self(vec![(None, problem)])
    }
}

/// A JSON array with an object for each problem, which is the error of an exported function.
impl From<VariantProblems> for String {
    fn from(problems: VariantProblems) -> Self {
        let object = |(variant, problem): &(Option<String>, Problem)| {
            let Problem { path, line, message, hint } = problem;
            let path = Some(path).filter(|path| !path.is_empty());
            json!({ "variant": variant, "path": path, "line": line, "message": message, "hint": hint })
        };
        problems.0.iter().map(object).collect::<Value>().to_string()
    }
}

/// Returns a problem without a line and a hint.
pub(crate) fn problem(path: &str, message: impl Into<String>) -> Problem {
    Problem { path: path.to_owned(), line: None, message: message.into(), hint: None }
}
