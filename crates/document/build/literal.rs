//! Writes values of TOML as constant expressions of Rust. The key of a value decides its type.

use toml::{Table, Value};

/// Keys of tables, with their structs. Each struct has a constant `EMPTY` for the fields that a file omits.
const STRUCTS: [(&str, &str); 11] = [
    ("product", "Product"),
    ("measured", "Measured"),
    ("outdated", "Outdated"),
    ("not_modelled", "Omission"),
    ("other_remedy", "Omission"),
    ("setting", "Setting"),
    ("remedy", "NamedRemedy"),
    ("form", "Form"),
    ("defaults", "Defaults"),
    ("of_lease", "OfLease"),
    ("new", "LockPart"),
];
/// Keys of words, with their enums.
const ENUMS: [(&str, &str); 14] = [
    ("second_acquire", "SecondAcquire"),
    ("known", "Question"),
    ("fixed_behavior", "FixedBehavior"),
    ("role", "Role"),
    ("conversion", "Conversion"),
    ("only", "Renewal"),
    ("sort", "Sort"),
    ("kind", "RemedyKind"),
    ("faults", "FaultKind"),
    ("hits", "Part"),
    ("settled_by", "Deployment"),
    ("target", "Target"),
    ("purpose", "Purpose"),
    ("client", "Preset"),
];
const DURATIONS: [&str; 4] = ["least", "most", "unit", "minus"];
const FRACTIONS: [&str; 3] = ["share", "at_least", "most_of_lease"];
/// Keys whose fields are options.
const OPTIONAL: [&str; 13] = [
    "hits",
    "settled_by",
    "measured",
    "outdated",
    "role",
    "only",
    "least",
    "most",
    "limit",
    "client",
    "share",
    "at_least",
    "most_of_lease",
];
/// Keys that only the build reads.
const SKIPPED: [&str; 1] = ["note"];

pub(crate) struct Literals<'a> {
    /// Places in which the product's settings are written.
    pub(crate) forms: &'a [Value],
}

impl Literals<'_> {
    pub(crate) fn of(&self, key: &str, value: &Value) -> Result<String, String> {
        let type_in = |types: &[(&str, &'static str)]| Some(types.iter().find(|(of, _)| *of == key)?.1);
        Ok(match value {
            Value::Table(templates) if key == "write" => self.templates(templates)?,
            Value::Table(table) => {
                let name = type_in(&STRUCTS).ok_or_else(|| format!("unknown table `{key}`"))?;
                let fields = table.iter().filter(|(key, _)| !SKIPPED.contains(&key.as_str()));
                let fields = fields.map(|(key, value)| self.field(key, value));
                format!("{name} {{ {} ..{name}::EMPTY }}", fields.collect::<Result<String, _>>()?)
            }
            Value::Array(items) => {
                let items = items.iter().map(|item| self.of(key, item)).collect::<Result<Vec<_>, _>>()?;
                let items = items.join(", ");
                if FRACTIONS.contains(&key) { format!("({items})") } else { format!("&[{items}]") }
            }
            Value::String(text) if DURATIONS.contains(&key) => {
                format!("Span::from_millis({})", millis(text)?)
            }
            Value::String(text) => match type_in(&ENUMS) {
                Some(name) => format!("{name}::{}", pascal_case(text)),
                None => format!("{text:?}"),
            },
            other => other.to_string(),
        })
    }

    fn field(&self, key: &str, value: &Value) -> Result<String, String> {
        let value = self.of(key, value)?;
        Ok(if OPTIONAL.contains(&key) {
            format!("{key}: Some({value}), ")
        } else {
            format!("{key}: {value}, ")
        })
    }

    /// Returns each template with its form, in the order of the forms.
    fn templates(&self, templates: &Table) -> Result<String, String> {
        let mut pairs = Vec::new();
        for form in self.forms {
            let template = form.get("format").and_then(|format| templates.get(format.as_str()?)?.as_str());
            if let Some(template) = template {
                pairs.push(format!("(&{}, {template:?})", self.of("form", form)?));
            }
        }
        if pairs.len() < templates.len() {
            return Err(format!("no `form` has a format of {}", Value::Table(templates.clone())));
        }
        Ok(format!("&[{}]", pairs.join(", ")))
    }
}

/// Reads a whole number with one unit.
fn millis(text: &str) -> Result<u64, String> {
    let units = [("ms", 1), ("s", 1_000), ("m", 60_000), ("h", 3_600_000)];
    let read = |(unit, millis): (&str, u64)| Some(text.strip_suffix(unit)?.parse::<u64>().ok()? * millis);
    units.into_iter().find_map(read).ok_or_else(|| format!("`{text}` is not a duration such as `30s`"))
}

/// Converts `kube-scheduler` to `KubeScheduler`.
pub(crate) fn pascal_case(name: &str) -> String {
    let words = name.split('-').filter_map(|word| word.split_at_checked(1));
    words.map(|(first, rest)| first.to_uppercase() + rest).collect()
}
