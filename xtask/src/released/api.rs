//! Compares the public API of every library with that of the latest release.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use sha2::{Digest as _, Sha256};

use super::public_items::PublicItems;
use super::{LATEST, unpack};
use crate::process::{Output, Program};
use crate::project::Project;
use crate::setup::Toolbox;
use crate::{folder, log, workspace};

/// cargo-semver-checks needs the private items too: a new private field breaks a literal.
pub(super) const RUSTDOC_FLAGS: &str = "-Z unstable-options --output-format=json --document-private-items --document-hidden-items --cap-lints=allow";

/// The root of `live`, and its only public item. Comparing that line saves a build of its clients, which takes
/// longer than that of all other libraries.
const LIVE: &str = "crates/live/src/lib.rs";
const MAIN_OF_LIVE: &str = "pub fn main() -> ExitCode {";

/// Prints each break, and fails if there is one.
pub(crate) fn compare(project: &Project, toolbox: &Toolbox) -> Result<()> {
    // Both versions are built in one place, so that cargo checks only the changed crates twice.
    let home = project.target().join("api");
    let (sources, target) = (home.join("work"), home.join("target"));
    // `.ci/cache` keeps this folder. A description depends on rustdoc, and on how this file calls it.
    let method = format!("{:x}", Sha256::digest(include_str!("api.rs")));
    let releases = home.join("released");
    let released = releases.join(format!("{LATEST}-{}-{method:.8}", rustdoc_version(project)?));
    if !released.exists() {
        folder::empty(&releases)?;
        folder::empty(&sources)?;
        unpack(project, LATEST, &["."], &sources)?;
        fs::rename(describe(&sources, &target)?, &released)?;
    }
    let current = describe(&workspace::copy(&project.root, &sources)?, &target)?;

    let libraries = described_libraries(&released)?;
    ensure!(!libraries.is_empty(), "{} describes no library", released.display());
    let mut broken = Vec::new();
    if !fs::read_to_string(project.root.join(LIVE))?.lines().any(|line| line == MAIN_OF_LIVE) {
        log::line(format!("{LIVE} lacks `{MAIN_OF_LIVE}`"));
        broken.push("fencepost_live".to_owned());
    }
    for library in libraries {
        let file = format!("{library}.json");
        let breaks = breaks(project, toolbox, &released.join(&file), &current.join(&file))?;
        if breaks.is_empty() {
            log::line(format!("{library}: no break"));
        } else {
            log::line(format!("{library}:\n{}", breaks.join("\n")));
            broken.push(library);
        }
    }
    ensure!(
        broken.is_empty(),
        "not compatible with the release {LATEST:.8}: {}; see contributing/decisions/growing.md",
        broken.join(", ")
    );
    Ok(())
}

/// Returns the version of rustdoc, on which the format of its JSON depends.
fn rustdoc_version(project: &Project) -> Result<String> {
    let line = Program::new("rustdoc").arg("--version").dir(&project.root).succeed()?;
    Ok(line.split_whitespace().nth(1).context("rustdoc printed no version")?.to_owned())
}

/// Builds rustdoc's JSON for the libraries in `crates`, and returns its folder.
fn describe(sources: &Path, target: &Path) -> Result<PathBuf> {
    let descriptions = target.join("doc");
    folder::empty(&descriptions)?;
    let mut cargo = Program::new("cargo").args(["doc", "--lib", "--no-deps", "--all-features"]);
    for entry in fs::read_dir(sources.join("crates"))? {
        let entry = entry?;
        if fs::read_to_string(entry.path().join("src/lib.rs")).is_ok_and(|root| !has_only_main(&root)) {
            cargo = cargo.arg(format!("--package=fencepost-{}", entry.file_name().display()));
        }
    }
    cargo
        .dir(sources)
        .env("CARGO_TARGET_DIR", target)
        // A stable rustdoc writes JSON only with this variable.
        .env("RUSTC_BOOTSTRAP", "1")
        .env("RUSTDOCFLAGS", RUSTDOC_FLAGS)
        .deadline_secs(1800)
        .output(Output::Heartbeat)
        .succeed()?;
    // Without the paths of this clone, an unchanged library has the description that another clone has cached.
    for library in described_libraries(&descriptions)? {
        let file = descriptions.join(format!("{library}.json"));
        fs::write(&file, fs::read_to_string(&file)?.replace(&*target.to_string_lossy(), "target"))?;
    }
    Ok(descriptions)
}

/// Returns true if the root of a library has no other public item than [`MAIN_OF_LIVE`].
fn has_only_main(root: &str) -> bool {
    root.lines().filter(|line| line.trim_start().starts_with("pub ")).eq([MAIN_OF_LIVE])
}

fn described_libraries(descriptions: &Path) -> Result<Vec<String>> {
    let mut libraries = Vec::new();
    for entry in fs::read_dir(descriptions)? {
        if let Some(library) = entry?.file_name().to_string_lossy().strip_suffix(".json") {
            libraries.push(library.to_owned());
        }
    }
    libraries.sort();
    Ok(libraries)
}

/// Returns the reports of the breaks between two descriptions of a library.
fn breaks(project: &Project, toolbox: &Toolbox, released: &Path, current: &Path) -> Result<Vec<String>> {
    if !current.exists() {
        return Ok(vec!["the library is missing".to_owned()]);
    }
    let (before, after) = (fs::read_to_string(released)?, fs::read_to_string(current)?);
    if before == after {
        return Ok(Vec::new());
    }
    let mut breaks = PublicItems::parse(&before)?.breaks_in(&PublicItems::parse(&after)?);
    let checked = toolbox
        .program(project, "cargo-semver-checks")
        .args(["semver-checks", "--release-type", "minor", "--baseline-rustdoc"])
        .arg(released)
        .arg("--current-rustdoc")
        .arg(current)
        .deadline_secs(900)
        .run()?;
    if !checked.success() {
        breaks.push(checked.text);
    }
    Ok(breaks)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_library_with_any_other_public_item_is_described() {
        assert!(has_only_main(&format!("mod run;\n{MAIN_OF_LIVE}\n}}")));
        assert!(!has_only_main(&format!("pub mod run;\n{MAIN_OF_LIVE}\n}}")));
        assert!(!has_only_main("pub fn main() {}"));
        assert!(!has_only_main(""));
    }
}
