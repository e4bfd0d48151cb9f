//! Tests of the command line, in one binary so that it is linked only once.
//! `cargo test -p fencepost-cli --test all check::` runs a single module.

#[path = "../common/mod.rs"]
mod common;
#[expect(unreachable_pub, reason = "the file is a module of a library, too")]
#[path = "../../../../tests/src/folders.rs"]
mod folders;

mod check;
mod commands;
mod comments;
mod compare;
mod fail_on;
mod files;
mod flags;
mod formats;
mod import;
mod later_damage;
mod lint;
mod new;
mod outputs;
mod released;
mod run;
mod schema;
#[cfg(unix)]
mod terminal;
mod upgrade;
