//! Creating, listing and copying folders.

#[expect(unreachable_pub, reason = "the file is a module of a library, too")]
#[path = "../../tests/src/folders.rs"]
mod listing;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};

pub(crate) use self::listing::entries;
use crate::process::Program;

/// Returns the tracked and untracked files of a repository, except ignored ones, relative to its root.
pub(crate) fn repository_files(root: &Path) -> Result<BTreeSet<PathBuf>> {
    let listed = Program::new("git")
        .args(["ls-files", "--cached", "--others", "--exclude-standard", "-z"])
        .dir(root)
        .succeed()
        .context("cannot list the files of the repository")?;
    // Files deleted in the working tree, and nested repositories, are not files.
    Ok(listed.split('\0').map(PathBuf::from).filter(|name| root.join(name).is_file()).collect())
}

/// Creates an empty folder. Removes an existing one with its content.
pub(crate) fn empty(folder: &Path) -> Result<()> {
    if folder.exists() {
        fs::remove_dir_all(folder).with_context(|| format!("cannot remove {}", folder.display()))?;
    }
    fs::create_dir_all(folder).with_context(|| format!("cannot create {}", folder.display()))
}

/// Returns the total size of the files in a folder and its subfolders, in bytes.
pub(crate) fn size(folder: &Path) -> Result<usize> {
    let mut total = 0;
    for entry in fs::read_dir(folder).with_context(|| format!("cannot read {}", folder.display()))? {
        let entry = entry?;
        total += if entry.file_type()?.is_dir() {
            size(&entry.path())?
        } else {
            usize::try_from(entry.metadata()?.len())?
        };
    }
    Ok(total)
}

/// Copies a folder with its content.
pub(crate) fn copy(from: &Path, into: &Path) -> Result<()> {
    fs::create_dir_all(into).with_context(|| format!("cannot create {}", into.display()))?;
    for entry in fs::read_dir(from).with_context(|| format!("cannot read {}", from.display()))? {
        let entry = entry?;
        let to = into.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            copy(&entry.path(), &to)?;
        } else {
            fs::copy(entry.path(), &to).with_context(|| format!("cannot write {}", to.display()))?;
        }
    }
    Ok(())
}
