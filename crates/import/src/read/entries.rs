//! Keeps the events of the logs in bounded memory.

use std::rc::Rc;

use super::{Quote, Stamp};
use crate::formats::{Family, Nuance, Reason};
use crate::time::{MINUTE, Millis};
use crate::{Cause, Kind};

/// Events that are kept. Beyond this number, those in the middle are left out.
const ENTRIES_MAX: usize = 40_000;
/// Events that are kept at each end of a series of equal ones.
const SERIES_END: usize = 16;
/// Writers whose series are followed at once.
const WRITERS_MAX: usize = 64;

/// Process that wrote a line, as far as the line tells.
#[derive(Debug, PartialEq)]
pub(crate) struct Writer {
    pub(crate) input: usize,
    pub(crate) family: Family,
    /// Pod, container or host.
    pub(crate) source: Option<String>,
    pub(crate) process: Option<u32>,
}

/// An event in a line.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub(crate) writer: Rc<Writer>,
    pub(crate) line: Quote,
    pub(crate) stamp: Stamp,
    pub(crate) kind: Kind,
    pub(crate) reason: Option<&'static Reason>,
    /// Line that names the reason, if that is another one.
    pub(crate) cause_line: Option<Quote>,
    /// Name that the party gives itself.
    pub(crate) name: Option<String>,
    /// Holder of the lock, as a party that follows names it.
    pub(crate) leader: Option<String>,
    /// Name of the lease, or ID of the session.
    pub(crate) subject: Option<String>,
    /// Duration in the line: see [`Message::duration`](crate::formats::Message::duration).
    pub(crate) duration: Option<Millis>,
    /// Time for which the request of client-go or Patroni waited in vain, if the line says that.
    pub(crate) waited: Option<Millis>,
    /// See [`Message::closes`](crate::formats::Message::closes).
    pub(crate) closes: bool,
    /// True if events of the same series were left out just before this one.
    pub(crate) continues: bool,
    pub(crate) nuance: Nuance,
}

impl Entry {
    /// Returns the index of the input, and the number of the line.
    pub(crate) fn place(&self) -> (usize, u64) {
        (self.writer.input, self.line.number)
    }

    /// Returns whether this can be the failed request that a later line attributes to a candidate.
    fn is_attempt_for(&self, later: &Self) -> bool {
        let is_same_lease = self.subject.is_none() || self.subject == later.subject;
        is_same_lease && self.kind == Kind::RequestFailed && self.nuance == Nuance::None
    }

    /// Returns the cause of a failed request.
    pub(crate) fn cause(&self) -> Option<Cause> {
        self.reason.filter(|_| self.kind == Kind::RequestFailed).map(|reason| reason.cause)
    }
}

#[derive(Default)]
pub(crate) struct Entries {
    pub(crate) kept: Vec<Entry>,
    /// Number of events that were left out because of [`ENTRIES_MAX`].
    pub(crate) left_out: u64,
    /// The latest series of each writer. None is empty.
    series: Vec<Vec<Entry>>,
}

impl Entries {
    /// Returns whether an earlier event of a writer gives context to its next one.
    pub(super) fn knows(&self, writer: &Writer) -> bool {
        self.series.iter().any(|series| *series[0].writer == *writer)
    }

    pub(super) fn add(&mut self, mut entry: Entry) {
        let Some(index) = self.series.iter().position(|series| series[0].writer == entry.writer) else {
            if self.series.len() == WRITERS_MAX {
                let oldest = self.series.remove(0);
                self.keep(oldest);
            }
            if !entry.nuance.needs_context() {
                self.series.push(vec![entry]);
            }
            return;
        };
        let series = &mut self.series[index];
        if entry.nuance == Nuance::EndsAttempt {
            if let Some(last) = series.last_mut().filter(|last| last.is_attempt_for(&entry)) {
                last.nuance = Nuance::OfCandidate;
            }
            return;
        }
        let last = &series[series.len() - 1];
        let gap = entry.stamp.local - last.stamp.local;
        // PostgreSQL's log can have another zone, and it also stops for other reasons than the lock.
        if entry.nuance == Nuance::OfDatabase && !(last.kind.holds() && (0..MINUTE).contains(&gap)) {
            return;
        }
        entry.writer = Rc::clone(&last.writer);
        entry.subject = entry.subject.or_else(|| last.subject.clone());
        let is_same_name = entry.name.is_none() || last.name.is_none() || entry.name == last.name;
        let is_equal = match entry.kind {
            Kind::Leads | Kind::Renewed => matches!(last.kind, Kind::Leads | Kind::Renewed),
            Kind::Follows => {
                let known = series.iter().rev().find_map(|earlier| earlier.leader.as_ref());
                last.kind == Kind::Follows
                    && known.zip(entry.leader.as_ref()).is_none_or(|(old, new)| old == new)
            }
            Kind::RequestFailed => last.kind == Kind::RequestFailed && gap < MINUTE,
            _ => false,
        };
        if is_equal && is_same_name && gap >= 0 && entry.subject == last.subject {
            series.push(entry);
            if series.len() > 2 * SERIES_END {
                series.remove(SERIES_END);
                series[SERIES_END].continues = true;
            }
        } else {
            let ended = std::mem::replace(series, vec![entry]);
            self.keep(ended);
        }
    }

    /// Ends all series, and puts the events in the order of their lines.
    pub(super) fn end(&mut self) {
        for series in std::mem::take(&mut self.series) {
            self.keep(series);
        }
        kernel::order::by_key(&mut self.kept, Entry::place);
    }

    fn keep(&mut self, series: Vec<Entry>) {
        self.kept.extend(series);
        if self.kept.len() > ENTRIES_MAX {
            self.left_out += self.kept.drain(ENTRIES_MAX / 4..ENTRIES_MAX / 2).len() as u64;
        }
    }
}
