//! `cargo run` sets environment variables for its program (this one). They are removed for other
//! programs, which may use another cargo.

use std::env;
use std::path::PathBuf;
use std::process::Command;

const NAMES: [&str; 6] =
    ["CARGO", "OUT_DIR", "CARGO_BIN_NAME", "CARGO_CRATE_NAME", "CARGO_PRIMARY_PACKAGE", "LD_LIBRARY_PATH"];

pub(super) fn remove_from(command: &mut Command) {
    for (name, _) in env::vars_os() {
        let text = name.to_string_lossy();
        if NAMES.contains(&&*text) || text.starts_with("CARGO_PKG_") || text.starts_with("CARGO_MANIFEST_") {
            command.env_remove(name);
        }
    }
    // The user's own libraries stay.
    let is_own = |folder: &PathBuf| !folder.iter().any(|part| part == "toolchains" || part == "target");
    if let Some(folders) = env::var_os("LD_LIBRARY_PATH")
        && let Ok(own) = env::join_paths(env::split_paths(&folders).filter(is_own))
        && !own.is_empty()
    {
        command.env("LD_LIBRARY_PATH", own);
    }
}
