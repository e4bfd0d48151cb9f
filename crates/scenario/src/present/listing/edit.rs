//! Turns an edit of a line into a change of the document's steps.

use document::{Document, Path, Problem, StoreKey, Table, Value};

use super::Program;
use super::fields::{Field, FieldKind, NewStep, Place};

/// A change of one line.
#[derive(Clone, Debug, PartialEq)]
pub enum LineEdit {
    Add(NewStep),
    /// Removes a step, or the whole shutdown. The steps of a loop stay.
    Remove,
    /// Moves a step by one place, into a loop or out of it. A loop moves with its steps.
    Up,
    Down,
    Set(Field, String),
}

impl Program {
    /// Changes the line with this index for all of the program's workers, and returns the index of the changed or new line.
    /// As after any edit, [`Document::scenario`] tells whether the result is valid.
    pub fn edit(&self, document: &mut Document, line: usize, edit: &LineEdit) -> Result<usize, Problem> {
        let list = self.lines.get(line).ok_or_else(|| refusal("the program has no such line"))?.list;
        let first = self.lines.iter().position(|line| line.list == list && line.step.is_some()).unwrap_or(0);
        let mut steps = self.steps(document, list);
        // `None` for the heading of the shutdown.
        let index = line.checked_sub(first);
        let changed = match (edit, index) {
            (LineEdit::Add(NewStep { step, place: Place::Shutdown, .. }), _) => {
                self.store(document, "shutdown", &Steps(vec![Row { depth: 0, step: step.clone() }]))?;
                return Ok(self.lines.len() + 1);
            }
            (LineEdit::Add(NewStep { step, place: Place::Around, .. }), Some(index)) => {
                steps.wrap(index, step.clone())
            }
            (LineEdit::Add(new), _) => steps.insert_below(index, new_step(document, new)?),
            (LineEdit::Remove, Some(index)) => steps.remove(index),
            (LineEdit::Remove, None) => {
                self.store(document, list, &Steps(Vec::new()))?;
                return Ok(line - 1);
            }
            (LineEdit::Up, Some(index)) => {
                steps.up(index).ok_or_else(|| refusal("this is the first step"))?
            }
            (LineEdit::Down, Some(index)) => {
                steps.down(index).ok_or_else(|| refusal("this is the last step"))?
            }
            (LineEdit::Set(field, text), Some(index)) => {
                let Some((key, value)) = set(document, field, text.trim())? else { return Ok(line) };
                steps.0[index].step.insert(key, value);
                index
            }
            (LineEdit::Up | LineEdit::Down | LineEdit::Set(..), None) => {
                return Err(refusal("this line is no step"));
            }
        };
        self.store(document, list, &steps)?;
        Ok(first + changed)
    }

    /// Returns the steps of the program without the lines with these indices, which are in order.
    pub(super) fn without(&self, document: &Document, lines: &[usize]) -> Value {
        let mut steps = self.steps(document, "program");
        for line in lines.iter().rev() {
            steps.remove(*line);
        }
        nested(&steps.0)
    }

    fn steps(&self, document: &Document, list: &str) -> Steps {
        let mut steps = Steps(Vec::new());
        steps.append(document.stated_at(&self.workers[0], list).and_then(|path| document.at(&path)), 0);
        steps
    }

    fn store(&self, document: &mut Document, list: &str, steps: &Steps) -> Result<(), Problem> {
        document
            .paths_for(&self.workers, list)
            .iter()
            .try_for_each(|path| document.set_value(path, nested(&steps.0)))
    }
}

fn refusal(message: &str) -> Problem {
    Problem { path: String::new(), line: None, message: message.to_owned(), hint: None }
}

fn new_step(document: &mut Document, new: &NewStep) -> Result<Table, Problem> {
    let mut step = new.step.clone();
    if new.place == Place::BelowWithStore {
        let added = document.add_store("unfenced")?;
        let mut names = (2_u32..).map(|number| format!("store-{number}"));
        let name = names.find(|name| !document.is_name_taken(name)).unwrap_or_default();
        let lock = document.at(&Path::store("0", StoreKey::LOCK)).cloned();
        document.set(&Path::store(&added, StoreKey::NAME), &name)?;
        if let Some(lock) = lock {
            document.set_value(&Path::store(&name, StoreKey::LOCK), lock)?;
        }
        step.insert("write", Value::String(name));
    }
    Ok(step)
}

/// Returns the step's key with its new value, or changes a name in the whole document and returns `None`.
fn set(document: &mut Document, field: &Field, text: &str) -> Result<Option<(&'static str, Value)>, Problem> {
    let string = Value::String(text.to_owned());
    let scenario = document.scenario().ok();
    let is_store = scenario.iter().flat_map(|scenario| &scenario.store).any(|store| store.name == text);
    let is_lock = scenario.is_some_and(|scenario| scenario.locks().contains(&text));
    match &field.kind {
        FieldKind::Duration(key) | FieldKind::Text(key) => return Ok(Some((key, string))),
        FieldKind::Count(key) => {
            return Ok(Some((key, text.replace(',', "").parse().map_or(string, Value::Integer))));
        }
        FieldKind::Store(key) if is_store => return Ok(Some((key, string))),
        FieldKind::Lock(key) if is_lock => return Ok(Some((key, string))),
        FieldKind::Store(_) => document.rename_process(&field.value, text)?,
        FieldKind::Lock(_) => document.rename_lock(&field.value, text)?,
        FieldKind::Effect(store) => document.set_effect(store, text)?,
    }
    Ok(None)
}

/// A step. The rows after a loop replace its `steps`.
struct Row {
    depth: usize,
    step: Table,
}

impl Row {
    fn is_loop(&self) -> bool {
        self.step.keys().any(|key| matches!(key, "repeat" | "items"))
    }
}

/// Returns the index after a step and all steps in it.
fn end_of(rows: &[Row], index: usize) -> usize {
    index + 1 + rows[index + 1..].iter().take_while(|row| row.depth > rows[index].depth).count()
}

fn nested(mut rows: &[Row]) -> Value {
    let mut steps = Vec::new();
    while let Some(first) = rows.first() {
        let (end, mut step) = (end_of(rows, 0), first.step.clone());
        if first.is_loop() {
            step.insert("steps", nested(&rows[1..end]));
        }
        steps.push(Value::Table(step));
        rows = &rows[end..];
    }
    Value::Array(steps)
}

/// Steps in the order of their lines. Each edit returns the index of the changed one.
struct Steps(Vec<Row>);

impl Steps {
    fn append(&mut self, list: Option<&Value>, depth: usize) {
        for step in list.and_then(Value::as_array).unwrap_or_default().iter().filter_map(Value::as_table) {
            self.0.push(Row { depth, step: step.clone() });
            self.append(step.get("steps"), depth + 1);
        }
    }

    /// Changes the depth of a step and of all steps in it.
    fn indent(&mut self, index: usize, by: isize) {
        let end = end_of(&self.0, index);
        self.0[index..end].iter_mut().for_each(|row| row.depth = row.depth.saturating_add_signed(by));
    }

    fn insert_below(&mut self, index: Option<usize>, step: Table) -> usize {
        let depth = index.map_or(0, |index| self.0[index].depth + usize::from(self.0[index].is_loop()));
        let place = index.map_or(0, |index| index + 1);
        self.0.insert(place, Row { depth, step });
        place
    }

    fn wrap(&mut self, index: usize, step: Table) -> usize {
        let depth = self.0[index].depth;
        self.indent(index, 1);
        self.0.insert(index, Row { depth, step });
        index
    }

    fn remove(&mut self, index: usize) -> usize {
        self.indent(index, -1);
        self.0.remove(index);
        index.saturating_sub(1)
    }

    fn up(&mut self, index: usize) -> Option<usize> {
        let (depth, end) = (self.0[index].depth, end_of(&self.0, index));
        let above = self.0[..index].last()?.depth;
        if above > depth {
            self.indent(index, 1);
            return Some(index);
        }
        if above < depth {
            self.indent(index, -1);
        }
        self.0[index - 1..end].rotate_left(1);
        Some(index - 1)
    }

    fn down(&mut self, index: usize) -> Option<usize> {
        let (depth, end) = (self.0[index].depth, end_of(&self.0, index));
        let is_last_in_loop = self.0.get(end).map_or(0, |below| below.depth) < depth;
        if is_last_in_loop {
            self.indent(index, -1);
            return Some(index);
        }
        if self.0.get(end)?.is_loop() {
            self.indent(index, 1);
        }
        self.0[index..=end].rotate_right(1);
        Some(index + 1)
    }
}
