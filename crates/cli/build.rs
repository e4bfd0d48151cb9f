//! Sets `FENCEPOST_VERSION` to the version, followed by the commit and its date if the sources are a clone.
//!
//! No crate depends on this one, so a new commit compiles only the command line again.

use std::path::Path;
use std::process::Command;

/// Folder of this crate in the repository.
const FOLDER: &str = "crates/cli/";

/// Files and folders of git, one of which changes with each commit and checkout.
const REFERENCES: [&str; 3] = ["HEAD", "refs/heads", "reftable"];

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let mut version = env!("CARGO_PKG_VERSION").to_owned();
    // A copy of the sources can be inside another project's repository.
    let is_clone = git(&["rev-parse", "--show-prefix"]).as_deref() == Some(FOLDER);
    if is_clone {
        rerun_after_each_commit();
        if let Some(commit) = git(&["log", "-1", "--no-show-signature", "--abbrev=8", "--format=%h %cs"]) {
            version = format!("{version} ({commit})");
        }
    }
    println!("cargo::rustc-env=FENCEPOST_VERSION={version}");
}

fn rerun_after_each_commit() {
    for path in REFERENCES.iter().filter_map(|name| git(&["rev-parse", "--git-path", name])) {
        // Cargo takes a missing file as changed in every build.
        if Path::new(&path).exists() {
            println!("cargo::rerun-if-changed={path}");
        }
    }
}

/// Returns the output of git, or `None` if git is missing or fails.
fn git(args: &[&str]) -> Option<String> {
    let output = Command::new("git").args(args).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}
