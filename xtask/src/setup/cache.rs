//! Folders of the cache that all clones share. Each is filled once.

use std::path::Path;

use anyhow::Result;
use fs_err as fs;

/// File that marks a complete folder. Written last.
const MARKER: &str = "ready";

pub(super) fn is_complete(folder: &Path) -> bool {
    folder.join(MARKER).exists()
}

/// Lets `create` make the folder anew, and marks it as complete if that succeeds.
pub(super) fn replace(folder: &Path, create: impl FnOnce(&Path) -> Result<()>) -> Result<()> {
    let _ = fs::remove_dir_all(folder); // An interrupted run leaves a part.
    create(folder)?;
    Ok(fs::write(folder.join(MARKER), "")?)
}

/// Lets `create` make the folder, unless an earlier run has completed it.
pub(crate) fn once(folder: &Path, create: impl FnOnce(&Path) -> Result<()>) -> Result<()> {
    if is_complete(folder) { Ok(()) } else { replace(folder, create) }
}
