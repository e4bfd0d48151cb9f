//! Lists folders of the repository. The tests of single crates and xtask include this file, too.

use std::path::{Path, PathBuf};
use std::{fs, io};

/// Endings of the backups that editors and merges leave, and of the files of Windows Explorer.
const STRAY_ENDINGS: [&str; 9] =
    ["~", "#", ".bak", ".orig", ".rej", ".swp", ".tmp", "Thumbs.db", "desktop.ini"];

/// Returns the files and folders in a folder, in order, without hidden files and backups.
pub fn entries(folder: impl AsRef<Path>) -> io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        if !is_stray(&entry.file_name().to_string_lossy()) {
            paths.push(entry.path());
        }
    }
    paths.sort();
    Ok(paths)
}

fn is_stray(name: &str) -> bool {
    name.starts_with('.') || STRAY_ENDINGS.iter().any(|ending| name.ends_with(ending))
}
