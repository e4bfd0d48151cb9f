//! The messages of a range of time, each with the part that it plays.

use std::ops::Range;

use actors::types::{Msg, SimTypes};
use document::text::possessive;
use judge::peers::{PeerMessage, message_behind};
use judge::world::topology::Group;
use kernel::{ProcessId, Record, RecordId, RecordKind, SimTime};
use locks::RequestPurpose;

use super::flights::{self, Flight, records_until};
use super::phrases;
use crate::present::run::Run;

/// Number of records before a range that can send a message into it, and after it that can react to one.
const NEARBY_RECORDS: usize = 1_000;
/// Number of messages from a claim to its grant: the request, its forwarding, the append and the confirmation.
const HOPS_OF_CLAIM: usize = 4;

/// A message from its sending to its arrival.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Message {
    /// The record that sends it; [`RecordId::NONE`] for the copy of a grant that never leaves a Redis primary.
    pub record: RecordId,
    /// A sidecar counts as its worker.
    pub from: ProcessId,
    pub to: ProcessId,
    /// A copy that waits at a Redis primary begins with its grant.
    pub sent: SimTime,
    /// Time of the arrival. A message that is lost takes the usual delay of its link.
    pub ends: SimTime,
    pub is_lost: bool,
    pub is_answer: bool,
    /// True for a vote that is refused.
    pub is_refusal: bool,
    pub topic: Topic,
    pub prominence: Prominence,
    /// The worker that sends or receives the message, or whose entry it copies or confirms.
    pub worker: Option<ProcessId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    /// A request to a lock server or a store, or its answer.
    Request,
    /// Anything between lock servers that is no election.
    Replication,
    Election,
}

/// The importance of a message, from the least to the greatest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Prominence {
    /// An answer between servers, or an append without entries, that has no effect. Also any message of a store.
    Idle,
    /// A heartbeat, or an append without entries.
    Heartbeat,
    Ordinary,
    /// It leads to a grant, or it is part of the election that the focus marks.
    Strong,
    /// It is one of [`Focus::messages`](crate::Focus::messages).
    Deciding,
}

/// Returns the messages that are on their way between two instants, apart from writes to stores; `None` if more than
/// `most` are sent in that time. The work depends only on that range.
pub fn messages_between(run: &Run, from: SimTime, to: SimTime, most: usize) -> Option<Vec<Message>> {
    let records = run.trace.records();
    let (first, end) = (records.partition_point(|record| record.at < from), records_until(run, to));
    let mut sends =
        records[first..end].iter().filter(|record| matches!(record.what, RecordKind::Sent { .. }));
    if sends.nth(most).is_some() {
        return None;
    }
    let start = first.saturating_sub(NEARBY_RECORDS);
    let has_effect = effects(run, start, (end + NEARBY_RECORDS).min(records.len()));
    let (of_grants, election) = (messages_of_grants(run, from, to), marked_election(run));
    let mut all = Vec::new();
    for index in start..end {
        let id = RecordId(index as u32);
        let Some(flight) = Flight::of(run, &records[index]) else { continue };
        let is_write =
            matches!(flight.msg, Msg::Store(stores::Msg::Request { op, .. }) if op.precondition().is_some());
        if flight.ends < from || is_write {
            continue;
        }
        let mut message = Message::of(run, id, flight);
        if is_idle(&message, flight, has_effect[index - start]) {
            message.prominence = Prominence::Idle;
        } else if of_grants.contains(&id)
            || (election.contains(&message.sent) && counts_in_election(flight.record))
        {
            message.prominence = Prominence::Strong;
        }
        all.push(message);
    }
    Some(all)
}

fn is_idle(message: &Message, flight: Flight<'_>, has_effect: bool) -> bool {
    let is_refusal = matches!(
        PeerMessage::of(flight.record),
        Some(PeerMessage::Vote { is_granted: false, .. } | PeerMessage::Rejection)
    );
    let is_routine = only_commits(flight.record) || (message.is_answer && message.topic != Topic::Request);
    matches!(flight.msg, Msg::Store(_)) || (is_routine && !is_refusal && !has_effect)
}

/// Returns true if a record asks for a vote or gives one. Of the pre-votes, only a refusal counts.
fn counts_in_election(record: &Record<SimTypes>) -> bool {
    match PeerMessage::of(record) {
        Some(PeerMessage::VoteRequest { is_pre_vote, .. }) => !is_pre_vote,
        Some(PeerMessage::Vote { is_granted, is_pre_vote }) => !is_pre_vote || !is_granted,
        _ => false,
    }
}

/// Returns true if a record sends an append without entries.
fn only_commits(record: &Record<SimTypes>) -> bool {
    matches!(PeerMessage::of(record), Some(PeerMessage::Append { entries, .. }) if entries.is_empty())
}

/// Tells for each record of a range whether it sends a message that has an effect in that range: a commit, or any
/// reaction but a confirmation and an append without entries.
fn effects(run: &Run, start: usize, end: usize) -> Vec<bool> {
    let mut has_effect = vec![false; end - start];
    let mut mark = |sent: RecordId| {
        if let Some(has_effect) = sent.index().and_then(|sent| has_effect.get_mut(sent.checked_sub(start)?)) {
            *has_effect = true;
        }
    };
    let records = &run.trace.records()[start..end];
    for (id, record) in (start as u32..).map(RecordId).zip(records) {
        let is_confirmation = matches!(PeerMessage::of(record), Some(PeerMessage::Confirmation));
        if !matches!(record.what, RecordKind::Input(_)) && !is_confirmation && !only_commits(record) {
            message_behind(&run.trace, id).into_iter().for_each(&mut mark);
        }
    }
    if let (Some(first), Some(last)) = (records.first(), records.last()) {
        run.logs()
            .commits_between(first.at, last.at)
            .for_each(|commit| mark(run.logs().commits[commit].confirmation));
    }
    has_effect
}

/// Returns the requests that have led to the grants of a range, the confirmations that commit them, and the answers
/// from which their workers learn of them.
fn messages_of_grants(run: &Run, from: SimTime, to: SimTime) -> Vec<RecordId> {
    let (logs, beliefs) = (run.logs(), &run.facts.beliefs);
    let mut all = Vec::new();
    for commit in &logs.commits[logs.commits_between(from, to)] {
        if commit.entries.iter().any(|entry| logs.entries[*entry].decides_grant()) {
            all.push(commit.confirmation);
        }
    }
    let later = &beliefs[beliefs.partition_point(|belief| belief.from < from)..];
    for belief in later.iter().take_while(|belief| belief.from <= to) {
        all.extend(message_behind(&run.trace, belief.record));
        let Some(lease) = run.facts.lease_of(belief) else { continue };
        let earlier = std::iter::successors(message_behind(&run.trace, lease.record), |sent| {
            message_behind(&run.trace, *sent)
        });
        let is_claim = |sent: &RecordId| {
            let Some(Record { process, what: RecordKind::Sent { msg: Msg::Lock(msg), .. }, .. }) =
                run.trace.get(*sent)
            else {
                return false;
            };
            run.topology.lock_owner(*process) == lease.worker && msg.purpose() == Some(RequestPurpose::Claim)
        };
        all.extend(earlier.take(HOPS_OF_CLAIM).find(is_claim));
    }
    all
}

/// Returns the time from the start of the previous term to the end of the election that the focus marks. It is empty without one.
fn marked_election(run: &Run) -> Range<SimTime> {
    let Some(vote) = run.focus.messages.iter().find(|message| message.topic == Topic::Election) else {
        return Range::default();
    };
    let previous = run.facts.leader_terms.iter().rfind(|term| term.from <= vote.sent);
    previous.map_or(SimTime::ZERO, |term| term.from)..vote.ends
}

impl Message {
    fn of(run: &Run, id: RecordId, flight: Flight<'_>) -> Self {
        let (record, topology) = (flight.record, &run.topology);
        let (from, to) = (topology.lock_owner(record.process), topology.lock_owner(flight.to));
        let peer_message = PeerMessage::of(record);
        let topic = match (peer_message, flight.msg) {
            (
                Some(PeerMessage::VoteRequest { .. } | PeerMessage::Vote { .. } | PeerMessage::Suspicion),
                _,
            ) => Topic::Election,
            (_, Msg::Lock(msg)) if msg.is_between_servers() => Topic::Replication,
            _ => Topic::Request,
        };
        let request = message_behind(&run.trace, id);
        let is_heartbeat = phrases::is_heartbeat(run, record);
        let is_answer = match (peer_message, topic) {
            (Some(PeerMessage::Confirmation | PeerMessage::Rejection | PeerMessage::Vote { .. }), _) => true,
            (Some(_), _) => false,
            (None, Topic::Request) => is_answer_to_client(flight.msg),
            (None, _) => is_heartbeat && answers_heartbeat(run, id),
        };
        let entries = match peer_message {
            Some(PeerMessage::Confirmation) => {
                request.map(|request| carried(run, request)).unwrap_or_default()
            }
            _ => carried(run, id),
        };
        let entries = entries.iter().map(|entry| &run.logs().entries[*entry]);
        let of_grant = entries.clone().find(|entry| entry.decides_grant());
        let prominence = if is_heartbeat || only_commits(record) {
            Prominence::Heartbeat
        } else if of_grant.is_some() && !is_answer {
            Prominence::Strong
        } else {
            Prominence::Ordinary
        };
        let is_worker = |process: &ProcessId| {
            topology.members.get(process.index()).is_some_and(|member| member.group == Group::Workers)
        };
        let of_entry = of_grant.or(entries.into_iter().next()).and_then(|entry| entry.worker);
        let worker = [from, to].into_iter().find(is_worker).or(of_entry);
        let (sent, ends, is_lost) = (record.at, flight.ends, flight.loss(run).is_some());
        let is_refusal = matches!(peer_message, Some(PeerMessage::Vote { is_granted: false, .. }));
        Self { record: id, from, to, sent, ends, is_lost, is_answer, is_refusal, topic, prominence, worker }
    }

    /// Returns the message of a record for [`Focus::messages`](crate::Focus::messages).
    pub(crate) fn deciding(run: &Run, id: RecordId) -> Option<Self> {
        Self::with_prominence(run, id, Prominence::Deciding)
    }

    pub(super) fn with_prominence(run: &Run, id: RecordId, prominence: Prominence) -> Option<Self> {
        let flight = Flight::of(run, run.trace.get(id)?)?;
        Some(Self { prominence, ..Self::of(run, id, flight) })
    }

    /// Returns the copy of a worker's grant or write that waits at its server until it is lost.
    pub(crate) fn lost_copy(
        worker: ProcessId,
        from: ProcessId,
        to: ProcessId,
        waits: Range<SimTime>,
    ) -> Self {
        Self {
            record: RecordId::NONE,
            from,
            to,
            sent: waits.start,
            ends: waits.end,
            is_lost: true,
            is_answer: false,
            is_refusal: false,
            topic: Topic::Replication,
            prominence: Prominence::Deciding,
            worker: Some(worker),
        }
    }

    fn flight<'a>(&self, run: &'a Run) -> Option<Flight<'a>> {
        Flight::of(run, run.trace.get(self.record)?)
    }

    /// Returns the instant at which the picture "Now" shows the message in the middle of its way.
    pub fn instant(&self, run: &Run) -> SimTime {
        self.flight(run).map_or(self.ends, |flight| flight.midpoint()).min(run.end())
    }

    /// Returns true if "Now" shows the message only together with the heartbeats.
    pub fn is_heartbeat(&self, run: &Run) -> bool {
        run.trace.get(self.record).is_some_and(|record| phrases::is_heartbeat(run, record))
    }

    /// Describes the message in the words of "Now".
    pub fn sentence(&self, run: &Run) -> String {
        let of_record = self.flight(run).and_then(|flight| {
            flights::sentence(run, &[flight], &[phrases::phrase(run, flight.record, flight.msg)])
        });
        of_record.unwrap_or_else(|| {
            let owner = possessive(self.worker.map_or("", |worker| run.name(worker)));
            format!(
                "{} copy of {owner} lock does not reach {}.",
                possessive(run.name(self.from)),
                run.name(self.to)
            )
        })
    }

    /// Returns the entry for which a voter refuses the receiver, as an index in [`Run::logs`].
    pub fn missing_entry(&self, run: &Run) -> Option<usize> {
        run.logs().entry_that_candidate_lacks(&run.trace, run.trace.get(self.record)?)
    }
}

/// Returns the entries that a record sends to a follower, or the grants that it brings to a replica.
pub(super) fn carried(run: &Run, id: RecordId) -> Vec<usize> {
    let Some(record) = run.trace.get(id) else { return Vec::new() };
    match PeerMessage::of(record) {
        Some(PeerMessage::Append { entries, .. }) => {
            entries.ids().into_iter().filter_map(|entry| run.logs().entry_with(entry, id)).collect()
        }
        Some(PeerMessage::State(_)) => {
            let writes = &run.logs().writes;
            let later = writes[writes.partition_point(|write| write.at < record.at)..].iter();
            let copy = later.take(NEARBY_RECORDS).find(|write| write.message == id);
            copy.map(|write| write.entries.clone()).unwrap_or_default()
        }
        _ => Vec::new(),
    }
}

fn is_answer_to_client(msg: &Msg) -> bool {
    match msg {
        Msg::Lock(msg) => msg.sent_request_id().is_none(),
        Msg::Store(stores::Msg::Reply { .. }) => true,
        Msg::Store(stores::Msg::Journal(msg)) => matches!(**msg, stores::journal::Msg::Reply { .. }),
        _ => false,
    }
}

/// Returns true if a record reacts to a heartbeat.
fn answers_heartbeat(run: &Run, id: RecordId) -> bool {
    let request = message_behind(&run.trace, id).and_then(|request| run.trace.get(request));
    request.is_some_and(|request| phrases::is_heartbeat(run, request))
}
