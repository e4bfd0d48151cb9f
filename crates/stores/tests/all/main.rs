//! Tests of the stores, in one binary so that it is linked only once.
//! `cargo test -p fencepost-stores --test all journal::` runs a single module.

mod concurrency;
mod journal;
