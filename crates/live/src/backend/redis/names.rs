//! Names of keys in Redis.

/// Returns the key of the counter that gives the tokens of a lock.
///
/// In cluster mode, the keys of one script must be in the same hash slot. Redis hashes the first part in braces if a key
/// has one, and the whole key otherwise. Both keys therefore have the same slot, also if `lock` has such a part already.
/// The counter starts like the lock, because the user's rights may be limited to that prefix.
pub(super) fn counter(lock: &str) -> String {
    format!("{lock}:token:{{{lock}}}")
}
