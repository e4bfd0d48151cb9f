//! Phrases for the changed steps of a program, in the words of its listing.

use scenario::listing::Line;

pub(super) fn changes(old: &[Line], new: &[Line]) -> Vec<String> {
    let mut removed: Vec<&Line> = old.iter().collect();
    let mut added = Vec::new();
    for line in new {
        match removed.iter().position(|other| is_same_action(line, other)) {
            Some(index) => _ = removed.remove(index),
            None => added.push(line),
        }
    }
    let quoted = |line: &Line| format!("“{}”", line.text.trim_end_matches(':'));
    let mut phrases = Vec::new();
    if removed.len() == added.len() {
        for (old, new) in removed.into_iter().zip(added) {
            phrases.push(format!("{} instead of {}", quoted(new), quoted(old)));
        }
    } else {
        for (words, lines) in [("new step", added), ("without the step", removed)] {
            for line in lines {
                phrases.push(format!("{words} {}", quoted(line)));
            }
        }
    }
    let has_moved = |(old, new): (&Line, &Line)| old.depth != new.depth || !is_same_action(old, new);
    if phrases.is_empty() && old.iter().zip(new).any(has_moved) {
        phrases.push("steps in another order".to_owned());
    }
    phrases
}

/// The text of a step also depends on its store, and the step of a loop includes the steps within it.
fn is_same_action(one: &Line, other: &Line) -> bool {
    one.step == other.step || one.text == other.text
}
