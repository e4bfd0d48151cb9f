//! Lists the lines on which an answer rests, and those that were not understood.

use document::text::count;

use crate::formats::{Family, Nuance};
use crate::history::{Event, History, places};
use crate::model::compare::Mismatch;
use crate::model::incident::Incident;
use crate::model::timing::Timing;
use crate::read::Quote;
use crate::time::length;
use crate::{Input, Kind, Line, LineUse, sentences};

/// Events that are listed: the incident, the first one that the run lacks, and then the nearest to the incident.
const EVENTS_MAX: usize = 40;
/// Messages of an input that are listed as not understood.
const UNREAD_MAX: usize = 40;

/// An event to list.
struct Listed<'a> {
    event: &'a Event,
    used: LineUse,
    ends_series: bool,
}

/// Returns the inputs with their lines. The run contradicts the first `contradicted` of the `mismatches`, and lacks the others.
pub(crate) fn inputs(
    history: &History,
    incident: Option<&Incident>,
    timing: &Timing,
    mismatches: &[Mismatch],
    contradicted: usize,
) -> Vec<Input> {
    let mut inputs = history.inputs.clone();
    for (origin, setting) in &timing.origins {
        let reading = format!("sets {setting}");
        let line = Line { number: origin.line, text: None, reading, used: LineUse::Used };
        inputs[origin.input].lines.push(line);
    }
    let mut events = ends_of_series(history, incident, mismatches);
    let center = incident.map_or(0, |incident| incident.at);
    kernel::order::by_key(&mut events, |listed| {
        let is_main = incident.is_some_and(|incident| std::ptr::eq(incident.event, listed.event));
        let is_first_missing =
            mismatches.first().is_some_and(|first| is_same_line(first.event, listed.event));
        (!is_main, !is_first_missing, (listed.event.at - center).abs())
    });
    for Listed { event, used, ends_series } in events.into_iter().take(EVENTS_MAX) {
        let (entry, lines) = (&event.entry, &mut inputs[event.entry.writer.input].lines);
        let series = if ends_series { " (the last of a series)" } else { "" };
        let mut reading = format!("{}{series}", reading(history, event));
        for mismatch in
            mismatches[..contradicted].iter().filter(|mismatch| std::ptr::eq(mismatch.event, event))
        {
            reading = format!("{reading}; {}", sentences::in_run(history, mismatch));
        }
        lines.push(line(&entry.line, reading, used));
        if event.kind == Kind::RequestFailed
            && let Some(stall) = &event.stall
        {
            let reading = format!(
                "reports the same timeout as line {}, {} earlier",
                entry.line.number,
                length(stall.length)
            );
            lines.push(line(&stall.first_line, reading, used));
        }
        if let Some((quote, reason)) = entry.cause_line.as_ref().zip(entry.reason) {
            let reading = format!("shows {}, as the cause for line {}", reason.label, entry.line.number);
            lines.push(line(quote, reading, LineUse::Used));
        }
    }
    for (index, (input, unread)) in inputs.iter_mut().zip(&history.unread).enumerate() {
        let own = incident.map(|incident| &incident.event.entry).filter(|entry| entry.writer.input == index);
        let center = own.map_or(0, |entry| entry.line.number);
        let mut messages: Vec<_> = unread.of(history.family).collect();
        kernel::order::by_key(&mut messages, |message| message.first.number.abs_diff(center));
        input.unlisted = input.unread;
        for message in messages.into_iter().take(UNREAD_MAX) {
            input.unlisted -= message.count;
            let reading = match message.count - 1 {
                0 => String::new(),
                more => format!("{} more like it", count(more)),
            };
            input.lines.push(line(&message.first, reading, LineUse::NotUnderstood));
        }
        kernel::order::by_key(&mut input.lines, |line| line.number);
    }
    inputs
}

fn line(quote: &Quote, reading: String, used: LineUse) -> Line {
    Line { number: quote.number, text: quote.text(), reading, used }
}

fn is_same_line(one: &Event, other: &Event) -> bool {
    one.entry.place() == other.entry.place()
}

/// Returns the first and the last event of each series of a party's events that say the same.
fn ends_of_series<'a>(
    history: &'a History,
    incident: Option<&Incident>,
    mismatches: &[Mismatch],
) -> Vec<Listed<'a>> {
    let places = places(mismatches.iter().map(|mismatch| mismatch.event));
    // The start of the fault is derived from this line.
    let is_last_renewal = |event: &Event| {
        incident.is_some_and(|incident| {
            (event.party, event.kind, Some(event.at)) == (incident.holder, Kind::Renewed, incident.renewed)
        })
    };
    let used = |event: &Event| {
        if places.contains_key(&event.entry.place()) { LineUse::Missing } else { LineUse::Used }
    };
    let mut events: Vec<&Event> = history.events.iter().filter(|event| !event.is_inferred).collect();
    kernel::order::by_key(&mut events, |event| event.party);
    let mut listed = Vec::new();
    for series in events.chunk_by(|a, b| says_the_same(a, b) && used(a) == used(b) && !is_last_renewal(a)) {
        let (first, last) = (series[0], series[series.len() - 1]);
        listed.push(Listed { event: first, used: used(first), ends_series: false });
        if series.len() > 1 {
            listed.push(Listed { event: last, used: used(last), ends_series: series.len() > 2 });
        }
    }
    listed
}

fn says_the_same(earlier: &Event, later: &Event) -> bool {
    let (one, other) = (&earlier.entry, &later.entry);
    earlier.party == later.party
        && match (earlier.kind, later.kind) {
            (Kind::Leads | Kind::Renewed, Kind::Leads | Kind::Renewed) => true,
            (Kind::Follows, Kind::Follows) => {
                let is_same_leader =
                    one.leader.as_ref().zip(other.leader.as_ref()).is_none_or(|(a, b)| a == b);
                is_same_leader && one.nuance == other.nuance
            }
            (Kind::RequestFailed, Kind::RequestFailed) => {
                one.reason == other.reason && earlier.stall.is_none() && later.stall.is_none()
            }
            _ => false,
        }
}

/// Says what was taken from the line of an event.
fn reading(history: &History, event: &Event) -> String {
    let mut details = Vec::new();
    match (event.entry.reason, event.kind) {
        (Some(reason), _) if !reason.is_plain() => details.push(format!("it shows {}", reason.label)),
        (None, Kind::RequestFailed) => details.push("no known cause".to_owned()),
        _ => {}
    }
    let meaning = match (history.family, event.kind) {
        (_, Kind::Paused) => None,
        (Family::ClientGo, _) => Some("request timeout"),
        (_, Kind::Connected) => Some("session timeout"),
        (_, Kind::GaveUp) if event.entry.nuance != Nuance::Expired => Some("session timeout"),
        _ => Some("no answer for"),
    };
    if let Some((meaning, duration)) = meaning.zip(event.entry.duration) {
        details.push(format!("{meaning} {}", length(duration)));
    }
    if history.family == Family::Patroni {
        details.extend(event.entry.waited.map(|waited| format!("no answer for {}", length(waited))));
    }
    [vec![sentences::event_at(history, event)], details].concat().join("; ")
}
