//! Adds what followers say about holders whose own lines are missing.

use std::ops::RangeInclusive;

use super::Event;
use super::parties::{free_names, is_valid};
use crate::Kind;
use crate::formats::Nuance;
use crate::time::{MINUTE, Millis, SECOND};

/// Holders that are added.
const LEADERS_MAX: usize = 8;
/// Time by which a follower can name a holder before that holder's own line.
const LEAD: Millis = 5 * SECOND;
/// Time after a loss for which the record usually still names the old holder.
const LEASE: Millis = 15 * SECOND;

struct Leaders<'a> {
    events: &'a [Event],
    parties: &'a mut Vec<String>,
    /// Number of the parties that have lines.
    logged: usize,
    /// Holders whose lines lack the name by which followers know them, each with the time in which a record can name it.
    unnamed: Vec<(usize, RangeInclusive<Millis>)>,
    /// Parties that have another name than in the lines of followers.
    aliases: Vec<(&'a str, usize)>,
    notes: Vec<String>,
}

/// Returns the events, and before each one that shows such a holder, an inferred event of that holder. Its time is only
/// the latest one at which the holder can have acquired the lock.
pub(super) fn with_named_leaders(
    events: &[Event],
    parties: &mut Vec<String>,
    notes: &mut Vec<String>,
) -> Vec<Event> {
    let mut leaders = Leaders::new(events, parties);
    let may_have_unnamed_holder = match events.iter().find(|event| has_held(event)) {
        Some(first) => first.kind == Kind::Acquired,
        None => events.iter().all(|event| event.entry.leader.is_none()),
    };
    let (mut all, mut holder, mut predecessor) = (Vec::new(), None, None);
    let mut inferred_at = Millis::MIN;
    for event in events {
        let follows_somebody = event.kind == Kind::Follows && event.entry.nuance != Nuance::Vacant;
        let named = match &event.entry.leader {
            Some(name) => leaders.party(name, event),
            None if follows_somebody && may_have_unnamed_holder && holder == predecessor => {
                Some(*predecessor.get_or_insert_with(|| leaders.add_letter("a holder that no line names")))
            }
            None => None,
        };
        if let Some(party) = named {
            // A holder can read the name of its successor before it gives up.
            if holder.is_none() && leaders.gives_up_soon(event) {
                holder = Some(event.party);
            }
            let is_new = holder != Some(party);
            if party >= leaders.logged || (is_new && !leaders.has_own_lines(party, event.at)) {
                let kind = if is_new && holder.is_some() { Kind::Acquired } else { Kind::Leads };
                all.push(Event { party, kind, is_inferred: true, ..event.clone() });
                (holder, inferred_at) = (Some(party), event.at);
            }
        }
        if event.kind.holds() || (has_held(event) && event.at > inferred_at + MINUTE) {
            holder = Some(event.party);
        }
        all.push(event.clone());
    }
    notes.extend(leaders.notes);
    all
}

fn has_held(event: &Event) -> bool {
    event.shows_holder() || event.kind == Kind::GaveUp
}

impl<'a> Leaders<'a> {
    fn new(events: &'a [Event], parties: &'a mut Vec<String>) -> Self {
        let mut named_in: Vec<Option<RangeInclusive<Millis>>> = vec![None; parties.len()];
        let mut is_named = vec![false; parties.len()];
        for event in events {
            is_named[event.party] |= event.entry.name.is_some();
            let times = &mut named_in[event.party];
            if has_held(event) || (event.kind == Kind::ShutDown && times.is_some()) {
                let from = times.as_ref().map_or(event.at - LEAD, |times| *times.start());
                *times = Some(from..=if event.kind.holds() { Millis::MAX } else { event.at + LEASE });
            }
            let leader = event.entry.leader.as_ref();
            if let Some(party) = leader.and_then(|name| parties.iter().position(|party| party == name)) {
                is_named[party] = true;
            }
        }
        let unnamed = (0..parties.len()).filter(|party| !is_named[*party]);
        let unnamed = unnamed.filter_map(|party| Some((party, named_in[party].clone()?))).collect();
        Self { events, logged: parties.len(), parties, unnamed, aliases: Vec::new(), notes: Vec::new() }
    }

    /// Returns the party that a follower's line names; `None` if that is a holder whose own lines lack the name, or if
    /// there are too many.
    fn party(&mut self, name: &'a str, line: &Event) -> Option<usize> {
        if let Some(known) = self.parties.iter().position(|party| party == name) {
            return Some(known);
        }
        if let Some((_, party)) = self.aliases.iter().find(|(alias, _)| *alias == name) {
            return (*party >= self.logged).then_some(*party);
        }
        let meant =
            self.unnamed.iter().position(|(party, times)| *party != line.party && times.contains(&line.at));
        if let Some(index) = meant {
            let (party, _) = self.unnamed.remove(index);
            if self.aliases.len() < LEADERS_MAX {
                self.notes.push(format!("The holder {name} is taken to be {}.", self.parties[party]));
            }
            self.aliases.push((name, party));
            return None;
        }
        if self.parties.len() >= self.logged + LEADERS_MAX {
            return None;
        }
        if is_valid(name) {
            self.parties.push(name.to_owned());
        } else {
            let party = self.add_letter(&format!("the holder named `{name}`"));
            self.aliases.push((name, party));
        }
        Some(self.parties.len() - 1)
    }

    /// Adds a holder that has no name which a worker can have.
    fn add_letter(&mut self, meaning: &str) -> usize {
        let letter = free_names(self.parties).next().unwrap_or_default();
        self.notes.push(format!("{letter} stands for {meaning}."));
        self.parties.push(letter);
        self.parties.len() - 1
    }

    /// Returns the events of a party from a time until a minute after another one.
    fn between(&self, party: usize, from: Millis, at: Millis) -> impl Iterator<Item = &Event> {
        let later = &self.events[self.events.partition_point(|event| event.at < from)..];
        later
            .iter()
            .take_while(move |event| event.at <= at + MINUTE)
            .filter(move |event| event.party == party)
    }

    /// Returns whether a party's own lines show it as the holder within a minute of a time.
    fn has_own_lines(&self, party: usize, at: Millis) -> bool {
        self.between(party, at - MINUTE, at).any(has_held)
    }

    /// Returns whether the writer of a line gives up within a minute, without an acquisition in between.
    fn gives_up_soon(&self, line: &Event) -> bool {
        let next = self.between(line.party, line.at, line.at).find(|event| has_held(event));
        next.is_some_and(|event| !event.kind.holds())
    }
}
