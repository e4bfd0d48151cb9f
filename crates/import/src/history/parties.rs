//! Decides which process wrote each line.

use document::Document;
use kernel::Map;

use super::Event;
use crate::formats::Family;
use crate::time::{MINUTE, Millis, SECOND};
use crate::{Input, Kind};

/// Parties that keep the name from their log. Each of these names has to be checked.
const NAMED_MAX: usize = 200;

/// Consecutive lines of one process.
struct Section {
    input: usize,
    /// Name that the party gives itself.
    name: Option<String>,
    /// Pod, container or host.
    source: Option<String>,
    first_at: Millis,
    last: Kind,
    last_at: Millis,
    /// Earlier section of the same party.
    continues: Option<usize>,
}

/// Sets the party of each event, and returns the names of the parties. Drops lines that appear twice.
pub(super) fn assign(events: &mut Vec<Event>, inputs: &[Input]) -> Vec<String> {
    drop_copies(events);
    for lines in events.chunk_by_mut(|a, b| a.entry.writer.input == b.entry.writer.input) {
        let step = |pair: &[Event]| {
            let unit = if pair.iter().any(|line| line.entry.stamp.is_coarse) { SECOND } else { 1 };
            (pair[1].at / unit - pair[0].at / unit).signum()
        };
        let steps = |sign| lines.windows(2).filter(|pair| step(pair) == sign).count();
        // Collectors show the newest line first.
        if steps(-1) > steps(1).max(1) {
            lines.reverse();
        }
        // The order of lines is more exact than a time in whole seconds.
        for index in 1..lines.len() {
            let (before, line) = (lines[index - 1].at, &mut lines[index]);
            if line.entry.stamp.is_coarse && (0..SECOND).contains(&(before - line.at)) {
                line.at = before;
            }
        }
    }
    let mut sections = sections(events);
    name_rotated(&mut sections);
    let mut wishes: Vec<(Option<&str>, usize)> = Vec::new();
    let mut by_name: Map<&str, usize> = Map::new();
    let mut party_of: Vec<usize> = Vec::new();
    for section in &sections {
        let name = section.name.as_deref().or(section.source.as_deref());
        let known = name.and_then(|name| by_name.get(&name).copied());
        let party = known.or(section.continues.map(|earlier| party_of[earlier])).unwrap_or_else(|| {
            wishes.push((name, section.input));
            wishes.len() - 1
        });
        if let Some(name) = name {
            by_name.insert(name, party);
        }
        party_of.push(party);
    }
    events.iter_mut().for_each(|event| event.party = party_of[event.party]);
    names(&wishes, inputs)
}

/// Drops the lines of candidates that are mixed with those of a holder of client-go. One process cannot find its
/// lease taken just after a renewal.
pub(super) fn drop_mixed(events: &mut Vec<Event>, parties: &[String], notes: &mut Vec<String>) {
    let mut held = vec![Millis::MIN; parties.len()];
    let mixed = events.iter().find(|event| {
        if event.kind.holds() {
            held[event.party] = event.at;
        }
        event.kind == Kind::Follows && event.at < held[event.party] + 3 * SECOND
    });
    if let Some(party) = mixed.map(|event| event.party) {
        events.retain(|event| event.party != party || !matches!(event.kind, Kind::Follows | Kind::Waiting));
        notes.push(format!(
            "The lines of {} come from several processes, so they can be misread. Import each log on its own.",
            parties[party]
        ));
    }
}

/// Drops a line if an earlier one of the same process has the same time and meaning, as klog writes errors twice
/// and pasted excerpts overlap.
fn drop_copies(events: &mut Vec<Event>) {
    fn key(event: &Event) -> impl Ord {
        let (entry, writer) = (&event.entry, &event.entry.writer);
        let party = (writer.input, &writer.source, writer.process, &entry.name);
        (event.at, event.kind, entry.cause(), entry.duration, entry.closes, &entry.subject, party)
    }
    let mut indices: Vec<usize> = (0..events.len()).collect();
    kernel::order::by_key(&mut indices, |index| key(&events[*index]));
    let mut is_copy = vec![false; events.len()];
    for pair in indices.windows(2) {
        is_copy[pair[1]] = key(&events[pair[0]]) == key(&events[pair[1]]);
    }
    let mut is_copy = is_copy.into_iter();
    events.retain(|_| is_copy.next() == Some(false));
}

/// Splits the inputs where another process begins, and sets the party of each event to its section.
fn sections(events: &mut [Event]) -> Vec<Section> {
    let mut sections: Vec<Section> = Vec::new();
    let mut open = Map::new();
    for event in events {
        let writer = &event.entry.writer;
        let key = (writer.input, writer.source.clone(), writer.process);
        let name = event.entry.name.as_ref();
        let current = open.get(&key).copied().filter(|index: &usize| {
            let section = &sections[*index];
            let is_other = name.zip(section.name.as_ref()).is_some_and(|(new, old)| new != old);
            let is_earlier = event.at < section.last_at - 2 * SECOND;
            // A process of client-go announces each attempt, so this line is that of another one.
            let is_successor = writer.family == Family::ClientGo
                && matches!(
                    (section.last, event.kind),
                    (Kind::Acquired, Kind::Acquired)
                        | (Kind::GaveUp | Kind::Stopped, Kind::Acquired | Kind::Follows)
                );
            !(is_other || is_earlier || is_successor)
        });
        event.party = current.unwrap_or_else(|| {
            let is_restart = |last: &Section| {
                (last.input, &last.source) == (writer.input, &writer.source)
                    && event.kind == Kind::Waiting
                    && matches!(last.last, Kind::GaveUp | Kind::Stopped | Kind::ShutDown)
                    && last.last_at <= event.at
            };
            let continues = sections.last().filter(|last| is_restart(last)).map(|_| sections.len() - 1);
            let (source, last, last_at) = (writer.source.clone(), event.kind, event.at);
            sections.push(Section {
                input: writer.input,
                name: None,
                source,
                first_at: last_at,
                last,
                last_at,
                continues,
            });
            open.insert(key, sections.len() - 1);
            sections.len() - 1
        });
        let section = &mut sections[event.party];
        if name.is_some() {
            section.name = name.cloned();
        }
        section.last_at = event.at;
        let has_ended = matches!(section.last, Kind::GaveUp | Kind::ShutDown);
        if event.kind != Kind::RequestFailed || !has_ended {
            section.last = event.kind;
        }
    }
    sections
}

/// Gives a section without a name that of the only named party in its input, if it ends just before that party's lines.
/// Such a section is an older file of the same log.
fn name_rotated(sections: &mut [Section]) {
    for sections in sections.chunk_by_mut(|a, b| a.input == b.input) {
        let mut named = sections.iter().filter_map(|section| Some((section.name.clone()?, section.first_at)));
        let Some((name, first_at)) = named.next() else { continue };
        if named.next().is_some() {
            continue;
        }
        for section in sections {
            let is_just_before = (0..MINUTE).contains(&(first_at - section.last_at));
            if section.name.is_none() && section.source.is_none() && is_just_before {
                section.name = Some(name.clone());
            }
        }
    }
}

/// Returns a name for each party: its own, or a letter.
fn names(wishes: &[(Option<&str>, usize)], inputs: &[Input]) -> Vec<String> {
    let own = |(index, (name, _)): (usize, &(Option<&str>, usize))| {
        name.filter(|name| index < NAMED_MAX && is_valid(name)).map(str::to_owned)
    };
    let mut names: Vec<Option<String>> = wishes.iter().enumerate().map(own).collect();
    // The party of "b.log" is B, whatever the order of the inputs.
    for (index, (_, input)) in wishes.iter().enumerate().take(NAMED_MAX) {
        let file = inputs[*input].name.rsplit(['/', '\\']).next().unwrap_or_default();
        let stem = Some(file.split('.').next().unwrap_or_default().to_ascii_uppercase());
        let stem = stem.filter(|stem| matches!(stem.as_bytes(), [b'A'..=b'Z']));
        if names[index].is_none() && !names.contains(&stem) {
            names[index] = stem;
        }
    }
    let taken: Vec<String> = names.iter().flatten().cloned().collect();
    let mut free = free_names(&taken);
    names.into_iter().map(|name| name.or_else(|| free.next()).unwrap_or_default()).collect()
}

/// Returns the names for parties that have none.
pub(super) fn free_names(taken: &[String]) -> impl Iterator<Item = String> {
    let letters = ('A'..='Z').map(String::from);
    letters.chain((27..).map(|nth| format!("P{nth}"))).filter(|name| !taken.contains(name))
}

/// Returns whether a worker can have this name, which has no quotes.
pub(super) fn is_valid(name: &str) -> bool {
    let text = format!(
        "version = 1\ntitle = 'T'\nduration = '1s'\nlock.kind = 'etcd'\nworker = [{{ name = '{name}', program = [{{ work = '1s' }}] }}]"
    );
    Document::parse(&text).is_ok_and(|document| document.scenario().is_ok())
}
