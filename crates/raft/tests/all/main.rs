//! Tests of Raft, in one binary so that it is linked only once.
//! `cargo test -p fencepost-raft --test all crafted::` runs a single module.

mod bare;
mod crafted;
mod idle;
mod interaction;
mod lab;
mod twins;
