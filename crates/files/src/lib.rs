//! Decodes the input files of the commands, and writes their output files.
//!
//! A command creates an [`OutputFile`] before its work, so that it refuses a wrong path at once, and writes it afterwards.
//! `npm/output-file.js` has the same rules for the command of the npm package.
#![warn(missing_docs)]

mod protected;
mod text;

use std::fs::{self, OpenOptions};
use std::io::{ErrorKind, Write as _};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail, ensure};
use tempfile::NamedTempFile;

pub use crate::protected::Protected;
pub use crate::text::{decode, encode_like};

/// Most symbolic links that lead to a file, as on Linux.
const LINKS_MAX: usize = 40;

/// A file that a command may write.
#[derive(Debug)]
pub struct OutputFile {
    /// The path as the user has written it.
    path: PathBuf,
    /// The regular file behind all symbolic links, which need not exist. `None` for a device, a pipe or an open descriptor.
    target: Option<PathBuf>,
}

impl OutputFile {
    /// Checks a path, and changes nothing.
    ///
    /// # Errors
    /// If the file is protected, or cannot be written.
    pub fn new(path: &Path, protected: &Protected<'_>) -> Result<Self> {
        let check = || {
            let target = target_of(path)?;
            if let Some(target) = &target {
                protected.check(target)?;
                replacement_of(target)?;
            }
            anyhow::Ok(Self { path: path.to_owned(), target })
        };
        check().with_context(|| format!("cannot write {}", path.display()))
    }

    /// Returns the path as the user has written it.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Replaces the contents in one step. The file keeps its permissions, and the symbolic links to it.
    ///
    /// # Errors
    /// If the write fails. The old file is then as it was.
    pub fn write(&self, bytes: &[u8]) -> Result<()> {
        let write = || {
            let Some(target) = &self.target else {
                // The shell may have opened the descriptor with `>>`.
                return Ok(OpenOptions::new().append(true).open(&self.path)?.write_all(bytes)?);
            };
            let mut file = replacement_of(target)?;
            file.as_file_mut().write_all(bytes)?;
            file.as_file().sync_all()?;
            file.persist(target).map_err(|failure| failure.error)?;
            anyhow::Ok(())
        };
        write().with_context(|| format!("cannot write {}", self.path.display()))
    }
}

/// Follows the symbolic links of a path, also to a file that does not exist yet.
fn target_of(path: &Path) -> Result<Option<PathBuf>> {
    match fs::metadata(path) {
        Ok(metadata) if metadata.is_dir() => bail!("it is a directory"),
        Ok(metadata) if !metadata.is_file() => return Ok(None),
        _ => {}
    }
    let mut target = std::path::absolute(path)?;
    for _ in 0..LINKS_MAX {
        let folder = fs::canonicalize(folder_of(&target))?;
        // `/dev/stdout` leads here if the shell has redirected it to a file.
        if folder == Path::new("/dev/fd") || folder.starts_with("/proc") {
            return Ok(None);
        }
        if !target.is_symlink() {
            return Ok(Some(target));
        }
        target = folder.join(fs::read_link(&target)?);
    }
    bail!("its symbolic links form a cycle")
}

fn folder_of(file: &Path) -> &Path {
    file.parent().unwrap_or(file)
}

/// Creates an empty file beside the target, with its owner and permissions. Dropping it removes it.
fn replacement_of(target: &Path) -> Result<NamedTempFile> {
    // A rename would also replace a file that the user may not write.
    let old = match fs::metadata(target) {
        Ok(old) => {
            ensure!(!old.permissions().readonly(), "the file is read-only");
            OpenOptions::new().write(true).open(target)?;
            Some(old)
        }
        Err(error) if error.kind() == ErrorKind::NotFound => None,
        Err(error) => return Err(error.into()),
    };
    // Unlike the default of `tempfile`, this gives a new file the usual permissions.
    let create = |path: &Path| OpenOptions::new().write(true).create_new(true).open(path);
    let file = tempfile::Builder::new().make_in(folder_of(target), create);
    let file = file.context("cannot create a file in its folder")?;
    if let Some(old) = old {
        #[cfg(unix)]
        {
            use std::os::unix::fs::{MetadataExt as _, fchown};
            // Only root can give a file away, and only a member can give it to a group.
            let _ = fchown(file.as_file(), None, Some(old.gid()));
            let _ = fchown(file.as_file(), Some(old.uid()), None);
        }
        file.as_file().set_permissions(old.permissions())?;
    }
    Ok(file)
}
