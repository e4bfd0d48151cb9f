//! Reports the point of a run on one screen of a terminal.

use document::text::{rounded_length, words};
use judge::verdict::verdict_number::{VerdictNumber, numbers};
use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use super::table::title;
use crate::present::run::Run;

/// Maximum number of lines.
const LINES_MAX: usize = 25;
/// Usual width of a terminal, and the width for a text that needs too many lines there.
const WIDTHS: [usize; 2] = [80, 100];
/// Least width, at which each number still fits into a row.
const WIDTH_MIN: usize = 50;

/// Lines of one sentence, step or table.
type Paragraph = Vec<String>;

/// Returns the verdict, the parts of a wait, the steps, the numbers that are not 0 and `last_line`, in at most 25 lines of 100
/// columns. If that is too little, the longest sentences lose their ends.
pub fn summary(run: &Run, last_line: &str) -> String {
    let ([narrow, wide], verdict) = (WIDTHS, verdict(run));
    let mut sections = sections_of(run, &verdict, last_line, narrow);
    if height(&sections) > LINES_MAX {
        sections = sections_of(run, &verdict, last_line, wide);
    }
    while height(&sections) > LINES_MAX
        && let Some(longest) = sections.iter_mut().flatten().max_by_key(|lines| lines.len())
        && let [.., last, _] = longest.as_mut_slice()
    {
        last.truncate(fitting(last, wide - 2));
        last.push_str(" …");
        longest.pop();
    }
    joined(&sections)
}

/// Returns the [`summary`] for a terminal with this number of columns. In one with fewer than 100, it can need more lines.
pub fn summary_for_terminal(run: &Run, last_line: &str, columns: usize) -> String {
    let [narrow, wide] = WIDTHS;
    if columns >= wide {
        return summary(run, last_line);
    }
    joined(&sections_of(run, &verdict(run), last_line, columns.clamp(WIDTH_MIN, narrow)))
}

fn joined(sections: &[Vec<Paragraph>]) -> String {
    let sections: Vec<String> = sections.iter().map(|section| section.concat().join("\n") + "\n").collect();
    sections.join("\n")
}

/// Returns the lines of the page's verdict, and the likely mistake in the document.
fn verdict(run: &Run) -> Vec<String> {
    let Run { focus, headline, .. } = run;
    let availability = focus.availability.clone().unwrap_or_default();
    let outlook = if headline.outlook.is_empty() { &focus.risk } else { &headline.outlook };
    let lines = [&focus.summary, &focus.cause, &availability, outlook, &headline.assumed];
    lines.into_iter().filter(|line| !line.is_empty()).cloned().chain(super::doubts(run)).collect()
}

fn sections_of(run: &Run, verdict: &[String], last_line: &str, width: usize) -> Vec<Vec<Paragraph>> {
    let verdict = verdict.iter().map(|line| wrapped("", line, width));
    let steps =
        run.focus.steps.iter().zip(1..).map(|(step, n)| wrapped(&format!("  {n}. "), &step.text, width));
    let mut sections = vec![
        vec![wrapped("", &title(run), width)],
        verdict.collect(),
        wait_rows(run, width),
        steps.collect(),
        // One paragraph for each row, so that none is cut.
        number_rows(run, width).into_iter().map(|row| vec![row]).collect(),
        vec![wrapped("", last_line, width)],
    ];
    sections.retain(|section| !section.is_empty());
    sections
}

/// Returns the reasons for a wait with their lengths.
fn wait_rows(run: &Run, width: usize) -> Vec<Paragraph> {
    let totals = run.focus.wait_totals();
    let column = totals.iter().map(|(length, _)| rounded_length(*length).width()).max().unwrap_or(0);
    totals
        .iter()
        .map(|(length, text)| wrapped(&format!("  {:>column$}  ", rounded_length(*length)), text, width))
        .collect()
}

/// Returns the number of lines, with an empty one between sections.
fn height(sections: &[Vec<Paragraph>]) -> usize {
    sections.iter().flatten().map(Vec::len).sum::<usize>() + sections.len() - 1
}

/// Returns the numbers that are not 0, in as many columns as fit.
fn number_rows(run: &Run, width: usize) -> Vec<String> {
    // A worker that skips its turn does not wait, so the waits would understate a time without work.
    let has_skips = run.facts.incidents.iter().any(|incident| incident.what.is_skip());
    let is_wait = |number| matches!(number, VerdictNumber::Gap | VerdictNumber::LongestTakeover);
    let understates = |number| has_skips && is_wait(number);
    let all = numbers(&run.verdict).filter(|(number, amount)| !amount.is_zero() && !understates(*number));
    let cells: Vec<String> =
        all.map(|(number, amount)| format!("{}: {}", number.label(), amount.text())).collect();
    let in_rows = |count: usize| {
        let mut rows = vec![String::new(); count];
        for column in cells.chunks(count) {
            let start =
                rows.iter().map(|row| row.width() + 4).max().filter(|_| !rows[0].is_empty()).unwrap_or(2);
            for (row, cell) in rows.iter_mut().zip(column) {
                *row = format!("{row:start$}{cell}");
            }
        }
        rows
    };
    (1..=cells.len())
        .map(in_rows)
        .find(|rows| rows.iter().all(|row| row.width() <= width))
        .unwrap_or_default()
}

/// Breaks a text into lines. The first one begins with `label`, and the others are indented.
fn wrapped(label: &str, text: &str, width: usize) -> Paragraph {
    let indent = label.len().max(2);
    let (text, room) = (text.replace(char::is_control, " "), width - indent);
    let mut lines: Vec<String> = Vec::new();
    for mut word in words(&text).into_iter().map(str::trim) {
        match lines.last_mut() {
            Some(line) if line.width() + 1 + word.width() <= room => *line = format!("{line} {word}"),
            _ => {
                while !word.is_empty() {
                    let (part, rest) = word.split_at(fitting(word, room));
                    lines.push(part.to_owned());
                    word = rest;
                }
            }
        }
    }
    let labels = std::iter::once(label.to_owned()).chain(std::iter::repeat(" ".repeat(indent)));
    labels.zip(lines).map(|(label, line)| label + &line).collect()
}

/// Returns the length in bytes of the longest beginning of a text that fits into `width` columns.
fn fitting(text: &str, width: usize) -> usize {
    let mut used = 0;
    let is_beyond = |(_, char): &(usize, char)| {
        used += char.width().unwrap_or(0);
        used > width
    };
    text.char_indices().find(is_beyond).map_or(text.len(), |(at, _)| at)
}
