//! Chooses the variant of an enum for a value.

use super::{PathRef, Read, Reader, is_compound};
use crate::base::{Defect, Finding, choice_hint, hint, list, nearest};
use crate::syntax::value::{Table, Value};

/// The chosen variant and the location of its content.
pub struct Choice<'r> {
    /// Index of the variant.
    pub nth: usize,
    word: &'static str,
    parent: &'r Reader<'r>,
    payload: Payload,
}

/// Location of a variant's content.
#[derive(Clone, Copy)]
enum Payload {
    /// No content: the value is the word itself.
    Nothing,
    /// The whole value.
    Value,
    /// The whole table, without its key `kind`.
    Tagged,
    /// The value of the table's only key.
    UnderKey,
    /// Unknown: no variant matched, and the problem has been reported.
    Unknown,
}

type Variants<'v> = &'v [&'static str];

impl Reader<'_> {
    fn choice(&self, variants: Variants<'_>, chosen: Option<(usize, Payload)>) -> Choice<'_> {
        let (nth, payload) = chosen.unwrap_or((0, Payload::Unknown));
        Choice { nth, word: variants.get(nth).copied().unwrap_or_default(), parent: self, payload }
    }

    /// Chooses by a word: `"watch"`, or `{ poll = "1s" }` for a word with a value.
    pub fn choose_by_word(&self, variants: Variants<'_>) -> Choice<'_> {
        self.choice(variants, self.by_word(variants))
    }

    /// Chooses by the key `kind`: `{ kind = "pause", .. }`. `noun` is for messages: "a fault".
    pub fn choose_by_kind(&self, noun: &str, variants: Variants<'_>) -> Choice<'_> {
        self.choice(variants, self.by_kind(noun, variants))
    }

    /// Chooses by the key that names the action of a step: `{ acquire = "lock" }`. `keys` has all keys of each step.
    pub fn choose_by_action(&self, variants: Variants<'_>, keys: &[&[&str]]) -> Choice<'_> {
        self.choice(variants, self.by_action(variants, keys))
    }

    /// Chooses by type: the first variant is a string, the second one a table or a list.
    pub fn choose_by_type(&self, variants: Variants<'_>) -> Choice<'_> {
        let chosen = self.value.map(|value| (usize::from(is_compound(value)), Payload::Value));
        self.choice(variants, chosen)
    }

    fn by_kind(&self, noun: &str, variants: Variants<'_>) -> Option<(usize, Payload)> {
        match self.table()?.get("kind") {
            None => {
                self.report(format!("{noun} needs a `kind`: {}", list(variants, "or")), None);
            }
            Some(Value::String(kind)) => match find(kind, variants) {
                Some(nth) => return Some((nth, Payload::Tagged)),
                None => self.unknown(&PathRef::Key(&self.path, "kind"), kind, variants),
            },
            Some(_) => {
                let location = PathRef::Key(&self.path, "kind").location();
                self.report_at(location, "expected a string".to_owned(), None);
            }
        }
        None
    }

    fn by_action(&self, variants: Variants<'_>, keys: &[&[&str]]) -> Option<(usize, Payload)> {
        if let Some(Value::String(word)) = self.value {
            let verb = nearest(word, variants.iter().copied()).unwrap_or("acquire");
            self.report(format!("expected a table such as {{ {verb} = ... }}, found {word:?}"), None);
            return None;
        }
        let table = self.table()?;
        let verbs: Vec<&'static str> =
            variants.iter().copied().filter(|verb| table.get(verb).is_some()).collect();
        match verbs.as_slice() {
            [verb] => return Some((find(verb, variants)?, Payload::Value)),
            [] => self.no_verb(table, variants, keys),
            _ => self.report(
                format!("a step has one action, but this one has {}", list(&verbs, "and")),
                Some("split it into several steps".to_owned()),
            ),
        }
        None
    }

    fn no_verb(&self, table: &Table, variants: Variants<'_>, keys: &[&[&str]]) {
        match table.keys().find(|key| !keys.iter().any(|own| own.contains(key))) {
            None => {
                self.report(format!("a step needs an action: {}", list(variants, "or")), None);
            }
            Some(odd) => {
                self.invalid.set(true);
                self.diagnostics.push(Finding {
                    defect: Defect::UnknownStep,
                    hint: hint(odd, variants.iter().copied()),
                    ..PathRef::Key(&self.path, odd).location().finding(format!("unknown step `{odd}`"))
                });
            }
        }
    }

    fn by_word(&self, variants: Variants<'_>) -> Option<(usize, Payload)> {
        let (word, payload) = match self.value? {
            Value::String(word) => (word.as_str(), Payload::Nothing),
            Value::Table(table) => match table.keys().next() {
                Some(word) if table.len() == 1 => (word, Payload::UnderKey),
                _ => {
                    self.report(format!("expected one of {}", list(variants, "or")), None);
                    return None;
                }
            },
            _ => {
                return self.mismatch(&format!("one of {}", list(variants, "or")));
            }
        };
        let nth = find(word, variants);
        if nth.is_none() {
            self.unknown(&self.path, word, variants);
        }
        Some((nth?, payload))
    }

    fn unknown(&self, path: &PathRef<'_>, word: &str, variants: Variants<'_>) {
        self.diagnostics.at(path, |wanted| wanted.words = variants.to_vec());
        let hint = choice_hint(word, variants);
        self.report_at(path.location(), format!("unknown value `{word}`"), hint);
    }
}

fn find(word: &str, variants: Variants<'_>) -> Option<usize> {
    variants.iter().position(|variant| *variant == word)
}

impl Choice<'_> {
    /// Reports a value where the word takes none.
    pub fn bare(&self) {
        if matches!(self.payload, Payload::UnderKey) {
            self.parent.report(format!("`{0}` takes no value: write \"{0}\"", self.word), None);
        }
    }
    /// Reads the content of the variant.
    pub fn content<T: Read>(&self) -> T {
        let reader = self.reader();
        let content = T::read(&reader);
        if reader.invalid.get() {
            self.parent.invalid.set(true);
        }
        content
    }
    fn reader(&self) -> Reader<'_> {
        let parent = self.parent;
        let (value, path, tag_key) = match self.payload {
            Payload::Nothing => {
                parent.report(format!("`{0}` needs a value: write {{ {0} = ... }}", self.word), None);
                (None, parent.path, None)
            }
            Payload::Value => (parent.value, parent.path, None),
            Payload::Tagged => (parent.value, parent.path, Some("kind")),
            Payload::UnderKey => (
                parent.value.and_then(|value| value.get(self.word)),
                PathRef::Key(&parent.path, self.word),
                None,
            ),
            Payload::Unknown => (None, parent.path, None),
        };
        Reader { tag_key, ..Reader::new(value, path, parent.diagnostics) }
    }
}
