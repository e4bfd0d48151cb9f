//! Counts the warnings and errors that were not understood, in bounded memory.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use super::Quote;
use crate::formats::Family;

/// Different messages that are kept of an input. Further ones only count.
const MESSAGES_MAX: usize = 200;
/// Newest messages, which are always kept, because the next line can be an incident.
const NEWEST: usize = 50;

/// Lines that differ only in their numbers.
pub(crate) struct UnreadMessage {
    /// Product that wrote the lines. `None` for lines about a lock, which count for every product.
    family: Option<Family>,
    hash: u64,
    pub(crate) first: Quote,
    pub(crate) count: u64,
    /// Number of lines from the first one to the nearest failed request or loss.
    distance: u64,
}

impl UnreadMessage {
    pub(super) fn new(family: Option<Family>, lower: &str, first: Quote) -> Self {
        let mut hasher = DefaultHasher::new();
        let words = lower.split(|c: char| !c.is_alphanumeric());
        words.filter(|word| word.chars().all(char::is_alphabetic)).for_each(|word| word.hash(&mut hasher));
        Self { family, hash: hasher.finish(), first, count: 1, distance: u64::MAX }
    }

    fn concerns(&self, family: Family) -> bool {
        self.family.is_none_or(|own| own == family)
    }
}

/// The lines of one input that were not understood.
#[derive(Default)]
pub(crate) struct Unread {
    messages: Vec<UnreadMessage>,
    /// For each product, one message that stands for all that are no longer kept.
    dropped: Vec<UnreadMessage>,
    /// Line of the latest failed request or loss.
    pub(super) trouble: Option<u64>,
}

impl Unread {
    pub(super) fn add(&mut self, mut message: UnreadMessage) {
        let is_same =
            |known: &&mut UnreadMessage| (known.family, known.hash) == (message.family, message.hash);
        if let Some(known) = self.messages.iter_mut().rfind(is_same) {
            known.count += 1;
            return;
        }
        message.distance = self.trouble.map_or(u64::MAX, |line| line.abs_diff(message.first.number));
        self.messages.push(message);
        if self.messages.len() > MESSAGES_MAX {
            self.drop_farthest();
        }
    }

    /// Notes the line of a failed request or a loss, so that the messages around it are kept.
    pub(super) fn note_trouble(&mut self, line: u64) {
        let previous = self.trouble.replace(line);
        for message in self.messages.iter_mut().rev().take_while(|new| Some(new.first.number) > previous) {
            message.distance = message.distance.min(line.abs_diff(message.first.number));
        }
    }

    fn drop_farthest(&mut self) {
        let farthest = (0..MESSAGES_MAX - NEWEST).max_by_key(|index| self.messages[*index].distance);
        let message = self.messages.remove(farthest.unwrap_or_default());
        let Some(dropped) = self.dropped.iter_mut().find(|dropped| dropped.family == message.family) else {
            self.dropped.push(message);
            return;
        };
        dropped.count += message.count;
        if message.first.number < dropped.first.number {
            dropped.first = message.first;
        }
    }

    /// Returns the messages that concern a product, and are still kept.
    pub(crate) fn of(&self, family: Family) -> impl Iterator<Item = &UnreadMessage> {
        self.messages.iter().filter(move |message| message.concerns(family))
    }

    /// Returns the number of all lines that concern a product, and the first of them.
    pub(crate) fn total(&self, family: Family) -> (u64, Option<u64>) {
        let all = || self.messages.iter().chain(&self.dropped).filter(|message| message.concerns(family));
        (all().map(|message| message.count).sum(), all().map(|message| message.first.number).min())
    }
}
