//! Schemas of values that documents write as strings.
//!
//! The patterns use neither flags nor Unicode properties, which many validators lack.

use std::borrow::Cow;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde_json::{Value, json};

use crate::base::limits::{NAME_CHARS_MAX, PPM_MAX, PPM_MIN};
use crate::values::chance::Chance;
use crate::values::clock_time::ClockTime;
use crate::values::duration::{Dur, SignedDur, UNITS};
use crate::values::expected::Expected;
use crate::values::range::DurRange;

macro_rules! text {
    ($type:ty, $name:literal, $pattern:expr, $description:literal, $examples:expr $(, integers: $integers:expr)?) => {
        impl JsonSchema for $type {
            fn schema_name() -> Cow<'static, str> {
                $name.into()
            }
            fn json_schema(_: &mut SchemaGenerator) -> Schema {
                let schema = json_schema!({ "type": "string", "pattern": $pattern, "examples": $examples });
                $(let schema = json_schema!({ "anyOf": [schema, { "enum": $integers }] });)?
                let mut schema = schema;
                schema.insert("description".to_owned(), $description.into());
                schema
            }
        }
    };
}

const NUMBER: &str = r"(\d+([_\s]\d{3})*(\.\d+)?|\.\d+)";

/// A text with a time of day, the basic format of ISO 8601, or Unix time.
const CLOCK: &str = r".*\d:\d\d.*|\[?\d{8}[Tt]\d{6}.*|\[?\d{10}(\d{3}){0,3}(\.\d+)?\]?";

/// Returns a pattern for a whole string, which can have spaces at its ends.
fn whole(pattern: &str) -> String {
    // Validators differ in whether `\s` includes non-breaking spaces.
    let spaces = r"\s\u00a0\u2009\u202f";
    let parts = format!(r"^\s*({pattern})\s*$");
    parts.replace(r"\s]", &format!("{spaces}]")).replace(r"\s*", &format!("[{spaces}]*"))
}

/// Returns a pattern for one of the words, in upper or lower case.
fn one_of(words: &str) -> String {
    let letter = |c: char| match c {
        ' ' => "|".to_owned(),
        'a'..='z' => format!("[{c}{}]", c.to_ascii_uppercase()),
        _ => c.to_string(),
    };
    format!("({})", words.chars().map(letter).collect::<String>())
}

/// Returns the pattern of an unsigned duration.
fn length() -> String {
    let units = UNITS.map(|(names, _)| format!(r"(\s*{NUMBER}\s*{})?", one_of(names))).concat();
    format!(r"(0|(?=\.?\d){units}|[Pp](?=[Tt]?\.?\d)([\d.]+[WwDd])*([Tt]([\d.]+[HhMmSs])*)?)")
}

/// Returns the pattern of a name with these signs. Beyond ASCII, it rejects only the blocks of punctuation
/// and symbols.
pub fn name(signs: &str) -> String {
    let others = r"[^\u0000-\u00a9\u2000-\u200b\u200e-\u203e\u2190-\u2bff\u3000]";
    format!("^([A-Za-z0-9{signs}]|{others}){{1,{NAME_CHARS_MAX}}}$")
}

/// Returns the schema of a drift.
pub fn drift() -> Value {
    let pattern = whole(&format!(r"[+−-]?\s*{NUMBER}\s*{}?\s*{}?", one_of("% ppm"), one_of("fast slow")));
    json!({
        "type": ["integer", "string"],
        "anyOf": [
            { "type": "integer", "minimum": PPM_MIN, "maximum": PPM_MAX },
            { "type": "string", "pattern": pattern, "examples": ["10 %", "-0.5%", "200 ppm"] },
        ],
    })
}

text!(ClockTime, "ClockTime", whole(CLOCK), "A date and time.", ["2026-03-02T14:03:22Z"]);
text!(
    Dur,
    "Duration",
    whole(&format!("{}|{CLOCK}", length())),
    "A duration, or an instant counted from the start of the simulation, exact to the microsecond. Units: d, h, m, s, ms and us or their names, with longer units first. ISO 8601 is accepted, too. If the document has `starts`, an instant can be a clock time.",
    ["10s", "1.5s", "250ms", "50us", "1m30s", "1h", "1d", "10 sec", "PT10S", "0s"],
    integers: [0]
);
text!(
    DurRange,
    "DurationRange",
    whole(&format!(r"{0}\s*\.\.\s*{0}", length())),
    "The lowest and the highest duration of a range.",
    ["0s..60s", "500ms..2s"]
);
text!(
    Expected<Dur>,
    "ExpectedDuration",
    {
        let one = format!("({}|{CLOCK})", length());
        whole(&format!(r"(about |at least |at most |{one}\s*\.\.)?\s*{one}"))
    },
    "A duration or an instant, or a range of them. \"about\" accepts differences of a tenth.",
    ["15s", "about 15s", "at least 15s", "at most 15s", "10s..20s"],
    integers: [0]
);
text!(
    SignedDur,
    "SignedDuration",
    whole(&format!(r"[+−-]?\s*{}", length())),
    "A signed duration.",
    ["3s", "+250ms", "-3s"],
    integers: [0]
);
text!(
    Chance,
    "Chance",
    whole(r"\d+\s*/\s*\d+|\d+(\.\d{1,6})?\s*%?"),
    "A probability between 0 and 1: a fraction, a percentage or 0.",
    ["1/100", "10%", "0.5%", "0"],
    integers: [0, 1]
);

impl JsonSchema for Expected<u64> {
    fn schema_name() -> Cow<'static, str> {
        "ExpectedNumber".into()
    }
    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({
            "anyOf": [
                { "type": "integer", "minimum": 0 },
                {
                    "type": "string",
                    "pattern": whole(r"(about |at least |at most |\d+\s*\.\.)?\s*\d+"),
                    "examples": ["about 5000", "at least 1", "at most 3", "1..3"],
                },
            ],
            "description": "A number, or a range of numbers. \"about\" accepts differences of a tenth.",
        })
    }
}
