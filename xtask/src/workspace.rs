//! Copy of the workspace for checks that change sources, so that the working tree is never changed.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};

use crate::folder;

/// Synchronizes `to` with the tracked and untracked files of the repository at `from`, except
/// ignored ones. Unchanged files keep their modification time, so that cargo does not rebuild them.
pub(crate) fn copy(from: &Path, to: &Path) -> Result<PathBuf> {
    let names = folder::repository_files(from)?;
    for name in &names {
        copy_if_different(&from.join(name), &to.join(name))?;
    }
    remove_others(to, Path::new(""), &names)?;
    Ok(to.to_owned())
}

fn copy_if_different(source: &Path, target: &Path) -> Result<()> {
    let bytes = fs::read(source)?;
    if fs::read(target).is_ok_and(|old| old == bytes) {
        return Ok(());
    }
    if let Some(dir) = target.parent() {
        fs::create_dir_all(dir)?;
    }
    fs::write(target, bytes).with_context(|| format!("cannot write {}", target.display()))
}

fn remove_others(to: &Path, dir: &Path, names: &BTreeSet<PathBuf>) -> Result<()> {
    for entry in fs::read_dir(to.join(dir))? {
        let name = dir.join(entry?.file_name());
        let path = to.join(&name);
        if path.is_dir() {
            remove_others(to, &name, names)?;
        } else if !names.contains(&name) {
            fs::remove_file(path)?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::process::Program;

    #[test]
    fn the_copy_follows_the_clone_and_leaves_what_is_the_same() {
        let dir = tempfile::tempdir().unwrap();
        let (from, to) = (dir.path().join("from"), dir.path().join("to"));
        fs::create_dir_all(from.join("src")).unwrap();
        Program::new("git").args(["init", "-q"]).dir(&from).succeed().unwrap();
        fs::write(from.join(".gitignore"), "ignored\n").unwrap();
        fs::write(from.join("ignored"), "").unwrap();
        fs::write(from.join("src/same"), "same").unwrap();
        fs::write(from.join("src/goes"), "goes").unwrap();
        copy(&from, &to).unwrap();
        assert!(to.join("src/goes").exists() && !to.join("ignored").exists());

        let before = fs::metadata(to.join("src/same")).unwrap().modified().unwrap();
        fs::remove_file(from.join("src/goes")).unwrap();
        fs::write(from.join("src/comes"), "comes").unwrap();
        fs::write(to.join("src/same.left-by-a-mutant"), "").unwrap();
        copy(&from, &to).unwrap();
        assert!(to.join("src/comes").exists());
        assert!(!to.join("src/goes").exists() && !to.join("src/same.left-by-a-mutant").exists());
        assert_eq!(fs::metadata(to.join("src/same")).unwrap().modified().unwrap(), before);
    }
}
