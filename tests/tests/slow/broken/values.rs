//! Random values for a document: values that built-in scenarios have for the same key, and unusual
//! ones.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use document::{Document, Table, Value};
use kernel::Rng;

/// All values in the built-in scenarios, by key.
static SEEN: LazyLock<BTreeMap<String, Vec<Value>>> = LazyLock::new(|| {
    let mut seen = BTreeMap::new();
    for story in scenario::stories() {
        let root = story.text.parse::<Table>().expect("valid TOML");
        collect(&Value::Table(root), &mut seen);
    }
    seen
});

fn collect(value: &Value, seen: &mut BTreeMap<String, Vec<Value>>) {
    for (key, value) in value.as_table().into_iter().flat_map(Table::iter) {
        let values = seen.entry(key.to_owned()).or_default();
        if !values.contains(value) {
            values.push(value.clone());
        }
        collect(value, seen);
    }
    value.as_array().into_iter().flatten().for_each(|item| collect(item, seen));
}

const SPANS: [&str; 16] = [
    "0s",
    "1us",
    "999us",
    "1ms",
    "3ms",
    "20ms",
    "999ms",
    "1s",
    "5s",
    "10s",
    "31s",
    "5m",
    "1h",
    "99999h",
    "-3s",
    "18446744073709551615us",
];
const NUMBERS: [i64; 14] =
    [-1, 0, 1, 2, 3, 7, 100, 1_000, 10_000, 65_536, u32::MAX as i64, 1 << 46, 1 << 53, i64::MAX];
const TEXTS: [&str; 22] = [
    "",
    " ",
    "\0",
    "\u{1b}[31m",
    "\u{fffe}",
    "\u{202e}abc",
    "e\u{301}",
    "😀",
    "a\nb",
    "a.b",
    "../x",
    "<script>",
    "]]>",
    "&amp;",
    "50%",
    "1/3",
    "leader",
    "follower",
    "holder",
    "others",
    "anyone",
    "none",
];

/// Returns a random item.
pub(crate) fn pick<'a, T>(rng: &mut Rng, among: &'a [T]) -> &'a T {
    &among[rng.below(among.len() as u64) as usize]
}

/// Returns a random value that a built-in scenario has for this key.
pub(crate) fn seen(rng: &mut Rng, key: &str) -> Option<Value> {
    SEEN.get(key).map(|values| pick(rng, values).clone())
}

/// Returns a random value that is invalid for most keys.
pub(crate) fn invalid_value(rng: &mut Rng, document: &Document) -> Value {
    match rng.below(12) {
        0..=3 => text(pick::<&str>(rng, &SPANS)),
        4..=5 => Value::Integer(*pick(rng, &NUMBERS)),
        6 => text(pick::<&str>(rng, &TEXTS)),
        7 => text(&names(document, rng)),
        8 => text(&pick(rng, &["x", "Wörter ", "\u{202e}"]).repeat(10_000)),
        9 => Value::Boolean(rng.below(2) == 0),
        10 => (0..rng.below(70)).fold(Value::Integer(1), |inner, _| match rng.below(2) {
            0 => Value::Array(vec![inner]),
            _ => Value::Table([("steps".to_owned(), inner)].into_iter().collect()),
        }),
        _ => pick(rng, &[Value::Array(Vec::new()), Value::Table(Table::new()), Value::Float("1.5".into())])
            .clone(),
    }
}

/// Returns the name of a random process, host or fault in the document.
fn names(document: &Document, rng: &mut Rng) -> String {
    let list = *pick(rng, &["worker", "store", "sweeper", "fault", "host"]);
    let items = document.at(list).and_then(Value::as_array).unwrap_or_default();
    let names: Vec<&str> =
        items.iter().filter_map(|item| item.get("name").or_else(|| item.get("id"))?.as_str()).collect();
    names.get(rng.below(names.len().max(1) as u64) as usize).map_or("n1", |name| name).to_owned()
}

pub(crate) fn text(text: &str) -> Value {
    Value::String(text.to_owned())
}
