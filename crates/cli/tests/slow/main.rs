//! Tests of the commands with long searches, of PNG output, and of the transcripts in the manual. `cargo xtask test slow` runs them.

#[path = "../common/mod.rs"]
mod common;
#[expect(unreachable_pub, reason = "the file is a module of a library, too")]
#[path = "../../../../tests/src/folders.rs"]
mod folders;

#[cfg(unix)]
mod compare;
mod fixes;
mod odds;
#[cfg(feature = "png")]
mod png;
mod search;
mod shards;
mod summary;
#[cfg(unix)]
mod terminal;
mod tolerances;
#[cfg(unix)]
mod transcripts;
