//! Reads source files.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

/// A source file. The path is relative to the root of the repository.
pub(crate) struct Source {
    pub(crate) path: String,
    pub(crate) text: String,
}

/// Returns all files in `root/dir` and its subfolders with one of the extensions, sorted by path;
/// none if the folder does not exist.
pub(crate) fn below(root: &Path, dir: &str, extensions: &[&str]) -> Result<Vec<Source>> {
    let mut found = Vec::new();
    collect(root, &root.join(dir), extensions, &mut found)?;
    found.sort_by(|a, b| a.path.cmp(&b.path));
    Ok(found)
}

fn collect(root: &Path, dir: &Path, extensions: &[&str], found: &mut Vec<Source>) -> Result<()> {
    let Ok(entries) = crate::folder::entries(dir) else {
        return Ok(());
    };
    for path in entries {
        if path.is_dir() {
            let name = path.file_name().unwrap_or_default();
            if name != "target" && name != "node_modules" {
                collect(root, &path, extensions, found)?;
            }
            continue;
        }
        let extension = path.extension().and_then(|extension| extension.to_str());
        if extension.is_some_and(|extension| extensions.contains(&extension)) {
            let text =
                fs::read_to_string(&path).with_context(|| format!("cannot read {}", path.display()))?;
            let path = path.strip_prefix(root).unwrap_or(&path).display().to_string().replace('\\', "/");
            found.push(Source { path, text });
        }
    }
    Ok(())
}
