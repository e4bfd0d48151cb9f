//! The tables to which the values of a document belong.

/// The kind of table with which a [`Path`](super::Path) begins.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Owner {
    /// The root, with all that has no other owner, such as variants and expectations.
    #[default]
    Scenario,
    Lock,
    Network,
    Host,
    Store,
    Worker,
    Sweeper,
    Fault,
}

impl Owner {
    /// All owners below the root.
    pub const SECTIONS: &[Self] =
        &[Self::Lock, Self::Network, Self::Host, Self::Store, Self::Worker, Self::Sweeper, Self::Fault];

    /// Returns the key at the top of a document. It is empty for the root.
    pub const fn section(self) -> &'static str {
        match self {
            Self::Scenario => "",
            Self::Lock => "lock",
            Self::Network => "network",
            Self::Host => "host",
            Self::Store => "store",
            Self::Worker => "worker",
            Self::Sweeper => "sweeper",
            Self::Fault => "fault",
        }
    }

    /// Returns true if a document has a list of such owners, each with a name.
    pub const fn is_named(self) -> bool {
        !matches!(self, Self::Scenario | Self::Lock | Self::Network)
    }

    /// Returns true if the format has a key. Only the reader knows the keys within a list, and those below a key of the root.
    pub fn has(self, key: &str) -> bool {
        self.keys().iter().any(|known| match key.strip_prefix(known).map(str::as_bytes) {
            Some([]) => true,
            Some([b'.', next, ..]) => next.is_ascii_digit() || self == Self::Scenario,
            _ => false,
        })
    }
}
