//! Tests of `fencepost live` and of the code samples that need no server.
#![cfg(unix)]
#![allow(clippy::disallowed_methods, reason = "the server with prepared answers needs a thread")]

mod api;
mod arguments;
mod outputs;
#[path = "../scripts/mod.rs"]
mod scripts;
mod stores;
