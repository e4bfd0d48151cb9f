//! `cargo xtask release`: builds all files that a release publishes into one folder.

mod binary;

use std::path::Path;

use anyhow::{Result, bail};
use fs_err as fs;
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
    let into = project.target().join("release-files");
    folder::empty(&into)?;
    binary::build(project, &into, tag.is_some())?;
    if !only_binary {
        log::line("Packaging the crates");
        crates::package(project)?.iter().try_for_each(|archive| folder::add(archive, &into))?;
        site_and_npm_package(project, &into)?;
    }
    log::line(format!(
        "\nFencepost {VERSION}, built in {}: {}",
        log::duration(watch.elapsed()),
        into.display()
    ));
    write_checksums(&into)
}

/// Builds the npm package and the site: the page, and the book in `docs`.
fn site_and_npm_package(project: &Project, into: &Path) -> Result<()> {
    let address = site::address(project, None)?;
    let toolbox = setup::ensure(project, &Tool::SITE)?;
    dist::build(project, &toolbox)?;
    dist::test(project, &crate::artifacts::command_line(project)?)?;
    fs::copy(dist::packed(project), into.join(format!("fencepost-npm-{VERSION}.tgz")))?;
    site::assemble(project, &toolbox, &project.package(), address.as_deref(), &into.join("site"))
}

/// Writes the checksums of all files in the folder, without its subfolders, and prints their sizes.
fn write_checksums(folder: &Path) -> Result<()> {
    let mut sums = String::new();
    for file in folder::entries(folder)?.iter().filter(|path| path.is_file()) {
        let (name, bytes) = (file.strip_prefix(folder)?.display(), fs::read(file)?);
        sums += &format!("{}  {name}\n", hex::encode(Sha256::digest(&bytes)));
        log::line(format!("{:>12}  {name}", log::bytes(bytes.len())));
    }
    Ok(fs::write(folder.join(CHECKSUMS), sums)?)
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
        write_checksums(folder.path()).unwrap();
        assert_eq!(
            fs::read_to_string(folder.path().join(CHECKSUMS)).unwrap(),
            "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855  a\n\
             ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad  b\n"
        );
    }
}
