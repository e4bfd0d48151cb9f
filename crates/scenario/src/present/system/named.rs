//! The entries and the messages that the steps of a run are about. A picture without every detail has no others.

use explain::steps::LogEvent;
use judge::facts::Ending;
use judge::peers::message_behind;
use kernel::{RecordId, SimTime, Span};

use super::flights::sent_between;
use super::messages::{Message, Prominence, Topic, carried};
use crate::present::focus::{FocusStep, LeaseEvent, MarkSubject};
use crate::present::run::Run;

/// The entry that the steps are about, and the instants at which the servers' logs show most.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EntryInQuestion {
    /// Index in [`ServerLogs::entries`](crate::logs::ServerLogs::entries).
    pub entry: usize,
    /// The instant that decides: that of the refused vote, the replacement or the commit, or else `new_leader`.
    pub decided: SimTime,
    /// The instant at which the next leader takes over, with or without the entry.
    pub new_leader: SimTime,
}

/// Returns the entry of a request for a lock that a step's new leader inherits, lacks or wins with.
pub fn entry_in_question(run: &Run) -> Option<EntryInQuestion> {
    let steps = &run.focus.steps;
    let new_leader =
        run.facts.leader_terms.iter().skip(1).find(|term| run.focus.has_step(term.process, term.from))?.from;
    let decision = |step: &FocusStep| match step.log_event? {
        LogEvent::Lacked { entry, .. } => Some((0, entry, step.at)),
        LogEvent::Replaced { entry } => Some((1, entry, step.at)),
        LogEvent::StoredInVain { entry } => Some((2, entry, new_leader)),
        LogEvent::Committed { entry } if is_forgotten(run, entry) => Some((3, entry, new_leader)),
        LogEvent::Committed { entry } => Some((3, entry, step.at)),
    };
    let of_steps = steps.iter().filter_map(decision).min_by_key(|(rank, ..)| *rank);
    let (entry, decided) = match of_steps {
        Some((_, entry, at)) => (entry, at),
        None => (inherited_entry(run)?, new_leader),
    };
    Some(EntryInQuestion { entry, decided, new_leader })
}

/// Returns true if the lock service loses the grant of an entry, as in a restore from a backup.
fn is_forgotten(run: &Run, entry: usize) -> bool {
    let lease = run.logs().entries[entry].lease.map(|lease| &run.facts.leases[lease]);
    lease.is_some_and(|lease| matches!(lease.ended, Some((_, Ending::Forgotten))))
}

/// Returns the entry of the grant whose copies the focus marks.
fn inherited_entry(run: &Run) -> Option<usize> {
    let lease = run.focus.marks.iter().find_map(|mark| match mark.subject {
        MarkSubject::Lease(lease, LeaseEvent::Copied { .. } | LeaseEvent::NotCopied { .. }) => Some(lease),
        _ => None,
    })?;
    run.logs().entry_of(lease)
}

/// Returns the entries that the steps are about, as indices in [`ServerLogs::entries`](crate::logs::ServerLogs::entries).
pub fn entries_of_steps(run: &Run) -> Vec<usize> {
    let events = run.focus.steps.iter().filter_map(|step| step.log_event);
    let mut entries = Vec::from_iter(inherited_entry(run));
    for entry in events.map(LogEvent::entry) {
        if !entries.contains(&entry) {
            entries.push(entry);
        }
    }
    entries
}

/// Returns the messages that complete [those of the focus](crate::Focus::messages) where a scale has room: the copies and
/// the confirmation of each [entry](entries_of_steps), the request for each vote, and the answer with each step's grant.
pub fn messages_of_steps(run: &Run) -> Vec<Message> {
    let logs = run.logs();
    let mut records = Vec::new();
    for entry in entries_of_steps(run) {
        records.extend(copies(run, entry));
        records.extend(logs.entries[entry].commit.map(|commit| logs.commits[commit].confirmation));
    }
    let votes =
        run.focus.messages.iter().filter(|message| message.topic == Topic::Election && message.is_answer);
    records.extend(votes.filter_map(|vote| message_behind(&run.trace, vote.record)));
    for decision in run.focus.steps.iter().filter_map(|step| step.decision) {
        let lease = run.facts.leases.iter().find(|lease| lease.record == decision);
        let learned =
            lease.and_then(|lease| lease.beliefs.first()).map(|belief| run.facts.beliefs[*belief].record);
        records.extend(learned.and_then(|learned| message_behind(&run.trace, learned)));
    }
    kernel::order::by_key(&mut records, |record| *record);
    records.dedup();
    records.into_iter().filter_map(|id| Message::with_prominence(run, id, Prominence::Strong)).collect()
}

/// Returns the leader's first attempt to copy an entry, and the messages with which the other servers get it.
fn copies(run: &Run, entry: usize) -> Vec<RecordId> {
    /// Time within which a leader sends an entry that it has begun to write.
    const WRITE_MAX: Span = Span::from_millis(100);

    let mut writes = run.logs().writes_of(entry);
    let Some(first) = writes.next() else { return Vec::new() };
    let attempts = sent_between(run, first.at, first.at + WRITE_MAX)
        .filter(|(id, record)| record.process == first.server && carried(run, *id).contains(&entry));
    attempts.map(|(id, _)| id).chain(writes.map(|write| write.message)).collect()
}
