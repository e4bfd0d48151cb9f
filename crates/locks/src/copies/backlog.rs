//! The changes that a replication lag holds back.

use kernel::Mono;

/// Changes in order, each with the time at which it is sent.
#[derive(Clone, Debug)]
pub(crate) struct Backlog<T>(Vec<(Mono, T)>);

impl<T> Default for Backlog<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T> Backlog<T> {
    pub(crate) fn hold_back(&mut self, change: T, until: Mono) {
        self.0.push((until, change));
    }

    pub(crate) fn next_due(&self) -> Option<Mono> {
        self.0.first().map(|(due, _)| *due)
    }

    /// Removes and returns the changes that are due.
    pub(crate) fn take_due(&mut self, now: Mono) -> impl DoubleEndedIterator<Item = T> {
        let due = self.0.partition_point(|(due, _)| *due <= now);
        self.0.drain(..due).map(|(_, change)| change)
    }
}
