//! Reports the outcomes for every value as text for a terminal.

use std::fmt::Write as _;

use document::FaultKey;
use document::Owner;
use document::model::{Fault, Scenario};
use document::product::Evidence;
use document::text::{count, exact_time, join_words, length, seconds};
use explore::{Interval, LongestSafe, Odds, Outcome, Strip, Vary};
use kernel::Span;
use scenario::report::Columns;
use scenario::{Availability, Tone};

use crate::wrap::paragraph;

/// Number of characters in the picture of a strip.
const WIDTH: u64 = 60;
/// Property of values, its character in pictures, the character's meaning, and the start of a sentence.
type Symbol = (fn(&Interval) -> bool, char, &'static str, &'static str);
/// From the worst to the best.
const SYMBOLS: [Symbol; 9] = [
    (
        |values| values.violates_safety() && !values.has_concurrent_work(),
        '#',
        "safety violation",
        "Safety is violated",
    ),
    (Interval::has_concurrent_work, '2', "two workers at once", "Two workers work at once"),
    (
        |values| values.has(Availability::NoProgress),
        '~',
        "unfinished work",
        "Unfinished work that no worker can do",
    ),
    (|values| values.unsettled().is_some(), '?', "unknown", "The outcome is unknown"),
    (Interval::is_unexamined, '?', "not examined", "Not examined"),
    (|values| values.has(Availability::Stuck), '=', "stuck lock", "The lock is stuck"),
    (|values| values.has(Availability::Lost), '-', "lost lock", "A holder loses the lock"),
    (|values| values.outcome == Outcome::Invalid, 'x', "invalid", "The scenario is invalid"),
    (|values| values.outcome == Outcome::Safe, '.', "no violation", ""),
];
/// Maximum number of ranges in a sentence.
const RANGES_MAX: usize = 6;
/// Maximum number of rows in a table.
const ROWS_MAX: usize = 30;

pub(super) fn table(scenario: &Scenario, vary: &Vary, odds: &Odds) -> String {
    let mut out = paragraph(&scenario.title) + "\n";
    let evidence = if odds.share(Outcome::Safe) > 0.0 { Evidence::of(scenario) } else { Evidence::default() };
    let condition = evidence.condition().unwrap_or_default();
    if evidence.is_open() {
        out += &paragraph(&format!(
            "Where these runs have no damage, the outcome in a real system is unknown. {condition}"
        ));
        out.push('\n');
    }
    match (&odds.second, odds.rows.as_slice()) {
        (None, [(_, strip)]) => {
            one(&mut out, vary, strip, odds.longest_safe.as_ref(), target(scenario, vary))
        }
        (second, rows) => {
            let second = second.as_ref().map_or("", |second| &second.path);
            map(&mut out, vary, second, rows);
        }
    }
    out.push('\n');
    out += &proof(odds);
    if !evidence.is_open() && !condition.is_empty() {
        out += &paragraph(&condition);
    }
    out
}

/// Returns the process that the varied fault stops.
fn target<'a>(scenario: &'a Scenario, vary: &Vary) -> Option<&'a str> {
    let path = &vary.path;
    match scenario.fault.iter().find(|fault| Some(fault.id()) == path.name_of(Owner::Fault))? {
        Fault::Pause(pause) => Some(&pause.on),
        Fault::Suspend(suspension) => Some(&suspension.on),
        Fault::Crash(crash) => Some(&crash.on),
        _ => None,
    }
}

fn one(
    out: &mut String,
    vary: &Vary,
    strip: &Strip,
    longest_safe: Option<&LongestSafe>,
    target: Option<&str>,
) {
    let _ = writeln!(out, "{} from {} to {}", vary.path, length(vary.from), length(vary.to));
    let _ = writeln!(out, "\n  {}\n  {}\n", picture(strip), legend(&[strip]));
    let intervals = strip.tones();
    for (has, _, _, start) in SYMBOLS.into_iter().filter(|(.., start)| !start.is_empty()) {
        out.push_str(&sentence(start, has, strip));
    }
    if let Some(why) = strip.unsettled() {
        out.push_str(&paragraph(&format!(
            "Runs with an unknown outcome did not settle: {}.",
            scenario::unsettled_reason(why)
        )));
    }
    if strip.lacks_store() {
        out.push_str(&paragraph("The workers have no common store, so data is not judged."));
    } else if strip.share(Outcome::Safe) == 1.0 {
        let sampled = if strip.proven() < 1.0 { "sampled " } else { "" };
        out.push_str(&paragraph(&format!("No safety violation for any of the {sampled}{}.", values(vary))));
    }
    // Without harm, unfinished work is the news.
    if let Some(longest_safe) = longest_safe.filter(|_| strip.worst() != Outcome::Stalled) {
        out.push_str(&paragraph(
            &target.map_or_else(|| longest_safe.to_string(), |target| longest_safe.text_about(target)),
        ));
    }
    let mut columns = Columns::new("Outcomes", &["from", "to", "outcome", ""]);
    for interval in intervals.iter().take(ROWS_MAX) {
        let name = match (interval.outcome, interval.assessment) {
            (Outcome::Harm, _) if interval.has_concurrent_work() => "two workers at once",
            (Outcome::Safe, Some(assessment)) if assessment.tone() == Tone::Fault => {
                assessment.availability.name()
            }
            (outcome, _) => outcome.name(),
        }
        .to_owned();
        columns.row([exact_time(interval.from()), exact_time(interval.to()), name, numbers(interval)]);
    }
    columns.write(out);
    if intervals.len() > ROWS_MAX {
        let _ = writeln!(out, "  {} more: use --csv or --json", intervals.len() - ROWS_MAX);
    }
}

fn map(out: &mut String, vary: &Vary, second: &str, rows: &[(Option<Span>, Strip)]) {
    let _ = writeln!(out, "across: {} from {} to {}", vary.path, length(vary.from), length(vary.to));
    let _ = writeln!(out, "down:   {second}\n");
    let name = |value: &Option<Span>| value.map_or_else(String::new, length);
    let width = rows.iter().map(|(value, _)| name(value).chars().count()).max().unwrap_or(0);
    for (value, strip) in rows {
        let share = percent(strip.share_of(Interval::violates_safety));
        let _ = writeln!(out, "  {:>width$}  {}  violations {share}", name(value), picture(strip));
    }
    let strips: Vec<&Strip> = rows.iter().map(|(_, strip)| strip).collect();
    let _ = writeln!(out, "  {:width$}  {}", "", legend(&strips));
}

/// Returns a character for each part of the range: its worst outcome.
fn picture(strip: &Strip) -> String {
    let (first, last) = (strip.vary.from.as_micros(), strip.vary.to.as_micros());
    let start = |part: u64| first + (last - first) * part / WIDTH;
    let worst = |part: u64| {
        let (from, to) = (start(part), if part + 1 == WIDTH { last } else { start(part + 1) - 1 });
        let is_here = |interval: &&Interval| {
            interval.from().as_micros() <= to.max(from) && interval.to().as_micros() >= from
        };
        SYMBOLS.iter().find(|(has, ..)| strip.intervals().iter().filter(is_here).any(has))
    };
    (0..WIDTH).map(|part| worst(part).map_or(' ', |(_, symbol, ..)| *symbol)).collect()
}

/// Explains the characters of pictures.
fn legend(strips: &[&Strip]) -> String {
    let pictures: String = strips.iter().map(|strip| picture(strip)).collect();
    let occurs = |(has, symbol, ..): &&Symbol| {
        pictures.contains(*symbol) && strips.iter().any(|strip| strip.share_of(has) > 0.0)
    };
    let used = SYMBOLS.iter().filter(occurs);
    used.map(|(_, symbol, meaning, _)| format!("{symbol} {meaning}")).collect::<Vec<_>>().join("   ")
}

/// Returns a sentence about the values with a property, or nothing if there are none.
fn sentence(start: &str, has: fn(&Interval) -> bool, strip: &Strip) -> String {
    let mut ranges: Vec<String> = strip.ranges(has).iter().map(range).collect();
    if ranges.is_empty() {
        return String::new();
    }
    if ranges.len() > RANGES_MAX {
        let more = ranges.split_off(RANGES_MAX - 1);
        ranges.push(format!("{} more ranges", more.len()));
    }
    let share = percent(strip.share_of(has));
    paragraph(&format!("{start} for {share} of the {}: {}.", values(&strip.vary), join_words(&ranges, "and")))
}

fn range(interval: &Interval) -> String {
    match (exact_time(interval.from()), exact_time(interval.to())) {
        (from, to) if from == to => from,
        (from, to) => format!("{from} to {to}"),
    }
}

/// Returns what the values of a duration are: "start times".
fn values(vary: &Vary) -> &'static str {
    match &vary.path {
        path if path.is(FaultKey::AT) => "start times",
        path if path.is(FaultKey::FOR) => "lengths",
        _ => "values",
    }
}

/// Returns the numbers of the verdict that give an interval its outcome.
fn numbers(interval: &Interval) -> String {
    let amounts = interval.outcome.numbers().iter().filter_map(|number| {
        let (least, most) = (number.of(&interval.least), number.of(&interval.most));
        let amount = match least == most {
            true => most.text(),
            false => format!("{} to {}", least.text(), most.text()),
        };
        (!most.is_zero()).then(|| format!("{} = {amount}", number.name()))
    });
    amounts.collect::<Vec<_>>().join(", ")
}

/// Says how many of the results are proven.
fn proof(odds: &Odds) -> String {
    let runs = count(odds.runs());
    let values = odds.second.as_ref().map_or_else(String::new, |second| format!(" of {}", second.path));
    let (proven, rows) = (odds.proven(), odds.rows.len());
    let others = match odds.share(Outcome::Unknown) {
        0.0 => "sampled",
        unknown if proven + unknown > 1.0 - 1e-12 => "unknown",
        _ => "sampled or unknown",
    };
    let mut out = match proven {
        1.0 => format!("{runs} runs prove the outcome for every value, in whole milliseconds."),
        _ => format!(
            "{runs} runs prove the outcome for {} of the values. The others are {others}.",
            percent(proven)
        ),
    };
    if odds.second.is_some() {
        let _ =
            write!(out, "\nThis holds for the {rows} values{values} in the map. Others were not examined.");
    }
    paragraph(&out)
}

/// Formats a share as a percentage with one decimal. Only nothing is "0 %", and only all "100 %".
pub(crate) fn percent(share: f64) -> String {
    match share * 100.0 {
        some @ 0.0..0.1 if some > 0.0 => "less than 0.1 %".to_owned(),
        most @ 99.9..100.0 if most > 99.9 => "more than 99.9 %".to_owned(),
        percent => format!("{} %", seconds((percent * 10.0).round() as i64 * 100_000, 0)),
    }
}
