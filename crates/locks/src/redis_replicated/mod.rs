//! Redis with replicas: a [primary with copies](crate::copies) that answers before any replica has the write.
//!
//! `min-replicas-to-write` rejects writes when too few replicas have been heard from recently; this is not a quorum. `WAIT`
//! tells a client how many replicas have its write, but does not undo anything: if there are too few, the client deletes its
//! key (Redisson's `NoSyncedSlavesException` ends in an unlock).
//!
//! Not modelled: Sentinels as separate processes, and partial resynchronisation.
//!
//! Sources: `src/{replication,sentinel}.c` of Redis 7.

mod kind;

pub use kind::Settings;
