//! `cargo xtask release`: builds all files that a release publishes into one folder.

mod binary;

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, bail};
use sha2::{Digest as _, Sha256};

use crate::log::{self, Stopwatch};
use crate::project::{Project, VERSION};
use crate::setup::{self, Tool};
use crate::{crates, dist, folder, site};

/// Checksums of the files next to it, in the format of `sha256sum`.
const CHECKSUMS: &str = "SHA256SUMS";

/// Builds the files of a release, or only the binary for this system.
///
/// # Errors
/// If `tag` is not the tag of the current version, or if a build fails.
pub(crate) fn run(project: &Project, only_binary: bool, tag: Option<&str>) -> Result<()> {
    if let Some(tag) = tag
        && tag != format!("v{VERSION}")
    {
        bail!("the tag is {tag}, but the version in Cargo.toml is {VERSION}");
    }
    let watch = Stopwatch::start();
    let into = project.release_files();
    folder::empty(&into)?;
    binary::build(project, &into, tag.is_some())?;
    if !only_binary {
        crates(project, &into)?;
        site_and_npm_package(project, &into)?;
    }
    let files = checksums(&into)?;
    log::line(format!(
        "\nFencepost {VERSION}, built in {}: {}",
        log::duration(watch.elapsed()),
        into.display()
    ));
    for (name, size) in files {
        log::line(format!("{:>12}  {name}", log::bytes(size)));
    }
    Ok(())
}

fn crates(project: &Project, into: &Path) -> Result<()> {
    log::line("Packaging the crates");
    for archive in crates::package(project)? {
        let name = archive.file_name().context("the path has no file name")?;
        add(&archive, &into.join(name))?;
    }
    Ok(())
}

/// Builds the npm package and the site: the page, and the book in `docs`.
fn site_and_npm_package(project: &Project, into: &Path) -> Result<()> {
    let address = site::address(project, None)?;
    let toolbox = setup::ensure(project, &Tool::SITE)?;
    dist::build(project, &toolbox)?;
    dist::test(project, &crate::artifacts::command_line(project)?)?;
    add(&dist::packed(project), &into.join(format!("fencepost-npm-{VERSION}.tgz")))?;
    site::assemble(project, &toolbox, &project.package(), address.as_deref(), &into.join("site"))
}

fn add(file: &Path, to: &Path) -> Result<()> {
    fs::copy(file, to).with_context(|| format!("cannot copy {}", file.display()))?;
    Ok(())
}

/// Writes the checksums of all files in the folder, without its subfolders. Returns the names and
/// sizes, with the total size of each subfolder.
fn checksums(folder: &Path) -> Result<Vec<(String, usize)>> {
    let mut sums = String::new();
    let mut sizes = Vec::new();
    let mut entries = fs::read_dir(folder)?.collect::<Result<Vec<_>, _>>()?;
    entries.sort_by_key(fs::DirEntry::file_name);
    for entry in entries {
        let name = entry.file_name().to_string_lossy().into_owned();
        if entry.file_type()?.is_dir() {
            sizes.push((format!("{name}/"), folder::size(&entry.path())?));
            continue;
        }
        let bytes = fs::read(entry.path())?;
        sums += &format!("{}  {name}\n", hex::encode(Sha256::digest(&bytes)));
        sizes.push((name, bytes.len()));
    }
    fs::write(folder.join(CHECKSUMS), sums).with_context(|| format!("cannot write {CHECKSUMS}"))?;
    Ok(sizes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn checksums_are_those_of_sha256sum() {
        let folder = tempfile::tempdir().unwrap();
        fs::create_dir(folder.path().join("site")).unwrap();
        for (file, text) in [("b", "abc"), ("a", ""), ("site/index.html", "page")] {
            fs::write(folder.path().join(file), text).unwrap();
        }
        let sizes = checksums(folder.path()).unwrap();
        assert_eq!(sizes, [("a".into(), 0), ("b".into(), 3), ("site/".into(), 4)]);
        assert_eq!(
            fs::read_to_string(folder.path().join(CHECKSUMS)).unwrap(),
            "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855  a\n\
             ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad  b\n"
        );
    }
}
