//! The events of one lock, on one clock and with their parties.

mod clocks;
mod cycles;
mod demotions;
mod leaders;
mod parties;
mod sessions;
mod stalls;

use kernel::Map;

pub(crate) use self::cycles::SILENCE_MAX;
pub(crate) use self::demotions::DEMOTION_MAX;
pub(crate) use self::sessions::{is_session_timeout, request_for};
use self::stalls::Stall;
use crate::formats::{Family, Nuance};
use crate::read::{Dated, Entries, Entry, Unread};
use crate::settings::Settings;
use crate::time::{self, MINUTE, Millis, SECOND};
use crate::{Cause, Input, Kind, Observed};

/// An event. Its time is in the zone of the history.
#[derive(Clone, Debug)]
pub(crate) struct Event {
    pub(crate) at: Millis,
    /// Index in [`History::parties`].
    pub(crate) party: usize,
    pub(crate) kind: Kind,
    pub(crate) entry: Entry,
    /// True if `entry` is a line of another party, which names this one as the holder.
    pub(crate) is_inferred: bool,
    /// The stall that ends with this event.
    pub(crate) stall: Option<Stall>,
    /// True for a failed request if the lines rule out an answer since the one before.
    pub(crate) continues_outage: bool,
}

impl Event {
    /// Returns the time of the first line about the event.
    pub(crate) fn first_reported(&self) -> Millis {
        self.at - self.stall.as_ref().map_or(0, |stall| stall.length)
    }

    /// Returns whether the party holds the lock, or acts as its holder.
    pub(crate) fn shows_holder(&self) -> bool {
        self.kind.holds() || self.entry.nuance == Nuance::OfHolder
    }

    /// Returns whether the party waits for the lock.
    pub(crate) fn shows_candidate(&self) -> bool {
        matches!(self.kind, Kind::Waiting | Kind::Follows) || self.entry.nuance == Nuance::OfCandidate
    }

    /// Returns whether a request did not get through to a working lock service.
    pub(crate) fn is_outage(&self) -> bool {
        // Without a cause, nothing shows that a release was even sent.
        let may_be_unsent = self.entry.nuance == Nuance::Release && self.entry.reason.is_none();
        matches!(self.kind, Kind::RequestFailed | Kind::Suspended)
            && !may_be_unsent
            && !matches!(self.entry.cause(), Some(Cause::NotSent | Cause::Conflict | Cause::Gone))
    }
}

/// Returns the inputs and the numbers of the lines that show some events.
pub(crate) fn places<'a>(events: impl IntoIterator<Item = &'a Event>) -> Map<(usize, u64), ()> {
    let mut places = Map::new();
    for event in events {
        places.insert(event.entry.place(), ());
    }
    places
}

pub(crate) struct History {
    pub(crate) family: Family,
    /// Events in the order of time.
    pub(crate) events: Vec<Event>,
    /// Names of the parties. They are valid names of workers.
    pub(crate) parties: Vec<String>,
    /// Name of the lease.
    pub(crate) lock: Option<String>,
    /// Time by which the zone is ahead of UTC, if a line has one.
    pub(crate) zone: Option<Millis>,
    /// Parts of the date that at least one line has.
    pub(crate) dated: Dated,
    /// Party whose times were moved into the zone of the others, and by how much.
    pub(crate) moved: Option<(usize, Millis)>,
    /// Session timeouts that the lines give, each with its session and party.
    pub(crate) timeouts: Vec<Event>,
    /// Lines in which a client asks for a session timeout.
    pub(crate) requests: Vec<Event>,
    /// Sentences about lines that were not used.
    pub(crate) notes: Vec<String>,
    pub(crate) inputs: Vec<Input>,
    /// One for each input.
    pub(crate) unread: Vec<Unread>,
}

/// Returns how much a group of events says about an incident.
fn weight<'a>(entries: impl Iterator<Item = &'a Entry>) -> [usize; 3] {
    entries.fold([0; 3], |[losses, failures, all], entry| {
        let is = |kind| usize::from(entry.kind == kind);
        [losses.max(is(Kind::GaveUp)), failures + is(Kind::RequestFailed), all + 1 - is(Kind::Paused)]
    })
}

impl History {
    /// Returns the library whose lines say the most.
    pub(crate) fn family(entries: &Entries) -> Option<Family> {
        let of = |family: Family| weight(entries.kept.iter().filter(|entry| entry.writer.family == family));
        Family::ALL.into_iter().filter(|family| of(*family)[2] > 0).max_by_key(|family| of(*family))
    }

    pub(crate) fn new(
        family: Family,
        entries: Entries,
        mut inputs: Vec<Input>,
        unread: Vec<Unread>,
        settings: &Settings,
    ) -> Self {
        let Entries { mut kept, left_out, .. } = entries;
        let mut notes = Vec::new();
        if left_out > 0 {
            notes.push(format!(
                "The logs have too many events: {} in the middle were left out, and can hide an incident.",
                document::text::count(left_out)
            ));
        }
        for other in Family::ALL {
            if other != family
                && kept.iter().any(|entry| entry.writer.family == other && entry.kind != Kind::Paused)
            {
                notes.push(format!("The lines of {} were not used. Import them on their own.", other.name()));
            }
        }
        kept.retain(|entry| entry.writer.family == family);
        let lock = if family == Family::ClientGo { keep_one_lease(&mut kept, &mut notes) } else { None };
        for (index, input) in inputs.iter_mut().enumerate() {
            input.is_used =
                input.configured == Some(family) || kept.iter().any(|entry| entry.writer.input == index);
            input.preset = input.preset.filter(|_| !input.is_used);
            (input.unread, input.first_unread) = unread[index].total(family);
        }
        let dated = kept.iter().map(|entry| entry.stamp.dated).max().unwrap_or(Dated::No);
        let (mut events, zone) = clocks::on_one_clock(kept);
        let mut parties = parties::assign(&mut events, &inputs);
        let moved = clocks::align_zones(&mut events);
        kernel::order::by_key(&mut events, |event| event.at);
        let is_request = |event: &Event| event.entry.nuance == Nuance::AsksForSession;
        let (requests, mut events): (Vec<Event>, Vec<Event>) = events.into_iter().partition(is_request);
        match family {
            Family::ClientGo => parties::drop_mixed(&mut events, &parties, &mut notes),
            Family::Patroni => {
                demotions::connect(&mut events, parties.len());
                cycles::connect(&mut events, parties.len());
            }
            Family::Zookeeper => events = stalls::with_stalls(events, parties.len()),
        }
        let has_timeout = |event: &&Event| {
            matches!(event.kind, Kind::Connected | Kind::GaveUp) && event.entry.duration.is_some()
        };
        let timeouts: Vec<Event> = events.iter().filter(has_timeout).cloned().collect();
        let events =
            sessions::with_expiries(events, &timeouts, &requests, settings.ends_sessions, &mut notes);
        let events = without_repetitions(events, parties.len());
        let events = leaders::with_named_leaders(&events, &mut parties, &mut notes);
        Self { family, events, parties, lock, zone, dated, moved, timeouts, requests, notes, inputs, unread }
    }

    pub(crate) fn of(&self, party: usize) -> impl DoubleEndedIterator<Item = &Event> + Clone {
        self.events.iter().filter(move |event| event.party == party)
    }

    /// Returns the first failed request of a candidate, if no line shows a holder.
    pub(crate) fn blocked(&self) -> Option<&Event> {
        if self.family == Family::Zookeeper || self.events.iter().any(Event::shows_holder) {
            return None;
        }
        self.events.iter().find(|event| event.is_outage())
    }

    /// Returns the party that the line of a follower names as the holder.
    pub(crate) fn leader_in(&self, event: &Event) -> Option<usize> {
        let name = event.entry.leader.as_ref()?;
        self.parties.iter().position(|party| party == name)
    }

    pub(crate) fn date(&self, at: Millis) -> String {
        match self.dated {
            Dated::Fully => time::date(at),
            Dated::WithoutYear => time::date(at).split_off("2026-".len()),
            Dated::No => String::new(),
        }
    }

    pub(crate) fn observed(&self, event: &Event) -> Observed {
        Observed {
            at: time::clock(event.at),
            date: self.date(event.at),
            party: self.parties[event.party].clone(),
            kind: event.kind,
            cause: event.entry.cause().filter(|_| event.kind == Kind::RequestFailed),
            input: self.inputs[event.entry.writer.input].name.clone(),
            line: event.entry.line.number,
        }
    }
}

/// Keeps the events of the lease whose lines say the most, and returns its name.
fn keep_one_lease(entries: &mut Vec<Entry>, notes: &mut Vec<String>) -> Option<String> {
    let mut named: Vec<&Entry> = entries.iter().filter(|entry| entry.subject.is_some()).collect();
    kernel::order::by_key(&mut named, |entry| entry.subject.as_deref());
    let leases = || named.chunk_by(|a, b| a.subject == b.subject);
    let chosen = leases().rev().max_by_key(|lease| weight(lease.iter().copied()))?[0].subject.clone()?;
    let count = leases().count();
    if count > 1 {
        let mut others = named.iter().filter(|entry| entry.subject.as_ref() != Some(&chosen));
        let loss =
            others.clone().find(|entry| entry.kind == Kind::GaveUp).and_then(|loss| loss.subject.as_ref());
        let loss =
            loss.map(|lease| format!(" The holder of {lease} gave up: import its lines on their own."));
        let cause = others
            .find_map(|entry| entry.reason.filter(|reason| !reason.is_vague()))
            .map(|reason| format!(" The others show {}.", reason.label));
        notes.push(format!(
            "The lines name {count} leases. Only those of {chosen} were used.{}{}",
            cause.unwrap_or_default(),
            loss.unwrap_or_default()
        ));
    }
    // A candidate's line without the name of a lease can be about any of them.
    let is_clear = |entry: &Entry| count == 1 || entry.kind != Kind::Follows;
    entries.retain(|entry| entry.subject.as_ref().map_or(is_clear(entry), |name| *name == chosen));
    Some(chosen)
}

/// Keeps one event for each loss and each orderly stop, although libraries write several lines about them.
fn without_repetitions(events: Vec<Event>, parties: usize) -> Vec<Event> {
    #[derive(Clone, Default)]
    struct State {
        /// Index of the loss or the stop, if the party has not begun again since.
        ended: Option<usize>,
        last_loss: Option<Millis>,
        is_candidate: bool,
    }
    let mut states = vec![State::default(); parties];
    let mut kept: Vec<Option<Event>> = Vec::new();
    for mut event in events {
        let state = &mut states[event.party];
        let is_session = event.entry.writer.family == Family::Zookeeper;
        let is_loss = matches!(event.kind, Kind::GaveUp | Kind::Stopped);
        let was_no_stop = |end: &mut Event| match end.entry.nuance {
            _ if event.at - end.at >= MINUTE => false,
            Nuance::OfDatabase => is_loss || event.kind.holds(),
            Nuance::Cleanup => is_loss,
            _ => false,
        };
        state.ended = state.ended.filter(|index| kept[*index].take_if(was_no_stop).is_none());
        let ended = state.ended.and_then(|index| kept[index].as_mut());
        let ended = ended.filter(|end| end.entry.subject == event.entry.subject || !is_session);
        match (event.kind, ended) {
            (Kind::Stopped, Some(end)) if end.kind == Kind::ShutDown => continue,
            // At its shutdown, a candidate logs the same line as a holder that has lost the lock.
            (Kind::Stopped, None) if state.is_candidate => event.kind = Kind::ShutDown,
            (Kind::Stopped, None) => (event.kind, event.entry.nuance) = (Kind::GaveUp, Nuance::LastWords),
            // A manager works until it stops its parts.
            (Kind::ShutDown, Some(end))
                if (end.kind, event.entry.nuance) == (Kind::GaveUp, Nuance::Cleanup)
                    && (SECOND..MINUTE).contains(&(event.at - end.at)) =>
            {
                event.kind = Kind::Stopped;
            }
            (Kind::GaveUp | Kind::ShutDown, Some(end)) if event.at - end.at < 5 * MINUTE => {
                end.entry.reason = end.entry.reason.or(event.entry.reason);
                // The program has said why it stops.
                if end.entry.nuance == Nuance::Cleanup && event.entry.nuance == Nuance::None {
                    end.entry.nuance = Nuance::None;
                }
                continue;
            }
            // Curator can report the loss after it has opened the next session.
            (Kind::GaveUp, _)
                if is_session && state.last_loss.is_some_and(|at| event.at - at < 5 * SECOND) =>
            {
                continue;
            }
            _ => {}
        }
        state.is_candidate = event.shows_candidate() || (state.is_candidate && !event.shows_holder());
        match event.kind {
            Kind::GaveUp => (state.ended, state.last_loss) = (Some(kept.len()), Some(event.at)),
            Kind::ShutDown => state.ended = Some(kept.len()),
            Kind::Waiting | Kind::Acquired | Kind::Renewed | Kind::Connected => state.ended = None,
            _ => {}
        }
        kept.push(Some(event));
    }
    kept.into_iter().flatten().collect()
}
