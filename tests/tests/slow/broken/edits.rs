//! Random changes of built-in scenarios.

use std::fmt::Write as _;

use document::limits::TEXT_BYTES_MAX;
use document::model::FaultKind;
use document::{Document, Dur, Table, Value};
use kernel::{Rng, Span, Stream};

use crate::exercise::assert_located;
use crate::values::{invalid_value, pick, seen, text};

/// A document with a log of its changes.
pub(crate) struct MutatedDocument {
    pub(crate) rng: Rng,
    pub(crate) story: &'static str,
    document: Option<Document>,
    source: String,
    log: String,
}

impl MutatedDocument {
    pub(crate) fn new(seed: u64) -> Self {
        let mut rng = Rng::new(Stream::new(seed, 13_001, 0));
        let story = pick(&mut rng, scenario::stories());
        Self { rng, story: story.name, document: None, source: story.text.to_owned(), log: String::new() }
    }

    /// Returns the changed document; `None` if its text can't be parsed.
    pub(crate) fn document(&mut self) -> Option<Document> {
        if self.rng.below(5) == 0 {
            (0..1 + self.rng.below(3)).for_each(|_| self.change_text());
        }
        match Document::parse(&self.source) {
            Ok(document) => self.document = Some(document),
            Err(problems) => {
                assert_located(&problems);
                return None;
            }
        }
        for _ in 0..1 + self.rng.below(12) {
            self.edit();
        }
        self.document.clone()
    }

    /// Returns the document as text, with the changes as comments, to reproduce a failure.
    pub(crate) fn text(&self) -> String {
        let text = self.document.as_ref().map_or_else(|| self.source.clone(), Document::to_toml);
        format!("# {}\n{}{text}", self.story, self.log)
    }

    fn note(&mut self, what: &str) {
        let what: String = what.chars().take(200).collect();
        let _ = writeln!(self.log, "# {}", what.escape_debug());
    }

    fn change_text(&mut self) {
        let rng = &mut self.rng;
        let mut lines: Vec<&str> = self.source.split_inclusive('\n').collect();
        let (line, other) = (rng.below(lines.len() as u64) as usize, rng.below(lines.len() as u64) as usize);
        self.source = match rng.below(6) {
            0 => {
                lines.remove(line);
                lines.concat()
            }
            1 => {
                lines.insert(other, lines[line]);
                lines.concat()
            }
            2 => {
                lines.swap(line, other);
                lines.concat()
            }
            3 => lines[..line].concat(),
            4 => {
                let mut chars: Vec<char> = self.source.chars().collect();
                let place = rng.below(chars.len() as u64) as usize;
                chars[place] = *pick(rng, &['\0', '"', '[', '=', '9', '\u{feff}', '😀', '\r', '}', '.']);
                chars.into_iter().collect()
            }
            _ => {
                let bytes = self.source.as_bytes();
                let mut bytes = bytes.to_vec();
                let place = rng.below(bytes.len() as u64) as usize;
                bytes[place] = rng.below(256) as u8;
                String::from_utf8_lossy(&bytes).into_owned()
            }
        };
        if self.source.is_empty() {
            self.source.push('#');
        }
        self.note("changed the text");
    }

    /// Changes a value, like the page or `--set`. The document may reject the edit.
    fn edit(&mut self) {
        let Some(mut document) = self.document.take() else { return };
        let before = document.clone();
        let path = self.path(&document);
        let key = path.rsplit('.').next().unwrap_or_default().to_owned();
        let rng = &mut self.rng;
        let (what, outcome) = match rng.below(24) {
            0..=6 => {
                let value = seen(rng, &key).unwrap_or_else(|| invalid_value(rng, &document));
                (format!("{path} = {value}"), document.set_value(&path, value))
            }
            7..=8 => {
                let value = invalid_value(rng, &document);
                (format!("{path} = {value}"), document.set_value(&path, value))
            }
            9 => {
                let value = invalid_value(rng, &document).to_string();
                (format!("{path}={value}"), document.set(&path, &value))
            }
            10..=12 => (format!("remove {path}"), document.remove(&path)),
            13..=14 => {
                let words = document.choices(&path);
                let word = words.get(rng.below(words.len().max(1) as u64) as usize).copied().unwrap_or("x");
                (format!("{path} = {word}"), document.set(&path, word))
            }
            15..=18 => self.add_key(&mut document),
            19 => self.repeat(&mut document, &path),
            _ => self.edit_structure(&mut document),
        };
        let refused = outcome.err().map_or_else(String::new, |problem| format!(" (rejected: {problem})"));
        // Undoes most edits that make the document invalid, so that most documents can run.
        let is_undone = document.scenario().is_err() && self.rng.below(8) > 0;
        self.document = Some(if is_undone { before } else { document });
        if !is_undone {
            self.note(&format!("{what}{refused}"));
        }
    }

    /// Sets a key that the schema allows and the document does not have.
    fn add_key(&mut self, document: &mut Document) -> (String, Outcome) {
        let path = self.path(document);
        let parents = path.match_indices('.').rev().map(|(dot, _)| &path[..dot]);
        let mut tables =
            parents.filter(|path| document.at(path).is_some_and(|value| value.as_table().is_some()));
        let table = tables.next().unwrap_or("lock");
        let keys = document.keys(table);
        let key = keys.get(self.rng.below(keys.len().max(1) as u64) as usize).copied().unwrap_or("kind");
        let path = format!("{table}.{key}");
        let words = document.choices(&path);
        let value = match words.get(self.rng.below(words.len().max(1) as u64) as usize) {
            Some(word) => text(word),
            None => seen(&mut self.rng, key).unwrap_or_else(|| invalid_value(&mut self.rng, document)),
        };
        (format!("{path} = {value}"), document.set_value(&path, value))
    }

    /// Repeats the items of a list, a few times or hundreds of times.
    fn repeat(&mut self, document: &mut Document, path: &str) -> (String, Outcome) {
        let mut list = path;
        while document.at(list).is_none_or(|value| value.as_array().is_none()) {
            list = list.rsplit_once('.').map_or("worker", |(parent, _)| parent);
            if list == "worker" {
                break;
            }
        }
        let items = document.at(list).and_then(Value::as_array).unwrap_or_default().to_vec();
        // Documents above the size limit would test nothing else.
        let times_max = TEXT_BYTES_MAX / (1 + Value::Array(items.clone()).to_string().len());
        let times = times_max.min(*pick(&mut self.rng, &[2, 3, 300]));
        let many = items.iter().cycle().take(items.len() * times).cloned().collect();
        (format!("{times} times {list}"), document.set_value(list, Value::Array(many)))
    }

    /// Adds and removes processes and faults with the functions that the page uses.
    fn edit_structure(&mut self, document: &mut Document) -> (String, Outcome) {
        let rng = &mut self.rng;
        let name_in = |rng: &mut Rng, list: &str| {
            let items = document.at(list).and_then(Value::as_array).unwrap_or_default();
            let item = items.get(rng.below(items.len().max(1) as u64) as usize);
            let name = item.and_then(|item| item.get("name").or_else(|| item.get("id"))?.as_str());
            name.unwrap_or("n1").to_owned()
        };
        let list = *pick(rng, &["worker", "store", "sweeper"]);
        let (member, fault) = (name_in(rng, list), name_in(rng, "fault"));
        let nodes = document.at("lock.nodes").and_then(Value::as_array).unwrap_or_default();
        let nodes: Vec<String> = nodes.iter().filter_map(|node| node.as_str().map(str::to_owned)).collect();
        let span = |rng: &mut Rng| Dur(Span::from_millis(rng.below(30_000)));
        match rng.below(9) {
            0 => ("add a worker".to_owned(), document.add_worker().map(drop)),
            1 => {
                let kinds = document.choices("store.0.kind");
                let kind = kinds.get(rng.below(kinds.len().max(1) as u64) as usize).copied().unwrap_or("sql");
                (format!("add a store {kind}"), document.add_store(kind).map(drop))
            }
            2 => ("add a node".to_owned(), document.add_node(&nodes).map(drop)),
            3 => ("remove a node".to_owned(), document.remove_node(&nodes)),
            4 => (format!("remove {member}"), document.remove_member(list, &member)),
            5 => (format!("remove fault {fault}"), document.remove_fault(&fault)),
            6 => (format!("duplicate fault {fault}"), document.duplicate_fault(&fault, span(rng)).map(drop)),
            _ => {
                let (kind, at, long) = (*pick(rng, &FaultKind::ALL), span(rng), span(rng));
                (format!("{kind:?} of {member}"), document.add_fault(kind, &member, at, long).map(drop))
            }
        }
    }

    /// Returns a random path in the document.
    fn path(&mut self, document: &Document) -> String {
        // Prefers sections that affect the run.
        let mut path = match self.rng.below(4) {
            0 => String::new(),
            _ => (*pick(&mut self.rng, &["worker", "worker", "store", "lock", "fault"])).to_owned(),
        };
        if document.at(&path).is_none() {
            path.clear();
        }
        loop {
            let keys: Vec<String> = match document.at(&path) {
                None if path.is_empty() => {
                    let root = document.to_toml().parse::<Table>().unwrap_or_default();
                    root.keys().map(str::to_owned).collect()
                }
                Some(Value::Table(table)) => table.keys().map(str::to_owned).collect(),
                Some(Value::Array(items)) => (0..items.len()).map(|index| index.to_string()).collect(),
                Some(_) | None => return path,
            };
            if keys.is_empty() || (!path.is_empty() && self.rng.below(6) == 0) {
                return path;
            }
            let key = pick(&mut self.rng, &keys);
            path = if path.is_empty() { key.clone() } else { format!("{path}.{key}") };
        }
    }
}

type Outcome = Result<(), document::Problem>;
