//! The control of a figure: the value of the document that it changes, and the values that it can have.

use document::model::{Fault, FenceSwitch, Scenario};
use document::text::{capitalised, join_words, possessive};
use document::{Document, LockKey, Owner, Path, StoreKey};

use crate::range::{Range, Unit};

/// Maximum number of values of a choice.
const CHOICES_MAX: usize = 12;
/// Least number of values among which the valid part of a range is sought.
const TRIED: usize = 200;
/// The path whose values are the names of variants, and the name of the scenario without one.
const VARIANT: &str = "variant";
const ORIGINAL: &str = "original";

/// A position of a control.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Value {
    /// The value in the syntax of documents: `15s`, `fenced-row`.
    pub written: String,
    /// The value for readers: "15 s", "on".
    pub text: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Values {
    Range(Range),
    Choice(Vec<Value>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Control {
    /// Empty for a figure without a control, whose choice has one value.
    pub(crate) path: Path,
    pub(crate) values: Values,
    /// Name for readers, unless the author gives one.
    pub(crate) label: String,
    /// The scenario's own value, in the unit of the range.
    pub(crate) own: Option<i64>,
    /// True for a choice between off and on.
    pub(crate) is_switch: bool,
    /// Warning about an end of the author's range at which the scenario is invalid.
    pub(crate) left_out: Option<String>,
}

/// Returns a value of a choice as words: "fenced row", but "-3s".
fn in_words(value: &str) -> String {
    if value.starts_with(char::is_alphabetic) { value.replace('-', " ") } else { value.to_owned() }
}

fn named(written: &str, text: &str) -> Value {
    Value { written: written.to_owned(), text: text.to_owned() }
}

fn fault_at<'a>(scenario: &'a Scenario, owner: &Path) -> Option<&'a Fault> {
    scenario.fault.iter().find(|fault| *owner == Path::table(Owner::Fault, fault.id()))
}

fn label(scenario: &Scenario, path: &Path) -> String {
    let (ref owner, key) = path.table_and_key();
    let fault = fault_at(scenario, owner).map(|fault| fault.kind().text().title);
    match (fault, owner.name_of(Owner::Host), key) {
        (Some(fault), _, "for" | "by" | "ppm" | "extra") => fault.to_owned(),
        (Some(fault), _, "at") => format!("{fault} at"),
        (_, Some(host), "wall_offset") => format!("{} clock offset", possessive(host)),
        (_, Some(host), "drift_ppm") => format!("{} clock drift", possessive(host)),
        (None, _, "ttl") => "Lease".to_owned(),
        _ => capitalised(&key.replace('_', " ")),
    }
}

/// Returns the unit of the value at a path, and the scenario's value in that unit.
fn unit_at(path: &Path, document: &Document, scenario: &Scenario) -> Result<(Unit, Option<i64>), String> {
    let (ref owner, key) = path.table_and_key();
    let host_name = owner.name_of(Owner::Host);
    let host = scenario.host.iter().find(|host| Some(host.name.as_str()) == host_name);
    let fault = fault_at(scenario, owner);
    match (fault, host_name, key) {
        (Some(Fault::ClockJump(jump)), _, "by") => return Ok((Unit::Jump, Some(jump.by.0 / 1_000))),
        (Some(Fault::ClockDrift(drift)), _, "ppm") => return Ok((Unit::Drift, Some(drift.ppm.into()))),
        (_, Some(_), "wall_offset") => {
            return Ok((Unit::Jump, Some(host.map_or(0, |host| host.wall_offset.0 / 1_000))));
        }
        (_, Some(_), "drift_ppm") => {
            return Ok((Unit::Drift, Some(host.map_or(0, |host| host.drift_ppm.into()))));
        }
        _ => {}
    }
    if let Err(problem) = document.check_varied(path) {
        let is_disabled = fault.is_some_and(|fault| !fault.enabled());
        let is_plain_value = document.keys(owner).contains(&key) && document.keys(path).is_empty();
        if is_disabled || !is_plain_value {
            return Err(problem.to_string());
        }
        return Err(format!(
            "{path}: a range needs a duration, or a clock's jump, offset or drift; list the values instead: \
             {path}=ONE,OTHER"
        ));
    }
    let default = path.is(LockKey::TTL).then(|| scenario.lock.ttl().to_string());
    Ok((Unit::Duration, document.get(path).or(default).and_then(|own| Unit::Duration.parse(&own).ok())))
}

/// Returns the reason why `fence` does not suit a document, and a control that does.
fn no_fence(document: &Document, scenario: &Scenario) -> String {
    let (off, on) = (FenceSwitch::Off.kind().name(), FenceSwitch::On.kind().name());
    let reason = format!("`fence` needs a store that can be both `{off}` and `{on}`");
    for store in &scenario.store {
        let (path, kind) = (Path::store(&store.name, StoreKey::KIND), store.kind().name());
        let other = if !store.properties().can_reject && !store.has_fence_switch(FenceSwitch::Off) {
            on
        } else {
            off
        };
        if kind != other && document.clone().switch(&path, other).is_ok() {
            return format!("{reason}, and `{}` is `{kind}`; write {path}={kind},{other}", store.name);
        }
    }
    if scenario.store.is_empty() {
        return format!("{reason}, and the scenario has no store; add one");
    }
    format!("{reason}; put the other store into a variant, and write {VARIANT}={ORIGINAL},NAME")
}

impl Control {
    /// Reads `PATH=FROM..TO`, `PATH=ONE,OTHER`, `fence` or `none`.
    pub(crate) fn parse(text: &str, document: &Document, scenario: &Scenario) -> Result<Self, String> {
        let Some((path, values)) = text.trim().split_once('=') else {
            return match text.trim() {
                "none" => Ok(Self::new(Path::default(), Values::Choice(vec![named("", "")]), scenario)),
                "fence" => {
                    let path = document.fence_switch().ok_or_else(|| no_fence(document, scenario))?.target();
                    let (off, on) = (FenceSwitch::Off.kind().name(), FenceSwitch::On.kind().name());
                    Ok(Self { label: "Fence".to_owned(), ..Self::switch(path, off, on, scenario) })
                }
                _ => {
                    Err(format!("expected PATH=FROM..TO, PATH=ONE,OTHER, `fence` or `none`, found {text:?}"))
                }
            };
        };
        let path = Path::parse(path.trim());
        if let Some((from, to)) = values.split_once("..") {
            let (unit, own) = unit_at(&path, document, scenario)?;
            let range = Range { unit, from: unit.parse(from)?, to: unit.parse(to)? };
            if range.from >= range.to {
                return Err(format!("the range {values} must end after its start"));
            }
            return Self { own, ..Self::new(path, Values::Range(range), scenario) }
                .valid_part(range, document);
        }
        let choices: Vec<&str> = values.split([',', '|']).map(str::trim).collect();
        if !(2..=CHOICES_MAX).contains(&choices.len()) {
            return Err(format!("expected a range, or 2 to {CHOICES_MAX} values, found {values:?}"));
        }
        if matches!(choices[..], ["false", "true"] | ["true", "false"]) {
            return Ok(Self::switch(path, "false", "true", scenario));
        }
        let choices = choices.into_iter().map(|value| named(value, &in_words(value)));
        Ok(Self::new(path, Values::Choice(choices.collect()), scenario))
    }

    fn new(path: Path, values: Values, scenario: &Scenario) -> Self {
        let label = label(scenario, &path);
        Self { path, values, label, own: None, is_switch: false, left_out: None }
    }

    fn switch(path: Path, off: &str, on: &str, scenario: &Scenario) -> Self {
        let values = Values::Choice(vec![named(off, "off"), named(on, "on")]);
        Self { is_switch: true, ..Self::new(path, values, scenario) }
    }

    /// Shortens the range to its first and last round value with which the scenario is valid.
    fn valid_part(self, range: Range, document: &Document) -> Result<Self, String> {
        let problem = |number: i64| self.scenario(document, &range.unit.value(number)).err();
        let nearest_end = if self.own.is_some_and(|own| own > range.to) { range.to } else { range.from };
        let Some(why) = [nearest_end, range.from, range.to].into_iter().find_map(problem) else {
            return Ok(self);
        };
        let mut numbers = range.round_numbers(TRIED);
        numbers.extend(self.own.filter(|own| (range.from..=range.to).contains(own)));
        kernel::order::by_key(&mut numbers, |number| *number);
        numbers.dedup();
        let mut valid = numbers.into_iter().filter(|number| problem(*number).is_none());
        let (Some(from), Some(to)) = (valid.next(), valid.next_back()) else {
            return Err(format!("choose another range, or change the scenario, which is invalid {why}"));
        };
        let [first, last] = [from, to].map(|number| range.unit.value(number).written);
        let left_out =
            Some(format!("the slider has only {first}..{last}, because the scenario is invalid {why}"));
        Ok(Self { values: Values::Range(Range { from, to, ..range }), left_out, ..self })
    }

    /// Returns the id of the fault that the control changes.
    pub(crate) fn fault(&self) -> Option<&str> {
        self.path.name_of(Owner::Fault)
    }

    /// Returns the values of a choice, or the valid ones among at least `count` round values of a range.
    pub(crate) fn values(&self, document: &Document, count: usize) -> Vec<Value> {
        match &self.values {
            Values::Range(range) => {
                let values = range.round_numbers(count).into_iter().map(|number| range.unit.value(number));
                values.filter(|value| self.scenario(document, value).is_ok()).collect()
            }
            Values::Choice(values) => values.clone(),
        }
    }

    /// Returns the value at which the control starts: the author's, or the nearest one to that of the document.
    pub(crate) fn start(&self, document: &Document, wanted: Option<&str>) -> Result<Value, String> {
        match (&self.values, wanted) {
            (Values::Range(Range { unit, from, to }), Some(wanted)) => {
                let number = Some(unit.parse(wanted)?).filter(|number| (from..=to).contains(&number));
                number.map(|number| unit.value(number)).ok_or_else(|| {
                    let [from, to] = [from, to].map(|number| unit.value(*number).written);
                    format!("{wanted} is outside the control's range; choose a value in {from}..{to}")
                })
            }
            (Values::Range(Range { unit, from, to }), None) => {
                Ok(unit.value(self.own.map_or(*from, |own| own.clamp(*from, *to))))
            }
            (Values::Choice(values), wanted) => {
                let find =
                    |name: &str| values.iter().find(|value| value.written == name || value.text == name);
                match wanted {
                    Some(wanted) => {
                        let known: Vec<&str> = values.iter().map(|value| value.written.as_str()).collect();
                        find(wanted).cloned().ok_or_else(|| {
                            format!(
                                "{wanted} is no value of the control; choose {}",
                                join_words(&known, "or")
                            )
                        })
                    }
                    None => {
                        Ok(document.get(&self.path).as_deref().and_then(find).unwrap_or(&values[0]).clone())
                    }
                }
            }
        }
    }

    /// Returns the number of a value of a range.
    pub(crate) fn number(&self, value: &Value) -> Option<i64> {
        let Values::Range(range) = self.values else { return None };
        range.unit.parse(&value.written).ok()
    }

    /// Returns the document with this value, and its scenario.
    pub(crate) fn scenario(
        &self,
        original: &Document,
        value: &Value,
    ) -> Result<(Document, Scenario), String> {
        let document = self.apply(original, value).map_err(|why| self.with_value(value, &why))?;
        let scenario =
            document.scenario().map_err(|problems| self.with_value(value, &problems.to_string()))?;
        Ok((document, scenario))
    }

    /// Returns a message that names the value to which it applies.
    pub(crate) fn with_value(&self, value: &Value, message: &str) -> String {
        if self.path.is_empty() {
            return message.to_owned();
        }
        format!("with {} = {}: {message}", self.path, value.written)
    }

    fn apply(&self, original: &Document, value: &Value) -> Result<Document, String> {
        let (mut document, value) = (original.clone(), value.written.as_str());
        match (&*self.path, &self.values) {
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
