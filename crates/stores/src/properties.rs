//! What a kind of store can do. Other code asks for these properties, never for the kind.

/// Properties of a store as it is set up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Properties {
    pub check: StoreCheck,
    /// True if this kind of store has a reason to reject a write.
    pub can_reject: bool,
    /// True if a claim is meant to keep the writes of earlier holders out.
    pub claim_excludes: bool,
    /// True if a write cannot replace an earlier one.
    pub only_appends: bool,
    /// True if a write generates IDs, which are told apart by their timestamps and not by their item.
    pub makes_ids: bool,
    /// True if the store consists of [journal nodes](crate::journal), and has no index of claims.
    pub is_replicated: bool,
    /// Position of the switch that turns the fence of a plain row on and off; `None` for all other stores.
    pub fence_switch: Option<FenceSwitch>,
    pub words: CheckWords,
    /// What a worker has done with a claim that raises no fence: "reserved the disk".
    pub claimed: &'static str,
    /// What the store does with a write that it has carried out before: "returns the stored result". `None` if it does
    /// not recognise such a write.
    pub replays: Option<&'static str>,
}

impl Properties {
    /// Returns true if the store carries out every write, whoever sends it and however often.
    pub const fn checks_nothing(&self) -> bool {
        !self.can_reject && self.replays.is_none()
    }
}

/// Position of the switch for the fence of a plain row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FenceSwitch {
    Off,
    On,
}

/// Words for what a store checks, as it is set up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CheckWords {
    /// Caption of the store's lane: "checks versions".
    pub caption: &'static str,
    /// Action of the store on each write: "checks the version".
    pub action: &'static str,
    /// Why the store turns a write away: "old version".
    pub refusal: &'static str,
}

impl CheckWords {
    pub(crate) const NO_FENCE: Self = Self::new("no fence", "", "");
    pub(crate) const TOKEN: Self = Self::new("checks tokens", "checks the token", "no token");
    pub(crate) const EPOCH: Self = Self::new("checks epochs", "checks the epoch", "old epoch");
    pub const UNIQUE_KEY: Self = Self::new("unique key", "checks the unique key", "key exists");

    pub const fn new(caption: &'static str, action: &'static str, refusal: &'static str) -> Self {
        Self { caption, action, refusal }
    }
}

/// The usual phrase of [`Properties::claimed`].
pub(crate) const CLAIMED_ROW: &str = "claimed and changed the row";

/// Value by which a store decides whether it accepts a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoreCheck {
    Nothing,
    /// The token of the lock service.
    Token,
    Version,
    Etag,
    Offset,
    /// A number that the store itself issues with each claim.
    Epoch,
    IdempotencyKey,
    /// The lock service's answer whether the writer's grant exists.
    Grant,
    /// The writer's address.
    Reservation,
    Timestamp,
    /// The claim of a row in SQL, without a token.
    Claim,
}

impl StoreCheck {
    /// Returns the value's name, such as "ETag".
    pub const fn noun(self) -> &'static str {
        match self {
            Self::Nothing => "nothing",
            Self::Token => "token",
            Self::Version => "version",
            Self::Etag => "ETag",
            Self::Offset => "offset",
            Self::Epoch => "epoch",
            Self::IdempotencyKey => "idempotency key",
            Self::Grant => "grant",
            Self::Reservation => "reservation",
            Self::Timestamp => "timestamp",
            Self::Claim => "claim",
        }
    }

    /// Returns true if a worker reads the value from the store, and each write changes it.
    pub const fn is_read_first(self) -> bool {
        match self {
            Self::Version | Self::Etag | Self::Offset => true,
            Self::Nothing
            | Self::Token
            | Self::Epoch
            | Self::IdempotencyKey
            | Self::Grant
            | Self::Reservation
            | Self::Timestamp
            | Self::Claim => false,
        }
    }
}
