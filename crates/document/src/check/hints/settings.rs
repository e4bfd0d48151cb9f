//! Leads from a product's name for a setting, or from a key in the wrong table, to the right key.

use super::products::{Catalogue, Setting};
use super::with_note;
use crate::model::Scenario;
use format::base::{Location, Owner, Path, Segment, plain};
use format::read::completions;
use format::syntax::value::{Table, Value, name_of};

/// Units at the end of a name, longer ones first.
const UNITS: [&str; 7] = ["milliseconds", "inminutes", "inseconds", "seconds", "millis", "inms", "ms"];
/// Length from which a name is also recognized after any prefix, and with one typo.
const DISTINCT_MIN: usize = 10;
/// Maximum number of settings in a hint.
const EXPLAINED_MAX: usize = 3;

/// How well a product fits a document, the worst first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    /// It uses another kind of lock.
    Other,
    /// The name belongs to no particular product.
    General,
    Kind,
    /// A worker has its preset.
    Client,
}

/// The place of a wrong key in its document.
pub(super) struct Place<'a> {
    pub(super) root: &'a Value,
    pub(super) location: &'a Location,
}

impl Place<'_> {
    /// Returns the hint for the settings of products that these dotted names stand for.
    pub(super) fn product_hint(&self, catalogue: &Catalogue, names: &[String]) -> Option<String> {
        let settings = catalogue.settings();
        let mut sentences: Vec<String> = Vec::new();
        for name in names {
            let path = Path::parse(name);
            let mut best: Option<(_, &Setting<'_>)> = None;
            for setting in &settings {
                let Some((is_exact, length)) = likeness(name, setting.name) else { continue };
                let Some(fit) = self.fit(setting) else { continue };
                // A word such as `timeout` has this meaning only in its own product, and not in a fault.
                let is_ambiguous = is_one_word(setting.name) && (fit == Fit::Other || !self.is_about_locks());
                // `lock.wait_timeout` is `wait_timeout` rather than `lock_wait_timeout`.
                let is_whole = path.owner() == Owner::Lock && stem(path.key()) == stem(setting.name);
                let rank = (is_exact, fit == Fit::Client, is_whole, length, fit);
                if !is_ambiguous && best.is_none_or(|(best, _)| best < rank) {
                    best = Some((rank, setting));
                }
            }
            let sentence = best.map(|(_, setting)| self.sentence(setting));
            sentences.extend(sentence.filter(|sentence| !sentences.contains(sentence)));
        }
        sentences.truncate(EXPLAINED_MAX);
        (!sentences.is_empty()).then(|| sentences.join("; "))
    }

    /// Returns the hint for a key of the lock, of workers or of their `renew` that is in another table.
    pub(super) fn table_hint(&self, key: &str) -> Option<String> {
        ["lock", "worker", "worker.renew"].into_iter().find_map(|table| {
            let key = self.keys(table).into_iter().find(|known| plain(known) == plain(key))?;
            Some(format!("did you mean {}?", self.with_names(&format!("`{table}.{key}`"))))
        })
    }

    /// Returns true at the top of the document, in `lock` and among the settings of a worker.
    pub(super) fn is_about_locks(&self) -> bool {
        match self.location.0.as_slice() {
            [] | [_] => true,
            [_, _, Segment::Key(key), _, ..] if key != "renew" && key != "restart" => false,
            [first, ..] => matches!(first, Segment::Key(key) if key == "lock" || key == "worker"),
        }
    }

    pub(super) fn lock_kind(&self) -> &str {
        self.root.get("lock").and_then(|lock| lock.get("kind")?.as_str()).unwrap_or_default()
    }

    /// Returns how well a setting fits the document; `None` if it must not be suggested.
    fn fit(&self, setting: &Setting<'_>) -> Option<Fit> {
        let product = setting.product;
        if product.title().is_empty() {
            return self.is_accepted(setting.key).then_some(Fit::General);
        }
        let is_client =
            |worker: &Value| worker.get("client").and_then(Value::as_str) == Some(product.client());
        Some(match product.kinds().contains(&self.lock_kind()) {
            _ if self.items("worker").iter().any(is_client) => Fit::Client,
            true => Fit::Kind,
            false => Fit::Other,
        })
    }

    fn sentence(&self, Setting { product, name, key, note }: &Setting<'_>) -> String {
        let mut text = match (product.title(), *key) {
            ("", _) => format!("use `{key}`"),
            (title, "") => format!("`{name}` of {title} is not simulated"),
            (title, _) => format!("for `{name}` of {title}, use `{key}`"),
        };
        if let Some(kind) = product.kinds().first().filter(|_| !self.is_accepted(key)) {
            text += &format!(" with the lock kind `{kind}`");
        }
        self.with_names(&with_note(text, note))
    }

    /// Returns false for a key that this document's kind of lock does not have.
    fn is_accepted(&self, path: &str) -> bool {
        let path = Path::parse(path);
        path.owner() != Owner::Lock || self.keys("lock").contains(&path.key())
    }

    /// Returns the keys of "lock", "worker" or "worker.renew".
    fn keys(&self, table: &str) -> Vec<&'static str> {
        let with = |key: &str, value| Value::Table([(key.to_owned(), value)].into_iter().collect());
        let worker = Location::root().key("worker").item(0, None);
        let location = match table {
            "lock" => return completions::<Scenario>(self.root, Location::root().key("lock")).keys,
            "worker" => worker,
            _ => worker.key("renew"),
        };
        let workers = Value::Array(vec![with("renew", Value::Table(Table::new()))]);
        completions::<Scenario>(&with("worker", workers), location).keys
    }

    /// Inserts the name of a worker or store into each path of a text: the one with the wrong key, or the
    /// first one.
    fn with_names(&self, text: &str) -> String {
        ["worker", "store"].into_iter().fold(text.to_owned(), |text, list| {
            let name = match self.location.0.as_slice() {
                [Segment::Key(key), Segment::Item { name: Some(name), .. }, ..] if key == list => name,
                _ => self.items(list).first().and_then(name_of).unwrap_or("NAME"),
            };
            text.replace(&format!("`{list}."), &format!("`{list}.{name}."))
        })
    }

    fn items(&self, list: &str) -> &[Value] {
        self.root.get(list).and_then(Value::as_array).unwrap_or_default()
    }
}

/// Compares the end of a dotted path with a product's name for a setting. Returns whether they match
/// without a typo, and the length of the name; `None` if they differ.
fn likeness(path: &str, name: &str) -> Option<(bool, usize)> {
    let name = stem(name);
    let starts = path.match_indices('.').map(|(at, _)| at + 1).chain([0]);
    let ends: Vec<String> = starts.map(|at| stem(&path[at..])).collect();
    let is_distinct = name.len() >= DISTINCT_MIN;
    let is_same = |end: &String| {
        *end == name || end.strip_prefix("with") == Some(&name) || is_distinct && end.ends_with(&name)
    };
    let is_exact = ends.iter().any(is_same);
    (is_exact || is_distinct && ends.iter().any(|end| strsim::osa_distance(end, &name) == 1))
        .then_some((is_exact, name.len()))
}

fn is_one_word(name: &str) -> bool {
    name.bytes().all(|byte| byte.is_ascii_lowercase()) || name.bytes().all(|byte| byte.is_ascii_uppercase())
}

/// Returns a name without its spelling and its unit.
fn stem(name: &str) -> String {
    let name = plain(&name.replace('.', ""));
    UNITS.iter().find_map(|unit| name.strip_suffix(unit)).unwrap_or(&name).to_owned()
}
