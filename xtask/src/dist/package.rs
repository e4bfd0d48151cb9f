//! The npm package's folder and its archive.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use fs_err as fs;

use super::stories;
use crate::folder;
use crate::process::Program;
use crate::project::{Project, VERSION};

/// Files from other folders to include in the package.
const FROM_ELSEWHERE: [&str; 3] = ["LICENSE-APACHE", "LICENSE-MIT", "assets/schema/scenario.schema.json"];

/// Adds the handwritten files, the files from other folders, the built-in scenarios and the
/// version.
pub(super) fn fill(project: &Project, folder: &Path) -> Result<()> {
    for path in folder::entries(project.root.join("npm"))? {
        if path.is_file() {
            folder::add(&path, folder)?;
        }
    }
    // TypeScript chooses the types for CommonJS by the file extension.
    for name in ["core", "stories"] {
        fs::copy(folder.join(format!("{name}.d.ts")), folder.join(format!("{name}.d.cts")))?;
    }
    for file in FROM_ELSEWHERE {
        folder::add(&project.root.join(file), folder)?;
    }
    fs::write(folder.join("stories.js"), stories::module(&project.root.join("crates/scenario/stories"))?)?;
    npm(folder)?.args(["pkg", "set"]).arg(format!("version={VERSION}")).succeed()?;
    Ok(())
}

/// Creates the archive that `npm publish` would upload.
pub(super) fn pack(project: &Project, folder: &Path) -> Result<()> {
    npm(folder)?.args(["pack", "--silent", "--pack-destination"]).arg(project.npm()).succeed().map(drop)
}

/// Returns the path of the archive.
pub(crate) fn packed(project: &Project) -> PathBuf {
    project.npm().join(format!("fencepost-{VERSION}.tgz"))
}

/// Returns an npm command that runs in a folder, without checks for updates.
pub(super) fn npm(folder: &Path) -> Result<Program> {
    let npm = which::which("npm").context("npm not found; install Node.js")?;
    Ok(Program::new(npm).dir(folder).env("npm_config_update_notifier", "false").deadline_secs(120))
}
