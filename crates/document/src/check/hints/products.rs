//! Reads the names that real products have for lock services and their settings, which the build collects from
//! `products`.

use format::base::plain;
use format::syntax::value::{Table, Value};

/// Words of a text among which a name is looked for.
const WORDS_MAX: usize = 6;

/// The parsed file.
pub(super) struct Catalogue(Table);

/// A server or a client library.
#[derive(Clone, Copy)]
pub(super) struct Product<'c>(&'c Value);

/// A setting of a product.
pub(super) struct Setting<'c> {
    pub(super) product: Product<'c>,
    /// Name in the product.
    pub(super) name: &'c str,
    /// Path in documents, without the name of the worker or store. Empty if it is not simulated.
    pub(super) key: &'c str,
    /// Conversion of the value, or empty.
    pub(super) note: &'c str,
}

impl Catalogue {
    pub(super) fn read() -> Self {
        Self(include_str!(concat!(env!("OUT_DIR"), "/names.toml")).parse().unwrap_or_default())
    }

    pub(super) fn products(&self) -> impl Iterator<Item = Product<'_>> {
        self.0.get("product").and_then(Value::as_array).unwrap_or_default().iter().map(Product)
    }

    /// Returns the product that a text names: as a whole, or else with the first and longest run of its words.
    pub(super) fn product_called(&self, text: &str) -> Option<Product<'_>> {
        let words: Vec<&str> = text.split([' ', '-', '_', '.', ':', '/']).take(WORDS_MAX).collect();
        let runs = (0..words.len()).flat_map(|from| (from + 1..=words.len()).rev().map(move |to| from..to));
        let mut names = std::iter::once(text.to_owned()).chain(runs.map(|run| words[run].concat()));
        names.find_map(|name| {
            self.products().find(|product| product.is_called(&name) || product.has_title(&name))
        })
    }

    pub(super) fn settings(&self) -> Vec<Setting<'_>> {
        let mut settings = Vec::new();
        for product in self.products() {
            for (names, value) in entries(product.0.get("settings")) {
                let (key, note) = pair(value);
                settings.extend(names.split(' ').map(|name| Setting { product, name, key, note }));
            }
        }
        settings
    }

    /// Returns the kinds of `section`, "store" or "fault", that are also called `word`, and a note.
    pub(super) fn kinds(&self, section: &str, word: &str) -> Option<(&str, &str)> {
        entries(self.0.get(section)).find(|(names, _)| is_among(word, names)).map(|(_, value)| pair(value))
    }
}

impl<'c> Product<'c> {
    /// Returns the name for sentences. It is empty for words that many products use.
    pub(super) fn title(self) -> &'c str {
        self.text("title")
    }
    pub(super) fn client(self) -> &'c str {
        self.text("client")
    }
    pub(super) fn note(self) -> &'c str {
        self.text("note")
    }
    /// Returns the lock kinds, the most usual one first.
    pub(super) fn kinds(self) -> Vec<&'c str> {
        self.text("kinds").split(' ').filter(|kind| !kind.is_empty()).collect()
    }
    pub(super) fn is_called(self, word: &str) -> bool {
        is_among(word, self.text("names")) || is_among(word, self.client())
    }

    fn has_title(self, word: &str) -> bool {
        is_among(word, &self.title().replace(' ', ""))
    }
    fn text(self, key: &str) -> &'c str {
        self.0.get(key).and_then(Value::as_str).unwrap_or_default()
    }
}

fn entries(table: Option<&Value>) -> impl Iterator<Item = (&str, &Value)> {
    table.and_then(Value::as_table).into_iter().flat_map(Table::iter)
}

/// Reads a string, or a list of a string and its note.
fn pair(value: &Value) -> (&str, &str) {
    let item = |index| value.item(index).and_then(Value::as_str).unwrap_or_default();
    (value.as_str().unwrap_or_else(|| item(0)), item(1))
}

fn is_among(word: &str, names: &str) -> bool {
    let word = plain(word);
    !word.is_empty() && names.split(' ').any(|name| plain(name) == word)
}
