//! Tests of the command line, in one binary so that it is linked only once.
//! `cargo test -p fencepost-cli --test all shards::` runs a single module.

mod check;
mod common;
mod compare;
mod fail_on;
mod files;
mod fixes;
mod flags;
mod formats;
mod import;
mod lint;
mod new;
mod odds;
mod released;
mod run;
mod schema;
mod search;
mod shards;
mod spellings;
mod summary;
#[cfg(unix)]
mod terminal;
mod tolerances;
#[cfg(unix)]
mod transcripts;
mod upgrade;
