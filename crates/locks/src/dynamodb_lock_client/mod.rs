//! Amazon's DynamoDB Lock Client.
//!
//! An item has an owner, a lease duration and a record version number that every write changes. A
//! waiting client takes the lock over when it has seen the same version for the holder's lease
//! duration, on its own monotonic clock. Its write is conditional on that version. The version is a
//! random UUID: it has no order, and cannot serve as a fencing token.
//!
//! Sources: `AmazonDynamoDBLockClient.java`, `LockItem.java`.

mod kind;

pub use kind::Settings;

use crate::record::{ExpiryRule, RecordRules, Records, TokenSource};

/// Creates the table.
pub fn server() -> Records {
    Records::new(TokenSource::Nothing, 0)
}

/// Rules of the client.
///
/// The client reads the item again one refresh period after each answer
/// (`Thread.sleep(refreshPeriodInMilliseconds)`). A lock is free when `isExpired()` is true: when
/// more than its lease has passed since the client first read its version. A heartbeat that finds
/// another version loses the lock, even if that version is the client's own write whose answer was
/// lost.
pub const RULES: RecordRules = RecordRules {
    jitter: false,
    expiry: ExpiryRule::ElapsedAtRead,
    uses_holders_duration: true,
    remembers: true,
    reclaims_own_record: false,
    deletes_on_release: true,
};
