//! Tests of `fencepost live` and of the code samples that need no server.
#![cfg(unix)]

mod api;
mod arguments;
#[path = "../scripts/mod.rs"]
mod scripts;
mod stores;
