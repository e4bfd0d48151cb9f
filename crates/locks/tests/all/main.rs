//! Lock services and their clients on the real kernel: scripts against the servers, clients under
//! faults at exact times, and random worlds. All tests are in a single binary, so that it is linked
//! only once. `cargo test -p fencepost-locks --test all zookeeper::` runs a single module.
#![allow(clippy::wildcard_enum_match_arm, reason = "a test matches only the note that it checks")]

#[expect(unreachable_pub, reason = "the file is a module of a library, too")]
#[path = "../../../../tests/src/folders.rs"]
mod folders;

mod common;

mod chubby;
mod consul;
mod dynamodb_item;
mod dynamodb_lock_client;
mod etcd;
mod felix;
mod handover;
mod hazelcast;
mod kubernetes;
mod lab;
mod no_lock;
mod postgres_advisory;
mod postgres_row;
mod raft_lock;
mod recorded;
mod redis;
mod redis_replicated;
mod redlock;
mod zookeeper;
