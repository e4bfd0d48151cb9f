//! Tests of the commands with long searches, of PNG output, and of the transcripts in the manual. `cargo xtask test slow` runs them.

#[path = "../common/mod.rs"]
mod common;
#[expect(unreachable_pub, reason = "the file is a module of a library, too")]
#[path = "../../../../tests/src/folders.rs"]
mod folders;
#[expect(unreachable_pub, dead_code, reason = "the file is a module of a library, too")]
#[path = "../../../../tests/src/golden.rs"]
mod golden;

#[cfg(unix)]
mod compare;
mod fixes;
mod odds;
#[cfg(feature = "png")]
mod png;
mod results;
mod search;
mod shards;
mod summary;
#[cfg(unix)]
mod terminal;
mod tolerances;
#[cfg(unix)]
mod transcripts;
