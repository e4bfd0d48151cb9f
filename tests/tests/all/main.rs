//! Tests of all crates together, in one binary so that it is linked only once.
//! `cargo test -p fencepost-tests --test all worlds::` runs a single module.
#![cfg(not(target_arch = "wasm32"))]

mod agreement;
mod arrows;
mod assessment;
mod availability;
mod behavior;
mod calm;
mod cases;
mod claims;
mod clients;
mod conformance;
mod designs;
mod determinism;
mod docs;
mod essay;
mod explanation;
mod figures;
mod focus;
mod golden;
mod layouts;
mod links;
mod listing;
mod lock_table;
mod marks;
mod new_documents;
mod now;
mod page_files;
mod pictures;
mod printed;
mod product_tables;
mod proven;
mod remedies;
mod samples;
mod sampling;
mod schedule;
mod sentences;
mod stories;
mod tolerances;
mod worlds;

/// The allocator of the command line, with which simulations are faster.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
