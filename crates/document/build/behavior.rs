//! Reads the table `behavior`, in which each product answers the same questions.

use toml::{Table, Value};

/// Keys of the table. `product::Question` has a variant for each.
const QUESTIONS: [&str; 5] =
    ["renews", "reports_loss", "checks_owner", "releases_on_sigterm", "passes_token"];
/// Key of the table whose answers are the variants of `product::SecondAcquire`.
const SECOND_ACQUIRE: &str = "second_acquire";

#[derive(Clone, Copy, PartialEq, Eq)]
enum Answer {
    Yes,
    No,
    /// The library passes no token, but its user's code can get one.
    OwnCode,
    Unknown,
}

/// The answers of one product. Their sources stay in its file.
pub(crate) struct Behavior(Vec<(&'static str, Answer)>);

impl Behavior {
    /// Fails unless each question has an answer with a source, or is "unknown".
    pub(crate) fn read(file: &Table) -> Result<Self, String> {
        let table =
            file.get("behavior").and_then(Value::as_table).ok_or("the table `behavior` is missing")?;
        if let Some(key) =
            table.keys().find(|key| *key != SECOND_ACQUIRE && !QUESTIONS.contains(&key.as_str()))
        {
            return Err(format!("unknown key `behavior.{key}`"));
        }
        let read = |question| {
            let answer = table.get(question).and_then(|value| answer(question, value));
            answer.map(|answer| (question, answer)).ok_or_else(|| {
                format!(r#"`behavior` needs {question}.yes = "SOURCE", {question}.no = "SOURCE" or {question} = "unknown""#)
            })
        };
        QUESTIONS.into_iter().map(read).collect::<Result<_, _>>().map(Self)
    }

    fn is(&self, question: &'static str, answer: Answer) -> bool {
        self.0.contains(&(question, answer))
    }

    /// Returns the questions that the product itself answers with yes or no.
    pub(crate) fn known(&self) -> Value {
        let known = self.0.iter().filter(|(_, answer)| matches!(answer, Answer::Yes | Answer::No));
        Value::Array(known.map(|(question, _)| question.replace('_', "-").into()).collect())
    }

    pub(crate) fn has_token(&self) -> bool {
        self.is("passes_token", Answer::Yes) || self.is("passes_token", Answer::OwnCode)
    }

    /// Returns the keys of a worker that turn off what a preset is not known to do.
    pub(crate) fn worker_keys(&self) -> Table {
        let mut keys = Table::new();
        if !self.is("renews", Answer::Yes) {
            keys.insert(
                "renew".to_owned(),
                Table::from_iter([("automatic".to_owned(), false.into())]).into(),
            );
        }
        if !self.is("releases_on_sigterm", Answer::Yes) {
            keys.insert("release_on_terminate".to_owned(), false.into());
        }
        keys
    }
}

/// Returns what a second acquire does on each of the `services`; nothing if it is "unknown".
pub(crate) fn second_acquire(file: &Table, services: &[&str]) -> Result<Value, String> {
    let general = file.get("behavior").and_then(|table| table.get(SECOND_ACQUIRE));
    if general.and_then(Value::as_str) == Some("unknown") {
        return Ok(Value::Array(Vec::new()));
    }
    let on = |service: &&str| {
        let special = || file.get("on")?.get(service)?.get("behavior")?.get(SECOND_ACQUIRE);
        Some(with_source(special().or(general)?)?.into())
    };
    services.iter().map(on).collect::<Option<_>>().map(Value::Array).ok_or_else(|| {
        format!(r#"`behavior` needs {SECOND_ACQUIRE}.counts = "SOURCE", the same with returns, waits or fails, or {SECOND_ACQUIRE} = "unknown""#)
    })
}

/// Returns the word of an answer, if it is the only one and has a source.
fn with_source(value: &Value) -> Option<&str> {
    let table = value.as_table()?;
    let (word, source) = table.iter().next()?;
    (table.len() == 1 && !source.as_str()?.trim().is_empty()).then_some(word)
}

fn answer(question: &str, value: &Value) -> Option<Answer> {
    if value.as_str() == Some("unknown") {
        return Some(Answer::Unknown);
    }
    match (with_source(value)?, question) {
        ("yes", _) => Some(Answer::Yes),
        ("no", _) => Some(Answer::No),
        ("own_code", "passes_token") => Some(Answer::OwnCode),
        _ => None,
    }
}
