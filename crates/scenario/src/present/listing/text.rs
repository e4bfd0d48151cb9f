//! Listings as plain text, and the lines in which two of them differ.

use std::fmt::Write as _;

use document::Document;

use super::{Behaviour, Line, Program, programs};

/// Returns the listings for a terminal or a block of code.
pub fn text(programs: &[Program]) -> String {
    let mut out = String::new();
    for (index, program) in programs.iter().enumerate() {
        let _ = writeln!(out, "\n{}", program.heading());
        for (number, line) in (1..).zip(&program.lines) {
            let _ = writeln!(out, "{number:>3}  {}", indented(line));
        }
        let (heading, lines) = (program.client_heading(), client_lines(program));
        let _ = match programs[..index].iter().find(|earlier| client_lines(earlier) == lines) {
            Some(earlier) => writeln!(out, "\n{heading} does the same as that of {}.", earlier.workers[0]),
            None => write!(out, "\n{heading}\n{lines}"),
        };
    }
    if out.is_empty() { "The scenario has no worker.\n".to_owned() } else { out.split_off(1) }
}

fn client_lines(program: &Program) -> String {
    let mut out = String::new();
    for behaviour in &program.behaviour {
        let _ = writeln!(out, "  {:<7}  {}", behaviour.source.word(), program.text_of(behaviour));
    }
    out
}

fn indented(line: &Line) -> String {
    "  ".repeat(line.depth) + &line.text.replace(char::is_control, " ")
}

/// Returns the lines that a change of a document removes from its listings and adds to them, such as
/// "+ 5 check the lease, or stop". Leaves out what only follows from another lease or another kind of store.
pub fn changed_lines(before: &Document, after: &Document) -> Vec<String> {
    let (Ok(old), Ok(new)) = (before.scenario(), after.scenario()) else { return Vec::new() };
    let (old, new) = (programs(before, &old), programs(after, &new));
    let mut changes: Vec<Change> = Vec::new();
    for program in &new {
        for worker in &program.workers {
            let Some(earlier) = old.iter().find(|earlier| earlier.workers.contains(worker)) else { continue };
            let is_set_anew = |key: &str| {
                let stated = |document: &Document| document.get(&document.stated_at(worker, key)?);
                stated(before) != stated(after)
            };
            let behaviour = changed_behaviour(earlier, program, worker, &is_set_anew);
            for text in changed_steps(&earlier.lines, &program.lines).into_iter().chain(behaviour) {
                match changes.iter_mut().find(|change| change.text == text) {
                    Some(change) => change.workers.push(worker.clone()),
                    None => changes.push(Change { text, workers: vec![worker.clone()] }),
                }
            }
        }
    }
    let count: usize = new.iter().map(|program| program.workers.len()).sum();
    let line = |Change { text, workers }| {
        if workers.len() == count { text } else { format!("{text} ({})", workers.join(", ")) }
    };
    changes.into_iter().map(line).collect()
}

struct Change {
    text: String,
    workers: Vec<String>,
}

fn changed_steps(old: &[Line], new: &[Line]) -> Vec<String> {
    /// A line, which equals another if it is the same action, however that is worded.
    struct Numbered<'a>(usize, &'a Line);
    impl PartialEq for Numbered<'_> {
        fn eq(&self, Self(_, other): &Self) -> bool {
            let Self(_, line) = self;
            line.depth == other.depth && (line.step == other.step || line.text == other.text)
        }
    }
    let [old, new] = [old, new]
        .map(|lines| (1..).zip(lines).map(|(number, line)| Numbered(number, line)).collect::<Vec<_>>());
    let text = |difference| match difference {
        diff::Result::Left(&Numbered(number, line)) => Some(format!("- {number} {}", indented(line))),
        diff::Result::Right(&Numbered(number, line)) => Some(format!("+ {number} {}", indented(line))),
        diff::Result::Both(..) => None,
    };
    diff::slice(&old, &new).into_iter().filter_map(text).collect()
}

fn changed_behaviour(
    old: &Program,
    new: &Program,
    worker: &String,
    is_set_anew: &dyn Fn(&str) -> bool,
) -> Vec<String> {
    let is_own = |behaviour: &&Behaviour| behaviour.workers.contains(worker);
    let mut lines = Vec::new();
    for now in new.behaviour.iter().filter(is_own) {
        let was = old.behaviour.iter().filter(is_own).find(|was| was.choices[0].text == now.choices[0].text);
        let has_new_value = is_set_anew(now.key) || now.duration.is_some_and(|(key, _)| is_set_anew(key));
        let is_changed = was.map_or(has_new_value, |was| {
            was.text() != now.text()
                && (has_new_value
                    || was.chosen != now.chosen
                    || is_set_anew("margin")
                    || is_set_anew("renew.max_duration"))
        });
        if is_changed {
            lines.extend(was.map(|was| format!("- {}", was.text())));
            lines.push(format!("+ {}", now.text()));
        }
    }
    lines
}
