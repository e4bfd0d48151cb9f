//! Keeps a document valid that relies on a default of an earlier release.

use crate::document::Document;
use format::base::{LockKey, Path};
use format::syntax::value::Value;

/// The kind of lock whose default lease became shorter, and that lease before.
const OLD_LEASE: (&str, &str) = ("hazelcast", "300s");

impl Document {
    /// States the old lease in a document whose margins or intervals are too long for the current one.
    pub(super) fn keep_old_lease(&mut self) {
        let ((kind, lease), ttl) = (OLD_LEASE, Path::lock(LockKey::TTL));
        let is_of_kind = self.at(&Path::lock(LockKey::KIND)).and_then(Value::as_str) == Some(kind);
        if !is_of_kind || self.at(&ttl).is_some() || self.scenario().is_ok() {
            return;
        }
        let mut with_lease = self.clone();
        if with_lease.set(&ttl, lease).is_ok() && with_lease.scenario().is_ok() {
            *self = with_lease;
        }
    }
}
