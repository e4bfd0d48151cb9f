//! Installs tools written in Rust: prebuilt if possible, otherwise from source.

use std::path::{Path, PathBuf};
use std::sync::Mutex;

use anyhow::{Context as _, Result};

use super::toolbox::Installation;
use super::{cache, conda, trunk_archive};
use crate::log;
use crate::process::Program;
use crate::project::Project;

pub(super) struct CargoTool {
    pub(super) package: &'static str,
    pub(super) version: &'static str,
    /// Installed programs. The first one names their folder, and must support `--version`.
    pub(super) programs: &'static [&'static str],
    /// True if conda-forge has this version.
    pub(super) is_prebuilt: bool,
    /// Arguments for `cargo install`.
    pub(super) options: &'static [&'static str],
}

impl CargoTool {
    pub(super) fn find(&self, project: &Project) -> Option<Installation> {
        let home = self.home(project);
        if cache::is_complete(&home) {
            return Some(Installation::ForPath(home.join("bin")));
        }
        // Use the user's own installation if it has the same version.
        let own = which::which(self.programs[0]).ok()?;
        let is_complete = self.programs.iter().all(|name| which::which(name).is_ok());
        let version = Program::new(&own).arg("--version").succeed().ok()?;
        (is_complete && version.split_whitespace().nth(1) == Some(self.version))
            .then_some(Installation::At(own))
    }

    pub(super) fn install(&self, project: &Project) -> Result<()> {
        let home = self.home(project);
        let package = format!("{}=={}", self.package, self.version);
        let is_installed = self.is_prebuilt && self.download(&home, |home| conda::install(home, &[&package]))
            || self.package == "trunk"
                && self.download(&home, |home| trunk_archive::install(home, self.version));
        if is_installed { Ok(()) } else { cache::replace(&home, |home| self.build(project, home)) }
    }

    /// Returns true if `install` yields a program that starts here. Otherwise, prints the reason.
    fn download(&self, home: &Path, install: impl FnOnce(&Path) -> Result<()>) -> bool {
        let installed = cache::replace(home, |home| {
            install(home)?;
            Program::new(home.join("bin").join(self.programs[0])).arg("--version").succeed().map(drop)
        });
        if let Err(error) = &installed {
            let reason = format!("{error:#}");
            let reason = reason.lines().last().unwrap_or_default().trim();
            log::line(format!("      {}: trying another source: {reason}", self.package));
        }
        installed.is_ok()
    }

    fn build(&self, project: &Project, home: &Path) -> Result<()> {
        // All tools share one directory, because they have many dependencies in common.
        static ONE_AT_A_TIME: Mutex<()> = Mutex::new(());
        let _turn = ONE_AT_A_TIME.lock();
        log::line(format!("      {}: building from source (2 to 4 minutes on two cores)", self.programs[0]));
        project
            .cargo(&["install", "--root"])
            .arg(home)
            .arg(format!("{}@{}", self.package, self.version))
            .args(self.options)
            .args(self.programs.iter().flat_map(|name| ["--bin", name]))
            .env("CARGO_TARGET_DIR", project.setup_target().join("tools"))
            // Without optimizations: compiling the tools takes minutes, running them only seconds.
            .env("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0")
            .env("CARGO_PROFILE_RELEASE_LTO", "off")
            .env("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "16")
            .env("CARGO_PROFILE_RELEASE_DEBUG", "0")
            .env("CARGO_PROFILE_RELEASE_STRIP", "symbols")
            .label(self.package)
            .succeed()
            .context("building from source needs crates.io and a C compiler")?;
        Ok(())
    }

    fn home(&self, project: &Project) -> PathBuf {
        project.tools().join(format!("{}-{}", self.programs[0], self.version))
    }
}
