//! Messages on their way, from the trace.

use actors::types::{Msg, SimTypes};
use document::text::join_words;
use judge::facts::{Failover, Succession};
use judge::peers::{PeerMessage, message_behind};
use kernel::{Delivery, Health, ProcessId, Record, RecordId, RecordKind, SimTime};

use super::phrases::{self, Phrase};
use super::{MessageView, Moment};
use crate::present::run::Run;

/// Number of records before an instant that are searched for messages in flight.
const SEARCHED_RECORDS: usize = 20_000;
/// Number of messages in a view.
const MESSAGES_MAX: usize = 32;

/// The way of one message.
#[derive(Clone, Copy)]
pub(super) struct Flight<'a> {
    pub(super) record: &'a Record<SimTypes>,
    pub(super) to: ProcessId,
    pub(super) msg: &'a Msg,
    /// Time of the arrival. A message that is lost takes the usual delay of its link.
    pub(super) ends: SimTime,
    delivery: Delivery,
}

impl<'a> Flight<'a> {
    /// Returns the flight that begins in a record. A worker and its sidecar are one process in the
    /// picture, so their messages have none.
    pub(super) fn of(run: &Run, record: &'a Record<SimTypes>) -> Option<Self> {
        let RecordKind::Sent { to, ref msg, delivery } = record.what else { return None };
        let ends = match delivery {
            Delivery::Arrives(at) | Delivery::ArrivesTwice(at, _) | Delivery::Refused(at) => at,
            Delivery::Lost | Delivery::Cut => record.at + run.usual_delay(record.process, to),
        };
        (!matches!(msg, Msg::Sidecar(_)) && to != record.process).then_some(Self {
            record,
            to,
            msg,
            ends,
            delivery,
        })
    }

    pub(super) fn midpoint(&self) -> SimTime {
        self.record.at + self.ends.since(self.record.at).scaled(1, 2)
    }

    fn is_shown(&self, run: &Run, heartbeats: bool) -> bool {
        heartbeats || !phrases::is_heartbeat(run, self.record)
    }

    /// Returns why the message does not arrive.
    pub(super) fn loss(&self, run: &Run) -> Option<&'static str> {
        match self.delivery {
            Delivery::Lost => Some("the network loses it"),
            Delivery::Cut | Delivery::Refused(_) => Some("the link is cut"),
            Delivery::Arrives(at) | Delivery::ArrivesTwice(at, _) => {
                (Moment { run, at }.health(self.to) == Health::Down).then_some("the receiver is down")
            }
        }
    }

    /// Returns true for the vote with which the receiver won an election.
    fn decides(&self, run: &Run) -> bool {
        let terms = &run.facts.leader_terms;
        let later = &terms[terms.partition_point(|term| term.from < self.ends)..];
        let vote =
            later.iter().find(|term| term.process == self.to).and_then(|term| vote_behind(run, term.record));
        vote.and_then(|vote| run.trace.get(vote)).is_some_and(|vote| std::ptr::eq(vote, self.record))
    }
}

/// Returns the record that sent the vote which caused the note of a new leader.
pub(crate) fn vote_behind(run: &Run, note: RecordId) -> Option<RecordId> {
    let sent = message_behind(&run.trace, note)?;
    PeerMessage::is_granted_vote(run.trace.get(sent)?).then_some(sent)
}

/// Returns the number of records up to and including an instant.
pub(super) fn records_until(run: &Run, at: SimTime) -> usize {
    run.trace.records().partition_point(|record| record.at <= at)
}

/// Returns the records that send a message between two instants, both included.
pub(crate) fn sent_between(
    run: &Run,
    from: SimTime,
    until: SimTime,
) -> impl Iterator<Item = (RecordId, &Record<SimTypes>)> {
    let records = run.trace.records();
    let first = records.partition_point(|record| record.at < from);
    let later = (first as u32..).map(RecordId).zip(&records[first..]);
    later
        .take_while(move |(_, record)| record.at <= until)
        .filter(|(_, record)| matches!(record.what, RecordKind::Sent { .. }))
}

/// Returns the messages in flight, and a sentence about the first of them.
pub(super) fn in_flight(moment: Moment<'_>, heartbeats: bool) -> (Vec<MessageView>, Option<String>) {
    let Moment { run, at } = moment;
    let end = records_until(run, at);
    let recent = run.trace.records()[end.saturating_sub(SEARCHED_RECORDS)..end].iter();
    let mut flights: Vec<Flight<'_>> = recent
        .filter_map(|record| Flight::of(run, record))
        .filter(|flight| (at < flight.ends || at == flight.record.at) && flight.is_shown(run, heartbeats))
        .collect();
    let distance = |flight: &Flight<'_>| flight.midpoint().as_micros().abs_diff(at.as_micros());
    kernel::order::by_key(&mut flights, |flight| distance(flight));
    flights.truncate(MESSAGES_MAX);
    kernel::order::by_key(&mut flights, |flight| {
        (distance(flight), !flight.decides(run), !flight.is_shown(run, false), flight.loss(run).is_some())
    });
    let phrases: Vec<Phrase> =
        flights.iter().map(|flight| phrases::phrase(run, flight.record, flight.msg)).collect();
    let view = |(flight, phrase): (&Flight<'_>, &Phrase)| {
        let whole = flight.ends.since(flight.record.at).display_micros();
        MessageView {
            from: run.topology.lock_owner(flight.record.process),
            to: run.topology.lock_owner(flight.to),
            name: phrase.name.clone(),
            progress: if whole == 0 {
                0.5
            } else {
                at.since(flight.record.at).display_micros() as f64 / whole as f64
            },
            is_lost: flight.loss(run).is_some(),
            tone: phrase.tone,
        }
    };
    (flights.iter().zip(&phrases).map(view).collect(), sentence(run, &flights, &phrases))
}

/// Describes the first flight, together with those of the same message to other receivers.
pub(super) fn sentence(run: &Run, flights: &[Flight<'_>], phrases: &[Phrase]) -> Option<String> {
    let (first, phrase) = (flights.first()?, phrases.first()?);
    let mut copies: Vec<&Flight<'_>> = Vec::new();
    for (flight, other) in flights.iter().zip(phrases) {
        let is_copy = (flight.record.process, flight.record.at) == (first.record.process, first.record.at);
        if is_copy && other == phrase && copies.iter().all(|copy| copy.to != flight.to) {
            copies.push(flight);
        }
    }
    kernel::order::by_key(&mut copies, |flight| flight.to);
    let names = |keep: &dyn Fn(&Flight<'_>) -> bool| {
        let names: Vec<&str> =
            copies.iter().filter(|copy| keep(copy)).map(|copy| run.name(copy.to)).collect();
        join_words(&names, "and")
    };
    let mut text = phrase.sentence(&names(&|_| true));
    if first.decides(run) {
        text += " When it arrives, it makes a majority.";
    }
    if let Some(why) = copies.iter().find_map(|copy| copy.loss(run)) {
        let receivers = names(&|copy| copy.loss(run) == Some(why));
        text += &format!(" The message does not reach {receivers}: {why}.");
    }
    Some(text)
}

/// Returns the next or the previous instant at which a message is in the middle of its way.
pub fn step(run: &Run, at: SimTime, forward: bool, heartbeats: bool) -> Option<SimTime> {
    let (records, end) = (run.trace.records(), records_until(run, at));
    let start = end.saturating_sub(SEARCHED_RECORDS);
    let midpoint = |record, is_better: &dyn Fn(SimTime) -> bool| {
        let flight = Flight::of(run, record)?;
        let midpoint = flight.midpoint();
        (midpoint <= run.end() && is_better(midpoint) && flight.is_shown(run, heartbeats)).then_some(midpoint)
    };
    let mut best: Option<SimTime> = None;
    if forward {
        for record in &records[start..] {
            if best.is_some_and(|best| record.at >= best) {
                break;
            }
            best = midpoint(record, &|next| next > at && best.is_none_or(|best| next < best)).or(best);
        }
    } else {
        for (index, record) in records[..end].iter().enumerate().rev() {
            if best.is_some() && index < start {
                break;
            }
            best = midpoint(record, &|next| next < at && Some(next) > best).or(best);
        }
    }
    best
}

/// Returns the instant that decides a failover: when the vote that gives the successor its majority
/// is in the middle of its way, or else the instant of the promotion or the restart.
pub fn deciding_instant(run: &Run, failover: &Failover) -> Option<SimTime> {
    let (successor, since) = failover.successor?;
    let mut terms = run.facts.leader_terms.iter().filter(|_| failover.how == Succession::Election);
    let term = terms.find(|term| (term.process, term.from) == (successor, since));
    let vote = term.and_then(|term| Flight::of(run, run.trace.get(vote_behind(run, term.record)?)?));
    Some(vote.map_or(since, |vote| vote.midpoint()))
}
