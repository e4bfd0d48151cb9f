//! Creating, listing and copying folders.

#[expect(unreachable_pub, reason = "the file is a module of a library, too")]
#[path = "../../tests/src/folders.rs"]
mod listing;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use fs_err as fs;
use walkdir::WalkDir;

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

/// Returns the files in a folder and its subfolders, in order and relative to it.
pub(crate) fn files(folder: &Path) -> Result<BTreeSet<PathBuf>> {
    let mut files = BTreeSet::new();
    for entry in WalkDir::new(folder) {
        let entry = entry?;
        if !entry.file_type().is_dir() {
            files.insert(entry.path().strip_prefix(folder)?.to_owned());
        }
    }
    Ok(files)
}

/// Creates an empty folder. Removes an existing one with its content.
pub(crate) fn empty(folder: &Path) -> Result<()> {
    if folder.exists() {
        fs::remove_dir_all(folder)?;
    }
    Ok(fs::create_dir_all(folder)?)
}

/// Copies a folder with its content.
pub(crate) fn copy(from: &Path, into: &Path) -> Result<()> {
    copy_some(from, &files(from)?, into)
}

/// Copies some files of a folder. The copies are newer than all earlier builds, which `fs::copy` does not ensure.
pub(crate) fn copy_some(from: &Path, files: &BTreeSet<PathBuf>, into: &Path) -> Result<()> {
    for file in files {
        let copy = into.join(file);
        fs::create_dir_all(copy.parent().unwrap_or(into))?;
        fs::write(copy, fs::read(from.join(file))?)?;
    }
    Ok(())
}

/// Copies a file into a folder.
pub(crate) fn add(file: &Path, folder: &Path) -> Result<()> {
    fs::copy(file, folder.join(file.file_name().context("the path has no file name")?))?;
    Ok(())
}
