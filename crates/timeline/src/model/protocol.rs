//! The protocol of the lock service in a picture: messages as arrows, log entries as chips, and their commits.

use kernel::Span;
use scenario::system::{Message, Prominence, Topic};
use scenario::{Group, Run};

use crate::model::{Hue, Layout, MessageArrow, Point, Rect, Scale, view};

/// Width in pixels from which on the way of a message has a readable slant.
const SLANT_MIN: f64 = 7.0;

/// Font size and height of a chip.
pub(crate) const CHIP_FONT: f64 = 12.0;
pub(crate) const CHIP_HEIGHT: f64 = 18.0;

/// The messages for which a scale has room. It follows from the links, and not from the events, so it stays during a drag.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct MessageRoom {
    /// Messages between replicated servers. Their lanes then have the chips, too.
    pub(crate) between_servers: bool,
    pub(crate) of_workers: bool,
}

impl MessageRoom {
    pub(crate) fn of(run: &Run, scale: &Scale) -> Self {
        if run.is_recorded() {
            return Self::default();
        }
        let topology = &run.topology;
        let Some(first) = topology.group(Group::LockService).next() else {
            return Self::default();
        };
        let longest_delay = |group: Group| {
            let others = topology.group(group).filter(|other| other.host != first.host);
            others.take(LINKS_TRIED).map(|other| run.usual_delay(first.process, other.process)).max()
        };
        // No zoom would give faster messages more room.
        let is_closest = scale.to().since(scale.from()).as_micros() <= view::LEAST;
        let is_readable = |delay: Span| is_closest || delay.as_micros() as i64 >= scale.micros_of(SLANT_MIN);
        let of_workers = longest_delay(Group::Workers).is_some_and(is_readable);
        let between_servers = longest_delay(Group::LockService).map_or(of_workers, is_readable);
        Self { between_servers: between_servers && topology.shape.has_leader(), of_workers }
    }
}

/// Number of links of a server that stand for all.
const LINKS_TRIED: usize = 6;

/// A message in the picture.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Arrow {
    pub message: Message,
    /// The part of its way that is in view.
    pub line: MessageArrow,
    pub hue: Hue,
    /// False if the message ends after the view, so that the line has neither a head nor a cross.
    pub has_end: bool,
}

/// The entries that a server stores at one instant.
#[derive(Clone, PartialEq, Debug)]
pub struct Chip {
    pub lane: usize,
    /// Index in [`ServerLogs::writes`](scenario::logs::ServerLogs::writes).
    pub write: usize,
    /// Its middle is at that instant.
    pub rect: Rect,
    /// Empty if there is no room for it.
    pub text: String,
    pub hue: Hue,
    /// True if an entry decides a grant.
    pub is_strong: bool,
    /// True if no entry is ever committed.
    pub is_hollow: bool,
    /// True if the entry is committed when the server stores it. The chip is then filled, and has its token.
    pub is_committed: bool,
}

/// The instant at which a leader commits entries.
#[derive(Clone, PartialEq, Debug)]
pub struct CommitMark {
    pub lane: usize,
    /// Index in [`ServerLogs::commits`](scenario::logs::ServerLogs::commits).
    pub commit: usize,
    pub centre: Point,
    pub hue: Hue,
    /// True if an entry decides a grant.
    pub is_strong: bool,
    /// Empty if there is no room for it.
    pub text: String,
    pub(crate) width: f64,
}

impl CommitMark {
    pub fn area(&self) -> Rect {
        let height = if self.is_strong { CHIP_HEIGHT } else { self.width };
        Rect::around(self.centre, 0.0).grown(self.width / 2.0, height / 2.0)
    }
}

impl Layout {
    /// Returns true if the picture has more messages than those that it has at every scale.
    pub fn shows_messages(&self) -> bool {
        self.servers.arrows.iter().any(|arrow| arrow.message.prominence != Prominence::Deciding)
    }

    /// Returns the arrows of the copies of a grant that the next leader inherits or lacks.
    pub fn copies(&self) -> impl Iterator<Item = &MessageArrow> {
        self.deciding(Topic::Replication).map(|arrow| &arrow.line)
    }

    /// Returns the arrows of the votes that complete a majority.
    pub fn deciding_votes(&self) -> impl Iterator<Item = &MessageArrow> {
        let votes = self.deciding(Topic::Election).filter(|arrow| arrow.message.is_answer);
        votes.filter(|arrow| !arrow.message.is_refusal).map(|arrow| &arrow.line)
    }

    fn deciding(&self, topic: Topic) -> impl Iterator<Item = &Arrow> {
        let wanted = (topic, Prominence::Deciding);
        self.servers
            .arrows
            .iter()
            .filter(move |arrow| (arrow.message.topic, arrow.message.prominence) == wanted)
    }
}
