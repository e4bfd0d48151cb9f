//! The control of a figure: the value of the document that it changes, and the values that it can have.

use document::model::{At, Fault, Scenario, StoreKind};
use document::text::{capitalised, drift, offset};
use document::{Document, Dur, SignedDur};

/// Maximum number of values of a choice.
const CHOICES_MAX: usize = 12;
/// The path whose values are the names of variants, and the name of the scenario without one.
const VARIANT: &str = "variant";
const ORIGINAL: &str = "original";

/// A position of a control.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Value {
    /// The value in the syntax of documents: `15s`, `fenced-row`.
    pub written: String,
    /// The value for readers: "15 s", "on".
    pub text: String,
}

/// Unit of a range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unit {
    /// Milliseconds of a duration.
    Duration,
    /// Milliseconds of a clock's jump.
    Jump,
    /// Parts per million of a clock's drift.
    Drift,
}

/// The values from `from` to `to`, both included.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Range {
    pub(crate) unit: Unit,
    pub(crate) from: i64,
    pub(crate) to: i64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Values {
    Range(Range),
    Choice(Vec<Value>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Control {
    /// Empty for a figure without a control, whose choice has one value.
    pub(crate) path: String,
    pub(crate) values: Values,
    /// Name for readers, unless the author gives one.
    pub(crate) label: String,
}

impl Unit {
    fn parse(self, text: &str) -> Result<i64, String> {
        let text = text.trim();
        match self {
            Self::Duration => whole_millis(text, text.parse::<Dur>()?.as_micros() as i64),
            Self::Jump => whole_millis(text, text.parse::<SignedDur>()?.0),
            Self::Drift => match text.strip_suffix('%') {
                Some(percent) => percent.trim().parse::<i32>().map(|percent| i64::from(percent) * 10_000),
                None => text.parse::<i32>().map(i64::from),
            }
            .map_err(|_| format!("{text:?} is not a drift such as \"-90%\" or 200 (parts per million)")),
        }
    }

    pub(crate) fn value(self, number: i64) -> Value {
        let (written, text) = match self {
            Self::Duration => (Dur::from_micros(number as u64 * 1_000).to_string(), offset(number * 1_000)),
            Self::Jump => {
                let sign = if number > 0 { "+" } else { "" };
                (SignedDur(number * 1_000).to_string(), format!("{sign}{}", offset(number * 1_000)))
            }
            Self::Drift if number == 0 => ("0".to_owned(), "none".to_owned()),
            Self::Drift => (number.to_string(), drift(number as i32)),
        };
        Value { written, text }
    }
}

fn whole_millis(text: &str, micros: i64) -> Result<i64, String> {
    if micros % 1_000 == 0 {
        Ok(micros / 1_000)
    } else {
        Err(format!("a slider has whole milliseconds, and {text} is none"))
    }
}

/// Returns a value of a choice as words: "fenced row", but "-3s".
fn in_words(value: &str) -> String {
    if value.starts_with(char::is_alphabetic) { value.replace('-', " ") } else { value.to_owned() }
}

impl Range {
    /// Returns both ends and the round numbers between them: at least `count`, if the range has that many.
    pub(crate) fn round_numbers(self, count: usize) -> Vec<i64> {
        let powers = std::iter::successors(Some(10_i64), |power| power.checked_mul(10));
        let steps = [1, 2, 5]
            .into_iter()
            .chain(powers.flat_map(|power| [power, power * 2, power / 2 * 5, power * 4, power * 5]));
        let step =
            steps.take_while(|step| (self.to - self.from) / step >= count as i64 - 1).last().unwrap_or(1);
        let between =
            (self.from.div_euclid(step) + 1..).map(|nth| nth * step).take_while(|number| *number < self.to);
        std::iter::once(self.from).chain(between).chain([self.to]).collect()
    }
}

/// Returns a control for a fault: its size around the present one, or else its start. `none` if it has neither.
pub fn control_for(scenario: &Scenario, fault: &str) -> String {
    let Some(found) = scenario.fault.iter().find(|other| other.id() == fault) else {
        return "none".to_owned();
    };
    let time = |unit: Unit, micros: i64| unit.value(micros / 1_000).written;
    let (key, from, to) = match (found, found.span(), found.at()) {
        (Fault::ClockJump(jump), ..) if jump.by.0 != 0 => {
            ("by", time(Unit::Jump, jump.by.0.min(0) * 2), time(Unit::Jump, jump.by.0.max(0) * 2))
        }
        (Fault::ClockDrift(drift), ..) => ("ppm", "-90%".to_owned(), drift.ppm.max(1_000_000).to_string()),
        (_, Some(length), _) => {
            let micros = length.as_micros() as i64;
            (
                "for",
                time(Unit::Duration, (micros / 15).max(1_000)),
                time(Unit::Duration, (micros / 5 * 6).max(2_000)),
            )
        }
        (_, _, At::Instant(_)) => ("at", "0s".to_owned(), scenario.duration.to_string()),
        (_, _, At::After(_)) => return "none".to_owned(),
    };
    format!("fault.{fault}.{key}={from}..{to}")
}

impl Control {
    /// Reads `PATH=FROM..TO`, `PATH=ONE,OTHER`, `fence` or `none`.
    pub(crate) fn parse(text: &str, document: &Document, scenario: &Scenario) -> Result<Self, String> {
        let named = |written: &str, text: &str| Value { written: written.to_owned(), text: text.to_owned() };
        let (path, values) = match text.trim().split_once('=') {
            Some((path, values)) => (path.trim().to_owned(), values),
            None if text.trim() == "none" => {
                let values = Values::Choice(vec![named("", "")]);
                return Ok(Self { path: String::new(), values, label: String::new() });
            }
            None if text.trim() == "fence" => {
                let switch = document.fence_switch().ok_or("no store has a fence that can be switched")?;
                let values =
                    vec![named(StoreKind::Unfenced.name(), "off"), named(StoreKind::FencedRow.name(), "on")];
                return Ok(Self {
                    path: switch.path,
                    values: Values::Choice(values),
                    label: "Fence".to_owned(),
                });
            }
            None => {
                return Err(format!(
                    "expected PATH=FROM..TO, PATH=ONE,OTHER, `fence` or `none`, found {text:?}"
                ));
            }
        };
        let (owner, key) = path.rsplit_once('.').unwrap_or(("", &path));
        let fault = scenario.fault.iter().find(|fault| owner.strip_prefix("fault.") == Some(fault.id()));
        let values = match values.split_once("..") {
            Some((from, to)) => {
                let unit = match (fault, key) {
                    (Some(Fault::ClockJump(_)), "by") => Unit::Jump,
                    (Some(Fault::ClockDrift(_)), "ppm") => Unit::Drift,
                    _ => document
                        .check_varied(&path)
                        .map(|()| Unit::Duration)
                        .map_err(|why| why.to_string())?,
                };
                let range = Range { unit, from: unit.parse(from)?, to: unit.parse(to)? };
                if range.from >= range.to {
                    return Err(format!("the range {values} must end after its start"));
                }
                Values::Range(range)
            }
            None => {
                let value = |value: &str| named(value.trim(), &in_words(value.trim()));
                let choices: Vec<Value> = values.split([',', '|']).map(value).collect();
                if !(2..=CHOICES_MAX).contains(&choices.len()) {
                    return Err(format!("expected a range, or 2 to {CHOICES_MAX} values, found {values:?}"));
                }
                Values::Choice(choices)
            }
        };
        let label = match (fault.map(|fault| fault.kind().text().title), key) {
            (Some(fault), "for" | "by" | "ppm" | "extra") => fault.to_owned(),
            (Some(fault), "at") => format!("{fault} at"),
            (None, "ttl") => "Lease".to_owned(),
            (_, key) => capitalised(&key.replace('_', " ")),
        };
        Ok(Self { path, values, label })
    }

    /// Returns the values of a choice, or at least `count` round values of a range.
    pub(crate) fn values(&self, count: usize) -> Vec<Value> {
        match &self.values {
            Values::Range(range) => {
                range.round_numbers(count).into_iter().map(|number| range.unit.value(number)).collect()
            }
            Values::Choice(values) => values.clone(),
        }
    }

    /// Returns the value at which the control starts: the author's, or the nearest one to that of the document.
    pub(crate) fn start(&self, document: &Document, wanted: Option<&str>) -> Result<Value, String> {
        let own = document.get(&self.path);
        match (&self.values, wanted) {
            (Values::Range(Range { unit, from, to }), Some(wanted)) => {
                let number = Some(unit.parse(wanted)?).filter(|number| (from..=to).contains(&number));
                number
                    .map(|number| unit.value(number))
                    .ok_or_else(|| format!("{wanted} is outside the control's range"))
            }
            (Values::Range(Range { unit, from, to }), None) => {
                let own = own.and_then(|own| unit.parse(&own).ok());
                Ok(unit.value(own.map_or(*from, |own| own.clamp(*from, *to))))
            }
            (Values::Choice(values), wanted) => {
                let find =
                    |name: &str| values.iter().find(|value| value.written == name || value.text == name);
                match wanted {
                    Some(wanted) => {
                        find(wanted).cloned().ok_or_else(|| format!("{wanted} is no value of the control"))
                    }
                    None => Ok(own.as_deref().and_then(find).unwrap_or(&values[0]).clone()),
                }
            }
        }
    }

    /// Returns the number of a value of a range.
    pub(crate) fn number(&self, value: &Value) -> Option<i64> {
        let Values::Range(range) = self.values else { return None };
        range.unit.parse(&value.written).ok()
    }

    /// Returns the document with this value.
    pub(crate) fn apply(&self, original: &Document, value: &Value) -> Result<Document, String> {
        let (mut document, value) = (original.clone(), value.written.as_str());
        match (self.path.as_str(), &self.values) {
            ("", _) => Ok(()),
            (VARIANT, _) if value == ORIGINAL => Ok(()),
            (VARIANT, _) => return original.with_variant(value).map_err(|problems| problems.to_string()),
            (path, Values::Range(_)) => document.set(path, value),
            (path, Values::Choice(_)) => document.switch(path, value),
        }
        .map_err(|problem| problem.to_string())?;
        Ok(document)
    }
}
